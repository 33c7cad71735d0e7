//! Log lines in the format of Go's zap logger, which etcdctl and its client print to standard error.

use calendar::rfc3339;
use etcd::server::{Fields, log_line_of};
use shell::{FsError, Process};

use crate::print::{Object, json_quote};

/// Prints a line as JSON: `{"level":"warn","ts":…,"logger":…,"caller":…,"msg":…, fields}`. `logger` can be empty.
pub fn json(process: &Process, level: &str, logger: &str, caller: &str, message: &str, fields: Fields) {
    process.eprint(log_line_of(logger, process.wall_clock(), level, caller, message, &fields.finish()) + "\n");
}

/// Formats a line as JSON with the time in seconds, as etcdctl 3.4 does for operations on files.
pub fn json_of_fields(process: &Process, caller: &str, message: &str, fields: &[(&str, String)]) {
    let head = Object::new()
        .raw("level", json_quote("info"))
        .raw("ts", process.wall_clock() as f64 / 1e6)
        .raw("caller", json_quote(caller))
        .raw("msg", json_quote(message));
    let line = fields.iter().fold(head, |line, (key, value)| line.raw(key, value));
    process.eprint(line.finish() + "\n");
}

/// Formats a line for people: time, level, caller, message, and the fields as JSON, separated by tabs.
pub fn console(process: &Process, level: &str, caller: &str, message: &str, fields: &[(&str, String)]) {
    let time = rfc3339::seconds(process.unix_time());
    let fields: Vec<_> = fields.iter().map(|(k, v)| format!("{}: {v}", json_quote(k))).collect();
    let tail = if fields.is_empty() { String::new() } else { format!("\t{{{}}}", fields.join(", ")) };
    process.eprint(format!("{time}\t{level}\t{caller}\t{message}{tail}\n"));
}

/// Prints an informational line in the format of capnslog, the logger of 3.3.
pub fn capnslog(process: &Process, package: &str, message: &str) {
    let time = rfc3339::seconds(process.unix_time()).replace('T', " ").replace('Z', "");
    let micros = process.wall_clock() % 1_000_000;
    process.eprint(format!("{time}.{micros:06} I | {package}: {message}\n"));
}

/// A file error in Go's words: `open x.db: no such file or directory`.
pub fn file_error(operation: &str, path: &str, error: FsError) -> String {
    let text = error.to_string();
    let mut chars = text.chars();
    let lower = chars.next().map(|c| c.to_ascii_lowercase()).into_iter().chain(chars).collect::<String>();
    format!("{operation} {path}: {lower}")
}
