//! Dates and words for [`page::incident::Record`].

use crate::link::world_link::seconds_text;
use crate::pages::learning::count;
use page::incident::Repair;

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
        "Repaired in {} with {}{}, {named} of {} named.",
        seconds_text(u64::from(outcome.seconds) * 1_000_000),
        count(outcome.commands, "command"),
        if has_seen_solution { " after a look at the solution" } else { "" },
        count(outcome.faults.len(), "cause"),
    )
}
