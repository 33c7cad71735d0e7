//! Strategic merge patches (`staging/src/k8s.io/apimachinery/pkg/util/strategicpatch`). They work like merge patches,
//! but lists whose items have a key are merged item by item. Server-side apply merges configurations in the same way,
//! with its own keys.

use json::{Map, Value};

use super::fields_of;
use crate::schema::{List, Place, Rules};

/// Applies a strategic merge patch to the value at this place.
///
/// # Errors
/// The message, if an item of a keyed list lacks its key or a directive is unknown.
pub fn apply(value: &mut Value, patch: &Value, place: Place) -> Result<(), String> {
    let Value::Object(patch) = patch else { return Err("the patch is not an object".into()) };
    object(place, fields_of(value), patch)
}

fn object(place: Place, fields: &mut Map, patch: &Map) -> Result<(), String> {
    match patch.get("$patch").and_then(Value::as_str) {
        Some("replace") => {
            *fields = patch.iter().filter(|(name, _)| *name != "$patch").map(|(n, v)| (n.clone(), v.clone())).collect();
            return Ok(());
        }
        Some("delete") => {
            fields.clear();
            return Ok(());
        }
        Some("merge") | None => {}
        Some(other) => return Err(format!("unknown patch type found: {other}")),
    }
    if let Some(kept) = patch.get("$retainKeys").and_then(Value::as_array) {
        fields.retain(|name, _| kept.iter().any(|kept| kept == name));
    }
    for (name, change) in patch {
        if let Some(list) = name.strip_prefix("$deleteFromPrimitiveList/") {
            let gone = change.items();
            if let Some(items) = fields.get_mut(list).and_then(Value::as_array_mut) {
                items.retain(|item| !gone.contains(item));
            }
        }
    }
    let orders =
        patch.iter().filter_map(|(name, order)| Some((name.strip_prefix("$setElementOrder/")?, order.as_array()?)));
    let orders: Vec<_> = orders.map(|(list, order)| (list, order, fields.get(list).cloned())).collect();
    for (name, change) in patch.iter().filter(|(name, _)| !name.starts_with('$')) {
        field(place, fields, name, change)?;
    }
    for (list, order, before) in orders {
        if let Some(items) = fields.get_mut(list).and_then(Value::as_array_mut) {
            let before = before.as_ref().and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
            let how = place.list(list);
            arrange(items, order, how, place.rules(), |item, _| before.iter().position(|one| how.is_same(one, item)));
        }
    }
    Ok(())
}

fn field(place: Place, fields: &mut Map, name: &str, change: &Value) -> Result<(), String> {
    match change {
        Value::Null => {
            fields.remove(name);
        }
        Value::Object(patch) => {
            let inner = place.field(name);
            if inner.is_atomic {
                fields.insert(name, change.clone());
                return Ok(());
            }
            let known = fields.get(name).is_some_and(Value::is_object);
            if !known && patch.get("$patch").and_then(Value::as_str) == Some("delete") {
                return Ok(());
            }
            object(inner, fields_of(fields.get_or_insert(name, Value::Null)), patch)?;
        }
        Value::Array(items) => {
            let known = fields.get_or_insert(name, Value::Array(Vec::new()));
            match (place.list(name), known.as_array_mut()) {
                (List::Set, Some(known)) => {
                    let old = known.len();
                    for item in items {
                        if !known.contains(item) {
                            known.push(item.clone());
                        }
                    }
                    arrange(known, items, List::Set, place.rules(), |_, at| (at < old).then_some(at));
                }
                (how @ (List::By(_) | List::Map(_)), Some(known)) => merge_items(place.field(name), how, known, items)?,
                _ => *known = change.clone(),
            }
        }
        other => {
            fields.insert(name, other.clone());
        }
    }
    Ok(())
}

fn merge_items(place: Place, how: List, known: &mut Vec<Value>, items: &[Value]) -> Result<(), String> {
    if items.iter().any(|item| item["$patch"] == "replace") {
        *known = items.iter().filter(|item| item["$patch"] != "replace").cloned().collect();
        return Ok(());
    }
    let (mut old, mut order) = (known.len(), Vec::new());
    for item in items {
        if let Some(key) = how.keys().next().filter(|key| item.get(key).is_none()) {
            return Err(format!("map: {} does not contain declared merge key: {key}", super::go_map(item)));
        }
        let at = known.iter().position(|known| how.is_same(known, item));
        match (at, item["$patch"] == "delete") {
            (Some(at), true) => {
                known.remove(at);
                old -= usize::from(at < old);
            }
            (None, true) => {}
            (at, false) => {
                order.push(item.clone());
                let at = at.unwrap_or_else(|| {
                    known.push(Value::Object(Map::new()));
                    known.len() - 1
                });
                if let (Some(known), Some(item)) = (known.get_mut(at), item.as_object()) {
                    object(place, fields_of(known), item)?;
                }
            }
        }
    }
    // New items were appended, so they have no previous position.
    arrange(known, &order, how, place.rules(), |_, at| (at < old).then_some(at));
    Ok(())
}

/// Sorts the items that `order` names into that order. The other items keep their positions relative to them where
/// these are known (`normalizeElementOrder`): `before` returns the previous position of an item from the item and its
/// current position.
fn arrange(
    items: &mut Vec<Value>,
    order: &[Value],
    how: List,
    rules: Rules,
    before: impl Fn(&Value, usize) -> Option<usize>,
) {
    let named = |item: &Value| order.iter().position(|one| how.is_same(one, item));
    let placed = std::mem::take(items).into_iter().enumerate().map(|(at, item)| (before(&item, at), item));
    let (mut first, others): (Vec<_>, Vec<_>) = placed.partition(|(_, item)| named(item).is_some());
    first.sort_by_cached_key(|(_, item)| named(item));
    if rules == Rules::Apply {
        put_behind_others(&mut first);
    }
    let mut others = others.into_iter().peekable();
    for (place, item) in first {
        while let Some((_, other)) = others.next_if(|(at, _)| at.is_some() && *at < place) {
            items.push(other);
        }
        items.push(item);
    }
    items.extend(others.map(|(_, item)| item));
}

/// Gives each applied item the position before which all other items precede it: that of the next applied item that
/// exists. Once one of those has moved forward, no other item is left (`structured-merge-diff`, `visitListItems`).
fn put_behind_others(applied: &mut [(Option<usize>, Value)]) {
    let mut next = usize::MAX;
    for (position, _) in applied.iter_mut().rev() {
        next = *position.get_or_insert(next);
    }

    let mut reached = 0;
    for position in applied.iter_mut().filter_map(|(position, _)| position.as_mut()) {
        reached = if *position < reached { usize::MAX } else { *position };
        *position = reached;
    }
}
