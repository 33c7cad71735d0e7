//! What you, or the page for you, have chosen of the panes.

use super::{Arrangement, Kind, Pane, Situation, Window};
use crate::route::Route;

/// What a wide window is arranged for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Purpose {
    #[default]
    Read,
    Practice,
    Teach,
    OnlyText,
}

impl Purpose {
    /// Its name in an address, and in the stored layouts.
    pub fn name(self) -> &'static str {
        match self {
            Self::Read | Self::OnlyText => "read",
            Self::Practice => "practice",
            Self::Teach => "teach",
        }
    }

    /// Any unknown name is the usual one.
    pub fn named(name: &str) -> Self {
        [Self::Practice, Self::Teach].into_iter().find(|purpose| purpose.name() == name).unwrap_or_default()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    pub purpose: Purpose,
    /// The pane of a narrow window.
    pub tab: Pane,
    /// Whether the console has joined a pane that is otherwise alone: a narrow window's text, or the cluster.
    pub has_console: bool,
    /// The page that has asked for a cluster, although it usually has none.
    pub working: Option<Route>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// Another page has opened.
    Navigated {
        /// Whether the address of a frame asks for a console.
        asks_for_console: bool,
    },
    /// You have followed a link, even to the page that is open.
    Visited,
    Purpose(Purpose),
    Tab(Pane),
    /// Whether a page that usually has no cluster needs one.
    Working(bool),
    /// The text of a narrow window gets the whole height again.
    StackClosed,
    /// A pane has to be visible.
    Needed(Pane),
    /// A command of the text has run.
    BlockRun,
}

impl Situation {
    /// Changes the choice as little as the event allows.
    pub fn handle(&mut self, event: Event) {
        match event {
            Event::Navigated { asks_for_console } => {
                self.choice.working.take_if(|page| *page != self.route);
                // In a narrow frame, the goal and the console stay together.
                self.choice.has_console = self.kind == Kind::Foreign || self.kind == Kind::Cluster && asks_for_console;
            }
            Event::Visited => {
                self.choice.tab = match self.kind {
                    Kind::Cluster => Pane::Cluster,
                    Kind::Console => Pane::Console,
                    _ => Pane::Notes,
                };
            }
            Event::Purpose(purpose) => self.choice.purpose = purpose,
            Event::Tab(pane) => self.choice.tab = pane,
            Event::Working(is_working) => self.choice.working = is_working.then(|| self.route.clone()),
            Event::StackClosed => self.choice.has_console = false,
            Event::Needed(pane) => self.reveal(pane),
            Event::BlockRun => self.reveal_result(),
        }
    }

    fn reveal(&mut self, pane: Pane) {
        if pane != Pane::Notes && self.at_rest() == Arrangement::Page {
            self.handle(Event::Working(true));
        }

        if self.is_narrow() {
            self.choice.tab = pane;
        } else if pane == Pane::Console && self.at_rest() == Arrangement::Cluster {
            self.choice.has_console = true;
        } else if !self.at_rest().shows(pane) {
            self.choice.purpose = Purpose::Read;
        }
    }

    fn reveal_result(&mut self) {
        let is_reading = self.is_narrow() && self.choice.tab == Pane::Notes && self.at_rest() != Arrangement::Page;
        // The task's card goes along to the console, so the text need not stay.
        let is_led = self.showing.has_task && !self.choice.has_console;

        if is_reading && self.has_output_in_text() {
            return;
        }
        if is_reading && !is_led && self.window == Window::Tall {
            self.choice.has_console = true;
        } else {
            self.reveal(Pane::Console);
        }
    }
}
