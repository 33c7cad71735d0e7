//! `kubectl`. Each subcommand has its own file. It only accesses the cluster through the HTTP API.

#![forbid(unsafe_code)]

pub mod age;
mod arguments;
mod builder;
mod change;
pub mod cli;
pub mod client;
pub mod cmdline;
mod commands;
mod convert;
mod credentials;
pub mod encoding;
pub mod extras;
pub mod failure;
mod generate;
pub mod kubeconfig;
mod kuberc;
pub mod kustomize;
mod manifest;
pub mod merge;
pub mod print;
pub mod testing;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use kube_api::quantity;
use shell::{Candidate, Lazy, LocalBoxFuture, Process};

use cli::Cli;
use cmdline::{Command, Flag, Kind, find};
use extras::{Extras, Linked, Loader};
use failure::Failure;
use program::Tool;
use program::transport::Transport;

pub use commands::{ROOT, is_built_in};

/// The simulated release.
pub const VERSION: &str = program::versions::KUBECTL;
/// The origin of [`VERSION`].
const BUILD: kube_api::Build = kube_api::Build {
    commit: "bb826b1d48562f110659e64e8ec444327433db95",
    date: "2026-09-29T20:03:31Z",
    go: "go1.27.1",
};

/// The flags of all commands (`genericclioptions.ConfigFlags`, and those of klog).
pub static GLOBAL_FLAGS: [Flag; 29] = [
    Flag::text("as", "user or service account to impersonate"),
    Flag::array("as-group", "group to impersonate; can be repeated"),
    Flag::text("as-uid", "UID to impersonate"),
    Flag::array("as-user-extra", "extra user fields to impersonate"),
    Flag::text("cache-dir", "cache directory").default("/root/.kube/cache").inert(),
    Flag::text("certificate-authority", "certificate file of the certificate authority"),
    Flag::text("client-certificate", "certificate file that identifies this client"),
    Flag::text("client-key", "key file that belongs to the client's certificate"),
    Flag::text("cluster", "cluster of the kubeconfig file to use"),
    Flag::text("context", "context of the kubeconfig file to use"),
    Flag::switch("disable-compression", "ask for answers that are not compressed").inert(),
    Flag::switch("insecure-skip-tls-verify", "do not check the server's certificate"),
    Flag::text("kubeconfig", "kubeconfig file to use"),
    Flag::text("kuberc", "kuberc file with preferences"),
    Flag::new("log-flush-frequency", Kind::Duration, "5s", "how often logs are written out").inert(),
    Flag::switch("match-server-version", "require the server to have this program's version").inert(),
    Flag::text("namespace", "namespace to use").short('n'),
    Flag::text("password", "password for basic authentication"),
    Flag::text("profile", "what to profile").default("none").unsupported(),
    Flag::text("profile-output", "file for the profile").default("profile.pprof").unsupported(),
    Flag::text("request-timeout", "timeout of a single request; 0 means no timeout").default("0"),
    Flag::text("server", "address of the API server").short('s'),
    Flag::text("tls-server-name", "name to expect in the server's certificate"),
    Flag::text("token", "bearer token that identifies this client"),
    Flag::text("user", "user of the kubeconfig file to use"),
    Flag::text("username", "user name for basic authentication"),
    Flag::int("v", "0", "log level").short('v'),
    Flag::list("vmodule", "log levels of single source files, as PATTERN=LEVEL").inert(),
    Flag::switch("warnings-as-errors", "exit with status 1 after a warning from the server"),
];

/// The tools of this crate.
pub static TOOLS: &[Tool] = &tools::<Linked>();

/// Like [`TOOLS`], for a build that loads some of their code later.
pub const fn tools<L: Loader>() -> [Tool; 2] {
    [
        Tool::new(&["kubectl"], |process, environment| run(process, environment.transport.clone(), L::EXTRAS))
            .completing(|words, _| complete(words))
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

/// Completes the words of a command line.
fn complete(words: &[String]) -> Vec<Candidate> {
    complete_of(&ROOT, words)
}

/// Completes the words of a command line for a program with these commands.
pub fn complete_of(root: &'static Command, words: &[String]) -> Vec<Candidate> {
    let Some((last, before)) = words.split_last() else { return Vec::new() };
    let found = find(root, before.get(1..).unwrap_or_default());
    let is_flag = last.starts_with('-');
    let names = if is_flag { found.complete_flag(last) } else { found.complete_command(last) };
    if names.is_empty() && !is_flag {
        return arguments::complete(&found, before, last);
    }
    names.into_iter().map(|it| Candidate { text: it.text, help: it.help.to_owned(), complete: it.complete }).collect()
}

async fn run_command(process: Rc<Process>, transport: Rc<dyn Transport>, extras: Lazy<&'static Extras>) -> i32 {
    let words = match kuberc::applied(&process) {
        Ok(words) => words,
        Err(failure) => return conclude(&process, Err(failure)),
    };
    let found = find(&ROOT, &words);
    if let Some(code) = plugin(&process, &found).await {
        return code;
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
    let cli = Rc::new(Cli::new(process.clone(), transport, flags, command, path).with_extras(extras));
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
        process.eprint(format!("Error: flags cannot be placed before plugin name: {flag}\n"));
        return Some(1);
    }
    let names = found.rest.iter().take_while(|word| !word.starts_with('-')).count();
    for count in (1..=names).rev() {
        let (name, rest) = found.rest.split_at(count);
        let name: String = name.iter().map(|word| format!("-{}", word.replace('-', "_"))).collect();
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
            let word = go_compat::quote(word);
            process.eprint(format!("error: unknown command {word}\nSee '{path} -h' for help and examples\n"));
            1
        }
    }
}
