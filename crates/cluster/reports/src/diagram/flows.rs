//! The steady traffic to Services, as the diagram draws it.

use crate::stored::registry::Registry;
use kube_runtime::journal::Sender;
use protocol::{FLOW_SECONDS, Flow, Visit};
use std::collections::BTreeMap;
use std::net::SocketAddrV4;
use world::World;
use world::traffic::{self, Request};

/// The wall time between two reports, in microseconds.
const INTERVAL: u64 = 250_000;
/// The most new requests in a report. A fast clock has more than anyone can follow.
const VISITS_MAX: usize = 2;
/// From this many requests in [`FLOW_SECONDS`], those of your commands are steady traffic.
const STEADY: usize = 3;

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
        let now = world.now();
        let mut requests = traffic::requests(world.cluster(), now.saturating_sub(FLOW_SECONDS * 1_000_000));
        requests.retain(|request| matches!(request.first.passage.sender, Sender::Node));

        let mut flows = Vec::new();
        for (mut flow, address) in destinations(world, registry, &requests) {
            let visits = requests.iter().filter(|request| Some(request.first.passage.asked) == address);
            count(&mut flow, visits, registry, self.until, now);
            flows.push(flow);
        }
        (self.waited, self.until) = (self.waited % INTERVAL, world.now());
        (std::mem::replace(&mut self.had_any, !flows.is_empty()) || self.had_any).then_some(flows)
    }
}

/// An empty flow with its address for each Service that has a load, and then for each that your commands keep calling.
fn destinations(world: &World, registry: &Registry, requests: &[Request]) -> Vec<(Flow, Option<SocketAddrV4>)> {
    let mut all = Vec::new();
    for load in traffic::shown_loads(world) {
        let (namespace, service) = (load.namespace.clone(), load.service.clone());
        all.push((Flow { namespace, service, has_load: true, ..Flow::default() }, load.to));
    }

    let mut calls: BTreeMap<SocketAddrV4, usize> = BTreeMap::new();
    for passage in requests.iter().map(|request| request.first.passage).filter(|passage| passage.command != 0) {
        *calls.entry(passage.asked).or_default() += 1;
    }
    for (address, number) in calls {
        let has_load = all.iter().any(|(_, other)| *other == Some(address));
        if let Some(service) = registry.service_at(address).filter(|_| number >= STEADY && !has_load) {
            all.push((Flow { namespace: service.namespace, service: service.name, ..Flow::default() }, Some(address)));
        }
    }
    all
}

/// Adds the requests whose outcome is known. Those that became known after `reported` are new.
fn count<'a>(
    flow: &mut Flow,
    requests: impl Iterator<Item = &'a Request<'a>>,
    registry: &Registry,
    reported: u64,
    now: u64,
) {
    for request in requests {
        let Some((known_at, result)) = request.outcome(now) else { continue };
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
}
