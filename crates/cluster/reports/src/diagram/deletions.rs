//! The pods that your commands have deleted. The diagram keeps a trace of them, because their replacements look the same.

use crate::insides::decisions::your_requests;
use calendar::micros::SECOND;
use protocol::decisions::{ApiOutcome, ApiRequest};
use protocol::{DELETED_SECONDS, PodView};
use std::ops::RangeInclusive;
use world::cluster::Cluster;

/// The most pods that are remembered, for a look at the past, and the most at one time.
const KEPT_MAX: usize = 32;
pub(crate) const SHOWN_MAX: usize = 4;

/// How long after etcd has stored a deletion the API server may still be working on its request.
const ANSWERING: u64 = SECOND / 10;

#[derive(Default)]
pub(super) struct Deletions {
    /// Each pod as last seen, with the time of the request, oldest first.
    yours: Vec<(u64, PodView)>,
    /// The pods that have just begun or finished to end, each with that time.
    ending: Vec<(u64, PodView)>,
}

impl Deletions {
    /// Finds your deletions among some pods that are terminating or have just gone. Earlier commands than those in
    /// the `session` have prepared the world.
    pub fn note(&mut self, cluster: &Cluster, session: RangeInclusive<u64>, ending: Vec<PodView>) {
        let now = *session.end();
        self.ending.extend(ending.into_iter().map(|pod| (now, pod)));
        if self.ending.is_empty() {
            return;
        }

        for request in
            requests(cluster, now).filter(|request| session.contains(&request.at) && is_recent(request.at, now))
        {
            let is_it = |pod: &&PodView| pod.namespace == request.object.namespace && pod.name == request.object.name;
            let Some(pod) = self.ending.iter().map(|(_, pod)| pod).rfind(is_it) else { continue };
            match self.yours.iter_mut().find(|(at, known)| *at == request.at && known.part() == pod.part()) {
                Some((_, known)) => known.clone_from(pod),
                None => self.yours.push((request.at, pod.clone())),
            }
        }
        self.yours.drain(..self.yours.len().saturating_sub(KEPT_MAX));
        self.ending.retain(|(at, _)| at + ANSWERING > now);
    }

    /// The pods that were deleted shortly before a time, and not before `earliest`.
    pub fn between(&self, earliest: u64, time: u64) -> Vec<PodView> {
        let recent = self.yours.iter().rev().filter(|(at, _)| *at >= earliest && is_recent(*at, time));
        recent.take(SHOWN_MAX).map(|(_, pod)| pod.clone()).collect()
    }
}

fn is_recent(at: u64, now: u64) -> bool {
    (at..at + DELETED_SECONDS * SECOND).contains(&now)
}

/// Your latest successful requests to delete a pod.
fn requests(cluster: &Cluster, now: u64) -> impl Iterator<Item = ApiRequest> {
    your_requests(cluster, now).filter(|request| {
        let is_done = matches!(request.outcome, ApiOutcome::Stored { .. });
        is_done && request.verb == "delete" && request.resource == "pods"
    })
}
