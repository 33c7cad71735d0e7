//! Names, labels and keys (`staging/src/k8s.io/apimachinery/pkg/util/validation/validation.go`).

use json::{Value, json};

use super::Faults;
use crate::Resource;

const LABEL_1123: &str = "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";
const LABEL_1035: &str = "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
const SUBDOMAIN_1123: &str = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
const LABEL_VALUE: &str = "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";
const QUALIFIED: &str = "name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";
const CONFIG_KEY: &str = "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";
pub(super) const HEADER: &str = "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')";
pub(super) const ADDRESS: &str = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
pub(super) const PERCENTAGE: &str = "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')";
const WILDCARD: &str = "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
const ENV_NAME: &str =
    "environment variable names must not be empty and may contain only printable ASCII characters except '='";

fn too_long(limit: usize) -> String {
    format!("must be no more than {limit} bytes")
}

/// Whether a word begins and ends with a letter or digit, and contains only letters, digits and the characters of
/// `more` in between.
fn key_ends(word: &str, lower: bool, more: &str) -> bool {
    let alphanumeric = |c: char| c.is_ascii_digit() || c.is_ascii_lowercase() || (!lower && c.is_ascii_uppercase());
    let ends = |c: Option<char>| c.is_some_and(alphanumeric);
    ends(word.chars().next()) && ends(word.chars().last()) && word.chars().all(|c| alphanumeric(c) || more.contains(c))
}

/// Checks that a name is a DNS label (RFC 1123).
pub(crate) fn label_1123(name: &str) -> Vec<String> {
    let mut why = Vec::new();
    if name.len() > 63 {
        why.push(too_long(63));
    }
    if !key_ends(name, true, "-") {
        let has_dots = name.contains('.') && subdomain_1123(name).is_empty();
        why.push(if has_dots { "must not contain dots" } else { LABEL_1123 }.to_owned());
    }
    why
}

/// Checks that a name is a DNS label that begins with a letter (RFC 1035).
pub(crate) fn label_1035(name: &str) -> Vec<String> {
    let mut why = Vec::new();
    if name.len() > 63 {
        why.push(too_long(63));
    }
    if !key_ends(name, true, "-") || name.starts_with(|c: char| c.is_ascii_digit()) {
        why.push(LABEL_1035.to_owned());
    }
    why
}

/// Checks that a name is a DNS subdomain (RFC 1123).
pub(crate) fn subdomain_1123(name: &str) -> Vec<String> {
    let mut why = Vec::new();
    if name.len() > 253 {
        why.push(too_long(253));
    }
    if !name.split('.').all(|part| key_ends(part, true, "-")) {
        why.push(SUBDOMAIN_1123.to_owned());
    }
    why
}

/// Checks that a name can be a segment of a URL path.
pub(crate) fn path_segment(name: &str) -> Vec<String> {
    let bad = ["/", "%"].iter().filter(|part| name.contains(**part)).map(|part| format!("may not contain '{part}'"));
    let whole = [".", ".."].iter().filter(|whole| name == **whole).map(|whole| format!("may not be '{whole}'"));
    bad.chain(whole).collect()
}

/// Accepts every name, for kinds whose names are generated or validated with their content.
pub(crate) fn any(_: &str) -> Vec<String> {
    Vec::new()
}

/// Checks a name with an optional prefix: `example.com/name`. Returns its faults.
pub fn qualified(name: &str) -> Vec<String> {
    if name.matches('/').count() > 1 {
        let rule = QUALIFIED.trim_start_matches("name part ");
        return vec![format!(
            "a valid label key {rule} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')"
        )];
    }
    let (prefix, word) = match name.split_once('/') {
        Some((prefix, word)) => (Some(prefix), word),
        None => (None, name),
    };
    let mut why = Vec::new();
    match prefix {
        Some("") => why.push("prefix part must be non-empty".to_owned()),
        Some(prefix) => why.extend(subdomain_1123(prefix).into_iter().map(|reason| format!("prefix part {reason}"))),
        None => {}
    }
    if word.is_empty() {
        why.push("name part must be non-empty".to_owned());
    } else if word.len() > 63 {
        why.push(format!("name part {}", too_long(63)));
    }
    if !key_ends(word, false, "-_.") {
        why.push(QUALIFIED.to_owned());
    }
    why
}

/// Checks the key of a requirement and the values that it is compared with (`labels.NewRequirement`).
///
/// # Errors
/// The first problem.
pub fn check_requirement(key: &str, is_number: bool, values: &[String]) -> Result<(), String> {
    if let Some(why) = qualified(key).first() {
        return Err(format!("<nil>: Invalid value: {key:?}: {why}"));
    }
    for (at, value) in values.iter().enumerate() {
        if is_number && value.parse::<i64>().is_err() {
            let why = "for 'Gt', 'Lt' operators, the value must be an integer";
            return Err(format!("values[{at}]: Invalid value: {value:?}: {why}"));
        }
        if let Some(why) = label_value(value).first() {
            return Err(format!("values[{at}][{key}]: Invalid value: {value:?}: {why}"));
        }
    }
    Ok(())
}

/// Checks the value of a label or a taint. Returns its faults.
pub fn label_value(text: &str) -> Vec<String> {
    let mut why = Vec::new();
    if text.len() > 63 {
        why.push(too_long(63));
    }
    if !text.is_empty() && !key_ends(text, false, "-_.") {
        why.push(LABEL_VALUE.to_owned());
    }
    why
}

/// Validates the labels in a field.
pub(crate) fn labels(labels: &Value, field: &str, faults: &mut Faults) {
    for (key, value) in labels.as_object().into_iter().flatten() {
        for why in qualified(key) {
            faults.invalid(field, json!(key), &why);
        }
        let text = value.text();
        for why in label_value(text) {
            faults.invalid(field, json!(text), &why);
        }
    }
}

/// Checks the key of a ConfigMap or Secret, which can become the name of a file.
pub(super) fn config_key(key: &str) -> Vec<String> {
    let mut why = Vec::new();
    if key.len() > 253 {
        why.push(too_long(253));
    }
    if key.is_empty() || !key.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c)) {
        why.push(CONFIG_KEY.to_owned());
    }
    match key {
        "." | ".." => why.push(format!("must not be '{key}'")),
        _ if key.starts_with("..") => why.push("must not start with '..'".to_owned()),
        _ => {}
    }
    why
}

/// Validates the name of a controller: `example.com/name` (`IsDomainPrefixedPath`).
pub(crate) fn domain_path(text: &str, field: &str, faults: &mut Faults) {
    const PATH: &str = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
    match text.split_once('/') {
        _ if text.is_empty() => faults.required(field, ""),
        Some((domain, path)) if !domain.is_empty() && !path.is_empty() => {
            faults.name(field, domain, subdomain_1123);
            if !path.chars().all(|c| c.is_ascii_alphanumeric() || "/-._~%!$&'()*+,;=:".contains(c)) {
                faults.invalid(field, path.into(), &format!("Invalid path (regex used for validation is '{PATH}')"));
            }
        }
        _ => faults.invalid(field, text.into(), "must be a domain-prefixed path (such as \"acme.io/foo\")"),
    }
}

/// Validates the annotations in a field.
pub(crate) fn annotations(annotations: &Value, field: &str, faults: &mut Faults) {
    const MOST: u64 = 256 << 10;
    let mut size = 0;
    for (key, value) in annotations.as_object().into_iter().flatten() {
        qualified(&key.to_lowercase()).iter().for_each(|why| faults.invalid(field, json!(key), why));
        size += key.len() + value.as_str().map_or(0, str::len);
    }
    if size as u64 > MOST {
        faults.too_long(field, MOST);
    }
}

/// Checks that a finalizer is one of Kubernetes, or has a domain.
pub(crate) fn finalizer(name: &str) -> Vec<String> {
    let is_known = name.contains('/') || ["foregroundDeletion", "orphan", "kubernetes"].contains(&name);
    Vec::from_iter(
        (!is_known).then(|| "name is neither a standard finalizer name nor is it fully qualified".to_owned()),
    )
}

pub(super) fn is_header(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
}

pub(super) fn is_percentage(text: &str) -> bool {
    text.strip_suffix('%').is_some_and(|digits| !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit()))
}

/// Validates a host name with a wildcard: `*.example.com`.
pub(crate) fn wildcard(host: &str, field: &str, faults: &mut Faults) {
    if !host.strip_prefix("*.").is_some_and(|domain| subdomain_1123(domain).is_empty()) {
        faults.invalid(field, json!(host), WILDCARD);
    }
}

/// Validates the keys of a ConfigMap or Secret.
pub(crate) fn keys(data: &Value, field: &str, faults: &mut Faults) {
    for key in data.as_object().into_iter().flatten().map(|(key, _)| key) {
        config_key(key).iter().for_each(|why| faults.invalid(&format!("{field}[{key}]"), json!(key), why));
    }
}

pub(crate) fn env_name(name: &str, field: &str, faults: &mut Faults) {
    if name.is_empty() {
        faults.required(field, "");
    } else if !name.chars().all(|c| c.is_ascii_graphic() || c == ' ') || name.contains('=') {
        faults.invalid(field, json!(name), ENV_NAME);
    }
}

/// Validates the name, labels and annotations of an object.
pub(crate) fn metadata(resource: &Resource, value: &Value, faults: &mut Faults) {
    let metadata = &value["metadata"];
    let name = metadata["name"].text();
    if let Some(start) = metadata["generateName"].as_str().filter(|start| !start.is_empty()) {
        // It may end with any character that a name can contain.
        for why in (resource.strategy.name)(&format!("{start}a")) {
            faults.invalid("metadata.generateName", json!(start), &why);
        }
    }
    for why in (resource.strategy.name)(name) {
        faults.invalid("metadata.name", json!(name), &why);
    }
    labels(&metadata["labels"], "metadata.labels", faults);
    super::workloads::at_least_zero(metadata, "generation", "metadata", faults);
    annotations(&metadata["annotations"], "metadata.annotations", faults);
    let owners = metadata["ownerReferences"].items();
    for (owner, field) in
        owners.iter().flat_map(|owner| ["apiVersion", "kind", "name", "uid"].map(|field| (owner, field)))
    {
        if owner[field].text().is_empty() {
            let (field, why) = (format!("metadata.ownerReferences.{field}"), "must not be empty");
            faults.invalid(
                &field,
                json!(""),
                if field.ends_with("apiVersion") { "version must not be empty" } else { why },
            );
        }
    }
    let mut controllers = owners.iter().filter(|owner| owner["controller"] == true);
    if let (Some(one), Some(other)) = (controllers.next(), controllers.next()) {
        let show = |owner: &Value| [&owner["kind"], &owner["name"]].map(|part| part.text()).join("/");
        let why = format!(
            "Only one reference can have Controller set to true. Found \"true\" in references for {} and {}",
            show(one),
            show(other)
        );
        faults.invalid("metadata.ownerReferences", metadata["ownerReferences"].clone(), &why);
    }
    let finalizers = metadata["finalizers"].items();
    let names = || finalizers.iter().filter_map(Value::as_str);
    names().for_each(|name| faults.name("metadata.finalizers", name, qualified));
    if ["orphan", "foregroundDeletion"].into_iter().all(|wanted| names().any(|name| name == wanted)) {
        let why = "finalizer orphan and foregroundDeletion cannot be both set";
        faults.invalid("metadata.finalizers", metadata["finalizers"].clone(), why);
    }
    for (at, name) in names().enumerate().filter(|_| !resource.custom) {
        faults.name(&format!("metadata.finalizers[{at}]"), name, finalizer);
    }
}

/// Validates the key and the values of a selector's requirement.
pub(crate) fn requirement(expression: &Value, field: &str, faults: &mut Faults) {
    let key = expression["key"].text();
    qualified(key).iter().for_each(|why| faults.invalid(&format!("{field}.key"), json!(key), why));
    for (at, value) in expression["values"].items().iter().enumerate() {
        let why = label_value(value.text());
        why.iter().for_each(|why| faults.invalid(&format!("{field}.values[{at}]"), value.clone(), why));
    }
}

/// Validates the label selector in a field.
pub(crate) fn selector(selector: &Value, field: &str, faults: &mut Faults) {
    labels(&selector["matchLabels"], &format!("{field}.matchLabels"), faults);
    for (at, expression) in selector["matchExpressions"].items().iter().enumerate() {
        let field = format!("{field}.matchExpressions[{at}]");
        let values = expression["values"].as_array().map_or(0, Vec::len);
        match expression["operator"].text() {
            "In" | "NotIn" if values == 0 => {
                faults.required(&format!("{field}.values"), "must be specified when `operator` is 'In' or 'NotIn'");
            }
            "Exists" | "DoesNotExist" if values > 0 => {
                let why = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
                faults.forbidden(&format!("{field}.values"), why);
            }
            "In" | "NotIn" | "Exists" | "DoesNotExist" => {}
            other => faults.invalid(&format!("{field}.operator"), json!(other), "not a valid selector operator"),
        }
        requirement(expression, &field, faults);
    }
}
