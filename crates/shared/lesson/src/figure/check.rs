//! Finds what would make a figure hard to read: text that does not fit, and parts that cover each other.

use super::layout::{self, Label, Route};
use super::{Figure, Part, Shape};
use crate::error::ParseError;

/// The least space between the text of a box and its edge.
const PADDING: i32 = 3;

/// A visible part in one step.
struct Placed<'a> {
    part: &'a Part,
    labels: Vec<Label<'a>>,
    route: Option<Route>,
}

/// The problems of all steps, each one once.
pub(crate) fn problems(figure: &Figure) -> Vec<ParseError> {
    let mut out = Vec::new();
    for step in 0..figure.captions.len() {
        let visible = figure.parts.iter().filter(|part| !part.states[step].hidden);
        let placed: Vec<Placed<'_>> = visible
            .map(|part| Placed {
                part,
                labels: layout::labels(figure, part, &part.states[step].lines),
                route: layout::route(figure, part),
            })
            .collect();
        for one in &placed {
            let mut others = placed.iter().filter(|other| other.part.line != one.part.line);
            let found = alone(figure, one).or_else(|| others.find_map(|other| together(one, other)));
            let problem = found.map(|what| ParseError::new(one.part.line, what));
            out.extend(problem.filter(|problem| !out.contains(problem)));
        }
    }
    for part in figure.parts.iter().filter(|part| part.states.iter().all(|state| state.hidden)) {
        out.push(ParseError::new(part.line, format!("`{}` is hidden in every step", part.name)));
    }
    out
}

fn alone(figure: &Figure, one: &Placed<'_>) -> Option<String> {
    let name = &one.part.name;
    let room = match one.part.shape {
        Shape::Box(area) | Shape::Group(area) => area.inset(PADDING),
        Shape::Text(area) => area,
        Shape::Arrow { .. } => figure.area().inset(-PADDING),
    };
    if let Some(label) = one.labels.iter().find(|label| !room.contains(label.area())) {
        let place = if one.route.is_some() { "the figure".to_owned() } else { format!("`{name}`") };
        return Some(format!(
            "\"{}\" does not fit into {place}: shorten it, split it with `|`, or make room",
            label.text
        ));
    }
    let (route, Shape::Arrow { from, to }) = (one.route?, one.part.shape) else { return None };
    let touches = |end: usize, point| figure.parts[end].area().is_some_and(|area| area.inset(-PADDING).has(point));
    if !touches(from, route.from) || !touches(to, route.to) {
        return Some(format!("`{name}` misses one of its ends: change `at=`"));
    }
    crossed(route, one)
}

fn together(one: &Placed<'_>, other: &Placed<'_>) -> Option<String> {
    let (name, other_name) = (&one.part.name, &other.part.name);
    for label in &one.labels {
        if let Some(covered) = other.labels.iter().find(|other| other.area().overlaps(label.area().inset(-1))) {
            return Some(format!("\"{}\" overlaps \"{}\"", label.text, covered.text));
        }
    }
    if let Some(problem) = one.route.and_then(|route| crossed(route, other)) {
        return Some(format!("{problem}: move `{name}` or `{other_name}`"));
    }
    let (frame, is_box) = match other.part.shape {
        Shape::Box(area) => (area, true),
        Shape::Group(area) => (area, false),
        Shape::Text(_) | Shape::Arrow { .. } => return None,
    };
    let cuts = |area| frame.overlaps(area) && (is_box || !frame.contains(area));
    if let Shape::Box(area) | Shape::Group(area) = one.part.shape
        && cuts(area)
        && (!area.contains(frame) || area == frame)
    {
        return Some(format!("`{name}` overlaps `{other_name}`"));
    }
    if let Some(label) = one.labels.iter().find(|label| cuts(label.area().inset(-1))) {
        return Some(format!("\"{}\" runs into `{other_name}`", label.text));
    }
    let passes = is_box && one.route.is_some_and(|route| route.points().any(|point| frame.has(point)));
    passes.then(|| format!("`{name}` passes through `{other_name}`"))
}

fn crossed(route: Route, part: &Placed<'_>) -> Option<String> {
    let label = part.labels.iter().find(|label| {
        let area = label.area().inset(-2);
        route.points().any(|point| area.has(point))
    })?;
    Some(format!("a line runs through \"{}\"", label.text))
}
