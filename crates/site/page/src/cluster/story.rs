//! Tells the commands of a story from yours.

use super::Cluster;
use crate::store::Browser;
use protocol::{Input, PromptState, TerminalId};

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
