//! Planted bugs, which prove that the storm tests find them; see [`raft::PlantedBug`].

/// The planted bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlantedBug {
    /// A bug in Raft.
    Raft(raft::PlantedBug),
    /// Watchers do not catch up after a snapshot was installed.
    WatchGap,
    /// An expired lease can be renewed while its revocation is in progress.
    LeaseRevived,
}

impl super::Config {
    /// Whether this member has the planted bug; always false in a release build.
    pub fn has_planted(&self, bug: PlantedBug) -> bool {
        #[cfg(debug_assertions)]
        let planted = self.planted == Some(bug);
        #[cfg(not(debug_assertions))]
        let planted = false;
        let _ = bug;
        planted
    }
}
