//! The declaration of a command (cobra: `Command`).

use crate::{Flag, Flags, Version, Versions};

/// A command. `R` is the type of the function that runs it.
pub struct Command<R: 'static> {
    pub name: &'static str,
    pub aliases: &'static [&'static str],
    /// Unknown commands for which this one is suggested, although its name is not similar.
    pub suggest_for: &'static [&'static str],
    /// The text after the name on the usage line.
    pub usage: &'static str,
    /// The description in a list of commands.
    pub short: &'static str,
    /// The long description; empty if there is none.
    pub long: &'static str,
    /// Pairs of a description and a command line.
    pub examples: &'static [(&'static str, &'static str)],
    /// The flags of only this command, in groups that commands can share.
    pub flags: &'static [&'static [Flag]],
    /// The flags of this command and all of its subcommands.
    pub persistent: &'static [Flag],
    /// The names of the flags that must be given.
    pub required: &'static [&'static str],
    /// The warning for a deprecated command, which is not completed. Empty for other commands.
    pub deprecated: &'static str,
    pub children: &'static [&'static Self],
    pub run: Option<R>,
    pub versions: Versions,
    /// Whether `_` counts as `-` in the names of its flags and those of its subcommands (`SetGlobalNormalizationFunc`).
    pub accepts_underscores: bool,
}

impl<R: Copy> Command<R> {
    /// A command with a function.
    pub const fn leaf(
        name: &'static str,
        usage: &'static str,
        short: &'static str,
        flags: &'static [&'static [Flag]],
        run: R,
    ) -> Self {
        Self { flags, run: Some(run), ..Self::group(name, usage, short, &[]) }
    }

    /// A command that only has subcommands.
    pub const fn group(
        name: &'static str,
        usage: &'static str,
        short: &'static str,
        children: &'static [&'static Self],
    ) -> Self {
        Self {
            name,
            aliases: &[],
            suggest_for: &[],
            usage,
            short,
            long: "",
            examples: &[],
            flags: &[],
            persistent: &[],
            required: &[],
            deprecated: "",
            children,
            run: None,
            versions: Versions::ALL,
            accepts_underscores: false,
        }
    }

    pub const fn accepting_underscores(self) -> Self {
        Self { accepts_underscores: true, ..self }
    }

    pub const fn aliases(self, aliases: &'static [&'static str]) -> Self {
        Self { aliases, ..self }
    }

    pub const fn suggest_for(self, suggest_for: &'static [&'static str]) -> Self {
        Self { suggest_for, ..self }
    }

    pub const fn long(self, long: &'static str) -> Self {
        Self { long, ..self }
    }

    pub const fn examples(self, examples: &'static [(&'static str, &'static str)]) -> Self {
        Self { examples, ..self }
    }

    pub const fn persistent(self, persistent: &'static [Flag]) -> Self {
        Self { persistent, ..self }
    }

    pub const fn required(self, required: &'static [&'static str]) -> Self {
        Self { required, ..self }
    }

    pub const fn deprecated(self, deprecated: &'static str) -> Self {
        Self { deprecated, ..self }
    }

    pub const fn children(self, children: &'static [&'static Self]) -> Self {
        Self { children, ..self }
    }

    /// Sets the versions that have the command.
    pub const fn only_in(self, versions: Versions) -> Self {
        Self { versions, ..self }
    }

    /// Sets the first version that has the command.
    pub const fn since(mut self, major: u8, minor: u8) -> Self {
        self.versions.first = Version(major, minor);
        self
    }

    /// Sets the last version that has the command.
    pub const fn until(mut self, major: u8, minor: u8) -> Self {
        self.versions.last = Version(major, minor);
        self
    }

    /// Whether it is for other programs, not for users, like cobra's `__complete`.
    pub fn is_hidden(&self) -> bool {
        self.name.starts_with("__")
    }

    /// Whether `word` is its name or an alias.
    pub fn is_called(&self, word: &str) -> bool {
        self.name == word || self.aliases.contains(&word)
    }

    /// The subcommands that a version has, in the order of their declaration.
    pub fn children_in(&self, version: Version) -> impl Iterator<Item = &'static Self> + use<R> {
        self.children.iter().copied().filter(move |child| child.versions.contain(version))
    }

    /// The flags that the command declares itself, including the persistent ones (cobra: `LocalFlags`).
    pub fn local_flags(&self) -> impl Iterator<Item = &'static Flag> + use<R> {
        self.flags.iter().copied().flatten().chain(self.persistent)
    }

    /// Checks that the required flags are given (cobra: `ValidateRequiredFlags`).
    ///
    /// # Errors
    /// Cobra's message, which names the missing flags.
    pub fn check_required(&self, flags: &Flags) -> Result<(), String> {
        let mut missing: Vec<_> = self.required.iter().copied().filter(|name| !flags.changed(name)).collect();
        missing.sort_unstable();
        if missing.is_empty() {
            Ok(())
        } else {
            Err(format!("required flag(s) \"{}\" not set", missing.join("\", \"")))
        }
    }
}
