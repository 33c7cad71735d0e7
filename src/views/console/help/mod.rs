//! Tips below the output, and lines word by word. This code is in the part `views`.

mod explanations;
mod tips;

use super::{Output, PROMPT};
use crate::base::{dom, lazy::LazyView, paint};
use crate::link::world_link::ConsoleFacet;
use crate::views::help::FILL;
use explanations::Explanations;
use leptos::prelude::*;
use protocol::ToWorld;
use protocol::help::{Answer, Request};
use protocol::objects::Packed;
use tips::Tips;
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Element, KeyboardEvent, MouseEvent};

#[wasm_split(views, fallible)]
pub fn lazy_help() -> LazyView {
    Ok(ViewFn::from(Help))
}

/// The button that explains a line. It also connects the console and the blocks of a page to the world's answers.
#[component]
fn Help() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output: Output = expect_context();
    let tips = Tips::new(world, output);
    let explanations = Explanations::new(world, output);

    Effect::new(move |_| {
        let answers = world.help.get();
        if !answers.is_empty() {
            world.help.update(Vec::clear);
        }

        for answer in answers.iter().filter_map(Packed::open) {
            match answer {
                Answer::Tips(found) => tips.show(found),
                Answer::Words { id, words } => explanations.show(id, &words),
            }
        }
    });

    let click = move |event: MouseEvent| {
        if is_inside(&event, ".explain-button") {
            return explanations.follow_buttons();
        }

        let Some(action) = paint::pressed(event.target()).filter(|_| is_inside(&event, ".console-log")) else { return };
        match action.strip_prefix(FILL) {
            Some(command) => world.draft.set(Some(command.to_owned())),
            None if action == tips::SWITCH => tips.switch(),
            None if action == explanations::CLOSE => explanations.close(),
            None => {}
        }
    };

    let key = move |event: KeyboardEvent| {
        if !is_inside(&event, &format!("#{PROMPT}")) || is_exam_running() || untrack(|| world.takes_keys()) {
            return;
        }

        match event.key().as_str() {
            "F1" => explanations.explain_prompt(),
            "Enter" if event.alt_key() => tips.take_command(),
            _ => return,
        }
        event.prevent_default();
    };

    if let Some(page) = dom::document() {
        dom::listen(&page, "click", click);
        dom::listen(&page, "keydown", key);
    }

    view! {
        <button
            type="button"
            class="button small explain-line"
            title="Explains the line at the prompt, or your last command, word by word (F1)"
            aria-label="Explain"
            aria-keyshortcuts="F1"
            on:click=move |_| explanations.explain_prompt()
        >
            "Explain"
        </button>
    }
}

fn is_inside(event: &web_sys::Event, selector: &str) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| matches!(target.closest(selector), Ok(Some(_))))
}

/// The elements of the page that match a selector.
fn on_page(selector: &str) -> Vec<Element> {
    let root = dom::document().and_then(|page| page.document_element());
    root.map_or_else(Vec::new, |root| dom::all(&root, selector))
}

/// While the page has these classes, `style/help.css` hides all help.
fn is_exam_running() -> bool {
    !on_page("body.in-exam, body.in-lab-exam").is_empty()
}

fn ask(world: ConsoleFacet, request: &Request) {
    world.send(&ToWorld::Help(Packed::of(request)));
}
