//! The subject of the picture: what a step, a caption or a lab is about.

mod cast;
pub(crate) mod commands;
pub mod focus;
pub(crate) mod framing;
pub(crate) mod objects;
pub(crate) mod script;

pub use cast::{Cast, Detail};
pub use framing::Framing;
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

/// A picture, and what stands out in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Spotlight {
    /// The view that shows it; `None` for the usual one of the page.
    pub view: Option<View>,
    /// What stands out, the most important first. They need not exist yet.
    pub targets: Vec<Target>,
    /// The part that does something now, which is filled with its color.
    pub acting: Option<Part>,
    /// What is drawn beside a lesson; `None` for the whole view with its controls.
    pub cast: Option<Cast>,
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
    /// No picture: the console has the room.
    None,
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
    /// The keys of etcd that begin with this.
    Keys(String),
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

    /// The same, with these values for its placeholders.
    pub fn filled(mut self, values: &Values) -> Self {
        let drawn = self.cast.iter_mut().flat_map(|cast| &mut cast.targets);
        for target in self.targets.iter_mut().chain(drawn) {
            target.fill(values);
        }

        if let Some(View::Mechanism(Mechanism::Access(requests))) = &mut self.view {
            for request in requests {
                for word in [&mut request.verb, &mut request.resource].into_iter().chain(&mut request.namespace) {
                    *word = values.fill(word);
                }
            }
        }
        self
    }

    /// What the author has chosen to show, or else what stands out.
    pub fn drawn(&self) -> &[Target] {
        match &self.cast {
            Some(cast) if !cast.targets.is_empty() => &cast.targets,
            _ => &self.targets,
        }
    }

    /// Whether it names nothing in the cluster, so that the diagram shows all of it.
    pub fn is_whole_cluster(&self) -> bool {
        self.acting.is_none() && self.targets.iter().all(|target| matches!(target, Target::File(_) | Target::Keys(_)))
    }

    /// Whether a part is among the targets, is owned by one, or acts.
    pub fn contains(&self, part: &Part) -> bool {
        self.is_acting(part) || self.targets.iter().any(|target| target.contains(part))
    }

    /// Whether this is the part that acts.
    pub fn is_acting(&self, part: &Part) -> bool {
        self.acting.as_ref().is_some_and(|acting| is_meant(acting, part))
    }

    /// The files and folders that the author has chosen to show.
    pub fn shown_files(&self) -> impl Iterator<Item = &str> {
        self.cast.iter().flat_map(|cast| &cast.targets).filter_map(Target::path)
    }

    /// The file or folder to open: the first that stands out among those that are shown, or else the first of those.
    pub fn file(&self) -> Option<&str> {
        let first = self.shown_files().next();
        let is_shown = |path: &&str| first.is_none() || self.shown_files().any(|root| is_within(path, root));
        self.targets.iter().filter_map(Target::path).find(is_shown).or(first)
    }
}

impl Target {
    fn path(&self) -> Option<&str> {
        if let Self::File(path) = self { Some(path) } else { None }
    }

    fn fill(&mut self, values: &Values) {
        match self {
            Self::Objects(Objects { namespace, name, .. }) => {
                for word in namespace.iter_mut().chain(name) {
                    *word = values.fill(word);
                }
            }
            Self::Part(Part::Other(word)) => *self = focus::target(&values.fill(word)),
            Self::Part(Part::Node(word) | Part::Member(word) | Part::Process(_, Some(word)))
            | Self::File(word)
            | Self::Keys(word) => *word = values.fill(word),
            Self::Part(_) => {}
        }
    }

    /// Whether it is a part, stands for it, or owns it.
    pub fn contains(&self, part: &Part) -> bool {
        match (self, part) {
            (Self::Part(Part::Pods(None)), Part::Pod { namespace, .. }) => !is_system(namespace),
            (Self::Part(Part::Other(id)), Part::Pod { namespace, name }) => {
                is_system(namespace) && name.starts_with(id.as_str())
            }
            (Self::Part(said), _) => is_meant(said, part),
            (Self::Objects(objects), _) => part.subject().is_some_and(|subject| objects.contains(&subject)),
            (Self::File(_) | Self::Keys(_), _) => false,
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

/// Whether a path is `root`, or is below it.
pub fn is_within(path: &str, root: &str) -> bool {
    path.strip_prefix(root.trim_end_matches('/')).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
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
