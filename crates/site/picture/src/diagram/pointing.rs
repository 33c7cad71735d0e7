//! Which parts and arrows light up with the part that you point at.

use crate::{component::is_meant, layout::Edge};
use page::cluster::Known;
use protocol::objects::{Card, ObjectsView, Workload};
use protocol::{Nodes, Part, PodView};

/// What the arrows of a part end at.
pub fn end_of(part: &Part, known: &Known) -> Part {
    let pod = if let Part::Pod { namespace, name } = part { known.pod(namespace, name) } else { None };
    pod.map_or_else(|| part.clone(), |pod| Part::Pods(Some(pod.node.clone())))
}

/// Whether an arrow begins or ends at a part. The arrows of a node are those of everything on it.
pub fn touches(edge: &Edge, end: &Part) -> bool {
    match end {
        Part::Node(node) if edge.is_shared() => !Nodes::is_control_plane(node),
        Part::Node(node) => edge.a.node() == Some(node) || edge.b.node() == Some(node),
        _ => is_meant(&edge.a, end) || edge.b == *end,
    }
}

/// The owner of a workload, its ReplicaSets or Jobs, and their pods, if `name` is among them. Only the owner is related to
/// all of the others.
fn family(name: &Part, workload: &Workload, known: &Known) -> Vec<Part> {
    let Some(owner) = &workload.card else { return Vec::new() };
    let part = |card: &Card| Part::of(&card.subject);
    let mut found = Vec::new();

    for group in &workload.groups {
        let parent = &group.card.as_ref().unwrap_or(owner).subject;
        // Only some pods of a large group have cards.
        let is_owned = |pod: &&PodView| {
            let is_of_workload = pod.workload == owner.subject.name || pod.workload == parent.name;
            pod.namespace == parent.namespace && is_of_workload && pod.name.starts_with(&parent.name)
        };
        let pods: Vec<Part> = known.pods.iter().map(|pod| &**pod).filter(is_owned).map(PodView::part).collect();

        let above = [part(owner), Part::of(parent)];
        if above.contains(name) {
            found.extend(above.into_iter().chain(pods));
        } else if pods.contains(name) {
            found.extend(above);
        }
    }
    found
}

/// The parts that belong to a part: the other ends of its arrows, its owners and what it owns, the pods of a Service, and
/// the Services of a pod.
pub fn partners(name: &Part, edges: &[Edge], known: &Known, objects: &ObjectsView) -> Vec<Part> {
    let end = end_of(name, known);
    let mut found = vec![name.clone()];
    for edge in edges.iter().filter(|edge| touches(edge, &end)) {
        found.extend([&edge.a, &edge.b].into_iter().filter(|other| **other != end).cloned());
    }
    for workload in objects.spaces.iter().flat_map(|space| &space.apps).flat_map(|app| &app.workloads) {
        found.extend(family(name, workload, known));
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kubernetes;

    #[test]
    fn only_the_api_server_is_a_partner_of_etcd() {
        let wants = kubernetes::Wants { size: (680.0, 364.0), rows: 3, ..Default::default() };
        let mut picture = kubernetes::picture(&["controlplane".into()], protocol::Nodes::FEW, &wants);
        kubernetes::show_tool(&mut picture, false);
        let of = |name: &str| partners(&name.into(), &picture.edges, &Known::default(), &ObjectsView::default());
        assert_eq!(of("controlplane"), ["controlplane", "kube-apiserver"].map(Part::from));
        assert_eq!(
            of("kubelet worker2"),
            ["kubelet worker2", "container runtime worker2", "kube-apiserver"].map(Part::from)
        );
    }
}
