//! What the views need to show an earlier time. Copies of etcd's store share their data, so a moment is small.

use super::condition::Condition;
use super::{Cluster, registry, view};
use etcd::{server::Server, store::Store};
use protocol::{MemberView, Power, RaftView};
use sim::NodeId;
use sorted::SortedMap;
use std::sync::Arc;

/// The state of a cluster at a time.
pub struct Moment {
    pub at: u64,
    pub members: Vec<MemberView>,
    pub raft: RaftView,
    /// The stores of the running members.
    pub stores: SortedMap<NodeId, Store>,
    /// The most advanced store, or the last one if no member runs.
    pub store: Option<Store>,
    /// At most this many bytes of the previous moment's stores are not shared with this one.
    pub outdates: i64,
    processes: SortedMap<NodeId, (Power, Condition)>,
}

impl Moment {
    pub fn of(cluster: &Cluster, at: u64, raft: RaftView, previous: Option<&Self>) -> Self {
        let store_of = |node| Some((node, cluster.server(node).and_then(Server::inside)?.store.clone()));
        let stores: SortedMap<_, _> = cluster.members().iter().filter_map(|member| store_of(member.node)).collect();
        let is_outdated = |(node, old): &(&NodeId, &Store)| {
            stores.get(*node).is_none_or(|new| new.compact_revision() != old.compact_revision())
        };
        let outdated = previous.into_iter().flat_map(|previous| previous.stores.iter()).filter(is_outdated);
        let process = |(node, condition)| (node, (view::power(cluster, node), condition));
        Self {
            at,
            members: view::members(cluster),
            raft,
            store: registry::store(cluster).or_else(|| previous?.store.as_ref()).cloned(),
            outdates: outdated.map(|(_, old)| old.db_size_in_use()).max().unwrap_or(0),
            processes: cluster.conditions().map(process).collect(),
            stores,
        }
    }

    /// The state of a process, which counts as stopped before it exists.
    pub fn power(&self, node: NodeId) -> Power {
        self.processes.get(&node).map_or(Power::Stopped, |(power, _)| *power)
    }

    /// The processes that are alive, even if paused.
    pub fn running(&self) -> impl Iterator<Item = NodeId> {
        self.processes.keys().copied().filter(|node| self.power(*node) != Power::Stopped)
    }
}

/// What [`Cluster::show_past`] has set aside.
#[must_use]
pub struct Present(Vec<(NodeId, Condition)>);

impl Cluster {
    /// Makes the readers for the views see a moment. The cluster must not run before [`Cluster::show_present`].
    pub fn show_past(&mut self, moment: Arc<Moment>) -> Present {
        let present = Present(self.conditions().collect());
        self.set_conditions(moment.processes.iter().map(|(node, (_, condition))| (*node, *condition)).collect());
        self.past = Some(moment);
        present
    }

    pub fn show_present(&mut self, Present(conditions): Present) {
        self.set_conditions(conditions);
        self.past = None;
    }

    fn set_conditions(&mut self, conditions: Vec<(NodeId, Condition)>) {
        for (node, condition) in conditions {
            self.condition_mut(node).into_iter().for_each(|own| *own = condition);
        }
    }
}
