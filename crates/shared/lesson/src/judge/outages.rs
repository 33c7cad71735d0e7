//! Finds the customers that an answer has cost: the sales of the cash register, and the visitors of a Service.

use super::blame::{Blame, Origin};
use super::fit::code;
use super::{Culprit, Loss};
use crate::step::Task;
use protocol::comparison::ServiceOutage;
use protocol::record::{Effect, LineRecord};
use protocol::sales::Sales;
use protocol::store::WriteVerb;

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

    /// That of a Service, in a step that asks for no outage. The culprit is the first line that has deleted an object, or
    /// else the first with any effect.
    pub(super) fn of_services(blame: &Blame<'_>) -> Option<Self> {
        let outage = unexcused(blame).next().filter(|_| blame.model.task.forbids_outage)?;
        let is_deletion = |effect: &Effect| matches!(effect, Effect::Object { verb: WriteVerb::Delete, .. });
        let deletes = |line: &&LineRecord| line.effects.iter().any(is_deletion);
        let line = blame.lines(Origin::Answer).find(deletes).or_else(|| blame.lines(Origin::Answer).next())?;

        // The number of visitors would change while you read, and a screen reader would repeat the reply each time.
        let what = if outage.was_empty { "left it without a pod" } else { "turned some of its visitors away" };
        let sentence = format!("The Service {} has to stay open, but you {what}.", code(&outage.name));
        Some(Self { culprit: Culprit::Line(line.version.line), sentence, is_passing: false })
    }

    /// The first of these that no command can put right, or else the first.
    pub fn gravest(losses: [Option<Self>; 2]) -> Option<Self> {
        losses.into_iter().flatten().min_by_key(|loss| loss.is_passing)
    }
}

/// The sentence for the finished card, in a step that allows an outage.
pub(super) fn remark(blame: &Blame<'_>) -> Option<String> {
    let outage = unexcused(blame).find(|outage| outage.was_empty)?;
    let visitors = match outage.failed {
        0 => String::new(),
        1 => ", and turned 1 visitor away".to_owned(),
        failed => format!(", and turned {failed} visitors away"),
    };
    Some(format!("The Service {} had no pod for a while{visitors}.", code(&outage.name)))
}

/// The outages of the Services that stay open in all solutions.
fn unexcused<'a>(blame: &Blame<'a>) -> impl Iterator<Item = &'a ServiceOutage> {
    let solved = blame.solved;
    blame.changes.outages.iter().filter(move |own| {
        let mut others = solved.iter().flat_map(|solved| &solved.changes.outages);
        !others.any(|other| other.namespace == own.namespace && other.name == own.name)
    })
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
