//! Services.

use super::prelude::*;
use crate::validate::pods;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["svc"],
    directory: "services/specs",
    categories: &["all"],
    name: names::label_1123,
    first_status: |_| json!({ "loadBalancer": {} }),
    defaults: |value| service_defaults(&mut value["spec"]),
    check,
    check_change,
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
        set(spec, "sessionAffinityConfig", || json!({ "clientIP": { "timeoutSeconds": 10_800 } }));
    } else if let Some(fields) = spec.as_object_mut() {
        fields.remove("sessionAffinityConfig");
    }
    for port in items(spec, "ports") {
        protocol(port);
        let number = port["port"].clone();
        set(port, "targetPort", || number);
    }
    let kind = spec["type"].as_str().unwrap_or_default().to_owned();
    if matches!(kind.as_str(), "NodePort" | "LoadBalancer") {
        set(spec, "externalTrafficPolicy", || "Cluster".into());
    } else if let Some(fields) = spec.as_object_mut() {
        fields.remove("externalTrafficPolicy");
    }
    if kind == "LoadBalancer" {
        set(spec, "allocateLoadBalancerNodePorts", || true.into());
    } else if let Some(fields) = spec.as_object_mut() {
        fields.remove("allocateLoadBalancerNodePorts");
    }
    if kind != "ExternalName" {
        set(spec, "internalTrafficPolicy", || "Cluster".into());
        families(spec);
    }
}

/// Whether a Service has neither an address nor a selector. Only such a Service can have both IP families in a cluster
/// that has one.
fn is_free(spec: &Value) -> bool {
    spec["clusterIP"] == "None" && spec["selector"].as_object().is_none_or(json::Map::is_empty)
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

fn check(service: &Value, faults: &mut Faults) {
    let spec = &service["spec"];
    let text = |field: &str| spec[field].as_str().unwrap_or_default();
    let kinds = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
    faults.one_of("spec.type", &spec["type"], &kinds);
    let ports = spec["ports"].as_array().map_or(&[][..], Vec::as_slice);
    let headless = text("clusterIP") == "None";
    if ports.is_empty() && !headless && text("type") != "ExternalName" {
        faults.required("spec.ports", "");
    }
    if text("type") == "ExternalName" {
        let name = text("externalName").trim_end_matches('.');
        if name.is_empty() {
            faults.required("spec.externalName", "");
        } else {
            for why in names::subdomain_1123(name) {
                faults.invalid("spec.externalName", json!(name), &why);
            }
        }
    }
    if headless && matches!(text("type"), "NodePort" | "LoadBalancer") {
        let why = format!("may not be set to 'None' for {} services", text("type"));
        faults.invalid("spec.clusterIPs[0]", json!("None"), &why);
    }
    if text("type") == "ExternalName" && !text("clusterIP").is_empty() {
        faults.forbidden("spec.clusterIPs", "may not be set for ExternalName services");
    }
    let mut known: Vec<&str> = Vec::new();
    for (at, port) in ports.iter().enumerate() {
        let field = format!("spec.ports[{at}]");
        let name = port["name"].as_str().unwrap_or_default();
        if name.is_empty() && ports.len() > 1 {
            faults.required(&format!("{field}.name"), "");
        } else if !name.is_empty() {
            for why in names::label_1123(name) {
                faults.invalid(&format!("{field}.name"), json!(name), &why);
            }
            if known.contains(&name) {
                faults.duplicate(&format!("{field}.name"), json!(name));
            }
            known.push(name);
        }
        pods::port_number(port["port"].as_i64().unwrap_or(0), &format!("{field}.port"), faults);
        faults.one_of(&format!("{field}.protocol"), &port["protocol"], &["SCTP", "TCP", "UDP"]);
        let target = format!("{field}.targetPort");
        match (port["targetPort"].as_i64(), port["targetPort"].as_str()) {
            (Some(number), _) => pods::port_number(number, &target, faults),
            (_, Some(name)) => pods::port_name(name, &target, faults),
            _ => {}
        }
    }
    names::labels(&spec["selector"], "spec.selector", faults);
    faults.one_of("spec.sessionAffinity", &spec["sessionAffinity"], &["ClientIP", "None"]);
    if text("type") == "ClusterIP" {
        for (at, _) in ports.iter().enumerate().filter(|(_, port)| port["nodePort"].as_i64().unwrap_or(0) != 0) {
            faults.forbidden(&format!("spec.ports[{at}].nodePort"), "may not be used when `type` is 'ClusterIP'");
        }
    }
    let mut seen: Vec<(&Value, &Value)> = Vec::new();
    for (at, port) in ports.iter().enumerate() {
        if seen.contains(&(&port["port"], &port["protocol"])) {
            let shown = json!({ "Name": "", "Protocol": port["protocol"], "AppProtocol": null, "Port": port["port"],
                "TargetPort": 0, "NodePort": 0 });
            faults.duplicate(&format!("spec.ports[{at}]"), shown);
        }
        seen.push((&port["port"], &port["protocol"]));
    }
    let timeout = &spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"];
    if timeout.as_i64().is_some_and(|seconds| !(1..=86_400).contains(&seconds)) {
        let field = "spec.sessionAffinityConfig.clientIP.timeoutSeconds";
        faults.invalid(field, timeout.clone(), "must be greater than 0 and less than 86400");
    }
    let is_free = is_free(spec);
    if spec["ipFamilyPolicy"] == "RequireDualStack" && !is_free {
        let why = "this cluster is not configured for dual-stack services";
        faults.invalid("spec.ipFamilyPolicy", spec["ipFamilyPolicy"].clone(), why);
    }
    for (at, family) in spec["ipFamilies"].as_array().into_iter().flatten().enumerate() {
        if family == "IPv6" && !is_free {
            faults.invalid(&format!("spec.ipFamilies[{at}]"), family.clone(), "not configured on this cluster");
        }
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let (spec, before) = (&new["spec"], &old["spec"]);
    let address = |spec: &Value| spec["clusterIP"].as_str().unwrap_or_default().to_owned();
    let (now, then) = (address(spec), address(before));
    let external = |spec: &Value| spec["type"] == "ExternalName";
    if !then.is_empty() && now != then && !external(spec) && !external(before) {
        faults.invalid("spec.clusterIPs[0]", json!([now]), "may not change once set");
    }
    let class = &new["spec"]["loadBalancerClass"];
    if [new, old].iter().all(|service| service["spec"]["type"] == "LoadBalancer")
        && *class != old["spec"]["loadBalancerClass"]
    {
        faults.invalid("spec.loadBalancerClass", class.clone(), "may not change once set");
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
