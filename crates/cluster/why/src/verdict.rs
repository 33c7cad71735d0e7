//! What a rule concludes. The page shows it as the question that the chain of causes answers.

use crate::extent::Extent;
use crate::objects::Named;
use crate::processes::{Component, Role};
use crate::ways::Failure;
use kube_api::Object;
use net::Peer;
use protocol::Subject;

/// The verdict of a rule, if it has found a fault.
pub type Fault = Option<Verdict>;

/// The symptom that a chain explains, or that there is none.
pub enum Verdict {
    Object(Named, State),
    PeerUnreachable {
        pod: Named,
        peer: Peer,
    },
    Denied {
        account: String,
        verb: String,
        resource: String,
    },
    RequestFails {
        url: String,
    },
    RequestArrives {
        url: String,
    },
    /// A request that was really sent.
    RequestFailed(Box<Failure>),
    CallsFail(Component),
    Down(Component),
    /// A button has imposed a fault on it, whatever the symptom.
    Impaired(Component),
    Idle(Component),
    Unready(Component),
    NotStarted(Role),
    Unregistered {
        node: String,
    },
    UnitFails(String),
    UnitEnds(String),
    UnitFine(String),
    CommandFailed(String),
    CommandWaits(String),
    /// A line that has succeeded, but has a tip.
    CommandSurprises(String),
    NoKey(String),
    /// A line that has asked for an empty range.
    NothingFound(String),
    /// By its key in etcd.
    Undecodable(String),
    EtcdEnded,
    PeersRefused,
    SeparateClusters,
    AdvertisesLoopback,
    DataDiffers,
    RestoreUnused,
    RestoreUnread,
    ClusterEmpty,
    ApiLockedOut,
    NoWrites,
    Degraded,
    EtcdFine,
    NoApi,
    NoConnection,
    NoDns(Extent),
    ClusterFine,
    /// There are more faults than answers.
    More,
}

impl Verdict {
    /// Whether it reports that nothing is wrong.
    pub fn is_fine(&self) -> bool {
        matches!(
            self,
            Self::Object(_, State::Fine | State::Cordoned)
                | Self::CommandSurprises(_)
                | Self::RequestArrives { .. }
                | Self::UnitFine(_)
                | Self::EtcdFine
                | Self::ClusterFine
        )
    }
}

/// The symptom of an object.
#[derive(Clone, Copy)]
pub enum State {
    // Any kind.
    Fine,
    Unreadable,
    Absent,
    Terminating,
    NotReady,
    NotWorking,
    Failed,
    // Pods.
    Replacement,
    Pending,
    Unattended,
    Evicted,
    NotStarting,
    Restarted,
    Restarting,
    RequestsFail,
    // Nodes.
    AboutToFail,
    Booting,
    Cordoned,
    UnderPressure,
    NoRuntime,
    NoLogs,
    // Workloads, their autoscalers and their budgets.
    RolloutStuck,
    NotUpdated,
    NoPods,
    LosesPods,
    Suspended,
    Incomplete,
    AtLimit,
    BlocksEvictions,
    // Services and routes.
    Unreachable,
    PartlyUnreachable,
    UnreachableByName,
    PartlyUnreachableByName,
    UnreachableFromConsole,
    UnreachableOnSomeNodes,
    NoExternalIp,
    NotRouting,
    // Claims and volumes.
    Unbound,
    NotGrowing,
    Unusable,
    // Requests for certificates.
    NotIssued,
}

impl State {
    /// The fault of an object in this state.
    pub fn of(self, object: &Object) -> Fault {
        Some(Verdict::Object(object.into(), self))
    }
}

/// Why a question has no answer.
pub enum BadQuestion<'a> {
    NoKubernetes,
    UnknownKind(&'a str),
    UnknownUnit(String),
    InvalidUrl(&'a str),
    UnknownClient(&'a Subject),
    ClientWithoutPod(&'a Subject),
}
