//! Versions and version ranges (`github.com/Masterminds/semver`).

/// The three numbers of a version such as `v1.2.3-rc.1`. Missing ones are 0.
pub(super) fn numbers(text: &str) -> Option<[u64; 3]> {
    let plain = text.trim().trim_start_matches('v').split(['-', '+']).next()?;
    let mut numbers = [0; 3];
    let mut parts = plain.split('.');
    for number in &mut numbers {
        match parts.next() {
            Some(part) => *number = part.parse().ok()?,
            None => break,
        }
    }
    parts.next().is_none().then_some(numbers)
}

fn is_early(text: &str) -> bool {
    text.split('+').next().is_some_and(|text| text.contains('-'))
}

/// Whether a version is in a range such as `>=1.19-0 <2`, `^1.2`, `~1.2.3`, `1.x` or `1 || 2`. Returns `None` if either
/// is invalid.
pub(super) fn fits(version: &str, range: &str) -> Option<bool> {
    let have = numbers(version)?;
    for part in range.split("||") {
        // A blank can follow an operator.
        let mut text = part.replace(',', " ");
        for operator in [">=", "<=", "!=", ">", "<", "=", "^", "~"] {
            text = text.replace(&format!("{operator} "), operator);
        }
        let mut holds = true;
        for one in text.split_whitespace() {
            let at = one.find(|c: char| !"<>=!^~".contains(c)).unwrap_or(one.len());
            let (operator, wanted) = one.split_at(at);
            let plain = wanted.trim_start_matches('v').split(['-', '+']).next().unwrap_or_default();
            let given = plain.split('.').take_while(|part| !matches!(*part, "x" | "X" | "*" | "")).count();
            let wanted_numbers = numbers(&plain.split('.').take(given).collect::<Vec<_>>().join("."));
            let low = if given == 0 { [0; 3] } else { wanted_numbers? };
            let upto = |places: usize| places == 0 || have[..places] == low[..places];
            // A pre-release only matches a range that contains a pre-release.
            holds &= !is_early(version) || is_early(wanted);
            holds &= match operator {
                ">" => have > low,
                ">=" => have >= low,
                "<" => have < low,
                "<=" => have <= low || upto(given),
                "!=" => !upto(given),
                "~" => have >= low && upto(given.min(2)),
                "^" => have >= low && upto(low.iter().position(|number| *number > 0).map_or(given, |at| at + 1)),
                _ => upto(given),
            };
        }
        if holds {
            return Some(true);
        }
    }
    Some(false)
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
            ("one", "1", None),
            ("1", "one", None),
        ] {
            assert_eq!(fits(version, range), expected, "{version} in {range}");
        }
    }
}
