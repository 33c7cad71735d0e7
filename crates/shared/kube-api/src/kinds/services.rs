//! Services.

use super::prelude::*;
use crate::validate::services::{self, has_node_ports, is_checked, is_external, is_free};

pub static STRATEGY: Strategy = Strategy {
    short_names: &["svc"],
    directory: "services/specs",
    categories: &["all"],
    name: names::label_1123,
    first_status: |_| json!({ "loadBalancer": {} }),
    defaults: |value| service_defaults(&mut value["spec"]),
    prepare_create: |service| list_address(&mut service["spec"]),
    prepare_update,
    check: |service, faults| services::check(&service["spec"], faults),
    check_change: |_, new, old, faults| services::change(&new["spec"], &old["spec"], faults),
    columns: &[
        NAME,
        shown("Type", text!("/spec/type")),
        shown("Cluster-IP", text!("/spec/clusterIP", "<none>")),
        shown("External-IP", external_ip),
        shown("Port(s)", service_ports),
        AGE,
        wide("Selector", |object, _| labels(object, "/spec/selector")),
    ],
    ..PLAIN
};

fn service_defaults(spec: &mut Value) {
    set(spec, "type", || "ClusterIP".into());
    set(spec, "sessionAffinity", || "None".into());
    if spec["sessionAffinity"] == "ClientIP" {
        set(&mut spec["sessionAffinityConfig"]["clientIP"], "timeoutSeconds", || 10_800.into());
    } else if spec["sessionAffinity"] == "None" {
        remove(spec, "sessionAffinityConfig");
    }
    for port in items(spec, "ports") {
        protocol(port);
        if port["targetPort"].is_null() || port["targetPort"] == 0 || port["targetPort"] == "" {
            port["targetPort"] = port["port"].as_i64().unwrap_or(0).into();
        }
    }
    if is_external(spec) {
        set(spec, "externalTrafficPolicy", || "Cluster".into());
    }
    if spec["type"] == "LoadBalancer" {
        set(spec, "allocateLoadBalancerNodePorts", || true.into());
    }
    if spec["type"] == "ExternalName" {
        remove(spec, "internalTrafficPolicy");
    } else {
        set(spec, "internalTrafficPolicy", || "Cluster".into());
        families(spec);
    }
}

fn remove(object: &mut Value, field: &str) {
    if let Some(fields) = object.as_object_mut().filter(|fields| fields.contains_key(field)) {
        fields.remove(field);
    }
}

/// Older clients only know `clusterIP` (`normalizeClusterIPs`).
fn list_address(spec: &mut Value) {
    if spec["clusterIP"].is_string() && spec["clusterIPs"].is_null() {
        spec["clusterIPs"] = json!([spec["clusterIP"]]);
    }
}

/// Keeps the address that an update omits, and drops the fields that only the previous type needed, unless the client has
/// changed them (`patchAllocatedValues`, `dropTypeDependentFields`).
fn prepare_update(subresource: &str, new: &mut Value, old: &Value) {
    if !subresource.is_empty() {
        return;
    }
    let (spec, before) = (&mut new["spec"], &old["spec"]);
    let has_address = |spec: &Value| spec["type"] != "ExternalName";
    if has_address(spec) && spec["clusterIP"].is_null() && before["clusterIP"].is_string() {
        spec["clusterIP"] = before["clusterIP"].clone();
    }
    if spec["clusterIP"] != before["clusterIP"] && spec["clusterIPs"] == before["clusterIPs"] {
        remove(spec, "clusterIPs");
    }
    list_address(spec);
    let is_balanced = |spec: &Value| spec["type"] == "LoadBalancer";
    let needs: [fn(&Value) -> bool; 4] = [has_address, is_checked, is_balanced, is_external];
    let fields = [
        "clusterIP clusterIPs ipFamilies ipFamilyPolicy",
        "healthCheckNodePort",
        "allocateLoadBalancerNodePorts loadBalancerClass",
        "externalTrafficPolicy",
    ];
    for (needs, fields) in needs.into_iter().zip(fields) {
        for field in fields.split(' ') {
            if needs(before) && !needs(spec) && spec[field] == before[field] {
                remove(spec, field);
            }
        }
    }
    if has_node_ports(before) && !has_node_ports(spec) {
        let was_used = |port: &Value| before["ports"].items().iter().any(|old| old["nodePort"] == port["nodePort"]);
        items(spec, "ports").filter(|port| was_used(port)).for_each(|port| remove(port, "nodePort"));
    }
}

/// Sets the IP families (`pkg/registry/core/service/storage/alloc.go`, `initIPFamilyFields`).
fn families(spec: &mut Value) {
    let is_free = is_free(spec);
    set(spec, "ipFamilyPolicy", || if is_free { "RequireDualStack" } else { "SingleStack" }.into());
    set(spec, "ipFamilies", || json!(["IPv4"]));
    let has_both = is_free && spec["ipFamilyPolicy"] != "SingleStack";
    if let Some([first]) = spec["ipFamilies"].as_array().map(Vec::as_slice).filter(|_| has_both) {
        let second = if first == "IPv4" { "IPv6" } else { "IPv4" };
        spec["ipFamilies"] = json!([first, second]);
    }
}

fn external_ip(object: &Object, _: i64) -> Value {
    let external: Vec<&str> = object.list("/spec/externalIPs").iter().filter_map(Value::as_str).collect();
    let external = external.join(",");
    match object.text("/spec/type") {
        "LoadBalancer" => match (balancer(object), external) {
            (balancer, external) if balancer.is_empty() && external.is_empty() => "<pending>".into(),
            (balancer, external) if external.is_empty() => balancer,
            (balancer, external) if balancer.is_empty() => external,
            (balancer, external) => format!("{balancer},{external}"),
        },
        "ExternalName" => object.text("/spec/externalName").to_owned(),
        _ if external.is_empty() => "<none>".into(),
        _ => external,
    }
    .into()
}

fn service_ports(object: &Object, _: i64) -> Value {
    let port = |port: &Value| {
        let (number, protocol) = (&port["port"], port["protocol"].as_str().unwrap_or("TCP"));
        match port["nodePort"].as_i64() {
            Some(node) if node > 0 => format!("{number}:{node}/{protocol}"),
            _ => format!("{number}/{protocol}"),
        }
    };
    let ports: Vec<String> = object.list("/spec/ports").iter().map(port).collect();
    if ports.is_empty() { "<none>".into() } else { ports.join(",").into() }
}
