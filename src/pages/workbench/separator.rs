//! A separator that can be moved with pointer and keyboard.

use crate::base::{
    dom,
    layout::{Layout, PageKind, Pane},
};
use crate::link::store::{Kind, use_setting};
use leptos::prelude::*;
use page::room::{Event, Sizes};
use page::separator::{Axis, LEAST, MOST, moved};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, PointerEvent};

/// The size that a separator sets on this page.
fn size_of(sizes: &mut Sizes, axis: Axis, layout: Layout) -> &mut Option<i32> {
    match axis {
        Axis::Across => &mut sizes.notes_width,
        Axis::Down if layout.is_etcd() => &mut sizes.etcd_height,
        Axis::Down => &mut sizes.cluster_height,
    }
}

/// The share of the first pane in percent, if you have chosen one.
pub fn chosen_share(axis: Axis, layout: Layout) -> Option<i32> {
    *size_of(&mut layout.room().sizes(), axis, layout)
}

/// The same, or else the usual one.
pub fn share(axis: Axis, layout: Layout) -> i32 {
    chosen_share(axis, layout).unwrap_or(match axis {
        // The figures of the essay need a larger share, and so does the text in a frame.
        Axis::Across if layout.kind.get() == PageKind::Essay || layout.situation.read().is_embedded => 44,
        Axis::Across => 38,
        Axis::Down if layout.is_etcd() => 55,
        Axis::Down if layout.kind.get().is_lab() => 48,
        Axis::Down if dom::matches_media("(min-height: 640px)") => 67,
        Axis::Down => 70,
    })
}

/// Fixes the share, or returns to the usual one.
fn set_share(axis: Axis, layout: Layout, share: Option<i32>) {
    let mut sizes = untrack(|| layout.room().sizes());
    untrack(|| *size_of(&mut sizes, axis, layout) = share);
    layout.report(Event::Resized(sizes));
}

/// The share at a point of the window, or else at the separator that an event is about.
fn measure(axis: Axis, layout: Layout, event: &web_sys::Event, point: Option<(f64, f64)>) -> Option<i32> {
    let slot = event.target()?.dyn_into::<Element>().ok()?.parent_element()?;
    let line = slot.get_bounding_client_rect();
    let (x, y) = point.unwrap_or((line.left(), line.top()));

    let container = slot.closest("main").ok()??.get_bounding_client_rect();
    let fraction = match axis {
        Axis::Across => (x - container.left()) / container.width(),
        // That page scrolls, so only the window has a height to share.
        Axis::Down if untrack(|| layout.is_etcd()) => {
            let picture = slot.previous_element_sibling()?.get_bounding_client_rect();
            (y - picture.top()) / window().inner_height().ok()?.as_f64()?
        }
        Axis::Down => (y - container.top()) / container.height(),
    };
    Some(((fraction * 100.0).round() as i32).clamp(LEAST, MOST))
}

#[component]
pub fn Separator(axis: Axis, label: &'static str, controls: Pane) -> impl IntoView {
    let layout: Layout = expect_context();
    let (_, set_stored_sizes) = use_setting(Kind::Panes, Sizes::default());
    let store_sizes = move || set_stored_sizes.set(untrack(|| layout.room().sizes()));

    let choose = move |share| {
        set_share(axis, layout, share);
        store_sizes();
    };
    let key = move |event: KeyboardEvent| {
        let next = measure(axis, layout, &event, None).and_then(|share| moved(axis, &event.key(), share));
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
            set_share(
                axis,
                layout,
                measure(axis, layout, &event, Some((event.client_x().into(), event.client_y().into()))),
            );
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
            aria-valuenow=move || share(axis, layout).to_string()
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
