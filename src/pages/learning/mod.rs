//! The learner's path: Today, tracks, what comes next, quizzes, and the steps of notes.
//!
//! All but [`Learning`] is the part `learning`. Without it, the page stays as the build has written it, and answers are
//! folded away.

mod choices;
pub mod course;
mod etcd_way;
mod links;
mod next_up;
mod quiz;
mod reading;
mod resume;
mod review;
mod today;
mod tracks;

pub use course::use_course;
pub use next_up::NextUp;

use crate::base::{
    island::{Mount, Text},
    lazy::{Lazy, LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::{note::Run, store};
use course::use_progress_changes;
use etcd_way::EtcdWay;
use leptos::prelude::*;
use lesson::data::Island;
use next_up::Footer;
use page::today::is_returning;
use quiz::QuizIslands;
use reading::{Overview, Reading};
use resume::{DueCard, ResumeCard};
use today::Today;
use tracks::TrackIslands;

/// Adds the learner's path to a text that has places for it.
#[component]
pub fn Learning(text: Text, runs: Vec<Run>) -> impl IntoView {
    let router: Router = expect_context();
    let needs_part = |island: &Island| match island {
        // A first visit does not need the part.
        Island::Resume | Island::Due | Island::EtcdWay => is_returning(store::get()),
        // The blocks of the tour do without verdicts.
        Island::Run(block) => block.prediction.is_some(),
        Island::Step(_) | Island::Quiz(_) | Island::Footer => true,
        Island::Today | Island::TrackCard(_) | Island::Track(_) => true,
        _ => false,
    };
    let is_tour = matches!(router.route.get_untracked(), Route::Tour | Route::Cluster | Route::Console);

    // A first visit can get its progress from another tab.
    let changes = use_progress_changes();
    let is_needed = Memo::new(move |was_needed: Option<&bool>| {
        changes.track();
        was_needed == Some(&true) || !is_tour && !text.islands(|island| needs_part(island).then_some(())).is_empty()
    });

    let load = move || lazy_learning(text, runs.clone());
    view! { <Show when=move || is_needed.get()><Lazy view=load.clone() fallback=|| () /></Show> }
}

#[wasm_split(learning, fallible)]
fn lazy_learning(text: Text, runs: Vec<Run>) -> LazyView {
    Ok(ViewFn::from(move || {
        let router: Router = expect_context();
        view! {
            <QuizIslands text />
            <Reading text runs=runs.clone() />
            {text.data().is_overview().then(|| view! { <Overview text /> })}
            {(!router.embedded).then(|| view! { <Progress text /> })}
        }
    }))
}

/// The islands that show the stored progress, which an embedded page does not have.
#[component]
fn Progress(text: Text) -> impl IntoView {
    let resume = text.islands(|island| (matches!(island, Island::Resume) && is_returning(store::get())).then_some(()));
    let due = text.islands(|island| matches!(island, Island::Due).then_some(()));
    let way = text.islands(|island| matches!(island, Island::EtcdWay).then_some(()));
    let today = text.islands(|island| matches!(island, Island::Today).then_some(()));
    let footer = text.islands(|island| matches!(island, Island::Footer).then(|| text.data().title.clone()));
    let has_tracks = text.data().islands.iter().any(|it| matches!(it, Island::TrackCard(_) | Island::Track(_)));

    view! {
        {resume.into_iter().next().map(|(place, ())| view! { <ResumeCard place /> })}
        {due.into_iter().next().map(|(place, ())| view! { <DueCard place /> })}
        {way.into_iter().next().map(|(island, ())| view! { <EtcdWay island /> })}
        {today.into_iter().next().map(|(at, ())| view! { <Mount at replace=true><Today /></Mount> })}
        {has_tracks.then(|| view! { <TrackIslands text /> })}
        {footer.into_iter().next().map(|(place, title)| view! { <Footer place title /> })}
    }
}

/// `1 question`, `2 questions`
pub(super) fn count(number: usize, noun: &str) -> String {
    page::words::count(number as u32, noun)
}
