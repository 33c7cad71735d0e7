//! What each inside shows and says.

mod control_plane;
mod lesson;
mod node;

use super::slide::{Body, Choice, Slide};
use super::suggestions::{Situation, commands};
use super::*;
use crate::poster::first_scene;
use calendar::micros::SECOND;
use protocol::decisions::*;
use protocol::{Nodes, Program, Subject};

const NOW: u64 = 100 * SECOND;

fn object(name: &str) -> ObjectName {
    ObjectName::new("default", name)
}

fn open_pod(name: &str) -> super::Action {
    super::Action::Open(Part::pod("default", name))
}

/// The report of a running process on `worker1`.
fn report(decisions: Decisions) -> Report {
    let component = match decisions {
        Decisions::ApiServer(_) => Component::Program(Program::ApiServer),
        Decisions::Etcd(_) => Component::Etcd,
        Decisions::Scheduler(_) => Component::Program(Program::Scheduler),
        Decisions::Controllers(_) => Component::Program(Program::ControllerManager),
        Decisions::Kubelet(_) => Component::Program(Program::Kubelet),
        Decisions::Runtime(_) => Component::Program(Program::Runtime),
        Decisions::Proxy(_) => Component::Program(Program::KubeProxy),
        Decisions::Dns(_) => Component::Dns,
    };
    let process = Process {
        part: Program::Kubelet.on("worker1"),
        instance: "worker1".into(),
        power: Power::Running,
        is_cut_off: false,
        is_node_off: false,
    };

    Report {
        target: Target::new(component),
        now: NOW,
        prepared_at: 10 * SECOND,
        is_past: false,
        naming: protocol::naming::Naming::Plain,
        instances: vec!["worker1".into()],
        process: Some(process),
        decisions: Some(decisions),
        exchanges: Vec::new(),
        backlog: None,
        companion: None,
        example: None,
    }
}

/// The complete picture. On the way, it checks what has to hold at each stage of every picture.
fn picture(decisions: Decisions) -> Picture {
    picture_of(&report(decisions))
}

fn picture_of(report: &Report) -> Picture {
    let at = |stage| draw(report, None, stage).expect("a running process has a picture");
    let whole = at(LAST_STAGE);

    for stage in 0..whole.lead_in.len() {
        let picture = at(stage);
        assert!(with_class(&picture.body, "in-traveler").len() <= 1, "stage {stage} has several travelers");
        assert_ne!(picture.body, at(stage + 1).body, "Next changes nothing at stage {stage}");
        assert_eq!(picture.lead_in, whole.lead_in);
    }
    assert_eq!(at(whole.lead_in.len()).body, whole.body);
    assert_answers(&whole, &[]);
    whole
}

fn manager(loops: Vec<ControlLoop>) -> Decisions {
    Decisions::Controllers(ControlLoops { is_leader: true, loops, heartbeats: Vec::new(), grace_period: 50 * SECOND })
}

fn with_class<'a>(node: &'a Node, class: &str) -> Vec<&'a Node> {
    let has_class =
        node.attributes.iter().any(|(name, value)| *name == "class" && value.split(' ').any(|it| it == class));
    has_class.then_some(node).into_iter().chain(node.kids.iter().flat_map(|kid| with_class(kid, class))).collect()
}

/// The words of the element with a class that holds the traveler.
fn place_of_traveler(body: &Node, class: &str) -> Option<String> {
    with_class(body, class).into_iter().find(|place| !with_class(place, "in-traveler").is_empty()).map(Node::words)
}

fn slide(report: &Report, selection: Option<&str>) -> Slide {
    Slide::new(Some(report), Choice { selection, ..Choice::default() })
}

#[track_caller]
fn assert_shows(picture: &Picture, expected: &[&str]) {
    let words = picture.body.words().split_whitespace().collect::<Vec<_>>().join(" ");
    for part in expected {
        assert!(words.contains(part), "{part:?} is not in {words:?}");
    }
}

#[track_caller]
fn assert_answers(picture: &Picture, objects: &[(&str, super::Action)]) {
    crate::answers::check(std::slice::from_ref(&picture.body), objects);
}

#[track_caller]
fn assert_looks_like(name: &str, picture: &Picture) {
    crate::reference::check(&format!("inside-{name}"), std::slice::from_ref(&picture.body));
}

fn kubelet_with(names: &[&str]) -> Report {
    let pods = names.iter().map(|name| node::pod(name, PodStep::Ready)).collect();
    report(Decisions::Kubelet(PodWorkers { pods, heartbeat_at: None, has_runtime: true }))
}

fn with_process(mut report: Report, change: fn(&mut Process)) -> Report {
    report.process.iter_mut().for_each(change);
    report
}

#[test]
fn the_pager_leads_to_the_neighbors_of_the_selected_decision() {
    let report = kubelet_with(&["a", "b", "c"]);
    let pager = |selection| slide(&report, selection).pager.expect("there are three pods");

    let newest = pager(None);
    assert_eq!((newest.position.as_str(), newest.previous), ("pod 1 of 3", None));

    let middle = pager(newest.next.as_deref());
    assert_eq!(middle.position, "pod 2 of 3");
    assert_eq!([middle.previous, middle.next], [Some("default/c".into()), Some("default/a".into())]);

    assert_eq!(pager(Some("default/gone")).position, "pod 1 of 3");
    assert_eq!(slide(&kubelet_with(&["a"]), None).pager, None);
}

#[test]
fn a_focus_selects_the_pod_that_a_replay_is_about() {
    let mut report = kubelet_with(&["a", "b"]);
    report.target.focus = Some(Focus { at: NOW, object: Some(object("a")), revision: None });

    assert_eq!(draw(&report, None, LAST_STAGE).and_then(|picture| picture.shown).as_deref(), Some("default/a"));
}

#[test]
fn an_example_takes_the_place_of_the_latest_decision_and_says_so() {
    let subject = Subject { kind: "Pod".into(), namespace: "default".into(), name: "web".into() };
    let example = Example { subject: subject.clone(), report: kubelet_with(&["other", "web"]) };
    let report = Report { example: Some(Box::new(example)), ..kubelet_with(&["kube-proxy"]) };

    let example = slide(&report, None);
    let script = example.script(report.target.component);
    assert_eq!((example.example, example.shown.as_deref()), (Some(subject), Some("default/web")));
    assert_eq!((script.title.as_str(), script.steps.len()), ("An example: kubelet and the Pod web", 5));
    assert_eq!(slide(&report, Some("default/other")).example, None);

    let latest = Slide::new(Some(&report), Choice { allows_example: false, ..Choice::default() });
    assert_eq!((latest.example, latest.shown.as_deref()), (None, Some("default/kube-proxy")));
}

#[test]
fn a_stopped_process_keeps_its_picture_and_tells_the_consequence() {
    let report = with_process(kubelet_with(&["a"]), |process| process.power = Power::Stopped);
    let slide = slide(&report, None);
    let sentence = slide.sentence.expect("an outage has a sentence");

    assert!(matches!(slide.body, Body::Drawn { is_down: true, .. }));
    assert!(sentence.is_trouble);
    assert_eq!(sentence.text, "It is stopped. Without it, containers keep running, but the node becomes NotReady.");
}

#[test]
fn a_node_without_power_has_its_drawing_at_rest() {
    let report = with_process(kubelet_with(&["a"]), |process| {
        process.power = Power::Stopped;
        process.is_node_off = true;
    });
    let slide = slide(&report, None);

    assert_eq!(slide.body, Body::AtRest);
    assert!(slide.sentence.is_some_and(|sentence| sentence.text.starts_with("Its node has no power.")));
}

#[test]
fn an_inside_without_a_decision_draws_its_stages() {
    let server = picture(Decisions::ApiServer(ApiRequests { requests: Vec::new(), others: 0 }));
    assert_shows(&server, &["No request of yours", "1 Authenticate Who is it?", "6 Notify"]);
    assert_shows(&picture_of(&kubelet_with(&[])), &["No pods on this node", "kubelet asks runtime runs"]);
}

#[test]
fn a_lesson_waits_for_your_service_which_then_opens_its_panel() {
    let body = |service| {
        let (address, protocol, backends, omitted, used_at, picked) = Default::default();
        let port =
            ServicePort { service, address, port: 53, protocol, is_sticky: false, backends, omitted, used_at, picked };
        let report = report(Decisions::Proxy(ServiceRules { ports: vec![port] }));
        Slide::new(Some(&report), Choice { lesson: Some(&Lesson::default()), ..Choice::default() }).body
    };
    assert_eq!(body(ObjectName::new("kube-system", "kube-dns")), Body::AtRest);

    let Body::Drawn { picture, .. } = body(object("shop")) else { panic!("the Service is yours") };
    assert!(picture.actions().contains(&&super::Action::Open(Part::service("default", "shop"))));
}

#[test]
fn suggestions_fit_the_cluster_and_leave_a_lab_alone() {
    let report = report(manager(Vec::new()));
    let (scene, _) = first_scene();
    let labels = |known, is_exercise| {
        let situation = Situation::new(known, Some(Nodes::FEW), is_exercise, is_exercise);
        commands(&report, None, situation).into_iter().map(|(label, _)| label).collect::<Vec<_>>()
    };
    let empty = Default::default();

    assert_eq!(labels(&scene.known, false), ["Scale to 5", "Scale to 2", "Run a Job"]);
    assert_eq!(labels(&empty, false), ["Deploy a website"]);
    assert!(labels(&scene.known, true).is_empty());
}

#[test]
fn a_kubelet_is_only_offered_for_stopping_where_no_note_depends_on_it() {
    let report = report(manager(Vec::new()));
    let first_label = |is_prepared| {
        let situation = Situation::new(&first_scene().0.known, Some(Nodes::FEW), is_prepared, false);
        commands(&report, Some("node-lifecycle-controller"), situation)[0].0
    };

    assert_eq!([first_label(false), first_label(true)], ["Stop a kubelet", "Show the heartbeats"]);
}
