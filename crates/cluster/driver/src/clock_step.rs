//! Steps of the clock: runs the world until a message is visible on the diagram.

use calendar::micros::SECOND;

use protocol::raft::Spread;
use reports::members::raft;
use reports::messages::wire;
use world::World;

/// The longest step, in microseconds.
const STEP_LIMIT: u64 = 10_000_000;
/// How long to wait for a message other than a heartbeat: longer than any election timeout.
const CATCH_LIMIT: u64 = 2_500_000;
/// How long to wait for any message after that.
const HEARTBEAT_LIMIT: u64 = SECOND;

/// A step to the next message. Its result does not depend on where it is interrupted.
pub(crate) struct ClockStep {
    /// The last record of the trace when it began.
    before: u64,
    aim: Aim,
    /// When to give up.
    limit: u64,
    /// The time up to which it is currently running.
    next: Option<u64>,
}

enum Aim {
    /// A message between components has arrived, and one was sent: a frame only reports those.
    Arrival,
    /// A message between members is in flight. Heartbeats count only with `heartbeats`.
    Caught { heartbeats: bool },
    /// The newest log entry has spread beyond this.
    Copy(Spread),
}

impl ClockStep {
    /// Runs until a message between components has arrived, and there is a new one to show.
    pub fn to_arrival(world: &World) -> Self {
        Self::to(world, Aim::Arrival, STEP_LIMIT)
    }

    /// Runs until a message other than a heartbeat is in flight between members. If there is none for a while, a
    /// heartbeat counts, too.
    pub fn to_message(world: &World) -> Self {
        Self::to(world, Aim::Caught { heartbeats: false }, CATCH_LIMIT)
    }

    /// Runs until an entry is appended to a log, or the newest one reaches another disk or is committed.
    pub fn to_copy(world: &World) -> Self {
        Self::to(world, Aim::Copy(raft::spread(world.cluster())), CATCH_LIMIT)
    }

    fn to(world: &World, aim: Aim, limit: u64) -> Self {
        Self { before: wire::last(world.cluster()), aim, limit: world.now() + limit, next: None }
    }

    /// Continues as long as `in_time` returns true. Returns whether the step is finished.
    pub fn advance(&mut self, world: &mut World, in_time: &mut dyn FnMut() -> bool) -> bool {
        loop {
            if world.now() >= self.limit {
                let Aim::Caught { heartbeats: false } = self.aim else { return true };
                (self.aim, self.limit) = (Aim::Caught { heartbeats: true }, world.now() + HEARTBEAT_LIMIT);
            }
            let limit = self.limit;
            let next = *self.next.get_or_insert_with(|| {
                let event = world.next_event().unwrap_or(limit);
                event.clamp(world.now(), limit)
            });
            if !world.advance(next, in_time) {
                return false;
            }
            self.next = None;
            let reached = match &self.aim {
                Aim::Arrival => {
                    wire::arrived_since(world.cluster(), self.before) && wire::sent_since(world.cluster(), self.before)
                }
                Aim::Caught { heartbeats } => raft::is_caught(world.cluster(), self.before, *heartbeats),
                Aim::Copy(before) => raft::spread(world.cluster()) != *before,
            };
            if reached {
                return true;
            }
        }
    }
}
