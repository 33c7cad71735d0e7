//! The controls on the page of a lab. They draw the state of [`page::lab::Lab`].

mod debrief;
mod link;
mod text;

use super::controls::Controls;
use super::hints::{LatestHint, TypedWords};
use super::names::CopyableNames;
use super::panes::{focus_console, keep_layout};
use crate::base::{
    flow::FlowLink,
    island::{Moved, Place},
    layout::Purpose,
    lazy::{LazyView, wasm_split},
    route::{FOREIGN, Route},
    router::Router,
};
use crate::link::{catalog::Catalog, progress::Progress, reading::LabNeedsButtons, world_link::PracticeFacet};
use crate::pages::{learning::NextUp, notes::Body};
use crate::views::{etcd_view::BrokenRestore, task_bar::TaskBar};
use debrief::CommandsDebrief;
use leptos::prelude::*;
use lesson::data::LabData;
use link::LabLink;
use page::lab::{Event, Feedback, Lab};
use text::LiveText;

/// The controls of the lab whose whole text is at `text`.
#[wasm_split(labs, fallible)]
pub(crate) fn lazy_controls(data: LabData, text: Place) -> LazyView {
    Ok(ViewFn::from(move || {
        let link = LabLink::new(data.clone());
        let status = link.select(Lab::status);
        keep_layout(Route::Labs.path(), Purpose::Read, status);
        focus_console(status);

        let LabNeedsButtons(needs_buttons) = expect_context();
        needs_buttons.set(data.needs_buttons);
        on_cleanup(move || _ = needs_buttons.try_set(false));

        let goal = text.find(".goal");
        view! {
            <LabBar link goal />
            <BelowGoal link />
            <LiveText link text />
        }
    }))
}

#[component]
fn LabBar(link: LabLink, goal: Option<Place>) -> impl IntoView {
    let router: Router = expect_context();
    let world = PracticeFacet::from_context();
    let bar = link.select(move |lab| lab.bar(!router.embedded, world.is_loading_code()));
    let is_solved = link.select(Lab::is_solved);
    let has_failed = link.select(|lab| matches!(lab.feedback(), Feedback::NotYet(_)));
    let debrief = link.debrief();

    let explanation = move || link.version.read_untracked().values.fill(&link.data.read_value().explanation);
    let typed =
        TypedWords::new(link.select(Lab::hint_offer), move || link.send(Event::Hint), move || link.send(Event::Check));
    let remarks = move || {
        view! {
            <Show when=move || has_failed.get()><BrokenRestore /></Show>
            <LatestHint
                ladders=link.ladders()
                hints=link.select(|lab| lab.hints().clone())
                typed
            />
            <Show when=move || is_solved.get()><Body html=explanation() class="lab-part" /></Show>
            {move || debrief.get().map(|debrief| view! { <CommandsDebrief debrief /> })}
            <Show when=move || is_solved.get()><AfterLab link /></Show>
        }
    };

    view! {
        <TaskBar bar on_press={move |event: Event| link.send(event)} on_line=typed.on_line remarks>
            <Moved part=goal />
            <CopyableNames within=".lab-facts + .prose, .goal" />
        </TaskBar>
    }
}

/// The rare actions.
#[component]
fn BelowGoal(link: LabLink) -> impl IntoView {
    view! {
        <Controls
            status=link.select(Lab::status)
            is_confirming=link.select(Lab::is_confirming)
            leave_label=(link.slug() != FOREIGN).then_some("Leave the lab")
            on_start_over=move || link.send(Event::StartOver)
            on_leave=move || link.send(Event::Leave)
        />
    }
}

/// A link to what comes next.
#[component]
fn AfterLab(link: LabLink) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let progress: Progress = expect_context();
    crate::base::layout::mark_page("has-solved-card");

    let next_lab = move || {
        let (route, direction, title) = match catalog.lab_after(&link.slug(), progress) {
            Some((slug, title)) => (Route::Lab(slug), "Next lab", title),
            None if router.embedded => return None,
            None => (Route::Labs, "Next", "Choose another lab".to_owned()),
        };

        Some(view! {
            <a class="signpost next-lab" href=router.href(&route)>
                <span class="direction">{direction}</span>
                <span>{title}</span>
            </a>
        })
    };
    view! {
        <section class="solved-card" aria-label="After the lab" node_ref=link.onward>
            <NextUp>{next_lab}</NextUp>
        </section>
    }
}
