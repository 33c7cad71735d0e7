//! What somebody who is lost gets: `help`, `man`, and the notes that answers and traps lead to.

use crate::{etcd, kubernetes};
use calendar::micros::SECOND;
use world::World;

const SOURCE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../machine/tips/src");

fn output(world: &mut World, script: &str) -> (Option<i32>, String) {
    let job = world.begin(script);
    world.run_while(world.now() + 10 * SECOND, &mut || job.code().is_none());
    (job.code(), String::from_utf8_lossy(&job.stdout()).into_owned())
}

#[test]
fn help_begins_with_five_commands_that_work_here() {
    let mut cluster = kubernetes();
    let pod = "kubectl exec deploy/web -- bash -c";
    for (mut world, place, first) in [
        (etcd(), "eval", "etcdctl"),
        (cluster.fork(), "eval", "kubectl"),
        (cluster.fork(), "ssh worker1", "systemctl"),
        (cluster.fork(), pod, "hostname"),
    ] {
        let (_, help) = output(&mut world, &format!("{place} help"));
        let suggested = help.lines().skip(1).take_while(|line| !line.is_empty());
        let commands: Vec<&str> = suggested.filter_map(|line| line.trim().split("  ").next()).collect();

        assert!(commands.len() == 5 && commands[0].starts_with(first), "{help}");
        for command in commands {
            assert_eq!(output(&mut world, &format!("{place} \"{command}\"")).0, Some(0), "{place} {command}");
        }
    }

    let (_, help) = output(&mut cluster, "help");
    assert!(help.contains(" kubeadm ") && !help.contains("kube-apiserver"), "{help}");
}

#[test]
fn man_shows_the_help_of_a_program() {
    let mut world = etcd();
    for (words, part) in [
        ("grep", "-i, --ignore-case"),
        ("1 ls", "ls - lists files"),
        ("systemctl", "Common commands:"),
        ("etcdctl-put", "--lease"),
        ("etcdctl lease", "keep-alive"),
        ("tac", "Usage: tac"),
    ] {
        let (code, page) = output(&mut world, &format!("man {words}"));
        assert!(code == Some(0) && page.contains(part), "{words}: {page}");
    }
    assert_eq!(output(&mut world, "man kubectl").0, Some(16));
}

#[test]
fn questions_and_traps_only_lead_to_notes_that_exist() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content");
    let content = provers::content::of(folder.as_ref()).expect("the content is valid");
    let read = |path: &str| std::fs::read_to_string(format!("{SOURCE}/{path}")).expect("the file exists");

    let tasks = read("questions/tasks.txt");
    let traps = sample::entries(format!("{SOURCE}/traps"));
    let traps: String = traps.iter().map(|file| std::fs::read_to_string(file).unwrap()).collect();

    let of_tasks = tasks.lines().filter_map(|line| line.rsplit(" | ").next());
    let of_traps = traps.split(".see(\"").skip(1).filter_map(|rest| rest.split('"').next());
    for slug in of_tasks.chain(of_traps) {
        assert!(content.notes.iter().any(|(_, note)| note.slug == slug), "there is no note {slug}");
    }
}
