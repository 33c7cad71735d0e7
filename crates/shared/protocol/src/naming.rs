//! Decides whether a picture or a sentence writes the name of an object with its namespace.

use crate::Subject;
use crate::decisions::ObjectName;
use serde::{Deserialize, Serialize};

/// Whether a namespace belongs to the cluster itself.
pub fn is_system_namespace(namespace: &str) -> bool {
    // Every tutorial's cluster has these two add-ons.
    namespace.starts_with("kube-") || matches!(namespace, "metallb-system" | "local-path-storage")
}

/// How the names of objects are written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Naming {
    /// `api`
    #[default]
    Plain,
    /// `prod/api`
    WithNamespace,
}

impl Naming {
    /// The naming for objects in these namespaces. A name needs its namespace once two of them are yours.
    pub fn among<'a>(namespaces: impl IntoIterator<Item = &'a str>) -> Self {
        let mut yours = namespaces.into_iter().filter(|it| !it.is_empty() && !is_system_namespace(it));
        let first = yours.next();
        if yours.any(|other| Some(other) != first) { Self::WithNamespace } else { Self::Plain }
    }

    /// The name of an object. `namespace` is empty for a cluster-scoped one.
    pub fn name(self, namespace: &str, name: &str) -> String {
        if self == Self::Plain || namespace.is_empty() || name.is_empty() {
            return name.to_owned();
        }
        format!("{namespace}/{name}")
    }

    /// Like [`Self::name`], for the object of a decision.
    pub fn object(self, object: &ObjectName) -> String {
        self.name(&object.namespace, &object.name)
    }

    /// Like [`Self::name`], for an object with a kind.
    pub fn subject(self, subject: &Subject) -> String {
        self.name(&subject.namespace, &subject.name)
    }
}
