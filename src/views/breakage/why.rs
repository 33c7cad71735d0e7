//! The answer to a story's "Why?".

use crate::base::dialog::Dialog;
use crate::link::world_link::BreakageFacet;
use crate::views::{causes::AfterCauses, objects::Command, prose::Prose};
use leptos::prelude::*;
use protocol::{Step, Subject, ToWorld};

/// A dialog that asks when it opens, and clears `asked` when it closes.
#[component]
pub fn Answer(subject: Subject, asked: RwSignal<Option<Subject>>) -> impl IntoView {
    let world = BreakageFacet::from_context();
    let why = world.inside.why;
    why.set(None);
    world.send(&ToWorld::Why(subject));

    let question = Memo::new(move |_| why.get().map_or("Looking for the causes…".into(), |why| why.question));
    let steps = Memo::new(move |_| why.get().map(|why| why.steps));

    let command = move |line: String| view! { <Command line on:click=move |_| asked.set(None) /> };
    let step = move |step: Step| {
        view! { <li><p><Prose text=step.text /></p>{step.command.map(command)}</li> }
    };

    view! {
        <Dialog class="search causes" attr:aria-labelledby="causes" on_close=move || asked.set(None)>
            <h2 id="causes" aria-live="polite">{question}</h2>
            {move || steps.get().map(|steps| view! { <ol>{steps.into_iter().map(step).collect_view()}</ol> })}
            <AfterCauses why />
            <p class="quiet">
                "The commands show the same on a real cluster. Here, you can also type " <code>"why"</code>
                " in the console."
            </p>
            <button type="button" class="button" on:click=move |_| asked.set(None)>"Close"</button>
        </Dialog>
    }
}
