//! Speeds the clock up while the page waits for the cluster on the reader's behalf.

use super::flow::Effect;
use protocol::{ClockControl, Frame};

/// In thousandths of real time. The gap between two frames has to stay far below the pauses that the prover tries.
const SPEED: u32 = 20_000;

/// It belongs to one world, because the next one begins at normal speed.
#[derive(Default)]
pub(super) struct FastForward {
    /// The speed to return to.
    usual_speed: Option<u32>,
    is_on: bool,
}

impl FastForward {
    /// Takes a frame. Returns the change of the speed, if it needs one.
    pub fn set(&mut self, frame: &Frame, is_wanted: bool) -> Option<Effect> {
        // A frame can be older than the latest change of the speed.
        if frame.speed != SPEED {
            self.usual_speed = Some(frame.speed);
        }
        if !is_wanted {
            return self.stop();
        }

        let was_on = std::mem::replace(&mut self.is_on, true);
        (!was_on).then_some(Effect::Clock(ClockControl::Speed(SPEED)))
    }

    pub fn stop(&mut self) -> Option<Effect> {
        let was_on = std::mem::take(&mut self.is_on);
        self.usual_speed.filter(|_| was_on).map(|speed| Effect::Clock(ClockControl::Speed(speed)))
    }
}
