//! Parses command lines like `getopt_long`, for tools that do not use cobra.

/// The parsed command line.
#[derive(Debug, Default)]
pub struct Options {
    given: Vec<(String, String)>,
    pub operands: Vec<String>,
}

impl Options {
    /// Parses a command line. `valued` contains the options with a value, such as `-n --lines`. All others are
    /// switches, whose short forms can be combined. After `operands` operands, all further words are operands.
    pub fn read(args: &[String], valued: &str, operands: usize) -> Self {
        let mut options = Self::default();
        let mut args = args.iter();
        let takes = |name: &str| valued.split_whitespace().any(|one| one == name);
        let mut is_over = false;
        while let Some(word) = args.next() {
            is_over |= options.operands.len() >= operands;
            if is_over || !word.starts_with('-') || word == "-" {
                options.operands.push(word.clone());
            } else if word == "--" {
                is_over = true;
            } else if word.starts_with("--") || takes(word) {
                let (name, value) =
                    word.split_once('=').map_or((word.as_str(), None), |(name, value)| (name, Some(value)));
                let value = value.map(str::to_owned).or_else(|| takes(name).then(|| args.next().cloned()).flatten());
                options.given.push((name.to_owned(), value.unwrap_or_default()));
            } else {
                for (at, letter) in word.char_indices().skip(1) {
                    let (name, rest) = (format!("-{letter}"), &word[at + letter.len_utf8()..]);
                    if takes(&name) {
                        let value =
                            if rest.is_empty() { args.next().cloned().unwrap_or_default() } else { rest.to_owned() };
                        options.given.push((name, value));
                        break;
                    }
                    options.given.push((name, String::new()));
                }
            }
        }
        options
    }

    /// Whether one of the options is given: `-a --all`.
    pub fn has(&self, names: &str) -> bool {
        self.value(names).is_some()
    }

    /// The last value of one of the options.
    pub fn value(&self, names: &str) -> Option<&str> {
        let is_one = |name: &str| names.split_whitespace().any(|one| one == name);
        self.given.iter().rev().find(|(name, _)| is_one(name)).map(|(_, value)| value.as_str())
    }

    /// All values of the options in order.
    pub fn values<'a>(&'a self, names: &'a str) -> impl Iterator<Item = &'a str> {
        let is_one = move |name: &str| names.split_whitespace().any(|one| one == name);
        self.given.iter().filter(move |(name, _)| is_one(name)).map(|(_, value)| value.as_str())
    }

    /// The value of one of the options as a number.
    pub fn number(&self, names: &str) -> Option<u64> {
        self.value(names)?.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::Options;

    #[test]
    fn letters_stand_together_and_values_may_follow_at_once() {
        let read = |line: &str| {
            let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
            Options::read(&words, "-n --lines -c", 2)
        };
        let options = read("-an5 x --lines=7 -c 3 y -z");
        assert!(options.has("-a --all") && !options.has("-z"));
        assert_eq!(
            (options.number("-n"), options.number("-n --lines"), options.number("-c")),
            (Some(5), Some(7), Some(3))
        );
        assert_eq!(options.operands, ["x", "y", "-z"]);
    }
}
