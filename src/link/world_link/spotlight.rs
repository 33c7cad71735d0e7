//! The subject of the picture, and who has chosen it.

use leptos::prelude::*;
use lesson::spotlight::Spotlight;

/// Who chooses a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Narrator {
    /// The page: a note, its current step, or a lab.
    Text,
    /// A story or a followed command, which goes before the text for as long as it lasts.
    Player,
}

/// The subject of the picture; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct SpotlightSignals {
    text: RwSignal<Option<Spotlight>>,
    player: RwSignal<Option<Spotlight>>,
    /// Whether the reader has asked for the whole cluster. That lasts until the next subject.
    pub shows_all: RwSignal<bool>,
    /// The subject, even while the reader looks at the whole cluster.
    pub chosen: Memo<Spotlight>,
    /// What the picture shows: the subject, which has no targets while the reader looks at the whole cluster.
    pub shown: Memo<Spotlight>,
}

impl SpotlightSignals {
    pub(super) fn new() -> Self {
        let text = RwSignal::new(None);
        let player = RwSignal::new(None);
        let shows_all = RwSignal::new(false);

        let chosen = Memo::new(move |_| player.get().or_else(|| text.get()).unwrap_or_default());
        let shown = Memo::new(move |_| if shows_all.get() { Spotlight::default() } else { chosen.get() });
        Self { text, player, shows_all, chosen, shown }
    }

    /// Sets the subject of a narrator, or withdraws it.
    pub fn set(self, narrator: Narrator, spotlight: Option<Spotlight>) {
        let signal = if narrator == Narrator::Text { self.text } else { self.player };
        if signal.with_untracked(|before| *before != spotlight) {
            signal.set(spotlight);
            self.shows_all.set(false);
        }
    }
}
