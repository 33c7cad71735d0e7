//! Validates NetworkPolicies and Ingresses (`pkg/apis/networking/validation`).

use json::{Value, json};
use std::net::IpAddr;

use super::{Faults, names, pods};
use crate::path::Path;

/// Validates the `spec` of a NetworkPolicy.
pub(crate) fn network_policy(spec: &Value, faults: &mut Faults) {
    names::selector(&spec["podSelector"], "spec.podSelector", faults);
    for (direction, side) in [("ingress", "from"), ("egress", "to")] {
        for (at, rule) in spec[direction].items().iter().enumerate() {
            let place = format!("spec.{direction}[{at}]");
            for (at, port) in rule["ports"].items().iter().enumerate() {
                policy_port(port, &format!("{place}.ports[{at}]"), faults);
            }
            for (at, peer) in rule[side].items().iter().enumerate() {
                self::peer(peer, &format!("{place}.{side}[{at}]"), faults);
            }
        }
    }
    let types = spec["policyTypes"].items();
    if types.len() > 2 {
        let why = "may not specify more than two policyTypes";
        return faults.invalid("spec.policyTypes", spec["policyTypes"].clone(), why);
    }
    for (at, kind) in types.iter().enumerate() {
        faults.one_of(&format!("spec.policyTypes[{at}]"), kind, &["Ingress", "Egress"]);
    }
}

fn policy_port(port: &Value, field: &str, faults: &mut Faults) {
    faults.one_of(&format!("{field}.protocol"), &port["protocol"], &["TCP", "UDP", "SCTP"]);
    let (end, end_field) = (&port["endPort"], format!("{field}.endPort"));
    match (port["port"].as_i64(), port["port"].as_str()) {
        (Some(number), _) => {
            pods::port_number(number, &format!("{field}.port"), faults);
            if let Some(last) = end.as_i64() {
                if last < number {
                    // Upstream shows the port.
                    faults.invalid(&end_field, number.into(), "must be greater than or equal to `port`");
                }
                pods::port_number(last, &end_field, faults);
            }
        }
        (_, Some(name)) => {
            if !end.is_null() {
                faults.invalid(&end_field, end.clone(), "may not be specified when `port` is non-numeric");
            }
            super::fields::value_at("port", &name.into(), &Path::Field(&Path::Top, &format!("{field}.port")), faults);
        }
        _ if !end.is_null() => {
            faults.invalid(&end_field, end.clone(), "may not be specified when `port` is not specified");
        }
        _ => {}
    }
}

fn peer(peer: &Value, field: &str, faults: &mut Faults) {
    let selectors = ["podSelector", "namespaceSelector"].into_iter().filter(|name| peer[*name].is_object());
    let count = selectors.map(|name| names::selector(&peer[name], &format!("{field}.{name}"), faults)).count();
    let block = &peer["ipBlock"];
    if block.is_object() {
        ip_block(block, &format!("{field}.ipBlock"), faults);
    }
    match (count, block.is_object()) {
        (0, false) => faults.required(field, "must specify a peer"),
        (1.., true) => faults.forbidden(field, "may not specify both ipBlock and another peer"),
        _ => {}
    }
}

pub(super) const CIDR: &str = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

/// Validates the CIDR of a network, whose address must be its first one.
pub(crate) fn network(value: &Value, field: &str, faults: &mut Faults) {
    match cidr::parse(value.text()) {
        None => faults.invalid(field, value.clone(), CIDR),
        Some(range) if range.addr() != range.network() => {
            faults.invalid(field, value.clone(), "must not have bits set beyond the prefix length");
        }
        Some(_) => {}
    }
}

/// A subset of Endpoints needs an address, and names for its ports if it has several.
pub(super) fn subset(subset: &Value, place: &Path, faults: &mut Faults) {
    if subset["addresses"].items().is_empty() && subset["notReadyAddresses"].items().is_empty() {
        faults.required(&place.to_string(), "must specify `addresses` or `notReadyAddresses`");
    }
    let ports = subset["ports"].items();
    for (at, _) in ports.iter().enumerate().filter(|(_, port)| ports.len() > 1 && port["name"].text().is_empty()) {
        faults.required(&format!("{place}.ports[{at}].name"), "");
    }
}

fn ip_block(block: &Value, field: &str, faults: &mut Faults) {
    let whole = block["cidr"].text();
    if whole.is_empty() {
        return faults.required(&format!("{field}.cidr"), "");
    }
    let Some(outer) = cidr::parse(whole) else {
        return faults.invalid(&format!("{field}.cidr"), json!(whole), CIDR);
    };
    for (at, except) in block["except"].items().iter().enumerate() {
        let place = format!("{field}.except[{at}]");
        let Some(inner) = cidr::parse(except.text()) else {
            faults.invalid(&place, except.clone(), CIDR);
            continue;
        };
        if !outer.contains(&inner) || inner.prefix_len() <= outer.prefix_len() {
            faults.invalid(&place, except.clone(), "must be a strict subset of `cidr`");
        }
    }
}

/// Validates the `spec` of an Ingress.
pub(crate) fn ingress(spec: &Value, faults: &mut Faults) {
    let rules = spec["rules"].items();
    if rules.is_empty() && spec["defaultBackend"].is_null() {
        faults.invalid("spec", spec["rules"].clone(), "either `defaultBackend` or `rules` must be specified");
    }
    if spec["defaultBackend"].is_object() {
        backend(&spec["defaultBackend"], "spec.defaultBackend", faults);
    }
    for (at, rule) in rules.iter().enumerate() {
        let (host, field) = (rule["host"].text(), format!("spec.rules[{at}]"));
        if host.parse::<IpAddr>().is_ok() {
            faults.invalid(&format!("{field}.host"), json!(host), "must be a DNS name, not an IP address");
        }
        if host.contains('*') {
            names::wildcard(host, &format!("{field}.host"), faults);
        } else if !host.is_empty() {
            for why in names::subdomain_1123(host) {
                faults.invalid(&format!("{field}.host"), json!(host), &why);
            }
        }
        if rule["http"].is_object() && rule["http"]["paths"].items().is_empty() {
            faults.required(&format!("{field}.http.paths"), "");
        }
        for (at, path) in rule["http"]["paths"].items().iter().enumerate() {
            self::path(path, &format!("{field}.http.paths[{at}]"), faults);
        }
    }
}

fn path(path: &Value, field: &str, faults: &mut Faults) {
    let (kind, at) = (path["pathType"].text(), path["path"].text());
    if path["pathType"].is_null() {
        return faults.required(&format!("{field}.pathType"), "pathType must be specified");
    }
    faults.one_of(&format!("{field}.pathType"), &path["pathType"], &["Exact", "ImplementationSpecific", "Prefix"]);
    let is_exact = matches!(kind, "Exact" | "Prefix");
    let place = format!("{field}.path");
    if (is_exact || kind == "ImplementationSpecific" && !at.is_empty()) && !at.starts_with('/') {
        faults.invalid(&place, json!(at), "must be an absolute path");
    }
    for part in ["//", "/./", "/../", "%2f", "%2F"].into_iter().filter(|part| is_exact && at.contains(part)) {
        faults.invalid(&place, json!(at), &format!("must not contain '{part}'"));
    }
    for end in ["/..", "/."].into_iter().filter(|end| is_exact && at.ends_with(end)) {
        faults.invalid(&place, json!(at), &format!("cannot end with '{end}'"));
    }
    backend(&path["backend"], &format!("{field}.backend"), faults);
}

fn backend(backend: &Value, field: &str, faults: &mut Faults) {
    let service = &backend["service"];
    match (backend["resource"].is_object(), service.is_object()) {
        (true, true) => return faults.invalid(field, json!(""), "cannot set both resource and service backends"),
        (true, _) => return,
        (_, false) => return faults.invalid(field, json!(""), "resource or service backend is required"),
        _ => {}
    }
    match service["name"].text() {
        "" => faults.required(&format!("{field}.service.name"), ""),
        name => {
            for why in names::label_1123(name) {
                faults.invalid(&format!("{field}.service.name"), json!(name), &why);
            }
        }
    }
    let port = &service["port"];
    match (port["name"].text(), port["number"].as_i64().unwrap_or(0)) {
        ("", 0) => faults.required(field, "port name or number is required"),
        ("", number) => pods::port_number(number, &format!("{field}.service.port.number"), faults),
        (name, 0) => pods::port_name(name, &format!("{field}.service.port.name"), faults),
        _ => faults.invalid(field, json!(""), "cannot set both port name & port number"),
    }
}

/// The parameters of an IngressClass have a namespace if their scope says so.
pub(super) fn class_scope(parameters: &Value, place: &Path, faults: &mut Faults) {
    let field = format!("{place}.namespace");
    match (parameters["scope"].text(), parameters["namespace"].as_str()) {
        ("Namespace", None) => faults.required(&field, "`parameters.scope` is set to 'Namespace'"),
        ("Namespace", Some(name)) => faults.name(&field, name, names::label_1123),
        ("Cluster", Some(_)) => faults.forbidden(&field, "`parameters.scope` is set to 'Cluster'"),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(check: fn(&Value, &mut Faults), spec: Value, expected: &[&str]) {
        let mut faults = Faults::default();
        check(&spec, &mut faults);
        assert_eq!(faults.texts(), expected, "{spec}");
    }

    #[test]
    fn a_policy_names_ports_and_peers_that_there_can_be() {
        let rule = |rule: Value| json!({ "podSelector": {}, "ingress": [rule] });
        check(network_policy, rule(json!({ "from": [{ "podSelector": {}, "namespaceSelector": {} }] })), &[]);
        check(
            network_policy,
            rule(json!({ "from": [{}] })),
            &["spec.ingress[0].from[0]: Required value: must specify a peer"],
        );
        check(
            network_policy,
            rule(json!({ "from": [{ "ipBlock": { "cidr": "10.0.0.0/8" }, "podSelector": {} }] })),
            &["spec.ingress[0].from[0]: Forbidden: may not specify both ipBlock and another peer"],
        );
        check(
            network_policy,
            rule(json!({ "from": [{ "ipBlock": { "cidr": "10.0.0.0/99" } }] })),
            &[
                "spec.ingress[0].from[0].ipBlock.cidr: Invalid value: \"10.0.0.0/99\": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)",
            ],
        );
        let except =
            |except: &str| rule(json!({ "from": [{ "ipBlock": { "cidr": "10.0.0.0/8", "except": [except] } }] }));
        check(network_policy, except("10.1.0.0/16"), &[]);
        for outside in ["11.0.0.0/16", "10.0.0.0/8", "fd00::/64"] {
            let words = format!(
                "spec.ingress[0].from[0].ipBlock.except[0]: Invalid value: {outside:?}: must be a strict subset of `cidr`"
            );
            check(network_policy, except(outside), &[&words]);
        }
        check(
            network_policy,
            rule(json!({ "ports": [{ "protocol": "XYZ", "port": 80, "endPort": 70 }] })),
            &[
                "spec.ingress[0].ports[0].protocol: Unsupported value: \"XYZ\": supported values: \"TCP\", \"UDP\", \"SCTP\"",
                "spec.ingress[0].ports[0].endPort: Invalid value: 80: must be greater than or equal to `port`",
            ],
        );
        check(
            network_policy,
            json!({ "podSelector": {}, "policyTypes": ["Foo"] }),
            &["spec.policyTypes[0]: Unsupported value: \"Foo\": supported values: \"Ingress\", \"Egress\""],
        );
    }

    #[test]
    fn an_ingress_says_where_to_and_how_paths_are_compared() {
        let path = |path: Value| json!({ "rules": [{ "http": { "paths": [path] } }] });
        let to = json!({ "service": { "name": "web", "port": { "number": 80 } } });
        check(ingress, path(json!({ "path": "/", "pathType": "Prefix", "backend": to })), &[]);
        check(ingress, json!({}), &["spec: Invalid value: null: either `defaultBackend` or `rules` must be specified"]);
        let at = "spec.rules[0].http.paths[0]";
        let expected = format!("{at}.pathType: Required value: pathType must be specified");
        check(ingress, path(json!({ "path": "/", "backend": to })), &[&expected]);
        let expected = format!("{at}.path: Invalid value: \"a\": must be an absolute path");
        check(ingress, path(json!({ "path": "a", "pathType": "Exact", "backend": to })), &[&expected]);
        let expected = format!("{at}.backend: Required value: port name or number is required");
        let backend = json!({ "service": { "name": "web" } });
        check(ingress, path(json!({ "path": "/", "pathType": "Exact", "backend": backend })), &[&expected]);
    }
}
