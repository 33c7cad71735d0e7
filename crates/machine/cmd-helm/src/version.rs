//! Versions and version ranges (`github.com/Masterminds/semver`).

use std::cmp::Ordering;

/// A version such as `v1.2.3-rc.1+abc`.
#[derive(Default, PartialEq)]
pub struct Version {
    /// Missing ones are 0.
    pub numbers: [u64; 3],
    /// The name of a pre-release.
    pub early: String,
    pub build: String,
    pub original: String,
}

impl Version {
    pub fn parse(text: &str) -> Option<Self> {
        Self::with_wildcards(text).filter(|(_, given, written)| given == written).map(|(version, ..)| version)
    }

    /// Also returns how many numbers come before the first wildcard, and how many there are in all.
    fn with_wildcards(text: &str) -> Option<(Self, usize, usize)> {
        let (rest, build) = text.split_once('+').unwrap_or((text, ""));
        let (rest, early) = rest.split_once('-').unwrap_or((rest, ""));
        let parts: Vec<&str> = rest.strip_prefix('v').unwrap_or(rest).splitn(4, '.').collect();
        let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '.'));
        if text.len() > 256 || parts.len() > 3 || !is_name(early) || !is_name(build) || text.ends_with(['-', '+']) {
            return None;
        }
        let (mut numbers, given) = ([0; 3], parts.iter().take_while(|part| !matches!(**part, "x" | "X" | "*")).count());
        for (number, part) in numbers.iter_mut().zip(&parts[..given]) {
            *number = part.parse().ok()?;
        }
        Some((Self { numbers, early: early.into(), build: build.into(), original: text.into() }, given, parts.len()))
    }

    /// A pre-release comes before its release, and numbers in its name before words.
    pub fn order(&self, other: &Self) -> Ordering {
        let key = |version: &Self| {
            let parts = version.early.split('.').map(|part| part.parse::<u64>().map_err(|_| part.to_owned()));
            (version.numbers, version.early.is_empty(), parts.collect::<Vec<_>>())
        };
        key(self).cmp(&key(other))
    }

    /// Whether it meets one condition such as `>=1.2`.
    fn meets(&self, operator: &str, wanted: &str) -> Option<bool> {
        let (low, given, _) = Self::with_wildcards(wanted)?;
        let order = self.order(&low);
        let shares = |places: usize| self.numbers[..places] == low.numbers[..places];
        let is_within = if given == 3 { order.is_eq() } else { shares(given) };
        let holds = match operator {
            ">" => order.is_gt() && (given == 0 || !is_within),
            ">=" | "=>" => order.is_ge(),
            "<" => order.is_lt(),
            "<=" | "=<" => order.is_le() || is_within,
            "!=" => !is_within,
            "~" | "~>" => order.is_ge() && shares(given.min(2)),
            "^" => order.is_ge() && shares(low.numbers.iter().position(|one| *one > 0).map_or(given, |at| at + 1)),
            "" | "=" => order.is_ge() && is_within,
            _ => return None,
        };
        Some(holds)
    }
}

impl std::fmt::Display for Version {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let [major, minor, patch] = self.numbers;
        write!(f, "{major}.{minor}.{patch}")?;
        let more = [('-', &self.early), ('+', &self.build)];
        more.into_iter().filter(|(_, text)| !text.is_empty()).try_for_each(|(sign, text)| write!(f, "{sign}{text}"))
    }
}

/// The three numbers of a version.
pub(super) fn numbers(text: &str) -> Option<[u64; 3]> {
    Version::parse(text).map(|version| version.numbers)
}

/// Compares versions, and other texts alphabetically.
pub(super) fn by_version(one: &str, other: &str) -> Ordering {
    let parsed = |text| Version::parse(text).unwrap_or_default();
    parsed(one).order(&parsed(other)).then_with(|| one.cmp(other))
}

/// Whether a version is in a range such as `>=1.19-0 <2`, `^1.2`, `~1.2.3`, `1.x`, `1 - 3` or `1 || 2`. Returns `None` if
/// either is invalid.
pub(super) fn fits(version: &str, range: &str) -> Option<bool> {
    let (version, mut any) = (Version::parse(version)?, false);
    for part in range.split("||") {
        let mut words = part.split([' ', ',', '\t']).filter(|word| !word.is_empty()).peekable();
        words.peek()?;
        // A pre-release only matches a range that contains a pre-release.
        let mut all = version.early.is_empty() || words.clone().any(|word| word != "-" && word.contains('-'));
        while let Some(word) = words.next() {
            let (operator, wanted) = word.split_at(word.find(|c: char| !"<>=!^~".contains(c)).unwrap_or(word.len()));
            // A blank can follow an operator.
            let wanted = if wanted.is_empty() { words.next()? } else { wanted };
            all &= match words.next_if_eq(&"-") {
                Some(_) => version.meets(">=", wanted)? & version.meets("<=", words.next()?)?,
                None => version.meets(operator, wanted)?,
            };
        }
        any |= all;
    }
    Some(any)
}

#[cfg(test)]
mod tests {
    use super::fits;

    #[test]
    fn version_constraints_of_charts_are_evaluated() {
        for (version, range, expected) in [
            ("v1.36.2", ">=1.19-0", Some(true)),
            ("1.18.4", ">= 1.19-0", Some(false)),
            ("1.2.9", "~1.2.3", Some(true)),
            ("1.3.0", "~1.2.3", Some(false)),
            ("1.9.0", "^1.2.3", Some(true)),
            ("2.0.0", "^1.2.3", Some(false)),
            ("0.3.0", "^0.2.3", Some(false)),
            ("1.4.2", "1.x", Some(true)),
            ("2.1.0", "1.x || >=2.1 <3", Some(true)),
            ("1.0.0-rc.1", ">=0.9", Some(false)),
            ("1.0.0", "*", Some(true)),
            ("1.2.9", ">1.2", Some(false)),
            ("1.4.0", "1.2 - 1.4", Some(true)),
            ("1.0.0-rc.10", ">1.0.0-rc.9", Some(true)),
            ("one", "1", None),
            ("1", "one", None),
        ] {
            assert_eq!(fits(version, range), expected, "{version} in {range}");
        }
    }
}
