//! Connects the local terminal to that of a remote program: `kubectl exec -t`.

use super::{Reader, Stream, Tty, Writer};

/// The sequences by which a program enters and leaves the alternate screen.
const ENTER: &[u8] = b"\x1b[?1049h";
const LEAVE: &[u8] = b"\x1b[?1049l";

/// The local terminal. It returns single keys while a full-screen program uses the remote terminal, and lines
/// otherwise.
pub struct Relay {
    tty: Tty,
    out: Writer,
}

impl Relay {
    /// The terminal of a process, if its input and output are one.
    pub fn of(stdin: &Reader, stdout: &Writer) -> Option<Self> {
        Some(Self { tty: stdin.terminal()?, out: stdout.clone() })
    }

    /// The next input; empty at its end. Changes of the size are reported in band, as terminals do in mode 2048.
    pub async fn typed(&self) -> Vec<u8> {
        if !self.tty.is_raw() {
            let typed = self.tty.read(usize::MAX, None).await;
            self.tty.show(Stream::Echo, &typed);
            return typed;
        }
        let keys = self.tty.keys().await;
        if keys.is_empty() { report(self.tty.size()) } else { keys }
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
