//! The API server from the view of its clients.

use json::{Value, json};

use crate::config::Config;
use crate::testing::{World, request};
use kube_api::{EventKind, Patch, Request, Verb};

fn pod(name: &str) -> Value {
    json!({ "metadata": { "name": name, "labels": { "app": name } }, "spec": { "containers": [{ "name": "c", "image": "nginx" }] } })
}

fn watch(resource: &str, namespace: &str, change: impl FnOnce(&mut Request)) -> Request {
    let mut request = request(Verb::Watch, resource, namespace, "", Value::Null);
    change(&mut request);
    request
}

/// A short form of a watch's events.
fn told(seen: &[crate::testing::Seen]) -> Vec<String> {
    seen.iter().map(|(kind, object)| format!("{} {}", kind.name(), object.name())).collect()
}

#[test]
fn created_object_can_be_read_and_listed_immediately() {
    let mut world = World::new();
    let made = world.create("pods", "default", pod("web"));
    assert_eq!(made.kind(), "Pod");
    assert!(made.revision() > 0 && !made.uid().is_empty());
    assert_eq!(world.get("pods", "default", "web").as_ref(), Ok(&made));
    world.create("pods", "kube-system", pod("dns"));
    assert_eq!(world.names("pods", ""), ["web", "dns"]);
    assert_eq!(world.names("pods", "default"), ["web"]);
    let missing = world.get("pods", "default", "gone").expect_err("there is none");
    assert_eq!(missing.message, "pods \"gone\" not found");
    let again = world.call(request(Verb::Create, "pods", "default", "", pod("web"))).expect_err("it is there");
    assert_eq!(again.message, "pods \"web\" already exists");
    let lost = world.call(request(Verb::Create, "pods", "lost", "", pod("web"))).expect_err("no such namespace");
    assert_eq!(lost.message, "namespaces \"lost\" not found");
}

#[test]
fn watch_with_a_selector_reports_objects_that_start_or_stop_to_match() {
    let mut world = World::new();
    let id = world.send(watch("pods", "default", |request| {
        request.options.label_selector = "app=web".into();
        request.options.send_initial_events = true;
    }));
    assert_eq!(told(&world.events(id)), ["BOOKMARK "]);
    world.create("pods", "default", pod("web"));
    world.create("pods", "default", pod("db"));
    world.patch("pods", "default", "db", json!({ "metadata": { "labels": { "app": "web" } } })).expect("a patch");
    world.patch("pods", "default", "web", json!({ "metadata": { "labels": { "app": "x" } } })).expect("a patch");
    assert_eq!(told(&world.events(id)), ["ADDED web", "ADDED db", "DELETED web"]);
    world.call(request(Verb::Delete, "pods", "default", "db", Value::Null)).expect("a deletion");
    assert_eq!(told(&world.events(id)), ["DELETED db"]);
    world.cancel(id);
    world.create(
        "pods",
        "default",
        json!({ "metadata": { "name": "late", "labels": { "app": "web" } } , "spec": pod("late")["spec"]}),
    );
    assert!(world.events(id).is_empty());
}

#[test]
fn watch_continues_from_the_resource_version_of_a_list() {
    let mut world = World::new();
    world.create("configmaps", "default", json!({ "metadata": { "name": "a" } }));
    let list = world.call(request(Verb::List, "configmaps", "default", "", Value::Null)).expect("a list");
    world.create("configmaps", "default", json!({ "metadata": { "name": "b" } }));
    world.patch("configmaps", "default", "a", json!({ "data": { "k": "v" } })).expect("a patch");
    let id = world.send(watch("configmaps", "default", |request| {
        request.options.resource_version = list.resource_version().to_owned().into();
    }));
    let seen = world.events(id);
    assert_eq!(told(&seen), ["ADDED b", "MODIFIED a"]);
    assert_eq!(seen[1].0, EventKind::Modified);
}

#[test]
fn update_with_an_old_resource_version_conflicts_and_without_one_succeeds() {
    let mut world = World::new();
    let old = world.create("configmaps", "default", json!({ "metadata": { "name": "a" }, "data": { "n": "1" } }));
    world.patch("configmaps", "default", "a", json!({ "data": { "n": "2" } })).expect("a patch");
    let body = old.edit(|value| value["data"]["n"] = "3".into()).into_value();
    let refused = world.call(request(Verb::Update, "configmaps", "default", "a", body)).expect_err("a conflict");
    assert_eq!(
        refused.message,
        "Operation cannot be fulfilled on configmaps \"a\": the object has been modified; please apply your changes to the latest version and try again"
    );
    let body = json!({ "metadata": { "name": "a" }, "data": { "n": "4" } });
    let new = world.call(request(Verb::Update, "configmaps", "default", "a", body)).expect("an update");
    assert_eq!(new.text("/data/n"), "4");
    assert_eq!(new.uid(), old.uid());
}

#[test]
fn concurrent_patches_are_all_applied() {
    let mut world = World::new();
    world.create("configmaps", "default", json!({ "metadata": { "name": "a" } }));
    let ids: Vec<_> = (0..20)
        .map(|n| {
            let patch = json!({ "data": { (format!("k{n}")): "v" } });
            world.send(request(Verb::Patch(Patch::Merge), "configmaps", "default", "a", patch))
        })
        .collect();
    for id in ids {
        world.wait(id).expect("a patch without a revision does not conflict");
    }
    let stored = world.get("configmaps", "default", "a").expect("it is there");
    assert_eq!(stored.map("/data").map(json::Map::len), Some(20));
}

#[test]
fn status_subresource_changes_only_the_status() {
    let mut world = World::new();
    world.create("pods", "default", pod("web"));
    let patch = json!({ "spec": { "nodeName": "x" }, "status": { "phase": "Running" } });
    let after = world.patch("pods/status", "default", "web", patch.clone()).expect("a patch");
    assert_eq!((after.text("/status/phase"), after.text("/spec/nodeName")), ("Running", ""));
    let after = world.patch("pods", "default", "web", json!({ "status": { "phase": "Failed" } })).expect("a patch");
    assert_eq!(after.text("/status/phase"), "Running");
}

#[test]
fn bound_pod_terminates_until_it_is_deleted_without_a_grace_period() {
    let mut world = World::new();
    world.create("pods", "default", pod("web"));
    let binding = json!({ "metadata": { "name": "web" }, "target": { "kind": "Node", "name": "worker1" } });
    world.call(request(Verb::Create, "pods/binding", "default", "web", binding.clone())).expect("a binding");
    assert_eq!(world.get("pods", "default", "web").expect("a pod").text("/spec/nodeName"), "worker1");
    let again = world.call(request(Verb::Create, "pods/binding", "default", "web", binding)).expect_err("bound");
    assert!(again.message.ends_with("pod web is already assigned to node \"worker1\""), "{}", again.message);
    let result = world.call(request(Verb::Delete, "pods", "default", "web", Value::Null)).expect("a deletion");
    assert_eq!(result.number("/metadata/deletionGracePeriodSeconds"), Some(30));
    assert!(world.get("pods", "default", "web").is_ok_and(|pod| pod.is_terminating()));
    let mut last = request(Verb::Delete, "pods", "default", "web", Value::Null);
    last.options.deletion.grace_seconds = Some(0);
    world.call(last).expect("the last deletion");
    assert!(world.get("pods", "default", "web").is_err());
}

#[test]
fn deleted_object_remains_until_its_finalizers_are_removed() {
    let mut world = World::new();
    world.create("configmaps", "default", json!({ "metadata": { "name": "a", "finalizers": ["x/y"] } }));
    world.call(request(Verb::Delete, "configmaps", "default", "a", Value::Null)).expect("a deletion");
    assert!(world.get("configmaps", "default", "a").is_ok_and(|object| object.is_terminating()));
    world.patch("configmaps", "default", "a", json!({ "metadata": { "finalizers": null } })).expect("a patch");
    assert!(world.get("configmaps", "default", "a").is_err());
}

#[test]
fn scale_subresource_changes_the_number_of_replicas() {
    let mut world = World::new();
    let deployment = json!({ "metadata": { "name": "web" }, "spec": {
        "replicas": 1, "selector": { "matchLabels": { "app": "web" } },
        "template": { "metadata": { "labels": { "app": "web" } }, "spec": pod("web")["spec"] } } });
    world.create("deployments", "default", deployment);
    let scale =
        world.patch("deployments/scale", "default", "web", json!({ "spec": { "replicas": 3 } })).expect("a scale");
    assert_eq!((scale.kind(), scale.number("/spec/replicas")), ("Scale", Some(3)));
    let after = world.get("deployments", "default", "web").expect("it is there");
    assert_eq!((after.number("/spec/replicas"), after.number("/metadata/generation")), (Some(3), Some(2)));
}

#[test]
fn namespace_is_deleted_once_it_is_finalized() {
    let mut world = World::new();
    world.create("namespaces", "", json!({ "metadata": { "name": "dev" } }));
    let result = world.call(request(Verb::Delete, "namespaces", "", "dev", Value::Null)).expect("a deletion");
    assert_eq!(result.text("/status/phase"), "Terminating");
    let refused = world.call(request(Verb::Create, "pods", "dev", "", pod("web"))).expect_err("it ends");
    assert_eq!(
        refused.message,
        "pods \"web\" is forbidden: unable to create new content in namespace dev because it is being terminated"
    );
    let body = result.edit(|value| value["spec"] = json!({})).into_value();
    world.call(request(Verb::Update, "namespaces/finalize", "", "dev", body)).expect("finalized");
    assert!(world.get("namespaces", "", "dev").is_err());
}

#[test]
fn trace_attributes_etcd_transactions_to_the_api_request() {
    let mut world = World::new();
    let id = world.send(request(Verb::Create, "pods", "default", "", pod("web")));
    world.wait(id).expect("created");
    let labels: Vec<_> = world
        .sim
        .records_since(sim::EventId::NONE)
        .filter(|record| record.cause.root == id)
        .filter_map(|record| match &record.kind {
            sim::Kind::Sent { msg, .. } => Some(msg.to_string()),
            _ => None,
        })
        .collect();
    for label in ["create /api/v1/namespaces/default/pods", "Txn", "TxnResponse", "Pod default/web"] {
        assert!(labels.iter().any(|known| known == label), "{label} among {labels:?}");
    }
}

#[test]
fn api_server_continues_after_the_crash_of_an_etcd_member() {
    let mut world = World::with(3);
    world.create("configmaps", "default", json!({ "metadata": { "name": "a" } }));
    world.fault(sim::Fault::Crash { node: sim::NodeId(0), lose_unsynced: false });
    world.run(sim::Micros::secs(5));
    world.create("configmaps", "default", json!({ "metadata": { "name": "b" } }));
    let names = world.names("configmaps", "default");
    assert_eq!(names, ["a", "b"]);
}

#[test]
fn api_server_renews_its_lease_every_ten_seconds() {
    let mut world = World::new();
    let mut request = watch("leases", "kube-system", |request| request.options.send_initial_events = true);
    request.group = "coordination.k8s.io".into();
    let id = world.send(request);
    world.run(sim::Micros::secs(30));
    let seen = world.events(id);
    let renewals = seen.iter().filter(|(kind, _)| *kind == EventKind::Modified).count();
    assert_eq!((renewals, seen[0].1.number("/spec/leaseDurationSeconds")), (3, Some(3_600)));
}

#[test]
fn write_waits_for_etcd_to_restart_and_a_read_without_etcd_times_out() {
    let mut world = World::new();
    let etcd = sim::NodeId(0);
    world.fault(sim::Fault::Crash { node: etcd, lose_unsynced: false });
    world.run(sim::Micros::secs(1));
    let id = world.send(request(Verb::Create, "configmaps", "default", "", json!({ "metadata": { "name": "a" } })));
    world.run(sim::Micros::secs(5));
    world.fault(sim::Fault::Restart { node: etcd, wipe: false });
    assert_eq!(world.wait(id).as_ref().map(|object| object.name().to_owned()), Ok("a".to_owned()));
    assert!(world.get("configmaps", "default", "a").is_ok());
    world.fault(sim::Fault::Crash { node: etcd, lose_unsynced: false });
    world.run(sim::Micros::secs(1));
    let refused = world.get("configmaps", "default", "a").expect_err("it takes too long");
    assert_eq!(refused.reason, kube_api::Reason::Timeout);
}

#[test]
fn events_expire_after_an_hour() {
    let mut world = World::new();
    let event =
        json!({ "metadata": { "name": "e" }, "involvedObject": { "kind": "Pod", "name": "web" }, "reason": "R" });
    world.create("events", "default", event);
    world.run(sim::Micros::secs(3_500));
    assert!(world.get("events", "default", "e").is_ok());
    world.run(sim::Micros::secs(500));
    assert!(world.get("events", "default", "e").is_err());
}

#[test]
fn etcd_history_is_compacted_every_five_minutes() {
    let mut world = World::new();
    let five_minutes = sim::Micros::secs(300);
    world.run(five_minutes);
    let first = world.create("configmaps", "default", json!({ "metadata": { "name": "a" } }));
    assert!(world.compacted() <= 0, "the first time it does not know what is old");
    world.run(five_minutes);
    let compacted = world.compacted();
    assert!(0 < compacted && compacted < first.revision(), "{compacted} of {}", first.revision());
    world.run(five_minutes);
    assert!(world.compacted() >= first.revision());
    assert_eq!(world.get("configmaps", "default", "a").as_ref(), Ok(&first));
}

#[test]
fn resource_is_served_only_since_the_release_that_added_it() {
    let bundle = json!({ "metadata": { "name": "roots" }, "spec": { "trustBundle": "none" } }).to_string();
    let path = "/apis/certificates.k8s.io/v1/clustertrustbundles";
    for (version, list, create) in [("v1.36.4", 404, 404), ("v1.37.0", 200, 422)] {
        let mut world = World::configured(1, Config { version: version.into(), ..Config::default() });
        assert_eq!(world.http("GET", path, &[], "").status, list, "{version}");
        assert_eq!(world.http("POST", path, &[], &bundle).status, create, "{version}: it has no certificate");
    }
}

#[test]
fn strategic_merge_patch_merges_lists_with_a_merge_key_and_replaces_others() {
    let mut world = World::new();
    let strategic = |resource: &str, namespace: &str, name: &str, patch: Value| {
        request(Verb::Patch(Patch::Strategic), resource, namespace, name, patch)
    };
    let hook = |name: &str, url: &str| json!({ "name": name, "sideEffects": "None", "admissionReviewVersions": ["v1"], "clientConfig": { "url": url } });
    let configuration =
        json!({ "metadata": { "name": "x" }, "webhooks": [hook("a.x.io", "https://a"), hook("b.x.io", "https://b")] });
    world.create("validatingwebhookconfigurations", "", configuration);
    let patch = json!({ "webhooks": [{ "name": "b.x.io", "clientConfig": { "url": "https://c" } }] });
    let patched = world.call(strategic("validatingwebhookconfigurations", "", "x", patch)).expect("a patch");
    let urls: Vec<&str> =
        patched.list("/webhooks").iter().filter_map(|webhook| webhook["clientConfig"]["url"].as_str()).collect();
    assert_eq!(urls, ["https://a", "https://c"]);
    let tolerations = |key: &str| json!({ "spec": { "tolerations": [{ "key": key, "operator": "Exists" }] } });
    world.create(
        "deployments",
        "default",
        json!({ "metadata": { "name": "web" }, "spec": {
        "selector": { "matchLabels": { "app": "web" } },
        "template": { "metadata": { "labels": { "app": "web" } }, "spec": pod("web")["spec"] } } }),
    );
    for key in ["a", "b"] {
        let patch = json!({ "spec": { "template": tolerations(key) } });
        let patched = world.call(strategic("deployments", "default", "web", patch)).expect("a patch");
        assert_eq!(patched.list("/spec/template/spec/tolerations").len(), 1, "the list is replaced");
    }
}

#[test]
fn resource_claim_keeps_its_device_requests() {
    let mut world = World::new();
    let request = json!({ "name": "gpu", "exactly": { "deviceClassName": "gpu.example.com" } });
    let claim = json!({ "metadata": { "name": "one" }, "spec": { "devices": { "requests": [request] } } });
    let made = world.create("resourceclaims", "default", claim);
    assert_eq!(made.text("/spec/devices/requests/0/name"), "gpu");
}

/// Runs the discovery of `kubectl`.
fn discovered(world: &mut World, target: &str) -> Vec<Value> {
    let kind = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    let answer = world.http("GET", target, &[("accept", kind)], "");
    let list: Value = json::from_slice(&answer.body).expect("JSON");
    let versions = list["items"].items().iter().filter_map(|group| group["versions"].as_array());
    versions.flatten().filter_map(|version| version["resources"].as_array()).flatten().cloned().collect()
}

#[test]
fn discovery_lists_each_resource_once_and_the_kinds_of_its_subresources() {
    let mut world = World::new();
    let all = [discovered(&mut world, "/api"), discovered(&mut world, "/apis")].concat();
    let name = |one: &Value| {
        let kind = &one["responseKind"];
        format!("{} {} {}", kind["group"], kind["version"], one["resource"])
    };
    let mut names: Vec<String> = all.iter().map(name).collect();
    names.sort();
    let count = names.len();
    names.dedup();
    assert!(count > 50 && names.len() == count, "{names:?}");
    let part = |resource: &str, part: &str| {
        let parts = all
            .iter()
            .filter(|one| one["resource"] == resource)
            .filter_map(|resource| resource["subresources"].as_array());
        let kind = parts.flatten().find(|one| one["subresource"] == part).map(|one| one["responseKind"].clone());
        let kind = kind.unwrap_or_default();
        [&kind["group"], &kind["version"], &kind["kind"]].map(|word| word.text().to_owned()).join(" ")
    };
    assert_eq!(part("serviceaccounts", "token"), "authentication.k8s.io v1 TokenRequest");
    assert_eq!(part("deployments", "scale"), "autoscaling v1 Scale");
    assert_eq!(part("pods", "eviction"), "policy v1 Eviction");
    assert_eq!(part("deployments", "status"), "apps v1 Deployment");
}

#[test]
fn root_path_lists_all_served_paths() {
    let mut world = World::new();
    let answer = world.http("GET", "/", &[], "");
    let list: Value = json::from_slice(&answer.body).expect("JSON");
    let has = |path: &str| list["paths"].as_array().is_some_and(|paths| paths.iter().any(|one| one == path));
    for path in ["/api/v1", "/apis/apps", "/apis/apps/v1", "/healthz", "/livez/ping", "/readyz", "/version"] {
        assert!(has(path), "{path}");
    }
    assert!(!has("/apis/lab.test"));
}

#[test]
fn custom_resources_are_deleted_with_their_definition() {
    let mut world = World::new();
    let schema = json!({ "openAPIV3Schema": { "type": "object" } });
    let definition = json!({ "metadata": { "name": "widgets.lab.test" }, "spec": { "group": "lab.test",
        "scope": "Namespaced", "names": { "plural": "widgets", "kind": "Widget" },
        "versions": [{ "name": "v1", "served": true, "storage": true, "schema": schema }] } });
    let widgets = "/apis/lab.test/v1/namespaces/default/widgets";
    let names = |world: &mut World| {
        let answer = world.http("GET", widgets, &[], "");
        // The error for an unknown path is plain text.
        let list: Value = json::from_slice(&answer.body).unwrap_or_default();
        list["items"]
            .as_array()
            .map(|items| items.iter().map(|item| item["metadata"]["name"].clone()).collect::<Vec<_>>())
    };
    world.create("customresourcedefinitions", "", definition.clone());
    world.run(sim::Micros::millis(20));
    let widget = json!({ "apiVersion": "lab.test/v1", "kind": "Widget", "metadata": { "name": "a" } });
    assert_eq!(world.http("POST", widgets, &[], &widget.to_string()).status, 201);
    assert_eq!(names(&mut world), Some(vec!["a".into()]));
    world
        .call(request(Verb::Delete, "customresourcedefinitions", "", "widgets.lab.test", Value::Null))
        .expect("deleted");
    world.run(sim::Micros::millis(20));
    assert_eq!(names(&mut world), None);
    world.create("customresourcedefinitions", "", definition);
    world.run(sim::Micros::millis(20));
    assert_eq!(names(&mut world), Some(Vec::new()));
}

#[test]
fn an_ingress_gets_the_default_class_unless_it_names_one() {
    let mut world = World::new();
    let class = |name: &str, is_default: &str| {
        json!({ "metadata": { "name": name, "annotations": { "ingressclass.kubernetes.io/is-default-class": is_default } },
            "spec": { "controller": "example.com/front" } })
    };
    world.create("ingressclasses", "", class("back", "false"));
    world.create("ingressclasses", "", class("front", "true"));
    let backend = json!({ "service": { "name": "web", "port": { "number": 80 } } });
    let mut class_of = |name: &str, spec: Value, annotations: Value| {
        let mut ingress = json!({ "metadata": { "name": name, "annotations": annotations }, "spec": spec });
        ingress["spec"]["defaultBackend"] = backend.clone();
        world.create("ingresses", "default", ingress).text("/spec/ingressClassName").to_owned()
    };
    assert_eq!(class_of("a", json!({}), json!({})), "front");
    assert_eq!(class_of("b", json!({ "ingressClassName": "back" }), json!({})), "back");
    assert_eq!(class_of("c", json!({}), json!({ "kubernetes.io/ingress.class": "old" })), "");
}

#[test]
fn status_of_a_rejected_request_contains_its_reason() {
    let mut world = World::new();
    let mut reason = |method: &str, target: &str, body: &str| {
        let answer = world.http(method, target, &[], body);
        let status: Value = json::from_slice(&answer.body).expect("JSON");
        (answer.status, status["reason"].text().to_owned())
    };
    let pods = "/api/v1/namespaces/default/pods";
    assert_eq!(reason("GET", &format!("{pods}/nope"), ""), (404, "NotFound".into()));
    assert_eq!(reason("POST", pods, "{\"metadata\":{\"name\":\"A\"}}"), (422, "Invalid".into()));
    assert_eq!(reason("POST", pods, "x"), (400, "BadRequest".into()));
}

#[test]
fn pod_failure_policy_requires_restart_policy_never() {
    let mut world = World::new();
    let job = |policy: Value| {
        let containers = json!([{ "name": "c", "image": "busybox" }]);
        json!({ "metadata": { "name": "j" }, "spec": { "podFailurePolicy": policy,
            "template": { "spec": { "restartPolicy": "OnFailure", "containers": containers } } } })
    };
    let rules = json!({ "rules": [{ "action": "Ignore", "onPodConditions": [{ "type": "DisruptionTarget", "status": "True" }] }] });
    let refused = world.call(request(Verb::Create, "jobs", "default", "", job(rules))).expect_err("it is refused");
    let why = "only \"Never\" is supported when podFailurePolicy is specified";
    assert!(refused.message.contains(why), "{}", refused.message);
    world.create("jobs", "default", job(Value::Null));
}

#[test]
fn strategic_merge_patch_adds_ports_to_services_and_containers() {
    let mut world = World::new();
    let mut merged = |resource: &str, object: Value, ports: &str, change: Value| {
        let name = world.create(resource, "default", object).name().to_owned();
        let changed = world.call(request(Verb::Patch(Patch::Strategic), resource, "default", &name, change));
        let changed = changed.expect("it can be changed");
        let numbers = |port: &Value| port["port"].as_i64().or(port["containerPort"].as_i64()).unwrap_or(0);
        changed.list(ports).iter().map(numbers).collect::<Vec<_>>()
    };
    let service = json!({ "metadata": { "name": "web" }, "spec": { "ports": [{ "name": "http", "port": 80 }] } });
    let change = json!({ "spec": { "ports": [{ "name": "https", "port": 443 }] } });
    let mut numbers = merged("services", service, "/spec/ports", change);
    numbers.sort_unstable();
    assert_eq!(numbers, [80, 443]);
    let template = |port: i64| {
        let container = json!({ "name": "c", "image": "nginx", "ports": [{ "containerPort": port }] });
        json!({ "metadata": { "labels": { "app": "web" } }, "spec": { "containers": [container] } })
    };
    let deployment = json!({ "metadata": { "name": "web" },
        "spec": { "selector": { "matchLabels": { "app": "web" } }, "template": template(80) } });
    let change = json!({ "spec": { "template": template(443) } });
    let mut numbers = merged("deployments", deployment, "/spec/template/spec/containers/0/ports", change);
    numbers.sort_unstable();
    assert_eq!(numbers, [80, 443]);
}
