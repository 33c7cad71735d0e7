//! What follows a chain of causes, wherever one is shown.

use crate::base::{route::Route, router::Router};
use leptos::prelude::*;
use protocol::Why;

/// The progress of an answer's experiments, and the link to the note that teaches its cause.
#[component]
pub fn AfterCauses(#[prop(into)] why: Signal<Option<Why>>) -> impl IntoView {
    let router: Router = expect_context();
    let progress = Memo::new(move |_| why.with(|why| why.as_ref()?.progress));
    let note = Memo::new(move |_| why.with(|why| why.as_ref()?.note.clone()));

    let link = move |slug| view! { <p><a href=router.href(&Route::Note(slug))>"Read how it works"</a></p> };

    view! {
        <label class="cause-progress" hidden=move || progress.get().is_none()>
            <progress
                max=move || progress.get().map(|progress| progress.total)
                value=move || progress.get().map(|progress| progress.done)
            ></progress>
            "Testing the cause in copies of the cluster…"
        </label>
        {move || note.get().map(link)}
    }
}
