//! Who may do what, according to an API server.

use crate::Subject;
use serde::{Deserialize, Serialize};

/// A request to authorize.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Permission {
    pub verb: String,
    /// With the subresource: `pods/log`.
    pub resource: String,
    /// `None` for that of the ServiceAccount, or else `default`.
    pub namespace: Option<String>,
}

/// An identity with its permissions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    pub credential: Option<Credential>,
    pub is_authenticated: bool,
    /// A `User`, a `Group` or a `ServiceAccount`; `None` if the credential has never been valid.
    pub identity: Option<Subject>,
    /// Without those that Kubernetes adds.
    pub groups: Vec<String>,
    pub bindings: Vec<Binding>,
    /// Whether each request is allowed.
    pub verdicts: Vec<(Permission, bool)>,
}

/// Where an identity comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Credential {
    /// With its subject.
    Certificate(String),
    Token,
    /// A token that is only valid while a pod exists.
    BoundToken {
        pod: String,
        exists: bool,
    },
    /// The `serviceAccountName` in the pods of this workload.
    Workload(String),
}

/// A binding with its role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Binding {
    pub binding: Subject,
    pub subjects: Vec<Subject>,
    /// Whether the identity is among them.
    pub applies: bool,
    pub role: Subject,
    /// The verbs and the resources of each rule; `None` if the role does not exist.
    pub rules: Option<Vec<(Vec<String>, Vec<String>)>>,
    /// The requests that it allows.
    pub grants: Vec<Permission>,
}
