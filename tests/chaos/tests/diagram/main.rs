//! Checks the lines, marks and sentences of the drawn diagram against the cluster: the stored objects, and what
//! `iptables-save` prints.

mod applications;
mod buttons;
mod causes;
mod checks;
mod counts;
mod drawing;
mod follow;
mod insides;
mod session;
mod statements;
mod stillness;
mod stories;
mod truth;
mod walks;

use calendar::micros::SECOND;
use protocol::Fault;
use session::Session;
use sim::Random;
use std::sync::Arc;

const ACTIONS: usize = 12;
/// The seconds between the looks after an action: while things change, and when they have settled.
const PAUSES: [u64; 3] = [0, 2, 9];

const FAILING_PROBE: &str = r#"kubectl run sick --image=nginx --labels=app=web --overrides='{"spec":{"containers":[{"name":"sick","image":"nginx","livenessProbe":{"httpGet":{"path":"/no","port":80},"periodSeconds":1}}]}}'"#;
const DELETE_POD: &str = "kubectl delete --wait=false $(kubectl get pods -l app=web -o name | head -1)";

/// `#` stands for a number from 0 to 4. A command may fail, such as one that creates something again.
const COMMANDS: [&str; 20] = [
    DELETE_POD,
    DELETE_POD,
    FAILING_PROBE,
    "kubectl scale deployment web --replicas=#",
    "kubectl rollout restart deployment web",
    "kubectl set image deployment web nginx=nginx:no-such-tag",
    "kubectl rollout undo deployment web",
    "kubectl label $(kubectl get pods -l app=web -o name | tail -1) app=other --overwrite",
    "kubectl set selector service website app=other",
    "kubectl set selector service website app=web",
    "kubectl expose deployment web --name=second --port=80",
    "kubectl run crash --image=busybox -- sh -c 'exit #'",
    r#"kubectl run big --image=nginx --override-type=strategic --overrides='{"spec":{"containers":[{"name":"big","resources":{"requests":{"cpu":"6#"}}}]}}'"#,
    r#"kubectl run needy --image=nginx --override-type=strategic --overrides='{"spec":{"containers":[{"name":"needy","envFrom":[{"configMapRef":{"name":"settings"}}]}]}}'"#,
    r#"kubectl run shy --image=nginx --labels=app=web --override-type=strategic --overrides='{"spec":{"containers":[{"name":"shy","readinessProbe":{"tcpSocket":{"port":81}}}]}}'"#,
    "kubectl create job once --image=busybox -- sleep #",
    "kubectl create ingress door --rule=shop.example/=website:8#",
    "kubectl create -f - <<< '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: shut}, spec: {podSelector: {matchLabels: {app: web}}}}'",
    "kubectl cordon worker2",
    "kubectl uncordon worker2",
];

/// Each is paused, or continues if it is paused.
const PROCESSES: [&str; 5] = [
    "kube-proxy controlplane",
    "kube-proxy controlplane",
    "kube-proxy worker1",
    "kube-controller-manager",
    "kube-scheduler",
];

fn play(seed: u64) {
    let mut random = Random::new(seed);
    let mut pick = |count: usize| random.below(count as u64) as usize;
    let mut session = Session::open(seed);

    for _ in 0..ACTIONS {
        match pick(12) {
            0 => session.switch_worker(),
            1..4 => session.toggle(PROCESSES[pick(PROCESSES.len())]),
            _ => session.run(&COMMANDS[pick(COMMANDS.len())].replace('#', &pick(5).to_string())),
        }
        for pause in PAUSES {
            session.wait(pause * SECOND);
            session.check();
        }
    }
    assert!(session.checks >= ACTIONS, "the rules have rarely stood still: {} checks", session.checks);
}

#[test]
fn the_diagram_is_true_after_random_commands_and_faults() {
    for seed in sample::seeds(3) {
        play(seed);
    }
}

#[test]
fn without_kube_proxy_the_lines_lead_to_the_dead_address_and_not_to_the_new_pod() {
    let mut session = Session::open(sample::seed());
    session.fault("kube-proxy controlplane", Fault::Pause);
    session.run(DELETE_POD);
    session.wait(15 * SECOND);

    let words = session.check().expect("the rules stand still");
    assert!(words.contains("its pod is gone") && words.contains("leads to 2 pods"), "{words}");

    // The checks notice a diagram that follows the endpoints.
    Arc::make_mut(&mut session.scene.known.services[0]).routing = None;
    let complaint = session.complaint().expect("the diagram is false");
    assert!(complaint.contains("rules"), "{complaint}");
}

#[test]
fn a_pod_that_its_probe_kills_never_looks_finished() {
    let mut session = Session::open(sample::seed());
    session.run(FAILING_PROBE);

    let mut all_words = String::new();
    for _ in 0..25 {
        session.wait(SECOND);
        all_words.extend(session.check());
    }
    assert!(all_words.contains("liveness probe fails") && !all_words.contains("Completed"), "{all_words}");
}

#[test]
fn an_owner_counts_its_pods_while_its_status_stands_still() {
    let mut session = Session::open(sample::seed());
    session.fault("kube-controller-manager", Fault::Pause);
    session.run(DELETE_POD);
    session.wait(5 * SECOND);

    let words = session.check().expect("the rules stand still");
    assert!(words.contains("wants 3, counts 2") && words.contains("you deleted it"), "{words}");
}

#[test]
fn every_step_of_the_clock_reports_a_message() {
    let mut session = Session::open(sample::seed());
    for step in 0..200 {
        session.messages = 0;
        session.send(protocol::ToWorld::Clock(protocol::ClockControl::Step));
        session.pump(SECOND / 10);
        assert!(session.messages > 0, "step {step}");
    }
}
