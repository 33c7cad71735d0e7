//! The log of `etcd`: JSON lines of zap on standard error, including those of the member.

use etcd::server::{Fields, LogView, log_line};
use shell::Process;
use std::cell::Cell;

use crate::log::file_error;

/// The destinations and level of the log.
pub struct Report<'a> {
    process: &'a Process,
    threshold: usize,
    outputs: Vec<Output>,
    /// The message and the fields of the last line with the level `error` or a higher one.
    pub last_error: Cell<Option<(String, String)>>,
}

/// A destination of `--log-outputs`.
enum Output {
    Stderr,
    Stdout,
    File(String),
}

const LEVELS: [&str; 7] = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"];

/// The position of a level. Its case does not matter.
fn position(name: &str) -> Option<usize> {
    LEVELS.iter().position(|known| known.eq_ignore_ascii_case(name))
}

/// Whether `--log-level` has a known value. An empty one means `info`.
pub fn is_level(name: &str) -> bool {
    name.is_empty() || position(name).is_some()
}

impl<'a> Report<'a> {
    pub fn new(process: &'a Process, level: &str, outputs: &str) -> Report<'a> {
        let threshold = position(level).unwrap_or(1);
        let output = |name| match name {
            "stdout" => Output::Stdout,
            "" | "default" | "stderr" | "systemd/journal" => Output::Stderr,
            file => Output::File(file.to_owned()),
        };
        Report { process, threshold, outputs: outputs.split(',').map(output).collect(), last_error: Cell::new(None) }
    }

    /// Opens the files of the log. If one cannot be opened, returns the reason, and the log goes to standard error.
    pub fn check_outputs(&mut self) -> Option<String> {
        let why = self.outputs.iter().find_map(|output| {
            let Output::File(file) = output else { return None };
            let error = self.process.fs().append(&self.process.path(file), b"").err()?;
            Some(format!("open sink {}: {}", go_compat::quote(file), file_error("open", file, error)))
        });
        if why.is_some() {
            self.outputs = vec![Output::Stderr];
        }
        why
    }

    pub async fn info(&self, caller: &str, text: &str, fields: Fields) {
        self.line("info", caller, text, fields).await;
    }

    pub async fn warn(&self, caller: &str, text: &str, fields: Fields) {
        self.line("warn", caller, text, fields).await;
    }

    /// Logs the error with which the program exits.
    pub async fn fatal(&self, caller: &str, text: &str, error: &str) {
        let stack = "go.etcd.io/etcd/server/v3/etcdmain.startEtcdOrProxyV2\n\tgo.etcd.io/etcd/server/v3/etcdmain/etcd.go:204\ngo.etcd.io/etcd/server/v3/etcdmain.Main\n\tgo.etcd.io/etcd/server/v3/etcdmain/main.go:40\nmain.main\n\tgo.etcd.io/etcd/server/v3/main.go:31\nruntime.main\n\truntime/proc.go:285";
        let fields = Fields::default().text("error", error).text("stacktrace", stack);
        self.line("fatal", caller, text, fields).await;
    }

    pub async fn line(&self, level: &str, caller: &str, text: &str, fields: Fields) {
        self.write(self.process.wall_clock(), level, caller, text, &fields.finish()).await;
    }

    /// Writes a log line of the member.
    pub async fn member(&self, line: &LogView) {
        let began = self.process.wall_clock().saturating_sub_unsigned(self.process.now());
        self.write(began.saturating_add_unsigned(line.at), &line.level, &line.caller, &line.text, &line.fields).await;
    }

    async fn write(&self, at: i64, level: &str, caller: &str, text: &str, fields: &str) {
        if position(level) >= position("error") {
            self.last_error.set(Some((text.to_owned(), fields.to_owned())));
        }
        if position(level).is_some_and(|level| level < self.threshold) {
            return;
        }
        let line = log_line(at, level, caller, text, fields) + "\n";
        for output in &self.outputs {
            match output {
                Output::Stderr => self.process.eprint(&line),
                Output::Stdout => self.process.print(&line).await,
                // A full disk must not end the member.
                Output::File(file) => drop(self.process.fs().append(&self.process.path(file), line.as_bytes())),
            }
        }
    }
}
