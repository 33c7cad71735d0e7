//! Dates and words for [`page::incident::Record`].

use crate::pages::learning::count;
use lesson::incident::Ticket;
use page::incident::{Record, Repair};
use page::time::seconds_text;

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

/// The result of an incident, in a sentence that gives nothing away.
pub fn result_text(Repair { outcome, named, has_seen_solution }: Repair<'_>) -> String {
    format!(
        "Repaired and checked in {} with {}{}, {named} of {} named.",
        seconds_text(u64::from(outcome.seconds) * 1_000_000),
        count(outcome.commands, "command"),
        if has_seen_solution { " after a look at the solution" } else { "" },
        count(outcome.faults.len(), "cause"),
    )
}

/// The result of a repaired incident as a line to share, which ends with its `address`.
pub fn share_line(record: &Record, ticket: &Ticket, address: &str) -> Option<String> {
    let result = result_text(record.repair(ticket)?);
    // You may have begun before midnight.
    if !ticket.is_of_day(date(0)) && !ticket.is_of_day(date(1)) {
        return Some(format!("Kubarium incident: {result} {address}"));
    }

    let day = format!("{}-{:02}-{:02}", ticket.seed / 10_000, ticket.seed / 100 % 100, ticket.seed % 100);
    let streak = count(record.streak(date), "day");
    Some(format!("Kubarium incident of {day}: {result} Streak: {streak}. {address}"))
}
