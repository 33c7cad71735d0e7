//! Validates Services (`pkg/apis/core/validation`, `ValidateService`).

use std::net::IpAddr;

use json::{Value, json};

use super::fields::value_at;
use super::{Faults, internal, names, networking, pods, repeats};
use crate::path::Path;

pub(crate) fn has_node_ports(spec: &Value) -> bool {
    matches!(spec["type"].text(), "NodePort" | "LoadBalancer")
}

/// Whether clients outside of the cluster can reach a Service.
pub(crate) fn is_external(spec: &Value) -> bool {
    has_node_ports(spec) || spec["type"] == "ClusterIP" && !spec["externalIPs"].items().is_empty()
}

/// Whether a load balancer asks the nodes if they have pods of a Service.
pub(crate) fn is_checked(spec: &Value) -> bool {
    spec["type"] == "LoadBalancer" && spec["externalTrafficPolicy"] == "Local"
}

/// Whether a Service has neither an address nor a selector. Only such a Service can have both IP families in a cluster
/// that has one.
pub(crate) fn is_free(spec: &Value) -> bool {
    spec["clusterIP"] == "None" && spec["selector"].as_object().is_none_or(json::Map::is_empty)
}

/// Validates the addresses and families of a Service before they are allocated (`initIPFamilies`).
pub fn addresses(service: &Value, faults: &mut Faults) {
    let spec = &service["spec"];
    if spec["type"] == "ExternalName" {
        return;
    }
    let (all, families) = (spec["clusterIPs"].items(), spec["ipFamilies"].items());
    let mut wrong = |why: &str| faults.invalid("spec.clusterIPs", json!(all), why);
    match (all.first(), &spec["clusterIP"]) {
        (Some(_), Value::Null) => wrong("must be empty when `clusterIP` is not specified"),
        (Some(first), address) if first != address => wrong("first value must match `clusterIP`"),
        _ => {}
    }
    let parsed = all.iter().map(|one| one.as_str().and_then(|one| one.parse::<IpAddr>().ok()));
    match parsed.collect::<Vec<_>>().as_slice() {
        [_, _, _, ..] => wrong("may only hold up to 2 values"),
        [Some(one), Some(other)] if one.is_ipv4() == other.is_ipv4() => {
            wrong("may specify no more than one IP for each IP family");
        }
        _ => {}
    }
    let mut is_repeated = repeats();
    for (at, family) in families.iter().enumerate() {
        faults.one_of(&format!("spec.ipFamilies[{at}]"), family, &["IPv4", "IPv6"]);
        if is_repeated(family) {
            faults.duplicate(&format!("spec.ipFamilies[{at}]"), family.clone());
        }
    }
    let policy = &spec["ipFamilyPolicy"];
    faults.one_of("spec.ipFamilyPolicy", policy, &["PreferDualStack", "RequireDualStack", "SingleStack"]);
    for (at, address) in all.iter().enumerate().filter(|(at, address)| *at > 0 || **address != "None") {
        value_at("ip", address, &Path::Item(&Path::Field(&Path::Top, "spec.clusterIPs"), at), faults);
    }
    if !faults.is_empty() {
        return;
    }
    if *policy == "SingleStack" && families.len() > 1 {
        let why = "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified";
        faults.invalid("spec.ipFamilyPolicy", policy.clone(), why);
    }
    if *policy == "RequireDualStack" && !is_free(spec) {
        faults.invalid("spec.ipFamilyPolicy", policy.clone(), "this cluster is not configured for dual-stack services");
    }
    for (at, family) in families.iter().enumerate().filter(|(_, family)| **family == "IPv6" && !is_free(spec)) {
        faults.invalid(&format!("spec.ipFamilies[{at}]"), family.clone(), "not configured on this cluster");
    }
}

/// Validates the `spec` of a Service.
pub(crate) fn check(spec: &Value, faults: &mut Faults) {
    let (kind, is_headless) = (spec["type"].text(), spec["clusterIP"] == "None");
    if spec["ports"].items().is_empty() && !is_headless && kind != "ExternalName" {
        faults.required("spec.ports", "");
    }
    if is_headless && has_node_ports(spec) {
        faults.invalid("spec.clusterIPs[0]", json!("None"), &format!("may not be set to 'None' for {kind} services"));
    }
    if kind == "ExternalName" {
        for name in ["clusterIPs", "ipFamilies", "ipFamilyPolicy"].into_iter().filter(|name| !spec[*name].is_null()) {
            faults.forbidden(&format!("spec.{name}"), "may not be set for ExternalName services");
        }
        let name = spec["externalName"].text();
        match name.strip_suffix('.').unwrap_or(name) {
            "" => faults.required("spec.externalName", ""),
            name => faults.name("spec.externalName", name, names::subdomain_1123),
        }
    }
    ports(spec, faults);
    names::labels(&spec["selector"], "spec.selector", faults);
    faults.one_of("spec.sessionAffinity", &spec["sessionAffinity"], &["ClientIP", "None"]);
    let timeout = &spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"];
    if spec["sessionAffinity"] == "ClientIP" && timeout.as_i64().is_some_and(|time| !(1..=86_400).contains(&time)) {
        let field = "spec.sessionAffinityConfig.clientIP.timeoutSeconds";
        faults.invalid(field, timeout.clone(), "must be greater than 0 and less than 86400");
    }
    faults.one_of("spec.type", &spec["type"], &["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"]);
    numbers(spec, faults);
    balancer(spec, faults);
    let (field, policy) = ("spec.externalTrafficPolicy", &spec["externalTrafficPolicy"]);
    if is_external(spec) {
        faults.one_of(field, policy, &["Cluster", "Local"]);
    } else if !policy.is_null() {
        faults.invalid(field, policy.clone(), "may only be set for externally-accessible services");
    }
    if !is_checked(spec) && !spec["healthCheckNodePort"].is_null() {
        let why = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
        faults.invalid("spec.healthCheckNodePort", spec["healthCheckNodePort"].clone(), why);
    }
}

fn ports(spec: &Value, faults: &mut Faults) {
    let (ports, all) = (spec["ports"].items(), Path::Field(&Path::Top, "spec.ports"));
    let mut is_repeated_name = repeats();
    for (at, port) in ports.iter().enumerate() {
        let place = Path::Item(&all, at);
        let field = |name: &str| format!("{place}.{name}");
        match port["name"].text() {
            "" if ports.len() > 1 => faults.required(&field("name"), ""),
            "" => {}
            name => {
                faults.name(&field("name"), name, names::label_1123);
                if is_repeated_name(&port["name"]) {
                    faults.duplicate(&field("name"), name.into());
                }
            }
        }
        pods::port_number(port["port"].as_i64().unwrap_or(0), &field("port"), faults);
        faults.one_of(&field("protocol"), &port["protocol"], &["SCTP", "TCP", "UDP"]);
        value_at("port", &port["targetPort"], &Path::Field(&place, "targetPort"), faults);
        if let Some(protocol) = port["appProtocol"].as_str() {
            faults.name(&field("appProtocol"), protocol, names::qualified);
        }
    }
}

/// Checks the ports against the type of their Service and against each other.
fn numbers(spec: &Value, faults: &mut Faults) {
    let ports = || spec["ports"].items().iter().enumerate();
    for (at, _) in ports().filter(|(_, port)| spec["type"] == "ClusterIP" && !port["nodePort"].is_null()) {
        faults.forbidden(&format!("spec.ports[{at}].nodePort"), "may not be used when `type` is 'ClusterIP'");
    }
    let mut is_repeated = repeats();
    for (at, port) in ports() {
        let key = json!({ "protocol": port["protocol"], "port": port["port"] });
        if is_repeated(&key) {
            faults.duplicate(&format!("spec.ports[{at}]"), internal::shown("ServicePort", &key));
        }
    }
}

/// The fields that only a load balancer has.
fn balancer(spec: &Value, faults: &mut Faults) {
    // Upstream names the first one as in Go.
    let fields = ["LoadBalancerSourceRanges", "allocateLoadBalancerNodePorts", "loadBalancerClass"];
    let values = ["loadBalancerSourceRanges", fields[1], fields[2]].map(|name| &spec[name]);
    for (name, _) in fields.into_iter().zip(values).filter(|(_, value)| !value.is_null()) {
        if spec["type"] != "LoadBalancer" {
            faults.forbidden(&format!("spec.{name}"), "may only be used when `type` is 'LoadBalancer'");
        }
    }
    for (at, range) in spec["loadBalancerSourceRanges"].items().iter().enumerate() {
        let range = range.text().trim();
        if cidr::parse(range).is_none() {
            faults.invalid(&format!("spec.{}[{at}]", fields[0]), range.into(), networking::CIDR);
        }
    }
    if let Some(class) = spec["loadBalancerClass"].as_str().filter(|_| spec["type"] == "LoadBalancer") {
        faults.name("spec.loadBalancerClass", class, names::qualified);
    }
}

/// Validates an update of the `spec`.
pub(crate) fn change(spec: &Value, before: &Value, faults: &mut Faults) {
    let both = |holds: fn(&Value) -> bool| holds(spec) && holds(before);
    if both(|spec| spec["type"] != "ExternalName" && spec["clusterIP"].is_string())
        && spec["clusterIP"] != before["clusterIP"]
    {
        faults.invalid("spec.clusterIPs[0]", json!([spec["clusterIP"]]), "may not change once set");
    }
    if both(|spec| spec["type"] == "LoadBalancer") && spec["loadBalancerClass"] != before["loadBalancerClass"] {
        faults.invalid("spec.loadBalancerClass", spec["loadBalancerClass"].clone(), "may not change once set");
    }
    if both(is_checked) && spec["healthCheckNodePort"] != before["healthCheckNodePort"] {
        faults.forbidden("spec.healthCheckNodePort", super::IMMUTABLE);
    }
}
