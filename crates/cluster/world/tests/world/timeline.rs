//! The timeline: its marks, skipping ahead, and looking back.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::timeline::{Event, PodChange, SKIP_LIMIT, Skipped, Timeline, TimelineRequest};
use protocol::{Fault, FromWorld, Input, LabSetup, Nodes, Power, Preparation, Session, Setup, ToWorld};

fn ask(page: &mut Page, request: TimelineRequest) -> Vec<FromWorld> {
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Timeline(request), &mut out);
    page.driver.pump(0, &mut || true, &mut out);
    out
}

fn timeline(page: &mut Page) -> Timeline {
    let open = |message: &FromWorld| if let FromWorld::Timeline(packed) = message { packed.open() } else { None };
    ask(page, TimelineRequest::Watch).iter().find_map(open).expect("each request is answered")
}

/// Skips ahead, and returns the new consequences.
fn skip(page: &mut Page) -> Vec<Event> {
    let before = timeline(page).marks.len();
    ask(page, TimelineRequest::Skip(SKIP_LIMIT));
    while timeline(page).skip == Skipped::Running {
        page.pump();
    }
    timeline(page).marks.into_iter().skip(before).map(|mark| mark.event).collect()
}

fn press(page: &mut Page, component: &str, fault: Fault) {
    page.give(Input::Fault { component: component.into(), fault });
}

#[test]
fn two_skips_lead_from_a_lost_node_to_the_eviction_and_a_replay_has_the_same_marks() {
    let mut page = Page::open(Session::fresh(1, Setup::Serving(Nodes::FEW)));
    page.give(Input::Traffic { namespace: "default".into(), service: "website".into(), is_on: true });
    press(&mut page, "node worker1", Fault::Stop);
    assert_eq!(skip(&mut page), [Event::Node { name: "worker1".into(), is_ready: false }]);
    let noticed = timeline(&mut page).now;
    assert!(matches!(&skip(&mut page)[0], Event::Pods(pods) if pods.change == PodChange::Evicted));
    let live = timeline(&mut page);
    assert!(live.requests_between(0, noticed).1 > 0);
    assert_eq!(live.requests_between(noticed + 10 * SECOND, live.now).1, 0);
    let mut replayed = Page::open(Session { now: live.now, ..page.session.clone() });
    assert_eq!(timeline(&mut replayed).marks, live.marks);
    assert!(page.run("ssh worker1 true 2>&1").concat().contains("No route to host"));
    press(&mut page, "node worker1", Fault::Restart);
    page.wait(40 * SECOND);
    let back = Event::Node { name: "worker1".into(), is_ready: true };
    assert!(timeline(&mut page).marks.iter().any(|mark| mark.event == back));
}

#[test]
fn looking_back_shows_an_earlier_state_and_changes_nothing() {
    let mut page = Page::open(Session::fresh(1, Setup::default()));
    page.wait(3 * SECOND);
    press(&mut page, "etcd-0", Fault::Kill);
    page.wait(3 * SECOND);
    let hash = page.driver.world().trace_hash();
    for (at, expected) in [(Some(2 * SECOND), Power::Running), (None, Power::Stopped)] {
        let power = |message: &FromWorld| {
            if let FromWorld::Frame(frame) = message { Some(frame.members[0].power) } else { None }
        };
        assert_eq!(ask(&mut page, TimelineRequest::LookAt(at)).iter().rev().find_map(power), Some(expected));
        assert_eq!(page.driver.world().trace_hash(), hash);
        (0..20).for_each(|_| page.pump());
    }
}

#[test]
fn the_faults_of_a_lab_get_no_marks() {
    let steps = ["sleep 20", "stop kubelet worker1"].map(|line| Preparation::Servers(line.into())).into();
    let lab = LabSetup {
        name: "lost".into(),
        members: 1,
        tls: true,
        kubernetes: Some(Nodes::FEW),
        steps,
        ..LabSetup::default()
    };
    let mut page = Page::open(Session::of_lab(1, lab));
    assert!(page.run("sleep 70; kubectl get nodes").concat().contains("NotReady"));
    assert!(timeline(&mut page).marks.iter().all(|mark| matches!(mark.event, Event::Command(_))));
}

#[test]
fn a_pod_that_crashes_or_lacks_its_image_is_marked_as_failing() {
    let mut page = Page::open(Session::fresh(1, Setup::Serving(Nodes::FEW)));
    page.run("kubectl run crashing --image=busybox -- false; kubectl run good --image=nginx; sleep 20");
    page.run("kubectl run lacking --image=redis --image-pull-policy=Never; sleep 20");
    let failing = |event| match event {
        Event::Pods(pods) if matches!(pods.change, PodChange::Failing(_)) => Some(pods.first.pod),
        _ => None,
    };
    let mut pods: Vec<String> = timeline(&mut page).marks.into_iter().filter_map(|mark| failing(mark.event)).collect();
    pods.sort();
    pods.dedup();
    assert_eq!(pods, ["crashing", "lacking"]);
}

#[test]
fn the_past_has_no_traffic_that_began_later() {
    let mut page = Page::open(Session::fresh(1, Setup::Serving(Nodes::FEW)));
    page.wait(3 * SECOND);
    let began = timeline(&mut page).now;
    crate::objects::traffic(&mut page, true);
    page.wait(3 * SECOND);

    for (at, expected) in [(began + SECOND, 1), (began - SECOND, 0)] {
        let flows = |message: &FromWorld| if let FromWorld::Flows(flows) = message { Some(flows.len()) } else { None };
        assert_eq!(ask(&mut page, TimelineRequest::LookAt(Some(at))).iter().find_map(flows), Some(expected));
    }
}

#[test]
fn visitors_of_a_server_without_http_fail_and_are_not_those_of_the_website() {
    let mut page = Page::open(Session::fresh(1, Setup::Serving(Nodes::FEW)));
    page.run("kubectl run cache --image=redis --port=6379 --expose; sleep 15");
    let output = page.run("curl -sS $(kubectl get service cache -o jsonpath={.spec.clusterIP}):6379").concat();
    assert!(output.contains("(52) Empty reply from server"), "{output}");

    page.wait(2 * SECOND);
    let began = timeline(&mut page).now;
    crate::objects::traffic(&mut page, true);
    page.give(Input::Traffic { namespace: "default".into(), service: "cache".into(), is_on: true });
    page.wait(10 * SECOND);

    let timeline = timeline(&mut page);
    let (answered, failed) = timeline.requests_between(began, timeline.now);
    assert!(answered > 0 && failed > 0, "{answered} answered, {failed} failed");
    assert_eq!(timeline.visits_between(began, timeline.now), (answered, 0));
}
