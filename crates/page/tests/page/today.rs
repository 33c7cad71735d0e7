//! What Today makes of the stored records.

use crate::drills::CONTENT;
use lesson::syllabus::Syllabus;
use page::store::kinds::exams::{self, Exam, Sheet};
use page::store::{Kind, Records, Store, memory::Profile};
use page::today::{Suggestion, Today, is_returning};

const SYLLABUS: &str = "drill\ta/put\tetcdctl\ttrue\ndrill\ta/get\tetcdctl\ttrue\ndrill\tb/run\tkubectl\ttrue\n\
    task\tsmall\tS\tlabs/small\tT\ntask\tlarge\tS\tlabs/large\tT\ntask\tsolved\tS\tlabs/other\tT\n\
    fault\ttaint\tS\tlabs/taints\tT\nfault\tdns\tS\tnotes/dns\tT\n";
const TRACKS: &str = "etcd\tetcd\nnotes/a\tnotes/a\tA\nlabs/b\tlabs/b\tB\nnotes/c\tnotes/c\tC\n";

/// Looks at the plan for day 100.
fn with_today<T>(records: &[(Kind, &str)], look: impl Fn(Today<'_>) -> T) -> T {
    let profile = Profile::default();
    let store = Store::new(&profile);
    for (kind, text) in records {
        let head = if *kind == Kind::Labs { "kubarium-progress 1\n" } else { "" };
        store.set_record(*kind, format!("{head}{text}"));
    }
    assert_eq!(is_returning(&store), !records.is_empty());

    look(Today::new(&store, &Syllabus::from_text(SYLLABUS).unwrap(), &lesson::track::read_outlines(TRACKS), 100))
}

fn next(records: &[(Kind, &str)]) -> String {
    let describe = |suggestion: &Suggestion<'_>| match suggestion {
        Suggestion::MissedTask(remedy) => format!("exam {}", remedy.path),
        Suggestion::MissedFault(remedy) => format!("incident {}", remedy.path),
        Suggestion::Track(track, step) => {
            format!("{} done, {}", track.finished(), step.map_or("end", |step| &step.path))
        }
        Suggestion::Resume { path, .. } => format!("resume {path}"),
        Suggestion::MoreLabs { solved } => format!("{solved} solved"),
        Suggestion::TimedRestore => "restore".to_owned(),
        Suggestion::ChooseTrack => "choose".to_owned(),
    };
    with_today(records, |today| today.next.iter().map(describe).collect::<Vec<_>>().join("; "))
}

#[test]
fn a_round_is_offered_for_reviews_and_once_a_day_for_a_begun_core() {
    for (record, expected) in [
        ("drill a/put 99 0\ndrill a/get 97 1\ndrill b/run 50 2", vec![("etcdctl", 2), ("kubectl", 1)]),
        ("drill a/put 99 1", vec![("etcdctl", 0)]),
        ("drill a/put 100 1", vec![]),
        ("drill b/run 99 1", vec![]),
        ("drill b/run 465 2", vec![("kubectl", 1)]),
        ("drill a/removed 1 0", vec![]),
    ] {
        let rounds: Vec<_> =
            with_today(&[(Kind::Drills, record)], |today| today.rounds.iter().map(|it| (it.tool, it.due)).collect());
        assert_eq!(rounds, expected, "{record}");
    }
}

#[test]
fn drills_and_questions_share_the_day_of_the_next_review() {
    let reviews = |records: &[_]| with_today(records, |today| (today.questions, today.next_review));
    let quizzes = (Kind::Learning, "review a 1 0 100\nreview a 2 0 105");

    assert_eq!(reviews(&[]), (0, None));
    assert_eq!(reviews(&[quizzes]), (1, Some(5)));
    assert_eq!(reviews(&[quizzes, (Kind::Drills, "drill a/put 99 1")]), (1, Some(2)));
}

#[test]
fn the_next_step_continues_where_you_were() {
    for (learning, labs, expected) in [
        ("", "", "choose"),
        ("track etcd", "solved other", "0 done, notes/a"),
        ("track etcd\nlast labs/b B", "solved b", "1 done, notes/c"),
        ("track etcd\nlast notes/c C\ndone notes/c", "solved b", "2 done, notes/a"),
        ("track etcd\ndone notes/a\ndone notes/c", "solved b", "3 done, end"),
        ("last notes/a A\ndone notes/a", "", "resume notes/a"),
        ("last labs/b B", "", "resume labs/b"),
        ("last labs/b B", "solved b", "1 solved"),
    ] {
        assert_eq!(next(&[(Kind::Learning, learning), (Kind::Labs, labs)]), expected);
    }
}

#[test]
fn the_costliest_task_of_the_latest_exam_leads_to_its_lab_until_that_is_solved() {
    let sheet = |task: &str, weight, reached| {
        let misses = (0..4).map(|goal| (goal >= reached).then(String::new)).collect();
        Sheet { task: task.into(), weight, misses: Some(misses), ..Sheet::default() }
    };
    let exam = |began_at, is_over, sheets| Exam { began_at, is_over, sheets, ..Exam::default() };

    for (large, small) in [((4, 0), (6, 2)), ((9, 2), (3, 0))] {
        let exams = exams::to_text(&[
            exam(1, true, vec![sheet("solved", 9, 0)]),
            exam(
                2,
                true,
                vec![sheet("large", large.0, large.1), sheet("small", small.0, small.1), sheet("solved", 9, 4)],
            ),
            exam(3, false, vec![sheet("solved", 9, 0)]),
        ]);
        let after = |labs| next(&[(Kind::Exams, &exams), (Kind::Labs, labs), (Kind::Learning, "track etcd")]);

        assert_eq!(after(""), "exam labs/large; 0 done, notes/a");
        assert_eq!(after("solved large"), "exam labs/small; 0 done, notes/a");
        assert_eq!(after("solved large\nsolved small"), "0 done, notes/a");
    }
}

#[test]
fn a_recent_incident_that_was_not_resolved_leads_to_a_lab() {
    let after = |results| next(&[(Kind::IncidentResults, results)]);

    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 0 taint\n"), "incident labs/taints");
    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 1 taint\n"), "incident notes/dns");
    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 1 a\neasy-3 5 1 1 a\neasy-4 5 1 1 a\n"), "choose");
}

#[test]
fn every_task_and_fault_has_something_to_practice() {
    let syllabus = CONTENT.syllabus();

    assert_eq!(syllabus.tasks.len(), CONTENT.pool.tasks.len());
    assert_eq!(syllabus.faults.len(), CONTENT.incidents.faults.len());
    assert!(!syllabus.to_text().contains("{{"));
    assert_eq!(Syllabus::from_text(&syllabus.to_text()), Some(syllabus));
    assert_eq!(Syllabus::from_text("<!doctype html>"), None);
}

#[test]
fn the_timed_restore_follows_its_lab_and_comes_back_later_after_each_success() {
    let attempt = |day: u64, miss: Option<&str>| Exam {
        name: page::exam::TIMED_RESTORE.to_owned(),
        began_at: day * 86_400_000,
        is_over: true,
        sheets: vec![Sheet { misses: Some(vec![miss.map(str::to_owned)]), ..Sheet::default() }],
        ..Exam::default()
    };
    let is_offered = |attempts: &[Exam]| {
        let records = [(Kind::Labs, "solved restore-cluster\n"), (Kind::Exams, &exams::to_text(attempts))];
        next(&records).contains("restore")
    };

    assert!(!next(&[(Kind::Labs, "solved other\n")]).contains("restore"));
    assert!(is_offered(&[]));
    assert!(is_offered(&[attempt(99, Some("It is empty."))]));
    assert!(!is_offered(&[attempt(94, None)]));
    assert!(is_offered(&[attempt(93, None)]));
    assert!(!is_offered(&[attempt(80, None), attempt(90, None)]));
}
