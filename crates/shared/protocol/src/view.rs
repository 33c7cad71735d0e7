//! The site's view of the world.

use crate::{Fault, Part, TerminalId};
use serde::{Deserialize, Serialize};

/// An update for the display: the current state of the cluster, and what happened since the previous frame.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    /// The current world time.
    pub now: u64,
    pub playing: bool,
    /// World time per wall time in thousandths.
    pub speed: u32,
    /// The etcd members, sorted by name.
    pub members: Vec<MemberView>,
    /// The messages sent since the previous frame, oldest first; at most 256.
    pub wire: Vec<WireMessage>,
    /// The number of further messages.
    pub wire_skipped: u64,
    /// The output of the terminals since the previous frame.
    pub console: Vec<ConsoleChunk>,
    /// The terminals whose state changed.
    pub prompts: Vec<PromptView>,
    /// The commands that started or ended since the previous frame.
    pub commands: Vec<CommandView>,
    /// What the lines have run that began or came further since then; the default if there are none.
    pub lines: crate::objects::Packed<Vec<crate::record::LineRecord>>,
    /// The default without a cash register.
    pub sales: crate::objects::Packed<crate::sales::Sales>,
    /// The component whose panel is open.
    pub details: Option<Details>,
}

/// A summary of one etcd member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberView {
    /// `etcd-0` and so on.
    pub name: String,
    pub power: Power,
    /// Whether the network blocks its traffic in both directions.
    pub cut_off: bool,
    pub role: Role,
    pub term: u64,
    /// The member it considers the leader.
    pub leader: Option<String>,
    /// The member it voted for in this term.
    pub vote: Option<String>,
    pub commit: u64,
    pub applied: u64,
    /// The last index of its log.
    pub last_index: u64,
    /// The revision of its store.
    pub revision: i64,
    /// Size of the database file in bytes.
    pub db_size: i64,
    /// Whether the network blocks its outgoing traffic.
    pub cut_outgoing: bool,
    /// Whether the network blocks its incoming traffic.
    pub cut_incoming: bool,
    /// Whether its disk needs more than a second to make a write durable.
    pub slow_disk: bool,
    /// Whether its clock is stopped, so that its timers do not expire.
    pub clock_stopped: bool,
    /// The index of its machine among the [`Nodes`](crate::Nodes).
    pub machine: u32,
    /// Members with different IDs form separate clusters. `None` until it has joined one.
    pub cluster_id: Option<u64>,
    /// Whether the others have removed it, or have yet to add it, so that it is not meant to run.
    pub is_unlisted: bool,
}

/// The components that the target of a button stands for: `leader`, `follower` and `all` choose among the members.
pub fn press_targets(target: &str, fault: Fault, members: &[MemberView]) -> Vec<String> {
    let name = |member: &MemberView| member.name.clone();
    let mut working = members.iter().filter(|member| member.power == Power::Running && !member.cut_off);
    let is_affected = |member: &&MemberView| match fault {
        Fault::Restart => member.power == Power::Stopped,
        Fault::Resume => member.power == Power::Paused,
        Fault::Reconnect => member.cut_off,
        _ => true,
    };

    match target {
        "leader" => Vec::from_iter(working.find(|member| member.role == Role::Leader).map(name)),
        "follower" => Vec::from_iter(working.rfind(|member| member.role != Role::Leader).map(name)),
        "all" => members.iter().filter(is_affected).map(name).collect(),
        component => vec![component.to_owned()],
    }
}

impl MemberView {
    /// The member as a part of the cluster.
    pub fn part(&self) -> Part {
        Part::Member(self.name.clone())
    }
}

/// The state of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Power {
    Running,
    Paused,
    Stopped,
}

/// A member's Raft role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
    Learner,
}

/// One message between two components.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireMessage {
    /// Increases with time; the same message has the same id in a [`crate::Waterfall`].
    pub id: u64,
    pub from: Part,
    pub to: Part,
    pub kind: WireKind,
    /// A short description: `append entries 9..9`, `put greeting`.
    pub label: String,
    pub sent_at: u64,
    /// When it arrives, or would have arrived.
    pub arrives_at: u64,
    pub fate: WireFate,
    /// The command that caused it ([`CommandView::id`]); 0 for the cluster's own traffic.
    pub root: u64,
    pub gist: Gist,
}

/// What a message means to someone who watches the diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gist {
    /// A few words that travel with it: `create pods`. Empty if its shape says enough.
    pub words: String,
    /// Whether it asks for a change or reports one. Renewing a Lease and recording an Event do not count.
    pub is_change: bool,
}

/// The kind of a message, which determines its color and shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WireKind {
    Append,
    AppendAnswer,
    Heartbeat,
    HeartbeatAnswer,
    Vote,
    VoteAnswer,
    Snapshot,
    /// A client's request, or one that a follower forwards to the leader.
    Request,
    Reply,
    /// An event on a watch or another stream.
    Event,
    Other,
}

/// The outcome of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WireFate {
    /// In flight or delivered.
    Carried,
    /// Lost on the network.
    Lost,
    /// No process listens there: it is dead.
    Refused,
}

/// The source of console text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stream {
    Out,
    Err,
    /// The input, with its prompt.
    Echo,
    /// A whole sentence about what is not simulated, without a line break. It is not part of the output.
    Notice,
}

impl Stream {
    /// Whether a program has printed the text.
    pub fn is_output(self) -> bool {
        matches!(self, Self::Out | Self::Err)
    }
}

/// Output of a terminal, in order, with invalid UTF-8 replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConsoleChunk {
    pub terminal: TerminalId,
    pub stream: Stream,
    pub text: String,
    /// The command that printed it; 0 if it was not printed by a command.
    pub command: u64,
}

/// The prompt of the shell that gets a terminal's next line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromptView {
    pub terminal: TerminalId,
    pub state: PromptState,
    /// The prompt, such as `learner@kubarium:~$ `; empty while a program runs.
    pub text: String,
    /// Whether it is the prompt of a shell that a command runs, such as `ssh`, `sudo -i` or `kubectl exec -it`.
    pub is_nested: bool,
    /// Where that shell runs, unless it is on the terminal's own machine.
    pub elsewhere: Option<Elsewhere>,
    /// The number of commands that have ended here, and when the last one did.
    pub ended: u32,
    pub ended_at: u64,
    /// The same for the commands with a [`CommandView::stored_end`].
    pub stored_ends: (u32, u64),
    /// Whether a program uses the whole terminal and reads single keys ([`crate::Input::Keys`]).
    pub takes_keys: bool,
    /// Whether the running program waits for input.
    pub is_read: bool,
    /// Whether you have entered a line while a program runs, and nothing has read it yet.
    pub has_unread_line: bool,
}

/// The place of a shell, by its host name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Elsewhere {
    Machine(String),
    Container(String),
}

impl PromptView {
    /// Whether the next line begins a command.
    pub fn awaits_command(&self) -> bool {
        matches!(self.state, PromptState::Ready | PromptState::Closed)
    }

    /// Whether that command runs in the terminal's own shell, for which the commands of notes and buttons are meant.
    pub fn is_home(&self) -> bool {
        self.awaits_command() && !self.is_nested
    }

    /// The state of the terminal's own shell.
    pub fn outermost_state(&self) -> PromptState {
        if self.is_nested { PromptState::Running } else { self.state }
    }
}

/// The state of a terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PromptState {
    /// Ready for a command.
    Ready,
    /// The command is incomplete: an open quote, a heredoc, a loop.
    Continuation,
    /// A program runs in the foreground and receives the input.
    Running,
    /// The shell has ended (`exit`, Ctrl-D). The next submitted line starts a new one.
    Closed,
}

/// A command entered by the learner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandView {
    /// It grows from 1 in each session, across all terminals and shells.
    pub id: u64,
    /// What links call it. This leaves out the commands of nested shells, which have none.
    pub number: Option<u64>,
    pub terminal: TerminalId,
    pub text: String,
    pub state: CommandState,
    pub started_at: u64,
    /// Whether it has sent a message to the cluster, so that there is something to follow.
    pub has_messages: bool,
    /// The ID of the container in whose shell it has sent a request.
    pub container: Option<String>,
}

impl CommandView {
    /// Its result as a session stores it. That of `ssh` covers all commands of its shell.
    pub fn stored_end(&self) -> Option<crate::Ended> {
        let CommandState::Ended { code, at, digest } = self.state else { return None };
        self.number.map(|_| crate::Ended { terminal: self.terminal, at, code, digest })
    }
}

/// Whether a command has ended, and its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommandState {
    Running,
    /// The digest is the one in [`crate::Ended`].
    Ended {
        code: i32,
        at: u64,
        digest: u32,
    },
}

/// The contents of a component's panel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Details {
    pub component: Part,
    /// Short facts in display order: `Process: stopped`, `Node: worker1`.
    pub facts: Vec<Fact>,
    /// The arguments of its process.
    pub flags: Vec<String>,
    /// The latest lines of the component's own log, newest last; at most 100.
    pub lines: Vec<String>,
}

/// A name and its value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub name: String,
    pub value: String,
}

/// One entry of the Raft log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEntry {
    pub index: u64,
    pub term: u64,
    /// A description of the entry: `put greeting`.
    pub text: String,
    pub committed: bool,
    /// The value that a `put` stores, if it is a short text.
    pub value: Option<String>,
    /// `None` until the member has applied it, and if it did so before its data directory was last read.
    pub outcome: Option<crate::raft::EntryOutcome>,
}

/// A peer's replication progress, as its leader tracks it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerView {
    pub name: String,
    /// `probe`, `replicate` or `snapshot`.
    pub state: String,
    /// The highest index known to match the leader's log.
    pub matched: u64,
    pub next: u64,
    /// Whether it responded within the last election timeout.
    pub active: bool,
}
