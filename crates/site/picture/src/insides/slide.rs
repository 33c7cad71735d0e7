//! What surrounds every picture: its sentences, its age, and the way to other decisions.

use super::{LAST_STAGE, Lesson, Node, Picture, elements::ago, etcd, profile::profile};
use page::player::{Script, Step};
use protocol::decisions::{Component, Decisions, RECORDED_PODS_MAX, Report};
use protocol::{Power, Program, Subject};

/// Everything that an inside shows of one report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slide {
    pub body: Body,
    /// The sentences of all stages but the last, and that of the last.
    pub lead_in: Vec<String>,
    pub sentence: Option<Sentence>,
    /// What the picture is about, if it is an example.
    pub example: Option<Subject>,
    /// The id of the decision.
    pub shown: Option<String>,
    /// How long ago the decision was made, in words.
    pub age: Option<String>,
    pub pager: Option<Pager>,
}

/// What you have chosen to see of a report.
#[derive(Clone, Copy, Debug)]
pub struct Choice<'a> {
    /// The id of a decision.
    pub selection: Option<&'a str>,
    /// Whether the example takes the place of the latest decision, if there is one.
    pub allows_example: bool,
    /// Counts from 0.
    pub stage: usize,
    /// The lesson whose picture it is.
    pub lesson: Option<&'a Lesson>,
}

impl Default for Choice<'_> {
    fn default() -> Self {
        Self { selection: None, allows_example: true, stage: LAST_STAGE, lesson: None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::large_enum_variant, reason = "a slide has only one, and it is usually drawn")]
pub enum Body {
    /// There is nothing to draw, so the inside shows its drawing at rest. The sentence says why.
    AtRest,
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
    /// `report` is `None` until the world has answered.
    pub fn new(report: Option<&Report>, choice: Choice<'_>) -> Self {
        let Some(report) = report else { return Self::at_rest("Waiting for data from the cluster…".into(), None) };

        let tell_outage = |undone: Option<&str>| {
            let state = outage(report)?;
            let consequence = undone.map_or_else(|| consequence(report), str::to_owned);
            Some(Sentence { text: format!("{state} {consequence}"), is_trouble: true })
        };
        let outage = tell_outage(None);
        let example = report.example.as_ref().filter(|_| choice.allows_example);
        let drawn = shown_report(report, choice.allows_example);
        // A focus names its decision, whoever has caused it.
        let lesson = choice.lesson.filter(|_| report.target.focus.is_none());
        let narrowed = match lesson.map(|lesson| lesson.narrow(drawn, choice.selection.is_some())).transpose() {
            Ok(narrowed) => narrowed,
            Err(promise) => return Self::at_rest(promise.into(), outage),
        };
        let drawn = narrowed.as_ref().unwrap_or(drawn);

        let stage = if outage.is_some() { LAST_STAGE } else { choice.stage };
        let Some(picture) = super::draw(drawn, choice.selection, stage) else {
            return Self::at_rest(absence(report), outage);
        };

        let is_present = !report.is_past && example.is_none();
        Self {
            age: picture.decided_at.filter(|_| is_present).map(|at| ago(report.now, at)),
            pager: pager(&picture, drawn).filter(|_| example.is_none()),
            body: Body::Drawn { picture: picture.body, is_down: outage.is_some() },
            lead_in: if outage.is_some() { Vec::new() } else { picture.lead_in },
            sentence: tell_outage(picture.undone.as_deref())
                .or(Some(Sentence { text: picture.sentence, is_trouble: picture.is_trouble })),
            // If you select something else, the picture is no longer about the example's subject.
            example: example.filter(|_| choice.selection.is_none()).map(|example| example.subject.clone()),
            shown: picture.shown,
        }
    }

    /// A slide without a decision. An outage explains that better than any other reason.
    fn at_rest(reason: String, outage: Option<Sentence>) -> Self {
        let sentence = outage.or(Some(Sentence { text: reason, is_trouble: false }));
        Self { body: Body::AtRest, lead_in: Vec::new(), sentence, example: None, shown: None, age: None, pager: None }
    }

    /// A step for each stage.
    pub fn script(&self, component: Component) -> Script {
        let name = profile(component).name;
        let title = match &self.example {
            Some(Subject { kind, name: subject, .. }) => format!("An example: {name} and the {kind} {subject}"),
            None => format!("Inside {name}"),
        };

        let step =
            |text: &String| Step { text: text.clone(), actor: Some(crate::map::part_of(component)), ..Step::default() };
        let last = self.sentence.as_ref().map(|sentence| &sentence.text);
        Script::complete(title, self.lead_in.iter().chain(last).map(step).collect())
    }
}

/// The report whose decisions and process are shown: its own, or that of its example.
pub fn shown_report(report: &Report, allows_example: bool) -> &Report {
    report.example.as_ref().filter(|_| allows_example).map_or(report, |example| &example.report)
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
fn consequence(report: &Report) -> String {
    let is_replicated = report.instances.len() > 1
        && matches!(report.target.component, Component::Program(program) if Program::CONTROL_PLANE.contains(&program));

    let words = match &report.decisions {
        Some(Decisions::Etcd(store)) if etcd::has_majority(store) => {
            "The other members are a majority, so they carry on without it."
        }
        None if report.target.component == Component::Etcd && report.instances.len() > 1 => {
            "Its cluster works as long as a majority of the members does."
        }
        _ if is_replicated => "If one runs on another control plane node, that one does its work.",
        _ if report.process.as_ref().is_some_and(|process| process.is_node_off) => {
            "Nothing runs there until you switch it on in the diagram."
        }
        _ => return format!("Without it, {}", profile(report.target.component).outage),
    };
    words.into()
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

fn pager(picture: &Picture, report: &Report) -> Option<Pager> {
    let noun = match report.target.component {
        Component::Etcd => "write",
        Component::Dns if matches!(&report.decisions, Some(Decisions::Dns(names)) if names.queries.is_empty()) => {
            "Service"
        }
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
