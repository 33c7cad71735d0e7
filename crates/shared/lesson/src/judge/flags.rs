//! The flags that the tools declare. A test of `machine` generates `flags.txt` from their declarations.
//!
//! Each row has the names of a command, and then the flags that it adds to those of its parents. A subcommand is
//! indented by one more space. Commas join the names of one thing, and `=` marks a flag that takes a value.

const TABLE: &str = include_str!("flags.txt");
/// Ends the row of a command that leaves all words after its first operand to another program.
const RUNS_PROGRAM: &str = "...";
/// Tools with `getopt` answer this without declaring it.
const HELP: &str = "-h,--help";

/// The flags of one command.
pub(super) struct Flags {
    /// Its row, after those of its parents.
    rows: Vec<&'static str>,
    /// The number of arguments up to and including its last subcommand.
    command_words: usize,
    /// Whether the table has commands below it.
    has_subcommands: bool,
}

pub(super) struct Flag {
    /// Its first long name, or else its letter, without hyphens.
    pub name: &'static str,
    pub takes_value: bool,
}

impl Flags {
    /// Those of the command that the arguments select; `None` if the table lacks the program.
    pub fn of(program: &str, arguments: &[String]) -> Option<Self> {
        let mut below = TABLE.lines();
        let root = below.find(|row| is_command(row, 0, program))?;
        let mut flags = Self { rows: vec![root], command_words: 0, has_subcommands: false };

        let mut words = arguments.iter().take_while(|word| *word != "--").enumerate();
        while let Some((index, word)) = words.next() {
            if word.starts_with('-') && flags.find(word).is_some_and(|flag| flag.takes_value) {
                words.next();
                continue;
            }

            let depth = flags.rows.len();
            let mut rest = below.clone();
            let child = rest.by_ref().take_while(|row| depth_of(row) >= depth).find(|row| is_command(row, depth, word));
            if let Some(child) = child {
                flags.rows.push(child);
                flags.command_words = index + 1;
                below = rest;
            }
        }
        flags.has_subcommands = below.next().is_some_and(|row| depth_of(row) == flags.rows.len());
        Some(flags)
    }

    /// The flag with a spelling such as `-n` or `--namespace`.
    pub fn find(&self, spelling: &str) -> Option<Flag> {
        let names = |flag: &'static str| flag.trim_end_matches('=').split(',');
        let mut declared = self.rows.iter().copied().rev().flat_map(|row| row.split(' ')).chain([HELP]);
        let flag = declared.find(|&flag| names(flag).any(|name| name == spelling))?;

        let name = names(flag).find(|name| name.starts_with("--")).or_else(|| names(flag).next())?;
        Some(Flag { name: name.trim_start_matches('-'), takes_value: flag.ends_with('=') })
    }

    /// The first of the arguments that has the place of a subcommand, but is none; `None` if they select a command.
    pub fn unknown_subcommand<'a>(&self, arguments: &'a [String]) -> Option<&'a str> {
        let mut words = arguments.iter().skip(self.command_words).filter(|_| self.has_subcommands);
        while let Some(word) = words.next() {
            if !word.starts_with('-') {
                return Some(word);
            }
            if self.find(word).is_some_and(|flag| flag.takes_value) {
                words.next();
            }
        }
        None
    }

    /// Whether no flag can follow an operand with this index among the arguments.
    pub fn end_at(&self, operand: usize) -> bool {
        operand >= self.command_words && self.rows.last().is_some_and(|row| row.ends_with(RUNS_PROGRAM))
    }
}

fn depth_of(row: &str) -> usize {
    row.len() - row.trim_start().len()
}

fn is_command(row: &str, depth: usize, word: &str) -> bool {
    let names = row.split_whitespace().next().unwrap_or_default();
    depth_of(row) == depth && names.split(',').any(|name| name == word)
}
