//! The groups of the list, and the bar that deletes the selected clusters.

use super::actions::Shelf;
use super::row::Row;
use crate::views::hooks::Overridable;
use leptos::prelude::*;
use page::shelf::{self, Group, Item, Listing};

/// A group that can be folded. It shows nothing while it is empty.
#[component]
pub fn Section(shelf: Shelf, listing: Memo<Listing>, group: Group) -> impl IntoView {
    let items = Memo::new(move |_| listing.with(|listing| listing.of(group).cloned().collect::<Vec<_>>()));
    let total = move || items.with(|items| shelf::total(items));
    let is_open = move || !listing.with_untracked(|listing| listing.is_folded(group));

    let deletable = Memo::new(move |_| {
        let items = items.get().into_iter().filter(|item| !item.awaits_score && !shelf.is_open(item));
        items.map(|item| item.entry.id).collect::<Vec<_>>()
    });
    let are_selected = move || deletable.read().iter().all(|id| shelf.is_selected(id));
    let select_all = move |event| shelf.select(&deletable.read_untracked(), event_target_checked(&event));
    let has_several = move || deletable.read().len() > 1;

    // A row keeps the focus while others come and go.
    let key = |item: &Item| (item.entry.id.clone(), item.entry.name.clone(), item.entry.changed_at, item.bytes);

    view! {
        <Show when=move || !items.read().is_empty()>
            <details open=is_open()>
                <summary><strong>{group.title()}</strong>" "<span>{total}</span></summary>
                {(group == Group::PutAside).then(|| view! {
                    <p class="quiet">"If you open one, its note or lab continues with it."</p>
                })}
                <Show when=has_several>
                    <label class="select-all">
                        <input type="checkbox" prop:checked=are_selected on:change=select_all />
                        "Select all"
                        <span class="visually-hidden">{format!(" in {}", group.title())}</span>
                    </label>
                </Show>
                <ul>
                    <For each=move || items.get() key=key let:item>
                        <Row shelf item />
                    </For>
                </ul>
            </details>
        </Show>
    }
}

/// Appears once a cluster is selected, and asks before it deletes.
#[component]
pub fn Selection(shelf: Shelf, listing: Memo<Listing>) -> impl IntoView {
    let selected = Memo::new(move |_| {
        let items = listing.get().items.into_iter();
        items.filter(|item| shelf.is_selected(&item.entry.id)).collect::<Vec<_>>()
    });

    // The question is about one selection, so any change withdraws it.
    let is_asking = Overridable::<bool>::until(move || selected.get());

    let toggle = move |_| is_asking.set(!is_asking.get());
    let delete = move |_| {
        let items = selected.get_untracked();
        shelf.focus_heading();
        shelf.selected.set(Vec::new());
        shelf.change(shelf.delete(items));
    };

    let clusters = move || shelf::count_clusters(&selected.read());
    let sentence = move || match is_asking.get() {
        true if selected.read().iter().any(|item| item.awaits_score) => {
            format!("Delete {} with all files? You lose work that is not scored yet.", clusters())
        }
        true => format!("Delete {} with all files? Your progress stays.", clusters()),
        false => format!("Selected: {}", shelf::total(&selected.read())),
    };

    view! {
        <Show when=move || !selected.read().is_empty()>
            <div class="selection">
                <p aria-live="polite">{sentence}</p>
                <div class="actions">
                    <Show when=move || is_asking.get()>
                        <button type="button" class="button small" on:click=delete>"Yes, delete"</button>
                    </Show>
                    // It keeps its place and the focus, so a second press deletes nothing.
                    <button type="button" class="button small" on:click=toggle>
                        {move || if is_asking.get() { "Keep" } else { "Delete selected" }}
                    </button>
                </div>
            </div>
        </Show>
    }
}
