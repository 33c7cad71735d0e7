//! The log of a component in klog's format (`k8s.io/klog/v2`).

use crate::Clock;
use sim::Time;
use std::collections::VecDeque;

/// The number of lines that are kept.
const KEPT: usize = 200;

/// The last lines of a component's log. They are on the machine's disk, so they survive the process.
#[derive(Clone, Debug)]
pub struct Log {
    clock: Clock,
    lines: VecDeque<String>,
    /// The total number of lines written.
    count: u64,
}

impl Log {
    pub fn new(clock: Clock) -> Self {
        Self { clock, lines: VecDeque::new(), count: 0 }
    }

    /// Logs information. `place` is the source location in the real component, for messages that people search for.
    pub fn info(&mut self, now: Time, place: &str, text: &str) {
        self.klog("I", now, place, text);
    }

    /// Logs a warning.
    pub fn warn(&mut self, now: Time, place: &str, text: &str) {
        self.klog("W", now, place, text);
    }

    /// Logs an error.
    pub fn error(&mut self, now: Time, place: &str, text: &str) {
        self.klog("E", now, place, text);
    }

    /// Logs the error with which the process exits.
    pub fn fatal(&mut self, now: Time, place: &str, text: &str) {
        self.klog("F", now, place, text);
    }

    fn klog(&mut self, level: &str, now: Time, place: &str, text: &str) {
        // 2026-01-01T00:00:05.123456Z
        let stamp = self.clock.micros(now);
        let part = |from: usize, to: usize| stamp.get(from..to).unwrap_or_default();
        let line = [level, part(5, 7), part(8, 10), " ", part(11, 26), "       1 ", place, "] ", text].concat();
        self.raw(line);
    }

    /// Adds a line without a header, as programs print it before logging is set up.
    pub fn raw(&mut self, line: String) {
        self.lines.push_back(line);
        self.count += 1;
        if self.lines.len() > KEPT {
            self.lines.pop_front();
        }
    }

    /// The lines, the oldest first.
    pub fn lines(&self) -> impl Iterator<Item = &String> {
        self.lines.iter()
    }

    /// The total number of lines written.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// The lines after the first `count`, as far as they are kept.
    pub fn since(&self, count: u64) -> Vec<String> {
        let new = usize::try_from(self.count.saturating_sub(count)).unwrap_or(usize::MAX).min(self.lines.len());
        self.lines.iter().skip(self.lines.len() - new).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_lines_have_klog_headers_and_the_oldest_are_dropped_first() {
        let mut log = Log::new(Clock { epoch: 1_767_225_600 });
        log.info(Time(5_000_042), "server.go:1", "began");
        assert_eq!(log.since(0), ["I0101 00:00:05.000042       1 server.go:1] began"]);
        (0..KEPT).for_each(|number| log.raw(number.to_string()));
        assert_eq!((log.lines().count(), log.count()), (KEPT, KEPT as u64 + 1));
        assert_eq!(log.lines().next().map(String::as_str), Some("0"));
        assert_eq!(log.since(log.count() - 1), [(KEPT - 1).to_string()]);
    }
}
