//! A session has one writer among the tabs. Any other tab takes over before it changes the session, and first catches up
//! with what the writer has stored.

use super::keeper::Role;
use super::{Claim, Cluster, Deed, Phase};
use crate::store::{Browser, Draft};
use protocol::{Input, LabSetup, TerminalId};

/// A change that waits until this tab is the writer.
pub enum Held {
    Input(Input),
    /// An input with which the page does a step for the reader.
    Move(Input),
    GoBack {
        input: usize,
        at: u64,
    },
    TakeBack(Deed),
    StartOver(LabSetup),
    RestartSteps(LabSetup),
    BringBack(Box<Draft>),
}

impl Held {
    /// Keys, messages and moments have only meant something on the screen as it was, and another tab may have done
    /// the step of a move.
    pub fn outlasts_replay(&self) -> bool {
        match self {
            Self::Input(input) => matches!(input, Input::Submit { .. } | Input::Fault { .. } | Input::Files(_)),
            Self::Move(_) | Self::GoBack { .. } | Self::TakeBack(_) => false,
            Self::StartOver(_) | Self::RestartSteps(_) | Self::BringBack(_) => true,
        }
    }
}

/// Whether a page may give an input by itself. Such an input is no reason to take a session over.
pub fn is_automatic(input: &Input) -> bool {
    matches!(input, Input::Resize { .. } | Input::Traffic { .. } | Input::TrafficRate { .. })
}

impl<B: Browser> Cluster<'_, B> {
    /// Makes this tab the writer, and continues with the session as it is stored.
    pub fn take_over(&mut self) {
        self.post();
        self.keeper.role = Role::Claiming(Claim::TakeOver);
        self.store_soon();
    }

    /// The same, if the writer has closed or has turned to another session.
    pub fn take_over_if_free(&mut self) {
        if self.keeper.role == Role::Watcher {
            self.keeper.role = Role::Claiming(Claim::IfFree);
            self.store_soon();
        }
    }

    /// Whether the tab waits for the lock, or its world is neither ready nor has failed.
    pub fn is_catching_up(&self) -> bool {
        matches!(self.keeper.role, Role::Claiming(_))
            || !matches!(self.state.phase, Phase::Ready | Phase::Failed { .. })
    }

    pub(super) fn set_role(&mut self, role: Role) {
        self.keeper.role = role;
        self.state.is_elsewhere = role == Role::Watcher;
    }

    /// Stops writing the session with this id.
    pub(super) fn stand_back(&mut self, id: &str) {
        if self.entry().id == id && self.keeper.role == Role::Writer {
            self.post();
            self.set_role(Role::Watcher);
        }
    }

    /// Takes over, and makes a change afterward.
    pub(super) fn hold(&mut self, change: Held) {
        self.held.push(change);
        self.take_over();
    }

    /// Replays the session that another tab has changed.
    pub(super) fn replay_taken(&mut self) {
        self.held.retain(Held::outlasts_replay);

        // A line may be for a terminal that only the copy of a story had.
        let log = &self.keeper.record.session().log;
        for held in &mut self.held {
            if let Held::Input(Input::Submit { terminal, .. }) = held
                && !log.iter().any(|logged| logged.input == Input::OpenTerminal { terminal: *terminal })
            {
                *terminal = TerminalId(0);
            }
        }

        let queue = std::mem::take(&mut self.queue);
        self.restart();
        self.queue = queue;
    }

    /// Makes the changes that have waited, as long as the world can take them.
    pub(super) fn release_held(&mut self) {
        for held in std::mem::take(&mut self.held) {
            match held {
                _ if self.is_catching_up() => self.held.push(held),
                Held::Input(input) => self.give_as_learner(input),
                Held::Move(input) => self.make_move(input),
                Held::GoBack { input, at } => self.go_back(input, at),
                Held::TakeBack(deed) => self.take_back(&deed),
                Held::StartOver(lab) => self.start_over(lab),
                Held::RestartSteps(setup) => self.restart_steps(setup),
                Held::BringBack(attempt) => self.bring_back(attempt),
            }
        }
    }
}
