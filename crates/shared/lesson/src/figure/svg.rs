//! Renders a figure as HTML with inline SVG. It needs no script: radio buttons select the step, and each part has a class
//! for each step in which it is hidden (`h2`), highlighted (`l2`) or failed (`x2`); see `style/figure.css`.
//!
//! Horizontal positions are percentages, so the drawing stretches with the column and its text does not.

use std::fmt::Write as _;

use super::layout::{self, Anchor, Route};
use super::{Area, COLUMNS, Figure, Part, Point, SQUARE, Shape, State, measure};
use crate::html::escape;

/// The space around the grid.
const MARGIN: i32 = 10;
const WIDTH: i32 = COLUMNS * SQUARE + 2 * MARGIN;

/// Appends a figure. `captions` is the HTML of its captions.
pub(crate) fn write(out: &mut String, figure: &Figure, captions: &[String]) {
    let height = figure.area().bottom() + 2 * MARGIN;
    let alt = escape(&figure.alt);
    let id = format!("figure-{}", figure.line);
    out.push_str("<figure class=\"drawing\">");
    if captions.len() > 1 {
        write_buttons(out, &id, captions.len());
    }
    let _ = write!(out, "<svg role=\"img\" aria-label=\"{alt}\" height=\"{height}\">");
    let mut parts: Vec<&Part> = figure.parts.iter().collect();
    parts.sort_by_key(|part| !matches!(part.shape, Shape::Group(_)));
    for part in parts {
        write_part(out, figure, part, height);
    }
    out.push_str("</svg><figcaption>");
    match captions {
        [caption] => out.push_str(&format!("<p>{caption}</p>")),
        _ => write_steps(out, &id, captions),
    }
    out.push_str("</figcaption></figure>\n");
}

/// The radio buttons come first, so that selectors for their later siblings can show a step.
fn write_buttons(out: &mut String, id: &str, count: usize) {
    for step in 1..=count {
        let checked = if step == 1 { " checked" } else { "" };
        let _ = write!(
            out,
            "<input type=\"radio\" name=\"{id}\" id=\"{id}-{step}\" value=\"{step}\" aria-label=\"Step {step} of \
             {count}\" aria-describedby=\"{id}-{step}-text\"{checked}>"
        );
    }
}

fn write_steps(out: &mut String, id: &str, captions: &[String]) {
    let count = captions.len();
    out.push_str("<div class=\"drawing-steps\" aria-hidden=\"true\">");
    for step in 1..=count {
        let _ = write!(out, "<span class=\"l{step}\">{step}</span>");
    }
    out.push_str("</div>");
    for (step, caption) in (1..).zip(captions) {
        let hidden: String = (1..=count).filter(|other| *other != step).map(|other| format!(" h{other}")).collect();
        let (next, words) = if step == count { (1, "Start again") } else { (step + 1, "Next step") };
        // The label is a shortcut for the pointer. With the keyboard, the arrow keys do the same.
        let _ = write!(
            out,
            "<label class=\"drawing-next{hidden}\" for=\"{id}-{next}\" aria-hidden=\"true\">{words}</label><p \
             class=\"drawing-step{hidden}\" id=\"{id}-{step}-text\">{caption}</p>"
        );
    }
}

/// A class for each step whose state satisfies `holds`.
fn classes(part: &Part, letter: char, holds: impl Fn(&State) -> bool) -> String {
    (1..).zip(&part.states).filter(|(_, state)| holds(state)).map(|(step, _)| format!(" {letter}{step}")).collect()
}

fn write_part(out: &mut String, figure: &Figure, part: &Part, height: i32) {
    let kind = match part.shape {
        Shape::Box(_) => "d-box",
        Shape::Group(_) => "d-group",
        Shape::Text(_) => "d-text",
        Shape::Arrow { .. } => "d-arrow",
    };
    let _ = write!(
        out,
        "<g class=\"{kind} {}{}{}{}{}\">",
        part.style.color.as_deref().unwrap_or("c-node"),
        if part.style.dashed { " d-dashed" } else { "" },
        classes(part, 'h', |state| state.hidden),
        classes(part, 'l', |state| state.highlighted),
        classes(part, 'x', |state| state.failed),
    );
    let route = layout::route(figure, part);
    if let Shape::Box(area) | Shape::Group(area) = part.shape {
        write_frame(out, area);
    } else if let Some(route) = route {
        write_arrow(out, part, route, height);
    }
    for (step, state) in part.states.iter().enumerate() {
        if part.states[..step].iter().all(|earlier| earlier.lines != state.lines) {
            write_text(out, figure, part, &state.lines);
        }
    }
    // A failure is not shown by color alone.
    let mark = route.map(Route::middle).or(part.area().map(|area| (area.right() - 4, area.y + 1)));
    if let Some(at) = mark.filter(|_| part.states.iter().any(|state| state.failed)) {
        let cross = "<circle r=\"6.5\"/><path d=\"M-2.5-2.5l5 5m0-5l-5 5\"/>";
        write_at(out, at, &format!("<g class=\"d-cross{}\">{cross}</g>", classes(part, 'h', |state| !state.failed)));
    }
    out.push_str("</g>");
}

fn percent(length: i32) -> String {
    format!("{:.2}%", f64::from(length) * 100.0 / f64::from(WIDTH))
}

fn position((x, y): Point) -> String {
    format!("x=\"{}\" y=\"{}\"", percent(x + MARGIN), y + MARGIN)
}

/// Places a shape that keeps its size.
fn write_at(out: &mut String, at: Point, shape: &str) {
    let _ = write!(out, "<svg {}>{shape}</svg>", position(at));
}

fn write_frame(out: &mut String, area: Area) {
    let (corner, width) = (position((area.x, area.y)), percent(area.w));
    let _ = write!(out, "<rect {corner} width=\"{width}\" height=\"{}\" rx=\"7\"/>", area.h);
}

fn write_arrow(out: &mut String, part: &Part, route: Route, height: i32) {
    let [a, b, c, d] = route.curve();
    // A line ends inside its head, whose tip it would blunt.
    let from = if part.style.both { a } else { route.from };
    let to = if part.style.plain { route.to } else { (d.0.midpoint(route.to.0), d.1.midpoint(route.to.1)) };
    let [from, a, b, c, d, to] = [from, a, b, c, d, to].map(|(x, y)| format!("{x} {y}"));
    let _ = write!(
        out,
        "<svg viewBox=\"-{MARGIN} -{MARGIN} {WIDTH} {height}\" preserveAspectRatio=\"none\"><path class=\"d-line\" \
         d=\"M{from}L{a}C{b} {c} {d}L{to}\"/></svg>"
    );
    let (dx, dy) = route.direction();
    let head = |dx: i32, dy: i32| {
        format!("<path class=\"d-head\" d=\"{}\"/>", geometry::head((-dx as f32, -dy as f32), (0.0, 0.0)))
    };
    if !part.style.plain {
        write_at(out, route.to, &head(dx, dy));
    }
    if part.style.both {
        write_at(out, route.from, &head(-dx, -dy));
    }
}

/// Writes one of the texts that a part has over the steps.
fn write_text(out: &mut String, figure: &Figure, part: &Part, lines: &[String]) {
    let hidden = classes(part, 'h', |state| state.lines != lines);
    for label in layout::labels(figure, part, lines) {
        let code = measure::code(label.text);
        let kinds = [(label.is_title, " d-title"), (code.is_some(), " d-code")];
        let class: String = kinds.iter().filter(|(is, _)| *is).map(|(_, class)| *class).chain([&*hidden]).collect();
        let anchor = match label.anchor {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        };
        let _ = write!(
            out,
            "<text class=\"{}\" {} dy=\".35em\" text-anchor=\"{anchor}\">{}</text>",
            class.trim_start(),
            position(label.at),
            escape(code.unwrap_or(label.text))
        );
    }
}
