//! Objects of any kind.

use super::notes;
use super::words::{clock, count, describe, get, listed, noun, on_node, plain, quote, title, titles, within, yaml};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::fields::node_of;
use crate::objects::{Named, subject};
use crate::others::{Cause, ReadCause};
use crate::workloads;
use json::Value;
use kube_api::Object;
use kube_types::Typed;
use machine_api::MANIFESTS;
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Owners(_) | Cause::Mirror | Cause::Checked => Purpose::Aside,
            Cause::LastWarning(_)
            | Cause::NotEmpty(_)
            | Cause::ClaimInUse { .. }
            | Cause::VolumeInUse
            | Cause::UnknownFinalizer => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::NotEmpty(_) => Some(notes::NAMESPACES),
            Cause::ClaimInUse { .. } | Cause::VolumeInUse => Some(notes::STORAGE),
            _ => None,
        }
    }

    fn label(&self) -> Option<String> {
        match &self.1 {
            Cause::Finalizer(name) => Some(format!("the finalizer {name} holds it")),
            Cause::NoEviction => {
                let status = self.0.as_pod_disruption_budget().status();
                Some(format!(
                    "needs {}, and has {}",
                    count(status.desired_healthy(), "ready pod"),
                    status.current_healthy()
                ))
            }
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (object, cause) = self;
        let it = title(object);
        let text = match cause {
            Cause::Fine => format!("{it} passes Kubarium's checks."),
            Cause::Checked => return checked(object),
            Cause::Mirror => {
                let text = "It is only the mirror of a static pod. The kubelet runs that from a manifest on the node, so \
                            a change through the API has no effect.";
                return show(text, on_node(node_of(object), &format!("ls {MANIFESTS}")));
            }
            Cause::LastWarning(message) => format!("Its last warning is: {}", quote(message)),
            Cause::Owners(owners) => format!("It belongs to {}.", titles(owners).join(", which belongs to ")),
            Cause::Terminating { since } => {
                return show(format!("{it} was deleted at {}, but still exists.", clock(*since)), get(object));
            }
            Cause::NotEmpty(left) => {
                format!("A namespace is only removed when it is empty, and it still has {}.", listed(&titles(left)))
            }
            Cause::Finalizer(name) => {
                let text = format!("{it} has the finalizer {name}, and stays until a controller removes that.");
                return show(text, yaml(object));
            }
            Cause::ClaimInUse { pod } => format!("It protects the claim while {} uses it.", title(pod)),
            Cause::VolumeInUse => {
                let claim = object.as_persistent_volume().spec().claim_ref().name();
                format!("It protects the volume while the claim {claim} is bound to it.")
            }
            Cause::UnknownFinalizer => {
                return say(
                    "No controller of Kubernetes itself knows this finalizer, and no other one has removed it.",
                );
            }
            Cause::Unmet { condition, message } => {
                format!("The condition {condition} of {it} is not true: {}", quote(message))
            }
            Cause::NoEviction => {
                let budget = object.as_pod_disruption_budget();
                let bound = match budget.spec().min_available() {
                    Value::Null => format!("maxUnavailable {}", plain(budget.spec().max_unavailable())),
                    least => format!("minAvailable {}", plain(least)),
                };
                let (needs, has) =
                    (count(budget.status().desired_healthy(), "ready pod"), budget.status().current_healthy());
                let text = format!("{it} allows no eviction: with {bound}, it needs {needs}, and has {has}.");
                return show(text, get(object));
            }
        };
        show(text, describe(object))
    }
}

/// What the rules look at in an object, and where you can look yourself.
fn checked(object: &Object) -> Step {
    let (name, option) = (object.name(), within(object.namespace()));
    let events = ("read its details and its events", describe(object));
    let request = ("send a request, and ask again if it fails", describe(object));

    let (examined, (next, command)) = match object.kind() {
        "Pod" => (
            "its node and the state of its containers",
            ("read what its programs log", format!("kubectl logs {name}{option} --all-containers")),
        ),
        "Node" => (
            "its conditions, its kubelet and its container runtime",
            ("look at its pods", format!("kubectl get pods -A --field-selector spec.nodeName={name}")),
        ),
        "Namespace" => (
            "the state of its workloads, pods, claims, Services and routes",
            ("read its events", format!("kubectl get events{}", within(name))),
        ),
        "Service" => ("its endpoints and the way to them", request),
        "Ingress" | "HTTPRoute" | "GRPCRoute" => ("its controller and its Services", request),
        "PersistentVolume" | "PersistentVolumeClaim" => ("its binding and its size", events),
        kind if workloads::KINDS.contains(&kind) => ("its status and the state of its pods", events),
        _ => ("its status", events),
    };
    show(format!("Kubarium has checked only {examined}. To go on, {next}."), command)
}

impl Link for ReadCause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::Outdated | Self::NotStored | Self::NoRecordOfDeletion => Purpose::Aside,
            Self::Automatic | Self::Similar(_) => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn step(&self) -> Step {
        match self {
            Self::NoEtcd => say("Kubarium cannot read any object, because no member of etcd is running."),
            Self::Outdated => say("This is the last stored state. \
                 It does not change, and kubectl cannot show it, until the API server answers."),
            Self::NotStored => show(
                "A ComponentStatus is not stored: the API server checks the component's health for each request.",
                "kubectl get componentstatuses",
            ),
            Self::Encrypted => {
                say("It exists, but Kubarium cannot read it, because it is encrypted or damaged in etcd.")
            }
            Self::Absent { object: Named { kind, name }, namespace, plural } => {
                let scope = if namespace.is_empty() { "The cluster" } else { &format!("The namespace {namespace}") };
                show(
                    format!("{scope} has no {} {name}.", noun(kind)),
                    format!("kubectl get {plural}{}", within(namespace)),
                )
            }
            Self::Automatic => say("The controller manager creates it in each namespace."),
            Self::NoRecordOfDeletion => say("Kubarium has no record of a command that deleted it."),
            Self::Similar(all) => {
                let all: Vec<String> =
                    all.iter().map(|it| format!("{}{}", it.name(), within(it.namespace()))).collect();
                say(format!("Similar names are {}.", listed(&all)))
            }
        }
    }
}
