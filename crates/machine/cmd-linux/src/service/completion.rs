//! Tab completion for the tools of systemd (systemd: `shell-completion/bash`).

use super::{journalctl, systemctl, unit};
use program::completion::{Position, matching, options, position};
use shell::{Candidate, Files};

const VERBS_WITH_UNITS: &str = "cat disable enable is-active is-enabled is-failed reload reload-or-restart \
    reset-failed restart show start status stop try-restart";
const OTHER_VERBS: &str = "daemon-reexec daemon-reload halt list-unit-files list-units poweroff reboot";

pub fn systemctl(words: &[String], files: &Files) -> Vec<Candidate> {
    match position(&systemctl::OPTIONS, words) {
        (word, Position::Option) => options(&systemctl::OPTIONS, word),
        (word, Position::Operand(earlier)) => match earlier.first() {
            None => matching(VERBS_WITH_UNITS.split(' ').chain(OTHER_VERBS.split(' ')), word),
            Some(typed) if VERBS_WITH_UNITS.split(' ').any(|verb| verb == *typed) => {
                matching(unit::installed(files), word)
            }
            Some(_) => Vec::new(),
        },
        (_, Position::Value(_)) => Vec::new(),
    }
}

pub fn journalctl(words: &[String], files: &Files) -> Vec<Candidate> {
    match position(&journalctl::OPTIONS, words) {
        (word, Position::Option) if word.starts_with("--unit=") => {
            matching(unit::installed(files).iter().map(|name| format!("--unit={name}")), word)
        }
        (word, Position::Option) => options(&journalctl::OPTIONS, word),
        (word, Position::Value("--unit")) => matching(unit::installed(files), word),
        _ => Vec::new(),
    }
}
