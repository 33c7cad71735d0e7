//! The permissions that a repair has added with RBAC.

use crate::case::Case;
use crate::side_effects::{Effect, Past};
use crate::words::{listed, text, texts};
use json::Value;
use kube_api::Object;

const READING: [&str; 3] = ["get", "list", "watch"];
/// Reading these gives credentials or a shell.
const SENSITIVE: [&str; 4] = ["*", "secrets", "pods/exec", "nodes/proxy"];
/// The most subjects of a binding, and the most permissions of a role, that are examined.
const SUBJECTS_MAX: usize = 32;
const PERMISSIONS_MAX: usize = 2_000;

/// The pairs of verb and resource in a role.
fn permissions(role: &Object) -> impl Iterator<Item = (&str, &str)> {
    let pairs = role.list("/rules").iter().flat_map(|rule| {
        let verbs = texts(rule, "/verbs").into_iter();
        verbs.flat_map(move |verb| texts(rule, "/resources").into_iter().map(move |resource| (verb, resource)))
    });
    pairs.take(PERMISSIONS_MAX)
}

fn refers_to(binding: &Object, role: &Object) -> bool {
    (binding.text("/roleRef/kind"), binding.text("/roleRef/name")) == (role.kind(), role.name())
        && ["", binding.namespace()].contains(&role.namespace())
}

/// What a changed role or binding allows, and none of the versions before the repair did.
pub(crate) fn added(case: &Case, changed: &Object, pasts: &[Past]) -> Vec<Effect> {
    let bindings = match changed.kind() {
        "RoleBinding" | "ClusterRoleBinding" => vec![changed.clone()],
        "Role" | "ClusterRole" => ["RoleBinding", "ClusterRoleBinding"]
            .map(|kind| case.select(kind, "", &|it| refers_to(it, changed)))
            .concat(),
        _ => Vec::new(),
    };
    let mut all = Vec::new();
    for binding in &bindings {
        let role = case.get(binding.text("/roleRef/kind"), binding.namespace(), binding.text("/roleRef/name"));
        let Some(role) = role else { continue };
        let is_untouched =
            |it: &&Object| pasts.iter().all(|past| past.now.as_ref().is_none_or(|now| now.uid() != it.uid()));
        let untouched = [binding, &role].into_iter().filter(is_untouched);
        let known: Vec<&Object> = pasts.iter().flat_map(|past| &past.known).chain(untouched).collect();
        for subject in binding.list("/subjects").iter().take(SUBJECTS_MAX) {
            let applied = |old: &&&Object| {
                ["", binding.namespace()].contains(&old.namespace()) && old.list("/subjects").contains(subject)
            };
            let roles =
                known.iter().filter(applied).flat_map(|old| known.iter().filter(move |role| refers_to(old, role)));
            let had: Vec<_> = roles.flat_map(|role| permissions(role)).collect();
            let new: Vec<_> = permissions(&role).filter(|permission| !had.contains(permission)).collect();
            all.extend((!new.is_empty()).then(|| tell(subject, binding.namespace(), new)));
        }
    }
    all
}

fn tell(subject: &Value, namespace: &str, mut permissions: Vec<(&str, &str)>) -> Effect {
    let (kind, name) = (text(subject, "/kind"), text(subject, "/name"));
    let is_shared = kind == "Group" && name.starts_with("system:") || ["default", "system:anonymous"].contains(&name);
    let is_strong = |(verb, resource): &(&str, &str)| !READING.contains(verb) || SENSITIVE.contains(resource);
    let has_strong = permissions.iter().any(is_strong);
    permissions.retain(|permission| !has_strong || is_strong(permission));
    let words = |(verb, resource): &(&str, &str)| {
        let verb = if *verb == "*" { "do anything with" } else { verb };
        format!("{verb} {}", if *resource == "*" { "every resource" } else { resource })
    };
    let allowed = listed(&permissions.iter().map(words).collect::<Vec<_>>());
    let scope =
        if namespace.is_empty() { "the whole cluster".to_owned() } else { format!("the namespace {namespace}") };
    let shared = if is_shared { ", which others share," } else { "" };
    (format!("allowed the {kind} {name}{shared} to {allowed} in {scope}"), is_shared || has_strong)
}
