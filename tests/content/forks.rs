//! Runs the right answers of steps and labs in the judge's fork, with the machine as a browser has it. Where one fails
//! there, the judge accepts any harm, so `blind.txt` has to name that step or lab.

use border::Module;
use driver::Bench;
use lesson::judge::Model;
use lesson::proof::{Action, Prover, Report, SEEDS};
use lesson::{Lab, Note};
use protocol::comparison::Failure;
use provers::labs::bench::finish;
use std::rc::Rc;
use world::Kubernetes;

const BLIND: &str = include_str!("blind.txt");

/// A bench whose machine is in a module of its own.
struct RemoteBench {
    bench: Bench,
    module: Rc<Module>,
}

impl RemoteBench {
    fn new() -> Self {
        let module = Module::new();
        Self { bench: Bench::new(module.maker(), Some(Kubernetes::kubeadm())), module }
    }

    fn act(&mut self, action: Action) -> Report {
        provers::steps::on_targets(&mut self.bench, action, |bench, action| {
            bench.start(action);
            loop {
                if let Some(report) = bench.advance(&mut || true) {
                    return report;
                }
                if !self.module.finish_downloads() {
                    return Err("The action waits, although it has all its code.".to_owned().into());
                }
            }
        })
    }
}

pub fn prove_note(note: &Note) -> Result<(), String> {
    let setup = note.setup.clone().ok_or("The note has no steps.")?;
    let mut bench = RemoteBench::new();
    let mut prover = Prover(async |action| bench.act(action));
    finish(prover.0(Action::Open { seed: SEEDS[0], setup }))?;

    let tasks: Vec<_> = note.steps().into_iter().map(|step| step.task.drawn(0)).collect();
    let mut problems = Vec::new();
    for (index, task) in tasks.iter().enumerate() {
        let name = format!("notes/{}#step-{}", note.slug, task.id);
        let failure = finish(prover.try_in_forks(&Model::of_step(task, &tasks[..index])))?;
        problems.extend(compare_with_list(&name, failure).err());
        finish(prover.prove_step(task)).map_err(|problem| format!("{name}: {problem}"))?;
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}

pub fn prove_lab(lab: &Lab) -> Result<(), String> {
    let lab = lab.drawn(None);
    let mut bench = RemoteBench::new();
    let mut prover = Prover(async |action| bench.act(action));
    for action in lab.opening(SEEDS[0]) {
        finish(prover.0(action))?;
    }

    let failure = finish(prover.try_in_forks(&lab.model()))?;
    compare_with_list(&format!("labs/{}", lab.slug), failure)
}

fn compare_with_list(name: &str, failure: Option<Failure>) -> Result<(), String> {
    let is_listed = BLIND.lines().any(|line| line.split_whitespace().next() == Some(name));
    match (failure, is_listed) {
        (Some(failure), false) => Err(format!("{name}: {failure}")),
        (None, true) => Err(format!("{name} works in the fork now, so remove it from tests/content/blind.txt.")),
        _ => Ok(()),
    }
}
