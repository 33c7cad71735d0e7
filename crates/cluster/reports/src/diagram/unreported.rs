//! The pods of nodes that cannot report to the API. What etcd has of them may be out of date, so the page gets what
//! their container runtimes hold, as `crictl` does.

use crate::stored::causes::because;
use crate::stored::registry::Registry;
use kube_runtime::decisions::Inquiry;
use protocol::decisions::{Component, Decisions, ObjectName, SandboxState};
use protocol::{CauseKind, KubernetesNews, Part, PodPhase, PodState, PodView, Program};
use sim::Time;
use sorted::SortedMap;
use std::net::Ipv4Addr;
use world::cluster::Cluster;

/// What the page has differently from etcd.
#[derive(Default)]
pub(super) struct Corrections {
    /// `None` stands for a pod that is not on its node.
    pods: SortedMap<Part, Option<PodView>>,
    /// The pods that still answer at their addresses, although etcd does not have them.
    pub addresses: Vec<(Ipv4Addr, ObjectName)>,
}

impl Corrections {
    pub fn is_empty(&self) -> bool {
        self.pods.is_empty()
    }

    /// Compares the stored pods of some nodes with their sandboxes. The pods of a node that `is_listed` stay without
    /// one, because `kubectl` shows them.
    pub fn find(
        cluster: &Cluster,
        now: Time,
        registry: &Registry,
        nodes: &[&str],
        is_listed: &dyn Fn(&str) -> bool,
    ) -> Self {
        let mut corrections = SortedMap::default();
        let mut addresses = Vec::new();

        for node in nodes {
            let Some(mut sandboxes) = sandboxes(cluster, now, node) else { continue };
            let is_booting = cluster.is_booting(node);
            for stored in registry.pods_on(node) {
                let is_own = |sandbox: &SandboxState| {
                    sandbox.pod.name == stored.name && sandbox.pod.namespace == stored.namespace
                };
                let with_cause = |kind, words: &str| PodView { cause: Some(because(kind, words)), ..stored.clone() };
                let actual = match sandboxes.iter().rfind(|sandbox| is_own(sandbox)) {
                    Some(sandbox) => Some(corrected(stored.clone(), sandbox)),
                    None if stored.phase != PodPhase::Running => Some(stored.clone()),
                    None if is_booting => Some(with_cause(CauseKind::Unclaimed, "its node is booting")),
                    None => is_listed(node).then(|| with_cause(CauseKind::NodeLost, "has no containers")),
                };
                sandboxes.retain(|sandbox| !is_own(sandbox));
                if actual.as_ref() != Some(&stored) {
                    corrections.insert(stored.part(), actual);
                }
            }

            // In a cluster with more pods than are listed, the others may well be stored.
            for sandbox in sandboxes.iter().filter(|sandbox| sandbox.is_ready && registry.more == 0) {
                // Before a cluster has etcd, no record is missing.
                let pod = PodView { is_unstored: !registry.is_unread(), ..corrected(unstored(sandbox, node), sandbox) };
                if registry.pod(&pod.part()).is_none() {
                    corrections.insert(pod.part(), Some(pod));
                    let address = sandbox.address.as_ref().and_then(|address| address.parse().ok());
                    addresses.extend(address.map(|address| (address, sandbox.pod.clone())));
                }
            }
        }
        Self { pods: corrections, addresses }
    }

    /// Changes the news from etcd so that the page ends up with the `next` corrections instead of these.
    pub fn replace(&mut self, next: Self, registry: &Registry, news: &mut KubernetesNews) {
        let is_affected = |part: &Part| self.pods.contains_key(part) || next.pods.contains_key(part);
        news.pods.retain(|pod| !is_affected(&pod.part()));
        news.gone.retain(|part| !is_affected(part));

        let ended =
            self.pods.keys().filter(|part| !next.pods.contains_key(*part)).map(|part| (part, registry.pod(part)));
        let changed = next.pods.iter().filter(|(part, pod)| self.pods.get(*part) != Some(*pod));
        for (part, pod) in ended.chain(changed.map(|(part, pod)| (part, pod.clone()))) {
            match pod {
                Some(pod) => news.pods.push(pod),
                None => news.gone.push(part.clone()),
            }
        }
        *self = next;
    }
}

fn sandboxes(cluster: &Cluster, now: Time, node: &str) -> Option<Vec<SandboxState>> {
    let kubelet = cluster.node(&Program::Kubelet.on(node).to_string())?;
    let inquiry = Inquiry::new(Component::Program(Program::Runtime), now);

    match cluster.sim.actor(kubelet)?.component()?.decisions(&inquiry)? {
        Decisions::Runtime(state) => Some(state.sandboxes),
        _ => None,
    }
}

/// A pod that only its node knows, such as a static pod, before its containers have started.
fn unstored(sandbox: &SandboxState, node: &str) -> PodView {
    PodView {
        namespace: sandbox.pod.namespace.clone(),
        name: sandbox.pod.name.clone(),
        node: node.to_owned(),
        phase: PodPhase::Pending,
        status: "ContainerCreating".into(),
        ready: (0, 1),
        workload: sandbox.pod.name.clone(),
        ..PodView::default()
    }
}

/// A runtime knows nothing of probes, so the stored state counts unless the containers contradict it.
fn corrected(mut pod: PodView, sandbox: &SandboxState) -> PodView {
    let running = sandbox.containers.iter().filter(|container| container.exit_code.is_none()).count();
    let running = u16::try_from(running).unwrap_or(u16::MAX);
    let attempts = sandbox.containers.iter().filter_map(|container| u32::try_from(container.attempt).ok());
    let Some(restarts) = attempts.max() else { return pod };
    pod.restarts = pod.restarts.max(restarts);

    let is_being_created = pod.status == "ContainerCreating";
    if running == 0 && (is_being_created || matches!(pod.state, PodState::Ready | PodState::NotReady)) {
        pod.status = "Exited".into();
        pod.state = PodState::Failing;
        pod.ready.0 = 0;

        let code = sandbox.containers.iter().rev().find_map(|container| container.exit_code);
        pod.cause = code.map(|code| because(CauseKind::Exit, format!("has exited with code {code}")));
    } else if is_being_created {
        pod.status = "Running".into();
        pod.state = PodState::Ready;
        pod.cause = None;
        pod.phase = PodPhase::Running;
        pod.ready = (running, running.max(pod.ready.1));
    }
    pod
}
