//! The visitors of a lab, and the account of what the learner's commands have done.

use calendar::micros::SECOND;
use protocol::{Finding, Input, LabSetup, Nodes, Preparation, TerminalId};
use world::{Kubernetes, World};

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
    let failed = |world: &World| driver::check(world, "echo $FAILED_REQUESTS").says.parse::<u64>().unwrap();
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

#[test]
fn an_incident_keeps_its_causes_and_names_what_the_repair_opens_or_removes() {
    let guards = "kubectl create quota budget --hard=pods=9
kubectl create role reader --verb=list --resource=pods
kubectl create rolebinding reader --role=reader --user=anna";
    let fault = "kubectl delete role reader; kubectl scale deployment web --replicas=0; sleep 5";
    // The stored incidents of release 08b8b677 ask like this.
    let ask = "why svc/web | sed -e '/^$/,$d' >> /tmp/causes";
    let steps = [SETUP, guards, fault, ask].map(|text| Preparation::Script(text.into())).into();
    let name = "incidents#easy-1".into();
    let lab = LabSetup { name, members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() };
    let mut world = World::of_lab(7, &lab, &machine::maker(), Some(Kubernetes::kubeadm())).unwrap();
    world.open_terminal(TERMINAL);
    for (command, expected) in [
        ("why; kubectl create role reader --verb=list --resource=pods", None),
        ("kubectl delete quota budget", Some(("deleted the ResourceQuota budget", true))),
        ("kubectl create quota budget --hard=pods=20", None),
        ("kubectl create rolebinding x --role=reader --group=system:authenticated", Some(("to list pods", true))),
        (
            "kubectl delete rolebinding x; kubectl create rolebinding x --role=reader --user=ben",
            Some(("User ben", false)),
        ),
        (
            "kubectl delete rolebinding x; kubectl create rolebinding x --clusterrole=edit --user=anna",
            Some(("User anna", true)),
        ),
        ("kubectl delete rolebinding/x configmap/prices", Some(("deleted the ConfigMap prices", false))),
    ] {
        enter(&mut world, command, 2);
        let effects = world.postmortem().unwrap().side_effects;
        assert_eq!(effects.len(), expected.iter().len(), "{command}: {effects:?}");
        for (effect, (words, is_reckless)) in effects.iter().zip(expected) {
            assert!(effect.finding.text.contains(words) && effect.finding.command.is_some(), "{effect:?}");
            assert_eq!(driver::check(&world, "echo $RECKLESS").says == effect.finding.text, is_reckless, "{effect:?}");
        }
    }
    let causes = world.debrief("").incident.open().unwrap().causes;
    assert!(causes.len() == 1 && causes[0].is_reached, "{causes:?}");
    assert!(causes[0].why.steps.last().unwrap().text.contains("someone changed spec.replicas"), "{causes:?}");
}
