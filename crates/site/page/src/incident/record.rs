//! What the store knows about your incidents: the faults that you have met, your results and your streak.

use crate::store::kinds::learning;
use crate::store::{Kind, Records, kinds::incidents::Outcome};
use lesson::incident::{Stock, Ticket};

/// New incidents are searched from a seed below this one, which is short enough to say aloud.
const SEED_LIMIT: u64 = 990_000;

/// The two records of incidents.
pub struct Record {
    /// The incidents that you have repaired, and whose causes you have named.
    pub resolved: Vec<Ticket>,
    outcomes: Vec<Outcome>,
}

/// Your first repair of an incident.
#[derive(Debug, PartialEq, Eq)]
pub struct Repair<'a> {
    pub outcome: &'a Outcome,
    /// The number of causes that you have named correctly.
    pub named: usize,
    pub has_seen_solution: bool,
}

impl Record {
    pub fn read(store: &dyn Records) -> Self {
        Self {
            resolved: store.record(Kind::Incidents).lines().filter_map(Ticket::parse).collect(),
            outcomes: store.record(Kind::IncidentResults).lines().filter_map(Outcome::parse).collect(),
        }
    }

    /// Stores how an incident has ended, with the time in milliseconds since 1970. Its first repair stays its result.
    pub fn add(store: &dyn Records, outcome: Outcome, now: u64) {
        let outcome = Outcome { ended_at: now, ..outcome };
        let record = Self::read(store);
        let append = |kind, line: String| store.set_record(kind, store.record(kind) + &line);

        let mut earlier = record.outcomes.iter().filter(|earlier| earlier.ticket == outcome.ticket);
        if earlier.all(|earlier| earlier.named.is_none() && outcome.named.is_some()) {
            append(Kind::IncidentResults, outcome.to_text());
            learning::Record::change(store, |record| record.work_on(crate::track::INCIDENT));
        }
        if outcome.named == Some(outcome.faults.len()) && !record.resolved.contains(&outcome.ticket) {
            append(Kind::Incidents, format!("{}\n", outcome.ticket));
        }
    }

    /// The names of the faults that you have met. Release 08b8b677 only stored tickets.
    pub fn met(&self, stock: &Stock) -> Vec<String> {
        let drawn = self.resolved.iter().filter_map(|ticket| stock.faults_of(ticket)).flatten();
        let recorded = self.outcomes.iter().flat_map(|outcome| &outcome.faults);
        drawn.map(|fault| &fault.slug).chain(recorded).cloned().collect()
    }

    /// A new incident, with faults that you have not met if there are any.
    pub fn next(&self, stock: &Stock, level: usize, area: Option<&'static str>, random: u64) -> Option<Ticket> {
        stock.fresh(level, area, &self.met(stock), (random % SEED_LIMIT) as u32)
    }

    /// Whether you have resolved the incident of a date, such as 20260309.
    pub fn has_resolved(&self, date: u32) -> bool {
        self.resolved.iter().any(|ticket| ticket.is_of_day(date))
    }

    /// The number of days in a row whose incidents you have resolved. Today does not break it before it is over.
    /// `date` gives the date some days ago.
    pub fn streak(&self, date: fn(i32) -> u32) -> usize {
        usize::from(self.has_resolved(date(0))) + (1..).take_while(|ago| self.has_resolved(date(*ago))).count()
    }

    pub fn repair(&self, ticket: &Ticket) -> Option<Repair<'_>> {
        let mut outcomes = self.outcomes.iter().filter(|outcome| outcome.ticket == *ticket).enumerate();
        outcomes.find_map(|(at, outcome)| Some(Repair { outcome, named: outcome.named?, has_seen_solution: at > 0 }))
    }
}
