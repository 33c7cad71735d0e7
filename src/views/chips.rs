//! The words to tap in a touch screen's row of keys. `page::console::chips` chooses them.

use leptos::{html::Div, prelude::*};
use page::console::chips::Chip;
use web_sys::MouseEvent;

/// They come first in the row, and take the place of its keys until you ask for those.
#[component]
pub fn Chips(
    #[prop(into)] chips: Signal<Vec<Chip>>,
    /// Whether the prompt waits for a command. A program only needs the keys.
    #[prop(into)]
    are_useful: Signal<bool>,
    on_pick: Callback<Chip>,
) -> impl IntoView {
    let wants_keys = RwSignal::new(false);
    let row = NodeRef::<Div>::new();
    Effect::new(move || {
        chips.track();
        if let Some(row) = row.get() {
            row.set_scroll_left(0);
        }
    });

    // The prompt keeps the focus, and with it the keyboard.
    let stay = |event: MouseEvent| event.prevent_default();
    let button = move |chip: Chip| {
        let (label, is_name) = (chip.text.trim_end().to_owned(), chip.is_name);
        view! { <button type="button" class:is-name=is_name on:click=move |_| on_pick.run(chip.clone())>{label}</button> }
    };

    view! {
        <div
            class="chips"
            role="toolbar"
            aria-label="Next words"
            data-one-stop=""
            translate="no"
            hidden=move || wants_keys.get() || !are_useful.get()
            node_ref=row
            on:mousedown=stay
        >
            <For each=move || chips.get() key=Chip::clone children=button />
        </div>
        <button
            type="button"
            class="chips-switch"
            hidden=move || !are_useful.get()
            on:mousedown=stay
            on:click=move |_| wants_keys.update(|wants| *wants = !*wants)
        >
            {move || if wants_keys.get() { "Words" } else { "Keys" }}
        </button>
    }
}
