//! The list of all notes, and the files that every page needs.

use crate::base::{fetch, router::Router};
use crate::link::progress::Progress;
use leptos::prelude::*;
use lesson::Index;
use std::sync::Arc;

/// The loading state of a file.
#[derive(Clone, Debug, PartialEq)]
pub enum Loaded<T> {
    Loading,
    Here(T),
    Failed(String),
}

/// The index of all pages; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Catalog {
    pub index: RwSignal<Loaded<Arc<Index>>>,
    /// The component descriptions as HTML, with a section for each.
    pub components: RwSignal<Loaded<Arc<str>>>,
    router: Router,
}

impl Catalog {
    /// Loads the index at once, and the component descriptions when the first panel is opened.
    pub fn fetch(router: Router) -> Self {
        let catalog =
            Self { index: RwSignal::new(Loaded::Loading), components: RwSignal::new(Loaded::Loading), router };
        catalog.fetch_index();
        catalog
    }

    /// Loads the index, or retries after an error.
    pub fn fetch_index(self) {
        self.index.set(Loaded::Loading);
        let address = self.router.asset("content/index.json");
        wasm_bindgen_futures::spawn_local(async move {
            let parse =
                |text: String| serde_json::from_str(&text).map_err(|_| "the list of notes is not JSON".to_owned());
            let found: Result<Index, String> = fetch::text(&address).await.and_then(parse);
            self.index.set(found.map_or_else(Loaded::Failed, |index| Loaded::Here(Arc::new(index))));
        });
    }

    /// Loads the component descriptions when they are needed.
    pub fn fetch_components(self) {
        if matches!(self.components.get_untracked(), Loaded::Here(_)) {
            return;
        }
        let address = self.router.asset("content/pages/components.html");
        wasm_bindgen_futures::spawn_local(async move {
            let found = fetch::text(&address).await;
            self.components.set(found.map_or_else(Loaded::Failed, |words| Loaded::Here(words.into())));
        });
    }

    /// The title of a note, if the index has loaded and contains it.
    pub fn title(self, slug: &str) -> Option<String> {
        self.look(|index| index.note(slug).map(|note| note.title.clone()))
    }

    /// The title of a lab, in the same way.
    pub fn lab_title(self, slug: &str) -> Option<String> {
        let incident = || slug.strip_prefix(crate::base::route::INCIDENT).map(|ticket| ["Incident ", ticket].concat());
        self.look(|index| index.lab(slug).map(|lab| lab.title.clone())).or_else(incident)
    }

    /// The name and title of the next lab that is not solved yet.
    pub fn lab_after(self, slug: &str, progress: Progress) -> Option<(String, String)> {
        self.look(|index| {
            let at = index.labs.iter().position(|lab| lab.slug == slug)?;
            let next = index.labs[at + 1..].iter().find(|lab| progress.of(&lab.slug) != Some(true));
            next.map(|lab| (lab.slug.clone(), lab.title.clone()))
        })
    }

    /// Looks something up in the index, if that has loaded.
    pub fn look<T>(self, find: impl FnOnce(&Index) -> Option<T>) -> Option<T> {
        self.index.with(|index| match index {
            Loaded::Here(index) => find(index),
            _ => None,
        })
    }
}
