//! Marks the cards that a step is about, and scrolls to them.

use super::lines::CARD;
use crate::base::dom;
use crate::link::world_link::{Known, Narrator, ObjectsFacet};
use crate::views::{diagram::emphasize, hooks::in_next_frame};
use leptos::{html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use lesson::spotlight::Spotlight;
use picture::{camera::gather, layout::Rect, subject::Lighting};
use protocol::{Part, objects::ObjectsView};
use web_sys::Element;

/// The element that scrolls. A live figure in a text has none.
const PANE: &str = ".object-pane";

/// Follows the subject for as long as the calling component exists.
pub(super) fn follow(host: NodeRef<html::Div>, objects: Memo<Option<ObjectsView>>, is_visible: Memo<bool>) {
    let page = ObjectsFacet::from_context().shown;
    // The reader may scroll away, until the subject or its place changes.
    let shown = StoredValue::new(None);
    let resized = Trigger::new();
    let find_pane = move || host.get_untracked()?.closest(PANE).ok()?;

    Effect::new(move || {
        if let Some(pane) = host.get().and_then(|_| find_pane()) {
            use_resize_observer(pane, move |_, _| resized.notify());
        }
    });
    Effect::new(move || {
        let is_lit = matches!(page.narrator.get(), Some(Narrator::Step | Narrator::Tip));
        let subject = if is_lit { page.subject.get() } else { Spotlight::default() };
        objects.track();
        resized.track();
        if !is_visible.get() {
            return shown.set_value(None);
        }

        in_next_frame(move || {
            let Some(pane) = find_pane() else { return };
            let area = objects.read_untracked().as_ref().and_then(|view| light(&pane, view, &subject));
            let now = area.map(|area| (subject, area.y as i32, area.h as i32, pane.client_height()));
            if let Some(area) = area.filter(|_| *shown.read_value() != now) {
                scroll_to(&pane, area);
            }
            shown.set_value(now);
        });
    });
}

/// Marks the cards. Returns the piece of the pane's content to show.
fn light(pane: &Element, view: &ObjectsView, subject: &Spotlight) -> Option<Rect> {
    if subject.is_whole_cluster() && dom::query(pane, "[data-emphasis]").is_none() {
        return None;
    }

    let window = dom::area(pane);
    let top = window.y - pane.scroll_top() as f32;
    let cards = view.spaces.iter().flat_map(|space| space.cards()).filter_map(|card| {
        let element = dom::query(pane, &format!("[{CARD}=\"{}\"]", card.id))?;
        let area = dom::area(&element);
        Some(((Part::of(&card.subject), Rect { y: area.y - top, ..area }), element))
    });
    let (drawn, elements): (Vec<_>, Vec<_>) = cards.unzip();

    let lighting = Lighting::new(subject, &drawn, &Known::default());
    elements.iter().zip(&lighting.parts).for_each(|(element, (_, emphasis))| emphasize(element, *emphasis));
    gather(&lighting.boxes, (window.w, window.h))
}

fn scroll_to(pane: &Element, area: Rect) {
    let (top, height) = (pane.scroll_top() as f32, pane.client_height() as f32);
    let is_in_view = area.y >= top && area.bottom() <= top + height;

    if !is_in_view && dom::query(pane, ":focus-visible").is_none() {
        pane.set_scroll_top((area.y - (height - area.h).max(0.0) / 2.0) as i32);
    }
}
