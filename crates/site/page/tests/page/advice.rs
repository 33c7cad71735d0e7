//! All advice leads to what you last tried and missed, and then along your track.

use crate::drills::CONTENT;
use crate::today::with_history;
use crate::track::COURSE;
use lesson::syllabus::Remedy;
use page::store::Kind;
use page::store::kinds::exams::{self, Exam, Sheet};
use page::today::{Round, suggestions};
use page::track::{Lead, Vantage};
use page::trial::Outcome;

const MISSED: &str = "default-deny";

/// A mock CKA whose first and heavier task was never opened, and whose second one was half right.
fn exam() -> Exam {
    let sheet = |task: &str, weight, misses| Sheet {
        task: task.into(),
        domain: "cka-networking".into(),
        weight,
        misses: Some(misses),
        ..Sheet::default()
    };
    let sheets = vec![sheet("etcd-restore", 9, vec![]), sheet(MISSED, 4, vec![None, Some("No.".into())])];
    Exam { name: "CKA (hard)".into(), began_at: 40, ends_at: 50, is_over: true, sheets, ..Exam::default() }
}

fn remedy() -> &'static Remedy {
    COURSE.syllabus.tasks.iter().find(|task| task.slug == MISSED).unwrap()
}

fn advice(records: &[(Kind, &str)]) -> Lead {
    with_history(&COURSE, records, |history| history.next(Vantage::Home))
}

#[test]
fn every_page_leads_to_the_task_that_you_got_wrong() {
    let records = [
        (Kind::Exams, &*exams::to_text(&[exam()])),
        (Kind::Learning, "last notes/first-commands F"),
        (Kind::Labs, "started first-pod"),
        (Kind::Levels, "repeat task default-deny 0 99\nrepeat task canary 0 99"),
    ];

    with_history(&COURSE, &records, |history| {
        assert_eq!(history.next(Vantage::Home).address, remedy().path);
        assert_eq!(format!("labs/{}", history.advised_labs()[0]), remedy().path);
        assert_eq!(suggestions(&history, 100)[0].reason, "Continue “CKA”");

        let result = history.close_gap(&page::exam::gaps(&CONTENT.pool, &exam())).unwrap();
        assert_eq!(result.reason, "Read this first, because task 2 needs it");

        let round = Round::plan(&history, 100);
        assert_eq!(round.turns[0].lead().unwrap().address, "exam#retry-default-deny");
        assert_eq!(round.onward(&history), history.next(Vantage::Home));
    });
}

#[test]
fn then_comes_the_track_that_you_are_on_or_whose_exam_you_took() {
    for (name, learning, expected) in [
        ("CKA", "last notes/first-commands F", "cka"),
        ("CKA", "track etcd", "etcd"),
        ("CKA", "track essentials", "cka"),
        (page::exam::TIMED_RESTORE, "last trials/etcd T", "etcd"),
    ] {
        let exams = exams::to_text(&[Exam { name: name.into(), ..exam() }]);
        let levels = "repeat task default-deny 1 99\nalone trials/essentials";
        let lead = advice(&[(Kind::Exams, &exams), (Kind::Learning, learning), (Kind::Levels, levels)]);
        assert_eq!(lead.following.track().unwrap(), expected, "{name}, {learning}");
    }
}

#[test]
fn the_labs_go_on_with_an_unfinished_one_or_after_the_latest_solved_one() {
    for (labs, expected) in
        [("solved scale\nsolved backup", "restore-cluster"), ("started scale\nstarted drain\nsolved backup", "drain")]
    {
        let records = [(Kind::Learning, "track cka"), (Kind::Labs, labs)];
        with_history(&COURSE, &records, |history| assert_eq!(history.advised_labs()[0], expected));
    }
}

#[test]
fn an_incident_leads_only_to_a_cause_that_you_are_known_to_have_missed() {
    let mut faults = COURSE.syllabus.faults.iter().filter(|fault| fault.path != remedy().path);
    let named = faults.next().unwrap();
    let missed = faults.find(|fault| fault.path != named.path).unwrap();
    let old_line = format!("medium-7 9 2 1 {},{}", named.slug, missed.slug);
    assert_eq!(advice(&[(Kind::IncidentResults, &old_line)]), advice(&[]));

    let exams = exams::to_text(&[exam()]);
    let ended_at =
        |time| advice(&[(Kind::Exams, &exams), (Kind::IncidentResults, &format!("{old_line} {} {time}", missed.slug))]);
    let reason = format!("In an incident, you missed a cause that involved “{}”", missed.subject);
    assert_eq!(ended_at(60), Lead::new(&missed.path, &reason, &missed.title));
    assert_eq!(ended_at(30).address, remedy().path);
}

#[test]
fn a_trial_leads_to_the_task_that_you_tried_and_then_into_its_track() {
    let trial = CONTENT.trials.iter().find(|trial| trial.track == "cka").unwrap();
    let mut attempt = Exam { name: "trials/cka".into(), ..exam() };
    attempt.sheets[0].task = "dedicated-node".into();

    let gaps = Outcome::of(trial, &attempt).gaps;
    with_history(
        &COURSE,
        &[(Kind::Trials, &exams::to_text(&[attempt])), (Kind::Levels, "seen trials/cka")],
        |history| {
            assert_eq!(history.close_gap(&gaps).unwrap().reason, "Read this first, because task 2 needs it");
            assert_eq!(history.next(Vantage::Home).reason, "Continue “CKA”");
        },
    );
}
