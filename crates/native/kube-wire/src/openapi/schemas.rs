//! The schemas of a document: those of the server, and the others that operations refer to.

use std::collections::BTreeMap;

use json::{Map, Value, json};
use kube_api::schema::{describe, types};

use super::{Gvk, merging, refer};
use crate::messages::{self, Kind, Written};

const META: &str = "io.k8s.apimachinery.pkg.apis.meta.v1.";
const BUILT_IN: &str = "io.k8s.api.";

/// The schemas by name.
pub struct Schemas(BTreeMap<String, Value>);

impl Schemas {
    pub fn new(given: &Map, api_version: &str) -> Self {
        // The server describes the first version of autoscalers with the types of the second.
        let is_right = |name: &str| api_version != "autoscaling/v1" || name.starts_with(META);
        Self(given.iter().filter(|(name, _)| is_right(name)).map(|(name, it)| (name.to_string(), it.clone())).collect())
    }

    /// The name of a kind's schema, which is added if the kind is built in and has none yet.
    pub fn of_kind(&mut self, kind: Gvk) -> Option<String> {
        let about = kind.to_json();
        let describes = |schema: &Value| schema[Gvk::KEY].as_array().is_some_and(|kinds| kinds.contains(&about));
        if let Some((name, _)) = self.0.iter().find(|(name, schema)| name.ends_with(kind.kind) && describes(schema)) {
            return Some(name.clone());
        }
        let name = self.of_message(kind.message()?);
        mark_as(kind, self.0.get_mut(&name)?);
        Some(name)
    }

    /// The name of the schema for a list of a kind, whose own schema is `item`.
    pub fn of_list(&mut self, kind: Gvk, item: &str) -> String {
        let metadata = refer(&self.of_message("meta.v1.ListMeta"));
        let properties = json!({ "items": { "type": "array", "items": refer(item) }, "metadata": metadata });
        let mut schema = json!({ "type": "object", "required": ["items"], "properties": properties });
        mark_as(Gvk { kind: &format!("{}List", kind.kind), ..kind }, &mut schema);
        let name = format!("{item}List");
        self.0.entry(name.clone()).or_insert(schema);
        name
    }

    /// The name of the schema for the body of a patch.
    pub fn of_patch(&mut self) -> String {
        let name = format!("{META}Patch");
        self.0.entry(name.clone()).or_insert(json!({ "type": "object" }));
        name
    }

    /// All schemas, with the rules for merging and the descriptions of the built-in types.
    pub fn finish(mut self) -> Value {
        for (name, schema) in &mut self.0 {
            if let Some(known) = type_of(name) {
                merging::add_rules(known, schema);
            }
        }
        let mut all: Value = self.0.into_iter().collect::<Map>().into();
        describe(&mut all);
        // That leaves a null in schemas without properties.
        for schema in all.as_object_mut().into_iter().flat_map(Map::values_mut).filter_map(Value::as_object_mut) {
            schema.retain(|key, value| key != "properties" || !value.is_null());
        }
        all
    }

    fn of_message(&mut self, message: &str) -> String {
        let name =
            message.strip_prefix("meta.v1.").map_or(format!("{BUILT_IN}{message}"), |own| format!("{META}{own}"));
        if !self.0.contains_key(&name) {
            // This entry ends the recursion of types that contain themselves.
            self.0.insert(name.clone(), Value::Null);
            let mut schema = json!({ "type": "object" });
            self.add_fields(message, &mut schema);
            self.0.insert(name.clone(), schema);
        }
        name
    }

    fn add_fields(&mut self, message: &str, schema: &mut Value) {
        for field in messages::fields(message) {
            match &field.kind {
                Kind::Message(inner) if field.name.is_empty() => self.add_fields(inner, schema),
                kind => {
                    schema["properties"][field.name] = self.of(kind);
                    if field.written == Written::Always {
                        let mut required = schema["required"].take().into_items();
                        required.push(field.name.into());
                        schema["required"] = required.into();
                    }
                }
            }
        }
    }

    fn of(&mut self, kind: &Kind) -> Value {
        let simple = |kind: &str, format: &str| json!({ "type": kind, "format": format });
        match kind {
            Kind::Text => json!({ "type": "string" }),
            Kind::Bool => json!({ "type": "boolean" }),
            Kind::Int32 => simple("integer", "int32"),
            Kind::Int64 => simple("integer", "int64"),
            Kind::Double => simple("number", "double"),
            Kind::Bytes => simple("string", "byte"),
            Kind::Time | Kind::MicroTime => simple("string", "date-time"),
            Kind::Quantity | Kind::IntOrString => json!({ "oneOf": [{ "type": "string" }, { "type": "number" }] }),
            Kind::Json => json!({ "type": "object" }),
            Kind::List(item) => json!({ "type": "array", "items": self.of(item) }),
            Kind::Map(value) => json!({ "type": "object", "additionalProperties": self.of(value) }),
            Kind::Message(message) => refer(&self.of_message(message)),
        }
    }
}

/// Makes a schema that of a kind.
fn mark_as(kind: Gvk, schema: &mut Value) {
    let Some(schema) = schema.as_object_mut() else { return };
    if let Some(properties) = schema.get_or_insert("properties", json!({})).as_object_mut() {
        properties.insert("apiVersion", json!({ "type": "string" }));
        properties.insert("kind", json!({ "type": "string" }));
    }
    schema.insert(Gvk::KEY, json!([kind.to_json()]));
}

/// The name that the facts of the API have for a schema: `events.Event` for `io.k8s.api.events.v1.Event`.
fn type_of(schema: &str) -> Option<&'static str> {
    if let Some(name) = schema.strip_prefix(META) {
        return types().name_of("", name);
    }
    match schema.strip_prefix(BUILT_IN)?.split('.').collect::<Vec<_>>().as_slice() {
        [group, _, name] => types().name_of(group, name),
        _ => None,
    }
}
