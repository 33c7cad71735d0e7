//! Nodes.

use super::notes;
use super::words::{clock, count, describe, on_node, quote, title, within};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::nodes::{Cause, NETWORK_FOLDER};
use crate::objects::subject;
use json::Value;
use kube_api::Object;
use kube_types::{Taint, Typed};
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::ExplainedAbove => Purpose::Reference,
            Cause::OtherVersion { .. } => Purpose::Aside,
            Cause::DiskFull | Cause::PendingRequest(_) | Cause::NoNetworkPlugin => Purpose::Detail,
            Cause::NetworkPluginRuns { .. } => Purpose::Unhindered,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::Ready | Cause::ExplainedAbove | Cause::OtherVersion { .. } => None,
            Cause::Cordoned | Cause::Tainted(_) | Cause::DrainBlocked { .. } => Some(notes::PLACING),
            Cause::NoCertificate | Cause::PendingRequest(_) => Some(notes::CERTIFICATES),
            Cause::NoNetworkSettings | Cause::NoNetworkPlugin | Cause::NetworkPluginRuns { .. } => {
                Some(notes::POD_NETWORK)
            }
            _ => Some(notes::NODE_NOT_READY),
        }
    }

    fn label(&self) -> Option<String> {
        match &self.1 {
            // Every control plane has its taint.
            Cause::Tainted(one) if !Taint::of(one).key().starts_with("node-role.") => {
                Some(format!("{} keeps pods away", taint(one)))
            }
            Cause::DrainBlocked { .. } if self.0.as_node().spec().unschedulable() => {
                Some("a disruption budget blocks its drain".into())
            }
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (node, cause) = self;
        let (it, name) = (title(node), node.name());
        let text = match cause {
            Cause::Ready => format!("{it} is ready."),
            Cause::ExplainedAbove => return say(format!("{it} does not work, for the reasons above.")),
            Cause::NoMachine => {
                format!("{it} is only an object: no machine has this name, so no kubelet reports for it.")
            }
            Cause::StillReady => format!("{it} still counts as ready, but its kubelet no longer reports."),
            Cause::Silent { since } => {
                format!("{it} has been NotReady since {}, because its kubelet no longer reports.", clock(*since))
            }
            Cause::ReportsNotReady { message } => {
                format!("The kubelet of {name} reports that the node is not ready: {}", quote(message))
            }
            Cause::Pressure { condition, message } => format!("{it} has the condition {condition}: {}", quote(message)),
            Cause::NoCertificate => {
                return show(
                    format!(
                        "The kubelet of {} has no serving certificate, so kubectl logs and exec fail for its pods. With \
                     serverTLSBootstrap, it asks the cluster for one.",
                        node.name()
                    ),
                    "kubectl get csr",
                );
            }
            Cause::PendingRequest(name) => {
                return show(
                    format!("Its request is pending, and stays so until you run `kubectl certificate approve {name}`."),
                    format!("kubectl describe csr {name}"),
                );
            }
            Cause::DiskFull => {
                return show("Its disk is nearly full, so the kubelet evicts pods.", on_node(name, "df -h /"));
            }
            Cause::OtherVersion { kubelet, server } => format!(
                "It shows the version of its kubelet, {kubelet}, while the API server runs {server}. kubeadm does not \
                 replace a kubelet: upgrade that package on the node, and restart the service."
            ),
            Cause::Cordoned => return show(format!("{it} is cordoned, so it gets no new pods."), "kubectl get nodes"),
            Cause::Tainted(one) => format!("{it} has {}, which keeps pods without a toleration away.", taint(one)),
            Cause::DrainBlocked { pod } => {
                let pods = format!("kubectl get pods{} --field-selector spec.nodeName={name}", within(pod.namespace()));
                return show(format!("A drain would not finish, because it cannot evict {}.", title(pod)), pods);
            }
            Cause::NoNetworkSettings => {
                let text = format!(
                    "The container runtime finds no valid configuration of a network plugin in {NETWORK_FOLDER}."
                );
                return show(text, on_node(name, &format!("ls {NETWORK_FOLDER}")));
            }
            Cause::NoNetworkPlugin => {
                return show("No pod of a network plugin runs on this node to write one.", "kubectl get daemonsets -A");
            }
            Cause::NetworkPluginRuns { pods } => {
                return say(format!(
                    "The node has {} of a network plugin, which has not written one yet.",
                    count(pods, "pod")
                ));
            }
        };
        show(text, describe(node))
    }
}

/// `the taint key=value:Effect`
pub fn taint(taint: &Value) -> String {
    let taint = Taint::of(taint);
    let sign = if taint.value().is_empty() { "" } else { "=" };
    format!("the taint {}{sign}{}:{}", taint.key(), taint.value(), taint.effect())
}
