//! What a scene says: its commands with their output, how far its goal is, and what its clock does.

use super::link::SceneLink;
use crate::base::{flow::FlowLink, route::Route, router::Router};
use crate::link::world_link::NoteFacet;
use leptos::prelude::*;
use page::scene::{Event, Line, LineKind, Pace, Stage, wording};
use page::session;

#[component]
pub fn Transcript(link: SceneLink) -> impl IntoView {
    let lines = link.select(wording::transcript);
    let line = |Line { kind, text }| {
        let class = match kind {
            LineKind::Command => "scene-command",
            LineKind::Action => "scene-action",
            LineKind::Output => "",
            LineKind::Error => "scene-error",
            LineKind::Notice => "scene-notice",
        };
        view! { <div class=class>{text}</div> }
    };

    view! {
        <div class="scene-transcript" role="log" aria-label="Commands" tabindex="0" translate="no">
            {move || lines.get().into_iter().map(line).collect_view()}
        </div>
    }
}

/// Whether the goal is reached, or else what is missing, and the solution.
#[component]
pub fn Progress(link: SceneLink) -> impl IntoView {
    let said = link.select(wording::progress);
    let solution = link.peek(|stage| wording::solution(&stage.scene))?;

    Some(view! {
        <div class="scene-progress">
            <p role="status">{said}</p>
            <details>
                <summary>"Solution"</summary>
                <p>{solution}</p>
            </details>
        </div>
    })
}

#[component]
pub fn Bar(link: SceneLink) -> impl IntoView {
    let world = NoteFacet::from_context();
    let router: Router = expect_context();
    let pace = link.select(Stage::pace);
    let can_run_on = link.select(Stage::can_run_on);
    let said = link.select(wording::clock);
    let failure = link.select(|stage| stage.failure().map(wording::failure));
    let has_cluster = link.select(|stage| stage.main_run().has_picture);

    let toggle = move || match pace.get() {
        Pace::Paused => "Resume",
        _ if can_run_on.get() => "Keep running",
        _ => "Pause",
    };
    let open = move |_| {
        let session = link.peek(Stage::session);
        if !router.embedded {
            return world.continue_with(session);
        }

        // A frame stores nothing, and has no room for a console.
        if let Ok(fragment) = session::to_link(&session) {
            let address = router.asset(&format!("{}.html#{fragment}", Route::Playground.path()));
            let _ = window().open_with_url_and_target_and_features(&address, "_blank", "noopener");
        }
    };

    view! {
        {move || failure.get().map(|words| view! { <p class="scene-failure" role="alert">{words}</p> })}
        <div class="scene-bar">
            <span class="scene-clock" class:is-skipping=move || pace.get() == Pace::Skipping>{said}</span>
            <button type="button" on:click=move |_| link.send(Event::ToggleClock)>{toggle}</button>
            <button type="button" on:click=move |_| link.send(Event::Restart)>"Start again"</button>
            <button type="button" disabled=move || !has_cluster.get() on:click=open>"Open in the console"</button>
        </div>
    }
}
