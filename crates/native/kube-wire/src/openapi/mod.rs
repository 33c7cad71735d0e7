//! Completes the OpenAPI v3 documents of the simulated API server (`k8s.io/kube-openapi/pkg/builder3`).
//!
//! Real clients read the paths to learn the kind of a resource, whether the server validates fields, and which patches
//! it accepts. They read the schemas to compute strategic merge patches.

mod gnostic;
mod merging;
mod paths;
mod schemas;
mod v2;

pub use gnostic::openapi_v2_to_protobuf;
pub use v2::openapi_v2;

use json::{Value, json};

use paths::Endpoint;
use schemas::Schemas;

/// Completes `document`, the answer at `/openapi/v3/api/v1` or `/openapi/v3/apis/GROUP/VERSION`, with paths, rules for
/// merging, and descriptions. `resources` is the APIResourceList of that group and version.
///
/// # Errors
/// If either is not JSON of that form.
pub fn complete_openapi(document: &[u8], resources: &[u8]) -> Result<Vec<u8>, String> {
    let mut document = json::from_slice(document).map_err(|error| format!("the OpenAPI document: {error}"))?;
    let list = json::from_slice(resources).map_err(|error| format!("the list of resources: {error}"))?;
    let (Some(api_version), Some(resources)) = (list["groupVersion"].as_str(), list["resources"].as_array()) else {
        return Err("the list of resources is not an APIResourceList".into());
    };
    let given = document["components"]["schemas"].as_object().ok_or("the OpenAPI document has no schemas")?;
    let mut schemas = Schemas::new(given, api_version);
    let mut paths = document["paths"].as_object().cloned().unwrap_or_default();
    for resource in resources {
        let endpoint = Endpoint::read(api_version, resource).ok_or("a resource has no name or no kind")?;
        for (path, item) in endpoint.paths(&mut schemas).iter() {
            paths.get_or_insert(path, item.clone());
        }
    }
    paths.sort_keys();
    document["paths"] = paths.into();
    document["components"]["schemas"] = schemas.finish();
    Ok(document.to_text().into_bytes())
}

/// A kind in a version of a group.
#[derive(Clone, Copy)]
struct Gvk<'a> {
    api_version: &'a str,
    kind: &'a str,
}

impl Gvk<'_> {
    /// The key under which schemas and operations name their kind.
    const KEY: &'static str = "x-kubernetes-group-version-kind";

    fn to_json(self) -> Value {
        let (group, version) = self.api_version.split_once('/').unwrap_or(("", self.api_version));
        json!({ "group": group, "kind": self.kind, "version": version })
    }

    /// The name of its message; `None` unless the kind is built in.
    fn message(self) -> Option<&'static str> {
        crate::messages::of_kind(self.api_version, self.kind)
    }
}

const REFERENCE: &str = "#/components/schemas/";

fn refer(name: &str) -> Value {
    json!({ "$ref": format!("{REFERENCE}{name}") })
}
