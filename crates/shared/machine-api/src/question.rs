//! The calls of [`Machine`](crate::Machine) and [`Job`](crate::Job) as data.

use crate::disks::{CaptureRequest, CaptureResponse, RestoreStep};
use crate::tips::{Advice, FailedLine, Inquiry, TypedLine};
use crate::{Arrival, Event, Network, SessionId, Setup, Turn};
use protocol::files::{FileEntry, FileNews, FileOrigin};
use protocol::objects::Packed;
use protocol::record::{Effect, LineRecord, LineVersion};
use protocol::{Candidate, CommandView, ConsoleChunk, Input, PromptView, TerminalId};
use serde::{Deserialize, Serialize};
use sim::NodeId;

/// A question to one of the machines at the other end. Each variant corresponds to the method of the same name.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Question {
    pub machine: u32,
    pub what: What,
}

/// Why the other end cannot answer a question. Each is a bug of the end that asks.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Refusal {
    Unreadable,
    NoMachine(u32),
    NoJob(u32),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum What {
    /// Creates the machine with this id.
    Make(Setup),
    /// Forks this machine, and gives the fork another id.
    Fork {
        id: u32,
    },
    /// Drops the machine with its jobs.
    Drop,
    Tell(Tell),
    Ask(Ask),
}

/// Calls without a result.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Tell {
    Deliver(Arrival),
    Connect(Network),
    Notify { program: u64, event: Event },
    Input(Input),
    Append { path: String, content: Vec<u8> },
    StoreKubeletCertificates { node: String, client: Option<String> },
    Remove(String),
    Exec { job: u32, script: String, session: SessionId },
    Signal { job: u32, name: String },
    DropJob { job: u32 },
    PerformTask { node: NodeId, task: Vec<u8>, command: u64 },
    NoteEffects { command: u64, effects: Vec<Effect> },
    Notice(String),
    SetPower { node: String, is_on: bool },
    StartTrial { job: u32 },
}

/// Calls with a result.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Ask {
    Run { now: u64, polls: u32 },
    Output { limit: u32 },
    UnreportedCpu { container: String, now: u64 },
    Prompts,
    Commands,
    Complete { terminal: TerminalId, line: String, cursor: u32 },
    Words(String),
    Read(String),
    Write { path: String, content: Vec<u8> },
    Paths,
    List(String),
    UsedFiles,
    FileNews,
    LogIn,
    Copy(SessionId),
    Stdout { job: u32 },
    Stderr { job: u32 },
    Code { job: u32 },
    HasExited { job: u32 },
    IsBusy { job: u32 },
    TypedLines { after: u64 },
    LineRecords(Vec<LineVersion>),
    EffectsOf { line: u64 },
    LastFailure,
    Advise(Inquiry),
    CaptureDisks(Packed<CaptureRequest>),
    RestoreDisks(Packed<RestoreStep>),
}

/// The result of a call.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Answer {
    Nothing,
    Turn(Turn),
    Output(Vec<ConsoleChunk>),
    Cpu(u64),
    Prompts(Vec<PromptView>),
    Commands(Vec<CommandView>),
    Completion(Option<(u32, Vec<Candidate>)>),
    Words(Option<Vec<protocol::help::Word>>),
    Content(Option<Vec<u8>>),
    Written(bool),
    Paths(Vec<String>),
    Entries(Vec<FileEntry>),
    UsedFiles(Vec<FileOrigin>),
    FileNews(Vec<FileNews>),
    Session(SessionId),
    Code(Option<i32>),
    Is(bool),
    TypedLines(Vec<TypedLine>),
    LineRecords(Vec<LineRecord>),
    Effects(Option<Vec<Effect>>),
    LastFailure(Option<FailedLine>),
    Advice(Advice),
    Disks(Option<CaptureResponse>),
}
