//! Marks on the diagram: the component with an open panel, those that a note highlights, and the partners of the one
//! under the pointer. They are attributes that the painters do not know, so they cause no repainting of layers.

use super::{draw::Drawing, layout::Edge, state::node_of, workers::pods_of};
use crate::{
    component::{is_meant, named},
    dom,
    world_link::Known,
};

/// What is marked.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Marks {
    pub selected: Option<String>,
    /// The part under the pointer, or with the keyboard's focus.
    pub pointed: Option<String>,
    /// Ids of the notes.
    pub highlighted: Vec<String>,
}

/// The name by which arrows refer to a part.
fn end_of(name: &str, known: &Known) -> String {
    let pod = name.strip_prefix("pod ").and_then(|name| name.split_once('/'));
    pod.and_then(|(namespace, name)| known.pod(namespace, name))
        .map_or_else(|| name.to_owned(), |pod| pods_of(&pod.node))
}

/// Whether an arrow begins or ends at a part. The arrows of a node are those of everything on it.
fn touches(edge: &Edge, end: &str) -> bool {
    match end.strip_prefix("node ") {
        Some(node) if edge.is_shared() => node.starts_with("worker"),
        Some(node) => node_of(&edge.a) == node || node_of(&edge.b) == node,
        None => is_meant(&edge.a, end) || edge.b == end,
    }
}

/// The parts that belong to a part: the other ends of its arrows, the pods of a Service, and the Services of a pod.
fn partners(name: &str, edges: &[Edge], known: &Known) -> Vec<String> {
    let end = end_of(name, known);
    let mut found = vec![name.to_owned()];
    for edge in edges.iter().filter(|edge| touches(edge, &end)) {
        found.extend([&edge.a, &edge.b].into_iter().filter(|other| **other != end).cloned());
    }
    for service in &known.services {
        let pods = service.pods.iter().map(|pod| format!("pod {}/{pod}", service.namespace));
        if service.part() == name {
            found.extend(pods);
        } else if name.starts_with("pod ") && pods.into_iter().any(|pod| pod == name) {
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
    let pointed = marks.pointed.as_deref().filter(|name| !name.starts_with("node "));
    let subject = pointed.or(marks.selected.as_deref());
    let lit = subject.map(|name| partners(name, &drawing.picture.edges, known)).unwrap_or_default();
    flag(&drawing.root, "data-pointing", pointed.is_some());
    for group in dom::all(&drawing.root, "[data-part]") {
        let name = group.get_attribute("data-part").unwrap_or_default();
        let end = if lit.is_empty() { String::new() } else { end_of(&name, known) };
        let is_in_crowd = |id: &str| id == "kubelet" && name == named(node_of(&name)) && name.contains("worker");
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
    use super::{super::kubernetes, *};

    #[test]
    fn only_the_api_server_is_a_partner_of_etcd() {
        let wants = kubernetes::Wants { size: (680.0, 364.0), ..Default::default() };
        let picture = kubernetes::picture(&["controlplane".into()], protocol::Nodes::FEW, &wants);
        let of = |name| partners(name, &picture.edges, &Known::default());
        assert_eq!(of("controlplane"), ["controlplane", "kube-apiserver"]);
        assert_eq!(of("kubelet worker2"), ["kubelet worker2", "container runtime worker2", "kube-apiserver"]);
    }
}
