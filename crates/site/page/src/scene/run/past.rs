//! What a scene has shown since shortly before the latest control, and when something went wrong.

use super::{Phase, Run};
use crate::cluster;
use calendar::micros::SECOND;
use protocol::store::KeysView;
use protocol::{Flow, PodState, PodView, RaftView};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The number of moments that are kept in the time of the scene's `within`.
const MOMENTS: u64 = 60;
/// Failed requests with less time between them are the same failure.
const SAME_FAILURE: u64 = 3 * SECOND;
/// The cause of a failure may only be in the sample after it.
const NEXT_SAMPLE: u64 = SECOND / 4;

#[derive(Clone, Default)]
pub(super) struct Past {
    moments: Vec<Arc<Moment>>,
    /// The first failure since the latest control.
    pub failed_at: Option<u64>,
    last_failed_request: u64,
}

/// All that a picture needs, besides the film and the charts, which have their own past.
struct Moment {
    now: u64,
    cluster: cluster::Scene,
    flow: Option<Flow>,
    raft: RaftView,
    keys: Option<KeysView>,
    watched: String,
}

impl Run {
    /// The world times that you can look at.
    pub fn span(&self) -> RangeInclusive<u64> {
        let before_act = self.acted.last().map_or(0, |at| at.saturating_sub(self.lead_in()));
        let first = self.past.moments.first().map_or(self.now, |moment| moment.now);

        first.max(before_act).max(self.now.saturating_sub(3 * self.scene.within))..=self.now
    }

    /// How much you see of the time before a control.
    fn lead_in(&self) -> u64 {
        self.scene.within / 5
    }

    /// The world times on the axis of a drawing. Every try gets the same scale, unless its control would leave the axis.
    pub fn axis(&self) -> RangeInclusive<u64> {
        let length = self.lead_in() + self.clock.longest;
        let first = *self.span().start();
        let Some(&acted_at) = self.acted.last() else { return first..=self.now.max(first + length) };

        let until = self.now.max(acted_at + self.clock.longest).max(length);
        (until - length).min(acted_at.max(first))..=until
    }

    /// When something first went wrong after the latest control.
    pub fn failed_at(&self) -> Option<u64> {
        self.past.failed_at.filter(|at| self.span().contains(at))
    }

    /// A copy to draw, as it was at an earlier time.
    pub fn as_of(&self, time: u64) -> Self {
        let mut run = self.clone();
        if let Some(moment) = self.past.moments.iter().find(|moment| moment.now >= time) {
            run.now = moment.now;
            run.cluster = moment.cluster.clone();
            run.flow = moment.flow.clone();
            run.raft = moment.raft.clone();
            run.keys = moment.keys.clone();
            run.watched = moment.watched.clone();
        }
        run
    }

    pub(super) fn keep_moment(&mut self) {
        if self.phase != Phase::Ready {
            return;
        }

        // Several reports make up one moment.
        self.past.moments.pop_if(|last| last.now == self.now);
        if self.past.moments.last().is_some_and(|last| self.now < last.now + self.scene.within / MOMENTS) {
            return;
        }

        let start = *self.span().start();
        self.past.moments.drain(..self.past.moments.partition_point(|moment| moment.now <= start).saturating_sub(1));
        self.past.moments.push(Arc::new(Moment {
            now: self.now,
            cluster: self.cluster.clone(),
            flow: self.flow.clone(),
            raft: self.raft.clone(),
            keys: self.keys.clone(),
            watched: self.watched.clone(),
        }));
    }

    /// Whether the news about a pod in the picture is that it fails or was restarted.
    pub(super) fn has_just_failed(&self, pod: &PodView) -> bool {
        let fails = |pod: &PodView| matches!(pod.state, PodState::Failing | PodState::Unschedulable);
        let is_worse = match self.cluster.known.pod(&pod.namespace, &pod.name) {
            Some(before) => !fails(before) && (fails(pod) || pod.restarts > before.restarts),
            None => fails(pod),
        };
        is_worse && self.shows(pod)
    }

    pub(super) fn note_failed_request(&mut self, at: u64) {
        if at > self.past.last_failed_request + SAME_FAILURE {
            self.note_failure(at);
        }
        self.past.last_failed_request = self.past.last_failed_request.max(at);
    }

    pub(super) fn note_failure(&mut self, at: u64) {
        let follows_act = self.acted.last().is_some_and(|acted| at >= *acted);
        if self.phase == Phase::Ready && follows_act && self.past.failed_at.is_none() {
            self.past.failed_at = Some(at + NEXT_SAMPLE);
            self.clock.slow_down(self.now);
        }
    }
}
