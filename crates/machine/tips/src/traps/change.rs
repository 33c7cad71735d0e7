//! What a run of kubectl has written, and how to read the objects.

use crate::case::Case;
use json::Value;
use kube_client::facts::{Manifest, Write, Writes};
use shell::record::Run;

/// A request that has changed an object.
pub struct Change {
    /// Such as `deployments`.
    pub resource: String,
    /// Empty for an object of the whole cluster.
    pub namespace: String,
    pub name: String,
    pub is_new: bool,
    /// Null if the object is new, or if kubectl has not read it first.
    pub before: Value,
    /// The response: the object, its `Scale`, or a `Status` for some deletions.
    pub after: Value,
    /// The number of commands since, not counting those that only wait.
    pub distance: usize,
    /// Whether its own tip is still in sight.
    pub is_on_previous_line: bool,
    /// Whether its manifest may have the fault of an exercise: it came with that, or is an export from its cluster.
    pub repeats_exercise: bool,
    method: String,
}

impl Change {
    fn new(write: &Write) -> Option<Self> {
        let mut parts = write.path.split('/').skip(if write.path.starts_with("/api/") { 3 } else { 4 });
        let (namespace, resource) = match [parts.next()?, parts.next().unwrap_or(""), parts.next().unwrap_or("")] {
            ["namespaces", namespace, resource] if !resource.is_empty() => (namespace, resource),
            [resource, ..] => ("", resource),
        };

        let after = json::from_slice(&write.response).ok()?;
        let named = if after["kind"] == "Status" { &after["details"] } else { &after["metadata"] };
        Some(Self {
            resource: resource.to_owned(),
            namespace: namespace.to_owned(),
            name: named["name"].as_str()?.to_owned(),
            is_new: write.is_new,
            before: json::from_slice(&write.before).unwrap_or(Value::Null),
            after,
            distance: 0,
            is_on_previous_line: false,
            repeats_exercise: false,
            method: write.method.clone(),
        })
    }

    pub fn is_deletion(&self) -> bool {
        self.method == "DELETE"
    }

    /// Whether it has changed the value at a JSON pointer of an existing object.
    pub fn alters(&self, pointer: &str) -> bool {
        self.before["kind"] == self.after["kind"] && self.before.at(pointer) != self.after.at(pointer)
    }

    /// Like [`Change::alters`], but also true for a new object.
    pub fn sets(&self, pointer: &str) -> bool {
        self.is_new && !self.after.at(pointer).is_null() || self.alters(pointer)
    }
}

pub fn of_run(case: &Case<'_>, run: &Run) -> Vec<Change> {
    let repeats_exercise = run.facts::<Manifest>().iter().any(|manifest| {
        manifest.path.as_ref().is_some_and(|path| case.is_part_of_exercise(&shell::path::resolve(&run.cwd, path)))
            || !case.search.is_open() && manifest.text.contains("resourceVersion")
    });

    let all = run.facts::<Writes>();
    let changes = all.iter().flat_map(|writes| writes.0.borrow().iter().filter_map(Change::new).collect::<Vec<_>>());
    changes.map(|change| Change { repeats_exercise, ..change }).collect()
}

pub fn name(object: &Value) -> &str {
    object["metadata"]["name"].text()
}

pub fn kind(object: &Value) -> &str {
    object["kind"].text()
}

/// A pod itself, or the template for the pods of a workload. Null for other objects.
pub fn template(object: &Value) -> &Value {
    match kind(object) {
        "Pod" => object,
        "CronJob" => object.at("/spec/jobTemplate/spec/template"),
        _ => object.at("/spec/template"),
    }
}

/// The containers of a pod or of a workload's template, without the init containers.
pub fn containers(object: &Value) -> &[Value] {
    template(object).at("/spec/containers").items()
}

/// The reference to the object that manages this one.
pub fn controller(object: &Value) -> Option<&Value> {
    object["metadata"]["ownerReferences"].items().iter().find(|owner| owner["controller"] == true)
}

/// The keys and values of a map; none for anything else.
pub fn entries(map: &Value) -> impl Iterator<Item = (&str, &Value)> {
    map.as_object().into_iter().flat_map(|map| map.iter()).map(|(key, value)| (key.as_str(), value))
}

/// Whether a selector with `matchLabels` or `matchExpressions` selects an object or a template.
pub fn selects(selector: &Value, object: &Value) -> bool {
    kube_api::selector::selects(selector, object["metadata"]["labels"].as_object())
}
