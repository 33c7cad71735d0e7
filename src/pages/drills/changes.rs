//! The state of a drill's cluster, with what the latest answer has changed: the picture of etcd's store, or a list.

use super::link::RoundLink;
use crate::views::etcd_view::StillStore;
use leptos::{either::EitherOf3, prelude::*};
use lesson::judge::{Change, Item};
use page::drills::Turn;

/// An [`Item`] that owns its texts.
#[derive(Clone, PartialEq)]
struct Row {
    name: String,
    change: Change,
    facts: Vec<(String, Change)>,
}

fn rows(turn: &Turn) -> Vec<Row> {
    let row = |Item { name, change, facts }: Item<'_>| Row {
        name: name.to_owned(),
        change,
        facts: facts.into_iter().map(|(fact, change)| (fact.to_owned(), change)).collect(),
    };
    turn.state().into_iter().map(row).collect()
}

#[component]
pub fn Changes(link: RoundLink) -> impl IntoView {
    let rows = link.select_turn(rows);
    let is_prepared = link.select_turn(|turn| turn.question.is_some());
    let has_missed = link.select_turn(|turn| turn.answers.last().is_some_and(|last| last.judgment.miss.is_some()));
    let has_changed = move || rows.read().iter().any(|row| row.change != Change::Same);

    let store = link.select_turn(Turn::store);

    let list = move || {
        view! {
            <p class="drill-state-title">
                {move || if has_changed() { "What changed" } else { "In this drill\u{2019}s cluster" }}
            </p>
            <ul class="drill-items">{move || rows.get().into_iter().map(|row| view! { <Card row /> }).collect_view()}</ul>
            <Show when=move || is_prepared.get() && rows.read().is_empty()><p class="quiet">"Nothing yet."</p></Show>
        }
    };
    view! {
        <div class="drill-state" role="group" aria-label="State of the cluster">
            <Show when=move || store.read().is_some() fallback=list><StillStore store /></Show>
            <Show when=move || has_changed() && has_missed.get()>
                <p class="quiet">"This is undone before your next try."</p>
            </Show>
        </div>
    }
}

#[component]
fn Card(row: Row) -> impl IntoView {
    let word = match row.change {
        Change::Same => "",
        Change::Added => "new",
        Change::Removed => "deleted",
        Change::Modified => "changed",
    };
    let fact = |(fact, change): (String, Change)| match change {
        Change::Added => EitherOf3::A(view! { <ins>{fact}</ins> }),
        Change::Removed => EitherOf3::B(view! { <del>{fact}</del> }),
        Change::Same | Change::Modified => EitherOf3::C(view! { <span>{fact}</span> }),
    };
    view! {
        <li data-change=word>
            <div translate="no"><b>{row.name}</b>{row.facts.into_iter().map(fact).collect_view()}</div>
            <small>{word}</small>
        </li>
    }
}
