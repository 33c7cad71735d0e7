//! The control loops: what each wanted, what it saw, and what it did about the difference.

use super::elements::{ago, count, div, excerpt, heading, selector, span};
use super::{Node, Picture};
use calendar::micros::SECOND;
use protocol::decisions::{Action, Comparison, ControlLoop, ControlLoops, ObjectName, Reconciliation};

/// The loops that compare numbers: the name in `--controllers`, the title, and what the loop counts.
const COUNTING: [(&str, &str, &str); 10] = [
    ("deployment-controller", "Deployment", "up-to-date replica"),
    ("replicaset-controller", "ReplicaSet", "pod"),
    ("endpointslice-controller", "EndpointSlice", "ready endpoint"),
    ("job-controller", "Job", "active pod"),
    ("node-lifecycle-controller", "Node", "live node"),
    ("serviceaccount-controller", "ServiceAccount", "default account"),
    ("serviceaccount-token-controller", "Token", "token"),
    ("replicationcontroller-controller", "Replication", "pod"),
    ("statefulset-controller", "StatefulSet", "pod"),
    ("daemonset-controller", "DaemonSet", "placed pod"),
];
/// This many of them are always shown. One more row is for whichever other loop has acted last.
const FIXED_ROWS: usize = 7;
/// Passes that are this close to the latest one are shown as one chain of reactions.
const CHAIN: u64 = 4 * SECOND;
const DOTS_MAX: usize = 6;

pub fn draw(manager: &ControlLoops, now: u64, selection: Option<&str>) -> Picture {
    let latest = manager.loops.iter().filter_map(acted_at).max().unwrap_or(0);
    let is_recent = |it: &ControlLoop| acted_at(it).is_some_and(|at| at + CHAIN >= latest);
    let importance = |it: &&ControlLoop| {
        let pass = it.pass.as_ref().filter(|_| is_recent(it));
        let differs = pass.and_then(|pass| pass.comparison).is_some_and(|found| found.desired != found.current);
        let changes_pods = pass.is_some_and(|pass| pass.actions.iter().any(|action| action.resource == "pods"));
        (differs && unit(it) == "live node", changes_pods, differs, acted_at(it))
    };

    let named = |name: &str| manager.loops.iter().find(|it| it.name == name);
    let mut loops: Vec<&ControlLoop> = COUNTING[..FIXED_ROWS].iter().filter_map(|(name, ..)| named(name)).collect();
    let others =
        manager.loops.iter().filter(|it| acted_at(it).is_some() && loops.iter().all(|fixed| fixed.name != it.name));
    loops.extend(others.max_by_key(|it| (Some(id(it).as_str()) == selection, importance(it))));

    let chosen = loops.iter().copied().find(|it| Some(id(it).as_str()) == selection);
    let Some(shown) = chosen.or(loops.iter().copied().max_by_key(importance)) else { return Picture::standby() };

    let first = format!("{} in all", count(manager.loops.len(), "loop"));
    let mut rows = vec![div("in-row", [&first, "Object", "Wanted", "Saw", "So it", "When"].map(heading).into())];
    rows.extend(loops.iter().map(|it| row(it, now, is_recent(it), it.name == shown.name)));

    Picture {
        body: div("in-loops", rows),
        sentence: sentence(shown),
        is_trouble: shown.pass.as_ref().is_some_and(|pass| pass.error.is_some()),
        shown: Some(id(shown)),
        ..Picture::default()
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

fn object(pass: &Reconciliation) -> &str {
    if pass.object.name.is_empty() { "the cluster" } else { &pass.object.name }
}

fn row(control_loop: &ControlLoop, now: u64, is_recent: bool, is_shown: bool) -> Node {
    let mut cells = vec![selector("in-name", &id(control_loop), &format!("↻ {}", title(control_loop)), is_shown)];

    match &control_loop.pass {
        _ if !control_loop.is_enabled => cells.push(span("in-rest", "is disabled")),
        None => cells.push(span("in-rest", "no work on record")),
        Some(pass) => {
            cells.push(span("in-clipped", object(pass)));
            cells.extend(match pass.comparison {
                Some(Comparison { desired, current }) => [dots(desired, desired), dots(current, desired)],
                None => [span("", ""), span("", "")],
            });
            cells.push(span(if pass.error.is_some() { "in-deed in-bad" } else { "in-deed" }, &deeds(pass)));
            cells.push(span("in-note", &ago(now, pass.at)));
        }
    }

    div(&format!("in-row {} {}", if is_recent { "" } else { "c-node" }, if is_shown { "in-shown" } else { "" }), cells)
}

/// A number with a dot for each, a ring for each that is missing, and a red dot for each that is too many.
fn dots(number: usize, desired: usize) -> Node {
    let places = if number.max(desired) > DOTS_MAX { 0 } else { number.max(desired) };
    let dot = |index| match (index < number, index < desired) {
        (true, true) => span("in-dot", ""),
        (true, false) => span("in-dot in-bad", ""),
        (false, _) => span("in-dot in-missing", ""),
    };
    div("in-dots", [span("", &number.to_string())].into_iter().chain((0..places).map(dot)).collect())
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
            other => other.to_owned(),
        };
        if pass.error.is_some() { format!("tried to {verb} {objects}") } else { format!("{verb}d {objects}") }
    };

    let deeds: Vec<String> = pass.actions.iter().take(2).map(deed).collect();
    if deeds.is_empty() { "did nothing".into() } else { deeds.join(" and ") }
}

fn sentence(control_loop: &ControlLoop) -> String {
    let subject = format!("The {} controller", title(control_loop));
    let pass = match &control_loop.pass {
        _ if !control_loop.is_enabled => return format!("{subject} is disabled by the flags of this process."),
        None => return format!("{subject} has no work on record."),
        Some(pass) => pass,
    };

    let finding = match pass.comparison {
        Some(Comparison { desired, current }) if desired != current || pass.actions.is_empty() => {
            format!("wanted {} for {} and saw {current}, so it", count(desired, unit(control_loop)), object(pass))
        }
        _ => format!("checked {} and", object(pass)),
    };
    let result = match (&pass.error, pass.latest) {
        (Some(error), _) => format!(" That failed: {}", excerpt(error, 100)),
        (None, Some(latest)) if pass.latest != pass.comparison => {
            format!(" Now it sees {} of {}.", latest.current, latest.desired)
        }
        _ => String::new(),
    };
    format!("{subject} {finding} {}.{result}", deeds(pass))
}
