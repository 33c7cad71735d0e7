//! OpenAPI documents, checked for what `kubectl` and Helm look up in them.

use std::collections::BTreeSet;

use json::{Value, json};
use kube_api::Resource;
use kube_wire::complete_openapi;
use sim::Random;

use crate::pick;

const STRATEGIC: &str = "application/strategic-merge-patch+json";

/// What the server publishes about resources of one API version: the document, and the list.
fn published(resources: &[Resource]) -> [Value; 2] {
    let custom = json!({ "type": "object", "properties": { "crew": { "type": "array" } } });
    let document = kube_api::schema::document(&resources.iter().collect::<Vec<_>>(), &|_| Some(custom.clone()));
    let mut entries = Vec::new();
    for one in resources {
        let entry =
            json!({ "name": one.plural, "kind": one.kind, "namespaced": one.is_namespaced(), "verbs": one.verbs });
        for part in one.parts.split(',').filter(|part| ["scale", "status"].contains(part)) {
            let mut entry = entry.clone();
            entry["name"] = format!("{}/{part}", one.plural).into();
            entry["kind"] = if part == "scale" { "Scale" } else { &one.kind }.into();
            entry["verbs"] = json!(["get", "patch", "update"]);
            entries.push(entry);
        }
        entries.push(entry);
    }
    [document, json!({ "groupVersion": resources[0].api_version(), "resources": entries })]
}

fn complete([document, list]: &[Value; 2]) -> Result<Value, String> {
    let text = complete_openapi(document.to_text().as_bytes(), list.to_text().as_bytes())?;
    Ok(json::from_slice(&text).expect("the result is JSON"))
}

fn built_in(api_version: &str) -> Value {
    let resources: Vec<_> = kube_api::built_in().into_iter().filter(|one| one.api_version() == api_version).collect();
    complete(&published(&resources)).expect("it is valid")
}

/// A custom resource whose kind has the name of a built-in type.
fn custom() -> [Value; 2] {
    let like = kube_api::built_in().into_iter().find(|one| one.plural == "deployments").expect("a resource");
    published(&[Resource { group: "example.com".to_owned().into(), custom: true, ..like }])
}

#[test]
fn every_resource_has_a_path_and_every_reference_a_schema() {
    let resources = kube_api::built_in();
    for api_version in resources.iter().map(Resource::api_version).collect::<BTreeSet<_>>() {
        let document = built_in(&api_version);
        let text = document.to_text();
        assert!(!text.contains(":null"), "{api_version}");
        for reference in text.split("\"#/components/schemas/").skip(1) {
            let name = reference.split('"').next().unwrap_or_default();
            assert!(document["components"]["schemas"][name].is_object(), "{name}");
        }
        let ids: Vec<_> = text.split("\"operationId\":\"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
        assert_eq!(ids.iter().collect::<BTreeSet<_>>().len(), ids.len(), "{ids:?}");
        for one in resources.iter().filter(|one| one.api_version() == api_version && one.can("patch")) {
            let root = if one.group.is_empty() { "api" } else { "apis" };
            let among = if one.is_namespaced() { "/namespaces/{namespace}" } else { "" };
            let patch = &document["paths"][format!("/{root}/{api_version}{among}/{}/{{name}}", one.plural)]["patch"];
            let kind = json!({ "group": one.group, "kind": one.kind, "version": one.version });
            assert_eq!(patch["x-kubernetes-group-version-kind"], kind);
            assert!(patch["parameters"].to_text().contains(r#""name":"fieldValidation","in":"query""#));
            assert!(patch["requestBody"]["content"][STRATEGIC].is_object());
        }
    }
}

#[test]
fn schemas_say_how_patches_merge() {
    let document = built_in("apps/v1");
    let field =
        |kind: &str, name: &str| &document["components"]["schemas"][format!("io.k8s.{kind}")]["properties"][name];
    let ports = field("api.apps.v1.Container", "ports");
    assert_eq!(ports["x-kubernetes-patch-strategy"], "merge");
    assert_eq!(ports["x-kubernetes-patch-merge-key"], "containerPort");
    assert_eq!(ports["x-kubernetes-list-map-keys"], json!(["containerPort", "protocol"]));
    assert_eq!(field("api.apps.v1.PodSpec", "volumes")["x-kubernetes-patch-strategy"], "merge,retainKeys");
    let tolerations = field("api.apps.v1.PodSpec", "tolerations");
    assert_eq!(tolerations["x-kubernetes-list-type"], "atomic");
    assert!(tolerations["x-kubernetes-patch-strategy"].is_null());
    let finalizers = field("apimachinery.pkg.apis.meta.v1.ObjectMeta", "finalizers");
    assert_eq!(finalizers["x-kubernetes-patch-strategy"], "merge");
    assert!(finalizers["x-kubernetes-patch-merge-key"].is_null());
    let strategy = field("api.apps.v1.DeploymentSpec", "strategy");
    assert_eq!(strategy["x-kubernetes-patch-strategy"], "retainKeys");
    assert!(strategy["$ref"].is_null() && strategy["allOf"][0]["$ref"].is_string(), "{strategy}");
    assert!(strategy["description"].is_string());
}

#[test]
fn custom_resources_have_no_strategic_merge_patch() {
    let document = complete(&custom()).expect("it is valid");
    assert!(!document.to_text().contains(STRATEGIC));
    let one = "/apis/example.com/v1/namespaces/{namespace}/deployments/{name}";
    assert!(document["paths"][one]["patch"]["requestBody"]["content"]["application/merge-patch+json"].is_object());
    assert_eq!(
        document["paths"][format!("{one}/scale")]["put"]["x-kubernetes-group-version-kind"]["group"],
        "autoscaling"
    );
    assert_eq!(document["paths"]["/apis/example.com/v1/deployments"]["get"]["x-kubernetes-action"], "list");
    let crew = &document["components"]["schemas"]["com.example.v1.Deployment"]["properties"]["crew"];
    assert_eq!(*crew, json!({ "type": "array" }));
}

#[test]
fn each_version_of_autoscalers_has_its_own_fields() {
    let has = |version: &str, field: &str| {
        let spec = format!("io.k8s.api.autoscaling.{version}.HorizontalPodAutoscalerSpec");
        built_in(&format!("autoscaling/{version}"))["components"]["schemas"][spec]["properties"][field].is_object()
    };
    assert!(has("v1", "targetCPUUtilizationPercentage") && !has("v1", "metrics") && has("v2", "metrics"));
}

/// Replaces a random part of a value.
fn damage(value: &mut Value, random: &mut Random) {
    let mut parts: Vec<&mut Value> = match value {
        _ if random.below(6) == 0 => Vec::new(),
        Value::Object(fields) => fields.values_mut().collect(),
        _ => value.as_array_mut().into_iter().flatten().collect(),
    };
    if !parts.is_empty() {
        let at = pick(random, parts.len());
        return damage(parts[at], random);
    }
    let others = [Value::Null, json!(1), json!(""), json!("é/"), json!("Status"), json!([[]]), json!({ "$ref": 1 })];
    *value = others[pick(random, others.len())].clone();
}

#[test]
fn damaged_documents_give_json_or_an_error() {
    assert!(complete_openapi(b"", b"").is_err());
    let leases: Vec<_> = kube_api::built_in().into_iter().filter(|one| one.plural == "leases").collect();
    let (inputs, mut random) = ([custom(), published(&leases)], Random::new(sample::seed()));
    let mut accepted = 0;
    for round in 0..120 {
        let mut input = inputs[round % 2].clone();
        damage(&mut input[0]["components"], &mut random);
        damage(&mut input[pick(&mut random, 2)], &mut random);
        accepted += usize::from(complete(&input).is_ok());
    }
    assert!((10..110).contains(&accepted), "{accepted}");
}
