//! Commands for containers: the separator `--`, the names of containers, and their state.

use super::{target, target_object};
use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, listed, only, say};
use crate::source::Args;
use json::Value;
use kube_client::facts::NoTar;

/// Words on the wrong side of `--`.
pub fn separator(call: &Call<'_>) -> Option<Finding> {
    if call.tool != "kubectl" || !call.usage.contains("COMMAND") && call.verb() != "run" {
        return None;
    }

    let words = call.args.words();
    let Some(dash) = words.iter().position(|word| *word == "--") else {
        return missing_separator(call);
    };

    if let [_, "sh" | "bash" | "/bin/sh", "-c", first, second, ..] = words[dash..]
        && shell::is_name(first)
        && !second.starts_with("--")
    {
        let finding =
            say!("`-c` reads one word as the script, so only `{first}` runs. Put the whole script in quotes.");
        return call.offer(finding, call.args.splice(dash + 3..words.len(), &[&words[dash + 3..].join(" ")]));
    }
    if let [_, command] = words[dash..]
        && command.contains(' ')
        && call.verb() != "exec"
        && call.has_succeeded()
        && call.flags.text("image").starts_with("busybox")
    {
        return Some(
            say!(
                "In quotes, `{command}` is the name of one program, so the container cannot start. Leave out the \
                 quotes, or use `sh -c`."
            )
            .at(command),
        );
    }

    let own = match call.verb() {
        "exec" if call.has_failed() && super::status(call).is_some_and(|status| status["reason"] == "NotFound") => {
            "-n --namespace"
        }
        "exec" | "debug" => return None,
        _ => "--dry-run --restart --image --schedule --replicas --rm",
    };
    // The container may run kubectl, too.
    let is_own = |word: &&str| word.split('=').next().is_some_and(|name| is_among(name, own));
    // Many programs have `-o`, but a dry run without it prints nothing of use.
    let lacks_output = call.flags.changed("dry-run") && !call.flags.changed("output");
    let is_output = |word: &&str| lacks_output && (word.starts_with("-o") || word.starts_with("--output"));
    let misplaced = words[dash..].iter().position(|word| is_own(word) || is_output(word));
    let mut first = dash + misplaced.filter(|_| !words[dash..].contains(&"kubectl"))?;
    if first > dash + 2 && is_among(words[first - 2], "-o -n") {
        first -= 2;
    }

    let has_created = call.has_succeeded() && !call.flags.changed("dry-run");
    let effect = if has_created { ", and has created the object without it" } else { "" };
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
    if call.verb() == "port-forward" && object["kind"] == "Service" {
        let ports: Vec<String> = object["spec"]["ports"].items().iter().map(|port| port["port"].to_string()).collect();
        let remote = operands.get(1)?.rsplit(':').next().filter(|remote| ports.iter().all(|port| port != remote))?;
        return Some(say!(
            "The order is `LOCAL:REMOTE`, and this Service has no port {remote}, only {}.",
            listed(&ports, "and")
        ));
    }
    None
}

/// The command after `--` of `exec`.
pub fn command(call: &Call<'_>) -> Option<Finding> {
    if call.verb() != "exec"
        || super::status(call).is_some_and(|status| is_among(status["reason"].text(), "NotFound Forbidden"))
    {
        return None;
    }

    let dash = call.args.0.iter().position(|word| word == "--")?;
    match call.args.words()[dash + 1..] {
        [command] if command.contains(' ') => {
            let finding = say!(
                "In quotes, the whole text is the name of one program. Leave out the quotes, or pass the text to `sh \
                 -c`."
            );
            call.offer(finding.at(command), call.args.splice(dash + 1..dash + 1, &["sh", "-c"]))
        }
        ["sh" | "/bin/sh" | "bash", "-c", script] if script.contains("etcdctl ") && call.has_failed() => {
            let has_shell = call.search.trial(&call.args.splice(dash + 3..usize::MAX, &["true"]).line())?.works();
            let words = script.split_whitespace().skip_while(|word| *word != "etcdctl");
            let direct = call.args.splice(dash + 1..usize::MAX, &words.collect::<Vec<_>>());

            let finding = say!("etcd's image has no shell. Run `etcdctl` directly, without `sh -c` and its quotes.");
            call.offer(finding, direct).filter(|_| !has_shell)
        }
        [shell, ..] if is_among(shell::path::file_name(shell), "sh bash ash") && lacks_shell(call, dash) => {
            let finding = say!(
                "This container's image has no shell. After `--`, name one of its own programs, such as `etcdctl` in \
                 etcd's pod, or add a container with tools by using `kubectl debug`."
            );
            Some(finding.at(shell))
        }
        [shell @ ("bash" | "/bin/bash"), ..] => {
            let finding = call.confirm(
                say!("This image has no `bash`. Small images only have `sh`.").at(shell),
                call.args.replace(shell, &["sh"]),
            )?;
            let has_bash = call.search.trial(&call.args.splice(dash + 2..usize::MAX, &["-c", "true"]).line())?.works();
            (!has_bash).then_some(finding)
        }
        [program, ..]
            if is_among(program, "curl wget ping dig nslookup ps vi vim nano netstat ip kubectl systemctl sudo") =>
        {
            let test = call.args.splice(dash + 1..usize::MAX, &["sh", "-c", &format!("! command -v {program}")]);
            let other = match program {
                "curl" => " Try `wget -qO-`.",
                "wget" => " Try `curl`.",
                _ => "",
            };
            call.search.trial(&test.line())?.works().then(|| {
                say!(
                    "`{program}` is not installed in this container. A container only has the programs of its \
                     image.{other}"
                )
                .at(program)
            })
        }
        ["etcdctl", ..] if !call.typed().contains("--cacert") => {
            let flags = crate::etcd::CERTIFICATES.map(|(flag, path)| format!("--{flag}={path}"));
            let finding = say!(
                "Inside its pod, too, etcd only accepts TLS with a client certificate. Add `--cacert`, `--cert` and \
                 `--key`."
            );
            call.confirm(finding, call.args.splice(dash + 2..dash + 2, &flags.each_ref().map(String::as_str)))
        }
        ["etcdctl", ..] if call.flags.text("namespace") == "kube-system" => {
            let (flag, usual, typed) = crate::etcd::CERTIFICATES.into_iter().find_map(|(flag, usual)| {
                let mut words = call.args.0[dash..].iter().flat_map(|word| word.split('='));
                words.find(|word| word.strip_prefix("--") == Some(flag))?;
                Some((flag, usual, words.next().filter(|typed| !typed.starts_with("/etc/kubernetes/pki/etcd/"))?))
            })?;
            let finding = say!("etcd has its own CA and certificates, so `--{flag}` needs `{usual}`.");
            call.confirm(finding.at(typed).see("tls-in-etcd"), call.args.replace_part(typed, usual))
        }
        ["cd", ..] => {
            Some(say!("`cd` is a part of a shell, and `exec` starts a program without one. Use `sh -c 'cd … && …'`."))
        }
        _ => None,
    }
}

/// `cp` with a container that has no `tar`.
pub fn without_tar(call: &Call<'_>) -> Option<Finding> {
    const CAUSE: &str = "`kubectl cp` runs `tar` in the container, and this image has no `tar`.";
    let NoTar { pod, container, file } = &*call.run.fact()?;
    let node = pod["spec"]["nodeName"].text();

    Some(match path_on_node(pod, container, file) {
        Some(path) => {
            say!("{CAUSE} You do not need it here: `{file}` is in a hostPath volume, at `{path}` on `{node}`.")
        }
        None => say!(
            "{CAUSE} Use a volume that another container mounts too, or add one with tools by using `kubectl debug`."
        ),
    })
}

/// The path of a container's file on its node, if it is in a `hostPath` volume.
fn path_on_node(pod: &Value, container: &str, file: &str) -> Option<String> {
    let container = pod["spec"]["containers"].items().iter().find(|other| other["name"] == container)?;
    let inside = |mount: &Value| {
        let rest = file.strip_prefix(mount["mountPath"].text().trim_end_matches('/'))?;
        (rest.is_empty() || rest.starts_with('/')).then_some(rest)
    };
    let mounts = container["volumeMounts"].items().iter().filter_map(|mount| Some((mount, inside(mount)?)));
    let (mount, rest) = mounts.min_by_key(|(_, rest)| rest.len())?;

    let volume = pod["spec"]["volumes"].items().iter().find(|volume| volume["name"] == mount["name"])?;
    let root = shell::path::resolve(volume["hostPath"]["path"].as_str()?, mount["subPath"].text());
    Some(shell::path::resolve(&root, rest.trim_start_matches('/')))
}

/// Whether `sh` cannot start, although the pod runs and its kubelet answers.
fn lacks_shell(call: &Call<'_>, dash: usize) -> bool {
    let works = |args: Args| call.search.trial(&args.line()).map(|trial| trial.works());
    let Some(pod) = target_object(call).filter(|object| object["kind"] == "Pod") else { return false };
    let statuses = pod["status"]["containerStatuses"].items();
    let logs =
        call.sibling(&["logs", super::name(&pod), "--tail=1"], &["kubeconfig", "context", "namespace", "container"]);

    !statuses.is_empty()
        && statuses.iter().all(|status| status["state"]["running"].is_object())
        && works(call.args.splice(dash + 1..usize::MAX, &["sh", "-c", "true"])) == Some(false)
        && works(logs) == Some(true)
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
