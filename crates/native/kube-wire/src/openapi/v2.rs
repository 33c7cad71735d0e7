//! The document in OpenAPI v2, which older clients use to validate, explain and patch objects.

use std::collections::BTreeMap;

use json::{Map, Value, json};

use super::REFERENCE;

/// Merges [completed](super::complete_openapi) documents in v3 into one in v2.
///
/// # Errors
/// If one is not JSON.
pub fn openapi_v2(documents: &[impl AsRef<[u8]>]) -> Result<Value, String> {
    let (mut info, mut paths, mut definitions) = (Value::Null, BTreeMap::new(), BTreeMap::new());
    for document in documents {
        let document = json::from_slice(document.as_ref()).map_err(|error| format!("the OpenAPI document: {error}"))?;
        info = document["info"].clone();
        paths.extend(fields(&document["paths"]).map(|(path, item)| (path.to_owned(), path_item(item))));
        for (name, schema) in fields(&document["components"]["schemas"]) {
            definitions.entry(name.to_owned()).or_insert_with(|| definition(name, schema));
        }
    }
    let [paths, definitions] = [paths, definitions].map(Map::from_iter);
    Ok(json!({ "swagger": "2.0", "info": info, "paths": paths, "definitions": definitions }))
}

pub(super) fn fields(object: &Value) -> impl Iterator<Item = (&str, &Value)> {
    object.as_object().into_iter().flatten().map(|(name, value)| (name.as_str(), value))
}

fn definition(name: &str, given: &Value) -> Value {
    let mut converted = schema(given);
    if converted["type"].is_null() {
        // Clients accept a number for a string, as quantities need it.
        converted["type"] =
            if given["type"].is_null() && given["oneOf"].is_array() { "string" } else { "object" }.into();
    }
    if name.ends_with(".JSONSchemaProps") {
        // Fields such as `default` and `enum` hold any JSON, which the table of types calls an object.
        for field in converted["properties"].make_object().values_mut() {
            let field = if field["items"].is_object() { &mut field["items"] } else { field };
            if field["type"] == "object" && field["additionalProperties"].is_null() {
                field.make_object().remove("type");
            }
        }
    }
    converted
}

/// Leaves out what v2 cannot express, so that clients refuse no valid object (`apiextensions-apiserver`,
/// `ToStructuralOpenAPIV2`).
fn schema(given: &Value) -> Value {
    let is_open = ["nullable", "x-kubernetes-preserve-unknown-fields", "x-kubernetes-embedded-resource"]
        .iter()
        .any(|name| given[*name] == true);
    let mut converted = Map::new();
    if let Some(target) = given["$ref"].as_str().or(given["allOf"][0]["$ref"].as_str()) {
        converted.insert("$ref", target.replace(REFERENCE, "#/definitions/").into());
    }
    let is_nullable = |name: &Value| name.as_str().is_some_and(|name| given["properties"][name]["nullable"] == true);
    for (key, value) in fields(given) {
        let value = match key {
            "$ref" | "allOf" | "anyOf" | "oneOf" | "not" | "nullable" | "default" => continue,
            "type" | "items" | "properties" if is_open => continue,
            "type" if value == "array" && !given["items"].is_object() => continue,
            "items" | "additionalProperties" if value.is_object() => schema(value),
            "properties" => fields(value).map(|(name, one)| (name.to_owned(), schema(one))).collect::<Map>().into(),
            "required" => value.items().iter().filter(|name| !is_nullable(name)).cloned().collect(),
            _ => value.clone(),
        };
        converted.insert(key, value);
    }
    converted.into()
}

fn path_item(item: &Value) -> Value {
    let convert = |(key, value): (&str, _)| {
        (key.to_owned(), if key == "parameters" { parameters(value).collect() } else { operation(value) })
    };
    fields(item).map(convert).collect::<Map>().into()
}

fn parameters(all: &Value) -> impl Iterator<Item = Value> {
    all.items().iter().map(|given| {
        let mut parameter = given.clone();
        parameter.make_object().remove("schema");
        parameter["type"] = given["schema"]["type"].clone();
        parameter
    })
}

/// The media types and the schema of a request's or response's body, if it has one.
fn content(body: &Value) -> Option<(Value, Value)> {
    let (_, first) = fields(&body["content"]).next()?;
    Some((fields(&body["content"]).map(|(name, _)| name).collect(), schema(&first["schema"])))
}

fn operation(given: &Value) -> Value {
    let mut operation = given.clone();
    operation.make_object().remove("requestBody");
    let body = content(&given["requestBody"]).map(|(media_types, schema)| {
        operation["consumes"] = media_types;
        json!({ "name": "body", "in": "body", "required": given["requestBody"]["required"], "schema": schema })
    });
    operation["parameters"] = body.into_iter().chain(parameters(&given["parameters"])).collect();
    for (code, response) in fields(&given["responses"]) {
        if let Some((media_types, schema)) = content(response) {
            operation["produces"] = media_types;
            operation["responses"][code] = json!({ "description": response["description"], "schema": schema });
        }
    }
    operation
}

#[test]
fn a_nullable_or_open_field_accepts_anything() {
    let open = json!({ "type": "object", "properties": { "c": {} }, "x-kubernetes-preserve-unknown-fields": true });
    let given =
        json!({ "required": ["a", "b"], "properties": { "a": { "type": "string", "nullable": true }, "b": open } });
    let properties = json!({ "a": {}, "b": { "x-kubernetes-preserve-unknown-fields": true } });
    assert_eq!(schema(&given), json!({ "required": ["b"], "properties": properties }));
}
