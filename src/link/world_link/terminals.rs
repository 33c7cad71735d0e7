//! The console's terminals as known to the page: which are open, which one is visible, and the prompt of each.

use super::WorldLink;
use crate::base::{dom, reactive::RwSignal};
use leptos::prelude::{SetValue, StoredValue, UpdateValue};
use protocol::{Frame, Input, PromptView, TERMINALS_MAX, TerminalId, ToWorld};

/// The signals of the terminals; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Terminals {
    /// The open terminals, in the order of their tabs.
    pub open: RwSignal<Vec<TerminalId>>,
    /// The visible terminal, which receives input.
    pub active: RwSignal<TerminalId>,
    /// The latest prompt of each terminal, including those without a tab.
    pub prompts: RwSignal<Vec<PromptView>>,
    /// Keys that will be sent together; `None` if the next one can be sent at once.
    keys: StoredValue<Option<(TerminalId, String)>>,
    /// Whether the worker has reported the terminals of the session.
    told: RwSignal<bool>,
}

impl Terminals {
    pub fn new() -> Self {
        Self {
            open: RwSignal::new(vec![TerminalId(0)]),
            active: RwSignal::new(TerminalId(0)),
            prompts: RwSignal::new(Vec::new()),
            keys: StoredValue::new(None),
            told: RwSignal::new(false),
        }
    }

    /// Resets the terminals for a new world, until the worker reports them.
    pub fn forget(self) {
        self.open.set(vec![TerminalId(0)]);
        self.active.set(TerminalId(0));
        self.prompts.set(Vec::new());
        self.told.set(false);
    }

    /// Updates the prompts from a frame. Returns the prompt of the visible terminal if it has changed.
    pub fn take(self, frame: &Frame) -> Option<PromptView> {
        if frame.prompts.is_empty() {
            return None;
        }
        self.prompts.update(|known| {
            for prompt in &frame.prompts {
                known.retain(|other| other.terminal != prompt.terminal);
                known.push(prompt.clone());
            }
        });
        // The first frame lists all terminals of the session.
        if !self.told.get_untracked() {
            self.told.set(true);
            let mut open: Vec<TerminalId> = frame.prompts.iter().map(|prompt| prompt.terminal).collect();
            open.sort_unstable();
            if self.open.with_untracked(|now| *now != open) {
                self.open.set(open.clone());
            }
            if let Some(first) = open.first().filter(|_| !open.contains(&self.active.get_untracked())) {
                self.active.set(*first);
            }
        }
        let active = self.active.get_untracked();
        frame.prompts.iter().rev().find(|prompt| prompt.terminal == active).cloned()
    }

    fn prompt_of(self, terminal: TerminalId) -> Option<PromptView> {
        self.prompts.with_untracked(|prompts| prompts.iter().find(|prompt| prompt.terminal == terminal).cloned())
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

    /// Makes a terminal visible.
    pub fn select_terminal(self, terminal: TerminalId) {
        self.terminals.active.set(terminal);
        self.prompt.set(self.terminals.prompt_of(terminal));
        self.run_queued();
    }

    /// Opens another terminal and makes it visible.
    pub fn open_terminal(self) {
        let open = self.terminals.open.get_untracked();
        let Some(free) = (0..TERMINALS_MAX).map(TerminalId).find(|terminal| !open.contains(terminal)) else { return };
        self.send(&ToWorld::Input(Input::OpenTerminal { terminal: free }));
        self.add_tab(free);
    }

    /// Shows a terminal that has just been opened.
    pub fn add_tab(self, terminal: TerminalId) {
        self.terminals.open.update(|open| {
            open.push(terminal);
            open.sort_unstable();
        });
        self.select_terminal(terminal);
    }

    /// Closes a terminal and ends everything that runs in it. The last one cannot be closed.
    pub fn close_terminal(self, terminal: TerminalId) {
        let open = self.terminals.open.get_untracked();
        let Some(at) = open.iter().position(|other| *other == terminal).filter(|_| open.len() > 1) else { return };
        self.send(&ToWorld::Input(Input::CloseTerminal { terminal }));
        self.terminals.prompts.update(|prompts| prompts.retain(|prompt| prompt.terminal != terminal));
        self.terminals.open.update(|open| {
            open.remove(at);
        });
        if self.terminals.active.get_untracked() == terminal {
            let next = open.get(at + 1).or(at.checked_sub(1).and_then(|before| open.get(before)));
            self.select_terminal(next.copied().unwrap_or(TerminalId(0)));
        }
    }
}
