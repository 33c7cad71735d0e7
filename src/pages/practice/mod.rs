//! Practice: labs, each with a goal in its own world. A check of that world's state decides whether the goal is
//! reached.

pub mod debrief;
pub mod exam;
pub mod incidents;
mod list;
mod ticks;
mod values;

pub use list::List;

use crate::base::{
    dom,
    layout::{Covered, Invitation, Layout},
    parts::{View, late},
    reactive::{Effect, Memo, RwSignal, live_flag, live_text, live_view, on},
    route::Route,
    router::Router,
};
use crate::link::{
    catalog::Catalog,
    embed::{self, Event},
    progress::Progress,
    store::{Entry, Origin},
    world_link::{CheckState, Phase, WorldLink},
};
use crate::pages::notes::Body;
use crate::views::console::type_on_after_click;
use exam::of_labs::{Bar, Sitting};
use leptos::prelude::*;
use lesson::{goals, html::escape};
use std::{cell::Cell, sync::Arc};

fn reached(judged: &CheckState) -> bool {
    matches!(judged, CheckState::Found(verdict) if verdict.reached)
}

/// Where the lab's cluster is, and what starting the lab does to the cluster that is shown.
fn state_text(phase: &Phase, active: bool, lab: Option<String>, catalog: Catalog) -> String {
    match (phase, active, lab) {
        (Phase::Failed { .. }, ..) => "The cluster is not running.".to_owned(),
        (Phase::Ready, true, _) => "The diagram and the console now show this lab's cluster.".to_owned(),
        (_, true, _) => "The lab's cluster is being prepared…".to_owned(),
        (_, false, None) => {
            "Start the lab to get its cluster. The site then checks the goal while you work.".to_owned()
        }
        (_, false, Some(other)) => {
            let title = catalog.lab_title(&other).unwrap_or(other);
            format!("You are working on the lab “{title}”. Its cluster is kept if you start this one.")
        }
    }
}

/// The class and the text of the line with the result of the last check.
fn verdict_line(verdict: &CheckState) -> (&'static str, String) {
    match verdict {
        CheckState::Nothing => ("verdict", String::new()),
        CheckState::Asked => ("verdict", "Checking…".to_owned()),
        CheckState::Found(found) if found.reached => ("verdict right", format!("Solved. {}", found.says)),
        CheckState::Found(found) => ("verdict wrong", format!("Not yet. {}", goals::read(&found.says).0)),
    }
}

/// The explanation from the collapsed solution, and a link to the next lab.
fn after_lab(slug: &str, router: Router, catalog: Catalog, progress: Progress) -> Option<impl IntoView + use<>> {
    let why = dom::document()?.query_selector(".solution .explanation").ok()?.map(|why| why.inner_html());
    let next = catalog.lab_after(slug, progress).map(|(name, title)| {
        let (href, title) = (escape(&router.href(&Route::Lab(name))), escape(&title));
        format!("<a class=\"signpost next-lab\" href=\"{href}\"><span class=\"direction\">Next lab</span><span>{title}</span></a>")
    });
    // In a track, its next step takes the place of the next lab.
    let html = format!("<div class=\"step-place\">{}</div>{}", next.unwrap_or_default(), why.unwrap_or_default());
    Some(view! {
        <section class="solved-card" aria-label="After the lab">
            <Body html class="lab-part" />
        </section>
    })
}

#[component]
pub fn LabControls() -> impl IntoView {
    let world: WorldLink = expect_context();
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let progress: Progress = expect_context();
    let slug = match router.route.get_untracked() {
        Route::Lab(slug) => slug,
        _ => String::new(),
    };
    let slug = StoredValue::new(slug);
    let active = Memo::new(move |_| world.lab.with(|name| slug.with_value(|slug| name.as_ref() == Some(slug))));
    let ready = Memo::new(move |_| world.phase.get() == Phase::Ready);
    // Disabling the button while the world is prepared would lose the focus.
    let busy = Memo::new(move |_| matches!(world.phase.get(), Phase::Waiting | Phase::Loading | Phase::Replaying(_)));
    // Starting over needs a confirmation.
    let asking = RwSignal::new(false);
    Effect::new(move |_| {
        if world.verdict.with(reached) && active.get() {
            // A link may contain the solution.
            if world.entry().origin != Origin::Opened {
                slug.with_value(|slug| progress.note(slug, true));
            }
            embed::tell(router, Event::Solved);
        }
    });

    values::follow(world);
    let sitting = Sitting::of(&slug.get_value());
    ticks::keep(world, slug.get_value(), move |marks| sitting.iter().for_each(|sitting| sitting.record(marks)));

    let begin = move || {
        if let Some(lab) = values::new_setup() {
            progress.note(&lab.name, false);
            let title = catalog.lab_title(&lab.name).unwrap_or_else(|| lab.name.clone());
            let entry = match sitting {
                Some(sitting) => Entry::new(sitting.id(), title, Origin::Exam),
                None => Entry::new(format!("lab/{}", lab.name), title, Origin::Lab),
            };
            world.start_lab(lab, entry);
            type_on_after_click();
        }
    };
    let start = move |_| {
        if busy.get_untracked() && active.get_untracked() {
            return;
        }
        // Once the goal is reached, there is nothing to give up.
        let gives_up_work = world.is_touched() && active.get_untracked() && !world.verdict.with_untracked(reached);
        if gives_up_work && !asking.get_untracked() {
            return asking.set(true);
        }
        asking.set(false);
        begin();
    };
    let layout: Layout = expect_context();
    Effect::new(move |_| {
        let text = "This lab has its own cluster. Yours is kept, and comes back when you leave.".to_owned();
        layout.invite((!active.get()).then(|| Invitation { text, covers: Covered::Views, accept: Arc::new(begin) }));
    });
    let start_words = move || match (asking.get(), active.get()) {
        (true, _) => "Yes, give it up",
        (false, true) => "Start over",
        (false, false) => "Start the lab",
    };
    let state = move || state_text(&world.phase.get(), active.get(), world.lab.get(), catalog);
    let question = move || {
        asking.get().then(|| view! { <p>"The lab starts from the beginning. This attempt stays in Your clusters."</p> })
    };
    let verdict = move || verdict_line(&if active.get() { world.verdict.get() } else { CheckState::Nothing });
    let after = move || {
        if !active.get() || !world.verdict.with(reached) {
            return None;
        }
        slug.with_value(|slug| after_lab(slug, router, catalog, progress))
    };
    let with_active = move |label: &'static str, act: fn(WorldLink)| {
        let act = move |_| {
            asking.set(false);
            if ready.get_untracked() {
                act(world);
            }
        };
        view! {
            <button
                type="button"
                class=if label == "Check" { "button check" } else { "button" }
                class:primary=live_flag(move || label == "Check" && !world.verdict.with(reached))
                hidden=live_flag(move || !active.get())
                aria-disabled=live_text(move || (!ready.get()).to_string())
                on:click=on(act)
            >
                {label}
            </button>
        }
    };
    // In an exam, the task begins by itself, because the clock is running.
    let waits = Cell::new(sitting.is_some());
    Effect::new(move |_| {
        if active.get() && sitting.is_none_or(|sitting| sitting.id() == world.entry().id) {
            waits.set(false);
        } else if !busy.get() && waits.replace(false) {
            dom::after(0, begin);
        }
    });
    view! {
        {sitting.map(|sitting| view! { <Bar sitting=sitting /> })}
        <section class="lab-controls" aria-label="Your work">
            <p class="lab-controls-state">{live_text(state)}</p>
            <div role="alert">{live_view(question)}</div>
            <div class="actions">
                {with_active("Check", |world| world.check(values::check(world), true))}
                <button
                    type="button"
                    class="button"
                    class:primary=live_flag(move || !active.get())
                    aria-disabled=live_text(move || (busy.get() && active.get()).to_string())
                    on:click=on(start)
                >
                    {live_text(start_words)}
                </button>
                {(slug.get_value() != crate::base::route::FOREIGN).then(|| with_active("Leave the lab", WorldLink::leave_lab))}
            </div>
            <p role="status" class=live_text(move || verdict().0)>
                {live_text(move || verdict().1)}
            </p>
            {live_view(after)}
            <debrief::Debrief active=active />
        </section>
    }
}

/// Says on other pages that the cluster belongs to a lab.
#[component]
pub fn AwayFromLab() -> impl IntoView {
    let world: WorldLink = expect_context();
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let is_task =
        Memo::new(move |_| world.lab.with(|lab| lab.as_ref().is_some_and(|lab| lab.starts_with(exam::SESSIONS))));
    live_view(move || {
        // The bar of an exam stays when the task changes.
        if is_task.get() {
            return Some(late(View::ExamBar));
        }
        let name = world.lab.get()?;
        let route =
            if name.starts_with(crate::base::route::INCIDENT) { Route::Incidents } else { Route::Lab(name.clone()) };
        // Other labs say so themselves.
        if matches!(router.route.get(), Route::Lab(_)) || router.route.get() == route {
            return None;
        }
        let title = catalog.lab_title(&name).unwrap_or(name);
        let href = router.href(&route);
        Some(
            view! {
                <section class="banner away" aria-label="The lab you are at">
                    <p>"You are in the cluster of the lab " <a href=href>{title}</a> "."</p>
                    <div class="actions">
                        <button type="button" class="button small" on:click=on(move |_| world.leave_lab())>
                            "Leave the lab"
                        </button>
                    </div>
                </section>
            }
            .into_any(),
        )
    })
}
