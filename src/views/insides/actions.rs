//! The buttons of an inside: commands that make its component act.

use super::state::Inside;
use crate::base::button::Button;
use crate::link::{reading::SuggestedLine, world_link::InsidesFacet};
use crate::views::rows::Rows;
use leptos::prelude::*;
use picture::insides::suggestions::{self, Interruption, Situation, Suggestion};
use protocol::decisions::Report;

/// Commands that make the component act, in one row with the children.
#[component]
pub fn Suggestions(inside: Inside, situation: Memo<Situation>, children: Children) -> impl IntoView {
    let world = InsidesFacet::from_context();
    let suggestions = Memo::new(move |_| {
        let controller = inside.controller.get();
        let commands = |report: &Report| suggestions::commands(report, controller.as_deref(), situation.get());
        inside.shown.read().as_ref().map_or_else(Vec::new, commands)
    });

    let SuggestedLine(suggested) = expect_context();
    let run = move |line: String| {
        suggested.set_value(line.clone());
        world.run(line);
    };

    let interruption = Memo::new(move |_| {
        let interruption = suggestions::interruption(inside.shown.read().as_ref()?, situation.get());
        interruption.filter(|it| it.command.is_none() || inside.controller.get().is_none())
    });
    let interrupt = move |_| {
        if let Some(Interruption { process, fault, command, .. }) = interruption.get_untracked() {
            world.press_fault(&process, fault);
            command.into_iter().for_each(run);
        }
    };

    view! {
        <div class="in-actions">
            <Rows each=move || suggestions.get() key=|(label, _): &Suggestion| *label let:suggestion>
                <Button
                    classes="button small in-try"
                    title=Signal::derive(move || suggestion.get().1)
                    on_press=move |_| run(suggestion.get_untracked().1)
                >
                    {suggestion.get_untracked().0}
                </Button>
            </Rows>
            <Show when=move || interruption.read().is_some()>
                <button type="button" class="button small in-try" on:click=interrupt>
                    {move || interruption.get().map(|it| it.label)}
                </button>
            </Show>
            {children()}
        </div>
    }
}
