//! The other end of a program's streams, for code that runs the program on behalf of a client.

use super::reader::{Reader, Source};
use super::relay::reported;
use super::writer::{Sink, Writer};
use super::{Capture, Stream, Tty, pipe};
use crate::os::process::Stdio;
use crate::record::Recorder;
use crate::terminal::foreground::Cue;

/// The maximum size of unread output. An archive of all files of a container fits.
const ROOM: usize = 80 << 20;

/// The source of a program's input and the destination of its output: a terminal, or three streams.
pub struct Pty(Ends);

enum Ends {
    Terminal(Tty),
    Streams { input: Option<Writer>, out: Capture, err: Capture },
}

impl Pty {
    /// Creates a terminal, and the program's end of it.
    pub fn terminal() -> (Self, Stdio) {
        let tty = Tty::remote();
        let writer = |stream| Writer::of(Sink::Tty(tty.clone(), stream));
        let stdin = Reader::of(Source::Tty(tty.clone()));
        let stdio = Stdio { stdin, stdout: writer(Stream::Stdout), stderr: writer(Stream::Stderr) };
        (Self(Ends::Terminal(tty)), stdio)
    }

    /// Creates streams. Without `has_input`, the input is closed.
    pub fn streams(has_input: bool) -> (Self, Stdio) {
        let ((stdout, out), (stderr, err)) = (Capture::new(ROOM), Capture::new(ROOM));
        let (stdin, input) = if has_input {
            let (reader, writer) = pipe();
            (reader, Some(writer))
        } else {
            (Reader::null(), None)
        };
        (Self(Ends::Streams { input, out, err }), Stdio { stdin, stdout, stderr })
    }

    /// Joins the [`Link`](super::Link) of a command that has started the program, or has sent it `input` bytes.
    pub fn connect(&self, recorder: &Recorder, command: u64, input: usize) {
        if let Ends::Terminal(tty) = &self.0
            && let Some(link) = recorder.link_of(command)
        {
            tty.accept(&link, input);
        }
    }

    /// Notes that its container, which has this ID, has sent a request.
    pub fn note_request(&self, container: &str) {
        if let Ends::Terminal(tty) = &self.0 {
            tty.cue(Cue::Requested(container.to_owned()));
        }
    }

    /// Sends input to the program.
    pub fn write(&self, data: &[u8]) {
        match &self.0 {
            Ends::Terminal(tty) => match reported(data) {
                Some((rows, columns)) => tty.resize(rows, columns),
                // As with a real terminal, excess input is lost.
                None => drop(tty.type_in(data)),
            },
            Ends::Streams { input, .. } => input.iter().for_each(|input| input.put(data)),
        }
    }

    /// Whether the program has a terminal.
    pub fn is_terminal(&self) -> bool {
        matches!(self.0, Ends::Terminal(_))
    }

    /// Whether it is a terminal that no full-screen program uses, so that Ctrl-C is a signal.
    pub fn reads_lines(&self) -> bool {
        matches!(&self.0, Ends::Terminal(tty) if !tty.is_raw())
    }

    /// Discards what was typed ahead at a terminal.
    pub fn discard_input(&self) {
        if let Ends::Terminal(tty) = &self.0 {
            tty.flush_input();
        }
    }

    /// Ends the program's input.
    pub fn end(&mut self) {
        match &mut self.0 {
            Ends::Terminal(tty) => tty.type_end(),
            Ends::Streams { input, .. } => *input = None,
        }
    }

    /// The program's output since the last call.
    pub fn take(&self) -> Vec<(Stream, Vec<u8>)> {
        match &self.0 {
            Ends::Terminal(tty) => tty.take_output(),
            Ends::Streams { out, err, .. } => {
                let all = [(Stream::Stdout, out.take()), (Stream::Stderr, err.take())];
                all.into_iter().filter(|(_, bytes)| !bytes.is_empty()).collect()
            }
        }
    }
}
