//! A row with the likely next words, and the keys that phone keyboards lack.

use super::{PROMPT, keys::Keys, next_words::lazy_next_words};
use crate::base::{dom, lazy::Lazy};
use leptos::{ev, prelude::*};
use web_sys::{Element, MouseEvent, PointerEvent};

/// The label, the accessible name and the key of each button.
const KEYS: [(&str, &str, &str); 10] = [
    ("Esc", "Escape", "Escape"),
    ("Tab", "Tab", "Tab"),
    ("←", "Left", "ArrowLeft"),
    ("→", "Right", "ArrowRight"),
    ("↑", "Up", "ArrowUp"),
    ("↓", "Down", "ArrowDown"),
    ("|", "Pipe", "|"),
    ("-", "Minus", "-"),
    ("/", "Slash", "/"),
    (":", "Colon", ":"),
];

/// Only visible on touch screens.
#[component]
pub fn KeyRow() -> impl IntoView {
    let keys: Keys = expect_context();

    // Chips need the code of the shell, so they wait until you turn to the prompt.
    let wants_chips = RwSignal::new(false);
    dom::listen(document(), ev::focusin, move |event| {
        let is_prompt = event_target::<Element>(&event).id() == PROMPT;
        if is_prompt && !wants_chips.get_untracked() && dom::matches_media("(pointer: coarse)") {
            wants_chips.set(true);
        }
    });

    // The on-screen keyboard stays open, because the button does not take the focus from the prompt.
    let stay = || |event: PointerEvent| event.prevent_default();
    let key = move |(label, name, key): (&'static str, &'static str, &'static str)| {
        view! {
            <button
                type="button"
                aria-label=name
                on:pointerdown=stay()
                on:click=move |_: MouseEvent| keys.press(key)
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="key-row" role="group" aria-label="Keys">
            <Show when=move || wants_chips.get()><Lazy view=lazy_next_words fallback=|| () /></Show>
            <button
                type="button"
                aria-label="Control"
                aria-pressed=move || keys.control.get().to_string()
                on:pointerdown=stay()
                on:click=move |_: MouseEvent| keys.control.update(|control| *control = !*control)
            >
                "Ctrl"
            </button>
            {KEYS.map(key).collect_view()}
        </div>
    }
}
