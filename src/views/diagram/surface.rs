//! The diagram on the page, for the views that point at its parts.

use super::draw::Drawing;
use leptos::{html, prelude::*};
use picture::press::{Arrow, Control};
use protocol::Subject;
use std::{cell::RefCell, rc::Weak};
use web_sys::Element;

/// A context that the diagram fills; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Surface {
    /// The box around the diagram.
    pub(super) frame: NodeRef<html::Div>,
    pub(super) drawing: StoredValue<Weak<RefCell<Option<Drawing>>>, LocalStorage>,
}

impl Surface {
    /// Provides the context to the diagram, and to the panel of its arrows.
    pub fn provide() {
        provide_context(Self { frame: NodeRef::new(), drawing: StoredValue::new_local(Weak::new()) });
    }

    fn with_drawing<T>(self, read: impl FnOnce(&Drawing) -> Option<T>) -> Option<T> {
        read(self.drawing.try_get_value()?.upgrade()?.borrow().as_ref()?)
    }

    /// See [`Drawing::control_of`].
    pub(super) fn control_of(self, element: &Element) -> Option<Control> {
        self.with_drawing(|drawing| drawing.control_of(element))
    }

    /// See [`Drawing::controls`].
    pub(super) fn controls(self) -> Vec<(Control, Element)> {
        self.with_drawing(|drawing| Some(drawing.controls())).unwrap_or_default()
    }

    /// The Service in front of the nodes.
    pub(super) fn service(self) -> Option<Subject> {
        let mut stops = self.controls().into_iter().filter(|(_, element)| element.class_list().contains("stop"));
        stops.find_map(|(control, _)| control.part()?.subject().filter(|subject| subject.kind == "Service"))
    }

    /// The arrows with their elements, in the order of the document.
    pub(super) fn arrows(self) -> Vec<(Arrow, Element)> {
        let arrow =
            |(control, element)| if let Control::Arrow(arrow) = control { Some((arrow, element)) } else { None };
        self.controls().into_iter().filter_map(arrow).collect()
    }
}
