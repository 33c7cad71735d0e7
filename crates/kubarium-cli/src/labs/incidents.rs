//! Proves incidents: the symptom shows, Why? names the cause, waiting does not cure it, and the repair does.

use super::{SECOND, WAIT, open, solve, transcript};
use crate::{content, options, parallel};
use lesson::incident::{CAUSES, Incident, Stock, Ticket};
use lesson::{Move, goals};
use lexopt::{Arg, Parser};

/// The pauses between the checks after a repair, in seconds. A container that has crashed often waits for five minutes.
const PAUSES: [u64; 4] = [20, 40, 90, 200];
/// The number of seeds among which the incident for a fault is searched.
const SEARCHED: u32 = 10_000;

/// `incidents DIR [--seeds N] [--from SEED] [--verbose] [NAME…]`: prints one line for each incident. A name is a fault,
/// `faults/` for each fault alone, or the end of a link such as `hard-7`.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut seeds, mut from, mut is_verbose, mut names) = (None, 1, false, Vec::new());
    let mut parser = Parser::from_args(words);
    let small = |name: &str, parser: &mut Parser| {
        u32::try_from(options::number(name, parser)?).map_err(|_| format!("--{name} is too large"))
    };
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("seeds") => seeds = Some(small("seeds", &mut parser)?),
            Arg::Long("from") => from = small("from", &mut parser)?,
            Arg::Long("verbose") => is_verbose = true,
            Arg::Value(name) => names.push(name.to_string_lossy().into_owned()),
            other => return Err(format!("incidents: {}", other.unexpected())),
        }
    }
    let [folder, names @ ..] = &names[..] else { return Err("incidents: which content folder?".into()) };
    let stock = content::of(folder.as_ref())?.incidents;
    let mut tickets = Vec::new();
    for name in names {
        tickets.extend(named(&stock, name, from)?);
    }
    let seeds = (from..=u32::MAX).take(seeds.unwrap_or(if names.is_empty() { 3 } else { 0 }) as usize);
    tickets.extend(seeds.map(|seed| Ticket::new(seed as usize, seed)));
    let mut failed = 0;
    parallel::each(
        &tickets,
        || |ticket: &Ticket| stock.draw(*ticket).map(|incident| (prove(&incident, is_verbose), incident.faults)),
        |ticket, outcome| {
            let (proof, faults) = outcome.unwrap_or_else(|| (Err("there are too few files".into()), Vec::new()));
            let faults: Vec<&str> = faults.iter().map(|fault| fault.slug.as_str()).collect();
            failed += usize::from(proof.is_err());
            let (word, text) = proof.map_or_else(|problem| ("FAILED", problem), |proof| ("ok", proof));
            println!("{word:<7} {:<24} {}: {text}", ticket.to_string(), faults.join(", "));
        },
    );
    if failed == 0 { Ok(()) } else { Err(format!("{failed} incidents do not hold")) }
}

/// The incidents for a name on the command line.
fn named(stock: &Stock, name: &str, from: u32) -> Result<Vec<Ticket>, String> {
    let first_with = |slug: &str| {
        let has_it =
            |ticket: &Ticket| stock.draw(*ticket).is_some_and(|one| one.faults.iter().any(|it| it.slug == slug));
        let mut easy = (0..SEARCHED).map(|more| Ticket::new(0, from.wrapping_add(more)));
        easy.find(has_it).ok_or_else(|| format!("incidents: there is no fault {slug:?}"))
    };
    match Ticket::parse(name) {
        Some(ticket) => Ok(vec![ticket]),
        None if name == "faults/" => stock.faults.iter().map(|fault| first_with(&fault.slug)).collect(),
        None => first_with(name).map(|ticket| vec![ticket]),
    }
}

/// Returns the symptom, and also the chains of causes if `is_verbose`.
fn prove(incident: &Incident, is_verbose: bool) -> Result<String, String> {
    let (mut world, check) = (open(incident.ticket.seed.into(), &incident.world())?, incident.check());
    let causes = String::from_utf8_lossy(&world.machine().read(CAUSES).unwrap_or_default()).into_owned();
    let mut symptom = String::new();
    for (pause, when) in [(0, "at first"), (WAIT, "after ten minutes")] {
        world.run_until(world.now() + pause);
        let says = world.check(&check).says;
        let (words, missing) = goals::read(&says);
        if let Some(fault) = incident.faults.iter().find(|fault| !missing.contains(&(fault.breaks as usize))) {
            return Err(format!("{} does not break goal {} {when}: {says}\n{causes}", fault.slug, fault.breaks));
        }
        if pause == 0 {
            words.clone_into(&mut symptom);
        }
    }
    if let Some(fault) = incident.faults.iter().find(|fault| !causes.contains(&incident.fill(&fault.answer))) {
        return Err(format!("Why? does not say {:?} about {}:\n{causes}", fault.answer, fault.slug));
    }
    let repairs = incident.faults.iter().rev().map(|fault| Move::Commands(incident.fill(&fault.solution)));
    let began = world.now();
    solve(&mut world, &repairs.collect::<Vec<_>>())?;
    let mut says = String::new();
    for pause in PAUSES {
        world.run_until(world.now() + pause * SECOND);
        let verdict = world.check(&check);
        if verdict.reached {
            let causes = if is_verbose { format!("\n{causes}") } else { String::new() };
            let took = (world.now() - began) / SECOND;
            invariants::check(&mut world)?;
            return Ok(format!("repaired in {took} s; before: {symptom}{causes}"));
        }
        says = verdict.says;
    }
    Err(format!("the repair does not reach the goal: {says}\n{}", transcript(&mut world)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    #[test]
    fn an_incident_holds_but_not_without_its_repair() {
        let stock = content::of(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content")).unwrap().incidents;
        prove(&stock.draw(Ticket::new(2, 1)).unwrap(), false).unwrap();
        let mut incident = stock.draw(Ticket::new(0, 1)).unwrap();
        incident.faults[0].solution = "true".into();
        assert!(prove(&incident, false).unwrap_err().starts_with("the repair does not reach the goal"));
    }
}
