//! Tells a terminal what the shell in a container does, as after `kubectl exec -it`.
//!
//! That shell has a terminal of its own, and its text travels over the network. Its cues must not, because they would end
//! up in logs and at real clients. So each waits here until the text before it has arrived.

use super::{Stream, Tty, WeakTty};
use crate::os::process::Process;
use crate::terminal::foreground::Cue;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

/// What a terminal sends for Ctrl-C.
pub const CTRL_C: &[u8] = b"\x03";
/// The most cues that wait. More only come if the output does not arrive at all.
const CUES_MAX: usize = 10_000;

/// The connection between the terminal of a client and that of a program in a container, until it is dropped.
pub struct Link {
    near: Tty,
    /// Set by [`Pty::connect`](super::Pty::connect).
    far: RefCell<Option<WeakTty>>,
    /// Each with its position in the output of the far terminal, in bytes.
    cues: RefCell<VecDeque<(i64, Cue)>>,
    /// How far the near terminal has shown that output.
    position: Cell<i64>,
    /// Bytes of it that have arrived, and that the client is about to write.
    arrived: Cell<usize>,
    /// Bytes of input that are under way.
    in_flight: Cell<usize>,
    /// Bytes of input that were echoed before the far terminal was known.
    echoed: Cell<usize>,
}

impl Link {
    /// `None` unless both streams of the client are a terminal. Call it before the program starts.
    pub fn open(client: &Process) -> Option<Rc<Self>> {
        let near = client.stdout.tty().and(client.stdin.terminal())?;
        let (far, cues, position, arrived, in_flight, echoed) = Default::default();
        let link = Rc::new(Self { near, far, cues, position, arrived, in_flight, echoed });
        link.near.set_outbound(&link);
        client.recorder().add_link(client.command_id(), &link);
        Some(link)
    }

    /// Notes input that the client is about to send. It is echoed when the program reads it.
    pub fn send(&self, typed: &[u8]) {
        self.in_flight.set(self.in_flight.get() + typed.len());

        // A container does not hear of `kubectl attach` before the first input.
        if self.far().is_none() && !self.near.is_raw() {
            self.echoed.set(self.echoed.get() + typed.len());
            self.near.show(Stream::Echo, typed);
        }
    }

    /// Notes output of the program that the client is about to write.
    pub fn receive(&self, text: &[u8]) {
        self.arrived.set(self.arrived.get() + text.len());
    }

    /// Whether Ctrl-D only ends the input of a command in the container, so that its shell reads more.
    pub fn outlives_end_of_input(&self) -> bool {
        self.near.passes_keys().get() && self.far().is_some_and(|far| far.innermost().is_some_and(|it| it.is_busy()))
    }

    /// Whether Ctrl-C is for a shell in the container. If your input does not get there, it ends the client instead.
    pub(crate) fn takes_interrupt(&self) -> bool {
        let is_open = self.near.is_read() && !self.near.is_raw() && self.in_flight.get() == 0;
        is_open && self.near.passes_keys().get() && self.far().is_some_and(|far| far.innermost().is_some())
    }

    /// Whether the far terminal has read all input, and the near one knows what came of it.
    pub(crate) fn is_settled(&self) -> bool {
        let is_idle = |far: Tty| !far.has_input() && far.outbound().is_none_or(|next| next.is_settled());
        self.in_flight.get() == 0 && self.cues.borrow().is_empty() && self.far().is_some_and(is_idle)
    }

    pub(super) fn near(&self) -> &Tty {
        &self.near
    }

    /// Of several clients that are attached to one program, the one that has typed last has it.
    pub(super) fn far(&self) -> Option<Tty> {
        self.far.borrow().as_ref()?.upgrade().filter(|far| far.is_far_end_of(self))
    }

    /// Notes that input has reached the far terminal, whose next output is at `position`.
    pub(super) fn reach(&self, far: &Tty, position: i64, input: usize) {
        self.in_flight.set(self.in_flight.get().saturating_sub(input));
        if self.far.replace(Some(far.downgrade())).is_none() {
            self.position.set(position);
        }
    }

    /// Notes that the far terminal has sent this many bytes fewer than its program has written.
    pub(super) fn skip(&self, bytes: i64) {
        self.position.set(self.position.get() + bytes);
    }

    pub(super) fn add(&self, position: i64, mut cue: Cue) {
        if let Cue::Echo(typed) = &mut cue {
            let known = self.echoed.get().min(typed.len());
            self.echoed.set(self.echoed.get() - known);
            typed.drain(..known);
        }

        if self.cues.borrow().len() < CUES_MAX {
            self.cues.borrow_mut().push_back((position, cue));
        }
        self.show(Stream::Stdout, b"");
    }

    /// Shows text at the near terminal, with the cues in their places.
    pub(super) fn show(&self, stream: Stream, text: &[u8]) {
        let (mut relayed, own) = text.split_at(self.arrived.get().min(text.len()));
        self.arrived.set(self.arrived.get() - relayed.len());

        let end = self.position.get() + relayed.len() as i64;
        while let Some((position, cue)) = self.take_cue(end) {
            let after = usize::try_from(end - position).unwrap_or(0);
            let (before, rest) = relayed.split_at(relayed.len().saturating_sub(after));
            relayed = rest;

            // A prompt's cue follows its text, which the near terminal shows in its own way.
            let prompt = if let Cue::Prompt(_, text) = &cue { text.as_bytes() } else { b"" };
            self.display(stream, before.strip_suffix(prompt).unwrap_or(before));
            self.near.cue(cue);
        }

        self.position.set(end);
        self.display(stream, relayed);
        self.display(stream, own);
    }

    fn take_cue(&self, until: i64) -> Option<(i64, Cue)> {
        self.cues.borrow_mut().pop_front_if(|(position, _)| *position <= until)
    }

    fn display(&self, stream: Stream, text: &[u8]) {
        if !text.is_empty() {
            self.near.display(stream, text);
        }
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.near.cue(Cue::Busy);
    }
}
