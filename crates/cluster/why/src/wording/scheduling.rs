//! Pods without a node.

use super::notes;
use super::words::{describe, listed, names, plain, quote, title, within, yaml};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::objects::subject;
use crate::scheduling::{Cause, Room, required_terms};
use kube_api::selector::show_labels;
use kube_api::{Object, quantity, selector};
use kube_types::{NodeSelectorTerm, Typed};
use protocol::{Step, Subject};

const LABELS: &str = "kubectl get nodes --show-labels";

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Gated | Cause::Unseen | Cause::NoNode { .. } => Purpose::Fact,
            Cause::SchedulerWorks => Purpose::Unhindered,
            Cause::ControlPlane { .. } => Purpose::Aside,
            _ => Purpose::Detail,
        }
    }

    fn is_settled(&self) -> bool {
        matches!(self.1, Cause::WaitsForOwnPods(_))
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::Insufficient { .. } => Some(notes::LIMITS),
            Cause::Unseen | Cause::OtherScheduler | Cause::SchedulerWorks => Some(notes::SCHEDULER),
            _ => Some(notes::PLACING),
        }
    }

    fn step(&self) -> Step {
        let (pod, cause) = self;
        let (it, spec, yaml) = (title(pod), pod.as_pod().spec(), yaml(pod));
        let labels = show_labels(spec.node_selector().json());
        match cause {
            Cause::Gated => {
                let gates: Vec<&str> = spec.scheduling_gates().iter().map(|gate| gate.name()).collect();
                show(format!("The scheduler ignores {it} while it has the scheduling gate {}.", listed(&gates)), yaml)
            }
            Cause::Unseen => show(format!("{it} has no node, and no scheduler has looked at it."), describe(pod)),
            Cause::OtherScheduler => show(
                format!("It asks for the scheduler {}, so the default scheduler ignores it.", spec.scheduler_name()),
                yaml,
            ),
            Cause::SchedulerWorks => say("The scheduler runs, but has not chosen a node for the pod yet."),
            Cause::NoNode { reasons } => {
                show(format!("The scheduler finds no node for {it}: {}", quote(reasons)), describe(pod))
            }
            Cause::ControlPlane { nodes } => show(
                format!("A taint reserves {} for the control plane, as kubeadm intends.", names(nodes)),
                describe(&nodes[0]),
            ),
            Cause::Insufficient { resource, wanted, node, room } => {
                show(insufficient(resource, *wanted, node.name(), room), describe(node))
            }
            Cause::Preempted { by } => show(
                format!(
                    "The scheduler has evicted its predecessor to make room for {}, which has a higher priority.",
                    title(by)
                ),
                format!("kubectl get events{} --field-selector reason=Preempted", within(pod.namespace())),
            ),
            Cause::SelectorMatchesNone => {
                show(format!("Its nodeSelector requires {labels}, which no node that accepts the pod has."), LABELS)
            }
            Cause::SelectorLimits => show(format!("Its nodeSelector only allows nodes with {labels}."), LABELS),
            Cause::NodeAffinity => {
                let terms: Vec<String> = required_terms(spec).iter().map(term).collect();
                show(format!("Its nodeAffinity only allows nodes with {}.", terms.join(" or ")), yaml)
            }
            Cause::PodAntiAffinity => show("Its podAntiAffinity rules out the nodes near certain other pods.", yaml),
            Cause::PodAffinity => show("Its podAffinity requires a node near certain other pods.", yaml),
            Cause::TopologySpread => show("Its topologySpreadConstraints rule out the remaining nodes.", yaml),
            Cause::WaitsForOwnPods(deployment) => show(
                format!(
                    "The old pods of {} are in the way, and its strategy stops none before a new one is ready, so any \
                     change of the template gets stuck. With maxUnavailable: 1, an old pod goes first.",
                    title(deployment)
                ),
                describe(deployment),
            ),
            Cause::SpreadCountsTainted(nodes) => show(
                format!(
                    "They also count {}, where a taint lets no such pod run, and no other place may be more than \
                     maxSkew pods ahead. With nodeTaintsPolicy: Honor, tainted nodes do not count.",
                    names(nodes)
                ),
                describe(&nodes[0]),
            ),
            Cause::ClaimInUse => show("Its claim is ReadWriteOncePod, and another pod uses it.", yaml),
            Cause::HostPort => show("It asks for a hostPort, which only one pod on each node can have.", yaml),
        }
    }
}

fn insufficient(resource: &str, wanted: i128, node: &str, room: &Room) -> String {
    let amount = |milli| quantity::show(resource, milli);
    let room = match *room {
        Room::Total(total) => format!("more than a whole node has: {node} has {}", amount(total)),
        Room::Free(free) => format!("but the requests of other pods leave at most {}, on {node}", amount(free)),
    };
    format!("The pod requests {resource}={}, {room}. The scheduler counts requests, not usage.", amount(wanted))
}

fn term(term: NodeSelectorTerm) -> String {
    if term.match_expressions().is_empty() { plain(term.json()) } else { selector::show(term.json()) }
}
