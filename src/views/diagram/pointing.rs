//! Marks on the diagram: the component with an open panel, those that a note highlights, and the partners of the one
//! under the pointer. They are attributes that the painters do not know, so they cause no repainting of layers.

use super::{draw::Drawing, layout::Edge};
use crate::base::{component::is_meant, dom};
use crate::link::world_link::Known;
use picture::press::Control;
use protocol::{Nodes, Part, Program};

/// What is marked.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Marks {
    pub selected: Option<Part>,
    /// The part under the pointer, or with the keyboard's focus.
    pub pointed: Option<Part>,
    pub highlighted: Vec<Part>,
}

/// What the arrows of a part end at.
fn end_of(part: &Part, known: &Known) -> Part {
    let pod = if let Part::Pod { namespace, name } = part { known.pod(namespace, name) } else { None };
    pod.map_or_else(|| part.clone(), |pod| Part::Pods(Some(pod.node.clone())))
}

/// Whether an arrow begins or ends at a part. The arrows of a node are those of everything on it.
fn touches(edge: &Edge, end: &Part) -> bool {
    match end {
        Part::Node(node) if edge.is_shared() => !Nodes::is_control_plane(node),
        Part::Node(node) => edge.a.node() == Some(node) || edge.b.node() == Some(node),
        _ => is_meant(&edge.a, end) || edge.b == *end,
    }
}

/// The parts that belong to a part: the other ends of its arrows, the pods of a Service, and the Services of a pod.
fn partners(name: &Part, edges: &[Edge], known: &Known) -> Vec<Part> {
    let end = end_of(name, known);
    let mut found = vec![name.clone()];
    for edge in edges.iter().filter(|edge| touches(edge, &end)) {
        found.extend([&edge.a, &edge.b].into_iter().filter(|other| **other != end).cloned());
    }
    for service in &known.services {
        let pods = service.pods.iter().map(|pod| Part::pod(&service.namespace, pod));
        if service.part() == *name {
            found.extend(pods);
        } else if matches!(name, Part::Pod { .. }) && pods.into_iter().any(|pod| pod == *name) {
            found.push(service.part());
        }
    }
    found
}

/// Sets the marks.
pub fn mark(drawing: &Drawing, marks: &Marks, known: &Known) {
    let flag = |element: &web_sys::Element, name: &str, is_set: bool| {
        if element.has_attribute(name) != is_set {
            let _ = element.toggle_attribute(name);
        }
    };
    // A whole node is too large to point at on purpose.
    let pointed = marks.pointed.as_ref().filter(|name| !matches!(name, Part::Node(_)));
    let subject = pointed.or(marks.selected.as_ref());
    let lit = subject.map(|name| partners(name, &drawing.picture.edges, known)).unwrap_or_default();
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

#[cfg(test)]
mod tests {
    use super::*;
    use picture::kubernetes;

    #[test]
    fn only_the_api_server_is_a_partner_of_etcd() {
        let wants = kubernetes::Wants { size: (680.0, 364.0), ..Default::default() };
        let picture = kubernetes::picture(&["controlplane".into()], protocol::Nodes::FEW, &wants);
        let of = |name: &str| partners(&name.into(), &picture.edges, &Known::default());
        assert_eq!(of("controlplane"), ["controlplane", "kube-apiserver"].map(Part::from));
        assert_eq!(
            of("kubelet worker2"),
            ["kubelet worker2", "container runtime worker2", "kube-apiserver"].map(Part::from)
        );
    }
}
