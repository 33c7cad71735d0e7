//! Validates custom resources against the schema of their definition, with the messages of `go-openapi/validate`
//! (`staging/src/k8s.io/apiextensions-apiserver/pkg/apiserver/validation`).

use std::collections::BTreeSet;

use json::Value;
use regex_lite::Regex;

use super::validations::{Items, item_key};
use crate::validate::Faults;

fn kind_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// Checks the value at `place` and everything in it. What is the same in `old`, the previous value, stays valid
/// (`ratcheting.go`).
pub fn check(value: &Value, old: Option<&Value>, schema: &Value, place: &str, faults: &mut Faults) {
    if old == Some(value) {
        return;
    }
    let wanted = schema["type"].text();
    let is = kind_of(value);
    let either = schema["x-kubernetes-int-or-string"] == true;
    let wanted = if either { "integer,string" } else { wanted };
    let fits = match wanted {
        "" => true,
        "number" => matches!(is, "number" | "integer"),
        _ => wanted.split(',').any(|wanted| wanted == is),
    };
    let is_absent = schema["nullable"] == true && value.is_null();
    if !fits && !is_absent {
        let why = format!("{place} in body must be of type {wanted}: {is:?}");
        return faults.invalid_type(place, is, &why);
    }
    if let Some(allowed) = schema["enum"].as_array()
        && !allowed.contains(value)
    {
        let shown: Vec<String> = allowed.iter().map(Value::to_string).collect();
        faults.unsupported_shown(place, value.clone(), &shown);
    }
    let limit = |field: &str| schema[field].as_u64();
    let length = value.as_str().map_or(0, |text| text.chars().count() as u64);
    if let Some(most) = limit("maxLength").filter(|most| length > *most) {
        faults.too_long(place, most);
    }
    let is_no_time = |text: &&str| schema["format"] == "date-time" && calendar::rfc3339::parse(text).is_none();
    if let Some(text) = value.as_str().filter(is_no_time) {
        faults.invalid_type(place, text, &format!("{place} in body must be of type date-time: {text:?}"));
    }
    let mut wrong = |why: String| faults.invalid(place, value.clone(), &format!("{place} in body {why}"));
    if let Some(number) = value.as_f64() {
        let bound = |field: &str| schema[field].as_f64();
        let is_past = |field: &str, past: bool, same: bool| past || (same && schema[field] == true);
        if bound("minimum").is_some_and(|least| is_past("exclusiveMinimum", number < least, number == least)) {
            let or = if schema["exclusiveMinimum"] == true { "" } else { " or equal to" };
            wrong(format!("should be greater than{or} {}", schema["minimum"]));
        }
        if bound("maximum").is_some_and(|most| is_past("exclusiveMaximum", number > most, number == most)) {
            let or = if schema["exclusiveMaximum"] == true { "" } else { " or equal to" };
            wrong(format!("should be less than{or} {}", schema["maximum"]));
        }
        if bound("multipleOf").is_some_and(|of| of > 0.0 && (number / of).fract() != 0.0) {
            wrong(format!("should be a multiple of {}", schema["multipleOf"]));
        }
    }
    if let Some(text) = value.as_str() {
        if limit("minLength").is_some_and(|least| length < least) {
            wrong(format!("should be at least {} chars long", schema["minLength"]));
        }
        if let Some(pattern) = schema["pattern"].as_str()
            && Regex::new(pattern).is_ok_and(|pattern| !pattern.is_match(text))
        {
            wrong(format!("should match '{pattern}'"));
        }
    }
    if let Some(fields) = value.as_object() {
        let count = fields.len() as u64;
        if limit("minProperties").is_some_and(|least| count < least) {
            wrong(format!("should have at least {} properties", schema["minProperties"]));
        }
        if limit("maxProperties").is_some_and(|most| count > most) {
            wrong(format!("should have at most {} properties", schema["maxProperties"]));
        }
        let at = |name: &str| if place.is_empty() { name.to_owned() } else { format!("{place}.{name}") };
        let is_object = schema["x-kubernetes-embedded-resource"] == true;
        for name in ["apiVersion", "kind"].into_iter().filter(|name| is_object && fields.get(name).is_none()) {
            faults.required(&at(name), "must not be empty");
        }
        for name in schema["required"].texts() {
            if !fields.contains_key(name) {
                faults.required(&at(name), "");
            }
        }
        for (name, inner) in fields {
            let known = [&schema["properties"][name], &schema["additionalProperties"]];
            if let Some(schema) = known.into_iter().find(|schema| schema.is_object()) {
                check(inner, old.and_then(|old| old.get(name)), schema, &at(name), faults);
            }
        }
    }
    if let Some(items) = value.as_array() {
        let count = items.len() as u64;
        if limit("minItems").is_some_and(|least| count < least) {
            faults.invalid(
                place,
                count.into(),
                &format!("{place} in body should have at least {} items", schema["minItems"]),
            );
        }
        if let Some(most) = limit("maxItems").filter(|most| count > *most) {
            faults.too_many(place, count, most);
        }
        let before = Items::new(old, schema);
        for (at, item) in items.iter().enumerate() {
            check(item, before.find(item, schema), &schema["items"], &format!("{place}[{at}]"), faults);
        }
    }
    choices(value, schema, place, faults);
}

/// Checks that sets and keyed lists have no item twice (`schema/listtype`).
pub fn check_lists(value: &Value, schema: &Value, place: &str, faults: &mut Faults) {
    for (name, inner) in value.as_object().into_iter().flatten() {
        let known = [&schema["properties"][name], &schema["additionalProperties"]];
        if let Some(schema) = known.into_iter().find(|schema| schema.is_object()) {
            let place = if place.is_empty() { name.to_string() } else { format!("{place}.{name}") };
            check_lists(inner, schema, &place, faults);
        }
    }
    let mut seen = BTreeSet::new();
    for (at, item) in value.items().iter().enumerate() {
        let place = format!("{place}[{at}]");
        if schema["x-kubernetes-list-type"] == "map" && !item.is_object() && !item.is_null() {
            faults.invalid(&place, item.clone(), "must be an object for an array of list-type map");
        } else if let Some(key) = item_key(schema, item).filter(|key| !seen.insert(key.to_string())) {
            faults.duplicate(&place, key);
        }
        check_lists(item, &schema["items"], &place, faults);
    }
}

/// Checks schemas of which all, some, one or none must match. They always apply to the whole value.
fn choices(value: &Value, schema: &Value, place: &str, faults: &mut Faults) {
    let fits = |schema: &Value| {
        let mut inner = Faults::default();
        check(value, None, schema, place, &mut inner);
        inner.is_empty()
    };
    let count = |list: &str| schema[list].as_array().map(|all| (all.iter().filter(|one| fits(one)).count(), all.len()));
    let why = match (count("allOf"), count("anyOf"), count("oneOf")) {
        (Some((some, all)), ..) if some < all => "must validate all the schemas (allOf)",
        (_, Some((0, _)), _) => "must validate at least one schema (anyOf)",
        (_, _, Some((0, _))) => "must validate one and only one schema (oneOf). Found none valid",
        (_, _, Some((2.., _))) => "must validate one and only one schema (oneOf). Found 2 valid alternatives",
        _ if schema["not"].is_object() && fits(&schema["not"]) => "must not validate the schema (not)",
        _ => return,
    };
    faults.invalid("<nil>", "".into(), &format!("{place:?} {why}"));
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check_one(value: Value, schema: Value, expected: &[&str]) {
        let mut faults = Faults::default();
        check(&value, None, &schema, "spec", &mut faults);
        check_lists(&value, &schema, "spec", &mut faults);
        assert_eq!(faults.texts(), expected);
    }

    #[test]
    fn only_changed_values_have_to_fit_a_new_schema() {
        let small = json!({ "type": "integer", "maximum": 9 });
        let ports = json!({ "type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"],
            "items": { "type": "object", "properties": { "name": {}, "port": small } } });
        let schema = json!({ "type": "object", "required": ["size"], "properties": {
            "color": { "type": "string", "enum": ["red"] }, "ports": ports, "size": { "type": "integer" } } });
        let old = json!({ "color": "blue", "ports": [{ "name": "a", "port": 80 }, { "name": "b", "port": 90 }] });
        let told = |new: Value| {
            let mut faults = Faults::default();
            check(&new, Some(&old), &schema, "spec", &mut faults);
            faults.texts()
        };
        assert_eq!(told(old.clone()), [""; 0]);
        let ports = json!([{ "name": "b", "port": 90 }, { "name": "a", "port": 81 }]);
        let new = json!({ "color": "blue", "size": 1, "ports": ports });
        let why = "spec.ports[1].port: Invalid value: 81: spec.ports[1].port in body should be less than or equal to 9";
        assert_eq!(told(new), [why]);
        let new = json!({ "color": "green", "ports": old["ports"] });
        let why = "spec.color: Unsupported value: \"green\": supported values: \"red\"";
        assert_eq!(told(new), ["spec.size: Required value", why]);
    }

    #[test]
    fn values_are_held_against_their_schema() {
        let cron = r"^(\d+|\*)(/\d+)?(\s+(\d+|\*)(/\d+)?){4}$";
        check_one(json!("* * * * */5"), json!({ "type": "string", "pattern": cron }), &[]);
        check_one(
            json!("daily"),
            json!({ "type": "string", "pattern": "^[0-9]+$" }),
            &["spec: Invalid value: \"daily\": spec in body should match '^[0-9]+$'"],
        );
        check_one(
            json!([1, 2, 1]),
            json!({ "type": "array", "maxItems": 2, "x-kubernetes-list-type": "set", "items": { "type": "integer" } }),
            &["spec: Too many: 3: must have at most 2 items", "spec[2]: Duplicate value: 1"],
        );
        let one_of = json!({ "type": "object", "oneOf": [{ "required": ["a"] }, { "required": ["b"] }] });
        check_one(json!({ "a": 1 }), one_of.clone(), &[]);
        check_one(
            json!({}),
            one_of,
            &["<nil>: Invalid value: \"\": \"spec\" must validate one and only one schema (oneOf). Found none valid"],
        );
    }
}
