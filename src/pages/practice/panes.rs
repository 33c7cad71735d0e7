//! The panes of a lab or an incident: their layout, and the focus.

use crate::base::layout::{Layout, LayoutEvent, Purpose, Stage};
use crate::base::router::{Parameter, Router};
use crate::link::store::{self, Kind, kinds::by_name};
use crate::link::world_link::WorkbenchFacet;
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use page::exercise::Status;

/// Opens the exercise with the layout that is stored under `name`, and stores the one that you choose.
///
/// The address keeps the layouts without the text.
pub fn keep_layout(name: String, usual: Purpose, status: Memo<Status>) {
    let layout: Layout = expect_context();
    let Layout { purpose, narrow, .. } = layout;
    let router: Router = expect_context();
    let is_open = Memo::new(move |_| status.get() != Status::Closed);
    let other = if usual == Purpose::Read { Purpose::Practice } else { Purpose::Read };
    let is_linked = router.parameter(Parameter::Layout).is_some();

    Effect::new(move |was_open: Option<bool>| {
        if !is_open.get() {
            return false;
        }

        // A phone has no menu that would lead back from a stored layout.
        let has_choice = !narrow.get_untracked();
        if was_open != Some(true) && purpose.get_untracked() == Purpose::Read {
            let is_stored = by_name::get(&store::read(Kind::Layouts), &name) == other.name();
            layout.send(LayoutEvent::Purpose(if is_stored && has_choice && !is_linked { other } else { usual }));
        }

        let chosen = if purpose.get() == other { other.name() } else { "" };
        if has_choice {
            store::change(Kind::Layouts, |record| by_name::with(record, &name, chosen));
        }
        true
    });

    // A lesson needs its picture.
    on_cleanup(move || {
        if purpose.try_get_untracked() == Some(Purpose::Practice) {
            layout.send(LayoutEvent::Purpose(Purpose::Read));
        }
    });
}

/// Lets you type as soon as the exercise opens. A frame must not take the focus from the page around it.
pub fn focus_console(status: Memo<Status>) {
    let router: Router = expect_context();
    let stage: Stage = expect_context();
    let has_prompt = WorkbenchFacet::from_context().has_prompt;
    let is_visible = Memo::new(move |_| status.get() != Status::Closed && stage.is_built() && has_prompt.get());

    Effect::new(move || {
        if is_visible.get() && !router.embedded {
            type_on_after_click();
        }
    });
}
