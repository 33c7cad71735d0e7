//! The drawing of each inside while it has no decision to show: the same shapes, with what belongs in each of them.

use super::elements::{card, div, span};
use super::frame::{Frame, Output, Sight, tile};
use super::stages::{Stage, Wire, fork, resting_track};
use super::{Node, api_server, controllers, dns, icons};
use crate::element::el;
use protocol::Program;
use protocol::decisions::Component;
use protocol::naming::Naming;

/// The number of empty rows in etcd's table.
const EMPTY_ROWS: usize = 3;

/// The drawing of a component at rest. `state` says in a few words why it is.
pub fn draw(component: Component, state: Option<&str>) -> Node {
    let drawing = match component {
        Component::Etcd => writes(),
        Component::Dns => in_reading_frame(div("in-records in-own", vec![resting_track("", &dns::SIGNS)])),
        Component::Program(Program::ApiServer) => resting_track("in-long", &api_server::signs()),
        Component::Program(Program::ControllerManager) => {
            let frame =
                frame("each change to the objects that it looks after", Output::Usual("new or changed objects"));
            frame.around(controllers::resting_loop(), Naming::Plain)
        }
        Component::Program(Program::Scheduler) => {
            frame("each new pod without a node", Output::Usual("a node's name, into the pod"))
                .around(cycle(), Naming::Plain)
        }
        Component::Program(program @ (Program::Kubelet | Program::Runtime)) => {
            let frame = frame("each pod that is assigned to its node", Output::Usual("the pod's status"));
            Frame { names_kubelet: program == Program::Runtime, ..frame }.around(assembly(program), Naming::Plain)
        }
        Component::Program(Program::KubeProxy) => in_reading_frame(rules()),
    };
    div("in-rest", Vec::from_iter(state.map(|state| el("p", "in-rest-state").text(state)))).kid(drawing)
}

/// A frame whose cards say what the component usually sees and writes.
fn frame(sight: &'static str, output: Output<'static>) -> Frame<'static> {
    Frame { sight: Sight::Nothing(sight), output, ..Frame::new("", None, Stage::new(0, &[])) }
}

fn in_reading_frame(drawing: Node) -> Node {
    frame("each change to a Service or its endpoints", Output::Never).around(drawing, Naming::Plain)
}

/// The table of writes, with empty rows.
fn writes() -> Node {
    let columns = ["Revision", "Key", "Change", "Who asked"];
    let head = div("in-blank-row", columns.map(|name| span("in-heading", name)).into());
    let row = div("in-blank-row", vec![el("span", "in-blank"); columns.len()]);
    div("in-blank-table", [vec![head], vec![row; EMPTY_ROWS]].concat())
}

/// The scheduler's way from a pod to one of the nodes.
fn cycle() -> Node {
    let headings = ["1. Take a pod", "2. Filter", "3. Score", "4. Bind"].map(|name| span("in-heading", name));
    let node =
        || vec![card("in-off", "A node", "Can the pod run here?"), div("in-score", vec![span("in-note", "points")])];
    let best = [node(), vec![card("in-pod in-off", "best", "")]].concat();

    let branches = vec![(Wire::Possible, best), (Wire::Possible, node())];
    let choice = fork(vec![card("in-pod in-off", "A pod", "without a node")], branches);
    div("in-scheduler in-own", vec![div("in-headings", headings.into()), choice])
}

/// The kubelet, the runtime, and the outline of a pod. One of the two programs is the `subject`.
fn assembly(subject: Program) -> Node {
    let program = |program: Program, place: &str, name: &str| {
        let look = if program == subject { "is-subject in-own" } else { "" };
        tile(&program.all(), &format!("{place} {look}"), name)
    };
    let images = vec![div("in-line in-supplies", Vec::new()), div("in-images", vec![span("in-image", "images")])];
    let containers = div("in-card in-off", vec![icons::icon(icons::BOX), el("strong", "").text("its containers")]);
    let pod = vec![card("in-pod-name", "A pod", "in a sandbox"), div("in-containers", vec![containers])];

    let drawing = vec![
        program(Program::Kubelet, "in-director", "kubelet"),
        div("in-line in-asks", vec![span("", "asks")]),
        program(Program::Runtime, "in-builder", "runtime"),
        div("in-line in-runs", vec![span("", "runs")]),
        div("in-shelf", images),
        div("in-sandbox is-missing", pod),
    ];
    div("in-assembly", drawing)
}

/// kube-proxy above the kernel, with the outlines of a Service and its pods.
fn rules() -> Node {
    let program = tile(&Program::KubeProxy.all(), "is-subject in-own", Program::KubeProxy.name());
    let kernel = vec![
        span("in-note in-kernel", "kernel of the node"),
        div("in-line in-changes", vec![span("", "writes the rules")]),
        div("in-line in-connections", vec![span("", "connections")]),
        card("in-rules in-off", "A Service", "its address and port"),
    ];
    let pod = (Wire::Possible, vec![card("in-off", "A ready pod", "")]);
    div("in-proxy", vec![program, div("in-foot", Vec::new()), fork(kernel, vec![pod; 2])])
}
