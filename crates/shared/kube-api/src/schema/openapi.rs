//! The types as OpenAPI schemas, served at `/openapi/v3` (`k8s.io/kube-openapi/pkg/builder3`). They have no
//! descriptions, because `kubectl explain` contains its own.

use std::collections::BTreeMap;

use json::{Map, Value, json};

use super::decoder::short_name;
use super::{type_of, types};
use crate::Resource;

const QUANTITY: &str = "io.k8s.apimachinery.pkg.api.resource.Quantity";
const INT_OR_STRING: &str = "io.k8s.apimachinery.pkg.util.intstr.IntOrString";
const META: &str = "io.k8s.apimachinery.pkg.apis.meta.v1";
/// The types of the group `meta.k8s.io`, which all others use.
const META_TYPES: [&str; 8] = [
    "Condition",
    "FieldsV1",
    "LabelSelector",
    "LabelSelectorRequirement",
    "ManagedFieldsEntry",
    "ObjectMeta",
    "OwnerReference",
    "Preconditions",
];

/// The document of a group and version, with the schemas of its kinds and all types they refer to. `custom` returns the
/// schema of a custom resource.
pub fn document(resources: &[&Resource], custom: &dyn Fn(&Resource) -> Option<Value>) -> Value {
    let mut document = Document::default();
    for resource in resources {
        document.package = package(resource);
        let mut schema = match type_of(resource) {
            Some(name) => document.object(name),
            None => document.custom(custom(resource).unwrap_or_else(|| json!({ "type": "object" }))),
        };
        schema["x-kubernetes-group-version-kind"] =
            json!([{ "group": resource.group, "kind": resource.kind, "version": resource.version }]);
        document.schemas.insert(name_of(resource), schema);
    }
    let schemas: Map = document.schemas.into_iter().collect();
    json!({
        "openapi": "3.0.0", "info": { "title": "Kubernetes", "version": crate::RELEASE }, "paths": {},
        "components": { "schemas": schemas },
    })
}

/// The package of a built-in group's types: `io.k8s.api.apps.v1`.
fn package(resource: &Resource) -> String {
    let first = resource.group.split('.').next().filter(|first| !first.is_empty()).unwrap_or("core");
    format!("io.k8s.api.{first}.{}", resource.version)
}

/// The name of a kind's schema: `io.k8s.api.apps.v1.Deployment`, `com.example.v1.Ship`.
pub(super) fn name_of(resource: &Resource) -> String {
    match type_of(resource) {
        Some(name) => format!("{}.{}", package(resource), short_name(name)),
        None => {
            let group = resource.group.rsplit('.').collect::<Vec<_>>().join(".");
            format!("{group}.{}.{}", resource.version, resource.kind)
        }
    }
}

/// A document while it is built.
#[derive(Default)]
struct Document {
    /// See [`package`].
    package: String,
    schemas: BTreeMap<String, Value>,
}

impl Document {
    /// `io.k8s.api.apps.v1.Deployment`
    fn name(&self, kind: &str) -> String {
        let package = if META_TYPES.contains(&kind) { META } else { &self.package };
        format!("{package}.{}", short_name(kind))
    }

    fn object(&mut self, name: &str) -> Value {
        let (mut properties, mut required) = (Map::new(), Vec::new());
        for field in types().get(name).into_iter().flat_map(|kind| &kind.fields) {
            let mut schema = self.of(field.kind());
            if let Some(values) = field.values() {
                schema["enum"] = values.collect();
            }
            properties.insert(field.name(), schema);
            if field.is_required() {
                required.push(Value::from(field.name()));
            }
        }
        let mut schema = json!({ "type": "object" });
        if !properties.is_empty() {
            schema["properties"] = properties.into();
        }
        if !required.is_empty() {
            schema["required"] = required.into();
        }
        schema
    }

    /// The schema of a type in the notation of the table.
    fn of(&mut self, kind: &str) -> Value {
        let inner = kind.get(1..).unwrap_or_default();
        let simple = |kind: &str, format: &str| json!({ "type": kind, "format": format });
        match kind {
            "s" => json!({ "type": "string" }),
            "b" => json!({ "type": "boolean" }),
            "i" => simple("integer", "int32"),
            "l" => simple("integer", "int64"),
            "n" => simple("number", "double"),
            "t" => simple("string", "date-time"),
            "y" => simple("string", "byte"),
            "q" => self.number_or_text(QUANTITY),
            "x" => self.number_or_text(INT_OR_STRING),
            "?" => json!({ "type": "object" }),
            _ if kind.starts_with('[') => json!({ "type": "array", "items": self.of(inner) }),
            _ if kind.starts_with('{') => json!({ "type": "object", "additionalProperties": self.of(inner) }),
            _ => self.reference(kind),
        }
    }

    fn number_or_text(&mut self, name: &str) -> Value {
        let either = json!({ "oneOf": [{ "type": "string" }, { "type": "number" }] });
        self.schemas.insert(name.to_owned(), either);
        refer(name)
    }

    fn reference(&mut self, kind: &str) -> Value {
        let name = self.name(kind);
        if !self.schemas.contains_key(&name) {
            // This entry ends the recursion of types that contain themselves.
            self.schemas.insert(name.clone(), Value::Null);
            let schema = self.object(kind);
            self.schemas.insert(name.clone(), schema);
        }
        refer(&name)
    }

    /// The schema of a custom resource, completed with the fields of all objects.
    fn custom(&mut self, mut schema: Value) -> Value {
        for (field, of) in [("apiVersion", "s"), ("kind", "s"), ("metadata", "ObjectMeta")] {
            let mut common = self.of(of);
            if of == "ObjectMeta" {
                common = json!({ "allOf": [common] });
            }
            schema["properties"][field] = common;
        }
        schema
    }
}

pub(super) fn refer(name: &str) -> Value {
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::built_in;

    fn check(plural: &str, pointer: &str, expected: Value) {
        let resources = built_in();
        let resource = resources.iter().find(|known| known.plural == plural).expect("a resource");
        let document = document(&[resource], &|_| None);
        assert_eq!(document.pointer(&format!("/components/schemas/{pointer}")), Some(&expected), "{document:#}");
    }

    #[test]
    fn fields_have_the_types_that_the_real_server_tells() {
        let strategy = "io.k8s.api.apps.v1.DeploymentStrategy";
        check("deployments", "io.k8s.api.apps.v1.DeploymentSpec/required", json!(["selector", "template"]));
        check("deployments", "io.k8s.api.apps.v1.DeploymentSpec/properties/strategy", refer(strategy));
        check("deployments", &format!("{strategy}/properties/type/enum"), json!(["Recreate", "RollingUpdate"]));
        check("events", "io.k8s.api.core.v1.EventSeries/properties/count/type", json!("integer"));
    }

    #[test]
    fn whatever_is_referred_to_is_there() {
        let resources = built_in();
        let document = document(&resources.iter().collect::<Vec<_>>(), &|_| None).to_string();
        for reference in document.split("\"#/components/schemas/").skip(1) {
            let name = reference.split('"').next().unwrap_or_default();
            assert!(document.contains(&format!("\"{name}\":{{\"")), "{name}");
        }
    }
}
