//! Reads the command line, the environment and a configuration file, with the rules and error messages of Go's flag
//! package (Go: flag/flag.go; etcd: pkg/flags/flag.go).

use shell::Process;

use super::flags::{Flag, GATES, Kind, all};
use crate::urls;

/// The values of the flags, and which were set.
#[derive(Clone, Debug, Default)]
pub struct Values {
    is_3_6: bool,
    set: Vec<(&'static str, String)>,
    /// The arguments after the flags.
    pub rest: Vec<String>,
    /// The configuration file that the values come from.
    pub file: Option<String>,
}

/// Why the flags could not be parsed.
#[derive(Debug, PartialEq, Eq)]
pub enum ParseError {
    Help,
    Bad(String),
}

fn find(name: &str, is_3_6: bool) -> Option<&'static Flag> {
    all(is_3_6).find(|flag| flag.names(is_3_6).any(|known| known == name))
}

impl Values {
    /// Parses the arguments with the flags of a release.
    pub fn parse(words: &[String], is_3_6: bool) -> Result<Values, ParseError> {
        let mut values = Values { is_3_6, ..Values::default() };
        let mut words = words.iter();
        while let Some(word) = words.next() {
            let Some(name) = word.strip_prefix('-').filter(|name| !name.is_empty()) else {
                values.rest.push(word.clone());
                break;
            };
            let name = name.strip_prefix('-').unwrap_or(name);
            if name.is_empty() {
                break;
            }
            if name.starts_with(['-', '=']) {
                return Err(ParseError::Bad(format!("bad flag syntax: {word}")));
            }
            let (name, given) = name.split_once('=').map_or((name, None), |(name, value)| (name, Some(value)));
            let Some(flag) = find(name, is_3_6) else {
                return Err(match name {
                    "h" | "help" => ParseError::Help,
                    _ => ParseError::Bad(format!("flag provided but not defined: -{name}")),
                });
            };
            let value = match (given, flag.kind) {
                (Some(value), _) => value.to_owned(),
                (None, Kind::Bool) => "true".to_owned(),
                (None, _) => match words.next() {
                    Some(value) => value.clone(),
                    None => return Err(ParseError::Bad(format!("flag needs an argument: -{name}"))),
                },
            };
            let kind = if flag.kind == Kind::Bool { "boolean value" } else { "value" };
            let name = if flag.kind == Kind::Bool { format!("-{name}") } else { format!("flag -{name}") };
            let value = checked(flag, &value).map_err(|why| {
                ParseError::Bad(format!("invalid {kind} {} for {name}: {why}", go_compat::quote(&value)))
            })?;
            values.put(flag.name, value);
        }
        values.rest.extend(words.cloned());
        Ok(values)
    }

    fn put(&mut self, name: &'static str, value: String) {
        if name == "feature-gates" {
            for (gate, is_on) in value.split(',').filter_map(|gate| gate.split_once('=')) {
                if let Some((_, flag)) = GATES.iter().find(|(known, _)| *known == gate.trim()) {
                    self.put(flag, is_on.trim().to_owned());
                }
            }
        }
        self.set.retain(|(known, _)| *known != name);
        self.set.push((name, value));
    }

    pub fn is_set(&self, name: &str) -> bool {
        self.set.iter().any(|(known, _)| *known == name)
    }

    pub fn text(&self, name: &str) -> &str {
        let given = self.set.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str());
        given.or(find(name, self.is_3_6).map(|flag| flag.default(self.is_3_6))).unwrap_or_default()
    }

    pub fn bool(&self, name: &str) -> bool {
        go_compat::parse_bool(self.text(name)).unwrap_or(false)
    }

    pub fn uint(&self, name: &str) -> u64 {
        self.text(name).parse().unwrap_or(0)
    }

    pub fn int(&self, name: &str) -> i64 {
        self.text(name).parse().unwrap_or(0)
    }

    /// The URLs of a flag, sorted and without duplicates.
    pub fn urls(&self, name: &str) -> Vec<String> {
        let mut urls: Vec<String> =
            self.text(name).split(',').map(|url| url.trim().to_owned()).filter(|url| !url.is_empty()).collect();
        urls.sort_unstable();
        urls.dedup();
        urls
    }

    /// Applies environment variables to flags that were not set. Returns the lines to log: level, message and two
    /// fields.
    ///
    /// # Errors
    /// The message for an invalid value, or the variable that conflicts with a flag.
    pub fn take_environment(
        &mut self,
        process: &Process,
        log: &mut Vec<EnvironmentLine>,
    ) -> Result<(), EnvironmentError> {
        let mut flags: Vec<&'static Flag> = all(self.is_3_6).collect();
        flags.sort_by_key(|flag| flag.name);
        let given: Vec<&'static str> = self.set.iter().map(|(name, _)| *name).collect();
        let mut used = Vec::new();
        let mut wrong = None;
        for flag in &flags {
            let mut variables = flag.names(self.is_3_6).map(variable);
            let set = |variable: String| Some((process.var(&variable).filter(|value| !value.is_empty())?, variable));
            let Some((value, variable)) = variables.find_map(set) else { continue };
            if given.contains(&flag.name) {
                continue;
            }
            match checked(flag, value) {
                Ok(known) => {
                    self.put(flag.name, known);
                    log.push(EnvironmentLine::Used(variable.clone(), value.to_owned()));
                }
                Err(why) => {
                    wrong = Some(format!("invalid value {} for {variable}: {why}", go_compat::quote(value)));
                }
            }
            used.push(variable);
        }
        for (name, value) in &process.env {
            if used.contains(name) {
                continue;
            }
            if given.iter().any(|flag| variable(flag) == *name) {
                return Err(EnvironmentError::Shadowed(name.clone()));
            }
            if name.starts_with("ETCD_") {
                log.push(EnvironmentLine::Unknown(format!("{name}={value}")));
            }
        }
        wrong.map_or(Ok(()), |words| Err(EnvironmentError::Invalid(words)))
    }

    /// Reads a configuration file. Supports the YAML that etcd's own file needs: `key: value` lines, and two sections
    /// for TLS.
    ///
    /// # Errors
    /// A message with the line number.
    pub fn from_file(text: &str, is_3_6: bool) -> Result<Values, FileError> {
        let mut values = Values { is_3_6, ..Values::default() };
        let mut section = "";
        for (number, line) in text.lines().enumerate() {
            let content = line.split(" #").next().unwrap_or_default().trim_end();
            if content.trim().is_empty() || content.trim_start().starts_with('#') || content == "---" {
                continue;
            }
            let wrong = || {
                let line = number + 1;
                FileError::Invalid(format!(
                    "error converting YAML to JSON: yaml: line {line}: could not find expected ':'"
                ))
            };
            let (key, value) = content.split_once(':').ok_or_else(wrong)?;
            let value = value.trim().trim_matches(['"', '\'']);
            if !key.starts_with(' ') {
                section = match key {
                    "client-transport-security" => "client",
                    "peer-transport-security" => "peer",
                    _ => "",
                };
            }
            let prefix = if section == "peer" && key.starts_with(' ') { "peer-" } else { "" };
            // Like the original's decoder, ignores unknown keys.
            if let Some(flag) = find(&format!("{prefix}{}", key.trim()), is_3_6)
                && !value.is_empty()
            {
                let value = checked(flag, value).map_err(|why| match flag.kind {
                    Kind::Urls => FileError::Urls(format!("unexpected error setting up {key}: {why}")),
                    _ => FileError::Invalid(format!("error unmarshaling JSON: {key}: {why}")),
                })?;
                values.put(flag.name, value);
            }
        }
        Ok(values)
    }
}

/// Why a configuration file cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileError {
    /// The message for the log.
    Invalid(String),
    /// The message about invalid URLs, which ends the program before it logs.
    Urls(String),
}

/// A message about an environment variable.
pub enum EnvironmentLine {
    Used(String, String),
    Unknown(String),
}

/// An environment variable that ends the program.
pub enum EnvironmentError {
    Invalid(String),
    Shadowed(String),
}

/// The environment variable of a flag: `ETCD_DATA_DIR` for `data-dir`.
fn variable(flag: &str) -> String {
    format!("ETCD_{}", flag.to_uppercase().replace('-', "_"))
}

/// Checks a value and normalizes it.
fn checked(flag: &Flag, value: &str) -> Result<String, String> {
    let parse_error = || "parse error".to_owned();
    if flag.name == "feature-gates" {
        for gate in value.split(',').filter(|gate| !gate.is_empty()) {
            let (name, is_on) = gate.split_once('=').ok_or_else(|| format!("missing bool value for {gate}"))?;
            if !GATES.iter().any(|(known, _)| *known == name.trim()) {
                return Err(format!("unrecognized feature gate: {}", name.trim()));
            }
            let wrong = |_| {
                format!(
                    "invalid value of {gate}, err: strconv.ParseBool: parsing {}: invalid syntax",
                    go_compat::quote(is_on)
                )
            };
            go_compat::parse_bool(is_on.trim()).map_err(wrong)?;
        }
    }
    match flag.kind {
        Kind::Text => {}
        Kind::Bool => {
            return go_compat::parse_bool(value).map(|value| value.to_string()).map_err(|_| parse_error());
        }
        Kind::Uint => return go_compat::parse_uint(value, 0).map(|value| value.to_string()).map_err(|_| parse_error()),
        Kind::Int => return go_compat::parse_int(value, 0).map(|value| value.to_string()).map_err(|_| parse_error()),
        Kind::Duration => {
            go_compat::parse_duration(value).map_err(|_| parse_error())?;
        }
        Kind::OneOf(known) if !known.contains(&value) => return Err("invalid value".into()),
        Kind::OneOf(_) => {}
        Kind::Urls if value.is_empty() => {}
        Kind::Urls => value.split(',').try_for_each(urls::check)?,
    }
    Ok(value.to_owned())
}

/// The host and port of a valid URL.
pub fn socket(url: &str) -> (String, u16) {
    let authority = url.split_once("://").map_or(url, |(_, rest)| rest);
    let (host, port) = authority.rsplit_once(':').unwrap_or((authority, ""));
    let host = host.trim_matches(['[', ']']);
    let host = if host == "localhost" { "127.0.0.1" } else { host };
    (host.to_owned(), port.parse().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Values, ParseError> {
        Values::parse(&line.split_whitespace().map(str::to_owned).collect::<Vec<_>>(), false)
    }

    fn refused(line: &str, words: &str) {
        assert_eq!(parse(line).err(), Some(ParseError::Bad(words.into())), "{line}");
    }

    #[test]
    fn flags_have_one_or_two_dashes_and_an_optional_equals_sign() {
        let values = parse("-name a --data-dir=/d --force-new-cluster --client-cert-auth=false rest").expect("valid");
        assert_eq!((values.text("name"), values.text("data-dir")), ("a", "/d"));
        assert!(values.bool("force-new-cluster") && !values.bool("client-cert-auth"));
        assert_eq!(values.rest, ["rest"]);
        assert_eq!(values.uint("election-timeout"), 1000);
    }

    #[test]
    fn invalid_flags_are_rejected_with_gos_messages() {
        refused("--nosuch", "flag provided but not defined: -nosuch");
        refused("--name", "flag needs an argument: -name");
        refused("---name", "bad flag syntax: ---name");
        refused("--heartbeat-interval x", r#"invalid value "x" for flag -heartbeat-interval: parse error"#);
        refused("--pre-vote=x", r#"invalid boolean value "x" for -pre-vote: parse error"#);
        refused("--initial-cluster-state old", r#"invalid value "old" for flag -initial-cluster-state: invalid value"#);
        let scheme =
            r#"invalid value "foo" for flag -listen-client-urls: URL scheme must be http, https, unix, or unixs: foo"#;
        refused("--listen-client-urls foo", scheme);
        assert_eq!(parse("-h").err(), Some(ParseError::Help));
    }

    #[test]
    fn configuration_file_contains_flags_and_sections_for_tls() {
        let text = "# a comment\nname: infra0\nheartbeat-interval: 200\nclient-transport-security:\n  cert-file: a.crt\npeer-transport-security:\n  cert-file: 'b.crt'\n";
        let values = Values::from_file(text, false).expect("valid");
        assert_eq!((values.text("name"), values.text("cert-file")), ("infra0", "a.crt"));
        assert_eq!((values.text("peer-cert-file"), values.uint("heartbeat-interval")), ("b.crt", 200));
        assert!(Values::from_file("name infra0", false).is_err());
        let urls = "unexpected error setting up listen-peer-urls: URL scheme must be http, https, unix, or unixs: foo";
        assert_eq!(Values::from_file("listen-peer-urls: foo", false).err(), Some(FileError::Urls(urls.into())));
    }

    #[test]
    fn release_3_6_has_feature_gates_and_renamed_experimental_flags() {
        let parse = |line: &str| Values::parse(&[line.to_owned()], true);
        let values = parse("--feature-gates=InitialCorruptCheck=true,LeaseCheckpoint=false").expect("valid");
        assert!(values.bool("experimental-initial-corrupt-check"));
        assert_eq!(values.uint("snapshot-count"), 10_000);
        let values = parse("--watch-progress-notify-interval=5s").expect("valid");
        assert_eq!(values.text("experimental-watch-progress-notify-interval"), "5s");
        let refused = |line: &str, words: &str| assert_eq!(parse(line).err(), Some(ParseError::Bad(words.into())));
        refused("--enable-v2", "flag provided but not defined: -enable-v2");
        let unknown = "invalid value \"X=true\" for flag -feature-gates: unrecognized feature gate: X";
        refused("--feature-gates=X=true", unknown);
    }
}
