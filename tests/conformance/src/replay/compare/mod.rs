//! Gives the same commands to the simulation and to the real programs. Unlike a transcript, they have no expected output.

mod describe;
mod drills;
mod flags;
mod generated;
mod grammar;
mod mask;

use std::num::NonZeroUsize;
use std::ops::Range;
use std::str::FromStr;

use super::Result;
use super::sandbox::Sandbox;
use super::score::Score;
pub use drills::Answer;
use generated::Tool;

/// The value of `--compare`.
#[derive(Clone, Copy)]
pub enum Comparison {
    /// Commands from a grammar, on real servers.
    Generated(Tool),
    /// The right answers of the etcd drills, on a real etcd.
    Drills,
    /// `kubectl describe` for every kind, on `kubarium up`.
    Describe,
    /// The subcommands and flags in every help text.
    Flags,
}

/// The other options of the command line.
pub struct Options {
    pub sandbox: Sandbox,
    /// The drills, kinds or programs to compare; all if it is empty.
    pub names: Vec<String>,
    pub seeds: Range<u64>,
    pub jobs: NonZeroUsize,
}

impl Options {
    fn selects(&self, name: &str) -> bool {
        self.names.is_empty() || self.names.iter().any(|part| name.contains(part))
    }
}

impl FromStr for Comparison {
    type Err = &'static str;

    fn from_str(name: &str) -> std::result::Result<Self, Self::Err> {
        match name {
            "etcdctl" => Ok(Self::Generated(Tool::Etcdctl)),
            "kubectl" => Ok(Self::Generated(Tool::Kubectl)),
            "registry" => Ok(Self::Generated(Tool::Registry)),
            "drills" => Ok(Self::Drills),
            "describe" => Ok(Self::Describe),
            "flags" => Ok(Self::Flags),
            _ => Err("--compare takes etcdctl, kubectl, registry, drills, describe or flags"),
        }
    }
}

impl Comparison {
    /// Prints the differences, and returns the score.
    pub fn run(self, options: &Options) -> Result<Score> {
        match self {
            Self::Generated(tool) => generated::compare(tool, options),
            Self::Drills => drills::compare(options),
            Self::Describe => describe::compare(options),
            Self::Flags => flags::compare(options),
        }
    }
}
