//! RoleBindings and, with the same rules, ClusterRoleBindings.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    name: names::path_segment,
    defaults,
    check,
    check_change,
    columns: &[
        NAME,
        shown("Role", role_ref),
        AGE,
        wide("Users", |object, _| subjects(object, "User")),
        wide("Groups", |object, _| subjects(object, "Group")),
        wide("ServiceAccounts", |object, _| subjects(object, "ServiceAccount")),
    ],
    ..PLAIN
};

const GROUP: &str = "rbac.authorization.k8s.io";

fn defaults(value: &mut Value) {
    defaults::text(&mut value["roleRef"], "apiGroup", GROUP);
    for subject in items(value, "subjects") {
        if subject["kind"] == "User" || subject["kind"] == "Group" {
            set(subject, "apiGroup", || GROUP.into());
        }
    }
}

fn check(value: &Value, faults: &mut Faults) {
    let text = |value: &Value, field: &str| value[field].text().to_owned();
    let is_global = value["kind"] == "ClusterRoleBinding";
    let kinds = if is_global { &["ClusterRole"][..] } else { &["Role", "ClusterRole"] };
    faults.one_of("roleRef.apiGroup", &value["roleRef"]["apiGroup"], &[GROUP]);
    faults.one_of("roleRef.kind", &text(&value["roleRef"], "kind").into(), kinds);
    match text(&value["roleRef"], "name").as_str() {
        "" => faults.required("roleRef.name", ""),
        name => faults.name("roleRef.name", name, names::path_segment),
    }
    for (at, subject) in value["subjects"].items().iter().enumerate() {
        let field = |name: &str| format!("subjects[{at}].{name}");
        let (kind, name, group) = (text(subject, "kind"), text(subject, "name"), text(subject, "apiGroup"));
        if name.is_empty() {
            faults.required(&field("name"), "");
        }
        let known = match kind.as_str() {
            "ServiceAccount" => "",
            "User" | "Group" => GROUP,
            _ => {
                faults.unsupported(&field("kind"), json!(kind), &["ServiceAccount", "User", "Group"]);
                continue;
            }
        };
        if kind == "ServiceAccount" && !name.is_empty() {
            names::subdomain_1123(&name).iter().for_each(|why| faults.invalid(&field("name"), json!(name), why));
        }
        if group != known {
            faults.unsupported(&field("apiGroup"), json!(group), &[known]);
        }
        if kind == "ServiceAccount" && is_global && text(subject, "namespace").is_empty() {
            faults.required(&field("namespace"), "");
        }
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    if new["roleRef"] != old["roleRef"] {
        faults.invalid("roleRef", internal("RoleRef", &new["roleRef"]), "cannot change roleRef");
    }
}

fn role_ref(object: &Object, _: i64) -> Value {
    format!("{}/{}", object.text("/roleRef/kind"), object.text("/roleRef/name")).into()
}

fn subjects(object: &Object, kind: &str) -> Value {
    let of_kind = object.list("/subjects").iter().filter(|subject| subject["kind"] == kind);
    let name = |subject: &Value| {
        let name = subject["name"].text();
        match subject["namespace"].as_str() {
            Some(namespace) if kind == "ServiceAccount" => format!("{namespace}/{name}"),
            _ => name.to_owned(),
        }
    };
    of_kind.map(name).collect::<Vec<_>>().join(", ").into()
}
