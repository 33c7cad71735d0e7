//! A scheduling cycle: the pod, the filters, the scores and the binding.

use super::elements::{bar, card, count, div, not_shown, of_object, part, pressable, qualified, span};
use super::frame::{Frame, exchange};
use super::stages::{Stage, Wire, fork};
use super::{Action, Node, Picture, selected};
use crate::element::el;
use protocol::decisions::{
    FeasibleNode, NodeLoad, ObjectName, Placement, RejectedNode, Report, Resources, Scheduling, SchedulingCycle, Topic,
};
use protocol::naming::Naming;
use protocol::{Nodes, Part};

/// The stages after the first, in which the pod arrives.
const FILTER: usize = 1;
const SCORE: usize = 2;
const BIND: usize = 3;

const ROWS_MAX: usize = 4;
/// The most characters of a node selector.
const SELECTOR_MAX: usize = 60;
/// Pods that arrive within this many microseconds belong together.
const BURST: u64 = 250_000;
/// The classes of the plugins whose scores differ.
const SHADES: [&str; 6] = ["c-scheduler", "c-proxy", "c-kcm", "c-kubelet", "c-runtime", "c-apiserver"];

/// The queue is only known for a scheduler that `is_live`.
pub fn draw(scheduling: &Scheduling, report: &Report, is_live: bool, selection: Option<&str>, stage: usize) -> Picture {
    if scheduling.cycles.is_empty() {
        return Picture::idle(
            report,
            "No decision is on record",
            "The scheduler picks a node for each new pod, so create one.",
        );
    }
    let pages: Vec<String> = scheduling.cycles.iter().map(id).collect();
    let index = selected(&pages, selection)
        .or(last_preemption(&scheduling.cycles))
        .or(last_without_tie(&scheduling.cycles))
        .unwrap_or(pages.len() - 1);
    let cycle = &scheduling.cycles[index];

    let pod = report.naming.object(&cycle.pod);
    let [active, backoff, unschedulable] = scheduling.queue;
    let queue = is_live
        .then(|| span("in-note", &format!("Queue: {} waiting, {unschedulable} unschedulable", active + backoff)));
    let lead_in = lead_in(cycle, &pod);
    let stage = Stage::new(stage, &lead_in);

    let deciding = deciding_plugins(cycle);
    let rejected = &cycle.rejected[..cycle.rejected.len().min(ROWS_MAX.saturating_sub(cycle.feasible.len()))];
    let mut rows: Vec<_> =
        cycle.feasible.iter().map(|node| feasible_row(cycle, &pod, node, &deciding, stage)).collect();
    rows.extend(rejected.iter().map(|node| rejected_row(cycle, node, stage)));
    // In the order of their names, so that the first row does not give the winner away.
    rows.sort_by_key(|(name, _)| (Nodes::is_control_plane(name), name.len(), *name));

    let mut rows: Vec<_> = rows.into_iter().map(|(_, row)| row).collect();
    let omitted = not_shown(cycle.feasible_count + cycle.rejected_count - rows.len(), "node");
    if rows.is_empty() {
        rows.push((Wire::Cut, vec![card("in-off", "No node is checked", "")]));
    }

    let shades = deciding.iter().zip(SHADES);
    let mut legend: Vec<Node> = shades
        .map(|(plugin, shade)| span(&format!("in-swatch {shade}"), merit(&cycle.feasible[0].scores[*plugin].0)))
        .collect();
    if cycle.feasible.len() > 1 {
        legend.insert(0, span("in-swatch in-equal", "points that all get"));
    }

    let legend = div(&format!("in-legend {}", stage.class(SCORE)), legend);

    let names: &[&str] = match cycle.outcome {
        Placement::Preempts { .. } => &["Take a pod", "Filter", "Preempt"],
        _ => &["Take a pod", "Filter", "Score", "Bind"],
    };
    let headings = names.iter().enumerate().map(|(index, name)| stage.heading(index, name)).collect();

    let drawing = vec![
        div("in-headings", headings),
        fork(vec![of_object(pod_card(cycle, &pod, stage), "Pod", &cycle.pod)], rows),
        div("in-foot", queue.into_iter().chain(omitted).chain([legend]).collect()),
    ];
    let exchange = exchange(report, &Topic::Cycle { at: cycle.at, pod: cycle.pod.clone() });
    let frame = Frame::new("all pods and nodes", exchange, stage).with_backlog(report);

    Picture {
        body: frame.around(div("in-scheduler in-own", drawing), report.naming),
        undone: report
            .backlog
            .as_ref()
            .map(|it| format!("Nobody picks a node for {}, so it stays Pending.", report.naming.subject(&it.subject))),
        lead_in,
        sentence: sentence(cycle, report.naming),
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
fn pod_card(cycle: &SchedulingCycle, name: &str, stage: Stage) -> Node {
    // The priority only matters if the pod finds no room.
    let has_priority =
        matches!(cycle.outcome, Placement::Preempts { .. }) || cycle.priority != 0 && cycle.feasible.is_empty();
    let has_left = cycle.outcome == Placement::Bound && stage.has_reached(BIND);

    card(if has_left { "in-pod in-off" } else { "in-pod in-traveler" }, name, &requests(cycle.requests))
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

fn free(node: &NodeLoad) -> Resources {
    let NodeLoad { allocatable, requested, .. } = node;
    Resources {
        millicores: allocatable.millicores.saturating_sub(requested.millicores),
        memory_bytes: allocatable.memory_bytes.saturating_sub(requested.memory_bytes),
    }
}

fn free_words(node: &NodeLoad) -> String {
    format!("{}, {} free", cpu(free(node).millicores), memory(free(node).memory_bytes))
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

/// The name of a node, and its branch.
type Row<'a> = (&'a str, (Wire, Vec<Node>));

/// A node with a bar for its CPU, and what the filters have found. The pod's request is added to the bar with that.
fn node_card(class: &str, node: &NodeLoad, cycle: &SchedulingCycle, verdict: &str, stage: Stage) -> Node {
    let is_checked = stage.has_reached(FILTER);
    let wanted = if is_checked { cycle.requests.millicores } else { 0 };
    let load = bar(&[("in-equal", node.requested.millicores), ("", wanted)], node.allocatable.millicores);

    let card = div(
        &format!("in-card in-node {}", if is_checked { class } else { "" }),
        vec![
            el("strong", "").text(&node.name),
            span("in-note", &count(node.pod_count, "pod")),
            div("in-load", vec![load]),
            span("in-verdict", &if is_checked { verdict.to_owned() } else { free_words(node) }),
        ],
    );
    of_object(card, "Node", &ObjectName::new("", &node.name))
}

fn feasible_row<'a>(
    cycle: &SchedulingCycle,
    pod: &str,
    node: &'a FeasibleNode,
    deciding: &[usize],
    stage: Stage,
) -> Row<'a> {
    let winner = &cycle.feasible[0];
    let mut segments: Vec<(&str, i64)> =
        SHADES.into_iter().zip(deciding.iter().map(|plugin| node.scores[*plugin].1)).collect();
    segments.insert(0, ("in-equal", total(node) - segments.iter().map(|(_, score)| score).sum::<i64>()));

    let all_scores: Vec<String> = node.scores.iter().map(|(plugin, score)| format!("{plugin}: {score}")).collect();
    let score = match node.scores.is_empty() {
        true => vec![span("in-note", "no score needed")],
        false => vec![bar(&segments, total(winner)), el("strong", "").text(&total(node).to_string())],
    };
    let score = div(&format!("in-score {}", stage.class(SCORE)), score).with("title", &all_scores.join("\n"));
    let score = score.on_press(Action::Open(Part::Node(node.node.name.clone())));

    let binding = (node == winner && stage.has_reached(SCORE)).then(|| match cycle.outcome {
        _ if !stage.has_reached(BIND) => card("in-pod in-off", "next", ""),
        Placement::Bound => pressable(card("in-pod in-traveler", pod, "bound"), Action::Open(part("Pod", &cycle.pod))),
        Placement::BindingFailed(_) => card("in-pod in-bad", "binding failed", ""),
        _ => card("in-pod in-off", "chosen", ""),
    });
    let is_taken = stage.has_reached(FILTER) && (node == winner || !stage.has_reached(BIND));

    let verdict = format!("✓ {}", free_words(&node.node));
    let cells = [node_card("", &node.node, cycle, &verdict, stage), score].into_iter().chain(binding).collect();
    (&node.node.name, (if is_taken { Wire::Taken } else { Wire::Possible }, cells))
}

fn rejected_row<'a>(cycle: &SchedulingCycle, rejected: &'a RejectedNode, stage: Stage) -> Row<'a> {
    let reason = match rejected.plugin.as_str() {
        "TaintToleration" => "the pod does not tolerate its taint".into(),
        "NodeUnschedulable" => "it is cordoned".into(),
        "NodeAffinity" => match (node_selector(cycle), cycle.has_node_affinity) {
            (Some(labels), false) => format!("its labels do not match {labels}"),
            (Some(_), true) => "it fails the node selector or affinity".into(),
            (None, _) => "it does not match the node affinity".into(),
        },
        "NodeResourcesFit" => format!("{} ({})", rejected.reasons.join(", "), free_words(&rejected.node)),
        _ => rejected.reasons.join(", "),
    };
    let preemption = match &cycle.outcome {
        Placement::Preempts { node, victims } if *node == rejected.node.name && stage.is_last() => {
            let highest = victims.iter().map(|(_, priority)| priority).max();
            let bound = if victims.len() > 1 { "≤ " } else { "" };
            let title = format!("Evict {}", count(victims.len(), "pod"));
            highest.map(|priority| card("in-eviction", &title, &format!("priority {bound}{priority}")))
        }
        _ => None,
    };

    let mut node = node_card("in-rejected", &rejected.node, cycle, &format!("✕ {reason}"), stage);
    let wire = if stage.has_reached(FILTER) { Wire::Cut } else { Wire::Possible };
    if wire == Wire::Cut {
        node.kids[1] = span("in-note in-clipped", &rejected.plugin);
    }
    (&rejected.node.name, (wire, [node].into_iter().chain(preemption).collect()))
}

/// Why a node has a better score than the next one.
enum Advantage<'a> {
    Cpu,
    Memory,
    /// The nodes have the same room, but the score also counts containers that request nothing.
    FewerUnrequested,
    Plugin(&'a str),
}

impl<'a> Advantage<'a> {
    /// `None` for a tie.
    fn of(winner: &'a FeasibleNode, second: &FeasibleNode) -> Option<Self> {
        let leads = winner.scores.iter().zip(&second.scores).map(|((plugin, own), (_, other))| (own - other, plugin));
        let (_, plugin) = leads.max().filter(|_| total(winner) > total(second))?;
        let [own, other] = [&winner.node, &second.node];
        let unrequested = |node: &NodeLoad| node.assumed.millicores - node.requested.millicores;

        Some(match &**plugin {
            "NodeResourcesFit" if free(own).millicores > free(other).millicores => Self::Cpu,
            "NodeResourcesFit" if free(own).memory_bytes > free(other).memory_bytes => Self::Memory,
            "NodeResourcesFit" if unrequested(own) < unrequested(other) => Self::FewerUnrequested,
            plugin => Self::Plugin(plugin),
        })
    }

    /// Continues "because".
    fn words(&self) -> String {
        let words = match self {
            Self::Cpu => "more of its CPU stays free",
            Self::Memory => "more of its memory stays free",
            Self::FewerUnrequested => "it runs fewer containers without requests, which count as 100m CPU each",
            Self::Plugin("PodTopologySpread") => "that spreads the replicas",
            Self::Plugin("NodeAffinity") => "the pod prefers its labels",
            Self::Plugin(plugin) => return format!("it gets more points for {}", merit(plugin)),
        };
        words.into()
    }
}

fn lead_in(cycle: &SchedulingCycle, pod: &str) -> Vec<String> {
    let arrival = format!("The pod {pod} has no node yet. It {}.", requests(cycle.requests));
    let nodes = count(cycle.feasible_count + cycle.rejected_count, "node");
    let filter = match (cycle.feasible_count, cycle.rejected_count) {
        (_, 0) => format!("Filters rule out the nodes on which the pod cannot run. Here, they leave all: {nodes}."),
        (left, _) => format!("Filters rule out the nodes on which the pod cannot run. They leave {left} of {nodes}."),
    };

    let score = match &cycle.feasible[..] {
        [] if matches!(cycle.outcome, Placement::Preempts { .. }) => return vec![arrival, filter],
        [] => return vec![arrival],
        [only] => format!("Only {} is left, so there is nothing to compare.", only.node.name),
        [winner, second, ..] => match Advantage::of(winner, second) {
            Some(advantage) => format!(
                "{} scores {} more than {}, mostly because {}.",
                winner.node.name,
                count(usize::try_from(total(winner) - total(second)).unwrap_or(0), "point"),
                second.node.name,
                advantage.words()
            ),
            None => format!("Each node that is left gets points. The best ones tie at {}.", total(winner)),
        },
    };
    vec![arrival, filter, score]
}

fn sentence(cycle: &SchedulingCycle, naming: Naming) -> String {
    let pod = naming.object(&cycle.pod);
    let choice = match (&cycle.outcome, cycle.feasible.as_slice()) {
        (Placement::Blocked(message), _) => return format!("{pod} stays Pending: {message}"),
        (Placement::BindingFailed(message), _) => return format!("The binding of {pod} has failed: {message}"),
        (Placement::Preempts { node, victims }, _) => {
            let names: Vec<String> = victims.iter().take(3).map(|(victim, _)| naming.object(victim)).collect();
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
        (_, [only]) => format!("For {pod}, only {} passes the filters.", only.node.name),
        (_, [winner, second, ..]) => match Advantage::of(winner, second) {
            Some(advantage) => format!("For {pod}, {} wins, because {}.", winner.node.name, advantage.words()),
            None => format!("For {pod}, the best nodes tie, and {} is picked at random.", winner.node.name),
        },
    };
    format!("{choice} The scheduler only writes that name into the pod.")
}
