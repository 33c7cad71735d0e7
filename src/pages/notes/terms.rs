//! The terms of the glossary in a text, whose explanations open at the end of their paragraph.

use crate::base::{
    dom,
    island::{Mount, Place},
};
use crate::views::{hooks::closest, task_bar::TaskPlace};
use leptos::{ev, prelude::*};
use web_sys::Element;

const TERM: &str = ".term[title]";

/// Listens at the root, because quizzes add terms later, and in the place to which a task's card moves.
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

    // Texts can be nested, and only one of them may answer.
    let press = move |event: &web_sys::Event| {
        if let Some(term) = closest(event, TERM).filter(|_| !event.default_prevented()) {
            event.prevent_default();
            toggle(term);
        }
    };
    for host in [root.element(), expect_context::<TaskPlace>().element()] {
        let (click, key) = (press.clone(), press.clone());
        dom::listen(host.clone(), ev::click, move |event| click(&event));
        dom::listen(host, ev::keydown, move |event| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                key(&event);
            }
        });
    }

    view! { <For each=move || open.get() key=|term| *term children=|term| view! { <Explanation term /> } /> }
}

/// Shows the sentence that is otherwise the tooltip of a term.
#[component]
fn Explanation(term: Place) -> impl IntoView {
    let paragraph = term.element().closest("p, li, td, th, dd, div").ok().flatten().map_or(term, Place::new);
    let word = term.element().text_content();
    let sentence = term.element().get_attribute("title");
    dom::set(&term.element(), "aria-expanded", "true");
    on_cleanup(move || dom::set(&term.element(), "aria-expanded", "false"));

    view! {
        <Mount at=paragraph>
            <span class="term-note" role="note"><dfn>{word}</dfn>" "{sentence}</span>
        </Mount>
    }
}
