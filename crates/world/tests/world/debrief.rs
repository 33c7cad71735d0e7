//! The visitors of a lab, and the account of what the learner's commands have done.

use protocol::{Finding, Input, LabSetup, Nodes, Preparation, TerminalId};
use world::{Kubernetes, World};

const SECOND: u64 = 1_000_000;
const TERMINAL: TerminalId = TerminalId(0);
const SETUP: &str = "until kubectl get serviceaccount default; do sleep 1; done
kubectl create configmap prices --from-literal=tea=2
kubectl create deployment web --image=nginx
kubectl expose deployment web --port=80
until curl -sm 1 $(kubectl get service web -o 'jsonpath={.spec.clusterIP}'); do sleep 1; done";

fn enter(world: &mut World, text: &str, seconds: u64) {
    world.apply(&Input::Submit { terminal: TERMINAL, text: text.into() });
    world.run_until(world.now() + seconds * SECOND);
    // A terminal reports its commands with their output.
    world.take_console(usize::MAX);
}

fn commands(findings: &[Finding]) -> Vec<&str> {
    findings.iter().filter_map(|finding| finding.command.as_deref()).collect()
}

#[test]
fn failed_requests_and_needless_changes_are_traced_to_their_commands() {
    let steps = vec![Preparation::Script(SETUP.into()), Preparation::Servers("traffic web".into())];
    let lab = LabSetup { name: "web".into(), members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() };
    let mut world = World::of_lab(7, &lab, &machine::maker(), Some(Kubernetes::kubeadm())).unwrap();
    world.open_terminal(TERMINAL);
    let failed = |world: &World| world.check("echo $FAILED_REQUESTS").says.parse::<u64>().unwrap();
    let [label, delete, down, up] = [
        "kubectl label deployment web tier=front",
        "kubectl delete configmap prices",
        "kubectl scale deployment web --replicas=0",
        "kubectl scale deployment web --replicas=1",
    ];
    enter(&mut world, label, 2);
    enter(&mut world, delete, 2);
    assert_eq!(failed(&world), 0);

    // Stopping the traffic does not hide an outage.
    world.apply(&Input::Traffic { namespace: "default".into(), service: "web".into(), is_on: false });
    enter(&mut world, down, 10);
    enter(&mut world, up, 10);
    let count = failed(&world);
    assert!((30..70).contains(&count), "{count}");
    // The nodes forget requests, but the count stays.
    world.run_until(world.now() + 270 * SECOND);
    assert_eq!(failed(&world), count);

    let debrief = world.debrief("Give the Deployment web a label.");
    assert!(debrief.traffic.ends_with(&format!("{count} of them failed.")), "{debrief:?}");
    assert_eq!(commands(&debrief.outages), [down], "{debrief:?}");
    assert_eq!(commands(&debrief.needless), [delete, down], "{debrief:?}");
    assert_eq!(commands(&debrief.changes), [label, up], "{debrief:?}");
    assert!(
        debrief.changes[0].text.ends_with("set metadata.labels.tier of the Deployment web to front."),
        "{debrief:?}"
    );
    // A lab that asks for the detour does not count it as needless.
    assert_eq!(commands(&world.debrief("Scale web down and up, and delete prices.").needless), [""; 0]);
}
