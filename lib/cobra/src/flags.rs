//! Parses flags and holds their values (pflag: `FlagSet`).

use std::slice::Iter;

use go_compat::quote;

use crate::{Flag, HELP_FLAG, Kind, Version};

/// The error for `--help` or `-h` in a set without such a flag (pflag: `ErrHelp`).
const HELP_REQUESTED: &str = "pflag: help requested";

/// The flags of a command with their values, and the other words.
///
/// Commands share code that reads flags, so a flag that the command does not have reads as the zero value of its type.
#[derive(Clone, Debug)]
pub struct Flags {
    /// The command's own flags, then the inherited ones.
    known: Vec<&'static Flag>,
    /// The number of the command's own flags.
    own: usize,
    /// Valid values in the order in which they were given.
    given: Vec<(&'static Flag, String)>,
    /// The flags that lost their default to an invalid value.
    zeroed: Vec<&'static str>,
    pub(crate) accepts_underscores: bool,
    /// The words that are neither flags nor their values.
    pub args: Vec<String>,
    /// The number of `args` before `--`, if there is one.
    pub dash: Option<usize>,
}

impl Flags {
    /// These flags with their defaults.
    pub fn of(known: Vec<&'static Flag>) -> Self {
        Self {
            own: known.len(),
            known,
            given: Vec::new(),
            zeroed: Vec::new(),
            accepts_underscores: false,
            args: Vec::new(),
            dash: None,
        }
    }

    /// Adds the flags of a parent, except those whose name is taken.
    pub(crate) fn inherit(&mut self, flags: &'static [Flag]) {
        for flag in flags {
            if self.named(flag.name).is_none() {
                self.known.push(flag);
            }
        }
    }

    /// All flags; the inherited ones come last.
    pub fn known(&self) -> &[&'static Flag] {
        &self.known
    }

    /// The flags from the command's parents, sorted by name.
    pub fn inherited(&self) -> Vec<&'static Flag> {
        let mut inherited = self.known[self.own..].to_vec();
        inherited.sort_by_key(|flag| flag.name);
        inherited
    }

    /// Only the flags that `group` declares, with their values. Another flag with the same name does not count.
    pub fn only(&self, group: &'static [Flag]) -> Self {
        let belongs = |flag: &'static Flag| group.iter().any(|member| std::ptr::eq(member, flag));
        let mut only = Self::of(self.known.iter().copied().filter(|flag| belongs(flag)).collect());
        only.given = self.given.iter().filter(|(flag, _)| belongs(flag)).cloned().collect();
        only.zeroed.clone_from(&self.zeroed);
        only
    }

    fn named(&self, name: &str) -> Option<&'static Flag> {
        if self.accepts_underscores && name.contains('_') {
            return self.named(&name.replace('_', "-"));
        }
        self.known.iter().copied().find(|flag| flag.name == name)
    }

    fn shortened(&self, short: char) -> Option<&'static Flag> {
        self.known.iter().copied().find(|flag| flag.short == Some(short))
    }

    /// The flag that a word like `--output` or `-o` names.
    pub fn spelled(&self, word: &str) -> Option<&'static Flag> {
        match word.strip_prefix("--") {
            Some(name) => self.named(name),
            None => self.shortened(word.strip_prefix('-')?.parse().ok()?),
        }
    }

    /// The index of the first word that is neither a flag nor a flag's value. An unknown flag is assumed to take a
    /// value (cobra: `stripFlags`).
    pub(crate) fn first_word(&self, words: &[String]) -> Option<usize> {
        let mut at = 0;
        while let Some(word) = words.get(at).filter(|word| *word != "--") {
            if !word.is_empty() && !word.starts_with('-') {
                return Some(at);
            }
            let is_one_flag = !word.contains('=') && (word.starts_with("--") || word.chars().count() == 2);
            let takes_value = is_one_flag && self.spelled(word).is_none_or(|flag| flag.bare.is_none());
            at += if takes_value { 2 } else { 1 };
        }
        None
    }

    /// Parses `words`. Flags can be anywhere before `--`.
    ///
    /// # Errors
    /// pflag's message for an unknown flag or an invalid value.
    pub fn parse(&mut self, words: &[String]) -> Result<(), String> {
        let mut rest = words.iter();
        while let Some(word) = rest.next() {
            match (word.strip_prefix("--"), word.strip_prefix('-')) {
                (Some(""), _) => {
                    self.dash = Some(self.args.len());
                    self.args.extend(rest.by_ref().cloned());
                }
                (Some(long), _) => self.parse_long(long, &mut rest)?,
                (None, Some(shorts)) if !shorts.is_empty() => self.parse_shorts(shorts, &mut rest)?,
                _ => self.args.push(word.clone()),
            }
        }
        Ok(())
    }

    fn parse_long(&mut self, long: &str, rest: &mut Iter<'_, String>) -> Result<(), String> {
        if long.starts_with(['-', '=']) {
            return Err(format!("bad flag syntax: --{long}"));
        }
        let (name, value) = long.split_once('=').map_or((long, None), |(name, value)| (name, Some(value)));
        let flag = self.named(name).ok_or_else(|| match name {
            "help" => HELP_REQUESTED.to_owned(),
            _ => unknown_flag(name),
        })?;
        let value = value.or(flag.bare).or_else(|| rest.next().map(String::as_str));
        self.assign(flag, value.ok_or_else(|| format!("flag needs an argument: --{name}"))?)
    }

    fn parse_shorts(&mut self, mut shorts: &str, rest: &mut Iter<'_, String>) -> Result<(), String> {
        while let Some(short) = shorts.chars().next() {
            let flag = self.shortened(short).ok_or_else(|| match short {
                'h' => HELP_REQUESTED.to_owned(),
                _ => format!("unknown shorthand flag: '{short}' in -{shorts}"),
            })?;
            let tail = &shorts[short.len_utf8()..];
            match (tail.strip_prefix('=').filter(|value| !value.is_empty()), flag.bare) {
                (Some(value), _) => return self.assign(flag, value),
                (None, Some(bare)) => self.assign(flag, bare)?,
                (None, None) if !tail.is_empty() => return self.assign(flag, tail),
                (None, None) => {
                    let value = rest.next().ok_or_else(|| format!("flag needs an argument: '{short}' in -{shorts}"))?;
                    return self.assign(flag, value);
                }
            }
            shorts = tail;
        }
        Ok(())
    }

    /// Sets a flag as the command line does.
    ///
    /// # Errors
    /// pflag's message for an unknown flag or an invalid value. An invalid value still replaces the default with the
    /// zero value, which a program that ignores the error goes on to use.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let flag = self.named(name).ok_or_else(|| format!("no such flag -{name}"))?;
        self.assign(flag, value).inspect_err(|_| self.zeroed.push(flag.name))
    }

    fn assign(&mut self, flag: &'static Flag, value: &str) -> Result<(), String> {
        flag.kind.check(value).map_err(|why| {
            let short = flag.short.map(|short| format!("-{short}, ")).unwrap_or_default();
            format!("invalid argument {} for \"{short}--{}\" flag: {why}", quote(value), flag.name)
        })?;
        self.given.push((flag, value.to_owned()));
        Ok(())
    }

    /// Checks that a version has all flags that were given.
    ///
    /// # Errors
    /// pflag's message for an unknown flag.
    pub fn check_version(&self, version: Version) -> Result<(), String> {
        let absent = self.given.iter().find(|(flag, _)| !flag.versions.contain(version));
        absent.map_or(Ok(()), |(flag, _)| Err(unknown_flag(flag.name)))
    }

    /// The command line in full: the command's `path`, its words, then the flags with their values.
    pub fn line(&self, path: &str) -> String {
        let flags = self.given.iter().map(|(flag, value)| format!("--{}={value}", flag.name));
        let words = std::iter::once(path.to_owned()).chain(self.args.iter().cloned());
        words.chain(flags).collect::<Vec<_>>().join(" ")
    }

    /// pflag's warnings for deprecated flags, a line each.
    pub fn warnings(&self) -> String {
        let deprecated = self.given.iter().map(|(flag, _)| flag).filter(|flag| !flag.deprecated.is_empty());
        deprecated.map(|flag| format!("Flag --{} has been deprecated, {}\n", flag.name, flag.deprecated)).collect()
    }

    /// The names of the given flags that the program does not carry out. One with its default asks for nothing.
    pub fn unsupported(&self) -> impl Iterator<Item = &'static str> {
        self.given
            .iter()
            .filter(|(flag, value)| flag.is_unsupported && value != flag.default)
            .map(|(flag, _)| flag.name)
    }

    /// Whether `--help` or `-h` was given.
    pub fn wants_help(&self) -> bool {
        self.bool(HELP_FLAG.name)
    }

    /// Whether the flag was given.
    pub fn changed(&self, name: &str) -> bool {
        self.given.iter().any(|(flag, _)| flag.name == name)
    }

    /// The last value of a flag of any type as it was typed, or the default.
    pub fn text(&self, name: &str) -> &str {
        match self.given.iter().rfind(|(flag, _)| flag.name == name) {
            Some((_, value)) => value,
            None if self.zeroed.contains(&name) => "",
            None => self.named(name).map_or("", |flag| flag.default),
        }
    }

    pub fn bool(&self, name: &str) -> bool {
        go_compat::parse_bool(self.text(name)).unwrap_or(false)
    }

    pub fn int(&self, name: &str) -> i64 {
        go_compat::parse_int(self.text(name), 0).unwrap_or(0)
    }

    pub fn uint(&self, name: &str) -> u64 {
        go_compat::parse_uint(self.text(name), 0).unwrap_or(0)
    }

    /// In nanoseconds.
    pub fn duration(&self, name: &str) -> i64 {
        go_compat::parse_duration(self.text(name)).unwrap_or(0)
    }

    /// The items of all occurrences in the given order, or those of the default.
    pub fn list(&self, name: &str) -> Vec<String> {
        let Some(kind) = self.named(name).map(|flag| flag.kind) else { return Vec::new() };
        let given = self.given.iter().filter(|(flag, _)| flag.name == name).map(|(_, value)| value.as_str());
        let default = Some(self.text(name)).filter(|text| !self.changed(name) && !text.is_empty());
        // The values of a list were checked when they were set.
        given.chain(default).flat_map(|value| kind.items(value).unwrap_or_default()).collect()
    }

    /// The value in its normal form: `1m30s` for `90s`, `[a,b]` for a list (pflag: `Value.String`).
    pub fn formatted(&self, flag: &Flag) -> String {
        match flag.kind {
            Kind::Bool => self.bool(flag.name).to_string(),
            Kind::Int => self.int(flag.name).to_string(),
            Kind::Uint => self.uint(flag.name).to_string(),
            Kind::Duration => go_compat::format_duration(self.duration(flag.name)),
            Kind::Text => self.text(flag.name).to_owned(),
            Kind::List | Kind::Array | Kind::Pairs => format!("[{}]", self.list(flag.name).join(",")),
        }
    }

    /// The words before `--`.
    pub fn before_dash(&self) -> &[String] {
        &self.args[..self.dash.unwrap_or(self.args.len()).min(self.args.len())]
    }
}

fn unknown_flag(name: &str) -> String {
    format!("unknown flag: --{name}")
}
