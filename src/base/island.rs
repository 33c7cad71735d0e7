//! Islands: components in a text that the build has written as HTML.
//!
//! The text is on the screen before any wasm, so Leptos does not own its elements. [`Text`] pairs them with the page's
//! typed data, and [`Mount`] puts components into them.

use crate::base::{
    component::{Family, named},
    dom,
};
use leptos::prelude::*;
use lesson::data::{ISLAND, Island, PageData};
use std::sync::Arc;
use web_sys::Element;

/// A text in the document, with the data of its page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Text {
    root: Place,
    data: StoredValue<Arc<PageData>>,
}

impl Text {
    pub fn new(root: Element, data: Arc<PageData>) -> Self {
        Self { root: Place::new(root), data: StoredValue::new(data) }
    }

    /// The element around the text.
    pub fn root(self) -> Place {
        self.root
    }

    pub fn data(self) -> Arc<PageData> {
        self.data.get_value()
    }

    /// The islands from which `pick` takes something, with their places, in reading order.
    pub fn islands<T>(self, pick: impl Fn(&Island) -> Option<T>) -> Vec<(Place, T)> {
        let data = self.data();
        let picked = |element: Element| {
            let index: usize = element.get_attribute(ISLAND)?.parse().ok()?;
            let value = pick(data.islands.get(index)?)?;
            Some((Place::new(element), value))
        };
        dom::all(&self.root.element(), &format!("[{ISLAND}]")).into_iter().filter_map(picked).collect()
    }
}

/// An element of a text; a handle that can be copied, and that ends with the owner that has created it.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Place(StoredValue<Element, LocalStorage>);

impl Place {
    pub fn new(element: Element) -> Self {
        Self(StoredValue::new_local(element))
    }

    pub fn element(self) -> Element {
        self.0.get_value()
    }

    /// The first place inside it that matches a selector.
    pub fn find(self, selector: &str) -> Option<Self> {
        dom::query(&self.element(), selector).map(Self::new)
    }

    /// All places inside it that match a selector.
    pub fn all(self, selector: &str) -> Vec<Self> {
        dom::all(&self.element(), selector).into_iter().map(Self::new).collect()
    }
}

/// Puts its children at the end of a place, until its owner ends.
///
/// A `<Portal>` would wrap them in a `<div>`, which the layout of the text does not expect.
#[component]
pub fn Mount(
    at: Place,
    /// Whether the children replace what the build has written there.
    #[prop(optional)]
    replace: bool,
    /// Whether the children follow the place instead of going into it.
    #[prop(optional)]
    after: bool,
    children: Children,
) -> impl IntoView {
    let element = at.element();
    if replace {
        element.set_text_content(None);
    }

    let mut view = children().build();
    match element.parent_element().filter(|_| after) {
        Some(parent) => view.mount(&parent, element.next_sibling().as_ref()),
        None => view.mount(&element, None),
    }

    let mounted = StoredValue::new_local(Some(view));
    on_cleanup(move || {
        if let Some(mut view) = mounted.try_update_value(Option::take).flatten() {
            view.unmount();
        }
    });
}

/// Shows an element of the text here, with all that is mounted in it, until its owner ends.
#[component]
pub fn Moved(part: Option<Place>) -> impl IntoView {
    let part = part?;
    let host = NodeRef::<leptos::html::Div>::new();
    Effect::new(move || {
        if let Some(host) = host.get() {
            relocate(&part.element(), &host);
        }
    });
    Some(view! { <div class="moved" node_ref=host></div> })
}

/// Moves an element to the end of another, and back when the current owner ends.
pub fn relocate(element: &Element, host: &Element) {
    #[expect(clippy::disallowed_methods, reason = "it draws nothing, and an element would change the text's margins")]
    let marker = document().create_text_node("");
    _ = element.replace_with_with_node_1(&marker);
    _ = host.append_child(element);

    let moved = StoredValue::new_local((marker, element.clone()));
    on_cleanup(move || {
        if let Some((marker, element)) = moved.try_get_value() {
            _ = marker.replace_with_with_node_1(&element);
        }
    });
}

/// Adds the attributes to the build's markup that only make sense with the site's code. It is also a directive:
/// `<span inner_html=html use:decorate>`.
pub fn decorate(root: Element) {
    for code in dom::all(&root, "pre, code") {
        dom::set(&code, "translate", "no");
    }
    for link in dom::all(&root, "a[data-component]") {
        let id = link.get_attribute("data-component").unwrap_or_default();
        let _ = link.class_list().add_1(Family::of(&named(&id)).class());
    }
    for term in dom::all(&root, ".term[title]") {
        dom::set(&term, "tabindex", "0");
        dom::set(&term, "role", "button");
        dom::set(&term, "aria-expanded", "false");
    }
    // An additional landmark inside the main one would be confusing.
    for callout in dom::all(&root, "aside") {
        dom::set(&callout, "role", "note");
    }
    // While it is collapsed, it has no width, so it is unknown whether it will scroll.
    for code in dom::all(&root, ".typed pre") {
        dom::set(&code, "tabindex", "0");
    }
}
