//! The node's interface for `kubeadm`, besides files, streams and the network.

use machine_api::Certificate;

use crate::Services;

/// The node on which kubeadm runs.
pub trait Node {
    /// The host name.
    fn name(&self) -> String;

    /// The address in the cluster's network.
    fn address(&self) -> String;

    /// Creates a certificate and its key in PEM format.
    fn issue(&self, certificate: &Certificate) -> (String, String);

    /// Whether control plane components can run here.
    fn can_control(&self) -> bool;

    /// Starts the kubelet with the current files (`systemctl start kubelet`), or stops it and everything that it runs.
    fn run_kubelet(&self, runs: bool);

    /// The node's kernel and services, if it is simulated.
    fn services(&self) -> Option<Services> {
        None
    }
}
