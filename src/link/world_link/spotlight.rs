//! The subject of the picture, and who has chosen it.

use leptos::prelude::*;
use lesson::spotlight::{Cast, Spotlight, View};

/// Who chooses a subject. Each goes before those above it, for as long as it has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Narrator {
    /// A note or a lab as a whole.
    Text,
    /// A lab, with the values of its session.
    Lab,
    /// The section of an overview that the reader is at.
    Section,
    Step,
    /// A tip in the console, on request.
    Tip,
    /// A drawing that you have asked for. It stays while you type commands.
    Drawing,
    /// A story or a followed command.
    Player,
}

/// The subject of the picture; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct SpotlightSignals {
    /// The subject of each narrator.
    subjects: RwSignal<[Option<Spotlight>; 7]>,
    /// Whose subject it is.
    pub narrator: Memo<Option<Narrator>>,
    /// Whether the reader has asked for the whole cluster. That lasts until the next subject.
    pub shows_all: RwSignal<bool>,
    /// Whether the reader has opened another view than that of the subject.
    pub is_covered: RwSignal<bool>,
    /// The subject, even while the reader looks at the whole cluster.
    pub chosen: Memo<Spotlight>,
    /// What the picture shows: the subject, which has no targets while the reader looks at the whole cluster.
    pub shown: Memo<Spotlight>,
    /// What to draw, while the picture is that of a lesson.
    pub cast: Memo<Option<Cast>>,
}

impl SpotlightSignals {
    pub(super) fn new() -> Self {
        let subjects = RwSignal::<[Option<Spotlight>; 7]>::default();
        let shows_all = RwSignal::new(false);
        let is_covered = RwSignal::new(false);

        let has_subject = move |narrator: &Narrator| subjects.read()[*narrator as usize].is_some();
        let narrators = [
            Narrator::Player,
            Narrator::Drawing,
            Narrator::Tip,
            Narrator::Step,
            Narrator::Section,
            Narrator::Lab,
            Narrator::Text,
        ];
        let narrator = Memo::new(move |_| narrators.into_iter().find(has_subject));
        let chosen = Memo::new(move |_| subjects.get().into_iter().flatten().next_back().unwrap_or_default());
        let shown = Memo::new(move |_| match (shows_all.get(), is_covered.get()) {
            (true, _) => Spotlight::default(),
            (false, true) => Spotlight { view: None, cast: None, ..chosen.get() },
            (false, false) => chosen.get(),
        });
        let cast = Memo::new(move |_| shown.read().cast.clone());
        Self { subjects, narrator, shows_all, is_covered, chosen, shown, cast }
    }

    /// Sets the subject of a narrator, or withdraws it.
    pub fn set(self, narrator: Narrator, spotlight: Option<Spotlight>) {
        if self.subjects.read_untracked()[narrator as usize] != spotlight {
            self.subjects.update(|subjects| {
                // A tip has no end of its own, so it gives way to any other subject.
                subjects[Narrator::Tip as usize] = None;
                // So does a drawing, but not to the end of the story that it has interrupted.
                if narrator != Narrator::Player || spotlight.is_some() {
                    subjects[Narrator::Drawing as usize] = None;
                }
                subjects[narrator as usize] = spotlight;
            });
            self.shows_all.set(false);
        }
    }

    /// The view of the lesson's picture, unless that is the whole diagram anyway.
    pub fn view_of_lesson(self) -> Option<View> {
        let subjects = self.subjects.read();
        let subject = subjects[..=Narrator::Step as usize].iter().flatten().next_back()?;
        let is_whole = subject.cast.as_ref()?.targets.is_empty();
        subject.view.clone().filter(|view| !is_whole || *view != View::Diagram)
    }

    /// The view that the note or the lab has opened.
    pub fn view_of_text(self) -> Option<View> {
        self.subjects.read_untracked()[Narrator::Text as usize].as_ref()?.view.clone()
    }
}
