//! The control loops: what each wanted, what it saw, and what it did about the difference.

use super::elements::{count, div, excerpt, part, span};
use super::stages::{Stage, Station, Verdict, track};
use super::{Node, Picture, icons};
use crate::element::{button, el};
use calendar::micros::SECOND;
use protocol::decisions::{Action, Comparison, ControlLoop, ControlLoops, ObjectName, Reconciliation};
use std::cmp::Ordering;

const AUTOSCALER: &str = "horizontal-pod-autoscaler-controller";
/// The loops that compare numbers: the name in `--controllers`, the title, and what the loop counts.
const COUNTING: [(&str, &str, &str); 12] = [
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
    ("endpoints-controller", "Endpoints", "ready endpoint"),
    (AUTOSCALER, "Autoscaler", "replica"),
];
/// This many of them are always shown, and the autoscaler once it has work. One more is whichever other loop has acted last.
const ALWAYS_SHOWN: usize = 8;
/// Passes that are this close to the latest one count as one chain of reactions.
const CHAIN: u64 = 4 * SECOND;
const DOTS_MAX: usize = 10;

/// `selection` is the id of a pass, or the name of a controller.
pub fn draw(manager: &ControlLoops, selection: Option<&str>, stage: usize) -> Picture {
    let latest = manager.loops.iter().filter_map(acted_at).max().unwrap_or(0);
    let is_recent = |it: &ControlLoop| acted_at(it).is_some_and(|at| at + CHAIN >= latest);
    let importance = |it: &&ControlLoop| {
        let pass = it.pass.as_ref().filter(|_| is_recent(it));
        let differs = pass.and_then(|pass| pass.comparison).is_some_and(|found| found.desired != found.current);
        let changes_pods = pass.is_some_and(|pass| pass.actions.iter().any(|action| action.resource == "pods"));
        (differs && unit(it) == "live node", changes_pods, differs, acted_at(it))
    };

    let is_selected = |it: &ControlLoop| selection.is_some_and(|chosen| chosen == it.name || chosen == id(it));
    let named = |name: &str| manager.loops.iter().find(|it| it.name == name);
    let mut loops: Vec<&ControlLoop> = COUNTING[..ALWAYS_SHOWN].iter().filter_map(|(name, ..)| named(name)).collect();
    loops.extend(named(AUTOSCALER).filter(|it| it.pass.is_some()));
    let others =
        manager.loops.iter().filter(|it| acted_at(it).is_some() && loops.iter().all(|fixed| fixed.name != it.name));
    loops.extend(others.max_by_key(|it| (is_selected(it), importance(it))));

    let chosen = loops.iter().copied().find(|it| is_selected(it));
    let Some(shown) = chosen.or(loops.iter().copied().max_by_key(importance)) else { return Picture::standby() };

    let choices = div("in-choices", loops.iter().map(|it| choice(it, it.name == shown.name)).collect())
        .with("role", "group")
        .with("data-one-stop", "")
        .with("aria-label", "Controllers");

    let pass = shown.pass.as_ref().filter(|_| shown.is_enabled);
    let lead_in = pass.map_or_else(Vec::new, |pass| lead_in(shown, pass));
    let stage = Stage::new(stage, &lead_in);
    let decision = match pass {
        Some(pass) => track("", stations(shown, pass), stage, object(pass), open(pass).as_ref()),
        None => el("p", "in-empty").text(if shown.is_enabled { "Waiting for work" } else { "Disabled" }),
    };

    Picture {
        body: div("in-loops", vec![choices, decision]),
        lead_in,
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

fn open(pass: &Reconciliation) -> Option<super::Action> {
    (!pass.object.name.is_empty()).then(|| super::Action::Open(part(&pass.kind, &pass.object)))
}

fn choice(control_loop: &ControlLoop, is_shown: bool) -> Node {
    let has_failed = control_loop.pass.as_ref().is_some_and(|pass| pass.error.is_some());
    let state = match (control_loop.is_enabled, has_failed) {
        (false, _) => " (disabled)",
        (true, true) => " (failed)",
        (true, false) => "",
    };

    let choose = super::Action::ChooseController(control_loop.name.clone());
    button("in-choice", choose, &format!("{}{state}", title(control_loop))).with("aria-pressed", &is_shown.to_string())
}

/// The comparison of a pass, if it explains what the pass has done.
fn telling_comparison(pass: &Reconciliation) -> Option<Comparison> {
    pass.comparison.filter(|found| found.desired != found.current || pass.actions.is_empty())
}

fn stations(control_loop: &ControlLoop, pass: &Reconciliation) -> Vec<Station> {
    let amount = |number: usize| el("b", "").text(&count(number, unit(control_loop)));
    let verdict = if pass.error.is_some() { Verdict::Failed } else { Verdict::Passed };
    let result = telling_comparison(pass).and(pass.latest).filter(|_| pass.latest != pass.comparison);

    let deed = [el("b", "").text(&deeds(pass))].into_iter().chain(result.map(|it| dots(it.current, it.desired)));
    let act = Station::new(["Act", "Close the gap", icons::BOLT], verdict, deed.collect());
    let Some(Comparison { desired, current }) = telling_comparison(pass) else {
        let finding = pass.reason.as_deref().unwrap_or(object(pass));
        return vec![Station::saying(["Check", "What has changed?", icons::EYE], Verdict::Passed, finding), act];
    };

    vec![
        Station::new(
            ["Desired", "What should be?", icons::TARGET],
            Verdict::Passed,
            vec![amount(desired), dots(desired, desired)],
        ),
        Station::new(
            ["Current", "What is there?", icons::EYE],
            Verdict::Passed,
            vec![amount(current), dots(current, desired)],
        ),
        act,
    ]
}

fn lead_in(control_loop: &ControlLoop, pass: &Reconciliation) -> Vec<String> {
    let subject = format!("The {} controller", title(control_loop));
    let Some(Comparison { desired, current }) = telling_comparison(pass) else {
        return vec![format!("{subject} checks {}.{}", object(pass), reason(pass))];
    };

    let gap = match current.cmp(&desired) {
        Ordering::Less => format!("That is {} too few.", desired - current),
        Ordering::Equal => "That is the desired number.".into(),
        Ordering::Greater => format!("That is {} too many.", current - desired),
    };
    vec![
        format!("{subject} wants {} for {}.{}", count(desired, unit(control_loop)), object(pass), reason(pass)),
        format!("It counts what is there, and finds {}. {gap}", count(current, unit(control_loop))),
    ]
}

/// What a pass has gone by, as a sentence after a space; empty if its numbers say it.
fn reason(pass: &Reconciliation) -> String {
    pass.reason.as_ref().map(|reason| format!(" The reason: {reason}.")).unwrap_or_default()
}

/// A dot for each, a ring for each that is missing, and a red dot for each that is too many.
fn dots(number: usize, desired: usize) -> Node {
    let places = if number.max(desired) > DOTS_MAX { 0 } else { number.max(desired) };
    let dot = |index| match (index < number, index < desired) {
        (true, true) => span("in-dot", ""),
        (true, false) => span("in-dot in-bad", ""),
        (false, _) => span("in-dot in-missing", ""),
    };
    div("in-dots", (0..places).map(dot).collect())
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
        None => return format!("{subject} is watching, but has no work on record."),
        Some(pass) => pass,
    };

    let finding = match telling_comparison(pass) {
        Some(Comparison { desired, current }) => {
            format!("wanted {} for {} and saw {current}, so it", count(desired, unit(control_loop)), object(pass))
        }
        None => format!("checked {} and", object(pass)),
    };
    let result = match (&pass.error, pass.latest) {
        (Some(error), _) => format!(" That failed: {}", excerpt(error, 100)),
        (None, Some(latest)) if pass.latest != pass.comparison => {
            format!(" Now it sees {} of {}.", latest.current, latest.desired)
        }
        _ => String::new(),
    };
    format!("{subject} {finding} {}.{}{result}", deeds(pass), reason(pass))
}
