//! The controls on the page of a lab. They draw the state of [`page::lab::Lab`].

mod debrief;
mod kept_goal;
mod link;
mod values;

use super::exam::of_labs::{Bar, SittingLink};
use super::hints::{self, HintsView};
use super::ticks;
use crate::base::{
    dom,
    layout::{Invitation, Layout},
    lazy::LazyView,
    route::{FOREIGN, Route},
    router::Router,
};
use crate::link::{catalog::Catalog, progress::Progress};
use crate::pages::notes::Body;
use leptos::prelude::*;
use lesson::html::escape;
use link::LabLink;
use page::exercise::Status;
use page::lab::{Event, Feedback, Lab, WayBack};
use std::sync::Arc;
use wasm_split_helpers::wasm_split;

fn status_text(status: Status) -> &'static str {
    match status {
        Status::Closed => "Start the lab to get its cluster. The site then checks the goal while you work.",
        Status::Preparing => "The lab's cluster is being prepared…",
        Status::Ready => "The diagram and the console now show this lab's cluster.",
        Status::Failed => "The cluster is not running.",
    }
}

/// The class and the text of the line with the result of the last check.
fn verdict_line(feedback: &Feedback) -> (&'static str, String) {
    match feedback {
        Feedback::Nothing => ("verdict", String::new()),
        Feedback::Checking => ("verdict", "Checking…".to_owned()),
        Feedback::Solved(text) => ("verdict right", format!("Solved. {text}")),
        Feedback::NotYet(reason) => ("verdict wrong", format!("Not yet. {reason}")),
        Feedback::DeadEnd { reason, way_back } => {
            let advice = if way_back.is_some() { "" } else { " Start over to try again." };
            ("verdict wrong", format!("You cannot reach the goal from here. {reason}{advice}"))
        }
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

#[wasm_split(views, fallible)]
pub fn lazy_lab_controls() -> LazyView {
    Ok(ViewFn::from(LabControls))
}

#[component]
fn LabControls() -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let progress: Progress = expect_context();
    let layout: Layout = expect_context();
    let Route::Lab(slug) = router.route.get_untracked() else { return ().into_any() };

    let sitting = SittingLink::at_lab(&slug);
    let link = LabLink::new(slug.clone(), sitting);
    let status = link.select(Lab::status);
    let feedback = link.select(Lab::feedback);
    let is_solved = link.select(Lab::is_solved);
    let is_confirming = link.select(Lab::is_confirming);

    let marks = link.select(|lab| lab.hints().marks().to_vec());
    Effect::new(move |_| marks.with(|marks| ticks::draw(marks)));

    let hints = link.select(|lab| HintsView {
        shown: lab.hints().shown(),
        offer: lab.hint_offer(),
        can_ask_why: lab.status() == Status::Ready,
    });
    hints::draw(hints, move || link.send(Event::Hint), move || link.send(Event::Why));

    let is_closed = move || status.get() == Status::Closed;
    Effect::new(move |_| {
        let text = "This lab has its own cluster. Yours is kept, and comes back when you leave.".to_owned();
        let accept = Arc::new(move || link.send(Event::Start));
        layout.invite(is_closed().then_some(Invitation { text, accept }));
    });

    let start_label = move || match (is_confirming.get(), is_closed()) {
        (true, _) => "Yes, give it up",
        (false, false) => "Start over",
        (false, true) => "Start the lab",
    };
    let question = move || {
        is_confirming
            .get()
            .then(|| view! { <p>"The lab starts from the beginning. This attempt stays in Your clusters."</p> })
    };
    let can_leave = slug != FOREIGN;

    // Disabling a button while the world is prepared would lose the focus.
    view! {
        {sitting.map(|sitting| view! { <Bar link=sitting check_lab=Box::new(move || link.send(Event::Check)) /> })}
        <section class="lab-controls" aria-label="Your work">
            <p class="lab-controls-state">{move || status_text(status.get())}</p>
            <div role="alert">{question}</div>
            <div class="actions">
                <button
                    type="button"
                    class="button check"
                    class:primary=move || !is_solved.get() && !matches!(feedback.get(), Feedback::DeadEnd { .. })
                    hidden=is_closed
                    aria-disabled=move || (status.get() != Status::Ready).to_string()
                    on:click=move |_| link.send(Event::Check)
                >
                    "Check"
                </button>
                <button
                    type="button"
                    class="button"
                    class:primary=is_closed
                    aria-disabled=move || (status.get() == Status::Preparing).to_string()
                    on:click=move |_| link.send(Event::Start)
                >
                    {start_label}
                </button>
                <button type="button" class="button" hidden=move || is_closed() || !can_leave on:click=move |_| link.send(Event::Leave)>
                    "Leave the lab"
                </button>
            </div>
            <p role="status" class=move || feedback.with(verdict_line).0>
                {move || feedback.with(verdict_line).1}
            </p>
            {way_back(feedback, link)}
            {move || is_solved.get().then(|| after_lab(&slug, router, catalog, progress)).flatten()}
            {debrief::view(link.debrief())}
        </section>
    }
    .into_any()
}

/// The button that leads out of a dead end.
fn way_back(feedback: Memo<Feedback>, link: LabLink) -> AnyView {
    let label = Memo::new(move |_| match feedback.get() {
        Feedback::DeadEnd { way_back: Some(WayBack { label, .. }), .. } => Some(label),
        _ => None,
    });
    let go_back = move |_| {
        // This button disappears.
        dom::focus_first(".lab-controls .check");
        link.send(Event::GoBack);
    };

    let button = move |label: String| {
        // The learner is looking at the console, and would go on in vain.
        dom::on_next_frame(|_| {
            super::list::page().and_then(|page| dom::query(&page, ".way-back")).iter().for_each(dom::keep_in_sight)
        });
        view! { <button type="button" class="button primary way-back" on:click=go_back>"Go back to before " <code>{label}</code></button> }
    };
    (move || label.get().map(button)).into_any()
}
