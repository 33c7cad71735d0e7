//! Completes the names of subcommands and flags.

use crate::{Found, HELP_FLAG};

/// A way to complete a word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    /// The whole word.
    pub text: String,
    /// The description of the command or flag.
    pub help: &'static str,
    /// Whether a space can follow; false for `--flag=`.
    pub complete: bool,
}

impl<R: Copy> Found<R> {
    /// The subcommands that begin with `word`, in the order of their declaration.
    pub fn complete_command(&self, word: &str) -> Vec<Completion> {
        let children = self.command().children_in(self.version);
        children
            .filter(|child| child.name.starts_with(word) && !child.is_hidden() && child.deprecated.is_empty())
            .map(|child| Completion { text: child.name.to_owned(), help: child.short, complete: true })
            .collect()
    }

    /// The declared flags that begin with `word`, in their long form. Inherited flags come last.
    pub fn complete_flag(&self, word: &str) -> Vec<Completion> {
        let flags = self.unparsed();
        let declared = flags.known().iter().filter(|flag| flag.name != HELP_FLAG.name);
        declared
            .filter(|flag| flag.deprecated.is_empty() && flag.versions.contain(self.version))
            .map(|flag| {
                let complete = flag.bare.is_some();
                let text = format!("--{}{}", flag.name, if complete { "" } else { "=" });
                Completion { text, help: flag.usage, complete }
            })
            .filter(|completion| completion.text.starts_with(word))
            .collect()
    }
}
