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
    let items = Memo::new(move |_| {
        // Items with the same key are told apart by their order.
        let mut items: Vec<((Key, usize), Item)> = Vec::new();
        for item in each() {
            let key = key(&item);
            let earlier = items.iter().filter(|((other, _), _)| *other == key).count();
            items.push(((key, earlier), item));
        }
        items
    });

    let row = move |(own, first): ((Key, usize), Item)| {
        // A row can be read once more after its item is gone.
        children(Memo::new(move |last: Option<&Item>| {
            let items = items.read();
            let item = items.iter().find(|(key, _)| *key == own).map(|(_, item)| item);
            item.or(last).unwrap_or(&first).clone()
        }))
    };

    view! { <For each=move || items.get() key=|(key, _)| key.clone() children=row /> }
}
