//! The learner's progress as the views follow it.

use crate::base::dom;
use crate::link::store::kinds::{
    labs::{self, Entry},
    learning::Record,
};
use crate::link::store::{self, Kind};
use leptos::prelude::*;
use page::today::Round;

/// The track that the learner follows.
#[derive(Clone, PartialEq)]
pub struct Trail {
    pub slug: String,
    pub title: String,
    /// The path and the title of each page, and whether it is finished.
    pub steps: Vec<(String, String, bool)>,
}

/// The learner's progress; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Progress {
    pub labs: RwSignal<Vec<Entry>>,
    /// Whether the browser could store it.
    pub kept: RwSignal<bool>,
    /// Known once a note or a lab has been opened.
    pub trail: RwSignal<Option<Trail>>,
    /// The round of Today, which leads through several pages. After a reload, a new one takes what is still due.
    pub round: RwSignal<Option<Round>>,
}

impl Progress {
    /// Reads the stored progress; empty if it is invalid.
    pub fn restore() -> Self {
        let labs = RwSignal::new(stored());
        store::watch(move || {
            let news = stored();
            if labs.with_untracked(|labs| *labs != news) {
                labs.update(|labs| labs::add(labs, &news));
            }
        });
        Self { labs, kept: RwSignal::new(true), trail: RwSignal::new(None), round: RwSignal::new(None) }
    }

    /// Whether a lab was solved; `None` if it was never started.
    pub fn of(self, lab: &str) -> Option<bool> {
        self.labs.with(|labs| labs.iter().find(|(name, _)| name == lab).map(|(_, solved)| *solved))
    }

    /// Records that a lab was started or solved. A solved lab stays solved.
    pub fn note(self, lab: &str, solved: bool) {
        let mut news = stored();
        // Repeating a lab, as Today has you do, does not move the place at which you continue.
        if !news.contains(&(lab.to_owned(), true)) {
            Record::change(store::get(), |record| record.work_on(&format!("labs/{lab}")));
        }
        news.push((lab.to_owned(), solved));
        self.labs.update(|labs| labs::add(labs, &news));
        self.kept.set(store::change(Kind::Labs, |_| self.labs.with_untracked(|labs| labs::write(labs))));

        if solved {
            tell_finished();
        }
    }

    /// Formats the progress as a file: the labs, and then the tracks and quizzes.
    pub fn to_text(self) -> String {
        let record = Record::read(store::get());
        self.labs.with(|labs| labs::write(labs)) + &record.to_text() + &record.levels.to_text()
    }
}

/// Tells `js/offline.js` that the learner has finished a chapter or a lab.
pub fn tell_finished() {
    dom::tell_scripts("kubarium-finished");
}

fn stored() -> Vec<Entry> {
    labs::parse(&store::read(Kind::Labs)).unwrap_or_default()
}
