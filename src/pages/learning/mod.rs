//! The learner's path: Today, tracks, the next step, quizzes with their review, and the steps of notes.
//!
//! All but [`Learning`] is the part `learning`. Without it, the page stays as the build has written it, and answers are
//! folded away.

mod choices;
mod links;
mod next_step;
mod quiz;
mod reading;
mod review;
mod today;
mod tracks;

pub use next_step::NextStep;

use crate::base::{
    island::{Mount, Text},
    lazy::{Lazy, LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::{note::Run, store};
use leptos::prelude::*;
use lesson::data::Island;
use next_step::Footer;
use page::today::is_returning;
use quiz::QuizIslands;
use reading::Reading;
use today::{ResumeCard, TodayPlan};
use tracks::{TrackCards, TrackSteps};

/// Adds the learner's path to a text that has places for it.
#[component]
pub fn Learning(text: Text, runs: Vec<Run>) -> impl IntoView {
    let router: Router = expect_context();
    let needs_part = |island: &Island| match island {
        // A first visit does not need the part.
        Island::Resume { .. } => is_returning(store::get()),
        // The blocks of the tour do without verdicts.
        Island::Run(block) => block.prediction.is_some(),
        Island::Step(_) | Island::Quiz(_) | Island::Footer => true,
        Island::Today | Island::TrackCard(_) | Island::Track(_) => true,
        _ => false,
    };
    let is_tour = matches!(router.route.get_untracked(), Route::Tour | Route::Cluster | Route::Console);
    let is_needed = !is_tour && !text.islands(|island| needs_part(island).then_some(())).is_empty();

    is_needed.then(|| view! { <Lazy view=move || lazy_learning(text, runs.clone()) fallback=|| () /> })
}

#[wasm_split(learning, fallible)]
fn lazy_learning(text: Text, runs: Vec<Run>) -> LazyView {
    Ok(ViewFn::from(move || {
        let router: Router = expect_context();
        view! {
            <QuizIslands text />
            <Reading text runs=runs.clone() />
            {(!router.embedded).then(|| view! { <Progress text /> })}
        }
    }))
}

/// The islands that show the stored progress, which an embedded page does not have.
#[component]
fn Progress(text: Text) -> impl IntoView {
    let resume = text.islands(|island| match island {
        Island::Resume { offers_tour } if is_returning(store::get()) => Some(*offers_tour),
        _ => None,
    });
    let today = text.islands(|island| matches!(island, Island::Today).then_some(()));
    let cards = text.islands(|island| if let Island::TrackCard(slug) = island { Some(slug.clone()) } else { None });
    let track = text.islands(|island| if let Island::Track(track) = island { Some(track.clone()) } else { None });
    let footer = text.islands(|island| matches!(island, Island::Footer).then(|| text.data().title.clone()));

    view! {
        {resume.into_iter().next().map(|(place, offers_tour)| view! { <ResumeCard place offers_tour /> })}
        {today.into_iter().next().map(|(at, ())| view! { <Mount at replace=true><TodayPlan /></Mount> })}
        {(!cards.is_empty()).then(|| view! { <TrackCards cards /> })}
        {track.into_iter().next().map(|(place, track)| view! { <TrackSteps place track /> })}
        {footer.into_iter().next().map(|(place, title)| view! { <Footer place title /> })}
    }
}

/// `1 question`, `2 questions`
pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
