//! Affinity and anti-affinity terms between pods.

use json::Value;
use kube_api::Object;
use kube_runtime::client::selects;
use sorted::SortedMap;

/// The required terms of a pod: `podAffinity` or `podAntiAffinity`.
pub(super) fn required<'a>(pod: &'a Object, which: &str) -> &'a [Value] {
    terms(pod, which, "requiredDuringSchedulingIgnoredDuringExecution")
}

/// The preferred terms with their weights.
pub(super) fn preferred<'a>(pod: &'a Object, which: &str) -> impl Iterator<Item = (&'a Value, i64)> {
    let terms = terms(pod, which, "preferredDuringSchedulingIgnoredDuringExecution");
    terms.iter().map(|term| (&term["podAffinityTerm"], term["weight"].as_i64().unwrap_or(0)))
}

fn terms<'a>(pod: &'a Object, which: &str, list: &str) -> &'a [Value] {
    pod["spec"]["affinity"][which][list].as_array().map_or(&[], Vec::as_slice)
}

/// The namespaces by name, for the terms that select them by their labels.
#[derive(Clone, Debug, Default)]
pub(super) struct Namespaces(pub(super) SortedMap<String, Object>);

impl Namespaces {
    /// Whether a term of `owner` matches `pod` (`AffinityTerm.Matches`).
    pub(super) fn matches_pod(&self, term: &Value, owner: &Object, pod: &Object) -> bool {
        let names = term["namespaces"].as_array().map_or(&[][..], Vec::as_slice);
        let labels = || self.0.get(pod.namespace()).and_then(|namespace| namespace.map("/metadata/labels"));
        let in_namespace = names.iter().any(|name| name == pod.namespace())
            || match &term["namespaceSelector"] {
                Value::Null => names.is_empty() && owner.namespace() == pod.namespace(),
                selector => selects(selector, labels()),
            };
        in_namespace && selects(&term["labelSelector"], pod.map("/metadata/labels"))
    }
}

/// The domain of a node in a term's topology.
pub(super) fn domain<'a>(term: &Value, node: &'a Object) -> Option<&'a str> {
    node.label(term["topologyKey"].as_str().unwrap_or_default())
}
