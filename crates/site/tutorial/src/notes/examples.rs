//! Completes a command that a note only names, such as `etcdctl put`.
//!
//! A test of `machine` generates `examples.txt` from the tools' declarations. Each row has a command that needs
//! arguments, a tab, and the arguments of its first example.

use super::commands::from_program;
use super::programs;

const TABLE: &str = include_str!("examples.txt");

/// The arguments of an example, if a command needs some and has none.
pub(super) fn arguments_for(command: &str) -> Option<&'static str> {
    let words: Vec<&str> = command.split(' ').collect();
    let (program, subcommands) = from_program(&words).split_first()?;
    let tool = if *program == "k" { "kubectl" } else { programs::name(program) };

    let name = format!("{tool} {}\t", subcommands.join(" "));
    TABLE.lines().find_map(|row| row.strip_prefix(&name))
}
