//! Cobra's default help texts, which etcdutl uses (cobra 1.1.3: `UsageTemplate`; pflag: `FlagUsages`).

use std::fmt::Write;

use super::usage::{flag_usage, inherited_flags, local_flags, path, use_line};
use super::{Command, Flag, Kind, version};

use program::Release;

/// The minimum width of the column with command names.
const NAME_PADDING: usize = 11;

/// The usage of the last command of `chain`, with a line break at the end.
pub fn cobra_usage(chain: &[&'static Command], release: &Release) -> String {
    let mut out = String::from("Usage:");
    // Writing to a `String` cannot fail.
    let _ = write_usage(chain, release, &mut out);
    out
}

fn write_usage(chain: &[&'static Command], release: &Release, out: &mut String) -> std::fmt::Result {
    let Some((command, parents)) = chain.split_last() else { return Ok(()) };
    let mut below: Vec<_> = command.children_in(version(release)).filter(|c| c.deprecated.is_empty()).collect();
    below.sort_by_key(|c| c.name);
    if command.run.is_some() {
        write!(out, "\n  {}", use_line(chain))?;
    }
    if !below.is_empty() {
        write!(out, "\n  {} [command]\n\nAvailable Commands:", path(chain))?;
        let width = below.iter().map(|c| c.name.len()).max().unwrap_or(0).max(NAME_PADDING);
        below.iter().try_for_each(|c| write!(out, "\n  {:width$} {}", c.name, c.short))?;
    }
    write!(out, "\n\nFlags:\n{}", flag_usages(local_flags(command, release), command))?;
    let inherited = inherited_flags(parents, release);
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
