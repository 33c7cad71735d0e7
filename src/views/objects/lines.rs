//! Draws the lines between the cards, and the requests that move along them.

use crate::base::{
    dom,
    paint::{Create, Node, Painter, el},
};
use leptos::prelude::document;
use picture::arrows::head;
use picture::layout::{Point, Rect};
use picture::objects::geometry::{Course, anchor, are_neighbours, at, branch, call, course, within};
use protocol::objects::{Flight, Link, LinkState};
use web_sys::Element;

/// How long a request is drawn, in milliseconds: the length of its animations in the stylesheet.
const FLIGHT_TIME: i32 = 1_400;
/// The most requests that are drawn at the same time.
const FLIGHTS_MAX: u32 = 16;

/// The attribute with the id of a card.
pub(super) const CARD: &str = "data-card";

/// The cards of a view, and the place of the layer with its lines.
struct Cards {
    elements: Vec<(u64, Element)>,
    origin: Rect,
}

impl Cards {
    fn of(host: &Element, layer: &Element) -> Self {
        let with_id = |element: Element| Some((element.get_attribute(CARD)?.parse().ok()?, element));
        let elements = dom::all(host, &format!("[{CARD}]")).into_iter().filter_map(with_id).collect();
        Self { elements, origin: dom::area(layer) }
    }

    fn get(&self, card: u64) -> Option<&Element> {
        self.elements.iter().find(|(id, _)| *id == card).map(|(_, element)| element)
    }
}

/// The layer with the lines.
#[derive(Default)]
pub(super) struct Lines {
    painter: Painter,
    /// The drawings for the lines and for the requests.
    drawings: Option<(Element, Element)>,
}

impl Lines {
    /// Draws the lines where the cards are now, and starts requests.
    pub fn draw(&mut self, host: &Element, layer: &Element, links: &[Link], flights: &[Flight]) {
        if self.drawings.is_none() {
            self.drawings = el("svg", "").add_to(layer).zip(el("svg", "").add_to(layer));
        }
        let Some((lines, requests)) = &self.drawings else { return };
        let cards = &Cards::of(host, layer);
        let measure = |link: &Link| {
            let is_call = cards.get(link.to)?.matches(".object-part > .object-services > *") == Ok(true);
            Some(line(&between(link.from, link.to, link.state, cards)?, link.state, is_call))
        };
        // Measuring after a change of the document would lay it out again.
        let drawn = links.iter().filter_map(measure).collect();
        // A live figure can be far away on its page.
        let height = document().document_element().map_or(0, |root| root.client_height());
        let is_out_of_sight = cards.origin.bottom() < 0.0 || cards.origin.y > height as f32;
        let room = if is_out_of_sight || dom::reduced_motion() {
            0
        } else {
            FLIGHTS_MAX.saturating_sub(requests.child_element_count())
        };
        let ways: Vec<_> =
            flights.iter().take(room as usize).filter_map(|one| Some((way(one, cards)?, one.end))).collect();
        self.painter.paint(lines, drawn);
        for ((way, end), state) in ways {
            fly(requests, &way, end, state);
        }
    }
}

/// The line between two cards. One that a policy blocks ends at the fence, or before the card if that has none.
fn between(from: u64, to: u64, state: LinkState, cards: &Cards) -> Option<Course> {
    let (from, to, origin) = (cards.get(from)?, cards.get(to)?, cards.origin);
    let around = |element: &Element, selector: &str| element.closest(selector).ok().flatten();
    let mut target = within(dom::area(to), origin);
    let source = within(dom::area(from), origin);
    // An image has no buttons.
    if source.w == 0.0 {
        return None;
    }
    if state == LinkState::Blocked {
        let left = around(to, ".object-fence").map_or(target.x - 9.0, |fence| within(dom::area(&fence), origin).x);
        target = Rect { x: left, w: target.right() - left, ..target };
    }
    let place = |element: &Element| within(dom::area(element), origin);
    let is_used = [from, to].map(|end| around(end, ".object-uses").is_some());
    Some(
        match (
            around(from, ".object-tier").zip(around(to, ".object-tier")),
            around(from, ".object-frame, .object-bare"),
        ) {
            (Some((one, other)), None) if are_neighbours(place(&one), place(&other)) => course(source, target, false),
            (Some((one, other)), _) if one != other => call((source, place(&one)), (target, place(&other))),
            (Some(_), Some(frame)) if is_used[1] => branch(place(&frame), target),
            _ => course(source, target, is_used.contains(&true)),
        },
    )
}

fn cross((x, y): Point) -> String {
    format!("M{}l6 6m0-6l-6 6", at((x - 3.0, y - 3.0)))
}

fn disc((x, y): Point) -> String {
    format!("M{}a7 7 0 1 0 14 0a7 7 0 1 0-14 0", at((x - 7.0, y)))
}

fn line(Course { start, way, end, heading: (dx, dy) }: &Course, state: LinkState, is_call: bool) -> Node {
    let class = match state {
        LinkState::Carries => "object-line carries",
        LinkState::Waits | LinkState::Unruled => "object-line waiting",
        LinkState::Refers if is_call => "object-line calls",
        LinkState::Refers => "object-line",
        LinkState::Broken | LinkState::Blocked => "object-line severed",
    };
    let group = el("g", class).kid(el("path", "object-way").with("d", &format!("M{}{way}", at(*start))));
    if state == LinkState::Blocked {
        return group
            .kid(el("path", "object-tip").with("d", &disc(*end)))
            .kid(el("path", "object-cross").with("d", &cross(*end)));
    }
    group.kid(el("path", "object-tip").with("d", &head((end.0 - dx, end.1 - dy), *end)))
}

/// The path of a request, and its end. Between two lines, it passes behind their card.
fn way(flight: &Flight, cards: &Cards) -> Option<(String, Point)> {
    if let [only] = flight.path[..] {
        let card = within(dom::area(cards.get(only)?), cards.origin);
        let end = (card.right() + 9.0, anchor(card));
        return Some((format!("M{}L{}", at((card.right(), anchor(card))), at(end)), end));
    }
    let (mut path, mut last) = (String::new(), None);
    for (index, pair) in flight.path.windows(2).enumerate() {
        let state = if index + 2 == flight.path.len() { flight.end } else { LinkState::Carries };
        let Course { start, way, end, heading } = between(pair[0], pair[1], state, cards)?;
        path.push_str(&format!("{}{}{way}", if index == 0 { 'M' } else { 'L' }, at(start)));
        let before = if state == LinkState::Broken { 8.0 } else { 0.0 };
        last = Some((end.0 - before * heading.0, end.1 - before * heading.1));
    }
    Some((path, last?))
}

/// Starts a request. The dot is the only dash of its path, which the stylesheet moves.
fn fly(drawing: &Element, way: &str, end: Point, state: LinkState) {
    let has_failed = state != LinkState::Carries;
    let class = if has_failed { "object-flight failed" } else { "object-flight" };
    let mut paths = vec![el("path", "object-dot").with("d", way).with("pathLength", "100")];
    if has_failed {
        paths.extend([
            el("path", "object-tip").with("d", &disc(end)),
            el("path", "object-cross").with("d", &cross(end)),
        ]);
    }
    let Some(group) = el("g", class).kids(paths).add_to(drawing) else { return };
    dom::after(FLIGHT_TIME, move || group.remove());
}
