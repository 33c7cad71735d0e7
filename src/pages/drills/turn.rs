//! The current turn of a round: its task, its console and its buttons.

use super::prompt::{Keys, Prompt};
use super::text::Heading;
use super::verdict::{Example, Response};
use super::{Setting, changes::Changes, link::RoundLink, log::Log, progress::Dots};
use crate::base::{dom, flow::FlowLink, route::Route};
use crate::views::hooks::{closest, in_next_frame};
use crate::views::prose::Prose;
use leptos::{html::Div, prelude::*};
use page::drills::{Command, Event, Purpose, Turn};
use web_sys::MouseEvent;

const HINT: &str = "`Tab` completes, also names from the task. `↑` repeats. `Esc` clears. `F1` explains your line. \
                    `?` and `Enter` show an answer.";

fn placeholder(turn: &Turn) -> &'static str {
    match turn.solution() {
        Some(_) => "Press Enter to go on",
        None if turn.purpose == Purpose::Example => "Type it yourself",
        None => "Type one command",
    }
}

/// A phone closes its keyboard when the prompt loses the focus.
fn keep_focus_in_prompt(event: MouseEvent) {
    if closest(&event, "button, .drill-task code").is_some() {
        event.prevent_default();
    }
}

/// Its elements stay the same from one turn to the next.
#[component]
pub fn CurrentTurn(link: RoundLink) -> impl IntoView {
    let field = link.field;
    let on_event = Callback::new(move |event| {
        field.focus();
        link.send(event);
    });
    let on_insert = Callback::new(move |text: String| {
        field.focus();
        field.insert(&text);
    });

    let task = link.select_turn(|turn| turn.question.as_ref().map(|question| question.task()));
    let tool = link.select_turn(|turn| turn.deck.tool.clone());
    let choices = link.select(|round| round.completions().join("  "));

    // An example stands above the prompt. What you ask for later goes below, so that the prompt stays in its place.
    view! {
        <div class="drill-round" data-tool=tool on:mousedown=keep_focus_in_prompt>
            <div class="drill-main">
                <Top link />
                <Heading setting=link.setting attr:id="drill-task" attr:aria-live="polite" attr:aria-atomic="true">
                    {move || task.get().map(|text| view! { <Prose text on_pick=on_insert /> })}
                    <Show when=move || task.read().is_none()>
                        <span class="drill-waiting">"Preparing the cluster…"</span>
                    </Show>
                </Heading>
                <Example link />
                <div class="drill-console">
                    <Log link />
                    <Prompt field placeholder=link.select_turn(placeholder) on_event />
                    <p class="drill-candidates" translate="no">{choices}</p>
                    <Keys field tool on_insert on_event />
                </div>
                <Response link />
                <Buttons link on_event />
                <p class="drill-hint" id="drill-hint"><Prose text=HINT /></p>
            </div>
            <Changes link />
        </div>
    }
}

/// The subject of the turn and its place in the round. Each turn begins with it in sight, and the focus in the prompt.
#[component]
fn Top(link: RoundLink) -> impl IntoView {
    let top = NodeRef::<Div>::new();
    // A frame that has just loaded must not take the focus from the page around it.
    let waits_for_learner = link.router.embedded && link.setting == Setting::Page;
    Effect::new(move || {
        let may_focus = link.turns_begun.get() > 1 || !waits_for_learner;
        if let Some(top) = top.get().filter(|_| may_focus) {
            in_next_frame(move || {
                link.field.focus();
                dom::keep_in_sight(&top);
            });
        }
    });

    let badge = link.select_turn(|turn| match turn.purpose {
        Purpose::Example => Some("New command"),
        Purpose::Recall => Some("Now from memory"),
        Purpose::Question => None,
    });
    let is_old = link.select_turn(|turn| turn.deck.old_release().is_some());
    let subject = link.select_turn(|turn| format!("{} · {}", turn.deck.tool, turn.deck.title));

    view! {
        <div class="drill-top" node_ref=top>
            <p>
                {move || badge.get().map(|text| view! { <strong class="drill-badge">{text}</strong> })}
                <Show when=move || is_old.get()><strong class="drill-badge">"Old release"</strong></Show>
                <span>{subject}</span>
            </p>
            <Dots link />
        </div>
    }
}

#[component]
fn Buttons(link: RoundLink, on_event: Callback<Event>) -> impl IntoView {
    let field = link.field;
    let is_solved = link.select_turn(|turn| turn.solution().is_some());
    let is_revealed = link.select_turn(|turn| turn.is_revealed);
    let is_example = link.select_turn(|turn| turn.purpose == Purpose::Example);
    let note = link.select_turn(|turn| turn.drill.notes.first().cloned());

    let ask = move |command| on_event.run(Event::Command(command));
    let run_or_go_on = move |_| if is_solved.get() { ask(Command::Next) } else { on_event.run(field.submit()) };
    let reveal_or_skip = move |_| ask(if is_revealed.get() { Command::Next } else { Command::Reveal });
    let explain_button = move || {
        let explain = move |_| ask(Command::Explain(field.line().text));
        view! {
            <button type="button" class="button" title="Explain your line word by word" on:click=explain>
                "Explain"
            </button>
        }
    };
    // In another tab, so that the round goes on.
    let note_link = move || {
        let href = link.router.href(&Route::Note(note.get().filter(|_| link.setting == Setting::Page)?));
        Some(view! { <a href=href target="_blank">"Read the note"</a> })
    };

    view! {
        <div class="drill-buttons">
            <button type="button" class="button primary" on:click=run_or_go_on>
                {move || if is_solved.get() { "Next" } else { "Run" }}
            </button>
            <Show when=move || !is_solved.get()>
                <button type="button" class="button" on:click=reveal_or_skip>
                    {move || if is_revealed.get() { "Skip" } else { "Show an answer" }}
                </button>
            </Show>
            <Show when=move || is_example.get() fallback=explain_button>
                <button type="button" class="button" on:click=move |_| ask(Command::SkipExamples)>
                    "Skip all examples"
                </button>
            </Show>
            {note_link}
        </div>
    }
}
