//! The table of contents of a folder.

use super::{Notes, PageTitle};
use leptos::{either::Either, prelude::*};
use std::sync::Arc;
use tutorial::notes::{Address, Contents};

#[component]
pub fn FolderPage(notes: Arc<Notes>, path: String) -> impl IntoView {
    let contents = notes.library.contents(&path);
    if contents.is_empty() {
        return Either::Left(view! {
            <div class="note">
                <PageTitle words="This browser does not have these notes".to_owned() />
                <p class="summary">"Notes stay in the browser into which they were dropped. Drop "{path}" here to open it."</p>
            </div>
        });
    }

    let link = |note: &String| {
        let (title, file) = (notes.title(note), note.rsplit('/').next().unwrap_or(note));
        let file = (!file.starts_with(&title)).then(|| view! { <span>{file.to_owned()}</span> });
        view! { <li><a href=Address::of(note).href() dir="auto">{title}</a>{file}</li> }
    };
    let group = |group: Contents| {
        let name = group.folder[path.len()..].trim_start_matches('/').replace('/', " / ");
        let heading = (!name.is_empty()).then(|| view! { <h2 dir="auto">{name}</h2> });
        view! { {heading}<ul>{group.notes.iter().map(link).collect_view()}</ul> }
    };
    let groups = contents.into_iter().map(group).collect_view();
    let words = path.rsplit('/').next().unwrap_or(&path).to_owned();

    Either::Right(view! {
        <div class="note">
            <PageTitle words />
            <nav class="own-contents" aria-label="Contents">{groups}</nav>
        </div>
    })
}
