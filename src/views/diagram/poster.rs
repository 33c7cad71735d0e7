//! Writes `content/poster.html`: the diagram of the first cluster as plain markup, which the front page shows until the
//! cluster runs. To update it, run `KUBARIUM_REWRITE=1 cargo test -p kubarium-site poster`.

use super::{
    kubernetes::{self, Wants},
    layers,
    layout::{Picture, Point},
    pods::{self, Homes, Latest},
    routes::Routes,
    services,
};
use crate::base::paint::el;
use crate::link::world_link::Scene;
use protocol::{
    ComponentView, Flow, KubernetesNews, MemberView, NodeState, NodeView, Nodes, PodState, PodView, Power, Program,
    ServiceView,
};

/// A layout follows from the shape of its pane. `style/picture.css` chooses the closest of these, and stretches it.
const SHAPES: [(&str, Point); 4] = [
    ("for-phone", (360.0, 372.0)),
    ("for-low", (896.0, 412.0)),
    ("for-wide", (1_220.0, 700.0)),
    ("for-high", (1_220.0, 832.0)),
];
/// The attributes that a picture without buttons needs.
const KEPT: [&str; 11] =
    ["class", "viewBox", "preserveAspectRatio", "x", "y", "dx", "width", "height", "rx", "d", "transform"];
/// The pods with their nodes. Their real names differ from visit to visit, so the poster leaves out the endings.
const PODS: [(&str, &str); 3] = [("web-1", "worker1"), ("web-2", "worker1"), ("web-3", "worker2")];

/// The cluster of a first visit, and its traffic. `tests/browser/specs/picture.spec.ts` compares it with the real one.
pub fn first_scene() -> (Scene, Flow) {
    let (nodes, mut news) = (Nodes::FEW, KubernetesNews::default());
    let pod = |namespace: &str, name: &str, node: &str| PodView {
        namespace: namespace.into(),
        name: name.into(),
        node: node.into(),
        status: "Running".into(),
        state: PodState::Ready,
        ready: (1, 1),
        workload: "web".into(),
        revision: 1,
        ..PodView::default()
    };
    let running = |part| ComponentView { part, power: Power::Running, cut_off: false, election: None };
    news.components.extend(Program::CONTROL_PLANE.map(Program::all).map(running));
    for (name, system_pods) in (0..nodes.count()).map(|index| nodes.name(index)).zip([5, 2, 2]) {
        news.components.extend(Program::ON_EVERY_NODE.map(|program| running(program.on(&name))));
        news.pods.extend((0..system_pods).map(|number| pod("kube-system", &format!("{name}-{number}"), &name)));
        news.nodes.push(NodeView { name, state: NodeState::Ready, is_cordoned: false });
    }
    news.pods.extend(PODS.map(|(name, node)| pod("default", name, node)));
    let flow = Flow { namespace: "default".into(), service: "website".into(), ..Flow::default() };
    news.services.push(ServiceView {
        namespace: flow.namespace.clone(),
        name: flow.service.clone(),
        ports: "80/TCP".into(),
        pods: PODS.map(|(name, _)| name.into()).into(),
        trouble: String::new(),
    });
    let members = vec![MemberView { name: Nodes::FIRST.into(), ..super::state::tests::member() }];
    let mut scene = Scene { members, ..Scene::default() };
    scene.known.take(news);
    (scene, flow)
}

/// The layout of that cluster.
pub fn layout(size: Point) -> Picture {
    kubernetes::picture(&[Nodes::FIRST.into()], Nodes::FEW, &Wants { size, open: Vec::new() })
}

fn markup(class: &str, picture: &Picture, (scene, flow): &(Scene, Flow)) -> String {
    let known = &scene.known;
    let sorted = Homes::of(picture).sort(picture.rooms.len(), &known.pods);
    let mut drawn = [layers::structure(picture, scene), layers::members(picture, scene)].concat();
    drawn.extend(Routes::of(picture, known, flow, &sorted, &[]).expect("the Service exists").draw());
    for (room, pods) in picture.rooms.iter().zip(&sorted) {
        drawn.extend(pods::draw(room, pods, known, &Latest::of(known), false));
    }
    drawn.extend(services::draw(picture.strip.expect("Services have a place"), known, Some(flow)));
    let svg = el("svg", &format!("scene {class}")).with("viewBox", &picture.view_box());
    svg.with("preserveAspectRatio", "none").kids(drawn).markup(&KEPT).replace(".0", "")
}

#[test]
fn the_poster_is_what_the_diagram_draws() {
    let pictures = SHAPES.map(|(class, size)| markup(class, &layout(size), &first_scene())).join("\n");
    let pictures = PODS.iter().fold(pictures, |text, (name, _)| text.replace(name, "web"));
    let about = "A cluster with a control plane and two workers. A Service leads visitors to three pods.";
    let poster = format!("<div class=\"stills\" role=\"img\" aria-label=\"{about}\">\n{pictures}\n</div>\n");
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/content/poster.html");
    if std::env::var_os("KUBARIUM_REWRITE").is_some() {
        std::fs::write(file, &poster).expect("the poster can be written");
    }
    let is_fresh = std::fs::read_to_string(file).is_ok_and(|stored| stored == poster);
    assert!(is_fresh, "{file} is out of date: run `KUBARIUM_REWRITE=1 cargo test -p kubarium-site poster`");
}
