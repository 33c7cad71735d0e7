//! Cobra's default help texts, which etcdutl and etcdctl 3.7 use (cobra 1.1.3: `UsageTemplate`; pflag: `FlagUsages`).

use std::fmt::Write;

use super::usage::{examples, flag_usage, inherited_flags, local_flags, path, use_line};
use super::{Command, CommandGroup, Flag, Kind, version};

use program::Release;

/// The minimum width of the column with command names.
const NAME_PADDING: usize = 11;

/// The usage of the last command of `chain`, with a line break at the end. If there are `groups`, they divide the
/// commands of the root, and the root's flags are hidden.
pub fn cobra_usage(chain: &[&'static Command], release: &Release, groups: &[CommandGroup]) -> String {
    let mut out = String::from("Usage:");
    // Writing to a `String` cannot fail.
    let _ = write_usage(chain, release, groups, &mut out);
    out
}

/// The lines for the flags that all commands inherit, without a line break at the end.
pub fn global_options(root: &'static Command, release: &Release) -> String {
    flag_usages(inherited_flags(&[root], release), root)
}

fn write_usage(
    chain: &[&'static Command],
    release: &Release,
    groups: &[CommandGroup],
    out: &mut String,
) -> std::fmt::Result {
    let Some((command, parents)) = chain.split_last() else { return Ok(()) };
    let mut below: Vec<_> = command.children_in(version(release)).filter(|c| c.deprecated.is_empty()).collect();
    below.sort_by_key(|c| c.name);
    if command.run.is_some() {
        write!(out, "\n  {}", use_line(chain))?;
    }
    if !below.is_empty() {
        write!(out, "\n  {} [command]", path(chain))?;
    }
    if let Some(examples) = examples(command, release) {
        write!(out, "\n\n{examples}")?;
    }

    let width = below.iter().map(|c| c.name.len()).max().unwrap_or(0).max(NAME_PADDING);
    let row = |child: &&Command| format!("\n  {:width$} {}", child.name, child.short);
    if parents.is_empty() && !groups.is_empty() {
        for (title, names) in groups {
            let members = below.iter().filter(|child| names.split(' ').any(|name| name == child.name));
            write!(out, "\n\n{title}{}", members.map(row).collect::<String>())?;
        }
    } else {
        if !below.is_empty() {
            write!(out, "\n\nAvailable Commands:{}", below.iter().map(row).collect::<String>())?;
        }
        write!(out, "\n\nFlags:\n{}", flag_usages(local_flags(command, release), command))?;
    }

    let visible_parents = if groups.is_empty() { parents } else { parents.get(1..).unwrap_or_default() };
    let inherited = inherited_flags(visible_parents, release);
    if !inherited.is_empty() {
        write!(out, "\n\nGlobal Flags:\n{}", flag_usages(inherited, command))?;
    }
    if !below.is_empty() {
        write!(out, "\n\nUse \"{} [command] --help\" for more information about a command.", path(chain))?;
    }
    out.push('\n');
    Ok(())
}

fn flag_usages(mut flags: Vec<&Flag>, command: &Command) -> String {
    flags.sort_by_key(|f| f.name);
    let heads: Vec<String> = flags.iter().map(|f| head(f)).collect();
    let width = heads.iter().map(String::len).max().unwrap_or(0);
    let lines = flags.iter().zip(&heads).map(|(flag, head)| {
        format!("{head:width$}   {}{}", flag_usage(flag, command), default_note(flag)).trim_end().to_owned()
    });
    lines.collect::<Vec<_>>().join("\n")
}

fn head(flag: &Flag) -> String {
    let kind = flag.kind.placeholder().map(|word| format!(" {word}")).unwrap_or_default();
    match flag.short {
        Some(short) => format!("  -{short}, --{}{kind}", flag.name),
        None => format!("      --{}{kind}", flag.name),
    }
}

/// The default value, unless it is the zero value.
fn default_note(flag: &Flag) -> String {
    match (flag.kind, flag.default) {
        (_, "") | (Kind::Bool, "false") | (Kind::Int | Kind::Uint, "0") | (Kind::Duration, "0s") => String::new(),
        (Kind::Text, text) => format!(" (default {})", go_compat::quote(text)),
        (Kind::List, text) => format!(" (default [{text}])"),
        (_, text) => format!(" (default {text})"),
    }
}
