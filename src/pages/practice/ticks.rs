//! The ticks on the items of a goal.

use crate::base::island::{Mount, Place};
use leptos::prelude::*;

/// Adds a tick to each item of a goal's text while it is reached. A goal without a list has its paragraphs as items.
#[component]
pub fn Ticks(
    goal: Place,
    /// Gets the number of an item, from 1.
    is_reached: impl Fn(usize) -> bool + Copy + Send + Sync + 'static,
) -> impl IntoView {
    let mut items = goal.all(":scope > :is(ul, ol) > li");
    if items.is_empty() {
        items = goal.all(":scope > p");
    }

    let tick = |(number, item)| view! { <Mount at=item><Tick when=move || is_reached(number) /></Mount> };
    (1..).zip(items).map(tick).collect_view()
}

#[component]
pub fn Tick(when: impl Fn() -> bool + Send + Sync + 'static) -> impl IntoView {
    view! { <Show when><span class="tick" role="img" aria-label="Reached">"✓"</span></Show> }
}
