//! What surrounds every picture: the map of the components, the title, the sentence and the buttons.

use super::pictures::{
    self, Picture,
    elements::{ago, prose, span},
};
use super::profile::{Profile, profile};
use super::suggestions::{self, Situation};
use crate::base::paint::{Node, button, el};
use protocol::decisions::{COMPONENTS, Component, Decisions, RECORDED_PODS_MAX, Report, Target};
use protocol::{Power, Program};

/// Where a slide is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Place {
    Pane,
    Note,
}

/// The slide with its map and its buttons. `report` is `None` until the world has answered.
pub fn draw(target: &Target, report: Option<&Report>, selection: Option<&str>, situation: Situation) -> Vec<Node> {
    let mut nodes = vec![map(target, situation), slide(target, report, selection, Place::Pane)];
    if target.focus.is_none() {
        nodes.push(el("div", "in-actions").kids(report.map_or_else(Vec::new, |report| actions(report, situation))));
    }
    nodes
}

fn map(target: &Target, situation: Situation) -> Node {
    let present =
        COMPONENTS.into_iter().filter(|(component, _)| situation.has_kubernetes || *component == Component::Etcd);
    let stops = present.map(|(component, address)| {
        let Profile { family, short_name, .. } = profile(component);
        button(family.class(), &format!("enter {address}"), short_name)
            .with("aria-current", &(component == target.component).to_string())
    });

    let back = button("in-back", "leave", "← Diagram").with("aria-label", "Back to the diagram");
    el("nav", "in-map").with("aria-label", "Components").kids([back].into_iter().chain(stops).collect())
}

/// The title, the picture and the sentence.
pub fn slide(target: &Target, report: Option<&Report>, selection: Option<&str>, place: Place) -> Node {
    let profile = profile(target.component);
    let slide = el("div", &format!("in-slide {}", profile.family.class()));
    // A figure is no section of its note.
    let title = el(if place == Place::Pane { "h2" } else { "p" }, "in-title");
    let title = title
        .kid(el("strong", "").with("translate", "no").text(profile.name))
        .kid(span("", &format!(" {}", profile.job)));
    let head = el("div", "in-head").kid(title);
    let Some(report) = report else {
        return slide.kid(head).kid(el("p", "in-empty").text("Waiting for data from the cluster…"));
    };

    let has_sections = place == Place::Pane && target.component == Component::Etcd && target.focus.is_none();
    let head = head.kids_after(has_sections.then(etcd_sections)).kids_after(instances(report));
    let outage = outage(report).map(|state| format!("{state} {}", consequence(report, &profile)));
    let sentence = |text: &str, is_trouble| {
        let sentence = el("p", if is_trouble { "in-sentence in-bad" } else { "in-sentence" }).key(1).kids(prose(text));
        if place == Place::Pane { sentence.with("role", "status") } else { sentence }
    };

    let Some(picture) = pictures::draw(report, selection) else {
        let absence = el("p", "in-empty").text(&absence(report));
        return slide.kid(head).kid(absence).kids_after(outage.map(|text| sentence(&text, true)));
    };

    let age = picture.decided_at.filter(|_| !report.is_past).map(|at| span("in-age", &ago(report.now, at)));
    let head = head.kids_after(age).kids_after(pager(&picture, target.component)).kid(save_button());
    let body = el("div", if outage.is_some() { "in-body in-down" } else { "in-body" }).with("translate", "no");
    slide.kids(vec![
        head,
        body.with("tabindex", "0").with("role", "group").with("aria-label", "Its decision").kid(picture.body),
        sentence(outage.as_ref().unwrap_or(&picture.sentence), outage.is_some() || picture.is_trouble),
    ])
}

/// Why a report has no picture.
fn absence(report: &Report) -> String {
    match &report.process {
        None => "This cluster does not have this process.".into(),
        Some(process) if report.is_past && process.power != Power::Stopped => format!(
            "There is no record of that moment. Kubarium keeps the recent past of nodes, in clusters of up to {RECORDED_PODS_MAX} pods."
        ),
        Some(_) => "There is nothing to see until it runs.".into(),
    }
}

/// What the outage of a process means for the cluster.
fn consequence(report: &Report, profile: &Profile) -> &'static str {
    let is_replicated = report.instances.len() > 1
        && matches!(report.target.component, Component::Program(program) if Program::CONTROL_PLANE.contains(&program));

    match &report.decisions {
        Some(Decisions::Etcd(store)) if pictures::has_majority(store) => {
            "The other members are a majority, so they carry on without it."
        }
        _ if is_replicated => "If one runs on another control plane node, that one does its work.",
        _ if report.process.as_ref().is_some_and(|process| process.is_node_off) => {
            "Nothing runs there until you switch it on in the diagram."
        }
        _ => profile.outage,
    }
}

/// The other sections of the view of etcd.
fn etcd_sections() -> Node {
    el("div", "in-sections")
        .key(2)
        .kids(vec![button("", "members", "Members and Raft"), button("", "keys", "All keys")])
}

fn save_button() -> Node {
    let path = el("path", "").with("d", crate::base::paint::image::ICON);
    let icon = el("svg", "").with("viewBox", "0 0 20 20").with("aria-hidden", "true").kid(path);
    button("icon-button in-save", "save", "")
        .key(3)
        .with("aria-label", "Save as image")
        .with("title", "Save as image")
        .kid(icon)
}

fn outage(report: &Report) -> Option<&'static str> {
    if let Some(Decisions::Dns(names)) = &report.decisions {
        return (names.servers.is_empty() && !report.is_past).then_some("No pod of CoreDNS is running.");
    }

    let process = report.process.as_ref()?;
    match process.power {
        Power::Stopped if process.is_node_off => Some("Its node has no power."),
        Power::Stopped => Some("It is stopped."),
        Power::Paused => Some("It is paused."),
        Power::Running => process.is_cut_off.then_some("It is cut off from the network."),
    }
}

fn instances(report: &Report) -> Option<Node> {
    let current = &report.process.as_ref().filter(|_| report.instances.len() > 1)?.instance;
    let option = |(key, name): (u64, &String)| {
        let option = el("option", "").text(name);
        // Once you have used the menu, only a new element changes its choice.
        if name == current { option.key(key).with("selected", "") } else { option }
    };
    let label = if report.target.component == Component::Etcd { "Member" } else { "Node" };
    Some(el("select", "").key(4).with("aria-label", label).kids((1..).zip(&report.instances).map(option).collect()))
}

fn pager(picture: &Picture, component: Component) -> Option<Node> {
    let noun = match component {
        Component::Etcd => "write",
        Component::Dns => "lookup",
        Component::Program(Program::ApiServer) => "request",
        Component::Program(Program::Scheduler | Program::ControllerManager) => "decision",
        Component::Program(Program::Kubelet | Program::Runtime) => "pod",
        Component::Program(Program::KubeProxy) => "Service port",
    };

    let last = picture.pages.len().checked_sub(1).filter(|last| *last > 0)?;
    let index = picture.pages.iter().position(|id| Some(id) == picture.shown.as_ref())?;
    let step = |to: usize, sign: &str, label: &str| {
        button("icon-button", &format!("select {}", picture.pages[to]), sign)
            .with("aria-label", &format!("{label} {noun}"))
            .with("aria-disabled", &(to == index).to_string())
    };

    Some(el("div", "in-pager").key(5).kids(vec![
        step(index.saturating_sub(1), "‹", "Previous"),
        span("", &format!("{noun} {} of {}", index + 1, last + 1)),
        step(last.min(index + 1), "›", "Next"),
    ]))
}

fn actions(report: &Report, situation: Situation) -> Vec<Node> {
    let suggestions = suggestions::commands(report, situation);
    let mut actions = Vec::new();
    actions.extend((!suggestions.is_empty()).then(|| el("strong", "").text("Try")));
    for (label, command) in &suggestions {
        actions.push(button("button small in-try", &format!("try {command}"), label).with("title", command));
    }
    actions.push(span("grow", ""));

    let story = button("button small in-story", "without", "What happens without it?");
    actions
        .extend(situation.allows_stories.then(|| story.with("title", "Take it down, and watch what follows").key(3)));

    actions.extend(
        report
            .process
            .as_ref()
            .filter(|process| !process.is_node_off)
            .map(|process| match process.power {
                Power::Stopped => button("button small primary", "restart", "Restart"),
                Power::Paused => button("button small primary", "resume", "Resume"),
                Power::Running if process.is_cut_off => button("button small primary", "reconnect", "Reconnect"),
                // Nothing would start it again.
                Power::Running if !situation.has_kubernetes => button("button small danger", "kill", "Kill"),
                Power::Running => {
                    button("button small danger", "stop", "Stop").with("title", "Keep it down until you restart it")
                }
            })
            .map(|switch| switch.key(1)),
    );
    actions.extend(super::part_of(report).map(|_| button("button small", "details", "Log and faults").key(2)));
    actions
}
