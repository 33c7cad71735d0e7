//! Queues scripts from notes: until the foreground program has ended and, in a new Kubernetes cluster, until its nodes
//! and pods are ready. In the first second, `kubectl get nodes` would report that there are none, which is correct but
//! teaches nothing.

use super::WorldLink;
use calendar::micros::SECOND;
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{Input, PromptState, Setup, TerminalId, ToWorld};

/// The most scripts in the queue; more can only be a mistake.
const LIMIT: usize = 200;

/// The world time in microseconds after which a cluster is no longer new. Nodes that are not ready are then no reason
/// to wait.
const NEW_UNTIL: u64 = 30 * SECOND;

impl WorldLink {
    /// Runs a script from a note: at once if the prompt is free, otherwise after the running program.
    pub fn run(self, script: String) {
        self.inner.update_value(|inner| {
            if inner.queue.len() < LIMIT {
                inner.queue.push_back(script);
            }
        });
        self.run_queued();
    }

    /// Runs the next script, if there is one and nothing blocks it.
    pub(super) fn run_queued(self) {
        let lacks = self.lacks();
        // If the shell has ended, the next line starts a new one.
        let takes = |state| matches!(state, PromptState::Ready | PromptState::Closed);
        let free = lacks.is_none()
            && self.prompt.with_untracked(|prompt| prompt.as_ref().is_some_and(|prompt| takes(prompt.state)));
        if free && let Some(script) = self.inner.try_update_value(|inner| inner.queue.pop_front()).flatten() {
            // The prompt counts as busy until the worker reports otherwise, so that two scripts never run at the same
            // time.
            self.prompt.update(|prompt| {
                if let Some(prompt) = prompt {
                    prompt.state = PromptState::Running;
                }
            });
            self.submit(script);
        }
        self.count_queued(lacks);
    }

    /// Ctrl-C: interrupts the running program, and clears the queue.
    pub fn interrupt(self) {
        self.inner.update_value(|inner| inner.queue.clear());
        self.count_queued(None);
        self.send(&ToWorld::Input(Input::Interrupt { terminal: self.terminal() }));
        self.watch_interrupt();
    }

    /// Whether a line for a terminal has been sent, but has not taken effect yet.
    pub fn is_submitting(self, to: TerminalId) -> bool {
        let is_line = |input: &Input| matches!(input, Input::Submit { terminal, .. } if *terminal == to);
        self.inner.with_value(|inner| inner.sent.iter().any(is_line))
    }

    /// Clears the queue for a new world.
    pub(super) fn forget_queued(self) {
        self.inner.update_value(|inner| {
            inner.queue.clear();
            inner.is_settled = false;
        });
        self.count_queued(None);
    }

    fn count_queued(self, lacks: Option<String>) {
        let count = self.inner.with_value(|inner| inner.queue.len());
        if self.queued.get_untracked() != count {
            self.queued.set(count);
        }
        let words = match lacks {
            Some(lacks) if count > 0 => format!("Runs once the cluster is ready: {lacks}."),
            _ => String::new(),
        };
        if self.waits.with_untracked(|waits| *waits != words) {
            self.waits.set(words);
        }
    }

    /// Describes what is still missing in a starting cluster; `None` once everything was ready. Bare nodes wait for the
    /// learner.
    pub fn lacks(self) -> Option<String> {
        let is_settled = self.inner.with_value(|inner| inner.is_settled);
        if is_settled || !self.has_kubernetes() || matches!(self.setup(), Setup::BareNodes(_)) {
            return None;
        }
        let lacks = self.kubernetes.with_untracked(super::Known::lacks);
        let lacks = lacks.filter(|_| self.clock.get_untracked().now <= NEW_UNTIL);
        if lacks.is_none() {
            self.inner.update_value(|inner| inner.is_settled = true);
        }
        lacks
    }
}
