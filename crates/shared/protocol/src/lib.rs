//! The messages between the site (main thread) and the world (Web Worker): plain data, no logic.
//!
//! The page sends [`ToWorld`], the worker answers with [`FromWorld`]; both are encoded with postcard, one `Uint8Array` per
//! message. Times are microseconds of world time since the world began, never wall-clock time.

#![forbid(unsafe_code)]

pub mod add_ons;
pub mod capture;
pub mod comparison;
mod debrief;
pub mod decisions;
pub mod disks;
pub mod facts;
pub mod files;
pub mod help;
mod input;
mod inside;
mod kubernetes;
mod lab;
mod machines;
pub mod mechanisms;
pub mod naming;
mod nodes;
pub mod objects;
mod part;
pub mod proof;
pub mod raft;
pub mod record;
pub mod release;
pub mod restore;
pub mod revision;
pub mod sales;
pub mod selection;
mod session;
pub mod store;
mod story;
pub mod timeline;
pub mod trial;
mod view;
mod waterfall;
mod why;
pub mod writes;

pub use debrief::{Cause, Debrief, Finding, Postmortem, SideEffect};
pub use input::{Fault, Input, TERMINALS_MAX, TerminalId};
pub use inside::{Happening, Inside, RaftMember, RaftView, SLOW, Subscription, WatchView};
pub use kubernetes::{
    CauseKind, ComponentView, ContainerView, DELETED_SECONDS, Destination, Election, FLOW_SECONDS, Flow,
    KubernetesNews, NodeState, NodeView, PodCause, PodPhase, PodState, PodView, Receiver, Routing, ServiceView, Visit,
};
pub use lab::{LabSetup, Preparation, Verdict};
pub use machines::MachineNames;
pub use nodes::{Nodes, WORKERS_MAX};
pub use part::{Part, Program};
pub use release::EtcdRelease;
pub use revision::{Quirk, Revision};
pub use session::{Digest, Ended, Logged, MadeUp, SESSION_LIMITS, SESSION_VERSION, Session, SessionLimits, Setup};
pub use store::{KeysQuery, KeysView};
pub use story::{
    Leg, LegKind, STEPS_MAX, StepChange, StepEvent, StepWrite, Story, StoryStep, Summary, WRITE_STEPS_MAX, WorkState,
};
pub use view::{
    CommandState, CommandView, ConsoleChunk, Details, Elsewhere, Fact, Frame, Gist, LogEntry, MemberView, PeerView,
    Power, PromptState, PromptView, Role, Stream, WireFate, WireKind, WireMessage, press_targets,
};
pub use waterfall::{Waterfall, WaterfallSpan};
pub use why::{Progress, Step, Subject, Why};

use calendar::micros::SECOND;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// A message from the page to the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[expect(clippy::large_enum_variant, reason = "a message is encoded or handled at once")]
pub enum ToWorld {
    /// The first message: build the world of this session and replay its log.
    Start(Session),
    /// An input that changes the world. The worker answers with [`FromWorld::Logged`] and the time it took effect.
    Input(Input),
    /// Controls how fast world time passes; changes nothing in the world.
    Clock(ClockControl),
    /// Selects the component whose panel is open, so that frames contain its [`Details`]. `None` closes it.
    Inspect(Option<Part>),
    /// Requests the causal tree of one command, by [`CommandView::id`].
    Follow(u64),
    /// Requests completions at the cursor (a byte offset into `line`); answered by [`FromWorld::Completion`] with the
    /// same `id`.
    Complete { id: u64, terminal: TerminalId, line: String, cursor: u32 },
    /// Selects what else the page shows, so that [`FromWorld::Inside`] is sent when it changes. [`Subscription::Nothing`]
    /// initially.
    Subscribe(Subscription),
    /// Checks whether a lab's goal is reached by running the script in a fork of the world; answered by
    /// [`FromWorld::Verdict`] with the same `id`.
    Check { id: u64, script: String },
    /// Requests the story of one command, by [`CommandView::id`]; answered by [`FromWorld::Story`].
    Replay(u64),
    /// The same for the command with this [`CommandView::number`].
    ReplayNumbered(u64),
    /// Whether the page is hidden. Time soon stops in a world that nobody sees, because a replay has to simulate it again.
    Hidden(bool),
    /// Requests the causes of an object's state, or of the cluster's first fault for the default subject; answered by
    /// [`FromWorld::Why`].
    Why(Subject),
    /// Looks at files; answered by [`files::FileNews::Answer`] with the same `id`.
    Files { id: u64, query: objects::Packed<files::FileQuery> },
    /// Requests the account of a lab, given the text of its task and solution; answered by [`FromWorld::Debrief`].
    Debrief(String),
    /// Looks at the past, or hurries on; answered by [`FromWorld::Timeline`].
    Timeline(timeline::TimelineRequest),
    /// Runs something in a fork of a world that is ready; answered by [`FromWorld::Trial`].
    Trial(objects::Packed<trial::Trial>),
    /// Carries out a step of a proof, beside a world that is ready; answered by [`FromWorld::Proof`].
    Proof(objects::Packed<proof::Action>),
    /// Asks for tips, or for the meaning of a line; answered by [`FromWorld::Help`].
    Help(objects::Packed<help::Request>),
    /// Selects the insides that the page shows, so that [`Inside::Decisions`] is sent when one changes.
    Insides(objects::Packed<Vec<decisions::Target>>),
    /// Asks for the disks; answered by [`FromWorld::Capture`].
    Capture(capture::Request),
    /// Selects the mechanism that the page draws, so that [`Inside::Mechanism`] is sent. The default selects none.
    Mechanism(objects::Packed<mechanisms::Query>),
    /// Requests a story again that [has not ended](Story::awaits), by [`CommandView::id`]; answered by
    /// [`Inside::Continued`].
    Continue(u64),
    /// Requests an object in etcd as YAML; answered by [`Inside::Decoded`].
    Decode(objects::Packed<writes::KeyVersion>),
    /// Asks what the judge has to know, in place of its earlier request; answered by [`FromWorld::Compared`] with the
    /// same `id`, except for [`comparison::Request::Begin`].
    Compare { id: u64, request: objects::Packed<comparison::Request> },
}

impl ToWorld {
    /// Whether it needs the present, and so ends a look at the past ([`timeline::TimelineRequest::LookAt`]).
    pub fn ends_look(&self) -> bool {
        use timeline::TimelineRequest::{LookAt, Skip};
        match self {
            // Real clients wait, as they do while time is paused.
            Self::Input(input) => !matches!(input, Input::Outside(_)),
            Self::Replay(_) | Self::ReplayNumbered(_) => true,
            other => matches!(other, Self::Clock(_) | Self::Timeline(LookAt(None) | Skip(_))),
        }
    }
}

/// Controls of the world's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClockControl {
    Play,
    Pause,
    /// Runs to the next event that moves something on the diagram, then pauses.
    Step,
    /// World time per wall time in thousandths: 1000 is real time, 1 is a thousand times slower, and 1_000_000 a
    /// thousand times faster.
    Speed(u32),
    /// Runs until a message other than a heartbeat is sent between members, then pauses, so that the message can be
    /// inspected in flight.
    Catch,
}

/// The interval between two [`FromWorld::Replaying`] reports, in microseconds of world time.
pub const REPLAY_REPORT_INTERVAL: u64 = 10 * SECOND;

/// A message from the worker to the page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FromWorld {
    /// The worker's code is loaded and waits for [`ToWorld::Start`].
    Loaded,
    /// A stored session is being replayed: the current world time, and the time at which the replay ends.
    Replaying { at: u64, until: u64 },
    /// The world is ready for input.
    Ready,
    /// The session cannot be replayed, and a fresh world was started from its seed. The reason is shown to the learner.
    SessionRefused { reason: String },
    /// The replayed session, if it differs from the stored one: store this one instead. `differ` lists the commands
    /// with different results, oldest first.
    Retold { session: Session, differ: Vec<CommandView> },
    /// An input took effect and has to be added to the stored session.
    Logged(Logged),
    /// An input refers to a generated name, which has to be added to the stored session.
    MadeUp(MadeUp),
    /// The current state of the display; sent only when something changed.
    Frame(Frame),
    /// Candidates for [`ToWorld::Complete`]; the part of the line from `start` (a byte offset) to the cursor is replaced.
    Completion { id: u64, start: u32, candidates: Vec<Candidate> },
    /// The answer to [`ToWorld::Follow`]; `None` if the trace no longer contains that command.
    Waterfall(Option<Waterfall>),
    /// The internals the page shows, sent when they change.
    Inside(Inside),
    /// The answer to [`ToWorld::Check`].
    Verdict { id: u64, verdict: Verdict },
    /// Whether the world, or a check, is waiting for the code of a program to load.
    Fetching(bool),
    /// Changes in Kubernetes, in worlds that have it.
    Kubernetes(KubernetesNews),
    /// The answer to [`ToWorld::Replay`]; `None` if the details of that command are gone, or the command reached no
    /// component.
    Story(Option<Story>),
    /// The answer to [`ToWorld::Why`].
    Why(Why),
    /// The steady traffic to Services, a few times a second while there is any.
    Flows(Vec<Flow>),
    /// News about files and downloads.
    Files(objects::Packed<files::FileNews>),
    /// The answer to [`ToWorld::Debrief`].
    Debrief(Debrief),
    /// The recent past, once the page has asked for it.
    Timeline(objects::Packed<timeline::Timeline>),
    /// The answer to [`ToWorld::Trial`].
    Trial(objects::Packed<trial::Outcome>),
    /// The answer to [`ToWorld::Proof`].
    Proof(objects::Packed<proof::Report>),
    /// An answer to [`ToWorld::Help`].
    Help(objects::Packed<help::Answer>),
    /// An answer to [`ToWorld::Capture`].
    Capture(capture::Report),
    /// The answer to [`ToWorld::Compare`].
    Compared { id: u64, response: objects::Packed<comparison::Response> },
}

/// A completion candidate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    /// The replacement for the word.
    pub text: String,
    /// A short description; empty if the text is self-explanatory.
    pub hint: String,
}

/// Encodes a message for `postMessage`.
///
/// # Errors
/// Only if the message cannot be represented, which does not happen with plain data.
pub fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, String> {
    postcard::to_vec(message).map_err(|error| format!("the message could not be written: {error}"))
}

/// Decodes a message.
///
/// # Errors
/// Describes why the bytes are not a valid message. They may come from a stored session or another build of the site.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    postcard::from_bytes(bytes).map_err(|error| format!("the message could not be read: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(message: &ToWorld) {
        let bytes = encode(message).expect("plain data can be written");
        assert_eq!(decode::<ToWorld>(&bytes).as_ref(), Ok(message));
        for cut in 0..bytes.len() {
            // A truncated message gives an error or a different message, never a panic.
            let _ = decode::<ToWorld>(&bytes[..cut]);
        }
    }

    #[test]
    fn every_message_survives_the_wire_and_a_cut_one_is_no_panic() {
        let input = Input::Submit { terminal: TerminalId(0), text: "etcdctl put greeting \"Hello, etcd\"".into() };
        let log = vec![Logged { at: 1_500_000, input: input.clone() }];
        check(&ToWorld::Start(Session {
            log,
            now: 2_000_000,
            lab: Some(LabSetup { name: "first-steps".into(), members: 3, ..LabSetup::default() }),
            ..Session::fresh(7, Setup::ControlPlane)
        }));
        check(&ToWorld::Input(input));
        check(&ToWorld::Input(Input::Fault { component: "etcd-0".into(), fault: Fault::Kill }));
        check(&ToWorld::Input(Input::Delay { message: 7, by: 200_000 }));
        check(&ToWorld::Clock(ClockControl::Speed(1000)));
        check(&ToWorld::Subscribe(Subscription::Keys(KeysQuery { member: "etcd-0".into(), ..KeysQuery::default() })));
        check(&ToWorld::Complete { id: 1, terminal: TerminalId(0), line: "etc".into(), cursor: 3 });
    }
}
