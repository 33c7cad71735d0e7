//! The clock of an exam. It starts when the candidate can type, because a slow line or device must not cost time.
//!
//! An exam waits as long as no time is booked, so the stored format needs no field for this. Times are in milliseconds
//! since 1970.

use crate::store::kinds::exams::Exam;

/// How often the time of the open task is stored, in milliseconds.
const BOOKING_INTERVAL: u64 = 5_000;
/// How far the device's clock can run away from the monotonic one without having jumped, in milliseconds.
const DRIFT_MAX: u64 = 2_000;
/// How long a jump has to last before it counts, in milliseconds.
const JUMP_GRACE: u64 = 30_000;

/// The device's clock without its brief jumps, which would end an exam for good. A jump that lasts does count, because
/// the monotonic clock stops while a device sleeps.
#[derive(Debug, Default)]
pub(super) struct SteadyClock {
    /// The moment at which the monotonic clock was at zero.
    origin: Option<u64>,
    /// The monotonic time at which the current jump was noticed.
    jumped_at: Option<u64>,
}

impl SteadyClock {
    pub fn read(&mut self, now: u64, monotonic: u64) -> u64 {
        let expected = self.origin.map_or(now, |origin| origin.saturating_add(monotonic));
        if expected.abs_diff(now) > DRIFT_MAX && monotonic < *self.jumped_at.get_or_insert(monotonic) + JUMP_GRACE {
            return expected;
        }

        *self = Self { origin: now.checked_sub(monotonic), jumped_at: None };
        now
    }
}

impl Exam {
    /// Whether its clock has yet to start.
    pub fn is_waiting(&self) -> bool {
        self.booked_at == self.began_at
    }

    /// The time on its clock.
    pub(super) fn clock(&self, now: u64) -> u64 {
        if self.is_waiting() { self.began_at } else { now.max(self.booked_at) }
    }

    pub fn seconds_left(&self, now: u64) -> u64 {
        self.ends_at.saturating_sub(self.clock(now)).div_ceil(1_000)
    }

    /// The time that the candidate has spent at its tasks.
    pub fn seconds_spent(&self) -> u64 {
        self.sheets.iter().map(|sheet| sheet.spent).fold(0, u64::saturating_add) / 1_000
    }

    /// Starts the clock, ends the exam or books time, whichever is due. Only the tab that writes the task's session
    /// books, because two tabs that write at the same moment could undo a click.
    pub(super) fn keep_time(&mut self, now: u64, can_type: bool, is_writer: bool) {
        if self.is_waiting() {
            if can_type && now > self.began_at {
                self.ends_at = self.ends_at.saturating_add(now - self.began_at);
                self.booked_at = now;
            }
        } else if self.ends_at <= now {
            self.end(now);
        } else if is_writer && now.saturating_sub(self.booked_at) >= BOOKING_INTERVAL {
            self.book(now);
        }
    }
}
