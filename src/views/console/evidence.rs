//! Points at what a finished step is about, if a long or wide output has pushed it out of view, or buries it.

use super::{Output, log::Log};
use crate::base::dom;
use crate::base::paint::{Create, el};
use crate::views::task_bar::{Evidence, TaskPlace};
use leptos::prelude::*;
use page::console::quotes::{first_column, place_of};
use std::ops::Range;
use web_sys::{Element, Node};

/// The most lines in which one quote is marked.
const MARKS_MAX: usize = 20;
/// The bytes from which a line is more than you take in at a glance, unless it is the row of a table.
const LONG_LINE: usize = 200;
const QUOTED: &str = "data-quoted";

pub(super) fn follow_task(output: Output) {
    let task: TaskPlace = expect_context();

    let follow = move |evidence: &Option<Evidence>, _: Option<&Option<Evidence>>, _| {
        let Some(evidence) = evidence.clone() else { return output.to_end() };
        output.with(|log| {
            let shown = log.clone();
            // The log is busy during an addition.
            log.after_output(Box::new(move |_, _| request_animation_frame(move || _ = point(&shown, &evidence))));
        });
    };
    Effect::watch(move || task.evidence.get(), follow, false);
}

fn point(log: &Log, evidence: &Evidence) -> Option<()> {
    let lines = dom::all(&log.root(), ".line");
    let answer = lines.rsplit(|line| line.has_attribute("data-typed")).next()?;
    let window = log.root().closest(".flow").ok()??;

    let expected: Vec<Element> = answer.iter().filter(|line| (evidence.is_expected)(&text_of(line))).cloned().collect();
    if let Some(first) = expected.first()
        && !expected.iter().any(|line| is_level_with(line, &window))
    {
        for line in &expected {
            dom::set(line, "data-evidence", "");
        }
        log.hold(first);
    }

    let quoted = evidence.quoted.iter().map(|quote| mark(quote, answer));
    let named = evidence.named.iter().map(|quote| mark(quote, &expected));
    let quotes: Vec<Vec<Element>> = quoted.chain(named).filter(|marks| !marks.is_empty()).collect();

    // What you can already see at a glance needs no color.
    let is_plain = |mark: &Element| is_level_with(mark, &window) && !is_aside(mark) && !is_buried(mark);
    for marks in quotes.iter().filter(|marks| !marks.iter().any(is_plain)) {
        for mark in marks {
            dom::set(mark, QUOTED, "");
        }
    }

    let marks = quotes.iter().find(|marks| marks[0].has_attribute(QUOTED))?;
    let mark = marks.iter().find(|mark| is_level_with(mark, &window)).unwrap_or(&marks[0]);
    // The console is only one window, and the first quote has it.
    if !quotes[0].iter().any(|mark| is_level_with(mark, &window)) {
        let line = mark.closest(".line").ok()??;
        log.hold(if dom::area(&line).h < dom::area(&window).h { &line } else { mark });
    }
    if is_aside(mark) {
        scroll_sideways_to(mark);
    }
    Some(())
}

fn text_of(node: &Node) -> String {
    node.text_content().unwrap_or_default()
}

fn is_level_with(element: &Element, window: &Element) -> bool {
    let (area, window) = (dom::area(element), dom::area(window));
    area.y >= window.y - 1.0 && area.bottom() <= window.bottom()
}

fn table_of(mark: &Element) -> Option<Element> {
    mark.closest(".ruled").ok()?
}

/// Whether it is beyond an edge of its table.
fn is_aside(mark: &Element) -> bool {
    let area = dom::area(mark);
    table_of(mark).map(|table| dom::area(&table)).is_some_and(|table| area.x < table.x || area.right() > table.right())
}

fn is_buried(mark: &Element) -> bool {
    let line = mark.closest(".line").ok().flatten();
    table_of(mark).is_none() && line.is_some_and(|line| text_of(&line).len() > LONG_LINE)
}

/// The first column stays, so that you can tell the rows apart.
fn scroll_sideways_to(mark: &Element) -> Option<()> {
    let table = table_of(mark)?;
    if dom::query(&table, ".first-column").is_none() {
        for row in dom::all(&table, ".line") {
            if let Some(column) = first_column(&text_of(&row)) {
                wrap(&row, &column, "first-column");
            }
        }
    }

    let (area, frame) = (dom::area(mark), dom::area(&table));
    let kept = dom::query(&table, ".first-column").map_or(0.0, |column| dom::area(&column).w);
    let middle = (frame.x + kept).midpoint(frame.right());
    table.set_scroll_left(table.scroll_left() + (area.x.midpoint(area.right()) - middle) as i32);
    Some(())
}

/// Gives a quote elements of its own in each of the lines that has it.
fn mark(quote: &str, lines: &[Element]) -> Vec<Element> {
    let places = lines.iter().filter_map(|line| Some((line, place_of(quote, &text_of(line))?)));
    places.take(MARKS_MAX).flat_map(|(line, place)| wrap(line, &place, "")).collect()
}

/// Puts a span around these bytes of a line's text, or several if they are in several nodes.
fn wrap(line: &Element, bytes: &Range<usize>, class: &str) -> Vec<Element> {
    let mut spans = Vec::new();
    let mut offset = 0;
    for node in texts_in(line) {
        let text = text_of(&node);
        let [start, end] = [bytes.start, bytes.end].map(|at| at.saturating_sub(offset).min(text.len()));
        offset += text.len();

        if start < end
            && let Some(parent) = node.parent_node()
            && let Some(span) = el("span", class).text(&text[start..end]).build()
        {
            _ = parent.insert_before(&span, Some(&node));
            _ = span.before_with_str_1(&text[..start]);
            node.set_text_content(Some(&text[end..]));
            spans.push(span);
        }
    }
    spans
}

fn texts_in(node: &Node) -> Vec<Node> {
    if node.node_type() == Node::TEXT_NODE {
        return vec![node.clone()];
    }
    std::iter::successors(node.first_child(), Node::next_sibling).flat_map(|child| texts_in(&child)).collect()
}
