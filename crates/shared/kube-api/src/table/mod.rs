//! The columns that kubectl prints for objects, which the server computes (`pkg/printers/internalversion/printers.go`).

pub(crate) mod cells;
mod custom;
mod duration;

use json::{Value, json};

use crate::{Object, Resource, pods};
use cells::{age, containers, created, images, name, number, phase, selector, since};

pub use duration::human;

/// A column of a kind.
#[derive(Clone, Copy, Debug)]
pub struct Column {
    name: &'static str,
    /// Only printed with `-o wide`.
    wide: bool,
    /// Computes the cell of an object at a time in seconds of Unix time.
    cell: fn(&Object, i64) -> Value,
}

pub(crate) const fn shown(name: &'static str, cell: fn(&Object, i64) -> Value) -> Column {
    Column { name, wide: false, cell }
}

pub(crate) const fn wide(name: &'static str, cell: fn(&Object, i64) -> Value) -> Column {
    Column { name, wide: true, cell }
}

/// A cell with the text at a JSON pointer, or a default.
macro_rules! text {
    ($pointer:literal) => {
        |object, _| text_or(object, $pointer, "")
    };
    ($pointer:literal, $none:literal) => {
        |object, _| text_or(object, $pointer, $none)
    };
}

/// A cell with the number at a JSON pointer.
macro_rules! count {
    ($pointer:literal) => {
        |object, _| number(object, $pointer)
    };
}

pub(crate) use {count, text};

pub(crate) const NAME: Column = shown("Name", name);
pub(crate) const AGE: Column = shown("Age", age);
pub(crate) const CREATED: Column = shown("Created At", created);
pub(crate) const PHASE: Column = shown("Status", phase);
pub(crate) const CONTAINERS: Column = wide("Containers", containers);
pub(crate) const IMAGES: Column = wide("Images", images);
pub(crate) const SELECTOR: Column = wide("Selector", |object, _| selector(object, "/spec/selector"));

/// The columns of kinds without specific ones.
pub(crate) const PLAIN: &[Column] = &[NAME, AGE];

/// The columns of an object's `Scale`.
const SCALE: &[Column] =
    &[NAME, shown("Desired", count!("/spec/replicas")), shown("Available", count!("/status/replicas")), AGE];

/// The columns of a resource.
#[derive(Clone, Debug, Default)]
pub struct Columns {
    built_in: &'static [Column],
    /// Whether the rows have the condition that only pods have.
    is_pod: bool,
    /// The columns from a CustomResourceDefinition.
    custom: Vec<custom::CustomColumn>,
}

impl Columns {
    pub fn of(resource: &Resource) -> Self {
        Self { built_in: resource.strategy.columns, is_pod: resource.is("", "pods"), custom: Vec::new() }
    }

    /// The columns of a `Scale`.
    pub fn scale() -> Self {
        Self { built_in: SCALE, ..Self::default() }
    }

    /// The columns of a custom resource.
    pub fn custom(definition: &Object, version: &str) -> Self {
        Self { custom: custom::columns(definition, version), ..Self::default() }
    }

    /// The `columnDefinitions` of a table.
    pub fn definitions(&self) -> Value {
        let definition = |name: &str, kind: &str, wide: bool| {
            let format = if name == "Name" { "name" } else { "" };
            json!({ "name": name, "type": kind, "format": format, "description": "", "priority": i32::from(wide) })
        };
        if !self.custom.is_empty() {
            let name = definition("Name", "string", false);
            return std::iter::once(name).chain(self.custom.iter().map(custom::CustomColumn::definition)).collect();
        }
        self.built_in.iter().map(|column| definition(column.name, "string", column.wide)).collect()
    }

    /// The cells of an object's row, and the row's conditions.
    pub fn cells(&self, object: &Object, unix: i64) -> (Vec<Value>, Value) {
        if !self.custom.is_empty() {
            let name = Value::from(object.name());
            let cells = self.custom.iter().map(|column| column.cell(object, unix));
            return (std::iter::once(name).chain(cells).collect(), Value::Null);
        }
        let cells = self.built_in.iter().map(|column| (column.cell)(object, unix)).collect();
        let conditions = if self.is_pod { pods::conditions(object) } else { Value::Null };
        (cells, conditions)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::built_in;
    use calendar::rfc3339;

    fn check(plural: &str, object: Value, expected: &str) {
        let resources = built_in();
        let resource = resources.iter().find(|resource| resource.plural == plural).expect("a resource");
        let columns = Columns::of(resource);
        let (cells, _) = columns.cells(&object.into(), rfc3339::parse("2026-01-01T00:01:40Z").expect("a time"));
        let cells: Vec<String> =
            cells.iter().map(|cell| cell.as_str().map_or_else(|| cell.to_string(), str::to_owned)).collect();
        assert_eq!(columns.definitions().as_array().map(Vec::len), Some(cells.len()));
        assert_eq!(cells.join(" | "), expected, "{plural}");
    }

    fn meta() -> Value {
        json!({ "name": "x", "namespace": "default", "creationTimestamp": "2026-01-01T00:00:00Z" })
    }

    #[test]
    fn a_pod_says_what_its_containers_do() {
        let pod = |spec: Value, status: Value| json!({ "metadata": meta(), "spec": spec, "status": status });
        let two = json!({ "containers": [{ "name": "a" }, { "name": "b" }], "nodeName": "worker1" });
        let one = json!({ "containers": [{ "name": "a" }], "initContainers": [{ "name": "i" }, { "name": "j" }] });
        let running = json!({ "phase": "Running", "podIP": "10.244.1.2", "containerStatuses": [
            { "name": "a", "ready": true, "restartCount": 0, "state": { "running": {} } },
            { "name": "b", "ready": false, "restartCount": 2, "state": { "waiting": { "reason": "CrashLoopBackOff" } },
              "lastState": { "terminated": { "finishedAt": "2026-01-01T00:01:35Z" } } } ] });
        check(
            "pods",
            pod(two.clone(), running),
            "x | 1/2 | CrashLoopBackOff | 2 (5s ago) | 100s | 10.244.1.2 | worker1 | <none> | <none>",
        );
        check(
            "pods",
            pod(two, json!({ "phase": "Pending" })),
            "x | 0/2 | Pending | 0 | 100s | <none> | worker1 | <none> | <none>",
        );
        let initializing = json!({ "phase": "Pending", "initContainerStatuses": [
            { "name": "i", "restartCount": 0, "state": { "terminated": { "exitCode": 0, "reason": "Completed" } } },
            { "name": "j", "restartCount": 0, "state": { "running": {} } } ] });
        check(
            "pods",
            pod(one.clone(), initializing),
            "x | 0/1 | Init:1/2 | 0 | 100s | <none> | <none> | <none> | <none>",
        );
        let failing = json!({ "phase": "Pending", "initContainerStatuses": [
            { "name": "i", "restartCount": 1, "state": { "waiting": { "reason": "CrashLoopBackOff" } } } ] });
        check(
            "pods",
            pod(one, failing),
            "x | 0/1 | Init:CrashLoopBackOff | 1 | 100s | <none> | <none> | <none> | <none>",
        );
    }

    #[test]
    fn workloads_say_how_many_are_ready() {
        let template = json!({ "spec": { "containers": [{ "name": "c", "image": "nginx" }] } });
        let spec = json!({ "replicas": 3, "selector": { "matchLabels": { "app": "web" } }, "template": template });
        let status = json!({ "replicas": 3, "readyReplicas": 2, "updatedReplicas": 3, "availableReplicas": 2 });
        let object = json!({ "metadata": meta(), "spec": spec, "status": status });
        check("deployments", object.clone(), "x | 2/3 | 3 | 2 | 100s | c | nginx | app=web");
        check("replicasets", object.clone(), "x | 3 | 3 | 2 | 100s | c | nginx | app=web");
        check("statefulsets", object, "x | 2/3 | 100s | c | nginx");
    }

    #[test]
    fn a_service_says_where_it_is() {
        let service = json!({ "metadata": meta(), "spec": { "type": "NodePort", "clusterIP": "10.96.0.9",
            "ports": [{ "port": 80, "nodePort": 30080, "protocol": "TCP" }], "selector": { "app": "web" } } });
        check("services", service, "x | NodePort | 10.96.0.9 | <none> | 80:30080/TCP | 100s | app=web");
    }

    #[test]
    fn a_node_says_whether_it_is_ready() {
        let node = json!({ "metadata": { "name": "x", "creationTimestamp": "2026-01-01T00:00:00Z",
            "labels": { "node-role.kubernetes.io/control-plane": "" } }, "spec": { "unschedulable": true },
            "status": { "conditions": [{ "type": "Ready", "status": "Unknown" }], "nodeInfo": { "kubeletVersion": crate::RELEASE } } });
        let row = format!(
            "x | NotReady,SchedulingDisabled | control-plane | 100s | {} | <none> | <none> | <unknown> | <unknown> | <unknown>",
            crate::RELEASE
        );
        check("nodes", node, &row);
    }
}
