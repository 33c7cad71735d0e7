//! What a turn shows besides its verdict: the model answer, tips, and lines word by word.

use super::link::RoundLink;
use super::text::CommandLine;
use crate::base::dom;
use crate::base::voice::say_changes;
use crate::views::help::{TipCard, WordByWord};
use crate::views::hooks::in_next_frame;
use leptos::{html::Div, prelude::*};
use page::drills::{Purpose, Turn};
use protocol::help::Word;

/// The line to type or to press, in the task bar, where a phone's keyboard leaves it in sight.
#[component]
pub fn ModelLine(link: RoundLink) -> impl IntoView {
    let model = link.select_turn(Turn::model_line);
    let draw = move |(label, line): (&'static str, String)| {
        let command = line.clone();
        view! {
            <p class="drill-answer">
                <span>{label}</span>" "
                <button type="button" title="Put at the prompt" on:click=move |_| link.field.fill(command.clone())>
                    <CommandLine line />
                </button>
            </p>
        }
    };
    view! { <div id="drill-example">{move || model.get().map(draw)}</div> }
}

/// The tips on the latest answer, and the model answer or your own line word by word.
#[component]
pub fn Explanations(link: RoundLink) -> impl IntoView {
    let tips = link.select_turn(|turn| turn.tips().to_vec());
    let line_words = link.select_turn(|turn| turn.line_words.clone());
    let model_words = link.select_turn(|turn| {
        let is_needed = turn.purpose == Purpose::Example || turn.solution().is_none();
        if is_needed { turn.model_words.clone() } else { Vec::new() }
    });

    let status = NodeRef::<Div>::new();
    Effect::new(move || {
        // With `||`, a tip would keep the effect from following the words.
        let has_news = tips.read().len() + line_words.read().len() > 0;
        if let Some(status) = status.get().filter(|_| has_news) {
            in_next_frame(move || dom::keep_in_sight(&status));
        }
    });

    let on_fill = Callback::new(move |command| link.field.fill(command));
    let gloss = |title: &'static str, words: Vec<Word>| {
        (!words.is_empty())
            .then(|| view! { <div class="drill-words"><p class="eyebrow">{title}</p><WordByWord words /></div> })
    };

    view! {
        <div role="status" aria-live="off" node_ref=status use:say_changes>
            {move || tips.get().into_iter().map(|tip| view! { <TipCard tip on_fill /> }).collect_view()}
            {move || gloss("Your line", line_words.get())}
        </div>
        {move || gloss("The answer", model_words.get())}
    }
}
