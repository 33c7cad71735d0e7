//! What the store knows about your incidents: the faults that you have met, your results and your streak.

use crate::link::store::{self, Kind, kinds::incidents::Outcome};
use crate::link::world_link::seconds_text;
use crate::pages::learning::count;
use lesson::incident::{Stock, Ticket};

/// The date some days ago in the learner's time zone, such as 20260309.
pub fn date(days_ago: i32) -> u32 {
    let now = js_sys::Date::new_0();
    let day = js_sys::Date::new_with_year_month_day(
        now.get_full_year(),
        now.get_month() as i32,
        now.get_date() as i32 - days_ago,
    );
    day.get_full_year() * 10_000 + (day.get_month() + 1) * 100 + day.get_date()
}

/// The two records of incidents.
pub struct Record {
    pub resolved: Vec<Ticket>,
    outcomes: Vec<Outcome>,
}

impl Record {
    pub fn read() -> Self {
        Self::parse(&store::read(Kind::Incidents), &store::read(Kind::IncidentResults))
    }

    fn parse(resolved: &str, outcomes: &str) -> Self {
        Self {
            resolved: resolved.lines().filter_map(Ticket::parse).collect(),
            outcomes: outcomes.lines().filter_map(Outcome::parse).collect(),
        }
    }

    /// Stores how an incident has ended. Its first repair stays its result.
    pub fn note(outcome: &Outcome) {
        let (record, ticket) = (Self::read(), &outcome.ticket);
        if !record.outcomes.iter().any(|it| it.ticket == *ticket && (it.named.is_some() || outcome.named.is_none())) {
            store::change(Kind::IncidentResults, |earlier| earlier.to_owned() + &outcome.to_text());
        }
        if outcome.named == Some(outcome.faults.len()) && !record.resolved.contains(ticket) {
            store::change(Kind::Incidents, |earlier| format!("{earlier}{ticket}\n"));
        }
    }

    /// The names of the faults that you have met. Release 08b8b677 only stored tickets.
    pub fn met(&self, stock: &Stock) -> Vec<String> {
        let drawn = self.resolved.iter().filter_map(|ticket| stock.faults_of(ticket)).flatten().map(|it| &it.slug);
        drawn.chain(self.outcomes.iter().flat_map(|it| &it.faults)).cloned().collect()
    }

    /// A new incident, with faults that you have not met if there are any. Its seed is short enough to say aloud.
    pub fn next(&self, stock: &Stock, level: usize, area: Option<&'static str>) -> Option<Ticket> {
        stock.fresh(level, area, &self.met(stock), (crate::base::dom::random_seed() % 990_000) as u32)
    }

    /// Whether you have resolved the incident of a date.
    pub fn has_resolved(&self, date: u32) -> bool {
        self.resolved.iter().any(|ticket| ticket.is_of_day(date))
    }

    /// The number of days in a row whose incidents you have resolved. Today does not break it before it is over.
    pub fn streak(&self, date: fn(i32) -> u32) -> usize {
        usize::from(self.has_resolved(date(0))) + (1..).take_while(|ago| self.has_resolved(date(*ago))).count()
    }

    /// The result of an incident that you have repaired, in a sentence that gives nothing away.
    pub fn result(&self, ticket: &Ticket) -> Option<String> {
        let own = self.outcomes.iter().filter(|it| it.ticket == *ticket);
        let (earlier, outcome, named) = own.enumerate().find_map(|(at, it)| Some((at, it, it.named?)))?;
        Some(format!(
            "Repaired in {} with {}{}, {named} of {} named.",
            seconds_text(u64::from(outcome.seconds) * 1_000_000),
            count(outcome.commands, "command"),
            if earlier > 0 { " after a look at the solution" } else { "" },
            count(outcome.faults.len(), "cause"),
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_streak_lasts_until_a_day_is_missed() {
        let streak = |resolved| Record::parse(resolved, "").streak(|ago| 20_260_320 - ago as u32);
        assert_eq!(streak("medium-20260318\netcd-medium-20260319\nmedium-20260316"), 2);
        assert_eq!(streak("medium-20260319\nhelm-medium-20260320"), 2);
        assert_eq!(streak("medium-20260318\neasy-20260319"), 0);
    }

    #[test]
    fn a_result_says_if_you_have_seen_the_solution() {
        let result = |outcomes| Record::parse("", outcomes).result(&Ticket::new(1, 7));
        assert_eq!(result("medium-7 5 0 - a,b"), None);
        assert_eq!(result("medium-7 65 1 1 a,b").unwrap(), "Repaired in 01:05 with 1 command, 1 of 2 causes named.");
        assert!(result("medium-7 5 0 - a,b\nmedium-7 9 2 2 a,b").unwrap().contains("after a look at the solution"));
    }
}
