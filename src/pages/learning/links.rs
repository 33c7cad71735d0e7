//! Links to the pages of the site, some of which record the learner's progress.

use crate::base::router::Router;
use crate::link::store::{self, kinds::learning::Record};
use leptos::{html, prelude::*};
use page::track::{Following, Lead};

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

/// A plain link with the title of a lead.
#[component]
pub fn LeadLink(lead: Lead) -> impl IntoView {
    let router: Router = expect_context();
    let Lead { address, title, following, .. } = lead;
    let follow = move |_| record(&following);

    view! { <a href=router.asset(&address) on:click=follow.clone() on:auxclick=follow>{title}</a> }
}

/// A large link with a small line above its title.
#[component]
pub fn Signpost(
    lead: Lead,
    /// Runs when it is followed in this tab.
    #[prop(optional, into)]
    on_follow: Option<Callback<()>>,
    #[prop(optional)] node_ref: NodeRef<html::A>,
) -> impl IntoView {
    let router: Router = expect_context();
    let Lead { address, reason, title, following } = lead;

    let follow_elsewhere = {
        let following = following.clone();
        move |_| record(&following)
    };
    let follow = move |_| {
        record(&following);
        on_follow.inspect(|callback| callback.run(()));
    };

    view! {
        <a class="signpost" href=router.asset(&address) node_ref=node_ref on:click=follow on:auxclick=follow_elsewhere>
            <span class="direction">{reason}</span>
            <span>{title}</span>
        </a>
    }
}

/// Small links with their reasons, for what is not the one next thing.
#[component]
pub fn Suggestions(leads: Vec<Lead>) -> impl IntoView {
    let item = |lead: Lead| {
        let reason = lead.reason.clone();
        view! { <li><LeadLink lead /><span class="direction">{reason}</span></li> }
    };
    (!leads.is_empty()).then(|| view! { <ul class="suggestions">{leads.into_iter().map(item).collect_view()}</ul> })
}

/// Stores what following a link changes.
pub fn record(following: &Following) {
    if *following != Following::default() {
        Record::change(store::get(), |record| following.apply(record));
    }
}
