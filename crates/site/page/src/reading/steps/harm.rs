//! What the reader has destroyed during a step, and the command that Undo takes back.

use super::Steps;
use super::attempt::Step;
use super::typed::is_line_of;
use crate::cluster::{Cluster, Deed};
use crate::store::Browser;
use lesson::judge::{Culprit, Loss, Origin};
use lesson::step::Task;
use protocol::Input;

pub(super) fn loss(step: Step<'_>, cluster: &Cluster<impl Browser>) -> Option<Loss> {
    Loss::gravest([destroyed(step, cluster), lost_sales(step, cluster)])
}

pub(super) fn lost_sales(step: Step<'_>, cluster: &Cluster<impl Browser>) -> Option<Loss> {
    Loss::of_sales(step.task, &cluster.sales(), step.began_at)
}

/// Reads the cluster's changes, because those last much longer than the entries of a transcript.
fn destroyed(step: Step<'_>, cluster: &Cluster<impl Browser>) -> Option<Loss> {
    let changes = cluster.changes();
    if changes.iter().all(|(_, line)| line.started_at < step.began_at) {
        return None;
    }

    let is_solution = |task: &Task, input: usize| match cluster.session().log.get(input).map(|logged| &logged.input) {
        Some(Input::Submit { text, .. }) => text.lines().all(|line| is_line_of(task, line)),
        _ => false,
    };

    let mut lines = Vec::new();
    for (input, line) in changes {
        if line.started_at >= step.began_at {
            lines.push((line, if is_solution(step.task, input) { Origin::Solution } else { Origin::Answer }));
        } else if !step.earlier.iter().any(|task| is_solution(task, input)) {
            // Earlier lines only matter as experiments.
            lines.push((line, Origin::Earlier));
        }
    }
    Loss::find(step.task, step.earlier, &lines)
}

impl Steps {
    /// The command that has destroyed something that the current step needs.
    pub(super) fn harmful_deed(&self, cluster: &Cluster<impl Browser>) -> Option<Deed> {
        match self.turn.attempt.loss()?.culprit {
            Culprit::Line(number) => cluster.deed_of_line(number),
            Culprit::LatestChange(until) => cluster.latest_change_until(until),
        }
    }

    /// That command, or else the latest change in a step of a note that has not worked out so far.
    pub(super) fn deed_to_undo(&self, cluster: &Cluster<impl Browser>) -> Option<Deed> {
        let session = cluster.session();
        let is_waiting = matches!(self.turn.attempt.progress(), super::Progress::Waiting(_));
        let has_missed = self.turn.attempt.has_missed() || self.turn.trouble.is_some() || is_waiting;
        if !has_missed || !self.text.is_proved() || self.awaits_next(session) {
            return None;
        }

        let is_in_step = |deed: &Deed| session.log[deed.input].at >= self.began_at;
        self.harmful_deed(cluster).or_else(|| cluster.latest_change().filter(is_in_step))
    }
}
