//! Tips below the output, and lines word by word. This code is in the part `views`.

mod cards;
mod explanations;
mod tips;

pub(crate) use explanations::{Explanations, lazy_explanation};

use super::{Output, keys::Keys, type_on};
use crate::base::{
    dom,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::ConsoleFacet;
use cards::Cards;
use explanations::Explanation;
use leptos::{either::Either, ev, prelude::*};
use leptos_use_event_listener::use_event_listener;
use protocol::ToWorld;
use protocol::help::{Answer, Request};
use protocol::objects::Packed;
use tips::{TipSwitch, Tips};
use web_sys::Element;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_help() -> LazyView {
    Ok(ViewFn::from(Help))
}

/// The button that explains a line. It also connects the console and the blocks of a page to the world's answers.
#[component]
fn Help() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output: Output = expect_context();
    let prompt = expect_context::<Keys>().area;
    let explanations: Explanations = expect_context();
    let cards = Cards::new();
    let tips = Tips::new(world, output, cards);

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

    let open_card = StoredValue::new_local(None::<Element>);
    let close = move || {
        open_card.write_value().take().inspect(Element::remove);
        type_on();
    };

    // Explains the line at the prompt, or else the last command.
    let explain_prompt = move || {
        close();
        let terminal = world.terminals.active.get_untracked();
        let Some((log, prompt)) = output.of(terminal).zip(prompt.get_untracked()) else { return };
        let line = page::help::line_to_explain(prompt.value(), world.past_lines(terminal));

        log.after_output(Box::new(move |root, _| {
            let card = cards.insert(root, None, || view! { <PromptCard line tips on_close=close /> });
            std::mem::replace(&mut *open_card.write_value(), card).inspect(Element::remove);
        }));
        log.to_end();
    };

    let _ = use_event_listener(prompt, ev::keydown, move |event| {
        match event.key().as_str() {
            _ if untrack(|| world.takes_keys()) => return,
            "F1" if !is_exam_running() => explain_prompt(),
            "Enter" if event.alt_key() && !is_exam_running() => tips.take_command(),
            _ => return,
        }
        event.prevent_default();
    });

    view! {
        <button
            type="button"
            class="button small explain-line"
            title="Explains the line at the prompt, or your last command, word by word (F1)"
            aria-label="Explain"
            aria-keyshortcuts="F1"
            on:click=move |_| explain_prompt()
        >
            "Explain"
        </button>
    }
}

/// The explanation at the end of the log.
#[component]
fn PromptCard(
    /// `None` if nothing was typed yet.
    line: Option<String>,
    tips: Tips,
    #[prop(into)] on_close: Callback<()>,
) -> impl IntoView {
    let content = match line {
        Some(line) => Either::Left(view! { <Explanation line /> }),
        None => Either::Right(view! {
            <div>"Type a command, and select Explain to see what each word does. Nothing runs."</div>
        }),
    };

    view! {
        <div class="gloss-card" role="group" aria-label="Word by word">
            {content}
            <p class="gloss-controls">
                <TipSwitch tips />
                <button type="button" class="gloss-close" on:click=move |_| on_close.run(())>"Close"</button>
            </p>
        </div>
    }
}

/// The elements of the page that match a selector.
fn on_page(selector: &str) -> Vec<Element> {
    let root = document().document_element();
    root.map_or_else(Vec::new, |root| dom::all(&root, selector))
}

/// While the page has these classes, `style/help.css` hides all help.
fn is_exam_running() -> bool {
    !on_page("body.in-exam, body.in-lab-exam").is_empty()
}

fn ask(world: ConsoleFacet, request: &Request) {
    world.send(&ToWorld::Help(Packed::of(request)));
}
