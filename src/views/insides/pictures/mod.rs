//! A picture for each component: pure functions from its decisions to elements.

mod api_server;
mod controllers;
mod dns;
pub mod elements;
mod etcd;
mod kubelet;
mod proxy;
mod runtime;
mod scheduler;

use crate::base::paint::{Node, el};
use protocol::Power;
use protocol::decisions::{Decisions, Report};

/// One decision, drawn and told.
#[derive(Default)]
pub struct Picture {
    pub body: Node,
    pub sentence: String,
    pub is_trouble: bool,
    /// World time in microseconds; `None` for a picture of the present state.
    pub decided_at: Option<u64>,
    /// The id of the decision, and the ids of all that you can page through.
    pub shown: Option<String>,
    pub pages: Vec<String>,
}

impl Picture {
    fn idle(state: &str, sentence: &str) -> Self {
        Self { body: el("p", "in-empty").text(state), sentence: sentence.into(), ..Self::default() }
    }

    fn standby() -> Self {
        Self::idle(
            "Standing by",
            "It does not hold the leader's Lease, so it decides nothing. It takes over when that Lease expires.",
        )
    }
}

/// Draws the decision with the id `selection` or, without it, the one that matters most now.
pub fn draw(report: &Report, selection: Option<&str>) -> Option<Picture> {
    let is_running = report.process.as_ref().is_some_and(|process| process.power != Power::Stopped);
    let is_live = is_running && !report.is_past;

    Some(match report.decisions.as_ref()? {
        Decisions::Scheduler(scheduling) if is_live && !scheduling.is_leader => Picture::standby(),
        Decisions::Controllers(loops) if is_live && !loops.is_leader => Picture::standby(),
        Decisions::Kubelet(_) if !is_running => return None,
        Decisions::ApiServer(requests) => api_server::draw(requests, selection),
        Decisions::Etcd(revisions) => etcd::draw(revisions, selection),
        Decisions::Scheduler(scheduling) => scheduler::draw(scheduling, is_live, selection),
        Decisions::Controllers(loops) => controllers::draw(loops, report.now, selection),
        Decisions::Kubelet(workers) => kubelet::draw(workers, report.now, selection),
        Decisions::Runtime(state) => runtime::draw(state, selection),
        Decisions::Proxy(rules) => proxy::draw(rules, selection),
        Decisions::Dns(names) => dns::draw(names, selection),
    })
}

/// The index of the selected id, if it is still there.
fn selected(ids: &[String], selection: Option<&str>) -> Option<usize> {
    ids.iter().position(|id| Some(id.as_str()) == selection)
}
