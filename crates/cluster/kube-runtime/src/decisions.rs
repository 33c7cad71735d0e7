//! What components need to record and report their decisions. A record is never part of the trace, and nothing in the
//! cluster reads it.

use json::Value;
use protocol::decisions::{Component, FieldChange, ObjectName};
use sim::Time;
use std::collections::VecDeque;

/// The most changes of an object that are listed, and the most characters of a value.
const CHANGES_MAX: usize = 12;
const VALUE_MAX: usize = 48;

/// Fields that change along with others and explain nothing.
const BOOKKEEPING: [&str; 8] = [
    "managedFields",
    "resourceVersion",
    "generation",
    "lastTransitionTime",
    "lastUpdateTime",
    "lastHeartbeatTime",
    "kubectl.kubernetes.io/last-applied-configuration",
    "endpoints.kubernetes.io/last-change-trigger-time",
];

/// A request for the decisions of a component.
pub struct Inquiry {
    /// Some actors hold the state of two components.
    pub component: Component,
    /// A component that keeps a record leaves out what it has decided after this time.
    pub now: Time,
    /// Whether the decisions up to that time come with what has become of them since.
    pub has_hindsight: bool,
    /// Asks a component of the control plane for its [`Exemplar`]s instead of its latest decisions.
    pub wants_example: bool,
    /// Asks a scheduler or a controller manager for the decision behind one of its requests.
    pub request: Option<SentRequest>,
}

/// A request that a component has sent to an API server.
pub struct SentRequest {
    /// Its id in the component's client.
    pub call: u64,
    /// The object that it has written.
    pub object: ObjectName,
}

impl Inquiry {
    /// Asks for the latest decisions up to a time.
    pub fn new(component: Component, now: Time) -> Self {
        Self { component, now, has_hindsight: false, wants_example: false, request: None }
    }
}

/// Asks an API server what an identity may do. It changes nothing.
pub struct AccessInquiry<'a> {
    /// A `User`, a `Group` or a `ServiceAccount`; `None` for the latest one of a command that was not an administrator's.
    pub identity: Option<&'a protocol::Subject>,
    pub requests: &'a [protocol::mechanisms::Permission],
    /// The bindings to report even if they do not apply.
    pub bindings: &'a [protocol::Subject],
}

/// How well an object suits as an example for a beginner, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Familiarity {
    System,
    NameServer,
    OtherNamespace,
    DefaultNamespace,
}

impl Familiarity {
    /// Ranks a workload, a pod or a Service; `None` for an object without a namespace.
    pub fn of(ObjectName { namespace, name }: &ObjectName) -> Option<Self> {
        Some(match namespace.as_str() {
            "" => return None,
            "default" if name == "kubernetes" => Self::System,
            "default" => Self::DefaultNamespace,
            "kube-system" if name.starts_with("coredns") || name == "kube-dns" => Self::NameServer,
            _ if is_system_namespace(namespace) => Self::System,
            _ => Self::OtherNamespace,
        })
    }
}

/// Whether the name is that of a namespace of Kubernetes itself, or one that add-ons use by convention.
pub fn is_system_namespace(namespace: &str) -> bool {
    namespace.starts_with("kube-") || namespace.ends_with("-system")
}

/// The resources that a learner creates to run something, with their kinds.
pub const WORKLOADS: [(&str, &str); 7] = [
    ("deployments", "Deployment"),
    ("statefulsets", "StatefulSet"),
    ("daemonsets", "DaemonSet"),
    ("cronjobs", "CronJob"),
    ("jobs", "Job"),
    ("replicasets", "ReplicaSet"),
    ("pods", "Pod"),
];

/// The first decision of the highest rank, which is kept however many follow.
#[derive(Clone, Debug)]
pub struct Exemplar<T, Rank = Familiarity>(Option<(Rank, Box<T>)>);

impl<T, Rank> Default for Exemplar<T, Rank> {
    fn default() -> Self {
        Self(None)
    }
}

impl<T, Rank: Copy + Ord> Exemplar<T, Rank> {
    /// Keeps a decision if it outranks the present one. Only then is it described.
    pub fn offer(&mut self, rank: Option<Rank>, describe: impl FnOnce() -> Option<T>) {
        if rank > self.rank()
            && let Some(better) = rank.zip(describe().map(Box::new))
        {
            self.0 = Some(better);
        }
    }

    pub fn rank(&self) -> Option<Rank> {
        self.0.as_ref().map(|(rank, _)| *rank)
    }

    pub fn get(&self) -> Option<&T> {
        self.0.as_ref().map(|(_, decision)| &**decision)
    }

    pub fn get_mut(&mut self) -> Option<&mut T> {
        self.0.as_mut().map(|(_, decision)| &mut **decision)
    }
}

/// Appends a record, and drops the oldest beyond `limit`.
pub fn remember<T>(records: &mut VecDeque<T>, limit: usize, record: T) {
    if records.len() >= limit {
        records.pop_front();
    }
    records.push_back(record);
}

/// Whether a key in etcd is one that even an idle cluster keeps writing, or an Event.
pub fn is_routine_key(key: &[u8]) -> bool {
    let prefixes = [
        "/registry/leases/",
        "/registry/events/",
        "/registry/masterleases/",
        "/registry/peerserverleases/",
        "compact_rev_key",
    ];
    prefixes.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
}

/// The first fields that differ between two versions of an object.
pub fn field_changes(before: &Value, after: &Value) -> Vec<FieldChange> {
    let mut changes = Vec::new();
    compare(&mut Vec::new(), before, after, &mut changes);
    changes
}

fn compare(path: &mut Vec<String>, before: &Value, after: &Value, changes: &mut Vec<FieldChange>) {
    if changes.len() >= CHANGES_MAX || before == after {
        return;
    }

    let mut descend = |name: String, before: &Value, after: &Value| {
        path.push(name);
        compare(path, before, after, changes);
        path.pop();
    };

    if let (Some(old), Some(new)) = (before.as_object(), after.as_object()) {
        let removed = old.keys().filter(|name| !new.contains_key(name.as_str()));
        for name in new.keys().chain(removed).map(|name| name.as_str()).filter(|name| !BOOKKEEPING.contains(name)) {
            descend(name.to_owned(), &before[name], &after[name]);
        }
    } else if before.is_array() && after.is_array() && before.items().len() == after.items().len() {
        for (index, (old, new)) in before.items().iter().zip(after.items()).enumerate() {
            let name = new["name"].as_str().or(new["type"].as_str());
            descend(name.map_or_else(|| index.to_string(), str::to_owned), old, new);
        }
    } else {
        changes.push(FieldChange { path: path.clone(), before: abbreviate(before), after: abbreviate(after) });
    }
}

fn abbreviate(value: &Value) -> Option<String> {
    let text = match (value.as_str(), value.as_array().map(Vec::len)) {
        _ if value.is_null() => return None,
        _ if value.is_object() => "{…}".to_owned(),
        (Some(text), _) => text.to_owned(),
        (_, Some(1)) => "1 item".to_owned(),
        (_, Some(count)) => format!("{count} items"),
        _ => value.to_string(),
    };

    Some(match text.char_indices().nth(VALUE_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    })
}
