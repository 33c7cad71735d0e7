//! The words of `focus` and `view`, with which the Markdown of a note, a step or a lab chooses its subject.

use protocol::mechanisms::{Mechanism, Permission};
use protocol::{Nodes, Part, decisions};

use super::{CONTAINERS, ETCD, Objects, Target, View, named, objects};
use crate::error::ParseError;

const VIEWS: [(&str, View); 11] = [
    ("none", View::None),
    ("diagram", View::Diagram),
    ("objects", View::Objects),
    ("raft", View::Raft),
    ("keys", View::Keys),
    ("files", View::Files),
    ("reach", View::Mechanism(Mechanism::Reach)),
    ("access", View::Mechanism(Mechanism::Access(Vec::new()))),
    ("amounts", View::Mechanism(Mechanism::Amounts)),
    ("contents", View::Mechanism(Mechanism::Contents)),
    ("lives", View::Mechanism(Mechanism::Lives)),
];

/// Reads the name of a view, `inside scheduler`, or `access get pods, delete pods in prod`.
pub(crate) fn view(text: &str, line: u32) -> Result<View, ParseError> {
    if let Some(requests) = text.strip_prefix("access ") {
        let requests: Option<Vec<Permission>> = requests.split(',').map(permission).collect();
        let what = "write the requests as in `access get pods, delete pods in prod`";
        return Ok(View::Mechanism(Mechanism::Access(requests.ok_or_else(|| ParseError::new(line, what))?)));
    }

    let inside = text.strip_prefix("inside ").and_then(decisions::Target::parse).map(View::Inside);
    let view = VIEWS.into_iter().find(|(name, _)| *name == text).map(|(_, view)| view);

    view.or(inside).ok_or_else(|| {
        let names = VIEWS.map(|(name, _)| name).join(", ");
        ParseError::new(line, format!("there is no view `{text}`; use one of {names}, or inside COMPONENT"))
    })
}

pub(crate) fn permission(words: &str) -> Option<Permission> {
    let (verb, resource, namespace) = match words.split_whitespace().collect::<Vec<_>>()[..] {
        [verb, resource] => (verb, resource, None),
        [verb, resource, "in", namespace] => (verb, resource, Some(namespace.to_owned())),
        _ => return None,
    };
    Some(Permission { verb: verb.to_owned(), resource: resource.to_owned(), namespace })
}

/// What the words of a `focus` name. A word that names nothing becomes a target that no picture has.
pub(crate) fn targets(words: &[String]) -> Vec<Target> {
    words.iter().map(|word| target(word)).collect()
}

pub(super) fn target(word: &str) -> Target {
    if let Some(prefix) = word.strip_prefix("key:") {
        return Target::Keys(prefix.to_owned());
    }
    // Only its value tells which kind of part it is.
    if word.starts_with("{{") {
        return Target::Part(Part::Other(word.to_owned()));
    }
    if word.starts_with(['~', '/']) {
        return Target::File(word.replacen('~', "/root", 1));
    }

    let objects = |kind: &str, namespace: Option<&str>, name: Option<&str>| {
        let namespace = namespace.map(str::to_owned);
        Target::Objects(Objects { kind: kind.to_owned(), namespace, name: name.map(str::to_owned) })
    };
    let is_kind = word.starts_with(char::is_uppercase);

    match word.split('/').collect::<Vec<_>>()[..] {
        [kind] if is_kind => objects(kind, None, None),
        [kind, name] if is_kind => objects(kind, None, Some(name)),
        [kind, namespace, name] if is_kind => objects(kind, Some(namespace), Some(name)),
        [ETCD, member] => Target::Part(Part::Member(member.to_owned())),
        [id, node] => Target::Part(named(id).program().map_or_else(|| named(word), |program| program.on(node))),
        _ => Target::Part(named(word)),
    }
}

/// Whether a word of a `focus` can name something. `is_component` knows the ids of `components.md`.
pub fn is_valid(word: &str, is_component: impl Fn(&str) -> bool) -> bool {
    match (target(word), word.split_once('/')) {
        (Target::File(_) | Target::Keys(_), _) | (_, Some((ETCD, _))) => true,
        // Any kind may be a custom one, but `Pods` and `Deploy` are mistakes.
        (Target::Objects(objects), _) => objects::kind_of(&objects.kind).is_none_or(|kind| kind == objects.kind),
        (Target::Part(part), Some((_, node))) => part.program().is_some() && Nodes::is_name(node),
        (Target::Part(_), None) => word == CONTAINERS || Nodes::is_name(word) || is_component(word),
    }
}
