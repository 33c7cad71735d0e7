//! The time of day and durations, as objects and flags contain them.

use calendar::{duration, rfc3339};
use sim::{Micros, Time};

/// Converts simulated time to the time of day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clock {
    /// The Unix time in seconds at which the simulation starts.
    pub epoch: u64,
}

impl Clock {
    /// The Unix time in seconds.
    pub fn seconds(self, now: Time) -> i64 {
        i64::try_from(self.epoch + now.0 / 1_000_000).unwrap_or(i64::MAX)
    }

    /// Formats a time as in most fields: `2026-01-01T00:00:05Z`.
    pub fn stamp(self, now: Time) -> String {
        rfc3339::seconds(self.seconds(now))
    }

    /// Formats a time as in leases and new events: `2026-01-01T00:00:05.000250Z`.
    pub fn micros(self, now: Time) -> String {
        rfc3339::micros(i64::try_from(self.epoch * 1_000_000 + now.0).unwrap_or(i64::MAX))
    }

    /// Parses a timestamp. Times before the start of the simulation are the start.
    pub fn time_of(self, stamp: &str) -> Option<Time> {
        let micros = u64::try_from(rfc3339::parse_micros(stamp)?).unwrap_or(0);
        Some(Time(micros.saturating_sub(self.epoch * 1_000_000)))
    }
}

/// Parses a duration such as `5m0s`, if it is not negative.
pub fn parse_duration(text: &str) -> Option<Micros> {
    let nanos = u64::try_from(duration::parse(text).ok()?).ok()?;
    Some(Micros((nanos / 1_000).min(1 << 50)))
}

/// Formats a duration with millisecond precision: `600ms`, `1.2s`, `2m40s`.
pub fn format_duration(span: Micros) -> String {
    duration::format(i64::try_from(span.as_millis() * 1_000_000).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::{Clock, format_duration, parse_duration};
    use sim::{Micros, Time};

    #[test]
    fn durations_have_millisecond_precision_and_are_not_negative() {
        let read = ["1h1m", "1.5ms", "0s", "20", "-1s"].map(parse_duration);
        assert_eq!(read, [Some(3_660_000_000), Some(1_500), Some(0), None, None].map(|span| span.map(Micros)));
        let written = [600, 1_200, 160_000].map(|millis| format_duration(Micros::millis(millis) + Micros(42)));
        assert_eq!(written, ["600ms", "1.2s", "2m40s"]);
    }

    #[test]
    fn timestamps_can_be_written_and_parsed_again() {
        let clock = Clock { epoch: 1_767_225_600 };
        assert_eq!(clock.stamp(Time(5_000_042)), "2026-01-01T00:00:05Z");
        assert_eq!(clock.micros(Time(5_000_042)), "2026-01-01T00:00:05.000042Z");
        assert_eq!(clock.time_of("2026-01-01T00:00:05.000042Z"), Some(Time(5_000_042)));
        assert_eq!(clock.time_of("2025-12-31T23:59:59Z"), Some(Time(0)));
        assert_eq!(clock.time_of("soon"), None);
    }
}
