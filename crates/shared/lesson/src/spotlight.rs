//! The subject of the picture: what a step, a caption or a lab is about.

pub(crate) mod commands;
pub mod focus;
pub(crate) mod objects;
pub(crate) mod script;

use protocol::mechanisms::Mechanism;
pub use protocol::selection::Objects;
use protocol::selection::is_system;
use protocol::{Nodes, Part, Program, Subject, decisions};
use serde::{Deserialize, Serialize};

use crate::exam::Values;

/// The name with which the notes refer to all etcd members.
pub const ETCD: &str = "etcd";
/// The id of Podman's containers on the learner's machine, which Kubernetes does not know.
pub const CONTAINERS: &str = "containers";

/// What the picture shows large. Without targets, that is the whole cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Spotlight {
    /// The view that shows it; `None` for the usual one of the page.
    pub view: Option<View>,
    /// The most important one comes first. They need not exist yet.
    pub targets: Vec<Target>,
    /// The part that does something now, which is filled with its color.
    pub acting: Option<Part>,
}

/// A view of the cluster's pane.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum View {
    Diagram,
    Objects,
    Raft,
    Keys,
    Files,
    Inside(decisions::Target),
    /// A drawing of the targets, in the place of the diagram.
    Mechanism(Mechanism),
}

/// Something that a [`Spotlight`] is on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// A part, or all that it stands for: see [`is_meant`]. A node does not include what runs on it.
    Part(Part),
    /// Objects, with those that they own.
    Objects(Objects),
    /// A file or folder of the learner's machine. The path is absolute.
    File(String),
}

impl Spotlight {
    /// A spotlight on these parts, in whichever view is open. An object brings those that it owns.
    pub fn on(parts: impl IntoIterator<Item = Part>) -> Self {
        Self { targets: parts.into_iter().map(Target::from).collect(), ..Self::default() }
    }

    /// A spotlight on these targets, each of them once.
    pub(crate) fn about(all: impl IntoIterator<Item = Target>) -> Self {
        let mut targets = Vec::new();
        for target in all {
            if !targets.contains(&target) {
                targets.push(target);
            }
        }
        Self { targets, ..Self::default() }
    }

    /// The same, with these values for the placeholders in the names of objects and nodes.
    pub fn filled(mut self, values: &Values) -> Self {
        for target in &mut self.targets {
            if let Target::Objects(Objects { name: Some(name), .. }) | Target::Part(Part::Node(name)) = target {
                *name = values.fill(name);
            }
        }
        self
    }

    /// Whether it names nothing in the cluster, so that the diagram shows all of it.
    pub fn is_whole_cluster(&self) -> bool {
        self.acting.is_none() && self.targets.iter().all(|target| matches!(target, Target::File(_)))
    }

    /// Whether a part is among the targets, is owned by one, or acts.
    pub fn contains(&self, part: &Part) -> bool {
        self.is_acting(part) || self.targets.iter().any(|target| target.contains(part))
    }

    /// Whether this is the part that acts.
    pub fn is_acting(&self, part: &Part) -> bool {
        self.acting.as_ref().is_some_and(|acting| is_meant(acting, part))
    }

    /// The first file among the targets.
    pub fn file(&self) -> Option<&str> {
        self.targets.iter().find_map(|target| if let Target::File(path) = target { Some(&**path) } else { None })
    }
}

impl Target {
    /// Whether it is a part, stands for it, or owns it.
    pub fn contains(&self, part: &Part) -> bool {
        match (self, part) {
            (Self::Part(Part::Pods(None)), Part::Pod { namespace, .. }) => !is_system(namespace),
            (Self::Part(Part::Other(id)), Part::Pod { namespace, name }) => {
                is_system(namespace) && name.starts_with(id.as_str())
            }
            (Self::Part(said), _) => is_meant(said, part),
            (Self::Objects(objects), _) => part.subject().is_some_and(|subject| objects.contains(&subject)),
            (Self::File(_), _) => false,
        }
    }
}

impl From<Part> for Target {
    fn from(part: Part) -> Self {
        match part.subject() {
            Some(Subject { kind, namespace, name }) if !matches!(part, Part::Node(_)) => {
                Self::Objects(Objects { kind, namespace: Some(namespace), name: Some(name) })
            }
            _ => Self::Part(part),
        }
    }
}

/// The part with this id in the notes.
pub fn named(id: &str) -> Part {
    match id {
        "container-runtime" => Program::Runtime.all(),
        "load-balancer" => Part::Balancer,
        "machine" => Part::Learner,
        CONTAINERS => Part::Other(id.to_owned()),
        _ if Nodes::is_name(id) => Part::Node(id.to_owned()),
        _ => id.into(),
    }
}

/// Whether `said` is `part`, or stands for it among others: `kubelet` for every kubelet, `etcd` for every member.
pub fn is_meant(said: &Part, part: &Part) -> bool {
    match (said, part) {
        (Part::Process(all, None), Part::Process(program, _)) => all == program,
        (Part::Member(all), Part::Member(_)) if all == ETCD => true,
        (Part::Kubectl, Part::Learner) => true,
        _ => said == part,
    }
}
