//! Gets a step out of trouble, in the same cluster or in a new one.

use super::tries::Help;
use super::{Effect, Plan, Steps};
use crate::cluster::Cluster;
use crate::reading::trouble::Repair;
use crate::store::Browser;
use protocol::Session;

impl Steps {
    /// Takes a new cluster to the beginning of a note's current step. Going back in time would not do, because an
    /// experiment or a break before any earlier step can be the cause.
    pub(super) fn restart_step(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        let Some(task) = self.tasks.get(self.current).filter(|_| !self.is_catching_up()) else { return };

        // It is the reader's turn again, even if they had left the step to the page.
        self.tries.set_help(task, self.tries.help(task).and(Some(Help::Advice)));
        self.restart(session, Plan::going_to(self.current), effects);
    }

    /// Whether to offer that. Nobody can tell a wrong try from one that the cluster has spoiled, so any try will do.
    pub(super) fn can_restart(&self, session: &Session) -> bool {
        let Some(task) = self.tasks.get(self.current) else { return false };
        if self.text.has_pages() || self.awaits_next(session) || self.is_catching_up() {
            return false;
        }

        // The judge does not see buttons.
        let has_buttons = task.solution.len() > task.scripts().count();
        let may_have_pressed = has_buttons && self.turn.has_work && self.turn.attempt.is_untried();
        self.turn.trouble.is_some() || self.may_be_stuck() || self.turn.attempt.has_missed() || may_have_pressed
    }

    /// Removes the cause of a lab's trouble, and runs the blocks of its step again.
    pub(super) fn repair(&mut self, cluster: &Cluster<impl Browser>, plan: Plan, effects: &mut Vec<Effect>) {
        if self.turn.trouble.is_none() && !self.may_be_stuck() {
            return;
        }

        let Some(trouble) = self.turn.trouble.take().filter(|trouble| trouble.repair == Repair::InPlace) else {
            return self.restart(cluster.session(), plan, effects);
        };

        effects.extend(trouble.remedies(cluster));
        self.changed_at = self.transcript.now + trouble.recovery_time(cluster);
        self.plan = Some(plan);
        self.turn.was_repaired = true;
        self.play_from(self.changed_at);
    }

    pub(super) fn restart(&mut self, session: &Session, plan: Plan, effects: &mut Vec<Effect>) {
        if let Some(setup) = self.text.setup(session) {
            self.plan = Some(Plan { may_restart: false, ..plan });
            self.is_being_replaced = true;
            self.tries.leave_cluster();
            effects.push(Effect::StartOver(setup));
        }
    }
}
