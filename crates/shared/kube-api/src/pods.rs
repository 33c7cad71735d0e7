//! Derives the properties of pods from their objects.

use calendar::rfc3339;
use json::{Value, json};

use crate::{Object, quantity};

/// The kernel settings that every pod may change, because they only affect the pod itself.
pub const SYSCTLS: [&str; 10] = [
    "kernel.shm_rmid_forced",
    "net.ipv4.ip_local_port_range",
    "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.ip_unprivileged_port_start",
    "net.ipv4.ping_group_range",
    "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl",
    "net.ipv4.tcp_keepalive_probes",
    "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_syncookies",
];

/// `Guaranteed`, `Burstable` or `BestEffort` (`pkg/apis/core/v1/helper/qos`).
pub fn quality_of_service(pod: &Value) -> &'static str {
    let (mut any, mut guaranteed) = (false, true);
    let mut look = |resources: &Value| {
        for resource in ["cpu", "memory"] {
            let amount = |which: &str| resources[which][resource].as_str().and_then(quantity::milli);
            let (request, limit) = (amount("requests").unwrap_or(0), amount("limits").unwrap_or(0));
            any |= request > 0 || limit > 0;
            guaranteed &= limit > 0 && request == limit;
        }
    };
    match &pod["spec"]["resources"] {
        // Pod-level resources take precedence over those of the containers.
        whole if has_resources(whole) => look(whole),
        _ => {
            let all = ["initContainers", "containers"].into_iter().flat_map(|list| pod["spec"][list].as_array());
            all.flatten().for_each(|container| look(&container["resources"]));
        }
    }
    match (any, guaranteed) {
        (false, _) => "BestEffort",
        (true, true) => "Guaranteed",
        _ => "Burstable",
    }
}

/// Whether pod-level `resources` are set (`IsPodLevelResourcesSet`).
pub fn has_resources(whole: &Value) -> bool {
    ["requests", "limits"].iter().any(|which| whole[which].as_object().is_some_and(|amounts| !amounts.is_empty()))
}

/// The summary of a pod as `kubectl get pods` prints it (`pkg/printers/internalversion/printers.go`, `printPod`).
#[derive(Debug)]
pub struct Summary {
    /// The number of ready containers and of all containers, including sidecars.
    pub ready: usize,
    pub total: usize,
    /// The pod's state as a single word: `Running`, `CrashLoopBackOff`.
    pub reason: String,
    pub restarts: i64,
    /// When a container last ended before a restart, in seconds of Unix time.
    pub last_restart: Option<i64>,
}

fn state<'a>(status: &'a Value, which: &str) -> Option<&'a Value> {
    status["state"].get(which).filter(|state| state.is_object())
}

/// The reason for a container that ended without one: `Signal:9`, `ExitCode:1`.
fn ending(terminated: &Value) -> String {
    match terminated["signal"].as_i64() {
        Some(signal) if signal != 0 => format!("Signal:{signal}"),
        _ => format!("ExitCode:{}", terminated["exitCode"].as_i64().unwrap_or(0)),
    }
}

fn restarted(status: &Value) -> Option<i64> {
    rfc3339::parse(status["lastState"]["terminated"]["finishedAt"].as_str()?)
}

/// Whether an init container is a sidecar, which keeps running beside the other containers.
fn is_sidecar(object: &Object, name: &str) -> bool {
    let named = object.list("/spec/initContainers").iter().find(|container| container["name"] == name);
    named.is_some_and(|container| container["restartPolicy"] == "Always")
}

/// Whether a condition of the pod is true.
pub fn has_condition(object: &Object, kind: &str) -> bool {
    object.list("/status/conditions").iter().any(|c| c["type"] == kind && c["status"] == "True")
}

/// Summarizes a pod.
pub fn summary(object: &Object) -> Summary {
    let sidecars =
        object.list("/spec/initContainers").iter().filter(|container| container["restartPolicy"] == "Always").count();
    let mut found = Summary {
        ready: 0,
        total: object.list("/spec/containers").len() + sidecars,
        reason: match (object.text("/status/reason"), object.text("/status/phase")) {
            ("", phase) => phase.to_owned(),
            (reason, _) => reason.to_owned(),
        },
        restarts: 0,
        last_restart: None,
    };
    let gated = |c: &Value| c["type"] == "PodScheduled" && c["reason"] == "SchedulingGated";
    if object.list("/status/conditions").iter().any(gated) {
        found.reason = "SchedulingGated".into();
    }
    let initializing = init_containers(object, &mut found);
    if !initializing || has_condition(object, "Initialized") {
        containers(object, &mut found);
    }
    if object.is_terminating() {
        let phase = object.text("/status/phase");
        if object.text("/status/reason") == "NodeLost" {
            found.reason = "Unknown".into();
        } else if phase != "Succeeded" && phase != "Failed" {
            found.reason = "Terminating".into();
        }
    }
    found
}

/// Whether an init container has not finished.
fn init_containers(object: &Object, found: &mut Summary) -> bool {
    let total = object.list("/spec/initContainers").len();
    for (at, status) in object.list("/status/initContainerStatuses").iter().enumerate() {
        let sidecar = is_sidecar(object, status["name"].text());
        found.restarts += status["restartCount"].as_i64().unwrap_or(0);
        found.last_restart = found.last_restart.max(restarted(status));
        match (state(status, "terminated"), state(status, "waiting")) {
            (Some(terminated), _) if terminated["exitCode"].as_i64().unwrap_or(0) == 0 => continue,
            _ if sidecar && status["started"] == true => {
                found.ready += usize::from(status["ready"] == true);
                continue;
            }
            (Some(terminated), _) => {
                let why = match terminated["reason"].text() {
                    "" => ending(terminated),
                    reason => reason.to_owned(),
                };
                found.reason = format!("Init:{why}");
            }
            (_, Some(waiting)) if !matches!(waiting["reason"].text(), "" | "PodInitializing") => {
                found.reason = format!("Init:{}", waiting["reason"].text());
            }
            _ => found.reason = format!("Init:{at}/{total}"),
        }
        return true;
    }
    false
}

fn containers(object: &Object, found: &mut Summary) {
    // Restarts of finished init containers do not count, but those of sidecars do.
    let sidecar = |status: &&Value| is_sidecar(object, status["name"].text());
    let initial = object.list("/status/initContainerStatuses").iter().filter(sidecar);
    (found.restarts, found.last_restart) = initial.fold((0, None), |(restarts, last), status| {
        (restarts + status["restartCount"].as_i64().unwrap_or(0), last.max(restarted(status)))
    });
    let mut running = false;
    for status in object.list("/status/containerStatuses").iter().rev() {
        found.restarts += status["restartCount"].as_i64().unwrap_or(0);
        found.last_restart = found.last_restart.max(restarted(status));
        let waiting = state(status, "waiting").map_or("", |waiting| waiting["reason"].text());
        match (waiting, state(status, "terminated")) {
            ("", Some(terminated)) => {
                found.reason = match terminated["reason"].text() {
                    "" => ending(terminated),
                    reason => reason.to_owned(),
                };
            }
            ("", None) => {
                if status["ready"] == true && state(status, "running").is_some() {
                    running = true;
                    found.ready += 1;
                }
            }
            (waiting, _) => found.reason = waiting.to_owned(),
        }
    }
    // One container has finished, another one is still running.
    if found.reason == "Completed" && running {
        found.reason = if has_condition(object, "Ready") { "Running" } else { "NotReady" }.into();
    }
}

/// The conditions by which a client can hide pods that have finished.
pub(crate) fn conditions(object: &Object) -> Value {
    let done = |reason: &str, message: &str| json!([{ "type": "Completed", "status": "True", "reason": reason, "message": message }]);
    match object.text("/status/phase") {
        "Succeeded" => done("Succeeded", "The pod has completed successfully."),
        "Failed" => done("Failed", "The pod failed."),
        _ => Value::Null,
    }
}
