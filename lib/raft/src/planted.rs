//! Planted bugs, which prove that the tests that search for bugs find them. No shipped build can contain one: the
//! feature does not compile for the browser, and tidy allows only the storm tests to enable it.

#[cfg(all(feature = "planted-bugs", target_arch = "wasm32"))]
compile_error!("planted bugs must not be shipped");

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
    /// Whether this member has the planted bug; always false without the feature.
    pub(crate) fn has_planted(&self, bug: PlantedBug) -> bool {
        #[cfg(feature = "planted-bugs")]
        let planted = self.planted == Some(bug);
        #[cfg(not(feature = "planted-bugs"))]
        let planted = false;
        let _ = bug;
        planted
    }
}
