//! The latest exam of each [`Series`] keeps its tasks in a record, because a task has no session until you open it.
//!
//! Each of the record's [`texts`] is a line with [`Exam::began_at`], followed by a [`Pool`]. For a trial, the line begins
//! with its path. Only an import adds a second text for a series.

use super::markup::make_safe;
use crate::store::kinds::{
    exams::{Exam, Series},
    texts,
};
use crate::store::{Kind, Records};
use lesson::exam::Pool;
use lesson::html::escape;

/// The record with the tasks of a series, and how each of its texts begins.
fn place(series: &Series) -> (Kind, String) {
    if series.is_trial() { (Kind::TrialTasks, series.sessions()) } else { (Kind::ExamTasks, String::new()) }
}

/// Stores the tasks of an exam in place of the earlier ones of its series. If the storage is full, the exam runs on the
/// site's pool.
pub fn keep(store: &dyn Records, exam: &Exam, pool: &Pool) {
    let tasks = exam.sheets.iter().filter_map(|sheet| pool.task(&sheet.task)).cloned().collect();
    let kept = Pool { common: pool.common.clone(), tasks };

    let (kind, label) = place(&exam.series());
    let own = format!("{label}{}\n{}", exam.began_at, kept.to_text());

    let before = store.record(kind);
    let others = texts::all(&before).filter(|text| !text.starts_with(&label));
    if !store.set_record(kind, texts::join([own.as_str()].into_iter().chain(others))) {
        store.set_record(kind, before);
    }
}

/// The tasks that an exam has kept. `current` is the site's pool, whose HTML is trusted.
pub fn read(store: &dyn Records, exam: &Exam, current: &Pool) -> Option<Pool> {
    let (kind, label) = place(&exam.series());
    let record = store.record(kind);
    let first_line = format!("{label}{}\n", exam.began_at);
    let mut kept = texts::all(&record).find_map(|text| Pool::from_text(text.strip_prefix(&first_line)?))?;

    for task in &mut kept.tasks {
        let trusted = current.task(&task.slug);
        for html in [&mut task.text, &mut task.explanation] {
            *html = make_safe(html, trusted.iter().flat_map(|own| [&own.text, &own.explanation]));
        }
        task.host = task.host.as_deref().map(escape);
    }
    Some(kept)
}
