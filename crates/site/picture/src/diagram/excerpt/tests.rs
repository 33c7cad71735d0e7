use crate::diagram::{Ground, Plan, Planner, Sight};
use crate::layout::{Point, ZOOM_MIN, tests::check};
use crate::poster::{first_scene, healthy_deployment, running_pod};
use crate::still::ground;
use lesson::spotlight::Spotlight;
use page::cluster::Scene;
use protocol::{KubernetesNews, Nodes, Part, PodState, PodView, Program};

const LAPTOP: Point = (824.0, 296.0);
const PANES: [Point; 3] = [LAPTOP, (380.0, 200.0), (1_160.0, 560.0)];

fn showing(words: &str) -> Spotlight {
    let text = format!("---\ntitle: T\nsummary: S.\nsection: A\nshow: {words}\n---\n");
    lesson::parse_note("notes/1-a.md", &text).unwrap().spotlight
}

fn plan(spotlight: &Spotlight, scene: &Scene, ground: Ground) -> Plan {
    let objects = scene.known.objects.open().unwrap_or_default();
    let ground = Ground { cast: spotlight.cast.clone(), ..ground };
    Planner::new(ground).plan(&Sight::new(scene, &objects, None, spotlight, &[]))
}

#[test]
fn an_excerpt_fits_its_pane_at_a_legible_size() {
    let cases = [
        (1, "machine, containers"),
        (1, "kubelet, container-runtime, controlplane, pods"),
        (1, "machine, kube-apiserver, etcd, kubelet/controlplane, container-runtime/controlplane"),
        (1, "kube-scheduler, kube-apiserver, kubelet, pods"),
        (1, "kube-controller-manager, kube-apiserver, Deployment"),
        (1, "kube-apiserver, etcd, kube-scheduler, kube-controller-manager, kubelet"),
        (1, "kube-proxy, Service/web"),
        (3, "machine, load-balancer, kube-apiserver, etcd"),
        (3, "kube-apiserver, etcd, kube-scheduler, kube-controller-manager"),
    ];
    for (control_planes, words) in cases {
        for size in PANES {
            let ground = Ground { nodes: Nodes::new(control_planes, 2), ..ground(size) };
            let picture = plan(&showing(words), &first_scene().0, ground).picture;
            let about = format!("{words} in {size:?}");

            check(&picture, &about);
            assert!(picture.is_excerpt && size.1 / picture.height > ZOOM_MIN - 0.001, "{about}: {}", picture.height);
        }
    }
}

#[test]
fn only_what_is_named_is_drawn_and_a_step_moves_nothing() {
    let (mut scene, _) = first_scene();
    let mut spotlight = showing("kube-scheduler, worker1, Pod/cart");
    let before = plan(&spotlight, &scene, ground(LAPTOP));

    scene.known.take(KubernetesNews { pods: vec![running_pod("default", "cart", "worker1")], ..Default::default() });
    spotlight.targets = vec![Program::Kubelet.all().into()];
    let after = plan(&spotlight, &scene, ground(LAPTOP));

    let parts: Vec<Part> = after.picture.placed.iter().map(|placed| placed.part.clone()).collect();
    let pods: Vec<&str> = after.rooms.iter().flat_map(|it| &it.contents.occupants).map(|it| &*it.pod.name).collect();
    assert_eq!(parts, [Program::Scheduler.all(), Part::Node("worker1".into())]);
    assert_eq!(pods, ["cart"]);
    assert_eq!(after.picture, before.picture);
    assert_eq!(after.picture.way(&Program::Kubelet.on("worker1"), &Program::Scheduler.all()), None);
}

#[test]
fn a_subject_that_grows_moves_nothing() {
    let (mut scene, _) = first_scene();
    let mut objects = scene.known.objects.open().unwrap();
    let spotlight = showing("kube-apiserver, Deployment, pods");
    let mut planner = Planner::new(Ground { cast: spotlight.cast.clone(), ..ground((824.0, 360.0)) });
    let before = planner.plan(&Sight::new(&scene, &objects, None, &spotlight, &[]));

    objects.spaces[0].apps[0].workloads.push(healthy_deployment("cart", &["cart-1"]));
    scene.known.take(KubernetesNews { pods: vec![running_pod("default", "cart-1", "worker2")], ..Default::default() });
    let after = planner.plan(&Sight::new(&scene, &objects, None, &spotlight, &[]));

    let pods: Vec<&str> = after.rooms[1].contents.occupants.iter().map(|it| &*it.pod.name).collect();
    assert_eq!(after.list.rows.iter().filter(|laid| laid.row.kind == "Deployment").count(), 2);
    assert_eq!(after.picture, before.picture);
    assert_eq!(after.list.rows[0].rect, before.list.rows[0].rect);
    assert_eq!(pods, ["web-3", "cart-1"]);
    assert_eq!(after.rooms[1].slots[0], before.rooms[1].slots[0]);
}

#[test]
fn the_records_are_inside_etcd_if_it_is_drawn_and_has_room() {
    let list =
        |words, size| plan(&showing(words), &first_scene().0, ground(size)).picture.list.map(|list| list.is_alone);

    assert_eq!(list("machine, kube-apiserver, etcd", LAPTOP), Some(false));
    assert_eq!(list("machine, kube-apiserver, etcd", PANES[1]), Some(true));
    assert_eq!(list("kube-apiserver, Deployment", LAPTOP), Some(true));
    assert_eq!(list("kube-apiserver, pods", LAPTOP), None);
}

#[test]
fn a_kubelet_that_has_not_joined_has_no_arrow() {
    let (scene, _) = first_scene();
    let spotlight = showing("kube-apiserver, kubelet");
    let picture = plan(&spotlight, &scene, Ground { nodes: Nodes::new(1, 3), ..ground(LAPTOP) }).picture;

    let arrows = crate::arrows::draw_all(&picture.edges, &scene, &spotlight);
    assert_eq!(arrows.iter().map(|arrow| !arrow.kids.is_empty()).collect::<Vec<_>>(), [true, true, false]);
}

#[test]
fn a_pod_that_finds_no_node_gets_a_place() {
    let (mut scene, _) = first_scene();
    let pod = PodView { state: PodState::Unschedulable, ..running_pod("default", "big", "") };
    scene.known.take(KubernetesNews { pods: vec![pod], ..Default::default() });

    let rooms = plan(&showing("pods"), &scene, ground(LAPTOP)).rooms;
    assert!(rooms.iter().any(|filling| filling.room.node.is_empty() && filling.slots.len() == 1));
}

#[test]
fn on_plain_machines_what_has_not_run_yet_is_an_outline() {
    let server = Program::ApiServer.on("control");
    let nodes = Nodes::plain("control,node-a").unwrap();
    let ground = Ground { nodes, started: vec![(0, server.clone())], ..ground(LAPTOP) };
    let picture = plan(&showing("kube-apiserver, kubelet"), &Scene::default(), ground).picture;

    let outlines: Vec<&Part> = picture.outlines.iter().map(|outline| &outline.part).collect();
    assert!(picture.find(&server).is_some());
    assert_eq!(outlines, [&Program::Kubelet.on("node-a")]);
}
