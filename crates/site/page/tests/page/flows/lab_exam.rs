use page::store::kinds::lab_exam::{Exam, Task};
use page::store::{Kind, Records, Store, memory::Profile};

#[test]
fn an_exam_of_the_first_releases_is_a_finished_result_even_before_its_deadline() {
    let profile = Profile::default();
    profile.now.set(1_000);
    let store = Store::new(&profile);
    // Releases 0.1 and 0.2 wrote this format: the deadline, and for each lab the given, the reached and all goals.
    store.set_record(Kind::LabExam, "kubarium-exam 1\nCKA 90000\na 0 2 2\nb 1 2 3\nc 0 0 1\nd 0 0 0\n".into());

    let exam = Exam::restore(&store).unwrap();
    assert_eq!(Vec::from_iter(exam.tasks.iter().map(|task| task.lab.as_str())), ["a", "b", "c", "d"]);
    assert_eq!(Vec::from_iter(exam.tasks.iter().map(Task::points)), [(2, 2), (1, 2), (0, 1), (0, 0)]);
    assert_eq!((exam.name.as_str(), exam.score()), ("CKA", 37));

    Exam::forget(&store);
    assert_eq!(Exam::restore(&store), None);
}
