//! The terminal device: a bounded queue for input, and a bounded buffer for output.

use super::Link;
use super::pipe::take;
use crate::os::process::register;
use crate::terminal::Nested;
use crate::terminal::foreground::{Cue, Foreground};
use fnv1a::Fnv32;
use std::cell::{Cell, RefCell, RefMut};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};
use std::task::{Poll, Waker};

/// The maximum size of the output buffer. The oldest output is dropped first.
const OUTPUT_LIMIT: usize = 1 << 20;
/// The maximum size of the input queue.
const INPUT_LIMIT: usize = 4 << 20;
const CONTROL_L: u8 = 0x0c;

/// The source of terminal output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stream {
    /// The prompt with the line that the shell has read, or `^C`.
    Echo,
    Stdout,
    Stderr,
}

/// Names of aliases, each with its value.
pub type Aliases = &'static [(&'static str, &'static str)];

#[derive(Clone)]
pub(crate) struct Tty(Rc<Shared>);

#[derive(Default)]
struct Shared {
    input: RefCell<VecDeque<u8>>,
    /// The number of bytes that have ever been typed.
    typed: Cell<u64>,
    /// How many of them there were after the latest [`Tty::echo_unread`].
    echoed: Cell<u64>,
    /// The numbers of the submissions from the last one that was read on, each with the bytes that were typed before.
    submissions: RefCell<VecDeque<(usize, u64)>>,
    /// Whether Ctrl-D was typed, which ends the next read from an empty queue.
    end: Cell<bool>,
    readers: RefCell<Vec<Waker>>,
    waiting: Cell<bool>,
    output: RefCell<Output>,
    /// Whether a full-screen program uses the terminal: see [`Screen`](super::Screen).
    raw: Cell<bool>,
    /// Whether the output of a program has switched to the alternate screen.
    is_alternate: Cell<bool>,
    /// Rows and columns; 0 for the default size.
    size: Cell<(u16, u16)>,
    resized: Cell<bool>,
    /// See [`Tty::take_stale`].
    is_stale: Cell<bool>,
    aliases: Cell<Aliases>,
    /// The shells that were started as programs here, the innermost last.
    nested: RefCell<Vec<Weak<Nested>>>,
    foreground: RefCell<Foreground>,
    /// Whether it belongs to a program in a container, and not to the console.
    is_remote: bool,
    /// The links from the terminal of a client, and to that of a container.
    inbound: RefCell<Weak<Link>>,
    outbound: RefCell<Weak<Link>>,
    passes_keys: Cell<bool>,
    has_indenting_nano: Cell<bool>,
}

#[derive(Default)]
struct Output {
    pieces: VecDeque<(Stream, Vec<u8>)>,
    bytes: usize,
    dropped: u64,
    /// The bytes that were ever displayed, without echoes, and how many of them before the output was last taken.
    position: i64,
    taken: i64,
    digest: Digest,
}

/// A hash of printed lines. It ignores what can differ between runs: words with digits, and the number of repetitions
/// of a line.
#[derive(Default)]
struct Digest {
    all: u32,
    last: u32,
    line: u32,
    word: u32,
    has_digit: bool,
    /// Whether a background job of another command has printed, too.
    is_mixed: bool,
}

impl Digest {
    fn add(&mut self, byte: u8) {
        let mix = |hash: u32, value: u32| Fnv32(hash).word(value).0;
        match byte {
            b'0'..=b'9' => self.has_digit = true,
            b'-' | b'.' | b':' | b'A'..=b'Z' | b'a'..=b'z' => self.word = mix(self.word, byte.into()),
            _ => {
                if self.word != 0 && !self.has_digit {
                    self.line = mix(self.line, self.word);
                }
                (self.word, self.has_digit) = (0, false);
            }
        }
        if byte == b'\n' {
            if self.line != self.last {
                self.all = mix(self.all, self.line);
            }
            (self.last, self.line) = (self.line, 0);
        }
    }
}

/// A reference that does not keep a terminal's buffers alive.
pub(crate) struct WeakTty(Weak<Shared>);

impl WeakTty {
    pub fn upgrade(&self) -> Option<Tty> {
        self.0.upgrade().map(Tty)
    }

    pub fn is(&self, tty: &Tty) -> bool {
        self.0.as_ptr() == Rc::as_ptr(&tty.0)
    }
}

impl Tty {
    pub fn downgrade(&self) -> WeakTty {
        WeakTty(Rc::downgrade(&self.0))
    }

    pub fn new() -> Self {
        Self(Rc::new(Shared::default()))
    }

    /// The terminal of a program in a container.
    pub fn remote() -> Self {
        Self(Rc::new(Shared { is_remote: true, ..Shared::default() }))
    }

    pub fn foreground(&self) -> RefMut<'_, Foreground> {
        self.0.foreground.borrow_mut()
    }

    /// See [`Terminal::set_passes_keys`](crate::Terminal::set_passes_keys).
    pub fn passes_keys(&self) -> &Cell<bool> {
        &self.0.passes_keys
    }

    /// See [`Terminal::set_indenting_nano`](crate::Terminal::set_indenting_nano).
    pub fn has_indenting_nano(&self) -> &Cell<bool> {
        &self.0.has_indenting_nano
    }

    pub fn set_outbound(&self, link: &Rc<Link>) {
        self.0.outbound.replace(Rc::downgrade(link));
    }

    pub fn outbound(&self) -> Option<Rc<Link>> {
        self.0.outbound.borrow().upgrade()
    }

    fn inbound(&self) -> Option<Rc<Link>> {
        self.0.inbound.borrow().upgrade()
    }

    /// Becomes the far end of a link, over which this many bytes of input have just come.
    pub fn accept(&self, link: &Rc<Link>, input: usize) {
        // A shell can attach to its own container.
        let mut way = std::iter::successors(Some(link.near().clone()), |tty| Some(tty.inbound()?.near().clone()));
        if !way.any(|tty| Rc::ptr_eq(&tty.0, &self.0)) {
            self.0.inbound.replace(Rc::downgrade(link));
            link.reach(self, self.0.output.borrow().taken, input);
        }
    }

    pub fn is_far_end_of(&self, link: &Link) -> bool {
        std::ptr::eq(self.0.inbound.borrow().as_ptr(), link)
    }

    /// The terminal of the console at which you type for this one. A real client has none.
    pub fn console(&self) -> Option<Self> {
        if self.0.is_remote { self.inbound()?.near().console() } else { Some(self.clone()) }
    }

    /// Takes news of a shell, or passes it on toward the console.
    pub fn cue(&self, cue: Cue) {
        if self.0.is_remote {
            return self.pass_on(cue);
        }

        let mut foreground = self.foreground();
        match cue {
            Cue::Prompt(state, text) => foreground.prompt = Some((state, text)),
            Cue::Busy => foreground.prompt = None,
            Cue::Echo(typed) => {
                if let Some((_, prompt)) = foreground.prompt.take().filter(|_| !typed.is_empty()) {
                    self.display(Stream::Echo, prompt.as_bytes());
                }
                self.display(Stream::Echo, &typed);
            }
            Cue::Started(running) => foreground.start(running),
            Cue::Requested(container) => foreground.note_request(container),
            Cue::Ended { command, code, at, digest } => foreground.end(command, code, at, digest),
        }
    }

    fn pass_on(&self, cue: Cue) {
        // Logs and real clients get the prompt as text.
        if let Cue::Prompt(_, text) = &cue {
            self.display(Stream::Stdout, text.as_bytes());
        }

        let position = self.0.output.borrow().position;
        if let Some(link) = self.inbound() {
            link.add(position, cue);
        }
    }

    /// Shows a line that a nested shell has read, behind its prompt. A remote terminal has passed it on already.
    pub fn echo(&self, line: &[u8]) {
        if self.0.is_remote { self.display(Stream::Echo, line) } else { self.cue(Cue::Echo(line.to_vec())) }
    }

    /// The aliases with which each `bash` at this terminal begins.
    pub fn aliases(&self) -> &Cell<Aliases> {
        &self.0.aliases
    }

    /// Adds input; `false` if the queue is full.
    pub fn type_in(&self, data: &[u8]) -> bool {
        let mut input = self.0.input.borrow_mut();
        if input.len() + data.len() > INPUT_LIMIT {
            return false;
        }
        input.extend(data);
        self.0.typed.set(self.0.typed.get() + data.len() as u64);
        drop(input);
        self.wake();
        true
    }

    /// Gives a number to the input that follows.
    pub fn begin_submission(&self, number: usize) {
        let read = self.read_submission();
        let mut submissions = self.0.submissions.borrow_mut();
        let finished = submissions.partition_point(|(earlier, _)| Some(*earlier) < read);
        submissions.drain(..finished);
        submissions.push_back((number, self.0.typed.get()));
    }

    /// The number of the submission with the last byte that was read.
    pub fn read_submission(&self) -> Option<usize> {
        let read = self.bytes_read();
        self.0.submissions.borrow().iter().take_while(|(_, start)| *start < read).last().map(|(number, _)| *number)
    }

    /// The number of bytes that have ever left the input queue.
    fn bytes_read(&self) -> u64 {
        self.0.typed.get().saturating_sub(self.0.input.borrow().len() as u64)
    }

    /// Shows the latest input now, because no program is about to read it. A real terminal echoes every key at once;
    /// this one usually waits for the read, so that a pasted script appears behind its prompts.
    pub fn echo_unread(&self, typed: &[u8]) {
        self.0.echoed.set(self.0.typed.get());
        self.display(Stream::Echo, typed);
    }

    /// Whether input that [`Self::echo_unread`] has shown is still in the queue.
    pub fn has_unread_echo(&self) -> bool {
        self.bytes_read() < self.0.echoed.get()
    }

    /// Whether a program waits for input, here and in any container to which this terminal leads.
    pub fn is_read_throughout(&self) -> bool {
        let far = self.outbound().and_then(|link| link.far());
        self.is_read() && far.is_none_or(|far| far.is_read_throughout())
    }

    pub fn type_end(&self) {
        self.0.end.set(true);
        self.wake();
    }

    /// Discards pending input, as Ctrl-C does.
    pub fn flush_input(&self) {
        self.0.input.borrow_mut().clear();
        self.0.end.set(false);
    }

    pub fn is_raw(&self) -> bool {
        self.0.raw.get()
    }

    /// Switches between single keys and whole lines. Pending input is discarded, because it was meant for the previous
    /// mode.
    pub fn set_raw(&self, raw: bool) {
        self.0.raw.set(raw);
        if !raw {
            self.flush_input();
        }
    }

    /// Rows and columns.
    pub fn size(&self) -> (u16, u16) {
        match self.0.size.get() {
            (0, 0) => (24, 80),
            size => size,
        }
    }

    pub fn resize(&self, rows: u16, columns: u16) {
        self.0.size.set((rows.clamp(2, 500), columns.clamp(10, 1_000)));
        self.0.is_stale.set(true);
        self.tell_size();
    }

    /// Whether the screen has to be drawn from scratch since the last call: after Ctrl-L, and after each report of the
    /// size, because a page that was reloaded reports the same size for an empty display.
    pub fn take_stale(&self) -> bool {
        self.0.is_stale.take()
    }

    /// Notes that a shell reads from this terminal, until it is dropped.
    pub fn nest(&self, shell: &Rc<Nested>) {
        let mut all = self.0.nested.borrow_mut();
        all.retain(|other| other.strong_count() > 0);
        all.push(Rc::downgrade(shell));
    }

    /// The shell that gets the next line, if that is not the terminal's own.
    pub fn innermost(&self) -> Option<Rc<Nested>> {
        let remote = self.outbound().and_then(|link| link.far()?.innermost());
        remote.or_else(|| self.0.nested.borrow().iter().rev().find_map(Weak::upgrade))
    }

    /// Wakes the program that waits for keys, so that it checks the size again.
    pub fn tell_size(&self) {
        self.0.resized.set(true);
        self.wake();
    }

    /// Waits for keys. Returns an empty list if only the size has changed. Not used at a prompt.
    pub async fn keys(&self) -> Vec<u8> {
        let _waiting = Waiting(&self.0.waiting);
        std::future::poll_fn(|cx| {
            let mut input = self.0.input.borrow_mut();
            if input.is_empty() && !self.0.resized.replace(false) {
                self.0.waiting.set(true);
                register(&self.0.readers, cx.waker());
                return Poll::Pending;
            }
            self.0.is_stale.set(self.0.is_stale.get() || input.contains(&CONTROL_L));
            Poll::Ready(input.drain(..).collect())
        })
        .await
    }

    pub fn has_input(&self) -> bool {
        !self.0.input.borrow().is_empty() || self.0.end.get()
    }

    fn wake(&self) {
        for waker in std::mem::take(&mut *self.0.readers.borrow_mut()) {
            waker.wake();
        }
    }

    /// Whether a program waits for input.
    pub fn is_read(&self) -> bool {
        self.0.waiting.get()
    }

    pub async fn read(&self, max: usize, stop: Option<u8>) -> Vec<u8> {
        let _waiting = Waiting(&self.0.waiting);
        // In canonical mode, the terminal returns whole lines.
        let stop = stop.or(Some(b'\n'));
        std::future::poll_fn(|cx| {
            let mut input = self.0.input.borrow_mut();
            if input.is_empty() {
                if self.0.end.replace(false) {
                    return Poll::Ready(Vec::new());
                }
                self.0.waiting.set(true);
                register(&self.0.readers, cx.waker());
                return Poll::Pending;
            }
            let typed = take(&mut input, max, stop);
            if self.0.is_remote && self.outbound().is_none_or(|link| link.far().is_none()) {
                self.cue(Cue::Echo(typed.clone()));
            }
            Poll::Ready(typed)
        })
        .await
    }

    /// Like [`Self::read`], and shows the input unless it was shown before. A remote terminal always passes it on.
    pub async fn read_with_echo(&self, max: usize, stop: Option<u8>) -> Vec<u8> {
        let typed = self.read(max, stop).await;
        if !self.0.is_remote && !self.is_raw() && !typed.is_empty() && self.bytes_read() > self.0.echoed.get() {
            self.display(Stream::Echo, &typed);
        }
        typed
    }

    /// Waits until there is input, or its end.
    pub async fn typed(&self) {
        let _waiting = Waiting(&self.0.waiting);
        std::future::poll_fn(|cx| {
            if self.has_input() {
                return Poll::Ready(());
            }
            self.0.waiting.set(true);
            register(&self.0.readers, cx.waker());
            Poll::Pending
        })
        .await
    }

    /// The digest of the output since the last call; `None` if a background job of another command has printed some of it.
    pub fn take_digest(&self) -> Option<u32> {
        let mut digest = std::mem::take(&mut self.0.output.borrow_mut().digest);
        digest.add(b'\n');
        (!digest.is_mixed).then_some(digest.all)
    }

    /// Like [`Self::write`], for a process that belongs to the command with this id.
    pub fn write_for(&self, command: u64, stream: Stream, data: &[u8]) {
        if !self.0.is_remote && self.foreground().running.iter().all(|running| running.command != command) {
            self.0.output.borrow_mut().digest.is_mixed = true;
        }
        self.write(stream, data);
    }

    pub fn write(&self, stream: Stream, data: &[u8]) {
        self.count(data);
        self.show(stream, data);
        if let Some(is_alternate) = super::screen::last_switch(data) {
            self.0.is_alternate.set(is_alternate);
        }
    }

    /// Leaves the alternate screen if mere output has switched to it, because nothing else would.
    pub fn leave_screen(&self) {
        if self.0.is_alternate.take() {
            self.show(Stream::Stdout, super::screen::LEAVE);
        }
    }

    /// Adds output to the digest that is displayed in another form.
    pub fn count(&self, data: &[u8]) {
        let mut output = self.0.output.borrow_mut();
        data.iter().for_each(|byte| output.digest.add(*byte));
    }

    /// Displays text that no program has printed, so it is not part of the digest.
    pub fn show(&self, stream: Stream, data: &[u8]) {
        match self.outbound().filter(|_| stream != Stream::Echo) {
            Some(link) => link.show(stream, data),
            None => self.display(stream, data),
        }
    }

    pub(super) fn display(&self, stream: Stream, data: &[u8]) {
        let mut output = self.0.output.borrow_mut();
        if stream != Stream::Echo {
            output.position += data.len() as i64;
        }
        match output.pieces.back_mut() {
            Some((last, bytes)) if *last == stream && bytes.len() < 16_384 => bytes.extend_from_slice(data),
            _ => output.pieces.push_back((stream, data.to_vec())),
        }
        output.bytes += data.len();
        while output.bytes > OUTPUT_LIMIT {
            let excess = output.bytes - OUTPUT_LIMIT;
            let Some((_, front)) = output.pieces.front_mut() else { break };
            let cut = excess.min(front.len());
            if cut == front.len() {
                output.pieces.pop_front();
            } else {
                front.drain(..cut);
            }
            output.bytes -= cut;
            output.dropped += cut as u64;
        }
    }

    pub fn take_output(&self) -> Vec<(Stream, Vec<u8>)> {
        let mut output = self.0.output.borrow_mut();
        let mut pieces = Vec::with_capacity(output.pieces.len() + 1);
        if output.dropped > 0 {
            let note = format!("[{} bytes of older output dropped]\n", output.dropped);
            pieces.push((Stream::Stderr, note.into_bytes()));
        }
        pieces.extend(std::mem::take(&mut output.pieces));
        (output.bytes, output.dropped) = (0, 0);

        if let Some(link) = self.inbound() {
            let sent = pieces.iter().filter(|(stream, _)| *stream != Stream::Echo).map(|(_, text)| text.len() as i64);
            link.skip(output.position - output.taken - sent.sum::<i64>());
        }
        output.taken = output.position;
        pieces
    }
}

struct Waiting<'a>(&'a Cell<bool>);

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.set(false);
    }
}
