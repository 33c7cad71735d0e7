//! What the card says while a step is not done. It never describes the cluster as it was before the reader's latest change.

use super::{AskedCheck, Attempt, Progress, Solution, Step};
use crate::cluster::Cluster;
use crate::reading::steps::copying::Sequel;
use crate::reading::steps::typed::is_part_of;
use crate::reading::transcript::Transcript;
use crate::store::Browser;
use lesson::judge::Reply;
use protocol::PromptState;

/// The latest things with which the reader has changed the cluster. A job in the background stays the same change.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct LatestChange {
    /// The number of the latest line with effects.
    line: Option<u64>,
    has_line_ended: bool,
    /// How many times they have pressed a button of the diagram, or have saved files.
    buttons: usize,
}

impl Attempt {
    pub fn progress(&self) -> Progress {
        match self.solution {
            Solution::Untried if self.asked_check == AskedCheck::Pending || self.is_reply_outdated => {
                Progress::Waiting(String::new())
            }
            Solution::Untried => match self.reply.clone() {
                None => Progress::Open(self.objection.clone()),
                Some(Reply::Open(missing)) => Progress::Open(missing),
                Some(Reply::Wrong(reply)) => Progress::Wrong(reply),
                Some(Reply::Waiting(missing)) => Progress::Waiting(missing),
            },
            Solution::Due { .. } | Solution::Running { .. } | Solution::Ordered(_) => Progress::Running,
            Solution::Ended { .. } => Progress::Waiting(self.objection.clone()),
        }
    }

    pub(super) fn update_reply(&mut self, step: Step<'_>, transcript: &Transcript, cluster: &Cluster<impl Browser>) {
        let changes = cluster.changes();
        let line = changes.last().map(|(_, line)| line).filter(|line| line.started_at >= step.began_at);
        let latest_change = LatestChange {
            line: line.map(|line| line.version.line),
            has_line_ended: line.is_some_and(|line| line.exit_code.is_some()),
            buttons: self.buttons,
        };

        if let Some(reply) = self.next_reply(step, transcript, cluster) {
            self.reply = Some(reply);
            self.described_change = latest_change;
        }
        self.reply.get_or_insert(Reply::Open(String::new()));
        self.is_reply_outdated = self.described_change != latest_change;
    }

    /// `None` while it waits for a check or a review. A try that differs from the solution may still reach the goal.
    fn next_reply(&self, step: Step<'_>, transcript: &Transcript, cluster: &Cluster<impl Browser>) -> Option<Reply> {
        if self.loss().is_some() {
            return (!self.harm.is_open()).then(|| self.judgment.reply("", false));
        }

        if matches!(self.sequel, Some(Sequel::Line | Sequel::Button)) {
            let has_prompt = cluster.state().terminals.prompt.iter().any(|prompt| prompt.state != PromptState::Running);
            let reply = match self.sequel {
                Some(Sequel::Button) => &self.objection,
                _ if has_prompt => "Now the next line.",
                _ => "",
            };
            return Some(Reply::Open(reply.to_owned()));
        }
        if self.judgment.has_failed {
            return Some(self.judgment.reply("", false));
        }

        // Without a check or an expected output, the judge has nothing to compare.
        let is_literal = step.task.check.is_none() && !step.task.reads_output();
        if is_literal && transcript.entries.last().is_some_and(|entry| !is_part_of(step.task, entry)) {
            return Some(Reply::Open("This step waits for its commands, exactly as they are written.".to_owned()));
        }

        let is_checked = step.task.check.is_some() && self.wants_check(step);
        if self.harm.is_open() || is_checked && (!self.is_verdict_fresh || self.is_reached) {
            return None;
        }

        let has_last_check_ended = !is_checked || !self.is_checking && self.next_check(step.task).is_none();
        let is_late = has_last_check_ended && self.active_at.is_some_and(|at| transcript.now >= at + step.task.timeout);
        Some(match self.judgment.reply(&self.objection, is_late || self.is_dead_end) {
            // The judge does not see buttons.
            Reply::Open(reply) if reply.is_empty() && self.buttons > 0 => Reply::Open(self.objection.clone()),
            reply => reply,
        })
    }
}
