//! Slows down a container that keeps starting programs, as a load generator does. Such a loop waits for the network
//! more than it computes, so its CPU time does not bound the work of simulating it.

use calendar::micros::SECOND;

/// The starts in a second that count as a flood, and the seconds for which one may last.
const FLOOD_RATE: u64 = 100;
const FLOOD_SECONDS: u64 = 4;
/// The starts in a second after that.
const PACED_RATE: u64 = 20;

pub(super) const NOTICE: &str = "Kubarium slows a container down to 20 programs a second if it keeps starting more than \
    100: logs and counters show fewer requests, but the CPU usage of the container and of its server includes all.";

#[derive(Clone, Copy, Default)]
pub(super) struct Pace {
    /// When the current second began, and the starts in it.
    began: u64,
    starts: u64,
    flood_seconds: u64,
    /// The starts that are left out for each one that happens.
    pub repeats: u64,
    /// The earliest time of the next start.
    next_start: u64,
}

impl Pace {
    /// Counts the start of a program, and returns the microseconds that it has to wait. `is_coarse` means that the
    /// container is slowed down already because it computes.
    pub fn start(&mut self, now: u64, is_coarse: bool) -> u64 {
        if now >= self.began + SECOND {
            self.adjust(self.starts * SECOND / (now - self.began), is_coarse);
            self.began = now;
            self.starts = 0;
        }
        self.starts += 1;

        if self.repeats == 0 {
            return 0;
        }
        let start = self.next_start.max(now);
        self.next_start = start + SECOND / PACED_RATE;
        start - now
    }

    /// Begins or ends the slowdown, after a second with this many starts.
    fn adjust(&mut self, rate: u64, is_coarse: bool) {
        self.flood_seconds = if rate >= FLOOD_RATE && !is_coarse { self.flood_seconds + 1 } else { 0 };

        if self.repeats == 0 && self.flood_seconds >= FLOOD_SECONDS {
            self.repeats = (rate + PACED_RATE / 2) / PACED_RATE - 1;
        } else if rate < PACED_RATE * 3 / 4 {
            self.repeats = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Starts a program after each interval, for some seconds. Returns the number of starts.
    fn run(pace: &mut Pace, now: &mut u64, interval: u64, seconds: u64) -> u64 {
        let end = *now + seconds * SECOND;
        let mut starts = 0;
        while *now < end {
            *now += pace.start(*now, false) + interval;
            starts += 1;
        }
        starts
    }

    #[test]
    fn only_a_lasting_flood_is_slowed_down_and_only_while_it_lasts() {
        let pace = &mut Pace::default();
        let now = &mut 0;
        assert_eq!(run(pace, now, 20_000, 60), 3_000);
        assert_eq!(run(pace, now, 2_500, 4), 1_600);

        assert!((200..=202).contains(&run(pace, now, 2_500, 10)));
        assert_eq!(pace.repeats, 19);

        run(pace, now, 500_000, 3);
        assert_eq!(pace.repeats, 0);
    }
}
