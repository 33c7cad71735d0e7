//! Validates the schema in a CustomResourceDefinition: its keywords
//! (`apiextensions-apiserver/pkg/apis/apiextensions/validation`), and that it is structural, which means that it gives each
//! field one type (`…/pkg/apiserver/schema/validation.go`, `complete.go`).

use json::{Map, Value, json};
use regex_lite::Regex;

use super::Faults;
use crate::schema;

const TYPES: [&str; 6] = ["array", "boolean", "integer", "number", "object", "string"];
const EMBEDDED: &str = "x-kubernetes-embedded-resource";
const INT_OR_STRING: &str = "x-kubernetes-int-or-string";
const LIST_KEYS: &str = "x-kubernetes-list-map-keys";
const LIST_TYPE: &str = "x-kubernetes-list-type";
const MAP_TYPE: &str = "x-kubernetes-map-type";
const PRESERVES: &str = "x-kubernetes-preserve-unknown-fields";

/// Where a schema is.
#[derive(Clone, Copy, PartialEq)]
enum Level {
    Root,
    Field,
    Item,
}

/// Validates the schema of a version, which is at `place`.
pub(crate) fn check(schema: &Value, place: &str, faults: &mut Faults) {
    let before = faults.count();
    if schema["nullable"] == true {
        faults.forbidden(&format!("{place}.nullable"), "nullable cannot be true at the root");
    }
    let is_readable = keywords(schema, place, faults);
    if !is_readable {
        return;
    }
    let mut found = Faults::default();
    structure(schema, Level::Root, place, &mut found);
    let is_structural = found.is_empty();
    faults.add(found.sorted(), "");
    if is_structural {
        visit(schema, place, &mut |schema, place| default(schema, place, faults));
    }
    if faults.count() == before {
        visit(schema, place, &mut |schema, place| rules(schema, place, faults));
    }
}

/// The schemas of the fields and items of a value, each with its place.
fn parts<'a>(schema: &'a Value, place: &str) -> Vec<(&'a Value, Level, String)> {
    let fields = schema["properties"].as_object().into_iter().flatten();
    let mut parts: Vec<_> =
        fields.map(|(name, inner)| (inner, Level::Field, format!("{place}.properties[{name}]"))).collect();
    for (name, level) in [("additionalProperties", Level::Field), ("items", Level::Item)] {
        parts.extend(schema[name].is_object().then(|| (&schema[name], level, format!("{place}.{name}"))));
    }
    parts
}

/// The schemas that a value must match or not match in addition, each with its place.
fn alternatives<'a>(schema: &'a Value, place: &str) -> Vec<(&'a Value, String)> {
    let mut all = Vec::from_iter(schema["not"].is_object().then(|| (&schema["not"], format!("{place}.not"))));
    for name in ["allOf", "anyOf", "oneOf"] {
        let list = schema[name].items().iter();
        all.extend(list.enumerate().map(|(at, inner)| (inner, format!("{place}.{name}[{at}]"))));
    }
    all
}

/// Calls `each` for a schema and those of all its fields and items.
fn visit(schema: &Value, place: &str, each: &mut dyn FnMut(&Value, &str)) {
    each(schema, place);
    parts(schema, place).into_iter().for_each(|(inner, _, place)| visit(inner, &place, each));
}

fn has_properties(schema: &Value) -> bool {
    schema["properties"].as_object().is_some_and(|fields| !fields.is_empty())
}

/// Validates the keywords of a schema and all its parts. Returns whether all of them are supported.
fn keywords(schema: &Value, place: &str, faults: &mut Faults) -> bool {
    let field = |name: &str| format!("{place}.{name}");
    let mut is_readable = schema[PRESERVES] != false && !schema["items"].is_array();
    faults.one_of(&field("type"), &schema["type"], &TYPES);
    for name in ["id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"] {
        if !schema[name].is_null() {
            faults.forbidden(&field(name), &format!("{name} is not supported"));
            is_readable = false;
        }
    }
    if schema["type"] == "null" {
        faults.forbidden(&field("type"), "type cannot be set to null, use nullable as an alternative");
    }
    if schema["items"].is_array() {
        faults.forbidden(&field("items"), "items must be a schema object and not an array");
    }
    if schema["uniqueItems"] == true {
        let why = "uniqueItems cannot be set to true since the runtime complexity becomes quadratic";
        faults.forbidden(&field("uniqueItems"), why);
    }
    let more = &schema["additionalProperties"];
    if has_properties(schema) && (more.is_object() || *more == false) {
        faults.forbidden(&field("additionalProperties"), "additionalProperties and properties are mutual exclusive");
    }
    let inner = parts(schema, place).into_iter().map(|(inner, _, place)| (inner, place));
    for (inner, place) in inner.chain(alternatives(schema, place)) {
        is_readable &= keywords(inner, &place, faults);
    }
    if schema[PRESERVES] == false {
        faults.invalid(&field(PRESERVES), json!(false), "must be true or undefined");
    }
    for (extension, kind, values) in
        [(MAP_TYPE, "object", &["atomic", "granular"][..]), (LIST_TYPE, "array", &["atomic", "set", "map"])]
    {
        if !schema[extension].is_null() {
            has_type(schema, kind, &field("type"), &format!("must be {kind} if {extension} is specified"), faults);
            faults.one_of(&field(extension), &schema[extension], values);
        }
    }
    list_keys(schema, place, faults);
    is_readable
}

fn has_type(schema: &Value, kind: &str, field: &str, why: &str, faults: &mut Faults) {
    match &schema["type"] {
        Value::Null => faults.required(field, why),
        other if other != kind => faults.invalid(field, other.clone(), why),
        _ => {}
    }
}

/// The keys of a list that is merged like a map must be fields that all items have.
fn list_keys(schema: &Value, place: &str, faults: &mut Faults) {
    let (keys, items) = (schema[LIST_KEYS].items(), &schema["items"]);
    if schema[LIST_TYPE] != "map" {
        let (field, why) = (format!("{place}.{LIST_TYPE}"), format!("must be map if {LIST_KEYS} is non-empty"));
        match &schema[LIST_TYPE] {
            _ if keys.is_empty() => {}
            Value::Null => faults.required(&field, &why),
            other => faults.invalid(&field, other.clone(), &why),
        }
        return;
    }
    let field = format!("{place}.{LIST_KEYS}");
    if keys.is_empty() {
        faults.required(&field, &format!("must not be empty if {LIST_TYPE} is map"));
    }
    if items.is_null() {
        faults.required(&format!("{place}.items"), &format!("must have a schema if {LIST_TYPE} is map"));
    }
    if items.is_object() && items["type"] != "object" {
        let why = format!("must be object if parent array's {LIST_TYPE} is map");
        return faults.invalid(&format!("{place}.items.type"), json!(items["type"].text()), &why);
    }
    let required = items["required"].texts();
    let required: Map = required.map(|name| (name, Value::Null)).collect();
    let names = || keys.iter().filter_map(Value::as_str).filter(|_| items.is_object());
    if names().any(|name| items["properties"][name].is_null()) {
        faults.invalid(&field, json!(keys), "entries must all be names of item properties");
    }
    for name in names() {
        let key = &items["properties"][name];
        if key.is_object() && key["default"].is_null() && !required.contains_key(name) {
            let why = format!("this property is in {LIST_KEYS}, so it must have a default or be a required property");
            faults.required(&format!("{place}.items.properties[{name}].default"), &why);
        }
    }
}

/// Checks that a schema and all its parts are structural.
fn structure(schema: &Value, level: Level, place: &str, faults: &mut Faults) {
    let field = |name: &str| format!("{place}.{name}");
    let (is_embedded, is_free) = (schema[EMBEDDED] == true, schema[INT_OR_STRING] == true || schema[PRESERVES] == true);
    if is_embedded {
        has_type(schema, "object", &field("type"), &format!("must be object if {EMBEDDED} is true"), faults);
    } else if schema["type"].is_null() && !is_free {
        let why = match level {
            Level::Root => "must not be empty at the root",
            Level::Field => "must not be empty for specified object fields",
            Level::Item => "must not be empty for specified array items",
        };
        faults.required(&field("type"), why);
    }
    if level == Level::Root && schema["type"].is_string() {
        has_type(schema, "object", &field("type"), "must be object at the root", faults);
    }
    if level == Level::Root && !schema["additionalProperties"].is_null() {
        faults.forbidden(&field("additionalProperties"), "must not be used at the root");
    }
    if schema["type"] == "array" && !schema["items"].is_object() {
        faults.required(&field("items"), "must be specified");
    }
    if is_embedded && !has_properties(schema) && schema[PRESERVES] != true {
        faults.required(&field("properties"), &format!("must not be empty if {EMBEDDED} is true without {PRESERVES}"));
    }
    if level == Level::Root && restricts_metadata(&schema["properties"]["metadata"]) {
        let why = "must not specify anything other than name and generateName, but metadata is implicitly specified";
        faults.forbidden(&field("properties[metadata]"), why);
    }
    if let Some(why) = schema["pattern"].as_str().and_then(pattern_error) {
        let why = format!("must be a valid regular expression, but isn't: error parsing regexp: {why}");
        faults.invalid(&field("pattern"), schema["pattern"].clone(), &why);
    }
    // The alternatives of a value that is an integer or a string can name these two types.
    for (inner, inner_place) in alternatives(schema, place).into_iter().filter(|_| schema[INT_OR_STRING] != true) {
        alternative(inner, &inner_place, Some((schema, place)).filter(|_| level == Level::Root), faults);
    }
    parts(schema, place).into_iter().for_each(|(inner, level, place)| structure(inner, level, &place, faults));
}

/// Whether the schema of `metadata` says more than that it is an object, and which names it can have.
fn restricts_metadata(schema: &Value) -> bool {
    schema.as_object().into_iter().flatten().any(|(keyword, value)| match keyword.as_str() {
        "type" | "default" => false,
        "properties" => {
            value.as_object().into_iter().flatten().any(|(name, _)| name != "name" && name != "generateName")
        }
        _ => true,
    })
}

/// Checks that an alternative only restricts values. If `outer` is given, it must have all fields of the alternative.
fn alternative(schema: &Value, place: &str, outer: Option<(&Value, &str)>, faults: &mut Faults) {
    for (name, what) in [
        ("type", "empty"),
        ("title", "empty"),
        ("description", "empty"),
        ("additionalProperties", "undefined"),
        ("default", "undefined"),
        ("nullable", "false"),
    ] {
        if !schema[name].is_null() && (name != "nullable" || schema[name] == true) {
            faults.forbidden(&format!("{place}.{name}"), &format!("must be {what} to be structural"));
        }
    }
    for (name, inner) in schema["properties"].as_object().into_iter().flatten() {
        let place = format!("{place}.properties[{name}]");
        let outer = outer.map(|(outer, place)| (&outer["properties"][name], format!("{place}.properties[{name}]")));
        if let Some((Value::Null, missing)) = &outer {
            faults.required(missing, &format!("because it is defined in {place}"));
        }
        let outer = outer.as_ref().filter(|(outer, _)| !outer.is_null());
        alternative(inner, &place, outer.map(|(outer, place)| (*outer, place.as_str())), faults);
    }
    alternatives(schema, place).into_iter().for_each(|(inner, place)| alternative(inner, &place, outer, faults));
}

/// Go's message for the usual mistakes in an expression. `regex_lite` also refuses some expressions that Go accepts.
fn pattern_error(pattern: &str) -> Option<String> {
    let why = Regex::new(pattern).err()?.to_string();
    if why.contains("look-around") {
        let found = ["(?!", "(?="].into_iter().find(|start| pattern.contains(start))?;
        Some(format!("invalid or unsupported Perl syntax: `{found}`"))
    } else {
        why.contains("open group without closing").then(|| format!("missing closing ): `{pattern}`"))
    }
}

/// Checks that a default is a valid value.
fn default(schema: &Value, place: &str, faults: &mut Faults) {
    let Some(default) = schema.get("default") else { return };
    let (place, mut found) = (format!("{place}.default"), Faults::default());
    // Unlike the fields of an object, those of a default are not removed.
    if !schema::prune(&mut default.clone(), schema, &place).is_empty() {
        faults.invalid(&place, default.clone(), "must not have unknown fields");
    }
    schema::check(default, None, schema, "", &mut found);
    schema::check_lists(default, schema, "", &mut found);
    faults.add(found, &place);
}

/// Checks that the rules of a schema compile.
fn rules(schema: &Value, place: &str, faults: &mut Faults) {
    for (at, rule) in schema["x-kubernetes-validations"].items().iter().enumerate() {
        let text = rule["rule"].text();
        let field = format!("{place}.x-kubernetes-validations[{at}].rule");
        if text.trim().is_empty() {
            faults.required(&field, "rule is not specified");
        } else if let Err(why) = compile(text, schema) {
            faults.invalid(&field, super::internal::shown("ValidationRule", rule), &why);
        }
    }
}

/// Checks a rule, and that the fields of `self` that it reads are in the schema.
fn compile(rule: &str, schema: &Value) -> Result<(), String> {
    crate::cel::check(rule, &["self", "oldSelf"], false)?;
    let Some(fields) = schema["properties"].as_object() else { return Ok(()) };
    let known: Vec<&str> = fields.keys().map(|name| name.as_str()).chain(["apiVersion", "kind", "metadata"]).collect();
    crate::cel::check_fields(rule, "self.", &known)
}
