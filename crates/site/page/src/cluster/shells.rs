//! Which of your lines have changed the folder, the environment or the aliases of a terminal's shell. The page's own
//! commands avoid such a terminal.

use super::Cluster;
use crate::provenance::Section;
use crate::store::Browser;
use protocol::record::{Author, Effect, LineRecord};
use protocol::{Input, Logged, TerminalId};
use serde::{Deserialize, Serialize};

/// The most such lines that a session remembers.
const CHANGES_MAX: usize = 200;

/// An input that has changed a shell. Going back in time gives its index to another input, so it has its world time too.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct ShellChange {
    input: usize,
    at: u64,
}

/// They are stored with the session, because a replay only reports the effects of the latest lines.
#[derive(Debug, Default, Serialize, Deserialize)]
struct ShellChanges(Vec<ShellChange>);

impl Section for ShellChanges {
    const TAG: u32 = 35;
}

impl<B: Browser> Cluster<'_, B> {
    /// Takes a line that has begun with the input of this index in the log.
    pub(super) fn note_shell_change(&mut self, input: usize, line: &LineRecord) {
        let logged = &self.session().log[input];
        if !line.effects.contains(&Effect::Shell) || self.session().author_of(logged) == Author::Page {
            return;
        }

        let change = ShellChange { input, at: logged.at };
        let ShellChanges(mut changes) = ShellChanges::read(self.session()).unwrap_or_default();
        if !changes.contains(&change) {
            changes.push(change);
            changes.drain(..changes.len().saturating_sub(CHANGES_MAX));
            self.keeper.record.write_section(&ShellChanges(changes));
        }
    }

    /// What you have entered to change the shell that a terminal has now, oldest first.
    pub(crate) fn shell_changes(&self, terminal: TerminalId) -> Vec<&str> {
        let ShellChanges(changes) = ShellChanges::read(self.session()).unwrap_or_default();
        let is_change = |input: usize| changes.contains(&ShellChange { input, at: self.session().log[input].at });
        self.submissions(terminal).into_iter().filter(|(input, _)| is_change(*input)).map(|(_, text)| text).collect()
    }

    /// All that the shell of a terminal has got, from you or from the page, each text with its index in the log.
    pub(crate) fn submissions(&self, to: TerminalId) -> Vec<(usize, &str)> {
        let mut submissions = Vec::new();
        for (index, Logged { input, .. }) in self.session().log.iter().enumerate() {
            match input {
                Input::Submit { terminal, text } if *terminal == to => submissions.push((index, text.as_str())),
                Input::CloseTerminal { terminal } if *terminal == to => submissions.clear(),
                _ => {}
            }
        }
        submissions
    }
}
