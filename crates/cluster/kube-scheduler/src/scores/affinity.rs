//! Preferred affinity and anti-affinity, of the pod and of existing pods (`interpodaffinity/scoring.go`).

use crate::nodes::{Node, Nodes, has_pod_affinity};
use crate::terms::{Polarity, domain, preferred, required};
use kube_api::Object;
use kube_types::PodAffinityTerm;
use sorted::SortedMap;

/// The weight of an existing pod's required affinity.
const REQUIRED: i64 = 1;

pub(super) fn score(pod: &Object, nodes: &[&Node], world: &Nodes) -> Vec<i64> {
    let mut domains: SortedMap<(String, String), i64> = SortedMap::new();
    let mut add = |term: PodAffinityTerm, node: &Object, weight: i64| {
        if let Some(value) = domain(term, node) {
            let key = term.topology_key().to_owned();
            *domains.entry((key, value.to_owned())).or_default() += weight;
        }
    };
    let (all, namespaces) = (has_pod_affinity(pod), &world.namespaces);
    for node in world.affecting_affinity_of(pod) {
        for other in node.pods_with_affinity(all) {
            for (which, sign) in [(Polarity::Affinity, 1), (Polarity::AntiAffinity, -1)] {
                for (term, weight) in
                    preferred(pod, which).filter(|(term, _)| namespaces.matches_pod(*term, pod, other))
                {
                    add(term, &node.object, sign * weight);
                }
                for (term, weight) in
                    preferred(other, which).filter(|(term, _)| namespaces.matches_pod(*term, other, pod))
                {
                    add(term, &node.object, sign * weight);
                }
            }
            for term in
                required(other, Polarity::Affinity).iter().filter(|term| namespaces.matches_pod(*term, other, pod))
            {
                add(term, &node.object, REQUIRED);
            }
        }
    }
    if domains.is_empty() {
        return vec![0; nodes.len()];
    }
    let of_node = |node: &&Node| {
        let here = |((key, value), _): &(&(String, String), &i64)| node.label(key) == Some(value);
        domains.iter().filter(here).map(|(_, weight)| *weight).sum::<i64>()
    };
    let raw: Vec<i64> = nodes.iter().map(of_node).collect();
    let (least, most) = (raw.iter().copied().min().unwrap_or(0), raw.iter().copied().max().unwrap_or(0));
    raw.into_iter().map(|score| if most == least { 0 } else { 100 * (score - least) / (most - least) }).collect()
}
