use page::exam::of_labs::{Effect, Event, Sitting, Summary};
use page::store::kinds::lab_exam::Exam;
use page::store::{Kind, Records, Store, memory::Profile};

const ENDS_AT: u64 = 90_000;

fn store_with_exam(profile: &Profile) -> Store<&Profile> {
    let store = Store::new(profile);
    store.set_record(Kind::LabExam, format!("kubarium-exam 1\nCKA {ENDS_AT}\none 0 0 2\ntwo 0 0 0\n"));
    store
}

fn summary(store: &dyn Records, now: u64) -> Summary {
    Summary::new(&Exam::restore(store).unwrap(), now)
}

#[test]
fn only_the_labs_of_a_running_exam_are_tasks() {
    let profile = Profile::default();
    let store = store_with_exam(&profile);
    assert!(Sitting::at_lab("three", &store, 0).is_none());
    assert!(Sitting::at_lab("two", &store, ENDS_AT).is_none());

    let sitting = Sitting::at_lab("two", &store, 0).unwrap();
    assert_eq!(sitting.lab(), "two");
    assert_eq!(sitting.session_id(), "exam/90000/two");

    let bar = sitting.bar();
    assert_eq!((&*bar.position, &*bar.help[0].action, &bar.next), ("Task 2 of 2", "one", &None));

    Exam::forget(&store);
    assert!(Sitting::at_lab("two", &store, 0).is_none());
}

#[test]
fn nothing_counts_once_the_time_is_up() {
    let profile = Profile::default();
    let store = store_with_exam(&profile);
    let mut sitting = Sitting::at_lab("one", &store, 0).unwrap();
    assert_eq!(sitting.handle(Event::Tick, &store, 30_500), []);
    assert_eq!(sitting.seconds_left(), 60);

    assert_eq!(sitting.handle(Event::Marked(vec![true, false]), &store, ENDS_AT - 1), []);
    assert_eq!(summary(&store, ENDS_AT - 1), Summary::Running { next_lab: "one".into(), minutes_left: 1 });

    assert_eq!(sitting.handle(Event::Marked(vec![true, true]), &store, ENDS_AT), [Effect::ShowResult]);
    assert_eq!(summary(&store, ENDS_AT), Summary::Ended { percent: 25, is_passed: false });
}

#[test]
fn two_tabs_share_their_marks_and_the_end() {
    let profile = Profile::default();
    let store = store_with_exam(&profile);
    let mut first = Sitting::at_lab("one", &store, 0).unwrap();
    let mut second = Sitting::at_lab("two", &store, 0).unwrap();

    first.handle(Event::Marked(vec![true, true]), &store, 1);
    assert_eq!(summary(&store, 1), Summary::Running { next_lab: "two".into(), minutes_left: 2 });
    second.handle(Event::Marked(vec![false]), &store, 2);

    assert!(!second.is_confirming());
    assert_eq!(second.handle(Event::End, &store, 3), [Effect::CheckLab]);
    assert!(second.is_confirming());
    second.handle(Event::Marked(vec![true]), &store, 4);

    assert_eq!(second.handle(Event::End, &store, 5), [Effect::ShowResult]);
    assert_eq!(first.handle(Event::Tick, &store, 6), [Effect::ShowResult]);
    assert_eq!(summary(&store, 6), Summary::Ended { percent: 100, is_passed: true });
}
