//! How to reach a webhook, for admission and conversion (`staging/src/k8s.io/apiserver/pkg/util/webhook/validation.go`).

use json::{Value, json};

use super::{Faults, names};
use crate::defaults::set;

/// Sets the default port in the `clientConfig` of a webhook.
pub(crate) fn default_port(hook: &mut Value) {
    if hook["clientConfig"]["service"].is_object() {
        set(&mut hook["clientConfig"]["service"], "port", || 443.into());
    }
}

/// Validates the URL or the Service of a webhook.
pub(crate) fn client_config(config: &Value, field: &str, faults: &mut Faults) {
    match (config["url"].as_str(), config.get("service").filter(|service| service.is_object())) {
        (Some(address), None) => url(address, &format!("{field}.url"), faults),
        (None, Some(reference)) => service(reference, &format!("{field}.service"), faults),
        _ => faults.required(field, "exactly one of url or service is required"),
    }
}

fn url(url: &str, field: &str, faults: &mut Faults) {
    const FORMAT: &str = "desired format: https://host[/path]";
    let (url, fragment) = url.split_once('#').unwrap_or((url, ""));
    let (url, query) = url.split_once('?').unwrap_or((url, ""));
    let (scheme, rest) = url.split_once("://").unwrap_or_default();
    let authority = rest.split('/').next().unwrap_or_default();
    let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    if !scheme.eq_ignore_ascii_case("https") {
        faults.invalid(field, json!(scheme), &format!("'https' is the only allowed URL scheme; {FORMAT}"));
    }
    if host.is_empty() {
        faults.invalid(field, json!(host), &format!("host must be specified; {FORMAT}"));
    }
    for (part, what) in [(user, "user information is"), (fragment, "fragments are"), (query, "query parameters are")] {
        if !part.is_empty() {
            faults.invalid(field, json!(part), &format!("{what} not permitted in the URL"));
        }
    }
}

fn service(service: &Value, field: &str, faults: &mut Faults) {
    let text = |name: &str| service[name].text();
    for name in ["name", "namespace"].into_iter().filter(|name| text(name).is_empty()) {
        faults.required(&format!("{field}.{name}"), "");
    }
    if service["port"].as_i64().is_some_and(|port| !(1..=65_535).contains(&port)) {
        let why = "port is not valid: must be between 1 and 65535, inclusive";
        faults.invalid(&format!("{field}.port"), service["port"].clone(), why);
    }
    let (path, field) = (text("path"), format!("{field}.path"));
    if matches!(path, "" | "/") {
        return;
    }
    if !path.starts_with('/') {
        faults.invalid(&field, json!(path), "must start with a '/'");
    }
    // Upstream skips the first character, whatever it is.
    let segments = path.chars().skip(1).collect::<String>();
    for (at, segment) in segments.strip_suffix('/').unwrap_or(&segments).split('/').enumerate() {
        let whys = match segment {
            "" => vec![format!("segment[{at}] may not be empty")],
            _ => names::subdomain_1123(segment).iter().map(|why| format!("segment[{at}]: {why}")).collect(),
        };
        whys.iter().for_each(|why| faults.invalid(&field, json!(path), why));
    }
}

/// Validates the versions of a review that a webhook accepts. `missing` explains an empty list.
pub(crate) fn review_versions(versions: &Value, field: &str, missing: &str, faults: &mut Faults) {
    let list = versions.items();
    if list.is_empty() {
        return faults.required(field, missing);
    }
    let mut is_repeated = super::repeats();
    for (at, version) in list.iter().enumerate().filter(|(_, version)| is_repeated(version)) {
        faults.invalid(&format!("{field}[{at}]"), version.clone(), "duplicate version");
    }
    for (at, version) in list.iter().enumerate() {
        faults.name(&format!("{field}[{at}]"), version.text(), names::label_1035);
    }
    if !list.iter().any(|version| version == "v1" || version == "v1beta1") {
        faults.invalid(field, versions.clone(), "must include at least one of v1, v1beta1");
    }
}
