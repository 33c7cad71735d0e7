//! The parts of a cluster that the page draws, selects and tells about.

use crate::{Nodes, Subject};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A component or an object.
///
/// Its name, such as `kubelet worker1`, is what the simulation calls an actor, what [`crate::Input::Fault`] stores, and
/// what the document has in attributes. `to_string` writes that name, and `Part::from` reads it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Part {
    /// The learner's machine.
    #[default]
    Learner,
    /// The program on that machine.
    Kubectl,
    /// The load balancer in front of several API servers.
    Balancer,
    /// An etcd member. kubeadm gives it the name of its node.
    Member(String),
    /// A program on a node. Without a node, it stands for all of its processes; that is also how those of a single
    /// control plane are called.
    Process(Program, Option<String>),
    Node(String),
    /// All pods of a node, or of the cluster.
    Pods(Option<String>),
    Pod {
        namespace: String,
        name: String,
    },
    Service {
        namespace: String,
        name: String,
    },
    /// Something that the diagram does not draw, such as the systemd of a node.
    Other(String),
    /// An object of another kind, which only the view of the objects draws. Its name cannot be read back.
    Object(Box<Subject>),
}

/// A program that Kubernetes consists of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Program {
    ApiServer,
    Scheduler,
    ControllerManager,
    Kubelet,
    KubeProxy,
    Runtime,
}

impl Program {
    /// The programs that only run on the control plane.
    pub const CONTROL_PLANE: [Self; 3] = [Self::ApiServer, Self::Scheduler, Self::ControllerManager];
    /// The programs on every node.
    pub const ON_EVERY_NODE: [Self; 3] = [Self::Kubelet, Self::KubeProxy, Self::Runtime];

    /// Its usual name.
    pub fn name(self) -> &'static str {
        match self {
            Self::ApiServer => "kube-apiserver",
            Self::Scheduler => "kube-scheduler",
            Self::ControllerManager => "kube-controller-manager",
            Self::Kubelet => "kubelet",
            Self::KubeProxy => "kube-proxy",
            Self::Runtime => "container runtime",
        }
    }

    /// The name of its executable.
    pub fn command(self) -> &'static str {
        if self == Self::Runtime { "containerd" } else { self.name() }
    }

    /// Its process on a node. For a program of the control plane, use [`Nodes::part`].
    pub fn on(self, node: &str) -> Part {
        Part::Process(self, Some(node.to_owned()))
    }

    /// All of its processes.
    pub const fn all(self) -> Part {
        Part::Process(self, None)
    }
}

impl Part {
    /// The pod with this name.
    pub fn pod(namespace: &str, name: &str) -> Self {
        Self::Pod { namespace: namespace.into(), name: name.into() }
    }

    /// The Service with this name.
    pub fn service(namespace: &str, name: &str) -> Self {
        Self::Service { namespace: namespace.into(), name: name.into() }
    }

    /// The part that stands for an object.
    pub fn of(subject: &Subject) -> Self {
        match subject.kind.as_str() {
            "Pod" => Self::pod(&subject.namespace, &subject.name),
            "Service" => Self::service(&subject.namespace, &subject.name),
            "Node" => Self::Node(subject.name.clone()),
            _ => Self::Object(Box::new(subject.clone())),
        }
    }

    /// The object that it stands for.
    pub fn subject(&self) -> Option<Subject> {
        let (kind, namespace, name) = match self {
            Self::Pod { namespace, name } => ("Pod", namespace.as_str(), name),
            Self::Service { namespace, name } => ("Service", namespace.as_str(), name),
            Self::Node(name) => ("Node", "", name),
            Self::Object(subject) => (subject.kind.as_str(), subject.namespace.as_str(), &subject.name),
            _ => return None,
        };
        Some(Subject { kind: kind.into(), namespace: namespace.into(), name: name.clone() })
    }

    /// The program of a process.
    pub fn program(&self) -> Option<Program> {
        if let Self::Process(program, _) = self { Some(*program) } else { None }
    }

    /// The name of an etcd member.
    pub fn member(&self) -> Option<&str> {
        if let Self::Member(name) = self { Some(name) } else { None }
    }

    /// The node that it is or runs on, as far as that follows from the part alone.
    pub fn node(&self) -> Option<&str> {
        match self {
            Self::Node(node) | Self::Process(_, Some(node)) | Self::Pods(Some(node)) => Some(node),
            Self::Member(name) if Nodes::is_name(name) => Some(name),
            Self::Process(program, None) if Program::CONTROL_PLANE.contains(program) => Some(Nodes::FIRST),
            _ => None,
        }
    }
}

impl From<&str> for Part {
    fn from(name: &str) -> Self {
        for program in Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE) {
            match name.strip_prefix(program.name()).map(|rest| (rest, rest.strip_prefix(' '))) {
                Some(("", _)) => return program.all(),
                Some((_, Some(node))) => return program.on(node),
                _ => {}
            }
        }
        match name.split_once(' ').map(|(kind, rest)| (kind, rest, rest.split_once('/'))) {
            Some(("load", "balancer", _)) => Self::Balancer,
            Some(("node", node, _)) => Self::Node(node.into()),
            Some(("pods", node, _)) => Self::Pods(Some(node.into())),
            Some(("pod", _, Some((namespace, name)))) => Self::pod(namespace, name),
            Some(("service", _, Some((namespace, name)))) => Self::service(namespace, name),
            Some(("systemd" | "machine" | "another", ..)) => Self::Other(name.into()),
            _ => match name {
                "learner" => Self::Learner,
                "kubectl" => Self::Kubectl,
                "pods" => Self::Pods(None),
                "kubeadm" | "coredns" => Self::Other(name.into()),
                // Only etcd members have names that the learner chooses.
                _ => Self::Member(name.into()),
            },
        }
    }
}

impl fmt::Display for Part {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Learner => out.write_str("learner"),
            Self::Kubectl => out.write_str("kubectl"),
            Self::Balancer => out.write_str("load balancer"),
            Self::Member(name) | Self::Other(name) => out.write_str(name),
            Self::Process(program, None) => out.write_str(program.name()),
            Self::Process(program, Some(node)) => write!(out, "{} {node}", program.name()),
            Self::Node(node) => write!(out, "node {node}"),
            Self::Object(subject) => write!(out, "{} {}", subject.kind, subject.name),
            Self::Pods(None) => out.write_str("pods"),
            Self::Pods(Some(node)) => write!(out, "pods {node}"),
            Self::Pod { namespace, name } => write!(out, "pod {namespace}/{name}"),
            Self::Service { namespace, name } => write!(out, "service {namespace}/{name}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_have_the_names_in_stored_sessions() {
        for (name, part) in [
            ("learner", Part::Learner),
            ("load balancer", Part::Balancer),
            ("kube-apiserver", Program::ApiServer.all()),
            ("kube-scheduler controlplane2", Program::Scheduler.on("controlplane2")),
            ("container runtime worker1", Program::Runtime.on("worker1")),
            ("controlplane", Part::Member("controlplane".into())),
            ("kubelets", Part::Member("kubelets".into())),
            ("node controlplane", Part::Node("controlplane".into())),
            ("pod default/web", Part::pod("default", "web")),
            ("service shop/cart", Part::service("shop", "cart")),
            ("systemd worker1", Part::Other("systemd worker1".into())),
        ] {
            assert_eq!((Part::from(name), part.to_string().as_str()), (part.clone(), name));
        }
    }

    #[test]
    fn the_only_api_server_runs_on_the_first_node() {
        assert_eq!(Program::ApiServer.all().node(), Some("controlplane"));
        assert_eq!(Program::Kubelet.all().node(), None);
        assert_eq!(Part::Member("etcd-0".into()).node(), None);
    }
}
