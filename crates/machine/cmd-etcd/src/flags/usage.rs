//! The help texts of etcdctl (etcd: pkg/cobrautl/help.go): sections, tab-aligned columns, and flags with their
//! defaults.

use std::fmt::Write;

use super::{Command, Flag, Kind, version};
use cobra::HELP_FLAG;
use go_compat::tabwriter::{Fill, align};

use program::{Feature, Release};

/// The help text of the last command of `chain`, with an empty line at the end.
pub fn etcdctl_usage(chain: &[&'static Command], release: &Release) -> String {
    let mut out = String::new();
    // Writing to a `String` cannot fail.
    let _ = write_usage(chain, release, &mut out);
    align(&out, Fill::Tabs)
}

fn write_usage(chain: &[&'static Command], release: &Release, out: &mut String) -> std::fmt::Result {
    let Some((command, parents)) = chain.split_last() else { return Ok(()) };
    let is_root = parents.is_empty();
    let name = if is_root { command.name.to_owned() } else { path(&chain[1..]) };
    write!(out, "NAME:\n\t{name} - {}\n\n", command.short)?;
    write!(out, "USAGE:\n\t{}\n", use_line(chain))?;
    if is_root {
        write!(out, "\nVERSION:\n\t{}\n", release.version())?;
    }
    let has_children = command.children_in(version(release)).next().is_some();
    if has_children {
        write!(out, "\nAPI VERSION:\n\t{}\n", release.api_version())?;
    }
    if let Some(examples) = examples(command, release) {
        writeln!(out, "\n{examples}")?;
    }
    if has_children {
        out.push_str("\n\nCOMMANDS:\n");
        write_commands(command, "", release, out)?;
    }
    if !command.long.is_empty() {
        out.push_str("\nDESCRIPTION:\n");
        command.long.trim().lines().try_for_each(|line| writeln!(out, "\t{line}"))?;
    }
    out.push_str("\nOPTIONS:\n");
    write_flags(local_flags(command, release), command, out)?;
    let inherited = inherited_flags(parents, release);
    if !inherited.is_empty() {
        out.push_str("\nGLOBAL OPTIONS:\n");
        write_flags(inherited, command, out)?;
    }
    out.push('\n');
    Ok(())
}

/// The section with a command's examples, without a line break at the end.
pub fn examples(command: &Command, release: &Release) -> Option<String> {
    let examples: Vec<_> = command.examples.iter().map(|(purpose, line)| format!("  # {purpose}\n  {line}")).collect();
    // The real help has none for other commands. Ours are for tips, and for the buttons of notes.
    let is_of_snapshots = ["snapshot", "save"].contains(&command.name);
    (is_of_snapshots && !examples.is_empty() && release.has(Feature::SnapshotExamples))
        .then(|| format!("Examples:\n{}", examples.join("\n  \n")))
}

/// All runnable subcommands with their paths, such as `lease grant`.
fn write_commands(command: &'static Command, prefix: &str, release: &Release, out: &mut String) -> std::fmt::Result {
    let mut sorted: Vec<_> = command.children_in(version(release)).collect();
    sorted.sort_by_key(|c| c.name);
    for child in sorted {
        let name = format!("{prefix}{}", child.name);
        // The help command is runnable, although it has no function.
        if child.run.is_some() || child.children.is_empty() {
            writeln!(out, "\t{name}\t{}", child.short)?;
        }
        write_commands(child, &format!("{name} "), release, out)?;
    }
    Ok(())
}

fn write_flags(mut flags: Vec<&Flag>, command: &Command, out: &mut String) -> std::fmt::Result {
    flags.sort_by_key(|f| f.name);
    for flag in flags {
        let usage = flag_usage(flag, command);
        match flag.short {
            Some(short) => write!(out, "  -{short}, --{}", flag.name)?,
            None => write!(out, "      --{}", flag.name)?,
        }
        let default = match flag.kind {
            Kind::Text => go_compat::quote(flag.default),
            Kind::List => format!("[{}]", flag.default),
            _ => flag.default.to_owned(),
        };
        match flag.bare.is_some() {
            true => writeln!(out, "[={default}]\t{usage}")?,
            false => writeln!(out, "={default}\t{usage}")?,
        }
    }
    Ok(())
}

/// A command's own flags, including the help flag that cobra adds.
pub fn local_flags(command: &'static Command, release: &Release) -> Vec<&'static Flag> {
    command.local_flags().chain([&HELP_FLAG]).filter(|flag| flag.versions.contain(version(release))).collect()
}

/// The flags that a command inherits from its `parents`.
pub fn inherited_flags(parents: &[&'static Command], release: &Release) -> Vec<&'static Flag> {
    parents.iter().flat_map(|parent| parent.persistent).filter(|flag| flag.versions.contain(version(release))).collect()
}

/// The description of a flag in the help text of `command`.
pub fn flag_usage(flag: &Flag, command: &Command) -> String {
    match flag.name {
        "help" => format!("help for {}", command.name),
        _ => flag.usage.to_owned(),
    }
}

pub fn path(chain: &[&'static Command]) -> String {
    chain.iter().map(|c| c.name).collect::<Vec<_>>().join(" ")
}

/// The line after USAGE: the command's path, its arguments, and `[flags]`.
pub fn use_line(chain: &[&'static Command]) -> String {
    let line = match chain.last().map_or("", |command| command.usage) {
        "" => path(chain),
        usage => format!("{} {usage}", path(chain)),
    };
    if line.contains("[flags]") { line } else { format!("{line} [flags]") }
}
