//! The visitors of a lab: requests to a Service that go on for the whole lab, and are all counted. The journals of the
//! nodes only remember the latest ones.

use super::outages::Origin;
use crate::cluster::Cluster;
use crate::{World, traffic};
use calendar::micros::SECOND;
use kube_runtime::journal::{Load, Sender};
use protocol::{Debrief, comparison::ServiceOutage};
use why::Tally;

/// The time between two counts, in microseconds.
const INTERVAL: u64 = SECOND;
/// After this time, the outcome of a request is known: its sender has given up.
const DECIDED: u64 = 3 * SECOND;

/// The requests to one Service.
#[derive(Clone)]
pub(crate) struct Visitors {
    pub(super) load: Load,
    /// The requests that were sent before `counted`.
    tally: Tally,
    counted: u64,
    /// When to count again.
    pub due: u64,
}

/// The functions for visitors, which only worlds with Kubernetes are linked with.
#[derive(Clone, Copy)]
pub(crate) struct Visiting {
    /// Starts the requests to a Service, by namespace and name; `false` if it has no address.
    pub begin: fn(&mut World, &str, &str) -> bool,
    /// Counts the requests that are decided.
    pub count: fn(&mut World),
    /// The number of failed requests so far; `None` without visitors.
    pub failed: fn(&World) -> Option<u64>,
    pub debrief: fn(&World, &str) -> Debrief,
    /// The outages of a world since its beginning, which is the second argument.
    pub outages: fn(&World, &World, &Origin) -> Vec<ServiceOutage>,
}

impl Visiting {
    pub const SERVICES: Self = Self {
        begin,
        count,
        failed: |world| Some(world.visitors.as_ref()?.failed(world)),
        debrief,
        outages: super::outages::since,
    };
}

fn begin(world: &mut World, namespace: &str, service: &str) -> bool {
    let (to, now) = (traffic::address_of(&world.cluster, namespace, service), world.now());
    let load = Load { namespace: namespace.into(), service: service.into(), to, rate: protocol::objects::TRAFFIC_RATE };
    traffic::send_load(world, load.clone());
    world.visitors = to.map(|_| Visitors { load, tally: Tally::default(), counted: now, due: now + INTERVAL });
    to.is_some()
}

fn count(world: &mut World) {
    let Some(mut visitors) = world.visitors.take() else { return };
    let now = world.now();
    let until = now.saturating_sub(DECIDED).max(visitors.counted);
    visitors.tally = visitors.tally_until(&world.cluster, now, until);
    (visitors.counted, visitors.due) = (until, now + INTERVAL);
    // A load ends by itself, with a button, or with its node. Visitors come back.
    if !traffic::loads(&world.cluster).iter().any(|load| load.to == visitors.load.to) {
        traffic::send_load(world, visitors.load.clone());
    }
    world.visitors = Some(visitors);
}

fn debrief(world: &World, lab: &str) -> Debrief {
    let visitors = world.visitors.as_ref();
    let tally = visitors.map(|visitors| visitors.tally_until(&world.cluster, world.now(), u64::MAX));
    why::debrief(world, visitors.map(|visitors| visitors.load.service.as_str()).zip(tally.as_ref()), lab)
}

impl Visitors {
    /// The number of failed requests so far.
    pub(super) fn failed(&self, world: &World) -> u64 {
        self.tally_until(&world.cluster, world.now(), u64::MAX).failed
    }

    /// The tally with the further requests that were sent before `until` and whose outcome is known.
    fn tally_until(&self, cluster: &Cluster, now: u64, until: u64) -> Tally {
        let mut tally = self.tally.clone();
        for request in traffic::requests(cluster, self.counted).iter().filter(|request| request.at() < until) {
            let first = request.first.passage;
            // The learner's own requests come from a command.
            if matches!(first.sender, Sender::Node)
                && first.command == 0
                && Some(first.asked) == self.load.to
                && let Some((_, outcome)) = request.outcome(now)
            {
                tally.add(request.at(), outcome);
            }
        }
        tally
    }
}

impl World {
    /// The number of failed requests of a lab's visitors so far; `None` without visitors.
    pub fn failed_visits(&self) -> Option<u64> {
        (self.supervision?.visiting.failed)(self)
    }
}
