//! Deviations from the run that a seed produces, to test code that must not depend on details of the simulation.

/// How far a world deviates from the one its seed produces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Drift {
    /// Changes every random number, unless it is 0.
    pub chance: u64,
    /// Factor on all durations: messages, disks, and the timers of components.
    pub pace: u64,
}

impl Default for Drift {
    /// The world of the seed, without deviation.
    fn default() -> Self {
        Self { chance: 0, pace: 1 }
    }
}
