//! A flag or setting is only marked as simulated if the sweep or a case in `proofs/` runs it absent, right and wrong.
//! docs/internals/notices.md describes the format of a case.

use crate::sweep::{compare, data, run, write};
use protocol::Nodes;
use std::cell::OnceCell;
use std::process::Command;
use world::World;

/// The files with cases, and the number of control plane nodes for each. The real programs can run the first three.
const CASES: [(&str, u8); 5] = [("loopback", 1), ("etcd", 1), ("cluster", 1), ("nodes", 1), ("members", 3)];
const VARIANTS: [&str; 3] = ["absent", "right", "wrong"];
/// The ways to run etcd besides a static pod, and the ways to give it its settings. See `etcd.sh`.
const WAYS: [&str; 5] = ["shell", "unit", "pod", "statefulset", "podman"];
const SOURCES: [&str; 3] = ["flags", "variables", "file"];
/// The files of the sweep that do not have the name of their subject in the ledger.
const SUBJECTS: [(&str, &str); 7] = [
    ("10-containerd-net.conflist", "CNI"),
    ("10-kubeadm.conf", "kubelet.service"),
    ("config.conf", "KubeProxyConfiguration"),
    ("config.yaml", "KubeletConfiguration"),
    ("kubeconfig.conf", "kubeconfig"),
    ("kubelet.conf", "kubeconfig"),
    ("scheduler.conf", "kubeconfig"),
];
/// The end of the result of a run that has given a notice.
const NOTICE: &str = " (notice)";

/// The runs in a file, each as its name and its script.
fn runs(file: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for case in data(&format!("proofs/{file}.txt")).split("\n\n") {
        let (heads, body): (Vec<&str>, Vec<&str>) = case.lines().partition(|line| line.starts_with("== "));
        for head in heads {
            let [title, right, wrong] = head[3..].split(" | ").collect::<Vec<_>>()[..] else { panic!("{head}") };
            let (subject, name) = title.split_once(' ').expect(head);
            for (variant, value) in VARIANTS.into_iter().zip(["", right, wrong]) {
                let script = format!("SUBJECT={subject} NAME={name} VALUE=\"{value}\"\n{}\n", body.join("\n"));
                all.push((format!("{title} {variant}"), script));
            }
        }
    }
    all
}

fn in_one_line(output: &str) -> String {
    if output.trim().is_empty() { "-".to_owned() } else { output.split_whitespace().collect::<Vec<_>>().join(" ") }
}

/// The shell functions for a file with cases of etcd.
fn etcd_prelude(file: &str, way: &str, source: &str) -> String {
    let for_three = if file == "cluster" { data("proofs/cluster.sh") } else { String::new() };
    format!("WAY={way} SOURCE={source}\n{}{for_three}", data("proofs/etcd.sh"))
}

/// The runs in a file, each with the functions that it needs. `prelude` has those for all programs but etcd.
fn scripts(file: &str, prelude: &str, etcd_way: &str) -> Vec<(String, String)> {
    let prelude = match file {
        "etcd" => etcd_prelude(file, etcd_way, "flags"),
        // `members.txt` has three static pods.
        "cluster" => etcd_prelude(file, "shell", "flags"),
        _ => data(prelude),
    };
    runs(file).into_iter().map(|(name, script)| (name, prelude.clone() + &script)).collect()
}

fn prepared_world(control_planes: u8) -> World {
    let nodes = Nodes::new(control_planes, 1);
    let mut world = World::at_work(1, nodes, &machine::maker(), world::Kubernetes::kubeadm()).expect("a cluster");
    world.stop_hashing();
    run(&mut world, &format!("{}; bash prepare.sh", write("prepare.sh", &data("prepare.sh"))));
    world
}

/// The result of a script in a fork.
fn result(world: &World, script: &str) -> String {
    let (output, has_notice) =
        run(&mut world.fork(), &format!("{}; bash case.sh 2> /dev/null", write("case.sh", script)));
    in_one_line(&output) + if has_notice { NOTICE } else { "" }
}

fn simulate(is_selected: &dyn Fn(usize) -> bool) {
    let worlds: [OnceCell<World>; 2] = Default::default();
    let of = |(file, planes)| {
        scripts(file, "proofs/simulated.sh", "static").into_iter().map(move |(name, script)| (name, (planes, script)))
    };
    let all: Vec<_> = CASES.into_iter().flat_map(of).collect();
    compare("proofs/results.txt", &all, is_selected, &|(control_planes, script)| {
        result(worlds[usize::from(*control_planes > 1)].get_or_init(|| prepared_world(*control_planes)), script)
    });
}

fn real_scripts() -> Vec<(String, String)> {
    CASES[..3].iter().flat_map(|(file, _)| scripts(file, "proofs/real.sh", "shell")).collect()
}

/// Whether the right value has an effect that neither its absence nor a wrong value has, and gives no notice. The
/// absence can give a notice instead.
fn has_case(results: &str, subject: &str, name: &str) -> bool {
    let result = |variant| results.lines().find_map(|line| line.strip_prefix(&format!("{subject} {name} {variant}: ")));
    let [Some(absent), Some(right), Some(wrong)] = VARIANTS.map(result) else { return false };
    !right.ends_with(NOTICE) && absent != right && wrong.trim_end_matches(NOTICE) != right
}

/// Whether the removal or a wrong value breaks a check of the sweep, and the other one does too or is harmless.
fn is_swept(results: &str, subject: &str, name: &str) -> bool {
    let result = |line: &'_ str| {
        let [place, own, edit, result, ..] = line.split(' ').collect::<Vec<_>>()[..] else { return None };
        let (file, _) = place.split_once(':')?;
        let of = SUBJECTS.iter().find(|(known, _)| *known == file).map_or(file.trim_end_matches(".yaml"), |(_, of)| of);
        (of == subject && name.rsplit('.').next() == Some(own) && edit != "misspelt:").then(|| result.to_owned())
    };
    let found: Vec<String> = results.lines().filter_map(result).collect();
    found.iter().any(|result| result == "breaks") && found.iter().all(|result| result != "notice")
}

#[test]
fn every_simulated_flag_and_setting_has_a_proof() {
    let (swept, cases) = (data("results.txt"), data("proofs/results.txt"));
    let marks = ledger::FLAGS.iter().chain(ledger::SETTINGS);
    let names = marks.flat_map(|marks| marks.simulated.split_whitespace().map(|name| (marks.subject, name)));
    let unproven: Vec<_> =
        names.filter(|(of, name)| !is_swept(&swept, of, name) && !has_case(&cases, of, name)).collect();
    assert!(unproven.is_empty(), "add a case to testdata/sweep/proofs, or mark these as gaps: {unproven:?}");
}

#[test]
fn cases_have_their_recorded_results() {
    simulate(&sample::one_in(31));
}

#[test]
fn etcd_has_the_same_results_wherever_it_runs() {
    let recorded = data("proofs/results.txt");
    let world = prepared_world(1);
    let is_selected = sample::one_in(43);

    let mut differences = Vec::new();
    let all = ["etcd", "cluster"].into_iter().flat_map(|file| runs(file).into_iter().map(move |run| (file, run)));
    let all: Vec<_> = all.collect();
    let all = all.iter().enumerate().flat_map(|case| WAYS.into_iter().map(move |way| (case, way)));
    for (number, ((position, (file, (name, script))), way)) in
        all.enumerate().filter(|(number, _)| is_selected(*number))
    {
        // The variants of a case have the same source, and each way gets all sources.
        let source = SOURCES[(position / VARIANTS.len() + number % WAYS.len()) % SOURCES.len()];
        let line = format!("{name}: {}", result(&world, &(etcd_prelude(file, way, source) + script)));
        if !recorded.lines().any(|known| known == line) {
            differences.push(format!("{way} with {source}: {line}"));
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn the_recorded_results_are_those_of_the_real_programs() {
    let (results, real) = (data("proofs/results.txt"), data("proofs/real.txt"));
    results.lines().zip(real.lines()).for_each(|(simulated, real)| assert_eq!(simulated, real));
    assert_eq!(real.lines().count(), real_scripts().len());
}

#[test]
#[ignore = "needs etcd and the servers of Kubernetes on the PATH"]
fn real_programs_have_their_recorded_results() {
    compare("proofs/real.txt", &real_scripts(), &|_| true, &|script| {
        let ran = Command::new("bash").arg("-c").arg(script).output().expect("bash runs");
        in_one_line(&String::from_utf8_lossy(&ran.stdout))
    });
}
