//! Required topology spread constraints (`podtopologyspread`, `DoNotSchedule`).

use super::{Plugin, Rejection, node_affinity, tolerates};
use crate::nodes::{Counter, Node, Nodes};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::selects;
use kube_types::{Taint, TopologySpreadConstraint, Typed};
use sorted::SortedMap;

/// A constraint with the number of matching pods in each domain.
struct Constraint {
    key: String,
    max_skew: i64,
    min_domains: usize,
    selector: Value,
    domains: SortedMap<String, i64>,
}

#[derive(Default)]
pub(in super::super) struct Counts(Vec<Constraint>);

/// The selector of a constraint, including `matchLabelKeys`.
pub(in super::super) fn selector(pod: &Object, constraint: TopologySpreadConstraint) -> Value {
    let mut selector = constraint.label_selector().json().clone();
    for key in constraint.match_label_keys() {
        if let Some(value) = pod.label(key) {
            selector["matchLabels"][key] = value.into();
        }
    }
    selector
}

impl Counts {
    pub(in super::super) fn of(pod: &Object, nodes: &Nodes) -> Self {
        Self::with(pod, nodes.all())
    }

    pub(in super::super) fn with<'a>(pod: &Object, nodes: impl Iterator<Item = &'a Node>) -> Self {
        let hard = |constraint: &TopologySpreadConstraint| constraint.when_unsatisfiable() == "DoNotSchedule";
        let wanted = pod.as_pod().spec().topology_spread_constraints().iter().filter(hard);
        let mut constraints: Vec<(Constraint, TopologySpreadConstraint)> = wanted
            .map(|item| {
                let key = item.topology_key().to_owned();
                let constraint = Constraint {
                    key,
                    max_skew: item.max_skew(),
                    min_domains: item.min_domains().unwrap_or(1) as usize,
                    selector: selector(pod, item),
                    domains: SortedMap::new(),
                };
                (constraint, item)
            })
            .collect();
        if constraints.is_empty() {
            return Self::default();
        }
        for node in nodes {
            for (constraint, source) in &mut constraints {
                let Some(value) = node.label(&constraint.key) else { continue };
                // By default, the pod's node affinity is respected, but taints are not.
                let by_affinity =
                    source.node_affinity_policy() == Some("Ignore") || node_affinity::matches_node(pod, &node.object);
                let repels = |taint: Taint| taint.effect() != "PreferNoSchedule" && !tolerates(pod, taint);
                let by_taints = source.node_taints_policy() != Some("Honor")
                    || !node.object.as_node().spec().taints().iter().any(repels);
                if !by_affinity || !by_taints {
                    continue;
                }
                let count = Counter::new(pod.namespace(), &constraint.selector).count(node);
                *constraint.domains.entry(value.to_owned()).or_default() += count;
            }
        }
        Self(constraints.into_iter().map(|(constraint, _)| constraint).collect())
    }

    pub(super) fn check(&self, pod: &Object, node: &Node) -> Result<(), Rejection> {
        for constraint in &self.0 {
            let Some(value) = node.label(&constraint.key) else {
                let reason = "node(s) didn't match pod topology spread constraints (missing required label)";
                return Err(Rejection::new(Plugin::PodTopologySpread, reason));
            };
            let fewest = match constraint.domains.len() < constraint.min_domains {
                true => 0,
                false => constraint.domains.values().copied().min().unwrap_or(0),
            };
            let own = i64::from(selects(&constraint.selector, pod.label_map()));
            let there = constraint.domains.get(value).copied().unwrap_or(0);
            if there + own - fewest > constraint.max_skew {
                let reason = "node(s) didn't match pod topology spread constraints";
                return Err(Rejection::unless_preempted(Plugin::PodTopologySpread, reason));
            }
        }
        Ok(())
    }
}

/// The default constraints: a preference to spread pods over nodes and zones.
pub(in super::super) fn by_default(labels: &Value) -> Vec<Value> {
    let one = |key: &str, skew: i64| {
        json!({ "topologyKey": key, "maxSkew": skew, "whenUnsatisfiable": "ScheduleAnyway",
            "labelSelector": { "matchLabels": labels } })
    };
    vec![one("kubernetes.io/hostname", 3), one("topology.kubernetes.io/zone", 5)]
}
