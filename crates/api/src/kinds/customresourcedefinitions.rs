//! CustomResourceDefinitions (`staging/src/k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation`).

use super::prelude::*;
use crate::validate::webhooks;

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
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let (group, plural) = (text(&spec["group"]), text(&spec["names"]["plural"]));
    if definition["metadata"]["name"] != format!("{plural}.{group}") {
        let why = "must be spec.names.plural+\".\"+spec.group";
        faults.invalid("metadata.name", definition["metadata"]["name"].clone(), why);
    }
    if group.is_empty() {
        faults.required("spec.group", "");
    } else if !group.contains('.') {
        faults.invalid("spec.group", json!(group), "should be a domain with at least one dot");
    }
    if spec["scope"].is_null() {
        faults.required("spec.scope", "");
    }
    faults.one_of("spec.scope", &spec["scope"], &["Cluster", "Namespaced"]);
    let versions = spec["versions"].as_array().map_or(&[][..], Vec::as_slice);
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
    if let Some(first) = versions.first() {
        label(&first["name"], "spec.version", faults);
    }
    for name in ["plural", "singular", "kind", "listKind"] {
        let (field, value) = (format!("spec.names.{name}"), &spec["names"][name]);
        match value {
            Value::Null => faults.required(&field, ""),
            value => label(&json!(text(value).to_lowercase()), &field, faults),
        }
    }
    if plural != plural.to_lowercase() {
        label(&spec["names"]["plural"], "spec.names.plural", faults);
    }
    for (at, name) in spec["names"]["shortNames"].as_array().into_iter().flatten().enumerate() {
        label(name, &format!("spec.names.shortNames[{at}]"), faults);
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
            self::schema(schema, &place, "must not be empty at the root", faults);
        }
        let scale = &version["subresources"]["scale"];
        for path in ["specReplicasPath", "statusReplicasPath"].into_iter().filter(|path| text(&scale[*path]).is_empty())
        {
            if scale.is_object() {
                faults.required(&format!("{}.scale.{path}", place(at, "subresources", "subresources")), "");
            }
        }
        let place = place(at, "additionalPrinterColumns", "additionalPrinterColumns");
        for (at, column) in version["additionalPrinterColumns"].as_array().into_iter().flatten().enumerate() {
            let why = "must be one of boolean,date,integer,number,string";
            match text(&column["type"]).as_str() {
                "" => faults.required(&format!("{place}[{at}].type"), why),
                "boolean" | "date" | "integer" | "number" | "string" => {}
                other => faults.invalid(&format!("{place}[{at}].type"), json!(other), why),
            }
            match text(&column["jsonPath"]) {
                path if path.is_empty() => faults.required(&format!("{place}[{at}].JSONPath"), ""),
                path if path.starts_with('.') => {}
                path => {
                    let why = "must be a simple json path starting with .";
                    faults.invalid(&format!("{place}[{at}].JSONPath"), json!(path), why);
                }
            }
        }
    }
    conversion(&spec["conversion"], faults);
    if !has_storage {
        faults.invalid("status.storedVersions", Value::Null, "must have at least one stored version");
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
    let text = name.as_str().unwrap_or_default();
    names::label_1035(text).iter().for_each(|why| faults.invalid(field, name.clone(), why));
}

/// Adds the storage version to `status.storedVersions`.
fn add_stored_version(definition: &mut Value) {
    let mut versions = definition["spec"]["versions"].as_array().into_iter().flatten();
    let Some(storage) = versions.find(|version| version["storage"] == true) else { return };
    let mut stored = definition["status"]["storedVersions"].as_array().cloned().unwrap_or_default();
    if !stored.contains(&storage["name"]) {
        stored.push(storage["name"].clone());
        definition["status"]["storedVersions"] = stored.into();
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    immutable(&["group", "scope"], new, old, faults);
    for name in ["plural", "kind"].into_iter().filter(|name| new["spec"]["names"][*name] != old["spec"]["names"][*name])
    {
        faults.invalid(&format!("spec.names.{name}"), new["spec"]["names"][name].clone(), IMMUTABLE);
    }
    let versions = new["spec"]["versions"].as_array().map_or(&[][..], Vec::as_slice);
    for (at, stored) in new["status"]["storedVersions"].as_array().into_iter().flatten().enumerate() {
        if !versions.iter().any(|version| version["name"] == *stored) {
            let version = stored.as_str().unwrap_or_default();
            let why = format!(
                "missing from spec.versions; {version} was previously a storage version, and must remain in \
                 spec.versions until a storage migration ensures no data remains persisted in {version} and removes \
                 {version} from status.storedVersions"
            );
            faults.invalid(&format!("status.storedVersions[{at}]"), stored.clone(), &why);
        }
    }
}

/// Checks that every field has a type, unless its schema allows any value, and that defaults and rules are valid.
fn schema(schema: &Value, place: &str, why: &str, faults: &mut Faults) {
    let is_free =
        schema["x-kubernetes-int-or-string"] == true || schema["x-kubernetes-preserve-unknown-fields"] == true;
    if schema["type"].is_null() && !is_free {
        faults.required(&format!("{place}.type"), why);
    }
    let known = ["array", "boolean", "integer", "number", "object", "string"];
    faults.one_of(&format!("{place}.type"), &schema["type"], &known);
    if schema["type"] == "array" && !schema["items"].is_object() {
        faults.required(&format!("{place}.items"), "must be specified");
    }
    if schema["additionalProperties"].is_object() && schema["properties"].is_object() {
        let why = "additionalProperties and properties are mutual exclusive";
        faults.forbidden(&format!("{place}.additionalProperties"), why);
    }
    if let Some(default) = schema.get("default") {
        let mut inner = Faults::default();
        crate::schema::check(default, None, schema, "", &mut inner);
        crate::schema::check_lists(default, schema, "", &mut inner);
        faults.add(inner, &format!("{place}.default"));
    }
    for (at, rule) in schema["x-kubernetes-validations"].as_array().into_iter().flatten().enumerate() {
        let text = rule["rule"].as_str().unwrap_or_default();
        if let Err(why) = crate::cel::check(text, &["self", "oldSelf"], false) {
            faults.invalid(&format!("{place}.x-kubernetes-validations[{at}].rule"), rule.clone(), &why);
        }
    }
    for (name, inner) in schema["properties"].as_object().into_iter().flatten() {
        let why = "must not be empty for specified object fields";
        self::schema(inner, &format!("{place}.properties[{name}]"), why, faults);
    }
    if schema["items"].is_object() {
        self::schema(
            &schema["items"],
            &format!("{place}.items"),
            "must not be empty for specified array items",
            faults,
        );
    }
}
