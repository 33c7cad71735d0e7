//! The text in the editor, and the draft that the browser keeps.

use crate::link::store::{self, Kind, kinds::texts};
use leptos::prelude::*;
use tutorial::foreign::{self, EXAMPLE};

/// How the text in the editor relates to the stored draft.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Standing {
    Stored,
    /// The browser does not store it.
    Unstored,
    /// It comes from elsewhere, and does not replace the draft until the author says so. Contains its origin.
    Foreign(&'static str),
}

/// The text in the editor; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Draft {
    pub text: RwSignal<String>,
    pub standing: RwSignal<Standing>,
    /// Why a link or a file was not opened; empty otherwise.
    pub refusal: RwSignal<String>,
    /// What became of a file that is no lab; empty otherwise.
    pub imported: RwSignal<String>,
    /// The other stored drafts, which come from other tabs and from imports.
    pub others: RwSignal<Vec<String>>,
    /// The stored draft that this tab continues; empty if there is none.
    own: RwSignal<String>,
}

impl Draft {
    /// The latest stored draft, or the example.
    pub fn restore() -> Self {
        let draft = Self {
            text: RwSignal::default(),
            standing: RwSignal::new(Standing::Stored),
            refusal: RwSignal::default(),
            imported: RwSignal::default(),
            others: RwSignal::default(),
            own: RwSignal::default(),
        };

        draft.turn_to(texts::all(&store::read(Kind::LabDrafts)).next().unwrap_or_default());
        store::watch(move || draft.find_others());
        store::guard(|| {});
        draft
    }

    fn stored(self) -> String {
        Some(self.own.get_untracked()).filter(|own| !own.is_empty()).unwrap_or_else(|| EXAMPLE.to_owned())
    }

    fn find_others(self) {
        let (record, own) = (store::read(Kind::LabDrafts), self.own.get_untracked());
        let others: Vec<String> = texts::all(&record).filter(|text| *text != own).map(str::to_owned).collect();
        if self.others.with_untracked(|shown| *shown != others) {
            self.others.set(others);
        }
    }

    /// Continues with a stored draft.
    pub fn turn_to(self, text: &str) {
        self.own.set(text.to_owned());
        self.go_back();
        self.find_others();
    }

    /// Deletes one of the other drafts.
    pub fn delete(self, other: &str) {
        // The other one may have taken the place of this tab's.
        store::change(Kind::LabDrafts, |record| texts::replace(record, other, &self.own.get_untracked()));
        self.find_others();
    }

    /// Takes what the author has typed.
    pub fn edit(self, text: String) {
        self.text.set(text);
        if !matches!(self.standing.get_untracked(), Standing::Foreign(_)) {
            self.keep();
        }
    }

    /// Stores the text as the draft.
    pub fn keep(self) {
        let (before, after) = (self.own.get_untracked(), self.text.get_untracked());
        let is_stored = store::change(Kind::LabDrafts, |record| texts::replace(record, &before, &after))
            || store::get().flush_records();
        self.own.set(after);
        self.find_others();
        let standing = if is_stored { Standing::Stored } else { Standing::Unstored };
        if self.standing.get_untracked() != standing {
            self.standing.set(standing);
        }
    }

    /// Returns to the stored draft.
    pub fn go_back(self) {
        self.text.set(self.stored());
        self.standing.set(Standing::Stored);
    }

    /// Shows a text from `origin`, or the reason why there is none.
    pub fn open(self, origin: &'static str, text: Result<String, String>) {
        self.refusal.set(text.as_ref().err().map(|reason| format!("{reason}.")).unwrap_or_default());
        self.imported.set(String::new());
        // A text area only has line feeds.
        let Ok(text) = text.map(|text| lesson::unix_text(&text)) else { return };
        self.standing.set(if text == self.stored() { Standing::Stored } else { Standing::Foreign(origin) });
        self.text.set(text);
    }

    /// Shows the lab in the part of an address after `#`, if it has one.
    pub fn open_link(self, fragment: &str) -> bool {
        foreign::split(fragment).map(|(lab, _)| self.open("a link", foreign::from_fragment(lab))).is_some()
    }
}
