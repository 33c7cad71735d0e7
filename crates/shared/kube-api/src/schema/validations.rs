//! The rules in a schema that are written in the Common Expression Language, `x-kubernetes-validations`. They can
//! compare a value with its previous state (`staging/src/k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel`).

use std::collections::BTreeMap;
use std::rc::Rc;

use json::{Map, Value};

use crate::cel::{self, Scope};
use crate::validate::Faults;

/// Checks the rules for the value at `place` and for everything in it. `old` is the previous value, if it is known.
/// Violations by values that did not change are only warnings.
pub fn check_rules(
    value: &Value,
    old: Option<&Value>,
    schema: &Value,
    place: &str,
    (faults, warnings): (&mut Faults, &mut Faults),
) {
    for rule in schema["x-kubernetes-validations"].items().iter().filter(|_| !value.is_null()) {
        if let Err(why) = check_rule(value, old, rule) {
            let field = format!("{place}{}", rule["fieldPath"].text());
            let field = if field.is_empty() { "<nil>" } else { field.trim_start_matches('.') };
            let is_kept = old == Some(value) && !compares(rule);
            let found = if is_kept { &mut *warnings } else { &mut *faults };
            found.invalid(field, schema["type"].clone(), &why);
        }
    }
    for (name, inner) in value.as_object().into_iter().flatten() {
        let known = [&schema["properties"][name], &schema["additionalProperties"]];
        if let Some(schema) = known.into_iter().find(|schema| schema.is_object()) {
            let place = if place.is_empty() { name.to_string() } else { format!("{place}.{name}") };
            check_rules(inner, old.and_then(|old| old.get(name)), schema, &place, (&mut *faults, &mut *warnings));
        }
    }
    let (before, is_same) = (Items::new(old, schema), old == Some(value));
    for (at, item) in value.items().iter().enumerate() {
        let old = if is_same { Some(item) } else { before.find(item, schema) };
        check_rules(item, old, &schema["items"], &format!("{place}[{at}]"), (&mut *faults, &mut *warnings));
    }
}

/// The previous items of a list. Only those of a keyed list can be compared with the new ones.
pub(super) struct Items<'a>(BTreeMap<String, &'a Value>);

impl<'a> Items<'a> {
    pub(super) fn new(old: Option<&'a Value>, schema: &Value) -> Self {
        let is_keyed = schema["x-kubernetes-list-type"] == "map";
        let items = old.and_then(Value::as_array).into_iter().flatten().filter(|_| is_keyed);
        Self(items.filter_map(|item| Some((item_key(schema, item)?.to_string(), item))).collect())
    }

    /// The previous state of an item.
    pub(super) fn find(&self, item: &Value, schema: &Value) -> Option<&'a Value> {
        let key = item_key(schema, item).filter(|_| !self.0.is_empty())?;
        self.0.get(&key.to_string()).copied()
    }
}

/// What identifies an item of a set or a keyed list; `None` for other lists.
pub(super) fn item_key(schema: &Value, item: &Value) -> Option<Value> {
    match schema["x-kubernetes-list-type"].as_str()? {
        "set" => {
            let mut item = item.clone();
            item.sort_all_objects();
            Some(item)
        }
        "map" => {
            let keys = schema["x-kubernetes-list-map-keys"].as_array()?.iter().filter_map(Value::as_str);
            Some(Value::Object(keys.map(|key| (key.to_owned(), item[key].clone())).collect::<Map>()))
        }
        _ => None,
    }
}

/// Whether a rule compares a value with its previous state.
fn compares(rule: &Value) -> bool {
    rule["rule"].as_str().is_some_and(|text| text.contains("oldSelf"))
}

/// # Errors
/// The message of a violated rule.
fn check_rule(value: &Value, old: Option<&Value>, rule: &Value) -> Result<(), String> {
    let text = rule["rule"].text();
    let is_optional = rule["optionalOldSelf"] == true;
    if old.is_none() && !is_optional && compares(rule) {
        return Ok(());
    }
    let old = old.map(cel::Value::of);
    let old = if is_optional { cel::Value::Optional(old.map(Rc::new)) } else { old.unwrap_or(cel::Value::Null) };
    let mut scope = Scope::default();
    scope.put("self", cel::Value::of(value));
    scope.put("oldSelf", old);
    let run = |text: &str| {
        let value = cel::parse(text).map_err(|wrong| wrong.why).and_then(|parsed| cel::run(&parsed, &scope));
        value.map(|value| value.to_json())
    };
    match run(text) {
        Ok(Value::Bool(true)) => Ok(()),
        Err(why) => Err(format!("{why} evaluating rule: {text}")),
        Ok(_) => {
            let own = rule["messageExpression"].as_str().and_then(|text| run(text).ok()?.as_str().map(str::to_owned));
            let message = own.or_else(|| rule["message"].as_str().map(str::to_owned));
            Err(message.unwrap_or_else(|| format!("failed rule: {text}")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(old: Value, new: Value, expected: &[&str]) {
        let schema = json!({ "type": "object", "x-kubernetes-validations": [
                { "rule": "self.least <= self.most", "message": "least must not be above most" },
                { "rule": "self.most < 100", "messageExpression": "'too many: ' + string(self.most)", "fieldPath": ".most" },
            ], "properties": {
            "name": { "type": "string", "x-kubernetes-validations": [{ "rule": "self == oldSelf" }] },
            "ports": { "type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"],
                "items": { "type": "object", "x-kubernetes-validations": [
                    { "rule": "self.port >= oldSelf.port", "message": "ports only grow" } ] } },
        } });
        let (mut faults, mut warnings) = (Faults::default(), Faults::default());
        let old = Some(&old).filter(|old| !old.is_null());
        check_rules(&new, old, &schema, "spec", (&mut faults, &mut warnings));
        let warnings = warnings.texts().into_iter().map(|text| format!("warning: {text}"));
        assert_eq!(faults.texts().into_iter().chain(warnings).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn rules_compare_values_with_each_other_and_with_earlier_ones() {
        let spec = |least: i64, most: i64, name: &str| json!({ "least": least, "most": most, "name": name });
        check(Value::Null, spec(1, 2, "a"), &[]);
        check(spec(1, 2, "a"), spec(1, 2, "a"), &[]);
        check(
            spec(1, 2, "a"),
            spec(1, 2, "b"),
            &["spec.name: Invalid value: \"string\": failed rule: self == oldSelf"],
        );
        check(Value::Null, spec(3, 2, "a"), &["spec: Invalid value: \"object\": least must not be above most"]);
        let kept = "warning: spec: Invalid value: \"object\": least must not be above most";
        check(spec(3, 2, "a"), spec(3, 2, "a"), &[kept]);
        check(Value::Null, spec(3, 100, "a"), &["spec.most: Invalid value: \"object\": too many: 100"]);
        let missing = "no such key: least evaluating rule: self.least <= self.most";
        check(Value::Null, json!({ "most": 1 }), &[&format!("spec: Invalid value: \"object\": {missing}")]);
    }

    #[test]
    fn items_are_compared_by_their_keys() {
        let ports = |ports: &[(&str, i64)]| {
            let ports: Vec<Value> = ports.iter().map(|(name, port)| json!({ "name": name, "port": port })).collect();
            json!({ "least": 1, "most": 2, "ports": ports })
        };
        check(ports(&[("a", 5), ("b", 6)]), ports(&[("b", 7), ("a", 5), ("c", 1)]), &[]);
        let why = "spec.ports[0]: Invalid value: \"object\": ports only grow";
        check(ports(&[("a", 5), ("b", 6)]), ports(&[("b", 5)]), &[why]);
    }
}
