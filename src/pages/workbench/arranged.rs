//! The arrangement on the screen, which also depends on what you are doing.

use crate::base::{
    dom,
    layout::{Arrangement, Layout},
};
use crate::link::world_link::WorkbenchFacet;
use leptos::{ev, prelude::*};
use page::arrangement::{Activity, Keyboard};
use page::room::Emphasis;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// A context of the workbench.
#[derive(Clone, Copy)]
pub struct Arranged(pub Memo<Arrangement>);

impl Arranged {
    pub fn provide(layout: Layout) -> Self {
        let is_presented = WorkbenchFacet::from_context().playback.is_presented;
        let keyboard = use_keyboard();

        let arranged = Self(Memo::new(move |_| {
            // A scene that has borrowed the panes lies over an editor.
            let is_lent = layout.shown.with(|shown| shown.borrower().is_some());
            layout.situation.read().arrangement(Activity {
                has_editor: layout.room().emphasis() == Emphasis::Document && !is_lent,
                keyboard: keyboard.get(),
                is_presenting: is_presented.get(),
            })
        }));
        provide_context(arranged);
        arranged
    }
}

/// The prompt that has the focus while `js/keyboard.js` says that a keyboard is open.
fn use_keyboard() -> Memo<Option<Keyboard>> {
    let is_cramped = || document().document_element().is_some_and(|root| root.has_attribute("data-keyboard"));
    let is_open = RwSignal::new(is_cramped());
    dom::listen(window(), ev::Custom::<Event>::new("kubarium-keyboard"), move |_| is_open.set(is_cramped()));

    let prompt = RwSignal::new(None);
    // The browser also moves the focus while a view is being removed.
    let follow = move |target: Option<web_sys::EventTarget>| {
        _ = prompt.try_set(target.and_then(|target| prompt_around(&target.dyn_into().ok()?)));
    };
    dom::listen(document(), ev::focusin, move |event| follow(event.target()));
    dom::listen(document(), ev::focusout, move |event| follow(event.related_target()));

    Memo::new(move |_| prompt.get().filter(|_| is_open.get()))
}

fn prompt_around(element: &Element) -> Option<Keyboard> {
    let is_in = |selector| matches!(element.closest(selector), Ok(Some(_)));
    if is_in(".pane-console, .task-slot") {
        Some(Keyboard::Console)
    } else {
        is_in(".drill-main").then_some(Keyboard::Drill)
    }
}
