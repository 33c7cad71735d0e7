//! The view as one tab stop: the arrow keys move the focus between its cards.

use super::lines::CARD;
use crate::base::dom;
use leptos::prelude::document;
use picture::layout::Rect;
use protocol::objects::ObjectsView;
use wasm_bindgen::JsCast;
use web_sys::Element;

/// The class of the buttons that share the tab stop.
const STOP: &str = "object-stop";

fn focused(host: &Element) -> Option<Element> {
    document().active_element().filter(|active| host.contains(Some(active)) && active.class_list().contains(STOP))
}

/// Gives the tab stop to the focused card. Otherwise it stays where it is, or goes to the first card.
pub(super) fn keep_stop(host: &Element) {
    let old = dom::query(host, &format!(".{STOP}[tabindex=\"0\"]"));
    let new = focused(host).or_else(|| old.clone()).or_else(|| dom::query(host, &format!(".{STOP}")));
    if old != new {
        old.iter().for_each(|old| dom::set(old, "tabindex", "-1"));
        new.iter().for_each(|new| dom::set(new, "tabindex", "0"));
    }

    // A card that moves to another place is drawn again, and `js/focus.js` finds it there.
    if let Some(focused) = focused(host) {
        let same = focused.get_attribute(CARD).map(|id| format!("[{CARD}=\"{id}\"]"));
        dom::set_if_changed(host, "data-keeps-focus", &same.unwrap_or_default());
    }
}

/// Moves the focus for a key, and returns whether the key is for that. Up and down go through all cards in order, left
/// and right to the nearest one on that side.
pub(super) fn step(host: &Element, key: &str) -> bool {
    let (Some(from), Ok(found)) = (focused(host), host.query_selector_all(&format!(".{STOP}"))) else { return false };
    let all: Vec<Element> = (0..found.length())
        .filter_map(|at| found.get(at)?.dyn_into().ok())
        .filter(|one: &Element| one.client_width() > 0)
        .collect();
    let at = all.iter().position(|one| *one == from).unwrap_or(0);
    let (next, previous) = (all.get(at + 1), at.checked_sub(1).and_then(|at| all.get(at)));
    let here = dom::area(&from);
    let nearest = |gap: fn(Rect, Rect) -> f32| {
        let distances = all.iter().map(|one| (one, dom::area(one))).filter(|(_, there)| gap(here, *there) >= 0.0);
        let distances = distances.map(|(one, there)| (one, gap(here, there) + 2.0 * (there.y - here.y).abs()));
        distances.min_by(|one, other| one.1.total_cmp(&other.1)).map(|(one, _)| one)
    };
    let target = match key {
        "ArrowDown" => next,
        "ArrowUp" => previous,
        "ArrowRight" => nearest(|here, there| there.x - here.right()).or(next),
        "ArrowLeft" => nearest(|here, there| here.x - there.right()).or(previous),
        "Home" => all.first(),
        "End" => all.last(),
        _ => return false,
    };
    target.into_iter().for_each(dom::focus_element);
    true
}

/// Scrolls to an application that was not among the `known` ones, which are `None` before the first view.
pub(super) fn show_new(host: &Element, view: Option<&ObjectsView>, known: &mut Option<Vec<u64>>) -> Option<()> {
    let ids = |view: &ObjectsView| view.spaces.iter().flat_map(|space| &space.apps).map(|app| app.id).collect();
    let before = std::mem::replace(known, view.map(ids))?;
    let new = known.as_ref()?.iter().find(|id| !before.contains(id))?;
    let app = dom::query(host, &format!("[{CARD}=\"{new}\"]"))?.closest(".object-app, .object-chain").ok()??;
    dom::keep_in_sight(&app);
    Some(())
}
