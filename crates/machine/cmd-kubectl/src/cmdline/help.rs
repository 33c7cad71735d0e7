//! Help texts in kubectl's layout (`k8s.io/kubectl/pkg/util/templates/templates.go`).

use super::{Command, Flag, Found, Kind};

/// Groups of the root's subcommands: the first command of each group, and the title.
const GROUPS: [(&str, &str); 8] = [
    ("create", "Basic Commands (Beginner)"),
    ("explain", "Basic Commands (Intermediate)"),
    ("rollout", "Deploy Commands"),
    ("certificate", "Cluster Management Commands"),
    ("describe", "Troubleshooting and Debugging Commands"),
    ("diff", "Advanced Commands"),
    ("label", "Settings Commands"),
    (LAST_GROUP, "Other Commands"),
];
/// The first command of the last group, which follows the plugins.
const LAST_GROUP: &str = "api-resources";

/// The help text of a command. The root's text also names the commands of `plugins`.
pub fn help(found: &Found, plugins: &[String]) -> String {
    let command = found.command();
    let mut out = format!("{}\n", if command.long.is_empty() { command.short } else { command.long });
    if !command.aliases.is_empty() {
        let names: Vec<&str> = std::iter::once(command.name).chain(command.aliases.iter().copied()).collect();
        out.push_str(&format!("\nAliases:\n{}\n", names.join(", ")));
    }
    if !command.examples.is_empty() {
        let lines = command.examples.iter().map(|(what, line)| format!("  # {what}\n  {line}"));
        out.push_str(&format!("\nExamples:\n{}\n", lines.collect::<Vec<_>>().join("\n  \n")));
    }
    if !command.children.is_empty() {
        commands(command, found.chain.len() == 1, plugins, &mut out);
    }
    let mut flags: Vec<&Flag> =
        command.flags.iter().copied().flatten().filter(|flag| flag.deprecated.is_empty()).collect();
    if !flags.is_empty() {
        flags.sort_by_key(|flag| flag.name);
        out.push_str("\nOptions:\n");
        out.push_str(&flags.iter().map(|flag| describe(flag)).collect::<Vec<_>>().join("\n"));
    }
    let usage = if command.usage.is_empty() { "[flags]" } else { command.usage };
    out.push_str(&format!("\nUsage:\n  {} {usage} [options]\n", found.path()));
    if !command.children.is_empty() {
        let path = found.path();
        out.push_str(&format!("\nUse \"{path} <command> --help\" for more information about a given command."));
    }
    out + "\nUse \"kubectl options\" for a list of global command-line options (applies to all commands).\n"
}

fn commands(command: &'static Command, is_root: bool, plugins: &[String], out: &mut String) {
    let names = command.children.iter().map(|child| child.name).chain(plugins.iter().map(String::as_str));
    let width = names.map(str::len).max().unwrap_or(0);
    if !is_root {
        out.push_str("\nAvailable Commands:\n");
    }
    let mut children: Vec<_> = command.children.to_vec();
    if !is_root {
        children.sort_by_key(|child| child.name);
    }
    for child in children {
        if is_root && child.name == LAST_GROUP {
            out.push_str("\nSubcommands provided by plugins:\n");
            for name in plugins {
                out.push_str(&format!("  {name:width$}   The command {name} is a plugin installed by the user\n"));
            }
        }
        if let Some((_, title)) = GROUPS.iter().find(|(first, _)| is_root && *first == child.name) {
            out.push_str(&format!("\n{title}:\n"));
        }
        if !(child.is_hidden() || is_root && matches!(child.name, "options" | "help")) {
            out.push_str(&format!("  {:width$}   {}\n", child.name, child.short));
        }
    }
}

fn describe(flag: &Flag) -> String {
    let default = match flag.kind {
        Kind::Text => format!("'{}'", flag.default),
        Kind::List | Kind::Array | Kind::Pairs => format!("[{}]", flag.default),
        _ => flag.default.to_owned(),
    };
    let short = flag.short.map_or("    ".to_owned(), |short| format!("-{short}, "));
    format!("    {short}--{}={default}:\n\t{}\n", flag.name, flag.usage).replace("        --", "    --")
}

/// The output of `kubectl options`.
pub fn options(global: &'static [Flag]) -> String {
    let mut flags: Vec<&Flag> = global.iter().collect();
    flags.sort_by_key(|flag| flag.name);
    let all = flags.into_iter().map(describe).collect::<Vec<_>>().join("\n");
    format!("The following options can be passed to any command:\n\n{all}")
}
