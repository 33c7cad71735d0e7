//! When the clock of a scene runs, hurries and rests. All times are microseconds of world time.

use calendar::micros::SECOND;
use lesson::scene::Scene;
use lesson::spotlight::View;
use protocol::mechanisms::Mechanism;

/// How long a cluster runs on after its start or a change, at normal speed.
const AFTERMATH: u64 = 3 * SECOND;
/// For how long nothing has to happen before the clock hurries, at normal speed.
const DULL: u64 = 3 * SECOND / 2;
/// The number of skips that the scene's `within` takes if nothing happens.
const SKIPS: u64 = 8;
/// For how long the clock runs at half its speed when something goes wrong, in your time.
const SLOW_MOTION: u64 = 4 * SECOND;

/// What the clock does, from busiest to calmest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pace {
    Starting,
    /// It hurries over a time in which nothing happens.
    Skipping,
    Running,
    /// It waits for you, so that a result stays in view.
    AtRest,
    /// By you.
    Paused,
}

#[derive(Clone)]
pub(super) struct Clock {
    speed: u64,
    within: u64,
    /// A cluster that never settles, as in a crash loop, rests this long after a control.
    pub longest: u64,
    /// When the latest control took effect, and when the picture last changed.
    pub acted_at: u64,
    changed_at: u64,
    /// Until when it runs even if nothing changes.
    awake_until: u64,
    /// The time at which the current skip began.
    pub skipping_since: Option<u64>,
    slow_until: u64,
    /// Whether you have asked it to hurry since the latest control.
    pub is_hurried: bool,
}

impl Clock {
    pub fn new(scene: &Scene) -> Self {
        let (speed, within) = (scene.speed.into(), scene.within);
        // An axis needs room for all of that time.
        let has_axis = matches!(scene.spotlight.view, Some(View::Mechanism(Mechanism::Lives | Mechanism::Amounts)));

        Self {
            speed,
            within,
            longest: if has_axis { within + within / 5 } else { 2 * within },
            acted_at: 0,
            changed_at: 0,
            awake_until: 0,
            skipping_since: None,
            slow_until: 0,
            is_hurried: false,
        }
    }

    /// The world time that passes in a time of yours.
    pub fn scaled(&self, time: u64) -> u64 {
        time * self.speed / 1_000
    }

    pub fn open(&mut self, now: u64) {
        self.acted_at = now;
        self.changed_at = now;
        self.awake_until = now;
    }

    pub fn act(&mut self, now: u64) {
        self.acted_at = now;
        self.changed_at = now;
        self.awake_until = now + self.within;
    }

    pub fn change(&mut self, now: u64) {
        self.changed_at = now;
    }

    /// Gives you time to see a failure.
    pub fn slow_down(&mut self, now: u64) {
        self.slow_until = now + self.scaled(SLOW_MOTION) / 2;
        self.change(now);
    }

    pub fn is_slow(&self, now: u64) -> bool {
        now < self.slow_until && !self.is_hurried
    }

    /// Stops waiting for effects, because the one that counts is there.
    pub fn conclude(&mut self, now: u64) {
        self.awake_until = self.awake_until.min(now);
    }

    pub fn is_at_rest(&self, now: u64) -> bool {
        let settled_at = self.changed_at + self.scaled(AFTERMATH);
        now >= self.awake_until.max(settled_at.min(self.acted_at + self.longest))
    }

    /// By how much to hurry now, if at all. `is_busy` says that a command is running.
    pub fn skip(&self, now: u64, is_busy: bool) -> Option<u64> {
        // Slow motion is for watching timers.
        let is_dull = self.speed >= 1_000 && now >= self.changed_at.max(self.slow_until) + self.scaled(DULL);
        let stride = (self.within / SKIPS).max(3 * SECOND);
        let left = if is_busy { stride } else { self.awake_until.saturating_sub(now) };

        ((is_dull || self.is_hurried) && self.skipping_since.is_none() && left > SECOND).then_some(stride.min(left))
    }
}
