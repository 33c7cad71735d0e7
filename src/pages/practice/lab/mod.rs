//! The controls on the page of a lab. They draw the state of [`page::lab::Lab`].

mod debrief;
mod link;
mod text;

use super::{controls::Controls, exam::of_labs::Bar};
use crate::base::{
    dom,
    flow::FlowLink,
    island::Place,
    lazy::{LazyView, wasm_split},
    route::{FOREIGN, Route},
    router::Router,
};
use crate::link::{catalog::Catalog, progress::Progress};
use crate::pages::{learning::NextUp, notes::Body};
use crate::views::hooks::in_next_frame;
use debrief::CommandsDebrief;
use leptos::{html::Button, prelude::*};
use lesson::data::LabData;
use link::LabLink;
use page::exercise::Status;
use page::lab::{Event, Feedback, Lab, WayBack};
use text::LiveText;

/// The controls of the lab whose whole text is at `text`.
#[wasm_split(labs, fallible)]
pub(crate) fn lazy_controls(data: LabData, text: Place) -> LazyView {
    Ok(ViewFn::from(move || {
        let link = LabLink::new(data.clone());
        view! {
            {link.sitting.map(|link| view! { <Bar link /> })}
            <Work link />
            <LiveText link text />
        }
    }))
}

fn status_text(status: Status) -> &'static str {
    match status {
        Status::Closed => "Start the lab to get its cluster. The site then checks the goal while you work.",
        Status::Preparing => "The lab's cluster is being prepared…",
        Status::Ready => "The diagram and the console now show this lab's cluster.",
        Status::Failed => "The cluster is not running.",
    }
}

fn start_label(lab: &Lab) -> &'static str {
    match lab.status() {
        _ if lab.is_confirming() => "Yes, give it up",
        Status::Closed => "Start the lab",
        _ => "Start over",
    }
}

/// The class and the text of the line with the result of the last check.
fn verdict_line(lab: &Lab) -> (&'static str, String) {
    match lab.feedback() {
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

/// The state of the cluster, the buttons, and what the last check has found.
#[component]
fn Work(link: LabLink) -> impl IntoView {
    let status = link.select(Lab::status);
    let is_confirming = link.select(Lab::is_confirming);
    let is_solved = link.select(Lab::is_solved);
    let suggests_check = link.select(|lab| !lab.is_solved() && !matches!(lab.feedback(), Feedback::DeadEnd { .. }));
    let line = link.select(verdict_line);
    let debrief = link.debrief();
    let way_back = link.select(|lab| match lab.feedback() {
        Feedback::DeadEnd { way_back, .. } => way_back,
        _ => None,
    });

    let check_button = NodeRef::<Button>::new();
    let on_go_back = Callback::new(move |()| {
        // The button that was pressed disappears.
        check_button.get().iter().for_each(|button| dom::focus_element(button));
        link.send(Event::GoBack);
    });

    view! {
        <section class="lab-controls" aria-label="Your work">
            <p class="lab-controls-state">{move || status_text(status.get())}</p>
            <div role="alert">
                <Show when=move || is_confirming.get()>
                    <p>"The lab starts from the beginning. This attempt stays in Your clusters."</p>
                </Show>
            </div>
            <Controls
                status
                invitation="This lab has its own cluster. Yours is kept, and comes back when you leave."
                start_label=link.select(start_label)
                leave_label=(link.slug() != FOREIGN).then_some("Leave the lab")
                suggests_check
                check_button
                on_check=move || link.send(Event::Check)
                on_start=move || link.send(Event::Start)
                on_leave=move || link.send(Event::Leave)
            />
            <p role="status" class=move || line.get().0>{move || line.get().1}</p>
            {move || way_back.get().map(|way_back| view! { <WayBackButton way_back on_go_back /> })}
            <Show when=move || is_solved.get()><AfterLab link /></Show>
            {move || debrief.get().map(|debrief| view! { <CommandsDebrief debrief /> })}
        </section>
    }
}

/// The button that leads out of a dead end.
#[component]
fn WayBackButton(way_back: WayBack, on_go_back: Callback<()>) -> impl IntoView {
    let button = NodeRef::<Button>::new();
    // The learner is looking at the console, and would go on in vain.
    in_next_frame(move || button.get_untracked().iter().for_each(|button| dom::keep_in_sight(button)));

    view! {
        <button type="button" class="button primary way-back" node_ref=button on:click=move |_| on_go_back.run(())>
            "Go back to before " <code>{way_back.label}</code>
        </button>
    }
}

/// A link to what comes next, and the explanation from the folded solution.
#[component]
fn AfterLab(link: LabLink) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let progress: Progress = expect_context();
    let explanation = link.version.read_untracked().values.fill(&link.data.read_value().explanation);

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
        <section class="solved-card" aria-label="After the lab">
            <NextUp>{next_lab}</NextUp>
            <Body html=explanation class="lab-part" />
        </section>
    }
}
