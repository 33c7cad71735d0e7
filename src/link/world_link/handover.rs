//! A session has one writer among the tabs. Any other tab takes over before it changes the session, and first catches up
//! with what the writer has stored.

use super::keeper::Role;
use super::{Inner, Phase, WorldLink};
use crate::link::store::locks::Claim;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{Input, LabSetup, ToWorld};

/// A change that waits until this tab is the writer.
pub enum Held {
    Input(Input),
    GoBack { input: usize, at: u64 },
    StartOver(LabSetup),
}

/// Whether a page may give an input by itself. Such an input is no reason to take a session over.
pub fn is_automatic(input: &Input) -> bool {
    matches!(input, Input::Resize { .. } | Input::Traffic { .. } | Input::TrafficRate { .. })
}

impl WorldLink {
    pub(super) fn set_role(self, role: Role) {
        self.inner.update_value(|inner| inner.keeper.role = role);
        let is_elsewhere = role == Role::Watcher;
        if !matches!(role, Role::Claiming(_)) && self.is_elsewhere.get_untracked() != is_elsewhere {
            self.is_elsewhere.set(is_elsewhere);
        }
    }

    /// Stops writing the session with this id.
    pub(super) fn stand_back(self, id: &str) {
        if self.inner.with_value(|inner| inner.keeper.entry.id == id && inner.keeper.role == Role::Writer) {
            self.inner.with_value(Inner::post);
            self.set_role(Role::Watcher);
        }
    }

    /// Makes this tab the writer, and continues with the session as it is stored.
    pub fn take_over(self) {
        self.inner.with_value(Inner::post);
        self.set_role(Role::Claiming(Claim::TakeOver));
        self.store_soon();
    }

    /// The same, if the writer has closed or has turned to another session.
    pub(super) fn take_over_if_free(self) {
        if self.inner.with_value(|inner| inner.keeper.role == Role::Watcher) {
            self.set_role(Role::Claiming(Claim::IfFree));
            self.store_soon();
        }
    }

    /// Takes over, and waits until the world is ready or has failed.
    pub async fn taken_over(self) {
        self.take_over();
        while self.inner.with_value(|inner| matches!(inner.keeper.role, Role::Claiming(_))) || self.is_starting() {
            TimeoutFuture::new(20).await;
        }
    }

    fn is_starting(self) -> bool {
        self.phase.with_untracked(|phase| !matches!(phase, Phase::Ready | Phase::Failed { .. }))
    }

    /// Whether a change has to wait for the session. If so, it is made later.
    pub(super) fn hold(self, change: &dyn Fn() -> Held) -> bool {
        let has_to_wait = self.inner.with_value(|inner| !inner.keeper.may_write());
        if has_to_wait {
            self.inner.update_value(|inner| inner.held.push(change()));
            self.take_over();
        }
        has_to_wait
    }

    /// Replays the session that another tab has changed.
    pub(super) fn replay_taken(self) {
        // Keys, messages and moments have meant something on a screen that was outdated.
        let still_applies =
            |held: &Held| matches!(held, Held::Input(Input::Submit { .. } | Input::Fault { .. }) | Held::StartOver(_));
        self.inner.update_value(|inner| inner.held.retain(still_applies));
        self.begin_changed();
    }

    /// Makes the changes that have waited, once the world can take them.
    pub(super) fn release_held(self) {
        if self.is_starting() {
            return;
        }
        for held in self.inner.try_update_value(|inner| std::mem::take(&mut inner.held)).unwrap_or_default() {
            match held {
                Held::Input(input) => self.send(&ToWorld::Input(input)),
                Held::GoBack { input, at } => self.go_back(input, at),
                Held::StartOver(lab) => self.start_over(lab),
            }
        }
    }
}
