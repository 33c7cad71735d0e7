//! The answer to a story's "Why?".

use crate::base::dialog::opened_dialog;
use crate::link::world_link::BreakageFacet;
use leptos::prelude::*;
use protocol::{Step, Subject, ToWorld};

/// A dialog that asks when it opens, and clears `asked` when it closes.
#[component]
pub fn Answer(subject: Subject, asked: RwSignal<Option<Subject>>) -> impl IntoView {
    let world = BreakageFacet::from_context();
    let (dialog, why) = (opened_dialog(), world.inside.why);
    why.set(None);
    world.send(&ToWorld::Why(subject));
    let close = move || dialog.get_untracked().into_iter().for_each(|dialog| dialog.close());
    let step = |step: Step| {
        // A step quotes your commands in backticks.
        let pieces = step.text.split('`').map(String::from).enumerate();
        let pieces = pieces
            .map(|(at, piece)| if at % 2 == 1 { view! { <code>{piece}</code> }.into_any() } else { piece.into_any() })
            .collect_view();
        view! { <li><p>{pieces}</p>{step.command.map(|command| view! { <code>{command}</code> })}</li> }
    };
    view! {
        <dialog class="search causes" aria-labelledby="causes" node_ref=dialog on:close=move |_: web_sys::Event| asked.set(None)>
            <h2 id="causes" aria-live="polite">{move || why.get().map_or("Looking for the causes…".into(), |why| why.question)}</h2>
            {move || why.get().map(|why| view! { <ol>{why.steps.into_iter().map(step).collect_view()}</ol> })}
            <p class="quiet">"The commands show the same on a real cluster. Here, you can also type "<code>"why"</code>" in the console."</p>
            <button type="button" class="button" on:click=move |_| close()>"Close"</button>
        </dialog>
    }
}
