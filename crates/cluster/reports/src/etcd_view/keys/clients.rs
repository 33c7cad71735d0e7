//! Who uses a store: leases, watches, locks and elections.

use crate::members::raft::world_time;
use etcd::Bytes;
use etcd::lease::Lessor;
use etcd::rpc::KeyValue;
use etcd::store::{RangeOptions, Store};
use machine_api::LEARNER;
use protocol::store::{Client, KeysView, LeaseView, Queue, RowContent, Watcher};
use world::World;
use world::cluster::{Cluster, Member};
use world::records::calls::values::{after, queue_name, range, span_of};

/// The most leases besides those of the rows.
const LEASES_MAX: usize = 50;
const LEASE_KEYS_MAX: usize = 8;
const WATCHERS_MAX: usize = 200;
const PLACES_MAX: usize = 50;

/// The leases that expire first and those of the view's rows, with the number of the others.
pub(super) fn leases(
    cluster: &Cluster,
    lessor: &Lessor,
    leader: Option<&Member>,
    view: &KeysView,
) -> (Vec<LeaseView>, u64) {
    let counting = leader.and_then(|leader| Some((leader, cluster.server(leader.node)?.inside()?.lessor)));
    let describe = |id: i64| {
        let mut keys = lessor.keys(id);
        LeaseView {
            id,
            ttl: lessor.time_to_live(0, id, false).map_or(0, |found| found.granted_ttl),
            ends_at: counting.and_then(|(leader, lessor)| Some(world_time(cluster, leader, lessor.expiry(id)?))),
            keys: keys.by_ref().take(LEASE_KEYS_MAX).map(Bytes::to_lossy).collect(),
            keys_skipped: keys.count() as u64,
        }
    };

    let mut ids: Vec<i64> = lessor.list().iter().take(LEASES_MAX).map(|lease| lease.id).collect();
    for row in &view.rows {
        if let RowContent::Key { lease, .. } = row.content
            && lessor.exists(lease)
            && !ids.contains(&lease)
        {
            ids.push(lease);
        }
    }

    let mut leases: Vec<LeaseView> = ids.into_iter().map(describe).collect();
    leases.sort_unstable_by_key(|lease| (lease.ends_at, lease.id));
    let skipped = lessor.len() - leases.len();
    (leases, skipped as u64)
}

/// The open watches at these members, those of the learner's machine first.
pub(super) fn watchers(world: &World, members: &[&Member]) -> Vec<Watcher> {
    let cluster = world.cluster();
    let all = || members.iter().filter_map(|member| cluster.server(member.node)).flat_map(|server| server.watches());

    // A member only notices that a client has gone when a message arrives, which it may not if the link is cut.
    let own = all().filter(|watch| watch.client == LEARNER).filter_map(|watch| {
        let (client, latest_revision) = world.etcd_calls().reader_of(watch.call)?;
        Some(Watcher { client, span: span_of(watch.range), latest_revision })
    });
    let others = all().filter(|watch| watch.client != LEARNER).map(|watch| Watcher {
        client: Client::Component(cluster.name_of(watch.client).to_owned()),
        span: span_of(watch.range),
        latest_revision: 0,
    });
    own.chain(others).take(WATCHERS_MAX).collect()
}

/// The locks and elections that use these leases.
pub(super) fn queues(world: &World, store: &Store, lessor: &Lessor, leases: &[LeaseView]) -> Vec<Queue> {
    let mut names: Vec<&[u8]> = Vec::new();
    for lease in leases {
        for name in lessor.keys(lease.id).take(LEASE_KEYS_MAX).filter_map(|key| queue_name(key, lease.id)) {
            if let Err(place) = names.binary_search(&name) {
                names.insert(place, name);
            }
        }
    }
    names.into_iter().map(|name| queue(world, store, name)).collect()
}

fn queue(world: &World, store: &Store, name: &[u8]) -> Queue {
    let prefix = [name, b"/"].concat();
    let found = store.range(&range(&prefix, &after(&prefix)), RangeOptions::default());
    let mut pairs = found.map(|found| found.kvs).unwrap_or_default();
    pairs.sort_unstable_by_key(|pair| pair.create_revision);
    pairs.truncate(PLACES_MAX);

    let claim = |pair: &KeyValue| {
        // Without a record of the claim, a value is the sign of an election: it is the candidate's proposal.
        let unknown = (Client::Other, !pair.value.is_empty());
        queue_name(&pair.key, pair.lease).map(|_| world.etcd_calls().claimant_of(&pair.key).unwrap_or(unknown))
    };
    Queue {
        name: name.to_vec(),
        is_election: pairs.iter().find_map(claim).is_some_and(|(_, is_election)| is_election),
        places: pairs.iter().map(|pair| (pair.key.to_vec(), claim(pair).map(|(client, _)| client))).collect(),
    }
}
