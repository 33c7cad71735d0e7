//! The claims of an incident.

use calendar::micros::SECOND;

use super::{Action, Check, Claim, Expected};
use crate::incident::{Incident, Stock, Ticket};

/// The pauses between the checks after a repair. A container that has crashed often waits for five minutes.
const PAUSES: [u64; 4] = [20 * SECOND, 40 * SECOND, 90 * SECOND, 200 * SECOND];

/// The time that any other repair gets to take effect.
const SETTLING: u64 = 60 * SECOND;

impl Incident {
    /// That each fault breaks its item of the goal, that waiting does not cure it, and that the repair does.
    pub fn claims(&self) -> Vec<Claim> {
        let check = Check::Goal(self.check());
        let broken: Vec<usize> = self.faults.iter().map(|fault| fault.breaks as usize).collect();
        let mut claims = Claim::unsolved(self.ticket.seed.into(), self.world(), &check, &broken);

        let faults = Check::Goal(self.fault_check());
        let has_part_checks = self.faults.iter().all(|fault| self.part_check(fault).is_some());
        let about_parts =
            |words, expected| has_part_checks.then(|| Claim::new(words, "Parts", Vec::new(), &faults, expected));
        claims.extend(about_parts("The hints begin with the deepest fault", Expected::Missed(vec![1])));

        let repairs = self.faults.iter().rev().map(|fault| Action::Type(self.fill(&fault.solution)));
        claims.push(Claim::solved(repairs.collect(), &check, &PAUSES));
        claims.extend(about_parts("No hint is left after the repair", Expected::Reached(vec![0, SETTLING])));
        claims
    }

    /// That the other repairs of an incident with a single fault are judged as their sections say.
    pub fn attempts(&self) -> Vec<Claim> {
        let [fault] = &self.faults[..] else { return Vec::new() };
        let claim = |at: usize| {
            let open = Action::Open { seed: self.ticket.seed.into(), setup: self.world() };
            let actions = vec![open, Action::Type(self.fill(&fault.attempts[at].commands)), Action::Pass(SETTLING)];
            Claim::judged(&fault.attempts, at, actions, &Check::Goal(self.check()))
        };
        (0..fault.attempts.len()).map(claim).collect()
    }
}

impl Stock {
    /// A few hard incidents that together have every fault; `None` if one cannot be drawn.
    pub fn covering(&self) -> Option<Vec<Incident>> {
        const HARD: usize = 2;
        const SEEDS_TRIED: u32 = 500;

        let mut missing = Vec::from_iter(&self.faults);
        let mut incidents = Vec::new();
        while let Some(fault) = missing.first() {
            let gain =
                |ticket: &Ticket| self.faults_of(ticket).iter().flatten().filter(|it| missing.contains(it)).count();
            let tickets = (0..SEEDS_TRIED).map(|seed| Ticket::new(HARD, seed).of_shape(&fault.shape));
            let incident = self.draw(tickets.max_by_key(gain).filter(|ticket| gain(ticket) > 0)?)?;

            missing.retain(|fault| !incident.faults.contains(fault));
            incidents.push(incident);
        }
        Some(incidents)
    }
}
