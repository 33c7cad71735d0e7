//! Draws the hints of a lab or an incident. The page has all of them (`lesson::html::hints`), and the style sheet hides
//! those that are not marked as shown.

use crate::base::{
    dom,
    paint::{Create, el},
};
use leptos::prelude::*;
use page::exercise::{HintOffer, Ladder};
use web_sys::{Element, Event};

/// The hints in a group. A hint can have lists of its own.
const HINTS: &str = ":scope > ol > li";

/// What the section shows.
#[derive(Clone, PartialEq)]
pub struct HintsView {
    /// The number of visible hints in each group.
    pub shown: Vec<usize>,
    pub offer: HintOffer,
    pub can_ask_why: bool,
}

fn section() -> Option<Element> {
    dom::query(&super::list::page()?, ".hints")
}

fn groups() -> Vec<Element> {
    section().iter().flat_map(|section| dom::all(section, ".hint-group")).collect()
}

/// The groups of hints on the page of a lab.
pub fn ladders() -> Vec<Ladder> {
    let ladder = |group: &Element| Ladder {
        items: group
            .get_attribute("data-items")
            .iter()
            .flat_map(|items| items.split(' '))
            .flat_map(str::parse)
            .collect(),
        length: dom::all(group, HINTS).len(),
        ends_with_commands: dom::query(group, "[data-commands]").is_some(),
    };
    groups().iter().map(ladder).collect()
}

/// The `why` command of the group at a position, with the values of the session.
pub fn why_command(group: usize) -> Option<String> {
    dom::query(groups().get(group)?, "[data-why]")?.text_content()
}

/// Adds the buttons to the section, and keeps it up to date.
pub fn draw(state: Memo<HintsView>, ask_hint: impl Fn() + 'static, ask_why: impl Fn() + 'static) {
    let has_buttons = RwSignal::new(false);
    // The section gets into the page after this call.
    dom::after(0, move || {
        has_buttons.update(|has| *has = add_buttons(Box::new(ask_hint), Box::new(ask_why)).is_some())
    });
    Effect::new(move |_| {
        if has_buttons.get() {
            state.with(update);
        }
    });
}

fn add_buttons(ask_hint: Box<dyn Fn()>, ask_why: Box<dyn Fn()>) -> Option<()> {
    let actions = el("div", "actions").add_to(&section()?)?;
    for (label, ask) in [("Show a hint", ask_hint), ("Ask Why?", ask_why)] {
        let button = el("button", "button").with("type", "button").text(label).add_to(&actions)?;
        dom::listen(&button, "click", move |_: Event| ask());
    }
    Some(())
}

fn update(state: &HintsView) {
    let mut newest = None;
    for (group, count) in groups().iter().zip(&state.shown) {
        let _ = group.class_list().toggle_with_force("shown", *count > 0);
        for (at, hint) in dom::all(group, HINTS).into_iter().enumerate() {
            let was_shown = hint.class_list().contains("shown");
            if hint.class_list().toggle_with_force("shown", at < *count) == Ok(true) && !was_shown {
                newest = Some(hint);
            }
        }
    }

    let buttons = section().map(|section| dom::all(&section, ":scope > .actions > button"));
    let Some([hint_button, why_button]) = buttons.as_deref() else { return };
    let (label, is_enabled) = match state.offer {
        HintOffer::First => ("Show a hint", true),
        HintOffer::Another => ("Show another hint", true),
        HintOffer::Commands => ("Show the commands", true),
        HintOffer::Checking => ("Looking at your cluster…", false),
        HintOffer::Exhausted => ("That was the last hint", false),
        HintOffer::Done => ("No hint is needed now", false),
        HintOffer::DeadEnd => ("Go back to get more hints", false),
    };
    dom::text_if_changed(hint_button, label);
    // Disabling the button would lose the focus.
    dom::set_if_changed(hint_button, "aria-disabled", &(!is_enabled).to_string());
    let _ = why_button.toggle_attribute_with_force("hidden", !state.can_ask_why);

    // A hint that comes back because its item is missed again must not move the page.
    if let Some(hint) = newest.filter(|_| hint_button.matches(":focus") == Ok(true)) {
        dom::keep_in_sight(hint_button);
        dom::keep_in_sight(&hint);
    }
}
