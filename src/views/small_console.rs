//! The console of a scene or a question: a log and a prompt, without tabs, tips or full-screen programs.

use super::console::selection;
use super::prompt::{Field, Keys, Prompt, Request};
use crate::base::voice::say_changes;
use leptos::prelude::*;
use page::console::{chips::Chip, line::Line};
use web_sys::MouseEvent;

/// What you do at the prompt.
pub enum Typing {
    Enter(String),
    /// Enter at an empty prompt.
    GoOn,
    Interrupt,
    Complete(Line),
    /// The line needs other chips.
    Edited(Line),
}

/// Lines of output, which stay scrolled to their end.
#[component]
pub fn Log(label: &'static str, field: Field, children: Children) -> impl IntoView {
    let type_on = move |_| {
        if selection::in_page().is_none() {
            field.focus();
        }
    };
    view! {
        <div class="small-log" role="log" aria-live="off" aria-label=label tabindex="0" on:click=type_on use:say_changes>
            <div>{children()}</div>
        </div>
    }
}

#[component]
pub fn ShellPrompt(
    field: Field,
    label: &'static str,
    chips: Memo<Vec<Chip>>,
    has_shell: Memo<bool>,
    /// What the shell shows before your line.
    sign: Memo<String>,
    is_busy: Memo<bool>,
    /// Whether the shell waits for the rest of a command.
    is_continuing: Memo<bool>,
    /// The words to choose from after Tab.
    choices: Memo<String>,
    on_typing: Callback<Typing>,
) -> impl IntoView {
    Effect::new(move |_| field.is_continuing.set_value(is_continuing.get()));

    let on_event = Callback::new(move |request: Request| match request {
        Request::Submit(text) if text.is_empty() && !is_busy.get_untracked() && !is_continuing.get_untracked() => {
            on_typing.run(Typing::GoOn)
        }
        Request::Submit(text) => on_typing.run(Typing::Enter(text)),
        Request::Complete(line) => on_typing.run(Typing::Complete(line)),
        Request::Edited(line) => on_typing.run(Typing::Edited(line)),
        Request::Recall => field.recall(),
        Request::Explain(_) => {}
    });
    let on_interrupt = Callback::new(move |()| on_typing.run(Typing::Interrupt));
    let on_insert = Callback::new(move |text: String| field.insert(&text));

    let placeholder = Signal::derive(move || if is_busy.get() { "Running… Ctrl-C stops it" } else { "Type a command" });

    view! {
        <div class="small-prompt">
            <span use:say_changes>{sign}</span>
            <Prompt field label placeholder on_event on_interrupt />
        </div>
        <p class="small-choices" role="status">{choices}</p>
        // The prompt keeps the focus, and with it a phone's keyboard.
        <div on:mousedown=|event: MouseEvent| event.prevent_default()>
            <Keys field chips has_shell on_insert on_event>
                <button type="button" on:click=move |_| on_interrupt.run(())>"Ctrl-C"</button>
            </Keys>
        </div>
        <div class="small-blank" on:click=move |_| field.focus()></div>
    }
}
