//! The console's menu, tips below the output, and lines word by word. This code is in the part `views`.

mod cards;
mod explanations;
mod menu;
mod old_output;
mod popover;
mod tips;

pub(crate) use explanations::{Explanations, lazy_explanation};

use super::{Output, keys::Keys, type_on};
use crate::base::voice::say_changes;
use crate::base::{
    dom,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::ConsoleFacet;
use cards::Cards;
use explanations::Explanation;
use leptos::{either::Either, ev, html, prelude::*};
use leptos_use_event_listener::{UseEventListenerOptions, use_event_listener_with_options};
use menu::ToolMenu;
use protocol::ToWorld;
use protocol::help::{Answer, Request};
use protocol::objects::Packed;
use tips::Tips;
use web_sys::Element;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_help() -> LazyView {
    Ok(ViewFn::from(Help))
}

/// The menu, and the explanation of a line. It also connects the console and the blocks of a page to the world's answers.
#[component]
fn Help() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output: Output = expect_context();
    let prompt = expect_context::<Keys>().area;
    let explanations: Explanations = expect_context();
    let tips = Tips::new(world, output, Cards::new());
    old_output::listen();

    Effect::new(move |_| {
        let answers = world.help.get();
        if !answers.is_empty() {
            world.help.update(Vec::clear);
        }

        for answer in answers.iter().filter_map(Packed::open) {
            match answer {
                Answer::Tips(found) => tips.show(found),
                Answer::Words { id, words } => explanations.answer(id, words),
            }
        }
    });

    let card = NodeRef::<html::Div>::new();
    let line = RwSignal::new(None::<String>);
    let place_card = move || {
        let card = card.get_untracked()?;
        popover::place(&card, &prompt.get_untracked()?.parent_element()?);
        Some(card)
    };
    dom::listen(window(), ev::resize, move |_| _ = place_card());

    // Explains the line at the prompt, or else the last command.
    let explain = move || {
        let Some(prompt) = prompt.get_untracked() else { return };
        line.set(page::help::line_to_explain(prompt.value(), world.past_lines(world.terminals.active.get_untracked())));
        output.to_end();
        _ = place_card().map(|card| card.show_popover());
    };
    let hide = move || _ = card.get_untracked().map(|card| card.hide_popover());
    let close = move |_| {
        hide();
        type_on();
    };

    let key_down = move |event: web_sys::KeyboardEvent| {
        match event.key().as_str() {
            _ if untrack(|| world.takes_keys()) => return,
            "F1" if !is_exam_running() => explain(),
            "Enter" if event.alt_key() && !is_exam_running() => tips.take_command(),
            "Enter" => return hide(),
            "Escape" if card.get_untracked().is_some_and(|card| popover::is_open(&card)) => hide(),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    // These keys do not reach readline, for which Escape would change the meaning of the next one.
    _ = use_event_listener_with_options(
        prompt,
        ev::keydown,
        key_down,
        UseEventListenerOptions::default().capture(true),
    );

    let content = move || match line.get() {
        Some(line) => Either::Left(view! { <Explanation line /> }),
        None => Either::Right("Type a command first, and this shows what each word does. Nothing runs."),
    };

    view! {
        <div class="console-popover line-gloss" role="group" aria-label="Word by word" popover="auto" node_ref=card>
            <div use:say_changes>{content}</div>
            <button type="button" class="icon-button" aria-label="Close the explanation" on:click=close>"✕"</button>
        </div>
        <ToolMenu tips on_explain=explain />
    }
}

/// The elements of the page that match a selector.
fn on_page(selector: &str) -> Vec<Element> {
    let root = document().document_element();
    root.map_or_else(Vec::new, |root| dom::all(&root, selector))
}

/// While the page has this class, `style/help.css` hides all help.
fn is_exam_running() -> bool {
    !on_page("body.in-exam").is_empty()
}

fn ask(world: ConsoleFacet, request: &Request) {
    world.send(&ToWorld::Help(Packed::of(request)));
}
