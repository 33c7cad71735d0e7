//! Lights the component that the section in view is about, as Architecture does.

use crate::base::{component::named, dom, island::Place, layout::Stage, router::TEXT};
use crate::link::world_link::{Narrator, NoteFacet};
use crate::views::hooks::in_next_frame;
use leptos::{ev, prelude::*};
use lesson::{data::SectionData, spotlight::Spotlight};
use page::reading::overview::{section_in_view, subject_of};
use tutorial::notes::Section;

/// Keeps `current` at the section that the reader has scrolled to, and the picture at its component.
pub fn follow(root: Place, sections: &[Section], current: RwSignal<usize>) {
    let shown = NoteFacet::from_context().shown;
    let stage: Stage = expect_context();
    let Some(pane) = document().get_element_by_id(TEXT).map(Place::new) else { return };
    let headings = StoredValue::new(root.all(":is(h2, h3, h4, h5, h6)[id]"));

    let measure = move || {
        let Some(headings) = headings.try_get_value() else { return };
        let pane = pane.element();
        if pane.client_height() == 0 {
            return;
        }

        let origin = pane.get_bounding_client_rect().top();
        let title_top = -f64::from(pane.scroll_top());
        let top_of = |heading: &Place| heading.element().get_bounding_client_rect().top() - origin;
        // Asking for the place of a distant heading makes the browser lay it out, so only a few are asked.
        let above = headings.partition_point(|heading| top_of(heading) < 0.0);
        let around = [above.checked_sub(1).map_or(title_top, |last| top_of(&headings[last]))];
        let tops = Vec::from_iter(around.into_iter().chain(headings.get(above).map(top_of)));
        let mut index = above + section_in_view(&tops, pane.client_height().into());
        // The last sections cannot reach the reading line. Among them, a link gives its heading the focus.
        if pane.scroll_top() > 0 && pane.scroll_top() + pane.client_height() + 1 >= pane.scroll_height() {
            let focused = headings.iter().position(|heading| dom::has_focus(&heading.element())).map(|at| at + 1);
            index = focused.filter(|focused| *focused >= index).unwrap_or(headings.len());
        }
        if index != current.get_untracked() {
            current.set(index);
        }
    };
    dom::listen(pane.element(), ev::scroll, move |_| measure());
    dom::listen(root.element(), ev::focusin, move |_| in_next_frame(measure));
    Effect::new(move || {
        if stage.is_built() {
            in_next_frame(measure);
        }
    });

    let subjects: Vec<Option<&'static str>> = sections.iter().map(|section| section.subject).collect();
    let subject = Memo::new(move |_| subjects.get(current.get()).copied().flatten());
    Effect::new(move || shown.narrate(Narrator::Section, subject.get().map(spotlight_on)));
    on_cleanup(move || shown.narrate(Narrator::Section, None));
}

fn spotlight_on(id: &str) -> Spotlight {
    subject_of(&SectionData { spotlight: Spotlight::on([named(id)]), parts: vec![id.to_owned()] })
}
