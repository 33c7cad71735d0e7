//! Affinity and anti-affinity terms between pods.

use json::Value;
use kube_api::Object;
use kube_runtime::client::selects;
use kube_types::{List, PodAffinityTerm, Typed};
use sorted::SortedMap;

/// Whether terms attract pods or keep them apart.
#[derive(Clone, Copy)]
pub(super) enum Polarity {
    Affinity,
    AntiAffinity,
}

/// The required terms of a pod.
pub(super) fn required(pod: &Object, which: Polarity) -> List<'_, PodAffinityTerm<'_>> {
    let affinity = pod.as_pod().spec().affinity();
    match which {
        Polarity::Affinity => affinity.pod_affinity().required_during_scheduling_ignored_during_execution(),
        Polarity::AntiAffinity => affinity.pod_anti_affinity().required_during_scheduling_ignored_during_execution(),
    }
}

/// The preferred terms with their weights.
pub(super) fn preferred(pod: &Object, which: Polarity) -> impl Iterator<Item = (PodAffinityTerm<'_>, i64)> {
    let affinity = pod.as_pod().spec().affinity();
    let terms = match which {
        Polarity::Affinity => affinity.pod_affinity().preferred_during_scheduling_ignored_during_execution(),
        Polarity::AntiAffinity => affinity.pod_anti_affinity().preferred_during_scheduling_ignored_during_execution(),
    };
    terms.iter().map(|term| (term.pod_affinity_term(), term.weight()))
}

/// The namespaces by name, for the terms that select them by their labels.
#[derive(Clone, Debug, Default)]
pub(super) struct Namespaces(pub(super) SortedMap<String, Object>);

impl Namespaces {
    /// Whether a term of `owner` matches `pod` (`AffinityTerm.Matches`).
    pub(super) fn matches_pod(&self, term: PodAffinityTerm, owner: &Object, pod: &Object) -> bool {
        let names = term.namespaces();
        let labels = || self.0.get(pod.namespace()).and_then(|namespace| namespace.label_map());
        let in_namespace = names.contains(pod.namespace())
            || match term.namespace_selector().json() {
                Value::Null => names.is_empty() && owner.namespace() == pod.namespace(),
                selector => selects(selector, labels()),
            };
        in_namespace && selects(term.label_selector().json(), pod.label_map())
    }
}

/// The domain of a node in a term's topology.
pub(super) fn domain<'a>(term: PodAffinityTerm, node: &'a Object) -> Option<&'a str> {
    node.label(term.topology_key())
}
