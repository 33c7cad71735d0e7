//! The task bar of a scene, and the buttons of its clock.

use super::{controls::Controls, link::SceneLink};
use crate::base::button::{Button, refused_if};
use crate::base::{flow::FlowLink, island::Moved, router::Router};
use crate::link::world_link::NoteFacet;
use crate::views::task_bar::{TaskBar, show_hint};
use crate::views::{lending::Borrower, prose::sentence_from};
use leptos::prelude::*;
use page::scene::{Action, Event, Pace, Stage, wording};
use page::session;
use web_sys::HtmlInputElement;

/// The number of steps in which you can drag back.
const STEPS: u64 = 100;

#[component]
pub fn SceneBar(link: SceneLink, borrower: Borrower) -> impl IntoView {
    let figure = borrower.place;
    let goal = sentence_from(figure.find(".scene-task > b").and_then(|label| label.element().next_sibling()));
    let has_more_text = figure.element().next_element_sibling().is_some();
    let bar = link.select(move |stage| {
        let mut bar = stage.bar(&goal, &borrower.position.read());
        bar.next.take_if(|_| !has_more_text);
        bar
    });
    let hint = link.select(Stage::hint);

    let on_press = Callback::new(move |action| match action {
        Action::Undo => link.send(Event::Undo),
        Action::Resume => link.send(Event::ToggleClock),
        Action::SkipAhead => link.send(Event::SkipAhead),
        Action::Hint => link.send(Event::Hint),
        Action::Restart => link.send(Event::Restart),
        Action::Next => borrower.read_on(),
    });

    let result = figure.find(".scene-result");
    let is_solved = link.select(|stage| stage.is_ticked);
    let remarks = move || {
        view! {
            {move || hint.get().map(|hint| view! { <p class="scene-hint step-advice" use:show_hint>{hint}</p> })}
            <Show when=move || is_solved.get()><Moved part=result /></Show>
        }
    };

    view! { <TaskBar bar on_press placement=borrower.placement() remarks><Controls link /></TaskBar> }
}

#[component]
pub fn Clock(link: SceneLink, #[prop(optional)] children: Option<Children>) -> impl IntoView {
    let world = NoteFacet::from_context();
    let router: Router = expect_context();
    let pace = link.select(Stage::pace);
    let is_ticking = link.select(Stage::is_ticking);
    let can_run_on = link.select(Stage::can_run_on);
    let has_cluster = link.select(|stage| stage.main_run().has_picture);

    let toggle = move || match pace.get() {
        Pace::Paused => "Resume",
        _ if can_run_on.get() => "Keep running",
        _ => "Pause",
    };
    let open = move |_| {
        let (session, route) = link.peek(|stage| (stage.session(), stage.playground()));
        if !router.embedded {
            let title = document().query_selector(".note h1").ok().flatten().and_then(|title| title.text_content());
            return world.continue_scene(session, &title.unwrap_or_default(), route);
        }

        // A frame stores nothing, and has no room for a console.
        if let Ok(fragment) = session::to_link(&session) {
            let address = router.asset(&format!("{}.html#{fragment}", route.path()));
            let _ = window().open_with_url_and_target_and_features(&address, "_blank", "noopener");
        }
    };

    view! {
        <div class="scene-bar">
            <span class="scene-clock" class:is-ticking=is_ticking class:is-skipping=move || pace.get() == Pace::Skipping>
                {link.select(wording::clock)}
            </span>
            {children.map(|children| children())}
            <button type="button" on:click=move |_| link.send(Event::ToggleClock)>{toggle}</button>
            <Button classes="" refused=refused_if(move || !has_cluster.get(), "The cluster is not running.") on_press=open>
                "Open in the console"
            </Button>
        </div>
    }
}

/// Drags the picture back in time.
#[component]
pub fn Rewind(link: SceneLink) -> impl IntoView {
    let is_past = link.select(|stage| stage.looks_at.is_some());
    let failed_at = link.select(|stage| stage.main_run().failed_at());
    let step = link.select(|stage| {
        let (first, now) = stage.main_run().span().into_inner();
        stage.looks_at.map_or(STEPS, |at| (at.saturating_sub(first) * STEPS).div_ceil((now - first).max(1)))
    });

    let drag = move |event| {
        let step = event_target::<HtmlInputElement>(&event).value_as_number() as u64;
        let (first, now) = link.peek(|stage| stage.main_run().span().into_inner());
        link.send(Event::LookAt(Some(first + (now - first) * step / STEPS)));
    };
    let jump = move |_| link.send(Event::LookAt(failed_at.get_untracked().filter(|_| !is_past.get_untracked())));

    view! {
        <span class="scene-rewind">
            <input
                type="range"
                aria-label="The moment shown"
                max=STEPS
                prop:value=move || step.get().to_string()
                aria-valuetext=link.select(|stage| if stage.looks_at.is_some() { wording::clock(stage) } else { "now".into() })
                on:input=drag
            />
            <button type="button" disabled=move || !is_past.get() && failed_at.get().is_none() on:click=jump>
                {move || if is_past.get() { "Back to now" } else { "Show the failure" }}
            </button>
        </span>
    }
}
