//! Queues scripts from notes: until the foreground program has ended and, in a new Kubernetes cluster, until its nodes
//! and pods are ready. In the first second, `kubectl get nodes` would report that there are none, which is correct but
//! teaches nothing.

use super::{Cluster, wording};
use crate::store::Browser;
use calendar::micros::SECOND;
use protocol::{Input, PromptState};

/// The most scripts in the queue; more can only be a mistake.
const LIMIT: usize = 200;

/// The world time in microseconds after which a cluster is no longer new. Nodes that are not ready are then no reason
/// to wait.
const NEW_UNTIL: u64 = 30 * SECOND;

impl<B: Browser> Cluster<'_, B> {
    /// Runs a script from the page: at once if the prompt is free, otherwise after the running program.
    pub fn run(&mut self, script: String) {
        if self.has_prompt() {
            self.enqueue(script);
        }
    }

    /// Like [`Self::run`], whichever page is shown. With it, a page that the learner leaves undoes what it has done.
    pub fn enqueue(&mut self, script: String) {
        if self.queue.len() < LIMIT {
            self.queue.push_back(script);
        }
        self.resume_clock();
        self.run_queued();
    }

    /// The number of scripts that wait.
    pub fn queued(&self) -> usize {
        self.queue.len()
    }

    /// A sentence about what they wait for besides the prompt.
    pub fn waits_for(&self) -> Option<String> {
        self.queue.front()?;
        self.lacks().as_deref().map(wording::waits_for)
    }

    /// Describes what is still missing in a starting cluster; `None` once everything was ready.
    pub fn lacks(&self) -> Option<String> {
        self.run.starting.as_ref().filter(|_| self.run.now <= NEW_UNTIL)?.lacks()
    }

    /// Runs the next script, if there is one and nothing blocks it.
    pub(super) fn run_queued(&mut self) {
        if self.lacks().is_some() {
            return;
        }
        self.run.starting = None;

        let terminal = self.state.terminals.active;
        if self.is_submitting(terminal) {
            return;
        }

        // If the shell has ended, the next line starts a new one.
        if let Some(prompt) = &mut self.state.terminals.prompt
            && matches!(prompt.state, PromptState::Ready | PromptState::Closed)
            && let Some(text) = self.queue.pop_front()
        {
            // The prompt counts as busy until the worker reports otherwise, so that two scripts never run at once.
            prompt.state = PromptState::Running;
            self.give(Input::Submit { terminal, text });
        }
    }
}
