//! Times in kubectl's formats (`k8s.io/apimachinery/pkg/util/duration`).

use calendar::{Moment, rfc3339};
pub use kube_api::table::human;

/// The time since a timestamp; `<unknown>` without one.
pub fn since(time: Option<&str>, now: i64) -> String {
    time.and_then(rfc3339::parse).map_or("<unknown>".to_owned(), |then| human(now - then))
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
    fn times_are_shown_with_their_weekday() {
        assert_eq!(long("2026-01-01T00:00:05Z"), "Thu, 01 Jan 2026 00:00:05 +0000");
    }
}
