//! Notices: sentences that tell the learner where the simulation differs from a real machine. They are not output, so
//! no redirection hides them and no pipe receives them.

use crate::record::Recorder;
use std::cell::RefCell;
use std::rc::Rc;

/// The most notices in a session. Each one is remembered, so that it is given once.
const MOST: usize = 1_000;
/// The length of a notice in characters, beyond which the name in it cannot be one that somebody typed.
const LONGEST: usize = 600;

/// A notice, and the id of the learner's command that caused it; 0 if that is unknown.
pub type Notice = (u64, String);

/// The notices of the machines that share this handle.
#[derive(Clone, Default)]
pub struct Notices(Rc<RefCell<Given>>, Recorder);

#[derive(Default)]
struct Given {
    all: Vec<Notice>,
    taken: usize,
}

impl Notices {
    /// The record of the lines that were typed on the same machines.
    pub fn recorder(&self) -> Recorder {
        self.1.clone()
    }

    /// Adds a notice, unless it was given before.
    pub fn give(&self, command: u64, text: String) {
        let (all, text) = (&mut self.0.borrow_mut().all, text.replace(char::is_control, " "));
        if all.len() < MOST && text.chars().count() <= LONGEST && all.iter().all(|(_, known)| *known != text) {
            all.push((command, text));
        }
    }

    /// The notices since the last call.
    pub fn take(&self) -> Vec<Notice> {
        let given = &mut *self.0.borrow_mut();
        let from = std::mem::replace(&mut given.taken, given.all.len());
        given.all[from..].to_vec()
    }

    /// Forgets all notices, so that they can be given again.
    pub fn clear(&self) {
        self.0.take();
    }
}
