//! Nodes.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["no"],
    directory: "minions",
    // A kubelet sends the node's status when it registers the node.
    first_status: Value::clone,
    defaults,
    check,
    check_change,
    columns: &[
        NAME,
        shown("Status", node_status),
        shown("Roles", roles),
        AGE,
        shown("Version", text!("/status/nodeInfo/kubeletVersion")),
        wide("Internal-IP", |object, _| node_address(object, "InternalIP")),
        wide("External-IP", |object, _| node_address(object, "ExternalIP")),
        wide("OS-Image", text!("/status/nodeInfo/osImage", "<unknown>")),
        wide("Kernel-Version", kernel),
        wide("Container-Runtime", text!("/status/nodeInfo/containerRuntimeVersion", "<unknown>")),
    ],
    ..PLAIN
};

/// The two fields for the ranges of pods agree; if they differ, the older one takes precedence
/// (`pkg/apis/core/v1/conversion.go`).
fn defaults(node: &mut Value) {
    let (one, first) = (node["spec"]["podCIDR"].clone(), node["spec"]["podCIDRs"][0].clone());
    if one.is_string() && one != first {
        node["spec"]["podCIDRs"] = json!([one]);
    } else if one != first {
        node["spec"]["podCIDR"] = first;
    }
}

/// Upstream reports the errors of taints as those of the metadata.
fn check(node: &Value, faults: &mut Faults) {
    let mut is_repeated = validate::repeats();
    for (at, taint) in node["spec"]["taints"].items().iter().enumerate() {
        let (field, text) = (format!("metadata.taints[{at}]"), |name: &str| taint[name].text());
        for (name, whys) in [("key", names::qualified(text("key"))), ("value", names::label_value(text("value")))] {
            whys.iter().for_each(|why| faults.invalid(&format!("{field}.{name}"), text(name).into(), why));
        }
        match text("effect") {
            "" => faults.required(&format!("{field}.effect"), ""),
            _ => faults.one_of(
                &format!("{field}.effect"),
                &taint["effect"],
                &["NoSchedule", "PreferNoSchedule", "NoExecute"],
            ),
        }
        if is_repeated(&json!([text("key"), text("effect")])) {
            faults.duplicate_because(&field, internal("Taint", taint), "taints must be unique by key and effect pair");
        }
    }
    if node["spec"]["podCIDR"].is_string() {
        validate::networking::network(&node["spec"]["podCIDR"], "spec.podCIDRs[0]", faults);
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let before = &old["spec"]["podCIDRs"];
    if !before.is_null() && new["spec"]["podCIDRs"] != *before {
        faults.forbidden("spec.podCIDRs", "node updates may not change podCIDR except from \"\" to valid");
    }
    if !old.text("/spec/providerID").is_empty() && new["spec"]["providerID"] != old["spec"]["providerID"] {
        faults.forbidden("spec.providerID", "node updates may not change providerID except from \"\" to valid");
    }
}

fn node_status(object: &Object, _: i64) -> Value {
    let ready = object.list("/status/conditions").iter().find(|condition| condition["type"] == "Ready");
    let word = match ready {
        Some(condition) if condition["status"] == "True" => "Ready",
        Some(_) => "NotReady",
        None => "Unknown",
    };
    if object.flag("/spec/unschedulable") { format!("{word},SchedulingDisabled").into() } else { word.into() }
}

fn roles(object: &Object, _: i64) -> Value {
    let labels = object.map("/metadata/labels").into_iter().flatten();
    let mut roles: Vec<&str> = labels
        .filter_map(|(key, value)| match key.strip_prefix("node-role.kubernetes.io/") {
            Some(role) => Some(role),
            None if key == "kubernetes.io/role" => value.as_str(),
            None => None,
        })
        .filter(|role| !role.is_empty())
        .collect();
    roles.sort_unstable();
    if roles.is_empty() { "<none>".into() } else { roles.join(",").into() }
}

fn node_address(object: &Object, kind: &str) -> Value {
    let found = object.list("/status/addresses").iter().find(|address| address["type"] == kind);
    found.map_or_else(|| "<none>".into(), |address| address["address"].clone())
}

/// `6.12.48 (amd64)`
fn kernel(object: &Object, _: i64) -> Value {
    let info = text_or(object, "/status/nodeInfo/kernelVersion", "<unknown>");
    match object.text("/status/nodeInfo/architecture") {
        "" => info,
        architecture => format!("{} ({architecture})", info.text()).into(),
    }
}
