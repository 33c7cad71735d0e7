//! The frame of the components that watch: the API server above, what one sees on the left, and what it writes on the
//! right.

use super::elements::{div, pressable, prose, span};
use super::icons::{self, icon};
use super::stages::Stage;
use super::{Action, Node, etcd, links};
use crate::component::Family;
use crate::element::el;
use crate::icon::Icon;
use protocol::decisions::{Exchange, Report, Source, Topic};
use protocol::naming::Naming;
use protocol::writes::WriteRow;
use protocol::{Part, Program};

/// What the card on the left has.
pub enum Sight<'a> {
    Write(&'a WriteRow),
    /// A write that waits for the component.
    Missed(&'a WriteRow),
    /// Something that does not come from the API server.
    Local {
        icon: &'static str,
        name: &'static str,
        news: String,
    },
    /// With the reason.
    Nothing(&'static str),
}

/// What the card on the right has.
pub enum Output<'a> {
    Write(&'a WriteRow),
    Nothing,
    /// What such a component writes, for a drawing at rest.
    Usual(&'static str),
    /// The component only reads, so the drawing gets the card's room.
    Never,
}

pub struct Frame<'a> {
    /// Continues "It watches"; empty if the left card says that itself.
    pub watches: &'a str,
    pub sight: Sight<'a>,
    pub output: Output<'a>,
    pub stage: Stage,
    /// The stages at which it sees and writes.
    pub sees_at: usize,
    pub writes_at: usize,
    /// Whether the cards have to say that they are the kubelet's, because the picture is about the runtime.
    pub names_kubelet: bool,
    /// The line from the left card on which a controller's own write comes back.
    pub way_back: Option<Node>,
}

pub fn exchange<'a>(report: &'a Report, topic: &Topic) -> Option<&'a Exchange> {
    report.exchanges.iter().find(|exchange| exchange.topic == *topic)
}

/// A program as a tile in its color.
pub fn tile(part: &Part, class: &str, name: &str) -> Node {
    let icon = Icon::of(part).map(Icon::among_text);
    el("div", &format!("in-tile {} {class}", Family::of(part).class())).kids_after(icon).kid(el("b", "").text(name))
}

impl Sight<'_> {
    pub fn timer(news: &str) -> Self {
        Self::Local { icon: icons::CLOCK, name: "A timer", news: news.into() }
    }
}

impl<'a> Frame<'a> {
    /// The frame of a decision that sees at its first stage, and writes at its last.
    pub fn new(watches: &'a str, exchange: Option<&'a Exchange>, stage: Stage) -> Self {
        let sight = match exchange.map(|exchange| &exchange.source) {
            Some(Source::Write(row)) => Sight::Write(row),
            Some(Source::Timer) => Sight::timer("has run out"),
            Some(Source::Node | Source::Unknown) | None => Sight::Nothing("no change on record"),
        };
        let output = exchange.and_then(|exchange| exchange.written.as_ref()).map_or(Output::Nothing, Output::Write);
        let writes_at = stage.last();
        Self { watches, sight, output, stage, sees_at: 0, writes_at, names_kubelet: false, way_back: None }
    }

    /// Shows the write that waits for a component that does not work, instead of its last decision's.
    pub fn with_backlog(self, report: &'a Report) -> Self {
        let Some(backlog) = &report.backlog else { return self };
        let output = if matches!(self.output, Output::Never) { Output::Never } else { Output::Nothing };
        Self { sight: Sight::Missed(&backlog.write), output, ..self }
    }

    pub fn around(self, drawing: Node, naming: Naming) -> Node {
        let server = Program::ApiServer.all();
        let server = pressable(tile(&server, "in-server", Program::ApiServer.name()), Action::Open(server));
        let class = if matches!(self.output, Output::Never) { "in-frame is-reading" } else { "in-frame" };
        let writes = self.writes(naming);
        div(class, vec![server, self.sees(naming), div("in-drawing", vec![drawing])]).kids_after(writes)
    }

    fn sees(&self, naming: Naming) -> Node {
        let title = if self.names_kubelet { "kubelet sees" } else { "Sees" };
        let (class, lines) = match &self.sight {
            Sight::Write(row) => ("", write_lines(title, row, naming, "written by", vec![links::author(row)])),
            Sight::Missed(row) => {
                ("is-missed", write_lines("Has not seen", row, naming, "written by", vec![links::author(row)]))
            }
            Sight::Local { icon: drawing, name, news } => {
                let source = div("in-origin", vec![icon(drawing), el("b", "").text(name)]);
                ("is-local", vec![heading(title, None), source, el("p", "").kids(prose(news))])
            }
            Sight::Nothing(reason) => ("is-empty", vec![heading(title, None), span("in-note", reason)]),
        };

        let only_reads = if matches!(self.output, Output::Never) { ", and changes none of them" } else { "" };
        let subject = if self.names_kubelet { "The kubelet" } else { "It" };
        let watches = format!("{subject} watches {}{only_reads}.", self.watches);
        let watches = (!self.watches.is_empty()).then(|| span("in-note in-watches", &watches));
        let side = vec![
            wire("watch"),
            div("in-edge", lines),
            div("in-below", Vec::from_iter(watches)).kids_after(self.way_back.clone()),
        ];
        div(&format!("in-sees {class} {}", self.stage.class(self.sees_at)), side)
            .with("role", "group")
            .with("aria-label", "Sees")
    }

    fn writes(&self, naming: Naming) -> Option<Node> {
        let title = if self.names_kubelet { "kubelet writes" } else { "Writes" };
        let (class, lines) = match self.output {
            Output::Write(row) => ("", write_lines(title, row, naming, "acted next", links::next(row))),
            Output::Nothing => ("is-empty", vec![heading(title, None), span("in-note", "nothing")]),
            Output::Usual(words) => ("is-empty", vec![heading(title, None), span("in-note", words)]),
            Output::Never => return None,
        };
        let color = if self.names_kubelet { Family::Kubelet.class() } else { "" };
        let side = div(
            &format!("in-writes {class} {color} {}", self.stage.class(self.writes_at)),
            vec![wire("request"), div("in-edge", lines)],
        );
        Some(side.with("role", "group").with("aria-label", "Writes"))
    }
}

/// The arrow between a card and the API server.
fn wire(label: &str) -> Node {
    div("in-wire", vec![span("", label)]).with("aria-hidden", "true")
}

fn heading(title: &str, row: Option<&WriteRow>) -> Node {
    div("in-edge-head", vec![el("strong", "").text(title)]).kids_after(row.map(links::revision))
}

/// The object of a write, its change, and the links that lead on from it.
fn write_lines(title: &str, row: &WriteRow, naming: Naming, relation: &str, links: Vec<Node>) -> Vec<Node> {
    let difference = &row.difference;
    let object = match &difference.object {
        Some(object) => {
            let name = naming.subject(&object.subject);
            let name = el("b", "in-clipped").with("title", &name).path(&name);
            let line = div("in-object", vec![span("", &object.subject.kind), name]);
            pressable(line, Action::Open(Part::of(&object.subject)))
        }
        None => div("in-object", vec![el("b", "in-clipped").text(&difference.key)]),
    };
    let earlier = (row.similar > 0).then(|| span("in-note", &format!("the last of {} changes", row.similar + 1)));
    let relation = div("in-relation", [span("in-note", relation)].into_iter().chain(links).collect());

    let lines = [heading(title, Some(row)), object, div("writes-change", etcd::change(difference))];
    lines.into_iter().chain(earlier).chain([relation]).collect()
}
