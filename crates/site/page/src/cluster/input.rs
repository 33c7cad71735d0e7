//! What the learner gives to the world: inputs, controls of its clock, and checks.
//!
//! An input takes one way to the worker, and each step on it decides one thing:
//!
//! 1. [`Cluster::queue_or_admit`]: whether a typed line has to wait.
//! 2. [`Cluster::admit`]: whether the input is meant for the open cluster.
//! 3. [`Cluster::give_as_learner`]: what it means for the clock, a story and Follow. A story's own inputs skip this step.
//! 4. [`Cluster::send_or_hold`]: whether this tab and its worker can take it yet.

use super::Cluster;
use super::handover::{Held, is_automatic};
use crate::store::Browser;
use protocol::timeline::{NAMESPACE, SERVICE};
use protocol::{ClockControl, Input, TerminalId, ToWorld};

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum ClockMode {
    #[default]
    Playing,
    Paused,
    /// Paused by a story, which gives its own commands meanwhile.
    Held,
    /// Paused by someone who goes from message to message, and would miss those of a command.
    Stepping,
}

impl<B: Browser> Cluster<'_, B> {
    /// The input that enters one or several lines at the visible terminal.
    pub fn line(&self, text: String) -> Input {
        Input::Submit { terminal: self.state.terminals.active, text }
    }

    /// Gives any input. Text and files only reach the cluster that the page is about.
    pub fn admit(&mut self, input: Input) {
        if self.has_prompt() || !matches!(input, Input::Submit { .. } | Input::Keys { .. } | Input::Files(_)) {
            self.give_as_learner(input);
        }
    }

    /// Starts or ends the visitors that a page has by itself. Nobody has pressed anything, so Follow and the clock stay
    /// as they are.
    pub fn set_visitors(&mut self, is_on: bool) {
        self.send_or_hold(Input::Traffic { namespace: NAMESPACE.into(), service: SERVICE.into(), is_on });
    }

    /// Gives an input as your own: it makes room in the clock and in a story, and Follow waits for its command.
    pub(super) fn give_as_learner(&mut self, input: Input) {
        self.make_room_for(&input);
        self.join_story(&input);
        if matches!(input, Input::Submit { .. } | Input::Interrupt { .. } | Input::EndOfInput { .. })
            && !self.holds_lines
        {
            self.state.awaited_input = Some(self.state.awaited_input.map_or(0, |count| count + 1));
        }
        self.send_or_hold(input);
    }

    /// Sends an input as soon as this tab is the writer of the session. The copy of a story needs no writer.
    pub(super) fn send_or_hold(&mut self, input: Input) {
        if !is_automatic(&input) && !self.keeper.may_write() && !self.is_watching() {
            self.hold(Held::Input(input));
        } else if self.send(ToWorld::Input(input.clone())) {
            self.run.unconfirmed.push_back(input);
        } else if matches!(input, Input::Fault { .. } | Input::Link { .. }) && self.is_catching_up() {
            // The diagram takes presses before its worker has the session.
            self.held.push(Held::Input(input));
        }
    }

    /// Ctrl-C: interrupts the running program, and discards what waits for it.
    pub fn interrupt(&mut self) {
        self.queue.retain(super::queue::Queued::outlasts_interrupt);
        self.give_as_learner(Input::Interrupt { terminal: self.state.terminals.active });
        self.watch_interrupt();
    }

    /// Whether a line for a terminal has been sent, but has not taken effect yet.
    pub fn is_submitting(&self, to: TerminalId) -> bool {
        self.run.unconfirmed.iter().any(|input| matches!(input, Input::Submit { terminal, .. } if *terminal == to))
    }

    pub fn control_clock(&mut self, control: ClockControl) {
        self.run.clock = match (control, self.run.clock) {
            (ClockControl::Play, _) => ClockMode::Playing,
            (ClockControl::Step | ClockControl::Catch, _) => ClockMode::Stepping,
            (ClockControl::Pause, ClockMode::Playing) => ClockMode::Paused,
            (ClockControl::Pause | ClockControl::Speed(_), unchanged) => unchanged,
        };
        self.send(ToWorld::Clock(control));
    }

    /// Runs the check of a goal in a copy of the world. Verdicts of earlier checks no longer count.
    pub fn check(&mut self, script: String) {
        self.latest_check += 1;
        self.send(ToWorld::Check { id: self.latest_check, script });
    }
}
