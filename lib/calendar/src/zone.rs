//! Time zones by name, with their current rules.

use crate::{DAY, Moment, days};

/// The rules from the last lines of tzdata 2025b, one in each line:
///
/// - The minutes from UTC. If there is summer time, also its minutes from UTC, its beginning and its end, as
///   `MONTH.WEEK.WEEKDAY.MINUTE` of the clock before. Week 5 is the last.
/// - The abbreviations of standard and summer time, or `-` for numbers such as `+03`.
/// - The zones. Those of one region are together: `Europe/Berlin,Paris`.
const TABLE: &str = include_str!("zones.txt");

/// A time zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Zone {
    /// The offset from UTC in minutes.
    standard: i64,
    /// The offset in summer, with its beginning and end.
    summer: Option<(i64, Turn, Turn)>,
    /// As in [`TABLE`].
    abbreviations: &'static str,
}

/// A time in each year: month, week of the month, weekday, minute of the day.
type Turn = [i64; 4];

impl Zone {
    /// The zone UTC.
    pub const UTC: Self = Self { standard: 0, summer: None, abbreviations: "UTC" };

    /// Finds a zone by its name in the tz database, such as `Europe/Berlin`.
    pub fn find(name: &str) -> Option<Self> {
        let (region, city) = name.split_once('/').unwrap_or(("", name));
        let is_named = |names: &str| {
            let (known, cities) = names.split_once('/').unwrap_or(("", names));
            known == region && !city.is_empty() && cities.split(',').any(|known| known == city)
        };
        let (rule, abbreviations) = TABLE.lines().find_map(|line| {
            let mut words = line.split(' ');
            let (rule, abbreviations) = (words.next()?, words.next()?);
            words.any(is_named).then_some((rule, abbreviations))
        })?;
        let parts: Vec<&str> = rule.split(',').collect();
        let summer = match parts[..] {
            [_, summer, from, to] => Some((summer.parse().ok()?, turn(from)?, turn(to)?)),
            _ => None,
        };
        Some(Self { standard: parts.first()?.parse().ok()?, summer, abbreviations })
    }

    /// The offset from UTC in seconds at a time.
    pub fn offset(&self, seconds: i64) -> i64 {
        let Some((summer, from, to)) = self.summer else { return self.standard * 60 };
        let year = Moment::of(seconds + self.standard * 60).year;
        let from = at(year, from) - self.standard * 60;
        let to = at(year, to) - summer * 60;
        // In the southern hemisphere, summer spans the new year.
        let is_summer = if from < to { (from..to).contains(&seconds) } else { !(to..from).contains(&seconds) };
        60 * if is_summer { summer } else { self.standard }
    }

    /// The abbreviation at a time, such as `CEST`; `+03` if the zone has none.
    pub fn abbreviation(&self, seconds: i64) -> String {
        let offset = self.offset(seconds) / 60;
        let (standard, summer) = self.abbreviations.split_once(',').unwrap_or((self.abbreviations, "-"));
        match if offset == self.standard { standard } else { summer } {
            "-" => {
                let sign = if offset < 0 { '-' } else { '+' };
                let (hours, minutes) = (offset.abs() / 60, offset.abs() % 60);
                if minutes == 0 { format!("{sign}{hours:02}") } else { format!("{sign}{hours:02}{minutes:02}") }
            }
            known => known.to_owned(),
        }
    }
}

fn turn(text: &str) -> Option<Turn> {
    let numbers: Option<Vec<i64>> = text.split('.').map(|number| number.parse().ok()).collect();
    numbers?.try_into().ok()
}

/// The time of a change in a year, in seconds as if the clock were in UTC.
fn at(year: i64, [month, week, weekday, minute]: Turn) -> i64 {
    let first = days(year, month, 1);
    let first_weekday = i64::from(Moment::of(first * DAY).weekday);
    let mut day = first + (weekday - first_weekday).rem_euclid(7) + 7 * (week - 1);
    // The fifth week of the month may be the fourth.
    while i64::from(Moment::of(day * DAY).month) != month {
        day -= 7;
    }
    day * DAY + minute * 60
}

#[cfg(test)]
mod tests {
    use super::Zone;
    use crate::rfc3339;

    #[track_caller]
    fn check(zone: &str, moment: &str, hours: f64) {
        let offset = Zone::find(zone).expect("a zone").offset(rfc3339::parse(moment).expect("a time"));
        assert_eq!(offset as f64 / 3_600.0, hours, "{zone} at {moment}");
    }

    #[test]
    fn clocks_follow_the_rules_of_their_zone() {
        check("Europe/Berlin", "2026-03-29T00:59:59Z", 1.0);
        check("Europe/Berlin", "2026-03-29T01:00:00Z", 2.0);
        check("Europe/Berlin", "2026-10-25T01:00:00Z", 1.0);
        check("America/New_York", "2026-07-01T00:00:00Z", -4.0);
        check("America/Argentina/Cordoba", "2026-07-01T00:00:00Z", -3.0);
        check("Australia/Sydney", "2026-01-01T00:00:00Z", 11.0);
        check("Asia/Kolkata", "2026-01-01T00:00:00Z", 5.5);
        check("Etc/UTC", "2026-01-01T00:00:00Z", 0.0);
        for name in ["", "Local", "Europe/Atlantis", "Europe/", "Europe"] {
            assert_eq!(Zone::find(name), None, "{name}");
        }
    }

    #[test]
    fn clocks_show_the_abbreviation_of_their_zone() {
        let july = rfc3339::parse("2026-07-01T00:00:00Z").expect("a time");
        let names = ["Europe/Berlin", "Europe/Dublin", "America/Sao_Paulo", "Asia/Kathmandu", "Asia/Tokyo", "Etc/UTC"];
        let shown = names.map(|name| Zone::find(name).expect("a zone").abbreviation(july));
        assert_eq!(shown, ["CEST", "IST", "-03", "+0545", "JST", "UTC"]);
    }
}
