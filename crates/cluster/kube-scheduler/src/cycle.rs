//! A scheduling cycle: filter and score the nodes, and choose one (`pkg/scheduler/schedule_one.go`).

use std::fmt::Write;

use sorted::{SortedMap, SortedSet};

use crate::decisions::{record_choice, record_rejections};
use crate::filters::{Plugin, PreFilterState, Rejection, Volumes, node_names, run_filters};
use crate::nodes::{Node, Nodes};
use crate::profiles::Profile;
use crate::scores::{self, Scores};
use crate::words::unavailable;
use kube_api::Object;
use protocol::decisions::SchedulingCycle;

/// The result of a cycle.
pub(super) enum Outcome {
    Fits {
        node: String,
    },
    /// No node is feasible.
    Unschedulable {
        message: String,
        by: SortedSet<Plugin>,
        /// The nodes on which preemption might help.
        may_preempt: Vec<String>,
    },
}

/// The maximum number of nodes in an explanation.
const MAX_EXPLAINED_NODES: usize = 10;
/// In smaller clusters, the search covers all nodes.
const MIN_FEASIBLE_NODES: usize = 100;

/// Finds a node for a pod. Returns the result and an explanation. In large clusters, the search starts at `first` and
/// ends early.
pub(super) fn find(
    pod: &Object,
    nodes: &Nodes,
    volumes: &Volumes,
    profile: &Profile,
    first: &mut usize,
    chance: u64,
    record: &mut SchedulingCycle,
) -> (Outcome, String) {
    let pre_filter = PreFilterState::of(pod, nodes, volumes, profile);
    let count = nodes.len();
    let wanted = feasible_nodes_to_find(count);
    let (mut feasible, mut rejected): (Vec<&Node>, SortedMap<&str, Rejection>) = (Vec::new(), SortedMap::new());
    let mut checked = 0;
    let start = if wanted < count { *first % count } else { 0 };
    if count > MIN_FEASIBLE_NODES {
        // For a pod that names its nodes, such as those of DaemonSets, only these are checked (`nodeaffinity`,
        // `PreFilter`). If none of them is feasible, the message has to cover all nodes.
        let known = node_names(pod).into_iter().filter_map(|name| nodes.get(name));
        feasible.extend(known.filter(|node| fits(pod, node, nodes, &pre_filter).is_ok()));
        checked = feasible.len();
    }
    let all = feasible.is_empty();
    for node in nodes.from(start).filter(|_| all) {
        checked += 1;
        match fits(pod, node, nodes, &pre_filter) {
            Ok(()) => feasible.push(node),
            Err(no) => drop(rejected.insert(node.name(), no)),
        }
        if feasible.len() >= wanted {
            break;
        }
    }
    *first = (start + checked) % count.max(1);
    record_rejections(record, &rejected, nodes);
    let mut explained: Vec<String> = rejected
        .iter()
        .take(MAX_EXPLAINED_NODES)
        .map(|(name, no)| format!("{name}: {:?}: {}", no.plugin, no.reasons.join(", ")))
        .collect();
    if feasible.is_empty() {
        // A cluster without nodes has a special message.
        let message = match count {
            0 => "no nodes available to schedule pods".to_owned(),
            _ => unavailable(count, rejected.values().flat_map(|no| no.reasons.clone())),
        };
        let by = rejected.values().map(|no| no.plugin).collect();
        let may_preempt =
            rejected.iter().filter(|(_, no)| no.may_preempt).map(|(name, _)| (*name).to_owned()).collect();
        return (Outcome::Unschedulable { message, by, may_preempt }, explained.join("; "));
    }
    let scores = if feasible.len() == 1 { Vec::new() } else { scores::all(pod, &feasible, nodes, profile) };
    let best = if feasible.len() == 1 { 0 } else { select_host(&feasible, &scores, chance, &mut explained) };
    record_choice(record, &feasible, &scores, best);
    let node = feasible[best].name().to_owned();
    explained.push(format!("chosen: {node}"));
    (Outcome::Fits { node }, explained.join("; "))
}

/// Whether a node is feasible for a pod, both with and without the pods that are nominated for the node
/// (`RunFilterPluginsWithNominatedPods`).
fn fits(pod: &Object, node: &Node, nodes: &Nodes, pre_filter: &PreFilterState) -> Result<(), Rejection> {
    if let Some(full) = nodes.with_nominated(pod, node) {
        run_filters(pod, &full, pre_filter)?;
    }
    run_filters(pod, node, pre_filter)
}

fn select_host(feasible: &[&Node], scores: &[Scores], chance: u64, explained: &mut Vec<String>) -> usize {
    let total = |index: usize| scores.iter().map(|scores| scores.of_nodes[index]).sum::<i64>();
    let totals: Vec<i64> = (0..feasible.len()).map(total).collect();
    for (index, node) in feasible.iter().enumerate().take(MAX_EXPLAINED_NODES) {
        let mut line = String::with_capacity(256);
        let _ = write!(line, "{}: {} (", node.name(), totals[index]);
        for (at, score) in scores.iter().enumerate() {
            line.extend([if at > 0 { ", " } else { "" }, score.plugin]);
            let _ = write!(line, " {}", score.of_nodes[index]);
        }
        explained.push(line + ")");
    }
    let most = totals.iter().copied().max().unwrap_or(0);
    let best: Vec<usize> = (0..feasible.len()).filter(|index| totals[*index] == most).collect();
    best[(chance % best.len() as u64) as usize]
}

/// The number of feasible nodes that end the search: a percentage that falls with the size of the cluster
/// (`numFeasibleNodesToFind`).
fn feasible_nodes_to_find(nodes: usize) -> usize {
    if nodes < MIN_FEASIBLE_NODES {
        return nodes;
    }
    let percent = 50_usize.saturating_sub(nodes / 125).max(5);
    (nodes * percent / 100).max(MIN_FEASIBLE_NODES)
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    /// Checks the number of visited nodes for a pod that fits on all of them.
    fn check(count: usize, expected: usize) {
        let mut nodes = Nodes::default();
        for number in 0..count {
            let name = format!("n{number:04}");
            let node =
                json!({ "kind": "Node", "metadata": { "name": name }, "status": { "allocatable": { "pods": "110" } } });
            nodes.put_node(&node.into());
        }
        let pod: Object = json!({ "kind": "Pod", "metadata": { "name": "web", "namespace": "default" } }).into();
        let mut first = 0;
        assert!(matches!(run_cycle(&pod, &nodes, &mut first).0, Outcome::Fits { .. }));
        // The next search starts where this one ended.
        assert_eq!(first, expected % count, "{count} nodes");
    }

    fn run_cycle(pod: &Object, nodes: &Nodes, first: &mut usize) -> (Outcome, String) {
        let mut record = crate::decisions::begin_cycle(sim::Time::ZERO, pod);
        find(pod, nodes, &Volumes::default(), &Profile::default(), first, 0, &mut record)
    }

    #[test]
    fn scheduler_checks_only_a_part_of_the_nodes_in_a_large_cluster() {
        check(50, 50);
        check(1_000, 420);
        check(5_000, 500);
    }

    #[test]
    fn pod_with_affinity_to_one_node_is_checked_on_that_node_only() {
        let mut nodes = Nodes::default();
        for number in 0..200 {
            let name = format!("n{number:03}");
            let node =
                json!({ "kind": "Node", "metadata": { "name": name }, "status": { "allocatable": { "pods": "110" } } });
            nodes.put_node(&node.into());
        }
        let pod = |name: &str| -> Object {
            let field = json!({ "key": "metadata.name", "operator": "In", "values": [name] });
            let terms = json!({ "nodeSelectorTerms": [{ "matchFields": [field] }] });
            let affinity = json!({ "nodeAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": terms } });
            json!({ "kind": "Pod", "metadata": { "name": "proxy", "namespace": "dev" }, "spec": { "affinity": affinity } })
                .into()
        };
        let mut first = 0;
        assert!(matches!(run_cycle(&pod("n150"), &nodes, &mut first).0, Outcome::Fits { node } if node == "n150"));
        assert_eq!(first, 1);
        // If the pod fits on none of them, the message covers all nodes.
        let Outcome::Unschedulable { message, .. } = run_cycle(&pod("gone"), &nodes, &mut first).0 else {
            panic!("no such node")
        };
        assert!(message.contains("200 node(s) didn't match Pod's node affinity/selector"), "{message}");
    }
}
