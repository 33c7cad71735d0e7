//! "Why?" names every fault that a button of the page can cause, and no other cause.

use crate::why::ask;
use crate::why_clients::{check, etcd, kubernetes};
use calendar::micros::SECOND;
use machine_api::why::Question;
use protocol::{Fault, Input, Nodes, Step};
use sim::Random;
use why::Scene;
use world::{Kubernetes, World};

const OF_PROCESS: &[Fault] = &[Fault::Stop, Fault::Kill, Fault::Pause, Fault::CutOff];
/// Outside of a control plane, a member has no Stop.
const OF_MEMBER: &[Fault] = &[
    Fault::Stop,
    Fault::Kill,
    Fault::Pause,
    Fault::CutOff,
    Fault::CutOutgoing,
    Fault::CutIncoming,
    Fault::SlowDisk,
    Fault::StopClock,
];
/// How long a fault stands before the next one and before the question, in seconds.
const DELAYS: [u64; 5] = [0, 1, 5, 20, 70];

/// Something with buttons.
struct Target {
    /// Its name in an input.
    name: String,
    /// What an answer may call it.
    titles: Vec<String>,
    /// The node without which it does not run.
    node: String,
    faults: &'static [Fault],
}

/// A fault that was drawn.
struct Press {
    input: Input,
    /// The ways in which an answer can name it.
    deeds: Vec<String>,
}

fn members(world: &World, is_supervised: bool) -> Vec<Target> {
    let target = |name: String| Target {
        titles: vec![format!("the member {name}"), format!("the etcd member on {name}")],
        node: name.clone(),
        faults: if is_supervised { OF_MEMBER } else { &OF_MEMBER[1..] },
        name,
    };
    world.members().into_iter().map(|member| target(member.name)).collect()
}

fn components(nodes: Nodes) -> Vec<Target> {
    let mut all = Vec::new();
    for index in 0..nodes.count() {
        let node = nodes.name(index);
        let mut add = |name, title, faults| all.push(Target { name, titles: vec![title], node: node.clone(), faults });

        add(format!("node {node}"), format!("the machine {node}"), &[Fault::Stop][..]);
        for program in ["kubelet", "container runtime", "kube-proxy"] {
            add(format!("{program} {node}"), format!("the {program} of {node}"), OF_PROCESS);
        }

        let programs = [
            ("kube-apiserver", "API server"),
            ("kube-scheduler", "scheduler"),
            ("kube-controller-manager", "controller manager"),
        ];
        let place = if nodes.is_highly_available() { format!(" on {node}") } else { String::new() };
        for (program, title) in programs.into_iter().filter(|_| Nodes::is_control_plane(&node)) {
            add(nodes.process(program, &node), format!("the {title}{place}"), OF_PROCESS);
        }
    }

    if nodes.is_highly_available() {
        let (name, titles) = ("load balancer".to_owned(), vec!["the load balancer".to_owned()]);
        all.push(Target { node: name.clone(), name, titles, faults: OF_PROCESS });
    }
    all
}

fn press(target: &Target, fault: Fault) -> Press {
    let deed = |title: &String| match fault {
        Fault::Kill => format!("you killed {title} with"),
        Fault::Pause => format!("you paused {title} with"),
        Fault::CutOff | Fault::CutIncoming | Fault::CutOutgoing => format!("you cut {title} off"),
        Fault::SlowDisk => format!("you slowed down the disk of {title} with"),
        Fault::StopClock => format!("you stopped the clock of {title} with"),
        _ => format!("you stopped {title} with"),
    };
    Press {
        input: Input::Fault { component: target.name.clone(), fault },
        deeds: target.titles.iter().map(deed).collect(),
    }
}

fn cut(one: &str, other: &str) -> Press {
    let deeds =
        [(one, other), (other, one)].map(|(one, other)| format!("you cut the link between {one} and {other} with"));
    Press { input: Input::Link { one: one.into(), other: other.into(), is_cut: true }, deeds: deeds.into() }
}

/// One to four faults. No two are on the same node, and no link belongs to a member that is cut off, because one would
/// take the place of the other.
fn draw(random: &mut Random, targets: &[Target], members: &[String]) -> Vec<Press> {
    let mut pick = |count: usize| random.below(count as u64) as usize;
    let links = if members.len() > 1 { pick(3) + pick(2) } else { 0 };
    let count = pick(2) + usize::from(links == 0);

    let (mut presses, mut nodes, mut isolated) = (Vec::new(), Vec::new(), Vec::new());
    for _ in 0..count {
        let target = &targets[pick(targets.len())];
        let fault = target.faults[pick(target.faults.len())];
        if !nodes.contains(&&target.node) {
            nodes.push(&target.node);
            presses.push(press(target, fault));
        }
        if matches!(fault, Fault::CutOff | Fault::CutIncoming | Fault::CutOutgoing) {
            isolated.push(&target.name);
        }
    }

    let mut pairs = Vec::new();
    for (position, one) in members.iter().enumerate() {
        let others = members[position + 1..].iter();
        pairs.extend(others.filter(|other| !isolated.contains(&one) && !isolated.contains(other)).map(|it| (one, it)));
    }
    for _ in 0..links.min(pairs.len()) {
        let (one, other) = pairs.swap_remove(pick(pairs.len()));
        presses.insert(pick(presses.len() + 1), cut(one, other));
    }
    presses
}

/// A supervisor starts a killed process again, and the kubelet also a stopped kube-proxy.
fn has_passed(world: &World, press: &Press) -> bool {
    let Input::Fault { component, fault: Fault::Kill | Fault::Stop } = &press.input else { return false };
    world.process(component).is_some_and(why::Process::works)
}

/// Draws faults in copies of a world, and compares each answer with them.
fn check_draws(origin: &World, targets: &[Target], draws: u64) {
    let members: Vec<String> = origin.members().into_iter().map(|member| member.name).collect();
    let (mut standing, mut failures) = (0, Vec::new());

    for seed in sample::seeds(draws) {
        let (mut world, mut random) = (origin.fork(), Random::new(seed));
        let presses = draw(&mut random, targets, &members);
        for press in &presses {
            world.apply(&press.input);
            world.run_until(world.now() + DELAYS[random.below(DELAYS.len() as u64) as usize] * SECOND + 1);
        }

        let answers = world.investigate(&Question::Cluster).expect("it has an answer");
        let steps: Vec<&Step> = answers.iter().flat_map(|why| &why.steps).collect();
        let names = |step: &Step, press: &Press| press.deeds.iter().any(|deed| step.text.contains(deed));
        let lasting: Vec<&Press> = presses.iter().filter(|press| !has_passed(&world, press)).collect();
        standing += lasting.len();

        let unnamed = lasting.iter().filter(|press| !steps.iter().any(|step| names(step, press)));
        let is_deed = |step: &Step| step.text.starts_with("At ") || step.text.starts_with("The setup");
        let invented = steps.iter().filter(|step| is_deed(step) && !presses.iter().any(|press| names(step, press)));
        let mut mistakes: Vec<String> = unnamed.map(|press| format!("unnamed: {}", press.deeds[0])).collect();
        let is_guess = |step: &&&Step| ["no record", "it logs"].iter().any(|it| step.text.contains(it));
        mistakes.extend(invented.chain(steps.iter().filter(is_guess)).map(|step| format!("false: {}", step.text)));

        let inputs: Vec<&Input> = presses.iter().map(|press| &press.input).collect();
        let text: Vec<&str> = steps.iter().map(|step| step.text.as_str()).collect();
        println!("seed {seed}: {inputs:?}\n  {}", text.join("\n  "));
        failures.extend(mistakes.iter().map(|mistake| format!("seed {seed}: {mistake}")));
    }
    println!("{standing} faults stood at the time of the question");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn random_faults_of_etcd_are_named() {
    let world = etcd();
    check_draws(&world, &members(&world, false), 100);
}

#[test]
fn random_faults_in_the_diagram_are_named() {
    let world = kubernetes();
    let mut targets = components(Nodes::FEW);
    targets.extend(members(&world, true));
    check_draws(&world, &targets, 30);
}

#[test]
fn random_faults_of_three_control_planes_are_named() {
    let nodes = Nodes::HIGHLY_AVAILABLE;
    let world = World::at_work(7, nodes, &machine::maker(), Kubernetes::kubeadm()).expect("it starts");
    let mut targets = components(nodes);
    targets.extend(members(&world, true));
    check_draws(&world, &targets, 6);
}

#[test]
fn cut_links_explain_a_failed_write_and_promise_no_election() {
    let world = &mut etcd();
    for (one, other) in [("etcd-0", "etcd-1"), ("etcd-2", "etcd-0")] {
        world.apply(&cut(one, other).input);
    }
    ask(world, "sleep 5");
    check(
        world,
        "etcdctl put a 1",
        "`etcd-0` has no leader|reaches 2 of the 3|cut between etcd-0 and etcd-1, and between etcd-0 and etcd-2",
    );

    world.apply(&cut("etcd-1", "etcd-2").input);
    let answer = check(world, "etcdctl put a 1", "no member reaches|you cut the link between etcd-1 and etcd-2");
    assert!(!answer.contains("election"));

    for (one, other) in [("etcd-0", "etcd-1"), ("etcd-0", "etcd-2"), ("etcd-1", "etcd-2")] {
        world.apply(&Input::Link { one: one.into(), other: other.into(), is_cut: false });
    }
    check(world, "sleep 10; etcdctl put a 1", "has checked that all members run and reach each other");
}

#[test]
fn each_fault_of_one_member_is_named() {
    let world = &mut etcd();
    for fault in [Fault::SlowDisk, Fault::CutIncoming, Fault::Pause] {
        world.apply(&Input::Fault { component: "etcd-2".into(), fault });
    }
    check(world, "sleep 5", "you paused|you cut the member etcd-2 off|you slowed down the disk");
}

#[test]
fn only_an_experiment_promises_that_waiting_helps() {
    let world = &mut kubernetes();
    world.apply(&Input::Fault { component: "kubelet worker1".into(), fault: Fault::Kill });
    check(world, "true", "has not started it again yet|you killed|In a copy of the cluster, the fault ends by itself");
}
