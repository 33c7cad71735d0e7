//! A bubble on the diagram, with a line to the arrow that it is about.

use super::Surface;
use super::layout::{Point, Rect};
use crate::base::dom;
use crate::views::hooks::in_next_frame;
use leptos::{html, portal::Portal, prelude::*};
use leptos_use_interval_fn::use_interval_fn;
use picture::bubble::{best_place, leader};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// How often a bubble checks whether its anchor has moved, in milliseconds.
const FOLLOW_INTERVAL: u64 = 300;
/// What a bubble should not cover, with the cost of a square pixel.
const OBSTACLES: [(&str, f32); 5] = [
    (".part:not(.node), .visitors, .diagram-tools", 1.0),
    (".pod, .service, .node .title", 2.0),
    (".is-stopped, .is-paused, .is-stalled, [data-forward]:not(.node), .visitors.failing", 4.0),
    (".hub .label", 12.0),
    (".says", 0.4),
];

/// What the place of a bubble depends on.
#[derive(Clone, Copy, PartialEq)]
struct Situation {
    target: Option<Rect>,
    room: Rect,
    size: Point,
    pods: usize,
}

/// Shows a bubble on the diagram, wherever this component is in the page.
#[component]
pub fn Callout(
    /// The index of the arrow.
    anchor: Signal<usize>,
    /// One element with the class `bubble`.
    children: ChildrenFn,
) -> impl IntoView {
    let surface: Surface = expect_context();
    let children = StoredValue::new(children);

    move || {
        surface.frame.get().map(|frame| {
            view! {
                <Portal mount=Element::from(frame)>
                    <Overlay anchor>{children.read_value()()}</Overlay>
                </Portal>
            }
        })
    }
}

/// Covers the diagram, and keeps a bubble near its anchor.
#[component]
fn Overlay(anchor: Signal<usize>, children: Children) -> impl IntoView {
    let surface: Surface = expect_context();
    let host = NodeRef::<html::Div>::new();
    let line = RwSignal::new(String::new());
    let placed_for = StoredValue::new(None::<Situation>);

    let place = move || {
        let host = host.get_untracked()?;
        let diagram = surface.frame.get_untracked()?;
        let bubble: HtmlElement = host.last_element_child()?.dyn_into().ok()?;
        let origin = host.get_bounding_client_rect();
        let measure = |element: &Element| {
            let at = element.get_bounding_client_rect();
            let (x, y) = (at.left() - origin.left(), at.top() - origin.top());
            Rect::new(x as f32, y as f32, at.width() as f32, at.height() as f32)
        };

        let now = Situation {
            target: surface.arrows().get(anchor.get_untracked()).map(|(_, element)| measure(element)),
            room: measure(&diagram.parent_element()?).inset(4.0),
            size: (bubble.offset_width() as f32, bubble.offset_height() as f32),
            pods: dom::all(&diagram, ".pod.tile").len(),
        };
        let before = placed_for.write_value().replace(now);
        if before == Some(now) {
            return None;
        }

        // The card of an arrow that is gone stays where you are reading it.
        line.set(String::new());
        if now.target.is_none() && before.is_some_and(|before| (before.room, before.size) == (now.room, now.size)) {
            return None;
        }

        let mut obstacles = Vec::new();
        for (selector, cost) in OBSTACLES {
            obstacles.extend(dom::all(&diagram, selector).iter().map(|element| (measure(element), cost)));
        }
        let place = best_place(now.size, now.room, now.target, &obstacles);
        bubble.style().set_property("translate", &format!("{}px {}px", place.x as i32, place.y as i32)).ok()?;
        line.set(leader(place, now.target?));
        Some(())
    };

    use_interval_fn(move || _ = place(), FOLLOW_INTERVAL);
    Effect::new(move || {
        anchor.with(|_| host.track());
        place();
        // The words of the bubble may change after this effect.
        in_next_frame(move || _ = place());
    });

    view! {
        <div class="bubbles" node_ref=host>
            <svg class="bubble-leader" aria-hidden="true"><path d=line /></svg>
            {children()}
        </div>
    }
}
