//! Collects log lines and state changes for display.

use std::collections::VecDeque;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Role;

/// The severity of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum LogLevel {
    /// Details of replication.
    Debug,
    /// Elections, votes, membership.
    Info,
    /// Unusual, but handled.
    Warn,
    /// A request that had to be ignored.
    Error,
    /// The member cannot go on.
    Fatal,
}

impl fmt::Display for LogLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            LogLevel::Debug => "DEBUG",
            LogLevel::Info => "INFO",
            LogLevel::Warn => "WARN",
            LogLevel::Error => "ERROR",
            LogLevel::Fatal => "FATAL",
        })
    }
}

/// A log line of the member, in upstream's words.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogLine {
    /// The severity.
    pub level: LogLevel,
    /// The text, without a line break.
    pub text: String,
}

/// A state change worth showing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Event {
    /// The member changed its role.
    Became {
        /// The new role.
        role: Role,
        /// The term of the role.
        term: u64,
    },
    /// The member follows another leader, or none (0).
    Leader {
        /// The leader.
        lead: u64,
        /// The term.
        term: u64,
    },
    /// The member answered a vote request.
    Voted {
        /// The candidate.
        candidate: u64,
        /// The requested term.
        term: u64,
        /// Whether this was only a pre-vote.
        pre: bool,
        /// Whether the vote was granted.
        granted: bool,
    },
    /// The member, a candidate, received a vote or a rejection.
    VoteReceived {
        /// The voter.
        from: u64,
        /// The term of the candidacy.
        term: u64,
        /// Whether this was only a pre-vote.
        pre: bool,
        /// Whether the vote was granted.
        granted: bool,
    },
    /// The commit index advanced. Consecutive events are merged.
    Committed {
        /// The new commit index.
        index: u64,
    },
    /// A snapshot replaced the log.
    Restored {
        /// The snapshot's index.
        index: u64,
        /// The snapshot's term.
        term: u64,
    },
    /// The membership changed; see [`Status`](crate::Status) for the current one.
    ConfChanged {
        /// Whether the new configuration is joint: an old and a new majority have to agree.
        joint: bool,
    },
}

/// Collects log lines and events up to a limit; the oldest are dropped first.
#[derive(Clone, Debug)]
pub(crate) struct Sink {
    level: Option<LogLevel>,
    lines: VecDeque<LogLine>,
    events: VecDeque<Event>,
    record_events: bool,
    capacity: usize,
    lost: u64,
}

impl Sink {
    pub fn new(level: Option<LogLevel>, record_events: bool, capacity: usize) -> Sink {
        Sink {
            level,
            lines: VecDeque::new(),
            events: VecDeque::new(),
            record_events,
            capacity: capacity.max(1),
            lost: 0,
        }
    }

    pub fn set_level(&mut self, level: Option<LogLevel>) {
        self.level = level;
    }

    /// Whether a line at `level` would be kept; checked before any text is formatted.
    pub fn wants(&self, level: LogLevel) -> bool {
        self.level.is_some_and(|least| level >= least)
    }

    pub fn push(&mut self, level: LogLevel, text: String) {
        if self.lines.len() == self.capacity {
            self.lines.pop_front();
            self.lost += 1;
        }
        self.lines.push_back(LogLine { level, text });
    }

    pub fn event(&mut self, event: Event) {
        if !self.record_events {
            return;
        }
        if let (Event::Committed { .. }, Some(last @ Event::Committed { .. })) = (event, self.events.back_mut()) {
            *last = event;
            return;
        }
        if self.events.len() == self.capacity {
            self.events.pop_front();
            self.lost += 1;
        }
        self.events.push_back(event);
    }

    pub fn drain_lines(&mut self) -> impl Iterator<Item = LogLine> + '_ {
        self.lines.drain(..)
    }

    pub fn drain_events(&mut self) -> impl Iterator<Item = Event> + '_ {
        self.events.drain(..)
    }

    pub fn lost(&self) -> u64 {
        self.lost
    }
}

/// Logs a line through anything that has a `sink()`, and formats it only if the line is kept.
macro_rules! log {
    ($sink:expr, $level:ident, $($format:tt)+) => {
        if $sink.wants($crate::sink::LogLevel::$level) {
            let text = format!($($format)+);
            $sink.push($crate::sink::LogLevel::$level, text);
        }
    };
}
pub(crate) use log;
