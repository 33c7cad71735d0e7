//! Keeps the children of an element equal to a list of nodes.

use crate::base::dom;
use leptos::{html::ElementType, prelude::*};
use page::words::escape_direction;
use picture::element::{Node, action_at};
use std::{cell::RefCell, convert::Infallible, iter::successors, rc::Rc};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

const SVG: &str = "http://www.w3.org/2000/svg";

/// Remembers the children of an element as they were last painted. No other code may add or remove any.
pub struct Painter<A = Infallible> {
    host: RefCell<Option<Element>>,
    shown: RefCell<Vec<Node<A>>>,
}

impl<A> Default for Painter<A> {
    fn default() -> Self {
        Self { host: RefCell::default(), shown: RefCell::default() }
    }
}

impl<A: Clone + PartialEq> Painter<A> {
    /// Changes the children of `host` to `kids`. The focus stays on the element with the same action; if that is gone,
    /// it moves to the host.
    pub fn paint(&self, host: &Element, kids: Vec<Node<A>>) {
        if self.host.replace(Some(host.clone())).as_ref() != Some(host) {
            self.shown.take();
        }
        if *self.shown.borrow() == kids {
            return;
        }

        let focused = document().active_element().filter(|element| host.contains(Some(element)));
        let action = focused.as_ref().and_then(|element| self.action_of(element));

        // A change can fire focus events, whose handlers may ask this painter.
        let before = self.shown.take();
        patch_kids(host, is_svg(host), &before, &kids);
        self.shown.replace(kids);

        if focused.is_some_and(|before| !host.contains(Some(&before)))
            && !action.is_some_and(|action| self.focus(&action))
        {
            dom::focus_element(host);
        }
    }

    /// What a press on an element asks for; `None` outside of the picture.
    pub fn action_of(&self, element: &Element) -> Option<A> {
        let host = self.host.borrow().clone().filter(|host| host.contains(Some(element)))?;
        let ancestors = successors(Some(element.clone()), |element| element.parent_element());
        let index = |element: Element| {
            successors(element.previous_element_sibling(), Element::previous_element_sibling).count()
        };

        let path: Vec<usize> = ancestors.take_while(|element| *element != host).map(index).collect();
        action_at(&self.shown.borrow(), path.into_iter().rev()).cloned()
    }

    /// The elements with an action, in the order of the document.
    pub fn controls(&self) -> Vec<(A, Element)> {
        let mut found = Vec::new();
        if let Some(host) = &*self.host.borrow() {
            collect_controls(host, &self.shown.borrow(), &mut found);
        }
        found
    }

    /// Moves the focus to the element with an action, or to the button inside it. Returns whether there is one.
    pub fn focus(&self, action: &A) -> bool {
        let Some((_, control)) = self.controls().into_iter().find(|(other, _)| other == action) else { return false };
        dom::focus_element(&dom::query(&control, "[tabindex]").unwrap_or(control));
        true
    }
}

fn collect_controls<A: Clone>(parent: &Element, nodes: &[Node<A>], found: &mut Vec<(A, Element)>) {
    let elements = successors(parent.first_element_child(), Element::next_element_sibling);
    for (node, element) in nodes.iter().zip(elements) {
        found.extend(node.action.clone().map(|action| (action, element.clone())));
        if !node.kids.is_empty() {
            collect_controls(&element, &node.kids, found);
        }
    }
}

/// A picture that [`use_painter`] keeps up to date; a handle that can be copied.
pub struct Painted<A: 'static>(StoredValue<Rc<Painter<A>>, LocalStorage>);

impl<A> Clone for Painted<A> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<A> Copy for Painted<A> {}

impl<A: Clone + PartialEq> Painted<A> {
    /// What a click or a key asks for.
    pub fn pressed(self, event: &Event) -> Option<A> {
        self.0.try_get_value()?.action_of(&event.target()?.dyn_into().ok()?)
    }

    /// See [`Painter::focus`].
    pub fn focus(self, action: &A) -> bool {
        self.0.try_get_value().is_some_and(|painter| painter.focus(action))
    }
}

/// Paints what `draw` returns into `host`, again whenever a signal that it reads changes. With `None`, the picture stays
/// as it is, which saves the work while it is hidden.
pub fn use_painter<E, A>(host: NodeRef<E>, mut draw: impl FnMut() -> Option<Vec<Node<A>>> + 'static) -> Painted<A>
where
    E: ElementType + 'static,
    E::Output: JsCast + Clone + 'static,
    A: Clone + PartialEq,
{
    let painter = Rc::new(Painter::default());
    let painted = Painted(StoredValue::new_local(painter.clone()));

    Effect::new(move || {
        if let Some(host) = host.get()
            && let Some(nodes) = draw()
        {
            painter.paint(host.unchecked_ref(), nodes);
        }
    });
    painted
}

/// Elements that still exist are kept, wherever they have moved, so a new one only adds a single element.
fn patch_kids<A: PartialEq>(parent: &Element, svg: bool, old: &[Node<A>], new: &[Node<A>]) {
    let is_same = |one: &Node<A>, other: &Node<A>| one.tag == other.tag && one.key == other.key;
    let mut left: Vec<(&Node<A>, Element)> = Vec::new();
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
            // An element loses the focus when it moves.
            let focused = document().active_element().filter(|focused| element.contains(Some(focused)));
            let _ = parent.insert_before(&element, Some(at));
            focused.iter().for_each(dom::focus_element);
        }
    }
    for (_, element) in left {
        element.remove();
    }
}

fn patch<A: PartialEq>(element: &Element, svg: bool, old: &Node<A>, new: &Node<A>) {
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
        element.set_text_content(Some(&escape_direction(&new.text)));
    }
    let old_kids = if old.text == new.text { old.kids.as_slice() } else { &[] };
    patch_kids(element, svg || new.tag == "svg", old_kids, &new.kids);
}

pub(super) fn is_svg(element: &Element) -> bool {
    element.namespace_uri().as_deref() == Some(SVG)
}

pub(super) fn make<A>(parent: &Element, svg: bool, node: &Node<A>) -> Option<Element> {
    let element = create(svg, node)?;
    parent.append_child(&element).ok()?;
    Some(element)
}

#[expect(clippy::disallowed_methods, reason = "this is where nodes become elements")]
pub(super) fn create<A>(svg: bool, node: &Node<A>) -> Option<Element> {
    let page = document();
    let svg = svg || node.tag == "svg";
    let element = if svg { page.create_element_ns(Some(SVG), node.tag) } else { page.create_element(node.tag) }.ok()?;
    for (name, value) in &node.attributes {
        dom::set(&element, name, value);
    }
    if !node.text.is_empty() {
        element.set_text_content(Some(&escape_direction(&node.text)));
    }
    for kid in &node.kids {
        make(&element, svg, kid);
    }
    Some(element)
}
