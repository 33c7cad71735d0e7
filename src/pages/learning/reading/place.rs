//! Leads a reader who comes back to the step where they were, or to a new try of the last one.

use super::chapters::Chapters;
use crate::base::island::{Mount, Place};
use crate::base::{dom, router::Router};
use crate::link::reading::FlowHandle;
use crate::views::hooks::in_next_frame;
use crate::views::sequence::Sequence;
use leptos::prelude::*;
use page::reading::{Request, Steps};
use page::today::AGAIN;

/// Scrolls to the reader's step, and links to it below the title.
#[component]
pub fn ReadersPlace(root: Place, steps: Vec<Place>, chapters: Chapters, reading: FlowHandle<Steps>) -> impl IntoView {
    let router: Router = expect_context();
    let sequence: Sequence = expect_context();
    let status = reading.status();
    let last = steps.len().checked_sub(1)?;
    let steps = StoredValue::new(steps);
    let anchor = move |index: usize| chapters.anchor(index, steps.read_value()[index]);
    let place = Memo::new(move |_| status.read().place);
    let header = root.find("header");

    Effect::new(move || {
        if router.fragment.get() == AGAIN {
            let target = anchor(last);
            reading.ask(Request::Again);
            router.drop_fragment();
            router.fragment.set(target);
        }
    });

    in_next_frame(move || {
        let has_scrolled = header.is_some_and(|header| header.element().get_bounding_client_rect().top() < 0.0);
        // The address of the chapter that you are in is no other place.
        let chapter = untrack(|| chapters.steps_around(place.get()?));
        let fragment = router.fragment.get_untracked();
        let is_own_chapter = chapter.is_some_and(|steps| anchor(steps.start) == fragment);
        let has_target = !fragment.is_empty() && !is_own_chapter || router.has_returned.get_untracked();
        if let Some(index) =
            place.get_untracked().filter(|index| !has_scrolled && !has_target && untrack(|| chapters.shows(*index)))
        {
            router.fragment.set(anchor(index));
        }
    });

    // A link that appears while the reader is at the first step would move the text.
    let is_offered = Memo::new(move |_| chapters.is_one_page() && place.get_untracked().is_some());
    let link = move || {
        // A chapter is short, and its bar leads to your step.
        let index = is_offered.get().then(|| place.get())??;
        let step = steps.read_value()[index];
        let focus = move |_| {
            let control = step.find(".task-bar").or_else(|| step.find(".step-controls"));
            control.inspect(|control| dom::focus_element(&control.element()));
        };
        let href = format!("#{}", anchor(index));

        Some(view! {
            <p class="step-continue">
                <a class="button primary" href=href on:click=focus>{format!("Continue at step {}", sequence.number(step))}</a>
            </p>
        })
    };
    header.map(|at| view! { <Mount at>{link}</Mount> })
}
