//! Determines when a new world is ready.

use calendar::micros::SECOND;
use protocol::{FromWorld, KubernetesNews, Part, PodPhase, Role, Setup};
use std::collections::BTreeMap;

/// The time after which a world is shown in any case, in microseconds of world time.
const PATIENCE: u64 = 120 * SECOND;

/// The known state of a starting world.
pub struct Readiness {
    setup: Setup,
    now: u64,
    has_leader: bool,
    /// The nodes, and whether they are ready.
    nodes: BTreeMap<Part, bool>,
    /// The pods, and whether they are running.
    pods: BTreeMap<Part, bool>,
}

impl Readiness {
    /// The state of a world that has not reported anything yet.
    pub fn of(setup: Setup) -> Self {
        Self { setup, now: 0, has_leader: false, nodes: BTreeMap::new(), pods: BTreeMap::new() }
    }

    /// Takes note of a message of the world's driver.
    pub fn see(&mut self, message: &FromWorld) {
        match message {
            FromWorld::Frame(frame) => {
                self.now = frame.now;
                self.has_leader = frame.members.iter().any(|member| member.role == Role::Leader);
            }
            FromWorld::Kubernetes(news) => self.hear(news),
            _ => {}
        }
    }

    fn hear(&mut self, news: &KubernetesNews) {
        let nodes = news.nodes.iter().map(|node| (node.part(), node.is_ready()));
        self.nodes.extend(nodes);
        let pods = news.pods.iter().map(|pod| (pod.part(), pod.phase == PodPhase::Running));
        self.pods.extend(pods);
        for gone in &news.gone {
            self.nodes.remove(gone);
            self.pods.remove(gone);
        }
    }

    /// Whether the namespace `default` still lacks its ServiceAccount, without which no pod is admitted.
    pub fn waits_for_account(&self, world: &world::World) -> bool {
        matches!(self.setup, Setup::Kubernetes(_))
            && self.now <= PATIENCE
            && world.stored("/registry/serviceaccounts/default/").is_empty()
    }

    /// Describes what is still missing; `None` if the world is ready.
    pub fn lacks(&self) -> Option<String> {
        let count = |parts: &BTreeMap<Part, bool>| parts.values().filter(|ready| **ready).count();
        match self.setup {
            _ if self.now > PATIENCE => None,
            Setup::Bare | Setup::BareNodes(_) => None,
            _ if !self.has_leader => Some("etcd elects a leader".to_owned()),
            Setup::Etcd { .. } | Setup::ControlPlane => None,
            Setup::Kubernetes(nodes) | Setup::AtWork(nodes) | Setup::Serving(nodes) => {
                let (all, ready) = (nodes.count() as usize, count(&self.nodes));
                let (pods, running) = (self.pods.len(), count(&self.pods));
                if ready < all {
                    Some(format!("{ready} of {all} nodes are ready"))
                } else if !self
                    .pods
                    .keys()
                    .any(|pod| matches!(pod, Part::Pod { name, .. } if name.starts_with("coredns")))
                {
                    // The nodes are ready before the controllers have created any pod.
                    Some("the controllers start".to_owned())
                } else {
                    (running < pods).then(|| format!("{running} of {pods} pods are running"))
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{NodeState, NodeView, Nodes, PodView};

    #[test]
    fn a_cluster_is_ready_when_its_nodes_are_and_its_pods_run() {
        let mut readiness = Readiness::of(Setup::Kubernetes(Nodes::new(1, 1)));
        let lacks = |readiness: &Readiness, expected: Option<&str>| assert_eq!(readiness.lacks().as_deref(), expected);
        lacks(&readiness, Some("etcd elects a leader"));
        readiness.has_leader = true;
        let node = |name: &str, state| NodeView { name: name.into(), state, is_cordoned: false };
        let nodes = vec![node("controlplane", NodeState::Ready), node("worker1", NodeState::NotReady)];
        readiness.hear(&KubernetesNews { nodes, ..KubernetesNews::default() });
        lacks(&readiness, Some("1 of 2 nodes are ready"));
        let pod = |phase| PodView {
            namespace: "kube-system".into(),
            name: "coredns".into(),
            node: "worker1".into(),
            phase,
            status: phase.word().into(),
            ready: (0, 1),
            ..PodView::default()
        };
        readiness.hear(&KubernetesNews { nodes: vec![node("worker1", NodeState::Ready)], ..KubernetesNews::default() });
        lacks(&readiness, Some("the controllers start"));
        readiness.hear(&KubernetesNews { pods: vec![pod(PodPhase::Pending)], ..KubernetesNews::default() });
        lacks(&readiness, Some("0 of 1 pods are running"));
        readiness.hear(&KubernetesNews { pods: vec![pod(PodPhase::Running)], ..KubernetesNews::default() });
        lacks(&readiness, None);
    }
}
