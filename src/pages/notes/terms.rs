//! The terms of the glossary in a text, whose explanations open right after them.

use crate::base::{
    dom,
    island::{Mount, Place},
};
use crate::views::hooks::closest;
use leptos::{ev, prelude::*};
use web_sys::Element;

const TERM: &str = ".term[title]";

/// Listens at the root, because quizzes add terms later.
#[component]
pub fn Terms(root: Place) -> impl IntoView {
    let open = RwSignal::new(Vec::<Place>::new());
    let owner = Owner::current().expect("a component has an owner");
    let toggle = move |term: Element| {
        open.update(|open| match open.iter().position(|place| place.element() == term) {
            Some(index) => _ = open.remove(index),
            None => open.push(owner.with(|| Place::new(term))),
        });
    };

    let toggle_by_key = toggle.clone();
    dom::listen(root.element(), ev::click, move |event| closest(&event, TERM).into_iter().for_each(&toggle));
    dom::listen(root.element(), ev::keydown, move |event| {
        if let Some(term) = closest(&event, TERM).filter(|_| matches!(event.key().as_str(), "Enter" | " ")) {
            event.prevent_default();
            toggle_by_key(term);
        }
    });

    view! { <For each=move || open.get() key=|term| *term children=|term| view! { <Explanation term /> } /> }
}

/// Shows the sentence that is otherwise the tooltip of a term.
#[component]
fn Explanation(term: Place) -> impl IntoView {
    let sentence = term.element().get_attribute("title");
    dom::set(&term.element(), "aria-expanded", "true");
    on_cleanup(move || dom::set(&term.element(), "aria-expanded", "false"));

    view! {
        <Mount at=term after=true>
            <span class="term-note" role="note">{sentence}</span>
        </Mount>
    }
}
