//! Planted bugs, which prove that the tests that search for bugs find them. They only exist in builds with debug
//! assertions, so no shipped build can contain one. A Cargo feature would compile the simulator a second time.

/// The planted bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlantedBug {
    /// A leader considers an entry committed as soon as it has stored the entry itself.
    CommitWithoutQuorum,
    /// A member forgets its vote in this term.
    VoteTwice,
    /// A leader serves reads without confirming that it still leads.
    StaleRead,
}

impl crate::Config {
    /// Whether this member has the planted bug; always false in a release build.
    pub(crate) fn has_planted(&self, bug: PlantedBug) -> bool {
        #[cfg(debug_assertions)]
        let planted = self.planted == Some(bug);
        #[cfg(not(debug_assertions))]
        let planted = false;
        let _ = bug;
        planted
    }
}
