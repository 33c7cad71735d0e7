//! Each object of each drawing opens its panel.

use crate::mechanisms::Figure;
use crate::poster::running_pod;
use lesson::spotlight::Spotlight;
use page::cluster::Known;
use page::mechanism::Film;
use page::shown::Selection;
use protocol::mechanisms::{
    Access, Binding, Connection, Contents, Credential, Ensemble, Facts, Front, Item, Life, Lives, NodeRoom, Party,
    Passage, Policy, Reach, Report, Reservation, Resource, Room, Source, Supply, Usage,
};
use protocol::objects::Health;
use protocol::{Part, PodState, Subject};

fn subject(kind: &str, name: &str) -> Subject {
    Subject { kind: kind.into(), namespace: "default".into(), name: name.into() }
}

fn named<'a>(kind: &str, name: &'a str) -> (&'a str, Part) {
    (name, Part::of(&subject(kind, name)))
}

/// One of its pods stands for a workload.
fn workload() -> (&'static str, Part) {
    ("web", Part::pod("default", "web-3"))
}

#[track_caller]
fn assert_answers<const N: usize>(facts: Facts, objects: [(&str, Part); N]) {
    let pods = [running_pod("default", "web-1", "worker1"), running_pod("default", "web-3", "worker2")];
    let known = Known { pods: pods.map(Into::into).into(), ..Known::default() };
    let mut film = Film::default();
    film.take(Report { now: 1, samples: vec![(0, facts)], ..Report::default() });
    let objects = objects.map(|(name, part)| (name, Selection::Part(part)));

    for size in [(374.0, 400.0), (820.0, 320.0)] {
        let drawing = Figure::default().draw(&film, &known, &Spotlight::default(), size);
        crate::answers::check(&[drawing], &objects);
    }
}

#[test]
fn of_objects() {
    let objects = [("Service", "shop"), ("Deployment", "till"), ("Pod", "menu"), ("Backup", "nightly")];
    let items = objects.map(|(kind, name)| Item::new(subject(kind, name), Health::Good)).into();
    let facts = Facts::Ensemble(Box::new(Ensemble { items, ..Ensemble::default() }));

    assert_answers(facts, objects.map(|(kind, name)| named(kind, name)));
}

#[test]
fn of_who_can_reach_whom() {
    let party = |policies| Party {
        workload: "web".into(),
        namespace: "default".into(),
        labels: String::new(),
        namespace_labels: String::new(),
        port: Some(80),
        policies,
    };
    let reach = Reach {
        callers: vec![party(Vec::new())],
        servers: vec![party(vec![Policy { name: "wall".into(), rules: Vec::new() }])],
        connections: vec![Connection { caller: 0, server: 0, passage: Passage::IngressBlocked }],
    };
    let namespace = Part::of(&Subject { namespace: String::new(), ..subject("Namespace", "default") });

    assert_answers(Facts::Reach(reach), [workload(), named("NetworkPolicy", "wall"), ("default", namespace)]);
}

#[test]
fn of_who_may_do_what() {
    let binding = Binding {
        binding: subject("RoleBinding", "readers"),
        subjects: Vec::new(),
        applies: true,
        role: subject("Role", "reader"),
        rules: Some(Vec::new()),
        grants: Vec::new(),
    };
    let access = Access {
        credential: Some(Credential::BoundToken { pod: "web-1".into(), exists: true }),
        is_authenticated: true,
        identity: Some(subject("ServiceAccount", "robot")),
        groups: Vec::new(),
        bindings: vec![binding],
        verdicts: Vec::new(),
    };

    let objects = [("Pod", "web-1"), ("ServiceAccount", "robot"), ("RoleBinding", "readers"), ("Role", "reader")];
    assert_answers(Facts::Access(vec![access]), objects.map(|(kind, name)| named(kind, name)));
}

#[test]
fn of_amounts() {
    let usage = Usage {
        resource: Resource::Cpu,
        workload: "web".into(),
        container: "nginx".into(),
        is_running: true,
        used: Some(100),
        request: Some(200),
        limit: None,
        killed: None,
        is_evicted: false,
        cause: None,
    };
    assert_answers(Facts::Usage(vec![usage]), [workload()]);

    let pods = vec![Reservation { workload: "web".into(), amount: 500, priority: 0, cause: None }];
    let nodes = vec![NodeRoom { name: "worker2".into(), allocatable: 2000, pods, others: 0 }];
    let room = Room { resource: Resource::Cpu, nodes, waiting: Vec::new() };
    assert_answers(Facts::Room(vec![room]), [workload(), named("Node", "worker2")]);
}

#[test]
fn of_what_a_pod_contains() {
    let source = Source::Object { object: subject("ConfigMap", "prices"), exists: true, data: Vec::new() };
    let contents = Contents {
        pod: "web-1".into(),
        node: "worker1".into(),
        address: "10.244.1.2".into(),
        cause: None,
        shares_processes: false,
        containers: Vec::new(),
        supplies: vec![Supply { source, users: Vec::new() }],
    };

    assert_answers(Facts::Contents(contents), [named("Pod", "web-1"), named("ConfigMap", "prices")]);
}

#[test]
fn of_the_lives_of_pods() {
    let pod = Life {
        id: 1,
        name: "web-1".into(),
        workload: "web".into(),
        node: "worker1".into(),
        image: "nginx".into(),
        state: PodState::Ready,
        cause: None,
        is_done: false,
        is_running: true,
        restarts: 0,
        ports: vec![80],
        is_server: true,
        other_labels: None,
        probes: Vec::new(),
    };
    let front = Front {
        name: "website".into(),
        selector: "app=web".into(),
        target_port: Some(80),
        receivers: vec![1],
        is_frozen: false,
    };
    let lives = Lives { service: Some(front), pods: vec![pod], more: 0, missing: Vec::new(), settings: Vec::new() };

    assert_answers(Facts::Lives(lives), [named("Pod", "web-1"), named("Service", "website")]);
}
