//! Times in words.

/// Formats world time as `MM:SS`, with hours if there are any.
pub fn seconds_text(micros: u64) -> String {
    let (minutes, second) = (micros / 60_000_000, micros / 1_000_000 % 60);
    match minutes / 60 {
        0 => format!("{minutes:02}:{second:02}"),
        hours => format!("{hours}:{:02}:{second:02}", minutes % 60),
    }
}

/// Formats world time as `MM:SS.mmm µµµ`, with hours if there are any.
pub fn clock_text(micros: u64) -> String {
    format!("{}.{:03} {:03}", seconds_text(micros), micros / 1_000 % 1_000, micros % 1_000)
}

/// Formats a duration in a suitable unit: `20 µs`, `6.2 ms`, `1.5 s`.
pub fn duration(micros: u64) -> String {
    match micros {
        0..1_000 => format!("{micros} µs"),
        1_000..1_000_000 => format!("{}.{} ms", micros / 1_000, micros % 1_000 / 100),
        _ => format!("{}.{} s", micros / 1_000_000, micros % 1_000_000 / 100_000),
    }
}

/// Formats the seconds on the clock of an exam: `41:07`, or `1:59:59`.
pub fn countdown(seconds: u64) -> String {
    let (hours, minutes, seconds) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
    if hours > 0 { format!("{hours}:{minutes:02}:{seconds:02}") } else { format!("{minutes}:{seconds:02}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_shows_microseconds() {
        assert_eq!(clock_text(0), "00:00.000 000");
        assert_eq!(clock_text(61_002_003), "01:01.002 003");
        assert_eq!(clock_text(3_600_000_000 + 500), "1:00:00.000 500");
    }

    #[test]
    fn durations_have_a_matching_unit() {
        assert_eq!(duration(20), "20 µs");
        assert_eq!(duration(6_240), "6.2 ms");
        assert_eq!(duration(40_250), "40.2 ms");
        assert_eq!(duration(1_500_000), "1.5 s");
    }

    #[test]
    fn the_clock_shows_hours_only_if_there_are_any() {
        assert_eq!([7, 2467, 7199].map(countdown), ["0:07", "41:07", "1:59:59"]);
    }
}
