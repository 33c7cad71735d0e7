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

const SYSTEM: &str = "kube-system";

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
pub fn content_ids(part: &Part, has_kubernetes: bool) -> [&str; 2] {
    // The section on etcd itself is about its job in Kubernetes.
    let any_member = if has_kubernetes { ETCD } else { "etcd-0" };
    let id = match part {
        // Other names of members may be those of something else.
        Part::Member(name) if name.starts_with(ETCD) => return [name, any_member],
        Part::Member(_) => return [any_member, ETCD],
        Part::Learner if !has_kubernetes => "machine",
        Part::Learner | Part::Kubectl => "kubectl",
        Part::Balancer => "load-balancer",
        Part::Process(Program::Runtime, _) => "container-runtime",
        Part::Process(program, _) => program.name(),
        Part::Pod { namespace, name } if namespace == SYSTEM => component_in(name).unwrap_or("pods"),
        Part::Pods(_) | Part::Pod { .. } => "pods",
        Part::Service { namespace, name } if namespace == SYSTEM && name == "kube-dns" => "coredns",
        Part::Service { .. } => "services",
        Part::Node(name) if Nodes::is_control_plane(name) => return [name, Nodes::FIRST],
        Part::Node(name) if Nodes::is_name(name) => return [name, "worker1"],
        Part::Node(_) => "worker1",
        Part::Other(name) => name,
        Part::Object(subject) if subject.namespace == SYSTEM && component_in(&subject.name) == Some("coredns") => {
            "coredns"
        }
        Part::Object(subject) => return [&subject.kind, "object"],
    };
    [id; 2]
}

/// The id of the component after which a pod or another object in `kube-system` is named.
fn component_in(name: &str) -> Option<&'static str> {
    let programs = Program::CONTROL_PLANE.into_iter().chain([Program::KubeProxy]).map(Program::name);
    let is_named_after =
        |id: &&str| name.strip_prefix(*id).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'));
    programs.chain([ETCD, "coredns"]).find(is_named_after)
}

/// The description of a component in the build's output. Sections are not nested.
pub fn section<'a>(words: &'a str, id: &str) -> Option<&'a str> {
    let (_, rest) = words.split_once(&format!("<section data-about=\"{id}\">"))?;
    rest.split_once("</section>").map(|(part, _)| part)
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Subject;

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
            assert_eq!((Family::of(&named(id)), content_ids(&named(id), false)[0]), (family, id));
        }
    }

    #[test]
    fn every_part_and_every_arrow_leads_to_the_right_note() {
        let content = lesson::folder::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../content").as_ref());
        let content = content.expect("the content is valid");
        let note_of = |part: &Part, has_kubernetes| {
            let found =
                content_ids(part, has_kubernetes).into_iter().find_map(|id| content.components.components.get(id));
            found.map(|component| component.note.clone())
        };
        let object =
            |kind: &str| Part::of(&Subject { kind: kind.into(), namespace: "shop".into(), name: "web".into() });

        let mut parts = vec![
            (Part::Learner, "kubectl"),
            (Part::Balancer, "high-availability"),
            (Part::Member("controlplane2".into()), "key-value-store"),
            (Part::Node("worker42".into()), "cluster-architecture"),
            (Part::Node("controlplane3".into()), "cluster-architecture"),
            (Part::Node("kubelet".into()), "cluster-architecture"),
            (Part::Other("coredns".into()), "cluster-dns"),
            (Part::Pods(None), "pods"),
            (Part::pod(SYSTEM, "coredns-5d78c-x7k2p"), "cluster-dns"),
            (Part::pod(SYSTEM, "etcd-controlplane"), "key-value-store"),
            (Part::pod(SYSTEM, "kube-scheduler-controlplane"), "kube-scheduler"),
            (Part::pod(SYSTEM, "kube-proxy-x7k2p"), "kube-proxy"),
            (Part::pod(SYSTEM, "etcdbackup"), "pods"),
            (Part::pod("default", "etcd-0"), "pods"),
            (Part::service(SYSTEM, "kube-dns"), "cluster-dns"),
            (Part::service("default", "web"), "services"),
            (Program::Runtime.on("worker1"), "container-runtime"),
        ];
        let programs = Program::CONTROL_PLANE.into_iter().chain([Program::Kubelet, Program::KubeProxy]);
        parts.extend(programs.map(|program| (program.on("controlplane"), program.name())));

        for (kinds, note) in [
            ("Deployment", "deployments"),
            ("ReplicaSet ReplicationController", "replica-sets"),
            ("StatefulSet DaemonSet", "stateful-and-daemon-sets"),
            ("Job CronJob", "jobs"),
            ("HorizontalPodAutoscaler", "autoscaling"),
            ("EndpointSlice", "endpoints-controllers"),
            ("Ingress IngressClass", "ways-in"),
            ("Gateway HTTPRoute GRPCRoute", "gateway-api"),
            ("NetworkPolicy", "pod-network"),
            ("PersistentVolume PersistentVolumeClaim StorageClass", "storage"),
            ("ConfigMap Secret", "settings-and-secrets"),
            ("ServiceAccount Role ClusterRole RoleBinding ClusterRoleBinding", "roles-and-rights"),
            ("Namespace", "namespaces"),
            ("CustomResourceDefinition", "custom-resources"),
            ("Widget", "what-kubernetes-keeps"),
        ] {
            parts.extend(kinds.split(' ').map(|kind| (object(kind), note)));
        }

        let index = content.index();
        assert_eq!(note_of(&Part::Learner, false).as_deref(), Some("etcdctl"));
        for name in ["etcd-a", "default"] {
            assert_eq!(note_of(&Part::Member(name.into()), false).as_deref(), Some("quorum-and-raft"));
        }
        for (from, note) in &parts {
            assert_eq!(note_of(from, true).as_deref(), Some(*note), "{from}");
            assert!(index.note(note).is_some(), "{note}");

            for (to, _) in &parts {
                let arrow = crate::explanation::of_call(from, to, &[], 0);
                assert!(index.note(arrow.note).is_some(), "{}", arrow.title);
            }
        }
        assert!(index.note(crate::explanation::of_visitors(None).note).is_some());
    }

    #[test]
    fn a_member_and_its_node_can_have_the_same_name() {
        let (node, member) = (named("controlplane"), Part::Member("controlplane".into()));
        assert_eq!([title(&node), title(&member)], ["controlplane", "etcd controlplane"]);
        assert_eq!([content_ids(&node, true)[0], content_ids(&member, true)[0]], ["controlplane", "etcd"]);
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

    #[test]
    fn the_description_of_a_component_is_found_by_its_id() {
        let words = "<section data-about=\"etcd\"><p>A store.</p></section><section data-about=\"pods\">P</section>";
        assert_eq!(section(words, "etcd"), Some("<p>A store.</p>"));
        assert_eq!(section(words, "pods"), Some("P"));
        assert_eq!(section(words, "etc"), None);
    }
}
