//! Marks on the diagram: the component with an open panel, those that a note highlights, and the partners of the one
//! under the pointer. They are attributes that the painters do not know, so they cause no repainting of layers.

use super::draw::Drawing;
use crate::base::{component::is_meant, dom};
use crate::link::world_link::Known;
use picture::diagram::pointing::{end_of, partners, touches};
use picture::press::Control;
use protocol::objects::ObjectsView;
use protocol::{Nodes, Part, Program};

/// What is marked.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Marks {
    pub selected: Option<Part>,
    /// The part under the pointer, or with the keyboard's focus.
    pub pointed: Option<Part>,
    pub highlighted: Vec<Part>,
}

/// Sets the marks.
pub fn mark(drawing: &Drawing, marks: &Marks, known: &Known, objects: &ObjectsView) {
    let flag = |element: &web_sys::Element, name: &str, is_set: bool| {
        if element.has_attribute(name) != is_set {
            let _ = element.toggle_attribute(name);
        }
    };
    // A whole node is too large to point at on purpose.
    let pointed = marks.pointed.as_ref().filter(|name| !matches!(name, Part::Node(_)));
    let subject = pointed.or(marks.selected.as_ref());
    let lit = subject.map(|name| partners(name, &drawing.picture.edges, known, objects)).unwrap_or_default();
    flag(&drawing.root, "data-pointing", pointed.is_some());
    for (control, group) in drawing.controls() {
        let Control::Part(name) = control else { continue };
        let end = end_of(&name, known);
        let is_worker = matches!(&name, Part::Node(node) if !Nodes::is_control_plane(node));
        let is_in_crowd = |id: &Part| is_worker && *id == Program::Kubelet.all();
        flag(&group, "data-lit", lit.iter().any(|id| is_meant(id, &name) || *id == end || is_in_crowd(id)));
        flag(&group, "data-forward", marks.highlighted.iter().any(|id| is_meant(id, &name)));
        if let Some(button) = dom::query(&group, "[role=button]") {
            let is_pressed = marks.selected.as_ref() == Some(&name);
            dom::set_if_changed(&button, "aria-pressed", if is_pressed { "true" } else { "false" });
        }
    }
    let end = subject.map(|name| end_of(name, known));
    for (edge, group) in drawing.picture.edges.iter().zip(dom::all(&drawing.root, ".edge")) {
        flag(&group, "data-lit", end.as_ref().is_some_and(|end| touches(edge, end)));
    }
}
