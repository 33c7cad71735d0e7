//! The components of the pages whose content is not a text from the build.

use crate::base::{
    lazy::{Lazy, LazyView, wasm_split},
    route::Route,
};
use crate::pages::{author, design, learning::NextUp, own_notes, practice, questions};
use leptos::prelude::*;

/// What the pane of the notes shows at a route.
pub fn component_of(route: &Route) -> AnyView {
    match route {
        Route::Exam => view! { <Lazy view=practice::exam::lazy_page /> }.into_any(),
        Route::Trial(track) => {
            let track = track.clone();
            view! { <Lazy view=move || practice::exam::lazy_trial(track.clone()) /> }.into_any()
        }
        Route::Incidents => view! { <Lazy view=practice::incidents::lazy_page /> }.into_any(),
        Route::Questions => view! { <Lazy view=lazy_questions /> }.into_any(),
        Route::YourNotes => view! { <Lazy view=own_notes::lazy_page /> }.into_any(),
        Route::HostedNote(slug) => {
            let (slug, fallback) = (slug.clone(), own_notes::placeholder(route));
            view! { <Lazy view=move || own_notes::lazy_hosted_page(slug.clone()) fallback /> }.into_any()
        }
        Route::Design => view! { <Lazy view=design::lazy_page /> }.into_any(),
        // Any other lab is a text.
        Route::Lab(_) => view! { <Lazy view=author::lazy_foreign_lab /> }.into_any(),

        // For these, `page::note::Shown` chooses a text or nothing. They are listed so that a new route is not forgotten.
        Route::Front
        | Route::Etcd
        | Route::Tour
        | Route::Learn
        | Route::Practice
        | Route::Playground
        | Route::Tracks
        | Route::Today
        | Route::Notes
        | Route::Drills
        | Route::Labs
        | Route::Cluster
        | Route::Console
        | Route::Write
        | Route::Document(_)
        | Route::Track(_)
        | Route::Note(_)
        | Route::NotFound => ().into_any(),
    }
}

/// The learner's path is built on the questions, so their page gets its next step from here.
#[wasm_split(questions, fallible)]
fn lazy_questions() -> LazyView {
    let next_up: questions::DrawNextUp = |otherwise| match otherwise {
        Some(otherwise) => view! { <NextUp>{otherwise.run()}</NextUp> }.into_any(),
        None => view! { <NextUp leads_back=true /> }.into_any(),
    };
    Ok(ViewFn::from(move || view! { <questions::Page next_up /> }))
}
