//! Completes commands, flags and arguments. The names of objects come from the cluster ([`machine_api::Named`]).

use crate::cmdline::{Command, Found, find};
use machine_api::Named;
use shell::Candidate;

/// The output formats of `kubectl get`.
const FORMATS: [&str; 9] = [
    "wide",
    "yaml",
    "json",
    "name",
    "jsonpath=",
    "custom-columns=",
    "go-template=",
    "jsonpath-file=",
    "custom-columns-file=",
];

/// Completes the words of a command line for a program with these commands.
pub fn complete(root: &'static Command, words: &[String]) -> Vec<Candidate> {
    let Some((last, before)) = words.split_last() else { return Vec::new() };
    let found = find(root, before.get(1..).unwrap_or_default());
    let is_flag = last.starts_with('-');
    let names = if is_flag { found.complete_flag(last) } else { found.complete_command(last) };
    // The flags are incomplete while the last one waits for its value.
    if !is_flag && (names.is_empty() || found.flags().is_err()) {
        return argument(&found, before, last);
    }
    names.into_iter().map(|it| Candidate { text: it.text, help: it.help.to_owned(), complete: it.complete }).collect()
}

/// The completions of a word after the words before it.
fn argument(found: &Found, before: &[String], word: &str) -> Vec<Candidate> {
    let named = |kind: &str, namespace: &str, lead: &str, begin: &str| {
        vec![Candidate { text: Named { kind, namespace, lead, begin }.text(), help: String::new(), complete: true }]
    };
    match before.last().map(String::as_str) {
        Some("-n" | "--namespace") => return named("namespaces", "", "", word),
        Some(flag @ ("-c" | "--container")) => {
            let mut found = found.clone();
            found.rest.retain(|word| word != flag);
            let Ok(flags) = found.flags() else { return Vec::new() };
            let pod = flags.args.first().map_or("", |pod| pod.trim_start_matches("pods/").trim_start_matches("pod/"));
            return named(&format!("pods/{pod}"), flags.text("namespace"), "", word);
        }
        Some("-o" | "--output") => {
            let fits = FORMATS.iter().filter(|format| format.starts_with(word));
            let candidate = |format: &&str| Candidate {
                text: (*format).to_owned(),
                help: String::new(),
                complete: !format.ends_with('='),
            };
            return fits.map(candidate).collect();
        }
        _ => {}
    }
    // Incomplete flags say nothing about names.
    let Ok(flags) = found.flags() else { return Vec::new() };
    if flags.dash.is_some() {
        return Vec::new();
    }
    let (command, namespace) = (found.command(), flags.text("namespace"));
    if let Some((kind, begin)) = word.split_once('/') {
        let is_name = ["TYPE", "RESOURCE"].iter().any(|word| command.usage.contains(word));
        return if is_name { named(kind, namespace, &format!("{kind}/"), begin) } else { Vec::new() };
    }
    let first = flags.args.first().map(String::as_str);
    match (command.usage, first) {
        ("NODE", _) => named("nodes", "", "", word),
        (usage, None) if usage.contains("(POD") => named("pods", namespace, "", word),
        (usage, _) if usage.contains("(POD") => Vec::new(),
        (usage, first) if ["TYPE", "RESOURCE", "NODE NAME"].iter().any(|word| usage.contains(word)) => {
            named(first.unwrap_or_default(), namespace, "", word)
        }
        _ => Vec::new(),
    }
}
