//! Today: one round of what the learner has missed, the way on to where they were, and what else deserves a look.

mod round;

pub use round::{AGAIN, Exercise, Round, Turn};
pub(crate) use round::{DRILLS_MAX, due_drills};

use crate::drills::ToolProgress;
use crate::store::kinds::exams;
use crate::store::{Kind, Records};
use crate::track::{History, Lead, Standing, Vantage, etcd_way};
use lesson::drill::TOOLS;
use lesson::track::ROUND;
use std::collections::BTreeSet;

/// The note and the lab that teach the restore of a control plane.
const RESTORE_LESSONS: [&str; 2] = ["notes/restore-a-control-plane", "labs/restore-cluster"];
/// After how many days the timed restore comes back: if you have failed, and for each success in a row.
const RESTORE_INTERVALS: [u32; 4] = [1, 7, 30, 90];

/// Whether the visitor has done anything that Today builds on.
pub fn is_returning(store: &dyn Records) -> bool {
    let kinds = [Kind::Learning, Kind::Levels, Kind::Labs, Kind::Drills, Kind::Exams, Kind::IncidentResults];
    kinds.into_iter().any(|kind| !store.record(kind).is_empty())
}

/// The days until the first thing comes back that is not due yet. `today` is a local day since 1970.
pub fn days_until_next(history: &History<'_>, today: u32) -> Option<u32> {
    let drills = history.course.syllabus.drills.iter().filter_map(|drill| history.drills.card(&drill.id));
    let quizzes = history.learning.cards.iter().map(|card| card.due);
    let misses = history.learning.levels.misses().map(|(_, due)| due);

    // A round leaves some misses out, such as a lab that is still unsolved.
    let due_now = round::count_due(history, today);
    let days: BTreeSet<u32> = drills.map(|card| card.due()).chain(quizzes).chain(misses).collect();
    days.into_iter().find(|day| *day > today && round::count_due(history, *day) > due_now).map(|day| day - today)
}

/// When the next round is, for a learner who has nothing due.
pub fn outlook(history: &History<'_>, today: u32) -> String {
    match days_until_next(history, today) {
        None => "What you miss or do with help comes back here on the next day.".to_owned(),
        Some(1) => "Your next round is tomorrow.".to_owned(),
        Some(days) => format!("Your next round is in {days} days."),
    }
}

/// What deserves a look beside the round and [`History::next`], the most pressing first.
pub fn suggestions(history: &History<'_>, today: u32) -> Vec<Lead> {
    let restore = is_restore_due(history, today).then(|| {
        Lead::new(
            &etcd_way::timed_restore_address(),
            "Can you still do it alone?",
            "Restore a cluster against the clock",
        )
    });

    let new_drills = TOOLS.into_iter().filter_map(|tool| {
        let progress = ToolProgress::new(tool, &history.course.syllabus.drills, &history.drills, today);
        let is_begun = progress.core_new > 0 && progress.last_day.is_some_and(|day| day < today);
        let title = format!("Learn the next {tool} commands");
        is_begun.then(|| Lead::new(&format!("{ROUND}{tool}"), &progress.summary(), &title))
    });

    // Neither what you have missed nor your track may disappear behind the other.
    let in_track = history.followed().filter(|track| history.current(track).is_some());
    let in_track = in_track.map(|track| history.next(Vantage::Track(track)));

    let next = history.next(Vantage::Home);
    let all = history.remedy().into_iter().chain(in_track).chain(restore).chain(new_drills);
    all.filter(|lead| lead.address != next.address).collect()
}

pub(crate) fn is_restore_due(history: &History<'_>, today: u32) -> bool {
    let Some(last_day) = history.timed_restore_day else {
        return RESTORE_LESSONS.into_iter().map(|id| history.of_page(id)).any(Standing::is_done);
    };

    let mut attempts = Vec::from_iter(history.exams.iter().filter(|exam| exam.is_timed_restore()));
    attempts.sort_by_key(|exam| std::cmp::Reverse(exam.began_at));
    let successes = attempts.iter().take_while(|exam| exam.sheets.iter().all(exams::Sheet::is_solved)).count();
    let interval = RESTORE_INTERVALS[successes.min(RESTORE_INTERVALS.len() - 1)];
    last_day.saturating_add(interval) <= today
}
