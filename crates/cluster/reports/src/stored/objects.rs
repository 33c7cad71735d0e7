//! Summarizes nodes and pods in the words of `kubectl`.

use super::causes::Diagnosis;
use etcd::rpc::KeyValue;
use etcd::store::{KeyRange, RangeOptions};
use json::Value;
use kube_api::{Object, pods};
use kube_runtime::client::pods::is_done;
use protocol::{Details, Fact, NodeState, NodeView, Part, PodPhase, PodState, PodView};
use std::net::Ipv4Addr;
use world::cluster::Cluster;
use world::cluster::registry::{object, store};

/// The summary of a node.
pub(super) fn node(stored: &[u8]) -> Option<NodeView> {
    object(stored).as_ref().map(node_view)
}

/// The summary of a pod, with what links it to other objects.
#[derive(Clone, PartialEq)]
pub(super) struct StoredPod {
    /// Without its cause, its revision and whether it is a stand-in, which depend on more than the pod.
    pub view: PodView,
    /// See [`missing_programs`].
    pub missing_programs: Vec<String>,
    pub diagnosis: Diagnosis,
    /// The ports that its containers declare.
    pub ports: Vec<u64>,
    pub ip: Option<Ipv4Addr>,
    /// Whether that address leads to it and to no other pod.
    pub owns_ip: bool,
    /// The name of its ReplicaSet; empty if it has none.
    pub replica_set: String,
}

/// The revision that a Deployment has given to a ReplicaSet, or 0.
pub(super) fn revision(stored: &[u8]) -> Option<u32> {
    Some(
        object(stored)?.annotation("deployment.kubernetes.io/revision").and_then(|text| text.parse().ok()).unwrap_or(0),
    )
}

pub(super) fn stored_pod(stored: &[u8]) -> Option<StoredPod> {
    let pod = object(stored)?;
    let summary = summary(&pod);
    let count = |many: usize| u16::try_from(many).unwrap_or(u16::MAX);
    let view = PodView {
        namespace: pod.namespace().into(),
        name: pod.name().into(),
        node: pod.text("/spec/nodeName").into(),
        phase: PodPhase::of(pod.text("/status/phase")),
        ready: (count(summary.ready), count(summary.total)),
        state: pod_state(&pod, &summary.reason),
        status: summary.reason,
        cause: None,
        workload: workload(&pod),
        is_stand_in: false,
        is_unstored: false,
        revision: 0,
        restarts: u32::try_from(summary.restarts).unwrap_or(0),
    };
    let ports = pod.list("/spec/containers").iter().filter_map(|container| container["ports"].as_array()).flatten();
    let ports = ports.filter_map(|port| port["containerPort"].as_u64()).collect();
    let owner = pod.controller().filter(|owner| owner["kind"] == "ReplicaSet");
    let ip = pod.text("/status/podIP").parse().ok();
    let replica_set = owner.map_or("", |owner| owner.at("/name").text()).into();
    Some(StoredPod {
        view,
        missing_programs: missing_programs(&pod).map(str::to_owned).collect(),
        diagnosis: Diagnosis::of(&pod),
        ports,
        ip,
        owns_ip: own_address(&pod).is_some(),
        replica_set,
    })
}

/// The address of a pod, unless it shares that of its node, or has given it back.
pub(crate) fn own_address(pod: &Object) -> Option<Ipv4Addr> {
    pod.text("/status/podIP").parse().ok().filter(|_| !pod.flag("/spec/hostNetwork") && !is_done(pod))
}

/// What `kubectl` prints, except that a container that will be started again does not make its pod `Completed`.
pub(crate) fn summary(pod: &Object) -> pods::Summary {
    let mut summary = pods::summary(pod);
    if summary.reason == "Completed" && !is_done(pod) && pod.text("/spec/restartPolicy") == "Always" {
        summary.reason = "Restarting".into();
    }
    summary
}

/// The images of a pod whose programs Kubarium does not have.
pub(crate) fn missing_programs(pod: &Object) -> impl Iterator<Item = &str> {
    pod.list("/spec/containers").iter().filter_map(|container| {
        let (image, program) = (container.at("/image").text(), container.at("/command/0").text());
        let known = container_api::find(image);
        (known.is_unknown() && !known.has(program)).then_some(image)
    })
}

/// The workload that owns a pod. A Deployment's pods belong to one of its ReplicaSets, whose name ends with the hash of
/// the template.
pub(crate) fn workload(pod: &Object) -> String {
    let Some(owner) = pod.controller() else { return pod.name().into() };
    let (name, hash) = (owner.at("/name").text(), pod.label("pod-template-hash").unwrap_or("-"));
    name.strip_suffix(hash).and_then(|name| name.strip_suffix('-')).unwrap_or(name).into()
}

fn condition<'a>(object: &'a Object, kind: &str) -> Option<&'a Value> {
    object.list("/status/conditions").iter().find(|condition| condition["type"] == kind)
}

fn is_true(object: &Object, kind: &str) -> bool {
    condition(object, kind).is_some_and(|condition| condition["status"] == "True")
}

pub(crate) fn node_view(node: &Object) -> NodeView {
    let state = match condition(node, "Ready") {
        None => NodeState::Unknown,
        Some(condition) if condition["status"] == "True" => NodeState::Ready,
        Some(_) => NodeState::NotReady,
    };
    NodeView { name: node.name().into(), state, is_cordoned: node.flag("/spec/unschedulable") }
}

/// The state of a pod with this [`pod_status`]. The API has no list of the reasons for a failure, so it is the rest.
pub(crate) fn pod_state(pod: &Object, status: &str) -> PodState {
    let is_unschedulable = || condition(pod, "PodScheduled").is_some_and(|one| one["reason"] == "Unschedulable");
    match status {
        "Terminating" => PodState::Terminating,
        "Completed" | "Succeeded" => PodState::Completed,
        "Running" if is_true(pod, "Ready") => PodState::Ready,
        "Running" | "NotReady" => PodState::NotReady,
        "Pending" if is_unschedulable() => PodState::Unschedulable,
        "Pending" | "ContainerCreating" | "PodInitializing" | "SchedulingGated" => PodState::Starting,
        // `Init:1/2`
        _ if status.starts_with("Init:") && status.contains('/') => PodState::Starting,
        _ => PodState::Failing,
    }
}

/// A pod's status as a single word.
pub(crate) fn pod_status(pod: &Object) -> String {
    summary(pod).reason
}

/// Why a container is waiting, or how it ended; empty while it is running.
fn reason(container: &Value) -> &str {
    match container.at("/state/waiting/reason").text() {
        "" => container.at("/state/terminated/reason").text(),
        waiting => waiting,
    }
}

/// The panel of a node, a pod or a Service; `None` if the object does not exist.
pub(crate) fn details(cluster: &Cluster, part: &Part) -> Option<Details> {
    let (folder, name, facts): (_, _, fn(&Object) -> Vec<Fact>) = match part {
        Part::Node(name) => ("minions", name.clone(), node_facts),
        Part::Pod { namespace, name } => ("pods", format!("{namespace}/{name}"), pod_facts),
        Part::Service { namespace, name } => ("services/specs", format!("{namespace}/{name}"), service_facts),
        _ => return None,
    };
    let range = KeyRange::single(&format!("/registry/{folder}/{name}").as_str().into());
    let found = store(cluster)?.range(&range, RangeOptions::default()).ok()?;
    let object = object(&found.kvs.first()?.value)?;
    let mut facts: Vec<Fact> = facts(&object).into_iter().filter(|fact| !fact.value.is_empty()).collect();
    if matches!(part, Part::Pod { .. })
        && !is_true(&object, "Ready")
        && !object.text("/status/phase").starts_with("Succ")
    {
        let warning = || {
            warning(&world::cluster::registry::stored(cluster, &format!("/registry/events/{name}.")))
                .unwrap_or_default()
        };
        let why = Some(unready(&object)).filter(|why| !why.is_empty()).unwrap_or_else(warning);
        if !why.is_empty() {
            facts.insert(1, fact("Why it is not ready", why));
        }
    }
    let stand_in =
        |image| format!("Kubarium does not have the program of {image}, unless it is described or built here.");
    let notices = missing_programs(&object).map(stand_in).chain(ledger::of_object(&object));
    facts.extend(notices.map(|notice| fact("Not simulated", notice)));
    Some(Details { component: part.clone(), facts, ..Details::default() })
}

/// Why a pod is not ready, according to its conditions and containers.
fn unready(pod: &Object) -> String {
    let containers = pod.list("/status/containerStatuses").iter().chain(pod.list("/status/initContainerStatuses"));
    let message = containers.map(|of| of.at("/state/waiting/message").text()).find(|message| !message.is_empty());
    let unmet = || {
        let is_unmet =
            |condition: &&Value| condition["status"] == "False" && !condition.at("/message").text().is_empty();
        pod.list("/status/conditions").iter().find(is_unmet).map(|condition| condition.at("/message").text())
    };
    message.or_else(unmet).unwrap_or_default().into()
}

/// The latest event of type Warning.
fn warning(events: &[KeyValue]) -> Option<String> {
    let events = events.iter().filter_map(|kv| object(&kv.value)).filter(|event| event.text("/type") == "Warning");
    events.max_by_key(Object::revision).map(|event| event.text("/message").into())
}

/// `a=1, b=2`
fn pairs(object: &Object, pointer: &str) -> String {
    let pair = |(key, value): (&json::Key, &Value)| format!("{key}={}", value.text());
    object.map(pointer).into_iter().flatten().map(pair).collect::<Vec<_>>().join(", ")
}

fn service_facts(service: &Object) -> Vec<Fact> {
    let port =
        |port: &Value| format!("{} → {} of the pods", port["port"], port.get("targetPort").unwrap_or(&port["port"]));
    vec![
        fact("Type", service.text("/spec/type")),
        fact("Cluster IP", service.text("/spec/clusterIP")),
        fact("Selector", pairs(service, "/spec/selector")),
        fact("Ports", service.list("/spec/ports").iter().map(port).collect::<Vec<_>>().join(", ")),
    ]
}

fn fact(name: &str, value: impl Into<String>) -> Fact {
    Fact { name: name.into(), value: value.into() }
}

fn node_facts(node: &Object) -> Vec<Fact> {
    let address = node.list("/status/addresses").iter().find(|address| address["type"] == "InternalIP");
    let mut facts = vec![
        fact("Status", node_view(node).status()),
        fact("Address", address.map_or("", |address| address.at("/address").text())),
        fact("Pod network", node.text("/spec/podCIDR")),
        fact("Kubelet", node.text("/status/nodeInfo/kubeletVersion")),
        fact("CPU", node.text("/status/capacity/cpu")),
        fact("Memory", node.text("/status/capacity/memory")),
    ];
    for taint in node.list("/spec/taints") {
        facts.push(fact("Taint", format!("{}:{}", taint.at("/key").text(), taint.at("/effect").text())));
    }
    for condition in node.list("/status/conditions") {
        let why = condition.at("/reason").text();
        facts.push(fact(condition.at("/type").text(), format!("{} ({why})", condition.at("/status").text())));
    }
    facts
}

fn pod_facts(pod: &Object) -> Vec<Fact> {
    let owner = pod.controller().map(|owner| format!("{} {}", owner.at("/kind").text(), owner.at("/name").text()));
    let node = pod.text("/spec/nodeName");
    let mut facts = vec![fact("Status", pod_status(pod))];
    let statuses = pod.list("/status/containerStatuses");
    for container in pod.list("/spec/containers") {
        let name = container.at("/name").text();
        let status = statuses.iter().find(|status| status["name"] == name);
        let state = status.map_or_else(String::new, |status| format!(", {}", container_state(status)));
        facts.push(fact(&format!("Container {name}"), format!("image {}{state}", container.at("/image").text())));
    }
    facts.extend([
        fact("Node", if node.is_empty() { "none yet" } else { node }),
        fact("Controlled by", owner.unwrap_or_default()),
        fact("Labels", pairs(pod, "/metadata/labels")),
        fact("IP", pod.text("/status/podIP")),
        fact("Phase", pod.text("/status/phase")),
        fact("Namespace", pod.namespace()),
        fact("Started", pod.text("/status/startTime")),
        fact("Deleted", pod.text("/metadata/deletionTimestamp")),
    ]);
    facts
}

/// A container's state and restart count.
fn container_state(status: &Value) -> String {
    let (mut words, ready) = match reason(status) {
        "" if status.pointer("/state/running").is_some() => {
            ("running".to_owned(), status["ready"] == Value::Bool(true))
        }
        "" => ("waiting".to_owned(), true),
        reason => (reason.to_owned(), true),
    };
    if !ready {
        words.push_str(", not ready");
    }
    match status["restartCount"].as_i64() {
        None | Some(0) => {}
        Some(1) => words.push_str(", restarted once"),
        Some(times) => words.push_str(&format!(", restarted {times} times")),
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn view(stored: &[u8]) -> Option<PodView> {
        stored_pod(stored).map(|pod| pod.view)
    }

    fn check(status: Value, deleted: bool, expected: &str) {
        let mut pod = json!({"kind": "Pod", "metadata": {"name": "web", "namespace": "default"}, "status": status});
        if deleted {
            pod["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z".into();
        }
        pod["spec"]["initContainers"] = pod["status"]["initContainerStatuses"].clone();
        assert_eq!(view(pod.to_string().as_bytes()).map(|pod| pod.status).as_deref(), Some(expected));
    }

    fn containers(states: &[Value]) -> Value {
        let of = |state: &Value| json!({"name": "c", "state": state, "ready": state.get("running").is_some()});
        states.iter().map(of).collect()
    }

    #[test]
    fn a_pod_has_the_status_of_its_containers() {
        let running = json!({"running": {}});
        let waiting = json!({"waiting": {"reason": "ContainerCreating"}});
        let completed = json!({"terminated": {"reason": "Completed", "exitCode": 0}});
        check(json!({"phase": "Pending"}), false, "Pending");
        check(
            json!({"phase": "Pending", "containerStatuses": containers(std::slice::from_ref(&waiting))}),
            false,
            "ContainerCreating",
        );
        let run = json!({"phase": "Running", "containerStatuses": containers(std::slice::from_ref(&running))});
        check(run.clone(), false, "Running");
        check(run, true, "Terminating");
        check(
            json!({"phase": "Succeeded", "containerStatuses": containers(std::slice::from_ref(&completed))}),
            true,
            "Completed",
        );
        check(
            json!({"phase": "Running", "containerStatuses": containers(&[completed.clone(), running])}),
            false,
            "NotReady",
        );
        check(json!({"phase": "Failed", "reason": "Evicted"}), false, "Evicted");
        let init = containers(&[completed, json!({"running": {}})]);
        check(
            json!({"phase": "Pending", "initContainerStatuses": init, "containerStatuses": containers(&[waiting])}),
            false,
            "Init:1/2",
        );
    }

    #[test]
    fn a_node_has_the_status_that_kubectl_prints() {
        let status = |ready: &str, closed: bool| {
            let conditions = json!([{"type": "Ready", "status": ready}]);
            let node = json!({"metadata": {"name": "worker1"}, "spec": {"unschedulable": closed}, "status": {"conditions": conditions}});
            super::node(node.to_string().as_bytes()).map(|node| node.status()).unwrap_or_default()
        };
        assert_eq!(status("True", false), "Ready");
        assert_eq!(status("Unknown", false), "NotReady");
        assert_eq!(status("True", true), "Ready,SchedulingDisabled");
    }

    #[test]
    fn a_running_pod_is_only_ready_if_its_condition_says_so() {
        let state = |status: &str, ready: &str| {
            pod_state(&Object::from(json!({"status": {"conditions": [{"type": "Ready", "status": ready}]}})), status)
        };
        assert_eq!(state("Running", "True"), PodState::Ready);
        assert_eq!(state("Running", "False"), PodState::NotReady);
        assert_eq!(state("Init:0/2", "False"), PodState::Starting);
        assert_eq!(state("OOMKilled", "False"), PodState::Failing);
    }

    #[test]
    fn values_other_than_pods_are_ignored() {
        assert_eq!(view(b"by hand"), None);
        assert_eq!(view(b"{}"), None);
    }
}
