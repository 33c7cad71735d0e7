//! The table of contents of a folder.

use super::PageTitle;
use super::outline::{Opened, Outline};
use super::warnings::Warnings;
use crate::link::own_notes::Notes;
use leptos::prelude::*;
use tutorial::notes::navigation;

#[component]
pub fn FolderPage(opened: Opened, outline: Outline) -> impl IntoView {
    let Opened { notes, path } = &opened;
    let words = match &notes.hosted {
        Some(hosted) => hosted.folder_title(path),
        None => path.rsplit('/').next().unwrap_or(path).to_owned(),
    };
    let is_renewed = super::bookmark::is_shown(path);
    let warnings = notes.hosted.is_none().then(|| view! { <Warnings notes=notes.clone() path=path.clone() /> });
    let (list, path) = (list(notes, path), path.clone());
    outline.show(opened, Vec::new());

    view! { <div class="note" data-path=path><PageTitle words is_renewed />{list}{warnings}</div> }
}

/// The links to the notes in a folder.
pub fn list(notes: &Notes, folder: &str) -> impl IntoView + use<> {
    let html = navigation::contents(&notes.library, folder, &|path| notes.title(path));
    view! { <div inner_html=html></div> }
}
