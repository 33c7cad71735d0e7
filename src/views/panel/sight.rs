//! The panel takes room from its pane. What has opened it stays in sight.

use crate::base::{
    component::{is_meant, named},
    dom,
};
use leptos::prelude::document;
use protocol::Part;
use web_sys::Element;

/// The elements that match a selector and are not hidden.
fn drawn(selector: &str) -> impl Iterator<Item = Element> {
    let all = document().body().map(|body| dom::all(&body, selector));
    all.into_iter().flatten().filter(|element| element.get_bounding_client_rect().width() > 0.0)
}

/// The button of a part in the visible view.
fn button(part: &Part) -> Option<Element> {
    drawn(&format!(".stage [data-component=\"{part}\"]")).next()
}

fn card() -> Option<Element> {
    let open = ".object-card[aria-expanded=true]";
    drawn(&format!("{open}:focus")).chain(drawn(&format!("{open}[tabindex='0']"))).chain(drawn(open)).next()
}

/// Where the focus returns when the panel closes.
pub fn opener(part: &Part) -> Option<Element> {
    button(part).or_else(card).or_else(|| drawn(".views [aria-selected=true]").next())
}

/// Scrolls the pane of a panel that has just opened.
pub fn keep(part: &Part) {
    // A fault of a node's component shows in the pods of that node.
    let node = part.node().and_then(|node| button(&Part::Node(node.into())));
    let is_in_view = |card: &Element| card.matches(":focus, .stage *") == Ok(true);
    // An instruction often ends in a command to run.
    let instruction = instruction(part);
    let block = instruction.as_ref().and_then(Element::next_element_sibling);
    [block, instruction, node, button(part), card().filter(is_in_view)].iter().flatten().for_each(dom::keep_in_sight);
}

/// The paragraph of a note that was on the screen and names a part or its node. Of several, one that also names a button
/// is an instruction.
fn instruction(part: &Part) -> Option<Element> {
    let pane = drawn(".pane-notes > .panel").next()?.parent_element()?.get_bounding_client_rect();
    let names_it = |link: &Element| {
        let linked = link.get_attribute("data-component").map(|id| named(&id));
        linked.is_some_and(|linked| {
            is_meant(&linked, part) || matches!(&linked, Part::Node(node) if part.node() == Some(node))
        })
    };
    let links = drawn(".pane-notes > :not(.panel) a[data-component]").filter(names_it);
    let links = links.filter(|link| (pane.top()..pane.bottom()).contains(&link.get_bounding_client_rect().top()));
    let paragraphs = links.filter_map(|link| link.closest("p, li, td").ok()?);
    paragraphs.max_by_key(|text| [":focus", "strong"].map(|mark| dom::query(text, mark).is_some()))
}
