//! Shows a note one chapter at a time. The build has written them all (`xtask/src/build/pages/chapters.rs`).

use crate::base::island::{Mount, Place};
use crate::base::layout::{Arrangement, Layout, Pane};
use crate::base::shown::ShownEvent;
use crate::base::{dom, router::Router};
use crate::link::world_link::{Phase, ReadingFacet};
use crate::link::{reading::FlowHandle, store};
use crate::pages::learning::course::{use_course, use_progress_changes};
use crate::pages::learning::links::Signpost;
use crate::views::hooks::in_next_frame;
use crate::views::sequence::Sequence;
use crate::views::{console::PROMPT, task_bar::TaskBar};
use leptos::prelude::*;
use lesson::chapter::{Chapter, ONE_PAGE};
use page::cluster::Book;
use page::reading::chapters::{self, Action};
use page::reading::{Request, Steps};
use page::store::Origin;
use page::today::AGAIN;
use page::track::{History, Position, Vantage};
use std::ops::Range;
use std::sync::Arc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The chapters of a note, of which it may have none; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Chapters {
    book: StoredValue<Arc<Book>>,
    places: StoredValue<Vec<Place>>,
    /// The index of the visible chapter; `None` while the text is one page.
    open: Memo<Option<usize>>,
}

impl Chapters {
    /// The open chapter is the one into which the address points. An address without one leads to your place.
    pub fn new(book: Book, places: Vec<Place>, reading: FlowHandle<Steps>) -> Self {
        let router: Router = expect_context();
        let world = ReadingFacet::from_context();
        let note = router.route.get_untracked();
        let own_place = book.chapter_at(reading.status().read_untracked().passed);
        let (places, book) = (StoredValue::new(places), StoredValue::new(Arc::new(book)));

        let by_default = move || {
            let book = book.read_value();
            world.inspect(|core| {
                let is_from_link = core.entry().origin == Origin::Opened && book.note.owns(core.session());
                if is_from_link { book.chapter_of(core.session()) } else { own_place }
            })
        };
        let pointed_at = move |fragment: &str, before: Option<Option<usize>>| {
            let all = &book.read_value().chapters;
            let is_chapter = all.iter().any(|chapter| chapter.id == fragment);
            match fragment {
                "" => by_default(),
                _ if fragment == ONE_PAGE || before == Some(None) && !is_chapter => None,
                AGAIN => all.len().checked_sub(1),
                _ => {
                    let target = document().get_element_by_id(fragment);
                    let around =
                        places.read_value().iter().position(|place| place.element().contains(target.as_deref()));
                    around.or(before.flatten()).or_else(by_default)
                }
            }
        };

        // The note stays behind a pane that fills the screen, which has an address of its own.
        let state = Memo::new(move |before: Option<&(bool, Option<usize>)>| {
            let (is_shown, fragment) = (router.route.get() == note, router.fragment.get());
            match before {
                Some(&(was_shown, open)) if !is_shown || !was_shown && fragment.is_empty() => (is_shown, open),
                _ => (is_shown, pointed_at(&fragment, before.map(|(_, open)| *open))),
            }
        });
        let open = Memo::new(move |_| state.get().1);
        Effect::watch(move || open.get(), move |_, _, _| world.shown.send(ShownEvent::Resumed), false);

        let sequence: Sequence = expect_context();
        let is_one_page = Memo::new(move |_| open.get().is_none());
        Effect::new(move || sequence.chapters.set(if is_one_page.get() { Vec::new() } else { places.get_value() }));

        Self { book, places, open }
    }

    pub fn is_one_page(self) -> bool {
        self.open.get().is_none()
    }

    /// The steps of the chapter that has the step with this index; `None` while the text is one page.
    pub fn steps_around(self, step: usize) -> Option<Range<usize>> {
        self.open.get()?;
        self.book.read_value().chapters.iter().map(|chapter| chapter.steps.clone()).find(|steps| steps.contains(&step))
    }

    /// What follows `#` in a link to a step. The first step of a chapter needs the text before it.
    pub fn anchor(self, index: usize, step: Place) -> String {
        let book = self.book.read_value();
        // On one page, the address of a chapter would lead to another cluster.
        let begun = self.open.get_untracked().and(book.chapters.iter().find(|chapter| chapter.steps.start == index));
        begun.map_or_else(|| step.element().id(), |chapter| chapter.id.clone())
    }

    /// Whether the step with this index is on the page.
    pub fn shows(self, step: usize) -> bool {
        self.open.get().is_none_or(|open| self.book.read_value().chapters[open].steps.contains(&step))
    }
}

/// Hides the other chapters, and keeps the open one and the cluster together.
#[component]
pub fn OpenChapter(root: Place, chapters: Chapters, reading: FlowHandle<Steps>) -> impl IntoView {
    let head = root.find(".chapters-head")?;
    let router: Router = expect_context();

    mark_open(head, chapters);
    mark_ticks(head, chapters, reading);
    open_cluster(chapters);

    if router.embedded {
        return None;
    }
    mark_other_notes(head);
    Some(view! { <TrackLead chapters /> })
}

fn mark_open(head: Place, chapters: Chapters) {
    let router: Router = expect_context();

    Effect::new(move || {
        let open = chapters.open.get();
        _ = head.element().class_list().toggle_with_force("in-chapters", open.is_some());

        let places = chapters.places.read_value();
        for (index, place) in places.iter().enumerate() {
            _ = place.element().toggle_attribute_with_force("data-closed", open.is_some_and(|open| open != index));
        }
        // The last link leads to the whole text.
        for (index, link) in dom::all(&head.element(), "nav a:not(.other-note a)").iter().enumerate() {
            dom::set(link, "aria-current", if index == open.unwrap_or(places.len()) { "true" } else { "false" });
        }

        // Hiding the earlier chapters moves the target.
        let target = document().get_element_by_id(&router.fragment.read_untracked());
        in_next_frame(move || target.iter().for_each(|target| target.scroll_into_view()));
    });
}

fn mark_ticks(head: Place, chapters: Chapters, reading: FlowHandle<Steps>) {
    Effect::new(move || {
        let status = reading.status().read();
        let items = dom::all(&head.element(), "li:not(.other-note)");
        for (item, chapter) in items.iter().zip(&chapters.book.read_value().chapters) {
            set_tick(item, chapters::is_ticked(chapter, &status));
        }
    });
}

/// Each other note of the course has one link for all its chapters.
fn mark_other_notes(head: Place) {
    let course = use_course();
    let changes = use_progress_changes();

    Effect::new(move || {
        changes.track();
        let Some(course) = course.get().flatten() else { return };
        let history = History::read(store::get(), &course);
        for item in dom::all(&head.element(), ".other-note") {
            set_tick(&item, item.get_attribute("data-note").is_some_and(|slug| history.has_done_chapters(&slug)));
        }
    });
}

fn set_tick(item: &Element, is_done: bool) {
    if let Some(tick) = dom::query(item, ".chapter-tick") {
        _ = tick.toggle_attribute_with_force("hidden", !is_done);
    }
}

/// Opens the cluster of each chapter to which you turn, and turns to the chapter of a cluster that you open.
fn open_cluster(chapters: Chapters) {
    let router: Router = expect_context();
    let world = ReadingFacet::from_context();
    let note = router.route.get_untracked();
    let book = chapters.book.get_value();

    let shown = Memo::new(move |_| (router.route.get() == note).then(|| chapters.open.get()));
    let follow_address = move |shown: &Option<Option<usize>>, _: Option<&Option<Option<usize>>>, _| {
        let Some(open) = *shown else { return };
        let book = chapters.book.get_value();
        world.open_chapter(&book, open);
    };
    Effect::watch(move || shown.get(), follow_address, true);

    let is_preparing = Memo::new(move |_| matches!(world.phase.get(), Phase::Replaying(_)));
    Effect::new(move || {
        // The earlier steps would otherwise stop for each download.
        if is_preparing.get() && chapters.open.get() > Some(0) {
            world.prefetch();
        }
    });

    Effect::new(move |before: Option<Option<Option<usize>>>| {
        world.phase.track();
        let open = shown.get()?;
        let of_cluster = world.inspect(|core| book.note.owns(core.session()).then(|| book.chapter_of(core.session())));
        if let Some(other) = of_cluster.filter(|other| *other != open && before == Some(Some(open))) {
            router.fragment.set(other.map_or(ONE_PAGE, |other| &book.chapters[other].id).to_owned());
        }
        Some(open)
    });
}

/// The task after the last step: to read to the end, and follow the link there.
#[component]
pub fn Ending(root: Place, chapters: Chapters, reading: FlowHandle<Steps>) -> impl IntoView {
    move || {
        let open = chapters.open.get();
        let text = open.map_or(root, |open| chapters.places.read_value()[open]);
        let end = open.and_then(|_| text.find(".chapter-end")).or_else(|| root.find(".note-footer"))?;
        let chapter = open.map(|open| chapters.book.read_value().chapters[open].clone());

        Some(view! { <Mount at=end><div class="task-ending"><EndingBar text end chapter reading /></div></Mount> })
    }
}

#[component]
fn EndingBar(text: Place, end: Place, chapter: Option<Chapter>, reading: FlowHandle<Steps>) -> impl IntoView {
    let layout: Layout = expect_context();
    let first_step = chapter.as_ref().map_or(0, |chapter| chapter.steps.start);
    let bar = Signal::derive(move || chapters::bar(chapter.as_ref(), &reading.status().read()));

    let on_press = move |action| {
        // A class follows the task bar, so a chapter starts without its text.
        if action != Action::Redo || !untrack(|| layout.is(Arrangement::Teach)) {
            layout.reveal(Pane::Notes);
        }

        match action {
            Action::Redo => {
                text.element().scroll_into_view();
                reading.ask(Request::GoTo(first_step));
            }
            Action::GoOn => {
                let end = end.element();
                if let Some(link) = dom::query(&end, ".signpost").or_else(|| dom::query(&end, ".after")) {
                    link.unchecked_into::<HtmlElement>().click();
                }
            }
        }
        if !layout.narrow.get_untracked() {
            request_animation_frame(|| dom::focus(PROMPT));
        }
    };
    view! { <TaskBar bar on_press=Callback::new(on_press) /> }
}

/// Puts the next page of your track in place of the next chapter, if the track leaves the note there.
#[component]
fn TrackLead(chapters: Chapters) -> impl IntoView {
    let router: Router = expect_context();
    let course = use_course();
    let page = router.route.get_untracked().path();

    move || {
        let open = chapters.open.get()?;
        let course = course.get()??;
        let history = History::read(store::get(), &course);
        let Position { track, index } = history.position(&page)?;
        if track.items[index].path != format!("{page}#{}", chapters.book.read_value().chapters[open].id) {
            return None;
        }

        let at = chapters.places.read_value()[open].find(".chapter-lead")?;
        let mut lead = history.next(Vantage::EndOf(&page));
        if lead.following.track() == Some(&track.slug) {
            lead.reason = format!("Next in “{}”", track.title);
        }
        Some(view! { <Mount at><Signpost lead /></Mount> })
    }
}
