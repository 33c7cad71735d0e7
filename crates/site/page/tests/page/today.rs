//! What Today makes of the stored records.

use crate::drills::CONTENT;
use crate::track::{COURSE, note_entry};
use lesson::data::LabData;
use lesson::exam::Values;
use lesson::html::Context;
use lesson::syllabus::{DrillEntry, LabEntry, Remedy, Syllabus, Ties, predictions};
use page::kept::lab::{new_world, next_seed};
use page::store::kinds::exams::{self, Exam, Sheet};
use page::store::kinds::learning::{Miss, Record};
use page::store::{Kind, Records, Store, memory::Profile};
use page::today::{Exercise, Round, days_until_next, is_returning, suggestions};
use page::track::{Course, History, Vantage};
use protocol::Session;
use std::collections::BTreeSet;

const TODAY: u32 = 100;

/// The step `run` of the note `a` comes back as the drill `b/run`.
fn course() -> Course {
    let drill =
        |id: &str, tool: &str| DrillEntry { id: id.into(), tool: tool.into(), is_core: true, ties: Ties::default() };
    let ties = Ties { repeats: vec![("a".into(), "run".into())], ..Ties::default() };
    let remedy = |slug: &str, path: &str| Remedy {
        slug: slug.into(),
        subject: "S".into(),
        path: path.into(),
        title: "T".into(),
    };
    let lab = |slug: &str, minutes| LabEntry { slug: slug.into(), title: "L".into(), minutes };

    let syllabus = Syllabus {
        drills: vec![
            drill("a/put", "etcdctl"),
            drill("a/get", "etcdctl"),
            DrillEntry { ties, ..drill("b/run", "kubectl") },
        ],
        tasks: vec![remedy("small", "labs/small"), remedy("large", "labs/large"), remedy("solved", "labs/other")],
        faults: vec![remedy("taint", "labs/taints"), remedy("dns", "notes/dns")],
        notes: vec![note_entry("a", &["run", "edit", "end"])],
        labs: vec![lab("b", 2), lab("long", 20)],
        questions: vec![("q".into(), "Q".into())],
        parts: Vec::new(),
    };
    Course { tracks: Vec::new(), syllabus }
}

/// Looks at what these records say about a course.
pub fn with_history<'a, T>(course: &'a Course, records: &[(Kind, &str)], look: impl FnOnce(History<'a>) -> T) -> T {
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
    with_history(&course(), records, look)
}

fn plan(records: &[(Kind, &str)]) -> Round {
    with_today(records, |history| Round::plan(&history, TODAY))
}

/// The address of each turn, or the reason of one that is asked on the page Today.
fn turns(records: &[(Kind, &str)]) -> Vec<String> {
    plan(records).turns.iter().map(|turn| turn.lead().map_or(turn.reason().into(), |lead| lead.address)).collect()
}

fn advice(records: &[(Kind, &str)]) -> String {
    with_today(records, |history| history.next(Vantage::Home).address)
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
        "drills#a/put,b/run",
        "notes/a#again",
        "labs/b#again",
    ];
    assert_eq!(turns(&ALL_KINDS), expected);
    assert_eq!(plan(&ALL_KINDS).contents(), "3 questions, 2 drills, 1 task, 1 lab");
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
fn a_command_that_you_look_up_comes_back_although_its_drill_was_known() {
    for (drills, expected) in
        [("drill b/run 95 4", "drills#b/run"), ("drill b/run 99 2", "drills#b/run"), ("drill b/run 100 1", "")]
    {
        let records = [(Kind::Levels, "repeat step a#run 0 99"), (Kind::Drills, drills)];
        assert_eq!(turns(&records).concat(), expected, "{drills}");
    }

    assert_eq!(turns(&[(Kind::Levels, "repeat step a#run 0 465"), (Kind::Drills, "drill b/run 100 1")]), [""; 0]);
}

#[test]
fn nothing_crowds_out_a_missed_drill() {
    let known = COURSE.syllabus.drills.iter().filter(|drill| drill.tool == "kubectl");
    let known: String = known.map(|drill| format!("drill {} 50 2\n", drill.id)).collect();
    let missed = ["keys/put", "keys/get", "leases/put-ignore-value"];
    let drills = known + &missed.map(|id| format!("drill {id} 99 0\n")).concat();

    let repeats = "repeat lab first-pod 0 99\nrepeat question build-core 0 99\nrepeat step pods#on-your-own 0 99";
    let records = [(Kind::Drills, &*drills), (Kind::Levels, repeats), (Kind::Labs, "solved first-pod")];
    let round = with_history(&COURSE, &records, |history| Round::plan(&history, TODAY));

    let leads: String = round.turns.iter().filter_map(|turn| Some(turn.lead()?.address)).collect();
    assert!(leads.contains(&missed.join(",")) && round.turns.len() > 2, "{round:?}");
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
    assert!(round.is_at("drills#a/put,b/run") && !round.is_at("drills#etcdctl") && !round.is_at("notes/a"));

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
    let mut blocks = CONTENT.notes.iter().flat_map(|(_, note)| note.runs().into_iter().map(move |run| (note, run)));
    let (note, run) = blocks.find(|(_, run)| run.prediction.is_some()).unwrap();

    let mut record = Record::default();
    record.levels.review(Miss::of_block(&note.slug, &run.script), false, TODAY - 1);
    let records = [(Kind::Levels, &*record.levels.to_text())];
    let round = with_history(&COURSE, &records, |history| Round::plan(&history, TODAY));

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
    for (note, step, expected) in [
        ("key-value-store", "banana", Some("keys/put")),
        ("how-etcd-works", "prefix", Some("ranges/get-prefix")),
        ("etcdctl", "keys", Some("ranges/get-keys-only")),
        ("first-commands", "wide", Some("looking/get-o-wide")),
        ("first-commands", "on-your-own", None),
        ("how-kubernetes-works", "start-controllers", None),
    ] {
        assert_eq!(COURSE.syllabus.drill_for(note, step).map(|drill| drill.id.as_str()), expected, "{note}#{step}");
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
        let after = |labs| advice(&[(Kind::Exams, &exams), (Kind::Labs, labs)]);

        assert_eq!(after(""), "labs/large");
        assert_eq!(after("solved large"), "labs/small");
        assert_eq!(after("solved large\nsolved small"), "labs");
    }
}

#[test]
fn a_recent_incident_that_was_not_resolved_leads_to_a_lab() {
    let after = |results| advice(&[(Kind::IncidentResults, results)]);

    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 0 taint\n"), "labs/taints");
    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 1 taint\n"), "notes/dns");
    assert_eq!(after("easy-1 5 1 - dns\neasy-2 5 1 1 a\neasy-3 5 1 1 a\neasy-4 5 1 1 a\n"), "learn");
}

#[test]
fn every_task_and_fault_has_something_to_practice() {
    let syllabus = COURSE.syllabus.clone();

    assert_eq!(syllabus.tasks.len(), CONTENT.pool.tasks.len());
    assert_eq!(syllabus.faults.len(), CONTENT.incidents.faults.len());
    assert!(syllabus.parts.iter().all(|part| !part.steps.is_empty()), "the essay has a step about each component");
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
