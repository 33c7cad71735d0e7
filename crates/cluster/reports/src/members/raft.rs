//! The Raft view: timers, votes and logs of the members, and the messages between them.

use super::panel;
use crate::messages::wire;
use etcd::server::{Msg as EtcdMsg, Server, View};
use kube_runtime::Msg;
use protocol::raft::{Membership, Spread, WrongAddress};
use protocol::{Happening, RaftMember, RaftView, WireFate, WireMessage};
use sim::InFlight;
use world::cluster::{Cluster, Member, view};
use world::network::flights::{self, flights};
use world::records::calls::actions::listed;

/// The most messages in flight that are shown.
const FLIGHTS_MAX: usize = 60;

/// The view, with recent events. Messages in flight are included only if the clock is slow enough for them to be
/// visible.
pub(crate) fn view(cluster: &Cluster, happened: Vec<Happening>, slow: bool) -> RaftView {
    if let Some(past) = &cluster.past {
        let happened = happened.into_iter().filter(|event| event.at <= past.at).collect();
        return RaftView { happened, ..past.raft.clone() };
    }
    let mut members: Vec<RaftMember> = cluster.members().iter().map(|found| member(cluster, found)).collect();
    members.sort_by(|a, b| a.name.cmp(&b.name));

    let all: Vec<InFlight<'_, Msg>> = flights(cluster).filter(|_| slow).collect();
    let (shown, skipped) = all.split_at(all.len().min(FLIGHTS_MAX));
    RaftView {
        members,
        flights: shown.iter().map(|flight| message(cluster, flight)).collect(),
        flights_skipped: skipped.len() as u64,
        carried: shown.iter().filter_map(|flight| Some((flight.sent.0, last_entry(flight.msg)?))).collect(),
        happened,
    }
}

/// The index of the last entry that a leader sends with a message.
fn last_entry(msg: &Msg) -> Option<u64> {
    let Msg::Etcd(EtcdMsg::Peer(peer)) = msg else { return None };
    peer.message.entries.last().filter(|_| peer.message.kind == raft::MessageKind::App).map(|entry| entry.index)
}

/// How far the entry with the highest index has spread.
pub fn spread(cluster: &Cluster) -> Spread {
    let seen = |member| (member, view::shown_view(cluster, member));
    let views: Vec<(&Member, View)> = cluster.members().iter().map(seen).collect();
    let index = views.iter().map(|(_, seen)| seen.last_index).max().unwrap_or(0);

    let holders = views.iter().filter(|(_, seen)| seen.entries.last().is_some_and(|entry| entry.index == index));
    Spread {
        index,
        holders: holders.map(|(member, _)| member.name.clone()).collect(),
        is_committed: views.iter().any(|(_, seen)| seen.commit >= index),
    }
}

/// The view of a paused world, without the recent events.
pub fn held_raft(cluster: &Cluster) -> RaftView {
    view(cluster, Vec::new(), true)
}

/// The view without what moves: messages and timers.
pub fn still_raft(cluster: &Cluster) -> RaftView {
    let mut still = view(cluster, Vec::new(), false);
    still.members.iter_mut().for_each(|member| (member.acts_at, member.patience) = (0, 0));
    still
}

/// Whether a message sent between members after the record `after` is in flight. Heartbeats count only with
/// `heartbeats`.
pub fn is_caught(cluster: &Cluster, after: u64, heartbeats: bool) -> bool {
    use protocol::WireKind::{Heartbeat, HeartbeatAnswer};
    flights(cluster).any(|flight| {
        let heartbeat = matches!(flights::kind(flight.msg), Some(Heartbeat | HeartbeatAnswer));
        heartbeats || (flight.sent.0 > after && !heartbeat)
    })
}

fn message(cluster: &Cluster, flight: &InFlight<'_, Msg>) -> WireMessage {
    WireMessage {
        id: flight.sent.0,
        from: cluster.name_of(flight.from).into(),
        to: cluster.name_of(flight.to).into(),
        kind: flights::kind(flight.msg).unwrap_or(protocol::WireKind::Other),
        label: wire::label(flight.msg),
        sent_at: flight.sent_at.as_micros(),
        arrives_at: flight.deliver_at.as_micros(),
        fate: WireFate::Carried,
        root: cluster.sim.trace().get(flight.sent).map_or(0, |record| record.cause.root),
        gist: crate::messages::gist::of(flight.msg),
    }
}

fn member(cluster: &Cluster, member: &Member) -> RaftMember {
    let seen = view::shown_view(cluster, member);
    let inside = cluster.server(member.node).and_then(Server::inside);
    let (acts_at, patience) = match &inside {
        // A member's clock may lag behind world time.
        Some(inside) => (world_time(cluster, member, inside.acts_at.as_micros()), inside.patience.0),
        None => (0, 0),
    };
    let votes = inside.map(|inside| inside.votes).unwrap_or_default();
    let candidate = seen.role.ends_with("candidate");
    let named = |(voter, granted): (u64, bool)| (view::name_of(&seen, voter).unwrap_or_default(), granted);
    let is_cut = |other: &&Member| cluster.sim.network().is_cut(member.node, other.node);
    // The commit index does not apply to entries that are about to be replaced.
    let settled_commit = seen.writing.first().map_or(seen.commit, |entry| seen.commit.min(entry.index - 1));

    RaftMember {
        name: member.name.clone(),
        acts_at,
        patience,
        votes: if candidate { votes.into_iter().map(named).collect() } else { Vec::new() },
        first_index: seen.first_index,
        log: panel::entries(&seen.entries, settled_commit),
        writing: panel::entries(&seen.writing, seen.commit),
        discarded: panel::entries(&seen.discarded, 0),
        membership: membership(cluster, member, &seen),
        has_lost_data: view::has_lost_data(cluster, member),
        has_failed: seen.failure.is_some(),
        key_count: seen.keys,
        wrong_addresses: wrong_addresses(cluster, member),
        version: cluster.server(member.node).map(|server| server.config().version.clone()).unwrap_or_default(),
        cut_from: cluster.members().iter().filter(is_cut).map(|other| other.name.clone()).collect(),
        peers: panel::peers(&seen),
    }
}

/// A container can publish its ports under other numbers, so nothing counts as wrong there.
fn wrong_addresses(cluster: &Cluster, member: &Member) -> Vec<WrongAddress> {
    let is_comparable = cluster.is_running(member.node) && !member.has_own_network();
    let Some(config) = cluster.server(member.node).filter(|_| is_comparable).map(Server::config) else {
        return Vec::new();
    };

    let wrong = |url: &String, is_for_peers: bool| {
        let sockets = if is_for_peers { &member.peers } else { &member.clients };
        let port = net::Url::parse(url, "http")?.port;
        let (_, open_port) = sockets.first().filter(|_| sockets.iter().all(|(_, open)| *open != port))?;
        Some(WrongAddress { is_for_peers, url: url.clone(), port, open_port: *open_port })
    };
    // The others go by their member list, whatever a member advertises later.
    let for_peers = cluster.unused_peer_url(member).or(config.advertise_peer_urls.first());
    let for_clients = config.advertise_client_urls.iter().filter_map(|url| wrong(url, false));
    for_peers.and_then(|url| wrong(url, true)).into_iter().chain(for_clients).collect()
}

fn membership(cluster: &Cluster, member: &Member, seen: &View) -> Membership {
    let config = cluster.server(member.node).map(Server::config);

    Membership {
        id: Some(seen.id).filter(|id| *id != 0),
        cluster_id: seen.cluster,
        peer_urls: config.map(|config| config.advertise_peer_urls.clone()).unwrap_or_default(),
        list: seen.members.iter().map(listed).collect(),
        removed: seen.removed.clone(),
        listed_at: seen.listed_at,
    }
}

/// Converts a time on a member's clock to world time.
pub(crate) fn world_time(cluster: &Cluster, member: &Member, local: u64) -> u64 {
    let now = cluster.sim.now().as_micros();
    let shown = cluster.sim.local_time(member.node).map_or(now, sim::Time::as_micros);
    local.saturating_add(now.saturating_sub(shown))
}
