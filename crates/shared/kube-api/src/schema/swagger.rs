//! The OpenAPI 2.0 document with the types and paths of all kinds, served at `/openapi/v2`
//! (`k8s.io/kube-openapi/pkg/builder`).

use json::{Map, Value, json};

use super::openapi;
use crate::Resource;

/// The query parameters of a list request.
const PARAMETERS: [(&str, &str, &str); 4] = [
    ("fieldSelector", "string", "Restricts the list of returned objects by their fields"),
    ("labelSelector", "string", "Restricts the list of returned objects by their labels"),
    ("limit", "integer", "How many objects to return at most"),
    ("watch", "boolean", "Watch for changes to the described resources instead of listing them"),
];

/// The document. `custom` returns the schema of a custom resource.
pub fn document(release: &str, resources: &[Resource], custom: &dyn Fn(&Resource) -> Option<Value>) -> String {
    let all: Vec<&Resource> = resources.iter().collect();
    let mut schemas = openapi::document(&all, custom)["components"]["schemas"].take();
    let mut paths = Map::new();
    for resource in resources {
        let root = if resource.group.is_empty() { "/api" } else { "/apis" };
        let among = if resource.is_namespaced() { "/namespaces/{namespace}" } else { "" };
        let path = format!("{root}/{}{among}/{}", resource.api_version(), resource.plural);
        let kind = openapi::name_of(resource);
        let about = json!({ "group": resource.group, "kind": resource.kind, "version": resource.version });
        let list = json!({ "type": "object", "properties": { "items": {
            "description": format!("List of {}", resource.plural), "type": "array", "items": openapi::refer(&kind),
        } }, "required": ["items"] });
        let operations = |of: &[(&str, &str)], to: &str| -> Map {
            let known = of.iter().filter(|(verb, _)| resource.can(verb));
            known
                .map(|(verb, method)| {
                    let mut operation = json!({
                        "description": format!("{verb} {}", resource.kind), "x-kubernetes-action": verb,
                        "x-kubernetes-group-version-kind": about,
                        "responses": { "200": { "description": "OK", "schema": openapi::refer(to) } },
                    });
                    if *verb == "list" {
                        operation["parameters"] = PARAMETERS
                        .iter()
                        .map(|(name, of, why)| json!({ "name": name, "in": "query", "type": of, "description": why }))
                        .collect();
                    }
                    ((*method).to_owned(), operation)
                })
                .collect()
        };
        let several = [("list", "get"), ("create", "post"), ("deletecollection", "delete")];
        let one = [("get", "get"), ("update", "put"), ("patch", "patch"), ("delete", "delete")];
        paths.insert(format!("{path}/{{name}}"), operations(&one, &kind).into());
        paths.insert(path, operations(&several, &format!("{kind}List")).into());
        schemas[format!("{kind}List")] = list;
    }
    let info = json!({ "title": "Kubernetes", "version": release });
    let document = json!({ "swagger": "2.0", "info": info, "paths": paths, "definitions": schemas });
    document.to_string().replace("#/components/schemas/", "#/definitions/")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::built_in;

    #[test]
    fn every_reference_leads_to_a_definition() {
        let text = document(crate::RELEASE, &built_in(), &|_| None);
        let document: Value = json::from_str(&text).expect("JSON");
        for reference in text.split("\"#/definitions/").skip(1) {
            let name = reference.split('"').next().unwrap_or_default();
            assert!(document["definitions"][name].is_object(), "{name}");
        }
        let pods = &document["paths"]["/api/v1/namespaces/{namespace}/pods"];
        assert_eq!(pods["get"]["x-kubernetes-action"], "list");
        assert!(document["paths"]["/apis/apps/v1/namespaces/{namespace}/deployments/{name}"]["patch"].is_object());
    }
}
