//! What holds for tips of any kind.

use crate::{enter, etcd, kubernetes, prepare, tip};
use machine_api::tips::ConnectionCause;
use protocol::help::Place;
use protocol::{Fault, Input};
use world::Tact;

#[test]
fn a_world_with_tips_equals_one_without() {
    let mut asked = etcd();
    let mut other = etcd();
    for line in ["etcdctl set k v", "etcdctl snapshot save new/s.db", "ecoh $RANDOM > f"] {
        assert!(tip(&mut asked, line, Tact::Open).is_some_and(|tip| tip.command.is_some()), "{line}");
        enter(&mut other, line);
    }

    for world in [&mut asked, &mut other] {
        enter(world, "etcdctl get k; ls; cat f; echo $RANDOM $BASHPID; history; env");
    }
    assert_eq!(asked.take_console(usize::MAX), other.take_console(usize::MAX));
    assert_eq!(asked.trace_hash(), other.trace_hash());
}

#[test]
fn a_tip_points_at_its_word() {
    let tip = tip(&mut etcd(), "echo é; etcdctl get / --prefx", Tact::Open).expect("a tip");
    assert_eq!(tip.place, Some(Place::Word { start: 23, end: 30 }));
}

#[test]
fn the_target_of_a_destructive_command_is_never_guessed() {
    let mut world = etcd();
    prepare(&mut world, "etcdctl put /app/color red; touch notes.txt");
    for line in [
        "etcdctl del /app",
        "etcdctl del /app/colr",
        "etcdctl member remo etcd-1",
        "rm ntoes.txt",
        "ls ntoes.txt | xargs rm",
    ] {
        assert_eq!(tip(&mut world, line, Tact::Open).expect(line).command, None, "{line}");
    }
}

#[test]
fn a_dead_member_is_only_named_outside_of_exercises() {
    let mut world = etcd();
    world.apply(&Input::Fault { component: "etcd-0".into(), fault: Fault::Kill });

    let open = tip(&mut world, "etcdctl get k", Tact::Open).expect("a tip");
    assert!(open.text.contains("etcd-0"), "{}", open.text);
    assert_eq!(open.command.as_deref(), Some("etcdctl --endpoints=127.0.0.1:22379 get k"));

    assert_eq!(tip(&mut world, "etcdctl get k", Tact::Exercise), None);
    let connection = world.machine().last_failure().and_then(|failure| failure.connection);
    assert_eq!(connection.map(|connection| connection.cause), Some(ConnectionCause::Refused));

    let typo = tip(&mut world, "etcdctl gte k", Tact::Exercise).expect("a tip");
    assert!(!typo.text.contains("etcd-0") && typo.command.is_none(), "{typo:?}");
}

#[test]
fn an_exercise_keeps_the_faults_in_its_files_and_objects() {
    let mut world = kubernetes();
    prepare(&mut world, "echo '{apiVersion: v1, kind: Job}' > given.yaml; kubectl create configmap setings");
    for line in [
        "kubectl apply -f given.yaml",
        "cat given.yaml | kubectl apply -f -",
        "kubectl get cm settings",
        "kubectl get pods -l app=wbe",
    ] {
        assert!(tip(&mut world, line, Tact::Open).is_some(), "{line}");
        assert_eq!(tip(&mut world, line, Tact::Exercise), None, "{line}");
    }

    enter(&mut world, "echo '{apiVersion: v1, kind: Deployment}' > own.yaml");
    assert!(tip(&mut world, "kubectl apply -f own.yaml", Tact::Exercise).is_some());
}

#[test]
fn mangled_lines_never_cause_a_panic() {
    let world = etcd();
    let examples = [include_str!("shell.txt"), include_str!("etcdctl.txt")].concat();
    let pieces = ["é", "“", "–", "'", "\"", " ", " '' ", "=", "-", " -- ", "$", "(", "<", "\\", "{", "/"];
    let seeds = sample::seeds(3);

    for line in examples.lines().filter_map(|line| line.strip_prefix("? ")) {
        for seed in seeds.clone() {
            let draw = lesson::exam::mix(seed, line) as usize;
            let (before, after) = line.split_at(line.floor_char_boundary(draw / pieces.len() % (line.len() + 1)));
            let text = [before, pieces[draw % pieces.len()], if seed % 3 == 0 { "" } else { after }].concat();

            println!("{text}");
            if let Some(Place::Word { start, end }) =
                tip(&mut world.fork(), &text, Tact::Open).and_then(|tip| tip.place)
            {
                assert!(text.get(start as usize..end as usize).is_some(), "{text}");
            }
        }
    }
}

#[test]
fn a_correction_is_tried_with_the_permissions_of_your_user() {
    let mut world = kubernetes();
    prepare(&mut world, "useradd -m -s /bin/bash ann; echo 'ann ALL=(ALL) NOPASSWD:ALL' >> /etc/sudoers");
    enter(&mut world, "su - ann");
    let folder = "/etc/kubernetes/pki/etcd";
    let certificates = format!("--cacert {folder}/ca.crt --cert {folder}/server.crt --key {folder}/server.key");

    for (line, correction) in [
        ("ecoh hello", "echo hello"),
        ("crictl ps", "sudo crictl ps"),
        ("crcitl ps", "sudo crictl ps"),
        (&format!("etcdctl {certificates} member list"), &format!("sudo etcdctl {certificates} member list")),
        ("sudo echo hello > /etc/motd", "sudo bash -c 'echo hello > /etc/motd'"),
    ] {
        let tip = tip(&mut world, line, Tact::Exercise).expect(line);
        assert_eq!(tip.command.as_deref(), Some(correction), "{}", tip.text);
    }
}

#[test]
fn an_exercise_explains_your_own_mistakes() {
    let mut prepared = kubernetes();
    prepare(
        &mut prepared,
        "kubectl create configmap mode --from-literal=A=a; kubectl set env deploy/web --from=cm/mode",
    );
    prepare(&mut prepared, "kubectl rollout status deploy/web; sleep 5");

    for (line, expected) in [
        ("kubectl expose deploy web --name=own --port=8080", "listens on port 80"),
        (r#"kubectl patch configmap mode -p '{"data": {"A": "b"}}'"#, "keep the old values"),
        ("kubectl create rolebinding own --role=raeder --user=ann", "there is no Role"),
        ("echo '{apiVersion: v1, kind: Deployment}' | kubectl apply -f -", "apps/v1"),
        ("KUBECONFIG=/nowhere; export KUBECONFIG; kubectl get pods", "`KUBECONFIG` points to"),
    ] {
        let mut world = prepared.fork();
        enter(&mut world, "sleep 2");
        let text = tip(&mut world, line, Tact::Exercise).map(|tip| tip.text);
        assert!(text.as_ref().is_some_and(|text| text.contains(expected)), "{line}: {text:?}");
    }

    // The right port of a Service from the setup is what you have to find.
    let wrong_port = r#"kubectl patch service website -p '{"spec": {"ports": [{"port": 80, "targetPort": 81}]}}'"#;
    assert!(tip(&mut prepared.fork(), wrong_port, Tact::Open).is_some());
    assert_eq!(tip(&mut prepared, wrong_port, Tact::Exercise), None);
}

#[test]
fn the_address_of_another_machine_leads_there() {
    let session = protocol::Session::fresh(1, protocol::Setup::default()).with_etcd_variables();
    let mut world = world::World::new(1, &world::WorldSetup::of_session(&session), &machine::maker());

    let start = tip(&mut world, "etcd --listen-peer-urls http://10.240.0.17:2380", Tact::Open).expect("a tip");
    assert!(start.text.contains("`ssh 10.240.0.17`"), "{}", start.text);

    enter(&mut world, "ssh host17 etcd 2> log & sleep 3");
    let client = tip(&mut world, "etcdctl --endpoints=10.240.0.17:2379 get a", Tact::Open).expect("a tip");
    assert!(client.text.contains("only listens on the loopback interface"), "{}", client.text);
}
