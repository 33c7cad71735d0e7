//! The members of etcd as etcd sees them: each cluster with its member list, its quorum, its links and its logs.

mod addresses;
pub mod briefs;
pub mod figure;
pub mod flights;
pub mod logs;
pub mod members;
pub mod repair;
pub mod replay;
mod request;
mod ring;
mod strips;
pub mod surroundings;
pub mod table;
#[cfg(test)]
mod tests;

use crate::element::{button, el};
use crate::store::words::count;
use fnv1a::Fnv64;
use members::{Cluster, Clusters, Health, Process, Seat};
use page::follow::Stretch;
use page::shown::StoreEntry;
use protocol::store::LastCommand;
use protocol::{Part, Power, WireMessage};
use request::Call;

/// Shown in place of the members on a machine without any.
pub const NOBODY: &str = "etcd is not running here yet. Start it in the console.";

/// What a press in the picture asks for. A message is named by its id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Opens or closes the panel of a member.
    Member(String),
    /// The same for a log entry, or a member without a server.
    Entry(StoreEntry),
    /// Cuts the network between two members, or repairs it.
    Link {
        one: String,
        other: String,
        is_cut: bool,
    },
    Choose(u64),
    Drop(u64),
    /// Delays a message by so many microseconds.
    Delay {
        message: u64,
        by: u64,
    },
    /// Stops the clock at the next message.
    Catch,
}

impl Action {
    /// Opens the panel of a member, whether it has a server or not.
    fn of(seat: &Seat<'_>) -> Self {
        match seat.process {
            Some(process) => Self::Member(process.name().to_owned()),
            None => Self::Entry(StoreEntry::AbsentMember { id: seat.row.id, name: seat.row.name.clone() }),
        }
    }
}

pub type Node = crate::element::Node<Action>;

/// A message that is drawn on its way.
#[derive(Clone, Copy, Debug)]
pub struct Packet<'a> {
    pub message: &'a WireMessage,
    /// How far it has come, from 0 to 1.
    pub progress: f32,
    /// The index of the last entry that it carries.
    pub entry: Option<u64>,
    /// Whether it is still on its way in the world, so that you can choose it. Otherwise, this is a replay.
    pub is_in_flight: bool,
}

impl<'a> Packet<'a> {
    /// The messages of a view where they are at a world time.
    pub fn in_flight(raft: &'a protocol::RaftView, now: u64) -> Vec<Self> {
        let packet = |message: &'a WireMessage| {
            let duration = message.arrives_at.saturating_sub(message.sent_at).max(1);
            let progress = (now.saturating_sub(message.sent_at) as f32 / duration as f32).min(1.0);
            let entry = raft.carried.iter().find(|(id, _)| *id == message.id).map(|(_, index)| *index);
            Self { message, progress, entry, is_in_flight: true }
        };
        raft.flights.iter().map(packet).collect()
    }
}

/// What the page adds to the state of the members.
#[derive(Clone, Copy, Debug, Default)]
pub struct Overlay<'a> {
    /// The world time in microseconds, for the timers; `None` draws none.
    pub now: Option<u64>,
    /// Whether the clock is slow enough to see the short timer of a leader.
    pub is_slow: bool,
    /// The member whose panel is open.
    pub selected: Option<&'a str>,
    /// The parts that the page talks about.
    pub highlighted: &'a [Part],
    pub packets: &'a [Packet<'a>],
    /// The message that you have chosen.
    pub chosen: Option<u64>,
    /// The messages of the step that you follow, which stay as arrows.
    pub arrows: &'a [WireMessage],
    /// The way of that command so far, whose arrows have numbers.
    pub way: &'a [Stretch],
    /// Your last command, as long as the members are as it found them. Only a figure draws it.
    pub command: Option<&'a LastCommand>,
    /// Whether the heading leaves out what a write needs, because you are to find that out.
    pub hides_rule: bool,
    /// Whether each member says which release it runs.
    pub shows_versions: bool,
    /// Whether the members' addresses take the place of their logs. A wrong one may be what you are to find.
    pub shows_addresses: bool,
    /// Keeps the ids of its elements apart from those of another picture on the page.
    pub id_prefix: &'a str,
}

/// Draws each cluster, and then the servers that belong to none.
pub fn draw(all: &Clusters<'_>, overlay: &Overlay<'_>) -> Vec<Node> {
    let has_several = all.clusters.len() > 1;
    let clusters = all.clusters.iter().map(|cluster| {
        let name = has_several.then(|| el("p", "raft-name").text(&format!("Cluster {:x}", cluster.id)));
        let heading = if overlay.hides_rule { figure::heading(cluster) } else { rule(cluster) };
        let head = head(cluster, el("h3", "").text(&heading)).kids_after(keys(cluster).filter(|_| has_several));
        draw_cluster(cluster, head.kids_after(name), &[], overlay)
    });

    let mut nodes: Vec<Node> = clusters.collect();
    if has_several {
        nodes = vec![el("div", "raft-apart").kids(nodes)];
    }
    nodes.extend(outsiders("In no cluster:", &all.strays));
    nodes
}

/// The number of keys that its leader has, by which you can tell clusters apart.
fn keys(cluster: &Cluster<'_>) -> Option<Node> {
    Some(el("p", "raft-keys").text(&count(cluster.leader()?.raft.key_count, "key")))
}

fn head(cluster: &Cluster<'_>, heading: Node) -> Node {
    el("div", "raft-head").kid(heading).kid(health(cluster))
}

fn draw_cluster(cluster: &Cluster<'_>, head: Node, calls: &[Call<'_>], overlay: &Overlay<'_>) -> Node {
    let first = cluster.processes().next().map_or("", |process| process.name());
    let title = el("p", "raft-title").text(if cluster.seats.len() == 1 { "Its log" } else { "Each member's log" });
    let beside = if overlay.shows_addresses {
        addresses::draw(cluster)
    } else {
        el("div", "raft-logs").kid(title).kid(strips::draw(cluster)).kid(strips::latest(cluster))
    };
    let body = el("div", "raft-body").kid(ring::draw(cluster, calls, overlay)).kid(beside);

    el("div", if cluster.seats.len() == 1 { "raft-cluster is-alone" } else { "raft-cluster" })
        .key(Fnv64::of(first.as_bytes()))
        .kid(head)
        .kid(body)
        .kids_after(outsiders("Removed:", &cluster.removed))
}

/// What a write needs.
pub fn rule(cluster: &Cluster<'_>) -> String {
    let (quorum, voters) = (cluster.quorum(), cluster.voters().count());
    match (voters, cluster.seats.len()) {
        _ if !cluster.is_listed => "The member list is not known".to_owned(),
        (1, 1) => "A cluster of one member".to_owned(),
        (1, _) => "A write needs the only voting member".to_owned(),
        (_, all) if all > voters => format!("A write needs {quorum} of {voters} voting members"),
        _ => format!("A write needs {quorum} of {voters} members"),
    }
}

fn health(cluster: &Cluster<'_>) -> Node {
    let voters = cluster.voters().count();
    let (class, words) = match cluster.health() {
        Health::Led { term } => ("", format!("term {term}")),
        Health::Electing if cluster.leader().is_some() => (" is-electing", "the leader has no majority".to_owned()),
        Health::Electing => (" is-electing", "no leader".to_owned()),
        Health::Down if cluster.processes().next().is_none() => ("", "not started yet".to_owned()),
        Health::Down => (" is-down", "not running".to_owned()),
        Health::NoQuorum { connected } => (" is-down", format!("writes fail: {connected} of {voters} connected")),
    };
    el("p", &format!("raft-health{class}")).text(&words)
}

/// Servers that are on no member list. You can still open their panels.
fn outsiders(label: &str, processes: &[Process<'_>]) -> Option<Node> {
    let chip = |process: &Process<'_>| {
        let state = if process.view.power == Power::Stopped { "stopped" } else { "running" };
        let open = button("raft-chip", Action::Member(process.name().to_owned()), process.name());
        [open.with("data-component", process.name()), el("span", "").text(state)]
    };
    let chips = processes.iter().flat_map(chip);
    let kids = [el("span", "").text(label)].into_iter().chain(chips).collect();
    (!processes.is_empty()).then(|| el("p", "raft-outsiders").kids(kids))
}
