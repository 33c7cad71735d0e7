//! How a step ends, and how the next one begins: only when the reader asks for it, or enters its command.

use super::copying::{Sequel, is_beginning_of, sequel};
use super::{Effect, Steps, Turn, is_line_of};
use crate::provenance::Section;
use protocol::{Input, Session};
use serde::{Deserialize, Serialize};

/// The step of a note that was finished last. It is stored with the session, so that a reload does not move on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finished {
    step: String,
    /// The world time at which the reader has gone on to the next one.
    left_at: Option<u64>,
}

impl Section for Finished {
    const TAG: u32 = 23;
}

impl Steps {
    /// The index of the step of a note at which a session stands, and the world time since which it has been current.
    pub(super) fn position_in(&self, session: &Session) -> (usize, u64) {
        let last_tick_at = session.finished_steps().map(|(at, _)| at).max().unwrap_or(0);
        let Some(last_done) = self.scope.clone().rfind(|index| self.is_done(session, *index)) else {
            return (self.scope.start, last_tick_at);
        };

        match Finished::read(session).filter(|finished| finished.step == self.tasks[last_done].id) {
            Some(Finished { left_at: None, .. }) => (last_done, last_tick_at),
            Some(Finished { left_at: Some(at), .. }) => (last_done + 1, at.max(last_tick_at)),
            // The session is from release 0.7 or earlier, or has gone back in time past a tick.
            None => (last_done + 1, last_tick_at),
        }
    }

    /// Whether the current step of a note is done.
    pub(super) fn awaits_next(&self, session: &Session) -> bool {
        !self.text.has_pages() && self.current < self.scope.end && self.is_done(session, self.current)
    }

    /// Whether an input is the command of the step after a finished one.
    pub(super) fn begins_next_step(&self, session: &Session, input: &Input) -> bool {
        let Input::Submit { text, .. } = input else { return false };
        if !self.awaits_next(session) || self.plan.is_some() || self.current + 1 == self.scope.end {
            return false;
        }

        // A step can be done before its last line, with which the next one may begin too.
        let finished = &self.tasks[self.current];
        let is_copying = sequel(finished, &self.transcript.entries) == Some(Sequel::Line) && is_line_of(finished, text);
        !is_copying && is_beginning_of(&self.tasks[self.current + 1], text)
    }

    pub(super) fn finish_step(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        // The reader has found another way, or the page has arrived where they wanted to go.
        let is_on_the_way = self.plan.is_some_and(|plan| self.current + 1 < plan.target);
        if self.cue.is_none_or(|cue| cue.step != self.current) && !is_on_the_way {
            self.give_cue();
        }

        if !self.is_done(session, self.current) {
            self.credit(session, effects);
            self.store_finished(None, effects);
        }
        self.turn.trouble = None;
        self.follow_plan(effects);
    }

    /// Leaves the current step if the reader has asked for a later one.
    pub(super) fn follow_plan(&mut self, effects: &mut Vec<Effect>) {
        let is_last_page = self.text.has_pages() && self.current + 1 == self.tasks.len();
        if self.is_catching_up() && !is_last_page {
            self.move_on(effects);
        } else {
            self.plan = None;
        }
    }

    /// Begins the next step, which knows nothing of what has been entered so far.
    pub(super) fn move_on(&mut self, effects: &mut Vec<Effect>) {
        self.store_finished(Some(self.transcript.now), effects);
        self.current += 1;
        self.began_at = self.transcript.now;
        self.transcript.entries.clear();
        self.turn = Turn::default();

        if !self.is_planned() {
            self.plan = None;
        }
    }

    fn store_finished(&self, left_at: Option<u64>, effects: &mut Vec<Effect>) {
        if !self.text.has_pages() {
            effects.push(Effect::StoreFinished(Finished { step: self.tasks[self.current].id.clone(), left_at }));
        }
    }
}
