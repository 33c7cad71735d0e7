//! The classes of the document's body, for styles that reach beyond a view.
//!
//! `leptos_meta` leaves the attributes of a `<Body>` behind when it unmounts, so the page has one, to which views add.

use leptos::prelude::*;
use leptos_meta::Body;

/// A class is listed once for each view that wants it, because a view may overlap with the one that it replaces.
#[derive(Clone, Copy)]
struct Marks(RwSignal<Vec<&'static str>>);

/// Lets its children call [`mark_page`].
#[component]
pub fn MarkedBody(children: Children) -> impl IntoView {
    let marks = RwSignal::new(Vec::new());
    provide_context(Marks(marks));
    let children = children();

    view! { <Body attr:class=move || marks.read().join(" ") /> {children} }
}

/// Gives the body a class until the current owner is cleaned up.
pub fn mark_page(class: &'static str) {
    let Marks(marks) = expect_context();
    marks.write().push(class);
    on_cleanup(move || {
        marks.update(|marks| {
            if let Some(place) = marks.iter().position(|mark| *mark == class) {
                marks.remove(place);
            }
        });
    });
}
