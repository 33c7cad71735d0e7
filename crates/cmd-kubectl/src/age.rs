//! Times in kubectl's formats (`k8s.io/apimachinery/pkg/util/duration`).

use calendar::{Moment, rfc3339};

/// The time since a timestamp; `<unknown>` without one.
pub fn since(time: Option<&str>, now: i64) -> String {
    time.and_then(rfc3339::parse).map_or("<unknown>".to_owned(), |then| human(now - then))
}

/// `duration.HumanDuration` of seconds.
pub fn human(seconds: i64) -> String {
    if seconds < -1 {
        return "<invalid>".to_owned();
    }
    let seconds = seconds.max(0);
    let (minutes, hours) = (seconds / 60, seconds / 3_600);
    let two = |big: i64, unit: char, small: i64, small_unit: char| match small {
        0 => format!("{big}{unit}"),
        small => format!("{big}{unit}{small}{small_unit}"),
    };
    match seconds {
        0..120 => format!("{seconds}s"),
        _ if minutes < 10 => two(minutes, 'm', seconds % 60, 's'),
        _ if minutes < 180 => format!("{minutes}m"),
        _ if hours < 8 => two(hours, 'h', minutes % 60, 'm'),
        _ if hours < 48 => format!("{hours}h"),
        _ if hours < 24 * 8 => two(hours / 24, 'd', hours % 24, 'h'),
        _ if hours < 24 * 365 * 2 => format!("{}d", hours / 24),
        _ if hours < 24 * 365 * 8 => two(hours / 24 / 365, 'y', (hours / 24) % 365, 'd'),
        _ => format!("{}y", hours / 24 / 365),
    }
}

/// The time format of `describe`, RFC 1123 with a numeric zone: `Thu, 01 Jan 2026 00:00:05 +0000`.
pub fn long(time: &str) -> String {
    let Some(seconds) = rfc3339::parse(time) else { return time.to_owned() };
    let moment = Moment::of(seconds);
    let (weekday, month, clock) = (moment.weekday_name(), moment.month_name(), moment.time());
    format!("{weekday}, {:02} {month} {} {clock} +0000", moment.day, moment.year)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ages_have_two_units_at_most() {
        use calendar::{DAY, HOUR, MINUTE};
        const YEAR: i64 = 365 * DAY;
        let cases = [
            (-2, "<invalid>"),
            (-1, "0s"),
            (5, "5s"),
            (2 * MINUTE - 1, "119s"),
            (2 * MINUTE, "2m"),
            (2 * MINUTE + 30, "2m30s"),
            (10 * MINUTE - 1, "9m59s"),
            (10 * MINUTE + 30, "10m"),
            (3 * HOUR - 1, "179m"),
            (3 * HOUR, "3h"),
            (3 * HOUR + 5 * MINUTE, "3h5m"),
            (8 * HOUR - 1, "7h59m"),
            (8 * HOUR + 30 * MINUTE, "8h"),
            (2 * DAY - 1, "47h"),
            (2 * DAY, "2d"),
            (3 * DAY + HOUR, "3d1h"),
            (8 * DAY - 1, "7d23h"),
            (8 * DAY + 2 * HOUR, "8d"),
            (2 * YEAR - 1, "729d"),
            (2 * YEAR, "2y"),
            (2 * YEAR + 25 * DAY, "2y25d"),
            (8 * YEAR - 1, "7y364d"),
            (8 * YEAR + 30 * DAY, "8y"),
        ];
        for (seconds, expected) in cases {
            assert_eq!(human(seconds), expected, "{seconds} s");
        }
    }

    #[test]
    fn times_are_shown_with_their_weekday() {
        assert_eq!(long("2026-01-01T00:00:05Z"), "Thu, 01 Jan 2026 00:00:05 +0000");
    }
}
