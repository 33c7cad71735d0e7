//! Checkpoints shorten a replay. The worker stores its memory between two pumps, and a later driver continues from there
//! (`js/checkpoints.js`). This module decides when one is worth storing, and for which sessions it is valid.

use calendar::micros::SECOND;
use protocol::{Digest, Logged, SESSION_VERSION, Session};

/// What a replay may cost before a checkpoint is due, in microseconds of processor time.
const WORK_MAX: u64 = 400_000;
/// The estimated cost of replaying an input, and of a second in an idle cluster.
const INPUT_WORK: u64 = 10_000;
const SECOND_WORK: u64 = 500;
/// The shortest interval between two checkpoints, in microseconds of wall time.
const INTERVAL: u64 = 10 * SECOND;
/// A session with fewer inputs and less world time opens about as fast as a new cluster.
const SHORT: (usize, u64) = (10, 600_000_000);

/// The moment of a session at which a checkpoint was stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Checkpoint {
    pub inputs: usize,
    /// The world time in microseconds.
    pub now: u64,
    pub digest: Digest,
}

impl Checkpoint {
    /// Whether a session is long enough to have a checkpoint.
    pub fn may_exist(session: &Session) -> bool {
        is_long(session.log.len(), session.now)
    }

    /// Whether the session passes through this moment.
    pub fn fits(&self, session: &Session) -> bool {
        let next = session.log.get(self.inputs).map_or(session.now, |next| next.at);
        session.version == SESSION_VERSION && self.now <= next && session.digest_at(self.inputs) == Some(self.digest)
    }

    /// The name under which it is stored.
    pub fn label(&self) -> String {
        format!("{} {} {}", self.inputs, self.now, self.digest.0)
    }

    /// Reads a [`Checkpoint::label`].
    pub fn of_label(label: &str) -> Option<Self> {
        let mut numbers = label.split(' ').map(str::parse::<u64>);
        let mut next = || numbers.next()?.ok();
        Some(Self { inputs: usize::try_from(next()?).ok()?, now: next()?, digest: Digest(next()?) })
    }
}

fn is_long(inputs: usize, now: u64) -> bool {
    inputs >= SHORT.0 || now >= SHORT.1
}

/// How far a driver's session has come, and what replaying it from the last checkpoint would cost.
pub(crate) struct Progress {
    inputs: usize,
    digest: Digest,
    /// In microseconds of processor time, without the idle time of the cluster.
    work: u64,
    /// The world time of the last checkpoint, and the wall time since then.
    stored_at: u64,
    waited: u64,
}

impl Progress {
    pub fn of(session: &Session) -> Self {
        Self { inputs: session.log.len(), digest: session.digest(), work: 0, stored_at: 0, waited: INTERVAL }
    }

    pub fn inputs(&self) -> usize {
        self.inputs
    }

    pub fn digest(&self) -> Digest {
        self.digest
    }

    /// Continues after a replay of this session.
    pub fn replayed(&mut self, session: &Session) {
        *self = Self { work: self.work, stored_at: self.stored_at, ..Self::of(session) };
    }

    pub fn add(&mut self, logged: &Logged) {
        self.inputs += 1;
        self.digest = self.digest.with(logged);
        self.work += INPUT_WORK;
    }

    /// Lets wall time pass, in which the worker was busy or not.
    pub fn pass(&mut self, wall: u64, is_busy: bool) {
        self.waited = self.waited.saturating_add(wall);
        self.work = self.work.saturating_add(if is_busy { wall } else { 0 });
    }

    pub fn is_due(&self, now: u64) -> bool {
        let work = self.work + (now - self.stored_at) / 1_000_000 * SECOND_WORK;
        work >= WORK_MAX && self.waited >= INTERVAL && is_long(self.inputs, now)
    }

    pub fn checkpoint(&mut self, now: u64) -> Checkpoint {
        (self.work, self.stored_at, self.waited) = (0, now, 0);
        Checkpoint { inputs: self.inputs, now, digest: self.digest }
    }
}
