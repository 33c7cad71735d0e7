//! Watches the diagram over time: no node, component or arrow moves, and pods keep their places.

use crate::drawing::Drawing;
use crate::session::{SIZES, Session};
use calendar::micros::SECOND;
use chaos::plan::Act;
use lesson::spotlight::{Spotlight, named};
use picture::diagram::{Ground, Plan, Planner, Sight};
use picture::layout::{Picture, Point};
use picture::pods::Form;
use picture::press::Fold;
use picture::still::ground;
use protocol::{Input, Nodes, Part, Program, Setup, TerminalId, ToWorld};
use std::collections::BTreeMap;

/// A diagram that stays open in each of the [`SIZES`].
pub struct Panes([Pane; SIZES.len()]);

struct Pane {
    ground: Ground,
    planner: Planner,
    first: Option<Picture>,
    /// The top left corners of pods, with their nodes.
    places: BTreeMap<(Part, String), Point>,
}

impl Panes {
    pub fn new() -> Self {
        Self::with_sizes(SIZES)
    }

    pub fn with_sizes(sizes: [Point; SIZES.len()]) -> Self {
        Self::of(Nodes::FEW, sizes)
    }

    fn of(nodes: Nodes, sizes: [Point; SIZES.len()]) -> Self {
        Self(sizes.map(|size| {
            let ground = Ground { nodes, ..ground(size) };
            Pane { planner: Planner::new(ground.clone()), ground, first: None, places: BTreeMap::new() }
        }))
    }

    /// Leaves the planners only what a tab keeps.
    fn reload(&mut self) {
        for pane in &mut self.0 {
            let seats = pane.planner.seats();
            pane.planner = Planner::new(pane.ground.clone());
            pane.planner.recall(&seats);
        }
    }

    /// Panics if something has moved.
    pub fn watch(&mut self, sight: &Sight) -> [Plan; SIZES.len()] {
        self.0.each_mut().map(|pane| pane.watch(sight))
    }

    pub fn draw(&mut self, sight: &Sight) -> [Drawing; SIZES.len()] {
        self.watch(sight).map(|plan| Drawing::of_plan(plan, sight))
    }

    /// Lets what is not drawn now come back in another place, as a pod may after it was folded into the count.
    pub fn forget_absent(&mut self, plans: &[Plan; SIZES.len()]) {
        for (pane, plan) in self.0.iter_mut().zip(plans) {
            pane.places = places(plan);
        }
    }
}

impl Pane {
    fn watch(&mut self, sight: &Sight) -> Plan {
        let (plan, size) = (self.planner.plan(sight), self.ground.size);
        let mut map = plan.picture.clone();
        picture::kubernetes::show_tool(&mut map, false);
        assert_eq!(*self.first.get_or_insert_with(|| map.clone()), map, "the map has changed at {size:?}");

        for (key, place) in places(&plan) {
            assert_eq!(*self.places.entry(key.clone()).or_insert(place), place, "{key:?} has moved at {size:?}");
        }
        plan
    }
}

fn places(plan: &Plan) -> BTreeMap<(Part, String), Point> {
    let mut places = BTreeMap::new();
    for filling in &plan.rooms {
        for slot in filling.slots.iter().filter(|slot| matches!(slot.form, Form::Tile | Form::Mark)) {
            let pod = filling.contents.occupants[slot.occupants[0]].part();
            places.extend(pod.map(|pod| ((pod, filling.room.node.clone()), (slot.rect.x, slot.rect.y))));
        }
    }
    places
}

#[test]
fn nothing_moves_for_the_commands_of_the_architecture_page_or_for_a_highlight() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content/notes/15-cluster-architecture.md");
    let note = std::fs::read_to_string(path).expect("it is there");
    let blocks: Vec<&str> = note.split("```").filter_map(|block| block.strip_prefix("run web\n")).collect();
    assert!(blocks.len() >= 20, "{blocks:?}");

    let subjects =
        [Program::Kubelet.on("controlplane"), named("coredns"), Part::Pods(None), Part::service("default", "website")];
    let mut session = Session::open(sample::seed());
    session.run("P=/etc/kubernetes/pki/etcd");
    session.run("export ETCDCTL_CACERT=$P/ca.crt ETCDCTL_CERT=$P/server.crt ETCDCTL_KEY=$P/server.key");
    for block in blocks {
        for line in block.replace("\\\n", "").lines().take_while(|line| !line.starts_with("---")) {
            session.run(line);
        }
        for subject in &subjects {
            session.wait(SECOND / 2);
            session.watch(&Spotlight::on([subject.clone()]), block.contains("etcdctl"));
        }
    }
    assert!(session.scene.known.pods.iter().any(|pod| pod.workload == "hello"));
}

fn unfold(session: &mut Session, nodes: &[&str]) {
    session.unfolded = nodes.iter().map(|node| Fold::SystemPods((*node).into())).collect();
    session.panes = Panes::new();
}

fn roll_out(session: &mut Session) {
    for change in [
        "scale deploy web --replicas=20",
        "set image deploy web nginx=nope",
        "set resources deploy web --requests=cpu=64",
        "delete pods -n kube-system -l k8s-app --wait=false",
        "scale deploy web --replicas=2",
    ] {
        session.run(&format!("kubectl {change}"));
        session.wait(3 * SECOND);
        session.panes.reload();
        session.wait(3 * SECOND);
    }
}

#[test]
fn nothing_moves_in_a_rollout_of_more_pods_than_seats() {
    roll_out(&mut Session::open(sample::seed()));
}

#[test]
fn nothing_moves_on_unfolded_nodes() {
    let mut session = Session::open(sample::seed());
    unfold(&mut session, &["controlplane", "worker1", "worker2"]);
    roll_out(&mut session);
}

#[test]
fn nothing_moves_in_a_crowd() {
    for nodes in [Nodes::new(1, 6), Nodes::new(1, 20)] {
        let mut session = Session::of(protocol::Session::fresh(sample::seed(), Setup::Serving(nodes)));
        session.panes = Panes::of(nodes, SIZES);
        roll_out(&mut session);
    }
}

#[test]
fn nothing_moves_in_the_plans_of_the_search_for_faults() {
    for seed in sample::seeds(2) {
        let mut session = Session::open(seed);
        unfold(&mut session, &["worker2"]);
        for (pause, act) in chaos::plan::Plan::new(seed).acts {
            session.wait(pause);
            session.panes.reload();
            session.send(ToWorld::Input(match act {
                // A command can wait for a component that a later act repairs.
                Act::Command(line) => Input::Submit { terminal: TerminalId(0), text: format!("(\n{line}\n) &\n") },
                Act::Fault { component, fault } => Input::Fault { component, fault },
            }));
        }
    }
}

#[test]
#[should_panic(expected = "has moved")]
fn a_diagram_without_a_memory_is_noticed() {
    let (mut scene, _) = picture::poster::first_scene();
    let (mut panes, objects, spotlight) = (Panes::new(), Default::default(), Spotlight::default());
    panes.watch(&Sight::new(&scene, &objects, None, &spotlight, &[]));

    scene.known.pods.remove(0);
    panes.0[0].planner = Planner::new(ground(SIZES[0]));
    panes.watch(&Sight::new(&scene, &objects, None, &spotlight, &[]));
}
