//! The state of Kubernetes as known to the page, combined from the world's updates.

use lesson::spotlight::{Spotlight, Target};
use protocol::objects::{ObjectsQuery, ObjectsView, Packed};
use protocol::{
    ComponentView, KubernetesNews, Leg, MemberView, NodeView, Part, PodPhase, PodView, Program, ServiceView,
};
use std::{cmp::Ordering, sync::Arc};

/// Components, nodes, pods and Services, each sorted by name; all empty in a world with only etcd. The diagram keeps
/// several copies, which share unchanged data.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Known {
    pub components: Vec<Arc<ComponentView>>,
    pub nodes: Vec<Arc<NodeView>>,
    pub pods: Vec<Arc<PodView>>,
    pub services: Vec<Arc<ServiceView>>,
    /// The names of the nodes whose machines are switched off.
    pub unpowered: Vec<String>,
    /// The names of all nodes that have power, but have not started their services yet.
    pub booting: Vec<String>,
    /// The number of pods that are not listed individually.
    pub more: u64,
    /// Podman's containers on the learner's machine.
    pub containers: Vec<protocol::ContainerView>,
    /// The pods that you have just deleted, as they were last seen.
    pub deleted: Vec<PodView>,
    /// The other objects. Only the scenes of the diagram have them.
    pub objects: Arc<Packed<ObjectsView>>,
    /// In a step of a story: the part of its way that a request to an application takes.
    pub leg: Option<Leg>,
}

/// The state of the cluster at a time, as far as the diagram shows it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    pub members: Vec<MemberView>,
    pub known: Known,
}

/// The objects that the diagram asks for: also those of folded namespaces, if the spotlight is on them.
pub fn diagram_query(spotlight: &Spotlight) -> ObjectsQuery {
    let opened = |target: &Target| match target {
        Target::Objects(objects) if objects.kind != "Pod" => Some((objects.namespace.clone()?, true)),
        _ => None,
    };
    let open = spotlight.drawn().iter().filter_map(opened).filter(|(namespace, _)| namespace != "default").collect();
    ObjectsQuery { open, selected: None, is_calm: true }
}

impl Known {
    pub fn take(&mut self, news: KubernetesNews) {
        put(&mut self.components, news.components, |a, b| a.part.cmp(&b.part));
        put(&mut self.nodes, news.nodes, |a, b| a.name.cmp(&b.name));
        put(&mut self.pods, news.pods, |a, b| (&a.namespace, &a.name).cmp(&(&b.namespace, &b.name)));
        put(&mut self.services, news.services, |a, b| (&a.namespace, &a.name).cmp(&(&b.namespace, &b.name)));
        for gone in &news.gone {
            if let Some(at) = self.pod_at(gone) {
                self.pods.remove(at);
            } else {
                self.nodes.retain(|node| node.part() != *gone);
                self.services.retain(|service| service.part() != *gone);
            }
        }
        (self.unpowered, self.more) = (news.unpowered, news.more);
        self.booting = news.booting;
        self.containers = news.containers;
        self.deleted = news.deleted;
    }

    /// Replaces the objects, unless the new ones are the default, which stands for "no change".
    pub fn take_objects(&mut self, objects: Packed<ObjectsView>) {
        if objects != Packed::default() {
            self.objects = Arc::new(objects);
        }
    }

    pub fn pod(&self, namespace: &str, name: &str) -> Option<&PodView> {
        let at = self.pods.binary_search_by(|pod| (&*pod.namespace, &*pod.name).cmp(&(namespace, name)));
        at.ok().map(|at| &*self.pods[at])
    }

    /// Podman's containers on a node. Only the learner's machine, the first node, has Podman.
    pub fn containers_on(&self, node: &str) -> &[protocol::ContainerView] {
        if node == protocol::Nodes::FIRST { &self.containers } else { &[] }
    }

    pub fn component(&self, part: &Part) -> Option<&ComponentView> {
        let at = self.components.binary_search_by(|component| component.part.cmp(part));
        at.ok().map(|at| &*self.components[at])
    }

    pub fn node(&self, name: &str) -> Option<&NodeView> {
        self.nodes.binary_search_by(|node| node.name.as_str().cmp(name)).ok().map(|at| &*self.nodes[at])
    }

    /// Whether a part is a node without power, or is on one.
    pub fn is_off(&self, part: &Part) -> bool {
        self.unpowered.iter().any(|node| part.node() == Some(node))
    }

    /// Whether a part is a node that is booting, or is on one.
    pub fn is_booting(&self, part: &Part) -> bool {
        self.booting.iter().any(|node| part.node() == Some(node))
    }

    /// The index of a pod.
    fn pod_at(&self, part: &Part) -> Option<usize> {
        let Part::Pod { namespace, name } = part else { return None };
        self.pods.binary_search_by(|pod| (&pod.namespace, &pod.name).cmp(&(namespace, name))).ok()
    }

    /// Describes what is still missing in a starting cluster; `None` if its nodes are ready and their pods are running.
    pub fn lacks(&self) -> Option<String> {
        // A node's kubelet exists before the node is registered.
        let kubelets = self.components.iter().filter(|of| of.part.program() == Some(Program::Kubelet)).count();
        let all = kubelets.max(self.nodes.len());
        let ready = self.nodes.iter().filter(|node| node.is_ready()).count();
        let running = self.pods.iter().filter(|pod| pod.phase == PodPhase::Running).count();
        let settled = self.nodes.iter().all(|node| self.pods.iter().any(|pod| pod.node == node.name));
        match self.pods.len() {
            _ if all == 0 || ready < all => Some(format!("{ready} of {all} nodes are")),
            pods if running < pods || !settled => Some(format!("{running} of {} pods run", pods.max(running + 1))),
            _ => None,
        }
    }

    /// Whether the part exists.
    pub fn knows(&self, part: &Part) -> bool {
        self.component(part).is_some()
            || matches!(part, Part::Node(name) if self.node(name).is_some())
            || self.pod_at(part).is_some()
            || self.services.iter().any(|service| service.part() == *part)
    }
}

fn put<V>(known: &mut Vec<Arc<V>>, news: Vec<V>, order: fn(&V, &V) -> Ordering) {
    for view in news {
        match known.binary_search_by(|known| order(known, &view)) {
            Ok(at) => known[at] = Arc::new(view),
            Err(at) => known.insert(at, Arc::new(view)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{NodeState, Power};

    fn pod(name: &str, phase: PodPhase) -> PodView {
        PodView {
            namespace: "default".into(),
            name: name.into(),
            node: "worker1".into(),
            phase,
            status: phase.word().into(),
            ready: (0, 1),
            workload: "web".into(),
            ..PodView::default()
        }
    }

    fn check(known: &Known, expected: &[(&str, PodPhase)]) {
        let found: Vec<_> = known.pods.iter().map(|pod| (pod.name.as_str(), pod.phase)).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn updates_are_merged_into_the_known_state() {
        let mut known = Known::default();
        let news = |pods: Vec<PodView>, gone: &[&str]| KubernetesNews {
            pods,
            gone: gone.iter().map(|name| (*name).into()).collect(),
            ..KubernetesNews::default()
        };
        known.take(news(vec![pod("b", PodPhase::Pending), pod("a", PodPhase::Pending)], &[]));
        check(&known, &[("a", PodPhase::Pending), ("b", PodPhase::Pending)]);
        known.take(news(vec![pod("b", PodPhase::Running)], &["pod default/a"]));
        check(&known, &[("b", PodPhase::Running)]);
        assert!(known.knows(&Part::pod("default", "b")) && !known.knows(&Part::pod("default", "a")));
    }

    #[test]
    fn a_cluster_is_ready_when_all_nodes_and_pods_are() {
        let mut known = Known::default();
        let lacks = |known: &Known, expected: Option<&str>| assert_eq!(known.lacks().as_deref(), expected);
        lacks(&known, Some("0 of 0 nodes are"));
        known.components = vec![Arc::new(ComponentView {
            part: Program::Kubelet.on("worker1"),
            power: Power::Running,
            cut_off: false,
            election: None,
        })];
        lacks(&known, Some("0 of 1 nodes are"));
        known.nodes = vec![Arc::new(NodeView { name: "worker1".into(), state: NodeState::Ready, is_cordoned: false })];
        lacks(&known, Some("0 of 1 pods run"));
        known.pods = vec![Arc::new(pod("a", PodPhase::Running)), Arc::new(pod("b", PodPhase::Pending))];
        lacks(&known, Some("1 of 2 pods run"));
        known.pods[1] = Arc::new(pod("b", PodPhase::Running));
        lacks(&known, None);
    }
}
