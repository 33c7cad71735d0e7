//! A scheduling cycle: the pod, the filters, the scores and the binding.

use super::elements::{arrow, bar, card, count, div, heading, not_shown, qualified, span};
use super::{Node, Picture, selected};
use protocol::decisions::{FeasibleNode, NodeLoad, Placement, RejectedNode, Resources, Scheduling, SchedulingCycle};

const ROWS_MAX: usize = 4;
/// The most characters of a node selector.
const SELECTOR_MAX: usize = 60;
/// Pods that arrive within this many microseconds belong together.
const BURST: u64 = 250_000;
/// The classes of the plugins whose scores differ.
const SHADES: [&str; 6] = ["c-scheduler", "c-proxy", "c-kcm", "c-kubelet", "c-runtime", "c-apiserver"];

/// The queue is only known for a scheduler that `is_live`.
pub fn draw(scheduling: &Scheduling, is_live: bool, selection: Option<&str>) -> Picture {
    if scheduling.cycles.is_empty() {
        return Picture::idle("No pod has needed a node yet", "Create a pod, and watch the scheduler choose.");
    }
    let pages: Vec<String> = scheduling.cycles.iter().map(id).collect();
    let index = selected(&pages, selection)
        .or(last_preemption(&scheduling.cycles))
        .or(last_without_tie(&scheduling.cycles))
        .unwrap_or(pages.len() - 1);
    let cycle = &scheduling.cycles[index];

    let [active, backoff, unschedulable] = scheduling.queue;
    let queue = is_live
        .then(|| span("in-note", &format!("Queue: {} waiting, {unschedulable} unschedulable", active + backoff)));
    let pod = div("in-source", vec![pod_card(cycle)]);

    let deciding = deciding_plugins(cycle);
    let rejected = &cycle.rejected[..cycle.rejected.len().min(ROWS_MAX.saturating_sub(cycle.feasible.len()))];
    let mut rows: Vec<Node> = cycle.feasible.iter().map(|node| feasible_row(cycle, node, &deciding)).collect();
    rows.extend(rejected.iter().map(|node| rejected_row(cycle, node)));
    let omitted = not_shown(cycle.feasible_count + cycle.rejected_count - rows.len(), "node");
    if rows.is_empty() {
        rows.push(div("in-branch", vec![card("in-bad", "✕ No node is checked", "")]));
    }

    let shades = deciding.iter().zip(SHADES);
    let mut legend: Vec<Node> = shades
        .map(|(plugin, shade)| span(&format!("in-swatch {shade}"), merit(&cycle.feasible[0].scores[*plugin].0)))
        .collect();
    if cycle.feasible.len() > 1 {
        legend.insert(0, span("in-swatch in-equal", "points that all get"));
    }

    let filter = format!(
        "2 Filter: {} of {} left",
        cycle.feasible_count,
        count(cycle.feasible_count + cycle.rejected_count, "node")
    );
    let [third, fourth] = match cycle.outcome {
        Placement::Preempts { .. } => ["3 Preempt", ""],
        _ if cycle.feasible.is_empty() => ["Nothing to score", ""],
        _ => ["3 Score", "4 Bind"],
    };

    Picture {
        body: div(
            if cycle.feasible.len() > 1 { "in-scheduler in-scored" } else { "in-scheduler" },
            vec![
                div("in-headings", ["1 Take a pod", &filter, third, fourth].map(heading).into()),
                div("in-fork", vec![pod, div("in-branches", rows)]),
                div("in-foot", queue.into_iter().chain(omitted).chain([div("in-legend", legend)]).collect()),
            ],
        ),
        sentence: sentence(cycle),
        is_trouble: matches!(
            cycle.outcome,
            Placement::Unschedulable | Placement::Blocked(_) | Placement::BindingFailed(_)
        ),
        decided_at: Some(cycle.at),
        shown: Some(pages[index].clone()),
        pages,
    }
}

pub fn id(cycle: &SchedulingCycle) -> String {
    format!("{} {}", cycle.at, qualified(&cycle.pod))
}

/// The cycle in which the last pod has made room for itself, which says more than its binding.
fn last_preemption(cycles: &[SchedulingCycle]) -> Option<usize> {
    let pod = &cycles.last()?.pod;
    cycles.iter().rposition(|cycle| cycle.pod == *pod && matches!(cycle.outcome, Placement::Preempts { .. }))
}

/// Among the pods that have arrived together with the last one, the latest whose node was not picked at random.
fn last_without_tie(cycles: &[SchedulingCycle]) -> Option<usize> {
    let latest = cycles.last()?.at;
    let is_tie =
        |cycle: &SchedulingCycle| matches!(&cycle.feasible[..], [first, second, ..] if total(first) == total(second));
    cycles.iter().rposition(|cycle| cycle.at + BURST >= latest && !is_tie(cycle))
}

/// The pod with what it asks of a node.
fn pod_card(cycle: &SchedulingCycle) -> Node {
    let has_priority = cycle.priority != 0 || matches!(cycle.outcome, Placement::Preempts { .. });

    card("in-solid", &cycle.pod.name, &requests(cycle.requests))
        .kids_after(node_selector(cycle).map(|labels| span("", &format!("selects {labels}"))))
        .kids_after(cycle.has_node_affinity.then(|| span("", "has a node affinity")))
        .kids_after(has_priority.then(|| span("", &format!("priority {}", cycle.priority))))
}

/// `disk=ssd, zone=a`
fn node_selector(cycle: &SchedulingCycle) -> Option<String> {
    let labels: Vec<String> = cycle.node_selector.iter().map(|(label, value)| format!("{label}={value}")).collect();
    (!labels.is_empty()).then(|| crate::labels::cut(&labels.join(", "), SELECTOR_MAX))
}

fn cpu(millicores: i64) -> String {
    if millicores % 1000 == 0 { format!("{} CPU", millicores / 1000) } else { format!("{millicores}m CPU") }
}

fn memory(bytes: i64) -> String {
    format!("{}Mi", bytes >> 20)
}

fn requests(requests: Resources) -> String {
    match (requests.millicores, requests.memory_bytes) {
        (0, 0) => "requests no CPU or memory".into(),
        (millicores, 0) => format!("requests {}", cpu(millicores)),
        (0, bytes) => format!("requests {}", memory(bytes)),
        (millicores, bytes) => format!("requests {}, {}", cpu(millicores), memory(bytes)),
    }
}

fn free(node: &NodeLoad) -> String {
    let NodeLoad { allocatable, requested, .. } = node;
    let millicores = allocatable.millicores.saturating_sub(requested.millicores);
    format!("{}, {} free", cpu(millicores), memory(allocatable.memory_bytes.saturating_sub(requested.memory_bytes)))
}

fn total(node: &FeasibleNode) -> i64 {
    node.scores.iter().map(|(_, score)| score).sum()
}

/// The indexes of the plugins that score the nodes differently.
fn deciding_plugins(cycle: &SchedulingCycle) -> Vec<usize> {
    let Some(winner) = cycle.feasible.first() else { return Vec::new() };
    let differs = |plugin: &usize| cycle.feasible.iter().any(|node| node.scores[*plugin] != winner.scores[*plugin]);
    (0..winner.scores.len()).filter(differs).collect()
}

/// What a scoring plugin rewards.
fn merit(plugin: &str) -> &str {
    match plugin {
        "TaintToleration" => "few taints",
        "NodeAffinity" => "node affinity",
        "NodeResourcesFit" => "resource fit",
        "PodTopologySpread" => "spreading the replicas",
        "InterPodAffinity" => "pod affinity",
        "NodeResourcesBalancedAllocation" => "balance of CPU and memory",
        other => other,
    }
}

fn feasible_row(cycle: &SchedulingCycle, node: &FeasibleNode, deciding: &[usize]) -> Node {
    let winner = &cycle.feasible[0];
    let mut segments: Vec<(&str, i64)> =
        SHADES.into_iter().zip(deciding.iter().map(|plugin| node.scores[*plugin].1)).collect();
    segments.insert(0, ("in-equal", total(node) - segments.iter().map(|(_, score)| score).sum::<i64>()));

    let all_scores: Vec<String> = node.scores.iter().map(|(plugin, score)| format!("{plugin}: {score}")).collect();
    let score = match node.scores.is_empty() {
        true => span("in-reason", "no score needed"),
        false => div("in-score", vec![bar(&segments, total(winner)), span("", &total(node).to_string())])
            .with("title", &all_scores.join("\n")),
    };

    let (tone, state) = match cycle.outcome {
        Placement::Bound => ("in-solid", "bound"),
        Placement::BindingFailed(_) => ("in-bad", "binding failed"),
        _ => ("", "chosen"),
    };
    let binding = (node == winner).then(|| div("in-binding", vec![arrow(), card(tone, &node.node.name, state)]));

    div("in-branch", vec![card("in-good", &format!("✓ {}", node.node.name), &free(&node.node)), score])
        .kids_after(binding)
}

fn rejected_row(cycle: &SchedulingCycle, rejected: &RejectedNode) -> Node {
    let reason = match rejected.plugin.as_str() {
        "TaintToleration" => "The pod does not tolerate its taint.".into(),
        "NodeUnschedulable" => "It is cordoned.".into(),
        "NodeAffinity" => match (node_selector(cycle), cycle.has_node_affinity) {
            (Some(labels), false) => format!("Its labels do not match {labels}."),
            (Some(_), true) => "It fails the node selector or affinity.".into(),
            (None, _) => "It does not match the node affinity.".into(),
        },
        "NodeResourcesFit" => format!("{}: {}.", rejected.reasons.join(", "), free(&rejected.node)),
        _ => rejected.reasons.join(", "),
    };
    let preemption = match &cycle.outcome {
        Placement::Preempts { node, victims } if *node == rejected.node.name => {
            let highest = victims.iter().map(|(_, priority)| priority).max();
            let bound = if victims.len() > 1 { "≤ " } else { "" };
            let title = format!("Evict {}", count(victims.len(), "pod"));
            highest.map(|priority| {
                div("in-binding in-eviction", vec![arrow(), card("", &title, &format!("priority {bound}{priority}"))])
            })
        }
        _ => None,
    };

    let name = format!("✕ {}", rejected.node.name);
    let node = card("in-bad in-rejected", &name, &reason).kid(span("in-plugin in-clipped", &rejected.plugin));
    div("in-branch", vec![node]).kids_after(preemption)
}

fn sentence(cycle: &SchedulingCycle) -> String {
    let pod = &cycle.pod.name;
    let choice = match (&cycle.outcome, cycle.feasible.as_slice()) {
        (Placement::Blocked(message), _) => return format!("{pod} stays Pending: {message}"),
        (Placement::BindingFailed(message), _) => return format!("The binding of {pod} has failed: {message}"),
        (Placement::Preempts { node, victims }, _) => {
            let names: Vec<&str> = victims.iter().take(3).map(|(victim, _)| victim.name.as_str()).collect();
            let victims = count(victims.len(), "pod");
            return format!(
                "No node fits {pod}, so the scheduler evicts {victims} of lower priority from {node}: {}.",
                names.join(", ")
            );
        }
        (_, []) => {
            return format!(
                "No node passes the filters, so {pod} stays Pending. The scheduler tries again when the cluster changes."
            );
        }
        (_, [only]) => format!("Only {} passes the filters.", only.node.name),
        (_, [winner, second, ..]) => {
            let leads =
                winner.scores.iter().zip(&second.scores).map(|((plugin, own), (_, other))| (own - other, plugin));
            match (total(winner) - total(second), leads.max()) {
                (lead @ 1.., Some((_, plugin))) => format!(
                    "{} wins by {}, mostly for {}.",
                    winner.node.name,
                    count(lead as usize, "point"),
                    merit(plugin)
                ),
                _ => format!("The best nodes tie, and {} is picked at random.", winner.node.name),
            }
        }
    };
    format!("{choice} The scheduler only writes that name into the pod.")
}
