//! The current session, with its place in the store.

use super::Claim;
use super::disks::Boot;
use crate::beginning::{brings_earlier_files, own_inputs};
use crate::console::continued::Continued;
use crate::route::Route;
use crate::session::{self, Record};
use crate::store::heads::{self, Slot};
use crate::store::{Browser, Draft, Entry, Origin, Snapshot, Store};
use protocol::{Digest, Frame, Input, Session, Setup, TerminalId};
use std::sync::Arc;

/// How far a session is from being stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Only its head is known, until the store has answered.
    Awaited,
    /// It comes from a link or a file, and is only stored once it has opened.
    OnTrial,
    Current,
}

/// What this tab may do with the stored session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It has not asked for the lock yet.
    Unclaimed,
    Writer,
    /// Another tab writes it, so this one may be outdated.
    Watcher,
    /// It waits for the lock, and then for the stored session.
    Claiming(Claim),
}

pub struct Keeper {
    pub record: Record,
    /// While a recovery or a start from disks tries another log: all confirmed inputs, which are stored instead.
    pub before_recovery: Option<Record>,
    /// While `record` is the copy in which a story plays: your session, which is stored instead.
    pub before_story: Option<Record>,
    /// The latest disks, which may be of a course that the session has left.
    pub disks: Option<Arc<Snapshot>>,
    pub(super) boot: Boot,
    /// Whether a worker has died while it captured the disks.
    pub has_capture_failed: bool,
    pub entry: Entry,
    /// See [`Draft::base`].
    pub base: Option<Digest>,
    pub standing: Standing,
    pub role: Role,
    /// Whether it is stored even without inputs.
    pub is_pinned: bool,
    /// Whether a page has started it by itself.
    is_placeholder: bool,
    /// The page on which the learner has opened it, until they leave that page.
    pub chosen_on: Option<Route>,
    /// Whether its exam was running when the learner came to the page.
    pub is_in_exam: bool,
}

impl Keeper {
    pub fn new(entry: Entry, record: Record, standing: Standing) -> Self {
        Self {
            record,
            before_recovery: None,
            before_story: None,
            disks: None,
            boot: Boot::Untried,
            has_capture_failed: false,
            entry,
            base: None,
            standing,
            role: Role::Unclaimed,
            is_pinned: false,
            is_placeholder: false,
            chosen_on: None,
            is_in_exam: false,
        }
    }

    /// A new cluster of the learner.
    pub fn fresh(store: &Store<impl Browser>, session: Session) -> Self {
        Self::new(store.new_entry(session::name(&session), Origin::Own), Record::of(session), Standing::Current)
    }

    /// A new cluster that leaves no trace unless the learner uses it.
    pub fn placeholder(store: &Store<impl Browser>, session: Session) -> Self {
        Self { is_placeholder: true, ..Self::fresh(store, session) }
    }

    pub fn of_slot(store: &Store<impl Browser>, slot: Slot) -> Option<Self> {
        let (entry, head) = heads::read(store, slot)?;
        let chosen_on = heads::read_choice(store, &entry.id);
        Some(Self { chosen_on, ..Self::new(entry, Record::of(head), Standing::Awaited) })
    }

    /// # Errors
    /// If the draft has no valid session.
    pub fn of_draft(Draft { entry, course, base, disks }: Draft) -> Result<Self, String> {
        let record = Record::continuing(course.map_err(|unreadable| unreadable.reason)?);
        Ok(Self { base, disks, is_pinned: true, ..Self::new(entry, record, Standing::Current) })
    }

    /// Takes the stored session if it has something new. Returns whether it has.
    pub fn catch_up(&mut self, stored: Option<Self>) -> bool {
        let is_awaited = self.standing == Standing::Awaited;
        if is_awaited {
            self.standing = Standing::Current;
        }

        let Some(stored) = stored else {
            if is_awaited && self.record.session().log.is_empty() {
                // The head of a deleted session still has its ticks.
                let mut start = self.record.session().clone();
                start.cut(0, 0);
                self.record = Record::of(start);
            }
            return false;
        };
        let known_digests = [self.base, Some(self.record_to_store().course().digest())];
        let is_new = is_awaited || !known_digests.contains(&Some(stored.entry.digest));
        if is_new {
            *self = Self { chosen_on: self.chosen_on.take(), is_in_exam: self.is_in_exam, ..stored };
        } else {
            self.base = stored.base;
        }
        is_new
    }

    pub fn may_write(&self) -> bool {
        matches!(self.role, Role::Unclaimed | Role::Writer)
    }

    fn is_worth_storing(&self) -> bool {
        self.is_pinned || self.base.is_some() || self.is_touched()
    }

    pub fn record_to_store(&self) -> &Record {
        self.before_story.as_ref().or(self.before_recovery.as_ref()).unwrap_or(&self.record)
    }

    /// The session without a story that you only watch.
    pub fn own_record(&self) -> &Record {
        self.before_story.as_ref().unwrap_or(&self.record)
    }

    /// What to write for it at a time, in milliseconds since 1970.
    pub fn draft(&self, now: u64) -> Option<Draft> {
        let is_due = self.standing == Standing::Current && self.is_worth_storing();
        is_due.then(|| Draft {
            disks: self.disks.clone(),
            ..Draft::of(self.entry.touched(now), self.record_to_store().course(), self.base)
        })
    }

    /// Whether a page has started it, and it has never had an input.
    pub fn is_unused(&self) -> bool {
        self.is_placeholder && !self.is_worth_storing()
    }

    /// Whether this session has any inputs. Traffic alone is no work, and the front page starts it by itself.
    pub fn is_touched(&self) -> bool {
        let is_traffic = |input: &Input| matches!(input, Input::Traffic { .. } | Input::TrafficRate { .. });
        let session = self.own_record().session();
        own_inputs(session).iter().rev().any(|it| !is_traffic(&it.input) && !brings_earlier_files(session, it))
    }

    pub fn lab(&self) -> Option<&str> {
        self.record.session().exercise().map(|lab| lab.name.as_str())
    }

    pub fn setup(&self) -> Setup {
        let session = self.record.session();
        match session.lab.as_ref().and_then(|lab| lab.kubernetes) {
            Some(nodes) if nodes.is_plain() => Setup::BareNodes(nodes),
            Some(nodes) => Setup::Kubernetes(nodes),
            None => session.setup,
        }
    }

    /// Continues with another course of the same session.
    pub fn replace(&mut self, session: Session) {
        // Even a course without inputs has to take the place of the one in the outbox.
        self.is_pinned |= self.is_touched();
        self.record = Record::of(session);
    }

    pub fn lines(&self, typed_at: TerminalId) -> Vec<String> {
        let session = self.record.session();
        let continued = Continued::of(session);
        let first_own = session.log.len() - own_inputs(session).len();

        let mut lines = Vec::new();
        for (index, logged) in session.log.iter().enumerate().skip(first_own) {
            match &logged.input {
                Input::Submit { terminal, .. } if *terminal == typed_at => {
                    lines.extend(continued.command_at(session, index))
                }
                Input::CloseTerminal { terminal } if *terminal == typed_at => lines.clear(),
                _ => {}
            }
        }
        lines
    }

    /// Updates the world time and the finished commands.
    pub fn advance(&mut self, frame: &Frame) {
        self.record.advance(frame.now);
        frame.commands.iter().for_each(|command| self.record.end(command));
    }
}
