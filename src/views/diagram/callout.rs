//! A bubble on the diagram, with a line to what it is about.

use super::layout::{Point, Rect, distance, tenths};
use super::pointing::part_of;
use crate::base::{
    component::is_meant,
    dom,
    paint::{Create, Node, Painter, el},
};
use leptos::prelude::*;
use protocol::Part;
use std::time::Duration;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// How often a bubble checks whether its anchor has moved.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(300);
/// The distance between the places that are tried, and the least distance from the anchor, in pixels.
const GRID: usize = 6;
const CLEARANCE: f32 = 8.0;
/// What a bubble should not cover, with the cost of a square pixel. A pixel of distance from the anchor costs
/// [`DISTANCE_COST`].
const OBSTACLES: [(&str, f32); 5] = [
    (".part:not(.node), .visitors, .diagram-tools", 1.0),
    (".pod, .service, .node .title", 2.0),
    (".is-stopped, .is-paused, .is-stalled, [data-forward]:not(.node), .visitors.failing", 4.0),
    (".hub .label", 12.0),
    (".says", 0.4),
];
const DISTANCE_COST: f32 = 45.0;
const ANCHOR_COST: f32 = 100.0;

/// What a bubble points at.
#[derive(Clone, PartialEq)]
pub enum Anchor {
    /// The last of these that is drawn.
    Parts(Vec<Part>),
    Selector(String),
}

/// A group of elements on the diagram that is removed when dropped.
struct Overlay {
    host: Element,
    painter: Painter,
    /// What the current place was chosen for: the anchor's place, the visible room, the bubble's size, and the number of pods.
    placed_for: Option<(Option<Rect>, Rect, Point, usize)>,
}

impl Drop for Overlay {
    fn drop(&mut self) {
        self.host.remove();
    }
}

/// Shows the bubble that `content` returns, while the calling view exists. Its class has to include `bubble`.
pub fn show(content: impl Fn() -> Option<(Anchor, Node)> + 'static) {
    let tick = RwSignal::new(());
    if let Ok(timer) = set_interval_with_handle(move || tick.set(()), FOLLOW_INTERVAL) {
        on_cleanup(move || timer.clear());
    }

    let mut overlay: Option<Overlay> = None;
    Effect::new(move |_| {
        tick.track();
        let Some((anchor, bubble)) = content() else { return drop(overlay.take()) };
        overlay = overlay.take().or_else(Overlay::new);
        if let Some(overlay) = &mut overlay {
            let leader = el("svg", "bubble-leader").with("aria-hidden", "true").kid(el("path", ""));
            overlay.painter.paint(&overlay.host, vec![leader, bubble]);
            overlay.place(&anchor);
        }
    });
}

impl Overlay {
    fn new() -> Option<Self> {
        let diagram = dom::document()?.query_selector(".diagram-box").ok()??;
        Some(Self { host: el("div", "bubbles").add_to(&diagram)?, painter: Painter::default(), placed_for: None })
    }

    fn place(&mut self, anchor: &Anchor) -> Option<()> {
        let diagram = self.host.parent_element()?;
        let origin = self.host.get_bounding_client_rect();
        let measure = |element: &Element| {
            let at = element.get_bounding_client_rect();
            Rect::new(
                (at.left() - origin.left()) as f32,
                (at.top() - origin.top()) as f32,
                at.width() as f32,
                at.height() as f32,
            )
        };

        let bubble: HtmlElement = self.host.last_element_child()?.dyn_into().ok()?;
        let size = (bubble.offset_width() as f32, bubble.offset_height() as f32);
        let target = find(&diagram, anchor).map(|element| measure(&element));
        let room = measure(&diagram.parent_element()?).inset(4.0);
        let situation = Some((target, room, size, dom::all(&diagram, ".pod.tile").len()));
        let before = std::mem::replace(&mut self.placed_for, situation);
        if before == situation {
            return None;
        }

        // The caption of a deleted pod stays where you are reading it.
        let leader = dom::query(&self.host, "path")?;
        dom::set(&leader, "d", "");
        if target.is_none() && before.is_some_and(|(_, old_room, old_size, _)| old_room == room && old_size == size) {
            return None;
        }

        let mut obstacles = Vec::new();
        for (selector, cost) in OBSTACLES {
            obstacles.extend(dom::all(&diagram, selector).iter().map(|element| (measure(element), cost)));
        }
        let place = best_place(size, room, target, &obstacles);
        bubble.style().set_property("translate", &format!("{}px {}px", place.x as i32, place.y as i32)).ok()?;

        let (from, to) = link(place, target?);
        let [from, to] = [from, to].map(|(x, y)| format!("{} {}", tenths(x), tenths(y)));
        dom::set(&leader, "d", &format!("M{from}L{to}m-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0"));
        Some(())
    }
}

fn find(diagram: &Element, anchor: &Anchor) -> Option<Element> {
    match anchor {
        Anchor::Selector(selector) => dom::query(diagram, selector),
        Anchor::Parts(parts) => {
            let is_named =
                |group: &Element| part_of(group).is_some_and(|drawn| parts.iter().any(|part| is_meant(part, &drawn)));
            let group = dom::all(diagram, "[data-part]").into_iter().rfind(is_named)?;
            dom::query(&group, ".title").or_else(|| dom::query(&group, ".body"))
        }
    }
}

/// The ends of a short line from a bubble to its target.
fn link(bubble: Rect, target: Rect) -> (Point, Point) {
    let nearest = |rect: Rect, (x, y): Point| (x.max(rect.x).min(rect.right()), y.max(rect.y).min(rect.bottom()));
    let from = nearest(bubble.inset(CLEARANCE), target.center());
    (from, nearest(target, from))
}

/// The place in `room` that is close to the target, and covers little.
fn best_place((width, height): Point, room: Rect, target: Option<Rect>, obstacles: &[(Rect, f32)]) -> Rect {
    let cost = |place: &Rect| {
        let covered = |other: Rect| {
            let across = place.right().min(other.right()) - place.x.max(other.x);
            let down = place.bottom().min(other.bottom()) - place.y.max(other.y);
            across.max(0.0) * down.max(0.0)
        };
        let of_target = target.map_or(0.0, |target| {
            let (from, to) = link(*place, target);
            ANCHOR_COST * covered(target.inset(-CLEARANCE)) + DISTANCE_COST * distance(from, to)
        });
        (of_target + obstacles.iter().map(|(rect, cost)| cost * covered(*rect)).sum::<f32>()) as u32
    };

    let offsets = |spare: f32| (0..=spare as u16).step_by(GRID).map(f32::from);
    let places = offsets(room.h - height)
        .flat_map(|y| offsets(room.w - width).map(move |x| Rect::new(room.x + x, room.y + y, width, height)));
    places.min_by_key(cost).unwrap_or(room)
}
