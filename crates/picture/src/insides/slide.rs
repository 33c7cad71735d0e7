//! What surrounds every picture: its sentence, its age, the way to other decisions, and the switch of its process.

use super::{Node, Picture, elements::ago, etcd, profile::profile};
use protocol::decisions::{Component, Decisions, RECORDED_PODS_MAX, Report};
use protocol::{Fault, Part, Power, Program};

/// Everything that an inside shows of one report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slide {
    pub body: Body,
    pub sentence: Option<Sentence>,
    /// How long ago the decision was made, in words.
    pub age: Option<String>,
    pub pager: Option<Pager>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Body {
    /// Why there is no picture.
    Absent(String),
    /// The picture, and whether its process is down.
    Drawn { picture: Node, is_down: bool },
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sentence {
    pub text: String,
    pub is_trouble: bool,
}

/// The place of a decision among the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pager {
    /// What the component decides on: `request`, `pod`.
    pub noun: &'static str,
    /// `request 2 of 5`
    pub position: String,
    /// The ids of its neighbors.
    pub previous: Option<String>,
    pub next: Option<String>,
}

impl Slide {
    /// `report` is `None` until the world has answered. `selection` is the id of a decision.
    pub fn new(report: Option<&Report>, selection: Option<&str>) -> Self {
        let absent = |reason, sentence| Self { body: Body::Absent(reason), sentence, age: None, pager: None };
        let Some(report) = report else { return absent("Waiting for data from the cluster…".into(), None) };

        let outage =
            outage(report).map(|state| Sentence { text: format!("{state} {}", consequence(report)), is_trouble: true });
        let Some(picture) = super::draw(report, selection) else { return absent(absence(report), outage) };

        Self {
            age: picture.decided_at.filter(|_| !report.is_past).map(|at| ago(report.now, at)),
            pager: pager(&picture, report.target.component),
            body: Body::Drawn { picture: picture.body, is_down: outage.is_some() },
            sentence: outage.or(Some(Sentence { text: picture.sentence, is_trouble: picture.is_trouble })),
        }
    }
}

/// The fault that takes a report's process down, or brings it back. `None` if it has no process or no power.
pub fn switch(report: &Report, has_kubernetes: bool) -> Option<Fault> {
    let process = report.process.as_ref().filter(|process| !process.is_node_off)?;
    Some(match process.power {
        Power::Stopped => Fault::Restart,
        Power::Paused => Fault::Resume,
        Power::Running if process.is_cut_off => Fault::Reconnect,
        // Nothing would start it again.
        Power::Running if !has_kubernetes => Fault::Kill,
        Power::Running => Fault::Stop,
    })
}

/// The part of the diagram that has the log and the faults of a report's component.
pub fn part_of(report: &Report) -> Option<Part> {
    match &report.decisions {
        Some(Decisions::Dns(names)) => names.servers.first().map(|pod| Part::pod(&pod.namespace, &pod.name)),
        _ => report.process.as_ref().map(|process| process.part.clone()),
    }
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
fn consequence(report: &Report) -> &'static str {
    let is_replicated = report.instances.len() > 1
        && matches!(report.target.component, Component::Program(program) if Program::CONTROL_PLANE.contains(&program));

    match &report.decisions {
        Some(Decisions::Etcd(store)) if etcd::has_majority(store) => {
            "The other members are a majority, so they carry on without it."
        }
        _ if is_replicated => "If one runs on another control plane node, that one does its work.",
        _ if report.process.as_ref().is_some_and(|process| process.is_node_off) => {
            "Nothing runs there until you switch it on in the diagram."
        }
        _ => profile(report.target.component).outage,
    }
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

fn pager(picture: &Picture, component: Component) -> Option<Pager> {
    let noun = match component {
        Component::Etcd => "write",
        Component::Dns => "lookup",
        Component::Program(Program::ApiServer) => "request",
        Component::Program(Program::Scheduler | Program::ControllerManager) => "decision",
        Component::Program(Program::Kubelet | Program::Runtime) => "pod",
        Component::Program(Program::KubeProxy) => "Service port",
    };

    let pages = &picture.pages;
    let index = pages.iter().position(|id| Some(id) == picture.shown.as_ref()).filter(|_| pages.len() > 1)?;
    Some(Pager {
        noun,
        position: format!("{noun} {} of {}", index + 1, pages.len()),
        previous: pages[..index].last().cloned(),
        next: pages.get(index + 1).cloned(),
    })
}
