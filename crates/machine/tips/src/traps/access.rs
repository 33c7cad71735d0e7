//! Roles and bindings that grant nothing. The API server accepts any name in them.

use super::change::{Change, kind, name};
use super::cluster::Cluster;
use crate::finding::{Finding, closest, is_among, say};
use json::Value;
use kube_client::client::{Resource, find_resource};
use std::rc::Rc;

const NOTE: &str = "roles-and-rights";

fn is_role(object: &Value) -> bool {
    matches!(kind(object), "Role" | "ClusterRole")
}

pub fn of_object(object: &Value) -> Option<Finding> {
    let rules = Some(object["rules"].items()).filter(|_| is_role(object))?;
    let finding = rules.iter().filter(|rule| rule["nonResourceURLs"].is_null()).find_map(|rule| {
        let is_foreign = |verb: &&str| {
            is_among(verb, "read write view edit describe apply logs exec all") || verb.contains(char::is_uppercase)
        };
        if let Some(verb) = rule["verbs"].texts().find(is_foreign) {
            let finding = say!(
                "`{verb}` is not a verb of the API, so it permits nothing. The usual ones are `get`, `list`, `watch`, \
                 `create`, `update`, `patch` and `delete`."
            );
            return Some(finding.at(verb));
        }

        let pattern = rule["resourceNames"].texts().find(|name| name.contains('*'))?;
        Some(say!(
            "`resourceNames` has no wildcards, so this rule only applies to an object that is called `{pattern}`."
        ))
    });
    finding.map(|finding| finding.see(NOTE))
}

pub fn of_change(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let finding = match kind(&change.after) {
        "Role" | "ClusterRole" if change.sets("/rules") => {
            idle_rule(&change.after, &crate::kubectl::resources(cluster), None)
        }
        "RoleBinding" | "ClusterRoleBinding" if change.sets("/subjects") => {
            missing_role(cluster, change).or_else(|| missing_subject(cluster, change))
        }
        _ => None,
    };
    finding.map(|finding| finding.see(NOTE))
}

/// A request is forbidden although a role of the namespace seems to allow it.
pub fn of_refusal(cluster: &Cluster<'_>) -> Option<Finding> {
    let status = crate::kubectl::status(cluster).filter(|it| it["reason"] == "Forbidden" && cluster.has_failed())?;
    let resources = crate::kubectl::resources(cluster);
    let mut roles = cluster.all("Role", &crate::kubectl::namespace(cluster))?;
    roles.retain(|role| cluster.may_mention(role));

    let finding = roles.iter().find_map(|role| idle_rule(role, &resources, Some(status["details"]["kind"].text())))?;
    Some(finding.see(NOTE))
}

/// A rule that names a resource in a way that no request has. `about` limits the search to one resource.
fn idle_rule(role: &Value, resources: &[Rc<Resource>], about: Option<&str>) -> Option<Finding> {
    let title = format!("The {} `{}`", kind(role), name(role));

    role["rules"].items().iter().find_map(|rule| {
        let has_group = |resource: &Resource| rule["apiGroups"].texts().any(|it| it == "*" || it == resource.group);
        rule["resources"].texts().filter_map(|word| word.split('/').next()).find_map(|word| {
            let exact = resources.iter().find(|resource| resource.plural == word && has_group(resource));
            let meant = exact.cloned().or_else(|| find_resource(resources, word))?;
            let plural = meant.plural.as_str();

            if about.is_some_and(|about| about != plural) {
                None
            } else if exact.is_some() {
                (kind(role) == "Role" && !meant.namespaced && plural != "namespaces").then(|| {
                    say!(
                        "{title} cannot grant access to `{plural}`, because they are not in a namespace. That needs a \
                         ClusterRole with a ClusterRoleBinding."
                    )
                })
            } else if word != plural {
                Some(say!("{title} grants nothing for `{word}`. A rule needs the plural in lowercase: `{plural}`."))
            } else {
                // The group may be that of a custom resource that is not installed yet.
                let is_custom = |group: &str| group.contains('.') && resources.iter().all(|it| it.group != group);
                (!rule["apiGroups"].texts().any(is_custom)).then(|| {
                    say!(
                        "{title} grants nothing for `{plural}`, because they are in the API group `\"{}\"`, which its \
                         `apiGroups` lacks.",
                        meant.group
                    )
                })
            }
        })
    })
}

fn missing_role(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let reference = &change.after["roleRef"];
    let wanted = reference["name"].text();
    let roles = cluster.all("Role", &change.namespace)?;
    let is_role = roles.iter().any(|role| name(role) == wanted);
    if kind(reference) == "Role" && is_role {
        return None;
    }

    let listing = cluster
        .search
        .trial(&cluster.sibling(&["get", "clusterroles", "-o", "name"], &["kubeconfig", "context"]).line());
    let listing = String::from_utf8(listing.filter(|trial| trial.works())?.job.stdout()).ok()?;
    let cluster_roles: Vec<&str> = listing.lines().filter_map(|line| line.rsplit('/').next()).collect();

    let hint = match (kind(reference), cluster_roles.contains(&wanted)) {
        ("ClusterRole", true) => return None,
        ("Role", true) => format!(" `{wanted}` is a ClusterRole."),
        _ if is_role => format!(" `{wanted}` is a Role."),
        _ => {
            let names: Vec<&str> = roles.iter().map(name).chain(cluster_roles).collect();
            closest(wanted, &names).map(|other| format!(" There is `{other}`.")).unwrap_or_default()
        }
    };
    let place = if kind(reference) == "Role" { format!(" in `{}`", change.namespace) } else { String::new() };
    Some(say!("This binding grants nothing yet, because there is no {} `{wanted}`{place}.{hint}", kind(reference)))
}

fn missing_subject(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let accounts = cluster.get(&["serviceaccounts", "-A"])?;

    change.after["subjects"].items().iter().find_map(|subject| {
        let wanted = subject["name"].text();
        let namespace = subject["namespace"].as_str().unwrap_or(&change.namespace);
        let homes: Vec<&str> = (accounts["items"].items().iter())
            .filter(|account| name(account) == wanted)
            .map(|account| account["metadata"]["namespace"].text())
            .collect();

        match (kind(subject), homes.first()) {
            ("User", Some(home)) => Some(say!(
                "This binds a user called `{wanted}`, which is not the ServiceAccount with that name. For that, use \
                 `--serviceaccount={home}:{wanted}`, or `kind: ServiceAccount`."
            )),
            ("ServiceAccount", Some(home)) if !homes.contains(&namespace) && wanted != "default" => Some(say!(
                "This binds a ServiceAccount `{wanted}` in `{namespace}`, but yours is in the namespace `{home}`."
            )),
            ("ServiceAccount", None) => Some(say!(
                "This binding applies to nobody yet, because there is no ServiceAccount `{wanted}` in `{namespace}`."
            )),
            _ => None,
        }
    })
}
