//! Chooses tickets. What a learner has met only decides which ticket they get, so a link means the same to everyone.

use super::{LEVELS, Stock, Ticket};

/// The number of tickets among which one with new faults is searched.
const SEARCHED: u32 = 1_500;

impl Stock {
    fn shape_in_turn(&self, turn: u32) -> &str {
        (turn as usize).checked_rem(self.systems.len()).map_or("", |at| &self.systems[at].shape)
    }

    /// The incident of a date such as 20260309. The shapes take turns.
    pub fn of_day(&self, date: u32) -> Ticket {
        Ticket::new(1, date).of_shape(self.shape_in_turn(date))
    }

    /// The incident of a seed in a series that has every level of every shape.
    pub fn in_turn(&self, seed: u32) -> Ticket {
        Ticket::new(seed as usize, seed).of_shape(self.shape_in_turn(seed / LEVELS.len() as u32))
    }

    /// A ticket from this seed on with as few as possible of the faults that you have `met`; `None` if the area has
    /// too few faults for the level.
    pub fn fresh(&self, level: usize, area: Option<&'static str>, met: &[String], seed: u32) -> Option<Ticket> {
        let mut best: Option<(usize, Ticket)> = None;
        for seed in (0..SEARCHED).map(|more| seed.wrapping_add(more)) {
            let ticket = Ticket::new(level, seed).of_shape(self.shape_in_turn(seed)).in_area(area);
            let Some(faults) = self.faults_of(&ticket) else { continue };
            match faults.iter().filter(|fault| met.contains(&fault.slug)).count() {
                0 => return Some(ticket),
                known if best.as_ref().is_none_or(|(fewest, _)| known < *fewest) => best = Some((known, ticket)),
                _ => {}
            }
        }
        best.map(|(_, ticket)| ticket)
    }
}
