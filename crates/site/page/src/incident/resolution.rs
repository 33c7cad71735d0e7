//! The end of an incident, as its session stores it, so that the debrief outlasts a reload.

use crate::cluster::Cluster;
use crate::provenance::Section;
use crate::store::Browser;
use protocol::Digest;
use serde::{Deserialize, Serialize};

/// When an incident was repaired, and which causes you have named. Stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resolution {
    /// The world time of the check that found the repair, in microseconds.
    pub repaired_at: u64,
    /// The titles of the causes; `None` until you have named them.
    pub named_causes: Option<Vec<String>>,
}

/// A resolution, with the digest of the inputs that had led to it.
#[derive(Serialize, Deserialize)]
struct StoredResolution {
    digest: Digest,
    resolution: Resolution,
}

impl Section for StoredResolution {
    const TAG: u32 = 24;
}

impl<B: Browser> Cluster<'_, B> {
    /// The resolution of the open incident, unless you have gone back to before it.
    pub fn resolution(&self) -> Option<Resolution> {
        let StoredResolution { digest, resolution } = StoredResolution::read(self.session())?;
        let is_in_past = resolution.repaired_at <= self.session().now;
        (is_in_past && self.record().course().inputs_at(digest).is_some()).then_some(resolution)
    }

    /// Stores the resolution of the open incident with its session.
    pub fn keep_resolution(&mut self, resolution: Resolution) {
        let digest = self.record().course().digest();
        self.store_tries(&StoredResolution { digest, resolution });
    }
}
