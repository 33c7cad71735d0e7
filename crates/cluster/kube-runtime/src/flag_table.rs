//! The flags that the real components have, with their types and defaults. `cargo xtask codegen --flags` writes the table.

/// Each line has components, a type, and flags as `NAME` or `NAME=DEFAULT`.
const TABLE: &str = include_str!("flags.txt");

/// The type of a flag's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FlagType {
    Bool,
    Int,
    Float,
    Duration,
    Ip,
    /// Any text, which can also be left out.
    Optional,
    String,
}

/// A flag of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flag {
    pub name: &'static str,
    pub kind: FlagType,
    /// Empty if it is the zero value of its type, or too long for the table.
    pub default: &'static str,
}

/// All flags of a component; none for another program.
pub fn flags(component: &str) -> impl Iterator<Item = Flag> {
    let parse_line = move |line: &'static str| {
        let (components, rest) = line.split_once(' ')?;
        components.split(',').find(|known| *known == component)?;

        let (kind, entries) = rest.split_once(' ')?;
        let kind = match kind {
            "bool" => FlagType::Bool,
            "int" => FlagType::Int,
            "float" => FlagType::Float,
            "duration" => FlagType::Duration,
            "ip" => FlagType::Ip,
            "optional" => FlagType::Optional,
            _ => FlagType::String,
        };
        Some(entries.split(' ').map(move |entry| {
            let (name, default) = entry.split_once('=').unwrap_or((entry, ""));
            Flag { name, kind, default }
        }))
    };
    TABLE.lines().filter_map(parse_line).flatten()
}

/// Finds a flag of a component by its name without hyphens. An underscore in the name counts as a hyphen.
pub fn find(component: &str, name: &str) -> Option<Flag> {
    let name = name.replace('_', "-");
    flags(component).find(|flag| flag.name == name)
}

/// Parses a value as Go's `strconv.ParseBool` does.
fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Some(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Some(false),
        _ => None,
    }
}

impl Flag {
    /// Whether the next word is its value, if it has no `=`.
    pub fn needs_value(&self) -> bool {
        !matches!(self.kind, FlagType::Bool | FlagType::Optional)
    }

    /// Checks a value.
    ///
    /// # Errors
    /// The message of pflag's parser for the type.
    pub fn check(&self, value: &str) -> Result<(), String> {
        let parser = match self.kind {
            FlagType::Bool if parse_bool(value).is_none() => "Bool",
            FlagType::Int if value.parse::<i64>().is_err() => "Int",
            FlagType::Int if self.name.ends_with("-port") && value.parse::<u16>().is_err() => "Int",
            FlagType::Float if value.parse::<f32>().is_err() => "Float",
            FlagType::Duration => return calendar::duration::parse(value).map(drop),
            FlagType::Ip if !value.is_empty() && value.parse::<std::net::IpAddr>().is_err() => {
                return Err(format!("failed to parse IP: {value:?}"));
            }
            _ => return Ok(()),
        };
        Err(format!("strconv.Parse{parser}: parsing {value:?}: invalid syntax"))
    }

    /// Whether the component works with this value as it does without the flag.
    pub fn is_default(&self, value: &str) -> bool {
        let nanoseconds = |text| calendar::duration::parse(text).unwrap_or(0);
        match self.kind {
            FlagType::Bool => parse_bool(value) == Some(!self.default.is_empty()),
            FlagType::Duration => nanoseconds(value) == nanoseconds(self.default),
            FlagType::Int | FlagType::Float if self.default.is_empty() => value == "0",
            _ => value.strip_suffix('/').unwrap_or(value) == self.default,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_component_has_only_its_own_flags() {
        assert_eq!(find("kube-apiserver", "apiserver-count").map(|flag| flag.kind), Some(FlagType::Int));
        assert_eq!(find("kubelet", "seccomp-default").map(|flag| flag.kind), Some(FlagType::Bool));
        assert_eq!(find("kube-proxy", "leader-elect"), None);
    }

    #[test]
    fn a_default_is_recognized_in_any_spelling() {
        let is_default = |name, value| find("kubelet", name).expect("it exists").is_default(value);
        assert!(is_default("sync-frequency", "60s"));
        assert!(is_default("register-node", "True"));
        assert!(!is_default("register-node", "false"));
        assert!(!is_default("port", "10251"));
    }
}
