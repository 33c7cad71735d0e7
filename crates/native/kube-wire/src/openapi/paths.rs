//! The paths and operations of a resource (`k8s.io/apiserver/pkg/endpoints/installer.go`).

use json::{Map, Value, json};

use super::schemas::Schemas;
use super::{Gvk, refer};

/// Query parameters with their types.
type Query = &'static [(&'static str, &'static str)];

const WRITE: Query = &[("dryRun", "string"), ("fieldManager", "string"), ("fieldValidation", "string")];
const FORCE: Query = &[("force", "boolean")];
const DELETE: Query = &[
    ("dryRun", "string"),
    ("gracePeriodSeconds", "integer"),
    ("orphanDependents", "boolean"),
    ("propagationPolicy", "string"),
];
const SELECT: Query = &[
    ("continue", "string"),
    ("fieldSelector", "string"),
    ("labelSelector", "string"),
    ("limit", "integer"),
    ("resourceVersion", "string"),
    ("resourceVersionMatch", "string"),
    ("timeoutSeconds", "integer"),
];
const WATCH: Query = &[("allowWatchBookmarks", "boolean"), ("sendInitialEvents", "boolean"), ("watch", "boolean")];
const LOG: Query = &[
    ("container", "string"),
    ("follow", "boolean"),
    ("limitBytes", "integer"),
    ("previous", "boolean"),
    ("sinceSeconds", "integer"),
    ("tailLines", "integer"),
    ("timestamps", "boolean"),
];
const ATTACH: Query =
    &[("container", "string"), ("stderr", "boolean"), ("stdin", "boolean"), ("stdout", "boolean"), ("tty", "boolean")];

const PATCHES: [&str; 3] =
    ["application/apply-patch+yaml", "application/json-patch+json", "application/merge-patch+json"];
/// Only for built-in kinds. Clients send a JSON merge patch if it is missing.
const STRATEGIC_PATCH: &str = "application/strategic-merge-patch+json";

/// A verb of the discovery API, and what its operation is called.
struct Verb {
    name: &'static str,
    method: &'static str,
    action: &'static str,
    /// The first word of the operation's ID.
    id: &'static str,
    query: &'static [Query],
}

const VERBS: [Verb; 7] = [
    Verb { name: "list", method: "get", action: "list", id: "list", query: &[SELECT, WATCH] },
    Verb { name: "create", method: "post", action: "post", id: "create", query: &[WRITE] },
    Verb { name: "get", method: "get", action: "get", id: "read", query: &[] },
    Verb { name: "update", method: "put", action: "put", id: "replace", query: &[WRITE] },
    Verb { name: "patch", method: "patch", action: "patch", id: "patch", query: &[WRITE, FORCE] },
    Verb { name: "delete", method: "delete", action: "delete", id: "delete", query: &[DELETE] },
    Verb {
        name: "deletecollection",
        method: "delete",
        action: "deletecollection",
        id: "delete",
        query: &[DELETE, SELECT],
    },
];

/// An entry of an APIResourceList: a resource or a subresource.
pub struct Endpoint<'a> {
    api_version: &'a str,
    plural: &'a str,
    subresource: Option<&'a str>,
    /// The kind of its bodies.
    kind: Gvk<'a>,
    is_namespaced: bool,
    verbs: Vec<&'a str>,
}

impl<'a> Endpoint<'a> {
    pub fn read(api_version: &'a str, entry: &'a Value) -> Option<Self> {
        let (name, kind) = (entry["name"].as_str()?, entry["kind"].as_str()?);
        let (plural, subresource) = name.split_once('/').map_or((name, None), |(plural, part)| (plural, Some(part)));
        let home = match subresource {
            Some("scale") => "autoscaling/v1",
            Some("eviction") => "policy/v1",
            Some("token") => "authentication.k8s.io/v1",
            _ => api_version,
        };
        let verbs = entry["verbs"].texts().collect();
        let is_namespaced = entry["namespaced"].as_bool() == Some(true);
        Some(Self { api_version, plural, subresource, kind: Gvk { api_version: home, kind }, is_namespaced, verbs })
    }

    /// Its paths, each with its operations.
    pub fn paths(&self, schemas: &mut Schemas) -> Map {
        let mut paths = Map::new();
        for verb in VERBS.iter().filter(|verb| self.verbs.contains(&verb.name)) {
            let is_named = self.subresource.is_some() || !matches!(verb.name, "list" | "create" | "deletecollection");
            let everywhere = (self.is_namespaced && verb.name == "list").then_some(false);
            for in_namespace in [self.is_namespaced].into_iter().chain(everywhere) {
                let (path, parameters) = self.path(in_namespace, is_named);
                let item = paths.get_or_insert(&path, json!({ "parameters": parameters }));
                item[verb.method] = self.operation(verb, in_namespace, schemas);
            }
        }
        paths
    }

    /// A path, and the parameters of all its operations.
    fn path(&self, in_namespace: bool, is_named: bool) -> (String, Vec<Value>) {
        let root = if self.api_version.contains('/') { "apis" } else { "api" };
        let mut parts = vec!["", root, self.api_version];
        let mut parameters = Vec::new();
        let variable =
            |name: &str| json!({ "name": name, "in": "path", "required": true, "schema": { "type": "string" } });
        if in_namespace {
            parts.push("namespaces/{namespace}");
            parameters.push(variable("namespace"));
        }
        parts.push(self.plural);
        if is_named {
            parts.push("{name}");
            parameters.push(variable("name"));
        }
        parts.extend(self.subresource);
        parameters.extend(query(&[&[("pretty", "string")]]));
        (parts.join("/"), parameters)
    }

    /// The parameters of a subresource that is a connection instead of an object.
    fn connection(&self) -> Option<&'static [Query]> {
        match self.subresource? {
            "attach" => Some(&[ATTACH]),
            "exec" => Some(&[&[("command", "string")], ATTACH]),
            "portforward" => Some(&[&[("ports", "integer")]]),
            "proxy" => Some(&[&[("path", "string")]]),
            _ => None,
        }
    }

    fn operation(&self, verb: &Verb, in_namespace: bool, schemas: &mut Schemas) -> Value {
        let mut operation = json!({ "operationId": self.id(verb, in_namespace) });
        let text = json!({ "type": "string" });
        let (action, parameters, answer) = match (self.connection(), self.subresource) {
            (Some(parameters), _) => ("connect", parameters, content(&["*/*"], &text)),
            (_, Some("log")) => (verb.action, &[LOG][..], content(&["text/plain"], &text)),
            _ => {
                if let Some(body) = self.request(verb, schemas) {
                    operation["requestBody"] = json!({ "content": body, "required": verb.method != "delete" });
                }
                (verb.action, verb.query, content(&["application/json"], &self.answer(verb, schemas)))
            }
        };
        if !parameters.is_empty() {
            operation["parameters"] = query(parameters).collect();
        }
        operation["responses"]["200"] = json!({ "description": "OK", "content": answer.clone() });
        if matches!(action, "post" | "put" | "patch") {
            operation["responses"]["201"] = json!({ "description": "Created", "content": answer });
        }
        operation["responses"]["401"] = json!({ "description": "Unauthorized" });
        operation["x-kubernetes-action"] = action.into();
        operation[Gvk::KEY] = self.kind.to_json();
        operation
    }

    /// The media types and the schema of a request's body, if it has one.
    fn request(&self, verb: &Verb, schemas: &mut Schemas) -> Option<Value> {
        let kind = match verb.method {
            "get" => return None,
            "patch" => {
                // The group decides, because the scale of a custom resource is a built-in kind.
                let is_built_in = crate::messages::has_version(self.api_version);
                let all: Vec<&str> = PATCHES.into_iter().chain(is_built_in.then_some(STRATEGIC_PATCH)).collect();
                return Some(content(&all, &refer(&schemas.of_patch())));
            }
            "delete" => meta("DeleteOptions"),
            _ => self.kind,
        };
        Some(content(&["*/*"], &schema(schemas.of_kind(kind))))
    }

    fn answer(&self, verb: &Verb, schemas: &mut Schemas) -> Value {
        let name = schemas.of_kind(if verb.method == "delete" { meta("Status") } else { self.kind });
        schema(if verb.name == "list" { name.map(|item| schemas.of_list(self.kind, &item)) } else { name })
    }

    /// A name that is unique in the document: `patchAppsV1NamespacedDeploymentsScale`.
    fn id(&self, verb: &Verb, in_namespace: bool) -> String {
        let words = [
            if self.api_version.contains('/') { "" } else { "core" },
            &self.api_version.replace(".k8s.io/", "/"),
            if verb.name == "deletecollection" { "collection" } else { "" },
            if in_namespace { "namespaced" } else { "" },
            if self.subresource.is_some() { self.plural } else { self.kind.kind },
            self.subresource.unwrap_or_default(),
            if in_namespace == self.is_namespaced { "" } else { "for-all-namespaces" },
        ];
        let mut id = verb.id.to_owned();
        for mut letters in words.iter().flat_map(|words| words.split(['.', '/', '-'])).map(str::chars) {
            id.extend(letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters));
        }
        id
    }
}

fn meta(kind: &str) -> Gvk<'_> {
    Gvk { api_version: "meta.k8s.io/v1", kind }
}

/// A reference to the schema of this name; without one, any object.
fn schema(name: Option<String>) -> Value {
    name.map_or_else(|| json!({ "type": "object" }), |name| refer(&name))
}

fn content(media_types: &[&str], schema: &Value) -> Value {
    media_types.iter().map(|name| (name.to_string(), json!({ "schema": schema.clone() }))).collect::<Map>().into()
}

fn query(groups: &[Query]) -> impl Iterator<Item = Value> {
    let all = groups.iter().copied().flatten();
    all.map(|(name, kind)| json!({ "name": *name, "in": "query", "schema": { "type": *kind } }))
}
