//! Gets a step out of trouble, in the same cluster or in a new one.

use super::tries::Help;
use super::{Effect, Plan, Steps, is_line_of};
use crate::cluster::{Cluster, Deed};
use crate::reading::trouble::Repair;
use crate::store::Browser;
use lesson::step::Task;
use protocol::Session;

impl Steps {
    pub(super) fn repair(&mut self, cluster: &Cluster<impl Browser>, plan: Plan, effects: &mut Vec<Effect>) {
        if self.turn.trouble.is_none() && !self.may_be_stuck() {
            return;
        }

        let Some(trouble) = self.turn.trouble.take().filter(|trouble| trouble.repair == Repair::InPlace) else {
            // A reader who was doing the step gets to do it again.
            let solves_target =
                self.text.has_pages() || self.tries.help(&self.tasks[self.current]) >= Some(Help::Passed);
            return self.restart(cluster.session(), Plan { solves_target, ..plan }, effects);
        };

        // The page enters the solution again.
        self.add_help(self.current, Help::Advice);
        effects.extend(trouble.remedies(cluster));
        self.changed_at = self.transcript.now + trouble.recovery_time(cluster);
        self.plan = Some(plan);
        self.turn.was_repaired = true;
        self.play_from(self.changed_at);
    }

    /// The solution of a step that deletes keys cannot bring back what the reader's own try has deleted.
    pub(super) fn take_back_wrong_deletion(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        let Some(task) = self.tasks.get(self.current) else { return };
        if !self.text.is_proved() || !self.is_in_own_world(session) || !task.scripts().any(deletes_keys) {
            return;
        }

        let began_at = session.finished_steps().map(|(at, _)| at).max().unwrap_or(0);
        let inputs = session.log.iter().enumerate().filter(|(_, logged)| logged.at >= began_at);
        let mut deeds = inputs.filter_map(|(input, logged)| Deed::of(input, logged));

        if let Some(deed) = deeds.find(|deed| deletes_keys(&deed.label) && !is_line_of(task, &deed.label)) {
            effects.push(Effect::TakeBack(deed));
            // The plan is meant for the next world, so this must not look like a rewind by the reader.
            self.transcript.world = None;
        }
    }

    pub(super) fn restart(&mut self, session: &Session, plan: Plan, effects: &mut Vec<Effect>) {
        if let Some(setup) = self.text.setup(session) {
            self.plan = Some(Plan { may_restart: false, ..plan });
            self.replaced_seed = Some(session.seed);
            self.tries.leave_cluster();

            // The files of an earlier draw would solve the last step when its values return.
            let draws = self.last_template.iter().flat_map(|last| (0..last.draws.len()).map(|draw| last.drawn(draw)));
            let tasks: Vec<Task> = self.tasks.iter().cloned().chain(draws).collect();
            let scripts = tasks.iter().flat_map(Task::scripts).map(str::to_owned).collect();
            effects.push(Effect::StartOver(setup, scripts));
        }
    }
}

fn deletes_keys(line: &str) -> bool {
    line.split_whitespace().take(2).eq(["etcdctl", "del"])
}
