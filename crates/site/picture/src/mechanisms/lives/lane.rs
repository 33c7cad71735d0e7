//! What each pod has been through, read from a film.

use crate::mechanisms::Period;
use calendar::micros::SECOND;
use page::mechanism::Film;
use protocol::PodState;
use protocol::mechanisms::{Facts, Life, Outcome, ServedRequest};

const LANES_MAX: usize = 6;
/// A pod that is gone this soon after a control was only cleared away by it.
const CLEARING: u64 = 3 * SECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    Pending,
    Starting,
    /// It runs, but has not opened a port.
    Loading,
    Ready,
    NotReady,
    /// A container has ended, or cannot start.
    Down,
    /// It is being deleted, but still runs.
    Stopping,
    Stopped,
    Completed,
    Failed,
}

impl Phase {
    pub fn of(pod: &Life) -> Self {
        match (pod.state, pod.is_running) {
            (PodState::Terminating, true) => Self::Stopping,
            (PodState::Terminating, false) => Self::Stopped,
            (PodState::Completed, _) => Self::Completed,
            _ if pod.is_done => Self::Failed,
            (PodState::Unschedulable, _) => Self::Pending,
            (_, true) if pod.is_server && pod.ports.is_empty() => Self::Loading,
            (PodState::Starting, _) => Self::Starting,
            (PodState::Ready, true) => Self::Ready,
            (_, true) => Self::NotReady,
            // Its status does not say yet whether that was a failure.
            (PodState::Ready, false) => Self::Stopped,
            (_, false) => Self::Down,
        }
    }
}

pub struct Lane<'a> {
    /// As it was last seen.
    pub pod: &'a Life,
    /// Each with its start and its end. There is at least one.
    pub phases: Vec<(u64, u64, Phase)>,
    pub restarts: Vec<u64>,
    /// With whether each has passed.
    pub probes: Vec<(u64, bool)>,
    pub requests: Vec<ServedRequest>,
}

impl<'a> Lane<'a> {
    fn add(&mut self, from: u64, until: u64, pod: &'a Life) {
        let before = std::mem::replace(&mut self.pod, pod);
        if pod.restarts > before.restarts {
            self.restarts.push(from);
        }
        for (index, probe) in pod.probes.iter().enumerate() {
            if probe.streak > 0 && before.probes.get(index) != Some(probe) {
                self.probes.push((from, probe.failure.is_none()));
            }
        }

        match self.phases.last_mut() {
            Some((_, end, phase)) if *phase == Phase::of(pod) && pod.restarts <= before.restarts => *end = until,
            _ => self.phases.push((from, until, Phase::of(pod))),
        }
    }

    /// `None` before it was created, and once it is gone.
    pub fn phase_at(&self, time: u64) -> Option<Phase> {
        self.phases.iter().find(|(from, until, _)| (*from..=*until).contains(&time)).map(|(.., phase)| *phase)
    }

    pub fn ended_at(&self) -> u64 {
        self.phases[self.phases.len() - 1].1
    }

    fn has_failures(&self) -> bool {
        self.requests.iter().any(|request| request.outcome != Outcome::Answered)
    }
}

pub fn requests_to(is_it: impl Fn(Option<i64>) -> bool, film: &Film, period: &Period) -> Vec<ServedRequest> {
    film.requests.iter().filter(|request| is_it(request.pod) && request.sent_at >= period.from).copied().collect()
}

/// The lanes of a period, oldest first. They do not depend on the moment that is shown, so dragging moves none.
pub fn all<'a>(film: &'a Film, period: &Period) -> Vec<Lane<'a>> {
    let mut lanes: Vec<Lane> = Vec::new();
    for (from, until, facts) in film.since(period.from) {
        let Facts::Lives(lives) = facts else { continue };
        for pod in &lives.pods {
            match lanes.iter_mut().find(|lane| lane.pod.id == pod.id) {
                Some(lane) => lane.add(from, until, pod),
                None => lanes.push(Lane {
                    pod,
                    phases: vec![(from, until, Phase::of(pod))],
                    restarts: Vec::new(),
                    probes: Vec::new(),
                    requests: requests_to(|id| id == Some(pod.id), film, period),
                }),
            }
        }
    }

    let is_gone = |lane: &Lane| lane.ended_at() < film.now;
    if let Some(acted_at) = period.acted_at {
        let was_over = |lane: &Lane| matches!(lane.phases[0].2, Phase::Completed | Phase::Failed);
        let matters = |lane: &Lane| lane.ended_at() > acted_at + if was_over(lane) { CLEARING } else { 0 };
        lanes.retain(|lane| !is_gone(lane) || matters(lane) || lane.requests.iter().any(|it| it.sent_at > acted_at));
    }
    while lanes.len() > LANES_MAX {
        let gone = lanes.iter().enumerate().filter(|(_, lane)| is_gone(lane));
        let Some((index, _)) = gone.min_by_key(|(_, lane)| lane.has_failures()) else { break };
        lanes.remove(index);
    }
    lanes
}
