//! The console's terminals: which are open, which one is visible, and the prompt of each.

use super::{Cluster, Notice};
use crate::console::screen::{Document, Screen};
use crate::store::Browser;
use calendar::micros::SECOND;
use protocol::{Frame, Input, Logged, PromptState, PromptView, Stream, TERMINALS_MAX, TerminalId};

/// How long a command gets to end before a button takes another terminal, in microseconds of world time.
const GRACE: u64 = 2 * SECOND;
const ALL_BUSY: &str = "The command has not run, because all terminals are in use. Close one, and try again.";

/// The terminals as known to the page.
#[derive(Debug)]
pub struct Terminals {
    /// The open terminals, in the order of their tabs.
    pub open: Vec<TerminalId>,
    /// The visible terminal, which receives input.
    pub active: TerminalId,
    /// Another one that stays in sight.
    pub beside: Option<TerminalId>,
    /// The prompt of the active one, once the worker has reported it.
    pub prompt: Option<PromptView>,
    /// The latest prompt of each terminal, including those without a tab.
    pub prompts: Vec<PromptView>,
    are_reported: bool,
}

impl Default for Terminals {
    fn default() -> Self {
        let first = TerminalId(0);
        Self { open: vec![first], active: first, beside: None, prompt: None, prompts: Vec::new(), are_reported: false }
    }
}

impl Terminals {
    /// Takes the prompts that have changed. The first report lists all terminals of the session.
    pub(super) fn update(&mut self, changed: &[PromptView]) {
        if !self.are_reported && !changed.is_empty() {
            self.are_reported = true;
            self.open.clear();
            changed.iter().for_each(|prompt| self.insert(prompt.terminal));
            self.active = self.open[0];
        }

        for prompt in changed {
            self.prompts.retain(|other| other.terminal != prompt.terminal);
            self.prompts.push(prompt.clone());
            if prompt.terminal == self.active {
                self.prompt = Some(prompt.clone());
            }
        }
    }

    /// If you choose the terminal beside, the two stay where they are; any other replaces the active one.
    fn select(&mut self, terminal: TerminalId) {
        if self.beside == Some(terminal) {
            self.beside = Some(self.active).filter(|left| self.open.contains(left));
        }

        self.insert(terminal);
        self.active = terminal;
        self.prompt = self.prompts.iter().find(|prompt| prompt.terminal == terminal).cloned();
    }

    /// The same, but a running program stays in sight.
    fn turn_to(&mut self, terminal: TerminalId) {
        let left = self.active;
        let is_running = self.prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Running);

        self.select(terminal);
        if is_running && left != terminal {
            self.beside = Some(left);
        }
    }

    fn insert(&mut self, terminal: TerminalId) {
        if let Err(position) = self.open.binary_search(&terminal) {
            self.open.insert(position, terminal);
        }
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// Makes a terminal visible, and gives it a tab if it has just been opened.
    pub fn select_terminal(&mut self, terminal: TerminalId) {
        self.state.terminals.select(terminal);
        self.run_queued();
    }

    /// The same for a button, which never hides what is running.
    pub fn turn_to_terminal(&mut self, terminal: TerminalId) {
        self.state.terminals.turn_to(terminal);
        self.run_queued();
    }

    /// Shows a second terminal, preferably one in which a program runs, or hides it again.
    pub fn toggle_split(&mut self) {
        let Terminals { open, active, beside, prompts, .. } = &mut self.state.terminals;
        let is_free = |terminal| prompts.iter().any(|it| it.terminal == terminal && it.state != PromptState::Running);

        if beside.take().is_none() {
            *beside = open.iter().copied().filter(|other| *other != *active).min_by_key(|other| is_free(*other));
        }
    }

    /// Leaves a busy terminal for one that is idle on the console's own machine, or opens one. It does nothing while a
    /// new command may be about to end, so call it with each frame.
    pub(crate) fn show_idle_terminal(&mut self) {
        let terminals = &self.state.terminals;
        let Some(visible) = &terminals.prompt else { return };

        let is_new = self.latest_at_terminal().is_some_and(|logged| self.run.now < logged.at + GRACE);
        let may_end = is_new && visible.state == PromptState::Running && !visible.takes_keys;
        if may_end || !self.run.unconfirmed.is_empty() || !self.held.is_empty() {
            return;
        }

        match self.idle_terminal(|_| true) {
            Some(idle) => self.turn_to_terminal(idle),
            None if terminals.open.len() < TERMINALS_MAX as usize => self.open_terminal(),
            None => {
                self.queue.pop_front();
                self.state.notice = Some(Notice::plain(ALL_BUSY));
            }
        }
    }

    /// Leaves a shell on another machine or in a pod for a terminal on the console's own machine, if there is room
    /// for one.
    pub fn show_home_terminal(&mut self) {
        if self.state.terminals.prompt.as_ref().is_some_and(|prompt| prompt.is_nested) {
            self.show_another_prompt();
        }
    }

    /// Turns to another terminal that is idle on the console's own machine, or opens one.
    pub fn show_another_prompt(&mut self) {
        match self.idle_terminal(|_| true) {
            Some(idle) => self.turn_to_terminal(idle),
            None => self.open_terminal(),
        }
    }

    /// Another terminal that waits for a command on the console's own machine, and passes a test.
    pub(crate) fn idle_terminal(&self, is_fit: impl Fn(TerminalId) -> bool) -> Option<TerminalId> {
        let terminals = &self.state.terminals;
        let is_idle = |terminal: &TerminalId| {
            *terminal != terminals.active && terminals.prompts.iter().any(|it| it.terminal == *terminal && it.is_home())
        };
        terminals.open.iter().copied().filter(is_idle).find(|terminal| is_fit(*terminal))
    }

    pub(super) fn follow_screens(&mut self, frame: &Frame) {
        let screens = &mut self.run.screens;
        for chunk in frame.console.iter().filter(|chunk| chunk.stream != Stream::Notice) {
            if screens.iter().all(|(terminal, _)| *terminal != chunk.terminal) {
                screens.push((chunk.terminal, Screen::default()));
            }
            for (_, screen) in screens.iter_mut().filter(|(terminal, _)| *terminal == chunk.terminal) {
                screen.split(&chunk.text);
            }
        }
    }

    /// Whether an editor in an open terminal has text that it has not saved.
    pub(super) fn has_unsaved_text(&self) -> bool {
        self.run.screens.iter().any(|(terminal, screen)| {
            self.state.terminals.open.contains(terminal) && screen.document == Some(Document::Modified)
        })
    }

    /// The latest line or Ctrl-C at the visible terminal.
    pub(super) fn latest_at_terminal(&self) -> Option<&Logged> {
        self.session().log.iter().rfind(|logged| match logged.input {
            Input::Submit { terminal, .. } | Input::Interrupt { terminal } => terminal == self.state.terminals.active,
            _ => false,
        })
    }

    /// Opens another terminal, if there is room for one, and makes it visible.
    pub fn open_terminal(&mut self) {
        self.open_terminal_with(Self::give_as_learner);
    }

    pub(super) fn open_terminal_with(&mut self, give: fn(&mut Self, Input)) {
        let open = &self.state.terminals.open;
        if let Some(terminal) = (0..TERMINALS_MAX).map(TerminalId).find(|terminal| !open.contains(terminal)) {
            give(self, Input::OpenTerminal { terminal });
            self.turn_to_terminal(terminal);
        }
    }

    /// Closes a terminal and ends everything that runs in it. The last one cannot be closed.
    pub fn close_terminal(&mut self, terminal: TerminalId) {
        let open = &self.state.terminals.open;
        let Some(position) = open.iter().position(|other| *other == terminal).filter(|_| open.len() > 1) else {
            return;
        };
        self.give_as_learner(Input::CloseTerminal { terminal });

        let terminals = &mut self.state.terminals;
        terminals.prompts.retain(|prompt| prompt.terminal != terminal);
        terminals.open.remove(position);
        terminals.beside.take_if(|beside| *beside == terminal);
        if terminals.active == terminal {
            let neighbor = terminals.open[position.min(terminals.open.len() - 1)];
            self.select_terminal(neighbor);
        }
    }
}
