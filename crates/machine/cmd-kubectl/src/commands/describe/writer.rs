//! Formats the output of `describe` (`k8s.io/kubectl/pkg/describe`, `PrefixWriter`).

use std::fmt::Display;

use json::{Map, Value};

use crate::age;
use go_compat::go_json;
use go_compat::tabwriter::{Fill, align};

pub use kube_api::patch::go_map as go_value;
pub use kube_api::selector::{show as selector, show_labels as formatted};

/// Annotations that `describe` omits.
const HIDDEN: [&str; 1] = ["kubectl.kubernetes.io/last-applied-configuration"];
/// The maximum length of an annotation. Longer ones are cut and printed on separate lines.
const LONGEST: usize = 140;

/// Collects lines. Their columns are aligned when they are flushed.
#[derive(Default)]
pub struct Writer {
    done: String,
    pending: String,
}

impl Writer {
    /// Adds a text, indented by two blanks per level.
    pub fn text(&mut self, level: usize, text: impl Display) {
        self.pending.push_str(&"  ".repeat(level));
        self.pending.push_str(&text.to_string());
    }

    pub fn line(&mut self, level: usize, text: impl Display) {
        self.text(level, text);
        self.pending.push('\n');
    }

    /// `Name:  value`
    pub fn field(&mut self, level: usize, name: &str, value: impl Display) {
        self.line(level, format_args!("{name}:\t{value}"));
    }

    /// Adds a field, unless its value is empty.
    pub fn some(&mut self, level: usize, name: &str, value: &str) {
        if !value.is_empty() {
            self.field(level, name, value);
        }
    }

    /// Adds a table of conditions with these fields, if there are any. `padding` follows each cell but the last.
    pub fn conditions(&mut self, conditions: &Value, fields: &[&str], padding: &str) {
        if conditions.items().is_empty() {
            return;
        }

        let titles = fields.iter().map(|field| field[..1].to_uppercase() + &field[1..]);
        let rules = fields.iter().map(|field| "-".repeat(if *field == "lastProbeTime" { 17 } else { field.len() }));
        self.line(0, "Conditions:");
        self.line(1, titles.collect::<Vec<_>>().join("\t"));
        self.line(1, rules.collect::<Vec<_>>().join("\t"));

        for condition in conditions.items() {
            let cell = |field: &&str| match field.ends_with("Time") {
                true => time_or_zero(&condition[*field]),
                false => string(&condition[*field]),
            };
            self.line(1, fields.iter().map(cell).collect::<Vec<_>>().join(&format!("{padding}\t")));
        }
    }

    /// Aligns the columns of the lines so far.
    pub fn flush(&mut self) {
        self.done.push_str(&align(&std::mem::take(&mut self.pending), Fill::Blanks));
    }

    pub fn finish(mut self) -> String {
        self.flush();
        self.done
    }

    /// The lines with their tabs.
    pub fn raw(self) -> String {
        self.pending
    }

    /// `Labels:  a=b`, with a line for each further label.
    pub fn labels(&mut self, title: &str, labels: &Value) {
        let pairs = pairs(labels.as_object());
        let lines: Vec<String> = pairs.iter().map(|(key, value)| format!("{key}={value}")).collect();
        self.list(title, &lines);
    }

    /// A list with one value per line.
    pub fn list(&mut self, title: &str, lines: &[String]) {
        if lines.is_empty() {
            self.field(0, title, "<none>");
        }
        for (i, line) in lines.iter().enumerate() {
            if i == 0 { self.field(0, title, line) } else { self.line(0, format_args!("\t{line}")) }
        }
    }

    pub fn annotations(&mut self, title: &str, annotations: &Value) {
        let pairs = pairs(annotations.as_object());
        let shown: Vec<_> = pairs.into_iter().filter(|(key, _)| !HIDDEN.contains(&key.as_str())).collect();
        if shown.is_empty() {
            self.field(0, title, "<none>");
        }
        for (i, (key, value)) in shown.iter().enumerate() {
            let value = value.strip_suffix('\n').unwrap_or(value);
            self.text(0, if i == 0 { format!("{title}:\t") } else { "\t".to_owned() });
            if key.len() + value.len() + 2 <= LONGEST && !value.contains('\n') {
                self.line(0, format_args!("{key}: {value}"));
                continue;
            }
            self.line(0, format_args!("{key}:"));
            for part in value.split('\n') {
                let short: String = part.chars().take(LONGEST - 2).collect();
                let more = if short.len() < part.len() { "..." } else { "" };
                self.line(0, format_args!("\t  {short}{more}"));
            }
        }
    }
}

fn pairs(map: Option<&Map>) -> Vec<(String, String)> {
    let mut pairs: Vec<(String, String)> =
        map.into_iter().flatten().map(|(key, value)| (key.to_string(), plain(value))).collect();
    pairs.sort();
    pairs
}

/// The string in a value; empty for other types.
pub fn string(value: &Value) -> String {
    value.text().to_owned()
}

/// A value as text.
pub fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.to_string(),
        Value::Null => String::new(),
        other => go_json::compact(other),
    }
}

/// The number in a value; 0 for other types.
pub fn number(value: &Value) -> i64 {
    value.as_i64().unwrap_or(0)
}

/// A time in long form.
pub fn time(value: &Value) -> String {
    value.as_str().map(age::long).unwrap_or_default()
}

/// A time in long form, or Go's zero time if it is missing.
pub fn time_or_zero(value: &Value) -> String {
    value.as_str().map_or_else(|| "Mon, 01 Jan 0001 00:00:00 +0000".to_owned(), age::long)
}

/// The strings of a list, joined with `separator`.
pub fn joined(value: &Value, separator: &str) -> String {
    value.items().iter().map(plain).collect::<Vec<_>>().join(separator)
}

/// A list in Go's format: `[a b]`.
pub fn bracketed(value: &Value) -> String {
    format!("[{}]", joined(value, " "))
}

/// The keys of a map, sorted.
pub fn keys(value: &Value) -> Vec<String> {
    let mut keys: Vec<String> =
        value.as_object().map(|map| map.keys().map(ToString::to_string).collect()).unwrap_or_default();
    keys.sort_unstable();
    keys
}

/// `True`, `False` or `<unset>`.
pub fn truth(value: &Value) -> &'static str {
    match value.as_bool() {
        Some(true) => "True",
        Some(false) => "False",
        None => "<unset>",
    }
}

/// The controller of an object: `ReplicaSet/web-1`.
pub fn controller(object: &Value) -> Option<String> {
    let owner = object["metadata"]["ownerReferences"].items().iter().find(|owner| owner["controller"] == true)?;
    Some(format!("{}/{}", string(&owner["kind"]), string(&owner["name"])))
}
