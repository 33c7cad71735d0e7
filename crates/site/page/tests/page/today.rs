//! What Today makes of the stored records.

use crate::drills::CONTENT;
use lesson::data::LabData;
use lesson::exam::Values;
use lesson::html::Context;
use lesson::syllabus::Syllabus;
use lesson::syllabus::predictions;
use page::kept::lab::{new_world, next_seed};
use page::store::kinds::exams::{self, Exam, Sheet};
use page::store::kinds::learning::{Miss, Record};
use page::store::{Kind, Records, Store, memory::Profile};
use page::today::{Exercise, Round, days_until_next, is_returning, suggestions};
use page::track::{Course, History};
use protocol::Session;
use std::collections::BTreeSet;

const TODAY: u32 = 100;
const SYLLABUS: &str = "drill\ta/put\tetcdctl\ttrue\ndrill\ta/get\tetcdctl\ttrue\ndrill\tb/run\tkubectl\ttrue\n\
    task\tsmall\tS\tlabs/small\tT\ntask\tlarge\tS\tlabs/large\tT\ntask\tsolved\tS\tlabs/other\tT\n\
    fault\ttaint\tS\tlabs/taints\tT\nfault\tdns\tS\tnotes/dns\tT\n\
    note\ta\tA\trun=b/run\tedit\tend\nlab\tb\tB\t2\nlab\tlong\tL\t20\nquestion\tq\tQ\n";

/// Looks at what these records say about a course.
pub fn with_history<T>(course: &Course, records: &[(Kind, &str)], look: impl FnOnce(History<'_>) -> T) -> T {
    let profile = Profile::default();
    let store = Store::new(&profile);
    for (kind, text) in records {
        let head = if *kind == Kind::Labs { "kubarium-progress 1\n" } else { "" };
        store.set_record(*kind, format!("{head}{text}"));
    }
    assert_eq!(is_returning(&store), records.iter().any(|(kind, text)| *kind == Kind::Labs || !text.is_empty()));

    look(History::read(&store, course))
}

fn with_today<T>(records: &[(Kind, &str)], look: impl FnOnce(History<'_>) -> T) -> T {
    with_history(&Course::read("", SYLLABUS).unwrap(), records, look)
}

fn plan(records: &[(Kind, &str)]) -> Round {
    with_today(records, |history| Round::plan(&history, TODAY))
}

/// The address of each turn, or the reason of one that is asked on the page Today.
fn turns(records: &[(Kind, &str)]) -> Vec<String> {
    plan(records).turns.iter().map(|turn| turn.lead().map_or(turn.reason().into(), |lead| lead.address)).collect()
}

fn next(records: &[(Kind, &str)]) -> String {
    let leads = with_today(records, |history| suggestions(&history, TODAY));
    Vec::from_iter(leads.into_iter().map(|lead| lead.address)).join("; ")
}

const ALL_KINDS: [(Kind, &str); 4] = [
    (Kind::Learning, "last notes/a A\nreview a 1 0 100\nreview a 2 0 105"),
    (Kind::Labs, "solved b"),
    (Kind::Drills, "drill a/put 99 0\ndrill a/get 99 1\ndrill a/removed 1 0"),
    (
        Kind::Levels,
        "repeat lab b 0 99\nrepeat step a#edit 0 99\nrepeat step a#end 0 99\nrepeat step a#run 0 99\n\
         repeat question q 0 99\nrepeat prediction a#run 0 99\nrepeat prediction a#gone 0 99\nhelped notes/a#end",
    ),
];

#[test]
fn a_round_brings_back_each_kind_of_miss_once() {
    let expected = [
        "A quiz that you missed",
        "A prediction that you missed",
        "A question that you missed",
        "drills#b/run,a/put",
        "notes/a#again",
        "labs/b#again",
    ];
    assert_eq!(turns(&ALL_KINDS), expected);
    assert_eq!(turns(&[]), [""; 0]);
    assert_eq!(with_today(&ALL_KINDS, |history| days_until_next(&history, TODAY)), Some(2));
}

#[test]
fn what_another_way_brings_back_stays_out_of_the_round() {
    for (levels, drills, why) in [
        ("repeat step a#run 0 99", "drill b/run 100 1", "the drill has a schedule of its own"),
        ("repeat step a#edit 0 99", "", "the note is unfinished"),
        ("repeat lab b 0 99", "", "the lab is unsolved"),
        ("repeat question q 0 100", "", "it was missed today"),
    ] {
        assert_eq!(turns(&[(Kind::Levels, levels), (Kind::Drills, drills)]), [""; 0], "{why}");
    }

    let unsolved = [(Kind::Levels, "repeat lab b 0 100")];
    assert_eq!(with_today(&unsolved, |history| days_until_next(&history, TODAY)), None);
}

#[test]
fn a_long_break_ends_in_ten_minutes_of_all_kinds() {
    let quizzes: String = (0..200).map(|id| format!("review a {id} 0 50\n")).collect();
    let round = plan(&[(Kind::Learning, &quizzes), (Kind::Levels, "repeat question q 0 50")]);

    assert_eq!(round.minutes(), 10);
    assert_eq!(round.turns.last().unwrap().exercise, Exercise::Question("q".into()));
    assert_eq!(turns(&[(Kind::Labs, "solved long"), (Kind::Levels, "repeat lab long 0 9")]), ["labs/long#again"]);
}

#[test]
fn a_round_leads_from_page_to_page_and_then_to_where_you_were() {
    let mut round = plan(&ALL_KINDS);
    round.position = 3;
    assert!(round.is_at("drills#b/run,a/put") && !round.is_at("drills#etcdctl") && !round.is_at("notes/a"));

    let mut visited = Vec::new();
    while round.current().is_some() {
        let lead = with_today(&[(Kind::Learning, "last notes/z Z")], |history| round.onward(&history));
        round.advance();
        assert_eq!(round.is_at(lead.address.trim_end_matches("#again")), round.current().is_some());
        visited.push(lead.address);
    }
    assert_eq!(visited, ["notes/a#again", "labs/b#again", "notes/z"]);
}

#[test]
fn a_begun_round_skips_what_is_done_and_ends_with_its_day() {
    let resume =
        |records: &[_], day| with_today(records, |history| Round::resume(Some(plan(&ALL_KINDS)), &history, day));

    assert_eq!(resume(&ALL_KINDS, TODAY).position, 0);
    assert_eq!(resume(&ALL_KINDS[1..], TODAY).position, 1);
    assert_eq!(resume(&[], TODAY).current(), None);
    assert_eq!(resume(&[], TODAY + 1).turns, []);
}

#[test]
fn a_begun_core_of_drills_is_suggested_once_a_day() {
    for (record, expected) in
        [("drill a/put 99 1", "drills#etcdctl"), ("drill a/put 100 1", ""), ("drill b/run 99 1", "")]
    {
        assert_eq!(next(&[(Kind::Drills, record)]), expected, "{record}");
    }
}

#[test]
fn every_prediction_can_be_asked_outside_its_note() {
    let all = CONTENT.predictions("/");
    let steps = CONTENT.notes.iter().flat_map(|(_, note)| note.steps());
    let blocks = CONTENT.notes.iter().flat_map(|(_, note)| note.runs()).filter(|run| run.prediction.is_some());

    let places = BTreeSet::from_iter(all.iter().map(|prediction| (&prediction.note, &prediction.step)));
    assert_eq!(places.len(), steps.filter(|step| step.prediction.is_some()).count() + blocks.count());
    assert_eq!(predictions::from_text("<!doctype html>"), None);
    assert_eq!(predictions::from_text(&predictions::to_text(&all)), Some(all));
}

#[test]
fn the_wrong_prediction_of_a_run_block_comes_back() {
    let course = Course::read("", &CONTENT.syllabus().to_text()).unwrap();
    let mut blocks = CONTENT.notes.iter().flat_map(|(_, note)| note.runs().into_iter().map(move |run| (note, run)));
    let (note, run) = blocks.find(|(_, run)| run.prediction.is_some()).unwrap();

    let mut record = Record::default();
    record.levels.review(Miss::of_block(&note.slug, &run.script), false, TODAY - 1);
    let records = [(Kind::Levels, &*record.levels.to_text())];
    let round = with_history(&course, &records, |history| Round::plan(&history, TODAY));

    let Exercise::Prediction { note, step } = &round.turns[0].exercise else { panic!("{round:?}") };
    assert!(CONTENT.predictions("/").iter().any(|it| it.note == *note && it.step == *step));
}

#[test]
fn each_prediction_comes_back_with_other_values_on_each_day() {
    let all = CONTENT.predictions("/");

    for (note, step) in BTreeSet::from_iter(all.iter().map(|prediction| (&prediction.note, &prediction.step))) {
        let on_day = |day| &predictions::of_day(&all, note, step, day).unwrap().question;
        let questions = [TODAY, TODAY + 1, TODAY + 2].map(on_day);

        let texts = BTreeSet::from(questions.map(|question| &question.text));
        assert_eq!(texts.len(), 3, "{note}#{step} needs a section `again` with three sets of values");
        for question in questions {
            let choices = BTreeSet::from_iter(question.choices.iter().map(|choice| &choice.text));
            assert_eq!(choices.len(), question.choices.len(), "{note}#{step}: two choices are the same");
        }
    }
    assert_eq!(predictions::of_day(&all, "pods", "no-such-step", TODAY), None);
}

#[test]
fn a_prediction_without_another_case_comes_back_below_its_commands() {
    let asked = |again: &str| {
        let step = format!("```step a\nT\n--- predict\nQ?\n- [x] y\n- [ ] n\n{again}--- do\nls /tmp\n```");
        let note = lesson::parse_note("notes/1-n.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{step}"));
        let all = note.map_err(|error| error.to_string())?.predictions(&Context::new("/", &CONTENT.glossary));
        Ok(Vec::from_iter(all.into_iter().map(|it| (it.situation.contains("ls /tmp"), it.question.text))))
    };
    let case = "Is it {{n}}?\n- [x] y\n- [ ] n\n";

    assert_eq!(asked(""), Ok(vec![(true, "Q?".to_owned())]));
    assert_eq!(
        asked(&format!("--- again n=1|2\n{case}")),
        Ok(vec![(false, "Is it 1?".to_owned()), (false, "Is it 2?".to_owned())])
    );
    assert_eq!(
        asked(&format!("--- again\n{case}")),
        Err("line 12: `values` does not declare the placeholder `n`".to_owned())
    );
}

#[test]
fn a_lab_comes_back_with_another_value_for_each_placeholder() {
    for (_, lab) in CONTENT.labs.iter().filter(|(_, lab)| !lab.placeholders.is_empty()) {
        let declared = &lab.placeholders;
        let data = LabData { setup: lab.lab_setup.clone(), placeholders: declared.clone(), ..LabData::default() };

        for seed in [0, 7, u64::MAX] {
            let earlier = Session::of_lab(1, new_world(&data, Some(seed)));
            let next = next_seed(&data, &earlier, seed);
            let [old, new] = [seed, next].map(|seed| Values::of_lab(declared, Some(seed)));

            let alternatives = declared.split(',').filter(|one| one.contains('|') || one.contains(".."));
            for names in alternatives.filter_map(|one| Some(one.trim().split_once('=')?.0)) {
                assert!(names.split(' ').any(|name| old.get(name) != new.get(name)), "{}: {names}", lab.slug);
            }
        }
    }
}

#[test]
fn a_step_is_matched_with_the_drill_of_its_command() {
    let mut content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let lines = ["kubectl scale deployment cart --replicas=2", "etcdctl get /a --prefix", "kubectl get pods | wc -l"];
    let steps: String = (0..).zip(lines).map(|(id, line)| format!("```step s{id}\nT\n--- do\n{line}\n```\n")).collect();
    let note = lesson::parse_note("notes/1-t.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{steps}"));
    content.notes = vec![("notes/1-t.md".into(), note.unwrap())];

    let syllabus = content.syllabus();
    let drills = Vec::from_iter(syllabus.notes[0].steps.iter().map(|step| step.drill.as_deref()));
    assert_eq!(drills, [Some("deployments/scale"), Some("ranges/get-prefix"), None]);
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
        let after = |labs| next(&[(Kind::Exams, &exams), (Kind::Labs, labs)]);

        assert_eq!(after(""), "labs/large");
        assert_eq!(after("solved large"), "labs/small");
        assert_eq!(after("solved large\nsolved small"), "");
    }
}

#[test]
fn a_recent_incident_that_was_not_resolved_leads_to_a_lab() {
    let after = |results| next(&[(Kind::IncidentResults, results)]);

    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 0 taint\n"), "labs/taints");
    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 1 taint\n"), "notes/dns");
    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 1 a\neasy-3 5 1 1 a\neasy-4 5 1 1 a\n"), "");
}

#[test]
fn every_task_and_fault_has_something_to_practice() {
    let syllabus = CONTENT.syllabus();

    assert_eq!(syllabus.tasks.len(), CONTENT.pool.tasks.len());
    assert_eq!(syllabus.faults.len(), CONTENT.incidents.faults.len());
    assert_eq!(syllabus.introductions.len(), 8, "the essay has a step about each component");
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
