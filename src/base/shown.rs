//! The page's [`Shown`], with a signal for each of its answers.

use leptos::prelude::*;
use lesson::spotlight::{Cast, Spotlight};
use page::breakage::Breakage;
use page::shown::Shown;
pub use page::shown::{Closeup, ClusterView, Event as ShownEvent, Narrator, Panel, Selection};
use protocol::{Part, Story, decisions::Target};
use std::sync::Arc;

/// [`Shown`] documents the fields.
pub struct ShownLink {
    value: RwSignal<Shown>,
    pub view: Memo<ClusterView>,
    pub subject: Memo<Spotlight>,
    /// What to draw, while the picture is that of a lesson.
    pub cast: Memo<Option<Cast>>,
    pub narrator: Memo<Option<Narrator>>,
    pub closeup: Memo<Option<Closeup>>,
    pub inside: Memo<Option<Target>>,
    pub panel: Memo<Option<Panel>>,
    pub draws_call: Memo<bool>,
    pub part: Memo<Option<Part>>,
    pub story: Memo<Option<Breakage>>,
    pub followed: Memo<Option<Arc<Story>>>,
}

fn derive<T: PartialEq + Send + Sync + 'static>(value: RwSignal<Shown>, read: fn(&Shown) -> T) -> Memo<T> {
    let memo = Memo::new(move |_| read(&value.read()));
    // Until it has been read, a memo does not notify those who only track it.
    memo.with_untracked(|_| ());
    memo
}

impl ShownLink {
    /// It lasts as long as the page.
    pub fn start() -> &'static Self {
        let value = RwSignal::default();
        Box::leak(Box::new(Self {
            value,
            view: derive(value, Shown::view),
            subject: derive(value, Shown::subject),
            cast: derive(value, |shown| shown.subject().cast),
            narrator: derive(value, Shown::narrator),
            closeup: derive(value, |shown| shown.closeup().cloned()),
            inside: derive(value, |shown| shown.inside().cloned()),
            panel: derive(value, Shown::panel),
            draws_call: derive(value, Shown::draws_call),
            part: derive(value, |shown| shown.part().cloned()),
            story: derive(value, Shown::story),
            followed: derive(value, |shown| shown.followed().cloned()),
        }))
    }

    /// Any other answer. It subscribes to every change, so an effect needs a memo around it.
    pub fn with<T>(&self, read: impl FnOnce(&Shown) -> T) -> T {
        read(&self.value.read())
    }

    pub fn is_selected(&self, selection: &Selection) -> bool {
        match selection {
            Selection::Part(part) => self.part.read().as_ref() == Some(part),
            _ => matches!(&*self.panel.read(), Some(Panel::Selection(selected)) if selected == selection),
        }
    }

    pub fn send(&self, event: ShownEvent) {
        self.value.maybe_update(|shown| {
            let before = shown.clone();
            shown.handle(event);
            *shown != before
        });
    }

    /// Reports a click on a part of a picture.
    pub fn click(&self, part: Part) {
        self.send(ShownEvent::Clicked(Selection::Part(part)));
    }

    pub fn select(&self, part: Part) {
        self.send(ShownEvent::Selected(Selection::Part(part)));
    }

    pub fn open(&self, closeup: Closeup) {
        self.send(ShownEvent::CloseupOpened(closeup));
    }

    pub fn narrate(&self, narrator: Narrator, subject: Option<Spotlight>) {
        self.send(ShownEvent::Narrated(narrator, subject));
    }
}
