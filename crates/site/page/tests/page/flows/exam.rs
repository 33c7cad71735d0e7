use super::{buttons, failed, own_cluster, preparing, ready};
use lesson::exam::{Pool, Task};
use page::exam::{Advice, Assignment, Choice, Context, Desk, Effect, Event, Stage, Trouble, advice, gaps};
use page::exercise::Snapshot;
use page::store::kinds::exams::{self, Exam, Series, Sheet};
use page::store::{Kind, Records, Store, memory::Profile};
use std::sync::Arc;

pub const BEGAN_AT: u64 = 9_000;

/// Eight ordinary tasks and three hard ones, about three notes.
pub fn pool() -> Arc<Pool> {
    let task = |number: usize| Task {
        slug: format!("task-{number}"),
        title: "Title".into(),
        domains: vec!["cka-storage".into()],
        weight: 5,
        note: format!("note-{}", number % 3),
        is_hard: number >= 8,
        text: "{{ns}}".into(),
        check: format!("check {number} {{{{ns}}}}"),
        goals: vec!["First.".into(), "Second.".into()],
        ..Task::default()
    };
    Arc::new(Pool { common: String::new(), tasks: (0..11).map(task).collect() })
}

fn start(is_hard: bool) -> Event {
    Event::Start { choice: Choice { name: "CKA".into(), minutes: 30, is_hard }, random: 1 }
}

/// A tab of the browser.
pub struct Tab<'a> {
    pub desk: Desk,
    pub store: Store<&'a Profile>,
    pub cluster: Snapshot,
    pub now: u64,
    /// How far the device's clock is ahead.
    clock_error: u64,
    pub is_hidden: bool,
}

impl<'a> Tab<'a> {
    pub fn without_pool(profile: &'a Profile) -> Self {
        Self::of_series(profile, Series::MockExams)
    }

    pub fn of_series(profile: &'a Profile, series: Series) -> Self {
        let store = Store::new(profile);
        let cluster = own_cluster();
        let desk = Desk::new(
            series,
            &Context {
                cluster: &cluster,
                store: &store,
                now: BEGAN_AT,
                today: 0,
                monotonic: BEGAN_AT,
                is_hidden: false,
            },
        );
        Self { desk, store, cluster, now: BEGAN_AT, clock_error: 0, is_hidden: false }
    }

    pub fn new(profile: &'a Profile) -> Self {
        let mut tab = Self::without_pool(profile);
        tab.send(Event::PoolLoaded(Ok(pool())));
        tab
    }

    /// At the first of four tasks, with the clock just started.
    pub fn sitting(profile: &'a Profile) -> Self {
        let mut tab = Self::new(profile);
        tab.send(start(false));
        tab.now += 1_000;
        tab.switch_to(ready("exam/9000/1"));
        tab
    }

    pub fn send(&mut self, event: Event) -> Vec<Effect> {
        let context = Context {
            cluster: &self.cluster,
            store: &self.store,
            now: self.now + self.clock_error,
            today: (self.now / 86_400_000) as u32,
            monotonic: self.now,
            is_hidden: self.is_hidden,
        };
        self.desk.handle(event, &context)
    }

    pub fn switch_to(&mut self, cluster: Snapshot) -> Vec<Effect> {
        self.cluster = cluster;
        self.send(Event::Changed)
    }

    fn wait(&mut self, milliseconds: u64) -> Vec<Effect> {
        self.now += milliseconds;
        self.send(Event::Tick)
    }

    /// The last exam in the store.
    pub fn stored(&self) -> Exam {
        self.desk.series().read(&self.store).pop().unwrap()
    }

    /// The effect that opens a task.
    pub fn opens(&self, at: usize) -> Effect {
        let Sheet { task, seed, .. } = &self.stored().sheets[at];
        let setup = pool().world(pool().task(task).unwrap(), *seed, format!("exam/9000/{}", at + 1));
        Effect::Open { setup, title: format!("Mock CKA exam, task {}", at + 1) }
    }
}

fn scored_exam(began_at: u64) -> Exam {
    let sheet = Sheet { misses: Some(Vec::new()), ..Sheet::default() };
    Exam { began_at, is_over: true, sheets: vec![sheet], ..Exam::default() }
}

#[test]
fn the_pool_is_fetched_when_it_is_needed_and_again_after_a_failure() {
    let profile = Profile::default();
    let mut tab = Tab::without_pool(&profile);
    assert_eq!(tab.desk.stage(), Stage::Rules);
    assert_eq!(tab.send(Event::Shown), []);
    assert_eq!(tab.send(start(false)), [Effect::LoadPool]);
    assert_eq!(tab.send(start(false)), []);

    tab.send(Event::PoolLoaded(Err("offline".into())));
    assert_eq!(tab.desk.trouble(), Some(&Trouble::PoolNotLoaded("offline".into())));
    assert_eq!(tab.send(start(false)), [Effect::LoadPool]);
    assert_eq!(tab.desk.trouble(), None);
    assert_eq!(tab.send(Event::PoolLoaded(Ok(pool()))), [Effect::ShowPage]);
    assert_eq!(tab.desk.pool(), Some(&pool()));

    let mut reloaded = Tab::without_pool(&profile);
    assert_eq!(reloaded.desk.stage(), Stage::Task { began_at: BEGAN_AT, at: 0 });
    assert_eq!(reloaded.send(Event::Shown), [Effect::LoadPool]);
    assert_eq!(reloaded.send(Event::PoolLoaded(Ok(pool()))), [tab.opens(0)]);
}

#[test]
fn the_bar_of_an_exam_does_not_name_its_task() {
    let profile = Profile::default();
    let mut tab = Tab::sitting(&profile);
    let bar = tab.desk.bar().unwrap();
    assert_eq!((&*bar.task, &*bar.position), ("Your task", "Task 1 of 4"));
    assert_eq!(buttons(&bar), ["Next task"]);

    tab.send(Event::ToggleFlag);
    tab.send(Event::Finish);
    assert_eq!(tab.desk.bar().unwrap().reply, "You have flagged 1 of the tasks, and left 3 unopened.");
    tab.send(Event::KeepWorking);
    assert_eq!(tab.desk.bar(), Some(bar));
}

#[test]
fn only_one_exam_runs_and_the_next_has_other_tasks() {
    let profile = Profile::default();
    let mut other = Tab::new(&profile);
    let mut tab = Tab::sitting(&profile);
    let first = tab.stored();
    assert_eq!(first.sheets.len(), 4);
    assert!(first.sheets.iter().all(|sheet| sheet.weight == 5 && sheet.domain == "cka-storage" && sheet.seed != 0));
    assert_eq!(other.send(start(true)), [Effect::ShowPage]);
    assert_eq!(tab.stored(), first);

    tab.send(Event::End);
    tab.send(start(false));
    assert!(tab.stored().sheets.iter().all(|sheet| first.sheets.iter().all(|seen| seen.task != sheet.task)));

    tab.send(Event::End);
    tab.send(start(true));
    assert_eq!((tab.stored().name.as_str(), tab.stored().sheets.len()), ("CKA (hard)", 3));
}

#[test]
fn an_exam_that_cannot_be_stored_does_not_start() {
    let profile = Profile::default();
    let mut tab = Tab::new(&profile);
    profile.value_limit.set(Some(0));
    assert_eq!(tab.send(start(false)), []);
    tab.wait(1_000);
    assert_eq!((tab.desk.trouble(), tab.desk.stage()), (Some(&Trouble::NotStored), Stage::Rules));
}

#[test]
fn a_new_exam_replaces_the_oldest_and_an_unfinished_one_gets_its_turn() {
    let profile = Profile::default();
    let mut tab = Tab::new(&profile);
    let mut all: Vec<Exam> = (0..exams::KEPT as u64).map(scored_exam).collect();
    tab.store.set_record(Kind::Exams, exams::to_text(&all));
    tab.send(start(false));
    assert_eq!((tab.desk.exams().len(), tab.desk.exams()[0].began_at), (exams::KEPT, 1));

    all[5].sheets[0].misses = None;
    tab.store.set_record(Kind::Exams, exams::to_text(&all));
    tab.send(Event::Changed);
    assert_eq!(tab.desk.unscored(), Some((&all[5], 0)));
}

#[test]
fn the_clock_starts_when_you_can_type_into_a_task() {
    let profile = Profile::default();
    let mut tab = Tab::new(&profile);
    tab.send(start(false));
    for cluster in [own_cluster(), ready("exam/1/1"), preparing("exam/9000/1"), failed("exam/9000/1")] {
        tab.switch_to(cluster);
        tab.wait(600_000);
        tab.send(Event::TurnTo(1));
        assert_eq!(tab.desk.seconds_left(), Some(1_800));
    }

    tab.switch_to(ready("exam/9000/2"));
    tab.wait(1_500);
    assert_eq!(tab.desk.seconds_left(), Some(1_799));

    // From now on, a reload gains no time.
    tab.switch_to(preparing("exam/9000/2"));
    tab.wait(8_500);
    assert_eq!((tab.desk.seconds_left(), tab.stored().seconds_spent()), (Some(1_790), 10));

    assert_eq!(tab.wait(1_789_999), []);
    assert_eq!(tab.wait(1), [Effect::ShowPage]);
    assert_eq!((tab.desk.stage(), tab.desk.seconds_left()), (Stage::Scoring, None));
    assert_eq!(tab.wait(1_000), []);
}

#[test]
fn only_the_tab_that_writes_the_task_books_its_time() {
    let profile = Profile::default();
    let mut tab = Tab::sitting(&profile);
    tab.wait(4_999);
    assert_eq!(tab.stored().sheets[0].spent, 0);
    tab.wait(1);

    for cluster in [own_cluster(), Snapshot { is_elsewhere: true, ..ready("exam/9000/1") }] {
        tab.switch_to(cluster);
        tab.wait(6_000);
        assert_eq!(tab.stored().sheets[0].spent, 5_000);
    }
}

#[test]
fn tabs_share_the_task_its_flag_and_the_end() {
    let profile = Profile::default();
    let mut tab = Tab::sitting(&profile);
    let mut other = Tab::new(&profile);
    other.send(Event::TurnTo(2));
    other.send(Event::TurnTo(4));
    for is_flagged in [true, false] {
        tab.send(Event::ToggleFlag);
        assert_eq!(tab.stored().sheets[2].is_flagged, is_flagged);
    }

    assert_eq!(other.send(Event::End), []);
    assert_eq!(tab.send(Event::ToggleFlag), [Effect::ShowPage]);
    assert!(!tab.stored().sheets[2].is_flagged);
}

#[test]
fn showing_a_task_never_starts_it_over() {
    let profile = Profile::default();
    let mut tab = Tab::sitting(&profile);
    assert_eq!(tab.send(Event::Shown), []);
    tab.send(Event::TurnTo(2));
    assert_eq!(tab.send(Event::Shown), [tab.opens(2)]);

    tab.switch_to(failed("exam/9000/3"));
    assert_eq!(tab.send(Event::OpenTask { began_at: BEGAN_AT, at: 2 }), [Effect::Reload]);
    assert_eq!(tab.send(Event::OpenTask { began_at: 1, at: 0 }), []);
}

#[test]
fn a_retry_has_new_values_and_is_known_by_its_session() {
    let profile = Profile::default();
    let mut tab = Tab::new(&profile);
    let assignment = Assignment { session: "exam/1/1".into(), task: "task-2".into(), seed: 5 };
    let effects = tab.send(Event::Retry { assignment, random: 5 });
    let [Effect::Open { setup, .. }] = &effects[..] else { panic!("{effects:?}") };

    tab.switch_to(ready(&setup.name));
    let Stage::Retry(retry) = tab.desk.stage() else { panic!("{:?}", tab.desk.stage()) };
    assert!(retry.task == "task-2" && retry.seed != 5);
    assert_eq!(*setup, pool().world(&pool().tasks[2], retry.seed, retry.session));
    assert_eq!(tab.send(Event::Leave), [Effect::Leave]);

    tab.switch_to(ready("first-pod"));
    assert_eq!(tab.desk.open_session(), None);
}

#[test]
fn advice_adds_up_the_points_lost_on_each_subject() {
    let sheet = |task: &str, weight, reached: &[bool]| Sheet {
        task: task.into(),
        weight,
        misses: Some(reached.iter().map(|is_reached| (!is_reached).then(String::new)).collect()),
        ..Sheet::default()
    };
    let sheets = vec![
        sheet("task-0", 5, &[]),
        sheet("task-1", 6, &[true, false]),
        sheet("task-4", 4, &[false]),
        sheet("task-2", 9, &[true]),
        sheet("removed", 6, &[]),
    ];

    let expected = [Advice { note: "note-1", percent_to_gain: 23 }, Advice { note: "note-0", percent_to_gain: 17 }];
    let mut exam = Exam { sheets, ..Exam::default() };
    assert_eq!(advice(&pool(), &exam), expected);

    let to_repeat: Vec<_> = gaps(&pool(), &exam).into_iter().map(|gap| (gap.note, gap.task)).collect();
    assert_eq!(to_repeat, [("note-1".to_owned(), 3), ("note-1".to_owned(), 2), ("note-0".to_owned(), 1)]);

    exam.sheets = exam.sheets[2..4].to_vec();
    assert_eq!(gaps(&pool(), &exam).len(), 1);
    exam.sheets[0].misses = Some(Vec::new());
    assert_eq!(gaps(&pool(), &exam), [], "69 % pass");
}

#[test]
fn a_jump_of_the_device_clock_only_counts_if_it_lasts() {
    let profile = Profile::default();
    let mut tab = Tab::sitting(&profile);

    for (clock_error, seconds, expected) in [
        (3_600_000, 1, 1_799),
        (3_600_000, 2, 1_797),
        (0, 97, 1_700),
        // The device has slept for ten minutes.
        (600_000, 1, 1_699),
        (600_000, 29, 1_670),
        (600_000, 1, 1_069),
        (602_000, 1, 1_066),
    ] {
        tab.clock_error = clock_error;
        tab.wait(seconds * 1_000);
        assert_eq!(tab.desk.seconds_left(), Some(expected));
    }
}

#[test]
fn sleep_before_the_first_prompt_costs_no_time() {
    let profile = Profile::default();
    let mut tab = Tab::new(&profile);
    tab.send(start(false));

    tab.clock_error = 3_600_000;
    tab.now += 1_000;
    tab.switch_to(ready("exam/9000/1"));
    tab.wait(60_000);
    assert_eq!(tab.desk.seconds_left(), Some(1_740));
}
