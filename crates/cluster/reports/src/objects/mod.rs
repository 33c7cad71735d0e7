//! The view of the objects, read from the data in etcd and the journals of the nodes while the page shows it.

mod apps;
mod calls;
mod cards;
mod causes;
mod chains;
mod details;
mod facts;
mod mechanisms;
mod meters;
mod name_server;
mod own_keys;
mod rollouts;
mod routes;
mod space;
mod stock;
mod uses;
mod workloads;

pub(super) use facts::route_rules;
pub(super) use mechanisms::Record;
pub(super) use routes::serves;

use crate::stored::routing::Rules;
use calendar::micros::SECOND;
use protocol::decisions::ObjectName;
use protocol::objects::{ObjectsQuery, ObjectsView, OwnKey, Packed};
use protocol::{Subject, Subscription};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
pub(super) use stock::Stock;
use world::World;
use world::cluster::registry::store;

/// The shortest interval between two views, in microseconds of wall time.
const INTERVAL: u64 = 200_000;
/// Each pod adds this much to the interval, up to a second in all: many pods are folded, so only their numbers change.
const INTERVAL_OF_POD: u64 = 1_000;
const INTERVAL_MAX: u64 = SECOND;
/// A calm view whose objects have not changed is only checked for new traffic this often.
const CALM_INTERVAL: u64 = SECOND;

/// The objects as cards, without their traffic.
#[derive(Default)]
struct Graph {
    view: ObjectsView,
    /// Where each pod of an open namespace is, by the id that its own card has or would have.
    places: BTreeMap<u64, Place>,
    backends: Vec<routes::Backend>,
}

/// A pod's place in the view.
#[derive(Clone)]
struct Place {
    /// The pod's card, or the one that it is folded into.
    card: u64,
    /// Its workload, or the pod itself if it has none.
    owner: Subject,
    /// The id of the [`protocol::objects::Workload`].
    workload: u64,
}

/// Reports the view when it changes.
#[derive(Default)]
pub(super) struct Viewer {
    /// `None` while the page shows something else.
    query: Option<ObjectsQuery>,
    stock: Stock,
    /// `None` if the query has changed.
    graph: Option<Graph>,
    /// The wall time since the last look, and the world time of it.
    waited: u64,
    looked_at: Option<u64>,
    /// The wall time since the traffic was last counted.
    uncounted: u64,
    /// The version of the rules in the graph, and the pods in it that etcd does not have.
    routed: (u64, Vec<(Ipv4Addr, ObjectName)>),
    /// Your own keys, which only a calm view has.
    keys: Vec<OwnKey>,
    sent: Packed<ObjectsView>,
    calls: meters::Calls,
    rollouts: rollouts::Rollouts,
    causes: causes::Causes,
}

impl Viewer {
    /// Notes which view the page shows.
    pub fn subscribe(&mut self, view: &Subscription) {
        match view.objects() {
            Some(query) => (self.query, self.graph) = (Some(query.clone()), None),
            // Once etcd has stopped, the objects cannot be read again.
            None => *self = Self { stock: std::mem::take(&mut self.stock), ..Self::default() },
        }
    }

    /// Now and then reads the objects of a view that is closed, so that it is up to date if it reopens without etcd.
    pub fn keep_up(&mut self, world: &World) {
        let is_closed = self.query.is_none() && !self.stock.all("Service").is_empty();
        if is_closed
            && self.waited >= CALM_INTERVAL
            && let Some(store) = store(world.cluster())
        {
            self.waited = 0;
            self.stock.refresh(store);
        }
    }

    /// Lets wall time pass, and returns whether it is time for [`Self::report`].
    pub fn is_due(&mut self, wall: u64) -> bool {
        self.waited = self.waited.saturating_add(wall);
        let interval = INTERVAL + INTERVAL_OF_POD * self.stock.all("Pod").len() as u64;
        self.query.is_some() && (self.waited >= interval.min(INTERVAL_MAX) || self.graph.is_none())
    }

    /// The view, if it has changed. `unstored` are the pods that only their nodes know.
    pub fn report(
        &mut self,
        world: &World,
        rules: &Rules,
        unstored: &[(Ipv4Addr, ObjectName)],
        tells_causes: bool,
    ) -> Option<Packed<ObjectsView>> {
        let query = self.query.as_ref()?;
        self.uncounted = self.uncounted.saturating_add(std::mem::take(&mut self.waited));
        if self.routed.0 != rules.version || self.routed.1 != unstored {
            self.routed = (rules.version, unstored.to_vec());
            self.graph = None;
        }

        let store = store(world.cluster());
        // A replay can end with etcd stopped, before anybody has read the objects.
        let last_known = store.or_else(|| world.history()?.last_store());
        if last_known.is_some_and(|store| self.stock.refresh(store)) {
            self.graph = None;
        }
        let peers = calls::peers(world.cluster());
        if peers != self.stock.peers {
            (self.stock.peers, self.graph) = (peers, None);
        }
        if *world.described_images() != self.stock.described_images {
            (self.stock.described_images, self.graph) = (world.described_images().clone(), None);
        }
        let keys = last_known.filter(|_| query.is_calm).map(own_keys::read).filter(|keys| *keys != self.keys);
        if let Some(keys) = keys {
            (self.keys, self.graph) = (keys, None);
        }
        if query.is_calm && self.graph.is_some() && self.uncounted < CALM_INTERVAL {
            return None;
        }
        let wall = std::mem::take(&mut self.uncounted);

        // The diagram cannot unfold a namespace.
        let finds_broken = query.is_calm;
        let graph = self.graph.get_or_insert_with(|| space::graph(&self.stock, query, rules, unstored, finds_broken));
        let mut view = ObjectsView {
            is_stale: store.is_none(),
            is_past: world.cluster().past.is_some(),
            selected: query.selected.clone(),
            ..graph.view.clone()
        };
        view.details = query.selected.as_ref().and_then(|subject| match self.stock.folder(&subject.kind) {
            Some(_) => details::of(&self.stock, world.cluster(), subject),
            // Other pictures name kinds that this view does not draw.
            None => details::of(&Stock::of_kind(last_known?, &subject.kind), world.cluster(), subject),
        });
        let since = self.looked_at.replace(world.now()).unwrap_or(world.now());
        meters::add(&mut view, graph, &self.stock, world, since, &mut self.calls);
        if query.is_calm {
            meters::calm(&mut view);
        }
        if let Some(store) = store {
            self.rollouts.add(&mut view, &self.stock, store);
        }
        view.spaces.iter_mut().for_each(|space| chains::arrange(&mut space.apps, &view.links));
        if tells_causes {
            self.causes.refresh(world, self.stock.all("Pod").len(), wall);
            self.causes.add(&mut view);
        } else {
            self.causes = causes::Causes::default();
        }
        if query.is_calm {
            view.own_keys.clone_from(&self.keys);
        }
        let packed = Packed::of(&view);
        (packed != self.sent).then(|| {
            self.sent.clone_from(&packed);
            packed
        })
    }
}

/// The view of some objects without their traffic, for a step of a story.
pub(super) fn still(stock: &Stock, rules: &Rules) -> Packed<ObjectsView> {
    let mut view = space::graph(stock, &ObjectsQuery::default(), rules, &[], false).view;
    view.spaces.iter_mut().for_each(|space| chains::arrange(&mut space.apps, &view.links));
    Packed::of(&view)
}
