//! The task bar: the task, your position, the reply, the help and the way on, in the same places for every exercise.

mod place;

pub use place::{TaskPlace, TaskSlot};

use crate::base::island::Mount;
use crate::base::{
    dom,
    layout::{Layout, Pane},
};
use crate::views::hooks::{closest, keep_focus};
use crate::views::prose::Prose;
use leptos::{html, prelude::*};
use page::task_bar::{Bar, Button, TaskState};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent};

/// Where a bar stands.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Placement {
    /// Above the workbench's console.
    #[default]
    Workbench,
    /// The same, in front of the page's own bar, for a scene or a question within a note.
    InFront,
    /// Where the component is, for an exercise that has no workbench around it.
    Here,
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
    /// What the exercise shows below the reply, such as a hint or choices.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView
where
    Action: Clone + Send + Sync + 'static,
{
    // With the actions taken out, all exercises share the code that draws.
    let shown = Memo::new(move |_| bar.get().map(|_| ()));
    let on_press = Callback::new(move |label: String| {
        let Bar { help, next, .. } = bar.get_untracked();
        if let Some(button) = help.into_iter().chain(next).find(|button| button.label == label) {
            on_press.run(button.action);
        }
    });

    place(shown, on_press, on_pick, on_line, placement, children)
}

fn place(
    bar: Memo<Bar<()>>,
    on_press: Callback<String>,
    on_pick: Option<Callback<String>>,
    on_line: Option<Callback<String, bool>>,
    placement: Placement,
    children: Option<Children>,
) -> AnyView {
    let slot = use_context::<TaskPlace>().filter(|_| placement != Placement::Here);
    let Some(slot) = slot else {
        return draw(bar, on_press, on_pick, None, None, children);
    };

    let take_line = Callback::new(move |line: String| {
        if !line.is_empty() {
            return on_line.is_some_and(|on_line| on_line.run(line));
        }
        let label = bar.read_untracked().way_on().map(|button| button.label.clone());
        label.map(|label| on_press.run(label)).is_some()
    });
    let is_in_front = slot.claim(placement == Placement::InFront, take_line);
    close_keyboard_for_verdict(bar);

    // A scene or a question has its own prompt in the text.
    let answer = (placement == Placement::Workbench).then(|| view! { <AnswerButton bar /> }.into_any());
    view! { <Mount at=slot.place()>{draw(bar, on_press, on_pick, Some(is_in_front), answer, children)}</Mount> }
        .into_any()
}

fn draw(
    bar: Memo<Bar<()>>,
    on_press: Callback<String>,
    on_pick: Option<Callback<String>>,
    // Whether it is in front of the others above the console; `None` if it is not there.
    is_in_front: Option<Signal<bool>>,
    answer: Option<AnyView>,
    children: Option<Children>,
) -> AnyView {
    let state = Memo::new(move |_| bar.read().state);
    let task = Memo::new(move |_| bar.read().task.clone());
    let reply = Memo::new(move |_| bar.read().reply.clone());
    let help = Memo::new(move |_| bar.read().help.clone());
    let next = Memo::new(move |_| bar.read().next.clone());

    // The drills at the end of a note stand beside the bar of its steps.
    let is_second =
        is_in_front.is_none() && use_context::<TaskPlace>().is_some_and(|place| untrack(|| place.is_taken()));
    let root = NodeRef::<html::Section>::new();
    keep_focus(root, move || bar.track());

    // The bar itself has the focus once the button that you have pressed is gone.
    let go_on = move |event: KeyboardEvent| {
        let way_on = bar.read_untracked().way_on().map(|button| button.label.clone());
        let is_for_bar = event.key() == "Enter" && event.target() == event.current_target();
        if let Some(label) = way_on.filter(|_| is_for_bar) {
            event.prevent_default();
            on_press.run(label);
        }
    };

    let task_text = move || match on_pick {
        Some(on_pick) => view! { <Prose text=task.get() on_pick /> }.into_any(),
        None => view! { <Prose text=task.get() /> }.into_any(),
    };
    let help_button = move |Button { label, .. }: Button<()>| {
        let pressed = label.clone();
        view! { <button type="button" class="button" on:click=move |_| on_press.run(pressed.clone())>{label}</button> }
    };
    let next_button = move |Button { label, .. }: Button<()>| {
        let pressed = label.clone();
        view! {
            <button
                type="button"
                class="button task-next"
                class:primary=move || bar.read().is_next_due()
                on:click=move |_| on_press.run(pressed.clone())
            >
                {label}
            </button>
        }
    };

    view! {
        <section
            class="task-bar"
            aria-label=if is_second { "Task in the text" } else { "Your task" }
            tabindex="-1"
            data-state=move || state.get().name()
            hidden=move || is_in_front.is_some_and(|it| !it.get())
            node_ref=root
            on:keydown=go_on
            on:mousedown=leave_focus_in_prompt
        >
            <p class="task-title" aria-live="polite" aria-atomic="true">
                <strong>{task_text}</strong>
                " "
                <span class="task-position">{move || bar.read().position.clone()}</span>
            </p>
            <div class="task-more">{children.map(|children| children())}</div>
            <p class="task-reply" role="status">{move || view! { <Prose text=reply.get() /> }}</p>
            <div class="task-buttons">
                <For each=move || help.get() key=|button| button.label.clone() children=help_button />
                {answer}
                {move || next.get().map(next_button)}
            </div>
        </section>
    }
    .into_any()
}

/// Leads from the text to the prompt, on a screen that has room for only one of them.
#[component]
fn AnswerButton(bar: Memo<Bar<()>>) -> impl IntoView {
    let layout: Layout = expect_context();
    let is_needed = move || layout.has_tabs() && !layout.shows(Pane::Console) && !bar.read().is_next_due();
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
            <button type="button" class="button primary" aria-label="Go to the console" on:click=answer>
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
    if is_typing && closest(&event, "button, code[title]").is_some() {
        event.prevent_default();
    }
}
