//! Tables of each plugin's results for nodes, and of preempted pods.

use crate::filters::{PreFilterState, UnboundClaim, Volumes, run_filters};
use crate::nodes::{Node, Nodes};
use crate::preempt::{Preemption, preempt_pods};
use crate::profiles::{Profile, Profiles};
use crate::scores;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::Invocation;

/// A node `n1`, `n2`, … with a hostname label, large capacity and a change, and the pods on it.
type Place = (Value, Vec<Value>);

fn merge(into: &mut Value, change: &Value) {
    match (into.as_object_mut(), change.as_object()) {
        (Some(fields), Some(changes)) => {
            changes.iter().for_each(|(name, value)| merge(fields.get_or_insert(name, Value::Null), value));
        }
        _ => *into = change.clone(),
    }
}

fn nodes(places: &[Place]) -> Nodes {
    let mut nodes = Nodes::default();
    for (number, (change, pods)) in (1..).zip(places) {
        let name = format!("n{number}");
        let mut node = json!({ "kind": "Node", "metadata": { "name": name, "labels": { "kubernetes.io/hostname": name } },
            "status": { "allocatable": { "cpu": "10", "memory": "20000", "pods": "110" } } });
        merge(&mut node, change);
        nodes.put_node(&node.into());
        for (index, change) in pods.iter().enumerate() {
            nodes.place(&pod(&format!("{name}-{index}"), change), &name);
        }
    }
    nodes
}

fn pod(name: &str, change: &Value) -> Object {
    let mut pod = json!({ "kind": "Pod", "metadata": { "name": name, "namespace": "default", "uid": name },
        "spec": { "containers": [{ "name": "c" }] } });
    merge(&mut pod, change);
    pod.into()
}

fn asking(cpu: &str, memory: &str) -> Value {
    json!({ "spec": { "containers": [{ "resources": { "requests": { "cpu": cpu, "memory": memory } } }] } })
}

fn labelled(app: &str) -> Value {
    json!({ "metadata": { "labels": { "app": app } } })
}

/// The weighted scores of a plugin for each node.
fn scored(plugin: &str, profile: &Profile, change: Value, places: &[Place]) -> Vec<i64> {
    let nodes = nodes(places);
    let all: Vec<&Node> = nodes.all().collect();
    let scores = scores::all(&pod("new", &change), &all, &nodes, profile);
    scores.into_iter().find(|scores| scores.plugin == plugin).expect("the plugin is on").of_nodes
}

#[track_caller]
fn check_score(plugin: &str, change: Value, places: &[Place], expected: &[i64]) {
    assert_eq!(scored(plugin, &Profile::default(), change, places), expected);
}

fn sized(cpu: &str, memory: &str) -> Value {
    json!({ "status": { "allocatable": { "cpu": cpu, "memory": memory } } })
}

#[test]
fn least_allocated_nodes_get_the_highest_score() {
    let small_and_large = [(sized("4", "10000"), vec![]), (sized("6", "10000"), vec![])];
    check_score("NodeResourcesFit", asking("3", "5000"), &small_and_large, &[37, 50]);
    let used = [
        (json!({}), vec![asking("3", "0"), asking("3", "0")]),
        (json!({}), vec![asking("3", "0"), asking("3", "5000")]),
        (json!({}), vec![asking("8", "0")]),
    ];
    // The last node is too small for the pod, so its free CPU counts as zero.
    check_score("NodeResourcesFit", asking("3", "5000"), &used, &[42, 30, 37]);
    // Containers without requests count as a tenth of a CPU and 200 MiB.
    let room = [(sized("1", "400Mi"), vec![]), (sized("1", "400Mi"), vec![json!({})])];
    check_score("NodeResourcesFit", json!({}), &room, &[70, 40]);
}

#[test]
fn leader_elect_flag_disables_leader_election() {
    let elects = |flags: &[&str]| {
        let arguments =
            [&["kube-scheduler", "--config=/conf"], flags].concat().into_iter().map(str::to_owned).collect();
        let config = b"apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n".to_vec();
        let files = [("/conf".to_owned(), config.into())].into();
        Profiles::read(&Invocation { arguments, files, ..Invocation::default() }).expect("it is good").elects
    };
    assert!(elects(&[]) && elects(&["--leader-elect=true"]) && !elects(&["--leader-elect=false"]));
}

#[test]
fn most_allocated_strategy_prefers_fuller_nodes() {
    let config = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n\
        - pluginConfig:\n  - name: NodeResourcesFit\n    args:\n      scoringStrategy:\n        type: MostAllocated\n\
        \x20       resources: [{ name: cpu, weight: 3 }, { name: memory, weight: 1 }]\n";
    let arguments = ["kube-scheduler", "--config=/conf"].map(str::to_owned).into();
    let files = [("/conf".to_owned(), config.into())].into();
    let profiles = Profiles::read(&Invocation { arguments, files, ..Invocation::default() }).expect("it is good");
    let profile = profiles.find("default-scheduler").expect("a profile without a name has this one");
    let places = [(sized("4", "10000"), vec![]), (sized("6", "10000"), vec![])];
    assert_eq!(scored("NodeResourcesFit", profile, asking("3", "5000"), &places), [68, 50]);
}

#[test]
fn nodes_are_scored_by_the_balance_of_cpu_and_memory() {
    let places = [
        // The balance stays the same, except on the first node.
        (sized("4", "10000"), vec![]),
        (sized("6", "10000"), vec![]),
        (sized("6", "10000"), vec![asking("1500m", "2500")]),
        // Only memory was in use. With the pod, both resources are at three quarters.
        (sized("4", "10000"), vec![asking("0", "2500")]),
    ];
    check_score("NodeResourcesBalancedAllocation", asking("3", "5000"), &places, &[68, 75, 75, 81]);
    check_score("NodeResourcesBalancedAllocation", json!({}), &places, &[0, 0, 0, 0]);
}

#[test]
fn nodes_are_scored_by_taints_and_preferred_node_affinity() {
    let taint = |key: &str, effect: &str| json!({ "key": key, "value": "yes", "effect": effect });
    let tainted = |taints: Value| (json!({ "spec": { "taints": taints } }), vec![]);
    let places = [
        tainted(json!([])),
        tainted(json!([taint("a", "PreferNoSchedule")])),
        tainted(json!([taint("a", "PreferNoSchedule"), taint("b", "PreferNoSchedule"), taint("c", "NoSchedule")])),
    ];
    check_score("TaintToleration", json!({}), &places, &[300, 150, 0]);
    let tolerant = json!({ "spec": { "tolerations": [{ "key": "b", "operator": "Exists" }] } });
    check_score("TaintToleration", tolerant, &places, &[300, 0, 0]);

    let term = |weight: i64, key: &str| {
        let expression = json!({ "key": key, "operator": "Exists" });
        json!({ "weight": weight, "preference": { "matchExpressions": [expression] } })
    };
    let terms = json!([term(10, "ssd"), term(5, "near"), term(5, "kubernetes.io/hostname")]);
    let liking = json!({ "spec": { "affinity": { "nodeAffinity": { "preferredDuringSchedulingIgnoredDuringExecution": terms } } } });
    let with = |labels: Value| (json!({ "metadata": { "labels": labels } }), vec![]);
    let places = [with(json!({ "ssd": "" })), with(json!({})), with(json!({ "ssd": "", "near": "" }))];
    check_score("NodeAffinity", liking, &places, &[150, 50, 200]);
}

/// A term for the pods of an app on the same host.
fn pods_with_affinity(app: &str) -> Value {
    json!({ "topologyKey": "kubernetes.io/hostname", "labelSelector": { "matchLabels": { "app": app } } })
}

fn affinity(which: &str, when: &str, terms: Value) -> Value {
    json!({ "spec": { "affinity": { which: { (format!("{when}DuringSchedulingIgnoredDuringExecution")): terms } } } })
}

fn with(mut pod: Value, change: Value) -> Value {
    merge(&mut pod, &change);
    pod
}

#[test]
fn nodes_are_scored_by_preferred_pod_affinity() {
    let liked = |weight: i64, app: &str| json!([{ "weight": weight, "podAffinityTerm": pods_with_affinity(app) }]);
    let mut with_affinity = affinity("podAffinity", "preferred", liked(10, "cache"));
    merge(&mut with_affinity, &affinity("podAntiAffinity", "preferred", liked(5, "batch")));
    let places = [(json!({}), vec![labelled("cache")]), (json!({}), vec![labelled("batch")]), (json!({}), vec![])];
    check_score("InterPodAffinity", with_affinity, &places, &[200, 0, 66]);
    // Preferences of existing pods for the new one also count.
    let places = [
        (json!({}), vec![affinity("podAffinity", "preferred", liked(4, "web"))]),
        (json!({}), vec![affinity("podAntiAffinity", "preferred", liked(4, "web"))]),
        (json!({}), vec![affinity("podAffinity", "required", json!([pods_with_affinity("web")]))]),
        (json!({}), vec![affinity("podAffinity", "preferred", liked(9, "other"))]),
    ];
    check_score("InterPodAffinity", labelled("web"), &places, &[200, 0, 124, 100]);
    check_score("InterPodAffinity", labelled("shop"), &places, &[0, 0, 0, 0]);
}

/// Ranks the nodes by a plugin's scores, the best first.
fn ranking(plugin: &str, change: Value, places: &[Place]) -> String {
    let scores = scored(plugin, &Profile::default(), change, places);
    let mut order: Vec<usize> = (0..places.len()).collect();
    order.sort_by_key(|index| (-scores[*index], *index));
    order.iter().map(|index| format!("n{}", index + 1)).collect::<Vec<_>>().join(" ")
}

#[test]
fn nodes_with_fewer_matching_pods_rank_higher_for_topology_spread() {
    let spread = |key: &str| {
        let constraint = json!({ "topologyKey": key, "maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway",
            "labelSelector": { "matchLabels": { "app": "web" } } });
        with(labelled("web"), json!({ "spec": { "topologySpreadConstraints": [constraint] } }))
    };
    let zone = |zone: &str, count: usize| {
        let labels = json!({ "metadata": { "labels": { "topology.kubernetes.io/zone": zone } } });
        let mut pods = vec![labelled("web"); count];
        pods.push(labelled("other"));
        (labels, pods)
    };
    let places = [zone("a", 2), zone("a", 1), zone("b", 0), zone("b", 4), zone("c", 1)];
    assert_eq!(ranking("PodTopologySpread", spread("kubernetes.io/hostname"), &places), "n3 n2 n5 n1 n4");
    let scores = scored("PodTopologySpread", &Profile::default(), spread("kubernetes.io/hostname"), &places);
    assert_eq!((scores[2], scores[3]), (200, 0), "the best and the worst");
    assert_eq!(ranking("PodTopologySpread", spread("topology.kubernetes.io/zone"), &places), "n5 n1 n2 n3 n4");
    // By default, the pods of a workload are spread over hosts and zones.
    let owners =
        json!({ "metadata": { "ownerReferences": [{ "kind": "ReplicaSet", "name": "web", "controller": true }] } });
    assert_eq!(ranking("PodTopologySpread", with(labelled("web"), owners), &places), "n5 n3 n2 n1 n4");
}

/// Checks why a pod cannot run on the first node, and whether preemption can help. Empty if it can run there.
#[track_caller]
fn check(change: &Value, places: &[Place], expected: &str) {
    let (nodes, pod) = (nodes(places), pod("new", change));
    let counted = PreFilterState::of(&pod, &nodes, &Volumes::default(), &Profile::default());
    let said = match run_filters(&pod, nodes.get("n1").expect("it is there"), &counted) {
        Ok(()) => String::new(),
        Err(no) => no.reasons.join(", ") + if no.may_preempt { " (may preempt)" } else { "" },
    };
    assert_eq!(said, expected, "{change} on {places:?}");
}

fn empty() -> Value {
    json!({})
}

#[test]
fn taints_exclude_nodes_for_pods_without_a_toleration() {
    let repelled = "node(s) had untolerated taint(s)";
    let node = |effect: &str| {
        [(json!({ "spec": { "taints": [{ "key": "gpu", "value": "a100", "effect": effect }] } }), vec![])]
    };
    check(&empty(), &node("NoSchedule"), repelled);
    check(&empty(), &node("NoExecute"), repelled);
    check(&empty(), &node("PreferNoSchedule"), "");
    for (toleration, is_enough) in [
        (json!({ "operator": "Exists" }), true),
        (json!({ "key": "gpu", "operator": "Exists" }), true),
        (json!({ "key": "gpu", "value": "a100" }), true),
        (json!({ "key": "gpu", "operator": "Equal", "value": "a100", "effect": "NoSchedule" }), true),
        (json!({ "key": "gpu", "value": "h100" }), false),
        (json!({ "key": "cpu", "operator": "Exists" }), false),
        (json!({ "key": "gpu", "operator": "Exists", "effect": "NoExecute" }), false),
    ] {
        let pod = json!({ "spec": { "tolerations": [toleration] } });
        check(&pod, &node("NoSchedule"), if is_enough { "" } else { repelled });
    }
    let cordoned = [(json!({ "spec": { "unschedulable": true } }), vec![])];
    check(&empty(), &cordoned, "node(s) were unschedulable");
    let key = "node.kubernetes.io/unschedulable";
    check(&json!({ "spec": { "tolerations": [{ "key": key, "operator": "Exists" }] } }), &cordoned, "");
}

#[test]
fn node_name_selector_and_affinity_exclude_nodes() {
    let node = [(json!({ "metadata": { "labels": { "disk": "ssd", "size": "5" } } }), vec![])];
    check(&json!({ "spec": { "nodeName": "n1" } }), &node, "");
    check(&json!({ "spec": { "nodeName": "n2" } }), &node, "node(s) didn't match the requested node name");
    let one = |key: &str, operator: &str, values: Value| json!({ "key": key, "operator": operator, "values": values });
    let (disk, name) = (one("disk", "In", json!(["ssd"])), one("metadata.name", "In", json!(["n1"])));
    let (other_disk, other_name) = (one("disk", "NotIn", json!(["ssd"])), one("metadata.name", "In", json!(["n2"])));
    for (terms, fits) in [
        (json!([{ "matchExpressions": [disk] }]), true),
        (json!([{ "matchExpressions": [disk, one("size", "Gt", json!(["4"]))] }]), true),
        (json!([{ "matchExpressions": [disk, one("size", "Gt", json!(["5"]))] }]), false),
        (json!([{ "matchExpressions": [other_disk] }, { "matchFields": [name] }]), true),
        (json!([{ "matchExpressions": [disk], "matchFields": [name] }]), true),
        (json!([{ "matchExpressions": [disk], "matchFields": [other_name] }]), false),
        (json!([{ "matchExpressions": [other_disk], "matchFields": [name] }]), false),
        (json!([{}]), false),
    ] {
        let pod = affinity("nodeAffinity", "required", json!({ "nodeSelectorTerms": terms }));
        check(&pod, &node, if fits { "" } else { "node(s) didn't match Pod's node affinity/selector" });
    }
    let no = "node(s) didn't match Pod's node affinity/selector";
    check(&json!({ "spec": { "nodeSelector": { "disk": "ssd" } } }), &node, "");
    check(&json!({ "spec": { "nodeSelector": { "disk": "ssd", "size": "6" } } }), &node, no);
}

#[test]
fn host_port_in_use_excludes_a_node() {
    let pod = |port: Value| json!({ "spec": { "containers": [{ "ports": [port] }] } });
    let taken = "node(s) didn't have free ports for the requested pod ports (may preempt)";
    let node = [(json!({}), vec![pod(json!({ "containerPort": 80, "hostPort": 80, "hostIP": "10.0.0.1" }))])];
    for (port, expected) in [
        (json!({ "containerPort": 80, "hostPort": 80 }), taken),
        (json!({ "containerPort": 80, "hostPort": 80, "hostIP": "10.0.0.1" }), taken),
        (json!({ "containerPort": 80, "hostPort": 80, "hostIP": "10.0.0.2" }), ""),
        (json!({ "containerPort": 80, "hostPort": 80, "protocol": "UDP" }), ""),
        (json!({ "containerPort": 80, "hostPort": 81 }), ""),
        (json!({ "containerPort": 80 }), ""),
    ] {
        check(&pod(port), &node, expected);
    }
    // A sidecar keeps its port, other init containers have ended by then.
    for (policy, expected) in [(json!("Always"), taken), (Value::Null, "")] {
        let init = json!([{ "restartPolicy": policy, "ports": [{ "containerPort": 80, "hostPort": 80 }] }]);
        check(&json!({ "spec": { "initContainers": init } }), &node, expected);
    }
}

#[test]
fn insufficient_resources_exclude_a_node() {
    let (cpu, memory) = ("Insufficient cpu", "Insufficient memory");
    let node = [(sized("4", "1000"), vec![asking("1", "600")])];
    check(&asking("3", "400"), &node, "");
    check(&asking("3001m", "400"), &node, &format!("{cpu} (may preempt)"));
    check(&asking("4", "401"), &node, &format!("{cpu}, {memory} (may preempt)"));
    check(&asking("4001m", "401"), &node, &format!("{cpu}, {memory}"));
    check(
        &json!({}),
        &[(json!({ "status": { "allocatable": { "pods": "1" } } }), vec![json!({})])],
        "Too many pods (may preempt)",
    );
    // The largest init container or the total of the others, including the sidecars that have started by then, plus the
    // overhead.
    let asks = |cpu: &str| json!({ "resources": { "requests": { "cpu": cpu } } });
    let sidecar = |cpu: &str| with(asks(cpu), json!({ "restartPolicy": "Always" }));
    for (init, containers, overhead, expected) in [
        (json!([asks("3"), asks("3")]), json!([asks("1")]), "0", ""),
        (json!([asks("3")]), json!([asks("1")]), "1m", cpu),
        (json!([sidecar("1"), asks("2")]), json!([asks("2")]), "0", ""),
        (json!([sidecar("1"), asks("2001m")]), json!([asks("2")]), "0", cpu),
        (json!([asks("2"), sidecar("1")]), json!([asks("1"), asks("1001m")]), "0", cpu),
    ] {
        let overhead = json!({ "cpu": overhead });
        let pod = json!({ "spec": { "initContainers": init, "containers": containers, "overhead": overhead } });
        let expected = if expected.is_empty() { String::new() } else { format!("{expected} (may preempt)") };
        check(&pod, &node, &expected);
    }
}

#[test]
fn required_pod_affinity_and_anti_affinity_exclude_nodes() {
    let wants = |app: &str| affinity("podAffinity", "required", json!([pods_with_affinity(app)]));
    let avoids = |app: &str| affinity("podAntiAffinity", "required", json!([pods_with_affinity(app)]));
    let (lonely, crowded) =
        ("node(s) didn't match pod affinity rules", "node(s) didn't match pod anti-affinity rules (may preempt)");
    let node = [(json!({}), vec![labelled("db")]), (json!({}), vec![labelled("web")])];
    check(&wants("db"), &node, "");
    check(&wants("web"), &node, lonely);
    check(&avoids("db"), &node, crowded);
    check(&avoids("web"), &node, "");
    // The first pod of a group with affinity to itself can run anywhere, but only on nodes with the topology label.
    let group = with(labelled("group"), wants("group"));
    check(&group, &node, "");
    check(&wants("group"), &node, lonely);
    check(&group, &[(json!({ "metadata": { "labels": { "kubernetes.io/hostname": null } } }), vec![])], lonely);
    // Existing pods can exclude it.
    let avoided = "node(s) didn't satisfy existing pods anti-affinity rules (may preempt)";
    check(&labelled("noisy"), &[(json!({}), vec![avoids("noisy")])], avoided);
    check(&labelled("quiet"), &[(json!({}), vec![avoids("noisy")])], "");
    // A term applies to pods in its own namespace, in the namespaces that it names, or in all of them.
    let elsewhere = with(labelled("db"), json!({ "metadata": { "namespace": "prod" } }));
    let node = [(json!({}), vec![elsewhere])];
    for (change, is_meant) in [
        (json!({}), false),
        (json!({ "namespaces": ["prod"] }), true),
        (json!({ "namespaces": ["test"] }), false),
        (json!({ "namespaceSelector": {} }), true),
    ] {
        let term = with(pods_with_affinity("db"), change);
        let pod = affinity("podAntiAffinity", "required", json!([term]));
        check(&pod, &node, if is_meant { crowded } else { "" });
    }
}

#[test]
fn topology_spread_constraints_exclude_nodes() {
    let uneven = "node(s) didn't match pod topology spread constraints (may preempt)";
    let spread = |change: Value| {
        let constraint = json!({ "topologyKey": "kubernetes.io/hostname", "maxSkew": 1,
            "whenUnsatisfiable": "DoNotSchedule", "labelSelector": { "matchLabels": { "app": "web" } } });
        with(labelled("web"), json!({ "spec": { "topologySpreadConstraints": [with(constraint, change)] } }))
    };
    let web = |count: usize| (json!({}), vec![labelled("web"); count]);
    check(&spread(json!({})), &[web(1), web(1)], "");
    check(&spread(json!({})), &[web(1), web(0)], uneven);
    check(&spread(json!({ "maxSkew": 2 })), &[web(1), web(0)], "");
    check(&spread(json!({ "minDomains": 3 })), &[web(1), web(1)], uneven);
    let missing = "node(s) didn't match pod topology spread constraints (missing required label)";
    check(&spread(json!({ "topologyKey": "zone" })), &[web(0)], missing);
    // Nodes that the pod's node selector excludes do not count. Tainted nodes do, unless the constraint says otherwise.
    let here = json!({ "spec": { "nodeSelector": { "here": "" } } });
    let near = (json!({ "metadata": { "labels": { "here": "" } } }), vec![labelled("web")]);
    let far = [near, web(0)];
    check(&with(spread(json!({})), here.clone()), &far, "");
    check(&with(spread(json!({ "nodeAffinityPolicy": "Ignore" })), here), &far, uneven);
    let tainted = |effect: &str| {
        let taints = json!([{ "key": "k", "effect": effect }]);
        [web(1), (json!({ "spec": { "taints": taints } }), vec![])]
    };
    check(&spread(json!({})), &tainted("NoSchedule"), uneven);
    check(&spread(json!({ "nodeTaintsPolicy": "Honor" })), &tainted("NoSchedule"), "");
    check(&spread(json!({ "nodeTaintsPolicy": "Honor" })), &tainted("PreferNoSchedule"), uneven);
}

#[test]
fn claim_gets_the_smallest_volume_that_is_available_on_the_node() {
    let volume = |name: &str, size: &str, node: &str| -> Object {
        let field = json!({ "key": "kubernetes.io/hostname", "operator": "In", "values": [node] });
        let terms = json!([{ "matchExpressions": [field] }]);
        json!({ "kind": "PersistentVolume", "metadata": { "name": name, "uid": name }, "spec": {
            "capacity": { "storage": size }, "nodeAffinity": { "required": { "nodeSelectorTerms": terms } } } })
        .into()
    };
    let free = [volume("large", "9Gi", "n1"), volume("small", "5Gi", "n1"), volume("far", "1Gi", "n2")];
    let waiting = |is_provisioned: bool| {
        let claim: Object = json!({ "kind": "PersistentVolumeClaim", "metadata": { "name": "data" } }).into();
        UnboundClaim { claim, volumes: free.to_vec(), is_provisioned }
    };
    let nodes = nodes(&[(json!({}), vec![]), (json!({}), vec![])]);
    let chosen = |volumes: &Volumes, node: &str| {
        let chosen = volumes.choose(&nodes.get(node).expect("it is there").object)?;
        Some(
            chosen
                .iter()
                .map(|(_, volume)| volume.map_or("new", |volume| volume.name()).to_owned())
                .collect::<Vec<_>>(),
        )
    };
    let two = |is_provisioned| Volumes {
        holders: Vec::new(),
        bound: vec![],
        waiting: vec![waiting(is_provisioned), waiting(is_provisioned)],
        devices: None,
    };
    assert_eq!(chosen(&two(false), "n1"), Some(vec!["small".into(), "large".into()]));
    assert_eq!(chosen(&two(false), "n2"), None);
    assert_eq!(chosen(&two(true), "n2"), Some(vec!["far".into(), "new".into()]));
}

/// The node for preemption with the deleted pods, or the reason why preemption does not help.
fn room(change: Value, places: &[Place]) -> String {
    let (nodes, pod) = (nodes(places), pod("new", &change));
    let candidates: Vec<String> = nodes.all().map(|node| node.name().to_owned()).collect();
    match preempt_pods(&pod, &nodes, &Volumes::default(), &Profile::default(), &candidates, &[]) {
        Preemption::Made { node, victims } => {
            let names: Vec<&str> = victims.iter().map(Object::name).collect();
            format!("{node}: {}", names.join(" "))
        }
        Preemption::None(why) => why,
    }
}

#[test]
fn preemption_deletes_as_few_and_as_unimportant_pods_as_possible() {
    let of = |priority: i64, cpu: &str| with(asking(cpu, "0"), json!({ "spec": { "priority": priority } }));
    let node = |pods: Vec<Value>| (sized("4", "1000"), pods);
    // On one node: as few pods as possible, the least important first.
    assert_eq!(room(of(9, "2"), &[node(vec![of(5, "2"), of(3, "2")])]), "n1: n1-1");
    assert_eq!(room(of(9, "1"), &[node(vec![of(3, "1"), of(5, "2"), of(4, "1")])]), "n1: n1-0");
    assert_eq!(room(of(9, "4"), &[node(vec![of(3, "1"), of(5, "3")])]), "n1: n1-1 n1-0");
    // Between nodes: the one whose most important victim has the lowest priority, then the one with fewer victims.
    assert_eq!(room(of(9, "4"), &[node(vec![of(5, "4")]), node(vec![of(4, "4")])]), "n2: n2-0");
    assert_eq!(room(of(9, "4"), &[node(vec![of(4, "2"), of(4, "2")]), node(vec![of(4, "4")])]), "n2: n2-0");
    // No preemption happens for pods with the same priority, for a pod that would still not fit, or for one that never
    // preempts.
    let none = "0/1 nodes are available: 1 No preemption victims found for incoming pod.";
    assert_eq!(room(of(5, "2"), &[node(vec![of(5, "4")])]), none);
    let short = "0/1 nodes are available: 1 Insufficient cpu.";
    assert_eq!(room(of(9, "3"), &[node(vec![of(5, "2"), of(9, "2")])]), short);
    // Preemption can also help with topology spread constraints.
    let constraint = json!({ "topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule",
        "labelSelector": { "matchLabels": { "app": "web" } } });
    let web = with(of(9, "0"), labelled("web"));
    let spread = with(web, json!({ "spec": { "topologySpreadConstraints": [constraint] } }));
    assert_eq!(room(spread, &[node(vec![with(of(3, "0"), labelled("web"))]), node(vec![])]), "n1: n1-0");
    let polite = with(of(9, "2"), json!({ "spec": { "preemptionPolicy": "Never" } }));
    assert_eq!(room(polite, &[node(vec![of(5, "4")])]), "not eligible due to preemptionPolicy=Never.");
}
