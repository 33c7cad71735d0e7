//! **Do it for me** and **Fast-forward** in a note. The page takes back all tries of the step, and then plays the
//! solution, so what the reader has done in the step cannot be in its way.

use super::attempt::Attempt;
use super::tries::Help;
use super::{Effect, Plan, Steps};
use crate::cluster::Cluster;
use crate::store::Browser;
use protocol::record::Author;
use protocol::{Input, Session};

/// How far the page is with a step that the reader has left to it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delegation {
    /// It fast-forwards, because the reader's own answer may only need time.
    Waiting,
    /// It has yet to take the tries back.
    Rewinding,
    Playing,
}

impl Steps {
    /// Hurries the clock, if an answer or the solution only waits for the cluster. Returns whether it does.
    pub(super) fn skip_wait(&mut self) -> bool {
        // A Ctrl-C on the way to a right answer is no trouble.
        if self.turn.attempt.adopt_answer(self.transcript.now) {
            for entry in &mut self.transcript.entries {
                entry.is_interrupted = false;
            }
        }

        let only_waits = self.turn.attempt.has_ended() && self.turn.trouble.is_none() && !self.may_be_stuck();
        if only_waits {
            self.plan.get_or_insert(Plan::solving(self.current)).is_hurried = true;
        }
        only_waits
    }

    /// Takes a press of **Do it for me**. Another press only hurries what the first has begun.
    pub(super) fn solve(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        let has_begun = self.plan.is_some_and(|plan| plan.delegation.is_some());
        let only_waits = self.skip_wait();

        match &mut self.plan {
            Some(plan) if has_begun => plan.is_hurried = true,
            Some(plan) if only_waits => plan.delegation = Some(Delegation::Waiting),
            _ => self.delegate(session, effects),
        }
    }

    /// Makes the current step the page's. If the solution has already failed from its beginning, the cause lies before
    /// the step, so this takes a new cluster.
    pub(super) fn delegate(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        let Some(task) = self.tasks.get(self.current) else { return };
        self.had_advice = self.tries.help(task).is_some();
        self.add_help(self.current, Help::Delegated);

        self.turn.attempt = Attempt::default();
        self.turn.trouble = None;
        if self.turn.has_help_failed {
            self.solve_in_new_cluster(session, effects);
        } else {
            self.plan = Some(Plan { delegation: Some(Delegation::Rewinding), ..Plan::solving(self.current) });
        }
    }

    /// Takes the cluster back to the beginning of a delegated step. Returns whether the solution has to wait for that.
    pub(super) fn rewind(&mut self, cluster: &Cluster<impl Browser>, effects: &mut Vec<Effect>) -> bool {
        let Some(plan) = self.plan.as_mut().filter(|plan| plan.delegation == Some(Delegation::Rewinding)) else {
            return false;
        };
        // A line that is on its way is a try too.
        if cluster.is_submitting(cluster.state().terminals.active) || cluster.is_catching_up() {
            return true;
        }
        plan.delegation = Some(Delegation::Playing);

        if !cluster.has_log_since(self.began_at) {
            self.solve_in_new_cluster(cluster.session(), effects);
        } else if let Some(first_try) = cluster.first_deed_since(self.began_at) {
            self.is_being_replaced = true;
            effects.push(Effect::TakeBack(first_try));
        }
        self.is_being_replaced
    }

    fn solve_in_new_cluster(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        self.restart(session, Plan { delegation: Some(Delegation::Playing), ..Plan::solving(self.current) }, effects);
    }

    /// The page has failed to do the step with this index, which therefore does not count as done for the reader.
    pub(super) fn withdraw_help(&mut self, index: usize) {
        self.tries.set_help(&self.tasks[index], self.had_advice.then_some(Help::Advice));
        self.turn.has_help_failed = true;
    }

    /// Whether the solution that has seemed to fail has reached the goal after all, without a command of the reader.
    pub(super) fn has_help_worked_late(&self, session: &Session) -> bool {
        let latest = session.log.iter().rfind(|logged| matches!(logged.input, Input::Submit { .. }));
        self.turn.has_help_failed && latest.is_some_and(|logged| session.author_of(logged) == Author::Page)
    }
}
