//! The input of a program in a container.

use super::{Container, Running};
use container_api::{COMPLETE, Channel, Completion, Event};
use net::Bytes;
use shell::record::Recorder;
use shell::{CTRL_C, Candidate, Signal};

impl Container {
    /// See [`shell::Pty::connect`].
    pub(super) fn connect(&self, program: u64, recorder: &Recorder, command: u64, input: usize) {
        if let Some(running) = self.programs.get(&program) {
            running.pty.connect(recorder, command, input);
        }
    }
}

impl Running {
    /// Passes on input or its end. Returns the answer if the client's terminal has asked for a completion.
    pub(super) fn receive(&mut self, id: u64, data: Option<Bytes>) -> Option<Event> {
        match data.as_deref() {
            None => self.pty.end(),
            Some(CTRL_C) if self.pty.reads_lines() => {
                self.pty.discard_input();
                self.child.kill_group(Signal::Int);
            }
            Some(data) if self.pty.is_terminal() && data.starts_with(COMPLETE) => {
                let word = |one: Candidate| if one.complete { one.text + " " } else { one.text };
                let found = self.child.complete(&String::from_utf8_lossy(&data[COMPLETE.len()..]));
                let found: Completion = found.map(|(start, all)| (start, all.into_iter().map(word).collect()));
                return Some(Event::Wrote {
                    id,
                    channel: Channel::Completion,
                    data: container_api::encode(&found).into(),
                });
            }
            Some(data) => self.pty.write(data),
        }
        None
    }
}
