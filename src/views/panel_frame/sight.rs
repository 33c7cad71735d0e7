//! What has led to a panel stays in sight.

use crate::base::{
    component::{is_meant, named},
    dom,
};
use leptos::prelude::document;
use protocol::Part;
use web_sys::Element;

/// What is selected in the picture.
const SELECTED: &str = ":is(.stage, .scene-picture, .drill-state) \
    :is(:is([role=button], [data-selects])[aria-pressed=true], .object-card[aria-expanded=true])";

/// The elements that match a selector and are not hidden.
fn drawn(selector: &str) -> impl Iterator<Item = Element> {
    let all = document().body().map(|body| dom::all(&body, selector));
    all.into_iter().flatten().filter(|element| element.get_bounding_client_rect().width() > 0.0)
}

/// The button of the selection in the visible picture.
pub fn button(part: Option<&Part>) -> Option<Element> {
    let name = part.map(Part::to_string);
    let named = drawn(".stage [data-component]").filter(|element| element.get_attribute("data-component") == name);
    named.chain(drawn(SELECTED)).next()
}

/// Scrolls the text and the picture for a panel that has just opened. A task's card keeps itself in view.
pub fn keep(part: Option<&Part>) {
    let instruction = part.filter(|_| drawn("[data-has-task], .architecture").next().is_none()).and_then(instruction);
    // An instruction often ends in a command to run.
    let block = instruction.as_ref().and_then(Element::next_element_sibling);
    [block, instruction, button(part)].iter().flatten().for_each(dom::keep_in_sight);
}

/// The paragraph of a note that was on the screen and names a part or its node. Of several, one that also names a button
/// is an instruction.
fn instruction(part: &Part) -> Option<Element> {
    let pane = drawn(".below-text").next()?.parent_element()?.get_bounding_client_rect();
    let names_it = |link: &Element| {
        let linked = link.get_attribute("data-component").map(|id| named(&id));
        linked.is_some_and(|linked| {
            is_meant(&linked, part) || matches!(&linked, Part::Node(node) if part.node() == Some(node))
        })
    };
    let links = drawn(".pane-notes > :not(.panel-place) a[data-component]").filter(names_it);
    let links = links.filter(|link| (pane.top()..pane.bottom()).contains(&link.get_bounding_client_rect().top()));
    let paragraphs = links.filter_map(|link| link.closest("p, li, td").ok()?);
    paragraphs.max_by_key(|text| [":focus", "strong"].map(|mark| dom::query(text, mark).is_some()))
}
