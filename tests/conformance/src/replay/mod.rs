//! Replays the transcripts on real servers, or compares the simulation with real programs, and gives a score.
//! README.md describes the method.

mod bridge;
mod compare;
mod console;
mod mask;
mod mirror;
mod sandbox;
mod score;
mod select;
mod target;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::{fs, thread};

use lexopt::prelude::*;

use crate::transcript::{self, File, Kind, Section};
use compare::Comparison;
use console::Plan;
use sandbox::{Sandbox, Tools};
use score::Score;
use select::{Rehearsal, Skip};
use target::Target;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Runs the command in the process's arguments.
pub fn main() -> Result<()> {
    let (mut targets, mut names, mut programs, mut bwrap) = (Vec::new(), Vec::new(), None, None);
    let (mut jobs, mut at_least) = (thread::available_parallelism()?, 0.0);
    let mut comparison: Option<Comparison> = None;
    let mut kubarium = None;
    let mut first_seed: u64 = 1;
    let mut seed_count = 1;
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("inside") => return sandbox::inside(),
            Long("throwaway") => targets.push(Target::Throwaway),
            Long("kubeconfig") => targets.push(Target::Kubeconfig(existing(&mut parser)?)),
            Long("endpoints") => targets.push(Target::Endpoint(parser.value()?.string()?)),
            Long("programs") => programs = Some(existing(&mut parser)?),
            Long("bwrap") => bwrap = Some(existing(&mut parser)?),
            Long("kubarium") => kubarium = Some(existing(&mut parser)?),
            Long("compare") => comparison = Some(parser.value()?.parse()?),
            Long("from") => first_seed = parser.value()?.parse()?,
            Long("seeds") => seed_count = parser.value()?.parse()?,
            Long("jobs") => jobs = parser.value()?.parse()?,
            Long("at-least") => at_least = parser.value()?.parse()?,
            Value(name) => names.push(name.string()?),
            _ => return Err(argument.unexpected().into()),
        }
    }

    let ((programs, bwrap), kubarium) =
        programs.zip(bwrap).zip(kubarium).ok_or("start this program with `cargo xtask replay`")?;
    let tools = Tools { bwrap, programs, kubarium };
    let score = match (&targets[..], comparison) {
        ([target], None) => replay_transcripts(target, tools, &names, jobs)?,
        ([], Some(comparison)) => {
            let seeds = first_seed..first_seed.saturating_add(seed_count);
            comparison.run(&compare::Options { sandbox: Sandbox::new(tools, None)?, names, seeds, jobs })?
        }
        _ => return Err("choose one of --throwaway, --kubeconfig FILE, --endpoints URL and --compare WHAT".into()),
    };

    match score.percent().ok_or("everything was skipped")? {
        percent if percent < at_least => Err(format!("the score is below {at_least} %").into()),
        _ => Ok(()),
    }
}

fn replay_transcripts(target: &Target, tools: Tools, names: &[String], mut jobs: NonZeroUsize) -> Result<Score> {
    let mut files = transcript::files()?;
    files.retain(|file| target.takes(file.kind));
    if let Some(name) = names.iter().find(|name| !files.iter().any(|file| file.name.contains(*name))) {
        return Err(format!("no transcript for this kind of server has {name:?} in its name").into());
    }
    files.retain(|file| names.is_empty() || names.iter().any(|name| file.name.contains(name)));
    let server = target.server(&tools.programs)?;
    if let Some(server) = &server {
        eprintln!("The transcripts change and delete data in the cluster at {}.", server.address);
        jobs = NonZeroUsize::MIN;
    }

    let replay = Replay { target, sandbox: Sandbox::new(tools, server)? };
    score_all(&files, jobs, |file| file.name.clone(), |file| replay.file(file))
}

/// Scores several cases at once. Prints the score of each when it is known, and then the total.
fn score_all<Case: Sync>(
    cases: &[Case],
    jobs: NonZeroUsize,
    name: impl Fn(&Case) -> String,
    score: impl Fn(&Case) -> Result<Score> + Sync,
) -> Result<Score> {
    let next = &AtomicUsize::new(0);
    let score = &score;
    let (done, scores) = mpsc::channel();

    thread::scope(|scope| {
        for done in std::iter::repeat_n(done, jobs.get()) {
            scope.spawn(move || {
                while let Some(case) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
                    let score = score(case);
                    if score.is_err() {
                        next.store(cases.len(), Ordering::Relaxed);
                    }
                    let _ = done.send((case, score));
                }
            });
        }

        let mut total = Score::default();
        for (case, score) in scores {
            let name = name(case);
            let score = score.map_err(|error| format!("{name}: {error}"))?;
            print!("{name}: {score}\n{}", score.differences);
            total.add(score);
        }
        print!("\n{}", total.summary());
        Ok(total)
    })
}

/// A file of this package.
fn read(path: &str) -> Result<String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    Ok(fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?)
}

fn existing(parser: &mut lexopt::Parser) -> Result<PathBuf> {
    let path = parser.value()?;
    Ok(fs::canonicalize(&path).map_err(|error| format!("{}: {error}", path.display()))?)
}

/// The standard output of a program that must succeed.
fn output(command: &mut Command) -> Result<String> {
    let ran = command.output().map_err(|error| format!("{}: {error}", command.get_program().display()))?;
    if !ran.status.success() {
        let message = String::from_utf8_lossy(&ran.stderr);
        return Err(format!("{} ({})", message.trim().trim_start_matches("error: "), ran.status).into());
    }
    Ok(String::from_utf8(ran.stdout)?)
}

struct Replay<'a> {
    target: &'a Target,
    sandbox: Sandbox,
}

impl Replay<'_> {
    fn file(&self, file: &File) -> Result<Score> {
        let text = fs::read_to_string(&file.path)?;
        let (_, sections) = transcript::parse(&text)?;
        let mut score = Score::default();
        match file.kind {
            Kind::Machines => sections.iter().for_each(|_| score.skip(Skip::Machine)),
            Kind::Kubernetes => self.cluster(&sections, Rehearsal::without_nodes(), 1, &mut score)?,
            Kind::Etcd => {
                let release = &self.sandbox.etcd_release()?;
                for section in sections {
                    let etcd = transcript::Etcd { release, ..section.etcd()? };
                    if etcd.tls || etcd.members > 1 && *self.target != Target::Throwaway {
                        score.skip(Skip::Server);
                    } else {
                        self.cluster(&[section], Rehearsal::of_etcd(etcd, self.target), etcd.members, &mut score)?;
                    }
                }
            }
        }
        Ok(score)
    }

    /// Replays sections that share a cluster.
    fn cluster(&self, sections: &[Section], mut rehearsal: Rehearsal, members: u8, score: &mut Score) -> Result<()> {
        let mut selected = Vec::new();
        for section in sections {
            match select::by_text(section, self.target).or_else(|| rehearsal.play(section)) {
                Some(reason) => score.skip(reason),
                None => selected.push(section),
            }
        }
        // A section that expects no output only prepares others, and would raise the score for nothing.
        let is_silent = |section: &&Section| section.commands().all(|(_, expected)| expected.is_empty());
        selected.iter().filter(|section| is_silent(section)).for_each(|_| score.skip(Skip::Silent));
        if selected.iter().all(is_silent) {
            return Ok(());
        }
        let lines = |section: &&Section| section.commands().map(|(line, _)| line.to_owned()).collect();
        let has_kubernetes = rehearsal.kind == Kind::Kubernetes;
        let plan = Plan {
            script: self.target.script(members, has_kubernetes)?,
            sections: selected.iter().map(lines).collect(),
        };
        for (section, outputs) in selected.iter().zip(self.sandbox.run(&plan)?).filter(|(it, _)| !is_silent(it)) {
            score.compare(section, &outputs);
        }
        Ok(())
    }
}
