//! Draws [`Today`]: as the page `/today`, and as a card on the front page and the indexes.

use super::links::{Link, Signpost};
use super::{count, review::Review, tracks::fetch_outlines};
use crate::base::{
    dom, fetch,
    island::{Mount, Place},
    route::Route,
    router::Router,
};
use crate::link::store;
use leptos::{either::Either, prelude::*};
use lesson::{drill::TOOLS, syllabus::Syllabus};
use page::drills::ToolProgress;
use page::today::{Suggestion, Today};
use page::track::Following;

/// [`Today`] in words.
#[derive(Clone)]
struct Plan {
    due: String,
    rounds: Vec<Item>,
    /// The number of quiz questions that are due.
    questions: usize,
    next: Vec<Item>,
}

/// A link with its reason.
#[derive(Clone)]
struct Item {
    path: String,
    reason: String,
    title: String,
    following: Following,
}

impl Item {
    fn new(path: &str, reason: &str, title: &str) -> Self {
        Self {
            path: path.to_owned(),
            reason: reason.to_owned(),
            title: title.to_owned(),
            following: Following::default(),
        }
    }
}

/// `None` if the files about the content cannot be fetched.
async fn fetch_plan(router: Router) -> Option<Plan> {
    let syllabus = Syllabus::from_text(&fetch::text(&router.asset("content/today.txt")).await.ok()?)?;
    let tracks = fetch_outlines(router).await?;
    let today = Today::new(store::get(), &syllabus, &tracks, dom::today());

    Some(Plan {
        due: describe_due(&today),
        rounds: today.rounds.iter().map(round_item).collect(),
        questions: today.questions,
        next: today.next.iter().map(suggestion_item).collect(),
    })
}

/// The card for a returning visitor. Without its files, the page stays as it is for a newcomer.
#[component]
pub fn ResumeCard(place: Place, offers_tour: bool) -> impl IntoView {
    let router: Router = expect_context();
    let plan = LocalResource::new(move || fetch_plan(router));

    move || {
        let Plan { due, rounds, questions, next } = plan.get()??;
        let review = (questions > 0).then(|| {
            let title = format!("Review {}", count(questions, "question"));
            Item::new("today", "From the quizzes that you got wrong", &title)
        });
        let items = rounds.into_iter().chain(review).chain(next).collect();

        // The first screen of the front page ends with its heading, so Today goes before that.
        if let Some(parent) = place.element().parent_element().filter(|_| router.route.get_untracked() == Route::Front)
        {
            let _ = parent.insert_adjacent_element("afterbegin", &place.element());
        }
        Some(view! {
            <Mount at=place replace=true>
                <section class="resume" aria-label="Where you were">
                    <h2><Link path="today" text="Today" /><span>" " {due}</span></h2>
                    <Items items />
                    {offers_tour.then(|| view! { <p><Link path="tour" text="Take the tour" /></p> })}
                </section>
            </Mount>
        })
    }
}

/// The content of the page `/today`.
#[component]
pub fn TodayPlan() -> impl IntoView {
    let router: Router = expect_context();
    let plan = LocalResource::new(move || fetch_plan(router));

    view! {
        <Suspense fallback=|| view! { <p class="late" role="status">"Loading your plan…"</p> }>
            {move || plan.get().map(|plan| match plan {
                Some(plan) => Either::Left(view! { <Sections plan /> }),
                None => Either::Right(view! {
                    <p class="late" role="alert">"Your plan could not be loaded. Reload the page to try again."</p>
                }),
            })}
        </Suspense>
    }
}

#[component]
fn Sections(plan: Plan) -> impl IntoView {
    let Plan { due, mut rounds, next, .. } = plan;
    if rounds.is_empty() {
        rounds.push(Item::new("drills", "One task, one command", &format!("Practice {}", TOOLS.join(" or "))));
    }

    view! {
        <h2 class="index-title">"Practice"</h2>
        <p class="today-due">{due}</p>
        <Items items=rounds />
        <Review />
        <h2 class="index-title">"Your next step"</h2>
        <Items items=next />
    }
}

#[component]
fn Items(items: Vec<Item>) -> impl IntoView {
    let item =
        |Item { path, reason, title, following }| view! { <li><Signpost path above=reason title following /></li> };
    view! { <ul class="today-list">{items.into_iter().map(item).collect_view()}</ul> }
}

fn describe_due(today: &Today<'_>) -> String {
    let drills = today.rounds.iter().map(|tool| tool.due).sum();
    match (drills, today.questions, today.next_review) {
        (0, 0, None) => "Nothing is due. Drills that you practice and quizzes that you miss come back here.".to_owned(),
        (0, 0, Some(1)) => "Nothing is due. Your next review is tomorrow.".to_owned(),
        (0, 0, Some(days)) => format!("Nothing is due. Your next review is in {days} days."),
        (drills, 0, _) => format!("You have {} to review.", count(drills, "drill")),
        (0, questions, _) => format!("You have {} to review.", count(questions, "question")),
        (drills, questions, _) => {
            format!("You have {} and {} to review.", count(drills, "drill"), count(questions, "question"))
        }
    }
}

fn round_item(progress: &ToolProgress) -> Item {
    let tool = progress.tool;
    let title = match progress.due {
        0 => format!("Learn the next {tool} commands"),
        due => format!("Review {}", count(due, &format!("{tool} drill"))),
    };
    Item::new(&format!("drills#{tool}"), &progress.summary(), &title)
}

fn suggestion_item(suggestion: &Suggestion<'_>) -> Item {
    let timed_restore = format!("exam#{}", page::exam::TIMED_RESTORE_FRAGMENT);
    let (path, reason, title): (&str, String, &str) = match suggestion {
        Suggestion::MissedTask(lab) => {
            (&lab.path, format!("You lost points on “{}” in your last exam", lab.subject), &lab.title)
        }
        Suggestion::MissedFault(lab) => {
            (&lab.path, format!("An incident that you did not resolve involved “{}”", lab.subject), &lab.title)
        }
        Suggestion::TimedRestore => {
            (&timed_restore, "Can you still do it alone?".to_owned(), "Restore a cluster against the clock")
        }
        Suggestion::Track(progress, Some(step)) => {
            let done = format!("{} of {} steps done", progress.finished(), progress.done.len());
            (&step.path, format!("Continue your track “{}”: {done}", progress.track.title), &step.title)
        }
        Suggestion::Track(progress, None) => {
            ("tracks", format!("You have finished “{}”", progress.track.title), "Choose another track")
        }
        Suggestion::Resume { path, title } => (path, "Continue where you were".to_owned(), title),
        Suggestion::MoreLabs { solved } => {
            ("labs", format!("You have solved {}", count(*solved, "lab")), "Continue with the labs")
        }
        Suggestion::ChooseTrack => ("tracks", "Notes and labs in small steps".to_owned(), "Choose a track"),
    };

    let following = match suggestion {
        Suggestion::Track(progress, Some(step)) => Following::step(progress.track, step),
        _ => Following::default(),
    };
    Item { following, ..Item::new(path, &reason, title) }
}
