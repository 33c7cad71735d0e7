//! Shows the goal with which a session began, if its lab has changed since.

use super::values;
use crate::base::{
    dom,
    paint::{Create, el},
};
use crate::pages::{notes::lab, practice::ticks};
use lesson::exam::Values;
use page::kept::lab::outdated_goal;
use protocol::Session;
use wasm_bindgen::JsCast;
use web_sys::Element;

const CHANGED: &str = "This lab has changed since you started it. Your attempt keeps its cluster, its goal and its check, \
    but the other texts describe the new version. To get that version, start over.";
const JSON: &str = "You started this lab in an earlier version, so etcdctl prints objects as JSON here. A real cluster \
    stores them as Protobuf. To practice with that, start over.";

/// The items of the goal that the page came with, as plain text with these values.
pub fn published_items(values: &Values) -> Vec<String> {
    let text = |item: &Element| {
        let copy: Element = item.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
        dom::query(&copy, ".tick").iter().for_each(Element::remove);
        values::fill(&copy, values);
        Some(copy.text_content()?.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    ticks::items_in(".prose:not(.kept-goal)").iter().filter_map(text).collect()
}

/// `session` is the open one, if it belongs to this page's lab.
pub fn show(session: Option<&Session>, values: &Values) -> Option<()> {
    let section = ticks::section()?;
    let published = dom::query(&section, ".prose")?;
    dom::all(&section, ".kept-goal").iter().for_each(Element::remove);
    published.remove_attribute("hidden").ok()?;

    let session = session?;
    let explanation = if session.reads_objects_as_json() {
        JSON
    } else {
        let goal = outdated_goal(session.lab.as_ref()?, &values.fill_setup(lab::setup()?), &published_items(values))?;
        let items = goal.items.iter().map(|item| el("li", "").text(item)).collect();
        el("div", "prose kept-goal").kid(el("ul", "").kids(items)).add_to(&section)?;
        dom::set(&published, "hidden", "");
        CHANGED
    };
    el("p", "callout kept-goal").with("role", "note").text(explanation).add_to(&section).map(drop)
}
