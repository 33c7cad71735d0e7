//! The components on the diagram: their names, and the families that determine their colors.

use lesson::spotlight::ETCD;
pub use lesson::spotlight::{is_meant, named};
use protocol::decisions::{Component, Target};
use protocol::{Nodes, Part, Program};

/// The family of a component, which determines its color in notes, diagram and waterfall.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Family {
    Etcd,
    ApiServer,
    Scheduler,
    ControllerManager,
    Kubelet,
    KubeProxy,
    Runtime,
    Node,
    Learner,
    Balancer,
}

impl Family {
    /// The CSS class for the color.
    pub fn class(self) -> &'static str {
        match self {
            Self::Etcd => "c-etcd",
            Self::ApiServer => "c-apiserver",
            Self::Scheduler => "c-scheduler",
            Self::ControllerManager => "c-kcm",
            Self::Kubelet => "c-kubelet",
            Self::KubeProxy => "c-proxy",
            Self::Runtime => "c-runtime",
            Self::Node => "c-node",
            Self::Learner => "c-learner",
            Self::Balancer => "c-balancer",
        }
    }

    pub fn of(part: &Part) -> Self {
        match part {
            Part::Process(Program::ApiServer, _) => Self::ApiServer,
            Part::Process(Program::Scheduler, _) => Self::Scheduler,
            Part::Process(Program::ControllerManager, _) => Self::ControllerManager,
            Part::Process(Program::Kubelet, _) => Self::Kubelet,
            // kube-proxy's rules implement a Service.
            Part::Process(Program::KubeProxy, _) | Part::Service { .. } => Self::KubeProxy,
            Part::Process(Program::Runtime, _) => Self::Runtime,
            Part::Balancer => Self::Balancer,
            Part::Learner | Part::Kubectl => Self::Learner,
            Part::Node(_) | Part::Pods(_) | Part::Pod { .. } | Part::Other(_) | Part::Object(_) => Self::Node,
            Part::Member(_) => Self::Etcd,
        }
    }
}

/// The displayed name.
pub fn title(part: &Part) -> String {
    match part {
        Part::Node(node) => node.clone(),
        Part::Learner => "your machine".to_owned(),
        Part::Member(name) if Nodes::is_name(name) => format!("etcd {name}"),
        _ => part.to_string(),
    }
}

/// The name of a part's kind, for a label with little room.
pub fn short_title(part: &Part) -> String {
    let name = match part {
        Part::Process(Program::ApiServer, _) => "API server",
        Part::Process(Program::Scheduler, _) => "scheduler",
        Part::Process(Program::ControllerManager, _) => "controllers",
        Part::Process(Program::Runtime, _) => "runtime",
        Part::Process(program, _) => program.name(),
        Part::Member(name) if Nodes::is_name(name) => ETCD,
        Part::Other(name) if name == "coredns" => "CoreDNS",
        Part::Learner => "you",
        Part::Pods(_) => "pods",
        _ => return title(part),
    };
    name.to_owned()
}

/// The inside of a part of the diagram, if it has one.
pub fn target_of(part: &Part) -> Option<Target> {
    let (component, instance) = match part {
        Part::Process(program, node) => (Component::Program(*program), node.clone()),
        // The notes call all members "etcd".
        Part::Member(name) => (Component::Etcd, (name != "etcd").then(|| name.clone())),
        Part::Pod { namespace, name } if namespace == "kube-system" && name.starts_with("coredns-") => {
            (Component::Dns, None)
        }
        Part::Other(name) if name == "coredns" => (Component::Dns, None),
        _ => return None,
    };
    Some(Target { component, instance, focus: None })
}

/// The ids under which to look for the description of a part, in order: its own, then that of its kind.
pub fn content_ids(part: &Part) -> [&str; 2] {
    let id = match part {
        // Other names of members may be those of something else.
        Part::Member(name) if name.starts_with(ETCD) => return [name, ETCD],
        Part::Member(_) => ETCD,
        Part::Kubectl => return ["kubectl", "machine"],
        Part::Learner => "machine",
        Part::Balancer => "load-balancer",
        Part::Process(Program::Runtime, _) => "container-runtime",
        Part::Process(program, _) => program.name(),
        Part::Pods(_) | Part::Pod { .. } => "pods",
        Part::Service { .. } => "services",
        Part::Node(name) if Nodes::is_control_plane(name) => return [name, Nodes::FIRST],
        Part::Node(name) | Part::Other(name) => name,
        Part::Object(subject) => &subject.kind,
    };
    [id; 2]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_in_the_notes_has_its_colour_and_its_description() {
        for (id, family) in [
            ("etcd-0", Family::Etcd),
            ("kube-apiserver", Family::ApiServer),
            ("container-runtime", Family::Runtime),
            ("load-balancer", Family::Balancer),
            ("machine", Family::Learner),
            ("kubectl", Family::Learner),
            ("worker17", Family::Node),
            ("coredns", Family::Node),
            ("pods", Family::Node),
        ] {
            assert_eq!((Family::of(&named(id)), content_ids(&named(id))[0]), (family, id));
        }
    }

    #[test]
    fn a_member_and_its_node_can_have_the_same_name() {
        let (node, member) = (named("controlplane"), Part::Member("controlplane".into()));
        assert_eq!([title(&node), title(&member)], ["controlplane", "etcd controlplane"]);
        assert_eq!([content_ids(&node)[0], content_ids(&member)[0]], ["controlplane", "etcd"]);
        assert!(!is_meant(&node, &member));
    }

    #[test]
    fn an_id_in_the_notes_can_refer_to_several_components() {
        let means = |id, name: &str| is_meant(&named(id), &name.into());
        assert!(means("etcd", "etcd-2") && !means("etcd-1", "etcd-2"));
        assert!(means("container-runtime", "container runtime worker1"));
        assert!(means("kubelet", "kubelet worker2") && !means("kubelet worker1", "kubelet worker2"));
        assert!(means("kubectl", "learner"));
        assert!(!means("kubelet", "node controlplane"));
    }
}
