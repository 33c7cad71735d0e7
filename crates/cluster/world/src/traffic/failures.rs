//! What "Why?" observes: the ways of requests between applications, and the failed calls of components.

use crate::{World, traffic};
use kube_api::{Reason, Request, Status};
use kube_runtime::Msg;
use sim::{EventId, Kind, NodeId};
use std::collections::BTreeMap;
use std::sync::Arc;
use why::{FailedCall, Way};

/// The most failed calls that are remembered at a time.
const FAILURES_MAX: usize = 256;

/// See [`why::Scene::ways`].
pub(crate) fn ways(world: &World, since: u64) -> Vec<Way> {
    let way = |request: &traffic::Request| Way {
        node: request.first.node.to_owned(),
        first: request.first.passage.clone(),
        last_node: request.last.node.to_owned(),
        last: request.last.passage.clone(),
        loss: request.outcome(world.now()).and_then(|(_, result)| result.err()),
    };
    traffic::requests(&world.cluster, since).iter().map(way).collect()
}

/// See [`why::Scene::failed_calls`].
pub(crate) fn failed_calls(world: &World, since: u64) -> Vec<FailedCall> {
    let trace = world.cluster.sim.trace();
    let mut open: BTreeMap<(NodeId, u64), &Arc<Request>> = BTreeMap::new();
    let mut failures = Failures::default();

    for record in trace.since(EventId(0)).skip_while(|record| record.at.as_micros() < since) {
        let (client, id, result) = match &record.kind {
            Kind::Sent { to, msg, .. } => match &**msg {
                Msg::Call { id, request } => {
                    open.insert((record.node, *id), request);
                    continue;
                }
                Msg::Answer { id, result } => (*to, *id, result.as_ref().map(drop).map_err(Some)),
                Msg::Event { id, .. } => (*to, *id, Ok(())),
                _ => continue,
            },
            Kind::Refused { sent, .. } => {
                let Some(Kind::Sent { msg, .. }) = trace.get(*sent).map(|sending| &sending.kind) else { continue };
                let Msg::Call { id, .. } = &**msg else { continue };
                (record.node, *id, Err(None))
            }
            _ => continue,
        };

        let Some(request) = open.remove(&(client, id)) else { continue };
        let process = world.cluster.name_of(client);
        match result {
            Ok(()) => failures.clear(process, request),
            Err(status) => failures.add(process, request, status, record.at.as_micros()),
        }
    }
    failures.0
}

#[derive(Default)]
struct Failures(Vec<FailedCall>);

impl Failures {
    fn add(&mut self, process: &str, request: &Arc<Request>, status: Option<&Status>, at: u64) {
        let earlier = self.0.iter().position(|call| call.process == process && is_repeat(&call.request, request));
        let times = earlier.map_or(0, |position| self.0.remove(position).times) + 1;

        self.0.push(FailedCall {
            process: process.into(),
            request: request.clone(),
            status: status.cloned(),
            at,
            times,
        });
        self.0.drain(..self.0.len().saturating_sub(FAILURES_MAX));
    }

    /// Forgets what a success disproves: the failure of the same request, and any of the connection or the credentials.
    fn clear(&mut self, process: &str, request: &Request) {
        self.0.retain(|call| {
            let is_about_client = call.status.as_ref().is_none_or(|status| status.reason == Reason::Unauthorized);
            call.process != process || !(is_about_client || is_repeat(&call.request, request))
        });
    }
}

fn is_repeat(one: &Request, other: &Request) -> bool {
    one.verb == other.verb && one.user.name == other.user.name && one.path() == other.path()
}
