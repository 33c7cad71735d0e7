//! The static pods of the control plane, and the API.

use super::notes;
use super::processes::status;
use super::words::{count, describe, on_node, quote, yaml};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::control_plane::{ApiCause, Cause, KUBELET_SETTINGS, STATIC_POD_PATH, manifest};
use crate::processes::Component;
use kube_api::kubeadm::kubeconfig::ADMIN;
use machine_api::MANIFESTS;
use protocol::{Step, Subject};

impl Link for (Component, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(self.0.place())
    }

    fn note(&self) -> Option<&'static str> {
        Some(if matches!(self.1, Cause::OtherDirectory(_)) { notes::KUBELET } else { notes::of_role(self.0.role) })
    }

    fn may_pass(&self) -> bool {
        matches!(self.1, Cause::Starting)
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::NeedsKubelet { .. } => Purpose::Aside,
            Cause::BackOff | Cause::AwaitsStart => Purpose::Unknown,
            Cause::KubeconfigIgnored | Cause::NotMounted(_) => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn step(&self) -> Step {
        let (it, cause) = self;
        match cause {
            Cause::NoManifest => show(
                format!("{it} is not running, because its manifest {} is missing.", manifest(it.role)),
                on_node(&it.node, &format!("ls {MANIFESTS}")),
            ),
            Cause::OtherDirectory(path) => {
                let name = it.role.name();
                let text = format!(
                    "{it} is not running, because the kubelet's {STATIC_POD_PATH} is {path}, which has no {name}.yaml. \
                     The kubelet no longer reads {MANIFESTS}."
                );
                show(text, on_node(&it.node, &format!("grep {STATIC_POD_PATH} {KUBELET_SETTINGS}")))
            }
            Cause::Exited { code, restarts } => {
                let after =
                    if *restarts == 0 { String::new() } else { format!(", after {}", count(restarts, "restart")) };
                show(format!("{it} is not running: its container has exited with code {code}{after}."), status(it))
            }
            Cause::Starting => show(format!("{it} has just started, and does not serve yet."), status(it)),
            Cause::NeedsKubelet { has_manifest: true } => say("Only the kubelet can start it again."),
            Cause::NeedsKubelet { has_manifest: false } => {
                say("Even with the manifest, only the kubelet can start it.")
            }
            Cause::BackOff => say("The kubelet has not started it again yet, and Kubarium does not know why it ended."),
            Cause::AwaitsStart => show(
                "Its manifest is in place, and the kubelet has logged no error about it.",
                on_node(&it.node, "journalctl -u kubelet"),
            ),
            Cause::KubeconfigIgnored => {
                say("With --config, the scheduler ignores --kubeconfig. Set clientConnection.kubeconfig in that file.")
            }
            Cause::NotMounted(path) => show(
                format!("The node has {path}, but the container cannot see it, because no volume is mounted there."),
                on_node(&it.node, &format!("grep mountPath {}", manifest(it.role))),
            ),
            Cause::NoLease => {
                show(format!("{it} runs, but has never held its lease."), "kubectl get leases -n kube-system")
            }
            Cause::StaleLease(lease) => show(
                format!("{it} runs, but its lease is not being renewed, and only the holder of the lease works."),
                yaml(lease),
            ),
            Cause::ProbeFails { pod, message } => {
                show(format!("{it} runs, but the kubelet reports: {}", quote(message)), describe(pod))
            }
        }
    }
}

impl Link for ApiCause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::ExplainedAbove => Purpose::Reference,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::NO_API)
    }

    fn step(&self) -> Step {
        match self {
            Self::ExplainedAbove => say("The API server does not answer, for the reasons above."),
            Self::NeedsEtcd => show(
                "The API server keeps all objects in etcd, and cannot work without it.",
                "kubectl get --raw /readyz?verbose",
            ),
            Self::LockedOut => say(
                "etcd has authentication enabled, and refuses the requests of the API server. A real etcd accepts them \
                 from a user with the name in the API server's certificate; in Kubarium, disable authentication.",
            ),
            Self::NoConnection { error } => show(
                format!("The API server runs, but a client with admin.conf cannot connect to it: {}", quote(error)),
                format!("kubectl --kubeconfig {ADMIN} get nodes"),
            ),
        }
    }
}
