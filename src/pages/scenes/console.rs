//! The commands of a scene with their output.

use super::link::SceneLink;
use crate::base::flow::FlowLink;
use crate::views::console::{INPUT_NAME, OUTPUT_NAME};
use crate::views::small_console::{Log, ShellPrompt, Typing};
use crate::views::task_bar::TaskPlace;
use leptos::prelude::*;
use page::scene::{Event, Line, LineKind, Phase, Stage, wording};

#[component]
pub fn Console(
    link: SceneLink,
    /// Whether it has the place of the main console. In the text, it only shows the latest control, and has no prompt.
    is_in_pane: bool,
) -> impl IntoView {
    let lines = link.select(if is_in_pane { Stage::console } else { wording::transcript });
    let line = |(_, Line { kind, text }): (usize, Line)| {
        let class = match kind {
            LineKind::Command => "is-echo is-command",
            LineKind::Output => "is-output",
            LineKind::Error => "is-error",
            LineKind::Action | LineKind::Notice => "is-notice",
        };
        view! { <div class=class>{text}</div> }
    };

    let prompt = is_in_pane.then(|| {
        let task: TaskPlace = expect_context();
        let on_typing = Callback::new(move |typing| match typing {
            Typing::Enter(text) => link.send(Event::Type(text)),
            Typing::GoOn => _ = task.go_on(),
            Typing::Interrupt => link.send(Event::Interrupt),
            Typing::Complete(line) => link.send(Event::Complete(line)),
            Typing::Edited(line) => link.send(Event::Edited(line)),
        });
        view! {
            <ShellPrompt
                field=link.field
                label=INPUT_NAME
                chips=link.select(Stage::chips)
                has_shell=link.select(|stage| stage.main_run().phase == Phase::Ready)
                sign=link.select(|stage| stage.main_run().prompt.clone())
                is_busy=link.select(|stage| stage.main_run().is_busy())
                is_continuing=link.select(|stage| stage.main_run().is_continuing)
                choices=link.select(|stage| stage.completions().join("  "))
                on_typing
            />
        }
    });

    view! {
        <div class="small-console scene-console" translate="no">
            <Log label=if is_in_pane { OUTPUT_NAME } else { "Commands" } field=link.field>
                <For each=move || lines.get().into_iter().enumerate() key=|numbered| numbered.clone() children=line />
            </Log>
            {prompt}
        </div>
    }
}
