//! The record of the latest scheduling cycles.

use crate::filters::Rejection;
use crate::nodes::{Node, Nodes};
use crate::resources::{Amounts, requests};
use crate::scores::Scores;
use kube_api::Object;
use kube_runtime::decisions::{Exemplar, Familiarity, Inquiry, SentRequest, remember};
use protocol::decisions::{FeasibleNode, NodeLoad, ObjectName, Placement, RejectedNode, Resources, SchedulingCycle};
use sim::Time;
use sorted::SortedMap;
use std::cmp::Reverse;
use std::collections::VecDeque;

/// The most cycles that are kept, and the most in a report.
const CYCLES_MAX: usize = 64;
const REPORTED_MAX: usize = 5;
/// The most feasible nodes in a record, and the most rejected ones.
const NODES_MAX: usize = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Cycles {
    /// Oldest first.
    latest: VecDeque<SchedulingCycle>,
    /// The ids of the latest requests about claims and volumes, each with the pod that they were for.
    volume_calls: VecDeque<(u64, ObjectName)>,
    /// A cycle that has bound its pod, preferably one in which nodes were scored, and one of them has won.
    example: Exemplar<SchedulingCycle, (Familiarity, (bool, bool))>,
}

impl Cycles {
    pub(super) fn add(&mut self, cycle: SchedulingCycle) {
        remember(&mut self.latest, CYCLES_MAX, cycle);
    }

    pub(super) fn report(&self, inquiry: &Inquiry) -> Vec<SchedulingCycle> {
        match &inquiry.request {
            Some(request) => self.behind(request, inquiry.now).cloned().into_iter().collect(),
            None if inquiry.wants_example => self.example.get().cloned().into_iter().collect(),
            None => self.until(inquiry.now),
        }
    }

    /// Records that a request about a claim or a volume belongs to the cycle of a pod.
    pub(super) fn add_volume_call(&mut self, call: u64, pod: &Object) {
        remember(&mut self.volume_calls, CYCLES_MAX, (call, name_of(pod)));
    }

    /// The cycle that has led to a request: the last one for its pod, or with that pod as a victim, before it was sent.
    fn behind(&self, request: &SentRequest, sent_at: Time) -> Option<&SchedulingCycle> {
        let volume_call = self.volume_calls.iter().rfind(|(call, _)| *call == request.call);
        let pod = volume_call.map_or(&request.object, |(_, pod)| pod);
        let is_about_pod = |cycle: &SchedulingCycle| match &cycle.outcome {
            Placement::Preempts { victims, .. } if victims.iter().any(|(victim, _)| victim == pod) => true,
            _ => cycle.pod == *pod,
        };
        self.latest.iter().rfind(|cycle| cycle.at <= sent_at.as_micros() && is_about_pod(cycle))
    }

    /// The last cycles up to a time. A retry replaces a fruitless cycle, so that it does not push out other pods.
    fn until(&self, time: Time) -> Vec<SchedulingCycle> {
        let mut cycles: Vec<SchedulingCycle> = Vec::new();
        for cycle in self.latest.iter().rev().filter(|cycle| cycle.at <= time.as_micros()) {
            let is_fruitless = matches!(cycle.outcome, Placement::Unschedulable | Placement::Blocked(_));
            let is_replaced = is_fruitless && cycles.iter().any(|later| later.pod == cycle.pod);
            if !is_replaced && cycles.len() < REPORTED_MAX {
                cycles.insert(0, cycle.clone());
            }
        }
        cycles
    }

    /// Adds a cycle that has ended before any node was checked.
    pub(super) fn add_blocked(&mut self, now: Time, pod: &Object, message: &str) {
        self.add(SchedulingCycle { outcome: Placement::Blocked(message.to_owned()), ..begin_cycle(now, pod) });
    }

    /// Sets the outcome of the latest cycle for a pod.
    pub(super) fn conclude(&mut self, pod: &Object, outcome: Placement) {
        let mut cycles = self.latest.iter_mut();
        if let Some(cycle) =
            cycles.rfind(|cycle| cycle.pod.name == pod.name() && cycle.pod.namespace == pod.namespace())
        {
            cycle.outcome = outcome;

            let familiarity = Familiarity::of(&cycle.pod).filter(|_| cycle.outcome == Placement::Bound);
            let total = |node: &FeasibleNode| node.scores.iter().map(|(_, score)| score).sum::<i64>();
            let has_winner = matches!(&cycle.feasible[..], [first, second, ..] if total(first) > total(second));
            self.example.offer(familiarity.zip(Some((cycle.feasible_count > 1, has_winner))), || Some(cycle.clone()));
        }
    }
}

pub(super) fn name_of(pod: &Object) -> ObjectName {
    ObjectName::new(pod.namespace(), pod.name())
}

/// The record of a cycle that has not found a node yet.
pub(super) fn begin_cycle(now: Time, pod: &Object) -> SchedulingCycle {
    let selector = pod.map("/spec/nodeSelector").into_iter().flatten();
    let affinity = pod.map("/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution");

    SchedulingCycle {
        at: now.as_micros(),
        pod: name_of(pod),
        requests: resources(&requests(pod)),
        priority: crate::preempt::priority(pod),
        node_selector: selector
            .filter_map(|(label, value)| Some((label.to_string(), value.as_str()?.to_owned())))
            .collect(),
        has_node_affinity: affinity.is_some(),
        feasible: Vec::new(),
        feasible_count: 0,
        rejected: Vec::new(),
        rejected_count: 0,
        outcome: Placement::Unschedulable,
    }
}

pub(super) fn record_rejections(cycle: &mut SchedulingCycle, rejected: &SortedMap<&str, Rejection>, nodes: &Nodes) {
    let mut examples: SortedMap<&str, &Rejection> = SortedMap::new();
    for allows_repeats in [false, true] {
        for (name, rejection) in rejected.iter() {
            if examples.len() == NODES_MAX {
                break;
            }
            if allows_repeats || examples.values().all(|example| example.plugin != rejection.plugin) {
                examples.insert(*name, rejection);
            }
        }
    }

    let describe = |(name, rejection): (&str, &Rejection)| {
        let plugin = format!("{:?}", rejection.plugin);
        Some(RejectedNode { node: load(nodes.get(name)?), plugin, reasons: rejection.reasons.clone() })
    };
    cycle.rejected = examples.into_iter().filter_map(describe).collect();
    cycle.rejected_count = rejected.len();
}

/// `chosen` is an index into `feasible`.
pub(super) fn record_choice(cycle: &mut SchedulingCycle, feasible: &[&Node], scores: &[Scores], chosen: usize) {
    let total = |index: usize| scores.iter().map(|scores| scores.of_nodes[index]).sum::<i64>();
    let mut ranking = vec![chosen];
    for _ in 1..NODES_MAX {
        let others = (0..feasible.len()).filter(|index| !ranking.contains(index));
        ranking.extend(others.min_by_key(|index| Reverse(total(*index))));
    }

    let describe = |index: usize| FeasibleNode {
        node: load(feasible[index]),
        scores: scores.iter().map(|scores| (scores.plugin.into(), scores.of_nodes[index])).collect(),
    };
    cycle.feasible = ranking.into_iter().map(describe).collect();
    cycle.feasible_count = feasible.len();
    cycle.outcome = Placement::Chosen;
}

fn load(node: &Node) -> NodeLoad {
    NodeLoad {
        name: node.name().to_owned(),
        requested: resources(&node.requested),
        assumed: resources(&node.assumed),
        allocatable: resources(&node.allocatable),
        pod_count: node.pods.len(),
    }
}

fn resources(amounts: &Amounts) -> Resources {
    Resources { millicores: amounts.of("cpu"), memory_bytes: amounts.of("memory") }
}
