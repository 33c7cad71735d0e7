//! The Node object: its registration, status and lease (`pkg/kubelet/kubelet_node_status.go`,
//! `component-helpers/apimachinery/lease`).

use super::eviction::{DISK, PRESSURES};
use super::machine::Config;
use super::runtime::Runtime;
use json::{Value, json};
use kube_api::{Object, Status, Verb};
use kube_runtime::Log;
use kube_runtime::client::{Client, EventSpec, Out, kinds};
use kube_runtime::files::machine_id;
use sim::{Micros, Time};

/// The interval at which the lease is renewed. It is valid four times as long.
const LEASE_EVERY: Micros = Micros::secs(10);
const LEASE_SECONDS: u64 = 40;
/// The interval at which the status is checked. It is updated if it has changed, or is older than five minutes.
const STATUS_EVERY: Micros = Micros::secs(10);
const REPORT_EVERY: Micros = Micros::secs(300);
/// The message for a node on which no network plugin has configured a network.
pub(super) const NO_NETWORK: &str = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized";
/// The delay before a failed registration is repeated.
const AGAIN: u64 = 200_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Register,
    Read,
    Report,
    Lease,
    /// Reads the node, because it owns the lease. Without it, no lease is created.
    Owner,
    CreateLease,
}

/// Maintains a node's object and lease.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeAgent {
    node: Option<Object>,
    lease: Option<Object>,
    /// When the API server has last answered with the lease.
    pub(super) lease_confirmed: Option<Time>,
    calls: Vec<(u64, Step)>,
    register_at: Option<Time>,
    tries: u32,
    lease_at: Option<Time>,
    status_at: Option<Time>,
    reported: Option<Time>,
    has_registered: bool,
    /// The node after its last complete status update, and the inputs of that status.
    complete: Option<(Object, StatusInputs)>,
}

/// What determines the status in addition to the Node object: whether the runtime is lost, whether there is a network,
/// the pressure conditions, and the number of images, which only increases.
type StatusInputs = (bool, bool, [bool; 3], usize);

impl NodeAgent {
    pub(super) fn start(&mut self, now: Time) {
        *self = Self { register_at: Some(now), ..Self::default() };
    }

    /// Checks the status immediately, because something about the node has changed.
    pub(super) fn sync_now(&mut self, now: Time) {
        self.status_at = self.status_at.map(|at| at.min(now));
    }

    /// The node as it is stored on the API server, if known.
    pub(super) fn node(&self) -> Option<&Object> {
        self.node.as_ref()
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        [self.register_at, self.lease_at, self.status_at].into_iter().flatten().min()
    }

    pub(super) fn time(
        &mut self,
        now: Time,
        config: &Config,
        runtime: &Runtime,
        client: &mut Client,
        log: &mut Log,
        out: &mut Out,
    ) {
        if self.register_at.is_some_and(|at| at <= now) {
            self.register_at = None;
            if !self.has_registered {
                let node = reference(config);
                client.record_event(now, EventSpec::normal(&node, "", "Starting", "Starting kubelet."), out);
            }
            log.info(
                now,
                "kubelet_node_status.go:74",
                &format!("\"Attempting to register node\" node={:?}", config.name),
            );
            let id = client.call(now, kinds::NODES.create(object(config, client, now, runtime)), out);
            self.calls.push((id, Step::Register));
        }
        if self.lease_at.is_some_and(|at| at <= now) {
            self.lease_at = Some(now + LEASE_EVERY);
            self.renew(now, config, client, out);
        }
        if self.status_at.is_some_and(|at| at <= now) {
            self.status_at = Some(now + STATUS_EVERY);
            let id = client.call(now, kinds::NODES.request(Verb::Get, "", &config.name), out);
            self.calls.push((id, Step::Read));
        }
    }

    /// Handles a response. Returns whether it belongs to this agent.
    #[allow(clippy::too_many_arguments)]
    pub(super) fn answer(
        &mut self,
        now: Time,
        id: u64,
        result: &Result<Object, Status>,
        config: &Config,
        runtime: &Runtime,
        client: &mut Client,
        log: &mut Log,
        out: &mut Out,
    ) -> bool {
        let Some(index) = self.calls.iter().position(|(call, _)| *call == id) else { return false };
        let (_, step) = self.calls.remove(index);
        log_step(now, step, result, config, log);
        match (step, result) {
            (Step::Register, Ok(node)) => self.registered(now, node, config, client, out),
            (Step::Register, Err(status)) if status.reason.code() == 409 => {
                self.lease_at = Some(now);
                self.status_at = Some(now);
            }
            (Step::Register, Err(_)) => {
                let pause = (AGAIN << self.tries.min(5)).min(7_000_000);
                self.tries += 1;
                self.register_at = Some(now + Micros(pause));
            }
            (Step::Read, Ok(node)) => self.report(now, node, config, runtime, client, out),
            // A kubelet registers its node only once. If the node is deleted, it comes back when the kubelet restarts.
            (Step::Read, Err(status)) if status.reason.code() == 404 => (self.node, self.complete) = (None, None),
            (Step::Report, Ok(node)) => self.node = Some(node.clone()),
            (Step::Report, Err(_)) => self.reported = None,
            (Step::Lease | Step::CreateLease, Ok(lease)) => {
                self.lease = Some(lease.clone());
                self.lease_confirmed = Some(now);
            }
            (Step::Lease, Err(status)) if status.reason.code() == 404 => {
                self.lease = None;
                let id = client.call(now, kinds::NODES.request(Verb::Get, "", &config.name), out);
                self.calls.push((id, Step::Owner));
            }
            (Step::Owner, Ok(node)) => {
                let id = client.call(now, kinds::LEASES.create(new_lease(now, node, client)), out);
                self.calls.push((id, Step::CreateLease));
            }
            (Step::Lease, Err(_)) => self.lease = None,
            _ => {}
        }
        true
    }

    fn registered(&mut self, now: Time, node: &Object, config: &Config, client: &mut Client, out: &mut Out) {
        self.node = Some(node.clone());
        self.reported = Some(now);
        self.lease_at = Some(now);
        self.status_at = Some(now + STATUS_EVERY);
        // The storage drivers of the node, of which there are none (`pkg/volume/csi/nodeinfomanager`). An existing
        // object is kept.
        let owner = json!({ "apiVersion": "v1", "kind": "Node", "name": node.name(), "uid": node.uid() });
        let drivers = json!({ "kind": "CSINode", "apiVersion": "storage.k8s.io/v1",
            "metadata": { "name": node.name(), "ownerReferences": [owner] }, "spec": { "drivers": null } });
        client.call(now, kinds::CSI_NODES.create(drivers), out);
        self.patch_ready(now, config, client, out);
    }

    fn patch_ready(&mut self, now: Time, config: &Config, client: &mut Client, out: &mut Out) {
        if std::mem::replace(&mut self.has_registered, true) {
            return;
        }
        for reason in ["NodeHasSufficientMemory", "NodeHasNoDiskPressure", "NodeHasSufficientPID", "NodeReady"] {
            record_condition(now, reason, config, client, out);
        }
    }

    fn renew(&mut self, now: Time, config: &Config, client: &mut Client, out: &mut Out) {
        let (request, step) = match &self.lease {
            None => (kinds::LEASES.request(Verb::Get, "kube-node-lease", &config.name), Step::Lease),
            Some(lease) => {
                let renewed = lease.edit(|lease| lease["spec"]["renewTime"] = client.clock().micros(now).into());
                (kinds::LEASES.update(renewed), Step::Lease)
            }
        };
        let is_first = self.lease.is_none();
        let id = client.call(now, request, out);
        self.calls.push((id, step));
        // An existing lease is renewed immediately.
        if is_first {
            self.lease_at = Some(now + Micros::secs(1));
        }
    }

    fn report(
        &mut self,
        now: Time,
        node: &Object,
        config: &Config,
        runtime: &Runtime,
        client: &mut Client,
        out: &mut Out,
    ) {
        if let Some(before) = self.node.replace(node.clone())
            && before.flag("/spec/unschedulable") != node.flag("/spec/unschedulable")
        {
            let reason = if node.flag("/spec/unschedulable") { "NodeNotSchedulable" } else { "NodeSchedulable" };
            record_condition(now, reason, config, client, out);
        }
        let is_old = self.reported.is_none_or(|at| at + REPORT_EVERY <= now);
        let inputs = (runtime.is_lost(now), config.has_network, config.pressure, runtime.images().count());
        // Usually, neither has changed.
        if !is_old && self.complete.as_ref().is_some_and(|(complete, then)| complete.is(node) && *then == inputs) {
            return self.patch_ready(now, config, client, out);
        }
        for ((kind, [short, enough], _), is_short) in PRESSURES.into_iter().zip(config.pressure) {
            let conditions = node.list("/status/conditions");
            if conditions
                .iter()
                .any(|condition| condition["type"] == kind && (condition["status"] == "True") != is_short)
            {
                record_condition(now, if is_short { short } else { enough }, config, client, out);
            }
        }
        let status = status(config, client, now, Some(node), runtime);
        let (boot, last_boot) = (&status["nodeInfo"]["bootID"], node.text("/status/nodeInfo/bootID"));
        if let Some(boot) = boot.as_str().filter(|boot| !last_boot.is_empty() && *boot != last_boot) {
            let message = format!("Node {} has been rebooted, boot id: {boot}", config.name);
            client.record_event(now, EventSpec::warning(&reference(config), "", "Rebooted", message), out);
        }
        let without_time = |status: &Value| {
            let mut status = status.clone();
            for condition in status["conditions"].as_array_mut().into_iter().flatten() {
                if let Some(fields) = condition.as_object_mut() {
                    fields.remove("lastHeartbeatTime");
                }
            }
            status
        };
        let old = node.pointer("/status").map(without_time).unwrap_or_default();
        if is_old || old != without_time(&status) {
            self.reported = Some(now);
            let id = client.call(now, kinds::NODES.update_status(node.with("status", status)), out);
            self.calls.push((id, Step::Report));
        } else {
            self.complete = Some((node.clone(), inputs));
        }
        self.patch_ready(now, config, client, out);
    }
}

/// The lease of a node, which the node owns (`pkg/kubelet/util/nodelease.go`).
fn new_lease(now: Time, node: &Object, client: &Client) -> Value {
    let owner = json!({ "apiVersion": "v1", "kind": "Node", "name": node.name(), "uid": node.uid() });
    json!({ "kind": "Lease", "apiVersion": "coordination.k8s.io/v1",
        "metadata": { "name": node.name(), "namespace": "kube-node-lease", "ownerReferences": [owner] },
        "spec": { "holderIdentity": node.name(), "leaseDurationSeconds": LEASE_SECONDS,
            "renewTime": client.clock().micros(now) } })
}

/// Records the change of a condition.
fn record_condition(now: Time, reason: &'static str, config: &Config, client: &mut Client, out: &mut Out) {
    let message = format!("Node {} status is now: {reason}", config.name);
    client.record_event(now, EventSpec::normal(&reference(config), "", reason, message), out);
}

/// Logs the result of a step.
fn log_step(now: Time, step: Step, result: &Result<Object, Status>, config: &Config, log: &mut Log) {
    let node = &config.name;
    match (step, result) {
        (Step::Register, Ok(_)) => {
            log.info(now, "kubelet_node_status.go:77", &format!("\"Successfully registered node\" node={node:?}"));
        }
        (Step::Register, Err(status)) if status.reason.code() != 409 => {
            let text = format!("\"Unable to register node with API server\" err={:?} node={node:?}", status.message);
            log.error(now, "kubelet_node_status.go:106", &text);
        }
        (Step::Read | Step::Report, Err(status)) => {
            let why = match step {
                Step::Read => format!("error getting node {node:?}: {}", status.message),
                _ => status.message.clone(),
            };
            let text = format!("\"Error updating node status, will retry\" err={why:?}");
            log.error(now, "kubelet_node_status.go:461", &text);
        }
        (Step::Owner, Err(status)) => {
            let text = format!(
                "\"Failed to get node when trying to set owner ref to the node lease\" err={:?}",
                status.message
            );
            log.error(now, "nodelease.go:49", &format!("{text} node={node:?}"));
        }
        (Step::Lease | Step::CreateLease, Err(status)) if status.reason.code() != 404 => {
            let text =
                format!("\"Failed to ensure lease exists, will retry\" err={:?} interval=\"10s\"", status.message);
            log.error(now, "controller.go:145", &text);
        }
        _ => {}
    }
}

/// The reference to the node in its events, in which the uid is the name.
fn reference(config: &Config) -> Object {
    json!({ "kind": "Node", "metadata": { "name": config.name, "uid": config.name } }).into()
}

fn object(config: &Config, client: &Client, now: Time, runtime: &Runtime) -> Value {
    let mut labels = json!({
        "beta.kubernetes.io/arch": "amd64", "beta.kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64",
        "kubernetes.io/hostname": config.name, "kubernetes.io/os": "linux",
    });
    for (key, value) in &config.labels {
        labels[key] = value.as_str().into();
    }
    let mut node = json!({ "kind": "Node", "apiVersion": "v1",
        "metadata": { "name": config.name, "labels": labels,
            "annotations": { "volumes.kubernetes.io/controller-managed-attach-detach": "true" } },
        "spec": {}, "status": status(config, client, now, None, runtime) });
    if !config.taints.is_empty() {
        node["spec"]["taints"] = config.taints.clone().into();
    }
    node
}

fn status(config: &Config, client: &Client, now: Time, node: Option<&Object>, runtime: &Runtime) -> Value {
    let stamp = client.clock().stamp(now);
    let mut capacity = json!({ "cpu": config.cpu, "ephemeral-storage": DISK, "memory": config.memory,
            "pods": config.max_pods.to_string() });
    // Extended resources added by users are kept (`pkg/kubelet/nodestatus/setters.go`, `MachineInfo`).
    for (name, amount) in node.and_then(|node| node.map("/status/capacity")).into_iter().flatten() {
        if capacity[name].is_null() {
            capacity[name] = amount.clone();
        }
    }
    let condition = |(kind, status, reason, message): (&str, &str, &str, &str)| {
        let old = node.into_iter().flat_map(|node| node.list("/status/conditions")).find(|one| one["type"] == kind);
        let since = old.filter(|old| old["status"] == status).map(|old| old["lastTransitionTime"].clone());
        json!({ "type": kind, "status": status, "lastHeartbeatTime": stamp,
            "lastTransitionTime": since.unwrap_or_else(|| stamp.as_str().into()), "reason": reason, "message": message })
    };
    let ready = match (runtime.is_lost(now), config.has_network) {
        (true, _) => ("Ready", "False", "KubeletNotReady", "container runtime is down"),
        (false, false) => ("Ready", "False", "KubeletNotReady", NO_NETWORK),
        (false, true) => ("Ready", "True", "KubeletReady", "kubelet is posting ready status"),
    };
    let pressures = PRESSURES.iter().zip(config.pressure).map(|((kind, [short, enough], [why, why_not]), is_short)| {
        let (status, reason, message) = if is_short { ("True", short, why) } else { ("False", enough, why_not) };
        condition((kind, status, &reason.replacen("Node", "Kubelet", 1), message))
    });
    let conditions: Vec<Value> = pressures.chain([condition(ready)]).collect();
    let id = machine_id(&config.machine);
    let boot = match config.boots {
        0 => format!("boot {}", config.machine),
        boots => format!("boot {} {boots}", config.machine),
    };
    let allocatable = config.offer(&mut capacity);
    let mut status = json!({
        "capacity": capacity, "allocatable": allocatable, "conditions": conditions,
        "addresses": [{ "type": "InternalIP", "address": config.ip }, { "type": "Hostname", "address": config.name }],
        "daemonEndpoints": { "kubeletEndpoint": { "Port": 10250 } },
        "nodeInfo": {
            "machineID": id, "systemUUID": dashed(&id), "bootID": dashed(&machine_id(&boot)),
            "kernelVersion": container_api::KERNEL, "osImage": "Debian GNU/Linux 13 (trixie)",
            "containerRuntimeVersion": "containerd://2.2.1", "kubeletVersion": config.version, "kubeProxyVersion": "",
            "operatingSystem": "linux", "architecture": "amd64",
        },
    });
    if config.resources.swap > 0 {
        status["nodeInfo"]["swap"] = json!({ "capacity": config.resources.swap });
    }
    // The controller for attachments writes this.
    if let Some(attached) = node.and_then(|node| node.pointer("/status/volumesAttached")) {
        status["volumesAttached"] = attached.clone();
    }
    let images: Vec<Value> =
        runtime.images().take(50).map(|image| json!({ "names": [image], "sizeBytes": 62_706_233 })).collect();
    if !images.is_empty() {
        status["images"] = images.into();
    }
    status
}

fn dashed(id: &str) -> String {
    let part = |from: usize, to: usize| id.get(from..to).unwrap_or_default();
    [part(0, 8), part(8, 12), part(12, 16), part(16, 20), part(20, 32)].join("-")
}
