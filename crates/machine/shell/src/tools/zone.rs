//! The time zone of a process, from the variable `TZ` (tzset(3)).

use crate::os::process::Process;
use calendar::Zone;

pub enum TimeZone {
    Named(Zone),
    /// The abbreviation and the offset from UTC in seconds, from a text such as `UTC-2`. Rules for summer time have no
    /// effect there.
    Fixed(String, i64),
}

impl TimeZone {
    pub fn of(process: &Process) -> Self {
        Self::parse(process.var("TZ").unwrap_or_default())
    }

    pub fn parse(text: &str) -> Self {
        let text = text.trim_start_matches(':');
        if text.is_empty() {
            return Self::Named(Zone::UTC);
        }
        Zone::find(text).map_or_else(|| Self::fixed(text), Self::Named)
    }

    /// In `UTC-2` and `<+03>-3`, a minus means east of Greenwich. An unknown name is UTC with another abbreviation.
    fn fixed(text: &str) -> Self {
        let end = text.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(text.len());
        let quoted = text.strip_prefix('<').and_then(|rest| rest.split_once('>'));
        let (name, offset) = quoted.unwrap_or_else(|| text.split_at(end));
        let digits = offset.trim_start_matches(['+', '-']);
        let end = digits.find(|c: char| !c.is_ascii_digit() && c != ':').unwrap_or(digits.len());
        let mut parts = digits[..end].split(':').map(|part| part.parse::<i64>().unwrap_or(0).min(167));
        let seconds = parts.next().unwrap_or(0) * 3_600 + parts.next().unwrap_or(0) * 60;
        Self::Fixed(name.to_owned(), if offset.starts_with('-') { seconds } else { -seconds })
    }

    /// The offset from UTC in seconds at a time.
    pub fn offset(&self, seconds: i64) -> i64 {
        match self {
            Self::Named(zone) => zone.offset(seconds),
            Self::Fixed(_, offset) => *offset,
        }
    }

    pub fn abbreviation(&self, seconds: i64) -> String {
        match self {
            Self::Named(zone) => zone.abbreviation(seconds),
            Self::Fixed(name, _) => name.clone(),
        }
    }

    /// Converts the time that a clock in this zone shows, as if it were in UTC, to a time.
    pub fn time_of(&self, clock: i64) -> i64 {
        clock - self.offset(clock - self.offset(clock))
    }
}
