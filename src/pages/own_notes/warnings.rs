//! The folded list of what is wrong in dropped notes. A server and a build print the same list.

use crate::link::own_notes::Notes;
use leptos::prelude::*;
use page::words::{count, escape_direction};
use std::sync::Arc;

/// The most warnings that are listed.
const LISTED_MAX: usize = 200;

/// Shows nothing while the notes below this path are being read, or if they have no flaw.
#[component]
pub fn Warnings(notes: Arc<Notes>, path: String) -> impl IntoView {
    let warnings = LocalResource::new(move || {
        let (notes, path) = (notes.clone(), path.clone());
        async move { notes.warnings(&path).await }
    });

    move || {
        let all = warnings.get().filter(|all| !all.is_empty())?;
        let item = |warning: &String| view! { <li>{escape_direction(warning).into_owned()}</li> };
        let rest = (all.len() > LISTED_MAX).then(|| view! { <li>"and "{all.len() - LISTED_MAX}" more"</li> });
        Some(view! {
            <details class="own-warnings">
                <summary>{count(all.len() as u32, "warning")}</summary>
                <ul>{all.iter().take(LISTED_MAX).map(item).collect_view()}{rest}</ul>
            </details>
        })
    }
}
