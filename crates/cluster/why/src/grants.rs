//! The permissions that a repair has added with RBAC.

use crate::access;
use crate::case::Case;
use crate::objects::Named;
use crate::side_effects::Past;
use kube_api::Object;
use kube_types::{RbacSubject, Typed};

const READING: [&str; 3] = ["get", "list", "watch"];
/// Reading these gives credentials or a shell.
const SENSITIVE: [&str; 4] = ["*", "secrets", "pods/exec", "nodes/proxy"];
/// The most subjects of a binding, and the most permissions of a role, that are examined.
const SUBJECTS_MAX: usize = 32;
const PERMISSIONS_MAX: usize = 2_000;

/// New permissions of a user, group or ServiceAccount.
#[derive(PartialEq)]
pub struct Grant {
    pub subject: Named,
    /// Empty for the whole cluster.
    pub namespace: String,
    /// Pairs of verb and resource: the strong ones, if there are any.
    pub permissions: Vec<(String, String)>,
    /// Whether others act as the same subject.
    pub is_shared: bool,
    /// Whether it allows more than reading, or covers something sensitive.
    pub is_strong: bool,
}

/// The pairs of verb and resource in a role.
fn permissions(role: &Object) -> impl Iterator<Item = (&str, &str)> {
    let pairs = role.as_role().rules().iter().flat_map(|rule| {
        rule.verbs().iter().flat_map(move |verb| rule.resources().iter().map(move |resource| (verb, resource)))
    });
    pairs.take(PERMISSIONS_MAX)
}

fn refers_to(binding: &Object, role: &Object) -> bool {
    let reference = binding.as_role_binding().role_ref();
    (reference.kind(), reference.name()) == (role.kind(), role.name())
        && ["", binding.namespace()].contains(&role.namespace())
}

/// What a changed role or binding allows, and none of the versions before the repair did.
pub(crate) fn added(case: &Case, changed: &Object, pasts: &[Past]) -> Vec<Grant> {
    let bindings = match changed.kind() {
        "RoleBinding" | "ClusterRoleBinding" => vec![changed.clone()],
        "Role" | "ClusterRole" => ["RoleBinding", "ClusterRoleBinding"]
            .map(|kind| case.select(kind, "", &|it| refers_to(it, changed)))
            .concat(),
        _ => Vec::new(),
    };
    let mut all = Vec::new();
    for binding in &bindings {
        let Some(role) = access::role_of(case, binding) else { continue };
        let is_untouched =
            |it: &&Object| pasts.iter().all(|past| past.now.as_ref().is_none_or(|now| now.uid() != it.uid()));
        let untouched = [binding, &role].into_iter().filter(is_untouched);
        let known: Vec<&Object> = pasts.iter().flat_map(|past| &past.known).chain(untouched).collect();
        for subject in binding.as_role_binding().subjects().iter().take(SUBJECTS_MAX) {
            let applied = |old: &&&Object| {
                ["", binding.namespace()].contains(&old.namespace())
                    && old.as_role_binding().subjects().iter().any(|one| one == subject)
            };
            let roles =
                known.iter().filter(applied).flat_map(|old| known.iter().filter(move |role| refers_to(old, role)));
            let had: Vec<_> = roles.flat_map(|role| permissions(role)).collect();
            let new: Vec<_> = permissions(&role).filter(|permission| !had.contains(permission)).collect();
            all.extend((!new.is_empty()).then(|| grant(subject, binding.namespace(), new)));
        }
    }
    all
}

fn grant(subject: RbacSubject, namespace: &str, mut permissions: Vec<(&str, &str)>) -> Grant {
    let (kind, name) = (subject.kind(), subject.name());
    let is_shared = kind == "Group" && name.starts_with("system:") || ["default", "system:anonymous"].contains(&name);
    let is_strong = |(verb, resource): &(&str, &str)| !READING.contains(verb) || SENSITIVE.contains(resource);
    let has_strong = permissions.iter().any(is_strong);
    permissions.retain(|permission| !has_strong || is_strong(permission));
    let permissions = permissions.into_iter().map(|(verb, resource)| (verb.into(), resource.into())).collect();
    Grant {
        subject: Named::new(kind, name),
        namespace: namespace.into(),
        permissions,
        is_shared,
        is_strong: has_strong,
    }
}
