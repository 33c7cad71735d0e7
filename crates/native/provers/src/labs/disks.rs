//! `labs --disks`: an exercise stays solved when its machines start from their disks alone.

use super::bench;
use lesson::proof::{Action, Claim, Expected, Prover};
use protocol::Session;
use world::{Kubernetes, World};

/// The pauses before the check, in microseconds. Containers that need each other may back off after a power cut.
const PAUSES: [u64; 3] = [0, 30_000_000, 120_000_000];

/// Solves the exercise of these claims, starts a new world from its disks, and checks that one.
pub fn prove(claims: &[Claim]) -> Result<String, String> {
    let is_solution = |claim: &Claim| matches!(claim.test, Some((_, Expected::Reached(_))));
    let solved = claims.iter().rposition(is_solution).ok_or("It has no solution.")?;
    let opening = claims[..=solved].iter().enumerate().rev().find_map(|(at, claim)| match claim.actions.first()? {
        Action::Open { seed, setup } => Some((at, Session::of_lab(*seed, setup.clone()))),
        _ => None,
    });
    let (opened, session) = opening.ok_or("It opens no cluster.")?;

    let mut bench = bench::bench();
    for claim in &claims[opened..=solved] {
        bench::finish(Prover(async |action| bench::act(&mut bench, action)).prove(claim))?;
    }

    let world = bench.world().ok_or("It opens no cluster.")?;
    let archive = world.archive().map_err(|error| error.to_string())?;
    *world = World::from_disks(&session, &archive, &machine::maker(), Some(Kubernetes::kubeadm()))?;

    let test = claims[solved].test.clone().map(|(check, _)| (check, Expected::Reached(PAUSES.to_vec())));
    let words = "It stays solved after a start from its disks".to_owned();
    bench::prove(&mut bench, &[Claim { words, section: "Check", actions: Vec::new(), test, model: None }])?;
    Ok(format!("stays solved, from {} kB of disks", archive.to_bytes().len() / 1000))
}
