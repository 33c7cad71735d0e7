//! A lab from the simulation's point of view: its initial world, and the result of a check.

use crate::{EtcdRelease, Nodes, session::check_members};
use serde::{Deserialize, Serialize};

/// The most steps and flags of one lab. The project's own labs have fewer.
const PARTS_MAX: usize = 64;
/// The most bytes of all its scripts together.
const SCRIPTS_MAX: usize = 512 << 10;
/// The most bytes of its name.
const NAME_MAX: usize = 80;

/// The world of a lab, and the steps that prepare it for the learner.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabSetup {
    /// The lab's address, which links a stored session to its lab.
    pub name: String,
    /// The number of etcd members: 1, 3 or 5.
    pub members: u8,
    /// TLS with the PKI of a kubeadm control plane.
    pub tls: bool,
    /// Adds a second cluster with one member, on port 42379.
    pub mirror: bool,
    /// A Kubernetes cluster as set up by kubeadm, or plain machines, instead of etcd members alone.
    pub kubernetes: Option<Nodes>,
    /// Additional flags of every server: names without dashes, and values.
    pub flags: Vec<(String, String)>,
    /// The preparation steps, which run in this order once the members have elected a leader.
    pub steps: Vec<Preparation>,
}

/// One step of the preparation of a lab's world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Preparation {
    /// A script, run on the learner's machine in a shell of its own.
    Script(String),
    /// An operation on the servers from outside, in the syntax of the recorded cases: `stop etcd-2`, `sleep 3`.
    Servers(String),
    /// The names and values of the lab's placeholders, for its text and its check. The world skips this step.
    Values(Vec<(String, String)>),
    /// From the beginning, the terminals are on a machine `base` outside the cluster, as in the exams. Scripts and
    /// checks still run on the first node.
    Base,
    /// The goal of a lab when the session began: its items as plain text, and its check. The world skips this step.
    Goal { items: Vec<String>, check: String },
    /// The content from which an incident was drawn, in the format of the site's `incidents.txt`. The world skips this step.
    Stock(String),
    /// From the beginning, the world has this release: see [`crate::Session::etcd_release`].
    Etcd(EtcdRelease),
    /// Before all other steps, Kubernetes is installed without its add-ons and switched off. The manifests of its control
    /// plane and its add-ons are in `/etc/kubernetes`.
    SwitchedOff,
    /// From the beginning, the world is like that of a session with [`crate::Session::has_etcd_variables`].
    EtcdVariables,
}

impl LabSetup {
    /// What the name has before the slug, if the world is that of a note with steps.
    pub const NOTE_PREFIX: &str = "notes/";

    /// The slug of the note to which the world belongs; `None` for an exercise.
    pub fn note(&self) -> Option<&str> {
        self.name.strip_prefix(Self::NOTE_PREFIX)
    }

    /// The release of etcd that the lab names.
    pub fn etcd_release(&self) -> Option<EtcdRelease> {
        self.steps.iter().find_map(|step| match step {
            Preparation::Etcd(release) => Some(*release),
            _ => None,
        })
    }

    /// See [`Preparation::SwitchedOff`].
    pub fn is_switched_off(&self) -> bool {
        self.kubernetes.is_some() && self.steps.iter().any(|step| matches!(step, Preparation::SwitchedOff))
    }

    /// Whether the lab is an incident, whose address ends with its ticket.
    pub fn is_incident(&self) -> bool {
        self.name.starts_with("incidents#")
    }

    /// Whether the lab can build this world.
    ///
    /// # Errors
    /// Describes what is wrong with it.
    pub fn check(&self) -> Result<(), String> {
        check_members(self.members)?;
        self.kubernetes.map_or(Ok(()), Nodes::check)?;
        if self.name.is_empty() || self.name.len() > NAME_MAX {
            return Err("its lab has no proper name".into());
        }
        let text = |step: &Preparation| match step {
            Preparation::Script(text) | Preparation::Servers(text) | Preparation::Stock(text) => text.len(),
            Preparation::Goal { items, check } => items.iter().fold(check.len(), |sum, item| sum + item.len() + 1),
            Preparation::Values(values) => values.iter().map(|(name, value)| name.len() + value.len() + 1).sum(),
            Preparation::Base | Preparation::Etcd(_) | Preparation::SwitchedOff | Preparation::EtcdVariables => 0,
        };
        let scripts: usize = self.steps.iter().map(text).sum();
        if self.steps.len() + self.flags.len() > PARTS_MAX || scripts > SCRIPTS_MAX {
            return Err("the preparation of its lab is larger than any of ours".into());
        }
        Ok(())
    }
}

/// The result of checking the learner's work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Verdict {
    /// Whether the goal is reached.
    pub reached: bool,
    /// The output of the check, which describes what is missing.
    pub says: String,
}
