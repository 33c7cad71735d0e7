//! The signals of the console's terminals, and the keys on their way to them.

use super::WorldLink;
use crate::base::dom;
use leptos::prelude::*;
use protocol::{Input, PromptView, TerminalId, ToWorld};

/// The signals of the terminals; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Terminals {
    /// The open terminals, in the order of their tabs.
    pub open: RwSignal<Vec<TerminalId>>,
    /// The visible terminal, which receives input.
    pub active: RwSignal<TerminalId>,
    /// Another one that stays in sight.
    pub beside: RwSignal<Option<TerminalId>>,
    /// The latest prompt of each terminal, including those without a tab.
    pub prompts: RwSignal<Vec<PromptView>>,
    /// Keys that will be sent together; `None` if the next one can be sent at once.
    pub(super) keys: StoredValue<Option<(TerminalId, String)>>,
}

impl Terminals {
    pub fn new() -> Self {
        Self {
            open: RwSignal::new(vec![TerminalId(0)]),
            active: RwSignal::new(TerminalId(0)),
            beside: RwSignal::new(None),
            prompts: RwSignal::new(Vec::new()),
            keys: StoredValue::new(None),
        }
    }
}

/// Keys typed within this many milliseconds form a single input, because the number of inputs in a session is limited.
const TOGETHER: i32 = 50;

impl WorldLink {
    /// Whether single keys are sent to a program.
    pub fn takes_keys(self) -> bool {
        self.prompt.with(|prompt| prompt.as_ref().is_some_and(|prompt| prompt.takes_keys))
    }

    /// Sends keys to the full-screen program: the first one at once, and those that follow in quick succession
    /// together.
    pub fn press(self, keys: &str) {
        let terminal = self.terminal();
        let waits = self.terminals.keys.try_update_value(|waiting| match waiting {
            Some((of, before)) if *of == terminal => {
                before.push_str(keys);
                true
            }
            _ => {
                *waiting = Some((terminal, String::new()));
                false
            }
        });
        if waits == Some(false) {
            self.send(&ToWorld::Input(Input::Keys { terminal, keys: keys.to_owned() }));
            dom::after(TOGETHER, move || self.send_keys());
        }
    }

    fn send_keys(self) {
        let waiting = self.terminals.keys.try_update_value(Option::take).flatten();
        if let Some((terminal, keys)) = waiting.filter(|(_, keys)| !keys.is_empty()) {
            self.terminals.keys.set_value(Some((terminal, String::new())));
            self.send(&ToWorld::Input(Input::Keys { terminal, keys }));
            dom::after(TOGETHER, move || self.send_keys());
        }
    }

    /// Reports the size of a terminal in characters.
    pub fn resize(self, terminal: TerminalId, rows: u16, columns: u16) {
        self.send(&ToWorld::Input(Input::Resize { terminal, rows, columns }));
    }
}
