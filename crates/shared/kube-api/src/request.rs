//! A parsed request to the API server: what Kubernetes calls the request info, with the body.

use super::Object;
use json::{Value, json};
use sim::{Digest, Payload};
use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

/// Text that is usually a constant.
pub type Words = Cow<'static, str>;

/// The authenticated user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct User {
    /// `kubernetes-admin`, `system:node:worker1`, `system:serviceaccount:default:default`.
    pub name: String,
    /// The groups, without `system:authenticated`, which every authenticated user has.
    pub groups: Vec<String>,
    /// The UID and the extra fields, which only impersonation sets.
    pub uid: String,
    pub extra: Vec<(String, String)>,
    /// The user who has sent the request as this user.
    pub impersonator: Option<Box<User>>,
}

impl User {
    pub fn new(name: impl Into<String>, groups: Vec<String>) -> Self {
        Self { name: name.into(), groups, ..Self::default() }
    }

    /// The values of `extra` by key.
    pub fn extra(&self) -> Value {
        let mut all = Value::Null;
        for (key, value) in &self.extra {
            match all[key].as_array_mut() {
                Some(values) => values.push(value.as_str().into()),
                None => all[key] = json!([value]),
            }
        }
        all
    }
}

/// What a component shows to the API server, according to its kubeconfig.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Credentials {
    /// A client certificate for the request's user.
    Certificate(Box<certificate::Certificate>),
    Token(String),
    Anonymous,
}

/// The verb, as in RBAC.
#[derive(Clone, Debug, PartialEq)]
pub enum Verb {
    Get,
    List,
    Watch,
    Create,
    Update,
    Patch(Patch),
    Delete,
    DeleteCollection,
}

impl Verb {
    /// The name in the rules of RBAC.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Get => "get",
            Self::List => "list",
            Self::Watch => "watch",
            Self::Create => "create",
            Self::Update => "update",
            Self::Patch(_) => "patch",
            Self::Delete => "delete",
            Self::DeleteCollection => "deletecollection",
        }
    }
}

/// The format of a patch, which HTTP specifies as a content type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Patch {
    /// `application/json-patch+json`, RFC 6902.
    Json,
    /// `application/merge-patch+json`, RFC 7386.
    Merge,
    /// `application/strategic-merge-patch+json`: lists are merged by their keys.
    Strategic,
    /// `application/apply-patch+yaml`: server-side apply. `force` takes fields over from other managers.
    Apply { force: bool },
}

/// `dryRun=All`: do everything except for storing the result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dry {
    #[default]
    No,
    All,
}

/// The options of a deletion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Deletion {
    /// The grace period in seconds; `None` uses that of the object.
    pub grace_seconds: Option<i64>,
    /// `Background`, `Foreground` or `Orphan`; `None` uses the default of the kind.
    pub propagation: Option<Words>,
    /// The precondition on the uid.
    pub uid: Option<String>,
    /// The precondition on the resource version.
    pub resource_version: Option<String>,
}

/// The options of a request.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Options {
    /// `app=web,tier!=db`; empty selects everything.
    pub label_selector: Words,
    /// `spec.nodeName=worker1`; empty selects everything.
    pub field_selector: Words,
    /// The minimum version of a list, or the start of a watch. Empty requests the latest state, `0` any available one.
    pub resource_version: Words,
    /// A list shows the state at `resource_version`, not a later one (`resourceVersionMatch=Exact`).
    pub is_exact: bool,
    /// The watch begins with the existing objects as `ADDED` events, followed by a bookmark.
    pub send_initial_events: bool,
    /// The watch has no such events, even without a version (`sendInitialEvents=false`).
    pub omit_initial_events: bool,
    /// The watch regularly gets a bookmark with the current version.
    pub allow_bookmarks: bool,
    /// Return YAML to an HTTP client.
    pub yaml: bool,
    /// Return a Table, as requested by `kubectl get`.
    pub table: bool,
    /// Return only the metadata of objects (`PartialObjectMetadata`).
    pub only_metadata: bool,
    /// The Table or the metadata is in the version `v1beta1`.
    pub is_beta: bool,
    /// What the rows of a Table contain of their objects: `None`, `Object`, or the metadata if empty or `Metadata`.
    pub include_object: Words,
    /// The duration of a watch in seconds; with 0, the server decides.
    pub timeout_seconds: i64,
    /// The maximum number of objects; 0 is no limit.
    pub limit: i64,
    /// The end of the previous page.
    pub continue_token: Words,
    pub dry: Dry,
    /// The manager of the fields that are set; if empty, the first part of the user agent.
    pub field_manager: Words,
    /// `Ignore`, `Warn` or `Strict`; empty is `Warn`.
    pub field_validation: Words,
    pub deletion: Deletion,
    /// The id of the credential: `JTI=ID` for a token.
    pub credential: Words,
    /// The address of an HTTP client; empty for a component.
    pub source: Words,
    /// The controller in a controller manager that sends it, by its name in `--controllers`. It is only for the record
    /// of writes, and no server reads it.
    pub controller: Option<&'static str>,
    /// What the server still has to check. `None` for a ServiceAccount, and for a request that is already authenticated.
    pub credentials: Option<Arc<Credentials>>,
}

/// A request for a resource.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    pub user: Arc<User>,
    /// The client program: `kubectl-create`, `kube-controller-manager`, `kubelet`.
    pub agent: Words,
    pub verb: Verb,
    /// `apps`; empty for the core group.
    pub group: Words,
    /// `v1`
    pub version: Words,
    /// The plural: `deployments`.
    pub resource: Words,
    /// `status`, `scale`, `binding`, `eviction`, `log`; empty for the object itself.
    pub subresource: Words,
    /// Empty for all namespaces, or for a cluster-scoped resource.
    pub namespace: Words,
    /// Empty for lists, and for creation.
    pub name: Words,
    pub options: Options,
    /// The object, or the patch.
    pub body: Option<Object>,
}

impl Request {
    /// `apps/v1` or `v1`
    pub fn api_version(&self) -> String {
        if self.group.is_empty() { self.version.to_string() } else { format!("{}/{}", self.group, self.version) }
    }

    /// The path of the URL, without the query: `/apis/apps/v1/namespaces/default/deployments/web`.
    pub fn path(&self) -> String {
        let mut path = if self.group.is_empty() {
            format!("/api/{}", self.version)
        } else {
            format!("/apis/{}", self.api_version())
        };
        if !self.namespace.is_empty() {
            path = format!("{path}/namespaces/{}", self.namespace);
        }
        for part in [&self.resource, &self.name, &self.subresource] {
            if !part.is_empty() {
                path = format!("{path}/{part}");
            }
        }
        path
    }
}

impl Payload for Request {
    fn digest(&self, digest: &mut Digest) {
        digest.str(self.verb.name());
        digest.str(&self.user.name);
        for words in [
            &self.group,
            &self.resource,
            &self.subresource,
            &self.namespace,
            &self.name,
            &self.options.resource_version,
        ] {
            digest.str(words);
        }
        if let Some(body) = &self.body {
            body.digest(digest);
        }
    }
}

/// The label on the diagram: `create /api/v1/namespaces/default/pods`.
impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{} {}", self.verb.name(), self.path())
    }
}

/// The error of a client's discovery if the servers of these API versions are not available.
pub fn discovery_failure(stale: &[String]) -> Option<String> {
    let all: Vec<String> = stale.iter().map(|name| format!("{name}: stale GroupVersion discovery: {name}")).collect();
    (!all.is_empty()).then(|| format!("unable to retrieve the complete list of server APIs: {}", all.join(", ")))
}
