//! Keeps the session in the browser's storage.

use crate::{
    session::{self, Record},
    storage,
};
use protocol::{Frame, Input, LabSetup, Logged, MadeUp, Session, Setup, TerminalId};

/// The session, and whether the stored copy is outdated.
pub struct Keeper {
    record: Record,
    marked: bool,
    /// The world to start if no session is stored.
    first: Setup,
}

impl Keeper {
    /// Restores the stored session of a lab or the learner's own, or creates a fresh one with the world `first`. Also
    /// returns the reason if a stored session was rejected.
    pub fn restore(first: Setup) -> (Self, Option<String>) {
        let mut trouble = None;
        for key in [session::KEY_LAB, session::KEY] {
            let Some(text) = storage::read(key) else { continue };
            match session::from_text(&text) {
                Ok(found) => return (Self::of(Record::of(found), first), trouble),
                Err(reason) => {
                    put_aside(&text, key);
                    let instead =
                        if key == session::KEY { "A fresh cluster was started" } else { "The lab starts again" };
                    trouble = Some(format!("The stored session could not be read: {reason}. {instead}."));
                }
            }
        }
        (Self::of(Record::fresh(random_seed(), first), first), trouble)
    }

    /// Continues with another session, which is stored from now on.
    pub fn replace(&mut self, session: Session) {
        *self = Self::of(Record::of(session), self.first);
        self.store();
    }

    fn of(record: Record, first: Setup) -> Self {
        Self { record, marked: false, first }
    }

    /// The storage key of this session.
    pub(super) fn key(&self) -> &'static str {
        if self.record.session().lab.is_some() { session::KEY_LAB } else { session::KEY }
    }

    /// Starts another session with this world, or with the lab's world in a lab. Saves the old session, in case the
    /// button was pressed by mistake. Returns whether there was anything to save.
    pub fn start_fresh(&mut self, setup: Setup) -> bool {
        let touched = self.is_touched();
        if touched && let Ok(text) = session::to_text(self.record.session()) {
            put_aside(&text, self.key());
        }
        storage::remove(self.key());
        let record = match self.record.session().lab.clone() {
            Some(lab) => Record::of_lab(random_seed(), lab),
            None => Record::fresh(random_seed(), setup),
        };
        *self = Self::of(record, self.first);
        self.store();
        touched
    }

    /// Replaces the current world with that of a lab. The learner's own session stays stored; a session of another lab
    /// is dropped.
    pub fn start_lab(&mut self, lab: LabSetup) {
        self.store();
        *self = Self::of(Record::of_lab(random_seed(), lab), self.first);
        self.store();
    }

    /// Returns to the learner's own session, and drops that of the lab.
    pub fn leave_lab(&mut self) -> Option<String> {
        storage::remove(session::KEY_LAB);
        let (own, trouble) = Self::restore(self.first);
        *self = own;
        trouble
    }

    /// Removes the last input.
    pub fn undo(&mut self) {
        self.record.undo();
        self.store();
    }

    /// Whether this session has any inputs.
    pub fn is_touched(&self) -> bool {
        !self.record.session().log.is_empty()
    }

    /// The lab of this session.
    pub fn lab(&self) -> Option<String> {
        self.record.session().lab.as_ref().map(|lab| lab.name.clone())
    }

    /// The world that the learner has chosen, or that of the lab if it has Kubernetes.
    pub fn setup(&self) -> Setup {
        let session = self.record.session();
        match &session.lab {
            Some(lab) => lab.kubernetes.map_or(session.setup, Setup::Kubernetes),
            None => session.setup,
        }
    }

    /// See [`session::members_at_first`].
    pub fn members_at_first(&self) -> u8 {
        session::members_at_first(self.record.session())
    }

    pub fn session(&self) -> Session {
        self.record.session().clone()
    }

    /// The lines typed at a terminal since it was last opened, oldest first.
    pub fn lines(&self, of: TerminalId) -> Vec<String> {
        let mut lines = Vec::new();
        for logged in &self.record.session().log {
            match &logged.input {
                Input::Submit { terminal, text } if *terminal == of => lines.push(text.clone()),
                Input::CloseTerminal { terminal } if *terminal == of => lines.clear(),
                _ => {}
            }
        }
        lines
    }

    /// Saves a session that the simulation rejected before it continued with a fresh world from the same seed.
    pub fn put_aside_refused(&mut self) {
        if let Ok(text) = session::to_text(self.record.session()) {
            put_aside(&text, self.key());
        }
        self.record = Record::fresh(self.record.session().seed, Setup::default());
    }

    /// See [`Record::add`].
    pub fn add(&mut self, logged: Logged) -> bool {
        self.record.add(logged)
    }

    /// See [`Record::name`].
    pub fn name(&mut self, name: MadeUp) {
        self.record.name(name);
    }

    /// Updates the world time and the finished commands.
    pub fn advance(&mut self, frame: &Frame) {
        self.record.advance(frame.now);
        frame.commands.iter().for_each(|command| self.record.end(command));
    }

    /// Marks the stored session as outdated. Returns whether it was up to date before.
    pub fn mark(&mut self) -> bool {
        !std::mem::replace(&mut self.marked, true)
    }

    /// Stores the session. Returns whether the browser accepted it. A default world without inputs is not stored.
    pub fn store(&mut self) -> bool {
        self.marked = false;
        if !self.is_touched() && self.lab().is_none() && self.setup() == self.first {
            return true;
        }
        session::to_text(self.record.session()).is_ok_and(|text| storage::write(self.key(), &text))
    }
}

/// Damaged data still belongs to the learner: it is kept under another key until they download or replace it.
fn put_aside(text: &str, key: &str) {
    storage::write(session::KEY_ASIDE, text);
    storage::remove(key);
}

/// Returns a random seed, which only has to differ between learners.
pub fn random_seed() -> u64 {
    // Below 2^53, where every integer is exact in a float.
    (js_sys::Math::random() * 9_007_199_254_740_991.0) as u64
}
