//! Log lines in the format of zap's JSON encoder.

use std::fmt::Write;

use serde::{Deserialize, Serialize};

/// The source location that the logger shows for Raft's lines.
pub const RAFT_CALLER: &str = "etcdserver/zap_raft.go:77";

/// A line of a member's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogView {
    /// The time in microseconds.
    pub at: u64,
    /// `info`, `warn`, `fatal` and so on.
    pub level: String,
    /// The message.
    pub text: String,
    /// The position in etcd's source that logs this line; empty for lines that do not exist there.
    pub caller: String,
    /// The fields after the message as JSON, each as `,"key":value`.
    pub fields: String,
}

impl LogView {
    /// The line in the format of the log. `epoch` is the time when the world began, in seconds since 1970.
    pub fn json(&self, epoch: u64) -> String {
        let at = epoch.saturating_mul(1_000_000).saturating_add(self.at).cast_signed();
        if self.caller.is_empty() {
            // Fatal errors are printed by the program that contains the member.
            let fields = Fields::default().text("error", &self.text).finish();
            return log_line(at, &self.level, "etcdmain/etcd.go:204", "discovery failed", &fields);
        }
        log_line(at, &self.level, &self.caller, &self.text, &self.fields)
    }
}

/// The fields of a line, each as `,"key":value`.
#[derive(Clone, Debug, Default)]
pub struct Fields(String);

impl Fields {
    /// Adds a field with a JSON value.
    pub fn raw(mut self, key: &str, json: impl core::fmt::Display) -> Fields {
        // Writing to a `String` cannot fail.
        let _ = write!(self.0, ",\"{key}\":{json}");
        self
    }

    /// Adds a field with a text.
    pub fn text(self, key: &str, value: &str) -> Fields {
        self.raw(key, quoted(value))
    }

    /// Adds an id in hexadecimal, as text.
    pub fn id(self, key: &str, id: u64) -> Fields {
        self.raw(key, format_args!("\"{id:x}\""))
    }

    /// Adds a list of texts.
    pub fn texts(self, key: &str, values: &[String]) -> Fields {
        let list: Vec<String> = values.iter().map(|value| quoted(value)).collect();
        self.raw(key, format_args!("[{}]", list.join(",")))
    }

    /// All fields, beginning with a comma unless there are none.
    pub fn finish(self) -> String {
        self.0
    }
}

/// Formats a line of a member like zap. `at` is in microseconds since 1970.
pub fn log_line(at: i64, level: &str, caller: &str, text: &str, fields: &str) -> String {
    let logger = if caller == RAFT_CALLER { "raft" } else { "" };
    log_line_of(logger, at, level, caller, text, fields)
}

/// The same for the logger with this name, which can be empty.
pub fn log_line_of(logger: &str, at: i64, level: &str, caller: &str, text: &str, fields: &str) -> String {
    let logger = if logger.is_empty() { String::new() } else { format!("\"logger\":\"{logger}\",") };
    let (at, text) = (calendar::rfc3339::shortest(at), quoted(text));
    format!("{{\"level\":\"{level}\",\"ts\":\"{at}\",{logger}\"caller\":\"{caller}\",\"msg\":{text}{fields}}}")
}

/// A JSON string. Unlike Go's own encoder, zap does not escape `<`, `>` and `&`.
fn quoted(text: &str) -> String {
    json::Value::from(text).to_string()
}
