//! Decides what a command line asks for, and reports all errors that occur before a command runs (cobra 1.1.3:
//! command.go, `execute`).

use cobra::{Found, Lookup};

use super::{Command, Flags, Run, usage, usage_cobra, version};

use program::Release;

/// The layout of help texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UsageStyle {
    /// Etcdctl's own layout with NAME, USAGE, COMMANDS, OPTIONS and GLOBAL OPTIONS, always on standard output.
    Etcdctl,
    /// Cobra's layout, on standard error if it follows an error.
    Cobra,
    /// Cobra's layout with the commands of the root in groups, and without the root's flags.
    Grouped(&'static [CommandGroup]),
}

/// A title, and the names of its commands, separated by spaces.
pub type CommandGroup = (&'static str, &'static str);

/// A program with commands.
pub struct Tool {
    pub root: &'static Command,
    pub style: UsageStyle,
    /// The release that it reports.
    pub release: Release,
}

/// The result of parsing a command line.
pub enum Resolution {
    Run {
        chain: Vec<&'static Command>,
        flags: Flags,
    },
    Help {
        chain: Vec<&'static Command>,
    },
    /// `help nosuch`, with the words after `help`.
    UnknownHelpTopic(Vec<String>),
    Error(UsageError),
}

/// An unknown command or an invalid flag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UsageError {
    UnknownCommand { message: String },
    Flags { message: String, usage: String },
}

/// The command that cobra adds to the root. List it last.
pub static HELP: Command = Command::group("help", "[command]", "Explains a command", &[])
    .long("Shows what a command does and which flags it takes.\nName the command after the word help.");

impl Tool {
    /// Parses the words after the program name.
    pub fn resolve(&self, args: &[String]) -> Resolution {
        let found = self.find(args);
        if let Some(word) = unknown_command(&found) {
            return Resolution::Error(UsageError::UnknownCommand { message: found.unknown_command(word) });
        }
        self.read_flags(&found)
            .unwrap_or_else(|message| Resolution::Error(UsageError::Flags { message, usage: self.usage(&found.chain) }))
    }

    fn read_flags(&self, found: &Found<Run>) -> Result<Resolution, String> {
        let (command, chain) = (found.command(), found.chain.clone());
        let flags = found.flags()?;
        flags.check_version(version(&self.release))?;
        if std::ptr::eq(command, &HELP) && !flags.wants_help() {
            return Ok(self.help(flags.args));
        }
        if flags.wants_help() || command.run.is_none() {
            return Ok(Resolution::Help { chain });
        }
        command.check_required(&flags)?;
        Ok(Resolution::Run { chain, flags })
    }

    fn help(&self, topic: Vec<String>) -> Resolution {
        let found = self.find(&topic);
        match unknown_command(&found) {
            Some(_) => Resolution::UnknownHelpTopic(topic),
            None => Resolution::Help { chain: found.chain },
        }
    }

    /// The help text for an unknown help topic. It lacks the help flag, because cobra only adds that when a command
    /// runs.
    pub fn usage_of_root(&self) -> String {
        let help = |line: &&str| !line.starts_with("  -h, --help");
        self.usage(&[self.root]).split_inclusive('\n').filter(help).collect()
    }

    /// The usage of the last command of `chain`.
    pub fn usage(&self, chain: &[&'static Command]) -> String {
        match self.style {
            UsageStyle::Etcdctl => usage::etcdctl_usage(chain, &self.release),
            UsageStyle::Cobra => usage_cobra::cobra_usage(chain, &self.release, &[]),
            UsageStyle::Grouped(groups) => usage_cobra::cobra_usage(chain, &self.release, groups),
        }
    }

    /// The output of `--help`. With groups, it has more than the usage that follows an error.
    pub fn help_text(&self, chain: &[&'static Command]) -> String {
        let usage = self.usage(chain);
        let (UsageStyle::Grouped(_), Some(command)) = (self.style, chain.last()) else { return usage };
        let description = if command.long.is_empty() { command.short } else { command.long };
        let name = self.root.name;
        format!(
            "{description}\n\n{usage}Use \"{name} options\" for a list of global command-line options (applies to all \
             commands).\n"
        )
    }

    /// Finds the command that the words name, in full or by a prefix.
    pub(super) fn find(&self, words: &[String]) -> Found<Run> {
        Lookup { version: version(&self.release), prefixes: true }.find(self.root, words)
    }

    /// The declaration of the command that the words select.
    pub fn declaration(&self, words: &[String]) -> program::Declaration {
        program::Declaration::of_cobra(&self.find(words), version(&self.release))
    }
}

/// The word that names no command. Only the root rejects such a word; other groups show their help.
fn unknown_command(found: &Found<Run>) -> Option<&str> {
    found.word().filter(|_| found.chain.len() == 1)
}
