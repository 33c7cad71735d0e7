//! Accepts the names of CustomResourceDefinitions, unless another one in the group has them. A definition is established,
//! and its resource is served, once all its names were accepted (`apiextensions-apiserver/pkg/controller/status`,
//! `…/establish`).

use json::{Value, json};

use crate::cache::Cache;
use crate::custom::{DEFINITIONS, is_established};
use kube_api::Object;
use kube_runtime::client::pods::condition;

/// The names of a resource, and of its kinds, each with the reason of a conflict. Names within a list must differ from
/// all those of other definitions.
const NAMES: [&[(&str, &str)]; 2] = [
    &[("plural", "PluralConflict"), ("singular", "SingularConflict"), ("shortNames", "ShortNamesConflict")],
    &[("kind", "KindConflict"), ("listKind", "ListKindConflict")],
];

/// A name, or each name in a list.
fn each(names: &Value) -> impl Iterator<Item = &Value> {
    names.items().iter().chain(Some(names).filter(|name| name.is_string()))
}

/// The names that a definition gets, and the reason and message of the last conflict.
fn accept(cache: &Cache, definition: &Object) -> (Value, Option<(&'static str, String)>) {
    let (wanted, had) = (&definition["spec"]["names"], &definition["status"]["acceptedNames"]);
    let is_rival =
        |other: &&Object| other["spec"]["group"] == definition["spec"]["group"] && other.name() != definition.name();
    let rivals: Vec<&Object> = cache.range(DEFINITIONS, "").map(|(_, other)| other).filter(is_rival).collect();
    let (mut accepted, mut conflict) = (json!({}), None);
    for fields in NAMES {
        let has = |other: &Object, name: &Value| {
            fields.iter().any(|(field, _)| each(&other["status"]["acceptedNames"][*field]).any(|own| own == name))
        };
        for (field, reason) in fields {
            let new = each(&wanted[*field]).filter(|name| each(&had[*field]).all(|own| own != *name));
            let taken = new.filter(|name| rivals.iter().any(|other| has(other, name)));
            let messages: Vec<String> = taken.map(|name| format!("{name} is already in use")).collect();
            accepted[*field] = if messages.is_empty() { wanted[*field].clone() } else { had[*field].clone() };
            match &messages[..] {
                [] => {}
                [one] => conflict = Some((*reason, one.clone())),
                many => conflict = Some((*reason, format!("[{}]", many.join(", ")))),
            }
        }
    }
    accepted["categories"] = wanted["categories"].clone();
    accepted.make_object().retain(|_, names| !names.is_null());
    (accepted, conflict)
}

/// The status of a definition with the names that it can have now.
pub(super) fn status(cache: &Cache, definition: &Object, now: &str) -> Value {
    let (names, conflict) = accept(cache, definition);
    let new = |kind: &str, is_true: bool, (reason, message): (&str, &str)| {
        let status = if is_true { "True" } else { "False" };
        let old = condition(definition, kind).filter(|old| old["status"] == status);
        let since = old.and_then(|old| old["lastTransitionTime"].as_str()).unwrap_or(now);
        json!({ "type": kind, "status": status, "lastTransitionTime": since, "reason": reason, "message": message })
    };
    let accepted = match &conflict {
        Some((reason, message)) => new("NamesAccepted", false, (reason, message)),
        None => new("NamesAccepted", true, ("NoConflicts", "no conflicts found")),
    };
    let established = match conflict.is_none() || is_established(definition) {
        true => new("Established", true, ("InitialNamesAccepted", "the initial names have been accepted")),
        false => new("Established", false, ("NotAccepted", "not all names are accepted")),
    };
    let is_other = |old: &&Value| old["type"] != accepted["type"] && old["type"] != established["type"];
    let others: Vec<Value> = definition.list("/status/conditions").iter().filter(is_other).cloned().collect();
    let mut status = definition["status"].clone();
    status["conditions"] = [accepted, established].into_iter().chain(others).collect();
    status["acceptedNames"] = names;
    status
}
