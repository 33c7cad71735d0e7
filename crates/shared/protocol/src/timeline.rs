//! The past of a world: what you did, what followed, and how the requests to its Services fared.

use crate::{CommandView, Fault, Part, Program};
use calendar::micros::SECOND;
use serde::{Deserialize, Serialize};

/// How far "Skip ahead" looks for an event, in microseconds: longer than a pod tolerates a lost node.
pub const SKIP_LIMIT: u64 = 360 * SECOND;

/// The application that a first visit finds: its namespace, its Deployment and its Service.
pub const NAMESPACE: &str = "default";
pub const DEPLOYMENT: &str = "web";
pub const SERVICE: &str = "website";

/// What the page asks of the timeline. None of it is an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TimelineRequest {
    /// From now on, the world reports its [`Timeline`].
    Watch,
    /// Whether the reports include a [`Survey`].
    Survey(bool),
    /// Holds the clock, and makes the views show this time. `None`, an input or a control of the clock ends that.
    LookAt(Option<u64>),
    /// Hurries to the next consequence or the end of a command, but by at most this many microseconds.
    Skip(u64),
    /// Like [`Self::Skip`], but as fast as the processor allows, for a world that nobody sees.
    Rush(u64),
    /// Runs in slow motion for this many microseconds of wall time.
    Linger(u64),
    /// Pauses the clock, and keeps this moment for [`Self::LookAt`]. Counts as a skip.
    Hold,
    /// Runs until the [`Timeline::spread`] of etcd's newest log entry changes, and then acts like [`Self::Hold`].
    /// A write takes two milliseconds, so the samples of the timeline would miss its steps.
    HoldAtNextCopy,
}

/// The recent past. It begins when the preparation of the world has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeline {
    /// The earliest time that the views can show, and the time of this report.
    pub since: u64,
    pub now: u64,
    /// Oldest first.
    pub marks: Vec<Mark>,
    /// The seconds that had requests, oldest first.
    pub requests: Vec<Requests>,
    /// The same for the requests to the [`SERVICE`] alone.
    pub visits: Vec<Requests>,
    /// The number of skips that have ended, and the state of the latest one.
    pub skips: u32,
    pub skip: Skipped,
    pub survey: Option<Survey>,
    /// As it was at the latest [`TimelineRequest::Hold`].
    pub spread: crate::raft::Spread,
}

/// The state of a [`TimelineRequest::Skip`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Skipped {
    /// It has found an event or was canceled, or there was no skip.
    #[default]
    Done,
    Running,
    /// Nothing happened within its limit.
    InVain,
}

/// The requests to Services, or the sales of the cash register, that began in one second, and whose outcome is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Requests {
    pub second: u64,
    pub answered: u32,
    pub failed: u32,
}

/// An event and its time. A consequence has the time at which the world noticed it, up to a quarter of a second late.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub at: u64,
    pub event: Event,
}

/// Something that you did, or a consequence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    Command(CommandView),
    /// A button of a process.
    Fault {
        component: Part,
        fault: Fault,
    },
    /// A node was switched on or off.
    Power {
        node: String,
        is_on: bool,
    },
    /// A message was dropped or delayed.
    Message {
        is_dropped: bool,
    },
    Pods(Pods),
    Node {
        name: String,
        is_ready: bool,
    },
    /// A process of the control plane has ended or started without a button.
    Process {
        process: Part,
        runs: bool,
    },
    /// etcd has a new leader, or none.
    Leader(Option<String>),
}

/// Pods of one workload that have changed in the same way at about the same time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pods {
    pub change: PodChange,
    pub namespace: String,
    pub workload: String,
    pub count: u32,
    /// The first of them.
    pub first: Placement,
}

/// A pod, and its node if it has one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placement {
    pub pod: String,
    pub node: Option<String>,
}

/// A change in the life of a pod. Of several at the same time, the earlier variant is the likely cause.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PodChange {
    Evicted,
    Deleted,
    Created,
    Unschedulable,
    /// With the status that `kubectl get pods` prints.
    Failing(String),
    Unready,
    Ready,
    Completed,
}

/// What the buttons of the front page have to know about a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Survey {
    /// The [`DEPLOYMENT`]; `None` if it does not exist or etcd does not run.
    pub web: Option<Web>,
    /// A program of the control plane of which no instance works.
    pub missing: Option<Program>,
    pub workers: Vec<Worker>,
}

/// The [`DEPLOYMENT`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Web {
    pub replicas: u32,
    pub is_paused: bool,
    /// Whether all its pods have the current template.
    pub is_rolled_out: bool,
    /// Its first container.
    pub container: String,
    pub image: String,
    /// Its ready pods that are not being deleted.
    pub ready: Vec<Placement>,
}

/// A machine for a worker node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Worker {
    pub name: String,
    pub has_power: bool,
    pub is_ready: bool,
    /// A pod on it that no controller would replace.
    pub lone_pod: Option<String>,
}

impl Event {
    /// Whether you did it, rather than the cluster.
    pub fn is_input(&self) -> bool {
        matches!(self, Self::Command(_) | Self::Fault { .. } | Self::Power { .. } | Self::Message { .. })
    }

    /// Whether it is a consequence that shows a fault.
    pub fn is_trouble(&self) -> bool {
        use PodChange::{Evicted, Failing, Unready, Unschedulable};
        matches!(
            self,
            Self::Pods(Pods { change: Evicted | Unschedulable | Failing(_) | Unready, .. })
                | Self::Node { is_ready: false, .. }
                | Self::Process { runs: false, .. }
                | Self::Leader(None)
        )
    }
}

impl Timeline {
    /// The numbers of answered and of failed requests in the seconds from one time to another.
    pub fn requests_between(&self, from: u64, to: u64) -> (u32, u32) {
        sum_between(&self.requests, from, to)
    }

    /// The same for the requests to the [`SERVICE`] alone.
    pub fn visits_between(&self, from: u64, to: u64) -> (u32, u32) {
        sum_between(&self.visits, from, to)
    }
}

fn sum_between(seconds: &[Requests], from: u64, to: u64) -> (u32, u32) {
    let first = seconds.partition_point(|of| of.second < from / 1_000_000);
    let within = seconds[first..].iter().take_while(|of| of.second <= to / 1_000_000);
    within.fold((0, 0), |(answered, failed), of| (answered + of.answered, failed + of.failed))
}
