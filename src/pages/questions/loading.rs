//! Fetches the file of the questions.

use crate::base::{fetch, router::Router};
use leptos::prelude::*;
use lesson::question::{Question, Questions};
use std::sync::Arc;

async fn load(router: Router) -> Result<Arc<Questions>, String> {
    let text = fetch::text(&router.asset("content/questions.txt")).await?;
    Questions::from_text(&text).map(Arc::new).ok_or_else(|| "their file could not be read".to_owned())
}

/// One download of the file, which several views can share.
pub type Download = LocalResource<Result<Arc<Questions>, String>>;

pub fn download() -> Download {
    let router: Router = expect_context();
    LocalResource::new(move || load(router))
}

/// Shows a view once the questions are here, or offers to try again.
pub fn with_questions(questions: Download, show: impl Fn(Arc<Questions>) -> AnyView + Send + 'static) -> AnyView {
    let content = move || match questions.get() {
        Some(Ok(questions)) => untrack(|| show(questions)),
        Some(Err(reason)) => view! {
            <div class="late">
                <p role="alert">{format!("The questions could not be loaded: {reason}.")}</p>
                <button type="button" class="button" on:click=move |_| questions.refetch()>"Try again"</button>
            </div>
        }
        .into_any(),
        None => view! { <p class="late" role="status">"The questions are loading."</p> }.into_any(),
    };
    content.into_any()
}

/// The same for the question with a name.
pub fn with_question(
    questions: Download,
    name: String,
    show: impl Fn(Question) -> AnyView + Send + 'static,
) -> AnyView {
    with_questions(questions, move |questions| match questions.get(&name) {
        Some(question) => show(question.clone()),
        None => view! { <Unknown name=name.clone() /> }.into_any(),
    })
}

#[component]
pub fn Unknown(name: String) -> impl IntoView {
    view! { <p class="late" role="alert">{format!("There is no question with the name “{name}”.")}</p> }
}
