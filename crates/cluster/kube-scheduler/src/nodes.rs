//! The scheduler's cache of nodes with their running and assumed pods (`pkg/scheduler/backend/cache`).

use crate::preempt::priority;
use crate::resources::{Amounts, allocatable, assumed_requests, requests};
use crate::terms::Namespaces;
use json::{Map, Text, Value};
use kube_api::Object;
use kube_runtime::client::{Key, key, selects};
use kube_types::Typed;
use sorted::SortedMap;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A node with its pods and precomputed totals. In large clusters, thousands of nodes are checked for thousands of
/// pods, so the totals must not be computed each time.
#[derive(Clone, Debug)]
pub(super) struct Node {
    name: Text,
    pub(super) object: Object,
    pub(super) allocatable: Amounts,
    pub(super) pods: SortedMap<Key, PodInfo>,
    pub(super) requested: Amounts,
    /// Includes default requests for containers without any.
    pub(super) assumed: Amounts,
    pub(super) has_taints: bool,
    pub(super) unschedulable: bool,
    labels: Map,
    /// The number of pods with each label set.
    label_sets: Vec<(Arc<LabelSet>, i64)>,
    /// The number of pods with affinity or anti-affinity terms.
    with_affinity: usize,
}

/// The namespace and labels of pods, and whether they are terminating. Selectors treat all pods with the same label set
/// alike. A node has few of them, because the pods of a workload share one.
#[derive(Clone, Debug)]
pub(super) struct LabelSet {
    namespace: String,
    labels: Value,
    is_terminating: bool,
}

impl LabelSet {
    fn has(&self, pod: &Object) -> bool {
        self.is_terminating == pod.is_terminating()
            && self.namespace == pod.namespace()
            && self.labels == *pod.object_meta().labels().json()
    }

    fn of(pod: &Object) -> Self {
        let labels = pod.object_meta().labels().json().clone();
        Self { namespace: pod.namespace().to_owned(), labels, is_terminating: pod.is_terminating() }
    }
}

/// All label sets, shared by the nodes, so that a selector is evaluated once for each set instead of once for each
/// node.
#[derive(Clone, Debug, Default)]
pub(super) struct LabelSets(SortedMap<String, Arc<LabelSet>>);

impl LabelSets {
    /// The number of label sets that are added before unused ones are removed.
    const IDLE: usize = 1_000;

    fn of(&mut self, pod: &Object) -> Arc<LabelSet> {
        let labels = pod.object_meta().labels().json();
        let name = format!("{} {} {labels}", pod.namespace(), pod.is_terminating());
        if let Some(label_set) = self.0.get(&name) {
            return Arc::clone(label_set);
        }
        if self.0.len().is_multiple_of(Self::IDLE) {
            self.0.retain(|_, label_set| Arc::strong_count(label_set) > 1);
        }
        let label_set = Arc::new(LabelSet::of(pod));
        self.0.insert(name, Arc::clone(&label_set));
        label_set
    }
}

/// Counts the pods of a namespace that a selector matches, on several nodes.
pub(super) struct Counter<'a> {
    namespace: &'a str,
    selector: &'a Value,
    /// The label sets so far, and whether they match.
    met: Vec<(Arc<LabelSet>, bool)>,
}

impl<'a> Counter<'a> {
    pub(super) fn new(namespace: &'a str, selector: &'a Value) -> Self {
        Self { namespace, selector, met: Vec::new() }
    }

    /// Counts the matching pods on a node that are not terminating.
    pub(super) fn count(&mut self, node: &Node) -> i64 {
        node.label_sets.iter().filter(|(label_set, _)| self.selects(label_set)).map(|(_, count)| *count).sum()
    }

    fn selects(&mut self, label_set: &Arc<LabelSet>) -> bool {
        if let Some((_, selected)) = self.met.iter().find(|(met, _)| Arc::ptr_eq(met, label_set)) {
            return *selected;
        }
        let selected = label_set.namespace == self.namespace
            && !label_set.is_terminating
            && selects(self.selector, label_set.labels.as_object());
        self.met.push((Arc::clone(label_set), selected));
        selected
    }
}

/// A pod on a node.
#[derive(Clone, Debug)]
pub(super) struct PodInfo {
    pub(super) object: Object,
    requested: Amounts,
    assumed: Amounts,
    /// Whether it has affinity or anti-affinity terms.
    has_pod_affinity: bool,
}

impl Node {
    fn new(object: Object) -> Self {
        let (pods, requested, assumed) = (SortedMap::new(), Amounts::default(), Amounts::default());
        let mut node = Self {
            name: object.name().into(),
            object: Value::Null.into(),
            allocatable: Amounts::default(),
            pods,
            requested,
            assumed,
            has_taints: false,
            unschedulable: false,
            labels: Map::new(),
            label_sets: Vec::new(),
            with_affinity: 0,
        };
        node.update(object);
        node
    }

    fn update(&mut self, object: Object) {
        self.allocatable = allocatable(&object);
        self.has_taints = !object.as_node().spec().taints().is_empty();
        self.unschedulable = object.as_node().spec().unschedulable();
        self.labels = object.label_map().cloned().unwrap_or_default();
        self.object = object;
    }

    /// The value of a label.
    pub(super) fn label(&self, key: &str) -> Option<&str> {
        self.labels.get(key)?.as_str()
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn put(&mut self, pod: &Object, label_sets: &mut LabelSets) {
        let key = key(pod);
        self.take(&key);
        let has_pod_affinity = has_pod_affinity(pod);
        let info =
            PodInfo { object: pod.clone(), requested: requests(pod), assumed: assumed_requests(pod), has_pod_affinity };
        self.requested.add(&info.requested);
        self.assumed.add(&info.assumed);
        self.with_affinity += usize::from(has_pod_affinity);
        match self.label_sets.iter_mut().find(|(label_set, _)| label_set.has(pod)) {
            Some((_, count)) => *count += 1,
            None => self.label_sets.push((label_sets.of(pod), 1)),
        }
        self.pods.insert(key, info);
    }

    /// Updates a pod on this node. Returns whether the node's totals stay the same.
    fn refresh_pod(&mut self, key: &Key, pod: &Object) -> bool {
        let Some(info) = self.pods.get_mut(key) else { return false };
        let old = &info.object;
        let (before, now) = (old.object_meta(), pod.object_meta());
        // The generation changes with the pod's requests.
        let renewed = old.uid() == pod.uid()
            && before.generation() == now.generation()
            && before.labels() == now.labels()
            && now.generation() > 0
            && old.is_terminating() == pod.is_terminating();
        if renewed {
            info.object = pod.clone();
        }
        renewed
    }

    pub(super) fn take(&mut self, key: &Key) {
        if let Some(info) = self.pods.remove(key) {
            self.requested.subtract(&info.requested);
            self.assumed.subtract(&info.assumed);
            self.with_affinity -= usize::from(info.has_pod_affinity);
            if let Some((_, count)) = self.label_sets.iter_mut().find(|(label_set, _)| label_set.has(&info.object)) {
                *count -= 1;
            }
            self.label_sets.retain(|(_, count)| *count > 0);
        }
    }

    /// The pods with affinity or anti-affinity terms, or all pods if `all` is set.
    pub(super) fn pods_with_affinity(&self, all: bool) -> impl Iterator<Item = &Object> {
        let some = all || self.with_affinity > 0;
        let pods = some.then(|| self.pods.values()).into_iter().flatten();
        pods.filter(move |info| all || info.has_pod_affinity).map(|info| &info.object)
    }

    pub(super) fn pods(&self) -> impl Iterator<Item = &Object> {
        self.pods.values().map(|info| &info.object)
    }
}

/// Whether a pod has affinity or anti-affinity terms.
pub(super) fn has_pod_affinity(pod: &Object) -> bool {
    let affinity = pod.as_pod().spec().affinity();
    affinity.pod_affinity().is_set() || affinity.pod_anti_affinity().is_set()
}

/// All nodes, sorted by name.
#[derive(Clone, Debug, Default)]
pub(super) struct Nodes {
    nodes: Vec<Node>,
    /// The number of pods with affinity or anti-affinity terms. It is usually zero, which saves a search.
    with_affinity: usize,
    /// The node of each pod, even if the node is unknown.
    places: BTreeMap<Key, Text>,
    /// Pods on unknown nodes.
    lost: SortedMap<Key, Object>,
    label_sets: LabelSets,
    /// Pods that wait for preempted pods to leave a node, with their nominated nodes.
    nominated: SortedMap<Key, (Object, String)>,
    pub(super) namespaces: Namespaces,
}

impl Nodes {
    pub(super) fn all(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter()
    }

    /// All nodes, beginning with the one at `start`.
    pub(super) fn from(&self, start: usize) -> impl Iterator<Item = &Node> {
        let (before, after) = self.nodes.split_at(start.min(self.nodes.len()));
        after.iter().chain(before)
    }

    /// The nodes that matter for affinity terms: all of them if the pod or any other pod has such terms, otherwise
    /// none.
    pub(super) fn affecting_affinity_of(&self, pod: &Object) -> impl Iterator<Item = &Node> {
        let nodes = if self.with_affinity > 0 || has_pod_affinity(pod) { &self.nodes[..] } else { &[] };
        nodes.iter()
    }

    pub(super) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Reserves space on a node for a pod that preempts others.
    pub(super) fn nominate(&mut self, pod: &Object, node: &str) {
        self.nominated.insert(key(pod), (pod.clone(), node.to_owned()));
    }

    /// Removes the reservation of a pod that was scheduled or deleted.
    pub(super) fn forget_nominated(&mut self, key: &Key) {
        self.nominated.remove(key);
    }

    /// A node with all nominated pods that have at least the priority of this pod. Returns `None` if there are none.
    pub(super) fn with_nominated(&self, pod: &Object, node: &Node) -> Option<Node> {
        let counts = |other: &Object| other.uid() != pod.uid() && priority(other) >= priority(pod);
        let here = self.nominated.values().filter(|(other, at)| at == node.name() && counts(other));
        here.fold(None, |full, (other, _)| {
            let mut full = full.unwrap_or_else(|| node.clone());
            full.put(other, &mut LabelSets::default());
            Some(full)
        })
    }

    fn find(&self, name: &str) -> Result<usize, usize> {
        self.nodes.binary_search_by(|node| node.name().cmp(name))
    }

    pub(super) fn get(&self, name: &str) -> Option<&Node> {
        self.nodes.get(self.find(name).ok()?)
    }

    /// Changes a node. Returns false if it is unknown.
    fn change(&mut self, name: &str, change: impl FnOnce(&mut Node, &mut LabelSets)) -> bool {
        let Ok(index) = self.find(name) else { return false };
        let node = &mut self.nodes[index];
        self.with_affinity -= node.with_affinity;
        change(node, &mut self.label_sets);
        self.with_affinity += node.with_affinity;
        true
    }

    pub(super) fn put_node(&mut self, object: &Object) {
        let name = object.name();
        let Err(index) = self.find(name) else {
            self.change(name, |node, _| node.update(object.clone()));
            return;
        };
        let mut node = Node::new(object.clone());
        self.lost.retain(|_, pod| {
            let is_here = pod.as_pod().spec().node_name() == name;
            if is_here {
                node.put(pod, &mut self.label_sets);
            }
            !is_here
        });
        self.with_affinity += node.with_affinity;
        self.nodes.insert(index, node);
    }

    pub(super) fn remove_node(&mut self, name: &str) {
        if let Ok(index) = self.find(name) {
            let node = self.nodes.remove(index);
            self.with_affinity -= node.with_affinity;
            self.lost.extend(node.pods.into_iter().map(|(key, info)| (key, info.object)));
        }
    }

    /// Records that a pod runs on a node, or is assumed to.
    pub(super) fn place(&mut self, pod: &Object, name: &str) {
        let key = key(pod);
        if let Ok(index) = self.find(name)
            && self.nodes[index].refresh_pod(&key, pod)
        {
            return;
        }
        self.remove(&key);
        if !self.change(name, |node, label_sets| node.put(pod, label_sets)) {
            self.lost.insert(key.clone(), pod.clone());
        }
        self.places.insert(key, name.into());
    }

    /// Forgets a pod, and returns whether it was on a node.
    pub(super) fn remove(&mut self, key: &Key) -> bool {
        self.lost.remove(key);
        let Some(name) = self.places.remove(key) else { return false };

        self.change(&name, |node, _| node.take(key));
        true
    }
}
