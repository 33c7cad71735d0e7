//! The buttons of an inside: commands that make its component act.

use super::state::Inside;
use crate::base::button::Button;
use crate::link::{reading::SuggestedLine, world_link::InsidesFacet};
use crate::views::rows::Rows;
use leptos::prelude::*;
use picture::insides::suggestions::{self, Situation, Suggestion};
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

    view! {
        <div class="in-actions">
            <Show when=move || !suggestions.read().is_empty()>
                <span>"Your turn:"</span>
            </Show>
            <Rows each=move || suggestions.get() key=|(label, _): &Suggestion| *label let:suggestion>
                <Button
                    classes="button small in-try"
                    title=Signal::derive(move || suggestion.get().1)
                    on_press=move |_| run(suggestion.get_untracked().1)
                >
                    {suggestion.get_untracked().0}
                </Button>
            </Rows>
            {children()}
        </div>
    }
}
