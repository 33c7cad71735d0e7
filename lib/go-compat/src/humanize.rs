//! Sizes and durations for people: `humanize.Bytes` of github.com/dustin/go-humanize, which etcdctl uses, and
//! `HumanDuration` of github.com/docker/go-units, which container tools use.

const UNITS: [&str; 7] = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];

/// Formats a size in decimal units, with one decimal below ten: `20 kB`, `1.2 MB`.
pub fn bytes(size: u64) -> String {
    if size < 10 {
        return format!("{size} B");
    }
    let exponent = (size.ilog10() / 3) as usize;
    let unit = 1000_u64.pow(exponent as u32);
    // Tenths of the unit, rounded half up: floor(size / unit * 10 + 0.5).
    let tenths = (u128::from(size) * 10 + u128::from(unit) / 2) / u128::from(unit);
    let suffix = UNITS[exponent.min(UNITS.len() - 1)];
    if tenths < 100 {
        format!("{}.{} {suffix}", tenths / 10, tenths % 10)
    } else {
        // `%.0f` rounds half to even.
        let (whole, rest) = (tenths / 10, tenths % 10);
        let up = rest > 5 || rest == 5 && whole % 2 == 1;
        format!("{} {suffix}", whole + u128::from(up))
    }
}

/// Formats seconds in words: `5 seconds`, `About an hour`, `2 weeks`.
pub fn duration(seconds: i64) -> String {
    let minutes = seconds / 60;
    let hours = (minutes + 30) / 60;

    match seconds {
        ..1 => "Less than a second".to_owned(),
        1 => "1 second".to_owned(),
        2..60 => format!("{seconds} seconds"),
        60..120 => "About a minute".to_owned(),
        120..3_600 => format!("{minutes} minutes"),
        _ if hours <= 1 => "About an hour".to_owned(),
        _ if hours < 48 => format!("{hours} hours"),
        _ if hours < 24 * 14 => format!("{} days", hours / 24),
        _ if hours < 24 * 60 => format!("{} weeks", hours / 24 / 7),
        _ if hours < 24 * 730 => format!("{} months", hours / 24 / 30),
        _ => format!("{} years", minutes / 60 / 24 / 365),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn durations_are_rounded_to_one_unit() {
        for (seconds, expected) in [
            (0, "Less than a second"),
            (1, "1 second"),
            (59, "59 seconds"),
            (90, "About a minute"),
            (300, "5 minutes"),
            (5_399, "About an hour"),
            (5_400, "2 hours"),
            (7 * 86_400, "7 days"),
            (21 * 86_400, "3 weeks"),
            (90 * 86_400, "3 months"),
            (800 * 86_400, "2 years"),
        ] {
            assert_eq!(super::duration(seconds), expected, "{seconds}");
        }
    }

    #[test]
    fn sizes_read_as_in_endpoint_status() {
        for (size, expected) in [
            (0, "0 B"),
            (9, "9 B"),
            (82, "82 B"),
            (999, "999 B"),
            (20480, "20 kB"),
            (25000, "25 kB"),
            (1_234_567, "1.2 MB"),
            (9_960_000, "10 MB"),
            (u64::MAX, "18 EB"),
        ] {
            assert_eq!(super::bytes(size), expected, "{size}");
        }
    }
}
