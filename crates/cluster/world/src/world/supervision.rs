//! The functions that only a world with Kubernetes needs.

use crate::World;
use crate::processes::supervised::Files;
use kube_runtime::Msg;
use machine_api::MachineRequest;
use sim::NodeId;

/// Supervises the nodes of a Kubernetes cluster. Worlds without one do not refer to this module, so the wasm module for
/// etcd alone is linked without it.
#[derive(Clone, Copy)]
pub(crate) struct Supervision {
    /// Carries out a program's request to a node.
    pub execute_order: fn(&mut World, MachineRequest),
    /// Carries out a kubelet's request to its machine.
    pub execute_request: fn(&mut World, NodeId, &Msg),
    /// Gives the notices for an object that a program has stored.
    pub review: fn(&mut World, &machine_api::Arrival),
    /// Gives the notice for a program's change under `/registry`.
    pub review_registry: fn(&mut World, &machine_api::Message),
    /// Encodes the objects in a response of etcd.
    pub encode: fn(&mut machine_api::Arrival, &crate::WorldSetup),
    /// Makes the ports of a process known that has started.
    pub publish_ports: fn(&mut World, NodeId),
    /// Why `admin.conf` gets no connection.
    pub connection_error: fn(&World) -> Option<String>,
    /// Passes on the output of a component that you have started.
    pub forward_output: fn(&mut World, u64, &mut crate::processes::hosted::Link) -> bool,
    /// Handles a button of such a component.
    pub press_by_hand: fn(&mut World, &str, protocol::Fault) -> bool,
    /// Switches a worker on or off.
    pub switch: fn(&mut World, &str, protocol::Fault),
    /// Answers "Why?".
    pub investigate: crate::explanations::inquest::Opener,
    /// See [`why::Scene::ways`] and [`why::Scene::failed_calls`].
    pub ways: fn(&World, u64) -> Vec<why::Way>,
    pub failed_calls: fn(&World, u64) -> Vec<why::FailedCall>,
    /// Finds the fault of an object, and that of a line's request, for a tip.
    pub explain_object: fn(&dyn why::Scene, &protocol::Subject) -> Option<why::Finding>,
    pub explain_request: fn(&dyn why::Scene, &machine_api::tips::TypedLine) -> Option<why::Finding>,
    /// What the repair of an incident has opened or removed.
    pub side_effects: fn(&dyn why::Scene) -> Vec<protocol::SideEffect>,
    /// Notes the manifests of a node after a button has moved one.
    pub note_manifests: fn(&mut World, &str, &Files),
    /// Starts or ends the traffic to a Service, by namespace and name.
    pub send_traffic: fn(&mut World, &str, &str, Option<u64>),
    pub visiting: crate::traffic::visitors::Visiting,
}

impl Supervision {
    pub const NODES: Self = Self {
        send_traffic: crate::traffic::send_traffic,
        visiting: crate::traffic::visitors::Visiting::SERVICES,
        execute_order: World::execute_on_node,
        execute_request: World::execute_request,
        switch: World::switch,
        forward_output: World::forward_output,
        press_by_hand: World::press_by_hand,
        review: World::review_write,
        review_registry: World::review_registry,
        encode: crate::network::deferred::encode,
        connection_error: World::admin_error,
        publish_ports: World::publish_ports,
        investigate: crate::explanations::inquest::open,
        ways: crate::traffic::failures::ways,
        failed_calls: crate::traffic::failures::failed_calls,
        explain_object: why::of_object,
        explain_request: why::of_line,
        side_effects: why::side_effects,
        note_manifests: |world, node, files| world.note_manifests(None, node, files),
    };
}
