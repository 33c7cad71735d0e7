//! `kubectl` and `kustomize`. Each subcommand has its own file. kubectl only accesses the cluster through the HTTP API.

#![forbid(unsafe_code)]

mod age;
mod builder;
mod change;
mod cmdline;
mod commands;
mod convert;
pub mod extras;
mod generate;
mod kustomize;
mod manifest;
mod print;
mod shown;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use kube_api::quantity;
use kube_client::{BUILD, GLOBAL_FLAGS, VERSION, cli, client, encoding, failure, kubeconfig, kuberc, merge};
use shell::{Lazy, LocalBoxFuture, Process};

use cli::Cli;
use cmdline::find;
use extras::{Extras, Linked, Loader};
use failure::Failure;
use program::Tool;
use program::transport::Transport;

pub use commands::ROOT;

/// kubectl and its plugin.
pub static TOOLS: &[Tool] = &tools::<Linked>();

/// `kustomize`, which has its own table because its code is not downloaded with that of kubectl.
pub static KUSTOMIZE: &[Tool] = &[Tool::instant(&["kustomize"], kustomize::standalone::run).on_nodes()];

/// Like [`TOOLS`], for a build that loads some of their code later.
pub const fn tools<L: Loader>() -> [Tool; 2] {
    [
        Tool::new(&["kubectl"], |process, environment| run(process, environment.transport.clone(), L::EXTRAS))
            .completing(|words, _| kube_client::complete(&ROOT, words))
            .declaring(|words, _| program::Declaration::find(&ROOT, words))
            .on_nodes()
            .also_in_containers(),
        Tool::new(&["kubectl-convert"], |process, environment| {
            Box::pin(convert::run(process, environment.transport.clone(), L::EXTRAS))
        })
        .on_nodes()
        .not_installed(),
    ]
}

/// Runs the program, which connects to the cluster through `transport`.
fn run(process: Process, transport: Rc<dyn Transport>, extras: Lazy<&'static Extras>) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let stdout = process.stdout.clone();
        let code = run_command(Rc::new(process), transport, extras).await;
        stdout.flush().await;
        code
    })
}

async fn run_command(process: Rc<Process>, transport: Rc<dyn Transport>, extras: Lazy<&'static Extras>) -> i32 {
    let words = match kuberc::applied(&ROOT, &process) {
        Ok(words) => words,
        Err(failure) => return conclude(&process, Err(failure)),
    };
    let found = find(&ROOT, &words);
    if let Some(code) = plugin(&process, &found).await {
        return code;
    }
    // An alias or a default of kuberc changes what the typed words mean.
    if words == process.args[1..] {
        process.record_fact(|| kube_client::facts::Declaration(&ROOT));
    }
    let command = found.command();
    let path = found.path();
    // Without this variable, the real kubectl does not know the flag either.
    if process.var("KUBECTL_APPLYSET") == Some("true") && found.unknown_flag() == Some("--applyset") {
        process
            .notice("Kubarium's kubectl has no ApplySets: it rejects --applyset; use --prune with a label selector.");
    }
    let flags = match found.flags() {
        Ok(flags) => flags,
        // The name of the command is checked first.
        Err(_) if found.chain.len() == 1 && found.word().is_some() => return unrunnable(&process, &found),
        Err(why) => {
            process.eprint(format!("error: {why}\nSee '{path} --help' for usage.\n"));
            return 1;
        }
    };
    // The root command takes subcommands but no arguments, with any flags (cobra: `legacyArgs`).
    if flags.wants_help() && (found.chain.len() > 1 || found.word().is_none()) {
        process.stdout.put(commands::help_text(&process, &found));
        return 0;
    }
    process.eprint(flags.warnings());
    let Some(run) = command.run else { return unrunnable(&process, &found) };
    let cli = Rc::new(extras::provide(Cli::new(process.clone(), transport, flags, command, path), extras));
    let result = run(cli.clone()).await;
    let code = conclude(&process, result);
    match cli.warnings() {
        count if count > 0 && code == 0 && cli.flags.bool("warnings-as-errors") => {
            let s = if count > 1 { "s" } else { "" };
            conclude(&process, Err(Failure::plain(format!("{count} warning{s} received"))))
        }
        _ => code,
    }
}

/// Runs the plugin for these words, if there is one: for `a b`, this is `kubectl-a-b`, or `kubectl-a` with an argument
/// (`HandlePluginCommand`). Of the built-in commands, only `create` can be extended by plugins.
async fn plugin(process: &Process, found: &cmdline::Found) -> Option<i32> {
    let own = match &found.chain[..] {
        [_] => "kubectl",
        [_, create] if create.name == "create" => "kubectl-create",
        _ => return None,
    };
    if own == "kubectl"
        && let Some(flag) = found.rest.first().filter(|word| word.starts_with('-'))
        && found.word().is_some()
    {
        process.record_fact(|| kube_client::facts::Declaration(&ROOT));
        process.eprint(format!("Error: flags cannot be placed before plugin name: {flag}\n"));
        return Some(1);
    }
    let names = found.rest.iter().take_while(|word| !word.starts_with('-')).count();
    for count in (1..=names).rev() {
        let (name, rest) = found.rest.split_at(count);
        let name: String = name.iter().map(|word| format!("-{}", word.replace('-', "_"))).collect();
        if process.which(&format!("{own}{name}")).is_none() {
            continue;
        }
        let words = std::iter::once(format!("{own}{name}")).chain(rest.iter().cloned()).collect();
        let streams = (process.stdin.clone(), process.stdout.clone(), process.stderr.clone());
        let mut env = process.env.clone();
        env.insert("KUBECTL_PATH".to_owned(), "/usr/bin/kubectl".to_owned());
        if let Ok(child) = process.spawn(words, env, streams.0, streams.1, streams.2) {
            return Some(child.wait().await.code);
        }
    }
    None
}

/// Prints the error of a command, and returns its exit code.
fn conclude(process: &Process, result: Result<(), Failure>) -> i32 {
    match result {
        Ok(()) => 0,
        Err(failure) => {
            process.record_fact(|| failure.clone());
            process.eprint(failure.report());
            failure.code()
        }
    }
}

/// The groups that print their help to standard output if the subcommand is missing. The others use standard error.
const HELP_ON_STDOUT: [&str; 2] = ["kubectl certificate", "kubectl rollout"];

/// Handles a group of commands without a subcommand, or with an unknown one.
fn unrunnable(process: &Process, found: &cmdline::Found) -> i32 {
    let path = found.path();
    match found.word() {
        None if found.chain.len() == 1 => {
            process.stdout.put(commands::help_text(process, found));
            0
        }
        None => {
            let text = commands::help_text(process, found);
            if HELP_ON_STDOUT.contains(&path.as_str()) {
                process.stdout.put(text)
            } else {
                process.eprint(text)
            }
            1
        }
        Some(word) if found.chain.len() == 1 => {
            process.eprint(format!("error: {}\n", found.unknown_command(word).trim_end()));
            1
        }
        Some(word) => {
            let words = found.flags().map_or_else(|_| word.to_owned(), |flags| flags.args.join(" "));
            let word = go_compat::quote(&words);
            process.eprint(format!("error: unknown command {word}\nSee '{path} -h' for help and examples\n"));
            1
        }
    }
}
