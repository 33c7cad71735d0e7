//! Finds the command of a command line (cobra: command.go, `Find`, `SuggestionsFor`).

use go_compat::{distance, quote};

use crate::{Command, Flag, Flags, HELP_FLAG, Version};

/// Names up to this edit distance are suggested for a misspelled one.
const SUGGESTION_DISTANCE: usize = 2;

/// How a program matches words with its commands.
#[derive(Clone, Copy, Debug)]
pub struct Lookup {
    /// Commands that this version does not have are unknown.
    pub version: Version,
    /// Whether an unambiguous prefix names a command (cobra: `EnablePrefixMatching`).
    pub prefixes: bool,
}

/// The command of a command line.
#[derive(Clone)]
pub struct Found<R: 'static> {
    /// The commands from the root to the one that was found.
    pub chain: Vec<&'static Command<R>>,
    /// The words without the names of these commands.
    pub rest: Vec<String>,
    command: &'static Command<R>,
    pub(crate) version: Version,
}

/// Follows the words after the program's name from `root`, as far as they are full names or aliases of commands.
pub fn find<R: Copy>(root: &'static Command<R>, words: &[String]) -> Found<R> {
    Lookup { version: Version::LATEST, prefixes: false }.find(root, words)
}

impl Lookup {
    /// Follows the words after the program's name from `root`, as far as they name commands.
    pub fn find<R: Copy>(self, root: &'static Command<R>, words: &[String]) -> Found<R> {
        let mut found = Found { chain: vec![root], rest: words.to_vec(), command: root, version: self.version };
        while let Some(at) = found.unparsed().first_word(&found.rest)
            && let Some(child) = self.child(found.command, &found.rest[at])
        {
            found.rest.remove(at);
            found.chain.push(child);
            found.command = child;
        }
        found
    }

    fn child<R: Copy>(self, command: &Command<R>, word: &str) -> Option<&'static Command<R>> {
        let children = || command.children_in(self.version);
        children().find(|child| child.is_called(word)).or_else(|| {
            let mut matches = children().filter(|child| self.prefixes && child.name.starts_with(word));
            matches.next().filter(|_| matches.next().is_none())
        })
    }
}

impl<R: Copy> Found<R> {
    /// The last command of the chain.
    pub fn command(&self) -> &'static Command<R> {
        self.command
    }

    /// The names of the commands: `git remote add`.
    pub fn path(&self) -> String {
        self.chain.iter().map(|command| command.name).collect::<Vec<_>>().join(" ")
    }

    /// The first remaining word that is neither a flag nor a flag's value.
    pub fn word(&self) -> Option<&str> {
        self.unparsed().first_word(&self.rest).map(|at| self.rest[at].as_str())
    }

    /// Parses the remaining words. The command has its own flags, `--help`, and the persistent flags of its parents.
    /// Flags of other versions are included, so that you can read their defaults; see [`Flags::check_version`].
    ///
    /// # Errors
    /// pflag's message for an unknown flag or an invalid value.
    pub fn flags(&self) -> Result<Flags, String> {
        let mut flags = self.unparsed();
        flags.parse(&self.rest)?;
        Ok(flags)
    }

    /// The first long flag that the command does not have, with its dashes.
    pub fn unknown_flag(&self) -> Option<&str> {
        let known = self.unparsed();
        let names = self.rest.iter().take_while(|word| *word != "--").filter_map(|word| word.split('=').next());
        names.filter(|name| name.starts_with("--")).find(|name| known.spelled(name).is_none())
    }

    /// The command's flags with their defaults.
    pub fn unparsed(&self) -> Flags {
        let mut flags = Flags::of(self.command.local_flags().chain([&HELP_FLAG]).collect::<Vec<&Flag>>());
        self.chain.iter().rev().skip(1).for_each(|parent| flags.inherit(parent.persistent));
        flags.accepts_underscores = self.chain.iter().any(|command| command.accepts_underscores);
        flags
    }

    /// The subcommands that somebody who typed an unknown one may have meant.
    pub fn suggestions(&self, typed: &str) -> Vec<&'static str> {
        let typed = typed.to_lowercase();
        let is_close = |child: &&Command<R>| {
            distance(&typed, child.name) <= SUGGESTION_DISTANCE
                || child.name.starts_with(&typed)
                || child.suggest_for.contains(&typed.as_str())
        };
        // cobra does not count its help command as available (`IsAvailableCommand`).
        let visible = self.command.children_in(self.version).filter(|child| !child.is_hidden() && child.name != "help");
        visible.filter(is_close).map(|child| child.name).collect()
    }

    /// The error for an unknown subcommand (cobra: `legacyArgs`). It ends with a line break only if it has suggestions.
    pub fn unknown_command(&self, typed: &str) -> String {
        let mut message = format!("unknown command {} for {}", quote(typed), quote(&self.path()));
        let close = self.suggestions(typed);
        if !close.is_empty() {
            message.push_str(&format!("\n\nDid you mean this?\n\t{}\n", close.join("\n\t")));
        }
        message
    }
}
