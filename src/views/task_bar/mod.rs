//! The task bar: the task, your position, the reply, the help and the way on, in the same places for every exercise.
//!
//! It is a card in the text. While the text is hidden, as on a phone, the same element stands above the console.

mod card;
mod lead;
mod place;
mod read_aloud;

pub use card::{BORROWERS, show_hint};
pub use lead::TaskLead;
pub use place::{Evidence, Rank, TaskPlace, TaskSlot};
pub use read_aloud::announce_tasks;

use crate::base::button::Button;
use crate::base::{
    dom,
    layout::{Layout, Pane},
    voice::say_text_and_changes,
};
use crate::views::hooks::{after, closest};
use crate::views::prose::Prose;
use card::Card;
use leptos::prelude::*;
use page::task_bar::{self, Bar, TaskState};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent};

/// Above the console, a tap on a name or a path in the task types it.
const PICKABLE: &str = ".task-slot :is(.task-title, .task-more) code:not(pre *, a *, .button *)";

/// For how many milliseconds the buttons that follow a wait ignore the pointer.
const SETTLING: u64 = 1_000;

/// Where a bar stands.
#[derive(Clone, Copy, Default)]
pub enum Placement {
    /// In the text, as the task of the page.
    #[default]
    Text,
    /// The same for a scene or a question, which only has a rank while you are at it.
    Figure(Memo<Option<Rank>>),
    /// As a low bar, for an exercise that has no text beside it.
    Alone,
}

/// Draws the bar of an exercise for as long as it exists.
#[component]
pub fn TaskBar<Action>(
    #[prop(into)] bar: Signal<Bar<Action>>,
    #[prop(into)] on_press: Callback<Action>,
    #[prop(optional)] placement: Placement,
    /// Gets the code in the task that you have clicked.
    #[prop(optional)]
    on_pick: Option<Callback<String>>,
    /// Gets each line that you enter at the prompt, and says whether it has taken it from the shell.
    #[prop(optional)]
    on_line: Option<Callback<String, bool>>,
    /// What follows the reply: a hint, or the explanation. Screen readers announce it.
    #[prop(optional, into)]
    remarks: ViewFn,
    /// The task in full, with its choices or controls.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView
where
    Action: Clone + Send + Sync + 'static,
{
    // With the actions taken out, all exercises share the code that draws.
    let shown = Memo::new(move |_| bar.get().map(|_| ()));
    let on_press = Callback::new(move |label: String| {
        if let Some(button) = bar.get_untracked().button(&label).filter(|button| button.refusal.is_none()) {
            on_press.run(button.action.clone());
        }
    });

    draw(Card::new(shown, on_press, on_line), placement, on_pick, remarks, children)
}

fn draw(
    card: Card,
    placement: Placement,
    on_pick: Option<Callback<String>>,
    remarks: ViewFn,
    children: Option<Children>,
) -> AnyView {
    let Card { bar, root, on_press, .. } = card;
    let place: TaskPlace = expect_context();
    let layout: Layout = expect_context();

    let rank = match placement {
        Placement::Text => Some(Memo::new(|_| Some(Rank::Page))),
        Placement::Figure(rank) => Some(rank),
        Placement::Alone => None,
    };
    let is_current = rank.map_or_else(|| Memo::new(move |_| !place.is_taken()), |rank| place.claim(card, rank));
    let is_docked = Memo::new(move |_| is_current.get() && !layout.shows(Pane::Notes));
    if rank.is_some() {
        card.follow(place, is_current, is_docked);
        close_keyboard_for_verdict(bar);
    }

    let state = Memo::new(move |_| bar.read().state);
    let task = Memo::new(move |_| bar.read().task.clone());
    let reply = Memo::new(move |_| bar.read().reply.clone());
    let help = Memo::new(move |_| bar.read().help.clone());
    let next = Memo::new(move |_| bar.read().next.as_ref().map(|button| button.label.clone()));

    let skips_wait = Memo::new(move |_| bar.read().skips_wait);
    let is_settling = use_is_settling(skips_wait);

    let way_on = Memo::new(move |_| bar.read().way_on().map(|button| format!("Enter presses “{}”.", button.label)));

    // The bar itself has the focus once the button that you have pressed is gone.
    let go_on = move |event: KeyboardEvent| {
        if event.key() == "Enter" && event.target() == event.current_target() && card.go_on() {
            event.prevent_default();
        }
    };

    let pick = move |event: MouseEvent| {
        if let Some(code) = closest(&event, PICKABLE).and_then(|code| code.text_content()) {
            layout.reveal(Pane::Console);
            place.picked.set(code);
        }
    };

    let task_text = move || match on_pick {
        Some(on_pick) => view! { <Prose text=task.get() on_pick /> }.into_any(),
        None => view! { <Prose text=task.get() /> }.into_any(),
    };
    let refusal = move |label: String| Signal::derive(move || bar.read().button(&label)?.refusal);
    let help_button = move |task_bar::Button { label, .. }: task_bar::Button<()>| {
        let (pressed, refused) = (label.clone(), refusal(label.clone()));
        view! { <Button refused on_press=move |_| on_press.run(pressed.clone())>{label}</Button> }
    };
    let next_button = move |label: String| {
        let (pressed, refused) = (label.clone(), refusal(label.clone()));
        let press = move |_| {
            card.rewind_words();
            on_press.run(pressed.clone());
        };
        view! {
            <Button classes="button task-next" refused on_press=press class:primary=move || bar.read().is_next_due()>
                {label}
            </Button>
        }
    };

    // A text can have many cards, and their places name them.
    let other_name = rank.is_none().then_some("Task in the text");
    // A scene or a question has its own prompt.
    let answer = matches!(placement, Placement::Text).then(|| view! { <AnswerButton bar /> });
    // You come to its controls as you read the text, so they are not announced.
    let is_figure = matches!(placement, Placement::Figure(_));
    // Like any press in a card, this one makes it your task.
    let way_back = move || {
        (!is_current.get()).then(|| view! { <button type="button" class="button task-return">"Do this step"</button> })
    };

    view! {
        <div class="task-home">
            <section
                class="task-bar"
                class:is-card=move || rank.is_some() && !is_docked.get()
                class:is-current=is_current
                class:skips-wait=skips_wait
                class:is-settling=is_settling
                class:has-one-button=move || help.read().len() + next.read().iter().len() == 1
                aria-label=move || if is_current.get() { Some("Your task") } else { other_name }
                tabindex="-1"
                data-keeps-focus=""
                data-state=move || state.get().name()
                node_ref=root
                on:keydown=go_on
                on:mousedown=leave_focus_in_prompt
                on:click=pick
                on:click:capture=move |_| card.note_use()
                on:input=move |_| card.note_use()
            >
                // `announce_tasks` says the title of a card in the text.
                <p class="task-title" data-muted=rank.is_some() use:say_text_and_changes>
                    <strong>{task_text}</strong>
                    " "
                    <span class="task-position">{move || bar.read().position.clone()}</span>
                </p>
                <div
                    class="task-more"
                    tabindex=move || is_docked.get().then_some(0)
                    data-muted=move || is_figure || state.get() == TaskState::Done
                    use:say_text_and_changes
                >
                    {children.map(|children| children())}
                </div>
                <div class="task-answer">
                    <div
                        class="task-said"
                        tabindex=move || is_docked.get().then_some(0)
                        data-muted=move || is_figure && !is_current.get()
                        use:say_text_and_changes
                    >
                        <p class="task-reply" class:is-empty=move || reply.read().is_empty() role="status" aria-live="off">
                            {move || view! { <Prose text=reply.get() /> }}
                        </p>
                        <div class="task-remarks">{remarks.run()}</div>
                        <p class="visually-hidden">{move || way_on.get()}</p>
                    </div>
                    <div class="task-buttons">
                        <For each=move || help.get() key=|button| button.label.clone() children=help_button />
                        {move || next.get().map(next_button)}
                        {answer}
                        {way_back}
                    </div>
                </div>
            </section>
        </div>
    }
    .into_any()
}

/// Whether a wait has just ended. A click that was meant for Fast-forward must not press what has taken its place.
fn use_is_settling(skips_wait: Memo<bool>) -> RwSignal<bool> {
    let is_settling = RwSignal::new(false);
    Effect::new(move |was_waiting: Option<bool>| {
        let has_ended = !skips_wait.get() && was_waiting == Some(true);
        is_settling.set(has_ended);
        if has_ended {
            after(SETTLING, move || is_settling.set(false));
        }
        skips_wait.get()
    });
    is_settling
}

/// Leads from the text to the prompt. Where both are on the screen, only the keyboard needs it.
#[component]
fn AnswerButton(bar: Memo<Bar<()>>) -> impl IntoView {
    let layout: Layout = expect_context();
    let is_shortcut = move || layout.shows(Pane::Console);
    let is_needed = move || layout.has_panes() && bar.read().needs_console() && !(layout.has_tabs() && is_shortcut());
    let answer = move |_| {
        layout.reveal(Pane::Console);
        // Safari only opens its keyboard during the tap, and the pane is visible after this task's effects.
        leptos::task::spawn_local(async {
            leptos::task::tick().await;
            dom::focus_first(".pane-console textarea");
        });
    };

    view! {
        <Show when=is_needed>
            <button
                type="button"
                class="button primary"
                class:task-shortcut=is_shortcut
                aria-label="Go to the console"
                on:click=answer
            >
                "Console"
            </button>
        </Show>
    }
}

/// A phone's keyboard covers the picture, which shows what your answer has done.
fn close_keyboard_for_verdict(bar: Memo<Bar<()>>) {
    let verdict = Memo::new(move |_| {
        let Bar { state, reply, .. } = &*bar.read();
        matches!(state, TaskState::Wrong | TaskState::Done).then(|| reply.clone())
    });

    Effect::new(move || {
        let is_open = document().document_element().is_some_and(|root| root.has_attribute("data-keyboard"));
        if verdict.read().is_some()
            && is_open
            && let Some(field) = document().active_element().and_then(|focused| focused.dyn_into::<HtmlElement>().ok())
        {
            _ = field.blur();
        }
    });
}

/// You go on typing after a hint, and a phone would close its keyboard.
fn leave_focus_in_prompt(event: MouseEvent) {
    let is_typing = document().active_element().is_some_and(|focused| focused.tag_name() == "TEXTAREA");
    let controls = format!(".task-buttons button, .step-choices button, .task-lead, code[title], {PICKABLE}");
    if is_typing && closest(&event, &controls).is_some() {
        event.prevent_default();
    }
}
