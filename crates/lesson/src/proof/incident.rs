//! The claims of an incident.

use super::{Action, Check, Claim, SECOND};
use crate::incident::Incident;

/// The pauses between the checks after a repair. A container that has crashed often waits for five minutes.
const PAUSES: [u64; 4] = [20 * SECOND, 40 * SECOND, 90 * SECOND, 200 * SECOND];

impl Incident {
    /// That each fault breaks its item of the goal, that waiting does not cure it, and that the repair does.
    pub fn claims(&self) -> Vec<Claim> {
        let check = Check::Goal(self.check());
        let broken: Vec<usize> = self.faults.iter().map(|fault| fault.breaks as usize).collect();
        let mut claims = Claim::unsolved(self.ticket.seed.into(), self.world(), &check, &broken);
        let repairs = self.faults.iter().rev().map(|fault| Action::Type(self.fill(&fault.solution)));
        claims.push(Claim::solved(repairs.collect(), &check, &PAUSES));
        claims
    }
}
