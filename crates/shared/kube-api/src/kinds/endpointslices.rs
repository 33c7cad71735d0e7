//! EndpointSlices.

use super::prelude::*;
use crate::path::Path;
use crate::validate::fields::value_at;

pub static STRATEGY: Strategy = Strategy {
    has_generation: true,
    defaults,
    nulls: &["endpoints", "ports"],
    check,
    check_change: |_, new, old, faults| {
        validate::unchanged("addressType", &new["addressType"], &old["addressType"], faults)
    },
    columns: &[
        NAME,
        shown("AddressType", text!("/addressType")),
        shown("Ports", slice_ports),
        shown("Endpoints", slice_endpoints),
        AGE,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    items(value, "endpoints").for_each(|endpoint| set(endpoint, "conditions", || json!({})));
    for port in items(value, "ports") {
        set(port, "name", || "".into());
        protocol(port);
    }
}

/// The addresses are IP addresses, unless the slice is for domain names.
fn check(slice: &Value, faults: &mut Faults) {
    let endpoints =
        slice["endpoints"].as_array().filter(|_| slice["addressType"] == "IPv4" || slice["addressType"] == "IPv6");
    validate::rules::unique(slice, ("ports", "name"), &Path::Top, faults);
    for (at, endpoint) in endpoints.into_iter().flatten().enumerate() {
        let all = Path::Field(&Path::Top, "endpoints");
        let place = Path::Item(&all, at);
        let place = Path::Field(&place, "addresses");
        for (at, address) in endpoint["addresses"].items().iter().enumerate() {
            ["ip", "remote"].into_iter().for_each(|check| value_at(check, address, &Path::Item(&place, at), faults));
            let family = slice["addressType"].text();
            let parsed = address.as_str().and_then(|address| address.parse::<std::net::IpAddr>().ok());
            if parsed.is_some_and(|parsed| parsed.is_ipv4() != (family == "IPv4")) {
                faults.invalid(&format!("{place}[{at}]"), address.clone(), &format!("must be an {family} address"));
            }
        }
    }
}

/// The first three, and the number of the others.
fn few(all: &[String]) -> Value {
    match all.len() {
        0 => "<unset>".into(),
        1..=3 => all.join(",").into(),
        more => format!("{} + {} more...", all[..3].join(","), more - 3).into(),
    }
}

fn slice_ports(object: &Object, _: i64) -> Value {
    let ports = object.list("/ports").iter().map(|port| match port["port"].as_i64() {
        Some(number) => number.to_string(),
        None => "*".into(),
    });
    few(&ports.collect::<Vec<_>>())
}

fn slice_endpoints(object: &Object, _: i64) -> Value {
    let addresses =
        object.list("/endpoints").iter().flat_map(|endpoint| endpoint["addresses"].texts().map(str::to_owned));
    few(&addresses.collect::<Vec<_>>())
}
