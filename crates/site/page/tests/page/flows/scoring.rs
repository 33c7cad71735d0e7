use super::exam::{Tab, pool};
use super::{failed, own_cluster, preparing, ready};
use lesson::exam::{Pool, SETTLE};
use page::exam::{Assignment, Effect, Event, Misses, Practice, Scorer, Stage};
use page::exercise::Snapshot;
use page::store::kinds::learning::{Miss, Record};
use page::store::{Kind, Records, memory::Profile};
use protocol::{ClockControl, Verdict};

const HURRIES: [Effect; 2] = [Effect::Clock(ClockControl::Play), Effect::Clock(ClockControl::Speed(100_000))];
const SLOWS: Effect = Effect::Clock(ClockControl::Speed(1_000));

fn verdict() -> Event {
    Event::Judged(Verdict { reached: true, says: "2 No pod.\nChecked.".into() })
}

fn misses() -> Misses {
    vec![None, Some("No pod.".into())]
}

/// After an exam in which the first and the third task were opened. The cluster is that of the first.
fn ended(profile: &Profile) -> Tab<'_> {
    let mut tab = Tab::sitting(profile);
    tab.send(Event::TurnTo(2));
    tab.send(Event::End);
    tab.cluster.now = 7;
    tab
}

/// The same, while that cluster settles.
fn settling(profile: &Profile) -> Tab<'_> {
    let mut tab = ended(profile);
    assert_eq!(tab.send(Event::Shown), [Effect::Lock { takes_over: false }]);
    assert_eq!(tab.desk.scorer(), Scorer::Claiming);
    assert_eq!(tab.send(Event::Locked), [Effect::TakeOver]);
    assert_eq!(tab.send(Event::TakenOver), HURRIES);
    tab
}

/// Lets the cluster of the first task settle, and expects its check.
fn settle(tab: &mut Tab<'_>) {
    tab.cluster.now += SETTLE - 1;
    assert_eq!(tab.send(Event::Changed), []);

    tab.cluster.now += 1;
    let sheet = &tab.stored().sheets[0];
    let script = pool().check(pool().task(&sheet.task).unwrap(), sheet.seed);
    assert_eq!(tab.send(Event::Changed), [SLOWS, Effect::Check(script)]);
}

fn scores(tab: &Tab<'_>) -> Vec<Option<Misses>> {
    tab.stored().sheets.into_iter().map(|sheet| sheet.misses).collect()
}

#[test]
fn each_task_with_work_settles_and_is_checked() {
    let profile = Profile::default();
    let mut tab = settling(&profile);
    let stray = [
        Event::Shown,
        Event::ScoreHere,
        Event::SkipTask,
        Event::Locked,
        Event::LockRefused,
        Event::TakenOver,
        verdict(),
    ];
    for event in stray {
        assert_eq!(tab.send(event), []);
    }
    assert!(tab.desk.is_judging());

    settle(&mut tab);
    assert_eq!(tab.send(verdict()), [tab.opens(2), Effect::TakeOver]);
    assert_eq!(scores(&tab), [Some(misses()), Some(Vec::new()), None, None]);

    assert_eq!(tab.switch_to(Snapshot { is_touched: false, ..ready("exam/9000/3") }), []);
    assert_eq!(tab.send(Event::TakenOver), [Effect::Unlock, Effect::Leave]);
    assert_eq!(scores(&tab)[2], Some(Vec::new()));
    assert_eq!((tab.desk.stage(), tab.desk.is_judging()), (Stage::Results, false));
    assert_eq!(tab.send(Event::Shown), []);
}

#[test]
fn a_replayed_cluster_settles_again() {
    let profile = Profile::default();
    let mut tab = settling(&profile);
    tab.switch_to(preparing("exam/9000/1"));
    assert_eq!(tab.switch_to(ready("exam/9000/1")), HURRIES);
}

#[test]
fn after_a_failure_you_try_again_or_skip_the_task() {
    let profile = Profile::default();
    let mut tab = settling(&profile);
    assert_eq!(tab.switch_to(failed("exam/9000/1")), [SLOWS, Effect::Unlock]);
    assert_eq!(tab.send(Event::Tick), []);
    assert_eq!(tab.desk.scorer(), Scorer::Interrupted);

    assert_eq!(tab.send(Event::ScoreHere), [Effect::Lock { takes_over: true }]);
    assert_eq!(tab.send(Event::Locked), [Effect::Reload, Effect::TakeOver]);
    assert_eq!(tab.send(Event::TakenOver), [Effect::Unlock]);
    assert_eq!(scores(&tab)[0], None);

    assert_eq!(tab.send(Event::SkipTask), [Effect::Lock { takes_over: true }]);
    assert_eq!(tab.stored().sheets[0].goals(), (0, 1));
    assert_eq!(tab.send(Event::Locked), [tab.opens(2), Effect::TakeOver]);
}

#[test]
fn one_visible_tab_scores_and_hands_over_when_asked() {
    let profile = Profile::default();
    let mut tab = settling(&profile);
    let mut other = Tab::new(&profile);
    other.is_hidden = true;
    assert_eq!(other.send(Event::Shown), []);

    other.is_hidden = false;
    assert_eq!(other.send(Event::Tick), [Effect::Lock { takes_over: false }]);
    assert_eq!(other.send(Event::ScoreHere), [Effect::Lock { takes_over: true }]);
    assert_eq!(other.desk.scorer(), Scorer::Claiming);
    other.send(Event::LockRefused);
    assert_eq!(other.desk.scorer(), Scorer::OtherTab);

    assert_eq!(tab.send(Event::LockWanted), [SLOWS, Effect::Unlock]);
    assert_eq!(tab.send(Event::LockWanted), []);
    assert_eq!(tab.desk.scorer(), Scorer::OtherTab);
    assert_eq!(other.send(Event::Locked), [tab.opens(0), Effect::TakeOver]);
}

#[test]
fn without_locks_a_late_verdict_does_not_go_to_the_next_task() {
    let profile = Profile::default();
    let mut tab = settling(&profile);
    let mut other = Tab::new(&profile);
    other.switch_to(ready("exam/9000/1"));
    other.send(Event::Locked);
    other.send(Event::TakenOver);

    for tab in [&mut tab, &mut other] {
        settle(tab);
        tab.send(verdict());
    }
    assert_eq!(scores(&tab), [Some(misses()), Some(Vec::new()), None, None]);
}

#[test]
fn tasks_that_the_pool_has_lost_count_as_not_attempted() {
    let profile = Profile::default();
    let mut waiting = ended(&profile);
    waiting.send(Event::Shown);
    waiting.send(Event::LockRefused);

    let mut tab = Tab::new(&profile);
    // An exam of an earlier release has kept no tasks.
    tab.store.set_record(Kind::ExamTasks, String::new());
    tab.send(Event::PoolLoaded(Ok(Pool::default().into())));
    assert_eq!(tab.send(Event::Locked), [Effect::Unlock]);
    assert_eq!(waiting.send(Event::Tick), []);
    assert_eq!((waiting.desk.stage(), waiting.desk.scorer()), (Stage::Results, Scorer::Nobody));
}

#[test]
fn a_check_for_practice_stores_nothing() {
    let profile = Profile::default();
    let mut tab = ended(&profile);
    let before = tab.stored();
    let practice = Event::Practice(Assignment::in_exam(&before, 0).unwrap());
    let states = |tab: &Tab<'_>| ["exam/9000/1", "exam/9000/2"].map(|session| tab.desk.practice(session));
    tab.cluster.is_touched = false;
    assert_eq!(tab.send(practice.clone()), HURRIES);
    assert_eq!(tab.send(practice.clone()), []);
    assert_eq!(states(&tab), [Practice::Checking, Practice::Unchecked]);

    settle(&mut tab);
    assert_eq!(tab.send(verdict()), []);
    assert_eq!(states(&tab), [Practice::Checked(misses()), Practice::Unchecked]);
    assert_eq!(tab.stored(), before);

    tab.send(practice);
    assert_eq!(tab.switch_to(own_cluster()), [SLOWS]);
}

#[test]
fn a_task_that_you_tried_and_missed_is_due_until_a_retry_solves_it() {
    let profile = Profile::default();
    let mut tab = settling(&profile);
    let task = tab.stored().sheets[0].task.clone();
    let fragment = format!("retry-{task}");
    let due = |tab: &Tab<'_>, day| Vec::from_iter(Record::read(&tab.store).levels.due(day).cloned());
    assert_eq!(tab.desk.retry_at(&fragment), None, "the scoring needs the cluster");

    settle(&mut tab);
    tab.send(verdict());
    tab.switch_to(Snapshot { is_touched: false, ..ready("exam/9000/3") });
    tab.send(Event::TakenOver);
    assert_eq!([due(&tab, 0), due(&tab, 1)], [vec![], vec![Miss::ExamTask(task)]]);

    tab.now += 86_400_000;
    let effects = tab.send(Event::Retry { assignment: tab.desk.retry_at(&fragment).unwrap(), random: 1 });
    let [Effect::Open { setup, .. }] = &effects[..] else { panic!("{effects:?}") };
    tab.switch_to(ready(&setup.name));

    for (says, left) in [("2 No pod.\nChecked.", 1), ("Checked.", 0)] {
        tab.send(Event::Practice(Assignment::from_retry_session(&setup.name).unwrap()));
        tab.cluster.now += SETTLE;
        tab.send(Event::Changed);
        tab.send(Event::Judged(Verdict { reached: true, says: says.into() }));
        assert_eq!(due(&tab, 1).len(), left);
    }
    assert_eq!(due(&tab, 4).len(), 1);
}
