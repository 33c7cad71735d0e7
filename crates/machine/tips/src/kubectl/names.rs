//! Types, names, namespaces and labels that match nothing.

use super::{name, namespace, objects, resource, resources, status, takes_pod, target};
use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, listed, only, say};
use crate::linux::STATIC_PODS;
use crate::source::find_word;
use json::Value;
use kube_client::client::Resource;
use kube_client::facts::{NothingFound, UnknownType};

/// The types among which a name without the right type is looked up.
const COMMON_TYPES: &str =
    "pods,deployments,statefulsets,daemonsets,jobs,cronjobs,services,configmaps,secrets,nodes,namespaces";
/// Other objects refer to most types by name, so a wrong name or namespace may be the fault of an exercise. Not so for these.
const WORKLOADS: &str = "pods deployments statefulsets daemonsets jobs cronjobs nodes namespaces";

fn is_in(object: &Value, namespace: &str) -> bool {
    object["metadata"]["namespace"].as_str().is_none_or(|own| own == namespace)
}

pub fn unknown_type(call: &Call<'_>) -> Option<Finding> {
    let word = &call.run.fact::<UnknownType>()?.0;
    let operands = call.operands();
    if let [first, second, ..] = operands[..]
        && first == word
    {
        if resource(call, &format!("{first}{second}")).is_some() {
            let joined = format!("{first}{second}");
            return call.offer(
                say!("The type `{joined}` is one word."),
                call.args.replace(second, &[]).replace(first, &[&joined]),
            );
        }
        if resource(call, second).is_some() {
            return call.offer(
                say!("The type comes before the name.").at(word),
                call.args.replace(second, &[]).replace(first, &[second, first]),
            );
        }
    }

    let all = resources(call);
    let names =
        all.iter().flat_map(|resource| [&resource.plural, &resource.singular].into_iter().chain(&resource.short_names));
    let names: Vec<&str> = names.map(String::as_str).collect();
    let mut close = shell::spelling::all_closest(&word.replace(['-', '_'], " "), &mut names.iter().copied());
    if close.is_empty() {
        close = names.iter().copied().filter(|name| word.len() > 2 && name.starts_with(word.as_str())).collect();
    }
    // Of several close names, one with the same letters is the likeliest.
    close.sort_by_key(|name| !word.chars().all(|letter| name.contains(letter)));

    let common = objects(call, COMMON_TYPES).unwrap_or_default();
    if let Some(object) =
        common.iter().filter(|_| operands.first() == Some(&word.as_str())).find(|object| name(object) == word)
    {
        let kind = object["kind"].text().to_lowercase();
        let finding = say!("`{word}` is a name, and kubectl needs the type before it, as in `{kind} {word}`.");
        return call.offer_target(finding.at(word), call.args.replace(word, &[&kind, word]));
    }

    match close.first() {
        Some(other) => call.offer_target(
            say!("There is no type `{word}`. You probably mean `{other}`.").at(word),
            call.args.replace_part(word, other),
        ),
        None => Some(
            say!(
                "kubectl expects a type here, such as `pod`, and the cluster has none called `{word}`. `kubectl \
                 api-resources` lists the types."
            )
            .at(word),
        ),
    }
}

pub fn not_found(call: &Call<'_>) -> Option<Finding> {
    let status = status(call).filter(|status| status["reason"] == "NotFound")?;
    let typed = status["details"]["name"].as_str()?;
    let resource = resource(call, status["details"]["kind"].as_str()?)?;
    if resource.plural == "namespaces" {
        return Some(absent_namespace(call, typed)?.see("namespaces"));
    }
    find_word(&call.args.0.join(" "), typed)?;
    if let Some(finding) = not_a_name(call, typed, &resource.singular) {
        return Some(finding.at(typed));
    }
    if has_deleted(call, &resource, typed) {
        return None;
    }

    let here = namespace(call);
    let is_common = COMMON_TYPES.split(',').any(|common| common == resource.plural);
    let mut all = objects(call, &if is_common { COMMON_TYPES.to_owned() } else { resource.qualified() })?;
    let may_list = call.search.is_open() || is_among(&resource.plural, WORKLOADS);
    all.retain(|object| may_list || call.may_mention(object));
    let of_type = || all.iter().filter(|object| object["kind"] == resource.kind);
    let local: Vec<&str> = of_type().filter(|object| is_in(object, &here)).map(name).collect();
    let noun = if is_among(&resource.singular, "pod node") { &resource.singular } else { &resource.kind };
    if local.contains(&typed) {
        return None;
    }

    let elsewhere: Vec<&str> =
        of_type().filter(|object| name(object) == typed).map(|object| object["metadata"]["namespace"].text()).collect();
    if !elsewhere.is_empty() {
        let finding = say!(
            "The {noun} `{typed}` is in the namespace {}, but this command looks in `{here}`. Name the namespace with \
             `-n`.",
            listed(&elsewhere, "and")
        )
        .at(typed);
        return if let [other] = elsewhere[..] {
            call.offer_target(finding, call.with_flag("namespace", other))
        } else {
            Some(finding)
        };
    }

    let lacks = format!("No {noun} is called `{typed}`");
    let begun: Vec<&str> = local.iter().copied().filter(|name| name.starts_with(typed.trim_end_matches('*'))).collect();
    let namesake = all.iter().find(|object| name(object) == typed && is_in(object, &here));
    let finding = match namesake.map(|object| (object["kind"].text(), object)) {
        _ if typed.contains('*') => {
            Some(say!("kubectl has no wildcards in names. Select several objects by a label, with `-l`."))
        }
        Some(("Namespace", _)) if resource.namespaced => call.offer_target(
            say!("`{typed}` is a namespace, which needs `-n` before it."),
            call.args.replace(typed, &["-n", typed]),
        ),
        Some((kind, object)) if resource.plural == "pods" && object["spec"]["template"].is_object() => {
            let finding = say!("{lacks}: that is a {kind}, whose pods have longer, generated names.");
            match begun.first() {
                _ if takes_pod(call) => {
                    call.offer_target(finding, call.args.replace(typed, &[&format!("{}/{typed}", kind.to_lowercase())]))
                }
                Some(pod) => call.offer_target(finding, call.args.replace_part(typed, pod)),
                None => Some(finding),
            }
        }
        Some((kind, object)) if call.may_mention(object) => {
            let hint = if resource.plural == "services" { " `kubectl expose` creates a Service for it." } else { "" };
            Some(say!("{lacks}. The object with that name is a {kind}.{hint}"))
        }
        _ => match closest(typed, &local).or(only(begun.iter().copied())).or_else(|| on_other_node(typed, &local)) {
            Some(other) => {
                call.offer_target(say!("{lacks}, but there is `{other}`."), call.args.replace_part(typed, other))
            }
            None if !begun.is_empty() => Some(say!("{lacks}. kubectl needs the whole name: {}.", listed(&begun, "or"))),
            None => match of_type().find(|object| name(object).starts_with(&format!("{typed}-"))) {
                Some(other) => {
                    let namespace = other["metadata"]["namespace"].text();
                    let finding = say!("{lacks}, but the namespace `{namespace}` has `{}`.", name(other));
                    call.offer_target(finding, call.with_flag("namespace", namespace).replace_part(typed, name(other)))
                }
                None if typed.contains(char::is_uppercase) => Some(say!(
                    "`{typed}` looks like a placeholder. Replace it with a name from `kubectl get {}`.",
                    resource.plural
                )),
                None if !may_list => None,
                None if of_type().next().is_none() => Some(say!("{lacks}. This cluster has no {noun} at all.")),
                None if local.is_empty() => Some(say!("{lacks}. The namespace `{here}` has no {noun} at all.")),
                None => Some(say!("{lacks}. Here, you have {}.", listed(&local, "and"))),
            },
        },
    };
    finding.map(|finding| finding.at(typed))
}

/// The name of a static pod ends with that of its node, which is another in a tutorial: `etcd-master`.
fn on_other_node<'a>(typed: &str, names: &[&'a str]) -> Option<&'a str> {
    let component = STATIC_PODS.split(' ').find(|component| typed.starts_with(&format!("{component}-")))?;
    names.iter().copied().find(|name| name.starts_with(&format!("{component}-")))
}

/// Whether you have deleted an object: by its name, by that of its owner, or together with others.
fn has_deleted(call: &Call<'_>, of_type: &Resource, name: &str) -> bool {
    let removals = call.removals();
    let mut deletions = removals.iter().filter(|words| words.iter().any(|word| word == "delete"));

    deletions.any(|words| {
        let parts = || words.iter().flat_map(|word| word.split(['/', ',', '=']));
        let is_type = |part: &str| {
            part == "all" || resource(call, part).is_some_and(|named| named.qualified() == of_type.qualified())
        };
        let is_owner = |part: &str| name.strip_prefix(part).is_some_and(|rest| rest.starts_with('-'));
        let is_among_others = parts().any(|part| is_among(part, "--all -l --selector"));
        // The manifest is gone from the cluster, so any name that it mentions is.
        let is_in_file = |file: &String| {
            let text = call.run.files().and_then(|files| files.read(&call.path(file)).ok());
            text.is_some_and(|text| find_word(&String::from_utf8_lossy(&text), name).is_some())
        };

        parts().any(is_type) && (is_among_others || parts().any(|part| part == name))
            || parts().any(is_owner) && is_among(&of_type.plural, "pods replicasets") && !parts().any(is_type)
            || words.iter().any(is_in_file)
    })
}

/// A word that kubectl has read as a name, although it is meant as something else.
fn not_a_name(call: &Call<'_>, typed: &str, singular: &str) -> Option<Finding> {
    let instead = |words: &[&str]| call.args.replace(typed, words);
    match call.operands()[..] {
        [kind, name, ..] if kind == typed && takes_pod(call) && resource(call, kind).is_some() => {
            let finding = say!(
                "`{}` expects the name of a pod, or `TYPE/NAME` with a slash. It has read `{kind}` as the name.",
                call.verb()
            );
            call.offer(finding, call.args.replace(name, &[]).replace(kind, &[&format!("{kind}/{name}")]))
        }
        [kind, _, ..] if kind == typed && typed.trim_end_matches('s') == singular => {
            call.offer(say!("`{}` expects only the name, without `{kind}` before it.", call.verb()), instead(&[]))
        }
        _ if typed.contains('=')
            && is_among(typed.split('.').next()?, "metadata spec status")
            && call.flag("field-selector").is_some() =>
        {
            let finding = say!("A condition on a field needs `--field-selector` before it.");
            call.offer_target(finding, instead(&["--field-selector", typed]))
        }
        _ if typed.contains(['=', '!', '(']) && call.flag("selector").is_some() => {
            call.offer_target(say!("A label selector needs `-l` before it."), instead(&["-l", typed]))
        }
        _ if is_among(typed, "wide yaml json") => {
            call.offer(say!("An output format needs `-o` before it."), instead(&["-o", typed]))
        }
        _ if typed.contains(',') => call.offer(
            say!("Separate names with spaces, not with commas."),
            instead(&typed.split(',').filter(|name| !name.is_empty()).collect::<Vec<_>>()),
        ),
        _ if typed == "all" && call.flag("all").is_some() => {
            Some(say!("kubectl has read `all` as a name. The flag for all objects of a type is `--all`."))
        }
        ["all", _] => call.offer_target(
            say!("The type alone lists all of its objects, without `all`."),
            call.args.replace("all", &[]),
        ),
        [_, _, ..] if call.verb() == "get" && call.operands().iter().all(|word| resource(call, word).is_some()) => call
            .offer(
                say!("kubectl has read `{typed}` as a name. Separate several types with commas."),
                call.with_operands(&[&call.operands().join(",")]),
            ),
        _ => None,
    }
}

pub fn absent_namespace(call: &Call<'_>, typed: &str) -> Option<Finding> {
    let is_typed = find_word(&call.args.0.join(" "), typed).is_some();
    let all = objects(call, "namespaces").filter(|_| is_typed || call.may_mention_effect_of("set-context"))?;
    let names: Vec<&str> = all.iter().map(name).collect();
    let is_checking = is_among(call.verb(), "get describe wait") && is_typed && call.has_removed(typed);
    if names.contains(&typed) || is_checking {
        return None;
    }

    let lacks = format!("There is no namespace `{typed}`");
    let finding = match closest(typed, &names) {
        _ if typed == "all" => call.offer_target(
            say!("{lacks}. The flag for all namespaces is `-A`."),
            call.without(&["namespace"]).add(&["-A"]),
        ),
        _ if !is_typed && !call.flags.changed("filename") => Some(say!(
            "{lacks}, but your context has it as its default. Change that with `kubectl config set-context --current \
             --namespace`."
        )),
        Some(other) => {
            call.offer_target(say!("{lacks}, but there is `{other}`."), call.args.replace_part(typed, other))
        }
        None if is_among(call.verb(), "create run apply") => Some(call.search.offer(
            say!("{lacks}. Create it first."),
            format!("kubectl create namespace {} && {}", crate::source::quote(typed), call.text),
        )),
        None => Some(say!("{lacks}. The cluster has {}.", listed(&names, "and"))),
    };
    finding.map(|finding| finding.at(typed))
}

/// An empty list is often the right answer, so this only speaks up for a near miss.
pub fn nothing_found(call: &Call<'_>) -> Option<Finding> {
    call.run.fact::<NothingFound>().filter(|_| call.is_alone() && target(call).is_none())?;
    let here = namespace(call);
    if here != "default"
        && let Some(finding) = absent_namespace(call, &here)
    {
        return Some(finding.see("namespaces"));
    }
    if let Some(phase) = call.flags.text("field-selector").strip_prefix("status.phase=") {
        let other = closest(phase, &["Pending", "Running", "Succeeded", "Failed"])?;
        return call.offer_target(
            say!("The phase is spelled `{other}`, and the case matters.").at(phase),
            call.args.replace_part(phase, other),
        );
    }

    let selector = call.flags.text("selector");
    if call.args.0.len() == 3 && call.verb() == "get" {
        return other_namespace(call, &here);
    }
    if selector.is_empty() || selector.contains([',', '!', '(']) || call.flags.changed("field-selector") {
        return None;
    }
    if call.has_removed(selector) {
        return None;
    }

    let mut all = objects(call, call.operands().first().unwrap_or(&"pods"))?;
    all.retain(|object| call.may_mention(object));
    let labels = |object: &Value| -> Vec<String> {
        object["metadata"]["labels"]
            .as_object()
            .into_iter()
            .flatten()
            .map(|(key, value)| format!("{key}={}", value.text()))
            .collect()
    };
    if let Some(object) = all.iter().find(|object| labels(object).iter().any(|label| label == selector)) {
        let other = object["metadata"]["namespace"].as_str().filter(|other| *other != here)?;
        return call.offer_target(
            say!("The objects with this label are in the namespace `{other}`, but this command looks in `{here}`.")
                .see("namespaces"),
            call.with_flag("namespace", other),
        );
    }

    let local: Vec<String> = all
        .iter()
        .filter(|object| call.flags.bool("all-namespaces") || is_in(object, &here))
        .flat_map(labels)
        .collect();
    let same_value =
        || local.iter().map(String::as_str).find(|label| label.rsplit('=').next() == selector.rsplit('=').next());
    let other =
        closest(selector, &local).filter(|_| !selector.ends_with(|c: char| c.is_ascii_digit())).or_else(same_value)?;
    call.offer_target(
        say!("Nothing here has the label `{selector}`, but there is `{other}`.")
            .at(selector)
            .see("labels-and-selectors"),
        call.with_flag("selector", other),
    )
}

/// A plain list that is empty, while your objects are all in one other namespace.
fn other_namespace(call: &Call<'_>, here: &str) -> Option<Finding> {
    let has_deleted = call.removals().iter().flatten().any(|word| word == "delete");
    let operands = call.operands();
    let kind = operands.first().filter(|_| !has_deleted)?;
    let all = objects(call, kind)?;
    let namespaces = all
        .iter()
        .filter(|object| call.may_mention(object))
        .filter_map(|object| object["metadata"]["namespace"].as_str());
    let mut own: Vec<&str> =
        namespaces.filter(|name| !name.starts_with("kube-") && !name.ends_with("-system")).collect();
    own.dedup();

    let other = only(own.into_iter()).filter(|other| *other != here)?;
    let plural = resource(call, kind).map_or_else(|| "objects".to_owned(), |resource| resource.plural.clone());
    call.offer_target(
        say!(
            "This only looks in the namespace `{here}`. There are {plural} in `{other}`, and `-A` lists all namespaces."
        )
        .see("namespaces"),
        call.with_flag("namespace", other),
    )
}
