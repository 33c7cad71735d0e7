//! A replay in small steps, for a program that shows each input with its output, and names the one before a panic.

use super::Driver;
use protocol::ConsoleChunk;
use world::World;

/// How often a step lets the world continue, so that output appears while a long command runs.
const TURNS: u32 = 1_000;

impl Driver {
    /// Continues the replay a little. A step applies at most one input, before time passes. Returns whether the log is
    /// replayed, after which the next pump makes the driver ready.
    pub fn step_replay(&mut self) -> bool {
        let Some(replay) = &mut self.replay else { return true };
        let mut turns = 0..TURNS;
        let mut start = Some(self.world.now());

        let mut is_at_start = |world: &World, _| start.take() == Some(world.now());
        replay.advance(&mut self.world, &mut || turns.next().is_some(), &mut is_at_start)
    }

    /// The number of inputs that the replay has not begun to apply. It is also right after a step has panicked.
    pub fn inputs_left(&self) -> usize {
        self.replay.as_ref().map_or(0, |replay| replay.inputs_left())
    }

    /// Takes the output of the steps so far, which the first frame then does not have.
    pub fn take_replayed_output(&mut self) -> Vec<ConsoleChunk> {
        self.replay.as_mut().map_or_else(Vec::new, |replay| replay.take_output(&mut self.world))
    }
}
