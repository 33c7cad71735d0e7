//! Finds the sales that an answer has cost, in a step that asks for no outage.

use super::{Culprit, Loss};
use crate::step::Task;
use protocol::sales::Sales;

impl Loss {
    /// That of the outages which have begun since a world time. An earlier one is not the fault of this step.
    pub fn of_sales(task: &Task, sales: &Sales, since: u64) -> Option<Self> {
        let outages = Vec::from_iter(sales.outages.iter().filter(|outage| outage.began_at >= since));
        let first = outages.first().filter(|_| task.forbids_outage)?;
        let lost: u64 = outages.iter().map(|outage| outage.lost).sum();

        let counted = |number: u64| if number == 1 { "1 sale".to_owned() } else { format!("{number} sales") };
        let sentence = if outages.iter().all(|outage| outage.ended_at.is_some()) {
            format!("You lost {}, but the shop has to stay open.", counted(lost))
        } else {
            // A screen reader repeats the reply whenever it changes, so the number only moves when it has doubled.
            format!("The shop has to stay open, but you have lost at least {}.", counted(1 << lost.max(1).ilog2()))
        };
        Some(Self { culprit: Culprit::LatestChange(first.began_at), sentence, is_passing: false })
    }

    /// The first of these that no command can put right, or else the first.
    pub fn gravest(losses: [Option<Self>; 2]) -> Option<Self> {
        losses.into_iter().flatten().min_by_key(|loss| loss.is_passing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::sales::{Outage, Reason};

    #[test]
    fn only_the_outages_of_a_step_that_forbids_them_count() {
        let outage = |began_at, ended_at, lost| Outage { began_at, ended_at, lost, reason: Reason::TimedOut };
        let mut sales = Sales { outages: vec![outage(1, Some(2), 7), outage(5, Some(6), 1)], ..Sales::default() };
        let task = Task { forbids_outage: true, ..Task::default() };
        let sentence = |sales: &Sales, since| Loss::of_sales(&task, sales, since).map(|loss| loss.sentence);

        assert_eq!(sentence(&sales, 3).unwrap(), "You lost 1 sale, but the shop has to stay open.");
        assert_eq!(sentence(&sales, 6), None);
        assert_eq!(Loss::of_sales(&Task::default(), &sales, 0), None);

        sales.outages.push(outage(8, None, 10));
        assert_eq!(sentence(&sales, 3).unwrap(), "The shop has to stay open, but you have lost at least 8 sales.");
        assert_eq!(Loss::of_sales(&task, &sales, 3).unwrap().culprit, Culprit::LatestChange(5));
    }
}
