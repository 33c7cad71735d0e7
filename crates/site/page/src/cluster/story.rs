//! Tells the commands of a story from yours.

use super::{Cluster, Notice, is_automatic};
use crate::store::Browser;
use protocol::{Input, Logged, PromptState, TerminalId};

const LEFT_STORY: &str = "When you left the story, ";

impl Notice {
    /// Says in a clause what has become of a story's fault.
    pub fn left_story(outcome: &str) -> Self {
        Self::plain([LEFT_STORY, outcome, "."].concat())
    }

    pub fn is_about_story(&self) -> bool {
        self.text.starts_with(LEFT_STORY)
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// Enters a line for a story.
    pub fn submit_for_story(&mut self, line: String) {
        if !self.story_lines.contains(&line) {
            self.story_lines.push(line.clone());
        }
        self.submit(line);
    }

    /// Whether any of so many latest lines is yours.
    pub fn has_typed(&self, latest: usize) -> bool {
        self.latest_lines().take(latest).any(|(_, line)| !self.story_lines.contains(line))
    }

    /// A text with which [`Self::undo_story`] finds a story that has begun at this world time, also after a reload.
    /// `None` if you have typed or saved anything since.
    pub fn story_mark(&self, began: u64) -> Option<String> {
        let log = &self.session().log;
        let first = log.partition_point(|logged| logged.at < began);
        let is_yours = |input: &Input| match input {
            Input::Submit { text, .. } => !self.story_lines.contains(text),
            other => matches!(other, Input::Keys { .. } | Input::Files(_)),
        };

        let has_your_work = log[first..].iter().any(|logged| is_yours(&logged.input));
        (!has_your_work).then(|| self.mark_at(first))
    }

    /// Goes back to before a story, if the session is still as it was marked. Returns whether it does.
    pub fn undo_story(&mut self, mark: &str) -> bool {
        let first = mark.split(' ').next().and_then(|index| index.parse().ok());
        let fits = |first: &usize| *first < self.session().log.len() && self.mark_at(*first) == mark;
        let Some(first) = first.filter(fits) else { return false };

        if !self.keeper.may_write() {
            self.undo(first);
            return true;
        }

        // The story gives its inputs again, so they need no copy.
        let mut earlier = self.session().clone();
        earlier.cut(first, earlier.log[first].at);
        self.keeper.replace(earlier);
        self.restart();
        true
    }

    /// Adds the faults and story commands that are under way to a session that is about to close. The page has announced
    /// them, so they have to outlast a reload. Your own lines wait, because the world records the generated names in them.
    pub(super) fn log_repairs(&mut self) {
        // A session without inputs has no head yet, so no page would find it again.
        if !self.keeper.may_write() || self.is_catching_up() || !self.is_touched() {
            return;
        }

        self.run.unconfirmed.retain(|input| !is_automatic(input));
        while let Some(input) = self.run.unconfirmed.front() {
            let is_repair = match input {
                Input::Submit { text, .. } => self.story_lines.contains(text),
                other => matches!(other, Input::Fault { .. }),
            };
            if !is_repair || self.run.moves.contains(input) {
                return;
            }

            let logged = Logged { at: self.session().now, input: input.clone() };
            self.run.unconfirmed.pop_front();
            self.add_to_log(&logged);
        }
    }

    fn mark_at(&self, first: usize) -> String {
        let session = self.session();
        let inputs = session.log.iter().filter(|logged| !is_automatic(&logged.input)).count();
        format!("{first} {inputs} {}", session.seed)
    }

    /// A story can hold the clock halfway through its command, which would swallow your line.
    pub(super) fn runs_story_command(&self) -> bool {
        let terminals = &self.state.terminals;
        let is_running = terminals.prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Running);

        let mut own = self.latest_lines().filter(|(terminal, _)| *terminal == terminals.active);
        is_running && own.next().is_some_and(|(_, line)| self.story_lines.contains(line))
    }

    /// The lines of the session with their terminals, newest first.
    fn latest_lines(&self) -> impl Iterator<Item = (TerminalId, &String)> {
        self.session().log.iter().rev().filter_map(|logged| match &logged.input {
            Input::Submit { terminal, text } => Some((*terminal, text)),
            _ => None,
        })
    }
}
