//! The card on `/etcd` with the learner's progress. The build writes it for a first visit
//! (`xtask/src/build/pages/etcd.rs`).

use super::course::{use_course, use_progress_changes};
use super::links::LeadLink;
use crate::base::island::{Mount, Place};
use crate::link::store;
use crate::views::hooks::use_today;
use leptos::prelude::*;
use page::track::History;
use page::track::etcd_way::{Card, Row};

/// `island` is below the console, because only that half of the page has the data of islands.
#[component]
pub fn EtcdWay(island: Place) -> impl IntoView {
    let course = use_course();
    let changes = use_progress_changes();
    let today = use_today();

    move || {
        changes.track();
        let course = course.get()??;
        let at = Place::new(island.element().closest("main").ok()??).find(".etcd-way")?;
        let Card { rows, button } = Card::new(&History::read(store::get(), &course), today.get());

        Some(view! {
            <Mount at replace=true>
                <h2>{Card::TITLE}</h2>
                <LeadLink lead=button attr:class="button primary" />
                <ol>{rows.into_iter().map(|row| view! { <Exercise row /> }).collect_view()}</ol>
            </Mount>
        })
    }
}

#[component]
fn Exercise(row: Row) -> impl IntoView {
    let Row { link, mark, facts, due, is_current } = row;
    view! {
        <li class=format!("standing {}", mark.class()) aria-current=is_current.then_some("step")>
            <LeadLink lead=link />
            <span class="visually-hidden">{mark.words()}</span>
            <span>{facts}</span>
            {due.map(|due| view! { <strong>{due}</strong> })}
        </li>
    }
}
