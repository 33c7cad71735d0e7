//! The rate limit of a client (`client-go/util/flowcontrol`).

use sim::{Micros, Time};

/// A rate with a burst, which client-go calls QPS and burst.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rate {
    /// The number of requests per second.
    pub per_second: u64,
    /// The number of requests that are allowed at once after a pause.
    pub burst: u64,
}

/// A token bucket, stored as the time at which it is full again.
#[derive(Clone, Debug)]
pub(super) struct Limiter {
    interval: u64,
    burst: u64,
    full_at: u64,
}

impl Limiter {
    pub(super) fn new(rate: Option<Rate>) -> Self {
        let (interval, burst) = rate.map_or((0, 1), |rate| (1_000_000 / rate.per_second.max(1), rate.burst.max(1)));
        Self { interval, burst, full_at: 0 }
    }

    /// Takes a token. Returns the time from which it can be used.
    pub(super) fn take(&mut self, now: Time) -> Time {
        self.full_at = self.full_at.max(now.0) + self.interval;
        let free = now + Micros(0);
        Time(self.full_at.saturating_sub(self.burst * self.interval)).max(free)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_beyond_the_burst_wait_for_the_rate_limit() {
        let mut limiter = Limiter::new(Some(Rate { per_second: 20, burst: 3 }));
        let at = Time(1_000_000);
        let waits: Vec<u64> = (0..5).map(|_| (limiter.take(at) - at).0).collect();
        assert_eq!(waits, [0, 0, 0, 50_000, 100_000]);
    }

    #[test]
    fn requests_without_a_rate_limit_never_wait() {
        let mut limiter = Limiter::new(None);
        assert!((0..100).all(|_| limiter.take(Time(7)) == Time(7)));
    }
}
