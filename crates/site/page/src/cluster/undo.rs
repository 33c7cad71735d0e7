//! Takes back the command or the button with which you have made a mistake.

use super::Cluster;
use crate::store::{Browser, Remark};
use protocol::Input;

/// Something that you have done to the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deed {
    /// Its index in the log of inputs.
    pub input: usize,
    /// The line that you entered; `None` for a button of the diagram.
    pub line: Option<String>,
}

impl<B: Browser> Cluster<'_, B> {
    /// Your latest command or button, unless a step has been finished since.
    pub fn latest_deed(&self) -> Option<Deed> {
        let session = self.session();
        let last_tick_at = session.finished_steps().map(|(at, _)| at).max();

        for (input, logged) in session.log.iter().enumerate().rev() {
            if last_tick_at.is_some_and(|at| logged.at < at) {
                break;
            }
            match &logged.input {
                Input::Submit { text, .. } if !text.trim().is_empty() => {
                    return Some(Deed { input, line: Some(text.clone()) });
                }
                Input::Fault { .. } => return Some(Deed { input, line: None }),
                _ => {}
            }
        }
        None
    }

    /// Goes back to just before the input with this index. Unlike [`Self::rewind`], it lets the clock run on, and only
    /// keeps a copy if more than that input would be lost.
    pub fn undo(&mut self, input: usize) {
        let Some(at) = self.session().log.get(input).map(|logged| logged.at) else { return };
        if !self.keeper.may_write() {
            return self.go_back(input, at);
        }

        if input + 1 < self.session().log.len() {
            self.put_copy_aside(Remark::BeforeGoingBack);
        }
        let mut earlier = self.session().clone();
        earlier.cut(input, at);
        self.keeper.replace(earlier);
        self.restart();
    }
}
