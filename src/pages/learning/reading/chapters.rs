//! Shows a note one chapter at a time. The build has written them all (`xtask/src/build/pages/chapters.rs`).

use crate::base::island::{Mount, Place, Text};
use crate::base::layout::{Layout, Pane, Purpose};
use crate::base::{dom, router::Router};
use crate::link::{reading::FlowHandle, store};
use crate::pages::learning::{course::use_course, links::Signpost};
use crate::views::hooks::{Overridable, in_next_frame, use_is_in_view};
use crate::views::{console::PROMPT, task_bar::TaskBar};
use leptos::prelude::*;
use lesson::chapter::{Chapter, ONE_PAGE};
use lesson::data::Island;
use page::reading::chapters::{self, Action, Reach};
use page::reading::{Request, Steps};
use page::track::History;
use std::ops::Range;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

/// The share of the visible text by which Read on scrolls. More could jump over a question.
const SCROLLED_SHARE: f64 = 0.55;

/// The chapters of a note, of which it may have none; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Chapters {
    all: StoredValue<Vec<Chapter>>,
    places: StoredValue<Vec<Place>>,
    /// The index of the visible chapter; `None` while the text is one page.
    open: Memo<Option<usize>>,
    /// Whether you have gone on from the last step of that chapter.
    has_read_on: Overridable<bool>,
}

impl Chapters {
    /// The open chapter is the one into which the address points.
    pub fn of(text: Text, reading: FlowHandle<Steps>) -> Self {
        let router: Router = expect_context();
        let found = text.islands(|island| if let Island::Chapter(chapter) = island { chapter.open() } else { None });
        let (places, all): (Vec<Place>, Vec<Chapter>) = found.into_iter().unzip();
        let (places, all) = (StoredValue::new(places), StoredValue::new(all));

        let open = Memo::new(move |before: Option<&Option<usize>>| {
            let fragment = router.fragment.get();
            let is_chapter = all.read_value().iter().any(|chapter| chapter.id == fragment);
            if all.read_value().is_empty() || fragment == ONE_PAGE || before == Some(&None) && !is_chapter {
                return None;
            }
            if fragment.is_empty() {
                return Some(0);
            }

            let target = document().get_element_by_id(&fragment);
            let around = places.read_value().iter().position(|place| place.element().contains(target.as_deref()));
            around.or(before.copied().flatten()).or(Some(0))
        });

        let current = Memo::new(move |_| reading.status().read().current);
        Self { all, places, open, has_read_on: Overridable::until(move || (open.get(), current.get())) }
    }

    /// The steps of the chapter that has the step with this index; `None` while the text is one page.
    pub fn steps_around(self, step: usize) -> Option<Range<usize>> {
        self.open.get()?;
        self.all.read_value().iter().map(|chapter| chapter.steps.clone()).find(|steps| steps.contains(&step))
    }

    /// What follows `#` in a link to a step. The first step of a chapter needs the text before it.
    pub fn anchor(self, index: usize, step: Place) -> String {
        let all = self.all.read_value();
        let begun = all.iter().find(|chapter| chapter.steps.start == index);
        begun.map_or_else(|| step.element().id(), |chapter| chapter.id.clone())
    }

    /// Gives the task bar to the chapter, after its last step.
    pub fn read_on(self) {
        self.has_read_on.set(true);
    }
}

/// Hides the other chapters, and keeps the open one and the cluster together.
#[component]
pub fn OpenChapter(
    root: Place,
    chapters: Chapters,
    reading: FlowHandle<Steps>,
    /// The index of the step to which the reader has gone on.
    turned_to: RwSignal<usize>,
    on_show_current: Callback<()>,
) -> impl IntoView {
    let head = root.find(".chapters-head")?;
    let router: Router = expect_context();
    let status = reading.status();
    let in_bar = Memo::new(move |_| status.read().step_in_bar(turned_to.get()));

    mark_open(head, chapters);
    mark_ticks(head, chapters, reading);
    bring_cluster(chapters, reading, turned_to);
    follow_reader(chapters, reading, in_bar);

    let without_step = Memo::new(move |_| {
        let open = chapters.open.get()?;
        let chapter = &chapters.all.read_value()[open];
        let reach = chapters::reach(chapter, &status.read(), in_bar.get(), chapters.has_read_on.get());
        (reach != Reach::Within).then_some((open, reach))
    });
    let bar = move |(open, reach)| view! { <ChapterBar root chapters open reach reading on_show_current /> };

    Some(view! {
        {move || without_step.get().map(bar)}
        {(!router.embedded).then(|| view! { <TrackLead chapters /> })}
    })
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
        for (index, link) in dom::all(&head.element(), "nav a").iter().enumerate() {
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
        for (tick, chapter) in dom::all(&head.element(), ".chapter-tick").iter().zip(chapters.all.read_value().iter()) {
            _ = tick.toggle_attribute_with_force("hidden", !chapters::is_ticked(chapter, &status));
        }
    });
}

/// Prepares the cluster once for each arrival at a chapter, so that it does not undo a rewind or a Cancel.
fn bring_cluster(chapters: Chapters, reading: FlowHandle<Steps>, turned_to: RwSignal<usize>) {
    let router: Router = expect_context();
    let is_ready = Memo::new(move |_| reading.status().read().is_ready);

    Effect::new(move |prepared: Option<Option<usize>>| {
        let prepared = prepared.flatten();
        let open = chapters.open.get()?;
        if !is_ready.get() || prepared == Some(open) {
            return prepared;
        }

        let all = chapters.all.get_value();
        let status = reading.status().get_untracked();
        // A link to a heading is for reading.
        let is_asked_for = *router.fragment.read_untracked() == all[open].id;
        if status.current == all[open].steps.start {
            turned_to.set(status.current);
        } else if is_asked_for && chapters::starts_by_itself(&all[open], &status) {
            reading.ask(Request::Visit(all[open].steps.start));
        }
        Some(open)
    });
}

/// Turns to the chapter of a step whose command you enter while another one is open.
fn follow_reader(chapters: Chapters, reading: FlowHandle<Steps>, in_bar: Memo<usize>) {
    let router: Router = expect_context();
    let cue = Memo::new(move |_| reading.status().read().cue);

    Effect::new(move || {
        let Some(cue) = cue.get().filter(|cue| cue.step == in_bar.get_untracked()) else { return };
        let all = chapters.all.read_value();
        if chapters.open.get_untracked().is_some_and(|open| cue.step >= all[open].steps.end)
            && let Some(chapter) = all.iter().find(|chapter| chapter.steps.contains(&cue.step))
        {
            router.fragment.set(chapter.id.clone());
        }
    });
}

/// Stands in front of the step's bar.
#[component]
fn ChapterBar(
    root: Place,
    chapters: Chapters,
    open: usize,
    reach: Reach,
    reading: FlowHandle<Steps>,
    on_show_current: Callback<()>,
) -> impl IntoView {
    let layout: Layout = expect_context();
    let place = chapters.places.read_value()[open];
    let end = place.find(".chapter-end").or_else(|| root.find(".note-footer"));
    let sees_end = end.map(|end| use_is_in_view(end.element()));
    let bar = Signal::derive(move || {
        let sees_end = sees_end.is_some_and(|it| it.get());
        chapters::bar(&chapters.all.read_value(), open, &reading.status().read(), reach, sees_end)
    });

    let on_press = move |action| {
        // A class follows the task bar, so a chapter starts without its text.
        if !matches!(action, Action::Start) || !untrack(|| layout.is_for(Purpose::Teach)) {
            layout.reveal(Pane::Notes);
        }

        match action {
            Action::Start => {
                place.element().scroll_into_view();
                reading.ask(Request::GoTo(chapters.all.with_value(|all| all[open].steps.start)));
            }
            Action::BackToStep => on_show_current.run(()),
            Action::ReadOn => scroll_on(place),
            Action::NextChapter => {
                if let Some(end) = end.map(Place::element)
                    && let Some(link) = dom::query(&end, ".signpost").or_else(|| dom::query(&end, ".after"))
                {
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

/// Scrolls the text that has this place a part of a screen further.
pub fn scroll_on(place: Place) {
    if let Ok(Some(pane)) = place.element().closest(".note-scroll") {
        pane.scroll_by_with_x_and_y(0.0, SCROLLED_SHARE * f64::from(pane.client_height()));
    }
}

/// Puts the next page of your track before the next chapter, if the track leaves the note there.
#[component]
fn TrackLead(chapters: Chapters) -> impl IntoView {
    let router: Router = expect_context();
    let course = use_course();
    let page = router.route.get_untracked().path();

    move || {
        let open = chapters.open.get()?;
        let course = course.get()??;
        let onward = History::read(store::get(), &course).onward(&page)?;
        if onward.track.items[onward.number - 1].path != format!("{page}#{}", chapters.all.read_value()[open].id) {
            return None;
        }

        let at = chapters.places.read_value()[open].find(".chapter-lead")?;
        let mut lead = onward.lead;
        if lead.following.track() == Some(&onward.track.slug) {
            lead.reason = format!("Next in “{}”", onward.track.title);
        }
        Some(view! { <Mount at><Signpost lead /></Mount> })
    }
}
