//! The scripts of a scene's charts, watch and goal, which run in forks of its cluster.

use super::Run;
use crate::words::quoted;
use calendar::micros::SECOND;
use lesson::scene::{Chart, SETUP_ERRORS};
use protocol::{ToWorld, Verdict};

/// The time between two rounds of questions, at normal speed.
const ASKING: u64 = SECOND;
/// Keeps the indentation of a watch's first line, because the world trims what a script prints.
const FIRST_LINE: &str = "output:";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Question {
    Setup,
    Chart(usize),
    Watch,
    Goal,
}

impl Run {
    /// Asks the questions of the charts, the watch and the goal. The world takes one at a time.
    pub(super) fn ask(&mut self) {
        if self.asked.1.is_some() {
            return;
        }

        let interval = if self.is_at_rest() { 1 } else { self.clock.scaled(ASKING) };
        if self.questions.is_empty() && self.asked_at.is_none_or(|at| self.now >= at + interval) {
            let has_script = |index: &usize| matches!(self.scene.charts[*index], Chart::Number { .. });
            self.questions.extend((0..self.series.len()).filter(has_script).map(Question::Chart));
            self.questions.extend([Question::Watch, Question::Goal]);
            self.asked_at = Some(self.now);
        }

        while let Some(question) = self.questions.pop_front() {
            if let Some(script) = self.script_of(question) {
                self.asked = (self.asked.0 + 1, Some(question));
                return self.outbox.push(ToWorld::Check { id: self.asked.0, script });
            }
        }
    }

    /// `None` if there is nothing to ask.
    fn script_of(&self, question: Question) -> Option<String> {
        let scene = &self.scene;
        match question {
            Question::Setup => Some(format!("! tail -n 3 {SETUP_ERRORS} 2> /dev/null")),
            Question::Chart(index) => match &scene.charts[index] {
                Chart::Number { script, .. } => Some(script.clone()),
                Chart::Requests | Chart::Pods => None,
            },
            Question::Watch => {
                scene.watch.as_ref().map(|watch| format!("echo {FIRST_LINE}; {{\n{}\n}} 2>&1", watch.script))
            }
            Question::Goal => {
                // After further acts, the check describes the present again.
                let is_settled = self.solved_after == Some(self.acted.len());
                let is_open = !is_settled && !self.is_busy() && self.side + 1 == scene.sides.len();
                let goal = scene.goal.as_ref().filter(|_| is_open)?;

                let pressed = quoted(self.pressed.map_or("", |(button, _)| &scene.controls[button].label));
                let is_latest = self.pressed.is_some_and(|(_, at)| self.acted.last() == Some(&at));
                let just_pressed = if is_latest { pressed.as_str() } else { "" };
                let (answered, failed) = self.requests();
                let waited = (self.now - self.clock.acted_at) / SECOND;
                let succeeded = u8::from(!self.has_failed);
                let facts = format!("PRESSED={pressed} ANSWERED={answered} FAILED={failed} WAITED={waited}");
                Some(format!("{facts} JUST_PRESSED={just_pressed} SUCCEEDED={succeeded}\n{}", goal.check))
            }
        }
    }

    pub(super) fn take_answer(&mut self, Verdict { reached, says }: Verdict) {
        match self.asked.1.take() {
            Some(Question::Chart(index)) => {
                if let Ok(number) = says.split('.').next().unwrap_or_default().parse() {
                    self.series[index].record(self.now / SECOND, (number, 0));
                }
            }
            Some(Question::Setup) if reached => {}
            Some(Question::Setup) => self.fail(format!("its setup has failed, or has taken over two minutes. {says}")),
            Some(Question::Watch) => {
                says.strip_prefix(FIRST_LINE).unwrap_or(&says).trim_start_matches('\n').clone_into(&mut self.watched)
            }
            Some(Question::Goal) => {
                self.verdict = Some(says);
                self.meets_goal = reached;
                if reached && !self.is_solved {
                    self.is_solved = true;
                    self.solved_after = Some(self.acted.len());
                    self.clock.conclude(self.now);
                }
            }
            None => {}
        }
    }
}
