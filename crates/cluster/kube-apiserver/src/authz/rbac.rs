//! Role-based access control (`plugin/pkg/auth/authorizer/rbac`).

use json::Value;

use super::Attributes;
use crate::cache::{Cache, Grants};
use kube_api::rbac::{covers_resource, has};
use kube_api::{Object, User};
use protocol::Subject;
use protocol::mechanisms::{Binding, Permission};

const CLUSTER_BINDINGS: &str = "/registry/clusterrolebindings/";
const BINDINGS: &str = "/registry/rolebindings/";

/// Whether a role allows the request. `Err` contains roles that the user's bindings refer to but that do not exist.
pub(super) fn allows(cache: &Cache, attributes: &Attributes) -> Result<(), String> {
    let mut missing = Vec::new();
    if find(cache, attributes.user, attributes.namespace, &mut missing, &mut |rule| rule_allows(rule, attributes)) {
        return Ok(());
    }
    missing.dedup();
    Err(match missing.as_slice() {
        [] => String::new(),
        [one] => format!("RBAC: {one}"),
        several => format!("RBAC: [{}]", several.join(", ")),
    })
}

/// The binding that allows a request, in the words of a review.
pub(super) fn reason(cache: &Cache, attributes: &Attributes) -> Option<String> {
    let (binding, subject) = granting_binding(cache, attributes)?;
    let qualified = |name: &str, namespace: &str| [name, namespace].join(if namespace.is_empty() { "" } else { "/" });
    let text = |field: &str| subject[field].text();
    let home = if text("kind") == "ServiceAccount" { home(subject, binding) } else { "" };
    Some(format!(
        "RBAC: allowed by {} {:?} of {} {:?} to {} {:?}",
        binding.kind(),
        qualified(binding.name(), binding.namespace()),
        binding.text("/roleRef/kind"),
        binding.text("/roleRef/name"),
        text("kind"),
        qualified(text("name"), home),
    ))
}

/// The first binding that allows a request, with its subject for the user.
pub(super) fn granting_binding<'a>(cache: &'a Cache, attributes: &Attributes<'a>) -> Option<(&'a Object, &'a Value)> {
    granting_bindings(cache, attributes).next()
}

fn granting_bindings<'a>(
    cache: &'a Cache,
    attributes: &Attributes<'a>,
) -> impl Iterator<Item = (&'a Object, &'a Value)> {
    let allows = move |role: &Object| role.list("/rules").iter().any(|rule| rule_allows(rule, attributes));
    bindings(cache, attributes.user, attributes.namespace)
        .filter(move |(binding, _)| role_of(cache, binding).is_some_and(allows))
}

/// The bindings of a user in all namespaces, and the `wanted` ones. Those that come with Kubernetes for whole groups only
/// count if they allow one of the requests.
pub(crate) fn describe_bindings(
    cache: &Cache,
    user: &User,
    requests: &[(&Permission, Attributes)],
    wanted: &[Subject],
) -> Vec<Binding> {
    let named = |kind: &str, namespace: &str, name: &str| Subject {
        kind: kind.into(),
        namespace: namespace.into(),
        name: name.into(),
    };
    let words = |list: &Value| list.items().iter().map(|word| word.text().to_owned()).collect::<Vec<_>>();
    let rule =
        |rule: &Value| (words(&rule["verbs"]), [words(&rule["resources"]), words(&rule["nonResourceURLs"])].concat());

    let mut granting = Vec::new();
    for (permission, attributes) in requests {
        granting.extend(granting_bindings(cache, attributes).map(|(binding, _)| (binding, *permission)));
    }

    let mut described = Vec::new();
    for (_, binding) in cache.range(BINDINGS, "").chain(cache.range(CLUSTER_BINDINGS, "")) {
        let name = named(binding.kind(), binding.namespace(), binding.name());
        let subjects = binding.list("/subjects");
        let own = subjects.iter().find(|subject| is_subject(subject, user, binding));
        let is_personal =
            own.is_some_and(|subject| subject["kind"] != "Group" || !binding.name().starts_with("system:"));
        let grants: Vec<Permission> =
            granting.iter().filter(|(by, _)| by.is(binding)).map(|(_, it)| (*it).clone()).collect();

        if is_personal || !grants.is_empty() || wanted.contains(&name) {
            described.push(Binding {
                binding: name,
                subjects: subjects
                    .iter()
                    .map(|it| named(it["kind"].text(), home(it, binding), it["name"].text()))
                    .collect(),
                applies: own.is_some(),
                role: named(binding.text("/roleRef/kind"), "", binding.text("/roleRef/name")),
                rules: role_of(cache, binding).map(|role| role.list("/rules").iter().map(rule).collect()),
                grants,
            });
        }
    }
    described
}

/// The rules that apply to a user in a namespace.
pub(crate) fn rules_of(cache: &Cache, user: &User, namespace: &str) -> Vec<Value> {
    let mut rules = Vec::new();
    find(cache, user, namespace, &mut Vec::new(), &mut |rule| {
        rules.push(rule.clone());
        false
    });
    rules
}

/// Visits the rules that apply to a user until `visit` returns true.
fn find(
    cache: &Cache,
    user: &User,
    namespace: &str,
    missing: &mut Vec<String>,
    visit: &mut dyn FnMut(&Value) -> bool,
) -> bool {
    let found;
    let granted = match cache.grants(&cache_key(user, namespace)) {
        Some(granted) => granted,
        None => {
            found = collect_grants(cache, user, namespace);
            &found
        }
    };
    missing.extend_from_slice(&granted.missing);
    granted.roles.iter().any(|role| role.list("/rules").iter().any(&mut *visit))
}

/// Looks up the roles of a user and caches them until a role or binding changes, because every request needs them.
/// Kubelets are excluded, since the node authorizer usually decides about them.
pub(crate) fn cache_grants(cache: &mut Cache, user: &User, namespace: &str) {
    if user.name.starts_with("system:node:") {
        return;
    }
    let key = cache_key(user, namespace);
    if cache.grants(&key).is_none() {
        let granted = collect_grants(cache, user, namespace);
        cache.set_grants(key, granted);
    }
}

fn cache_key(user: &User, namespace: &str) -> String {
    [user.name.as_str(), "\n", &user.groups.join("\n"), "\n", namespace].concat()
}

/// Collects the roles that bindings grant to a user in a namespace.
fn collect_grants(cache: &Cache, user: &User, namespace: &str) -> Grants {
    let mut grants = Grants::default();
    for (binding, _) in bindings(cache, user, namespace) {
        match role_of(cache, binding) {
            Some(role) => grants.roles.push(role.clone()),
            None => {
                let kind = binding.text("/roleRef/kind").to_lowercase();
                let name = binding.text("/roleRef/name");
                grants.missing.push(format!("{kind}.rbac.authorization.k8s.io {name:?} not found"));
            }
        }
    }
    grants
}

/// The bindings that apply to a user in a namespace, each with the subject that matches.
fn bindings<'a>(cache: &'a Cache, user: &'a User, namespace: &str) -> impl Iterator<Item = (&'a Object, &'a Value)> {
    let local: Vec<_> = cache.range(&format!("{BINDINGS}{namespace}/"), "").collect();
    cache.range(CLUSTER_BINDINGS, "").chain(local).filter_map(|(_, binding)| {
        Some((binding, binding.list("/subjects").iter().find(|subject| is_subject(subject, user, binding))?))
    })
}

fn role_of<'a>(cache: &'a Cache, binding: &Object) -> Option<&'a Object> {
    let name = binding.text("/roleRef/name");
    match binding.text("/roleRef/kind") {
        "ClusterRole" => cache.get(&format!("/registry/clusterroles/{name}")),
        _ => cache.get(&format!("/registry/roles/{}/{name}", binding.namespace())),
    }
}

/// The namespace of a service account in a binding.
fn home<'a>(subject: &'a Value, binding: &'a Object) -> &'a str {
    subject["namespace"].as_str().filter(|namespace| !namespace.is_empty()).unwrap_or(binding.namespace())
}

fn is_subject(subject: &Value, user: &User, binding: &Object) -> bool {
    let text = |name: &str| subject[name].text();
    match text("kind") {
        "User" => text("name") == user.name,
        "Group" => user.groups.iter().any(|group| group == text("name")),
        "ServiceAccount" => {
            let account = user.name.strip_prefix("system:serviceaccount:").and_then(|rest| rest.split_once(':'));
            account == Some((home(subject, binding), text("name")))
        }
        _ => false,
    }
}

fn rule_allows(rule: &Value, attributes: &Attributes) -> bool {
    if !has(rule, "verbs", attributes.verb) {
        return false;
    }
    if !attributes.path.is_empty() {
        let urls = rule["nonResourceURLs"].items();
        return urls.iter().filter_map(Value::as_str).any(|url| match url.strip_suffix('*') {
            Some(beginning) => attributes.path.starts_with(beginning),
            None => url == attributes.path,
        });
    }
    let names = rule["resourceNames"].items();
    has(rule, "apiGroups", attributes.group)
        && covers_resource(rule, attributes.resource, attributes.subresource)
        && (names.is_empty() || names.iter().any(|name| name == attributes.name))
}
