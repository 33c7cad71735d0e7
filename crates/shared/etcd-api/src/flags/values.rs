//! Reads the command line, the environment and a configuration file, with the rules and error messages of Go's flag
//! package (Go: flag/flag.go; etcd: pkg/flags/flag.go, server/etcdmain/config.go).

use go_compat::quote;

use super::table::{Flag, GATES, Kind, NOT_SIMULATED};
use super::{ReadFile, Refusal, urls};
use crate::Release;

/// The message for [`Refusal::Shadowed`].
pub const SHADOWED: &str = "conflicting environment variable is shadowed by corresponding command-line flag (either \
    unset environment variable or disable flag))";

/// The values of the flags, and which were set. Its methods take the [name](Flag::name) of a flag.
#[derive(Clone, Debug)]
pub struct Values {
    release: Release,
    given: Vec<(&'static str, String)>,
    /// The first argument after the flags.
    operand: Option<String>,
    /// The configuration file that the values come from.
    pub file: Option<String>,
}

/// A variable that begins with `ETCD_`, with its name and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VariableUse {
    Used(String, String),
    Unknown(String, String),
}

impl Values {
    /// The defaults of a release.
    pub fn new(release: &Release) -> Self {
        Self { release: release.clone(), given: Vec::new(), operand: None, file: None }
    }

    /// Parses the arguments after the program's name.
    ///
    /// # Errors
    /// [`Refusal::Help`], [`Refusal::Version`] or [`Refusal::Usage`].
    pub fn parse(release: &Release, words: &[String]) -> Result<Self, Refusal> {
        let mut values = Self::new(release);
        let mut words = words.iter();

        while let Some(word) = words.next() {
            let Some(name) = word.strip_prefix('-').filter(|name| !name.is_empty()) else {
                values.operand = Some(word.clone());
                break;
            };
            let name = name.strip_prefix('-').unwrap_or(name);
            if name.is_empty() {
                values.operand = words.next().cloned();
                break;
            }
            if name.starts_with(['-', '=']) {
                return Err(Refusal::Usage(format!("bad flag syntax: {word}")));
            }

            let (name, given) = name.split_once('=').map_or((name, None), |(name, value)| (name, Some(value)));
            let flag = values.flag(name).ok_or_else(|| match name {
                "h" | "help" => Refusal::Help,
                _ => Refusal::Usage(format!("flag provided but not defined: -{name}")),
            })?;
            let value = match given {
                Some(value) => value,
                None if !flag.takes_value() => "true",
                None => words.next().ok_or_else(|| Refusal::Usage(format!("flag needs an argument: -{name}")))?,
            };

            values.set(flag, value).map_err(|why| {
                Refusal::Usage(match flag.kind {
                    Kind::Bool => format!("invalid boolean value {} for -{name}: {why}", quote(value)),
                    _ => format!("invalid value {} for flag -{name}: {why}", quote(value)),
                })
            })?;
        }

        if values.operand.is_none() && values.is_set("version") && values.bool("version") {
            return Err(Refusal::Version);
        }
        Ok(values)
    }

    /// Replaces the values with those of the configuration file, if one is named. Otherwise, takes the flags that are
    /// not set from the variables, and adds these to `uses`.
    ///
    /// # Errors
    /// [`Refusal::Invalid`], [`Refusal::Urls`] or [`Refusal::Shadowed`].
    pub fn complete(
        &mut self,
        variables: &[(String, String)],
        read: ReadFile,
        uses: &mut Vec<VariableUse>,
    ) -> Result<(), Refusal> {
        if let Some(word) = &self.operand {
            return Err(Refusal::Invalid(format!("'{word}' is not a valid flag")));
        }

        let named = Some(self.text("config-file")).filter(|file| !file.is_empty());
        match named.or(lookup(variables, "ETCD_CONFIG_FILE")).map(str::to_owned) {
            Some(file) => self.take_file(file, read),
            None if variables.is_empty() => Ok(()),
            None => self.take_variables(variables, uses),
        }
    }

    fn take_variables(&mut self, variables: &[(String, String)], uses: &mut Vec<VariableUse>) -> Result<(), Refusal> {
        let on_command_line = self.clone();
        let mut sorted: sorted::SortedMap<&str, &str> = sorted::SortedMap::new();
        for (name, value) in variables.iter().filter(|(name, _)| name.starts_with("ETCD_")) {
            sorted.insert(name, value);
        }

        let mut unknown = Vec::new();
        let mut result = Ok(());
        for (&variable, &value) in sorted.iter() {
            let name = variable["ETCD_".len()..].to_ascii_lowercase().replace('_', "-");
            let is_upper_case = !variable.contains(|letter: char| letter.is_ascii_lowercase());

            match self.flag(&name).filter(|flag| is_upper_case && flag.name != "version") {
                Some(flag) if on_command_line.is_set(flag.name) => return Err(Refusal::Shadowed(variable.into())),
                Some(flag) if !value.is_empty() => match self.set(flag, value) {
                    Ok(()) => uses.push(VariableUse::Used(variable.into(), value.into())),
                    Err(why) => {
                        result = Err(Refusal::Invalid(format!("invalid value {} for {variable}: {why}", quote(value))));
                    }
                },
                _ => unknown.push(VariableUse::Unknown(variable.into(), value.into())),
            }
        }

        uses.append(&mut unknown);
        result
    }

    /// Supports the YAML that etcd's own sample has: `key: value` lines, lists in brackets, and two sections for TLS.
    fn take_file(&mut self, file: String, read: ReadFile) -> Result<(), Refusal> {
        let content = read(&file).map_err(Refusal::Invalid)?;
        let mut values = Self::new(&self.release);
        let mut is_for_peers = false;

        for (index, line) in String::from_utf8_lossy(&content).lines().enumerate() {
            let line = line.split_once(" #").map_or(line, |(line, _)| line).trim_end();
            if line.is_empty() || line.trim_start().starts_with(['#', '-']) {
                continue;
            }
            let (key, value) = line.split_once(':').ok_or_else(|| {
                let why = "could not find expected ':'";
                Refusal::Invalid(format!("error converting YAML to JSON: yaml: line {}: {why}", index + 1))
            })?;

            let is_nested = key.starts_with(' ');
            if !is_nested {
                is_for_peers = key == "peer-transport-security";
            }
            let prefix = if is_nested && is_for_peers { "peer-" } else { "" };
            let value = value.trim_matches([' ', '"', '\'', '[', ']']);

            // Like the original's decoder, this ignores unknown keys.
            let Some(flag) = values.flag(&format!("{prefix}{}", key.trim())).filter(|_| !value.is_empty()) else {
                continue;
            };
            values.set(flag, value).map_err(|why| match flag.kind {
                Kind::Urls => Refusal::Urls(format!("unexpected error setting up {key}: {why}")),
                _ if flag.name == "initial-cluster-state" => {
                    Refusal::Invalid(format!("unexpected clusterState {}", quote(value)))
                }
                _ => Refusal::Invalid(format!("error unmarshaling JSON: {key}: {why}")),
            })?;
        }

        values.file = Some(file);
        *self = values;
        Ok(())
    }

    /// The flag that has this name in the release.
    fn flag(&self, name: &str) -> Option<Flag> {
        Flag::find(name).filter(|_| self.release.has_server_flag(name))
    }

    /// Checks a value and stores it in its normal form.
    pub(super) fn set(&mut self, flag: Flag, value: &str) -> Result<(), String> {
        let normal = match flag.kind {
            Kind::Bool => go_compat::parse_bool(value).ok().map(|value| value.to_string()),
            Kind::Uint => go_compat::parse_uint(value, 0).ok().map(|value| value.to_string()),
            Kind::Int => go_compat::parse_int(value, 0).ok().map(|value| value.to_string()),
            Kind::Duration if go_compat::parse_duration(value).is_err() => None,
            Kind::Choice if !flag.allows(value) => return Err("invalid value".into()),
            Kind::Urls if !value.is_empty() => {
                value.split(',').try_for_each(urls::check).map(|()| Some(value.into()))?
            }
            _ => Some(value.to_owned()),
        };
        let normal = normal.ok_or("parse error")?;

        if flag.name == "feature-gates" {
            value.split(',').filter(|gate| !gate.is_empty()).try_for_each(|gate| self.set_gate(gate))?;
        }
        self.put(flag.name, normal);
        Ok(())
    }

    fn set_gate(&mut self, gate: &str) -> Result<(), String> {
        let (name, value) = gate.split_once('=').ok_or_else(|| format!("missing bool value for {gate}"))?;
        let name = name.trim();
        if !self.release.has_feature_gate(name) {
            return Err(format!("unrecognized feature gate: {name}"));
        }

        let is_on = go_compat::parse_bool(value.trim()).map_err(|_| {
            format!("invalid value of {gate}, err: strconv.ParseBool: parsing {}: invalid syntax", quote(value))
        })?;
        if let Some((_, flag)) = GATES.iter().find(|(known, _)| *known == name) {
            self.put(flag, is_on.to_string());
        }
        Ok(())
    }

    pub(super) fn put(&mut self, name: &'static str, value: String) {
        self.given.retain(|(known, _)| *known != name);
        self.given.push((name, value));
    }

    /// The release whose flags these are.
    pub fn release(&self) -> &Release {
        &self.release
    }

    /// The flags that were set.
    pub fn given(&self) -> impl Iterator<Item = &'static str> {
        self.given.iter().map(|(name, _)| *name)
    }

    /// Whether a flag was set, even if to its default.
    pub fn is_set(&self, name: &str) -> bool {
        self.given().any(|known| known == name)
    }

    /// The value of a flag, or its default.
    pub fn text(&self, name: &str) -> &str {
        match self.given.iter().find(|(known, _)| *known == name) {
            Some((_, value)) => value,
            None => self.default(name),
        }
    }

    fn default(&self, name: &str) -> &'static str {
        let flag = Flag::find(name);
        debug_assert!(flag.is_some_and(|flag| flag.name == name), "{name} is not the name of a flag");
        flag.map_or("", |flag| flag.default(&self.release))
    }

    /// The value of a flag of the kind [`Kind::Bool`].
    pub fn bool(&self, name: &str) -> bool {
        self.text(name) == "true"
    }

    /// The value of a flag of the kind [`Kind::Uint`].
    pub fn uint(&self, name: &str) -> u64 {
        self.text(name).parse().unwrap_or(0)
    }

    /// The value of a flag of the kind [`Kind::Int`].
    pub fn int(&self, name: &str) -> i64 {
        self.text(name).parse().unwrap_or(0)
    }

    /// The value of a flag of the kind [`Kind::Duration`], in microseconds.
    pub fn micros(&self, name: &str) -> u64 {
        go_compat::parse_duration(self.text(name)).map_or(0, |nanos| nanos.unsigned_abs() / 1_000)
    }

    /// The URLs of a flag, sorted and without duplicates.
    pub fn urls(&self, name: &str) -> Vec<String> {
        let urls = self.text(name).split(',').map(str::trim).filter(|url| !url.is_empty());
        let mut urls: Vec<String> = urls.map(str::to_owned).collect();
        urls.sort_unstable();
        urls.dedup();
        urls
    }

    /// The notice for the flags that differ from their defaults, but have no effect in the simulation. It leaves out
    /// those that the caller reports itself.
    pub fn notice(&self, is_reported: &dyn Fn(&str) -> bool) -> Option<String> {
        let is_changed = |name: &&str| self.is_set(name) && self.text(name) != self.default(name);
        let ignored: Vec<&str> =
            NOT_SIMULATED.split(' ').filter(is_changed).filter(|name| !is_reported(name)).collect();
        let names = ignored.join(", --");
        (!ignored.is_empty()).then(|| format!("Kubarium's etcd does not simulate --{names}: it runs with the default."))
    }
}

/// The value of a variable, unless it is empty.
fn lookup<'a>(variables: &'a [(String, String)], name: &str) -> Option<&'a str> {
    variables.iter().find(|(known, value)| known == name && !value.is_empty()).map(|(_, value)| value.as_str())
}
