//! Draws an exam, and names the sessions of its tasks.

use super::Effect;
use crate::store::kinds::exams::{Exam, Series, Sheet};
use crate::track::{MOCK_EXAM, etcd_way};
use lesson::exam::{Drawn, Pool, Task, draw};
use lesson::trial::{Trial, Variant};

/// The name of the exam that only has the restore of etcd, and its fragment in the address of the exam's page.
pub const TIMED_RESTORE: &str = "CKA (restore)";
pub const TIMED_RESTORE_FRAGMENT: &str = "timed-restore";
pub const TIMED_RESTORE_TITLE: &str = "Restore against the clock";
const RESTORE_TASK: &str = "etcd-restore";
/// The fragment that opens a task of an earlier exam again, before the name of that task.
pub const RETRY_FRAGMENT: &str = "retry-";

/// What the candidate chooses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// `CKA`, `CKAD` or [`TIMED_RESTORE`].
    pub name: String,
    pub minutes: u32,
    pub is_hard: bool,
}

impl Default for Choice {
    fn default() -> Self {
        Self { name: "CKA".to_owned(), minutes: Self::REAL_LENGTH, is_hard: false }
    }
}

impl Choice {
    /// The length of the real exams, in minutes.
    pub const REAL_LENGTH: u32 = 120;

    /// The restore of etcd by itself, in about the time that the real exam leaves for it.
    pub fn timed_restore() -> Self {
        Self { name: TIMED_RESTORE.to_owned(), minutes: 10, is_hard: false }
    }

    /// The real exams have 15 to 20 tasks in two hours.
    pub fn task_count(&self) -> usize {
        let per_hour = if self.is_hard { 6 } else { 8 };
        self.minutes as usize * per_hour / 60
    }

    /// An exam whose clock has not started yet.
    pub(super) fn draw(&self, pool: &Pool, earlier: &[Exam], seed: u64, now: u64) -> Exam {
        let seen = seen(earlier);
        let sheet = |Drawn { task, domain, seed }| Sheet {
            task: task.slug.clone(),
            seed,
            domain: domain.id.to_owned(),
            weight: task.weight,
            ..Sheet::default()
        };

        let restore = |task: &Task| Sheet {
            task: task.slug.clone(),
            seed: task.fresh_seed(seed, seen.iter().rfind(|(slug, _)| *slug == task.slug).map(|(_, seed)| *seed)),
            domain: task.domains.first().cloned().unwrap_or_default(),
            weight: task.weight,
            ..Sheet::default()
        };
        let sheets = match self.name.as_str() {
            TIMED_RESTORE => pool.task(RESTORE_TASK).map(restore).into_iter().collect(),
            name => draw(pool, name, self.is_hard, self.task_count(), seed, &seen).into_iter().map(sheet).collect(),
        };

        let name = if self.is_hard { format!("{} (hard)", self.name) } else { self.name.clone() };
        at_first_task(name, sheets, self.minutes, now)
    }
}

impl Exam {
    pub fn is_timed_restore(&self) -> bool {
        self.name == TIMED_RESTORE
    }

    /// Its ID in the learner's [work](crate::store::kinds::learning::Record::worked).
    pub(crate) fn page(&self) -> &str {
        match self.series() {
            Series::Trial(_) => &self.name,
            Series::MockExams if self.is_timed_restore() => etcd_way::TIMED_RESTORE,
            Series::MockExams => MOCK_EXAM,
        }
    }

    /// The open task, and how many tasks are begun and scored. Unlike its times, these only change with your work.
    pub(super) fn progress(&self) -> [usize; 3] {
        let count = |counts: fn(&&Sheet) -> bool| self.sheets.iter().filter(counts).count();
        [self.at, count(|sheet| sheet.is_begun), count(|sheet| sheet.misses.is_some())]
    }
}

/// A new attempt at a trial.
pub(super) fn draw_trial(trial: &Trial, earlier: &[Exam], seed: u64, now: u64) -> Exam {
    let sheet = |(variant, seed): (&Variant, u64)| Sheet {
        task: variant.task.clone(),
        seed,
        domain: variant.skill.clone(),
        weight: 1,
        ..Sheet::default()
    };
    let sheets = trial.draw(seed, &seen(earlier)).into_iter().map(sheet).collect();

    at_first_task(Series::Trial(trial.track.clone()).route().path(), sheets, lesson::trial::MINUTES, now)
}

/// The names and seeds of all tasks in these exams.
fn seen(exams: &[Exam]) -> Vec<(&str, u64)> {
    exams.iter().flat_map(|exam| &exam.sheets).map(|sheet| (sheet.task.as_str(), sheet.seed)).collect()
}

fn at_first_task(name: String, sheets: Vec<Sheet>, minutes: u32, now: u64) -> Exam {
    let ends_at = now + u64::from(minutes) * 60_000;
    let mut exam = Exam { name, began_at: now, ends_at, booked_at: now, sheets, ..Exam::default() };
    exam.turn_to(0, now);
    exam
}

/// A task with its values, in a session of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The name of the session, which is also its id in the store.
    pub session: String,
    pub task: String,
    pub seed: u64,
}

impl Assignment {
    /// The task at a position of an exam.
    pub fn in_exam(exam: &Exam, at: usize) -> Option<Self> {
        let sheet = exam.sheets.get(at)?;
        Some(Self { session: exam.session(at), task: sheet.task.clone(), seed: sheet.seed })
    }

    /// The retry to which a session belongs.
    pub fn from_retry_session(session: &str) -> Option<Self> {
        let (task, seed) = session.strip_prefix(&Series::of_session(session)?.retries())?.split_once('/')?;
        Some(Self { session: session.to_owned(), task: task.to_owned(), seed: seed.parse().ok()? })
    }
}

/// Opens the cluster of a task; `None` if the pool no longer has that task.
pub(super) fn open_task(pool: &Pool, exam: &Exam, at: usize, trial: Option<&Trial>) -> Option<Effect> {
    let Assignment { session, task, seed } = Assignment::in_exam(exam, at)?;
    let title = match trial {
        Some(trial) => format!("{}, task {}", trial.title(), at + 1),
        None if exam.is_timed_restore() => TIMED_RESTORE_TITLE.to_owned(),
        None => format!("Mock {} exam, task {}", exam.name, at + 1),
    };
    Some(Effect::Open { setup: pool.world(pool.task(&task)?, seed, session), title })
}

/// Opens a new cluster for a task, with other values than those of `previous_seed`.
pub(super) fn open_retry(series: &Series, pool: &Pool, task: &Task, previous_seed: u64, random: u64) -> Effect {
    let seed = task.fresh_seed(random, Some(previous_seed));
    let session = format!("{}{}/{seed}", series.retries(), task.slug);
    Effect::Open { setup: pool.world(task, seed, session), title: task.filled_title(seed) }
}
