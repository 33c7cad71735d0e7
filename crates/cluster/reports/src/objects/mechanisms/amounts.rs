//! The memory and CPU of containers according to their nodes, and the requests on each node.

use super::{Reader, Stored, node_of, one_of_each};
use crate::stored::objects::workload;
use calendar::micros::SECOND;
use kube_api::quantity;
use kube_runtime::client::pods::is_done;
use machine_api::node::{Request, Response};
use protocol::mechanisms::{Facts, NodeRoom, Reservation, Resource, Room, Usage};
use protocol::{CauseKind, Nodes};
use std::collections::BTreeMap;
use why::Scene;

/// The most containers, nodes, and pods without a node.
const ROWS_MAX: usize = 4;
/// The time over which the use of CPU is averaged.
const WINDOW: u64 = 2 * SECOND;

/// Turns the CPU time of containers into rates, by their ids.
#[derive(Default)]
pub(super) struct Meters(BTreeMap<String, Meter>);

struct Meter {
    read_at: u64,
    cpu_time: u64,
    rate: Option<u64>,
}

impl Meters {
    /// In thousandths of a CPU; `None` during the first window.
    fn rate(&mut self, id: &str, now: u64, cpu_time: u64) -> Option<u64> {
        self.0.retain(|_, meter| now < meter.read_at + 10 * WINDOW);
        let meter = self.0.entry(id.to_owned()).or_insert(Meter { read_at: now, cpu_time, rate: None });

        // The time seems to go back while a report is on its way to the node.
        if now >= meter.read_at + WINDOW && cpu_time >= meter.cpu_time {
            let rate = (cpu_time - meter.cpu_time) * 1_000 / (now - meter.read_at);
            *meter = Meter { read_at: now, cpu_time, rate: Some(rate) };
        }
        meter.rate
    }
}

/// Draws nodes if the query names some, and from the moment at which a pod finds no room.
pub(super) fn of(reader: &Reader, meters: &mut Meters, had_nodes: bool) -> Facts {
    let pods = reader.pods();
    let lacks_room = |pod: &&Stored| pod.diagnosis.cause.as_ref().is_some_and(|cause| cause.kind == CauseKind::NoRoom);
    if !had_nodes && reader.query.nodes.is_empty() && !pods.iter().any(lacks_room) {
        let containers = one_of_each(pods).into_iter().flat_map(|pod| usage(reader, meters, pod));
        return Facts::Usage(containers.take(ROWS_MAX).flatten().collect());
    }

    let mut rooms = vec![room(reader, &pods, Resource::Cpu)];
    if pods.iter().any(|pod| why::requested(&pod.object, "memory") > 0) {
        rooms.push(room(reader, &pods, Resource::Memory));
    }
    Facts::Room(rooms)
}

/// The memory and the CPU of each container.
fn usage(reader: &Reader, meters: &mut Meters, pod: &Stored) -> Vec<[Usage; 2]> {
    let attempts = reader.attempts(pod);
    let stats = match reader.world.ask(node_of(pod), &Request::Stats) {
        Some(Response::Stats(stats)) => stats,
        _ => Vec::new(),
    };

    let mut containers = Vec::new();
    for spec in pod.object.list("/spec/containers") {
        let name = spec["name"].text();
        let attempt = attempts.iter().rfind(|attempt| attempt.name == name);
        let usage = attempt.and_then(|attempt| stats.iter().find(|usage| usage.id == attempt.id));
        let bytes =
            |field: &str| spec["resources"][field].get("memory").map(|it| quantity::units_of(it).unsigned_abs());
        let statuses = pod.object.list("/status/containerStatuses").iter().filter(|status| status["name"] == name);
        let mut ends = statuses.flat_map(|status| [&status["state"]["terminated"], &status["lastState"]["terminated"]]);

        let memory = Usage {
            resource: Resource::Memory,
            workload: workload(&pod.object),
            container: name.to_owned(),
            is_running: usage.is_some(),
            used: usage.map(|usage| usage.memory),
            request: bytes("requests"),
            limit: bytes("limits"),
            killed: ends.find(|end| end["reason"] == "OOMKilled").map(|end| end["containerID"].text().to_owned()),
            is_evicted: pod.object.text("/status/reason") == "Evicted",
            cause: pod.diagnosis.cause.clone(),
        };

        let milli = |field: &str| spec["resources"][field].get("cpu").map(|it| quantity::milli_of(it).unsigned_abs());
        let (request, limit) = (milli("requests"), milli("limits").filter(|limit| *limit > 0));
        let used = usage.and_then(|usage| {
            let cpu_time = usage.cpu + reader.world.machine().unreported_cpu(&usage.id, reader.now);
            // Work is counted when it begins, although a limit spreads it over the time after that.
            Some(meters.rate(&usage.id, reader.now, cpu_time)?.min(limit.unwrap_or(u64::MAX)))
        });
        let cpu =
            Usage { resource: Resource::Cpu, used, request, limit, killed: None, is_evicted: false, ..memory.clone() };
        containers.push([memory, cpu]);
    }
    containers
}

fn room(reader: &Reader, pods: &[&Stored], resource: Resource) -> Room {
    let (key, thousandths) = if resource == Resource::Cpu { ("cpu", 1) } else { ("memory", 1_000) };
    let amount = |milli: i128| u64::try_from(milli / thousandths).unwrap_or(0);
    let requested = |pod: &Stored| amount(why::requested(&pod.object, key));
    let is_on = |pod: &Stored, node: &str| node_of(pod) == node && !is_done(&pod.object);
    let reservations = |node: &str| -> Vec<Reservation> {
        let reservation = |pod: &&Stored| Reservation {
            workload: workload(&pod.object),
            amount: requested(pod),
            priority: pod.object.number("/spec/priority").unwrap_or(0),
            cause: pod.diagnosis.cause.clone(),
        };
        pods.iter().filter(|pod| is_on(pod, node)).map(reservation).filter(|it| it.amount > 0).collect()
    };

    let is_shown = |node: &&Stored| match &reader.query.nodes[..] {
        [] => !Nodes::is_control_plane(&node.subject.name) || reader.stock.all("Node").len() == 1,
        named => named.contains(&node.subject.name),
    };
    let mut nodes = Vec::new();
    for node in reader.stock.all("Node").iter().filter(is_shown).take(ROWS_MAX) {
        let name = &node.subject.name;
        let is_other = |pod: &&Stored| is_on(pod, name) && pods.iter().all(|own| own.created != pod.created);
        nodes.push(NodeRoom {
            name: name.clone(),
            allocatable: amount(quantity::milli_of(&node.object["status"]["allocatable"][key]).into()),
            pods: reservations(name),
            others: reader.stock.all("Pod").iter().filter(is_other).map(requested).fold(0, u64::saturating_add),
        });
    }
    Room { resource, nodes, waiting: reservations("").into_iter().take(ROWS_MAX).collect() }
}
