//! Queues the scripts of buttons until they have a terminal, and lines that you type too early until the prompt is free.
//! In a new Kubernetes cluster, both wait until its nodes and pods are ready. In the first second, `kubectl get nodes`
//! would report that there are none, which is correct but teaches nothing.

pub(super) mod namespace;

use super::{Cluster, wording};
use crate::store::Browser;
use calendar::micros::SECOND;
use protocol::{Input, PromptState, PromptView, Subject};

/// The most scripts in the queue; more can only be a mistake.
const LIMIT: usize = 200;

/// The world time in microseconds after which a cluster is no longer new. Nodes that are not ready are then no reason
/// to wait.
const NEW_UNTIL: u64 = 30 * SECOND;

/// The world time between two typed commands in a note. A step expects the time that a person takes to type the next.
const TYPING_TIME: u64 = 2 * SECOND;

/// What waits for the prompt.
pub(super) struct Queued {
    pub text: String,
    source: Source,
    check: namespace::Check,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Source {
    Prompt,
    Button,
    /// The − or the + of this workload.
    Scaler(Subject),
    /// A block of a note, which builds on the one before it, and says that it waits.
    Block,
}

impl Queued {
    fn is_typed(&self) -> bool {
        self.source == Source::Prompt
    }

    /// Whether it takes another terminal rather than wait for a long command.
    fn is_pressed(&self) -> bool {
        matches!(self.source, Source::Button | Source::Scaler(_))
    }

    /// Ctrl-C discards what waits for the running command.
    pub fn outlasts_interrupt(&self) -> bool {
        self.is_pressed()
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// Runs the script of a button in an idle terminal.
    pub fn run(&mut self, script: String) {
        self.add_to_queue(script, Source::Button);
    }

    /// Runs the command with which − or + scales a workload. It replaces that of the press before, if that still waits.
    pub fn scale(&mut self, workload: Subject, command: String) {
        let source = Source::Scaler(workload);
        if self.queue.back().is_some_and(|latest| latest.source == source) {
            self.queue.pop_back();
        }
        self.add_to_queue(command, source);
    }

    /// Takes a line from the prompt. It waits for your earlier lines and presses, and for the command of a story, unless
    /// it `is_answer` to a question of the running program.
    pub fn queue_or_admit(&mut self, line: String, is_answer: bool) {
        self.state.notice.take_if(|notice| notice.is_news() && !line.is_empty());

        let is_behind_others = self.queue.iter().any(|queued| queued.is_typed() || queued.is_pressed());
        // All other worlds are prepared before they have a prompt.
        let is_starting = matches!(self.session().setup, protocol::Setup::Kubernetes(_)) && self.lacks().is_some();
        let is_behind_story = self.is_story_unseen() || self.runs_story_command();
        let has_to_wait = self.is_preparing_chapter() || is_starting || is_behind_others || is_behind_story;

        if (has_to_wait || self.holds_lines) && !is_answer && !line.is_empty() {
            self.type_ahead(line);
        } else if !self.is_story_unseen() {
            self.admit(self.line(line));
        }
    }

    /// Queues a line that you have entered before the page had its cluster.
    pub fn type_ahead(&mut self, line: String) {
        self.add_to_queue(line, Source::Prompt);
    }

    /// Sets whether typed lines wait. A line between two steps that the page replays could keep them from ending.
    pub(crate) fn hold_lines(&mut self, holds_lines: bool) {
        self.holds_lines = holds_lines;
        if holds_lines {
            self.state.awaited_input = None;
        }
    }

    pub(super) fn add_to_queue(&mut self, text: String, source: Source) {
        if !self.has_prompt() {
            return;
        }

        // You mean the cluster that you see.
        if self.is_story_unseen() {
            self.leave_story();
        }
        self.keep_copy();

        // A story that holds the clock halfway through its command keeps it, or you would miss the rest.
        if !self.runs_story_command() {
            self.make_room_for(&self.line(text.clone()));
        }
        if self.queue.len() < LIMIT {
            self.queue.push_back(Queued { text, source, check: namespace::Check::Due });
        }
        self.run_queued();
    }

    /// The number of scripts and lines that wait.
    pub fn queued(&self) -> usize {
        self.queue.len()
    }

    /// Those of them that you have typed, oldest first.
    pub fn typed_ahead(&self) -> Vec<String> {
        self.queue.iter().filter(|queued| queued.is_typed()).map(|queued| queued.text.clone()).collect()
    }

    /// A sentence about what they wait for besides the prompt.
    pub fn waits_for(&self) -> Option<String> {
        self.queue.front()?;
        if self.runs_story_command() {
            return Some("Runs after the command of the story. Go on with the story to let that end.".to_owned());
        }
        if self.holds_lines {
            return Some("Runs after the earlier steps.".to_owned());
        }
        self.lacks().as_deref().map(wording::waits_for)
    }

    /// Describes what is still missing in a starting cluster; `None` once everything was ready.
    pub fn lacks(&self) -> Option<String> {
        let starting = self.run.starting.as_ref().filter(|_| self.run.now <= NEW_UNTIL)?;

        // An earlier command of yours may have made a pod that never runs.
        if self.session().log.iter().any(|logged| matches!(logged.input, Input::Submit { .. })) {
            return None;
        }
        starting.lacks()
    }

    /// Runs the next script, if there is one and nothing blocks it.
    pub(super) fn run_queued(&mut self) {
        if self.lacks().is_some() {
            return;
        }
        self.run.starting = None;

        let terminal = self.state.terminals.active;
        let Some(prompt) = self.state.terminals.prompt.as_ref().map(|prompt| prompt.state) else { return };
        let Some(source) = self.queue.front().map(|next| next.source.clone()) else { return };
        let is_typed = source == Source::Prompt;
        if is_typed && self.holds_lines {
            return;
        }

        let is_behind_block = source == Source::Block && prompt == PromptState::Running && self.runs_block();
        if !is_typed && !is_behind_block && !self.state.terminals.prompt.as_ref().is_some_and(PromptView::is_home) {
            return self.show_idle_terminal();
        }

        if prompt == PromptState::Running || self.is_submitting(terminal) {
            self.run.typed_until = self.run.now + TYPING_TIME;
            return;
        }

        let is_due = match prompt {
            PromptState::Continuation => true,
            _ => !is_typed || self.note().is_none() || self.run.now >= self.run.typed_until,
        };
        if is_due
            && self.has_checked_namespace()
            && let Some(Queued { text, .. }) = self.queue.pop_front()
        {
            // The prompt counts as busy until the worker reports otherwise, so that two scripts never run at once.
            if let Some(shown) = &mut self.state.terminals.prompt
                && prompt != PromptState::Continuation
            {
                shown.state = PromptState::Running;
            }
            self.run.typed_until = self.run.now + TYPING_TIME;

            let input = Input::Submit { terminal, text };
            if source == Source::Block {
                self.run.latest_block = Some(input.clone());
            }
            self.give_as_learner(input);
        }
    }

    /// Whether the latest input at the visible terminal was a block.
    fn runs_block(&self) -> bool {
        self.latest_at_terminal().is_some_and(|logged| self.run.latest_block.as_ref() == Some(&logged.input))
    }
}
