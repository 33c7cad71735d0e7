//! What a container reports to its node: output, ends and the usage of resources.

use super::{Container, FIRST, Written};
use container_api::{Channel, Event};
use shell::{ExitStatus, Files, Stream, Used};

/// The maximum length of a termination message, in characters (`pkg/kubelet/container`,
/// `MaxContainerTerminationMessageLength`).
const MESSAGE_MAX: usize = 4_096;
/// The step in which disk usage is reported, and the size of an empty volume, in bytes.
const STEP: u64 = 64 << 10;
const EMPTY: u64 = 256;

impl Container {
    pub(super) fn measure(&mut self) -> Event {
        let written = self.written();
        let (Used { cpu, memory, .. }, (disk, volumes)) = (self.os.used(), written.clone());
        self.reported = (self.os.used(), written);
        Event::Used { cpu, memory, disk, volumes }
    }

    /// The disk usage of its programs, rounded to the reported steps.
    fn written(&self) -> Written {
        let used =
            |files: &Files, base: u64| files.with(|files| files.occupied()).saturating_sub(base).div_ceil(STEP) * STEP;
        let volumes = self.own.iter().map(|(name, files)| (name.clone(), used(files, EMPTY)));
        (used(&self.os.files(), self.base), volumes.collect())
    }

    /// The events since the last call.
    pub(super) fn take_events(&mut self) -> Vec<Event> {
        let mut events = self.net.take_sent();
        let Used { memory, repeats, .. } = self.os.used();
        if std::mem::replace(&mut self.repeats, repeats) != repeats {
            events.insert(0, Event::Repeats(repeats));
        }
        if memory != self.reported.0.memory || self.written() != self.reported.1 {
            events.push(self.measure());
        }
        events.extend(self.mirrors.take_events());
        let mut ended = Vec::new();
        for (id, running) in &self.programs {
            for (stream, bytes) in running.pty.take() {
                let channel = if stream == Stream::Stderr { Channel::Err } else { Channel::Out };
                // The other side displays typed text itself.
                if stream != Stream::Echo {
                    events.push(Event::Wrote { id: *id, channel, data: bytes.into() });
                }
            }
            if let Some(ExitStatus { code, .. }) = running.child.status() {
                ended.push((*id, code));
            }
        }
        for (id, code) in ended {
            self.programs.remove(&id);
            let message = if id == FIRST { self.termination_message() } else { String::new() };
            let out_of_memory = id == FIRST && self.os.is_out_of_memory();
            events.push(Event::Exited { id, result: Ok(code.into()), message, out_of_memory });
        }
        events
    }

    /// The termination message of the first process.
    fn termination_message(&self) -> String {
        let text = self.os.files().read(&self.spec.termination).unwrap_or_default();
        String::from_utf8_lossy(&text).chars().take(MESSAGE_MAX).collect()
    }
}
