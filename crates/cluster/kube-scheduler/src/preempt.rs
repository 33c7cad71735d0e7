//! Preemption: removes pods with lower priority (`pkg/scheduler/framework/preemption`).

use crate::filters::{PreFilterState, Volumes, run_filters};
use crate::nodes::{LabelSets, Node, Nodes};
use crate::profiles::Profile;
use crate::words::unavailable;
use kube_api::Object;
use kube_runtime::client::{key, selects};
use kube_types::Typed;

/// The result of preemption.
pub(super) enum Preemption {
    /// The pods to delete from a node.
    Made { node: String, victims: Vec<Object> },
    /// Preemption cannot help, with the reason for the pod's event.
    None(String),
}

pub(super) fn priority(pod: &Object) -> i64 {
    pod.as_pod().spec().priority().unwrap_or(0)
}

/// The pods to delete from a node, and how many of them a PodDisruptionBudget protects.
struct Victims {
    pods: Vec<Object>,
    violations: usize,
}

/// Finds the node on which preemption violates the fewest PodDisruptionBudgets, and then affects the least important and
/// fewest pods (`pickOneNodeForPreemption`).
pub(super) fn preempt_pods(
    pod: &Object,
    nodes: &Nodes,
    volumes: &Volumes,
    profile: &Profile,
    candidates: &[String],
    budgets: &[&Object],
) -> Preemption {
    if pod.as_pod().spec().preemption_policy() == Some("Never") {
        return Preemption::None("not eligible due to preemptionPolicy=Never.".into());
    }
    let nominated = pod.as_pod().status().nominated_node_name();
    if let Some(node) = nodes.get(nominated)
        && node.pods().any(|other| other.is_terminating() && priority(other) < priority(pod))
    {
        return Preemption::None("not eligible due to a terminating pod on the nominated node.".into());
    }
    let mut made: Vec<(&Node, Victims)> = Vec::new();
    let mut reasons = Vec::new();
    for node in nodes.all() {
        if !candidates.iter().any(|name| name == node.name()) {
            reasons.push("Preemption is not helpful for scheduling".to_owned());
            continue;
        }
        match select_victims_on_node(pod, node, nodes, volumes, profile, budgets) {
            Ok(victims) => made.push((node, victims)),
            Err(why) => reasons.extend(why),
        }
    }
    let cost = |(_, Victims { pods, violations }): &&(&Node, Victims)| {
        let most = pods.iter().map(priority).max().unwrap_or(0);
        let total: i64 = pods.iter().map(|victim| priority(victim) + i64::from(i32::MAX) + 1).sum();
        (*violations, most, total, pods.len())
    };
    match made.iter().min_by_key(cost) {
        Some((node, victims)) => Preemption::Made { node: node.name().to_owned(), victims: victims.pods.clone() },
        None => Preemption::None(unavailable(nodes.len(), reasons.into_iter())),
    }
}

/// The pods to delete from a node. All pods with lower priority are removed first, then as many as possible are kept:
/// first those that a budget protects, and the most important ones before the others (`SelectVictimsOnNode`). `Err`
/// contains the reasons why preemption does not help.
fn select_victims_on_node(
    pod: &Object,
    node: &Node,
    nodes: &Nodes,
    volumes: &Volumes,
    profile: &Profile,
    budgets: &[&Object],
) -> Result<Victims, Vec<String>> {
    let none = || vec!["No preemption victims found for incoming pod".to_owned()];
    let mut without = node.clone();
    let mut lower: Vec<Object> = node.pods().filter(|other| priority(other) < priority(pod)).cloned().collect();
    if lower.is_empty() {
        return Err(none());
    }
    lower.iter().for_each(|other| without.take(&key(other)));
    let fits =
        |without: &Node| run_filters(pod, without, &PreFilterState::without(pod, nodes, without, volumes, profile));
    fits(&without).map_err(|no| no.reasons)?;
    lower.sort_by_cached_key(|other| {
        (-priority(other), other.as_pod().status().start_time().map(str::to_owned), key(other))
    });
    let mut allowed: Vec<(&Object, i64)> = budgets
        .iter()
        .map(|budget| (*budget, budget.as_pod_disruption_budget().status().disruptions_allowed()))
        .collect();
    let (protected, others): (Vec<Object>, Vec<Object>) =
        lower.into_iter().partition(|other| exceeds_budget(other, &mut allowed));
    let mut victims = Victims { pods: Vec::new(), violations: 0 };
    for (pods, is_protected) in [(protected, true), (others, false)] {
        for other in pods {
            without.put(&other, &mut LabelSets::default());
            if fits(&without).is_err() {
                without.take(&key(&other));
                victims.pods.push(other);
                victims.violations += usize::from(is_protected);
            }
        }
    }
    if victims.pods.is_empty() { Err(none()) } else { Ok(victims) }
}

/// Subtracts a pod from the disruptions that its budgets allow, and returns whether one of them had none left
/// (`filterPodsWithPDBViolation`).
fn exceeds_budget(pod: &Object, allowed: &mut [(&Object, i64)]) -> bool {
    let mut exceeds = false;
    for (budget, left) in allowed {
        let selector = budget.as_pod_disruption_budget().spec().selector().json();
        // Unlike for evictions, an empty selector matches no pod.
        let is_of_pod = budget.namespace() == pod.namespace()
            && selector.as_object().is_some_and(|fields| !fields.is_empty())
            && selects(selector, pod.label_map());
        if is_of_pod && budget.as_pod_disruption_budget().status().disrupted_pods().get(pod.name()).is_none() {
            *left -= 1;
            exceeds |= *left < 0;
        }
    }
    exceeds
}
