//! Experiments: figures that the reader controls, each on a cluster of its own. The site has their drawings.

use protocol::{EtcdRelease, LabSetup, Nodes, Preparation};
use serde::{Deserialize, Serialize};

use crate::lab::kubernetes_ready;

/// What an `experiment` block shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Experiment {
    Rollout,
    Raft,
    Autoscaler,
}

impl Experiment {
    /// Its name in the first line of the block.
    pub fn name(self) -> &'static str {
        match self {
            Self::Rollout => "rollout",
            Self::Raft => "raft",
            Self::Autoscaler => "autoscaler",
        }
    }

    /// The experiment with a name.
    pub fn named(name: &str) -> Option<Self> {
        [Self::Rollout, Self::Raft, Self::Autoscaler].into_iter().find(|one| one.name() == name)
    }

    /// Its cluster, as a script prepares it.
    pub fn world(self, script: String) -> LabSetup {
        let (members, kubernetes) = if self == Self::Raft { (3, None) } else { (1, Some(Nodes::FEW)) };
        let own_steps = [Preparation::Etcd(EtcdRelease::CURRENT), Preparation::Script(script)];
        let steps = kubernetes.map(kubernetes_ready).into_iter().chain(own_steps).collect();
        LabSetup { name: self.name().to_owned(), members, kubernetes, steps, ..LabSetup::default() }
    }
}
