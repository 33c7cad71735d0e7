//! A list whose items change while they are shown.

use leptos::prelude::*;
use std::hash::Hash;

/// Like [`For`], but each row gets its item as a memo. A changed item therefore keeps its elements and the focus, and an
/// unchanged one costs no work in the document.
#[component]
pub fn Rows<Item, Key, Row>(
    /// The items, in order.
    each: impl Fn() -> Vec<Item> + Send + Sync + 'static,
    /// What identifies an item while it changes.
    key: fn(&Item) -> Key,
    /// Draws a row.
    children: impl Fn(Memo<Item>) -> Row + Clone + Send + 'static,
) -> impl IntoView
where
    Item: Clone + PartialEq + Send + Sync + 'static,
    Key: Clone + Eq + Hash + Send + Sync + 'static,
    Row: IntoView + 'static,
{
    let items = Memo::new(move |_| each());

    let row = move |first: Item| {
        let own = key(&first);
        // A row can be read once more after its item is gone.
        children(Memo::new(move |last: Option<&Item>| {
            items.with(|items| items.iter().find(|item| key(item) == own).or(last).unwrap_or(&first).clone())
        }))
    };

    view! { <For each=move || items.get() key=key children=row /> }
}
