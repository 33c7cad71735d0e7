//! Connects the local terminal to that of a remote program: `kubectl exec -t`.

use super::{Link, Stream, Tty, Writer};
use crate::os::process::Process;
use std::rc::Rc;

/// The sequences by which a program enters and leaves the alternate screen.
const ENTER: &[u8] = b"\x1b[?1049h";
const LEAVE: &[u8] = b"\x1b[?1049l";

/// The local terminal. It returns single keys while a full-screen program uses the remote terminal, and lines
/// otherwise.
pub struct Relay {
    tty: Tty,
    out: Writer,
    link: Option<Rc<Link>>,
}

impl Relay {
    /// The terminal of a process, if its input is one. Call it before the remote program starts.
    pub fn of(process: &Process) -> Option<Self> {
        Some(Self { tty: process.stdin.terminal()?, out: process.stdout.clone(), link: Link::open(process) })
    }

    /// See [`Link::outlives_end_of_input`].
    pub fn outlives_end_of_input(&self) -> bool {
        self.link.as_ref().is_some_and(|link| link.outlives_end_of_input())
    }

    /// The next input; empty at its end. Changes of the size are reported in band, as terminals do in mode 2048.
    pub async fn typed(&self) -> Vec<u8> {
        let typed = self.read().await;
        match &self.link {
            Some(link) => link.send(&typed),
            None if self.tty.is_raw() => {}
            None => self.tty.show(Stream::Echo, &typed),
        }
        typed
    }

    async fn read(&self) -> Vec<u8> {
        if !self.tty.is_raw() {
            return self.tty.read(usize::MAX, None).await;
        }
        let keys = self.tty.keys().await;
        if keys.is_empty() { report(self.tty.size()) } else { keys }
    }

    /// Announces output of the remote program, on any stream.
    pub fn receive(&self, text: &[u8]) {
        if let Some(link) = &self.link {
            link.receive(text);
        }
    }

    /// Displays the output of the remote program. The alternate screen does not count as output.
    pub async fn show(&self, mut text: &[u8]) {
        while !text.is_empty() {
            let is_raw = self.tty.is_raw();
            let turn = if is_raw { LEAVE } else { ENTER };
            let found = text.windows(turn.len()).position(|window| window == turn);
            let (part, rest) = text.split_at(found.map_or(text.len(), |at| if is_raw { at + turn.len() } else { at }));
            if is_raw {
                self.tty.show(Stream::Stdout, part);
            } else if !part.is_empty() {
                let _ = self.out.write_all(part).await;
            }
            if found.is_some() {
                self.tty.set_raw(!is_raw);
                if !is_raw {
                    // The remote terminal has to know the size of this one.
                    self.tty.tell_size();
                }
            }
            text = rest;
        }
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        // The connection has ended before the program.
        if self.tty.is_raw() {
            self.tty.set_raw(false);
            self.tty.show(Stream::Stdout, LEAVE);
        }
    }
}

/// The report of a terminal with this size.
fn report((rows, columns): (u16, u16)) -> Vec<u8> {
    format!("\x1b[48;{rows};{columns};0;0t").into_bytes()
}

/// Parses such a report. Returns rows and columns.
pub(super) fn reported(typed: &[u8]) -> Option<(u16, u16)> {
    let numbers = std::str::from_utf8(typed).ok()?.strip_prefix("\x1b[48;")?.strip_suffix('t')?;
    let mut numbers = numbers.split(';').map(str::parse);
    Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_is_reported_in_band() {
        assert_eq!(reported(&report((24, 80))), Some((24, 80)));
        for typed in ["", "i", "\x1b[48t", "\x1b[48;x;80t", "\x1b[48;24;80;0;0tx", "\x1b[48;99999;80t"] {
            assert_eq!(reported(typed.as_bytes()), None, "{typed:?}");
        }
    }
}
