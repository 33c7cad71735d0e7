//! Several applications of your own, in the panes of a low laptop, the front page, a projector and a phone.

use crate::drawing::{Drawing, attribute};
use crate::session::Session;
use crate::truth::Wired;
use calendar::micros::SECOND;
use lesson::spotlight::Spotlight;
use picture::diagram::Sight;
use picture::layout::Point;
use protocol::Fault;

/// From the smallest to the largest.
const PANES: [Point; 4] = [(356.0, 372.0), (835.0, 354.0), (870.0, 572.0), (1_920.0, 1_080.0)];

const COMMANDS: [&str; 8] = [
    "kubectl create deployment api --image=nginx --replicas=2",
    "kubectl expose deployment api --port=80",
    "kubectl create configmap settings --from-literal=color=blue",
    "kubectl create namespace shop",
    "kubectl -n shop create deployment checkout --image=nginx --replicas=2",
    "kubectl -n shop expose deployment checkout --port=80",
    "kubectl -n shop create job migrate --image=busybox -- echo done",
    "kubectl scale deployment api --replicas=8",
];
/// What each of them creates or changes; a Namespace has no row.
const ROWS: [&str; 8] = ["api", "api", "settings", "", "shop/checkout", "shop/checkout", "shop/migrate", "default/api"];

fn draw(session: &Session, size: Point) -> Drawing {
    let spotlight = Spotlight::default();
    Drawing::of(&Sight::new(&session.scene, &session.objects, session.flows.first(), &spotlight, &[]), size)
}

fn cut_names(drawing: &Drawing) -> usize {
    let names = drawing.elements.iter().filter(|node| matches!(attribute(node, "class"), "name" | "pod-name"));
    names.filter(|node| node.words().contains('…')).count()
}

#[test]
fn your_applications_have_true_rows_and_whole_names_and_move_no_pod() {
    let mut session = Session::open(sample::seed());
    session.panes = crate::stillness::Panes::with_sizes([PANES[1], PANES[2], PANES[3]]);
    let mut phone = picture::diagram::Planner::new(picture::still::ground(PANES[0]));

    for (command, name) in COMMANDS.into_iter().zip(ROWS) {
        let spotlight = Spotlight::default();
        phone.plan(&Sight::new(&session.scene, &session.objects, None, &spotlight, &[]));
        session.run(command);
        session.wait(8 * SECOND);
        if command.contains(" expose ") {
            let (namespace, name) = name.split_once('/').unwrap_or(("default", name));
            session.wired = Wired { namespace, name };
        }

        // Even the shortest list shows what you have just done.
        let list = phone.plan(&Sight::new(&session.scene, &session.objects, None, &spotlight, &[])).list;
        let has_row = list.rows.iter().any(|laid| laid.row.name == name && laid.row.change.is_some());
        assert!(name.is_empty() || has_row, "{command}: {list:#?}");

        let drawings = PANES.map(|size| draw(&session, size));
        for (drawing, size) in drawings.iter().zip(PANES) {
            assert_eq!(session.complaint_about(drawing), None, "{command} at {size:?}");
        }
        let cut = drawings.each_ref().map(cut_names);
        assert!(cut.is_sorted_by(|smaller, larger| smaller >= larger) && cut[1] == 0, "{command}: {cut:?}");
    }

    // A pod has the tint of its owner's row, and no other owner has it.
    let drawing = draw(&session, PANES[2]);
    for laid in &drawing.list.rows {
        let Some(tint) = laid.row.tint.filter(|_| !laid.row.is_inner) else { continue };
        let start = format!(
            "pod {}-",
            laid.row
                .part()
                .and_then(|part| part.subject())
                .map_or(String::new(), |it| format!("{}/{}", it.namespace, it.name))
        );
        for pod in drawing.shapes().filter(|shape| shape.has_class("tile")) {
            assert_eq!(pod.has_class(tint.class()), pod.name.starts_with(&start), "{}", pod.name);
        }
    }
}

#[test]
fn a_stopped_etcd_keeps_its_rows_and_your_key_while_a_node_fails() {
    let mut session = Session::open(sample::seed());
    session.run("P=/etc/kubernetes/pki/etcd");
    session.run("etcdctl --cacert $P/ca.crt --cert $P/server.crt --key $P/server.key put greeting hello");
    session.wait(2 * SECOND);
    let before = draw(&session, PANES[2]);
    assert!(before.visible_words().contains("Your key greeting hello"), "{}", before.visible_words());

    session.fault("controlplane", Fault::Stop);
    session.fault("node worker1", Fault::Stop);
    session.wait(20 * SECOND);
    let after = draw(&session, PANES[2]);
    assert!(after.list.is_frozen && after.visible_words().contains("no answer"), "{}", after.visible_words());
    assert_eq!(after.list.rows, before.list.rows);
}

#[test]
fn a_pod_that_only_its_node_knows_says_that_it_has_no_record() {
    let mut session = Session::open(sample::seed());
    session.run("kubectl run solo --image=nginx --overrides='{\"spec\":{\"nodeName\":\"worker1\"}}'");
    session.wait(8 * SECOND);
    assert!(!draw(&session, PANES[2]).visible_words().contains("no record"));

    session.fault("kubelet worker1", Fault::Stop);
    session.run("kubectl delete pod solo --force");
    session.wait(30 * SECOND);
    let words = draw(&session, PANES[2]).visible_words();
    assert!(words.contains("solo") && words.contains("no record"), "{words}");
}

#[test]
fn a_phone_keeps_the_service_and_its_visitors_in_a_stuck_rollout() {
    let mut session = Session::open(sample::seed());
    session.run("kubectl set image deployment web nginx=nginx:nope");
    session.wait(20 * SECOND);
    let words = draw(&session, PANES[0]).visible_words();
    assert!(["nginx:nope", "website", "all OK now"].iter().all(|it| words.contains(it)), "{words}");
}

#[test]
fn the_visitors_stay_in_view_without_etcd() {
    let mut session = Session::open(sample::seed());
    session.run("mv /etc/kubernetes/manifests/etcd.yaml ~");
    session.wait(30 * SECOND);
    for size in PANES {
        let words = draw(&session, size).visible_words();
        assert!(words.contains("all OK now"), "{size:?}: {words}");
    }
}
