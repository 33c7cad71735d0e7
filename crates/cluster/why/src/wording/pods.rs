//! Pods.

use super::notes;
use super::words::{COMMAND_MAX, describe, get, listed, on_node, plain, quote, short, title, within};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::fields::{condition, node_of};
use crate::objects::subject;
use crate::pods::Cause;
use kube_api::Object;
use kube_types::{Condition, Typed};
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::ExplainedAbove => Purpose::Reference,
            Cause::GracePeriod | Cause::Starting => Purpose::Waiting,
            Cause::ProcessOne => Purpose::Aside,
            Cause::SourceExists(_) => Purpose::Unhindered,
            Cause::VolumeFull { .. } | Cause::SourceLacksKey(_) => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::Unattended => Some(notes::NODE_NOT_READY),
            Cause::Evicted | Cause::VolumeFull { .. } => Some(notes::LIMITS),
            Cause::SourceExists(_) | Cause::SourceLacksKey(_) => Some(notes::SETTINGS),
            Cause::Unprepared { .. } | Cause::Starting => Some(notes::POD_DOES_NOT_START),
            Cause::GracePeriod | Cause::Failed | Cause::NotReady => Some(notes::PODS),
            _ => None,
        }
    }

    fn label(&self) -> Option<String> {
        match &self.1 {
            Cause::Released { selector, .. } => Some(format!("has no owner: it lacks {selector}")),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (pod, cause) = self;
        let (it, node, status, wide) = (title(pod), node_of(pod), pod.as_pod().status(), get(pod) + " -o wide");
        let text = match cause {
            Cause::Ready => return show(format!("{it} is ready on {node}."), wide),
            Cause::Completed => return show(format!("{it} has completed."), get(pod)),
            Cause::Memory { bytes } => {
                return show(format!("It uses {}Mi of memory.", bytes >> 20), on_node(node, "crictl stats"));
            }
            Cause::Released { owner, selector } => {
                let text = format!("It no longer has {selector}, so {owner} has released it, and does not count it.");
                return show(text, get(pod) + " --show-labels");
            }
            Cause::ExplainedAbove => return say(format!("{it} is not ready, for the reasons above.")),
            Cause::GracePeriod => {
                let seconds = pod.object_meta().deletion_grace_period_seconds().unwrap_or(0);
                format!("Its containers have up to {seconds} seconds to end after SIGTERM, and are then killed.")
            }
            Cause::ProcessOne => {
                return say(
                    "Process 1 of a container ignores a signal that it does not handle, so sleep or a shell without a \
                     trap uses all of that time. With shareProcessNamespace, your program is not process 1.",
                );
            }
            Cause::NoNode => return show(format!("{it} is assigned to the node {node}, which does not exist."), wide),
            Cause::Unattended => return show(format!("{it} is on {node}, which cannot look after its pods."), wide),
            Cause::Failed => {
                format!("{it} has failed with the reason {}: {}", status.reason(), quote(status.message()))
            }
            Cause::Evicted => format!("The kubelet has evicted {it}: {}", quote(status.message())),
            Cause::VolumeFull { limit } => {
                format!("Its program writes more to that volume than the sizeLimit of {} allows.", plain(limit))
            }
            Cause::NotReady => {
                let message = condition(pod, "Ready").map(Condition::message).filter(|message| !message.is_empty());
                format!("{it} is not ready. {}", message.map_or_else(String::new, quote))
            }
            Cause::Starting => format!("The kubelet is still starting {it}, and has reported no error."),
            Cause::Unprepared { message } => format!("The kubelet cannot prepare {it}: {}", quote(message)),
            Cause::SourceExists(source) => {
                let list = format!("kubectl get {}s{}", source.kind.to_lowercase(), within(pod.namespace()));
                return show(format!("{source} exists by now, but did not when the kubelet last tried."), list);
            }
            Cause::SourceLacksKey(source) => {
                let keys: Vec<&str> = source.as_config_map().data().iter().map(|(key, _)| key).collect();
                let keys = if keys.is_empty() { "no keys".to_owned() } else { format!("only {}", listed(&keys)) };
                return show(format!("{} has {keys}.", title(source)), describe(source));
            }
            Cause::OwnLoopback { endpoints } => format!(
                "etcdctl in {it} connects to {}, but that address is the pod itself, where no etcd runs. To reach the \
                 member on its node there, the pod needs hostNetwork: true.",
                short(endpoints, COMMAND_MAX)
            ),
            Cause::PeerUnreachable(peer) => {
                let log = format!("kubectl logs {}{}", pod.name(), within(pod.namespace()));
                return show(format!("{it} needs {peer}, which {} names, and cannot connect to it.", peer.source), log);
            }
        };
        show(text, describe(pod))
    }
}
