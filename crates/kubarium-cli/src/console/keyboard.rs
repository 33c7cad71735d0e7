//! Input while a program runs in the foreground. The terminal collects whole lines, as for any program. Full-screen
//! programs get single keys.

#[cfg(unix)]
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether a full-screen program has the terminal.
#[cfg(unix)]
static IS_FULL_SCREEN: AtomicBool = AtomicBool::new(false);

/// A piece of input.
pub enum Typed {
    Line(String),
    /// Ctrl-D.
    End,
}

/// The next line, if there is one.
#[cfg(unix)]
pub fn typed() -> Option<Typed> {
    use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
    use std::io::BufRead;
    use std::os::fd::AsFd;

    let stdin = std::io::stdin();
    let mut asked = [PollFd::new(stdin.as_fd(), PollFlags::POLLIN)];
    if poll(&mut asked, PollTimeout::ZERO).ok()? == 0 {
        return None;
    }
    let mut line = Vec::new();
    match stdin.lock().read_until(b'\n', &mut line) {
        Ok(0) | Err(_) => Some(Typed::End),
        // Input from before the line editor released the terminal still ends with the Enter key's own character.
        Ok(_) => Some(Typed::Line(String::from_utf8_lossy(&line).trim_end_matches(['\n', '\r']).replace('\r', "\n"))),
    }
}

/// On other systems, a terminal cannot be read without blocking; the input is left for the next prompt.
#[cfg(not(unix))]
pub fn typed() -> Option<Typed> {
    None
}

/// Switches the terminal to single keys until it is dropped.
#[cfg(unix)]
pub struct Raw {
    before: nix::sys::termios::Termios,
    /// The first bytes of a character whose others have not been read yet.
    unfinished: Vec<u8>,
}

#[cfg(unix)]
impl Raw {
    pub fn begin() -> Option<Self> {
        use nix::sys::termios::{SetArg, cfmakeraw, tcgetattr, tcsetattr};
        let before = tcgetattr(std::io::stdin()).ok()?;
        let mut raw = before.clone();
        cfmakeraw(&mut raw);
        tcsetattr(std::io::stdin(), SetArg::TCSANOW, &raw).ok()?;
        IS_FULL_SCREEN.store(true, Ordering::SeqCst);
        Some(Self { before, unfinished: Vec::new() })
    }

    /// The keys pressed since the last call, as sent by the terminal.
    pub fn keys(&mut self) -> Option<String> {
        use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
        use std::io::BufRead;
        use std::os::fd::AsFd;

        let stdin = std::io::stdin();
        let mut asked = [PollFd::new(stdin.as_fd(), PollFlags::POLLIN)];
        if poll(&mut asked, PollTimeout::ZERO).ok()? == 0 {
            return None;
        }
        let mut stdin = stdin.lock();
        let sent = stdin.fill_buf().ok()?;
        let length = sent.len();
        self.unfinished.extend_from_slice(sent);
        stdin.consume(length);
        Some(take_characters(&mut self.unfinished)).filter(|text| !text.is_empty())
    }
}

#[cfg(unix)]
impl Drop for Raw {
    fn drop(&mut self) {
        use nix::sys::termios::{SetArg, tcsetattr};
        IS_FULL_SCREEN.store(false, Ordering::SeqCst);
        // If the terminal is gone, its settings do not matter.
        let _ = tcsetattr(std::io::stdin(), SetArg::TCSANOW, &self.before);
    }
}

/// Removes the text from `bytes`, and leaves a character at the end that is not complete.
#[cfg(unix)]
fn take_characters(bytes: &mut Vec<u8>) -> String {
    let last = bytes.utf8_chunks().last().map(|chunk| chunk.invalid()).unwrap_or_default();
    let is_cut = str::from_utf8(last).is_err_and(|error| error.error_len().is_none());
    let rest = bytes.split_off(bytes.len() - if is_cut { last.len() } else { 0 });
    String::from_utf8_lossy(&std::mem::replace(bytes, rest)).into_owned()
}

/// Makes SIGTERM leave the terminal as it is now. Call it before other threads start, so that they inherit the mask.
#[cfg(unix)]
pub fn restore_at_termination() {
    use nix::sys::signal::{SigSet, Signal};

    let (signals, restore) = (SigSet::from(Signal::SIGTERM), restorer());
    if signals.thread_block().is_ok() {
        std::thread::spawn(move || {
            let _ = signals.wait();
            restore();
            std::process::exit(128 + Signal::SIGTERM as i32);
        });
    }
}

/// A function that puts the terminal back into its present state, right before the program exits.
#[cfg(unix)]
pub fn restorer() -> impl FnOnce() + Send {
    use nix::sys::termios::{SetArg, tcgetattr, tcsetattr};
    use std::io::Write;

    let before = tcgetattr(std::io::stdin());
    move || {
        // The lock is never released, which keeps the world from drawing again.
        let mut out = std::mem::ManuallyDrop::new(std::io::stdout().lock());
        let screen = if IS_FULL_SCREEN.load(Ordering::SeqCst) { "\x1b[?1049l" } else { "" };
        let _ = writeln!(out, "\x1b[m\x1b[?2004l\x1b[?25h{screen}\r");
        let _ = before.and_then(|before| tcsetattr(std::io::stdin(), SetArg::TCSANOW, &before));
    }
}

#[cfg(not(unix))]
pub fn restorer() -> impl FnOnce() + Send {
    || {}
}

#[cfg(not(unix))]
pub fn restore_at_termination() {}

/// On other systems, the terminal still collects lines, and their keys arrive with Enter.
#[cfg(not(unix))]
pub struct Raw;

#[cfg(not(unix))]
impl Raw {
    pub fn begin() -> Option<Self> {
        Some(Self)
    }

    pub fn keys(&mut self) -> Option<String> {
        None
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::take_characters;

    #[test]
    fn a_character_survives_the_end_of_a_read() {
        let mut bytes = b"a\xff\xe2\x82".to_vec();
        assert_eq!(take_characters(&mut bytes), "a\u{fffd}");
        bytes.extend(b"\xacb");
        assert_eq!((take_characters(&mut bytes).as_str(), bytes.len()), ("€b", 0));
    }
}
