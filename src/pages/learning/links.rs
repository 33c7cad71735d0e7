//! Links to the pages of the site, some of which record the learner's progress.

use crate::base::router::Router;
use crate::link::store::{self, kinds::learning::Record};
use leptos::prelude::*;
use page::track::Following;

#[component]
pub fn Link(
    /// The address below the site's base.
    #[prop(into)]
    path: String,
    #[prop(into)] text: String,
) -> impl IntoView {
    let router: Router = expect_context();
    view! { <a href=router.asset(&path)>{text}</a> }
}

/// A large link with a small line above its title.
#[component]
pub fn Signpost(
    /// The address below the site's base.
    #[prop(into)]
    path: String,
    #[prop(into)] above: String,
    #[prop(into)] title: String,
    /// What is recorded when it is followed, also into another tab.
    #[prop(optional)]
    following: Following,
) -> impl IntoView {
    let router: Router = expect_context();
    let follow = move |_| record(&following);
    view! {
        <a class="signpost" href=router.asset(&path) on:click=follow.clone() on:auxclick=follow>
            <span class="direction">{above}</span>
            <span>{title}</span>
        </a>
    }
}

/// Stores what following a link changes.
pub fn record(following: &Following) {
    if *following != Following::default() {
        Record::change(store::get(), |record| following.apply(record));
    }
}
