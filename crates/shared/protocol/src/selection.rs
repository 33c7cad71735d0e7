//! Objects by their names, whether or not they exist yet.

use crate::Subject;
use serde::{Deserialize, Serialize};

/// For each kind of owner and of what it owns, the number of words that a controller appends to the owner's name.
const GENERATED_NAMES: [(&str, &str, usize); 11] = [
    ("Deployment", "ReplicaSet", 1),
    ("Deployment", "Pod", 2),
    ("ReplicaSet", "Pod", 1),
    ("ReplicationController", "Pod", 1),
    ("StatefulSet", "Pod", 1),
    ("DaemonSet", "Pod", 1),
    ("CronJob", "Job", 1),
    ("CronJob", "Pod", 2),
    ("Job", "Pod", 1),
    ("Service", "EndpointSlice", 1),
    ("Service", "Endpoints", 0),
];

/// Objects of one kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Objects {
    /// As in the API: `Deployment`.
    pub kind: String,
    /// `None` for any, but for those of the system only with a name. Objects outside namespaces fit each.
    pub namespace: Option<String>,
    /// `None` for all. A `*` at its end stands for any rest.
    pub name: Option<String>,
}

impl Objects {
    /// Whether an object is one of these, or has a name that a controller gives to what one of these owns.
    pub fn contains(&self, object: &Subject) -> bool {
        let is_elsewhere = match &self.namespace {
            Some(namespace) => *namespace != object.namespace,
            None => self.name.is_none() && is_system(&object.namespace),
        };
        if is_elsewhere && !object.namespace.is_empty() {
            return false;
        }
        if self.kind == object.kind {
            return self.has_name(&object.name);
        }

        let generated = GENERATED_NAMES.iter().find(|(owner, owned, _)| *owner == self.kind && *owned == object.kind);
        let owner = generated.and_then(|&(.., words)| object.name.rsplitn(words + 1, '-').nth(words));
        owner.is_some_and(|owner| self.has_name(owner))
    }

    fn has_name(&self, name: &str) -> bool {
        let fits = |wanted: &str| wanted.strip_suffix('*').map_or(wanted == name, |start| name.starts_with(start));
        self.name.as_deref().is_none_or(fits)
    }
}

/// Whether a namespace belongs to Kubernetes itself.
pub fn is_system(namespace: &str) -> bool {
    namespace.starts_with("kube-")
}
