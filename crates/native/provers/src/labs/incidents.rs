//! Proves incidents: the symptom shows, Why? names the cause, waiting does not cure it, and the repair does.

mod blind;

use super::{Source, bench};
use crate::{options, parallel};
use lesson::exam::mix;
use lesson::incident::{Incident, Stock, Ticket};
use lexopt::{Arg, Parser};

/// The number of seeds among which the incident for a fault is searched.
const SEARCHED: u32 = 1_000_000;

/// `incidents PATH [--seeds N] [--from SEED] [--verbose] [--blind] [NAME…]`: prints one line for each incident. A name
/// is a fault, faults joined by `+`, `faults/` or `SHAPE/` for each fault alone, or the end of a link such as `hard-7`.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut seeds, mut from, mut is_verbose, mut names) = (None, 1, false, Vec::new());
    let mut is_blind = false;
    let mut parser = Parser::from_args(words);
    let small = |name: &str, parser: &mut Parser| {
        u32::try_from(options::number(name, parser)?).map_err(|_| format!("--{name} is too large"))
    };
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("seeds") => seeds = Some(small("seeds", &mut parser)?),
            Arg::Long("from") => from = small("from", &mut parser)?,
            Arg::Long("verbose") => is_verbose = true,
            Arg::Long("blind") => is_blind = true,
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
    if is_blind {
        let all = || named(&source.incidents, "faults/", from);
        return blind::run(&source.incidents, &if names.is_empty() { all()? } else { tickets });
    }
    let seeds = (from..=u32::MAX).take(seeds.unwrap_or(if names.is_empty() { 3 } else { 0 }) as usize);
    tickets.extend(seeds.map(|seed| source.incidents.in_turn(seed)));
    let failed = prove_all(&source, &tickets, is_verbose);
    if failed == 0 { Ok(()) } else { Err(format!("{failed} incidents do not hold")) }
}

/// Proves the incidents that a seed chooses, with levels and shapes in turn, but not more than there are faults. Returns the
/// number of failures.
pub(super) fn prove_sample(source: &Source, count: usize, seed: u64) -> usize {
    let seeds = ((mix(seed, "incidents") % 1_000_000) as u32..).take(count.min(source.incidents.faults.len()));
    prove_all(source, &seeds.map(|seed| source.incidents.in_turn(seed)).collect::<Vec<_>>(), false)
}

fn prove_all(source: &Source, tickets: &[Ticket], is_verbose: bool) -> usize {
    let proof = |ticket: &Ticket| {
        let incident = source.incidents.draw(ticket.clone()).ok_or("there are too few files")?;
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
    let first_with = |name: &str| {
        let find = |slug| {
            stock
                .faults
                .iter()
                .find(|it| it.slug == slug)
                .ok_or_else(|| format!("incidents: there is no fault {slug:?}"))
        };
        let wanted = name.split('+').map(find).collect::<Result<Vec<_>, _>>()?;
        let ticket = |more| Ticket::new(wanted.len() - 1, from.wrapping_add(more)).of_shape(&wanted[0].shape);
        let has_all =
            |ticket: &Ticket| stock.faults_of(ticket).is_some_and(|all| wanted.iter().all(|it| all.contains(it)));
        (0..SEARCHED).map(ticket).find(has_all).ok_or_else(|| format!("incidents: no incident has the faults {name}"))
    };
    let shape = name.strip_suffix('/').filter(|it| *it == "faults" || stock.systems.iter().any(|one| one.shape == *it));
    match (Ticket::parse(name), shape) {
        (Some(ticket), _) => Ok(vec![ticket]),
        (None, Some(shape)) => stock
            .faults
            .iter()
            .filter(|it| shape == "faults" || it.shape == shape)
            .map(|it| first_with(&it.slug))
            .collect(),
        (None, None) => first_with(name).map(|ticket| vec![ticket]),
    }
}

/// Proves an incident. Returns the symptom, and also the chains of causes and the side effects of the repair if
/// `is_verbose`.
///
/// # Errors
/// The first claim that does not hold.
pub fn prove(incident: &Incident, is_verbose: bool) -> Result<String, String> {
    let mut bench = bench::bench();
    let mut proof = format!("repaired; before: {}", bench::prove(&mut bench, &incident.claims())?.join(" | "));
    let postmortem = bench.world().and_then(|world| world.postmortem()).ok_or("the setup has kept no causes")?;
    if postmortem.causes.len() != incident.faults.len() {
        return Err("Why? refuses a question. Check the key `ask`.".to_owned());
    }
    let mut details = String::new();
    for (fault, cause) in incident.faults.iter().zip(&postmortem.causes) {
        let steps = cause.why.steps.iter().flat_map(|step| ["\n  - ", &step.text]);
        let chain: String = ["\n", &cause.why.question].into_iter().chain(steps).collect();
        if !chain.contains(&incident.fill(&fault.answer)) {
            return Err(format!("Why? does not say {:?} about {}:{chain}", fault.answer, fault.slug));
        } else if !cause.is_reached {
            return Err(format!("Why? names no change that {} has made:{chain}", fault.slug));
        }
        details += &chain;
    }
    details.extend(postmortem.side_effects.iter().flat_map(|effect| ["\nSide effect: ", &effect.finding.text]));
    proof.extend(bench::prove(&mut bench, &incident.attempts())?.iter().flat_map(|reason| [" Rejects: ", reason]));
    Ok(if is_verbose { proof + &details } else { proof })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::content;
    use std::path::Path;

    fn incident(name: &str) -> Incident {
        let stock = content::of(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content")).unwrap().incidents;
        stock.draw(named(&stock, name, 1).unwrap().remove(0)).unwrap()
    }

    #[test]
    fn a_client_without_pods_does_not_hide_a_policy() {
        prove(&incident("hard-7130255"), false).unwrap();
    }

    #[test]
    fn an_incident_needs_its_repair_and_a_chain_that_reaches_the_cause() {
        let mut incident = incident("user-deleted");
        prove(&incident, false).unwrap();
        (incident.faults[0].ask, incident.faults[0].answer) = ("unit/etcd-0".into(), "runs".into());
        assert!(prove(&incident, false).unwrap_err().starts_with("Why? names no change"));
        incident.faults[0].solution = "true".into();
        assert!(prove(&incident, false).unwrap_err().starts_with("Not proved: the solution reaches it"));
    }

    #[test]
    fn a_rollback_only_repairs_a_fault_that_has_a_revision_of_its_own() {
        let mut incident = incident("image-tag");
        incident.system.blind.retain(|command| command.about.contains("latest rollout"));
        assert_eq!(blind::repairs(&incident), Ok(vec![false]));
        incident.faults[0].release.clear();
        assert_eq!(blind::repairs(&incident), Ok(vec![true]));
    }
}
