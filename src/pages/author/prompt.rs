//! Finds out from the frames after a script when its terminal is done with it.

use protocol::{Frame, PromptState, TerminalId};

/// The latest state of a terminal's prompt.
pub struct Watched {
    terminal: TerminalId,
    /// With the time of the frame that has reported it.
    state: Option<(PromptState, u64)>,
}

impl Watched {
    pub fn new(terminal: TerminalId) -> Self {
        Self { terminal, state: None }
    }

    /// Whether a frame has reported the prompt.
    pub fn is_known(&self) -> bool {
        self.state.is_some()
    }

    /// Returns the state after this frame. A prompt looks free while the shell's code is being fetched, although a line
    /// is waiting. No time passes during a fetch, so a state counts as busy until it has lasted, unless `is_certain`.
    pub fn take(&mut self, frame: &Frame, is_certain: bool) -> PromptState {
        let prompt = frame.prompts.iter().find(|prompt| prompt.terminal == self.terminal);
        self.state = prompt.map(|prompt| (prompt.state, frame.now)).or(self.state);
        self.state
            .filter(|(_, since)| is_certain || frame.now > *since)
            .map_or(PromptState::Running, |(state, _)| state)
    }
}
