//! CustomResourceDefinitions (`staging/src/k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation`).

use super::prelude::*;
use crate::validate::{structural, webhooks};

pub static STRATEGY: Strategy = Strategy {
    short_names: &["crd", "crds"],
    categories: &["api-extensions"],
    directory: "apiextensions.k8s.io/customresourcedefinitions",
    has_generation: true,
    first_status: |_| json!({ "conditions": null, "acceptedNames": { "plural": "", "kind": "" }, "storedVersions": null }),
    defaults,
    prepare_create: add_stored_version,
    prepare_update: |_, definition, _| add_stored_version(definition),
    check,
    check_change,
    columns: &[NAME, CREATED],
    ..PLAIN
};

fn defaults(definition: &mut Value) {
    let spec = &mut definition["spec"];
    if let Some(kind) = spec["names"]["kind"].as_str().filter(|kind| !kind.is_empty()).map(str::to_owned) {
        set(&mut spec["names"], "singular", || kind.to_lowercase().into());
        set(&mut spec["names"], "listKind", || format!("{kind}List").into());
    }
    set(spec, "conversion", || json!({ "strategy": "None" }));
    spec.pointer_mut("/conversion/webhook").into_iter().for_each(webhooks::default_port);
}

fn check(definition: &Value, faults: &mut Faults) {
    let spec = &definition["spec"];
    let text = |value: &Value| value.text().to_owned();
    let (group, plural) = (text(&spec["group"]), text(&spec["names"]["plural"]));
    // An update that changes these fields gets another error.
    let is_new = definition["status"]["acceptedNames"]["plural"].as_str().is_none_or(str::is_empty);
    if is_new && definition["metadata"]["name"] != format!("{plural}.{group}") {
        let why = "must be spec.names.plural+\".\"+spec.group";
        faults.invalid("metadata.name", definition["metadata"]["name"].clone(), why);
    }
    if group.is_empty() {
        faults.required("spec.group", "");
    } else if let Some(why) = names::subdomain_1123(&group).first() {
        faults.invalid("spec.group", json!(group), why);
    } else if !group.contains('.') {
        faults.invalid("spec.group", json!(group), "should be a domain with at least one dot");
    }
    match text(&spec["scope"]).as_str() {
        "" => faults.required("spec.scope", ""),
        _ => faults.one_of("spec.scope", &spec["scope"], &["Cluster", "Namespaced"]),
    }
    let versions = spec["versions"].items();
    for (at, version) in versions.iter().enumerate() {
        label(&version["name"], &format!("spec.versions[{at}].name"), faults);
    }
    // The internal type has a field once for all versions if it is the same in all of them.
    let is_common = |field: &str| versions.iter().all(|version| version[field] == versions[0][field]);
    let mut wrong = |why: &str| {
        let mut shown = internal("[CustomResourceDefinitionVersion", &spec["versions"]);
        let common = [
            ("schema", "Schema"),
            ("subresources", "Subresources"),
            ("selectableFields", "SelectableFields"),
            ("additionalPrinterColumns", "AdditionalPrinterColumns"),
        ];
        for (_, name) in common.into_iter().filter(|(field, _)| is_common(field)) {
            items_of(&mut shown).for_each(|version| version[name] = Value::Null);
        }
        faults.invalid("spec.versions", shown, why);
    };
    if (1..versions.len()).any(|at| versions[..at].iter().any(|other| other["name"] == versions[at]["name"])) {
        wrong("must contain unique version names");
    }
    let has_storage = versions.iter().filter(|version| version["storage"] == true).count() == 1;
    if !has_storage {
        wrong("must have exactly one version marked as storage version");
    }
    if let Some(first) = versions.first().filter(|first| !text(&first["name"]).is_empty()) {
        label(&first["name"], "spec.version", faults);
    }
    for name in ["plural", "singular", "kind", "listKind"] {
        let (field, value) = (format!("spec.names.{name}"), &spec["names"][name]);
        let wrong = names::label_1035(&text(value).to_lowercase());
        match name {
            _ if text(value).is_empty() => faults.required(&field, ""),
            "plural" | "singular" => label(value, &field, faults),
            _ if wrong.is_empty() => {}
            _ => {
                let why = format!("may have mixed case, but should otherwise match: {}", wrong.join(","));
                faults.invalid(&field, value.clone(), &why);
            }
        }
    }
    if spec["names"]["kind"].is_string() && spec["names"]["kind"] == spec["names"]["listKind"] {
        let why = "kind and listKind may not be the same";
        faults.invalid("spec.names.listKind", spec["names"]["listKind"].clone(), why);
    }
    for list in ["shortNames", "categories"] {
        for (at, name) in spec["names"][list].items().iter().enumerate() {
            label(name, &format!("spec.names.{list}[{at}]"), faults);
        }
    }
    let place = |at: usize, field: &str, common: &str| match is_common(field) {
        true => format!("spec.{common}"),
        false => format!("spec.versions[{at}].{field}"),
    };
    for (at, version) in versions.iter().enumerate() {
        let schema = &version["schema"]["openAPIV3Schema"];
        if schema.is_null() {
            faults.required(&format!("spec.versions[{at}].schema.openAPIV3Schema"), "");
        } else {
            let place = format!("{}.openAPIV3Schema", place(at, "schema", "validation"));
            if version["subresources"]["status"].is_object()
                && schema["type"].as_str().is_some_and(|kind| kind != "object")
            {
                let why = "only \"object\" is allowed as the type at the root of the schema if the status subresource is enabled";
                faults.invalid(&format!("{place}.type"), schema["type"].clone(), why);
            }
            structural::check(schema, &place, faults);
        }
        if !version["deprecationWarning"].is_null() && version["deprecated"] != true {
            let (field, why) =
                (format!("spec.versions[{at}].deprecationWarning"), "can only be set for deprecated versions");
            faults.invalid(&field, version["deprecationWarning"].clone(), why);
        }
        scale(&version["subresources"]["scale"], &place(at, "subresources", "subresources"), faults);
        let [columns, fields] = ["additionalPrinterColumns", "selectableFields"].map(|name| place(at, name, name));
        for (at, column) in version["additionalPrinterColumns"].items().iter().enumerate() {
            printer_column(column, &format!("{columns}[{at}]"), faults);
        }
        for (at, field) in version["selectableFields"].items().iter().enumerate() {
            match schema {
                Value::Null => {
                    faults.invalid(&fields, "".into(), "may only be set when validations.schema is included")
                }
                _ => selectable(&field["jsonPath"], schema, &format!("{fields}[{at}].jsonPath"), faults),
            }
        }
    }
    conversion(&spec["conversion"], faults);
    if definition["status"]["storedVersions"].is_null() {
        faults.invalid("status.storedVersions", Value::Null, "must have at least one stored version");
    }
    approval(definition, &group, faults);
    if spec["preserveUnknownFields"] == true {
        if spec["versions"].to_string().contains("\"default\":") {
            let why = "must be false in order to use defaults in the schema";
            faults.invalid("spec.preserveUnknownFields", json!(true), why);
        }
        let why =
            "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
        faults.invalid("spec.preserveUnknownFields", json!(true), why);
    }
}

/// The groups of the Kubernetes project need its approval.
fn approval(definition: &Value, group: &str, faults: &mut Faults) {
    const KEY: &str = "api-approved.kubernetes.io";
    let is_protected =
        [".k8s.io", ".kubernetes.io"].iter().any(|domain| group.ends_with(domain) || *group == domain[1..]);
    let (field, see) =
        (format!("metadata.annotations[{KEY}]"), "see https://github.com/kubernetes/enhancements/pull/1111");
    match definition["metadata"]["annotations"][KEY].text() {
        given if !is_protected || given.starts_with("unapproved") || given.contains("://") => {}
        "" => faults.required(&field, &format!("protected groups must have approval annotation {KEY:?}, {see}")),
        given => {
            let either = "with either a URL or a reason starting with \"unapproved\"";
            faults.invalid(
                &field,
                json!(given),
                &format!("protected groups must have approval annotation {KEY:?} {either}, {see}"),
            );
        }
    }
}

const SIMPLE_PATH: &str = "must be a simple json path starting with .";

fn scale(scale: &Value, place: &str, faults: &mut Faults) {
    let paths: [(&str, &[&str]); 3] = [
        ("specReplicasPath", &[".spec"]),
        ("statusReplicasPath", &[".status"]),
        ("labelSelectorPath", &[".spec", ".status"]),
    ];
    for (name, parts) in paths.into_iter().filter(|_| scale.is_object()) {
        let (field, path) = (format!("{place}.scale.{name}"), scale[name].text());
        let is_under = |part: &&str| path.strip_prefix(part).is_some_and(|rest| rest.starts_with('.'));
        match (path, parts) {
            ("", [_]) => faults.required(&field, ""),
            _ if path.is_empty() || parts.iter().any(is_under) => {}
            _ if !path.starts_with('.') => faults.invalid(&field, json!(path), SIMPLE_PATH),
            (_, [part]) => faults.invalid(&field, json!(path), &format!("should be a json path under {part}")),
            _ => faults.invalid(&field, json!(path), "should be a json path under either .spec or .status"),
        }
    }
}

fn printer_column(column: &Value, place: &str, faults: &mut Faults) {
    let text = |name: &str| column[name].text();
    if text("name").is_empty() {
        faults.required(&format!("{place}.name"), "");
    }
    let why = "must be one of boolean,date,integer,number,string";
    match text("type") {
        "" => faults.required(&format!("{place}.type"), why),
        "boolean" | "date" | "integer" | "number" | "string" => {}
        other => faults.invalid(&format!("{place}.type"), json!(other), why),
    }
    match text("jsonPath") {
        "" => faults.required(&format!("{place}.JSONPath"), ""),
        path if path.starts_with('.') => {}
        path => faults.invalid(&format!("{place}.JSONPath"), json!(path), SIMPLE_PATH),
    }
}

/// A field for selectors must be in the schema.
fn selectable(path: &Value, schema: &Value, field: &str, faults: &mut Faults) {
    if path.as_str().is_none_or(str::is_empty) {
        return faults.required(field, "");
    }
    if let Some(start) = path.as_str().and_then(|path| path.split(['.', '[']).next()).filter(|start| !start.is_empty())
    {
        return faults.invalid(
            field,
            path.clone(),
            &format!("is an invalid path: expected [ or . but got: {}", start.trim()),
        );
    }
    let names = path.text().split('.').skip(1);
    let found =
        names.fold(schema, |schema, name| schema["properties"].get(name).unwrap_or(&schema["additionalProperties"]));
    if found.is_null() {
        faults.invalid(field, path.clone(), "is an invalid path: does not refer to a valid field");
    } else if !matches!(found["type"].as_str(), Some("string" | "boolean" | "integer")) {
        let why = "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.";
        faults.invalid(field, path.clone(), why);
    }
}

/// The errors name the fields of the internal type.
fn conversion(conversion: &Value, faults: &mut Faults) {
    const FIELDS: [&str; 2] = ["spec.conversion.webhookClientConfig", "spec.conversion.conversionReviewVersions"];
    let (client, versions) =
        (&conversion["webhook"]["clientConfig"], &conversion["webhook"]["conversionReviewVersions"]);
    if conversion["strategy"].is_null() {
        faults.required("spec.conversion.strategy", "");
    }
    faults.one_of("spec.conversion.strategy", &conversion["strategy"], &["None", "Webhook"]);
    if conversion["strategy"] != "Webhook" {
        for (field, _) in FIELDS.into_iter().zip([client, versions]).filter(|(_, value)| !value.is_null()) {
            faults.forbidden(field, "should not be set when strategy is not set to Webhook");
        }
        return;
    }
    match client {
        Value::Null => faults.required(FIELDS[0], "required when strategy is set to Webhook"),
        client => webhooks::client_config(client, FIELDS[0], faults),
    }
    webhooks::review_versions(versions, FIELDS[1], "", faults);
}

fn items_of(value: &mut Value) -> impl Iterator<Item = &mut Value> {
    value.as_array_mut().into_iter().flatten()
}

fn label(name: &Value, field: &str, faults: &mut Faults) {
    let text = name.text();
    let wrong = names::label_1035(text);
    if !wrong.is_empty() {
        faults.invalid(field, text.into(), &wrong.join(","));
    }
}

/// Adds the storage version to `status.storedVersions`.
fn add_stored_version(definition: &mut Value) {
    let mut versions = definition["spec"]["versions"].items().iter();
    let Some(storage) = versions.find(|version| version["storage"] == true) else { return };
    let mut stored = definition["status"]["storedVersions"].as_array().cloned().unwrap_or_default();
    if !stored.contains(&storage["name"]) {
        stored.push(storage["name"].clone());
        definition["status"]["storedVersions"] = stored.into();
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    immutable(&["group", "scope"], new, old, faults);
    for name in ["plural", "kind"] {
        let field = format!("spec.names.{name}");
        validate::unchanged(&field, &new["spec"]["names"][name], &old["spec"]["names"][name], faults);
    }
    let versions = new["spec"]["versions"].items();
    for (at, stored) in new["status"]["storedVersions"].items().iter().enumerate() {
        if !versions.iter().any(|version| version["name"] == *stored) {
            let version = stored.text();
            let why = format!(
                "missing from spec.versions; {version} was previously a storage version, and must remain in \
                 spec.versions until a storage migration ensures no data remains persisted in {version} and removes \
                 {version} from status.storedVersions"
            );
            faults.invalid(&format!("status.storedVersions[{at}]"), stored.clone(), &why);
        }
    }
}
