//! How the page gets the [disks](crate::disks) of a running world.

use crate::{Digest, disks::Work, files::Bytes};
use serde::{Deserialize, Serialize};

/// Asks for the disks whenever they have changed, until the next world starts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    Plain,
    /// Also asks for [`Report::ReplayedWork`], unless the replay has already ended.
    WithReplayedWork {
        /// The [state](crate::disks::Member::state) of each member on the stored disks.
        member_states: Vec<Bytes>,
    },
}

/// An answer to a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Report {
    /// What the replay has made. It comes before the replayed session, and before the world is ready.
    ReplayedWork {
        work: Work,
        /// Whether etcd has the users and roles of the stored disks, which are no part of `work`.
        has_same_accounts: bool,
    },
    /// A capture follows. If the worker dies before the next report, no input is to blame.
    Began,
    /// The work is unchanged, or code is still loading.
    Nothing,
    Captured {
        /// Identifies the inputs so far.
        digest: Digest,
        /// An encoded [`crate::disks::Capture`], without the blobs of the previous one.
        capture: Bytes,
    },
    /// The work exceeds [`crate::disks::DISKS_MAX`].
    TooLarge,
}
