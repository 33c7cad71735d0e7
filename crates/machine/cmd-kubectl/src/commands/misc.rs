//! Commands about kubectl itself: `options`, `plugin`, `completion` and `help`.

use crate::cli::Cli;
use crate::cmdline::{Command, Flag, Found, find, help, options};
use crate::failure::Failure;
use crate::{GLOBAL_FLAGS, ROOT};
use shell::Process;

pub static OPTIONS: Command = Command::leaf("options", "", "List the options of every command", &[], |cli| {
    Box::pin(async move {
        cli.print(options(&GLOBAL_FLAGS));
        Ok(())
    })
});
pub static HELP: Command =
    Command::leaf("help", "[command]", "Show the help of a command", &[], |cli| Box::pin(async move { explain(&cli) }));
pub static PLUGIN: Command = Command::group("plugin", "[flags]", "List plugins", &[&PLUGIN_LIST]);
static LIST_FLAGS: [Flag; 1] = [Flag::switch("name-only", "show only the name of each plugin, not its path")];
static PLUGIN_LIST: Command = Command::leaf("list", "[flags]", "List the plugins on the PATH", &[&LIST_FLAGS], |cli| {
    Box::pin(async move { plugins(&cli) })
});

/// Lists the plugins with warnings about each (`k8s.io/kubectl/pkg/cmd/plugin`).
fn plugins(cli: &Cli) -> Result<(), Failure> {
    let (mut seen, mut warnings) = (Vec::<(String, String)>::new(), 0);
    let mut directories: Vec<&str> = Vec::new();
    for directory in cli.process.var("PATH").unwrap_or_default().split(':') {
        if directory.is_empty() || directories.contains(&directory) {
            continue;
        }
        directories.push(directory);
        let entries = match cli.process.fs().list(&cli.process.path(directory)) {
            Ok(entries) => entries,
            Err(error) => {
                let (name, why) = (go_compat::quote(directory), error.to_string().to_lowercase());
                cli.eprintln(format_args!(
                    "Unable to read directory {name} from your PATH: open {directory}: {why}. Skipping..."
                ));
                continue;
            }
        };
        for (name, metadata) in entries.into_iter().filter(|(name, _)| name.starts_with("kubectl-")) {
            if seen.is_empty() {
                cli.println("The following compatible plugins are available:\n");
            }
            let path = format!("{}/{name}", directory.trim_end_matches('/'));
            cli.println(if cli.flags.bool("name-only") { &name } else { &path });
            let words: Vec<String> = name.split('-').skip(1).map(str::to_owned).collect();
            let command = find(&ROOT, &words);
            let warning = match seen.iter().find(|(known, _)| *known == name) {
                _ if command.chain.len() > 1 => {
                    Some(format!("{name} overwrites existing command: {}", go_compat::quote(&command.path())))
                }
                _ if metadata.mode & 0o111 == 0 => {
                    Some(format!("{path} identified as a kubectl plugin, but it is not executable"))
                }
                Some((_, first)) => Some(format!("{path} is overshadowed by a similarly named plugin: {first}")),
                None => None,
            };
            if let Some(warning) = warning {
                cli.eprintln(format_args!("  - warning: {warning}"));
                warnings += 1;
            }
            seen.push((name, path));
        }
    }
    match (seen.is_empty(), warnings) {
        (true, _) => Err(Failure::plain("unable to find any kubectl plugins in your PATH")),
        (false, 0) => Ok(()),
        (false, 1) => Err(Failure::plain("one plugin warning was found")),
        (false, count) => Err(Failure::plain(format!("{count} plugin warnings were found"))),
    }
}

/// The help text of a command.
pub fn help_text(process: &Process, found: &Found) -> String {
    let plugins = if found.chain.len() == 1 { plugin_commands(process) } else { Vec::new() };
    help(found, &plugins)
}

/// The commands of the plugins on the PATH. A dash in the name of a plugin begins a subcommand, and an underscore is a
/// dash in the command (`k8s.io/kubectl/pkg/cmd/plugin/plugin_completion.go`).
fn plugin_commands(process: &Process) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    let path = process.var("PATH").unwrap_or_default();
    for directory in path.split(':').filter(|directory| !directory.is_empty()) {
        for (name, _) in process.fs().list(&process.path(directory)).unwrap_or_default() {
            let Some(words) = name.strip_prefix("kubectl-") else { continue };
            let command = words.split('-').next().unwrap_or_default().replace('_', "-");
            let is_known = ROOT.children.iter().any(|child| child.name == command) || commands.contains(&command);
            if !is_known {
                commands.push(command);
            }
        }
    }
    commands
}

fn explain(cli: &Cli) -> Result<(), Failure> {
    let found = find(&ROOT, cli.args());
    if let (1, Some(word)) = (found.chain.len(), cli.args().first()) {
        cli.eprintln(format_args!("Unknown help topic [`{word}`]"));
        cli.eprint(help_text(&cli.process, &found));
        return Ok(());
    }
    cli.print(help_text(&cli.process, &found));
    Ok(())
}
