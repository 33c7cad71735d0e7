//! The steady traffic to Services, as the diagram draws it.

use super::{registry::Registry, traffic};
use crate::World;
use kube_runtime::journal::{Load, Sender};
use protocol::{FLOW_SECONDS, Flow, Visit};

/// The wall time between two reports, in microseconds.
const INTERVAL: u64 = 250_000;
/// The most new requests in a report. A fast clock has more than anyone can follow.
const VISITS_MAX: usize = 2;

/// Remembers what was reported.
#[derive(Default)]
pub(super) struct Flows {
    /// The wall time since the last look, and the world time of that look.
    waited: u64,
    until: u64,
    had_any: bool,
}

impl Flows {
    /// Makes a report due, even if no time passes.
    pub fn refresh(&mut self) {
        (self.waited, self.until) = (INTERVAL, self.until.saturating_sub(1));
    }

    /// The flows, if a report is due. The first one without any is the last.
    pub fn report(&mut self, world: &World, registry: &Registry, wall: u64) -> Option<Vec<Flow>> {
        self.waited = self.waited.saturating_add(wall);
        if self.waited < INTERVAL || self.until == world.now() {
            return None;
        }
        let flow = |load| flow(world, registry, load, self.until);
        let flows: Vec<Flow> = traffic::shown_loads(world).into_iter().map(flow).collect();
        (self.waited, self.until) = (self.waited % INTERVAL, world.now());
        (std::mem::replace(&mut self.had_any, !flows.is_empty()) || self.had_any).then_some(flows)
    }
}

fn flow(world: &World, registry: &Registry, load: &Load, reported: u64) -> Flow {
    let now = world.now();
    let mut flow = Flow { namespace: load.namespace.clone(), service: load.service.clone(), ..Flow::default() };
    for request in traffic::requests(&world.cluster, now.saturating_sub(FLOW_SECONDS * 1_000_000)) {
        let first = request.first.passage;
        let is_visit = matches!(first.sender, Sender::Node) && Some(first.asked) == load.to;
        let Some((known_at, result)) = request.outcome(now).filter(|_| is_visit) else { continue };
        let server = request.server().map(|server| server.pod.as_str());
        let pod = server.or_else(|| registry.pod_at(*request.last.passage.to.ip())).map(str::to_owned);
        flow.failing.retain(|other| Some(other) != pod.as_ref());
        if result.is_ok() {
            flow.answered += 1;
        } else {
            flow.failed += 1;
            flow.failing.extend(pod.clone());
        }
        if known_at > reported {
            let picked = request.ruled.map(|hop| hop.passage).filter(|passage| passage.to != passage.asked);
            let address = picked.map(|passage| passage.to.ip().to_string());
            flow.visits.push(Visit { pod, address, is_answered: result.is_ok() });
        }
    }
    flow.visits.truncate(VISITS_MAX);
    flow.failing.sort_unstable();
    flow
}
