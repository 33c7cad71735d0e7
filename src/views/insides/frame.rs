//! What surrounds every picture: the map of the components, the title, the sentence and the buttons.

use super::pictures::{
    self, Picture,
    elements::{ago, span},
};
use super::profile::{Profile, profile};
use super::suggestions::Suggestion;
use crate::base::{
    inside::COMPONENTS,
    paint::{Node, button, el},
};
use protocol::decisions::{Decisions, Report, Target};
use protocol::{Power, Program};

/// `report` is `None` until the world has answered.
pub fn draw(
    target: &Target,
    report: Option<&Report>,
    selection: Option<&str>,
    suggestions: &[Suggestion],
) -> Vec<Node> {
    let profile = profile(target.component);
    let title = el("h3", "").kid(el("strong", "").text(profile.name)).kid(span("", &format!(" {}", profile.job)));

    let content = match report {
        Some(report) => slide(report, &profile, title, selection),
        None => vec![el("div", "in-head").kid(title), el("p", "in-empty").text("Waiting for data from the cluster…")],
    };
    vec![
        map(target),
        el("div", &format!("in-slide {}", profile.family.class())).kids(content),
        el("div", "in-actions").kids(report.map_or_else(Vec::new, |report| actions(report, suggestions))),
    ]
}

fn map(target: &Target) -> Node {
    let stops = COMPONENTS.map(|(component, address)| {
        let Profile { family, short_name, .. } = profile(component);
        button(family.class(), &format!("enter {address}"), short_name)
            .with("aria-current", &(component == target.component).to_string())
    });

    let back = button("in-back", "leave", "← Diagram").with("aria-label", "Back to the diagram");
    el("nav", "in-map").with("aria-label", "Components").kids([back].into_iter().chain(stops).collect())
}

fn slide(report: &Report, profile: &Profile, title: Node, selection: Option<&str>) -> Vec<Node> {
    let head = el("div", "in-head").kid(title).kids_after(instances(report));
    let outage = outage(report).map(|state| format!("{state} {}", profile.outage));
    let sentence = |text: &str, is_trouble| {
        el("p", if is_trouble { "in-sentence in-bad" } else { "in-sentence" }).key(1).with("role", "status").text(text)
    };

    let Some(picture) = pictures::draw(report, selection) else {
        let reason = match &report.process {
            _ if report.is_past => "It has no record of that moment. Go back to now to see it at work.",
            Some(_) => "There is nothing to see until it runs.",
            None => "This cluster does not have it on this node.",
        };
        return [head, el("p", "in-empty").text(reason)]
            .into_iter()
            .chain(outage.map(|text| sentence(&text, true)))
            .collect();
    };

    let age = picture.decided_at.map(|at| span("in-age", &ago(report.now, at)));
    let head = head.kids_after(age).kids_after(pager(&picture));
    let body = el("div", if outage.is_some() { "in-body in-down" } else { "in-body" });
    vec![
        head,
        body.with("tabindex", "0").with("role", "group").with("aria-label", "Its decision").kid(picture.body),
        sentence(outage.as_ref().unwrap_or(&picture.sentence), outage.is_some() || picture.is_trouble),
    ]
}

fn outage(report: &Report) -> Option<&'static str> {
    if let Some(Decisions::Dns(names)) = &report.decisions {
        return (names.servers.is_empty() && !report.is_past).then_some("No pod of CoreDNS is running.");
    }

    let process = report.process.as_ref()?;
    match process.power {
        Power::Stopped => Some("It is stopped."),
        Power::Paused => Some("It is paused."),
        Power::Running => process.is_cut_off.then_some("It is cut off from the network."),
    }
}

fn instances(report: &Report) -> Option<Node> {
    let current = &report.process.as_ref().filter(|_| report.instances.len() > 1)?.instance;
    let option = |name: &String| {
        let option = el("option", "").text(name);
        if name == current { option.with("selected", "") } else { option }
    };
    Some(el("select", "").with("aria-label", "Node").kids(report.instances.iter().map(option).collect()))
}

fn pager(picture: &Picture) -> Option<Node> {
    let last = picture.pages.len().checked_sub(1).filter(|last| *last > 0)?;
    let index = picture.pages.iter().position(|id| Some(id) == picture.shown.as_ref())?;
    let step = |to: usize, sign: &str, label: &str| {
        button("icon-button", &format!("select {}", picture.pages[to]), sign)
            .with("aria-label", label)
            .with("aria-disabled", &(to == index).to_string())
    };

    Some(el("div", "in-pager").kids(vec![
        step(index.saturating_sub(1), "‹", "Previous"),
        span("", &format!("{} of {}", index + 1, last + 1)),
        step(last.min(index + 1), "›", "Next"),
    ]))
}

fn actions(report: &Report, suggestions: &[Suggestion]) -> Vec<Node> {
    let mut actions = Vec::new();
    actions.extend((!suggestions.is_empty()).then(|| el("strong", "").text("Try")));
    for (label, command) in suggestions {
        actions.push(button("button small in-try", &format!("try {command}"), label).with("title", command));
    }
    actions.push(span("grow", ""));

    actions.extend(report.process.as_ref().map(|process| match process.power {
        Power::Stopped => button("button small primary", "restart", "Restart"),
        Power::Paused => button("button small primary", "resume", "Resume"),
        // It has neither a unit nor a manifest to disable, so it would soon be started again.
        Power::Running if process.part.program() == Some(Program::KubeProxy) => {
            button("button small danger", "pause", "Pause")
        }
        Power::Running => button("button small danger", "stop", "Stop").with("title", "See what happens without it"),
    }));
    actions.extend(super::part_of(report).map(|_| button("button small", "details", "Log and faults")));

    let icon = el("svg", "")
        .with("viewBox", "0 0 20 20")
        .with("aria-hidden", "true")
        .kid(el("path", "").with("d", crate::base::paint::image::ICON));
    actions.push(
        button("icon-button", "save", "").with("aria-label", "Save as image").with("title", "Save as image").kid(icon),
    );
    actions
}
