//! Elements as values, and a painter that updates the document to match them. The views of the cluster's internals
//! change with every frame and have hundreds of cells. They are functions from the known state to such values, and only
//! the differences touch the document.

pub mod html_image;
pub mod image;

use crate::base::dom;
use picture::element::DOES;
use std::cell::RefCell;
use web_sys::{Blob, BlobPropertyBag, Element, Url};

pub use picture::element::{Node, el};

/// Makes an element of the document from a value.
pub trait Create {
    /// Creates the element at the end of `parent`, for content that is added once and not painted again.
    fn add_to(&self, parent: &Element) -> Option<Element>;
    /// Creates the element outside of the document.
    fn build(&self) -> Option<Element>;
}

impl Create for Node {
    fn add_to(&self, parent: &Element) -> Option<Element> {
        make(parent, is_svg(parent), self)
    }

    fn build(&self) -> Option<Element> {
        create(false, self)
    }
}

/// Creates a button in the standard style.
pub fn button(class: &str, does: &str, text: &str) -> Node {
    el("button", class).with("type", "button").does(does).text(text)
}

/// Creates a table with a caption, columns and rows. If it is wider than the page, it scrolls on its own.
pub fn table(caption: &str, columns: &[&str], rows: Vec<Node>) -> Node {
    let heads = columns.iter().map(|name| el("th", "").with("scope", "col").text(name)).collect();
    let table = el("table", "")
        .kid(el("caption", "").text(caption))
        .kid(el("thead", "").kid(el("tr", "").kids(heads)))
        .kid(el("tbody", "").kids(rows));
    el("div", "scroll").with("tabindex", "0").with("role", "group").with("aria-label", caption).kid(table)
}

/// Offers a text as a file download.
pub fn download(name: &str, text: &str) {
    download_parts(name, &js_sys::Array::of1(&text.into()));
}

/// The same for a list of strings, which together may be longer than a string can be.
pub fn download_parts(name: &str, parts: &js_sys::Array) {
    let options = BlobPropertyBag::new();
    options.set_type("text/plain");
    let Ok(blob) = Blob::new_with_str_sequence_and_options(parts, &options) else { return };
    let Ok(address) = Url::create_object_url_with_blob(&blob) else { return };
    download_from(name, &address);
    let _ = Url::revoke_object_url(&address);
}

/// Offers what is at an address as a file download.
fn download_from(name: &str, address: &str) -> Option<()> {
    let link = el("a", "").with("href", address).with("download", name).build()?;
    wasm_bindgen::JsCast::dyn_ref::<web_sys::HtmlElement>(&link)?.click();
    Some(())
}

const SVG: &str = "http://www.w3.org/2000/svg";

/// The action of the element that triggered an event, or of its nearest ancestor with one.
pub fn pressed(target: Option<web_sys::EventTarget>) -> Option<String> {
    use wasm_bindgen::JsCast;
    let element = target?.dyn_into::<Element>().ok()?;
    element.closest("[data-do]").ok()??.get_attribute(DOES)
}

/// Moves the focus to the element with this action, anywhere on the page. Returns whether it exists.
pub fn focus_on(does: &str) -> bool {
    let found = dom::document().and_then(|page| page.query_selector(&format!("[data-do=\"{does}\"]")).ok().flatten());
    found.is_some_and(|element| {
        dom::focus_element(&element);
        true
    })
}

/// The action of the focused element, if it has one.
pub fn focused() -> Option<String> {
    dom::document()?.active_element()?.get_attribute(DOES)
}

/// Restores the focus to the element with this action, if the focus was lost.
pub fn focus_again(does: &str) {
    if dom::nobody_has_focus() {
        focus_on(does);
    }
}

/// Remembers the children of an element as they were last painted. No other code may change them.
#[derive(Default)]
pub struct Painter(RefCell<Vec<Node>>);

impl Painter {
    /// Changes the children of `host` to `kids`. The focus stays on the element with the same action; if that is gone,
    /// it moves to the host.
    pub fn paint(&self, host: &Element, kids: Vec<Node>) {
        let mut shown = self.0.borrow_mut();
        if *shown == kids {
            return;
        }
        let active = || dom::document().and_then(|page| page.active_element());
        let focused = active().filter(|element| host.contains(Some(element)));
        patch_kids(host, is_svg(host), &shown, &kids);
        *shown = kids;
        drop(shown);
        if let Some(before) = focused.filter(|before| !host.contains(Some(before)))
            && !before.get_attribute(DOES).is_some_and(|does| focus_on(&does))
        {
            dom::focus_element(host);
        }
    }
}

/// Elements that still exist are kept, wherever they have moved, so a new one only adds a single element.
fn patch_kids(parent: &Element, svg: bool, old: &[Node], new: &[Node]) {
    let is_same = |one: &Node, other: &Node| one.tag == other.tag && one.key == other.key;
    let mut left: Vec<(&Node, Element)> = Vec::new();
    let mut next = parent.first_element_child();
    for before in old {
        let Some(element) = next else { break };
        next = element.next_element_sibling();
        if before.key == 0 || new.iter().any(|node| is_same(before, node)) {
            left.push((before, element));
        } else {
            element.remove();
        }
    }
    let mut at = parent.first_element_child();
    for node in new {
        let element = match left.iter().position(|(before, _)| is_same(before, node)) {
            Some(found) => {
                let (before, element) = left.remove(found);
                if before != node {
                    patch(&element, svg, before, node);
                }
                Some(element)
            }
            None => make(parent, svg, node),
        };
        if element.is_some() && element == at {
            at = at.and_then(|at| at.next_element_sibling());
        } else if let (Some(element), Some(at)) = (element, &at) {
            let _ = parent.insert_before(&element, Some(at));
        }
    }
    for (_, element) in left {
        element.remove();
    }
}

fn patch(element: &Element, svg: bool, old: &Node, new: &Node) {
    for (name, value) in &new.attributes {
        if !old.attributes.iter().any(|(other, before)| other == name && before == value) {
            dom::set(element, name, value);
        }
    }
    for (name, _) in &old.attributes {
        if !new.attributes.iter().any(|(other, _)| other == name) {
            let _ = element.remove_attribute(name);
        }
    }
    if old.text != new.text || (new.kids.is_empty() && !old.kids.is_empty()) {
        element.set_text_content(Some(&new.text));
    }
    let old_kids = if old.text == new.text { old.kids.as_slice() } else { &[] };
    patch_kids(element, svg || new.tag == "svg", old_kids, &new.kids);
}

fn is_svg(element: &Element) -> bool {
    element.namespace_uri().as_deref() == Some(SVG)
}

fn make(parent: &Element, svg: bool, node: &Node) -> Option<Element> {
    let element = create(svg, node)?;
    parent.append_child(&element).ok()?;
    Some(element)
}

#[expect(clippy::disallowed_methods, reason = "this is where nodes become elements")]
fn create(svg: bool, node: &Node) -> Option<Element> {
    let page = dom::document()?;
    let svg = svg || node.tag == "svg";
    let element = if svg { page.create_element_ns(Some(SVG), node.tag) } else { page.create_element(node.tag) }.ok()?;
    for (name, value) in &node.attributes {
        dom::set(&element, name, value);
    }
    if !node.text.is_empty() {
        element.set_text_content(Some(&node.text));
    }
    for kid in &node.kids {
        make(&element, svg, kid);
    }
    Some(element)
}
