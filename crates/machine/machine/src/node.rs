//! The interface of a node for `kubeadm`.

use crate::hosting::Hosting;
use machine_api::{Certificate, MachineRequest};

/// A node of the cluster: the learner's machine or another one.
#[derive(Clone)]
pub(crate) struct Node {
    pub name: String,
    pub address: String,
    /// Whether control plane components can run here.
    pub can_control: bool,
    pub hosting: Hosting,
}

impl program::Node for Node {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn address(&self) -> String {
        self.address.clone()
    }

    fn issue(&self, certificate: &Certificate) -> (String, String) {
        certificate.short()
    }

    fn can_control(&self) -> bool {
        self.can_control
    }

    fn run_kubelet(&self, runs: bool) {
        self.hosting.request(MachineRequest::Kubelet { node: self.name.clone(), runs });
    }

    fn services(&self) -> Option<program::Services> {
        Some(self.hosting.services())
    }
}
