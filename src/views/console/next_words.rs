//! The chips of the console, which follow the line at its prompt.

use super::{PROMPT, keys::Keys};
use crate::base::{
    dom,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::ConsoleFacet;
use crate::views::{chips::Chips, task_bar::TaskPlace};
use leptos::prelude::*;
use page::console::chips::{Chip, earlier_names, offer};
use page::console::line::Line;
use protocol::{PromptState, PromptView};

#[wasm_split(views, fallible)]
pub(super) fn lazy_next_words() -> LazyView {
    Ok(ViewFn::from(NextWords))
}

#[component]
fn NextWords() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let keys: Keys = expect_context();
    let task: TaskPlace = expect_context();

    let is_ready = |prompt: &PromptView| prompt.state == PromptState::Ready;
    let awaits_command = Memo::new(move |_| world.prompt.read().as_ref().is_some_and(is_ready));
    let line = Memo::new(move |_| keys.shown.get());

    // The shell is also asked again for another terminal, and the names are read again for another task.
    let requested = StoredValue::new(None::<(u64, Line)>);
    let title = Memo::new(move |_| task.title());
    Effect::new(move || {
        title.with(|_| ());
        world.terminals.active.track();
        let line = line.get();
        if awaits_command.get() {
            let id = untrack(|| world.complete(line.text.clone(), line.cursor));
            requested.set_value(Some((id, line)));
        }
    });

    // Until the shell has answered, the earlier chips stay, so that the row changes only once.
    let chips = RwSignal::new(Vec::new());
    Effect::new(move || {
        let Some(completion) = world.completion.get() else { return };
        let Some((_, line)) = requested.get_value().filter(|(id, _)| *id == completion.id) else { return };

        let words: Vec<String> = completion.candidates.into_iter().map(|candidate| candidate.text).collect();
        let mut names = task.names();
        names.extend(earlier_names(&line, &world.past_lines(world.terminals.active.get_untracked())));
        chips.set(offer(&line, &words, &names));
    });

    let on_pick = Callback::new(move |chip: Chip| {
        keys.put(&chip);
        dom::focus(PROMPT);
    });
    view! { <Chips chips are_useful=awaits_command on_pick /> }
}
