//! Says of one object whether it has reached the state that was asked for. The rules for workloads are those of
//! `kubectl rollout status` (`k8s.io/kubectl/pkg/polymorphichelpers/rollout_status.go`).

use crate::stored::objects::{pod_state, pod_status, summary};
use calendar::micros::SECOND;
use json::Value;
use kube_api::Object;
use protocol::PodState;

/// The kinds that own pods.
pub(super) const WORKLOADS: [&str; 6] =
    ["Deployment", "StatefulSet", "DaemonSet", "Job", "ReplicaSet", "ReplicationController"];

/// How far an object has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    /// It can stay as it is.
    Settled,
    /// A component is at work on it. The words are those of [`protocol::Story::awaits`].
    Moving(&'static str),
    /// A workload lacks pods, or has some to replace.
    Incomplete,
    /// With the reason, which continues a sentence about the object.
    Stuck(String),
    Failed,
}

impl Progress {
    /// `idle` is the time since the object was last written.
    pub fn of(object: &Object, idle: u64) -> Self {
        match object.kind() {
            "Pod" => of_pod(object, idle),
            _ if object.is_terminating() => Self::Moving("Waiting for a controller to finish the deletion"),
            "Job" if condition(object, "Failed").is_some() => Self::Failed,
            "Job" if condition(object, "Complete").is_some() || object.flag("/spec/suspend") => Self::Settled,
            "Job" => Self::Incomplete,
            kind if WORKLOADS.contains(&kind) => of_workload(object),
            _ => Self::Settled,
        }
    }

    /// Whether more writes can follow.
    pub fn is_open(&self) -> bool {
        !matches!(self, Self::Settled | Self::Failed)
    }
}

/// The condition of a type, if it is true.
pub(super) fn condition<'a>(object: &'a Object, name: &str) -> Option<&'a Value> {
    object.list("/status/conditions").iter().find(|it| it["type"] == name && it["status"] == "True")
}

fn of_pod(pod: &Object, idle: u64) -> Progress {
    let status = pod_status(pod);
    match pod_state(pod, &status) {
        _ if pod.is_terminating() => Progress::Moving("Waiting for a kubelet to stop its pod"),
        // An owner replaces a pod that has failed, or fails itself.
        _ if pod.text("/status/phase") == "Failed" && pod.controller().is_some() => Progress::Settled,
        _ if pod.text("/status/phase") == "Failed" => Progress::Failed,
        PodState::Unschedulable => Progress::Stuck("fits on no node".into()),
        PodState::Failing => Progress::Stuck(format!("has the status {status}")),
        PodState::Starting | PodState::NotReady if summary(pod).restarts > 0 => {
            Progress::Stuck("has restarted, and is not ready".into())
        }
        PodState::Starting if pod.text("/spec/nodeName").is_empty() => {
            Progress::Moving("Waiting for a scheduler to pick a node")
        }
        PodState::Starting => Progress::Moving("Waiting for a kubelet to start its pod"),
        PodState::NotReady if idle > patience(pod) => Progress::Stuck("does not become ready".into()),
        PodState::NotReady => Progress::Moving("Waiting for a pod to become ready"),
        PodState::Ready if pod.controller().is_some_and(|owner| owner["kind"] == "Job") => {
            Progress::Moving("Waiting for the pod of a Job to end")
        }
        _ => Progress::Settled,
    }
}

/// The time that the probes of a pod allow for its start. It is at least that of a probe with the default settings.
fn patience(pod: &Object) -> u64 {
    let seconds = |probe: &Value| {
        let number = |field: &str| probe[field].as_u64().unwrap_or(0);
        number("initialDelaySeconds").saturating_add(number("periodSeconds").saturating_mul(number("failureThreshold")))
    };
    let of_container = |it: &Value| seconds(&it["startupProbe"]).saturating_add(seconds(&it["readinessProbe"]));
    pod.list("/spec/containers").iter().map(of_container).fold(30, u64::max).saturating_mul(SECOND)
}

fn of_workload(workload: &Object) -> Progress {
    let number = |field| workload.number(field).unwrap_or(0);
    if number("/metadata/generation") > number("/status/observedGeneration") {
        return Progress::Moving("Waiting for a controller to see the change");
    }
    if condition(workload, "ReplicaFailure").is_some() && workload.controller().is_none() {
        return Progress::Stuck("is not allowed to create its pods".into());
    }

    let pods = PodCounts::of(workload);
    let keeps_old_pods = workload.flag("/spec/paused")
        || workload.text("/spec/updateStrategy/type") == "OnDelete"
        || pods.outdated <= number("/spec/updateStrategy/rollingUpdate/partition");
    if pods.ready > pods.available {
        Progress::Moving("Waiting for a pod to stay ready for minReadySeconds")
    } else if workload.controller().is_some_and(|owner| owner["kind"] == "Deployment") {
        // Its Deployment says when the rollout is complete.
        Progress::Settled
    } else if pods.available >= pods.desired && pods.existing <= pods.desired && keeps_old_pods {
        Progress::Settled
    } else {
        Progress::Incomplete
    }
}

/// The pods of a workload other than a Job, according to its status.
pub(super) struct PodCounts {
    pub desired: i64,
    pub existing: i64,
    pub ready: i64,
    pub available: i64,
    /// The number of pods with an earlier template.
    pub outdated: i64,
}

impl PodCounts {
    pub fn of(workload: &Object) -> Self {
        let number = |field| workload.number(field).unwrap_or(0);
        if workload.kind() == "DaemonSet" {
            let existing = number("/status/currentNumberScheduled");
            return Self {
                desired: number("/status/desiredNumberScheduled"),
                existing,
                ready: number("/status/numberReady"),
                available: number("/status/numberAvailable"),
                outdated: existing - number("/status/updatedNumberScheduled"),
            };
        }

        let existing = number("/status/replicas");
        let has_rollouts = matches!(workload.kind(), "Deployment" | "StatefulSet");
        Self {
            desired: number("/spec/replicas"),
            existing,
            ready: number("/status/readyReplicas"),
            available: number("/status/availableReplicas"),
            outdated: if has_rollouts { existing - number("/status/updatedReplicas") } else { 0 },
        }
    }
}
