//! The arithmetic of majorities.

mod joint;
mod majority;

use sorted::SortedMap;
use std::fmt;

pub use joint::JointConfig;
pub use majority::MajorityConfig;

/// A log index, or infinity: the index acknowledged by an empty quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Index(pub u64);

impl Index {
    /// Greater than every index.
    pub const INFINITY: Index = Index(u64::MAX);
}

impl fmt::Display for Index {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == Index::INFINITY { f.pad("∞") } else { self.0.fmt(f) }
    }
}

/// Looks up how far each voter has acknowledged the log.
pub trait AckedIndexer {
    /// The index `voter` has acknowledged, if it has reported at all.
    fn acked_index(&self, voter: u64) -> Option<u64>;
}

impl AckedIndexer for SortedMap<u64, u64> {
    fn acked_index(&self, voter: u64) -> Option<u64> {
        self.get(&voter).copied()
    }
}

/// The state of an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum VoteResult {
    /// The result depends on votes that are still missing.
    Pending,
    /// A quorum is no longer possible.
    Lost,
    /// A quorum voted yes.
    Won,
}

impl fmt::Display for VoteResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            VoteResult::Pending => "VotePending",
            VoteResult::Lost => "VoteLost",
            VoteResult::Won => "VoteWon",
        })
    }
}
