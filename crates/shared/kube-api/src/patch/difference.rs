//! Computes patches from three states of an object: the last applied, the desired and the current one
//! (`strategicpatch.CreateThreeWayMergePatch`, `jsonmergepatch.CreateThreeWayJSONMergePatch`).

use json::{Map, Value, json};

use crate::schema::{List, Place};

/// The patch that turns `current` into what `modified` asks for, and removes what `original` had but `modified` lacks.
/// With a place it is a strategic merge patch, otherwise a JSON merge patch (RFC 7386).
pub fn three_way(original: &Value, modified: &Value, current: &Value, place: Option<Place>) -> Value {
    let mut patch = Map::new();
    let field_of = |value: &Value, name: &str| value.get(name).cloned();
    for (name, wanted) in modified.as_object().into_iter().flatten() {
        let now = current.get(name);
        // A null in a manifest removes the field.
        if wanted.is_null() {
            if now.is_some() {
                patch.insert(name.clone(), Value::Null);
            }
            continue;
        }
        let before = field_of(original, name).unwrap_or_default();
        match (now, wanted) {
            (Some(now @ Value::Object(_)), Value::Object(_)) => {
                let mut inner = three_way(&before, wanted, now, place.map(|place| place.field(name)));
                if !is_empty(&inner) {
                    retain(place, name, wanted, &mut inner);
                    patch.insert(name.clone(), inner);
                }
            }
            (Some(Value::Array(now)), Value::Array(wanted)) => {
                let before = before.items();
                if let Some(value) = list_patch(name, before, wanted, now, place, &mut patch) {
                    patch.insert(name.clone(), value);
                }
            }
            (Some(now), wanted) if is_same(now, wanted) => {}
            (_, wanted) => {
                patch.insert(name.clone(), wanted.clone());
            }
        }
    }
    for (name, _) in original.as_object().into_iter().flatten() {
        if modified.get(name).is_none() && current.get(name).is_some() {
            patch.insert(name.clone(), Value::Null);
        }
    }
    Value::Object(patch)
}

fn is_empty(patch: &Value) -> bool {
    patch.as_object().is_none_or(Map::is_empty)
}

/// For a value that is one of several kinds, the patch also removes the fields that `wanted` does not name
/// (`patchStrategy: retainKeys`).
fn retain(place: Option<Place>, field: &str, wanted: &Value, patch: &mut Value) {
    if place.is_some_and(|place| place.retains_keys(field)) {
        let named = wanted.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
        let mut keys: Vec<&str> = named.map(|(key, _)| key.as_str()).collect();
        keys.sort_unstable();
        patch["$retainKeys"] = keys.into();
    }
}

fn list_patch(
    field: &str,
    before: &[Value],
    wanted: &[Value],
    now: &[Value],
    place: Option<Place>,
    patch: &mut Map,
) -> Option<Value> {
    let how = place.map_or(List::Atomic, |place| place.list(field));
    let has_keys = |item: &Value| how.keys().all(|key| item.get(key).is_some());
    if how == List::Atomic || !wanted.iter().chain(now).all(has_keys) {
        return (wanted != now).then(|| Value::Array(wanted.to_vec()));
    }
    if wanted == now && (before.is_empty() || before == wanted) {
        return None;
    }
    let find = |list: &[Value], item: &Value| list.iter().find(|known| how.is_same(known, item)).cloned();
    let name = |item: &Value| -> Value {
        match how {
            List::By(_) => Value::Object(how.keys().map(|key| (key.to_owned(), item[key].clone())).collect()),
            _ => item.clone(),
        }
    };
    let mut items = Vec::new();
    for (at, item) in wanted.iter().enumerate() {
        // Items can share their key, as the ports of DNS for UDP and TCP do. They are paired in their order.
        let rank = wanted[..at].iter().filter(|earlier| how.is_same(earlier, item)).count();
        let partner = |list: &[Value]| list.iter().filter(|known| how.is_same(known, item)).nth(rank).cloned();
        match partner(now) {
            None => items.push(item.clone()),
            Some(known) if how != List::Set => {
                let inside = place.map(|place| place.field(field));
                let mut inner = three_way(&partner(before).unwrap_or_default(), item, &known, inside);
                if !is_empty(&inner) {
                    retain(place, field, item, &mut inner);
                    for key in how.keys() {
                        inner[key] = item[key].clone();
                    }
                    items.push(inner);
                }
            }
            Some(_) => {}
        }
    }
    let gone = before.iter().filter(|item| find(wanted, item).is_none() && find(now, item).is_some());
    let gone: Vec<Value> = gone.cloned().collect();
    let order = |list: &[Value]| list.iter().map(name).collect::<Vec<Value>>();
    if !items.is_empty() || !gone.is_empty() || !before.is_empty() && order(before) != order(wanted) {
        patch.insert(format!("$setElementOrder/{field}"), order(wanted).into());
    }
    if how == List::Set {
        if !gone.is_empty() {
            patch.insert(format!("$deleteFromPrimitiveList/{field}"), gone.into());
        }
    } else {
        items.extend(gone.iter().map(|item| {
            let mut deletion = json!({ "$patch": "delete" });
            how.keys().for_each(|key| deletion[key] = item[key].clone());
            deletion
        }));
    }
    (!items.is_empty()).then_some(Value::Array(items))
}

/// Compares numbers by value, not by notation.
fn is_same(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Number(a), Value::Number(b)) => a.as_f64() == b.as_f64(),
        (a, b) => a == b,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::patch::strategic;
    use crate::schema::{Rules, merged};

    fn place(kind: &str) -> Place<'static> {
        Place::of_object(merged(), Rules::Patch, &json!({ "apiVersion": "apps/v1", "kind": kind }))
    }

    #[track_caller]
    fn check(place: Place, original: Value, modified: Value, current: Value, expected: Value) {
        assert_eq!(three_way(&original, &modified, &current, Some(place)), expected);
    }

    #[test]
    fn a_patch_has_what_changed_and_what_is_gone() {
        check(
            place("Deployment"),
            json!({"a": 1, "b": 2, "m": {"x": 1}}),
            json!({"a": 1, "m": {"y": 2}}),
            json!({"a": 3, "b": 2, "c": 4, "m": {"x": 1, "z": 5}}),
            json!({"a": 1, "m": {"y": 2, "x": null}, "b": null}),
        );
        check(place("Deployment"), json!({"a": 1}), json!({"a": 1}), json!({"a": 1, "b": 2}), json!({}));
    }

    #[test]
    fn lists_are_merged_by_their_keys() {
        let list = |items: Value| json!({"containers": items});
        let pod = place("Deployment").field("spec").field("template").field("spec");
        check(
            pod,
            list(json!([{"name": "a", "image": "x"}, {"name": "b"}])),
            list(json!([{"name": "a", "image": "y"}])),
            list(json!([{"name": "a", "image": "x", "extra": 1}, {"name": "b"}, {"name": "c"}])),
            json!({
                "$setElementOrder/containers": [{"name": "a"}],
                "containers": [{"name": "a", "image": "y"}, {"$patch": "delete", "name": "b"}],
            }),
        );
    }

    #[test]
    fn only_what_is_named_is_left_of_a_choice() {
        let spec = place("Deployment").field("spec");
        let mut live = json!({"strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 1}}});
        let wanted = json!({"strategy": {"type": "Recreate"}});
        let patch = json!({"strategy": {"type": "Recreate", "$retainKeys": ["type"]}});
        check(spec, json!({}), wanted.clone(), live.clone(), patch.clone());
        strategic(&mut live, &patch, spec).expect("a patch that fits");
        assert_eq!(live, wanted);
    }
}
