//! The links from a part's introduction to the sections of your own notes about it.

use crate::base::{
    component::content_ids,
    layout::{Layout, Pane},
    lazy::{Lazy, LazyView, wasm_split},
};
use crate::link::own_notes::{Notes, OwnNotes};
use leptos::prelude::*;
use protocol::Part;
use std::sync::Arc;

/// The most links.
const LIMIT: usize = 3;

/// Shows nothing, and loads no code, unless you have notes.
#[component]
pub fn OwnSections(part: Signal<Part>) -> impl IntoView {
    let own_notes: OwnNotes = expect_context();
    let has_notes = Memo::new(move |_| !own_notes.all().is_empty());
    view! { <Show when=move || has_notes.get()><Lazy view=move || lazy_links(part) fallback=|| () /></Show> }
}

#[wasm_split(author, fallible)]
fn lazy_links(part: Signal<Part>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Links part /> }))
}

/// A section about the part.
#[derive(Clone)]
struct Link {
    href: String,
    heading: String,
    /// The title of its note, unless that is the heading.
    title: Option<String>,
}

#[component]
fn Links(part: Signal<Part>) -> impl IntoView {
    let own_notes: OwnNotes = expect_context();
    let layout: Layout = expect_context();
    let found = LocalResource::new(move || find(own_notes.all(), part.get()));

    let link = move |Link { href, heading, title }| {
        view! {
            <li>
                <a href=href dir="auto" on:click=move |_| layout.reveal(Pane::Notes)>{heading}</a>
                {title.map(|title| view! { " "<span>"in "<bdi>{title}</bdi></span> })}
            </li>
        }
    };
    move || {
        let links = found.get().filter(|links| !links.is_empty())?;
        Some(view! {
            <nav class="own-sections" aria-label="In your notes">
                <span>"In your notes:"</span>
                <ul>{links.into_iter().map(link).collect_view()}</ul>
            </nav>
        })
    }
}

/// The highest section about a part in each note. Those nearest to the top of their notes' outlines come first.
async fn find(all: Vec<Arc<Notes>>, part: Part) -> Vec<Link> {
    let ids = content_ids(&part, true);
    let mut found = Vec::new();
    for notes in &all {
        for outline in notes.outlines().await {
            let about = outline.sections.iter().filter(|section| section.named.is_some_and(|id| ids.contains(&id)));
            let Some(section) = about.min_by_key(|section| section.depth) else { continue };

            let href = notes.library.href(&outline.path, &section.anchor);
            let title = (section.depth > 0).then(|| outline.sections[0].heading.clone());
            found.push((section.depth, Link { href, heading: section.heading.clone(), title }));
        }
    }
    found.sort_by_key(|(depth, _)| *depth);
    found.into_iter().take(LIMIT).map(|(_, link)| link).collect()
}
