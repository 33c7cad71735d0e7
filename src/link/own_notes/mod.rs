//! The notes that are not our lessons: those in this browser's store, and the folder that belongs to the site.
//!
//! The code that reads them is in the part `author`, which a visit without such notes never loads.

mod loading;
mod notes;

pub(crate) use loading::find_used;
pub use notes::Notes;

use crate::base::{dom, layout::Stage, router::Router};
use crate::link::{catalog::Loaded, store};
use leptos::{prelude::*, task::spawn_local};
use lesson::site::YOUR_NOTES;
use std::sync::Arc;
use tutorial::notes::hosted::{ENTRANCE, Entrance};

/// The key with which a tab keeps the note of a shared link.
const LINKED: &str = "kubarium.linked-note";
/// Why notes are missing if their code is.
const NO_CODE: &str = "a part of the page has not arrived";

/// Both kinds of notes; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct OwnNotes {
    pub stored: RwSignal<Loaded<Arc<Notes>>>,
    /// It stays `Loading` until somebody asks for it.
    pub hosted: RwSignal<Loaded<Arc<Notes>>>,
    /// `None` if the site has no folder.
    pub entrance: RwSignal<Option<Entrance>>,
    /// Why the latest change of a served folder is not shown.
    pub problem: RwSignal<Option<String>>,
    /// The title of the browser's tab, while a hosted page is open.
    pub document_title: RwSignal<Option<String>>,
    /// The path of the stored note or folder that is open.
    pub open_path: RwSignal<Option<String>>,
    /// The note of the latest shared link in this tab, as it is encoded there.
    pub linked: RwSignal<String>,
    /// The revision that the store has now, which `stored` may not have reached.
    revision: Memo<String>,
    is_hosted_requested: StoredValue<bool>,
    router: Router,
}

impl OwnNotes {
    /// Lets the views below the caller share the notes.
    pub fn provide(router: Router) {
        let revision = RwSignal::new(store::get().notes_revision());
        store::watch(move || revision.set(store::get().notes_revision()));
        let own = Self {
            stored: RwSignal::new(Loaded::Loading),
            hosted: RwSignal::new(Loaded::Loading),
            entrance: RwSignal::new(
                dom::meta(ENTRANCE).filter(|_| !router.embedded).as_deref().map(Entrance::from_text),
            ),
            problem: RwSignal::default(),
            document_title: RwSignal::default(),
            open_path: RwSignal::default(),
            linked: RwSignal::new(store::scratch(LINKED)),
            revision: Memo::new(move |_| revision.get()),
            is_hosted_requested: StoredValue::new(false),
            router,
        };
        provide_context(own);

        let stage: Stage = expect_context();
        Effect::new(move || {
            own.revision.with(|_| ());
            if stage.is_built() && store::get().may_have_notes() {
                own.load_stored();
            }
        });
        // A server leaves the site's own pages as they are, so only the tab remembers its folder.
        if !router.embedded && !store::scratch(loading::SERVED).is_empty() {
            own.load_hosted();
        }
    }

    /// Reads the store again.
    pub fn load_stored(self) {
        spawn_local(async move {
            if loading::start_stored(self).await.is_err() {
                self.stored.set(Loaded::Failed(NO_CODE.to_owned()));
            }
        });
    }

    /// Fetches the site's folder, unless that has been done, and follows it if it is served.
    pub fn load_hosted(self) {
        if self.is_hosted_requested.get_value() {
            return;
        }
        self.is_hosted_requested.set_value(true);
        spawn_local(async move {
            if loading::start_hosted(self).await.is_err() {
                self.fail_hosted(NO_CODE.to_owned());
            }
        });
    }

    fn fail_hosted(self, reason: String) {
        self.is_hosted_requested.set_value(false);
        self.hosted.set(Loaded::Failed(reason));
    }

    /// Keeps the encoded note of a shared link until the tab closes.
    pub fn receive_linked(self, encoded: &str) {
        store::set_scratch(LINKED, encoded);
        self.linked.set(encoded.to_owned());
    }

    /// The stored notes, and the path of the open page among them.
    pub fn opened(self) -> Option<(Arc<Notes>, String)> {
        let Loaded::Here(notes) = self.stored.get_untracked() else { return None };
        Some((notes, self.open_path.get_untracked()?))
    }

    /// Whether the store has changed since these notes were read from it.
    pub fn is_outdated(self, notes: &Notes) -> bool {
        notes.revision != *self.revision.read()
    }

    /// Where the link **Your notes** leads, below the site's base; `None` if there are none. The title of the site
    /// leads to a folder that has given it.
    pub fn door(self) -> Option<String> {
        if matches!(&*self.stored.read(), Loaded::Here(notes) if !notes.bundles.is_empty()) {
            return Some(YOUR_NOTES.path.to_owned());
        }
        self.entrance.get().filter(|entrance| entrance.title.is_none()).map(|entrance| entrance.href)
    }

    /// The notes of both kinds that have arrived. The site's folder follows, if it has one.
    pub fn all(self) -> Vec<Arc<Notes>> {
        // After a failure, only its page tries again.
        if self.entrance.read_untracked().is_some() && matches!(*self.hosted.read_untracked(), Loaded::Loading) {
            self.load_hosted();
        }
        let arrived = |loaded| if let Loaded::Here(notes) = loaded { Some(notes) } else { None };
        let all = [self.hosted.get(), self.stored.get()].into_iter().filter_map(arrived);
        all.filter(|notes: &Arc<Notes>| !notes.bundles.is_empty()).collect()
    }
}
