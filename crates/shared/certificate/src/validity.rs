//! When a certificate is valid.

use calendar::{DAY, rfc3339};
use serde::{Deserialize, Serialize};

use crate::Certificate;

/// The first and the last second of a certificate, as Unix times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Validity {
    pub from: i64,
    pub until: i64,
}

/// Parses the content of a `UTCTime` (`260101000000Z`) or a `GeneralizedTime`, which has four digits for the year
/// (RFC 5280, 4.1.2.5).
pub(crate) fn time(text: &[u8]) -> Option<i64> {
    let digits = str::from_utf8(text).ok()?.strip_suffix('Z')?;
    let (year, rest) = digits.split_at_checked(digits.len().checked_sub(10)?)?;
    let year = match (year.len(), i64::from(year.parse::<u16>().ok()?)) {
        (2, year @ ..50) => 2_000 + year,
        (2, year) => 1_900 + year,
        (_, year) => year,
    };
    let part = |at: usize| rest.get(at..at + 2)?.parse::<u8>().ok().map(i64::from);
    Some(calendar::days(year, part(0)?, part(2)?) * DAY + part(4)? * 3_600 + part(6)? * 60 + part(8)?)
}

impl Certificate {
    /// How long kubeadm makes such a certificate valid by default, in seconds: a CA for ten years, others for one.
    pub fn usual_lifetime(&self) -> i64 {
        if self.subject == self.issuer { 3_650 * DAY } else { 365 * DAY }
    }

    /// Gives a certificate without dates those that kubeadm would have given it at this time.
    #[must_use]
    pub fn dated(self, from: i64) -> Self {
        let usual = Validity { from, until: from.saturating_add(self.usual_lifetime()) };
        Self { validity: self.validity.or(Some(usual)), ..self }
    }

    /// Checks that it is valid at a time (Go: crypto/x509/verify.go, `isValid`).
    ///
    /// # Errors
    /// Names the time and the limit, in Go's words.
    pub fn check_time(&self, now: i64) -> Result<(), String> {
        let (side, limit) = match self.validity {
            Some(Validity { from, .. }) if now < from => ("before", from),
            Some(Validity { until, .. }) if now > until => ("after", until),
            _ => return Ok(()),
        };
        let (now, limit) = (rfc3339::seconds(now), rfc3339::seconds(limit));
        Err(format!("x509: certificate has expired or is not yet valid: current time {now} is {side} {limit}"))
    }
}

#[cfg(test)]
mod tests {
    use super::time;

    #[test]
    fn both_formats_of_times_are_read() {
        assert_eq!([time(b"260101000001Z"), time(b"20260101000001Z")], [Some(1_767_225_601); 2]);
        assert_eq!([time(b""), time(b"2601Z"), time(b"26010100000xZ")], [None; 3]);
    }
}
