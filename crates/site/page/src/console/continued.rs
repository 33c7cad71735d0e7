//! Which inputs of a session have continued a command, as after `\` or in a here-document. The history and Undo take
//! such a command as a whole, also after a reload.

use crate::provenance::Section;
use protocol::{Input, Session};
use serde::{Deserialize, Serialize};

/// The most inputs that a session remembers as such.
const INPUTS_MAX: usize = 200;

/// Their indexes in the log, each with its world time, because going back in time gives an index to another input.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Continued(Vec<(usize, u64)>);

impl Section for Continued {
    const TAG: u32 = 30;
}

impl Continued {
    pub fn of(session: &Session) -> Self {
        Self::read(session).unwrap_or_default()
    }

    pub fn add(&mut self, index: usize, at: u64) {
        if self.0.len() >= INPUTS_MAX {
            self.0.remove(0);
        }
        self.0.push((index, at));
    }

    /// Whether the input with this index continues an earlier one.
    pub fn has(&self, session: &Session, index: usize) -> bool {
        self.0.contains(&(index, session.log[index].at))
    }

    /// All lines of the command that the input with this index begins; `None` if it begins none.
    pub fn command_at(&self, session: &Session, first: usize) -> Option<String> {
        let Input::Submit { terminal: own, text } = &session.log[first].input else { return None };
        if self.has(session, first) {
            return None;
        }

        let mut command = text.clone();
        for (index, logged) in session.log.iter().enumerate().skip(first + 1) {
            match &logged.input {
                Input::Submit { terminal, .. } if terminal != own => {}
                Input::Submit { text, .. } if self.has(session, index) => command.extend(["\n", text]),
                Input::Submit { .. } => break,
                _ => {}
            }
        }
        Some(command)
    }
}
