//! The changes in the editor that are not saved to the machine. The store keeps them with the session.

use crate::link::store::{self, Kind, kinds::edits};
use crate::link::world_link::FilesFacet;
use leptos::prelude::*;

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Edits {
    world: FilesFacet,
    /// The id of the session to which they belong.
    session: RwSignal<String>,
    /// The text that this tab continues for each path.
    texts: RwSignal<Vec<(String, String)>>,
}

impl Edits {
    pub fn new(world: FilesFacet) -> Self {
        Self { world, session: RwSignal::default(), texts: RwSignal::default() }
    }

    /// Turns to the current session. Returns whether it is another one.
    pub fn follow_session(self) -> bool {
        let id = self.world.entry().id;
        let is_other = self.session.get_untracked() != id;
        if is_other {
            self.session.set(id);
            self.texts.set(Vec::new());
            self.read();
        }
        is_other
    }

    /// Takes the stored changes of the files for which this tab has none.
    pub fn read(self) {
        for (path, text) in edits::of(&store::read(Kind::Edits), &self.session.get_untracked()) {
            self.propose(path, text);
        }
    }

    /// Gives a file without changes a text, which is not stored before you edit it.
    pub fn propose(self, path: String, text: String) {
        if self.text(&path).is_none() {
            self.texts.update(|texts| texts.push((path, text)));
        }
    }

    /// The files with changes. Reactive.
    pub fn paths(self) -> Vec<String> {
        self.texts.with(|texts| texts.iter().map(|(path, _)| path.clone()).collect())
    }

    pub fn text(self, path: &str) -> Option<String> {
        self.texts.with_untracked(|texts| texts.iter().find(|(of, _)| of == path).map(|(_, text)| text.clone()))
    }

    /// Replaces or ends the changes of a file. Returns whether the browser has stored that.
    pub fn set(self, path: &str, text: Option<&str>) -> bool {
        let (session, before) = (self.session.get_untracked(), self.text(path));
        self.texts.update(|texts| {
            texts.retain(|(of, _)| of != path);
            texts.extend(text.map(|text| (path.to_owned(), text.to_owned())));
        });
        self.world.pin();
        store::change(Kind::Edits, |record| edits::replace(record, &session, path, before.as_deref(), text))
    }
}
