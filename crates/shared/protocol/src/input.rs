//! A learner's inputs to a world. Every input is recorded and replayed.

use crate::files::{Bytes, Parcel};
use serde::{Deserialize, Serialize};

/// A terminal of the console, counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TerminalId(pub u32);

/// The most terminals that can be open at once. Their ids are below this number.
pub const TERMINALS_MAX: u32 = 8;

/// An input that changes the world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Input {
    /// Text submitted with Enter: a command, the next line of an unfinished one, or input of the running program.
    Submit { terminal: TerminalId, text: String },
    /// Ctrl-C.
    Interrupt { terminal: TerminalId },
    /// Ctrl-D on an empty line.
    EndOfInput { terminal: TerminalId },
    /// A fault injected into a component with its button on the diagram.
    Fault { component: String, fault: Fault },
    /// Takes a message between members off the wire, by its [`crate::WireMessage::id`]. Has no effect on a message that
    /// has already arrived.
    Drop { message: u64 },
    /// Delays a message in flight by this many microseconds.
    Delay { message: u64, by: u64 },
    /// Opens a terminal, whose shell shows its prompt.
    OpenTerminal { terminal: TerminalId },
    /// Closes a terminal and ends everything that runs in it.
    CloseTerminal { terminal: TerminalId },
    /// Keys for a program in full-screen mode, as a terminal sends them. Keys typed in quick succession arrive
    /// together.
    Keys { terminal: TerminalId, keys: String },
    /// The size of the terminal in characters.
    Resize { terminal: TerminalId, rows: u16, columns: u16 },
    /// Starts or ends a steady stream of requests from the learner's machine to a Service.
    Traffic { namespace: String, service: String, is_on: bool },
    /// Writes files to the learner's machine.
    Files(Parcel),
    /// From now on, the programs of the nodes get this file for a [`crate::files::Wanted::address`].
    Fetched { address: String, gzip: Bytes },
    /// A message of a real client of `kubarium up`: an encoded `machine_api::Outside`.
    Outside(Vec<u8>),
    /// Like [`Self::Traffic`], with a number of requests a second, up to the highest of
    /// [`crate::objects::TRAFFIC_RATES`].
    TrafficRate { namespace: String, service: String, rate: u64 },
    /// Cuts the network between two components in both directions, or repairs it.
    Link { one: String, other: String, is_cut: bool },
    /// The machines start from these disks: an encoded [`crate::disks::Archive`]. Only counts as the first input.
    Disks(Bytes),
}

/// A fault that can be injected into a component, or the end of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// SIGKILL: the process ends at once, and its disk is kept.
    Kill,
    /// Starts a killed process again with its disk.
    Restart,
    /// SIGSTOP: the process is suspended, and messages to it wait.
    Pause,
    /// SIGCONT.
    Resume,
    /// Blocks all network traffic to and from the component.
    CutOff,
    /// Allows its network traffic again, in both directions.
    Reconnect,
    /// Its disk needs more than a second to make a write durable.
    SlowDisk,
    /// Its disk has its usual speed again.
    NormalDisk,
    /// Its clock stops while its processes continue.
    StopClock,
    /// Its clock continues from where it stopped.
    StartClock,
    /// Blocks its outgoing traffic; it still receives messages.
    CutOutgoing,
    /// Blocks its incoming traffic; it can still send messages.
    CutIncoming,
    /// The process ends and is not restarted by any supervisor. A node loses its power until it is restarted.
    Stop,
}
