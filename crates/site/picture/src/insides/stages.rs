//! The stages of a decision, and the shapes along which its request or pod travels.

use super::elements::{div, kind_icon, pressable, span};
use super::icons::icon;
use super::{Action, Node};
use crate::element::el;
use std::cmp::Ordering;

/// The stage that a picture shows. Stages count from 0.
#[derive(Clone, Copy)]
pub struct Stage {
    index: usize,
    last: usize,
}

impl Stage {
    /// `lead_in` has the sentences of all stages but the last, which is shown if `wanted` is beyond it.
    pub fn new(wanted: usize, lead_in: &[String]) -> Self {
        Self { index: wanted.min(lead_in.len()), last: lead_in.len() }
    }

    pub fn has_reached(self, index: usize) -> bool {
        self.index >= index
    }

    pub fn is_at(self, index: usize) -> bool {
        self.index == index
    }

    /// The index of the last stage.
    pub fn last(self) -> usize {
        self.last
    }

    pub fn is_last(self) -> bool {
        self.index == self.last
    }

    /// The class of an element that belongs to a stage.
    pub fn class(self, index: usize) -> &'static str {
        match index.cmp(&self.index) {
            Ordering::Less => "is-past",
            Ordering::Equal => "is-now",
            Ordering::Greater => "is-ahead",
        }
    }

    /// The numbered heading of a stage.
    pub fn heading(self, index: usize, name: &str) -> Node {
        span(&format!("in-heading {}", self.class(index)), &format!("{}. {name}", index + 1))
    }
}

/// What travels through the stages. A picture has at most one, which the page moves from its previous place.
pub fn traveler(name: &str) -> Node {
    el("span", "in-traveler").kid(span("in-clipped", name))
}

fn traveling_button(name: &str, press: Option<&Action>) -> Node {
    let mut node = traveler(name);
    if let Some(Action::Open(part)) = press
        && let Some(object) = part.subject()
    {
        node.kids.insert(0, kind_icon(&object.kind));
    }
    pressable(node, press.cloned())
}

/// A place for the traveler.
pub fn slot(name: &str, is_here: bool) -> Node {
    el("span", "in-slot").kids_after(is_here.then(|| traveler(name)))
}

/// How a station has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    Passed,
    Failed,
    Open,
    /// The traveler does not stop there.
    Skipped,
}

/// The name of a station, its question, and its icon.
pub type Sign = [&'static str; 3];

/// A stop on a track.
pub struct Station {
    pub sign: Sign,
    pub verdict: Verdict,
    pub findings: Vec<Node>,
}

impl Station {
    pub fn new(sign: Sign, verdict: Verdict, findings: Vec<Node>) -> Self {
        Self { sign, verdict, findings }
    }

    /// A station with one line of findings.
    pub fn saying(sign: Sign, verdict: Verdict, finding: &str) -> Self {
        Self::new(sign, verdict, vec![span("", finding)])
    }
}

/// Stations in a line. Each one that is not skipped is a stage. `press` is the action of the traveler.
pub fn track(class: &str, stations: Vec<Station>, stage: Stage, traveler_name: &str, press: Option<&Action>) -> Node {
    let mut stops = 0;

    let draw = |(number, station): (usize, Station)| {
        let is_skipped = station.verdict == Verdict::Skipped;
        let is_known = stage.has_reached(stops) || stage.is_last();
        let when = if is_skipped { "" } else { stage.class(stops) };
        let is_here = !is_skipped && stage.is_at(stops);
        stops += usize::from(!is_skipped);

        let (tone, mark) = match station.verdict {
            _ if !is_known => ("is-ahead", number.to_string()),
            Verdict::Passed => ("is-passed", "✓".into()),
            Verdict::Failed => ("in-bad", "✕".into()),
            Verdict::Open => ("", "…".into()),
            Verdict::Skipped => ("is-skipped", "–".into()),
        };
        el("li", &format!("in-station {when} {tone}")).kids(vec![
            el("span", "in-slot").kids_after(is_here.then(|| traveling_button(traveler_name, press))),
            span("in-mark", &mark).with("aria-hidden", "true"),
            station_card(station.sign, station.findings),
        ])
    };
    el("ol", &format!("in-track {class}")).kids((1..).zip(stations).map(draw).collect())
}

/// Stations in a line, before anything travels along them.
pub fn resting_track(class: &str, signs: &[Sign]) -> Node {
    let draw = |(number, sign): (usize, &Sign)| {
        let mark = span("in-mark", &number.to_string()).with("aria-hidden", "true");
        el("li", "in-station").kids(vec![el("span", "in-slot"), mark, station_card(*sign, Vec::new())])
    };
    el("ol", &format!("in-track {class}")).kids((1..).zip(signs).map(draw).collect())
}

fn station_card([name, question, drawing]: Sign, findings: Vec<Node>) -> Node {
    let title = el("strong", "").text(name);
    div("in-card", vec![icon(drawing), title, span("in-question", question), div("in-findings", findings)])
}

/// How a branch of a fork is connected to the source.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Wire {
    Possible,
    Taken,
    Cut,
}

/// One source, with a branch to each row of cells.
pub fn fork(source: Vec<Node>, branches: Vec<(Wire, Vec<Node>)>) -> Node {
    let class = |wire| match wire {
        Wire::Possible => "",
        Wire::Taken => "is-taken",
        Wire::Cut => "is-cut",
    };
    // Each row is two units high.
    let middle = branches.len();
    let curve = |(index, (wire, _)): (usize, &(Wire, _))| {
        let end = 2 * index + 1;
        el("path", class(*wire)).with("d", &format!("M0 {middle}C5 {middle} 3 {end} 9 {end}"))
    };

    let wires = el("svg", "in-wires")
        .with("viewBox", &format!("0 0 10 {}", 2 * middle))
        .with("preserveAspectRatio", "none")
        .with("aria-hidden", "true")
        .kids(branches.iter().enumerate().map(curve).collect());
    let rows = branches.into_iter().map(|(wire, cells)| el("li", &format!("in-branch {}", class(wire))).kids(cells));

    div(
        "in-fork",
        vec![div("in-source", source), div("in-gap", vec![wires]), el("ul", "in-branches").kids(rows.collect())],
    )
}
