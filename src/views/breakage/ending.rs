//! The buttons that lead on from the end of a story.

use crate::base::{
    component::{short_title, target_of},
    layout::{Breakage, Layout},
    route::Route,
    shown::Closeup,
};
use leptos::{either::Either, prelude::*};
use page::breakage::Conclusion;
use protocol::Subject;
use protocol::decisions::{Focus, Target};

/// The inside that shows the point of a story.
fn way_in(conclusion: &Conclusion) -> Option<Target> {
    let focus = conclusion.decided_at.map(|at| Focus { at, object: None, revision: None });
    Some(Target { focus, ..target_of(conclusion.actor.as_ref()?)? })
}

#[component]
pub fn WaysOn(
    breakage: Breakage,
    conclusion: Conclusion,
    /// Gets what "Why?" asks about.
    asked: RwSignal<Option<Subject>>,
) -> impl IntoView {
    if let Breakage::Etcd(story) = breakage {
        let address = Route::Note(story.note().into()).path();
        return Either::Left(view! { <a class="button small" href=address>"Read how it works"</a> });
    }

    let layout: Layout = expect_context();
    let enter = way_in(&conclusion).zip(conclusion.actor).map(|(target, actor)| {
        let open = move |_| layout.shown.open(Closeup::Inside(target.clone()));
        let label = format!("Look inside: {}", short_title(&actor));
        view! { <button type="button" class="button small" on:click=open>{label}</button> }
    });
    let subject = conclusion.subject;
    let ask = move |_| asked.set(Some(subject.clone()));

    Either::Right((enter, view! { <button type="button" class="button small" on:click=ask>"Why?"</button> }))
}
