//! A row with the keys that phone keyboards lack.

use super::keys::Keys;
use leptos::prelude::*;
use web_sys::{MouseEvent, PointerEvent};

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
