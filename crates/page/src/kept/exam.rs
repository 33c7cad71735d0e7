//! The latest exam keeps its tasks in a record, because a task has no session until you open it.
//!
//! Each of the record's [`texts`] is a line with [`Exam::began_at`], followed by a [`Pool`]. Only an import adds a second.

use super::markup::sanitize;
use crate::store::kinds::{exams::Exam, texts};
use crate::store::{Kind, Records};
use lesson::exam::Pool;
use lesson::html::escape;

/// Stores the tasks of an exam in place of earlier ones. If the storage is full, the exam runs on the site's pool.
pub fn keep(store: &dyn Records, exam: &Exam, pool: &Pool) {
    let tasks = exam.sheets.iter().filter_map(|sheet| pool.task(&sheet.task)).cloned().collect();
    let kept = Pool { common: pool.common.clone(), tasks };

    let before = store.record(Kind::ExamTasks);
    if !store.set_record(Kind::ExamTasks, format!("{}\n{}", exam.began_at, kept.to_text())) {
        store.set_record(Kind::ExamTasks, before);
    }
}

/// The tasks that an exam has kept. `current` is the site's pool, whose HTML is trusted.
pub fn read(store: &dyn Records, exam: &Exam, current: &Pool) -> Option<Pool> {
    let record = store.record(Kind::ExamTasks);
    let first_line = format!("{}\n", exam.began_at);
    let mut kept = texts::all(&record).find_map(|text| Pool::from_text(text.strip_prefix(&first_line)?))?;

    for task in &mut kept.tasks {
        let trusted = current.task(&task.slug);
        for html in [&mut task.text, &mut task.explanation] {
            if trusted.is_none_or(|own| own.text != *html && own.explanation != *html) {
                *html = sanitize(html);
            }
        }
        task.host = task.host.as_deref().map(escape);
    }
    Some(kept)
}
