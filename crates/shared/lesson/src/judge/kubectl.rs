//! The requests of `kubectl`, and the objects that they have left.

use super::call::{Call, file_name, is_among, is_variable};
use super::fit::{Brief, Deed, Fit, code};
use crate::spotlight::objects::kind_of;
use protocol::record::WrittenObject;

const GROUPS: &str = "auth certificate config rollout set top";
const LOOKS: &str = "api-resources api-versions auth cluster-info describe diff events explain get help logs top \
                     version wait";
/// The verbs that can make any change to an object.
const GENERAL_VERBS: &str = "apply edit patch replace";
/// The options whose value has only one spelling, and is not in a task by chance.
const BINDING_OPTIONS: &str = "cluster-ip max min port type";

/// The common kinds that belong to no namespace.
const CLUSTER_KINDS: &str = "namespace node persistentvolume";
/// The kinds that run pods.
const WORKLOADS: &str = "cronjob daemonset deployment job pod replicaset replicationcontroller statefulset";
/// Besides those, `kubectl get all` lists these.
const LISTED_WITH_WORKLOADS: &str = "horizontalpodautoscaler service";
/// The kinds that the pictures do not show, with their short names.
const MORE_KINDS: [(&str, &str); 7] = [
    ("EndpointSlice", "endpointslice"),
    ("Endpoint", "ep"),
    ("Event", "ev"),
    ("Lease", "lease"),
    ("Namespace", "ns"),
    ("ResourceQuota", "quota"),
    ("ServiceAccount", "sa"),
];

/// The name of a common kind, for any word that `kubectl` accepts.
fn common_kind(word: &str) -> Option<&'static str> {
    let word = word.split('.').next()?;
    let is_named =
        |(kind, short): &&(&str, &str)| word == *short || kind.eq_ignore_ascii_case(word.trim_end_matches('s'));
    kind_of(word).or_else(|| Some(MORE_KINDS.iter().find(is_named)?.0))
}

fn normal_kind(word: &str) -> String {
    common_kind(word).unwrap_or(word.trim_end_matches('s')).to_lowercase()
}

/// A kind as a sentence has it.
pub(super) fn kind_name(kind: &str) -> &str {
    match kind {
        "endpoint" => "Endpoints",
        "event" | "namespace" | "node" | "pod" => kind,
        _ => common_kind(kind).unwrap_or(kind),
    }
}

/// A kind as a manifest has it.
pub(super) fn api_name(kind: &str) -> &str {
    if kind == "endpoint" { "Endpoints" } else { common_kind(kind).unwrap_or(kind) }
}

/// One call for each object that the arguments name.
pub(super) fn read(mut call: Call) -> Vec<Call> {
    call.take_verb(GROUPS);

    let is_file = |word: &String| word.ends_with(".yaml") || word.ends_with(".yml");
    if is_among(&call.verb, "apply create delete replace") && call.operands.first().is_some_and(is_file) {
        return vec![call];
    }

    let first = call.operands.first().cloned().unwrap_or_default();
    let implied_kind = match call.verb.as_str() {
        "events" => "event",
        "attach" | "debug" | "exec" | "logs" | "run" if !first.contains('/') => "pod",
        "cordon" | "drain" | "uncordon" if !first.contains('/') => "node",
        "create" => {
            call.take_operand();
            // These have a type before their name.
            if matches!(common_kind(&first), Some("Secret" | "Service")) {
                call.take_operand();
            }
            &first
        }
        verb if verb.starts_with("auth") || verb.starts_with("config") || verb.starts_with("cert") => {
            return vec![call];
        }
        _ => return of_objects(&call),
    };

    call.kind = normal_kind(implied_kind);
    call.subject = call.take_operand();
    vec![call]
}

/// Reads `pod/a service/b`, or `pods,services a b`. Labels and the like may follow.
fn of_objects(call: &Call) -> Vec<Call> {
    let count = call.operands.iter().take_while(|word| !word.contains('=') && !word.ends_with('-')).count();
    let (words, rest) = call.operands.split_at(count);
    let one = |kind: &str, name: &str| Call {
        kind: normal_kind(kind),
        subject: name.to_owned(),
        operands: rest.to_vec(),
        ..call.clone()
    };

    match words {
        [] => vec![call.clone()],
        [first, ..] if first.contains('/') => {
            words.iter().filter_map(|word| word.split_once('/')).map(|(kind, name)| one(kind, name)).collect()
        }
        [kinds] => kinds.split(',').map(|kind| one(kind, "")).collect(),
        [kind, names @ ..] => names.iter().map(|name| one(kind, name)).collect(),
    }
}

pub(super) fn is_look(call: &Call) -> bool {
    let group = call.verb.split(' ').next().unwrap_or_default();
    let only_prints = call.has("dry-run") && call.has("output");
    let is_report =
        ["status", "history", "view", "contexts", "current-context"].iter().any(|end| call.verb.ends_with(end));
    group.is_empty() || is_among(group, LOOKS) || only_prints || is_report
}

/// Whether a call can take the place of any other change.
pub(super) fn can_change_anything(call: &Call) -> bool {
    call.program == "kubectl" && (is_among(&call.verb, GENERAL_VERBS) || call.verb == "create" && call.kind.is_empty())
}

/// Whether a call shows objects.
pub(super) fn is_read(call: &Call) -> bool {
    call.program == "kubectl" && is_among(&call.verb, "describe events get")
}

pub(super) fn compare(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    match (is_read(own), is_read(model)) {
        _ if own.is_look() != model.is_look() => Fit::Unrelated,
        _ if own.is_unclear || model.is_unclear => Fit::Possible,
        (true, true) => compare_reads(deed, model, brief),
        _ if own.verb == model.verb && own.verb == "auth can-i" => compare_questions(deed, model, brief),
        _ if own.is_look() && own.verb != model.verb => Fit::Unrelated,
        _ if own.has("dry-run") && !model.has("dry-run") => {
            Fit::Differs("That was only a dry run, so nothing has changed.".to_owned())
        }
        _ => compare_changes(deed, model, brief),
    }
}

fn compare_reads(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    let is_in_all = is_among(&model.kind, WORKLOADS) || is_among(&model.kind, LISTED_WITH_WORKLOADS);

    // `describe` also shows events, and events also tell what a description does.
    if own.kind != model.kind && (model.kind == "event" && own.verb == "describe" || own.kind == "event") {
        return if model.verb == "get" && own.kind == "event" { Fit::Unrelated } else { Fit::Possible };
    }
    if own.kind != model.kind && !(own.kind == "all" && is_in_all) {
        let is_certain = brief.is_about_requests && brief.mentions(&model.kind);
        return compare_kinds(own, model).map_or(Fit::Possible, |it| Fit::differing(it, is_certain));
    }

    // `describe` takes the beginning of a name.
    let is_other_name =
        !own.subject.is_empty() && !model.subject.is_empty() && !model.subject.starts_with(&own.subject);
    if is_other_name && !is_variable(&model.subject) {
        return Fit::differing(other_name(own, model, brief), brief.names(&model.subject));
    }

    let fit = compare_namespaces(deed, model, brief).or_else(|| compare_selectors(own, model, brief));
    fit.or_else(|| compare_users(own, model, brief)).unwrap_or(Fit::Same)
}

/// A sentence on two different kinds, unless they may be two names of one.
pub(super) fn compare_kinds(own: &Call, model: &Call) -> Option<String> {
    common_kind(&model.kind).filter(|_| !own.kind.is_empty() && own.kind != "all")?;
    Some(format!("Your command is about the kind {}, not {}.", code(api_name(&own.kind)), code(api_name(&model.kind))))
}

fn other_name(own: &Call, model: &Call, brief: &Brief) -> String {
    brief.contrast(&format!("You named the {}", kind_name(&model.kind)), &own.subject, &model.subject)
}

fn compare_users(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    brief.compare_users(own.option("as").unwrap_or_default(), model.option("as").unwrap_or_default())
}

fn compare_namespaces(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Option<Fit> {
    let used = deed.run.namespace.as_str();
    if deed.call.has("all-namespaces") || used.is_empty() || model.verb.starts_with("config") {
        return None;
    }
    if model.has("all-namespaces") {
        let sentence = format!("Your command only covers the namespace {}.", code(used));
        return Some(Fit::differing(sentence, brief.mentions("all namespaces")));
    }

    match model.option("namespace") {
        Some(wanted) if wanted == used || is_variable(wanted) => None,
        Some(wanted) => {
            let sentence = brief.contrast("You used the namespace", used, wanted);
            Some(Fit::differing(sentence, model.is_look() && brief.names(wanted)))
        }
        // The manifest may have that namespace.
        None if model.has("filename") || model.has("kustomize") => None,
        None if deed.call.has("namespace") && used != "default" && !brief.names(used) => {
            let sentence = format!("You used the namespace {}, which the task does not name.", code(used));
            let has_namespace = common_kind(&model.kind).is_some() && !is_among(&model.kind, CLUSTER_KINDS);
            Some(Fit::differing(sentence, has_namespace && is_read(model) && brief.is_about_requests))
        }
        None => None,
    }
}

fn compare_selectors(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let wanted = model.option("selector").filter(|wanted| !is_variable(wanted))?;
    let selector = own.option("selector").unwrap_or_default().replace("==", "=");
    let missing = wanted.split(',').find(|term| !selector.split(',').any(|own| own.trim() == *term))?;

    let is_certain = model.is_look() && brief.names(missing);
    Some(match selector.as_str() {
        _ if selector.contains(['(', '!']) || !is_certain && selector.is_empty() => Fit::Possible,
        "" => Fit::Contradicts("Your command does not select by a label.".to_owned()),
        _ => Fit::differing(brief.contrast("You used the selector", &selector, wanted), is_certain),
    })
}

/// The answer of `auth can-i` is only a word, so its question has to be the right one.
fn compare_questions(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    for (own, wanted) in deed.call.operands.iter().zip(&model.operands) {
        if normal_kind(own) != normal_kind(wanted) {
            return Fit::differing(brief.contrast("You asked about", own, wanted), brief.names(wanted));
        }
    }
    let fit = compare_users(&deed.call, model, brief).or_else(|| compare_namespaces(deed, model, brief));
    fit.unwrap_or(Fit::Same)
}

/// Also compares `logs` and the other looks that have an object. Whether another verb or kind will do is up to the check.
fn compare_changes(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    if model.has("filename") || model.has("kustomize") {
        return compare_files(deed, model, brief);
    }

    let are_creations = is_among(&own.verb, "create run") && is_among(&model.verb, "create run");
    if own.kind != model.kind || own.verb != model.verb && !are_creations {
        return Fit::Possible;
    }
    if own.subject != model.subject {
        let is_named = !own.subject.is_empty() && brief.names(&model.subject);
        return if is_named { Fit::Differs(other_name(own, model, brief)) } else { Fit::Possible };
    }

    let fit = compare_users(own, model, brief).or_else(|| compare_namespaces(deed, model, brief));
    fit.or_else(|| compare_selectors(own, model, brief)).unwrap_or_else(|| compare_arguments(own, model, brief))
}

/// Compares a call with one of the solution that takes its objects from files.
fn compare_files(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    let has_file = |(name, file): &(String, String)| {
        own.options.iter().any(|(other, own)| other == name && file_name(own) == file_name(file) && own != "-")
    };
    let mut files = model.options.iter().filter(|(name, _)| is_among(name, "filename kustomize"));

    let sends = |call: &Call| is_among(&call.verb, "apply create");
    if files.all(has_file) && (own.verb == model.verb || sends(own) && sends(model)) {
        return compare_namespaces(deed, model, brief).unwrap_or(Fit::Same);
    }
    Fit::Possible
}

/// Compares the rest of two calls with the same verb and object.
fn compare_arguments(own: &Call, model: &Call, brief: &Brief) -> Fit {
    let has_inner = own.inner.join(" ").contains(&model.inner.join(" "));
    let mut is_same = has_inner && model.operands.iter().all(|operand| own.operands.contains(operand));

    for (name, wanted) in model.options.iter().filter(|(name, _)| !is_among(name, "namespace selector")) {
        match own.option(name) {
            Some(value) if value.eq_ignore_ascii_case(wanted) => {}
            Some(value) if is_among(name, BINDING_OPTIONS) && brief.names(wanted) => {
                return Fit::Contradicts(brief.contrast(&format!("You set `--{name}` to"), value, wanted));
            }
            _ => is_same = false,
        }
    }
    if is_same { Fit::Same } else { Fit::Possible }
}

/// The image that a call gives its object.
fn image_of(call: &Call) -> Option<&str> {
    match call.verb.as_str() {
        "set image" => Some(call.operands.first()?.split_once('=')?.1),
        "create" | "run" => call.option("image"),
        _ => None,
    }
}

/// Whether an image is the wanted one. Without a tag, that may have any.
fn is_image(image: &str, wanted: &str) -> bool {
    let short = |name: &str| name.trim_start_matches("docker.io/").trim_start_matches("library/").to_owned();
    let (image, wanted) = (short(image), short(wanted.trim_end_matches(":latest")));
    image.strip_prefix(&wanted).is_some_and(|rest| rest.is_empty() || rest.starts_with([':', '@']))
}

/// A state in which a request of the learner has left an object.
pub(super) struct Write<'a> {
    pub object: &'a WrittenObject,
    pub namespace: &'a str,
    /// Whether the request was one of the solution.
    pub is_planned: bool,
}

/// Compares the object of a call of the solution with the states in which the learner's requests have left it, oldest
/// first. `None` if they say nothing about that call. Another number of replicas may be half of an answer.
pub(super) fn compare_states(writes: &[Write<'_>], model: &Call, solution: &[Call], brief: &Brief) -> Option<Fit> {
    if model.program != "kubectl" || model.is_look() {
        return None;
    }

    // A learner deletes an object to try again, unless the task ends with that.
    let is_deleted_anyway = solution.iter().any(|it| it.verb == "delete" && it.subject == model.subject);
    let mut states = Vec::new();
    for Write { object, namespace, is_planned } in writes {
        let is_elsewhere = model.option("namespace").is_some_and(|wanted| wanted != *namespace);
        if is_elsewhere || object.name != model.subject || normal_kind(&object.resource) != model.kind {
            continue;
        }
        states.push((*object, *is_planned));
        if object.is_deleted && !is_deleted_anyway {
            states.clear();
        }
    }
    let mut unplanned = states.iter().rev().filter(|(_, is_planned)| !is_planned).map(|(object, _)| *object);
    let lead = format!("The {} {} has", kind_name(&model.kind), code(&model.subject));

    let image = image_of(model).filter(|image| brief.names(image));
    let has_image = |object: &WrittenObject, wanted: &str| object.images.iter().any(|own| is_image(own, wanted));
    if let Some(wanted) = image.filter(|wanted| !states.iter().any(|(object, _)| has_image(object, wanted))) {
        // The solution may go through several images.
        let is_on_the_way =
            |object: &WrittenObject| solution.iter().filter_map(image_of).any(|it| has_image(object, it));
        let own = unplanned.find(|object| !is_on_the_way(object) && !object.images.is_empty())?;
        return Some(Fit::Contradicts(brief.contrast(&format!("{lead} the image"), &own.images[0], wanted)));
    }

    let replicas = model.option("replicas").filter(|count| brief.names(count)).and_then(|count| count.parse().ok());
    // The API leaves a count of 0 out of the answer to `scale`.
    let has_count = |object: &WrittenObject, wanted: u64| object.replicas.unwrap_or(0) == wanted;
    if let Some(wanted) = replicas.filter(|wanted| !states.iter().any(|(object, _)| has_count(object, *wanted))) {
        let own = unplanned.find_map(|object| object.replicas)?;
        let noun = if own == 1 { "replica" } else { "replicas" };
        return Some(Fit::Differs(format!("{lead} {own} {noun}, not {wanted}.")));
    }

    let is_compared = |name: &str| name == "image" && image.is_some() || name == "replicas" && replicas.is_some();
    let has_no_more = model.options.iter().all(|(name, _)| is_compared(name)) && model.inner.is_empty();
    ((image.is_some() || replicas.is_some()) && has_no_more).then_some(Fit::Same)
}
