//! The past of the kubelets, the container runtimes and the rules of kube-proxy, which only know their present state.

use crate::cluster::Cluster;
use crate::cluster::decisions::{ask, state_holder};
use calendar::micros::SECOND;
use protocol::decisions::{Component, Decisions, RECORDED_PODS_MAX};
use protocol::{Input, Power, Program};
use sim::NodeId;
use std::collections::VecDeque;

/// The most pods, sandboxes and ports of Services in all snapshots together.
const ITEMS_MAX: usize = 10_000;
/// A snapshot with more of them takes so long that the record pauses for [`PAUSE`].
const SNAPSHOT_ITEMS_MAX: usize = 500;
const PAUSE: u64 = 60 * SECOND;
/// kube-proxy follows a change within a second, and writes nothing to the API that would cause a snapshot.
const FOLLOW_UP: u64 = 1_250_000;

/// The state of all nodes at a time; empty if it is unknown from then on.
struct Snapshot {
    at: u64,
    states: Vec<(NodeId, Program, Decisions)>,
    items: usize,
}

/// Snapshots, oldest first. Until the record begins, nothing has changed on the nodes, so the first one is also valid for
/// all earlier times.
#[derive(Default)]
pub struct NodeRecord {
    snapshots: VecDeque<Snapshot>,
    follow_up: Option<u64>,
    paused_until: u64,
}

/// Whether the record begins before an input. A visit that only looks does not wait for the code that records.
pub(super) fn begins_record(input: &Input) -> bool {
    match input {
        Input::Submit { text, .. } => text.starts_with("kubectl ") && !text.starts_with("kubectl get"),
        _ => true,
    }
}

impl NodeRecord {
    pub fn has_begun(&self) -> bool {
        !self.snapshots.is_empty()
    }

    pub fn state_at(&self, actor: NodeId, program: Program, time: u64) -> Option<Decisions> {
        self.snapshots.iter().rfind(|snapshot| snapshot.at <= time)?.state(actor, program)
    }

    /// The rules that kube-proxy has written at a time. They may only be in the snapshot that follows up on a change.
    pub fn rules_written_at(&self, actor: NodeId, time: u64) -> Option<Decisions> {
        let next = self.snapshots.iter().find(|snapshot| (time..=time + FOLLOW_UP).contains(&snapshot.at));
        self.state_at(actor, Program::KubeProxy, next.map_or(time, |snapshot| snapshot.at))
    }

    /// The last state that was recorded up to a time.
    pub fn last_known(&self, actor: NodeId, program: Program, time: u64) -> Option<Decisions> {
        let earlier = self.snapshots.iter().rev().filter(|snapshot| snapshot.at <= time);
        earlier.take_while(|snapshot| !snapshot.states.is_empty()).find_map(|snapshot| snapshot.state(actor, program))
    }

    pub(super) fn is_follow_up_due(&self, now: u64) -> bool {
        self.follow_up.is_some_and(|due| due <= now)
    }

    /// Takes a snapshot of a cluster with this many pods. `has_changed` says that it may differ from the time before.
    #[inline(never)] // It stays out of the first download.
    pub(super) fn record(&mut self, cluster: &Cluster, now: u64, pods: usize, has_changed: bool) {
        if has_changed {
            self.follow_up = Some(now + FOLLOW_UP);
        }
        self.follow_up.take_if(|due| *due <= now);

        let at = if self.has_begun() || has_changed { now } else { 0 };
        let mut snapshot = Snapshot { at, states: Vec::new(), items: 1 };
        if pods <= RECORDED_PODS_MAX && now >= self.paused_until {
            snapshot.read(cluster, now);
        } else if self.snapshots.back().is_some_and(|last| last.states.is_empty()) {
            return;
        }
        if snapshot.items > SNAPSHOT_ITEMS_MAX {
            self.paused_until = now + PAUSE;
        }

        while self.snapshots.iter().map(|kept| kept.items).sum::<usize>() > ITEMS_MAX {
            self.snapshots.pop_front();
        }
        self.snapshots.push_back(snapshot);
    }
}

impl Snapshot {
    fn read(&mut self, cluster: &Cluster, now: u64) {
        let nodes = cluster.setup().nodes;
        for node in (0..nodes.count()).map(|index| nodes.name(index)) {
            for program in Program::ON_EVERY_NODE {
                let Some(actor) = state_holder(cluster, program, &node) else { continue };
                if program == Program::Kubelet && crate::cluster::view::power(cluster, actor) == Power::Stopped {
                    continue;
                }

                let Some(state) = ask(cluster, actor, Component::Program(program), now) else { continue };
                self.items += 1 + match &state {
                    Decisions::Kubelet(workers) => workers.pods.len(),
                    Decisions::Runtime(runtime) => runtime.sandboxes.len(),
                    Decisions::Proxy(rules) => rules.ports.len(),
                    _ => 0,
                };
                self.states.push((actor, program, state));
            }
        }
    }

    fn state(&self, actor: NodeId, program: Program) -> Option<Decisions> {
        let (.., state) = self.states.iter().find(|(holder, kind, _)| *holder == actor && *kind == program)?;
        Some(state.clone())
    }
}
