//! Custom resources, which a `CustomResourceDefinition` adds while the API server is running
//! (`staging/src/k8s.io/apiextensions-apiserver`).

use json::Value;

use crate::cache::Cache;
pub(super) use crate::cache::DEFINITIONS;
use kube_api::validate::Faults;
use kube_api::{Object, Reason, Request, Resource, Scope, Status, Words, kinds, schema};
use kube_runtime::client::pods::is;

const VERBS: [&str; 8] = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

/// The custom resources that are served.
pub(super) fn resources(cache: &Cache) -> Vec<Resource> {
    cache
        .range(DEFINITIONS, "")
        .map(|(_, definition)| definition)
        .filter(|definition| is_established(definition))
        .flat_map(resources_of)
        .collect()
}

fn resources_of(definition: &Object) -> Vec<Resource> {
    let names = |field: &str| definition.text(&format!("/status/acceptedNames/{field}")).to_owned();
    let words = |field: &str| -> Vec<Words> {
        let list = definition.list(&format!("/status/acceptedNames/{field}"));
        list.iter().filter_map(Value::as_str).map(|word| Words::Owned(word.to_owned())).collect()
    };
    let (group, plural) = (definition.text("/spec/group").to_owned(), names("plural"));
    let resource = |version: &Value| Resource {
        group: group.clone().into(),
        version: version["name"].text().to_owned().into(),
        plural: plural.clone().into(),
        singular: names("singular"),
        kind: names("kind").into(),
        short_names: words("shortNames"),
        scope: if definition.text("/spec/scope") == "Cluster" { Scope::Cluster } else { Scope::Namespaced },
        verbs: VERBS.iter().copied().map(Words::Borrowed).collect(),
        categories: words("categories"),
        prefix: format!("/registry/{group}/{plural}"),
        custom: true,
        parts: "",
        strategy: &kinds::CUSTOM,
    };
    definition.list("/spec/versions").iter().filter(|version| version["served"] == true).map(resource).collect()
}

/// The definition of a custom resource.
pub(super) fn definition<'a>(cache: &'a Cache, resource: &Resource) -> Option<&'a Object> {
    cache.get(&format!("{DEFINITIONS}{}.{}", resource.plural, resource.group))
}

/// A version in a definition.
pub(super) fn version<'a>(definition: &'a Object, name: &str) -> Option<&'a Value> {
    definition.list("/spec/versions").iter().find(|version| version["name"] == name)
}

/// The `status` or `scale` subresource in the definition of a custom resource; `None` if it has none.
pub(super) fn subresource<'a>(cache: &'a Cache, resource: &Resource, part: &str) -> Option<&'a Value> {
    let definition = if resource.custom { definition(cache, resource) } else { None };
    let version = version(definition?, &resource.version)?;
    Some(&version["subresources"][part]).filter(|part| part.is_object())
}

/// Whether a custom resource has the subresource `status` or `scale`.
pub(super) fn has_subresource(cache: &Cache, resource: &Resource, name: &str) -> bool {
    subresource(cache, resource, name).is_some()
}

/// The warning for a deprecated version of a custom resource (`deprecationWarning`).
pub(super) fn deprecation(cache: &Cache, group: &str, plural: &str, name: &str) -> Option<String> {
    let definition = cache.get(&format!("{DEFINITIONS}{plural}.{group}"))?;
    let version = version(definition, name).filter(|version| version["deprecated"] == true)?;
    if let Some(own) = version["deprecationWarning"].as_str() {
        return Some(own.to_owned());
    }
    let kind = definition.text("/spec/names/kind");
    let mut others = definition.list("/spec/versions").iter();
    let better = others.find(|other| other["served"] == true && other["deprecated"] != true);
    let instead = better.and_then(|other| other["name"].as_str()).map(|other| format!("; use {group}/{other} {kind}"));
    Some(format!("{group}/{name} {kind} is deprecated{}", instead.unwrap_or_default()))
}

/// The API version in which the objects of a custom resource are stored; `None` for other resources.
pub(super) fn storage_version(cache: &Cache, resource: &Resource) -> Option<String> {
    let definition = if resource.custom { definition(cache, resource) } else { None };
    let version = definition?.list("/spec/versions").iter().find(|version| version["storage"] == true)?;
    Some(format!("{}/{}", resource.group, version["name"].as_str()?))
}

/// Whether an object is stored in an earlier storage version, so that it is written even if it does not change.
pub(super) fn is_stale(cache: &Cache, resource: &Resource, key: &str) -> bool {
    storage_version(cache, resource)
        .is_some_and(|version| cache.get(key).is_some_and(|old| old["apiVersion"] != version))
}

/// Applies the schema to an object: sets defaults and removes unknown fields.
///
/// # Errors
/// `BadRequest` for unknown fields, if the client requested `Strict`.
pub(super) fn decode(
    cache: &Cache,
    request: &Request,
    resource: &Resource,
    value: &mut Value,
) -> Result<Vec<String>, Status> {
    let unknown = remove_unknown(cache, resource, value);
    if let Some(schema) = schema(cache, resource) {
        apply_defaults(value, schema);
    }
    let words: Vec<String> = unknown.iter().map(|field| format!("unknown field \"{field}\"")).collect();
    match request.options.field_validation.as_ref() {
        "Strict" if !words.is_empty() => {
            let (kind, version) = (&resource.kind, &resource.version);
            let why = format!("strict decoding error: {}", words.join(", "));
            let message = format!("{kind} in version {version:?} cannot be handled as a {kind}: {why}");
            Err(Status::new(Reason::BadRequest, message))
        }
        "Ignore" => Ok(Vec::new()),
        _ => Ok(words),
    }
}

/// The schema of a custom resource.
pub(super) fn schema<'a>(cache: &'a Cache, resource: &Resource) -> Option<&'a Value> {
    let version = version(definition(cache, resource)?, &resource.version)?;
    Some(&version["schema"]["openAPIV3Schema"]).filter(|schema| schema.is_object())
}

/// Removes the fields of a custom resource that its schema does not contain, and returns their paths.
pub(super) fn remove_unknown(cache: &Cache, resource: &Resource, value: &mut Value) -> Vec<String> {
    schema(cache, resource).map_or_else(Vec::new, |schema| schema::prune(value, schema, ""))
}

/// Sets the defaults of fields that are missing or null. Without a default, null is removed if the field does not allow
/// it.
fn apply_defaults(value: &mut Value, schema: &Value) {
    match value {
        Value::Object(fields) => {
            let more = &schema["additionalProperties"];
            for (name, field) in fields.iter_mut().filter(|(name, _)| schema["properties"][*name].is_null()) {
                if more.is_object() && name != "metadata" {
                    apply_defaults(field, more);
                }
            }
            for (name, inner) in schema["properties"].as_object().into_iter().flatten() {
                if fields.get(name).is_none_or(|field| field.is_null() && inner["nullable"] != true) {
                    match inner.get("default") {
                        Some(default) => fields.insert(name.clone(), default.clone()),
                        None => fields.remove(name),
                    };
                }
                if let Some(field) = fields.get_mut(name) {
                    apply_defaults(field, inner);
                }
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| apply_defaults(item, &schema["items"])),
        _ => {}
    }
}

/// A stored object as clients of this version see it: in that version, and with the defaults that its schema has now.
pub(super) fn converted(object: &Object, version: &str, schema: &Value) -> Object {
    object.edit(|object| {
        object["apiVersion"] = version.into();
        apply_defaults(object, schema);
    })
}

/// The fields by which custom resources can be selected.
pub(super) fn selectable<'a>(cache: &'a Cache, resource: &Resource) -> Vec<&'a str> {
    let version = definition(cache, resource).and_then(|definition| version(definition, &resource.version));
    let fields = version.and_then(|version| version["selectableFields"].as_array()).into_iter().flatten();
    fields.filter_map(|field| field["jsonPath"].as_str()?.strip_prefix('.')).collect()
}

/// Validates an object against its schema. What has not changed since `old` is accepted, possibly with a warning
/// (`pkg/registry/customresource/strategy.go`, `ValidateUpdate`).
pub(super) fn check(
    cache: &Cache,
    resource: &Resource,
    value: &Value,
    old: Option<&Value>,
    faults: &mut Faults,
    warnings: &mut Vec<String>,
) {
    let Some(schema) = schema(cache, resource) else { return };
    schema::check(value, old, schema, "", faults);
    let mut before = Faults::default();
    old.into_iter().for_each(|old| schema::check_lists(old, schema, "", &mut before));
    if before.is_empty() {
        schema::check_lists(value, schema, "", faults);
    }
    if let Some(path) = subresource(cache, resource, "scale").and_then(|scale| scale["specReplicasPath"].as_str()) {
        let replicas = value.pointer(&path.replace('.', "/")).and_then(Value::as_i64);
        if let Some(replicas) = replicas.filter(|replicas| *replicas < 0) {
            faults.invalid(path, replicas.into(), "should be a non-negative integer");
        }
    }
    if !faults.block_rules() {
        let mut tolerated = Faults::default();
        schema::check_rules(value, old, schema, "", (faults, &mut tolerated));
        warnings.extend(tolerated.texts());
    } else if schema.to_string().contains("x-kubernetes-validations") {
        let why = "some validation rules were not checked because the object was invalid; correct the existing errors to \
                   complete validation";
        faults.invalid("<nil>", Value::Null, why);
    }
}

/// Whether the resource of a definition is served.
pub(super) fn is_established(definition: &Object) -> bool {
    is(definition, "Established")
}
