//! Automatic compaction, by age or by length of the history (etcd 3.5: server/etcdserver/api/v3compactor).

use std::collections::VecDeque;

use sim::{Micros, Time};

use super::process::Process;
use super::proposals::Waiter;
use super::say::go_duration;
use super::{AutoCompaction, Effects, Fields};
use crate::apply::Op;
use crate::rpc::{CompactionRequest, Response, Status, errors};

/// How often the length of the history is checked (etcd: revision.go, `revInterval`).
const BY_REVISIONS: Micros = Micros::secs(300);
/// The longest time between two compactions by age (etcd: periodic.go, `getCompactInterval`).
const LONGEST: Micros = Micros::secs(3600);
/// How many revisions are recorded between two compactions (etcd: periodic.go, `retryDivisor`).
const NOTES: u64 = 10;

/// The interval between two checks.
fn interval(how: AutoCompaction) -> Micros {
    match how {
        AutoCompaction::Off => LONGEST,
        AutoCompaction::Periodic(period) => Micros((period.min(LONGEST).0 / NOTES).max(1)),
        AutoCompaction::Revisions(_) => BY_REVISIONS,
    }
}

/// A member's state between two compactions.
#[derive(Clone, Debug)]
pub(crate) struct Compactor {
    /// The time of the next check; `None` while a compaction is in progress.
    due: Option<Time>,
    /// The last recorded revisions, oldest first: the oldest one is from the beginning of the period.
    noted: VecDeque<i64>,
    /// The revision and the time of the last proposed compaction.
    proposed: (i64, Time),
    /// When the last compaction finished; initially, when the member started.
    done_at: Time,
    /// Whether the first full period has passed.
    waited: bool,
    /// The revision of the last compaction by length.
    last: i64,
}

impl Compactor {
    /// Creates the state for a member that starts with its store at `revision`.
    pub(crate) fn new(how: AutoCompaction, now: Time, revision: i64) -> Compactor {
        let noted = VecDeque::new();
        let mut new = Compactor { due: None, noted, proposed: (0, now), done_at: now, waited: false, last: 0 };
        new.wait(how, now, revision);
        new
    }

    /// The revision to compact now, if any.
    fn look(&mut self, how: AutoCompaction, now: Time, revision: i64) -> Option<i64> {
        match how {
            AutoCompaction::Off => None,
            AutoCompaction::Periodic(period) => {
                let wait = if self.waited { period.min(LONGEST) } else { period };
                if now.since(self.done_at) < wait {
                    return None;
                }
                self.waited = true;
                self.noted.front().copied()
            }
            AutoCompaction::Revisions(kept) => {
                Some(revision - kept).filter(|target| *target > 0 && *target != self.last)
            }
        }
    }

    /// Schedules the next check, and records the current revision.
    fn wait(&mut self, how: AutoCompaction, now: Time, revision: i64) {
        self.due = Some(now + interval(how));
        if let AutoCompaction::Periodic(period) = how {
            self.noted.push_back(revision);
            while self.noted.len() as u64 > period.0 / interval(how).0 + 1 {
                self.noted.pop_front();
            }
        }
    }
}

impl Process {
    /// Proposes the compaction that is due. Every member checks its store, but only the leader proposes.
    pub(crate) fn check_compaction(&mut self, out: &mut Effects) {
        let how = self.config.auto_compaction;
        if how == AutoCompaction::Off || self.compactor.due.is_none_or(|due| due > self.now) {
            return;
        }
        let (now, revision) = (self.now, self.machine.store.revision());
        let target = if self.is_leader() { self.compactor.look(how, now, revision) } else { None };
        match target {
            Some(target) => {
                self.say_compaction(how, target, &Stage::Starting);
                (self.compactor.due, self.compactor.proposed) = (None, (target, now));
                let compaction = CompactionRequest { revision: target, physical: false };
                self.propose_for(Waiter::Compactor, Op::Compact(compaction), out);
            }
            None => self.compactor.wait(how, now, revision),
        }
    }

    /// Handles the result of the proposed compaction.
    pub(crate) fn compaction_ended(&mut self, result: Result<Response, Status>) {
        let how = self.config.auto_compaction;
        let (target, since) = self.compactor.proposed;
        match result {
            Err(status) if status != errors::compacted() => {
                self.say_compaction(how, target, &Stage::Failed(status.message));
            }
            // Another compaction was faster.
            Ok(_) | Err(_) => {
                (self.compactor.done_at, self.compactor.last) = (self.now, target);
                self.say_compaction(how, target, &Stage::Completed(self.now.since(since)));
            }
        }
        self.compactor.wait(how, self.now, self.machine.store.revision());
    }

    fn say_compaction(&mut self, how: AutoCompaction, revision: i64, stage: &Stage) {
        let (file, name, lines) = match how {
            AutoCompaction::Revisions(_) => ("revision", "revision", [86, 94, 101]),
            _ => ("periodic", "periodic", [134, 142, 150]),
        };
        let fields = Fields::default().raw("revision", revision);
        let fields = match how {
            AutoCompaction::Revisions(kept) => fields.raw("revision-compaction-retention", kept),
            AutoCompaction::Periodic(period) => fields.text("compact-period", &go_duration(period.0)),
            AutoCompaction::Off => fields,
        };
        let retry = go_duration(interval(how).0);
        let (level, verb, line, fields) = match stage {
            Stage::Starting => ("info", "starting", lines[0], fields),
            Stage::Completed(took) => ("info", "completed", lines[1], fields.text("took", &go_duration(took.0))),
            Stage::Failed(why) => {
                ("warn", "failed", lines[2], fields.text("retry-interval", &retry).text("error", why))
            }
        };
        self.say(level, &format!("v3compactor/{file}.go:{line}"), &format!("{verb} auto {name} compaction"), fields);
    }
}

/// The stage of a compaction, for the log.
enum Stage {
    Starting,
    Completed(Micros),
    Failed(String),
}
