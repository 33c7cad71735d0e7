//! A separator that can be moved with pointer and keyboard.

use crate::base::{
    dom,
    layout::{HIGH, Layout, Pane},
};
use crate::link::store::{Kind, use_setting};
use leptos::prelude::*;
use page::room::{Event, SHARES, Sizes};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, PointerEvent};

/// The minimum share of a pane in percent.
const LEAST: i32 = *SHARES.start();
const MOST: i32 = *SHARES.end();
const STEP: i32 = 2;
const LEAP: i32 = 10;

/// The axis along which a separator moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axis {
    Across,
    Down,
}

impl Axis {
    /// The share of the first pane in percent, while no pane is in use.
    pub fn share(self, layout: Layout) -> i32 {
        let sizes = layout.room().sizes();
        match self {
            Self::Across => sizes.notes_width.unwrap_or(38),
            Self::Down => sizes.cluster_height.unwrap_or(if dom::matches_media(HIGH) { 67 } else { 70 }),
        }
    }

    /// Fixes the share, or lets it follow the work again.
    fn choose(self, layout: Layout, share: Option<i32>) {
        let mut sizes = untrack(|| layout.room().sizes());
        match self {
            Self::Across => sizes.notes_width = share,
            Self::Down => sizes.cluster_height = share,
        }
        layout.report(Event::Resized(sizes));
    }

    /// The share at a point of the window, or else at the separator that an event is about.
    fn measure(self, event: &web_sys::Event, point: Option<(f64, f64)>) -> Option<i32> {
        let slot = event.target()?.dyn_into::<Element>().ok()?.parent_element()?;
        let line = slot.get_bounding_client_rect();
        let (x, y) = point.unwrap_or((line.left(), line.top()));

        let container = slot.parent_element()?.get_bounding_client_rect();
        let fraction = match self {
            Self::Across => (x - container.left()) / container.width(),
            Self::Down => (y - container.top()) / container.height(),
        };
        Some(((fraction * 100.0).round() as i32).clamp(LEAST, MOST))
    }
}

/// The new share after a key, given the current one in percent; `None` for other keys.
fn moved(axis: Axis, key: &str, now: i32) -> Option<i32> {
    let (less, more) = match axis {
        Axis::Across => ("ArrowLeft", "ArrowRight"),
        Axis::Down => ("ArrowUp", "ArrowDown"),
    };
    let next = match key {
        key if key == less => now - STEP,
        key if key == more => now + STEP,
        "PageUp" => now - LEAP,
        "PageDown" => now + LEAP,
        "Home" => LEAST,
        "End" => MOST,
        _ => return None,
    };
    Some(next.clamp(LEAST, MOST))
}

#[component]
pub fn Separator(axis: Axis, label: &'static str, controls: Pane) -> impl IntoView {
    let layout: Layout = expect_context();
    let (_, set_stored_sizes) = use_setting(Kind::Panes, Sizes::default());
    let store_sizes = move || set_stored_sizes.set(untrack(|| layout.room().sizes()));

    let choose = move |share| {
        axis.choose(layout, share);
        store_sizes();
    };
    let key = move |event: KeyboardEvent| {
        let next = axis.measure(&event, None).and_then(|share| moved(axis, &event.key(), share));
        if next.is_some() || event.key() == "Enter" {
            event.prevent_default();
            choose(next);
        }
    };
    let dragging = RwSignal::new(false);
    let down = move |event: PointerEvent| {
        if let Some(element) = event.target().and_then(|target| target.dyn_into::<Element>().ok()) {
            // Without pointer capture, dragging ends at the separator's edge, which is inconvenient but works.
            let _ = element.set_pointer_capture(event.pointer_id());
            dragging.set(true);
            event.prevent_default();
        }
    };
    let drag = move |event: PointerEvent| {
        if dragging.get_untracked() {
            axis.choose(layout, axis.measure(&event, Some((event.client_x().into(), event.client_y().into()))));
        }
    };
    let up = move |_: PointerEvent| {
        dragging.set(false);
        store_sizes();
    };
    // A separator between panes side by side is vertical.
    let orientation = if axis == Axis::Across { "vertical" } else { "horizontal" };
    view! {
        <div
            role="separator"
            tabindex="0"
            class="separator"
            class:dragging=move || dragging.get()
            aria-label=label
            aria-orientation=orientation
            aria-controls=controls.id()
            aria-valuemin=LEAST.to_string()
            aria-valuemax=MOST.to_string()
            aria-valuenow=move || axis.share(layout).to_string()
            title="Drag to set the size. Double-click or press Enter to reset it."
            on:dblclick=move |_| choose(None)
            on:keydown=key
            on:pointerdown=down
            on:pointermove=drag
            on:pointerup=up
            on:pointercancel=up
        ></div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(axis: Axis, key: &str, expected: Option<i32>) {
        assert_eq!(moved(axis, key, 50), expected, "{axis:?} {key}");
    }

    #[test]
    fn only_arrow_keys_along_the_axis_move_the_separator() {
        check(Axis::Across, "ArrowRight", Some(52));
        check(Axis::Across, "ArrowLeft", Some(48));
        check(Axis::Across, "ArrowUp", None);
        check(Axis::Down, "ArrowDown", Some(52));
        check(Axis::Down, "ArrowLeft", None);
        check(Axis::Down, "Home", Some(LEAST));
        check(Axis::Across, "PageDown", Some(60));
        check(Axis::Across, "x", None);
    }

    #[test]
    fn every_pane_keeps_a_minimum_size() {
        assert_eq!(moved(Axis::Across, "ArrowLeft", LEAST), Some(LEAST));
        assert_eq!(moved(Axis::Down, "PageDown", MOST - 1), Some(MOST));
    }
}
