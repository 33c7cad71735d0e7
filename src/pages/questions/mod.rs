//! Questions with the picture. `page::question` decides how one goes, and `picture::question` lays it out.
//!
//! All but this file is the part `questions`. A question has a worker of its own, so it never touches your cluster.

mod board;
mod card;
mod console;
mod index;
mod link;
mod loading;
mod trial;
mod verdict;

pub(crate) use index::{DrawNextUp, Page};
pub use trial::TrialAnswer;

use crate::base::{
    island::{Mount, Text},
    lazy::{Lazy, LazyView, wasm_split},
};
use card::{Card, Series};
use leptos::prelude::*;
use lesson::data::Island;
use link::Terms;
use loading::{download, with_question};

/// Asks one draw of a question, starts its cluster at once, and records how it has gone.
#[component]
pub fn PictureQuestion(
    name: String,
    seed: u64,
    /// Runs when the simulation has judged the answer, with a sentence on each mistake.
    #[prop(optional, into)]
    on_answer: Option<Callback<Vec<String>>>,
    /// Whether it goes without its hint, and without the link to its note.
    #[prop(optional)]
    is_trial: bool,
) -> impl IntoView {
    let is_repeated = TrialAnswer::is_reviewed();
    let terms = Terms { on_answer, is_trial, starts_at_once: true, is_repeated, is_in_text: false };
    view! { <Lazy view=move || lazy_question(name.clone(), seed, terms) /> }
}

#[wasm_split(questions, fallible)]
fn lazy_question(name: String, seed: u64, terms: Terms) -> LazyView {
    Ok(ViewFn::from(move || {
        with_question(download(), name.clone(), move |question| view! { <Card question seed terms /> }.into_any())
    }))
}

/// Brings the questions of a text to life.
#[component]
pub fn QuestionsInText(text: Text) -> impl IntoView {
    let has_questions = text.data().islands.iter().any(|island| matches!(island, Island::Question(_)));
    has_questions.then(|| view! { <Lazy view=move || lazy_in_text(text) fallback=|| () /> })
}

#[wasm_split(questions, fallible)]
fn lazy_in_text(text: Text) -> LazyView {
    Ok(ViewFn::from(move || {
        let names = text.islands(|island| if let Island::Question(name) = island { Some(name.clone()) } else { None });
        let show = |question| view! { <Series question is_in_text=true /> }.into_any();
        let questions = download();
        let series = move |name| with_question(questions, name, show);
        names.into_iter().map(move |(at, name)| view! { <Mount at replace=true>{series(name)}</Mount> }).collect_view()
    }))
}
