//! Requests that RBAC has denied, as a program's log reports them.

use crate::case::{Case, Fault};
use crate::words::{between, describe, listed, text, texts, title, within};
use json::Value;
use kube_api::Object;

/// Whether a line has the API server's message for a missing permission.
pub fn is_denial(line: &str) -> bool {
    line.contains("is forbidden: User ")
}

/// Explains the denial in a line of a log, if the permission is still missing.
pub fn denial(case: &mut Case, pod: &Object, line: &str) -> Fault {
    // Structured logs escape the quotes.
    let line = line.replace("\\\"", "\"");
    let user = between(&line, "User \"", "\"")?;
    let (home, account) = user.strip_prefix("system:serviceaccount:")?.split_once(':')?;
    let (verb, resource) = (between(&line, "\" cannot ", " ")?, between(&line, " resource \"", "\"")?);
    let group = between(&line, "API group \"", "\"")?;
    let namespace = between(&line, "in the namespace \"", "\"").unwrap_or_default();
    let names_it = |binding: &Object| {
        binding.list("/subjects").iter().any(|subject| {
            let of = Some(text(subject, "/namespace")).filter(|of| !of.is_empty()).unwrap_or(binding.namespace());
            match text(subject, "/name") {
                name if subject["kind"] == "ServiceAccount" => name == account && of == home,
                name => [user, "system:serviceaccounts", &format!("system:serviceaccounts:{home}")].contains(&name),
            }
        })
    };
    let mut bindings = case.select("ClusterRoleBinding", "", &names_it);
    if !namespace.is_empty() {
        bindings.extend(case.select("RoleBinding", namespace, &names_it));
    }
    let role_of = |binding: &Object| case.get(binding.text("/roleRef/kind"), namespace, binding.text("/roleRef/name"));
    let has = |rule: &Value, field, wanted| texts(rule, field).iter().any(|one| *one == "*" || *one == wanted);
    let verbs = |role: &Object| -> Vec<String> {
        let rules = role
            .list("/rules")
            .iter()
            .filter(|rule| has(rule, "/apiGroups", group) && has(rule, "/resources", resource));
        rules.flat_map(|rule| texts(rule, "/verbs")).map(str::to_owned).collect()
    };
    let roles: Vec<(&Object, Option<Object>)> = bindings.iter().map(|binding| (binding, role_of(binding))).collect();
    if roles.iter().filter_map(|(_, role)| role.as_ref()).flat_map(verbs).any(|one| one == "*" || one == verb) {
        return None;
    }
    let (scope, option) = match namespace {
        "" => ("the whole cluster".to_owned(), " -A".to_owned()),
        _ => (format!("the namespace {namespace}"), within(namespace)),
    };
    let shown = format!("kubectl auth can-i {verb} {resource}{option} --as {user}");
    case.show(&format!("Its ServiceAccount {account} may not {verb} {resource} in {scope}."), &shown);
    let is_own = |binding: &Object| !binding.name().starts_with("system:") || binding.name().contains(account);
    let own = roles.iter().filter(|(binding, _)| is_own(binding));
    match own.max_by_key(|(_, role)| role.as_ref().map_or(1, |role| 2 * verbs(role).len())) {
        None => {
            let shown = format!("kubectl get rolebindings,clusterrolebindings{} -o wide", within(namespace));
            case.show(&format!("No binding gives it a role in {scope}."), &shown);
            let applied = |binding: &Object| ["", namespace].contains(&binding.namespace()) && names_it(binding);
            if !["RoleBinding", "ClusterRoleBinding"].iter().any(|kind| case.blame_loss(kind, &["/subjects"], &applied))
            {
                case.blame_template(pod, "/spec/serviceAccountName");
            }
        }
        Some((binding, None)) => {
            let (kind, name) = (binding.text("/roleRef/kind"), binding.text("/roleRef/name"));
            case.show(
                &format!("{} refers to the {kind} {name}, which does not exist.", title(binding)),
                &describe(binding),
            );
            if !case.blame_deletion(kind, namespace, name) {
                case.blame(binding, "/roleRef");
            }
        }
        Some((_, Some(role))) => {
            let allowed = match verbs(role).as_slice() {
                [] => format!("has no rule for {resource} in the API group \"{group}\""),
                verbs => format!("only allows {} on {resource}", listed(verbs)),
            };
            case.show(&format!("It is bound to {}, which {allowed}.", title(role)), &describe(role));
            case.blame(role, "/rules");
        }
    }
    Some(format!("Why may the ServiceAccount {account} not {verb} {resource}?"))
}
