//! The commands of a terminal, whichever shell has read them: its own, or a nested one, such as that of `ssh`.

use super::{Finished, Running, State};
use std::collections::VecDeque;

/// The maximum number of finished commands that are kept until the owner takes them.
const FINISHED_LIMIT: usize = 1000;

/// What a shell tells its terminal besides text.
pub(crate) enum Cue {
    /// A nested shell waits for a line behind this text.
    Prompt(State, String),
    /// It no longer waits.
    Busy,
    /// This input has been read.
    Echo(Vec<u8>),
    Started(Running),
    /// The container with this ID has sent a request while the latest command ran in it.
    Requested(String),
    Ended {
        command: u64,
        code: i32,
        at: u64,
        digest: Option<u32>,
    },
}

#[derive(Default)]
pub(crate) struct Foreground {
    /// That of the innermost nested shell, while it waits.
    pub prompt: Option<(State, String)>,
    /// Each runs the shell of the next.
    pub running: Vec<Running>,
    pub finished: VecDeque<Finished>,
    /// The id of the command that has started last.
    pub latest: u64,
    /// The number of finished commands, and the time when the last one ended.
    pub ended: (u32, u64),
    /// The same for the terminal's own shell alone.
    pub ended_outermost: (u32, u64),
}

impl Foreground {
    pub fn start(&mut self, running: Running) {
        self.latest = running.command;
        self.running.push(running);
    }

    pub fn note_request(&mut self, container: String) {
        if let Some(running) = self.running.last_mut().filter(|running| running.number.is_none()) {
            running.container = Some(container);
        }
    }

    /// Ends a command, and with it those of the shells that it ran.
    pub fn end(&mut self, command: u64, code: i32, at: u64, digest: Option<u32>) {
        let Some(depth) = self.running.iter().position(|running| running.command == command) else { return };
        self.prompt = None;

        for run in self.running.drain(depth..).rev() {
            self.ended = (self.ended.0 + 1, at);
            if run.number.is_some() {
                self.ended_outermost = (self.ended_outermost.0 + 1, at);
            }

            if self.finished.len() >= FINISHED_LIMIT {
                self.finished.pop_front();
            }
            self.finished.push_back(Finished { run, code, ended: at, digest });
        }
    }
}
