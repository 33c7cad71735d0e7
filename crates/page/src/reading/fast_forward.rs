//! Speeds the clock up while the page waits for the cluster on the reader's behalf.

use crate::cluster::Cluster;
use crate::store::Browser;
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
    pub fn set(&mut self, cluster: &mut Cluster<impl Browser>, frame: &Frame, is_wanted: bool) {
        // A frame can be older than the latest change of the speed.
        if frame.speed != SPEED {
            self.usual_speed = Some(frame.speed);
        }

        if !is_wanted {
            self.stop(cluster);
        } else if !std::mem::replace(&mut self.is_on, true) {
            cluster.control_clock(ClockControl::Speed(SPEED));
        }
    }

    pub fn stop(&mut self, cluster: &mut Cluster<impl Browser>) {
        if std::mem::take(&mut self.is_on)
            && let Some(speed) = self.usual_speed
        {
            cluster.control_clock(ClockControl::Speed(speed));
        }
    }
}
