//! Counts the faults that a command repairs without any diagnosis.

use crate::parallel;
use calendar::micros::SECOND;
use lesson::Attempt;
use lesson::incident::{Incident, Stock, Ticket};
use protocol::{Input, TerminalId};
use std::collections::BTreeMap;
use world::{Kubernetes, World};

/// The most faults that one command may repair, in percent of those that it is tried on.
const SHARE_MAX: usize = 5;
/// The time that a command gets to take effect.
const PATIENCE: u64 = 90 * SECOND;

/// Prints a line for each command in the sections `Blind`. Shapes share a command by its sentence.
pub fn run(stock: &Stock, tickets: &[Ticket]) -> Result<(), String> {
    let incidents: Option<Vec<_>> = tickets.iter().map(|ticket| stock.draw(ticket.clone())).collect();
    let incidents = incidents.ok_or("incidents: there are too few files")?;
    let (mut counts, mut problems) = (BTreeMap::<String, (usize, Vec<String>)>::new(), Vec::new());
    parallel::each(
        &incidents,
        || repairs,
        |incident, outcome| {
            let name = incident.faults.iter().map(|fault| fault.slug.as_str()).collect::<Vec<_>>().join("+");
            problems.extend(outcome.as_ref().err().map(|problem| format!("{name}: {problem}")));
            for (command, is_repair) in incident.system.blind.iter().zip(outcome.into_iter().flatten()) {
                let (tried, repaired) = counts.entry(command.about.clone()).or_default();
                *tried += 1;
                repaired.extend(is_repair.then(|| name.clone()));
            }
        },
    );
    for (about, (tried, repaired)) in counts {
        let holds = repaired.len() * 100 <= tried * SHARE_MAX;
        let line = format!("{about:<40} repairs {} of {tried} {}", repaired.len(), repaired.join(", "));
        println!("{:<7} {}", if holds { "ok" } else { "FAILED" }, line.trim_end());
        problems.extend((!holds).then(|| format!("{about} This repairs more than {SHARE_MAX} % of the faults.")));
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}

/// For each blind command of an incident's system, whether it reaches the goal.
pub(super) fn repairs(incident: &Incident) -> Result<Vec<bool>, String> {
    let (setup, check, terminal) = (incident.world(), incident.check(), TerminalId(0));
    let open = || World::of_lab(incident.ticket.seed.into(), &setup, &machine::maker(), Some(Kubernetes::kubeadm()));
    // Containers go on in a fork, but the units that run the members of etcd do not.
    let original = setup.kubernetes.map(|_| open()).transpose()?;
    let attempt = |command: &Attempt| {
        let mut world = original.as_ref().map_or_else(open, |world| Ok(world.fork()))?;
        world.open_terminal(terminal);
        world.apply(&Input::Submit { terminal, text: incident.fill(&command.commands) });
        world.run_until(world.now() + PATIENCE);
        Ok(driver::check(&world, &check).reached)
    };
    incident.system.blind.iter().map(attempt).collect()
}
