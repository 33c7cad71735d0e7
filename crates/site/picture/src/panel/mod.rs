//! What the panel of a component or an object says and offers.

pub mod actions;
pub(crate) mod briefs;
pub mod commands;
pub mod faults;
pub mod partners;
pub mod summary;
pub mod trouble;

use crate::component::{Family, is_meant};
use crate::{front::name_server_part, state::State};
use page::cluster::Scene;
use protocol::{MemberView, Part, Power, Setup};

pub const WITHOUT_ETCD: &str = "etcd is not running, so the object cannot be read.";

/// See [`summary::is_bare_machine`].
pub const BARE_MACHINE: &str =
    "This Linux machine runs what you start on it. It becomes a node when its kubelet registers with an API server.";

/// What takes the place of the facts about a part while there are none.
pub fn without_facts(part: &Part, members: &[MemberView]) -> &'static str {
    let is_etcd_down = !members.is_empty() && members.iter().all(|member| member.power == Power::Stopped);
    if is_etcd_down && part.subject().is_some() { WITHOUT_ETCD } else { "Waiting for data from the cluster…" }
}

/// Whether a part stands for processes or pods that the diagram has under other names, as `kubelet` does in a note.
pub fn is_group(part: &Part, Scene { members, known }: &Scene) -> bool {
    if *part == name_server_part() {
        return !known.components.is_empty();
    }

    let includes = |other: &Part| other != part && is_meant(part, other);
    known.components.iter().any(|it| includes(&it.part)) || members.iter().any(|it| includes(&it.part()))
}

/// Explains why there is no data about a component.
pub fn away(name: &Part, setup: Setup, scene: &Scene) -> &'static str {
    let is_set_up = matches!(setup, Setup::Kubernetes(_) | Setup::AtWork(_) | Setup::Serving(_));
    let is_node = matches!(name, Part::Node(_));

    match Family::of(name) {
        _ if is_group(name, scene) => "Look inside to see its current state.",
        Family::Etcd => "This cluster does not have this member.",
        Family::Kubelet if setup == Setup::ControlPlane && name.node() == Some(protocol::Nodes::FIRST) => {
            "In this cluster, the kubelet does only one thing: it starts the static pods in \
             /etc/kubernetes/manifests."
        }
        _ if State::of(name, scene) == State::Missing => {
            "It should run on this node, but it does not. Find out why in the console."
        }
        Family::Learner => "You type its commands in the console.",
        _ if matches!(name, Part::Pods(_)) && setup.nodes().is_some() => "Click a pod in the diagram to see its state.",
        _ if matches!(name, Part::Pod { .. }) => "This pod does not exist at this moment.",
        _ if matches!(name, Part::Service { .. }) => "This Service does not exist.",
        _ if is_node && is_set_up => "The API server does not know this node yet.",
        _ if setup.nodes().is_some() => "It is not running here yet. The notes describe it.",
        _ => "It does not run here, because this cluster has only etcd. Start a Kubernetes cluster to see it at work.",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{component::named, poster::first_scene};

    #[test]
    fn the_reason_for_an_absent_component_fits_the_cluster() {
        let reason = |setup, scene: &Scene| away(&Part::from("kubelet worker1"), setup, scene);
        let bare = Setup::BareNodes(protocol::Nodes::FEW);
        assert!(reason(Setup::default(), &Scene::default()).contains("has only etcd"));
        assert!(reason(bare, &Scene::default()).contains("not running here yet"));

        let (mut only_nodes, _) = first_scene();
        only_nodes.known.components.clear();
        assert!(reason(bare, &only_nodes).contains("should run on this node"));
    }

    #[test]
    fn a_name_from_a_note_is_not_called_absent_while_its_processes_run() {
        let reason = |id| away(&named(id), page::session::TOUR, &first_scene().0);

        for id in ["etcd", "kubelet", "kube-proxy", "container-runtime", "coredns"] {
            assert!(reason(id).starts_with("Look inside"), "{id}");
        }
        assert!(reason("pods").starts_with("Click a pod"));
        assert!(reason("etcd-2").contains("does not have this member"));
        assert!(reason("worker3").contains("does not know this node"));
    }
}
