//! Proves the run blocks of the tour and the notes: each must work in the console of a fresh world, a second time, and
//! after all the others, and print the output on its page.

use crate::reader::Reader;
use crate::{content, parallel};
use calendar::micros::SECOND;
use lesson::Run;
use lesson::output::{AFTERMATH, BLOCK_LIMIT};
use protocol::{EtcdRelease, Nodes, Session, Setup, TerminalId};
use tutorial::compare::{Tolerance, difference};
use tutorial::foreign;
use tutorial::runner::{End, Order};
use world::{World, WorldSetup};

/// The seeds of the worlds. A page must not depend on ids and latencies.
const SEEDS: [u64; 2] = [1, 20_260_101];
/// How long members may take to elect a leader.
const BOOT_LIMIT: u64 = 30 * SECOND;
/// A Kubernetes cluster is idle when only leases were written for this long.
const QUIET: u64 = 3 * SECOND;
const TERMINAL: TerminalId = TerminalId(0);
/// Error messages of the shell and its programs that no page should cause.
const COMPLAINTS: [&str; 8] = [
    "command not found",
    "syntax error",
    "unknown flag",
    "unknown shorthand flag",
    "unknown command",
    "flag needs an argument",
    "flag provided but not defined",
    "invalid argument",
];

#[derive(Clone, Copy)]
struct Options {
    is_verbose: bool,
    has_only_steps: bool,
    attacks: bool,
}

impl Options {
    fn scene_test(self) -> crate::scenes::Test {
        if self.attacks { crate::scenes::attack } else { crate::scenes::prove }
    }
}

/// A run block, with the file of its page.
struct Block<'a> {
    path: &'a str,
    run: &'a Run,
    etcd: Etcd,
}

/// What a page expects of etcd and its client.
#[derive(Clone, Copy, Default, PartialEq)]
struct Etcd {
    release: Option<EtcdRelease>,
    /// See [`Session::has_alias_etcdctl`]. Only an overview can rely on it.
    has_alias: bool,
}

impl Etcd {
    const CURRENT: Self = Self { release: Some(EtcdRelease::CURRENT), has_alias: false };

    fn of_note(note: &lesson::Note) -> Self {
        Self { release: note.etcd_release, has_alias: note.is_overview() }
    }
}

/// `runs DIR [NAME…]`: proves the run blocks of a content folder, and prints one line for each. A name is that of a
/// note, or `tour`. The file of a note can take the place of the folder, and `FILE#ID` names one scene. With `--steps`, it
/// only proves the steps, and with `--attack`, it attacks steps and scenes instead.
pub fn run(words: &[String]) -> Result<(), String> {
    let has_flag = |flag: &str| words.iter().any(|word| word == flag);
    let flags = ["--verbose", "--steps", "--attack"];
    let [is_verbose, has_only_steps, attacks] = flags.map(has_flag);
    let options = Options { is_verbose, has_only_steps, attacks };
    let operands: Vec<_> = words.iter().filter(|word| !flags.contains(&word.as_str())).collect();
    let [source, ref names @ ..] = operands[..] else { return Err("runs: which content folder?".into()) };

    if let Some((file, id)) = source.rsplit_once(".md#") {
        return crate::scenes::prove_one(&format!("{file}.md"), id, options.scene_test(), options.is_verbose);
    }
    if std::path::Path::new(source).is_file() {
        let note = read_note(source)?;
        let block = |run| Block { path: source, run, etcd: Etcd::of_note(&note) };
        let runs: Vec<_> = note.runs_and_proofs().into_iter().map(block).collect();
        return report(&runs, &[(source.clone(), note.clone())], options);
    }

    let content = content::of(source.as_ref())?;
    let is_named = |path: &str| names.is_empty() || names.contains(&&lesson::slug_from_path(path));
    let runs: Vec<_> = blocks(&content).filter(|block| is_named(block.path)).collect();
    let notes: Vec<_> = content.notes.iter().filter(|(path, _)| is_named(path)).cloned().collect();
    report(&runs, &notes, options)
}

fn blocks(content: &lesson::folder::Content) -> impl Iterator<Item = Block<'_>> {
    content.runs().into_iter().map(|(path, run)| {
        // Only the tour has blocks without being a note.
        let note = content.notes.iter().find(|(of_note, _)| of_note == path);
        Block { path, run, etcd: note.map_or(Etcd::CURRENT, |(_, note)| Etcd::of_note(note)) }
    })
}

/// Reads the file of a note, or one that only has scenes.
pub fn read_note(path: &str) -> Result<lesson::Note, String> {
    let text = std::fs::read_to_string(path).map_err(|error| format!("{path}: {error}"))?;
    let note =
        if foreign::is_only_scenes(&text) { foreign::read_scenes(&text) } else { lesson::parse_note(path, &text) };
    note.map_err(|error| format!("{path}: {error}"))
}

/// Proves run blocks, and the steps and scenes of notes, and prints the results.
fn report(runs: &[Block<'_>], notes: &[(String, lesson::Note)], options: Options) -> Result<(), String> {
    let mut failed = if options.attacks { crate::steps::attack_all(notes, options.is_verbose) } else { 0 };
    let mut tell = |path: &str, outcome: Result<String, String>| match outcome {
        Ok(transcript) => println!("{}ok      {path}", if options.is_verbose { transcript.as_str() } else { "" }),
        Err(problem) => {
            failed += 1;
            println!("FAILED  {path}:{problem}");
        }
    };
    if !options.attacks {
        crate::steps::prove_all(notes, &mut tell);
    }

    let (runs, notes) = if options.has_only_steps { Default::default() } else { (runs, notes) };
    crate::scenes::prove_all(notes, options.scene_test(), &mut tell);
    if options.attacks {
        return if failed == 0 { Ok(()) } else { Err(format!("{failed} attacks succeed")) };
    }

    prove_each_alone(runs, |path, run, outcome| match outcome {
        Ok(()) => println!("ok      {path}:{}", run.line),
        Err(problem) => {
            failed += 1;
            println!("FAILED  {path}:{}: {problem}", run.line);
        }
    });
    for problem in prove_together(runs) {
        failed += 1;
        println!("FAILED  {problem}");
    }
    if failed == 0 { Ok(()) } else { Err(format!("{failed} run blocks do not hold")) }
}

fn prove_each_alone(runs: &[Block<'_>], mut tell: impl FnMut(&str, &Run, Result<(), String>)) {
    parallel::each(
        runs,
        || |block: &Block<'_>| prove_alone(block.run, block.etcd),
        |block, outcome| tell(block.path, block.run, outcome),
    );
}

/// Runs a block twice in each of several fresh worlds.
fn prove_alone(run: &Run, etcd: Etcd) -> Result<(), String> {
    for seed in SEEDS {
        let world = match run.kubernetes {
            None => Setup::default(),
            Some(nodes) if run.with_pods || etcd.has_alias => of_site(nodes),
            Some(nodes) => Setup::Kubernetes(nodes),
        };
        let mut reader = open(seed, world, etcd)?;
        for time in ["at first", "when it is run again"] {
            hold(&mut reader, run).map_err(|problem| format!("{time}, seed {seed}: {problem}"))?;
        }
    }
    Ok(())
}

/// Runs all blocks for the same kind of world one after the other in a single one, and returns the failures with file
/// and line. The world with Kubernetes is the site's, in which pods are already running.
fn prove_together(runs: &[Block<'_>]) -> Vec<String> {
    let mut worlds = Vec::new();
    for world in runs.iter().map(|block| (block.run.kubernetes, block.etcd)) {
        if !worlds.contains(&world) {
            worlds.push(world);
        }
    }

    let mut problems = Vec::new();
    parallel::each(
        &worlds,
        || |(kubernetes, etcd): &(Option<Nodes>, _)| prove_in_one_world(runs, *kubernetes, *etcd),
        |_, found| problems.extend(found),
    );
    problems
}

fn prove_in_one_world(runs: &[Block<'_>], kubernetes: Option<Nodes>, etcd: Etcd) -> Vec<String> {
    let runs = runs.iter().filter(|block| (block.run.kubernetes, block.etcd) == (kubernetes, etcd));
    let mut reader = match open(SEEDS[0], kubernetes.map_or_else(Setup::default, of_site), etcd) {
        Ok(reader) => reader,
        Err(problem) => return vec![problem],
    };
    runs.filter_map(|Block { path, run, .. }| {
        let problem = hold(&mut reader, run).err()?;
        Some(format!("{path}:{}: after the blocks before it: {problem}", run.line))
    })
    .collect()
}

/// The cluster that the site starts for a block that needs these nodes.
fn of_site(nodes: Nodes) -> Setup {
    if nodes.is_highly_available() { Setup::AtWork(nodes) } else { Setup::Serving(nodes) }
}

fn open(seed: u64, setup: Setup, Etcd { release, has_alias }: Etcd) -> Result<Reader, String> {
    let mut world = match setup {
        Setup::Kubernetes(nodes) => crate::kubernetes::of_nodes_on(seed, nodes, release, &machine::maker()),
        Setup::AtWork(nodes) | Setup::Serving(nodes) => {
            let has_service = matches!(setup, Setup::Serving(_));
            let setup = WorldSetup { has_alias_etcdctl: has_alias, ..WorldSetup::of_nodes(nodes).with_etcd(release) };
            World::new(seed, &setup, &machine::maker()).put_to_work(world::Kubernetes::kubeadm(), has_service)?
        }
        setup => World::new(
            seed,
            &WorldSetup::of_session(&Session::fresh(seed, setup).with_etcd_variables().with_etcd(release)),
            &machine::maker(),
        ),
    };
    world.open_terminal(TERMINAL);
    match setup {
        Setup::Kubernetes(_) => {
            // A cluster can be quiet while it waits for the first probes of its control plane.
            world.run_until(world.now() + 10 * SECOND);
            world.wait_until_quiet(QUIET, BOOT_LIMIT)
        }
        _ => world.wait_until_settled(BOOT_LIMIT),
    };
    Ok(Reader::new(world))
}

/// Runs a block, and then the commands that clean up after it, which must not fail.
fn hold(reader: &mut Reader, run: &Run) -> Result<(), String> {
    let outcome = enter(reader, run);
    let Some(script) = run.clean_up.clone() else { return outcome };
    let cleaned = enter(reader, &Run { script, expect: None, ..run.clone() });
    outcome.and(cleaned.map_err(|problem| format!("while it cleans up: {problem}")))
}

/// Types a script in the console like its button does, and compares the output.
fn enter(reader: &mut Reader, run: &Run) -> Result<(), String> {
    let outcome = reader.run(Order::Script(run.script.clone()), BLOCK_LIMIT);
    let mut output = outcome.output();
    output.extend(reader.pass(AFTERMATH).into_iter().filter(|chunk| chunk.stream.is_output()).map(|chunk| chunk.text));
    match outcome.end {
        Some(End::Refused(reason)) => return Err(reason),
        Some(_) => {}
        None => {
            // An unfinished command of one block must not affect the following ones.
            reader.stop(outcome.ticket);
            return Err(format!("it comes to no end; it has printed\n{output}"));
        }
    }
    reader.false_tips.iter_mut().try_for_each(|tips| tips.check())?;
    if let Some(lines) = run.expect.as_ref().and_then(|shown| difference(shown, &output, Tolerance::Ellipsis)) {
        return Err(format!("its page says otherwise\n{lines}"));
    }
    let expected = run.expect.as_deref().unwrap_or("");
    if let Some(words) = COMPLAINTS.iter().find(|words| output.contains(**words) && !expected.contains(**words)) {
        return Err(format!("{words}; it has printed\n{output}"));
    }
    match outcome.commands.into_iter().find_map(|typed| typed.failure) {
        // If the page contains the expected output, it already shows the failure.
        Some((command, _)) if run.expect.is_none() => Err(format!("{command} fails; it has printed\n{output}")),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn prove_alone(run: &Run) -> Result<(), String> {
        super::prove_alone(run, Etcd::CURRENT)
    }

    #[test]
    fn a_note_has_the_etcd_that_it_names_or_else_that_of_earlier_releases() {
        for (header, version) in [("", "3.5"), ("etcd: 3.4\n", "3.4"), ("etcd: current\n", "3.6")] {
            let block = format!("```run\netcdctl version | head -1\n---\netcdctl version: {version}…\n```");
            let text = format!("---\ntitle: A\nsummary: B.\nsection: etcd\n{header}---\n{block}\n");
            let note = lesson::parse_note("a.md", &text).unwrap();
            assert_eq!(super::prove_alone(note.runs()[0], Etcd::of_note(&note)), Ok(()), "{header}");
        }
    }

    fn check(script: &str, expect: Option<&str>, expected: Result<(), &str>) {
        let run = Run {
            line: 1,
            script: script.into(),
            expect: expect.map(Into::into),
            kubernetes: None,
            with_pods: false,
            clean_up: None,
            prediction: None,
        };
        let found = prove_alone(&run);
        match expected {
            Ok(()) => assert!(found.is_ok(), "{script}: {found:?}"),
            Err(part) => {
                assert!(found.as_ref().is_err_and(|e| e.contains(part)), "{script}: {found:?} does not say {part:?}");
            }
        }
    }

    #[test]
    fn invalid_run_blocks_are_detected() {
        check("etcdctl put k 1\netcdctl get k", Some("OK\nk\n1"), Ok(()));
        check("etcdctl put k 1", Some("KO"), Err("at first, seed 1: its page says otherwise\n- KO\n+ OK"));
        check("etcdctl del k2; etcdctl put k2 1", Some("0\nOK"), Err("when it is run again"));
        check("etcdctl set k 1", Some("…"), Err("unknown command"));
        check("etcdctl set k 1", Some("Error: unknown command \"set\" for \"etcdctl\"\n…"), Ok(()));
        check("etcdctl get k --watch", Some("…"), Err("unknown flag"));
        check("etcdctl3 get k", None, Err("command not found"));
        check("etcdctl get k --rev=99999", None, Err("etcdctl get k --rev=99999 fails"));
        check("for i in 1 2", None, Err("incomplete"));
        check("sleep 100", None, Err("comes to no end"));
    }

    #[test]
    fn run_block_cleans_up_before_it_runs_again() {
        let run = |clean_up: &str| Run {
            line: 1,
            script: "mkdir made".into(),
            expect: None,
            kubernetes: None,
            with_pods: false,
            clean_up: Some(clean_up.into()),
            prediction: None,
        };
        assert_eq!(prove_alone(&run("rm -r made")), Ok(()));
        assert!(prove_alone(&run("true")).is_err_and(|problem| problem.contains("when it is run again")));
        assert!(prove_alone(&run("rm -r other")).is_err_and(|problem| problem.contains("while it cleans up")));
    }

    #[test]
    fn run_block_uses_the_kind_of_cluster_that_it_requires() {
        let script = "kubectl get node worker1 -o name";
        let expect = || Some("node/worker1".into());
        let run = |kubernetes| Run {
            line: 1,
            script: script.into(),
            expect: expect(),
            kubernetes,
            with_pods: false,
            clean_up: None,
            prediction: None,
        };
        assert_eq!(prove_alone(&run(Some(Nodes::FEW))), Ok(()));
        assert!(prove_alone(&run(None)).is_err_and(|problem| problem.contains("command not found")));
    }

    #[test]
    fn run_block_is_also_checked_after_the_previous_blocks() {
        let run = |script: &str, expect: &str| Run {
            line: 7,
            script: script.into(),
            expect: Some(expect.into()),
            kubernetes: None,
            with_pods: false,
            clean_up: None,
            prediction: None,
        };
        let (first, second) = (run("etcdctl put k 1; cd /tmp", "OK"), run("etcdctl get k; pwd", "/root"));
        let block = |path, run| Block { path, run, etcd: Etcd::default() };
        let problems = prove_together(&[block("a.md", &first), block("b.md", &second)]);
        assert!(matches!(problems.as_slice(), [one] if one.starts_with("b.md:7: after the blocks")), "{problems:?}");
    }

    #[test]
    fn every_run_block_of_the_content_prints_the_expected_output() {
        let content = content::of(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content")).unwrap();
        let runs: Vec<_> = blocks(&content).collect();
        assert!(runs.len() >= 30, "{} run blocks", runs.len());
        let mut broken = Vec::new();
        prove_each_alone(&runs, |path, run, outcome| {
            broken.extend(outcome.err().map(|problem| format!("{path}:{}: {problem}", run.line)));
        });
        broken.extend(prove_together(&runs));
        assert!(broken.is_empty(), "{}", broken.join("\n"));
    }
}
