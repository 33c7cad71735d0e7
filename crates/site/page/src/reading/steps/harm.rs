//! Has the judge review what the reader has done during a step, and finds the command that Undo takes back.

use super::Steps;
use super::attempt::Step;
use super::typed::is_line_of;
use crate::cluster::{Cluster, Deed};
use crate::reading::flow::Effect;
use crate::store::Browser;
use calendar::micros::SECOND;
use lesson::judge::{Answer, Findings, Loss, Model, Origin};
use lesson::step::Task;
use protocol::Input;

/// The pause between two reviews of a line that keeps changing things.
const PAUSE: u64 = SECOND;

/// The reviews of one attempt. One is due whenever the reader has changed something, and again when the goal is reached.
#[derive(Default)]
pub(super) struct Harm {
    /// Those of the latest review that has ended.
    pub findings: Findings,
    /// What the latest review has seen.
    seen: Seen,
    is_waiting: bool,
}

/// How far the reader's work had come when a review began.
#[derive(Default)]
struct Seen {
    at: u64,
    /// The sum of the progress of the lines with effects.
    progress: usize,
    inputs: usize,
    /// Whether the goal was reached then, and has been ever since.
    has_reached_goal: bool,
}

impl Harm {
    /// Whether a review is under way, which may still refuse the answer.
    pub fn is_open(&self) -> bool {
        self.is_waiting
    }

    /// Takes the findings of the review that was under way. Returns whether it has ended.
    pub fn collect(&mut self, cluster: &Cluster<impl Browser>) -> bool {
        let Some(findings) = cluster.findings().filter(|_| self.is_waiting) else { return false };
        self.findings = findings.clone();
        self.is_waiting = false;
        true
    }

    /// Begins a review if one is due at this world time.
    pub fn review_if_due(
        &mut self,
        step: Step<'_>,
        cluster: &Cluster<impl Browser>,
        has_reached_goal: bool,
        now: u64,
    ) -> Option<Effect> {
        let changes = cluster.changes();
        let own = || changes.iter().map(|(_, line)| line).filter(|line| line.started_at >= step.began_at);
        let (progress, inputs) = (own().map(|line| line.version.progress + 1).sum(), cluster.session().log.len());
        self.seen.has_reached_goal &= has_reached_goal;

        let is_due = if has_reached_goal {
            // A job in the background must not keep a finished step open.
            !self.seen.has_reached_goal
        } else {
            // A button or the editor can also put a loss right.
            let has_news = progress != self.seen.progress || self.findings.loss.is_some() && inputs != self.seen.inputs;
            has_news && (own().all(|line| line.exit_code.is_some()) || now >= self.seen.at + PAUSE)
        };
        if self.is_waiting || !is_due {
            return None;
        }

        self.seen = Seen { at: now, progress, inputs, has_reached_goal };
        let answer = answer(step, cluster, has_reached_goal);
        self.is_waiting = answer.has_changes();
        self.is_waiting.then(|| Effect::Review(Box::new(Model::of_step(step.task, step.earlier)), answer))
    }
}

pub(super) fn lost_sales(step: Step<'_>, cluster: &Cluster<impl Browser>) -> Option<Loss> {
    Loss::of_sales(step.task, &cluster.sales(), step.began_at)
}

/// Reads the cluster's changes, because those last much longer than the entries of a transcript.
fn answer(step: Step<'_>, cluster: &Cluster<impl Browser>, has_reached_goal: bool) -> Answer {
    let session = cluster.session();
    let last_tick_at = session.finished_steps().map(|(at, _)| at).max().unwrap_or(0);
    let is_solution = |task: &Task, input: usize| match session.log.get(input).map(|logged| &logged.input) {
        Some(Input::Submit { text, .. }) => text.lines().all(|line| is_line_of(task, line)),
        _ => false,
    };

    let mut lines = Vec::new();
    for (input, line) in cluster.changes() {
        let origin = match line.started_at >= step.began_at {
            true if is_solution(step.task, input) => Origin::Solution,
            true => Origin::Answer,
            false if line.started_at >= last_tick_at => Origin::Pause,
            false if step.earlier.iter().any(|task| is_solution(task, input)) => continue,
            false => Origin::Earlier,
        };
        lines.push((line.clone(), origin));
    }
    Answer { lines, has_reached_goal }
}

impl Steps {
    /// The command that has destroyed something that the current step needs.
    pub(super) fn harmful_deed(&self, cluster: &Cluster<impl Browser>) -> Option<Deed> {
        cluster.deed_of(self.turn.attempt.loss()?.culprit)
    }

    /// The sentence on what the reader has tidied up, with its command. An open step only has it right after that command.
    pub(super) fn tidying(&self, cluster: &Cluster<impl Browser>) -> Option<(&str, Deed)> {
        let harm = &self.turn.attempt.harm;
        let tidying = harm.findings.tidying.as_ref().filter(|_| !harm.is_open())?;
        let deed = cluster.deed_of(tidying.culprit)?;

        let is_shown = self.awaits_next(cluster.session()) || cluster.latest_change().as_ref() == Some(&deed);
        is_shown.then_some((&tidying.sentence, deed))
    }

    /// The command behind a remark or a loss, or else the latest change in a step of a note that has not worked out so far.
    pub(super) fn deed_to_undo(&self, cluster: &Cluster<impl Browser>) -> Option<Deed> {
        if let Some((_, deed)) = self.tidying(cluster) {
            return Some(deed);
        }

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
