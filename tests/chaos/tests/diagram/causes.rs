//! The causes from "Why?" in the diagram.

use crate::drawing::Drawing;
use crate::session::{SIZES, Session};
use calendar::micros::SECOND;
use lesson::spotlight::Spotlight;
use picture::diagram::Sight;
use protocol::objects::{Packed, Space};
use protocol::{LabSetup, Nodes, ToWorld, help};

fn causes(session: &Session) -> Vec<String> {
    let cards = session.objects.spaces.iter().flat_map(Space::cards).filter(|card| !card.trouble.is_empty());
    cards.map(|card| format!("{} {}: {}", card.subject.kind, card.subject.name, card.trouble)).collect()
}

/// Checks that a fault puts these words on an object at each size, and that its cure leaves no cause anywhere.
#[track_caller]
fn check(fault: &str, object: &str, words: &str, cure: &str) {
    let mut session = Session::open(1);
    session.send(ToWorld::Help(Packed::of(&help::Request::Tips(true))));
    session.run("POD=$(kubectl get pods -o name | head -n 1)");
    session.run(fault);
    session.wait(20 * SECOND);

    let found = causes(&session);
    assert!(found.iter().any(|cause| cause.starts_with(object) && cause.contains(words)), "{found:#?}");
    let spotlight = Spotlight::default();
    let sight = Sight::new(&session.scene, &session.objects, None, &spotlight, &[]);
    for size in SIZES {
        let seen = Drawing::of(&sight, size).visible_words();
        assert!(seen.contains(words), "at {size:?}: {seen}");
    }

    session.run(cure);
    session.wait(45 * SECOND);
    assert_eq!(causes(&session), [""; 0]);
}

#[test]
fn a_node_shows_its_taint() {
    let taint = "kubectl taint node worker1 repair=yes:NoExecute";
    check(taint, "Node worker1", "repair=yes:NoExecute keeps pods away", &format!("{taint}-"));
}

#[test]
fn a_node_shows_what_blocks_its_drain() {
    let drain = "kubectl create pdb web --selector=app=web --min-available=3; kubectl drain worker1 --ignore-daemonsets --timeout=3s";
    check(drain, "Node worker1", "a disruption budget blocks its drain", "kubectl uncordon worker1");
}

#[test]
fn a_service_shows_its_wrong_target_port_in_a_few_words() {
    let mut session = Session::open(1);
    session.send(ToWorld::Help(Packed::of(&help::Request::Tips(true))));
    session.run("kubectl expose deployment web --name=shop --port=80 --target-port=8080");
    session.wait(20 * SECOND);
    assert_eq!(causes(&session), ["Service shop: a pod refuses targetPort 8080"]);
}

#[test]
fn a_pod_shows_its_finalizer() {
    let patch = |list: &str| format!(r#"kubectl patch $POD --type=merge -p '{{"metadata":{{"finalizers":{list}}}}}'"#);
    let hold = patch(r#"["example.com/hold"]"#) + "; kubectl delete $POD --wait=false";
    check(&hold, "Pod web-", "finalizer example.com/hold", &patch("null"));
}

#[test]
fn a_pod_shows_the_label_that_it_has_lost() {
    let relabel = "kubectl rollout pause deployment web; kubectl label $POD app=other --overwrite";
    check(relabel, "Pod web-", "it lacks app=web", "kubectl rollout resume deployment web; kubectl delete $POD");
}

#[test]
fn the_control_plane_shows_the_edit_that_has_stopped_the_api_server() {
    let edit = |from, to| format!("sed -i s/:{from}/:{to}/ /etc/kubernetes/manifests/kube-apiserver.yaml");
    check(&edit(2379, 2399), "Node controlplane", "--etcd-servers=https://127.0.0.1:2399", &edit(2399, 2379));
}

#[test]
fn a_cause_without_a_label_of_its_own_has_its_sentence() {
    let kubelet = |verb| format!("ssh worker2 systemctl {verb} kubelet");
    check(&kubelet("stop"), "Node worker2", "The kubelet of worker2 is stopped", &kubelet("start"));
}

#[test]
fn an_exercise_hides_the_causes_that_a_note_shows() {
    for (name, is_shown) in [("notes/taints", true), ("taints", false), ("incidents#1", false), ("exam/1/1", false)] {
        let (flags, steps) = Default::default();
        let lab = LabSetup {
            name: name.into(),
            members: 1,
            tls: true,
            mirror: false,
            kubernetes: Some(Nodes::FEW),
            flags,
            steps,
        };
        let mut session = Session::of(protocol::Session::of_lab(1, lab));
        session.send(ToWorld::Help(Packed::of(&help::Request::Tips(true))));
        session.wait(15 * SECOND);
        session.run(r#"kubectl run held --image=nginx --overrides='{"metadata":{"finalizers":["example.com/hold"]}}'"#);
        session.run("sleep 3; kubectl delete pod held --wait=false; kubectl taint node worker1 repair=yes:NoSchedule");
        session.wait(20 * SECOND);

        // The tab Objects gets the same cards, so the world has to leave the causes out.
        let spotlight = Spotlight::default();
        let sight = Sight::new(&session.scene, &session.objects, None, &spotlight, &[]);
        let words = Drawing::of(&sight, SIZES[0]).words() + &causes(&session).join("\n");
        assert!(words.contains("held"), "{name}: {words}");
        for cause in ["repair=yes", "example.com/hold"] {
            assert_eq!(words.contains(cause), is_shown, "{name}: {words}");
        }
    }
}
