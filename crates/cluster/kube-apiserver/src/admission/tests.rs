//! Admission from the view of clients.

use json::{Value, json};

use crate::testing::{World, request};
use kube_api::Verb;

fn pod(name: &str, container: Value) -> Value {
    let mut one = json!({ "name": "c", "image": "nginx" });
    for (field, value) in container.as_object().into_iter().flatten() {
        one[field] = value.clone();
    }
    json!({ "metadata": { "name": name }, "spec": { "containers": [one] } })
}

/// Creates an object in the namespace `default`, which must fail. Returns the error message.
fn refused(world: &mut World, resource: &str, object: Value) -> String {
    world.call(request(Verb::Create, resource, "default", "", object)).expect_err("it is refused").message
}

/// Sends an HTTP request. Returns the warnings and the object.
fn warned(world: &mut World, line: &str, kind: &str, body: Value) -> (Vec<String>, Value) {
    let (method, target) = line.split_once(' ').expect("a method and a target");
    let answer = world.http(method, target, &[("content-type", kind)], &body.to_string());
    let warnings = answer.headers.iter().filter(|(name, _)| name == "Warning").map(|(_, text)| text.clone());
    (warnings.collect(), json::from_slice(&answer.body).unwrap_or_default())
}

const MERGE: &str = "application/merge-patch+json";
const APPLY: &str = "application/apply-patch+yaml";

#[test]
fn pod_security_labels_of_a_namespace_are_enforced() {
    let mut world = World::new();
    world.create("pods", "default", pod("old", json!({ "securityContext": { "privileged": true } })));
    let label = |value: &str| json!({ "metadata": { "labels": { "pod-security.kubernetes.io/enforce": value } } });
    let (warnings, _) = warned(&mut world, "PATCH /api/v1/namespaces/default", MERGE, label("baseline"));
    assert_eq!(
        warnings,
        [
            "299 - \"existing pods in namespace \\\"default\\\" violate the new PodSecurity enforce level \\\"baseline:latest\\\"\"",
            "299 - \"old: privileged\"",
        ]
    );
    let words = refused(&mut world, "pods", pod("new", json!({ "securityContext": { "privileged": true } })));
    let why = "privileged (container \"c\" must not set securityContext.privileged=true)";
    assert_eq!(words, format!("pods \"new\" is forbidden: violates PodSecurity \"baseline:latest\": {why}"));
    let template = json!({ "metadata": { "labels": { "a": "b" } }, "spec": pod("x", json!({ "ports": [
        { "containerPort": 80, "hostPort": 80 }] }))["spec"] });
    let web = json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": { "selector": { "matchLabels": { "a": "b" } }, "template": template } });
    let (warnings, _) =
        warned(&mut world, "POST /apis/apps/v1/namespaces/default/deployments", "application/json", web);
    assert!(warnings[0].contains("would violate PodSecurity \\\"baseline:latest\\\": hostPort"), "{warnings:?}");
    let (_, answer) = warned(&mut world, "PATCH /api/v1/namespaces/default", MERGE, label("tight"));
    assert!(answer["message"].as_str().is_some_and(|words| words.contains("must be one of privileged, baseline")));
}

#[test]
fn pod_update_can_omit_fields_set_by_admission() {
    let mut world = World::new();
    let spec = json!({ "automountServiceAccountToken": false, "serviceAccountName": "default",
        "containers": [{ "name": "c", "image": "nginx" }] });
    world.create("pods", "default", json!({ "metadata": { "name": "one" }, "spec": spec }));
    let one = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "one", "labels": { "a": "b" } }, "spec": spec });
    let (_, answer) = warned(&mut world, "PUT /api/v1/namespaces/default/pods/one", "application/json", one);
    assert_eq!(answer["metadata"]["labels"]["a"], "b", "{answer}");
    assert_eq!(
        (&answer["spec"]["priority"], &answer["spec"]["tolerations"][1]["tolerationSeconds"]),
        (&0.into(), &300.into())
    );
}

#[test]
fn limit_range_defaults_and_quotas_apply_to_pods_created_at_the_same_time() {
    let mut world = World::new();
    let limits = json!([{ "type": "Container", "default": { "cpu": "500m" }, "defaultRequest": { "cpu": "200m" } }]);
    world.create("limitranges", "default", json!({ "metadata": { "name": "l" }, "spec": { "limits": limits } }));
    let one = world.create("pods", "default", pod("one", json!({})));
    assert_eq!(one.text("/spec/containers/0/resources/requests/cpu"), "200m");
    let told = "LimitRanger plugin set: cpu request for container c; cpu limit for container c";
    assert_eq!(one.annotation("kubernetes.io/limit-ranger"), Some(told));
    let hard = json!({ "requests.cpu": "500m", "limits.memory": "1Gi" });
    world.create("resourcequotas", "default", json!({ "metadata": { "name": "q" }, "spec": { "hard": hard } }));
    let words = refused(&mut world, "pods", pod("two", json!({})));
    assert_eq!(words, "pods \"two\" is forbidden: failed quota: q: must specify limits.memory for: c");
    let fits = json!({ "resources": { "limits": { "memory": "64Mi" } } });
    let calls: Vec<u64> = ["two", "three"]
        .iter()
        .map(|name| world.send(request(Verb::Create, "pods", "default", "", pod(name, fits.clone()))))
        .collect();
    let made: Vec<_> = calls.into_iter().map(|call| world.wait(call).map_err(|status| status.message)).collect();
    assert!(made[0].is_ok(), "{made:?}");
    let why = "exceeded quota: q, requested: requests.cpu=200m, used: requests.cpu=400m, limited: requests.cpu=500m";
    assert_eq!(made[1].as_ref().err(), Some(&format!("pods \"three\" is forbidden: {why}")));
}

#[test]
fn claims_get_the_default_storage_class() {
    let mut world = World::new();
    let class = |name: &str, default: &str| {
        json!({ "metadata": { "name": name, "annotations": { "storageclass.kubernetes.io/is-default-class": default } },
            "provisioner": "example.com/disks" })
    };
    world.create("storageclasses", "", class("slow", "false"));
    world.create("storageclasses", "", class("fast", "true"));
    let mut claim = |name: &str, class: Value| {
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } },
            "storageClassName": class });
        let made =
            world.create("persistentvolumeclaims", "default", json!({ "metadata": { "name": name }, "spec": spec }));
        made.text("/spec/storageClassName").to_owned()
    };
    assert_eq!([claim("a", Value::Null), claim("b", json!("")), claim("c", json!("slow"))], ["fast", "", "slow"]);
}

#[test]
fn managed_fields_of_a_new_object_contain_its_optional_lists() {
    let mut world = World::new();
    let container = json!({ "name": "c", "image": "nginx", "ports": [{ "containerPort": 80 }] });
    let body = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "a" }, "spec": { "containers": [container] } });
    let (_, made) = warned(&mut world, "POST /api/v1/namespaces/default/pods", "application/json", body);
    let spec = &made["metadata"]["managedFields"][0]["fieldsV1"]["f:spec"];
    let container = &spec["f:containers"]["k:{\"name\":\"c\"}"];
    assert_eq!((&spec["f:containers"]["."], &container["f:ports"]["."]), (&Value::Null, &json!({})), "{made}");
    let names: Vec<_> = made["metadata"].as_object().expect("an object").keys().collect();
    assert_eq!(names[..4], ["name", "namespace", "uid", "resourceVersion"]);
}

#[test]
fn server_side_apply_conflicts_with_the_manager_that_created_the_object() {
    let mut world = World::new();
    let map =
        |data: Value| json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a" }, "data": data });
    let maps = "/api/v1/namespaces/default/configmaps";
    let post = format!("POST {maps}?fieldManager=kubectl-create");
    let (_, made) = warned(&mut world, &post, "application/json", map(json!({ "x": "1", "y": "2" })));
    let entry = &made["metadata"]["managedFields"][0];
    assert_eq!((&entry["manager"], &entry["operation"]), (&json!("kubectl-create"), &json!("Update")));
    assert_eq!(entry["fieldsV1"], json!({ "f:data": { ".": {}, "f:x": {}, "f:y": {} } }));
    let apply = |manager: &str| format!("PATCH {maps}/a?fieldManager={manager}&force=false");
    let (_, answer) = warned(&mut world, &apply("me"), APPLY, map(json!({ "x": "5" })));
    let words = "Apply failed with 1 conflict: conflict with \"kubectl-create\" using v1: .data.x";
    assert_eq!(answer["message"], words);
    // A manager that used client-side apply before continues without conflicts.
    let last = map(json!({ "x": "1" })).to_string();
    let remember =
        json!({ "metadata": { "annotations": { "kubectl.kubernetes.io/last-applied-configuration": last } } });
    warned(&mut world, &format!("PATCH {maps}/a"), MERGE, remember);
    let (_, answer) = warned(&mut world, &apply("kubectl"), APPLY, map(json!({ "x": "5" })));
    assert_eq!(answer["data"], json!({ "x": "5", "y": "2" }), "{answer}");
    let last = answer["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"].as_str();
    assert!(last.is_some_and(|last| last.contains("\"x\":\"5\"")), "{last:?}");
}

#[test]
fn custom_resource_is_scaled_at_the_paths_in_its_definition() {
    let mut world = World::new();
    let spec = json!({ "type": "object", "properties": { "crew": { "type": "integer", "default": 2 } } });
    let schema = json!({ "type": "object", "properties": { "spec": spec, "status": {
        "type": "object", "x-kubernetes-preserve-unknown-fields": true } } });
    let parts =
        json!({ "status": {}, "scale": { "specReplicasPath": ".spec.crew", "statusReplicasPath": ".status.crew" } });
    world.create(
        "customresourcedefinitions",
        "",
        json!({ "metadata": { "name": "ships.sea.test" }, "spec": {
        "group": "sea.test", "scope": "Namespaced", "names": { "plural": "ships", "kind": "Ship" },
        "versions": [{ "name": "v1", "served": true, "storage": true, "subresources": parts,
            "schema": { "openAPIV3Schema": schema } }] } }),
    );
    world.run(sim::Micros::millis(20));
    let ships = "/apis/sea.test/v1/namespaces/default/ships";
    let ship = json!({ "apiVersion": "sea.test/v1", "kind": "Ship", "metadata": { "name": "a" }, "spec": {},
        "status": { "crew": 1 } });
    let (_, made) = warned(&mut world, &format!("POST {ships}"), "application/json", ship);
    assert_eq!((&made["spec"], made.get("status")), (&json!({ "crew": 2 }), None));
    let (_, scale) = warned(&mut world, &format!("PATCH {ships}/a/scale"), MERGE, json!({ "spec": { "replicas": 7 } }));
    assert_eq!((&scale["kind"], &scale["spec"]["replicas"]), (&json!("Scale"), &json!(7)), "{scale}");
    let (_, ship) = warned(&mut world, &format!("GET {ships}/a"), MERGE, Value::Null);
    assert_eq!(ship["spec"]["crew"], 7);
}

#[test]
fn autoscalers_are_served_in_versions_1_and_2() {
    let mut world = World::new();
    let target = json!({ "apiVersion": "apps/v1", "kind": "Deployment", "name": "web" });
    let old = json!({ "apiVersion": "autoscaling/v1", "kind": "HorizontalPodAutoscaler", "metadata": { "name": "web" },
        "spec": { "scaleTargetRef": target, "maxReplicas": 5, "targetCPUUtilizationPercentage": 60 } });
    let path = |version: &str| format!("/apis/autoscaling/{version}/namespaces/default/horizontalpodautoscalers");
    let (_, made) = warned(&mut world, &format!("POST {}", path("v1")), "application/json", old);
    assert_eq!(made["spec"]["targetCPUUtilizationPercentage"], 60, "{made}");
    let (_, new) = warned(&mut world, &format!("GET {}/web", path("v2")), MERGE, Value::Null);
    assert_eq!(new["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"], 60, "{new}");
}

#[test]
fn validating_admission_policy_warns_or_denies_as_its_binding_specifies() {
    let mut world = World::new();
    let rules = json!([{ "apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["deployments"] }]);
    let policy = json!({ "metadata": { "name": "few" }, "spec": {
        "matchConstraints": { "resourceRules": rules },
        "variables": [{ "name": "count", "expression": "object.spec.replicas" }],
        "validations": [{ "expression": "variables.count <= 5" }] } });
    let stored = world.create("validatingadmissionpolicies", "", policy);
    assert_eq!(stored.text("/spec/failurePolicy"), "Fail");
    let bind = |name: &str, action: &str, selector: Value| {
        json!({ "metadata": { "name": name }, "spec": { "policyName": "few", "validationActions": [action],
            "matchResources": { "namespaceSelector": { "matchLabels": selector } } } })
    };
    let deployment = |replicas: u32| {
        json!({ "metadata": { "name": "web" }, "spec": { "replicas": replicas, "selector": { "matchLabels": { "a": "b" } },
            "template": { "metadata": { "labels": { "a": "b" } }, "spec": pod("x", json!({}))["spec"] } } })
    };
    world.create("validatingadmissionpolicybindings", "", bind("elsewhere", "Deny", json!({ "budget": "small" })));
    world.create("validatingadmissionpolicybindings", "", bind("warns", "Warn", json!({})));
    let target = "POST /apis/apps/v1/namespaces/default/deployments?dryRun=All";
    let (warnings, made) = warned(&mut world, target, "application/json", deployment(6));
    assert_eq!(
        (warnings, &made["kind"]),
        (
            vec!["299 - \"Validation failed for ValidatingAdmissionPolicy 'few' with binding 'warns': failed expression: variables.count <= 5\"".to_owned()],
            &json!("Deployment")
        )
    );
    world.create("validatingadmissionpolicybindings", "", bind("here", "Deny", json!({})));
    assert_eq!(
        refused(&mut world, "deployments", deployment(6)),
        "deployments.apps \"web\" is forbidden: ValidatingAdmissionPolicy 'few' with binding 'here' denied request: failed \
         expression: variables.count <= 5"
    );
    world.create("deployments", "default", deployment(5));
    let broken = json!({ "metadata": { "name": "broken" }, "spec": { "matchConstraints": { "resourceRules": rules },
        "validations": [{ "expression": "foo.bar == 1" }] } });
    let words = refused(&mut world, "validatingadmissionpolicies", broken);
    assert!(
        words.contains("spec.validations[0].expression: Invalid value: \"foo.bar == 1\": compilation failed"),
        "{words}"
    );
}

/// Creates and binds a policy that changes new ConfigMaps, except for one called `mine`.
fn mutating(world: &mut World, name: &str, mutation: Value) {
    let rule =
        json!({ "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"] });
    let spec = json!({
        "matchConstraints": { "resourceRules": [rule] },
        "matchConditions": [{ "name": "others", "expression": "object.metadata.name != 'mine'" }],
        "variables": [{ "name": "size", "expression": "string(size(object.data))" }],
        "mutations": [mutation],
    });
    world.create("mutatingadmissionpolicies", "", json!({ "metadata": { "name": name }, "spec": spec }));
    let binding = json!({ "metadata": { "name": name }, "spec": { "policyName": name } });
    world.create("mutatingadmissionpolicybindings", "", binding);
}

#[test]
fn mutating_admission_policies_change_objects_before_they_are_stored() {
    let mut world = World::new();
    let apply = |expression: &str| json!({ "patchType": "ApplyConfiguration", "applyConfiguration": { "expression": expression } });
    let labels = "Object{metadata: Object.metadata{labels: {'size': variables.size}}}";
    mutating(&mut world, "labels", apply(labels));
    let patch = "[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]";
    mutating(&mut world, "patch", json!({ "patchType": "JSONPatch", "jsonPatch": { "expression": patch } }));
    let map = |name: &str| json!({ "metadata": { "name": name, "labels": { "app": "web" } }, "data": { "x": "1" } });
    let changed = world.create("configmaps", "default", map("a"));
    assert_eq!(changed["metadata"]["labels"], json!({ "app": "web", "size": "1", "a/b": "c" }));
    let mine = world.create("configmaps", "default", map("mine"));
    assert_eq!(mine["metadata"]["labels"], json!({ "app": "web" }));
    mutating(&mut world, "wrong", apply("Object{data: {'y': object.data.nope}}"));
    let why = "expression 'Object{data: {'y': object.data.nope}}' resulted in error: no such key: nope";
    let words = refused(&mut world, "configmaps", map("b"));
    assert_eq!(words, format!("policy 'wrong' with binding 'wrong' denied request: {why}"));
}

#[test]
fn mutating_admission_policy_merges_maps_and_is_validated() {
    let mut world = World::new();
    let expression = "Object{data: {'x': '2'}, immutable: true}";
    mutating(
        &mut world,
        "data",
        json!({ "patchType": "ApplyConfiguration", "applyConfiguration": { "expression": expression } }),
    );
    let made = world.create("configmaps", "default", json!({ "metadata": { "name": "a" }, "data": { "y": "1" } }));
    assert_eq!(made["data"], json!({ "y": "1", "x": "2" }));
    let policy = json!({ "metadata": { "name": "bad" }, "spec": { "mutations": [{ "patchType": "JSONPatch" }] } });
    let words = refused(&mut world, "mutatingadmissionpolicies", policy);
    assert!(words.contains("spec.matchConstraints: Required value"), "{words}");
    assert!(
        words.contains("spec.mutations[0].jsonPatch: Required value: must be specified when patchType is JSONPatch"),
        "{words}"
    );
}
