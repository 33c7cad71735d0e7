//! The diagram of the first cluster as plain markup, which a page shows until that cluster runs.

use super::still::{SHAPES, Still};
use crate::{introduction::Introduction, press::Node};
use lesson::spotlight::Spotlight;
use page::cluster::Scene;
use protocol::facts::{Facts, NameServer, OwnerFacts, PortMapping, ServiceAddress, ServiceFacts};
use protocol::objects::{App, Card, CardRole, Health, ObjectsView, Packed, PodGroup, Space, Workload};
use protocol::{
    ComponentView, Flow, KubernetesNews, MemberView, NodeState, NodeView, Nodes, PodState, PodView, Power, Program,
    Role, ServiceView, Subject,
};

/// The pods with their nodes. Their real names differ from visit to visit, so the poster leaves out the endings.
const PODS: [(&str, &str); 3] = [("web-1", "worker1"), ("web-2", "worker1"), ("web-3", "worker2")];

/// The cluster of a first visit, and its traffic. `tests/browser/specs/picture.spec.ts` compares it with the real one.
pub fn first_scene() -> (Scene, Flow) {
    let (nodes, mut news) = (Nodes::FEW, KubernetesNews::default());
    let running = |part| ComponentView { part, power: Power::Running, cut_off: false, election: None };
    news.components.extend(Program::CONTROL_PLANE.map(Program::all).map(running));
    for (name, system_pods) in (0..nodes.count()).map(|index| nodes.name(index)).zip([5, 2, 2]) {
        news.components.extend(Program::ON_EVERY_NODE.map(|program| running(program.on(&name))));
        news.pods.extend((0..system_pods).map(|number| running_pod("kube-system", &format!("{name}-{number}"), &name)));
        news.nodes.push(NodeView { name, state: NodeState::Ready, is_cordoned: false });
    }
    news.pods.extend(PODS.map(|(name, node)| running_pod("default", name, node)));
    let flow = Flow { namespace: "default".into(), service: "website".into(), ..Flow::default() };
    news.services.push(ServiceView {
        namespace: flow.namespace.clone(),
        name: flow.service.clone(),
        ports: "80/TCP".into(),
        pods: PODS.map(|(name, _)| name.into()).into(),
        ..ServiceView::default()
    });
    let members = vec![MemberView { name: Nodes::FIRST.into(), ..healthy_member() }];
    let mut scene = Scene { members, ..Scene::default() };
    scene.known.take(news);
    scene.known.take_objects(Packed::of(&first_objects()));
    (scene, flow)
}

/// A ready pod of the workload `web`.
pub(crate) fn running_pod(namespace: &str, name: &str, node: &str) -> PodView {
    PodView {
        namespace: namespace.into(),
        name: name.into(),
        node: node.into(),
        status: "Running".into(),
        state: PodState::Ready,
        ready: (1, 1),
        workload: "web".into(),
        revision: 1,
        ..PodView::default()
    }
}

/// The card of a healthy object in the namespace `default`.
pub(crate) fn healthy_card(kind: &str, name: &str, facts: Facts) -> Card {
    let (lines, trouble, bar, mark, reading, meter) = Default::default();
    let subject = Subject { kind: kind.into(), namespace: "default".into(), name: name.into() };
    let id = fnv1a::Fnv64::of(format!("{kind} {name}").as_bytes());
    let (role, health, title) = (CardRole::Object, Health::Good, name.to_owned());
    Card { id, subject, role, health, title, lines, trouble, bar, mark, reading, meter, facts }
}

/// A Deployment whose pods are all ready.
pub(crate) fn healthy_deployment(name: &str, pods: &[&str]) -> Workload {
    let number = pods.len() as u32;
    let facts = Facts::Owner(OwnerFacts { wanted: number, counted: number, ready: number, selector: Vec::new() });
    let group = PodGroup {
        card: Some(healthy_card("ReplicaSet", &format!("{name}-0"), facts.clone())),
        pods: pods.iter().map(|pod| healthy_card("Pod", pod, Facts::None)).collect(),
    };
    let card = healthy_card("Deployment", name, facts);
    Workload { id: card.id, card: Some(card), groups: vec![group], ..Workload::default() }
}

fn first_objects() -> ObjectsView {
    let service = ServiceFacts {
        address: ServiceAddress::ClusterIp("10.96.123.123".into()),
        ports: vec![PortMapping { port: 80, target: "80".into(), node_port: None }],
        selector: vec!["app=web".into()],
        endpoint_count: 3,
        ready_count: 3,
        ..ServiceFacts::default()
    };
    let app = App {
        services: vec![healthy_card("Service", "website", Facts::Service(service))],
        workloads: vec![healthy_deployment("web", &PODS.map(|(name, _)| name))],
        ..App::default()
    };
    let name_server = NameServer { pods: vec![(String::new(), true); 2], ..NameServer::default() };

    let space = Space { name: "default".into(), is_open: true, apps: vec![app], ..Space::default() };
    ObjectsView { spaces: vec![space], name_server: Some(name_server), ..ObjectsView::default() }
}

/// A leader without any fault.
pub(crate) fn healthy_member() -> MemberView {
    MemberView {
        name: "etcd-0".into(),
        power: Power::Running,
        cut_off: false,
        role: Role::Leader,
        term: 1,
        leader: None,
        vote: None,
        commit: 0,
        applied: 0,
        last_index: 0,
        revision: 1,
        db_size: 0,
        cut_outgoing: false,
        cut_incoming: false,
        slow_disk: false,
        clock_stopped: false,
        machine: 0,
        cluster_id: Some(1),
        is_unlisted: false,
    }
}

/// What the clicks on the poster say, each once, with the arrows last.
pub fn introductions() -> Vec<Introduction> {
    let (scene, flow) = first_scene();
    let still = Still { scene: &scene, flow: Some(&flow), spotlight: &Spotlight::default() };
    let pictures = SHAPES.map(|shape| still.draw(shape, None));

    let mut all = Vec::new();
    for introduction in pictures.iter().flat_map(Node::actions).filter_map(Introduction::of) {
        if !all.contains(&introduction) {
            all.push(introduction);
        }
    }
    all.sort_by_key(|it| matches!(it, Introduction::Arrow(_)));
    all
}

/// Gives everything that you can press the id of its introduction.
fn with_introductions(mut node: Node) -> Node {
    node.kids = node.kids.into_iter().map(with_introductions).collect();
    match node.action.as_ref().and_then(Introduction::of) {
        Some(introduction) => node.with("data-intro", introduction.id()),
        None => node,
    }
}

/// The poster, with a picture for each shape of the pane.
pub fn markup() -> String {
    let (scene, flow) = first_scene();
    let still = Still { scene: &scene, flow: Some(&flow), spotlight: &Spotlight::default() };

    let pictures =
        SHAPES.map(|shape| still.write(&with_introductions(still.draw(shape, Some(PODS.len() as u32))))).join("\n");
    let pictures = PODS.iter().fold(pictures, |text, (name, _)| text.replace(name, "web"));
    let about = "A cluster with a control plane and two workers. A Service leads visitors to three pods.";
    format!("<div class=\"stills\" role=\"img\" aria-label=\"{about}\">\n{pictures}\n</div>\n")
}
