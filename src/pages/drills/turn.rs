//! The current turn of a round: its task bar and its console.

use super::verdict::{Explanations, ModelLine};
use super::{Setting, changes::Changes, link::RoundLink, log::Log, progress::Dots};
use crate::base::button::Button;
use crate::base::voice::say_changes;
use crate::base::{dom, flow::FlowLink, layout::Layout, route::Route};
use crate::link::store;
use crate::pages::learning::NextUp;
use crate::views::hooks::{closest, in_next_frame};
use crate::views::prompt::{Keys, Prompt};
use crate::views::prose::Prose;
use crate::views::task_bar::{Placement, TaskBar};
use leptos::{html::Div, prelude::*};
use page::console::chips::Chip;
use page::drills::{Action, Command, Event, Purpose, Round, Turn};
use page::today::is_returning;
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
    if closest(&event, "button").is_some() {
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
    let on_pick = Callback::new(move |name: String| field.put(&Chip::name(&name)));

    let layout: Layout = expect_context();
    Effect::watch(move || field.track(), move |(), _, _| layout.uncover_console(), false);

    let chips = link.select(Round::chips);
    let has_shell = link.select(|round| round.task().is_some());

    let on_press = Callback::new(move |action: Action| {
        on_event.run(match action {
            Action::Explain => Event::Command(Command::Explain(field.line().text)),
            Action::Command(command) => Event::Command(command),
        });
    });

    // In another tab, so that the round goes on.
    let note = link.select_turn(|turn| turn.drill.notes.first().cloned());
    let note_link = move || {
        let href = link.router.href(&Route::Note(note.get().filter(|_| link.setting == Setting::Page)?));
        Some(view! { <p class="drill-note"><a href=href target="_blank">"Read the note"</a></p> })
    };

    // A newcomer has no track to return to, and would wait for its code.
    let leads_on = link.setting == Setting::Page && is_returning(store::get());

    let bar = link.select(Round::bar);
    let tool = link.select_turn(|turn| turn.deck.tool.clone());
    let choices = link.select(|round| round.completions().join("  "));

    let focus_below_prompt = move |event: MouseEvent| {
        if event.target() == event.current_target() {
            field.focus();
        }
    };

    // Long explanations go below the console, so that the prompt stays in its place.
    view! {
        <div class="drill-round" data-tool=tool on:mousedown=keep_focus_in_prompt>
            <div class="drill-main">
                <Top link />
                <TaskBar bar on_press placement=Placement::Alone on_pick><ModelLine link /></TaskBar>
                <div class="drill-console" on:click=focus_below_prompt>
                    <Log link />
                    <Prompt field placeholder=link.select_turn(placeholder) on_event>
                        <div class="drill-actions">
                            <button type="button" aria-label="Explain this line" on:click=move |_| on_press.run(Action::Explain)>
                                "Explain"
                            </button>
                            <Button classes="" on_press=move |_| on_event.run(field.submit())>"Run"</Button>
                        </div>
                    </Prompt>
                    <p class="drill-candidates" translate="no" use:say_changes>{choices}</p>
                    <Keys field chips has_shell on_insert on_event />
                </div>
                <Explanations link />
                <p class="drill-hint" id="drill-hint"><Prose text=HINT /></p>
                {note_link}
            </div>
            <Changes link />
        </div>
        {leads_on.then(|| view! { <div class="drill-onward"><NextUp /></div> })}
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
        Purpose::Example => Some("Example"),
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
