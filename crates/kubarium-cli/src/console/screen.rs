//! The terminal's screen, where the world can print while a line is being edited.

use protocol::Stream;
use std::io::{IsTerminal, Write};
use std::sync::mpsc::Sender;
use std::sync::{Mutex, MutexGuard, PoisonError};

const RED: &str = "\x1b[31m";
const YELLOW: &str = "\x1b[33m";
const CYAN: &str = "\x1b[36m";
const BOLD: &str = "\x1b[1m";
const PLAIN: &str = "\x1b[0m";
/// Returns to the start of the line and clears it.
const CLEAR_LINE: &str = "\r\x1b[K";

/// The state of the screen.
pub struct Screen {
    has_colours: bool,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Whether the last character was not a line break.
    is_within_line: bool,
    /// The number of lines that the shell will echo although they are already on the screen.
    echoes: usize,
    /// The last line typed for a running program, which its terminal may echo.
    typed: Option<String>,
    /// Prints above the line that is being edited.
    above: Option<Sender<String>>,
}

impl Screen {
    pub fn new() -> Self {
        let refused = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let is_dumb = std::env::var_os("TERM").is_none_or(|term| term == "dumb");
        Self { has_colours: !refused && !is_dumb && std::io::stdout().is_terminal(), state: Mutex::default() }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Formats a prompt.
    pub fn prompt(&self, text: &str) -> String {
        self.painted(BOLD, text)
    }

    fn painted(&self, colour: &str, text: &str) -> String {
        // Text that contains colors of its own is not changed.
        if !self.has_colours || text.is_empty() || text.contains('\x1b') {
            return text.to_owned();
        }
        let (body, end) = text.strip_suffix('\n').map_or((text, ""), |body| (body, "\n"));
        format!("{colour}{body}{PLAIN}{end}")
    }

    /// Starts editing a line in the first column. Output goes to `above`, if there is one.
    pub fn edit(&self, above: Option<Sender<String>>) {
        let mut state = self.state();
        if std::mem::take(&mut state.is_within_line) {
            write("\n");
        }
        state.above = above;
    }

    /// Ends editing a line: output goes directly to the screen.
    pub fn edited(&self) {
        self.state().above = None;
    }

    /// Announces that the shell will echo a line with its prompt that is already on the screen.
    pub fn expect_echo(&self, prompt: &str) {
        self.state().echoes += 1 + prompt.matches('\n').count();
    }

    /// Records a line that was typed for the running program.
    pub fn typed(&self, line: &str) {
        self.state().typed = Some(format!("{}\n", line.trim_end_matches('\n')));
    }

    /// Records Ctrl-C during a program, which the terminal has already shown as `^C`.
    pub fn interrupted(&self) {
        self.state().is_within_line = true;
    }

    /// Prints the output of a terminal in the world.
    pub fn print(&self, stream: Stream, text: &str) {
        match stream {
            Stream::Out => self.write(text),
            Stream::Err => self.write(&self.painted(RED, text)),
            Stream::Notice => {
                let start = if self.state().is_within_line { "\n" } else { "" };
                self.write(&format!("{start}{}", self.painted(YELLOW, &format!("kubarium: {text}\n"))));
            }
            Stream::Echo => {
                for line in text.split_inclusive('\n') {
                    let mut state = self.state();
                    if let Some(rest) = state.typed.as_deref().and_then(|typed| typed.strip_prefix(line)) {
                        state.typed = Some(rest.to_owned());
                        continue;
                    }
                    if state.echoes > 0 {
                        state.echoes -= 1;
                        continue;
                    }
                    drop(state);
                    // The terminal has already shown `^C`.
                    self.write(&if line == "^C\n" { "\n".to_owned() } else { self.painted(BOLD, line) });
                }
            }
        }
    }

    /// Prints a tip on lines of its own.
    pub fn tip(&self, text: &str) {
        let start = if self.state().is_within_line { "\n" } else { "" };
        self.write(&format!("{start}{}", self.painted(CYAN, text)));
    }

    /// Ends the current line, if one has begun.
    pub fn end_line(&self) {
        if self.state().is_within_line {
            self.write("\n");
        }
    }

    /// Prints a message of the program itself.
    pub fn say(&self, text: &str) {
        self.write(text);
    }

    /// Shows the progress in place of the previous one; an empty text clears it.
    pub fn progress(&self, text: &str) {
        let dots = if text.is_empty() { "" } else { "…" };
        self.write(&format!("{CLEAR_LINE}{text}{dots}"));
        self.state().is_within_line = false;
    }

    fn write(&self, text: &str) {
        let Some(last) = text.chars().next_back() else { return };
        let mut state = self.state();
        match &state.above {
            // The editor may just have ended with the program.
            Some(above) => drop(above.send(text.to_owned())),
            None => {
                write(text);
                state.is_within_line = last != '\n';
            }
        }
    }
}

/// Writes to the terminal. If it is gone, there is nowhere to report the error.
fn write(text: &str) {
    let mut out = std::io::stdout().lock();
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}
