//! The text in the editor, and the draft that the browser keeps.

use super::source;
use crate::base::{reactive::RwSignal, storage};

const KEY: &str = "kubarium.draft";

/// The lab that the editor shows first.
pub const EXAMPLE: &str = include_str!("example.md");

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
}

fn stored() -> String {
    storage::read(KEY).unwrap_or_else(|| EXAMPLE.to_owned())
}

impl Draft {
    /// The stored draft, or the example.
    pub fn restore() -> Self {
        Self { text: RwSignal::new(stored()), standing: RwSignal::new(Standing::Stored), refusal: RwSignal::default() }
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
        let is_stored = self.text.with_untracked(|text| storage::write(KEY, text));
        let standing = if is_stored { Standing::Stored } else { Standing::Unstored };
        if self.standing.get_untracked() != standing {
            self.standing.set(standing);
        }
    }

    /// Returns to the stored draft.
    pub fn go_back(self) {
        self.text.set(stored());
        self.standing.set(Standing::Stored);
    }

    /// Shows a text from `origin`, or the reason why there is none.
    pub fn open(self, origin: &'static str, text: Result<String, String>) {
        self.refusal.set(text.as_ref().err().map(|reason| format!("{reason}.")).unwrap_or_default());
        // A text area only has line feeds.
        let Ok(text) = text.map(|text| text.trim_start_matches('\u{feff}').replace("\r\n", "\n")) else { return };
        self.standing.set(if text == stored() { Standing::Stored } else { Standing::Foreign(origin) });
        self.text.set(text);
    }

    /// Shows the lab in the part of an address after `#`, if it has one.
    pub fn open_link(self, fragment: &str) -> bool {
        source::split(fragment).map(|(lab, _)| self.open("a link", source::from_fragment(lab))).is_some()
    }
}
