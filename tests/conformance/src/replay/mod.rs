//! Replays the transcripts on real servers, and gives a score. README.md describes the method.

mod bridge;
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
use console::Plan;
use sandbox::Sandbox;
use score::Score;
use select::{Rehearsal, Skip};
use target::Target;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Runs the command in the process's arguments.
pub fn main() -> Result<()> {
    let (mut targets, mut names, mut programs, mut bwrap) = (Vec::new(), Vec::new(), None, None);
    let (mut jobs, mut at_least) = (thread::available_parallelism()?, 0.0);
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("inside") => return sandbox::inside(),
            Long("throwaway") => targets.push(Target::Throwaway),
            Long("kubeconfig") => targets.push(Target::Kubeconfig(existing(&mut parser)?)),
            Long("endpoints") => targets.push(Target::Endpoint(parser.value()?.string()?)),
            Long("programs") => programs = Some(existing(&mut parser)?),
            Long("bwrap") => bwrap = Some(existing(&mut parser)?),
            Long("jobs") => jobs = parser.value()?.parse()?,
            Long("at-least") => at_least = parser.value()?.parse()?,
            Value(name) => names.push(name.string()?),
            _ => return Err(argument.unexpected().into()),
        }
    }
    let [target] = &targets[..] else {
        return Err("choose one of --throwaway, --kubeconfig FILE and --endpoints URL".into());
    };
    let (programs, bwrap) = programs.zip(bwrap).ok_or("start this program with `cargo xtask replay`")?;
    let mut files = transcript::files()?;
    files.retain(|file| target.takes(file.kind));
    if let Some(name) = names.iter().find(|name| !files.iter().any(|file| file.name.contains(*name))) {
        return Err(format!("no transcript for this kind of server has {name:?} in its name").into());
    }
    files.retain(|file| names.is_empty() || names.iter().any(|name| file.name.contains(name)));
    let server = target.server(&programs)?;
    if let Some(server) = &server {
        eprintln!("The transcripts change and delete data in the cluster at {}.", server.address);
        jobs = NonZeroUsize::MIN;
    }
    let percent = Replay { target, sandbox: Sandbox::new(bwrap, programs, server)? }.all(&files, jobs)?.percent();
    match percent.ok_or("all sections were skipped")? {
        percent if percent < at_least => Err(format!("the score is below {at_least} %").into()),
        _ => Ok(()),
    }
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
    /// Prints the score of each file when it is known, and then the total.
    fn all(&self, files: &[File], jobs: NonZeroUsize) -> Result<Score> {
        let (next, (done, scores)) = (&AtomicUsize::new(0), mpsc::channel());
        thread::scope(|scope| {
            for done in std::iter::repeat_n(done, jobs.get()) {
                scope.spawn(move || {
                    while let Some(file) = files.get(next.fetch_add(1, Ordering::Relaxed)) {
                        let score = self.file(file);
                        if score.is_err() {
                            next.store(files.len(), Ordering::Relaxed);
                        }
                        let _ = done.send((&file.name, score));
                    }
                });
            }
            let mut total = Score::default();
            for (name, score) in scores {
                let score = score.map_err(|error| format!("{name}: {error}"))?;
                print!("{name}: {score}\n{}", score.differences);
                total.add(score);
            }
            print!("\n{}", total.summary());
            Ok(total)
        })
    }

    fn file(&self, file: &File) -> Result<Score> {
        let text = fs::read_to_string(&file.path)?;
        let (_, sections) = transcript::parse(&text)?;
        let mut score = Score::default();
        match file.kind {
            Kind::Machines => sections.iter().for_each(|_| score.skip(Skip::Machine)),
            Kind::Kubernetes => self.cluster(&sections, Rehearsal::without_nodes(), 1, &mut score)?,
            Kind::Etcd => {
                let version = output(Command::new(self.sandbox.programs.join("etcdctl")).env_clear().arg("version"))?;
                let release = version.split_whitespace().nth(2).ok_or("etcdctl does not print its version")?;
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
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("scripts").join(self.target.script());
        let lines = |section: &&Section| section.commands().map(|(line, _)| line.to_owned()).collect();
        let has_kubernetes = rehearsal.kind == Kind::Kubernetes;
        let plan = Plan {
            script: format!("MEMBERS={members} KUBERNETES={has_kubernetes}\n{}", fs::read_to_string(script)?),
            sections: selected.iter().map(lines).collect(),
        };
        for (section, outputs) in selected.iter().zip(self.sandbox.run(&plan)?).filter(|(it, _)| !is_silent(it)) {
            score.compare(section, &outputs);
        }
        Ok(())
    }
}
