//! Tips that are the short form of an answer of "Why?".

use crate::{enter, kubernetes, prepare, tip};
use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use protocol::help::Tip;
use protocol::{Input, LabSetup, Nodes, Preparation, Session, TerminalId};
use world::{Tact, Told, World};

fn wait(world: &mut World, seconds: u64) {
    world.run_until(world.now() + seconds * SECOND);
}

fn new_tips(world: &mut World, text: &str, told: &mut Told) -> Vec<Tip> {
    let line = enter(world, text).expect("a line");
    world.new_tips(line.id, Tact::Open, told).expect("all code is linked")
}

#[test]
fn a_listing_gives_each_cause_once() {
    let mut world = kubernetes();
    let told = &mut Told::default();
    enter(&mut world, "kubectl create deployment shop --image=busybox --replicas=3 -- false");
    wait(&mut world, 20);

    for hidden in ["kubectl get pods | grep -v shop", "kubectl get pods > list", "kubectl get services"] {
        assert_eq!(new_tips(&mut world, hidden, told), [], "{hidden}");
    }
    let [tip] = &new_tips(&mut world, "kubectl get all", told)[..] else { panic!("one fault has one tip") };
    assert!(tip.text.contains("exits with code 1") && tip.note.is_some(), "{tip:?}");
    assert!(tip.explanation.as_ref().is_some_and(|why| why.steps.len() > 1), "{tip:?}");

    wait(&mut world, 40);
    for again in ["kubectl get pods", "kubectl get deployments", "kubectl describe pods", "kubectl get events"] {
        assert_eq!(new_tips(&mut world, again, told), [], "{again}");
    }

    enter(&mut world, "kubectl run cart --image=ngnix");
    wait(&mut world, 10);
    let [tip] = &new_tips(&mut world, "kubectl get pods | grep cart", told)[..] else { panic!("a new fault is news") };
    assert_eq!(tip.command.as_deref(), Some("why pod/cart"));
    assert_eq!(new_tips(&mut world, "kubectl logs cart", told).len(), 1, "a command that fails always gets its cause");
}

#[test]
fn a_healthy_listing_does_not_need_the_rules() {
    let mut world = kubernetes();
    assert!(!enter(&mut world, "kubectl get pods -A").expect("a line").may_have_tips);
}

#[test]
fn what_only_starts_or_ends_has_no_tip() {
    let mut world = kubernetes();
    let told = &mut Told::default();

    for change in [
        "kubectl create deployment shop --image=busybox --replicas=2 -- sleep 999; kubectl expose deploy shop --port=80",
        "kubectl rollout restart deployment shop",
        "kubectl scale deployment shop --replicas=0",
        "kubectl delete deployment shop",
    ] {
        enter(&mut world, change);
        for _ in 0..4 {
            assert_eq!(new_tips(&mut world, "kubectl get all,endpoints", told), [], "{change}");
            wait(&mut world, 1);
        }
    }
    assert_eq!(new_tips(&mut world, "kubectl get deployment shop", told), []);
}

#[test]
fn a_request_from_the_shell_of_a_pod_gets_its_tip() {
    let mut world = kubernetes();
    prepare(&mut world, "kubectl run box --image=busybox -- sleep 999; kubectl create deployment cafe --image=nginx");
    prepare(&mut world, "kubectl expose deployment cafe --port=8080 --target-port=81");
    prepare(&mut world, "kubectl create service clusterip none --tcp=80; sleep 15");
    world.apply(&Input::Submit { terminal: TerminalId(0), text: "kubectl exec -it box -- sh".into() });
    wait(&mut world, 2);

    for (text, cause) in [
        ("wget -T1 cafe", "has no port 80"),
        ("wget -T1 cafe:8080", "port 81"),
        ("wget -T1 none", "app=none"),
        ("ping -c1 -W1 cafe", "`ping`"),
    ] {
        let line = enter(&mut world, text).expect("a line");
        let tips = world.tips(line.id, Tact::Open).expect("all code is linked");

        assert_eq!(line.terminal, Some(TerminalId(0)));
        assert!(matches!(&tips[..], [tip] if tip.text.contains(cause) && tip.command.is_none()), "{text}: {tips:?}");
    }
}

#[test]
fn an_exercise_only_hides_what_its_setup_has_broken() {
    let script =
        "until kubectl run given --image=ngnix; do sleep 1; done; kubectl create deployment sound --image=nginx
                  kubectl rollout status deployment sound; sleep 15";
    let steps = vec![Preparation::Script(script.into())];
    let lab = LabSetup { name: "lab".into(), members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() };
    let messages = &mut Vec::new();
    let mut driver =
        Driver::open(Session::of_lab(7, lab), &machine::maker(), Some(KubernetesSupport::kubeadm()), messages);
    while !messages.contains(&protocol::FromWorld::Ready) {
        driver.pump(SECOND, &mut || true, messages);
    }

    let mut world = driver.world().fork();
    for line in ["kubectl get pods", "kubectl logs given", "kubectl describe pod given"] {
        assert!(tip(&mut world, line, Tact::Open).is_some(), "{line}");
        assert_eq!(tip(&mut world, line, Tact::Exercise), None, "{line}");
    }

    wait(&mut world, 2);
    enter(&mut world, "kubectl run own --image=nginxx; kubectl create configmap setings");
    enter(&mut world, "kubectl set image deployment/sound nginx=nginx:lastest");
    wait(&mut world, 10);
    for (line, cause) in [
        ("kubectl logs own", "nginxx"),
        ("kubectl get pods -l app=sound", "lastest"),
        ("kubectl get configmap settings", "`setings`"),
    ] {
        let tip = tip(&mut world, line, Tact::Exercise).expect(line);
        assert!(tip.text.contains(cause), "{line}: {}", tip.text);
    }
}

#[test]
fn every_note_of_a_rule_exists() {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let Ok(content) = lesson::folder::read(&root.join("content")) else { panic!("the content has a mistake") };
    let mut paths = vec![root.join("crates/machine/tips/src")];
    let mut links = 0;

    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(sample::entries(&path));
            continue;
        }
        let source = std::fs::read_to_string(&path).expect("a source file");
        for slug in source.split("see(\"").skip(1).filter_map(|rest| rest.split('"').next()) {
            assert!(content.notes.iter().any(|(_, note)| note.slug == slug), "{}: {slug}", path.display());
            links += 1;
        }
    }
    assert!(links > 0);
}
