//! What a session records about itself in [`Session::more`]. The types here are stored: add variants at the end.

use crate::session::encode;
use protocol::Session;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// The release of Kubernetes with which a world begins in this build.
pub const KUBERNETES: &str = protocol::release::KUBERNETES_MINOR;
/// The release of etcd in a session that [names none](Session::etcd_release). One that names its own always gets that.
pub const ETCD: &str = "3.5";
/// Those of all builds that did not record them.
const FIRST_RELEASES: [&str; 2] = ["1.36", "3.5"];

/// A value with a section of its own.
pub trait Section: Serialize + DeserializeOwned {
    const TAG: u32;

    /// `None` if the section is missing or invalid.
    fn read(session: &Session) -> Option<Self> {
        let (_, bytes) = session.more.iter().find(|(tag, _)| *tag == Self::TAG)?;
        protocol::decode(bytes).ok()
    }

    fn write(&self, session: &mut Session) {
        Self::remove(session);
        session.more.push((Self::TAG, encode(self)));
    }

    fn remove(session: &mut Session) {
        session.more.retain(|(tag, _)| *tag != Self::TAG);
    }
}

/// The simulator in which a log began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Provenance {
    /// See [`crate::store::Browser::build`].
    pub build: String,
    pub kubernetes: String,
    /// See [`ETCD`]. Kubernetes chooses its own.
    pub etcd: String,
}

impl Section for Provenance {
    const TAG: u32 = 3;
}

impl Provenance {
    pub fn current(build: String) -> Self {
        Self { build, kubernetes: KUBERNETES.to_owned(), etcd: ETCD.to_owned() }
    }
}

/// Whether the inputs of a session were meant for another release than the one with which its world begins now.
pub fn has_other_release(session: &Session) -> bool {
    let recorded = Provenance::read(session);
    let [kubernetes, etcd] = recorded.as_ref().map_or(FIRST_RELEASES, |it| [it.kubernetes.as_str(), it.etcd.as_str()]);

    if session.nodes().is_some() { kubernetes != KUBERNETES } else { etcd != ETCD }
}

/// Why a cluster is not exactly as the learner left it. The page shows it until they dismiss it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Caveat {
    /// Its format had no results to compare.
    NoResults,
    OtherResults {
        first_command: String,
        others: usize,
    },
    /// The machines have started from their disks, which may lack the work of the latest inputs.
    FromDisks {
        reason: BootReason,
        is_complete: bool,
    },
    /// Like `OtherResults`, in a session that was shared without some of its files.
    MissingFiles {
        first_command: String,
        others: usize,
    },
}

impl Section for Caveat {
    const TAG: u32 = 4;
}

/// Why the machines start from their disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BootReason {
    ReplayFailed,
    OtherWork,
    LongReplay,
    OtherRelease,
    DamagedLog,
    /// The browser has ended the tab during two replays in a row.
    TabEnded,
}
