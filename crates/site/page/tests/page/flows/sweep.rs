//! Follows the hints of a sample of labs and faults. `KUBARIUM_ONLY=a,b` takes those with these names.

use super::played::CONTENT;
use calendar::micros::SECOND;
use driver::Bench;
use lesson::incident::{Fault, Incident};
use lesson::{Lab, goals, proof::Action};
use world::Kubernetes;

/// Selects `count` neighbors among the candidates, unless the environment asks for others.
fn choose<T>(mut candidates: Vec<&T>, count: usize, slug: fn(&T) -> &str) -> Vec<&T> {
    if let Ok(names) = std::env::var("KUBARIUM_ONLY") {
        candidates.retain(|candidate| names.split(',').any(|name| name == slug(candidate)));
    } else if !sample::is_all() {
        let first = sample::seed() as usize % candidates.len();
        candidates.rotate_left(first);
        candidates.truncate(count);
    }
    candidates
}

fn act(bench: &mut Bench, action: Action) -> Result<(), String> {
    bench.start(action);
    bench.advance(&mut || true).expect("all code is loaded").map(drop).map_err(|failure| failure.reason)
}

/// Whether a check reaches these items after one of the pauses, which are in seconds.
fn reaches(bench: &mut Bench, check: &str, items: &[usize], pauses: &[u64]) -> Result<bool, String> {
    for pause in pauses {
        act(bench, Action::Pass(pause * SECOND))?;
        let verdict = driver::check(bench.world().expect("a world is open"), check);
        if goals::is_dead_end(&verdict) {
            return Err(verdict.says);
        }
        if items.iter().all(|item| goals::marks(&verdict, *item)[item - 1]) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn follow_lab(bench: &mut Bench, lab: &Lab) -> Result<(), String> {
    act(bench, Action::Open { seed: 1, setup: lab.lab_setup.clone() })?;
    // As in the proof of a lab, the learner reads first.
    act(bench, Action::Pass(10 * SECOND))?;
    for group in &lab.hints {
        if !reaches(bench, &lab.check, &group.items, &[1])? {
            group.commands.iter().try_for_each(|step| act(bench, step.into()))?;
            if !reaches(bench, &lab.check, &group.items, &[1, 30])? {
                return Err(format!("the commands do not reach the items {:?}", group.items));
            }
        }
    }
    Ok(())
}

fn follow_incident(bench: &mut Bench, incident: &Incident) -> Result<(), String> {
    act(bench, Action::Open { seed: 1, setup: incident.world() })?;
    let check = incident.fault_check();
    for (item, fault) in (1..).zip(incident.deepest_first()) {
        if reaches(bench, &check, &[item], &[1])? {
            return Err(format!("{} counts as repaired too early", fault.slug));
        }
        act(bench, Action::Type(incident.fill(&fault.solution)))?;
        if !reaches(bench, &check, &[item], &[20, 40, 90, 200])? {
            return Err(format!("{} never counts as repaired", fault.slug));
        }
    }
    Ok(())
}

#[test]
fn the_last_hint_for_an_item_reaches_it() {
    let mut bench = Bench::new(machine::maker(), Some(Kubernetes::kubeadm()));
    let mut failures = 0;

    // The prover covers a hint that is the whole solution.
    let labs = CONTENT.labs.iter().map(|(_, lab)| lab);
    let labs = labs.filter(|lab| lab.hints[0].commands != lab.solution || lab.check.contains("dead_end"));
    for lab in choose(labs.collect(), 2, |lab: &Lab| &lab.slug) {
        let result = follow_lab(&mut bench, &lab.drawn(None));
        println!("{}: {result:?}", lab.slug);
        failures += usize::from(result.is_err());
    }
    assert_eq!(failures, 0);
}

#[test]
fn a_fault_has_hints_until_it_is_repaired() {
    let stock = &CONTENT.incidents;
    let mut bench = Bench::new(machine::maker(), Some(Kubernetes::kubeadm()));
    let mut failures = 0;

    // Three faults at a time also show that the check of a part does not depend on the earlier parts.
    let incidents = stock.covering().expect("every fault can be drawn");
    let chosen = choose(stock.faults.iter().collect(), 1, |fault: &Fault| &fault.slug);
    let first_with = |fault: &Fault| incidents.iter().position(|incident| incident.faults.contains(fault)).unwrap();
    for index in chosen.into_iter().map(first_with).collect::<std::collections::BTreeSet<_>>() {
        let incident = &incidents[index];
        let result = follow_incident(&mut bench, incident);
        println!("{} {:?}: {result:?}", incident.ticket, Vec::from_iter(incident.deepest_first().map(|it| &it.slug)));
        failures += usize::from(result.is_err());
    }
    assert_eq!(failures, 0);
}
