//! The CPU and memory usage of a node's containers. The kubelet serves it at `/metrics/resource`
//! (`pkg/kubelet/metrics/collectors/resource_metrics.go`).

use super::{Host, Running};
use container_api::{Channel, Task, find};
use json::{Value, json};
use kube_runtime::client::Out;
use kube_runtime::host::{HostMsg, Stats};
use kube_runtime::{Clock, Msg};
use machine_api::node::Usage;
use sim::{Micros, NodeId, Time};
use sorted::SortedMap;
use std::fmt::Write;

/// The usage of the operating system, the kubelet and the runtime: thousandths of a CPU, and bytes.
const SYSTEM: (u64, u64) = (48, 430 << 20);
/// The CPUs of a node in thousandths.
const PROCESSORS: u64 = 4_000;
/// Responses that need more CPU time than this, in microseconds, are delayed.
const QUICK: u64 = 1_000;

/// The measured usage of a container, in addition to the idle usage of its image.
#[derive(Clone, Debug, Default)]
pub(super) struct Measured {
    /// The CPU time of its programs in microseconds, and their memory in bytes.
    pub(super) cpu: u64,
    pub(super) memory: u64,
    /// The size of its writable layer and of the pod's volumes, in bytes.
    pub(super) disk: u64,
    pub(super) volumes: Vec<(String, u64)>,
    /// How many further packets each of its packets stands for.
    pub(super) repeats: u64,
    /// The CPU time of its server for responses in microseconds, and when the server becomes idle.
    served: u64,
    busy_until: Time,
}

impl Running {
    /// The CPU time so far in microseconds, and the memory in bytes.
    fn used(&self, now: Time) -> (u64, u64) {
        let (cpu, memory) = find(&self.spec.spec.image).idle;
        // Adds a small difference between containers.
        let own = u64::from(self.spec.id.bytes().take(4).fold(0_u8, u8::wrapping_add) % 16);
        let ran = now.since(Time(self.spec.spec.started)).0;
        let memory = (memory << 10) * (92 + own) / 100;
        (ran / 1_000 * cpu + self.measured.cpu + self.measured.served, memory + self.measured.memory)
    }

    /// Counts the CPU time for requests that are left out because their sender is slowed down. A server with slow
    /// responses would not have got them.
    pub(super) fn count_repeats(&mut self, repeats: u64) {
        if repeats > 0 {
            let cost = find(&self.spec.spec.image).cost;
            self.measured.served += if cost <= QUICK { cost * repeats } else { 0 };
        }
    }

    /// Counts the CPU time for a response, and returns how long the response takes.
    pub(super) fn count_response(&mut self, now: Time) -> Micros {
        let cost = find(&self.spec.spec.image).cost;
        self.measured.served += cost;
        if cost <= QUICK {
            return Micros::ZERO;
        }
        // One request uses at most one CPU. All requests together can use the container's limit.
        let share = self.spec.spec.cpu.unwrap_or(PROCESSORS).clamp(1, PROCESSORS);
        let began = self.measured.busy_until.max(now);
        self.measured.busy_until = began + Micros(cost * 1_000 / share);
        let alone = now + Micros(cost * 1_000 / share.min(1_000));
        self.measured.busy_until.max(alone) - now
    }
}

impl Host {
    /// Sends the node's resource usage to the kubelet.
    pub(super) fn send_stats(&self, out: &mut Out) {
        let running = || self.containers.iter().filter(|(_, container)| container.is_running(self.now));
        let used = running().map(|(id, container)| {
            // Rounded down to whole pages.
            let memory = container.used(self.now).1 >> 12 << 12;
            (id.clone(), (memory.cast_signed(), container.measured.disk.cast_signed()))
        });
        let containers: SortedMap<String, (i64, i64)> = used.collect();
        let volumes = running().flat_map(|(_, container)| &container.measured.volumes);
        let stats = Stats {
            memory: SYSTEM.1.cast_signed() + containers.values().map(|used| used.0).sum::<i64>(),
            containers,
            volumes: volumes.map(|(name, bytes)| (name.clone(), bytes.cast_signed())).collect(),
        };
        self.notify_kubelet(HostMsg::Stats(stats.into()), out);
    }

    /// The usage of each running container.
    pub(super) fn usage(&self, now: Time) -> Vec<Usage> {
        let running = self.containers.iter().filter(|(_, container)| container.is_running(now));
        let usage = |(id, container): (&String, &Running)| {
            let (cpu, memory) = container.used(now);
            Usage { id: id.clone(), cpu, memory, disk: container.measured.disk }
        };
        running.map(usage).collect()
    }

    /// Responds to the kubelet with the resource usage in one of its formats.
    pub(super) fn report(&mut self, kubelet: NodeId, id: u64, disk: Option<(u64, u64)>, out: &mut Out) {
        let text = match disk {
            Some(disk) => self.summary(disk),
            None => self.resource_metrics(out),
        };
        out.send(kubelet, Msg::from(HostMsg::Output { id, channel: Channel::Out, data: text.into() }));
        out.send(kubelet, Msg::from(HostMsg::Exited { id, result: Ok(0) }));
    }

    /// The usage of the node and its pods (`pkg/kubelet/apis/stats/v1alpha1`). `size` is that of the disk, and `others`
    /// what files outside of containers use, in bytes.
    fn summary(&self, (size, others): (u64, u64)) -> String {
        let clock = Clock { epoch: self.config.epoch };
        let now = clock.stamp(self.now);
        let cpu = |micros: u64| json!({ "time": now, "usageCoreNanoSeconds": micros * 1_000 });
        let memory = |bytes: u64| json!({ "time": now, "usageBytes": bytes, "workingSetBytes": bytes });
        let running = || self.containers.values().filter(|container| container.is_running(self.now));
        let volumes: SortedMap<&str, u64> =
            running().flat_map(|one| &one.measured.volumes).map(|(name, bytes)| (name.as_str(), *bytes)).collect();
        let written = running().map(|one| one.measured.disk).chain(volumes.values().copied()).sum::<u64>();
        let free = size.saturating_sub(others + written);
        let disk = |used: u64| json!({ "time": now, "availableBytes": free, "capacityBytes": size, "usedBytes": used });
        let mut pods: SortedMap<&str, (&Running, Vec<&Running>)> = SortedMap::new();
        for container in running() {
            pods.entry(container.spec.uid.as_str()).or_insert_with(|| (container, Vec::new())).1.push(container);
        }
        let (mut all_cpu, mut all_memory) = (self.now.0 / 1_000 * SYSTEM.0, SYSTEM.1);
        let mut list = Vec::new();
        for (uid, (first, containers)) in pods.iter() {
            let used =
                containers.iter().map(|one| one.used(self.now)).fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
            (all_cpu, all_memory) = (all_cpu + used.0, all_memory + used.1);
            let started = |one: &Running| clock.stamp(Time(one.spec.spec.started));
            let of_container = |one: &&Running| {
                let (cpu_time, bytes) = one.used(self.now);
                json!({ "name": one.spec.name, "startTime": started(one), "cpu": cpu(cpu_time), "memory": memory(bytes),
                    "rootfs": disk(one.measured.disk) })
            };
            let own =
                volumes.iter().filter_map(|(name, bytes)| Some((name.strip_prefix(*uid)?.strip_prefix('/')?, *bytes)));
            let own: Vec<(&str, u64)> = own.collect();
            let on_disk =
                containers.iter().map(|one| one.measured.disk).chain(own.iter().map(|one| one.1)).sum::<u64>();
            let volume = |(name, bytes): &(&str, u64)| {
                let mut volume = disk(*bytes);
                volume["name"] = (*name).into();
                volume
            };
            list.push(json!({
                "podRef": { "name": first.spec.pod, "namespace": first.spec.namespace, "uid": uid },
                "startTime": started(first),
                "containers": containers.iter().map(of_container).collect::<Vec<Value>>(),
                "cpu": cpu(used.0), "memory": memory(used.1),
                "volume": own.iter().map(volume).collect::<Vec<Value>>(), "ephemeral-storage": disk(on_disk),
            }));
        }
        let node = json!({ "nodeName": self.config.name, "startTime": clock.stamp(Time::ZERO), "cpu": cpu(all_cpu),
            "memory": memory(all_memory), "fs": disk(others + written) });
        json!({ "node": node, "pods": list }).to_string()
    }

    /// The usage of the node and its containers in Prometheus format. This also requests new measurements.
    pub(super) fn resource_metrics(&mut self, out: &mut Out) -> String {
        let now = self.now;
        let stamp = self.config.epoch * 1_000 + now.0 / 1_000;
        let mut text = String::new();
        let (mut cpu, mut memory) = (now.0 / 1_000 * SYSTEM.0, SYSTEM.1);
        let mut line = |name: &str, labels: &str, value: f64| {
            let _ = writeln!(text, "{name}{{{labels}}} {value} {stamp}");
        };
        for container in self.containers.values() {
            let used = container.used(now);
            cpu += used.0;
            if !container.is_running(now) {
                continue;
            }
            memory += used.1;
            let spec = &container.spec;
            let labels = format!("container={:?},namespace={:?},pod={:?}", spec.name, spec.namespace, spec.pod);
            line("container_cpu_usage_seconds_total", &labels, used.0 as f64 / 1e6);
            line("container_memory_working_set_bytes", &labels, used.1 as f64);
        }
        line("node_cpu_usage_seconds_total", "", cpu as f64 / 1e6);
        line("node_memory_working_set_bytes", "", memory as f64);
        let made = self.containers.iter().filter(|(_, container)| container.is_created && container.is_running(now));
        let made: Vec<String> = made.map(|(id, _)| id.clone()).collect();
        made.iter().for_each(|id| self.task(id, Task::Measure, out));
        text
    }
}
