//! Signals, and the exit status of a process, which can name one.

/// The supported signals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Signal {
    Hup,
    Int,
    Quit,
    Kill,
    Usr1,
    Usr2,
    Pipe,
    Term,
    Cont,
    Stop,
}

impl Signal {
    pub(crate) const ALL: [Signal; 10] = [
        Signal::Hup,
        Signal::Int,
        Signal::Quit,
        Signal::Kill,
        Signal::Usr1,
        Signal::Usr2,
        Signal::Pipe,
        Signal::Term,
        Signal::Cont,
        Signal::Stop,
    ];

    /// The signal's number on Linux.
    pub fn number(self) -> i32 {
        match self {
            Signal::Hup => 1,
            Signal::Int => 2,
            Signal::Quit => 3,
            Signal::Kill => 9,
            Signal::Usr1 => 10,
            Signal::Usr2 => 12,
            Signal::Pipe => 13,
            Signal::Term => 15,
            Signal::Cont => 18,
            Signal::Stop => 19,
        }
    }

    /// The name without `SIG`.
    pub fn name(self) -> &'static str {
        match self {
            Signal::Hup => "HUP",
            Signal::Int => "INT",
            Signal::Quit => "QUIT",
            Signal::Kill => "KILL",
            Signal::Usr1 => "USR1",
            Signal::Usr2 => "USR2",
            Signal::Pipe => "PIPE",
            Signal::Term => "TERM",
            Signal::Cont => "CONT",
            Signal::Stop => "STOP",
        }
    }

    /// Parses `9`, `KILL`, `SIGKILL` or `kill`.
    pub fn parse(text: &str) -> Option<Signal> {
        let upper = text.to_ascii_uppercase();
        let name = upper.strip_prefix("SIG").unwrap_or(&upper);
        Signal::ALL.into_iter().find(|s| s.name() == name || s.number().to_string() == name)
    }

    /// Its bit in a set of signals.
    pub(super) fn bit(self) -> u32 {
        1 << self.number()
    }
}

/// How a process ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ExitStatus {
    /// The exit code in `$?`: 128 plus the signal's number for a killed process.
    pub code: i32,
    /// The signal that ended it.
    pub signal: Option<Signal>,
}

impl ExitStatus {
    pub(crate) fn exited(code: i32) -> Self {
        Self { code: code & 0xff, signal: None }
    }

    pub(crate) fn killed(signal: Signal) -> Self {
        Self { code: 128 + signal.number(), signal: Some(signal) }
    }
}
