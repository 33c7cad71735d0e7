//! The memory of containers according to their nodes, and the requests on each node.

use super::{Reader, Stored, node_of, one_of_each};
use crate::kubernetes::objects::workload;
use json::Value;
use kube_api::quantity;
use kube_runtime::client::pods::is_done;
use machine_api::node::{Request, Response};
use protocol::mechanisms::{Facts, MemoryUse, NodeRoom, Reservation, Resource, Room};
use protocol::{CauseKind, Nodes};
use why::Scene;

/// The most containers, nodes, and pods without a node.
const ROWS_MAX: usize = 4;

/// Draws nodes if the query names some, and from the moment at which a pod finds no room.
pub(super) fn of(reader: &Reader, had_nodes: bool) -> Facts {
    let pods = reader.pods();
    let lacks_room = |pod: &&Stored| pod.diagnosis.cause.as_ref().is_some_and(|cause| cause.kind == CauseKind::NoRoom);
    if !had_nodes && reader.query.nodes.is_empty() && !pods.iter().any(lacks_room) {
        let containers = one_of_each(pods).into_iter().flat_map(|pod| memory(reader, pod));
        return Facts::Memory(containers.take(ROWS_MAX).collect());
    }

    let mut rooms = vec![room(reader, &pods, Resource::Cpu)];
    if pods.iter().any(|pod| why::requested(&pod.object, "memory") > 0) {
        rooms.push(room(reader, &pods, Resource::Memory));
    }
    Facts::Room(rooms)
}

fn memory(reader: &Reader, pod: &Stored) -> Vec<MemoryUse> {
    let attempts = reader.attempts(pod);
    let stats = match reader.world.ask(node_of(pod), &Request::Stats) {
        Some(Response::Stats(stats)) => stats,
        _ => Vec::new(),
    };

    let of_container = |spec: &Value| {
        let name = spec["name"].text();
        let attempt = attempts.iter().rfind(|attempt| attempt.name == name);
        let usage = attempt.and_then(|attempt| stats.iter().find(|usage| usage.id == attempt.id));
        let bytes =
            |field: &str| spec["resources"][field].get("memory").map(|it| quantity::units_of(it).unsigned_abs());
        let statuses = pod.object.list("/status/containerStatuses").iter().filter(|status| status["name"] == name);
        let mut ends = statuses.flat_map(|status| [&status["state"]["terminated"], &status["lastState"]["terminated"]]);

        MemoryUse {
            workload: workload(&pod.object),
            container: name.to_owned(),
            used: usage.map_or(0, |usage| usage.memory),
            request: bytes("requests"),
            limit: bytes("limits"),
            killed: ends.find(|end| end["reason"] == "OOMKilled").map(|end| end["containerID"].text().to_owned()),
            is_evicted: pod.object.text("/status/reason") == "Evicted",
            cause: pod.diagnosis.cause.clone(),
        }
    };
    pod.object.list("/spec/containers").iter().map(of_container).collect()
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
