//! What an inside begins on beside a step, and what its objects look like and open.

use super::*;
use crate::insides::Action as Press;
use ::lesson::spotlight::Spotlight;

/// The decisions of four components about the pod `web` at a time.
fn about_web(at: u64) -> [Decisions; 4] {
    let pod = PodProgress { since: at, ..node::pod("web", PodStep::Ready) };
    let sandbox = SandboxState { since: at, address: None, ..node::sandbox(&[]) };
    let actions = vec![protocol::decisions::Action { verb: "delete".into(), resource: "pods".into(), count: 1 }];
    let (comparison, latest, reason, error) = Default::default();
    let pass = Reconciliation {
        at,
        kind: "Pod".into(),
        object: object("web"),
        comparison,
        latest,
        reason,
        actions,
        calls: Vec::new(),
        error,
    };
    let collector = ControlLoop { name: "garbage-collector-controller".into(), is_enabled: true, pass: Some(pass) };
    let mut store = control_plane::store(0);
    store.table.began_at = at;

    [
        Decisions::Kubelet(PodWorkers { pods: vec![pod], heartbeat_at: None, has_runtime: true }),
        Decisions::Runtime(RuntimeState { images: Vec::new(), pulling: Vec::new(), sandboxes: vec![sandbox] }),
        manager(vec![collector]),
        Decisions::Etcd(Box::new(store)),
    ]
}

#[test]
fn an_inside_begins_on_your_object_or_that_of_the_step() {
    let are_drawn = |seconds: u64, lesson: &Lesson| {
        let choice = Choice { lesson: Some(lesson), ..Choice::default() };
        about_web(seconds * SECOND).map(|it| Slide::new(Some(&report(it)), choice).shown.is_some())
    };
    let first = Lesson::default();
    let later = Lesson { began_at: 50 * SECOND, ..Lesson::default() };
    let naming = Lesson { subject: Spotlight::on([Part::pod("default", "web")]), ..Lesson::default() };

    assert_eq!([are_drawn(5, &first), are_drawn(20, &later)], [[false; 4]; 2]);
    assert_eq!([are_drawn(20, &first), are_drawn(60, &later)], [[true; 4]; 2]);
    assert_eq!(are_drawn(5, &naming), [true, true, true, false]);
}

#[test]
fn the_events_of_your_watch_are_drawn_beside_a_step() {
    let mut store = control_plane::store(0);
    store.table.since = protocol::writes::Since::Watch(protocol::store::Span::Prefix("/registry/".into()));
    store.table.others = std::mem::take(&mut store.table.chain);

    let lesson = Lesson::default();
    let choice = Choice { lesson: Some(&lesson), ..Choice::default() };
    assert!(Slide::new(Some(&report(Decisions::Etcd(Box::new(store)))), choice).shown.is_some());
}

#[test]
fn a_pod_has_the_dot_that_it_has_in_the_diagram() {
    let mut known = first_scene().0.known;
    let pod = protocol::PodView {
        namespace: "default".into(),
        name: "web".into(),
        state: protocol::PodState::Failing,
        ..(*known.pods[0]).clone()
    };
    known.pods = vec![pod.into()];

    for decisions in about_web(0).into_iter().take(2) {
        let mut body = picture(decisions).body;
        add_status_dots(&mut body, &known);
        assert_eq!(with_class(&body, "m-failing").len(), 1);
    }
}

#[test]
fn a_request_opens_its_user_and_an_object_of_any_kind() {
    let request = ApiRequest { resource: "mice".into(), kind: "Mouse".into(), ..control_plane::creation() };
    let body = picture(Decisions::ApiServer(ApiRequests { requests: vec![request], others: 0 })).body;

    assert!(body.actions().contains(&&Press::Open(elements::part("Mouse", &object("web")))));
    assert!(body.actions().iter().any(|press| matches!(press, Press::Explain(it) if it.title.starts_with("User "))));
}
