//! The terminal of a full-screen program.

use super::{Reader, Stream, Tty, Writer};

/// The control sequences to enter and leave the alternate screen.
const ENTER: &[u8] = b"\x1b[?1049h\x1b[?2004h\x1b[m\x1b[2J\x1b[H";
pub(super) const LEAVE: &[u8] = b"\x1b[m\x1b[?2004l\x1b[?25h\x1b[?1049l";

/// Whether the last switch between the screens in some output is to the alternate one; `None` if it has no switch.
pub(super) fn last_switch(data: &[u8]) -> Option<bool> {
    if !data.contains(&0x1b) {
        return None;
    }
    data.rsplit(|byte| *byte == 0x1b).find_map(|sequence| match sequence.strip_prefix(b"[?1049")?.first()? {
        b'h' => Some(true),
        b'l' => Some(false),
        _ => None,
    })
}

/// The terminal in raw mode with the alternate screen. Dropping it restores the previous content.
pub struct Screen(Tty);

impl Screen {
    /// Takes over the terminal of a process' output or input. Returns `None` if there is none.
    pub fn take(stdin: &Reader, stdout: &Writer) -> Option<Self> {
        let tty = stdout.tty().or_else(|| stdin.tty())?;
        tty.set_raw(true);
        tty.take_stale();
        tty.show(Stream::Stdout, ENTER);
        Some(Self(tty.clone()))
    }

    /// See [`Terminal::set_indenting_nano`](crate::Terminal::set_indenting_nano).
    pub(crate) fn has_indenting_nano(&self) -> bool {
        self.0.console().is_some_and(|console| console.has_indenting_nano().get())
    }

    /// Rows and columns.
    pub fn size(&self) -> (usize, usize) {
        let (rows, columns) = self.0.size();
        (rows.into(), columns.into())
    }

    /// The keys that were typed, as a terminal sends them. Empty if only the size has changed.
    pub async fn keys(&self) -> String {
        String::from_utf8_lossy(&self.0.keys().await).into_owned()
    }

    /// Whether the display may no longer show what was drawn before this call.
    pub(crate) fn take_stale(&self) -> bool {
        self.0.take_stale()
    }

    /// Draws on the screen. This is not part of the command's output, which is the same for every size of the terminal.
    pub fn draw(&self, codes: &str) {
        self.0.show(Stream::Stdout, codes.as_bytes());
    }

    /// Adds the output that the program would print without a screen.
    pub(crate) fn count(&self, data: &[u8]) {
        self.0.count(data);
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        self.0.set_raw(false);
        self.0.show(Stream::Stdout, LEAVE);
    }
}
