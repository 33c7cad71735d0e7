//! Commands for containers: the separator `--`, the names of containers, and their state.

use super::{target, target_object};
use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, listed, only, say};
use json::Value;

/// Words on the wrong side of `--`.
pub fn separator(call: &Call<'_>) -> Option<Finding> {
    if call.tool != "kubectl" || !call.usage.contains("COMMAND") && call.verb() != "run" {
        return None;
    }

    let words = call.args.words();
    let Some(dash) = words.iter().position(|word| *word == "--") else {
        return missing_separator(call).filter(|_| call.has_failed());
    };

    let own = match call.verb() {
        "exec" if call.has_failed() && super::status(call).is_some_and(|status| status["reason"] == "NotFound") => {
            "-n --namespace"
        }
        "exec" | "debug" => return None,
        _ => "--dry-run --restart --image --schedule --replicas --rm",
    };
    // The container may run kubectl, too.
    let is_own = |word: &&str| word.split('=').next().is_some_and(|name| is_among(name, own));
    let mut first = dash + words[dash..].iter().position(is_own).filter(|_| !words[dash..].contains(&"kubectl"))?;
    if first > dash + 2 && is_among(words[first - 2], "-o -n") {
        first -= 2;
    }

    let effect = if call.has_succeeded() { ", and has created the object without it" } else { "" };
    let finding = say!(
        "Everything after `--` goes to the container, so kubectl has not seen `{}`{effect}. Put its flags before `--`.",
        words[first]
    );
    call.offer(finding.at(words[first]), call.args.splice(first..words.len(), &[]).add(&words[first..]))
}

fn missing_separator(call: &Call<'_>) -> Option<Finding> {
    if !call.has_failed() {
        return None;
    }
    if let Some(word) = call.args.0.iter().find(|word| {
        word.strip_prefix("--").is_some_and(|rest| rest.starts_with('/') || is_among(rest, "sh bash ls sleep cat"))
    }) {
        return call.offer(say!("`--` needs a space after it.").at(word), call.args.replace(word, &["--", &word[2..]]));
    }

    let &start = call.positions().get(call.path.len() + 1)?;
    let finding =
        say!("Put `--` before the command for the container. Without it, kubectl reads those words as its own.")
            .at(&call.args.0[start]);
    let args = call.args.splice(start..start + usize::from(call.args.0[start] == "-"), &["--"]);
    let mut before = call.flags.clone();
    match call.verb() {
        _ if before.parse(&call.args.0[1..start]).is_err() || call.args.0[start].contains('=') => None,
        "exec" => call.offer(finding, args),
        _ if call.flag(&call.args.0[start]).is_some() || crate::finding::is_number(&call.args.0[start]) => None,
        _ if call.args.0[start - 1].starts_with('-') && !call.args.0[start - 1].contains('=') => None,
        _ => call.confirm(finding, args),
    }
}

/// The names of the containers of a pod, or of a workload's pods.
pub fn names(object: &Value) -> Vec<&str> {
    let spec = if object["kind"] == "Pod" { &object["spec"] } else { &object["spec"]["template"]["spec"] };
    let containers =
        ["containers", "initContainers", "ephemeralContainers"].into_iter().flat_map(|list| spec[list].items());
    containers.map(|container| container["name"].text()).collect()
}

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if !super::takes_pod(call) && call.path != ["set", "image"]
        || call.verb() == "debug"
        || super::status(call).is_some_and(|status| status["reason"] == "Forbidden")
    {
        return None;
    }

    let (_, name, count) = target(call)?;
    let object = target_object(call)?;
    let names = names(&object);
    let operands = call.operands();
    let typed = match call.verb() {
        "set" => operands.get(count)?.split('=').next()?,
        "logs" if operands.len() == 2 => operands[1],
        _ => call.flags.text("container"),
    };
    if !matches!(typed, "" | "*") && !names.is_empty() && !names.contains(&typed) {
        let finding = say!("`{name}` has no container called `{typed}`. It has {}.", listed(&names, "and")).at(typed);
        let Some(other) = only(names.iter().copied()).or(closest(typed, &names)) else { return Some(finding) };
        return match call.verb() {
            "set" if names.len() == 1 => {
                call.offer(finding, call.args.replace(operands[count], &[&operands[count].replacen(typed, other, 1)]))
            }
            _ => call.offer_target(finding, call.args.replace_part(typed, other)),
        };
    }

    let statuses = object["status"]["containerStatuses"].items();
    if call.flags.bool("previous")
        && !statuses.is_empty()
        && statuses.iter().all(|status| status["restartCount"].as_i64() == Some(0))
    {
        return call.offer(
            say!("`--previous` shows the log from before a restart, and this container has not restarted."),
            call.without(&["previous"]),
        );
    }
    if object["kind"] == "Pod"
        && call.verb() != "set"
        && statuses.iter().all(|status| status["state"]["running"].is_null())
    {
        let has_ended = statuses
            .iter()
            .any(|status| !status["state"]["terminated"].is_null() || !status["lastState"]["terminated"].is_null());
        return match has_ended {
            _ if !call.search.is_open() => None,
            true if call.verb() == "logs" => None,
            true => Some(say!(
                "The container of `{name}` has exited, and `{}` needs a running one. A container only runs as long as its command does.",
                call.verb()
            )),
            false => Some(say!(
                "The container of `{name}` has not started. `kubectl describe pod {name}` shows what it waits for."
            )),
        };
    }

    let dash = call.args.0.iter().position(|word| word == "--")?;
    match call.args.words()[dash + 1..] {
        [command] if command.contains(' ') => {
            let finding = say!(
                "In quotes, the whole text is the name of one program. Leave out the quotes, or pass the text to `sh -c`."
            );
            call.offer(finding.at(command), call.args.splice(dash + 1..dash + 1, &["sh", "-c"]))
        }
        [shell @ ("bash" | "/bin/bash"), ..] => {
            let finding = call.confirm(
                say!("This image has no `bash`. Small images only have `sh`.").at(shell),
                call.args.replace(shell, &["sh"]),
            )?;
            let has_bash = call.search.trial(&call.args.splice(dash + 2..usize::MAX, &["-c", "true"]).line())?.works();
            (!has_bash).then_some(finding)
        }
        ["cd", ..] => {
            Some(say!("`cd` is a part of a shell, and `exec` starts a program without one. Use `sh -c 'cd … && …'`."))
        }
        _ => None,
    }
}

pub fn without_terminal(call: &Call<'_>) -> Option<Finding> {
    let [.., "--", shell] = call.args.words()[..] else { return None };
    if call.verb() != "exec" || call.flags.bool("stdin") || !is_among(shell::path::file_name(shell), "sh bash ash") {
        return None;
    }
    call.offer(
        say!("The shell has ended at once, because it had no input. `-it` connects it to your terminal."),
        call.args.replace("exec", &["exec", "-it"]),
    )
}
