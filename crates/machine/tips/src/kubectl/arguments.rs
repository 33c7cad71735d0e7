//! Arguments that do not have the form that a subcommand declares.

use super::{containers, name, names, objects, resource, status, target, target_object};
use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, is_number, listed, only, say};
use crate::manifest::has_extension;
use kube_client::failure::Failure;
use machine_api::tips::FailedConnection;

const EFFECTS: [&str; 3] = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if call.run.fact::<FailedConnection>().is_some() {
        return None;
    }
    operands(call).or_else(|| pairs(call)).or_else(|| required_flag(call)).or_else(|| match call.path[..] {
        _ if call.run.fact::<kube_client::facts::UnknownType>().is_some() => None,
        ["label"] => Some(assignment(call)?.see("labels-and-selectors")),
        ["annotate"] | ["set", "env"] => assignment(call),
        ["set", "image"] => image(call),
        ["taint"] => Some(taint(call)?.see("placing-pods")),
        ["patch"] => patch(call),
        ["wait"] => wait(call),
        ["drain"] => drain(call),
        _ => other_commands(call),
    })
}

fn operands(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    if let Some(file) = operands.iter().find(|word| {
        !word.contains('=') && has_extension(word) || call.verb() == "apply" && (call.exists(word) || **word == "-")
    }) && call.flag("filename").is_some()
        && call.verb() != "exec"
    {
        let args = if operands.len() == 2 && resource(call, operands[0]).is_some() {
            call.with_operands(&["-f", file])
        } else {
            call.args.replace(file, &["-f", file])
        };
        return call.offer(say!("kubectl needs `-f` before each file.").at(file), args);
    }

    match operands[..] {
        [word, ..] if call.flags.changed("filename") && is_among(call.verb(), "apply create delete replace get") => {
            call.offer_target(
                say!("The file already says what to work on, so leave out `{word}`.").at(word),
                call.with_operands(&[]),
            )
        }
        [first, second, ..] if first.ends_with(',') => call.offer(
            say!("A list has no spaces after its commas.").at(first),
            call.args.replace(second, &[]).replace(first, &[&format!("{first}{second}")]),
        ),
        [kind, path, ..]
            if path.split_once('/').is_some_and(|(own, _)| resource(call, own).is_some())
                && !kind.contains('/')
                && resource(call, kind).is_some() =>
        {
            call.offer(
                say!("The type is in the line twice. Write `TYPE NAME` or `TYPE/NAME`.").at(kind),
                call.args.replace(kind, &[]),
            )
        }
        [_, path]
            if is_among(call.verb(), "get describe delete edit")
                && !operands[0].contains('/')
                && path.contains('/') =>
        {
            let (namespace, name) = path.split_once('/')?;
            call.confirm_target(
                say!("A namespace is not a part of the name. It needs `-n`.").at(path),
                call.args.replace(path, &[name, "-n", namespace]),
            )
        }
        [_, label]
            if call.flags.changed("selector")
                && label.contains('=')
                && is_among(call.verb(), "get describe delete") =>
        {
            let selector = format!("{},{label}", call.flags.text("selector").trim_end_matches(','));
            call.offer(
                say!("Join the labels of a selector with a comma, without spaces."),
                call.with_flag("selector", &selector).replace(label, &[]),
            )
        }
        [_, word, ..] if call.flags.changed("selector") && is_among(call.verb(), "get describe delete") => Some(
            say!(
                "kubectl reads `{word}` as a name, which cannot be combined with `-l`. A selector is one argument, \
                 such as `app=web`."
            )
            .at(word),
        ),
        [kind, typed] if call.flags.bool("all-namespaces") && is_among(call.verb(), "get describe delete") => {
            let finding = say!(
                "A name is only unique within a namespace, so it does not work with `-A`. Name the namespace with \
                 `-n`."
            );
            match only(objects(call, kind)?.iter().filter(|object| name(object) == typed)) {
                Some(object) => call.offer_target(
                    finding,
                    call.without(&["all-namespaces"]).add(&["-n", object["metadata"]["namespace"].text()]),
                ),
                None => Some(finding),
            }
        }
        _ => None,
    }
}

/// Flags whose values are `KEY=VALUE`.
fn pairs(call: &Call<'_>) -> Option<Finding> {
    ["selector", "labels", "from-literal", "env", "requests", "limits", "hard", "field-selector"].into_iter().find_map(
        |flag| {
            let value = call
                .flags
                .list(flag)
                .into_iter()
                .find(|value| !value.contains('=') && (flag != "selector" || value.contains(':')))?;
            let finding = say!("`--{flag}` needs `KEY=VALUE`, with an equals sign.").at(&value);
            call.offer(finding, call.args.replace_part(&value, &value.replacen(": ", ":", 1).replacen(':', "=", 1)))
        },
    )
}

/// A flag that the usage line has outside of brackets.
fn required_flag(call: &Call<'_>) -> Option<Finding> {
    let declared = call
        .usage
        .split(' ')
        .filter(|word| !word.contains([']', '|', ')']))
        .filter_map(|word| word.strip_prefix("--")?.split('=').next());
    // These have an alternative, or a default.
    let optional = "global-default min-available docker-email value";
    let flag = declared
        .filter(|name| !is_among(name, optional) && !call.flags.changed(name) && !call.flags.changed("from"))
        .find_map(|name| call.flag(name))?;
    if status(call).is_some() {
        return None;
    }

    let finding = say!("`{}` needs the flag `--{}`: {}.", call.title(), flag.name, flag.usage.trim_end_matches('.'));
    match call.operands()[..] {
        [_, .., value] if is_number(value) == (flag.kind == cobra::Kind::Int) => {
            call.offer(finding.at(value), call.args.replace_part(value, &format!("--{}={value}", flag.name)))
        }
        _ => Some(finding),
    }
}

fn assignment(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let (.., count) = target(call)?;
    let finding = say!("`{}` needs `KEY=VALUE`, with an equals sign and without spaces.", call.path.join(" "));
    let with_pair = |pair: String| call.with_operands(&[&operands[..count], &[&pair]].concat());

    match operands[count..] {
        [key, "=", value] | [key, value] if !key.contains('=') && !value.contains('=') && !value.ends_with('-') => {
            call.offer(finding, with_pair(format!("{}={value}", key.trim_end_matches(':'))))
        }
        [pair] if !pair.contains('=') && pair.contains(':') => {
            call.offer(finding.at(pair), with_pair(pair.replacen(':', "=", 1)))
        }
        [key] if !key.contains('=') && !key.ends_with('-') => {
            Some(say!("Write `{key}=VALUE` to set it, or `{key}-` to remove it.").at(key))
        }
        [pair, word, ..] if pair.contains('=') && !word.contains('=') && !word.ends_with('-') => {
            call.offer(say!("Put a value that has spaces in quotes.").at(word), with_pair(operands[count..].join(" ")))
        }
        [pair] if call.verb() == "label" && pair.contains('=') && pair.ends_with('-') => call.offer(
            say!("To remove a label, put `-` after its key, without the value.").at(pair),
            with_pair(format!("{}-", pair.split('=').next()?)),
        ),
        [pair] if call.verb() == "label" && pair.contains(',') => call.offer(
            say!("Here, spaces separate the labels, not commas.").at(pair),
            call.args.replace(pair, &pair.split(',').collect::<Vec<_>>()),
        ),
        [pair] if call.verb() == "label" && pair.split_once('=')?.1.contains([' ', '/', ':', '@']) => Some(
            say!(
                "The value of a label can only have letters, digits, `-`, `_` and `.`. An annotation can hold any \
                 text."
            )
            .at(pair),
        ),
        _ if status(call).is_some() || call.verb() == "set" => None,
        _ => call.confirm(
            say!("This key already has another value. kubectl only replaces it if you add `--overwrite`."),
            call.args.add(&["--overwrite"]),
        ),
    }
}

fn image(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let (.., count) = target(call).filter(|_| !operands.iter().any(|word| word.contains('=')))?;
    let image = operands[count..].last()?;
    let finding =
        say!("`set image` needs `CONTAINER=IMAGE`, with the name of the container before the image.").at(image);
    match target_object(call).as_ref().map(containers::names).as_deref() {
        Some([container]) => {
            call.offer(finding, call.with_operands(&[&operands[..count], &[&format!("{container}={image}")]].concat()))
        }
        _ => Some(finding),
    }
}

fn taint(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let taint = operands.last()?;
    if operands.len() == 2 && !operands[0].contains('/') && resource(call, operands[0]).is_none() {
        return call.offer(
            say!("`taint` needs the type `node` before the name."),
            call.args.replace(operands[0], &["node", operands[0]]),
        );
    }

    if let Some(key) = taint.strip_suffix('-').and_then(|taint| taint.split(['=', ':']).next()) {
        let nodes = target_object(call)
            .map(|node| vec![node])
            .or_else(|| objects(call, "nodes").filter(|_| call.flags.bool("all")))?;
        let keys: Vec<&str> =
            nodes.iter().flat_map(|node| node["spec"]["taints"].items()).map(|taint| taint["key"].text()).collect();
        if !keys.contains(&key) && call.flags.bool("all") {
            return Some(say!(
                "No node has the taint `{key}` now. If a node is listed as `untainted`, the command has worked: the \
                 errors are only about the nodes that never had it."
            ));
        }
        if !keys.contains(&key) && call.search.is_open() {
            return Some(
                say!("There is no taint `{key}` to remove. Here, you have {}.", listed(&keys, "and")).at(taint),
            );
        }
    }

    let finding =
        say!("A taint has the form `KEY=VALUE:EFFECT`, where the effect is {}.", listed(&EFFECTS, "or")).at(taint);
    match taint.trim_end_matches('-').rsplit_once(':') {
        Some((_, effect)) if EFFECTS.contains(&effect) => {
            let finding = say!(
                "The node has this taint already. To remove it, put `-` after it; to change it, add `--overwrite`."
            );
            call.search.trial(&call.rewrite(&call.args.add(&["--overwrite"])))?.works().then_some(finding)
        }
        Some((_, effect)) => call.offer(
            finding,
            call.args.replace(taint, &[&taint.replace(effect, closest(effect, &EFFECTS).unwrap_or(effect))]),
        ),
        None => (!taint.ends_with('-')).then_some(finding),
    }
}

fn patch(call: &Call<'_>) -> Option<Finding> {
    let text = &call.text;
    let patch = call.flags.text("patch");
    let is_stripped =
        |typed: &str| ["{\"", "\"{\"", "[{\""].iter().any(|start| typed.trim_start_matches("-p=").starts_with(start));
    if call.source.words.iter().any(|word| is_stripped(&text[word.span.clone()])) {
        let span = text.find(['{', '['])?..text.rfind(['}', ']'])? + 1;
        let corrected = format!(
            "{}'{}'{}",
            text[..span.start].trim_end_matches('"'),
            text.get(span.clone())?,
            text[span.end..].trim_start_matches('"')
        );
        return Some(
            call.search.offer(
                say!("The shell removes the double quotes from this JSON. Put single quotes around the whole patch.")
                    .at_span(span),
                corrected,
            ),
        );
    }
    if let Some(word) = call.operands().into_iter().find(|word| word.starts_with(['{', '['])) {
        return call.offer(say!("The patch needs `-p` before it."), call.args.replace(word, &["-p", word]));
    }

    match yaml::documents(patch).as_deref() {
        Err(_) => {
            Some(say!("The patch is not valid JSON. Check that each brace, bracket and quote is closed.").at(patch))
        }
        Ok([value]) if value.is_array() && call.flags.text("type") != "json" => call.offer(
            say!("A list of operations is a JSON patch, which needs `--type=json`."),
            call.with_flag("type", "json"),
        ),
        Ok([value]) if value.is_object() && call.flags.text("type") == "json" => call.offer(
            say!("`--type=json` needs a list of operations, but this patch is a part of an object."),
            call.without(&["type"]),
        ),
        Ok([value]) if value.as_str().is_some() => Some(
            say!("A patch is JSON in the shape of the object, such as `'{{\"spec\":{{\"replicas\":3}}}}'`.").at(patch),
        ),
        Ok([value]) if value.is_object() => crate::manifest::of_patch(&*resource(call, target(call)?.0)?, value),
        _ => None,
    }
}

fn wait(call: &Call<'_>) -> Option<Finding> {
    let goal = call.flags.text("for");
    let Some(condition) = goal.strip_prefix("condition=") else {
        let finding = say!("`wait` needs `--for=condition=NAME`, such as `--for=condition=Ready`.");
        return (!is_among(goal, "create delete") && !goal.starts_with("jsonpath")).then_some(finding);
    };

    let object = target_object(call)?;
    let usual = match object["kind"].text() {
        "Pod" if !condition.contains('/') => "Ready Initialized ContainersReady PodScheduled PodReadyToStartContainers",
        "Deployment" => "Available Progressing ReplicaFailure",
        "Job" => "Complete Failed Suspended SuccessCriteriaMet FailureTarget",
        _ => return None,
    };
    let first = usual
        .split(' ')
        .next()
        .filter(|_| !is_among(condition.to_lowercase().split('=').next().unwrap_or_default(), &usual.to_lowercase()))?;
    let finding = say!("A {} has no condition `{condition}`. You probably mean `{first}`.", object["kind"].text());
    call.offer(finding.at(condition), call.args.replace_part(condition, first))
}

fn drain(call: &Call<'_>) -> Option<Finding> {
    let node = *call.operands().first().filter(|_| status(call).is_none())?;
    let pods = objects(call, "pods")?;
    let mut local = pods.iter().filter(|pod| pod["spec"]["nodeName"] == node);
    if !call.flags.bool("ignore-daemonsets")
        && local.clone().any(|pod| pod["metadata"]["ownerReferences"][0]["kind"] == "DaemonSet")
    {
        let finding = say!(
            "The pods of DaemonSets cannot move to another node. `--ignore-daemonsets` leaves them where they are."
        );
        return call.offer(finding, call.args.add(&["--ignore-daemonsets"]));
    }

    let pod = local
        .find(|pod| pod["metadata"]["ownerReferences"].is_null())
        .filter(|pod| !call.flags.bool("force") && call.may_mention(pod))?;
    Some(say!("No controller would recreate the pod `{}`, so `drain` only deletes it with `--force`.", name(pod)))
}

fn other_commands(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let account = call.flags.text("serviceaccount");
    match (&call.path[..], &operands[..]) {
        (["scale" | "autoscale" | "rollout", ..], [kind, ..])
            if is_among(kind.split('/').next()?, "pod pods po service services svc") =>
        {
            Some(
                say!(
                    "`{}` works on a controller of pods, such as a Deployment, not on a pod or a Service.",
                    call.verb()
                )
                .at(kind),
            )
        }
        (["scale"], [kind, ..]) if is_among(kind.split('/').next()?, "ds daemonset daemonsets") => {
            Some(say!("A DaemonSet has no replicas to scale: it runs one pod on each node."))
        }
        (["top", _], _) if call.search.is_open() && resource(call, "nodes.metrics.k8s.io").is_none() => {
            Some(say!("`top` gets its numbers from the add-on metrics-server, which does not run in this cluster."))
        }
        (["create", "cronjob"], _)
            if call.flags.text("schedule").split_whitespace().count() != 5
                && !call.flags.text("schedule").starts_with('@') =>
        {
            Some(say!("A schedule has five fields, and needs quotes around them, as in `--schedule='*/5 * * * *'`."))
        }
        _ if status(call).is_some() => None,
        (["expose"], _) if !call.flags.changed("port") => {
            let finding = say!("The containers declare no port, so `expose` needs `--port`.");
            call.search.trial(&call.rewrite(&call.with_flag("port", "80")))?.works().then_some(finding)
        }
        (["expose" | "run"], _) if call.flags.text("port").contains(':') => Some(say!(
            "`--port` accepts only a single number. A Service maps it to the container's port with `--target-port`."
        )),
        (["run"], _) if call.flags.bool("rm") && !call.flags.bool("stdin") && !call.flags.bool("attach") => {
            Some(say!("`--rm` deletes the pod when you leave it, so it needs `-it`."))
        }
        (["create", ..], [_, pair, ..]) if pair.contains('=') && call.flag("from-literal").is_some() => call.offer(
            say!("Each pair needs its own `--from-literal`.").at(pair),
            call.args.replace(pair, &[&format!("--from-literal={pair}")]),
        ),
        (["create", ..], [_, word, ..]) => Some(
            say!(
                "`{}` accepts one name, and reads `{word}` as a second one. A value with spaces needs quotes, and a \
                 list needs commas without spaces.",
                call.title()
            )
            .at(word),
        ),
        (["create", ..] | ["run"], []) if call.usage.contains("NAME ") => {
            Some(say!("`{}` needs a name for the new object.", call.title()))
        }
        (["create", _], _) if !account.is_empty() && account.matches(':').count() != 1 => call.offer(
            say!("`--serviceaccount` needs `NAMESPACE:NAME`.").at(account),
            call.with_flag("serviceaccount", &format!("{}:{account}", super::namespace(call))),
        ),
        (["create", "rolebinding"], _) if call.flags.changed("role") == call.flags.changed("clusterrole") => {
            Some(say!("A RoleBinding needs either `--role` or `--clusterrole`."))
        }
        (["config", "set-context"], []) if !call.flags.bool("current") => call
            .offer(say!("`set-context` needs the name of a context, or `--current`."), call.args.add(&["--current"])),
        (["exec"], [_]) if call.flags.args.len() == 1 => {
            Some(say!("`exec` needs a command after `--`, such as `-- sh`."))
        }
        (["create", "ingress"], _) => Some(say!("A rule has the form `--rule='HOST/PATH=SERVICE:PORT'`.")),
        (["create", "job"], _) if call.flags.changed("from") && !call.flags.text("from").contains('/') => call.offer(
            say!("`--from` needs the type and the name, as `cronjob/NAME`."),
            call.with_flag("from", &format!("cronjob/{}", call.flags.text("from"))),
        ),
        (["create", "service", _], _) if call.flag("tcp").is_some() && !call.flags.changed("tcp") => {
            Some(say!("A Service needs its ports, as `--tcp=PORT:TARGET_PORT`."))
        }
        (["auth", "can-i"], [] | [_] | [_, _, _]) if !call.flags.bool("list") => {
            Some(say!("`can-i` needs a verb and a type, such as `get pods`. You name a user with `--as`."))
        }
        (["cp"], [from, _]) if !from.contains(':') && !call.exists(from) => crate::files::missing(call, from),
        (["port-forward"], [_]) => Some(say!("`port-forward` needs the ports after the name, as `LOCAL:REMOTE`.")),
        (["cp"], [from, to]) if !from.contains(':') && !to.contains(':') => {
            Some(say!("One side of `cp` has to be in a pod, written as `POD:PATH`."))
        }
        (["explain"], [_, _, ..]) => call.offer(
            say!("`explain` accepts one path, with dots between its parts."),
            call.with_operands(&[&operands.join(".")]),
        ),
        (["apply" | "create" | "delete"], _) if has_extension(call.flags.text("kustomize")) => {
            Some(say!("`-k` needs a directory with a kustomization. For a manifest, use `-f`."))
        }
        (["rollout", "undo" | "history"], _) => {
            let object = target_object(call)?;
            let revision: i64 =
                object["metadata"]["annotations"]["deployment.kubernetes.io/revision"].text().parse().ok()?;
            let asked = call.flags.int("to-revision").max(call.flags.int("revision"));
            (revision == 1 || asked > revision).then(|| {
                say!(
                    "This Deployment is only at revision {revision}, so the one that you ask for does not exist. \
                     `rollout history` lists the revisions."
                )
            })
        }
        _ => None,
    }
}

/// The last resort for a line that never reached the server.
pub fn usage(call: &Call<'_>) -> Option<Finding> {
    let has_selection = ["filename", "kustomize", "selector", "field-selector", "all", "raw", "list"]
        .iter()
        .any(|flag| call.flags.changed(flag));
    if has_selection
        || call.is_group
        || status(call).is_some()
        || !matches!(*call.run.fact()?, Failure::Usage(..) | Failure::Plain(_) | Failure::Words(_))
    {
        return None;
    }

    let title = call.title();
    let takes_type = ["TYPE", "RESOURCE"].iter().any(|word| call.usage.contains(word))
        && !super::takes_pod(call)
        && !is_among(call.verb(), "auth events");
    match call.operands()[..] {
        [] if super::takes_pod(call) => Some(say!("`{title}` needs the name of a pod. `kubectl get pods` lists them.")),
        [] if takes_type => Some(say!("`{title}` needs a type of object, such as `pods` or `deployment`.")),
        [kind]
            if takes_type && !is_among(call.verb(), "get describe explain edit") && resource(call, kind).is_some() =>
        {
            Some(say!("`{title}` needs the name of an object after the type `{kind}`."))
        }
        _ if call.path == ["apply"] => Some(say!("`apply` only works with manifests. Name a file with `-f`.")),
        _ => None,
    }
}

/// Commands that succeed, but do something else than you mean.
pub fn misunderstood(call: &Call<'_>) -> Option<Finding> {
    match (&call.path[..], &call.operands()[..]) {
        (["run"], [_, word]) if word.split_once('=').is_some_and(|(flag, _)| call.flag(flag).is_some()) => {
            Some(say!("Without two hyphens, `{word}` is not a flag, but an argument for the container.").at(word))
        }
        (["run"], [kind @ ("pod" | "deployment"), name]) => {
            let finding = say!(
                "`run` expects no type, so the pod is now called `{kind}`, and `{name}` is an argument of its container."
            )
            .at(kind);
            if *kind == "pod" { call.offer(finding, call.args.replace(kind, &[])) } else { Some(finding) }
        }
        (["config", "set-context"], [name]) if call.args.0.len() == 4 => Some(
            say!("`set-context` creates or edits a context, but does not switch to it. `use-context` does.").at(name),
        ),
        (["config", "set-context"], []) if call.flags.changed("namespace") && call.is_alone() => {
            names::absent_namespace(call, call.flags.text("namespace")).filter(|finding| finding.command.is_some())
        }
        (["patch"], _) if !call.flags.changed("subresource") => {
            let patch = json::from_str(call.flags.text("patch")).ok().filter(json::Value::is_object)?;
            crate::manifest::of_patch(&*resource(call, target(call)?.0)?, &patch)
        }
        (["create", ..], _) if call.flags.changed("from-literal") => {
            let is_pair = |part: &str| part.split_once('=').is_some_and(|(key, _)| shell::is_name(key));
            let value = call.flags.list("from-literal").into_iter().find(|value| {
                value.contains(',') && value.split(',').all(|part| is_pair(part) && part.matches('=').count() == 1)
            })?;
            Some(
                say!(
                    "This made one key, whose value includes the comma and the rest. Each pair needs its own \
                     `--from-literal`."
                )
                .at(&value),
            )
        }
        (["run" | "create" | "expose", ..], _) if !call.flags.changed("output") && call.is_alone() => {
            let file =
                call.text[call.source.span.end..].trim().strip_prefix('>').filter(|file| has_extension(file))?.trim();
            let finding = say!(
                "`{file}` now holds kubectl's message, not a manifest. For that, you need `--dry-run=client -o yaml`."
            );
            call.offer(finding, call.with_flag("dry-run", "client").add(&["-o", "yaml"]))
        }
        _ => None,
    }
}
