//! What an input does to the page: to Follow, to a paused clock, and to a look at the past.
//!
//! Every button and every key ends up here, so no view has to remember these rules.

use super::input::ClockMode;
use super::{Cluster, Effect};
use crate::store::Browser;
use protocol::timeline::TimelineRequest;
use protocol::{ClockControl, Fault, Input, ToWorld};

/// What an input needs of the page, so that you see its result. It also ends a look at the past, as the world does
/// ([`ToWorld::ends_look`]).
struct Needs {
    /// Follow draws an earlier command, and would hide the result.
    ends_follow: bool,
    clock: ClockNeed,
}

/// What an input does to a paused clock.
enum ClockNeed {
    Nothing,
    /// It would seem to hang while time stands still.
    Running,
    /// You are working on single messages, so later commands leave the clock paused.
    Stepping,
}

impl Needs {
    fn of(input: &Input) -> Self {
        const NONE: Needs = Needs { ends_follow: false, clock: ClockNeed::Nothing };
        const PICTURE: Needs = Needs { ends_follow: true, clock: ClockNeed::Nothing };
        const PICTURE_AND_TIME: Needs = Needs { ends_follow: true, clock: ClockNeed::Running };

        match input {
            Input::Submit { text, .. } => Self { ends_follow: !text.trim().is_empty(), clock: ClockNeed::Running },
            Input::Traffic { .. } | Input::TrafficRate { .. } => PICTURE_AND_TIME,

            // You can pause, break something, and then go through the consequences message by message.
            Input::Link { is_cut: true, .. } => PICTURE,
            Input::Link { is_cut: false, .. } => PICTURE_AND_TIME,
            Input::Fault { fault, .. } => match fault {
                Fault::Restart | Fault::Resume | Fault::Reconnect | Fault::NormalDisk | Fault::StartClock => {
                    PICTURE_AND_TIME
                }
                Fault::Kill
                | Fault::Stop
                | Fault::Pause
                | Fault::CutOff
                | Fault::CutIncoming
                | Fault::CutOutgoing
                | Fault::SlowDisk
                | Fault::StopClock => PICTURE,
            },
            Input::Drop { .. } | Input::Delay { .. } => Self { ends_follow: false, clock: ClockNeed::Stepping },

            Input::Interrupt { .. }
            | Input::EndOfInput { .. }
            | Input::Keys { .. }
            | Input::OpenTerminal { .. }
            | Input::CloseTerminal { .. }
            | Input::Resize { .. }
            | Input::Files(_)
            | Input::Fetched { .. }
            | Input::Outside(_)
            | Input::Disks(_) => NONE,
        }
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// Takes any message that a view has for the world.
    pub fn request(&mut self, message: ToWorld) {
        match message {
            ToWorld::Input(input) => self.admit(input),
            ToWorld::Clock(control) => self.control_clock(control),
            // Follow has its own moment, and would hide the one that you ask for.
            ToWorld::Timeline(TimelineRequest::LookAt(_) | TimelineRequest::Skip(_)) => {
                self.emit(Effect::EndFollow);
                self.send(message);
            }
            _ => _ = self.send(message),
        }
    }

    /// Makes the views show an earlier world time, or with `None` the present.
    pub fn look_at(&mut self, at: Option<u64>) {
        self.emit(Effect::EndFollow);
        if self.state.looked_at != at {
            self.send(ToWorld::Timeline(TimelineRequest::LookAt(at)));
        }
    }

    /// Prepares the page for an input, which may still have to wait for a prompt or for another tab.
    pub(super) fn make_room_for(&mut self, input: &Input) {
        let needs = Needs::of(input);
        if needs.ends_follow {
            self.look_at(None);
        }

        let is_paused = matches!(self.run.clock, ClockMode::Paused | ClockMode::Held);
        match needs.clock {
            ClockNeed::Running if is_paused => self.control_clock(ClockControl::Play),
            ClockNeed::Stepping if is_paused => self.run.clock = ClockMode::Stepping,
            ClockNeed::Running | ClockNeed::Stepping | ClockNeed::Nothing => {}
        }
    }

    /// Notes what a message that goes to the world does to its clock and to a look at the past.
    pub(super) fn note_sent(&mut self, message: &ToWorld) {
        match message {
            ToWorld::Timeline(TimelineRequest::LookAt(at)) => self.state.looked_at = *at,
            ToWorld::Timeline(TimelineRequest::Hold | TimelineRequest::HoldAtNextCopy) => {
                self.run.clock = ClockMode::Held;
            }
            _ if message.ends_look() => self.state.looked_at = None,
            _ => {}
        }
    }
}
