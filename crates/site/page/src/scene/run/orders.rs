//! Carries out the controls of a scene.

use super::{Order, Phase, Question, Run, TERMINAL, Typed};
use crate::console::line::Line;
use crate::scene::LineKind;
use calendar::micros::SECOND;
use lesson::scene::{Act, ControlKind, Traffic};
use lesson::step::press_targets;
use protocol::{Fault, Input, ToWorld};

/// How long a command may take beyond the scene's `within`.
const COMMAND_TIMEOUT: u64 = 60 * SECOND;
/// Traffic ends by itself after a few minutes, so it is ordered again after this time.
const RENEWAL: u64 = 120 * SECOND;
/// How long a line of yours holds up a control.
const GRACE: u64 = 5 * SECOND;

impl Run {
    pub(super) fn give(&mut self, input: Input) {
        self.outbox.push(ToWorld::Input(input));
    }

    pub(super) fn keep_traffic(&mut self) {
        if let Some(Traffic { namespace, service, rate }) = self.traffic.clone().filter(|_| self.now >= self.renew_at) {
            self.renew_at = self.now + RENEWAL;
            self.give(match rate {
                0 => Input::Traffic { namespace, service, is_on: false },
                _ => Input::TrafficRate { namespace, service, rate },
            });
        }
    }

    /// Carries out the waiting acts, up to the next script.
    pub(super) fn perform(&mut self) {
        let is_yours = self.typed.as_ref().is_some_and(|typed| typed.order.0.is_none());
        let is_in_the_way = is_yours && self.queue.iter().any(|(control, _)| control.is_some());
        let timeout = if is_in_the_way { GRACE } else { self.scene.within + COMMAND_TIMEOUT };
        if let Some(typed) = self.typed.as_mut().filter(|typed| self.now > typed.at + timeout) {
            typed.at = self.now;
            self.has_hung = true;
            self.give(Input::Interrupt { terminal: TERMINAL });
            self.transcript.push(LineKind::Notice, "It was still running, so the figure stopped it.".to_owned());
        }

        while self.typed.is_none()
            && let Some(order) = self.queue.pop_front()
        {
            self.begin(order);
        }
    }

    /// Whether a line of yours is still running, so that the next one is its input.
    pub(in crate::scene) fn takes_input(&self) -> bool {
        let is_yours = self.typed.as_ref().is_some_and(|typed| typed.order.0.is_none());
        is_yours && self.phase == Phase::Ready && self.queue.is_empty()
    }

    pub(in crate::scene) fn give_line(&mut self, text: &str) {
        self.transcript.add_act(&Act::Run(text.to_owned()));
        self.give(Input::Submit { terminal: TERMINAL, text: text.to_owned() });
        if let Some(typed) = &mut self.typed {
            typed.at = self.now;
            typed.ended_before = self.ended;
        }
    }

    /// Ctrl-C. It also drops the lines of yours that wait.
    pub(in crate::scene) fn interrupt(&mut self) {
        self.queue.retain(|(control, act)| control.is_some() || !matches!(act, Act::Run(_)));
        if self.typed.is_some() && self.phase == Phase::Ready {
            self.has_hung = true;
            self.give(Input::Interrupt { terminal: TERMINAL });
        }
    }

    pub(in crate::scene) fn complete(&mut self, id: u64, line: Line) {
        if self.phase == Phase::Ready {
            let cursor = u32::try_from(line.cursor).unwrap_or(u32::MAX);
            self.outbox.push(ToWorld::Complete { id, terminal: TERMINAL, line: line.text, cursor });
        }
    }

    /// Ends whatever has the figure's only terminal, and says why.
    pub(super) fn reopen_terminal(&mut self, reason: &str) {
        self.give(Input::CloseTerminal { terminal: TERMINAL });
        self.give(Input::OpenTerminal { terminal: TERMINAL });
        (self.ended, self.is_nested) = (0, false);
        self.transcript.push(LineKind::Notice, reason.to_owned());
    }

    fn begin(&mut self, (control, act): Order) {
        if self.is_nested && control.is_some() && matches!(act, Act::Run(_)) {
            self.reopen_terminal("The figure has closed your shell, to run its command at the first prompt.");
        }
        if let Some(button) = control.filter(|index| self.scene.controls[*index].kind == ControlKind::Button) {
            self.pressed = Some((button, self.now));
            self.requests.clear();
        }
        if self.clock.skipping_since.is_some() {
            self.send_speed();
        }

        self.transcript.add_act(&act);
        self.acted.push(self.now);
        self.clock.act(self.now);
        self.clock.is_hurried = false;
        self.has_hung = false;
        self.verdict = None;
        self.meets_goal = false;
        self.past.failed_at = None;
        // An answer about the cluster before this act must not count for the goal.
        self.asked.1.take_if(|question| *question == Question::Goal);

        match &act {
            Act::Run(text) => {
                self.give(Input::Submit { terminal: TERMINAL, text: text.clone() });
                let (ended_before, after_command) = (self.ended, self.last_command);
                let order = (control, act);
                self.typed = Some(Typed { order, at: self.now, ended_before, after_command, is_logged: false });
            }
            Act::Press { component, fault } => {
                for component in press_targets(component, *fault, &self.cluster.members) {
                    self.give(Input::Fault { component, fault: *fault });
                }
            }
            Act::Link { one, other, is_cut } => {
                let ends = [one, other].map(|end| press_targets(end, Fault::Kill, &self.cluster.members));
                for (one, other) in ends[0].iter().flat_map(|one| ends[1].iter().map(move |other| (one, other))) {
                    if one != other {
                        self.give(Input::Link { one: one.clone(), other: other.clone(), is_cut: *is_cut });
                    }
                }
            }
            Act::Traffic(traffic) => {
                self.traffic = Some(traffic.clone());
                self.renew_at = 0;
                self.keep_traffic();
            }
        }
    }
}
