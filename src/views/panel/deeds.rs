//! What you can do with an object. `picture::panel::actions` has the commands.

use crate::base::button::{Button, refused_if};
use crate::base::{
    dom,
    layout::{Layout, Pane},
};
use crate::link::world_link::PanelFacet;
use crate::views::{scaling::Scaling, task_bar::TaskPlace};
use leptos::prelude::*;
use picture::panel::actions::{Action, Outcome, actions, replicas, scale};
use protocol::Subject;
use protocol::objects::Card;

/// Nothing in an exercise, which a button might solve.
#[component]
pub fn Deeds(
    subject: Subject,
    card: Memo<Option<Card>>,
    /// Gets the command of a change, unless the console shows it.
    unseen: RwSignal<Option<String>>,
) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();
    let task: TaskPlace = expect_context();
    let subject = StoredValue::new(subject);

    let exists = Memo::new(move |_| {
        let objects = world.inside.objects.read().open().unwrap_or_default();
        objects.details.is_some_and(|details| details.subject == *subject.read_value())
    });
    let offered = Memo::new(move |_| actions(&subject.read_value(), card.read().as_ref()));
    let scaling = Scaling::new(Memo::new(move |_| card.read().as_ref().and_then(replicas)));
    let is_offered = move || exists.get() && !offered.read().is_empty() && !task.is_exercise();

    // A phone or a presentation has room for the picture or the console, and a change is seen in the picture.
    let show_change = move |command: String| {
        if layout.narrow.get_untracked() || world.playback.is_presented.get_untracked() {
            unseen.set(Some(command));
        } else {
            layout.reveal(Pane::Console);
        }
    };
    let run = move |Action { command, result, .. }: Action| {
        if result == Outcome::InNewTerminal {
            world.open_terminal();
            world.submit(command.clone());
        } else {
            world.run(command.clone());
        }

        if result == Outcome::InPicture {
            show_change(command);
        } else {
            layout.reveal(Pane::Console);
            request_animation_frame(show_console);
        }
    };

    let button = move |action: Action| {
        let (label, title) = (action.label, action.command.clone());
        view! { <Button title on_press=move |_| run(action.clone())>{label}</Button> }
    };
    let step = move |change: i32, label: &'static str| {
        let wanted = move || scaling.replicas.get()?.checked_add_signed(change);
        let press = move |_| {
            scaling.press(move |replicas| {
                if let Some(wanted) = replicas.checked_add_signed(change) {
                    show_change(scaling.ask(&subject.read_value(), wanted));
                }
            });
        };
        let title = Signal::derive(move || wanted().map(|replicas| scale(&subject.read_value(), replicas)));
        let refused = refused_if(move || wanted().is_none(), "It already wants no pods.");
        view! { <Button title refused repeats=true on_press=press>{label}</Button> }
    };

    view! {
        <Show when=is_offered>
            <div class="panel-deeds" role="toolbar" aria-label="What you can do" data-one-stop="">
                <Show when=move || scaling.replicas.read().is_some()>{step(1, "Scale up")}{step(-1, "Scale down")}</Show>
                <For each=move || offered.get() key=|action| action.command.clone() children=button />
            </div>
        </Show>
    }
}

/// A phone has the front page's console below its first screen.
fn show_console() {
    if let Some(console) = document().get_element_by_id(Pane::Console.id()) {
        dom::keep_in_sight(&console);
    }
}
