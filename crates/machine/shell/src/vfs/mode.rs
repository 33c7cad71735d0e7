//! Modes for `chmod` and `umask`: `755`, `+x`, `u=rw,go-w`.

/// The permission bits after a mode is applied to `old`. Returns `None` if the mode is invalid.
pub(crate) fn parse(text: &str, old: u32, is_dir: bool) -> Option<u32> {
    if let Ok(bits) = u32::from_str_radix(text, 8) {
        // A directory keeps its set-ID bits, unless the mode has five digits.
        let kept = if is_dir && text.len() < 5 { old & 0o6000 } else { 0 };
        return (bits <= 0o7777).then_some(bits | kept);
    }
    text.split(',').try_fold(old, |bits, clause| apply(clause, bits, is_dir))
}

/// Formats permission bits: `rwxr-xr-x`.
pub(crate) fn letters(mode: u32) -> String {
    let mut text = String::new();
    for (shift, special, letter) in [(6, 0o4000, 's'), (3, 0o2000, 's'), (0, 0o1000, 't')] {
        let bits = mode >> shift;
        text.push(if bits & 4 != 0 { 'r' } else { '-' });
        text.push(if bits & 2 != 0 { 'w' } else { '-' });
        text.push(match (bits & 1 != 0, mode & special != 0) {
            (true, true) => letter,
            (false, true) => letter.to_ascii_uppercase(),
            (true, false) => 'x',
            (false, false) => '-',
        });
    }
    text
}

/// Applies one clause, such as `g-w+x`: the classes of users, then any number of changes.
fn apply(clause: &str, mut bits: u32, is_dir: bool) -> Option<u32> {
    let at = clause.find(['+', '-', '='])?;
    let (who, mut rest) = clause.split_at(at);
    let mut mask = 0;
    for letter in if who.is_empty() { "a" } else { who }.chars() {
        mask |= match letter {
            'u' => 0o4700,
            'g' => 0o2070,
            'o' => 0o007,
            'a' => 0o6777,
            _ => return None,
        };
    }
    while let Some(change) = rest.chars().next() {
        rest = &rest[1..];
        let letters = &rest[..rest.find(['+', '-', '=']).unwrap_or(rest.len())];
        rest = &rest[letters.len()..];
        let (mut wanted, mut sticky) = (0, 0);
        for letter in letters.chars() {
            wanted |= match letter {
                'r' => 0o444,
                'w' => 0o222,
                'x' => 0o111,
                'X' if is_dir || bits & 0o111 != 0 => 0o111,
                'X' => 0,
                's' => 0o6000,
                't' => {
                    sticky = 0o1000;
                    0
                }
                // Copies the permissions of another class.
                'u' => (bits >> 6 & 7) * 0o111,
                'g' => (bits >> 3 & 7) * 0o111,
                'o' => (bits & 7) * 0o111,
                _ => return None,
            };
        }
        let wanted = wanted & mask | sticky;
        bits = match change {
            '+' => bits | wanted,
            '-' => bits & !wanted,
            // A directory keeps its set-group-ID bit, unless the mode names it.
            _ => bits & !(mask & if is_dir { 0o777 } else { 0o7777 }) | wanted,
        };
    }
    Some(bits)
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn modes_are_numbers_or_changes() {
        for (text, old, is_dir, expected) in [
            ("640", 0o777, false, Some(0o640)),
            ("1777", 0, true, Some(0o1777)),
            ("+x", 0o644, false, Some(0o755)),
            ("u=rw,go-w", 0o777, false, Some(0o655)),
            ("g+s", 0o755, true, Some(0o2755)),
            ("g-w+x", 0o664, false, Some(0o654)),
            ("a=rX", 0o700, false, Some(0o555)),
            ("a=rX", 0o600, false, Some(0o444)),
            ("go=u", 0o700, false, Some(0o777)),
            ("+t", 0o777, true, Some(0o1777)),
            ("u=rwx", 0o2070, true, Some(0o2770)),
            ("99", 0, false, None),
            ("u?x", 0, false, None),
            ("é+x", 0, false, None),
        ] {
            assert_eq!(parse(text, old, is_dir), expected, "{text}");
        }
    }
}
