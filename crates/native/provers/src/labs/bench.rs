//! Runs the prover in this process. Unlike the site, the program can look into the world, so it also tests the simulator:
//! a check must not disturb its world, and every cluster must keep its invariants.

use crate::false_tips::FalseTips;
use driver::Bench;
use lesson::proof::{Action, Claim, Failure, Prover, Report};
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use world::{Kubernetes, World};

/// A bench with all programs and with Kubernetes.
pub fn bench() -> Bench {
    Bench::new(machine::maker(), Some(Kubernetes::kubeadm()))
}

/// Carries out an action.
pub fn act(bench: &mut Bench, action: Action) -> Report {
    if FalseTips::is_turned_on() { act_and_check_tips(bench, action) } else { act_at_once(bench, action) }
}

/// Like [`act`], but also fails if a typed line succeeds and gets a tip.
pub fn act_and_check_tips(bench: &mut Bench, action: Action) -> Report {
    let world = bench.world().filter(|_| matches!(action, Action::Type(_)));
    let Some(mut false_tips) = world.map(|world| FalseTips::new(world, world::Tact::Exercise)) else {
        return act_at_once(bench, action);
    };

    bench.start(action);
    loop {
        let report = bench.advance(&mut || false);
        bench.world().into_iter().for_each(|world| false_tips.examine(world));
        if let Some(report) = report {
            false_tips.check()?;
            return report;
        }
    }
}

/// Like [`act`], but also fails if a check changes the world. The prover's pause between two checks may change it.
fn act_and_watch_checks(bench: &mut Bench, action: Action) -> Report {
    let is_check = matches!(action, Action::Check(_));
    let look = |bench: &mut Bench| bench.world().filter(|_| is_check).map(|world| Look::at(world));

    let before = look(bench);
    let outcome = act(bench, action)?;
    if look(bench) != before {
        return Err("The check disturbs the world that it is asked about.".to_owned().into());
    }

    Ok(outcome)
}

fn act_at_once(bench: &mut Bench, action: Action) -> Report {
    bench.start(action);
    bench.advance(&mut || true).ok_or_else(|| "The code of a program is missing.".to_owned())?
}

/// The result of a proof, with its failure as text. Only the site has to wait for an action.
pub fn finish<T>(proof: impl Future<Output = Result<T, Failure>>) -> Result<T, String> {
    match pin!(proof).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result.map_err(|it| format!("{}\n{}", it.reason, it.output).trim_end().to_owned()),
        Poll::Pending => Err("The proof does not end.".to_owned()),
    }
}

/// Proves claims in order. Returns the first line of each reason with which the check has rightly failed.
pub fn prove(bench: &mut Bench, claims: &[Claim]) -> Result<Vec<String>, String> {
    let mut reasons = Vec::new();
    for (at, claim) in claims.iter().enumerate() {
        // Comparing all files is slow, and each exercise has a claim without actions.
        let carry_out = if claim.actions.is_empty() { act_and_watch_checks } else { act };
        let reason = finish(Prover(async |action| carry_out(bench, action)).prove(claim));
        let reason = reason.map_err(|problem| format!("{} {problem}", claim.denial()))?;
        let line = reason.and_then(|reason| reason.lines().next().map(str::to_owned));
        reasons.extend(line.filter(|line| reasons.last() != Some(line)));
        // Testing the invariants can take time in the world, so it comes after the last claim about it.
        let is_done = claims.get(at + 1).is_none_or(|next| matches!(next.actions[..], [Action::Open { .. }, ..]));
        if let Some(world) = bench.world().filter(|_| is_done) {
            invariants::check(world).map_err(|what| format!("{}, but: {what}", claim.words))?;
        }
    }
    Ok(reasons)
}

/// The visible state of a world. If it is equal, so is the history.
#[derive(PartialEq)]
struct Look {
    now: u64,
    trace: u64,
    members: Vec<protocol::MemberView>,
    prompts: Vec<protocol::PromptView>,
    files: Vec<(String, Option<Vec<u8>>)>,
}

impl Look {
    fn at(world: &World) -> Self {
        Self {
            now: world.now(),
            trace: world.trace_hash(),
            members: world.members(),
            prompts: world.prompts(),
            files: files(world),
        }
    }
}

/// The learner's files with their content.
fn files(world: &World) -> Vec<(String, Option<Vec<u8>>)> {
    let machine = world.machine();
    machine.paths().into_iter().map(|path| (path.clone(), machine.read(&path))).collect()
}
