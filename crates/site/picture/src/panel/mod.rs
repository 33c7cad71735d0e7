//! What the panel of a component or an object says and offers.

pub mod commands;
pub mod faults;
pub mod partners;

use crate::{component::Family, state::State};
use protocol::{Part, Setup};

/// Explains why there is no data about a component.
pub fn away(name: &Part, setup: Setup, state: State) -> &'static str {
    let is_set_up = matches!(setup, Setup::Kubernetes(_) | Setup::AtWork(_) | Setup::Serving(_));
    match Family::of(name) {
        Family::Etcd => "This cluster does not have this member. The diagram shows the members that it has.",
        Family::Kubelet if setup == Setup::ControlPlane && name.node() == Some(protocol::Nodes::FIRST) => {
            "In this cluster, the kubelet does only one thing: it starts the static pods in \
             /etc/kubernetes/manifests."
        }
        _ if state == State::Missing => "It should run on this node, but it does not. Find out why in the console.",
        Family::Learner => "Its console is beside the diagram.",
        _ if matches!(name, Part::Pod { .. }) => "This pod is gone.",
        _ if matches!(name, Part::Service { .. }) => "This Service does not exist.",
        Family::Node if matches!(setup, Setup::BareNodes(_)) => {
            "This machine becomes a node when its kubelet registers with an API server."
        }
        Family::Node if is_set_up => "The API server does not know this node yet.",
        _ if setup.nodes().is_some() => "It is not running here yet. The notes describe it.",
        _ => "It does not run here, because this cluster has only etcd. Start a Kubernetes cluster to see it at work.",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reason_for_an_absent_component_fits_the_cluster() {
        let reason = |setup, state| away(&Part::from("kubelet worker1"), setup, state);
        let bare = Setup::BareNodes(protocol::Nodes::FEW);
        assert!(reason(Setup::default(), State::Absent).contains("has only etcd"));
        assert!(reason(bare, State::Absent).contains("not running here yet"));
        assert!(reason(bare, State::Missing).contains("should run on this node"));
    }
}
