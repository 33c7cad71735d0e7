//! Quantities of resources: `100m`, `1Gi`, `5` (`staging/src/k8s.io/apimachinery/pkg/api/resource`).

use std::fmt;

use json::Value;

/// Quantities are stored in billionths, which is their highest precision.
const ONE: i128 = 1_000_000_000;
/// The maximum quantity.
const MOST: i128 = i64::MAX as i128 * ONE;

/// A quantity, and whether it has a binary unit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Amount {
    nanos: i128,
    is_binary: bool,
}

/// Parses a quantity; `None` if it is invalid. Rounds up to billionths.
pub fn parse(text: &str) -> Option<Amount> {
    let digits = text.trim_start_matches(['+', '-']);
    let signs = text.len() - digits.len();
    let end = digits.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(digits.len());
    let (number, unit) = digits.split_at(end);
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if signs > 1 || whole.len() + fraction.len() == 0 || fraction.contains('.') {
        return None;
    }
    // The factor of the unit, as a power of two and a power of ten.
    let (binary, decimal) = match unit {
        "" => (0, 0),
        "n" => (0, -9),
        "u" => (0, -6),
        "m" => (0, -3),
        "k" => (0, 3),
        "M" => (0, 6),
        "G" => (0, 9),
        "T" => (0, 12),
        "P" => (0, 15),
        "E" => (0, 18),
        "Ki" => (10, 0),
        "Mi" => (20, 0),
        "Gi" => (30, 0),
        "Ti" => (40, 0),
        "Pi" => (50, 0),
        "Ei" => (60, 0),
        _ => (0, unit.strip_prefix(['e', 'E'])?.parse::<i32>().ok()?),
    };
    // Further digits only affect the rounding.
    let fraction = &fraction[..fraction.len().min(18)];
    let mantissa: i128 = format!("0{whole}{fraction}").parse().unwrap_or(MOST);
    let power = decimal.saturating_add(9) - fraction.len() as i32;
    let ten = 10_i128.checked_pow(power.unsigned_abs());
    let scaled = mantissa.checked_mul(1 << binary);
    let nanos = match (scaled, ten) {
        (Some(scaled), Some(ten)) if power < 0 => scaled / ten + i128::from(scaled % ten != 0),
        (Some(scaled), Some(ten)) => scaled.checked_mul(ten).unwrap_or(MOST),
        // The value is nearly zero, or too large.
        (Some(scaled), None) if power < 0 => i128::from(scaled != 0),
        _ if mantissa == 0 => 0,
        _ => MOST,
    };
    let nanos = nanos.min(MOST);
    Some(Amount { nanos: if text.starts_with('-') { -nanos } else { nanos }, is_binary: binary > 0 })
}

impl Amount {
    /// Parses a quantity; an invalid one is 0.
    pub fn of(text: &str) -> Self {
        parse(text).unwrap_or_default()
    }

    /// The sum, in the format of the first quantity that is not 0.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        let is_binary = if self.nanos == 0 { other.is_binary } else { self.is_binary };
        Self { nanos: self.nanos + other.nanos, is_binary }
    }

    /// The same quantity with the kind of unit that another one has. A changed one is rounded up to whole units.
    #[must_use]
    pub fn in_format_of(self, other: Self) -> Self {
        match self.is_binary == other.is_binary {
            true => self,
            false => Self { nanos: self.units() * ONE, is_binary: other.is_binary },
        }
    }

    /// The number of parts if one unit has `of_one` of them, rounded up.
    fn parts(self, of_one: i128) -> i128 {
        let size = ONE / of_one;
        self.nanos.div_euclid(size) + i128::from(self.nanos.rem_euclid(size) != 0)
    }

    /// The quantity in thousandths, rounded up.
    pub fn milli(self) -> i128 {
        self.parts(1_000)
    }

    /// The quantity in whole units, rounded up.
    pub fn units(self) -> i128 {
        self.parts(1)
    }
}

/// Uses the largest unit that gives a whole number.
impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const BINARY: [&str; 7] = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
        const DECIMAL: [&str; 10] = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
        let is_binary = self.is_binary && self.nanos % ONE == 0;
        let (step, units, mut amount) = match is_binary {
            true => (1_024, &BINARY[..], self.nanos / ONE),
            false => (1_000, &DECIMAL[..], self.nanos),
        };
        let mut at = 0;
        while amount != 0 && amount % step == 0 && at + 1 < units.len() {
            amount /= step;
            at += 1;
        }
        write!(f, "{amount}{}", if amount == 0 { "" } else { units[at] })
    }
}

/// A quantity in canonical form, with the largest unit that leaves an integer: `0.5` becomes `500m`, and `1024Mi`
/// becomes `1Gi` (`CanonicalizeBytes`). `None` if it is invalid.
pub fn canonical(text: &str) -> Option<String> {
    let amount = parse(text)?;
    let has_exponent = text.contains(['e', 'E']) && text.ends_with(|c: char| c.is_ascii_digit());
    Some(if has_exponent { text.to_owned() } else { amount.to_string() })
}

/// Parses a quantity and converts it to thousandths, rounded up; `None` if it is invalid.
pub fn milli(text: &str) -> Option<i128> {
    parse(text).map(Amount::milli)
}

/// Formats a quantity of a resource: CPUs in thousandths, everything else with binary units.
pub fn show(resource: &str, milli: i128) -> String {
    Amount { nanos: milli * (ONE / 1_000), is_binary: !resource.ends_with("cpu") }.to_string()
}

/// The quantity in a field of an object, which may also be a plain number; 0 without one.
fn of_value(value: &Value) -> Amount {
    match value {
        Value::String(text) => Amount::of(text),
        Value::Number(number) => Amount { nanos: i128::from(number.as_i64().unwrap_or(0)) * ONE, is_binary: false },
        _ => Amount::default(),
    }
}

fn clamp(amount: i128) -> i64 {
    amount.clamp(i64::MIN.into(), i64::MAX.into()) as i64
}

/// The thousandths in a field of an object, rounded up: `250m` is 250, `2` is 2000. Invalid values are 0.
pub fn milli_of(value: &Value) -> i64 {
    clamp(of_value(value).milli())
}

/// The whole units in a field of an object, rounded up: `1Ki` is 1024.
pub fn units_of(value: &Value) -> i64 {
    clamp(of_value(value).units())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected_milli: Option<i128>, expected_text: &str) {
        let amount = parse(text);
        assert_eq!(amount.map(Amount::milli), expected_milli, "{text}");
        assert_eq!(amount.map_or_else(String::new, |amount| amount.to_string()), expected_text, "{text}");
    }

    #[test]
    fn amounts_are_read_and_written_in_all_their_forms() {
        check("1", Some(1_000), "1");
        check("100m", Some(100), "100m");
        check("0.5", Some(500), "500m");
        check("-1.5", Some(-1_500), "-1500m");
        check("1Ki", Some(1_024_000), "1Ki");
        check("1.5Gi", Some(1_610_612_736_000), "1536Mi");
        check("2000", Some(2_000_000), "2k");
        check("1e3", Some(1_000_000), "1k");
        check("1e-3", Some(1), "1m");
        check("1E", Some(1_000_000_000_000_000_000_000), "1E");
        check("100n", Some(1), "100n");
        check("0.0000000001", Some(1), "1n");
        check("0", Some(0), "0");
        for wrong in ["", "abc", ".", "1.2.3", "--1", "1 Gi", "1gi", "e3", "Ki"] {
            check(wrong, None, "");
        }
    }

    #[test]
    fn amounts_beyond_all_limits_are_the_greatest_one() {
        for text in ["9999999999999999999999999999999999999999999", "1e999999999", "99999999Ei"] {
            assert_eq!(parse(text).map(Amount::units), Some(i64::MAX.into()), "{text}");
        }
        check("1e-999999999", Some(1), "1n");
    }

    #[test]
    fn sums_are_written_as_their_first_amount() {
        let sum =
            |texts: &[&str]| texts.iter().fold(Amount::default(), |sum, text| sum.plus(Amount::of(text))).to_string();
        assert_eq!(sum(&["100m", "250m", "100m", "200m", "100m"]), "750m");
        assert_eq!(sum(&["70Mi", "100Mi"]), "170Mi");
        assert_eq!(sum(&["1Gi", "1Gi"]), "2Gi");
        assert_eq!(sum(&["1Gi", "512Mi"]), "1536Mi");
        assert_eq!(sum(&["500", "500"]), "1k");
        assert_eq!(sum(&["500M", "1G"]), "1500M");
        assert_eq!(sum(&["0.5", "1"]), "1500m");
        assert_eq!(sum(&["0", "1Ki"]), "1Ki");
        assert_eq!(sum(&["1024Pi"]), "1Ei");
        assert_eq!(sum(&[]), "0");
    }

    #[test]
    fn fields_may_have_plain_numbers() {
        let check = |value: Value, milli: i64, units: i64| {
            assert_eq!((milli_of(&value), units_of(&value)), (milli, units), "{value}");
        };
        check("250m".into(), 250, 1);
        check("64Gi".into(), 68_719_476_736_000, 68_719_476_736);
        check(3.into(), 3_000, 3);
        check("nonsense".into(), 0, 0);
        check(Value::Null, 0, 0);
    }
}
