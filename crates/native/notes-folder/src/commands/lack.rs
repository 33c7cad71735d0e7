//! The warning about files that a command needs, or may need, and that are not published.

use std::fmt;

/// The most paths that a warning names, and the most characters of its command.
const NAMED_MAX: usize = 10;
const COMMAND_MAX: usize = 100;

/// Files or folders that a command does not get.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lack {
    pub note: String,
    pub command: String,
    pub cause: Cause,
    /// Whole paths.
    pub paths: Vec<String>,
}

/// Why a command does not publish a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// It is a namesake, or only matches from the top folder.
    OtherPath,
    WholeFolder,
    NotChart,
    NotKustomization,
    Computed,
    UnknownProgram,
}

impl fmt::Display for Lack {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let command: String = self.command.lines().next().unwrap_or_default().chars().take(COMMAND_MAX).collect();
        let named: Vec<String> = self.paths.iter().take(NAMED_MAX).map(|path| format!("{path:?}")).collect();
        write!(out, "In {:?}, {command:?} does not get {}", self.note, named.join(", "))?;
        if self.paths.len() > NAMED_MAX {
            write!(out, " and {} more", self.paths.len() - NAMED_MAX)?;
        }

        let reason = match self.cause {
            Cause::OtherPath => "its path does not lead there",
            Cause::WholeFolder => "it does not name the files one by one",
            Cause::NotChart => "that folder is not a chart",
            Cause::NotKustomization => "that folder has no kustomization",
            Cause::Computed => "its paths are only known when it runs",
            Cause::UnknownProgram => "Kubarium does not know what this program reads",
        };
        write!(out, ", because {reason}. If it needs a file, a link in a note would publish that.")
    }
}
