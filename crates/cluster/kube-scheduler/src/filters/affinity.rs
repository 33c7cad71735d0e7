//! Required affinity and anti-affinity between pods, including the anti-affinity of existing pods (`interpodaffinity`).

use sorted::SortedMap;

use super::{Plugin, Rejection};
use crate::nodes::{Node, Nodes, has_pod_affinity};
use crate::terms::{Namespaces, Polarity, domain, required};
use kube_api::Object;
use kube_types::PodAffinityTerm;

/// The number of matching pods in each domain, by topology key and value.
type Domains = SortedMap<(String, String), usize>;

#[derive(Default)]
pub(in super::super) struct Counts {
    wanted: Domains,
    avoided: Domains,
    /// Domains that existing pods' anti-affinity excludes.
    avoiding: Domains,
    is_first_of_its_kind: bool,
    /// Whether the pod has affinity terms.
    chooses: bool,
}

impl Counts {
    pub(in super::super) fn of(pod: &Object, nodes: &Nodes) -> Self {
        Self::with(pod, nodes.affecting_affinity_of(pod), &nodes.namespaces)
    }

    pub(in super::super) fn with<'a>(
        pod: &Object,
        nodes: impl Iterator<Item = &'a Node>,
        namespaces: &Namespaces,
    ) -> Self {
        let mut counts = Self { chooses: has_pod_affinity(pod), ..Self::default() };
        let (wants, avoids) = (required(pod, Polarity::Affinity), required(pod, Polarity::AntiAffinity));
        let all = counts.chooses;
        for node in nodes {
            for other in node.pods_with_affinity(all) {
                if !wants.is_empty() && wants.iter().all(|term| namespaces.matches_pod(term, pod, other)) {
                    wants.iter().for_each(|term| add(&mut counts.wanted, term, &node.object));
                }
                for term in avoids.iter().filter(|term| namespaces.matches_pod(*term, pod, other)) {
                    add(&mut counts.avoided, term, &node.object);
                }
                for term in required(other, Polarity::AntiAffinity)
                    .iter()
                    .filter(|term| namespaces.matches_pod(*term, other, pod))
                {
                    add(&mut counts.avoiding, term, &node.object);
                }
            }
        }
        // The first pod of a group that matches itself can run anywhere. Otherwise no pod of the group could ever
        // start.
        counts.is_first_of_its_kind =
            counts.wanted.is_empty() && wants.iter().all(|term| namespaces.matches_pod(term, pod, pod));
        counts
    }

    pub(super) fn check(&self, pod: &Object, node: &Node) -> Result<(), Rejection> {
        if !self.chooses && self.avoiding.is_empty() {
            return Ok(());
        }
        let is_in = |domains: &Domains, key: &str| {
            node.label(key).is_some_and(|value| domains.contains_key(&(key.to_owned(), value.to_owned())))
        };
        for term in required(pod, Polarity::Affinity) {
            let has_domain = domain(term, &node.object).is_some();
            if !has_domain || !(is_in(&self.wanted, term.topology_key()) || self.is_first_of_its_kind) {
                return Err(Rejection::new(Plugin::InterPodAffinity, "node(s) didn't match pod affinity rules"));
            }
        }
        if required(pod, Polarity::AntiAffinity).iter().any(|term| is_in(&self.avoided, term.topology_key())) {
            let reason = "node(s) didn't match pod anti-affinity rules";
            return Err(Rejection::unless_preempted(Plugin::InterPodAffinity, reason));
        }
        if self.avoiding.keys().any(|(key, value)| node.label(key) == Some(value)) {
            let reason = "node(s) didn't satisfy existing pods anti-affinity rules";
            return Err(Rejection::unless_preempted(Plugin::InterPodAffinity, reason));
        }
        Ok(())
    }
}

fn add(domains: &mut Domains, term: PodAffinityTerm, node: &Object) {
    if let Some(value) = domain(term, node) {
        let key = term.topology_key().to_owned();
        *domains.entry((key, value.to_owned())).or_default() += 1;
    }
}
