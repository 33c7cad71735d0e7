//! The screen output of full-screen programs, between the frames and the terminal display.

use leptos::prelude::*;
use page::console::screen::{Document, Program, Screen};
use protocol::TerminalId;

/// The screen output of one terminal; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct ScreenOutput {
    pub terminal: TerminalId,
    /// Whether a program uses the whole screen, which then replaces the log.
    pub is_on: RwSignal<bool>,
    /// `None` for other programs, such as `watch`.
    pub document: RwSignal<Option<Document>>,
    pub program: RwSignal<Option<Program>>,
    /// Incremented for new output.
    pub turn: RwSignal<u32>,
    codes: StoredValue<String>,
}

impl ScreenOutput {
    pub fn new(terminal: TerminalId) -> Self {
        Self {
            terminal,
            is_on: RwSignal::new(false),
            document: RwSignal::new(None),
            program: RwSignal::new(None),
            turn: RwSignal::new(0),
            codes: StoredValue::new(String::new()),
        }
    }

    /// Removes the screen output from a text, and returns the rest.
    pub fn take(self, text: &str) -> String {
        let mut screen = Screen {
            is_on: self.is_on.get_untracked(),
            document: self.document.get_untracked(),
            program: self.program.get_untracked(),
        };
        let (printed, drawn) = screen.split(text);

        if self.document.get_untracked() != screen.document {
            self.document.set(screen.document);
        }
        if self.program.get_untracked() != screen.program {
            self.program.set(screen.program);
        }
        if !drawn.is_empty() {
            self.codes.update_value(|codes| codes.push_str(&drawn));
            self.turn.update(|turn| *turn = turn.wrapping_add(1));
        }
        if self.is_on.get_untracked() != screen.is_on {
            self.is_on.set(screen.is_on);
        }
        printed
    }

    /// Takes the output since the last call.
    pub fn codes(self) -> String {
        self.codes.try_update_value(std::mem::take).unwrap_or_default()
    }

    /// Ends full-screen mode, because a new world has begun.
    pub fn reset(self) {
        self.codes.update_value(String::clear);
        self.is_on.set(false);
        self.document.set(None);
        self.program.set(None);
    }
}
