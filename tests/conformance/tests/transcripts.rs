//! Transcripts: lines that you type in a simulated world, with what they print. Each file is a test.
//!
//! A file starts with comments that say where its output comes from. Each section starts with `== TITLE`. A line after
//! `$ ` is followed by its standard output, its standard error without the client library's log lines, and `[N]` for an
//! exit code other than 0. A line after `! ` is an operation on a server.
//!
//! The sections of a file in `kubernetes/` run in one cluster, one after the other. Each section in `etcd/` gets a new
//! cluster, and its title starts with `RELEASE, MEMBERS:`. `tls` instead of the number of members stands for a single
//! member secured by kubeadm. The sections of a file in `machines/` share the plain machines `desk`, `brain` and `hand`.
//!
//! If `KUBARIUM_REWRITE` is set, the tests write the actual output into their files, for you to review.

#![forbid(unsafe_code)]

use std::fmt::Write;
use std::path::Path;
use std::{env, fs};

use libtest_mimic::{Arguments, Failed, Trial};
use world::{Operation, World, WorldSetup};

/// The time limit for a line, in microseconds of world time.
const LINE_LIMIT: u64 = 100_000_000;
/// Membership changes are only allowed once a cluster has been healthy for this long, in microseconds.
const QUIET: u64 = 6_000_000;

/// The sections of a file, as their titles and texts.
type Sections<'a> = [(&'a str, &'a str)];

/// Runs sections one by one, and yields the resulting text of each.
type Replay = for<'a> fn(&'a Sections) -> Box<dyn Iterator<Item = String> + 'a>;

fn main() {
    let mut trials = Vec::new();
    for (folder, replay) in [
        ("etcd", replay_with_etcd as Replay),
        ("kubernetes", replay_with_kubernetes),
        ("machines", replay_with_machines),
    ] {
        let files = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("transcripts").join(folder));
        for file in files.expect("the transcripts are part of the project") {
            let path = file.expect("the folder is readable").path();
            let name = format!("{folder}::{}", path.file_stem().unwrap_or_default().display());
            trials.push(Trial::test(name, move || check(&path, replay)));
        }
    }
    trials.sort_by(|one, other| one.name().cmp(other.name()));
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}

fn check(path: &Path, replay: Replay) -> Result<(), Failed> {
    let text = fs::read_to_string(path)?;
    let starts: Vec<usize> = text.match_indices("\n== ").map(|(at, _)| at + 1).chain([text.len()]).collect();
    let sections: Vec<(&str, &str)> =
        starts.windows(2).filter_map(|ends| text[ends[0] + "== ".len()..ends[1]].split_once('\n')).collect();
    if !text.starts_with('#') || sections.is_empty() {
        return Err("a transcript needs a comment and at least one section".into());
    }
    let mut actual = text[..starts[0]].to_owned();
    for ((title, _), shown) in sections.iter().zip(replay(&sections)) {
        let _ = write!(actual, "== {title}\n{shown}");
        if has_failed(&text, &actual) {
            break;
        }
    }
    if is_rewriting() {
        return Ok(fs::write(path, actual)?);
    }
    if actual == text {
        return Ok(());
    }
    let same = text.lines().zip(actual.lines()).take_while(|(expected, actual)| expected == actual).count();
    let from_there = |text: &str| text.lines().skip(same).take(8).collect::<Vec<_>>().join("\n");
    let (expected, actual) = (from_there(&text), from_there(&actual));
    Err(format!("{}:{}\n--- expected\n{expected}\n--- actual\n{actual}", path.display(), same + 1).into())
}

fn is_rewriting() -> bool {
    env::var_os("KUBARIUM_REWRITE").is_some()
}

/// Whether to stop: after the first difference, the following lines would start from a wrong state.
fn has_failed(expected: &str, so_far: &str) -> bool {
    !expected.starts_with(so_far) && !is_rewriting()
}

fn replay_with_etcd<'a>(sections: &'a Sections) -> Box<dyn Iterator<Item = String> + 'a> {
    let replay = |(title, transcript): &(&str, &str)| {
        let (release, rest) = title.split_once(", ").expect("a title begins with a release");
        let members = rest.split(':').next().expect("a title says how many members");
        let tls = members == "tls";
        let members = if tls { 1 } else { members.parse().expect("a number of members") };
        let setup = WorldSetup { version: release.into(), tls, ..WorldSetup::of_members(members) };
        let mut world = World::new(1, &setup, &machine::maker());
        assert!(world.wait_until_settled(30_000_000), "{title}: no leader");
        let until = world.now() + QUIET;
        world.run_until(until);
        play(&mut world, title, transcript)
    };
    Box::new(sections.iter().map(replay))
}

fn replay_with_kubernetes<'a>(sections: &'a Sections) -> Box<dyn Iterator<Item = String> + 'a> {
    let setup = WorldSetup::of_nodes(protocol::Nodes::FEW);
    let mut world = World::new(1, &setup, &machine::maker());
    assert!(world.wait_until_settled(30_000_000), "no leader");
    world.place(kube_cluster::placed(&world.etcd(), setup.epoch, kube_cluster::Layout::of(protocol::Nodes::FEW)));
    world.wait_until_quiet(3_000_000, 120_000_000);
    Box::new(sections.iter().map(move |(title, transcript)| {
        let shown = play(&mut world, title, transcript);
        // The check can let time pass, which the next section must not notice.
        invariants::check(&mut world.fork()).unwrap_or_else(|what| panic!("{title}: {what}"));
        shown
    }))
}

fn replay_with_machines<'a>(sections: &'a Sections) -> Box<dyn Iterator<Item = String> + 'a> {
    let lab = protocol::LabSetup { kubernetes: protocol::Nodes::plain("desk,brain,hand").ok(), ..Default::default() };
    let mut world =
        World::of_lab(1, &lab, &machine::maker(), Some(world::Kubernetes::kubeadm())).expect("it has no steps");
    Box::new(sections.iter().map(move |(title, transcript)| play(&mut world, title, transcript)))
}

/// Runs the lines of a section, and returns them with their output.
fn play(world: &mut World, title: &str, transcript: &str) -> String {
    let session = world.log_in();
    let mut shown = String::new();
    for line in transcript.lines() {
        if has_failed(transcript, &shown) {
            break;
        }
        if let Some(words) = line.strip_prefix("! ") {
            let mut words = words.split(' ').map(str::to_owned);
            let op = words.next().unwrap_or_default();
            let operation = Operation::parse(&op, &words.collect::<Vec<_>>());
            world.operate(&operation.unwrap_or_else(|| panic!("{title}: {line}")));
            let until = world.now() + QUIET;
            world.run_until(until);
            let _ = writeln!(shown, "{line}");
        }
        let Some(line) = line.strip_prefix("$ ") else { continue };
        let job = world.exec(line, session);
        let until = world.now() + LINE_LIMIT;
        world.run_while(until, &mut || job.code().is_none());
        let (stdout, stderr) = (job.stdout(), job.stderr());
        let errors = String::from_utf8_lossy(&stderr);
        let _ = write!(shown, "$ {line}\n{}", String::from_utf8_lossy(&stdout));
        errors.lines().filter(|line| !line.starts_with('{') && !line.is_empty()).for_each(|line| {
            let _ = writeln!(shown, "{line}");
        });
        match job.code() {
            Some(0) => {}
            code => {
                let _ = writeln!(shown, "[{}]", code.map_or("no end".to_owned(), |code| code.to_string()));
            }
        }
    }
    shown
}
