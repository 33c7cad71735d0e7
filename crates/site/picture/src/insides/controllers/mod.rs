//! The control loops: what each wanted, what it saw, and what it did about the difference.

mod countdown;
mod drawing;

pub use drawing::resting_loop;

use super::elements::{count, div, excerpt, part};
use super::frame::{Frame, exchange};
use super::stages::Stage;
use super::{Node, Picture};
use crate::element::{button, el};
use calendar::micros::SECOND;
use drawing::{Deed, Finding, Loop, WayBack};
use protocol::decisions::{
    Action, Backlog, Comparison, ControlLoop, ControlLoops, Exchange, ObjectName, Reconciliation, Report, Source, Topic,
};
use protocol::naming::Naming;
use protocol::{Part, Power};
use std::cmp::Ordering;

const NODES: &str = "node-lifecycle-controller";
const AUTOSCALER: &str = "horizontal-pod-autoscaler-controller";
/// The loops that compare numbers: the name in `--controllers`, the title, and what the loop counts.
const COUNTING: [(&str, &str, &str); 12] = [
    ("deployment-controller", "Deployment", "up-to-date replica"),
    ("replicaset-controller", "ReplicaSet", "pod"),
    ("endpointslice-controller", "EndpointSlice", "ready endpoint"),
    ("job-controller", "Job", "active pod"),
    (NODES, "Node", "live node"),
    ("serviceaccount-controller", "ServiceAccount", "default account"),
    ("serviceaccount-token-controller", "Token", "token"),
    ("replicationcontroller-controller", "Replication", "pod"),
    ("statefulset-controller", "StatefulSet", "pod"),
    ("daemonset-controller", "DaemonSet", "placed pod"),
    ("endpoints-controller", "Endpoints", "ready endpoint"),
    (AUTOSCALER, "Autoscaler", "replica"),
];
/// This many of them are always offered, and the autoscaler once it has work. One more is whichever other loop has acted last.
const ALWAYS_SHOWN: usize = 8;
/// Passes that are this close to the latest one count as one chain of reactions.
const CHAIN: u64 = 4 * SECOND;

/// The stages of a pass that counts. The one after them closes the gap.
const DESIRED: usize = 0;
const CURRENT: usize = 1;
const ACT: usize = 2;

/// `selection` is the id of a pass, or the name of a controller.
pub fn draw(manager: &ControlLoops, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    let is_running = report.process.as_ref().is_some_and(|process| process.power == Power::Running);
    let counts_down = is_running && manager.is_leader && !report.is_past && !manager.heartbeats.is_empty();
    let waiting = report.backlog.as_deref().filter(|backlog| backlog.gap.is_some());
    let has_backlog = |it: &ControlLoop| waiting.is_some_and(|backlog| it.name == controller_of(backlog));
    let is_urgent = |it: &ControlLoop| {
        has_backlog(it) || it.name == NODES && counts_down && countdown::is_running_out(manager, report.now)
    };

    let latest = manager.loops.iter().filter_map(acted_at).max().unwrap_or(0);
    let is_recent = |it: &ControlLoop| acted_at(it).is_some_and(|at| at + CHAIN >= latest);
    let importance = |it: &&ControlLoop| {
        let pass = it.pass.as_ref().filter(|_| is_recent(it));
        let differs = pass.and_then(|pass| pass.comparison).is_some_and(|found| found.desired != found.current);
        let changes_pods = pass.is_some_and(|pass| pass.actions.iter().any(|action| action.resource == "pods"));
        let has_merged = differs && changes_seen(it, report) > 1;
        (is_urgent(it), differs && it.name == NODES, has_merged, changes_pods, differs, acted_at(it))
    };

    let is_selected = |it: &ControlLoop| selection.is_some_and(|chosen| chosen == it.name || chosen == id(it));
    let named = |name: &str| manager.loops.iter().find(|it| it.name == name);
    let mut loops: Vec<&ControlLoop> = COUNTING[..ALWAYS_SHOWN].iter().filter_map(|(name, ..)| named(name)).collect();
    loops.extend(named(AUTOSCALER).filter(|it| it.pass.is_some()));
    let has_work = |it: &&ControlLoop| acted_at(it).is_some() || has_backlog(it);
    let others = manager.loops.iter().filter(has_work).filter(|it| loops.iter().all(|fixed| fixed.name != it.name));
    loops.extend(others.max_by_key(|it| (is_selected(it), importance(it))));

    let chosen = loops.iter().copied().find(|it| is_selected(it));
    let Some(shown) = chosen.or(loops.iter().copied().max_by_key(importance)) else { return Picture::standby(report) };

    let has_acted = |it: &ControlLoop| is_recent(it) || acted_at(it).is_some_and(|at| at >= report.prepared_at);
    let (listed, others): (Vec<_>, Vec<_>) = loops.into_iter().partition(|it| it.name == shown.name || has_acted(it));
    let buttons = div("in-choices", listed.iter().map(|it| choice(it, it.name == shown.name)).collect())
        .with("role", "toolbar")
        .with("data-one-stop", "")
        .with("aria-label", "Controllers");
    let choices = div("in-controllers", vec![buttons]).kids_after(menu(&others));

    let picture = match shown.pass.as_ref().filter(|_| shown.is_enabled) {
        _ if let Some(backlog) = waiting.filter(|_| has_backlog(shown)) => draw_backlog(shown, backlog, report),
        Some(_) if shown.name == NODES && counts_down => countdown::draw(manager, report),
        Some(pass) => draw_pass(shown, pass, report, stage),
        None => {
            let frame = Frame::new(watched(shown), None, Stage::new(stage, &[]));
            Picture {
                body: frame.around(resting_loop(), report.naming),
                sentence: sentence(shown, report.naming),
                ..Picture::default()
            }
        }
    };
    Picture { body: div("in-loops", vec![choices, picture.body]), shown: Some(id(shown)), ..picture }
}

fn draw_pass(control_loop: &ControlLoop, pass: &Reconciliation, report: &Report, stage: usize) -> Picture {
    let lead_in = lead_in(control_loop, pass, report.naming);
    let stage = Stage::new(stage, &lead_in);
    let comparison = telling_comparison(pass);
    let returned = returned(pass).filter(|_| stage.is_last());
    let acts_at = if comparison.is_some() { ACT } else { stage.last() };

    let way_back = match returned {
        Some(_) => Some(WayBack::Taken),
        None if comparison.is_none() || pass.actions.is_empty() || pass.error.is_some() => None,
        None => stage.has_reached(ACT).then_some(WayBack::Open),
    };
    let name = object(pass, report.naming);
    let drawing = Loop {
        object: (&name, open(pass)),
        finding: match comparison {
            Some(comparison) => Finding::Count { comparison, unit: unit(control_loop), returned },
            None => Finding::Remark(pass.reason.as_deref().unwrap_or("what has changed")),
        },
        deed: match (&pass.error, pass.actions.is_empty()) {
            (Some(_), _) => Deed::Failed(deeds(pass)),
            (None, true) => Deed::Idle("nothing to do"),
            (None, false) => Deed::Done(deeds(pass)),
        },
        way_back,
        stage,
        acts_at,
    };

    let exchange = exchange(report, &Topic::Loop(control_loop.name.clone()));
    let frame = Frame::new(watched(control_loop), exchange, stage);
    let frame = Frame { writes_at: acts_at, way_back: way_back.map(WayBack::beginning), ..frame };
    Picture {
        body: frame.around(drawing.draw(), report.naming),
        lead_in,
        sentence: match changes_seen(control_loop, report) {
            changes @ 2.. => {
                format!("{} One correction covers {changes} changes.", sentence(control_loop, report.naming))
            }
            _ => sentence(control_loop, report.naming),
        },
        is_trouble: pass.error.is_some(),
        ..Picture::default()
    }
}

/// The gap that nobody closes, as it is in etcd.
fn draw_backlog(control_loop: &ControlLoop, backlog: &Backlog, report: &Report) -> Picture {
    let Backlog { subject, gap: Some(comparison), .. } = backlog else { return Picture::standby(report) };
    let stage = Stage::new(0, &[]);
    let unit = unit(control_loop);
    let name = report.naming.subject(subject);
    let drawing = Loop {
        object: (&name, Some(super::Action::Open(Part::of(subject)))),
        finding: Finding::Count { comparison: *comparison, unit, returned: None },
        deed: Deed::Idle("nobody acts"),
        way_back: None,
        stage,
        acts_at: 0,
    };

    let Comparison { desired, current } = *comparison;
    let object = format!("The {} {name}", subject.kind);
    let undone = match desired == current {
        true => format!("{object} has changed, and nobody acts on that."),
        false => format!("{object} wants {} and has {current}, and the gap stays open.", count(desired, unit)),
    };
    let frame = Frame::new(watched(control_loop), None, stage);
    Picture {
        body: frame.with_backlog(report).around(drawing.draw(), report.naming),
        sentence: format!("It waits for the leader's Lease. {undone}"),
        undone: Some(undone),
        is_trouble: true,
        ..Picture::default()
    }
}

/// The number of changes to one object that the pass of a controller has dealt with.
fn changes_seen(control_loop: &ControlLoop, report: &Report) -> u32 {
    match exchange(report, &Topic::Loop(control_loop.name.clone())) {
        Some(Exchange { source: Source::Write(row), written: Some(_), .. }) => row.similar + 1,
        _ => 0,
    }
}

fn controller_of(backlog: &Backlog) -> String {
    format!("{}-controller", backlog.subject.kind.to_lowercase())
}

/// What a controller watches, after `cmd/kube-controller-manager/app`.
fn watched(control_loop: &ControlLoop) -> &'static str {
    match control_loop.name.trim_end_matches("-controller") {
        "deployment" => "Deployments, ReplicaSets and pods",
        "replicaset" => "ReplicaSets and pods",
        "replicationcontroller" => "ReplicationControllers and pods",
        "statefulset" => "StatefulSets, pods and their claims",
        "daemonset" => "DaemonSets, pods and nodes",
        "job" => "Jobs and pods",
        "endpointslice" => "Services, pods, nodes and its slices",
        "endpoints" => "Services, pods and Endpoints",
        "node-lifecycle" => "nodes, their Leases and pods",
        "serviceaccount" => "namespaces and ServiceAccounts",
        "serviceaccount-token" => "Secrets and ServiceAccounts",
        _ => "the objects that it looks after",
    }
}

/// The id of the loop that has acted last, preferably on an object or on the owner that it is named after.
pub fn last_actor(manager: &ControlLoops, object: Option<&ObjectName>) -> Option<String> {
    let is_about_object = |it: &ControlLoop| {
        let pass = it.pass.as_ref().filter(|pass| pass.comparison.is_some() && !pass.object.name.is_empty());
        pass.zip(object).is_some_and(|(pass, object)| object.name.starts_with(&pass.object.name))
    };

    let latest = manager.loops.iter().filter_map(acted_at).max()?;
    let recent = manager.loops.iter().filter(|it| acted_at(it).is_some_and(|at| at + CHAIN >= latest));
    recent.max_by_key(|it| (is_about_object(it), acted_at(it))).map(id)
}

fn id(control_loop: &ControlLoop) -> String {
    format!("{} {}", control_loop.name, acted_at(control_loop).unwrap_or(0))
}

fn acted_at(control_loop: &ControlLoop) -> Option<u64> {
    control_loop.pass.as_ref().filter(|pass| !pass.actions.is_empty()).map(|pass| pass.at)
}

fn title(control_loop: &ControlLoop) -> &str {
    let counting = COUNTING.iter().find(|(name, ..)| *name == control_loop.name);
    counting.map_or(control_loop.name.trim_end_matches("-controller"), |(_, title, _)| title)
}

fn unit(control_loop: &ControlLoop) -> &'static str {
    COUNTING.iter().find(|(name, ..)| *name == control_loop.name).map_or("object", |(.., unit)| unit)
}

fn object(pass: &Reconciliation, naming: Naming) -> String {
    if pass.object.name.is_empty() { "the cluster".into() } else { naming.object(&pass.object) }
}

fn open(pass: &Reconciliation) -> Option<super::Action> {
    (!pass.object.name.is_empty()).then(|| super::Action::Open(part(&pass.kind, &pass.object)))
}

/// The title of a controller, with its trouble.
fn label(control_loop: &ControlLoop) -> String {
    let has_failed = control_loop.pass.as_ref().is_some_and(|pass| pass.error.is_some());
    let state = match (control_loop.is_enabled, has_failed) {
        (false, _) => " (disabled)",
        (true, true) => " (failed)",
        (true, false) => "",
    };
    format!("{}{state}", title(control_loop))
}

/// The menu of the controllers without a button. The value of an option is the name of its controller.
fn menu(others: &[&ControlLoop]) -> Option<Node> {
    let option = |value: &str, text: &str| el("option", "").with("value", value).text(text);
    let options = others.iter().map(|it| option(&it.name, &label(it)));
    let menu = el("select", "in-others").with("aria-label", "Other controllers");
    (!others.is_empty()).then(|| menu.kids([option("", "Others")].into_iter().chain(options).collect()))
}

fn choice(control_loop: &ControlLoop, is_shown: bool) -> Node {
    let choose = super::Action::ChooseController(control_loop.name.clone());
    button("in-choice", choose, &label(control_loop)).with("aria-pressed", &is_shown.to_string())
}

/// The comparison of a pass, if it explains what the pass has done.
fn telling_comparison(pass: &Reconciliation) -> Option<Comparison> {
    pass.comparison.filter(|found| found.desired != found.current || pass.actions.is_empty())
}

/// What the controller has counted once its own writes have come back; `None` until then.
fn returned(pass: &Reconciliation) -> Option<usize> {
    let (first, latest) = telling_comparison(pass).zip(pass.latest)?;
    (latest.desired == first.desired && latest.current != first.current).then_some(latest.current)
}

fn lead_in(control_loop: &ControlLoop, pass: &Reconciliation, naming: Naming) -> Vec<String> {
    let subject = format!("The {} controller", title(control_loop));
    let Some(Comparison { desired, current }) = telling_comparison(pass) else {
        return vec![format!("{subject} checks {}.{}", object(pass, naming), reason(pass))];
    };

    let gap = match current.cmp(&desired) {
        Ordering::Less => format!("That is {} too few.", desired - current),
        Ordering::Equal => "That is the desired number.".into(),
        Ordering::Greater => format!("That is {} too many.", current - desired),
    };
    let mut sentences = vec![
        format!("{subject} wants {} for {}.{}", count(desired, unit(control_loop)), object(pass, naming), reason(pass)),
        format!("It counts what is there, and finds {}. {gap}", count(current, unit(control_loop))),
    ];
    if returned(pass).is_some() {
        sentences.push(format!(
            "It {}, with a request to the API server. Its own count stays at {current} until it sees the result.",
            deeds(pass)
        ));
    }
    sentences
}

/// What a pass has gone by, as a sentence after a space; empty if its numbers say it.
fn reason(pass: &Reconciliation) -> String {
    pass.reason.as_ref().map(|reason| format!(" The reason: {reason}.")).unwrap_or_default()
}

fn deeds(pass: &Reconciliation) -> String {
    let deed = |action: &Action| {
        let verb = if action.verb == "patch" { "update" } else { action.verb.trim_end_matches("collection") };
        let objects = match &*action.resource {
            "pods" => count(action.count, "pod"),
            "nodes" => count(action.count, "node"),
            "replicasets" => count(action.count, "ReplicaSet"),
            "deployments" => count(action.count, "Deployment"),
            "endpointslices" => count(action.count, "EndpointSlice"),
            "serviceaccounts" => count(action.count, "ServiceAccount"),
            "secrets" => count(action.count, "Secret"),
            "status" => "a status".to_owned(),
            other => other.to_owned(),
        };
        if pass.error.is_some() { format!("tried to {verb} {objects}") } else { format!("{verb}d {objects}") }
    };

    let deeds: Vec<String> = pass.actions.iter().take(2).map(deed).collect();
    if deeds.is_empty() { "did nothing".into() } else { deeds.join(" and ") }
}

fn sentence(control_loop: &ControlLoop, naming: Naming) -> String {
    let subject = format!("The {} controller", title(control_loop));
    let pass = match &control_loop.pass {
        _ if !control_loop.is_enabled => return format!("{subject} is disabled by the flags of this process."),
        None => return format!("{subject} is watching, but has no work on record."),
        Some(pass) => pass,
    };

    let finding = match telling_comparison(pass) {
        Some(Comparison { desired, current }) => {
            format!(
                "wanted {} for {} and saw {current}, so it",
                count(desired, unit(control_loop)),
                object(pass, naming)
            )
        }
        None => format!("checked {} and", object(pass, naming)),
    };
    let result = match (&pass.error, pass.latest) {
        (Some(error), _) => format!(" That failed: {}", excerpt(error, 100)),
        (None, Some(latest)) if returned(pass).is_some() => {
            format!(" Now its watch shows {} of {}.", latest.current, latest.desired)
        }
        (None, Some(latest)) if pass.latest != pass.comparison => {
            format!(" Now it sees {} of {}.", latest.current, latest.desired)
        }
        _ => String::new(),
    };
    format!("{subject} {finding} {}.{}{result}", deeds(pass), reason(pass))
}
