//! A controller as a loop: it compares, acts, and sees the result come back.

use super::super::elements::{count, div, pressable, prose, span};
use super::super::icons::{self, icon};
use super::super::stages::Stage;
use super::super::{Action, Node};
use super::{CURRENT, DESIRED};
use crate::element::el;
use protocol::decisions::Comparison;

/// The most dots in a row, and the most that have their full size.
const DOTS_MAX: usize = 10;
const LARGE_DOTS_MAX: usize = 6;

pub struct Loop<'a> {
    /// The name of its object, and what opens that.
    pub object: (&'a str, Option<Action>),
    pub finding: Finding<'a>,
    pub deed: Deed,
    pub way_back: Option<WayBack>,
    pub stage: Stage,
    pub acts_at: usize,
}

pub enum Finding<'a> {
    /// `returned` is what it counts after its own writes have come back.
    Count {
        comparison: Comparison,
        unit: &'static str,
        returned: Option<usize>,
    },
    Remark(&'a str),
}

pub enum Deed {
    Done(String),
    Failed(String),
    Idle(&'static str),
}

/// The way on which a controller's write comes back to it.
#[derive(Clone, Copy)]
pub enum WayBack {
    Open,
    Taken,
}

impl WayBack {
    fn class(self) -> &'static str {
        match self {
            Self::Open => "",
            Self::Taken => "is-taken",
        }
    }

    /// Its part outside of the drawing.
    pub fn beginning(self) -> Node {
        el("div", &format!("in-way-back {}", self.class()))
    }

    /// The line to the dot with an index, and its label.
    fn end(self, index: usize) -> Vec<Node> {
        let line = div(&format!("in-way-back {}", self.class()), vec![span("in-dot", ""); index]);
        let words = match self {
            Self::Open => "the result has to come back through the API server",
            Self::Taken => "came back through the API server",
        };
        vec![line, span("in-note", words)]
    }
}

impl Loop<'_> {
    pub fn draw(self) -> Node {
        let (name, open) = self.object.clone();
        let title = div("in-subject", vec![span("in-note", "for"), pressable(el("b", "in-clipped").text(name), open)]);

        let (class, mut parts) = match self.finding {
            Finding::Count { comparison, unit, returned } => {
                let is_many = comparison.desired.max(comparison.current) > LARGE_DOTS_MAX;
                (if is_many { "is-many" } else { "" }, self.counts(comparison, unit, returned))
            }
            Finding::Remark(words) => {
                let finding = vec![span("in-note", "Goes by"), el("b", "").kids(prose(words))];
                ("", vec![div("in-remark", finding), span("in-arrow", "")])
            }
        };
        parts.insert(0, title);
        div(&format!("in-loop {class}"), parts).kid(self.act())
    }

    fn counts(&self, comparison: Comparison, unit: &str, returned: Option<usize>) -> Vec<Node> {
        let Comparison { desired, current } = comparison;
        let row = |class: &str, name: &str, amount: Vec<Node>, dots: Vec<Node>| {
            let label = div("in-amount", vec![span("in-note", name), el("b", "").kids(amount)]);
            div(&format!("in-count {class}"), vec![label, div("in-dots", dots)])
        };
        let amount = |number| span("", &count(number, unit));
        let has_dots = desired.max(current) <= DOTS_MAX;
        let places = if has_dots { desired.max(current) } else { 0 };

        let now = returned.unwrap_or(current);
        let dot = |index: usize| {
            let class = match (index < current, index < now, index < desired) {
                (true, true, true) => "",
                (false, true, _) => "is-new",
                (true, true, false) => "in-bad",
                (true, false, _) => "is-gone",
                (false, false, _) => "in-missing",
            };
            span(&format!("in-dot {class}"), "")
        };
        let before = returned.map(|_| el("del", "").text(&current.to_string()));
        // A picture with one stage shows all at once.
        let timing = |index: usize| self.stage.class(index.min(self.stage.last()));

        let wanted = vec![span("in-dot", ""); desired.min(places)];
        let found = before.into_iter().chain([amount(now)]).collect();
        let way_back = self.way_back.map(|way| way.end(desired.min(current).min(places)));
        vec![
            row(&format!("is-desired {}", timing(DESIRED)), "Desired", vec![amount(desired)], wanted),
            row(&format!("is-current {}", timing(CURRENT)), "Current", found, (0..places).map(dot).collect()),
            merging_wires(),
            div("in-return", way_back.unwrap_or_default()),
        ]
    }

    fn act(&self) -> Node {
        let (class, words) = match &self.deed {
            Deed::Done(words) => ("", words.as_str()),
            Deed::Failed(words) => ("in-bad", words.as_str()),
            Deed::Idle(words) => ("in-off", *words),
        };
        let title = div("in-note", vec![icon(icons::BOLT), span("", "Act")]);
        div(&format!("in-act in-own {class} {}", self.stage.class(self.acts_at)), vec![title, el("b", "").text(words)])
    }
}

/// The loop before its controller has anything to compare.
pub fn resting_loop() -> Node {
    let row = |class: &str, name: &str, meaning: &str| {
        let label = div("in-amount", vec![span("in-note", name), el("b", "").text(meaning)]);
        div(&format!("in-count {class}"), vec![label, div("in-dots", vec![span("in-dot is-gone", ""); 3])])
    };
    let title = div("in-note", vec![icon(icons::BOLT), span("", "Act")]);

    let parts = vec![
        row("is-desired", "Desired", "the spec"),
        row("is-current", "Current", "what exists"),
        merging_wires(),
        div("in-act in-off", vec![title, el("b", "").text("close the gap")]),
    ];
    div("in-loop", parts)
}

/// Two lines that meet in an arrow.
fn merging_wires() -> Node {
    let curves = el("path", "").with("d", "M0 1C6 1 3 2 9 2M0 3C6 3 3 2 9 2");
    let wires = el("svg", "in-wires").with("viewBox", "0 0 10 4").with("preserveAspectRatio", "none");
    div("in-merge", vec![wires.with("aria-hidden", "true").kid(curves)])
}
