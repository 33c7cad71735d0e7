//! Proves incidents: the symptom shows, Why? names the cause, waiting does not cure it, and the repair does.

use super::{Source, bench};
use crate::{options, parallel};
use lesson::exam::mix;
use lesson::incident::{CAUSES, Incident, Stock, Ticket};
use lexopt::{Arg, Parser};

/// The number of seeds among which the incident for a fault is searched.
const SEARCHED: u32 = 10_000;

/// `incidents PATH [--seeds N] [--from SEED] [--verbose] [NAME…]`: prints one line for each incident. A name is a fault,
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
    let source = Source::read("incidents", &names)?;
    let names = &source.names;
    let mut tickets = Vec::new();
    for name in names {
        tickets.extend(named(&source.incidents, name, from)?);
    }
    let seeds = (from..=u32::MAX).take(seeds.unwrap_or(if names.is_empty() { 3 } else { 0 }) as usize);
    tickets.extend(seeds.map(|seed| Ticket::new(seed as usize, seed)));
    let failed = prove_all(&source, &tickets, is_verbose);
    if failed == 0 { Ok(()) } else { Err(format!("{failed} incidents do not hold")) }
}

/// Proves the incidents that a seed chooses, with the levels in turn, but not more than there are faults. Returns the
/// number of failures.
pub(super) fn prove_sample(source: &Source, count: usize, seed: u64) -> usize {
    let seeds = ((mix(seed, "incidents") % 1_000_000) as u32..).take(count.min(source.incidents.faults.len()));
    prove_all(source, &seeds.map(|seed| Ticket::new(seed as usize, seed)).collect::<Vec<_>>(), false)
}

fn prove_all(source: &Source, tickets: &[Ticket], is_verbose: bool) -> usize {
    let proof = |ticket: &Ticket| {
        let incident = source.incidents.draw(*ticket).ok_or("there are too few files")?;
        let faults: Vec<&str> = incident.faults.iter().map(|fault| fault.slug.as_str()).collect();
        let about = |text: String| format!("{}: {text}", faults.join(", "));
        prove(&incident, is_verbose).map(about).map_err(about)
    };
    let mut failed = 0;
    parallel::each(
        tickets,
        || proof,
        |ticket, proof| failed += source.report("incidents", &ticket.to_string(), None, proof),
    );
    failed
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
    let mut bench = bench::bench();
    let symptom = bench::prove(&mut bench, &incident.claims())?.join(" | ");
    let causes = bench.world().and_then(|world| world.machine().read(CAUSES)).ok_or("the setup has kept no causes")?;
    let causes = String::from_utf8_lossy(&causes);
    if let Some(fault) = incident.faults.iter().find(|fault| !causes.contains(&incident.fill(&fault.answer))) {
        return Err(format!("Why? does not say {:?} about {}:\n{causes}", fault.answer, fault.slug));
    }
    Ok(format!("repaired; before: {symptom}{}", if is_verbose { format!("\n{causes}") } else { String::new() }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::content;
    use std::path::Path;

    #[test]
    fn an_incident_holds_but_not_without_its_repair() {
        let stock = content::of(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content")).unwrap().incidents;
        prove(&stock.draw(Ticket::new(2, 1)).unwrap(), false).unwrap();
        let mut incident = stock.draw(Ticket::new(0, 1)).unwrap();
        incident.faults[0].solution = "true".into();
        assert!(prove(&incident, false).unwrap_err().starts_with("Not proved: the solution reaches it"));
    }
}
