//! What a driver does when you press Tab.

use super::Driver;
use machine_api::Named;
use protocol::{Candidate, FromWorld, TerminalId};

/// A pending [`protocol::ToWorld::Complete`].
pub(super) struct PendingCompletion {
    pub id: u64,
    pub terminal: TerminalId,
    pub line: String,
    pub cursor: u32,
}

impl Driver {
    /// Answers the pending completion request once the required code is loaded. Only the latest request is answered.
    pub(super) fn complete(&mut self, out: &mut Vec<FromWorld>) {
        let Some(PendingCompletion { id, terminal, line, cursor }) = &self.pending_completion else { return };
        let world = self.trials.stage().unwrap_or(&self.world);
        if let Some((start, candidates)) = world.complete(*terminal, line, *cursor) {
            let named = |candidate: Candidate| match (Named::read(&candidate.text), self.kubernetes) {
                (Some(wanted), Some(kubernetes)) => (kubernetes.complete)(world, &wanted),
                (Some(_), None) => Vec::new(),
                (None, _) => vec![candidate],
            };
            let candidates = candidates.into_iter().flat_map(named).collect();
            out.push(FromWorld::Completion { id: *id, start, candidates });
            self.pending_completion = None;
        }
    }
}
