//! Computes the status of a pod (`pkg/kubelet/kubelet_pods.go`, `generateAPIPodStatus`).

use super::admission::REJECTED;
use super::runtime::{Container, Sandbox};
use super::worker::{Lifecycle, PodWorker};
use json::{Map, Text, Value, json};
use kube_api::Object;
use kube_api::pods::quality_of_service;
use kube_runtime::Clock;
use sim::Time;
use std::sync::LazyLock;

/// The common context for the statuses of a node's pods.
pub(super) struct Place<'a> {
    pub(super) now: Time,
    pub(super) clock: Clock,
    pub(super) node_ip: &'a str,
}

/// Computes the current status of a pod.
pub(super) fn status(place: &Place, worker: &PodWorker, sandbox: Option<&Sandbox>) -> Value {
    let pod = &worker.pod;
    let init = statuses(place, worker, sandbox, "initContainers");
    let main = statuses(place, worker, sandbox, "containers");
    let ephemeral = statuses(place, worker, sandbox, "ephemeralContainers");
    let is_initialized = has_begun(&main) || is_initialized(worker, &init);
    let phase = phase(worker, sandbox, &init, &main, is_initialized);
    // Room for the fields of a running pod.
    let mut status = Value::from(Map::with_capacity(12));
    if let Some(generation) = pod.number("/metadata/generation") {
        status["observedGeneration"] = generation.into();
    }
    status["phase"] = phase.into();
    status["conditions"] = conditions(place, worker, sandbox, &init, &main, phase, is_initialized);
    if let Some((reason, message)) = worker.failure.as_ref().filter(|_| phase == "Failed") {
        status["message"] = message.as_str().into();
        status["reason"] = reason.as_str().into();
    }
    if let Some(node) = pod.pointer("/status/nominatedNodeName") {
        status["nominatedNodeName"] = node.clone();
    }
    status["hostIP"] = place.node_ip.into();
    status["hostIPs"] = json!([{ "ip": place.node_ip }]);
    // The address is reported together with the first started container.
    let has_begun =
        |container: &Value| container["state"].get("waiting").is_none() || container["lastState"] != json!({});
    let has_news = !worker.reasons.is_empty() || init.iter().chain(&main).any(has_begun);
    if let Some(sandbox) = sandbox.filter(|_| has_news) {
        let ip = if sandbox.ip.is_empty() { place.node_ip } else { &sandbox.ip };
        status["podIP"] = ip.into();
        status["podIPs"] = json!([{ "ip": ip }]);
    }
    status["startTime"] =
        pod.pointer("/status/startTime").cloned().unwrap_or_else(|| place.clock.stamp(worker.started).into());
    if !init.is_empty() {
        status["initContainerStatuses"] = init.into();
    }
    let is_rejected = worker.failure.as_ref().is_some_and(|(_, why)| why.starts_with(REJECTED));
    if !is_rejected {
        status["containerStatuses"] = by_name(main);
    }
    if !ephemeral.is_empty() {
        status["ephemeralContainerStatuses"] = by_name(ephemeral);
    }
    status["qosClass"] = quality(pod).into();
    resources(&pod["spec"], &mut status);
    if let Some(claims) = pod.pointer("/status/resourceClaimStatuses") {
        status["resourceClaimStatuses"] = claims.clone();
    }
    status
}

/// The statuses in the order of the containers' names (`SortedContainerStatuses`). Those of init containers keep the
/// order of the specification.
fn by_name(mut statuses: Vec<Value>) -> Value {
    statuses.sort_by(|one, other| one["name"].as_str().cmp(&other["name"].as_str()));
    statuses.into()
}

/// The quality of service class that the API server has given a pod. It is computed for a static pod without a mirror
/// pod (`pkg/apis/core/v1/helper/qos`, `GetPodQOS`).
pub(super) fn quality(pod: &Value) -> &str {
    pod["status"]["qosClass"].as_str().unwrap_or_else(|| quality_of_service(pod))
}

fn statuses(place: &Place, worker: &PodWorker, sandbox: Option<&Sandbox>, list: &str) -> Vec<Value> {
    let pod = &worker.pod;
    let is_ephemeral = list == "ephemeralContainers";
    let has_init = !pod.list("/spec/initContainers").is_empty();
    pod["spec"][list]
        .items()
        .iter()
        .map(|spec| {
            let name = spec["name"].text();
            let (last, before) =
                (sandbox.and_then(|sandbox| sandbox.last(name)), sandbox.and_then(|sandbox| sandbox.previous(name)));
            let reason = worker.reasons.get(name);
            let mut status = container_status(place, worker, spec, (last, before), reason, has_init && !is_ephemeral);
            if is_ephemeral {
                // Ephemeral containers are never ready.
                status["ready"] = false.into();
                if let Some(fields) = status.as_object_mut() {
                    fields.remove("started");
                }
            }
            status
        })
        .collect()
}

fn container_status(
    place: &Place,
    worker: &PodWorker,
    spec: &Value,
    (last, before): (Option<&Container>, Option<&Container>),
    reason: Option<&(String, String)>,
    has_init: bool,
) -> Value {
    let name = spec["name"].text();
    let waits = |reason: &str, message: &str| {
        let mut waiting = json!({ "reason": reason });
        if !message.is_empty() {
            waiting["message"] = message.into();
        }
        json!({ "waiting": waiting })
    };
    let mut status = json!({ "name": name, "state": {}, "lastState": {}, "ready": false, "restartCount": 0 });
    // Room for the usual fields below.
    status.make_object().reserve(if last.is_some() { 7 } else { 4 });
    let exit = last.and_then(|last| last.exit(place.now).map(|exit| (last, exit)));
    match (last, exit, reason) {
        (None, _, reason) => {
            let by_default = if has_init { "PodInitializing" } else { "ContainerCreating" };
            let (reason, message) = reason.map_or((by_default, ""), |(reason, message)| (reason, message));
            status["state"] = waits(reason, message);
        }
        (Some(_), Some((last, exit)), Some((reason, message))) => {
            status["state"] = waits(reason, message);
            status["lastState"] = terminated(place, spec, last, exit);
        }
        (Some(last), None, _) => {
            status["state"] = json!({ "running": { "startedAt": place.clock.stamp(last.started) } });
        }
        (Some(_), Some((last, exit)), None) => status["state"] = terminated(place, spec, last, exit),
    }
    if let Some(exit) = before.and_then(|before| before.exit(place.now))
        && status["lastState"] == json!({})
    {
        status["lastState"] = before.map_or(Value::Null, |before| terminated(place, spec, before, exit));
    }
    let is_running = last.is_some() && exit.is_none();
    let is_sidecar = spec["restartPolicy"] == "Always";
    let is_init =
        has_init && worker.pod.list("/spec/initContainers").iter().any(|init_container| init_container["name"] == name);
    let has_started = is_running && probe_says(worker, name, spec, "startupProbe", false);
    let is_ready = match is_init && !is_sidecar {
        true => exit.is_some_and(|(_, (_, code))| code == 0) && reason.is_none(),
        false => has_started && probe_says(worker, name, spec, "readinessProbe", false),
    };
    status["ready"] = is_ready.into();
    status["restartCount"] = last.map_or(0, |last| last.attempt).into();
    let image = spec["image"].text();
    status["image"] = match last {
        // The runtime reports the name (`kuberuntime_container.go`, `toKubeContainerStatus`).
        Some(last) => full_name(&last.image).into(),
        None => image.into(),
    };
    status["imageID"] = last.map_or(Text::default(), |last| last.image_id.clone()).into();
    if let Some(last) = last {
        status["containerID"] = ["containerd://", &last.id].concat().into();
    }
    status["started"] = if is_init && !is_sidecar { is_running.into() } else { has_started.into() };
    if last.is_some() {
        resources(spec, &mut status);
    }
    let mounts: Vec<Value> = spec["volumeMounts"].items().iter().map(mount).collect();
    if !mounts.is_empty() {
        status["volumeMounts"] = mounts.into();
    }
    if last.is_some() {
        status["user"] = user(&worker.pod, spec);
    }
    status
}

/// The user and groups of a container's first process. Most containers run as root, and share the value.
fn user(pod: &Object, spec: &Value) -> Value {
    static ROOT: LazyLock<Value> = LazyLock::new(|| of(0, 0, &[0]));
    fn of(uid: u32, gid: u32, groups: &[u32]) -> Value {
        let groups: Vec<Value> = groups.iter().map(|group| u64::from(*group).into()).collect();
        json!({ "linux": { "uid": u64::from(uid), "gid": u64::from(gid), "supplementalGroups": groups } })
    }
    let user = super::security::user(pod, spec);
    if user.uid == 0 && user.groups == [0] { ROOT.clone() } else { of(user.uid, user.gid, &user.groups) }
}

fn resources(spec: &Value, status: &mut Value) {
    let asked = spec["resources"].as_object().is_some_and(|resources| !resources.is_empty());
    if let Some(requests) = spec["resources"].get("requests").filter(|_| asked) {
        status["allocatedResources"] = requests.clone();
    }
    status["resources"] = if asked { spec["resources"].clone() } else { json!({}) };
}

fn mount(mount: &Value) -> Value {
    let mut status: Map = Map::new();
    for field in ["name", "mountPath", "readOnly"] {
        if let Some(value) = mount.get(field) {
            status.insert(field, value.clone());
        }
    }
    if mount["readOnly"] == true {
        status.insert("recursiveReadOnly", "Disabled".into());
    }
    status.into()
}

fn terminated(place: &Place, spec: &Value, container: &Container, (at, code): (Time, i64)) -> Value {
    let by_code = if code == 0 { "Completed" } else { "Error" };
    let mut terminated = json!({ "exitCode": code, "reason": container.reason.unwrap_or(by_code) });
    let wants_log = spec["terminationMessagePolicy"] == "FallbackToLogsOnError" && code != 0;
    let message = match container.message.is_empty() && wants_log {
        true => last_lines(&container.printed.lines(|at| at <= place.now)),
        false => container.message.clone(),
    };
    if !message.is_empty() {
        terminated["message"] = message.into();
    }
    // A container that never ran has no start time.
    let started = if container.reason == Some("StartError") { Time::ZERO } else { container.started };
    let stamp =
        |time: Time| if time == Time::ZERO { "1970-01-01T00:00:00Z".to_owned() } else { place.clock.stamp(time) };
    terminated["startedAt"] = stamp(started).into();
    terminated["finishedAt"] = place.clock.stamp(at).into();
    terminated["containerID"] = format!("containerd://{}", container.id).into();
    json!({ "terminated": terminated })
}

/// The end of a log, which replaces a missing termination message (`pkg/kubelet/container`,
/// `MaxContainerTerminationMessageLogLength`, `…LogLines`).
fn last_lines(log: &[(Time, String)]) -> String {
    let lines: String = log.iter().skip(log.len().saturating_sub(80)).map(|(_, line)| format!("{line}\n")).collect();
    let start = (lines.len().saturating_sub(2_048)..).find(|at| lines.is_char_boundary(*at)).unwrap_or(0);
    lines[start..].to_owned()
}

fn probe_says(worker: &PodWorker, name: &str, spec: &Value, which: &'static str, before: bool) -> bool {
    if spec.get(which).is_none_or(Value::is_null) {
        return true;
    }
    worker.probes.get(&(name.to_owned(), which)).and_then(|probe| probe.verdict).unwrap_or(before)
}

/// The name of an image, including its tag.
pub(super) fn normalized(image: &str) -> String {
    let last = image.rsplit('/').next().unwrap_or(image);
    if last.contains(':') || image.contains('@') { image.to_owned() } else { format!("{image}:latest") }
}

/// The full name of an image, with registry, folder and tag (`distribution/reference`, `ParseNormalizedNamed`).
pub(super) fn full_name(image: &str) -> String {
    let image = normalized(image);
    match image.split_once('/') {
        None => format!("docker.io/library/{image}"),
        Some((registry, _)) if registry.contains(['.', ':']) || registry == "localhost" => image,
        Some(_) => format!("docker.io/{image}"),
    }
}

/// A value in the format of a digest, which is the same for the same image.
pub(super) fn image_id(image: &str) -> String {
    use sha2::Digest;
    format!("sha256:{}", base16ct::lower::encode_string(&sha2::Sha256::digest(normalized(image))))
}

/// Whether one of the containers has started, which requires that all init containers are finished. Sidecars may have
/// ended since.
fn has_begun(main: &[Value]) -> bool {
    main.iter().any(|container| container["state"].get("waiting").is_none() || container["lastState"] != json!({}))
}

/// Whether all init containers have finished, or, for sidecars, started.
fn is_initialized(worker: &PodWorker, init: &[Value]) -> bool {
    worker.pod.list("/spec/initContainers").iter().zip(init).all(|(spec, status)| {
        if spec["restartPolicy"] == "Always" { status["started"] == true } else { status["ready"] == true }
    })
}

fn phase(
    worker: &PodWorker,
    sandbox: Option<&Sandbox>,
    init: &[Value],
    main: &[Value],
    is_initialized: bool,
) -> &'static str {
    // A pod that could still have running containers has not failed yet (`status_manager.go`, `mergePodStatus`).
    if worker.failure.is_some() && (worker.lifecycle >= Lifecycle::Terminated || sandbox.is_none()) {
        return "Failed";
    }
    let policy = worker.restart_policy();
    let code = |status: &Value| status["state"]["terminated"]["exitCode"].as_i64();
    if !is_initialized {
        let has_failed =
            policy == "Never" && init.iter().any(|container| code(container).is_some_and(|code| code != 0));
        return if has_failed && worker.lifecycle >= Lifecycle::Terminated { "Failed" } else { "Pending" };
    }
    let (mut running, mut waiting, mut stopped, mut succeeded) = (0, 0, 0, 0);
    for status in main {
        if status["state"].get("running").is_some() {
            running += 1;
        } else if let Some(code) = code(status) {
            stopped += 1;
            succeeded += i64::from(code == 0);
        } else if status["lastState"].get("terminated").is_some() {
            stopped += 1;
        } else {
            waiting += 1;
        }
    }
    let is_over = worker.lifecycle >= Lifecycle::Terminated;
    match (waiting, running) {
        (1.., _) if is_over => "Failed",
        (1.., _) => "Pending",
        (_, 1..) => "Running",
        _ if stopped == 0 => "Pending",
        // It is only reported as finished once everything has been removed.
        _ if !is_over => "Running",
        _ if stopped == succeeded => "Succeeded",
        _ => "Failed",
    }
}

fn conditions(
    place: &Place,
    worker: &PodWorker,
    sandbox: Option<&Sandbox>,
    init: &[Value],
    main: &[Value],
    phase: &str,
    is_initialized: bool,
) -> Value {
    let names = |unready: &mut dyn Iterator<Item = &Value>| {
        let unready = unready.filter(|container| container["ready"] != true);
        let names: Vec<&str> = unready.filter_map(|container| container["name"].as_str()).collect();
        format!("[{}]", names.join(" "))
    };
    let sidecars = worker.pod.list("/spec/initContainers").iter().zip(init);
    let sidecars = sidecars.filter(|(spec, _)| spec["restartPolicy"] == "Always").map(|(_, status)| status);
    let mut all = sidecars.chain(main);
    let is_ready = all.clone().all(|container| container["ready"] == true) && !matches!(phase, "Succeeded" | "Failed");
    let unready: (bool, &str, String) = match (is_ready, phase) {
        (true, _) => (true, "", String::new()),
        (_, "Succeeded") => (false, "PodCompleted", String::new()),
        (_, "Failed") => (false, "PodFailed", String::new()),
        _ => (false, "ContainersNotReady", format!("containers with unready status: {}", names(&mut all))),
    };
    let initialized = match is_initialized {
        true if phase == "Succeeded" => (true, "PodCompleted", String::new()),
        true => (true, "", String::new()),
        false => (
            false,
            "ContainersNotInitialized",
            format!("containers with incomplete status: {}", names(&mut init.iter())),
        ),
    };
    let has_network = sandbox.is_some_and(|sandbox| sandbox.is_ready);
    let own = [
        ("PodReadyToStartContainers", (has_network, "", String::new())),
        ("Initialized", initialized),
        ("Ready", gated(worker, unready.clone())),
        ("ContainersReady", unready),
        ("PodScheduled", (true, "", String::new())),
    ];
    let before = worker.pod.list("/status/conditions");
    let generation = worker.pod.number("/metadata/generation");
    const RESIZE: &str = "PodResizePending";
    let is_own = |kind: &Value| kind == RESIZE || own.iter().any(|(name, _)| kind == name);
    let mut conditions = Vec::with_capacity(own.len());
    conditions.extend(before.iter().filter(|condition| !is_own(&condition["type"])).cloned());
    for (kind, (is_true, reason, message)) in &own {
        let value = if *is_true { "True" } else { "False" };
        let old = before.iter().find(|condition| condition["type"] == *kind && condition["status"] == value);
        let since = old.map(|old| old["lastTransitionTime"].clone()).filter(|since| !since.is_null());
        let fields = [
            Some(("type", (*kind).into())),
            generation.map(|generation| ("observedGeneration", generation.into())),
            Some(("status", value.into())),
            Some(("lastProbeTime", Value::Null)),
            Some(("lastTransitionTime", since.unwrap_or_else(|| place.clock.stamp(place.now).into()))),
            (!reason.is_empty()).then(|| ("reason", (*reason).into())),
            (!message.is_empty()).then(|| ("message", message.as_str().into())),
        ];
        // Most conditions stay the same, and are shared.
        let is_same = |old: &&Value| {
            let mut old = old.as_object().into_iter().flatten();
            fields.iter().flatten().all(|(name, value)| old.next().is_some_and(|old| old.0 == name && old.1 == value))
                && old.next().is_none()
        };
        conditions.push(old.filter(is_same).cloned().unwrap_or_else(|| Map::of_present(fields).into()));
    }
    if let Some((reason, message)) = &worker.resize {
        let since = before.iter().find(|condition| condition["type"] == RESIZE && condition["reason"] == *reason);
        let since = since.map_or_else(|| place.clock.stamp(place.now).into(), |old| old["lastTransitionTime"].clone());
        conditions.push(json!({ "type": RESIZE, "status": "True", "lastProbeTime": null, "lastTransitionTime": since,
            "reason": reason, "message": message }));
    }
    // The pod was evicted because of node pressure, not because it exceeded its own limits.
    let evicted = worker.failure.as_ref().filter(|(_, message)| message.starts_with("The node was low"));
    if let Some((_, message)) =
        evicted.filter(|_| !before.iter().any(|condition| condition["type"] == "DisruptionTarget"))
    {
        conditions.push(json!({ "type": "DisruptionTarget", "status": "True", "lastProbeTime": null,
            "lastTransitionTime": place.clock.stamp(place.now), "reason": "TerminationByKubelet", "message": message }));
    }
    conditions.into()
}

/// A pod with readiness gates also requires these conditions to be ready.
fn gated(worker: &PodWorker, ready: (bool, &'static str, String)) -> (bool, &'static str, String) {
    let is_true = |kind: &Value| {
        worker
            .pod
            .list("/status/conditions")
            .iter()
            .any(|condition| condition["type"] == *kind && condition["status"] == "True")
    };
    let gates = worker.pod.list("/spec/readinessGates").iter().map(|gate| &gate["conditionType"]);
    match gates.filter(|gate| !is_true(gate)).find_map(Value::as_str) {
        Some(gate) if ready.0 => (
            false,
            "ReadinessGatesNotReady",
            format!("corresponding condition of pod readiness gate \"{gate}\" does not exist."),
        ),
        _ => ready,
    }
}
