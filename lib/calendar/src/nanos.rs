//! Units of time in nanoseconds, in which Go counts a [duration](crate::duration).

pub const SECOND: i64 = 1_000_000_000;
