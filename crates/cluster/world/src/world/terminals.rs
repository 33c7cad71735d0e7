//! What the terminals of a world show.

use crate::World;
use machine_api::tips::TypedLine;
use protocol::{Candidate, CommandView, ConsoleChunk, PromptView, TerminalId};

impl World {
    /// Takes the pending output of the terminals, up to about `limit` bytes.
    pub fn take_console(&mut self, limit: usize) -> Vec<ConsoleChunk> {
        self.machine.output(limit)
    }

    /// The prompts of the terminals.
    pub fn prompts(&self) -> Vec<PromptView> {
        self.machine.prompts()
    }

    /// The latest commands of all terminals.
    pub fn commands(&self) -> Vec<CommandView> {
        let mut commands = self.machine.commands();
        commands.iter_mut().for_each(|it| it.has_messages |= self.records.has_sent(it.id));
        commands
    }

    /// The latest command lines with an id above `after`, the oldest first.
    pub fn typed_lines(&self, after: u64) -> Vec<TypedLine> {
        self.machine.typed_lines(after)
    }

    /// Completes a line at the cursor: returns where the replaced part begins, and the candidates.
    pub fn complete(&self, terminal: TerminalId, line: &str, cursor: u32) -> Option<(u32, Vec<Candidate>)> {
        self.machine.complete(terminal, line, cursor)
    }
}
