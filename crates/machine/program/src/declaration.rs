//! What a tool declares about one of its commands, in a form that is the same for all tools.

/// The command that some arguments select.
#[derive(Clone, Debug, Default)]
pub struct Declaration {
    /// What the program does, and then each of the selected subcommands.
    pub summaries: Vec<&'static str>,
    /// The text after the command's name on its usage line.
    pub usage: &'static str,
    /// The command lines of its examples.
    pub examples: Vec<&'static str>,
    /// Whether a subcommand has to follow.
    pub needs_subcommand: bool,
    /// The name and the aliases of each subcommand, in a tree of cobra.
    pub subcommands: Vec<Vec<&'static str>>,
    /// Including the inherited ones.
    pub flags: Vec<DeclaredFlag>,
}

#[derive(Clone, Debug)]
pub struct DeclaredFlag {
    /// With their dashes, the short one first.
    pub names: Vec<String>,
    /// Whether the next word is its value, unless one is attached.
    pub takes_value: bool,
    pub summary: &'static str,
}

impl Declaration {
    /// The declaration of a command in a tree of cobra, with the flags of a version.
    pub fn of_cobra<R: Copy>(found: &cobra::Found<R>, version: cobra::Version) -> Self {
        let declare = |flag: &&cobra::Flag| DeclaredFlag {
            names: flag
                .short
                .map(|short| format!("-{short}"))
                .into_iter()
                .chain([format!("--{}", flag.name)])
                .collect(),
            takes_value: flag.bare.is_none(),
            summary: if flag.name == cobra::HELP_FLAG.name { "print the help of the command" } else { flag.usage },
        };

        let children = found.command().children_in(version);
        Self {
            summaries: found.chain.iter().map(|command| command.short).collect(),
            usage: found.command().usage,
            examples: found.command().examples.iter().map(|(_, line)| *line).collect(),
            needs_subcommand: found.command().run.is_none(),
            subcommands: children.map(|child| [&[child.name][..], child.aliases].concat()).collect(),
            flags: found.unparsed().known().iter().filter(|flag| flag.versions.contain(version)).map(declare).collect(),
        }
    }

    /// Like [`Self::of_cobra`], for the arguments of a tool that has a single version.
    pub fn find<R: Copy>(root: &'static cobra::Command<R>, arguments: &[String]) -> Self {
        Self::of_cobra(&cobra::find(root, arguments), cobra::Version::LATEST)
    }
}
