use super::*;
use crate::labels::crosses;
use crate::layout::{Look, Point, Rect, tests::ROOMS};
use crate::pods::{Form, Slot};
use crate::poster::{first_scene, healthy_card, healthy_deployment, running_pod};
use crate::press::{Arrow, Control};
use crate::routes::End;
use crate::still::ground;
use lesson::spotlight::Spotlight;
use page::cluster::Scene;
use protocol::decisions::ObjectName;
use protocol::facts::{Facts, OwnerFacts, PodFacts, PolicyFacts};
use protocol::objects::{App, Card, ObjectsView, PodGroup, Workload};
use protocol::{
    CauseKind, Destination, Flow, KubernetesNews, PodCause, PodState, PodView, Receiver, Routing, ServiceView,
};
use std::sync::Arc;

/// The panes of the front page and of a note in a window of 1366×650, and that of a phone.
const FRONT: Point = (828.0, 412.0);
const LOW: Point = (728.0, 300.0);
const PHONE: Point = (356.0, 372.0);

/// The first cluster, which a test changes.
struct Cluster {
    scene: Scene,
    objects: ObjectsView,
    flow: Option<Flow>,
    spotlight: Spotlight,
    unfolded: Vec<Fold>,
}

impl Cluster {
    fn first() -> Self {
        let (scene, flow) = first_scene();
        let objects = scene.known.objects.open().expect("the poster has objects");
        Self { scene, objects, flow: Some(flow), spotlight: Spotlight::default(), unfolded: Vec::new() }
    }

    fn with_workloads(count: usize) -> Self {
        let mut cluster = Self::first();
        for name in (1..count).map(|number| format!("shop{number}")) {
            let names = [format!("{name}-a"), format!("{name}-b")];
            for (pod, node) in names.iter().zip(["worker1", "worker2"]) {
                cluster.put(PodView { workload: name.clone(), ..running_pod("default", pod, node) });
            }
            let workloads = vec![healthy_deployment(&name, &[&names[0], &names[1]])];
            cluster.objects.spaces[0].apps.push(App { workloads, ..App::default() });
        }
        cluster
    }

    fn put(&mut self, pod: PodView) {
        self.scene.known.take(KubernetesNews { pods: vec![pod], ..KubernetesNews::default() });
    }

    /// Adds a pod without an owner that finds no node.
    fn put_unplaced(&mut self, name: &str, words: &str) {
        let pod = stuck(name, "", PodState::Unschedulable, words);
        let facts = Facts::Pod(PodFacts { cause: pod.cause.clone(), ..PodFacts::default() });
        let pods = vec![Card { health: Health::Bad, ..healthy_card("Pod", name, facts) }];
        let workloads = vec![Workload { groups: vec![PodGroup { card: None, pods }], ..Workload::default() }];

        self.objects.spaces[0].apps.push(App { workloads, ..App::default() });
        self.put(pod);
    }

    fn web(&mut self) -> &mut Workload {
        &mut self.objects.spaces[0].apps[0].workloads[0]
    }

    fn sight(&self) -> Sight<'_> {
        Sight::new(&self.scene, &self.objects, self.flow.as_ref(), &self.spotlight, &self.unfolded)
    }

    fn plan(&self, size: Point) -> Plan {
        Planner::new(ground(size)).plan(&self.sight())
    }

    fn elements(&self, size: Point) -> Vec<Node> {
        fn flatten(node: &Node) -> Vec<Node> {
            [node.clone()].into_iter().chain(node.kids.iter().flat_map(flatten)).collect()
        }
        self.plan(size).draw(&self.sight()).iter().flat_map(flatten).collect()
    }

    /// The texts that you can see.
    fn words(&self, size: Point) -> String {
        let texts = self.elements(size).into_iter().filter(|node| node.tag == "text");
        texts.map(|node| node.words()).collect::<Vec<_>>().join(" ")
    }
}

fn attribute<'a>(node: &'a Node, name: &str) -> &'a str {
    node.attributes.iter().find(|(known, _)| *known == name).map_or("", |(_, value)| value)
}

fn stuck(name: &str, node: &str, state: PodState, words: &str) -> PodView {
    let cause = Some(PodCause { kind: CauseKind::Exit, words: words.into() });
    PodView {
        state,
        cause,
        status: "Pending".into(),
        ready: (0, 1),
        workload: name.into(),
        ..running_pod("default", name, node)
    }
}

#[test]
fn the_first_cluster_shows_its_objects_without_scrolling() {
    for size in ROOMS.into_iter().chain([FRONT, (824.0, 268.0)]) {
        let cluster = Cluster::first();
        assert!(!cluster.plan(size).picture.is_long, "{size:?}");
        let words = cluster.words(size);
        assert!(words.contains("Deployment web wants 3") && words.contains("website"), "{size:?}: {words}");
    }
    let words = Cluster::first().words(FRONT);
    assert!(
        words.contains("ReplicaSet wants 3, counts 3") && words.contains("selects app=web: 3 endpoints"),
        "{words}"
    );
}

#[test]
fn a_first_look_has_no_address_and_only_you_unfold_the_agents() {
    let agent = Program::Kubelet.on(Nodes::FIRST);
    let has_agent = |change: &dyn Fn(&mut Cluster)| {
        let mut cluster = Cluster::first();
        change(&mut cluster);
        let mut sight = cluster.sight();
        sight.is_brief = true;

        let plan = Planner::new(ground(FRONT)).plan(&sight);
        assert!(plan.list.rows.iter().all(|laid| !laid.row.wordings.concat().contains("10.96.")));
        plan.picture.find(&agent).is_some()
    };

    assert!(!has_agent(&|_| ()));
    assert!(has_agent(&|cluster| cluster.unfolded.push(Fold::SystemPods(Nodes::FIRST.into()))));
    assert!(!has_agent(&|cluster| cluster.spotlight = Spotlight::on([Program::Kubelet.all()])));

    let mut broken = Cluster::first();
    broken.scene.known.components.retain(|it| it.part != agent);
    assert!(broken.words(FRONT).contains("kubelet down"));

    let picture = broken.plan(FRONT).picture;
    let way = picture.way(&agent, &Program::ApiServer.all()).expect("its messages start at the fold");
    assert!(picture.placed.iter().all(|it| matches!(it.look, Look::Node(_)) || !crosses(&way, it.rect.inset(1.0))));
}

#[test]
fn an_owner_shows_the_pod_that_it_lacks_and_the_deleted_pod_leaves_a_trace() {
    let mut cluster = Cluster::first();
    let deleted = vec![running_pod("default", "web-2", "worker1")];
    cluster.scene.known.take(KubernetesNews { gone: vec![deleted[0].part()], deleted, ..KubernetesNews::default() });
    let group = &mut cluster.web().groups[0];
    group.pods.remove(1);
    let facts = Facts::Owner(OwnerFacts { wanted: 3, counted: 2, ready: 2, selector: Vec::new() });
    group.card = Some(healthy_card("ReplicaSet", "web-0", facts.clone()));
    cluster.web().card = Some(healthy_card("Deployment", "web", facts));

    for size in [FRONT, LOW, PHONE] {
        let words = cluster.words(size);
        assert!(words.contains("wants 3, counts 2"), "{words}");
        assert!(size == PHONE || words.contains("web-2 you deleted it"), "{words}");
    }
    let missing = cluster.elements(FRONT).into_iter().filter(|node| attribute(node, "class") == "mark m-missing");
    assert_eq!(missing.count(), 2, "one in the row, and one on the trace");
}

#[test]
fn a_pod_in_trouble_keeps_its_cause_in_any_pane_and_among_many() {
    for (workloads, size) in [(1, FRONT), (1, LOW), (1, PHONE), (12, FRONT)] {
        let mut cluster = Cluster::with_workloads(workloads);
        cluster.put_unplaced("big", "no node has 64 CPUs free");
        cluster.put(stuck("crash", "worker2", PodState::Failing, "exits with code 1"));

        let words = cluster.words(size);
        assert!(words.contains("no node has 64 CPUs free") && words.contains("exits with code 1"), "{size:?}: {words}");
    }
}

#[test]
fn a_booting_node_says_so_and_shows_its_terminating_pod() {
    let mut cluster = Cluster::first();
    for agent in cluster.scene.known.components.iter_mut().filter(|it| it.part.node() == Some("worker1")) {
        Arc::make_mut(agent).power = protocol::Power::Stopped;
    }
    assert!(!cluster.words(FRONT).contains("booting"));

    let cause = Some(PodCause { kind: CauseKind::Unclaimed, words: "its node is booting".into() });
    let pod = PodView { phase: protocol::PodPhase::Running, ..running_pod("default", "web-2", "worker1") };
    cluster.put(PodView { cause, state: PodState::Terminating, status: "Terminating".into(), ..pod });
    cluster.scene.known.booting.push("worker1".into());
    let words = cluster.words(FRONT);
    assert!(words.contains("booting, still Ready") && words.contains("Terminating"), "{words}");
}

#[test]
fn an_exercise_shows_that_a_pod_fails_but_not_why() {
    let mut cluster = Cluster::first();
    cluster
        .put(PodView { workload: "web".into(), ..stuck("web-4", "worker2", PodState::Failing, "exits with code 1") });
    let mut sight = cluster.sight();
    sight.tells_causes = false;

    let drawn = Planner::new(ground(FRONT)).plan(&sight).draw(&sight);
    let words = drawn.iter().map(Node::words).collect::<Vec<_>>().join(" ");
    assert!(words.contains("web-4 0/1 Pending") && !words.contains("exits"), "{words}");
}

#[test]
fn twelve_workloads_fit_a_laptop_and_unfold_on_request() {
    let mut cluster = Cluster::with_workloads(12);
    let plan = cluster.plan(FRONT);
    assert!(!plan.picture.is_long);
    assert_eq!((plan.list.rows.len(), plan.list.hidden), (4, 9));
    let words = cluster.words(FRONT);
    assert!(words.contains("9 more") && words.contains("8 more"), "{words}");

    cluster.unfolded.push(Fold::SystemPods("worker1".into()));
    assert_eq!(cluster.plan(FRONT).picture.placed, plan.picture.placed);
    let is_on_worker = |node: &&Node| node.tag == "desc" && node.text.contains("ready, on worker1");
    assert_eq!(cluster.elements(FRONT).iter().filter(is_on_worker).count(), 13 + 2);

    cluster.unfolded.push(Fold::Objects);
    let rows = cluster.plan(FRONT).list.rows;
    assert_eq!(rows.iter().filter(|laid| laid.row.kind == "ReplicaSet").count(), 12);
}

#[test]
fn the_records_are_inside_the_only_etcd_and_otherwise_stand_alone() {
    let cluster = Cluster::first();
    for size in ROOMS {
        let plan = cluster.plan(size);
        let etcd = plan.picture.find(&Part::Member(Nodes::FIRST.into())).expect("it is drawn").rect;
        assert!(plan.list.frame().is_none() && plan.list.rows.iter().all(|laid| etcd.contains(laid.rect)), "{size:?}");

        let plan = Planner::new(Ground { nodes: Nodes::new(3, 2), ..ground(size) }).plan(&cluster.sight());
        let frame = plan.list.frame().expect("it stands alone");
        assert!(plan.picture.placed.iter().all(|placed| !placed.rect.overlaps(frame)), "{size:?}");
    }
}

#[test]
fn an_owner_keeps_its_tint_and_a_fourth_one_has_none() {
    let (mut cluster, mut planner) = (Cluster::with_workloads(4), Planner::new(ground(FRONT)));
    let mut tints = |cluster: &Cluster| {
        let rows = planner.plan(&cluster.sight()).list.rows.into_iter().filter(|laid| laid.row.kind == "Deployment");
        rows.map(|laid| laid.row.tint.map_or("", |tint| tint.class())).collect::<Vec<_>>()
    };
    assert_eq!(tints(&cluster), ["tint-a", "tint-b", "tint-c", ""]);

    cluster.objects.spaces[0].apps.remove(1);
    assert_eq!(tints(&cluster), ["tint-a", "tint-c", "tint-b"]);
}

#[test]
fn in_an_exercise_a_fault_does_not_choose_the_rows() {
    let mut cluster = Cluster::with_workloads(8);
    let last = cluster.objects.spaces[0].apps[7].workloads[0].card.as_mut().expect("it has an owner");
    (last.health, last.trouble) = (Health::Bad, "The rollout has exceeded its deadline".into());

    for tells_causes in [true, false] {
        let mut sight = cluster.sight();
        sight.tells_causes = tells_causes;
        let plan = Planner::new(ground(FRONT)).plan(&sight);
        assert_eq!(plan.draw(&sight).iter().any(|node| node.words().contains("deadline")), tells_causes);
    }
}

#[test]
fn an_owner_lights_its_replica_set_and_its_pods_and_a_pod_its_owners() {
    let mut cluster = Cluster::with_workloads(2);
    cluster.put(running_pod("default", "web-0-abcde", "worker2"));
    let object = |kind: &str, name: &str| Part::of(&healthy_card(kind, name, Facts::None).subject);
    let (owner, set, pod) =
        (object("Deployment", "web"), object("ReplicaSet", "web-0"), Part::pod("default", "web-0-abcde"));
    let of = |part: &Part| pointing::partners(part, &[], &cluster.scene.known, &cluster.objects);

    for part in [&owner, &set, &pod] {
        assert!([&owner, &set, &pod].iter().all(|other| of(part).contains(other)), "{part}");
        assert!(of(part).iter().all(|other| !other.to_string().contains("shop")), "{part}");
    }
}

#[test]
fn a_selected_service_stands_in_front_and_its_wires_answer_a_press() {
    let mut cluster = Cluster::first();
    let second = ServiceView { name: "second".into(), ..(*cluster.scene.known.services[0]).clone() };
    cluster.scene.known.take(KubernetesNews { services: vec![second.clone()], ..KubernetesNews::default() });

    let part = second.part();
    for (selected, answer) in [(None, Control::Arrow(Arrow::Visitors)), (Some(&part), Control::Part(part.clone()))] {
        let mut sight = cluster.sight();
        sight.selected = selected;
        let plan = Planner::new(ground(FRONT)).plan(&sight);

        assert_eq!(plan.front.find(&part).is_some(), selected.is_some());
        assert_eq!(plan.routes.draw()[0].action, Some(answer));
    }
}

#[test]
fn a_press_on_a_service_leaves_the_rows_as_they_are() {
    for (workloads, size) in (2..6).flat_map(|count| ROOMS.map(|size| (count, size))) {
        let mut cluster = Cluster::with_workloads(workloads);
        let second = ServiceView { name: "second".into(), ..(*cluster.scene.known.services[0]).clone() };
        cluster.scene.known.take(KubernetesNews { services: vec![second.clone()], ..KubernetesNews::default() });
        cluster.objects.spaces[0].apps[1].services.push(healthy_card("Service", "second", Facts::None));

        let part = second.part();
        let [before, after] = [None, Some(&part)].map(|selected| {
            let mut sight = cluster.sight();
            sight.selected = selected;
            let rows = Planner::new(ground(size)).plan(&sight).list.rows;
            rows.into_iter().map(|laid| laid.row.control).collect::<Vec<_>>()
        });
        assert_eq!(before, after, "{workloads} in {size:?}");
    }
}

#[test]
fn on_an_unfolded_node_no_line_ends_at_the_tile_of_another_pod() {
    for (workloads, size) in [5, 9, 12, 40].into_iter().flat_map(|count| ROOMS.map(|size| (count, size))) {
        let mut cluster = Cluster::with_workloads(workloads);
        cluster.unfolded.push(Fold::SystemPods("worker1".into()));
        let plan = cluster.plan(size);

        for route in &plan.routes.all {
            let (End::Pods(pods), Some(end)) = (&route.end, route.way.last()) else { continue };
            for room in &plan.rooms {
                let is_touched = |slot: &&Slot| slot.rect.inset(-1.0).contains(Rect::centered(*end, 0.0, 0.0));
                for slot in room.slots.iter().filter(|slot| slot.form == Form::Tile).filter(is_touched) {
                    let name = &room.contents.occupants[slot.occupants[0]].pod.name;
                    assert!(pods.contains(name), "the line to {pods:?} ends at {name}: {workloads} in {size:?}");
                }
            }
        }
    }
}

#[test]
fn nothing_overlaps_and_no_line_crosses_a_box() {
    for (workloads, size) in [1, 2, 5, 12, 40].into_iter().flat_map(|count| ROOMS.map(|size| (count, size))) {
        let (plan, about) = (Cluster::with_workloads(workloads).plan(size), format!("{workloads} in {size:?}"));
        let solid =
            |placed: &crate::layout::Placed| if let Look::Node(title) = placed.look { title } else { placed.rect };
        let mut boxes: Vec<Rect> = plan.picture.placed.iter().map(solid).collect();
        boxes.extend(plan.front.stops.iter().map(|stop| stop.rect));
        boxes.extend(plan.rooms.iter().flat_map(|room| &room.slots).map(|slot| slot.rect));

        let whole = Rect::new(0.0, 0.0, plan.picture.width, plan.picture.height);
        for (index, one) in boxes.iter().enumerate() {
            assert!(whole.contains(*one), "{one:?} is outside: {about}");
            assert!(boxes[index + 1..].iter().all(|other| !one.inset(0.1).overlaps(*other)), "{one:?}: {about}");
            assert!(plan.routes.all.iter().all(|route| !crosses(&route.way, one.inset(0.5))), "{one:?}: {about}");
        }
    }
}

#[test]
fn every_button_has_a_name_and_is_large_enough_for_a_finger() {
    for workloads in [1, 4, 12] {
        let cluster = Cluster::with_workloads(workloads);
        let pixels = PHONE.0 / cluster.plan(PHONE).picture.width;
        for button in
            cluster.elements(PHONE).iter().filter(|node| node.tag == "rect" && attribute(node, "role") == "button")
        {
            let sizes = ["width", "height"].map(|name| attribute(button, name).parse::<f32>().expect("a number"));
            assert!(sizes.iter().all(|size| size * pixels >= 24.0), "{button:?}");
            assert_ne!(attribute(button, "aria-label"), "");
        }
    }
    let is_scheduler = |node: &Node| attribute(node, "aria-label") == "kube-scheduler, picks a node for each pod";
    assert!(Cluster::first().elements(PHONE).iter().any(is_scheduler));
}

#[test]
fn each_drawn_object_has_an_action() {
    let mut cluster = Cluster::first();
    cluster.put_unplaced("big", "no node has 64 CPUs free");
    let object = |kind: &str, name: &str| Part::of(&healthy_card(kind, name, Facts::None).subject);
    let objects = [
        ("kube-apiserver", Program::ApiServer.all()),
        ("kube-scheduler", Program::Scheduler.all()),
        ("kubelet", Program::Kubelet.on("worker1")),
        ("etcd", Part::Member(Nodes::FIRST.into())),
        ("worker2", Part::Node("worker2".into())),
        ("web", object("Deployment", "web")),
        ("ReplicaSet", object("ReplicaSet", "web-0")),
        ("web-3", Part::pod("default", "web-3")),
        ("big", Part::pod("default", "big")),
        ("website", Part::service("default", "website")),
    ];

    let picture = cluster.plan(FRONT).draw(&cluster.sight());
    crate::answers::check(&picture, &objects.map(|(name, part)| (name, Control::Part(part))));
    crate::answers::check(&cluster.plan(PHONE).draw(&cluster.sight()), &[]);
}

#[test]
fn lines_follow_the_rules_and_not_the_endpoints() {
    let mut cluster = Cluster::first();
    let destination = |address: &str, receiver| Destination { address: address.into(), receiver };
    let destinations = vec![
        destination("10.244.1.2", Receiver::Pod(ObjectName::new("default", "web-1"))),
        destination("10.244.1.9", Receiver::Gone),
    ];
    Arc::make_mut(&mut cluster.scene.known.services[0]).routing =
        Some(Routing { node: Nodes::FIRST.into(), destinations, differing_nodes: Vec::new() });

    let ends: Vec<End> = cluster.plan(FRONT).routes.all.into_iter().map(|route| route.end).collect();
    assert_eq!(ends, [End::Entrance, End::DeadAddress("10.244.1.9".into()), End::Pods(vec!["web-1".into()])]);
}

#[test]
fn a_policy_fences_only_the_pods_that_it_selects() {
    let mut cluster = Cluster::first();
    let facts = PolicyFacts { pods: vec!["web-1".into(), "web-3".into()], ..PolicyFacts::default() };
    cluster.web().policies.push(healthy_card("NetworkPolicy", "deny", Facts::Policy(facts)));

    assert_eq!(cluster.elements(FRONT).iter().filter(|node| attribute(node, "class") == "fence").count(), 2);
}

#[test]
fn only_the_part_that_acts_is_filled() {
    let mut cluster = Cluster::first();
    let filled = |cluster: &Cluster| {
        let parts = cluster.elements(FRONT).into_iter().filter(|node| attribute(node, "class").ends_with(" acts"));
        parts.map(|node| attribute(&node, "data-part").to_owned()).filter(|name| !name.is_empty()).collect::<Vec<_>>()
    };
    assert!(filled(&cluster).is_empty());

    cluster.spotlight.acting = Some(Program::Scheduler.all());
    assert_eq!(filled(&cluster), ["kube-scheduler"]);
}

#[test]
fn hundreds_of_pods_become_numbers_and_system_pods_a_line() {
    let mut cluster = Cluster::first();
    (0..297).for_each(|number| cluster.put(running_pod("default", &format!("web-x{number:03}"), "worker1")));
    cluster.put(PodView { state: PodState::Failing, ..running_pod("default", "web-y", "worker1") });

    let words = cluster.words(LOW);
    assert!(words.contains("more") && words.contains("web-y"), "{words}");

    cluster.unfolded.push(Fold::SystemPods("worker1".into()));
    assert!(cluster.elements(FRONT).iter().any(|node| attribute(node, "data-part") == "pod default/web-y"));
    let words = cluster.words(LOW);
    assert!(words.contains("302 pods: 301 ready, 1 failing") && words.contains("2 system pods"), "{words}");
}

#[test]
fn a_story_fits_the_pane_beside_a_text() {
    let cluster = Cluster::first();
    let mut sight = cluster.sight();
    sight.is_step = true;

    assert!(!Planner::new(ground((835.0, 340.0))).plan(&sight).picture.is_long);
}

#[test]
fn the_diagram_looks_like_its_references() {
    let mut cluster = Cluster::first();
    crate::reference::check("diagram-laptop", &cluster.plan(FRONT).draw(&cluster.sight()));
    crate::reference::check("diagram-phone", &cluster.plan(PHONE).draw(&cluster.sight()));

    cluster.put_unplaced("big", "no node has 64 CPUs free");
    cluster.put(stuck("crash", "worker2", PodState::Failing, "exits with code 1"));
    cluster.spotlight.acting = Some(Program::Scheduler.all());
    let mut sight = cluster.sight();
    sight.is_step = true;
    crate::reference::check("diagram-step", &Planner::new(ground(FRONT)).plan(&sight).draw(&sight));
}

#[test]
fn the_essays_first_node_has_room_for_containers_until_a_worker_joins() {
    let cluster = Cluster::first();
    let open = |assembled| Ground { assembled: Some(assembled), ..ground(PHONE) }.wants(&cluster.sight()).open;

    assert_eq!(open(Vec::new()), [Nodes::FIRST]);
    assert!(open(vec![Program::Kubelet.on("worker1")]).is_empty());
}
