//! Server-side apply, which tracks the managers of fields (`sigs.k8s.io/structured-merge-diff`,
//! `staging/src/k8s.io/apimachinery/pkg/util/managedfields`).
//!
//! `fieldsV1` is a tree of fields: `f:NAME` is a field, `k:{KEYS}` an item of a keyed list, `v:VALUE` a member of a
//! set, and `.` the item itself. Managers are recorded from the first write on. Objects of the cluster's own components
//! have none until another client changes them, because nobody inspects the managers of thousands of pods.

use json::{Map, Value, json};
use std::collections::BTreeMap;

use crate::context::Context;
use crate::custom;
use kube_api::schema::{List, Place, Rules, key_of, types};
use kube_api::{Object, Patch, Reason, Request, Resource, Status, Verb, patch, strategy};

/// Metadata that no manager owns.
const NOBODYS: [&str; 9] = [
    "name",
    "namespace",
    "uid",
    "resourceVersion",
    "creationTimestamp",
    "generation",
    "managedFields",
    "deletionTimestamp",
    "selfLink",
];

/// The annotation with the last configuration of client-side apply.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// The manager name of a request.
fn manager(request: &Request) -> &str {
    if request.options.field_manager.is_empty() { &request.agent } else { &request.options.field_manager }
}

/// The types and merge rules of an object for server-side apply.
fn schema_of<'a>(context: &Context<'a>, resource: &Resource, object: &Value) -> Place<'a> {
    let schema = resource.custom.then(|| custom::schema(context.cache, resource)).flatten();
    Place::of_object(types(), Rules::Apply, object).with_schema(schema)
}

/// Applies a configuration to an object and records the managers.
///
/// # Errors
/// `Conflict` if fields of other managers would change and `force` is not set.
pub(super) fn applied(
    context: &Context,
    request: &Request,
    resource: &Resource,
    old: Option<&Object>,
) -> Result<Value, Status> {
    // The status and the rest of an object are applied separately (`GetResetFields`).
    let has_status = strategy::has_status(resource) || custom::has_subresource(context.cache, resource, "status");
    let mut config = (**super::body(request)?).clone();
    config.make_object().retain(|name, _| match (&*request.subresource, name.as_str()) {
        ("status", name) => matches!(name, "apiVersion" | "kind" | "metadata" | "status"),
        ("", "status") => !has_status,
        _ => true,
    });
    let config = &config;
    if !config["metadata"]["managedFields"].is_null() {
        return Err(Status::new(Reason::BadRequest, "metadata.managedFields must be nil"));
    }
    let force = request.verb == Verb::Patch(Patch::Apply { force: true });
    let place = schema_of(context, resource, config);
    let own = fields(place, config);
    let mut value: Value = old.map_or_else(|| config.clone(), |old| (**old).clone());
    let mut entries = old.map_or_else(Vec::new, entries);
    let name = manager(request).to_owned();
    let is_own = |entry: &Value| {
        entry["manager"] == name.as_str()
            && entry["operation"] == "Apply"
            && entry["subresource"].text() == request.subresource
    };
    if let Some(old) = old {
        let bad = |message: String| Status::new(Reason::BadRequest, message);
        // Fields that are named without a change, such as `strategy: {}`, cause no conflict.
        let mut merged = value.clone();
        patch::strategic(&mut merged, config, place).map_err(bad)?;
        let wanted = changed(place, old, &merged, "", false);
        // Fields from an earlier client-side apply cause no conflicts (`lastappliedmanager.go`).
        let remembered = old.annotation(LAST_APPLIED).filter(|_| name == "kubectl" && request.subresource.is_empty());
        let mut contested = wanted.clone();
        if let Some(last) = remembered.and_then(|text| json::from_str(text).ok()) {
            subtract(&mut contested, &fields(place, &last));
        }
        conflicts(&mut entries, &contested, &is_own, force)?;
        if remembered.is_some() {
            entries
                .iter_mut()
                .filter(|entry| !is_own(entry))
                .for_each(|entry| subtract(&mut entry["fieldsV1"], &wanted));
        }
        // Fields that this manager applied before but not now are removed, unless another manager owns them.
        let mut removed =
            entries.iter().find(|entry| is_own(entry)).map_or(json!({}), |entry| entry["fieldsV1"].clone());
        subtract(&mut removed, &own);
        entries.iter().filter(|entry| !is_own(entry)).for_each(|entry| subtract(&mut removed, &entry["fieldsV1"]));
        remove(&mut value, &removed);
        patch::strategic(&mut value, config, place).map_err(bad)?;
        if remembered.is_some() {
            value["metadata"]["annotations"][LAST_APPLIED] = format!("{}\n", sorted(config)).into();
        }
    }
    let mut new = entry(context, request, &name, "Apply", &request.subresource, own);
    if let Some(at) = entries.iter().position(is_own) {
        let before = entries.remove(at);
        // The time alone is no reason to store an object.
        if before["fieldsV1"] == new["fieldsV1"] {
            new["time"] = before["time"].clone();
        }
    }
    entries.push(new);
    set_entries(&mut value, entries);
    Ok(value)
}

/// A value with its fields sorted by name, and without the annotation that contains it.
fn sorted(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let mut fields: Vec<_> = fields.iter().filter(|(name, _)| *name != LAST_APPLIED).collect();
            fields.sort_by_key(|(name, _)| *name);
            Value::Object(fields.into_iter().map(|(name, value)| (name.clone(), sorted(value))).collect())
        }
        Value::Array(items) => items.iter().map(sorted).collect(),
        other => other.clone(),
    }
}

/// Whether the request comes from a component of the cluster.
pub(super) fn is_component(request: &Request) -> bool {
    request.user.name.starts_with("system:")
}

/// Records the manager of a new object.
pub(super) fn track_creation(
    context: &Context,
    request: &Request,
    resource: &Resource,
    with_status: bool,
    value: &mut Value,
) {
    if is_component(request) {
        return;
    }
    let mut own = changed(schema_of(context, resource, value), &Value::Null, value, "", false);
    if let Some(fields) = own.as_object_mut().filter(|_| with_status) {
        fields.remove("f:status");
    }
    let entry = entry(context, request, manager(request), "Update", "", own);
    set_entries(value, vec![entry]);
}

/// Sets the managers that own fields, in their standard order.
fn set_entries(value: &mut Value, mut entries: Vec<Value>) {
    entries.retain(|entry| !is_empty(&entry["fieldsV1"]));
    let text = |entry: &Value, field: &str| entry[field].text().to_owned();
    entries.sort_by_cached_key(|entry| ["operation", "time", "manager"].map(|field| text(entry, field)));
    value["metadata"]["managedFields"] = entries.into();
}

/// Whether a client asks to remove all managers (`isResetManagedFields`).
pub(super) fn is_reset(value: &Value) -> bool {
    value["metadata"]["managedFields"].as_array().is_some_and(|given| given.is_empty() || *given == [json!({})])
}

/// Records the manager of changed fields.
pub(super) fn track_update(
    context: &Context,
    request: &Request,
    resource: &Resource,
    subresource: &str,
    old: &Object,
    new: &mut Value,
) {
    if matches!(request.verb, Verb::Patch(Patch::Apply { .. })) {
        return;
    }
    if subresource.is_empty() && is_reset(new) {
        return set_entries(new, Vec::new());
    }
    // A client that writes the whole object can also change the managers. Omitting them has no effect.
    let given = new["metadata"]["managedFields"].as_array().filter(|_| subresource.is_empty());
    let mut entries = given.map_or_else(|| entries(old), Clone::clone);
    if entries.is_empty() && is_component(request) {
        return;
    }
    let taken = changed(schema_of(context, resource, old), old, new, "", false);
    let name = manager(request).to_owned();
    let is_own = |entry: &Value| {
        entry["manager"] == name.as_str()
            && entry["operation"] == "Update"
            && entry["subresource"].text() == subresource
    };
    for entry in &mut entries {
        if !is_own(entry) {
            subtract(&mut entry["fieldsV1"], &taken);
        }
        retain_existing(&mut entry["fieldsV1"], new);
    }
    if !is_empty(&taken) {
        let mut own = entry(context, request, &name, "Update", subresource, taken);
        if let Some(at) = entries.iter().position(is_own) {
            let mut before = entries.remove(at)["fieldsV1"].take();
            merge(&mut before, &own["fieldsV1"]);
            own["fieldsV1"] = before;
        }
        entries.push(own);
    }
    set_entries(new, entries);
}

/// Removes fields from the tree that do not exist in the object.
fn retain_existing(tree: &mut Value, value: &Value) {
    let Some(fields) = tree.as_object_mut() else { return };
    let mut items = KeyedItems::new(value.items());
    fields.retain_mut(|name, inner| {
        let found = match name.split_once(':') {
            Some(("f", field)) => value.get(field),
            Some(("k", keys)) => items.find(&json::from_str(keys).unwrap_or_default()),
            Some((_, text)) => {
                value.as_array().and_then(|items| items.iter().find(|item| item.to_string().as_str() == text))
            }
            None => return true,
        };
        let Some(found) = found else { return false };
        let is_kept = is_member(inner);
        retain_existing(inner, found);
        let Some(fields) = inner.as_object_mut() else { return false };
        set_member(fields, is_kept);
        is_kept || !fields.is_empty()
    });
}

/// The items of a list, to find them by their keys.
struct KeyedItems<'a> {
    items: &'a [Value],
    /// The names of the keys of the last search, and the first item for each of their values.
    names: Vec<json::Key>,
    by_values: BTreeMap<Vec<String>, &'a Value>,
}

impl<'a> KeyedItems<'a> {
    fn new(items: &'a [Value]) -> Self {
        Self { items, names: Vec::new(), by_values: BTreeMap::new() }
    }

    /// The first item with the fields of `keys`.
    fn find(&mut self, keys: &Value) -> Option<&'a Value> {
        let names: Vec<json::Key> = keys.as_object().into_iter().flat_map(Map::keys).cloned().collect();
        let values =
            |item: &Value| -> Vec<String> { names.iter().map(|name| key_of(item, name).to_string()).collect() };

        if self.by_values.is_empty() || self.names != names {
            self.by_values.clear();
            for item in self.items {
                self.by_values.entry(values(item)).or_insert(item);
            }
            self.names.clone_from(&names);
        }
        self.by_values.get(&values(keys)).copied()
    }
}

/// Whether an item of a list has these keys.
fn has_keys(item: &Value, keys: &Value) -> bool {
    keys.as_object()
        .into_iter()
        .flatten()
        .all(|(key, value)| item[key] == *value || (key == "protocol" && item[key].is_null() && value == "TCP"))
}

/// The managers of an object.
fn entries(object: &Object) -> Vec<Value> {
    object.list("/metadata/managedFields").to_vec()
}

fn entry(context: &Context, request: &Request, name: &str, operation: &str, subresource: &str, own: Value) -> Value {
    let mut entry = json!({
        "manager": name, "operation": operation, "apiVersion": request.api_version(),
        "time": context.clock.stamp(context.now), "fieldsType": "FieldsV1", "fieldsV1": own,
    });
    if !subresource.is_empty() {
        entry["subresource"] = subresource.into();
    }
    entry
}

/// Checks for conflicts with other managers. With `force`, takes the fields away from them.
fn conflicts(
    entries: &mut [Value],
    wanted: &Value,
    is_own: &dyn Fn(&Value) -> bool,
    force: bool,
) -> Result<(), Status> {
    let mut found: Vec<(String, String)> = Vec::new();
    for entry in entries.iter_mut().filter(|entry| !is_own(entry)) {
        let mut paths = Vec::new();
        common(&entry["fieldsV1"], wanted, "", &mut paths);
        if force {
            subtract(&mut entry["fieldsV1"], wanted);
            continue;
        }
        let text = |field: &str| entry[field].text();
        let mut manager = format!("{:?}", text("manager"));
        if !text("subresource").is_empty() {
            manager = format!("{manager} with subresource {:?}", text("subresource"));
        }
        if text("operation") == "Update" {
            manager = format!("{manager} using {}", text("apiVersion"));
        }
        found.extend(paths.into_iter().map(|path| (manager.clone(), path)));
    }
    let message = match found.as_slice() {
        [] => return Ok(()),
        [(manager, path)] => format!("Apply failed with 1 conflict: conflict with {manager}: {path}"),
        many => {
            let mut lines = Vec::new();
            let mut last = "";
            for (manager, path) in many {
                if manager != last {
                    lines.push(format!("conflicts with {manager}:"));
                    last = manager;
                }
                lines.push(format!("- {path}"));
            }
            format!("Apply failed with {} conflicts: {}", many.len(), lines.join("\n"))
        }
    };
    let cause = |(manager, path): &(String, String)| json!({ "reason": "FieldManagerConflict", "message": format!("conflict with {manager}"), "field": path });
    let causes: Vec<Value> = found.iter().map(cause).collect();
    Err(Status { reason: Reason::Conflict, message, details: json!({ "causes": causes }) })
}

fn is_empty(tree: &Value) -> bool {
    tree.as_object().is_none_or(Map::is_empty)
}

/// The name of a list item in the tree.
fn item_key(list: List, item: &Value) -> Option<String> {
    let mut keys: Vec<&str> = list.keys().collect();
    keys.sort_unstable();
    let keys = keys.into_iter().map(|key| (key.to_owned(), key_of(item, key)));
    match list {
        List::By(_) | List::Map(_) => {
            Some(format!("k:{}", Value::Object(keys.filter(|(_, value)| !value.is_null()).collect())))
        }
        List::Set => Some(format!("v:{item}")),
        List::Atomic => None,
    }
}

/// The tree of fields in a configuration.
fn fields(place: Place, value: &Value) -> Value {
    let mut tree = changed(place, &Value::Null, value, "", false);
    without_marks(&mut tree);
    tree
}

/// The manager of an applied configuration owns its fields and list items, but not the surrounding structures.
fn without_marks(tree: &mut Value) {
    for (name, inner) in tree.as_object_mut().into_iter().flatten() {
        if let Some(fields) = inner.as_object_mut().filter(|_| name.starts_with("f:")) {
            fields.remove(".");
        }
        without_marks(inner);
    }
}

/// Structures that exist in every object, so no manager owns them.
const ALWAYS: [&str; 7] = ["metadata", "spec", "status", "template", "strategy", "updateStrategy", "jobTemplate"];

/// The tree of fields that differ between `old` and `new`. `place` and `within` are the type and name of the enclosing
/// field; `is_new` is whether that field is new.
fn changed(place: Place, old: &Value, new: &Value, within: &str, is_new: bool) -> Value {
    let mut tree = Map::new();
    if is_new {
        tree.insert(".", json!({}));
    }
    for (name, value) in new.as_object().into_iter().flatten() {
        let skipped = match within {
            "" => matches!(name.as_str(), "kind" | "apiVersion"),
            "metadata" => NOBODYS.contains(&name.as_str()),
            _ => false,
        };
        let before = &old[name];
        if skipped || value.is_null() || (value == before && !before.is_null()) {
            continue;
        }
        let made = before.is_null() && (is_new || !ALWAYS.contains(&name.as_str()));
        let (inside, list) = (place.field(name), place.list(name));
        // A structure or list is only changed if one of its parts is.
        let has_parts = match value {
            Value::Object(fields) => !fields.is_empty() && !inside.is_atomic,
            Value::Array(items) => !items.is_empty() && list != List::Atomic,
            _ => false,
        };
        let inner = match value {
            Value::Object(_) if has_parts => changed(inside, before, value, name, made),
            Value::Array(items) if has_parts => {
                let made = before.is_null() && (is_new || !place.is_required(name));
                items_changed(inside, list, before, items, name, made)
            }
            _ => json!({}),
        };
        let nothing = has_parts && is_empty(&inner);
        if !nothing {
            tree.insert(format!("f:{name}"), inner);
        }
    }
    Value::Object(tree)
}

/// The tree of items that differ. `is_new` is whether the list itself is new.
fn items_changed(place: Place, list: List, before: &Value, items: &[Value], name: &str, is_new: bool) -> Value {
    let mut tree = Map::new();
    if is_new {
        tree.insert(".", json!({}));
    }
    let mut known = BTreeMap::new();
    for item in before.items() {
        known.entry(item_key(list, item)).or_insert(item);
    }
    for item in items {
        let Some(key) = item_key(list, item) else { return json!({}) };
        let same = known.get(&Some(key.clone())).copied();
        let inner = match item {
            Value::Object(_) => changed(place, same.unwrap_or(&Value::Null), item, name, same.is_none()),
            _ => json!({}),
        };
        if same.is_some() && is_empty(&inner) {
            continue;
        }
        tree.insert(key, inner);
    }
    Value::Object(tree)
}

/// Whether a tree contains the field itself, not only fields inside it.
fn is_member(tree: &Value) -> bool {
    is_empty(tree) || tree.get(".").is_some()
}

/// Sets whether a tree contains the field itself.
fn set_member(fields: &mut Map, is_member: bool) {
    fields.remove(".");
    if is_member && !fields.is_empty() {
        fields.insert_at(0, ".", json!({}));
    }
}

/// Removes the fields of another tree.
fn subtract(tree: &mut Value, other: &Value) {
    let (Some(fields), Some(other)) = (tree.as_object_mut(), other.as_object()) else { return };
    fields.retain_mut(|name, inner| {
        let Some(removed) = other.get(name).filter(|_| name != ".") else { return true };
        let is_kept = is_member(inner) && !is_member(removed);
        subtract(inner, removed);
        let Some(fields) = inner.as_object_mut() else { return false };
        set_member(fields, is_kept);
        is_kept || !fields.is_empty()
    });
}

fn merge(tree: &mut Value, other: &Value) {
    let (Some(fields), Some(other)) = (tree.as_object_mut(), other.as_object()) else { return };
    for (name, more) in other.iter().filter(|(name, _)| *name != ".") {
        let Some(inner) = fields.get_mut(name) else {
            fields.insert(name.clone(), more.clone());
            continue;
        };
        let is_member = is_member(inner) || is_member(more);
        merge(inner, more);
        if let Some(fields) = inner.as_object_mut() {
            set_member(fields, is_member);
        }
    }
}

/// The paths of fields in both trees: `.spec.replicas`.
fn common(tree: &Value, other: &Value, place: &str, paths: &mut Vec<String>) {
    let (Some(fields), Some(other)) = (tree.as_object(), other.as_object()) else { return };
    for (name, inner) in fields {
        let Some(wanted) = other.get(name) else { continue };
        let at = match name.split_once(':') {
            Some(("f", field)) => format!("{place}.{field}"),
            Some(("k", keys)) => format!(
                "{place}[{}]",
                keys.trim_matches(['{', '}']).replace("\":", "\"=").replace('"', "").replace('=', "=\"") + "\""
            ),
            Some((_, value)) => format!("{place}[={value}]"),
            None => continue,
        };
        match is_empty(inner) && is_member(wanted) || is_empty(wanted) && is_member(inner) {
            true => paths.push(at),
            false => common(inner, wanted, &at, paths),
        }
    }
}

/// Removes the fields of a tree from a value.
fn remove(value: &mut Value, tree: &Value) {
    for (name, inner) in tree.as_object().into_iter().flatten() {
        match (name.split_once(':'), &mut *value) {
            (Some(("f", field)), Value::Object(fields)) => {
                let leaf = is_empty(inner);
                if leaf {
                    fields.remove(field);
                } else if let Some(value) = fields.get_mut(field) {
                    remove(value, inner);
                }
            }
            (Some(("k", keys)), Value::Array(items)) => {
                let keys: Value = json::from_str(keys).unwrap_or_default();
                let is_it = |item: &Value| has_keys(item, &keys);
                if inner.get(".").is_some() {
                    items.retain(|item| !is_it(item));
                } else if let Some(item) = items.iter_mut().find(|item| is_it(item)) {
                    remove(item, inner);
                }
            }
            (Some(("v", text)), Value::Array(items)) => items.retain(|item| item.to_string().as_str() != text),
            _ => {}
        }
    }
}
