use super::exam::{Tab, pool};
use super::{buttons, own_cluster, ready};
use lesson::exam::SETTLE;
use lesson::trial::{Trial, Variant};
use page::exam::{Assignment, Effect, Event, HandedIn, Stage};
use page::exercise::Snapshot;
use page::store::kinds::exams::Series;
use page::store::kinds::learning::{Level, Record};
use page::store::{Kind, Records, memory::Profile};
use page::task_bar::TaskState;
use page::trial::Skill;
use protocol::Verdict;
use std::sync::Arc;

/// A question and two tasks. The note `shared` is covered by both tasks.
fn trial(track: &str) -> Arc<Trial> {
    let words = |text: &str| text.split(' ').map(str::to_owned).collect();
    let variant =
        |skill: &str, task: &str, notes| Variant { skill: skill.into(), task: task.into(), notes: words(notes) };
    Arc::new(Trial {
        track: track.into(),
        track_title: "Title".into(),
        summary: String::new(),
        notes: words("two shared one picture uncovered"),
        variants: vec![
            variant("Draw it", "question:build", "picture"),
            variant("Run it", "task-1", "one shared"),
            variant("Repair it", "task-2", "shared two"),
        ],
        pool: (*pool()).clone(),
    })
}

fn at_trial<'a>(profile: &'a Profile, track: &str) -> Tab<'a> {
    let mut tab = Tab::of_series(profile, Series::Trial(track.into()));
    assert_eq!(tab.send(Event::Shown), [Effect::LoadPool]);
    tab.send(Event::TrialLoaded(Ok(trial(track))));
    tab
}

fn started<'a>(profile: &'a Profile, track: &str) -> Tab<'a> {
    let mut tab = at_trial(profile, track);
    assert_eq!(tab.send(Event::StartTrial { random: 1 }), [Effect::ShowPage]);
    tab
}

fn drafted(draft: &str) -> Event {
    Event::Drafted { at: 0, draft: draft.into() }
}

/// Opens both tasks, finishes the trial, and gives their checks these outputs; `None` for a cluster without work. Only
/// the answer `part=etcd` is right.
fn finish(tab: &mut Tab<'_>, outputs: [Option<&str>; 2]) {
    for (at, output) in (1..).zip(outputs) {
        tab.send(Event::TurnTo(at));
        let session = tab.stored().session(at);
        tab.switch_to(Snapshot { is_touched: output.is_some(), ..ready(&session) });
    }
    for event in [Event::End, Event::Shown, Event::Locked] {
        tab.send(event);
    }

    if let Some(HandedIn { at, draft, .. }) = tab.desk.handed_in() {
        let mistakes = if draft == "part=etcd" { Vec::new() } else { vec!["You left out etcd.".into()] };
        tab.send(Event::Answered { at, mistakes });
    }

    for (at, says) in (1..).zip(outputs).filter_map(|(at, output)| Some((at, output?))) {
        let session = tab.stored().session(at);
        tab.switch_to(ready(&session));
        tab.send(Event::TakenOver);

        tab.cluster.now += SETTLE;
        tab.send(Event::Changed);
        tab.send(Event::Judged(Verdict { reached: true, says: says.into() }));
    }
    tab.switch_to(own_cluster());
    assert_eq!(tab.desk.stage(), Stage::Results);
}

/// The levels of the trial, and of the notes in the order of the track.
fn levels(tab: &Tab<'_>) -> Vec<Option<Level>> {
    let record = Record::read(&tab.store);
    let notes = trial("etcd").notes.iter().map(|note| record.level(&format!("notes/{note}"))).collect::<Vec<_>>();
    [vec![record.level("trials/etcd")], notes].concat()
}

fn sentences(tab: &Tab<'_>) -> Vec<String> {
    tab.desk.trial_outcome().unwrap().skills.iter().map(Skill::sentence).collect()
}

#[test]
fn doing_nothing_passes_nothing() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    finish(&mut tab, [None, None]);

    let outcome = tab.desk.trial_outcome().unwrap();
    assert_eq!(outcome.summary(), "You passed none of the 3 tasks this time.");
    let gaps: Vec<_> = outcome.gaps.iter().map(|gap| (gap.note.as_str(), gap.task)).collect();
    assert_eq!(gaps, [("two", 3), ("shared", 2), ("one", 2), ("picture", 1)]);
    assert_eq!(sentences(&tab)[0], "You did not try to draw it.");
    assert_eq!(levels(&tab), [Some(Level::Seen), None, None, None, None, None]);
}

#[test]
fn a_note_is_done_alone_if_you_pass_all_its_tasks() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    tab.send(drafted("part=kubelet"));
    finish(&mut tab, [Some("Checked."), Some("2 No pod.\nChecked.")]);

    let expected = ["You did not yet manage to draw it.", "You can run it.", "You partly managed to repair it."];
    assert_eq!(sentences(&tab), expected);
    assert_eq!(tab.desk.trial_outcome().unwrap().skills[0].mistakes.as_deref(), Some("You left out etcd."));
    assert_eq!(levels(&tab), [Some(Level::Seen), None, None, Some(Level::Alone), None, None]);

    tab.now += 1;
    tab.send(Event::StartTrial { random: 2 });
    assert_eq!(tab.desk.draft(0), "");
    tab.send(drafted("part=etcd"));
    finish(&mut tab, [Some("Checked."); 2]);

    assert_eq!(tab.desk.trial_outcome().unwrap().gaps, []);
    assert_eq!(levels(&tab), [[Some(Level::Alone); 5].as_slice(), &[None]].concat());
}

#[test]
fn looking_at_a_task_does_not_begin_it() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    let begun = |tab: &Tab<'_>| tab.stored().sheets.iter().map(|sheet| sheet.is_begun).collect::<Vec<_>>();

    tab.send(Event::TurnTo(1));
    tab.switch_to(Snapshot { is_touched: false, ..ready("trials/etcd/9000/2") });
    assert_eq!(begun(&tab), [false; 3]);

    // The command came after the last tick.
    tab.cluster.is_touched = true;
    tab.send(Event::TurnTo(2));
    assert_eq!(begun(&tab), [false, true, false]);

    tab.send(drafted("part=kubelet"));
    assert_eq!(begun(&tab), [true, true, false]);
}

#[test]
fn an_answer_survives_other_tasks_and_a_reload_and_is_only_judged_at_the_end() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    for event in [drafted("part=kubelet"), drafted("part=etcd"), Event::TurnTo(1)] {
        tab.send(event);
    }
    tab.send(Event::Answered { at: 0, mistakes: Vec::new() });

    let mut reloaded = at_trial(&profile, "etcd");
    assert_eq!((reloaded.desk.draft(0), reloaded.desk.handed_in()), ("part=etcd", None));
    assert_eq!(reloaded.stored().sheets[0].misses, None);

    finish(&mut reloaded, [None, None]);
    assert_eq!(sentences(&reloaded)[0], "You can draw it.");
}

#[test]
fn a_question_whose_cluster_fails_does_not_hold_up_the_result() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    for event in [drafted("part=etcd"), Event::End, Event::Shown, Event::Locked] {
        tab.send(event);
    }
    assert_eq!(tab.desk.stage(), Stage::Scoring);

    tab.send(Event::SkipTask);
    assert_eq!((tab.desk.stage(), tab.stored().sheets[0].goals()), (Stage::Results, (0, 1)));
}

#[test]
fn the_bar_gives_no_verdict_and_asks_before_the_end() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    tab.send(drafted("part=etcd"));
    let bar = tab.desk.bar().unwrap();
    assert_eq!((bar.state, &*bar.task, &*bar.position), (TaskState::Open, "Draw it", "Task 1 of 3"));
    assert_eq!(buttons(&bar), ["Finish", "Next task"]);

    // The last button leads through all tasks to the question, and away from it again.
    for expected in
        [&["Previous", "Finish", "Next task"][..], &["Previous", "Finish"], &["Yes, finish the trial", "Keep working"]]
    {
        tab.send(tab.desk.bar().unwrap().next.unwrap().action);
        assert_eq!(buttons(&tab.desk.bar().unwrap()), expected);
    }
    assert_eq!(tab.desk.bar().unwrap().reply, "You have left out tasks 2 and 3.");

    tab.send(drafted(""));
    assert_eq!(tab.desk.bar().unwrap().reply, "You have left out tasks 1, 2 and 3.");
    tab.send(tab.desk.bar().unwrap().help[0].action.clone());
    assert_eq!((tab.desk.stage(), tab.desk.bar()), (Stage::Scoring, None));
}

#[test]
fn an_untouched_attempt_gives_way_to_an_imported_one() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    tab.send(drafted("part=etcd"));

    let imported = tab.stored();
    let mut untouched = imported.clone();
    untouched.began_at += 1;
    untouched.sheets[0].is_begun = false;
    Series::Trial("etcd".into()).write(&tab.store, &[imported, untouched]);

    tab.send(Event::Changed);
    assert_eq!(tab.desk.draft(0), "part=etcd");
    finish(&mut tab, [None, None]);
    assert_eq!(tab.desk.exams().len(), 1);
}

#[test]
fn a_trial_waits_for_you_with_the_tasks_that_it_began_with() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    assert_eq!(tab.send(Event::Shown), [], "a question has no cluster");
    tab.send(Event::TurnTo(1));
    let opening = tab.send(Event::Shown);
    assert!(matches!(&opening[..], [Effect::Open { setup, .. }] if setup.name == "trials/etcd/9000/2"));
    tab.now += 1_000;
    tab.switch_to(ready("trials/etcd/9000/2"));

    started(&profile, "cka");

    let mut next_release = (*trial("etcd")).clone();
    next_release.pool.tasks.iter_mut().for_each(|task| task.setup = "changed".into());
    let mut next_day = Tab::of_series(&profile, Series::Trial("etcd".into()));
    next_day.now += 86_400_000;
    next_day.send(Event::Shown);
    assert_eq!(next_day.send(Event::TrialLoaded(Ok(Arc::new(next_release)))), opening);
}

#[test]
fn a_running_trial_can_be_finished_after_one_of_its_tasks_has_left() {
    let profile = Profile::default();
    let mut tab = started(&profile, "etcd");
    tab.send(Event::TurnTo(1));
    tab.switch_to(ready("trials/etcd/9000/2"));

    let mut next_release = (*trial("etcd")).clone();
    next_release.variants.retain(|variant| variant.task != "task-1");
    next_release.pool.tasks.retain(|task| task.slug != "task-1");
    let mut tab = Tab::of_series(&profile, Series::Trial("etcd".into()));
    tab.send(Event::Shown);
    tab.send(Event::TrialLoaded(Ok(Arc::new(next_release))));

    finish(&mut tab, [Some("Checked."), None]);
    assert_eq!(sentences(&tab)[1], "You can run it.");
}

#[test]
fn a_trial_leaves_a_mock_exam_alone() {
    let profile = Profile::default();
    let mut exam = Tab::sitting(&profile);
    let records = |tab: &Tab<'_>| [Kind::Exams, Kind::ExamTasks].map(|kind| tab.store.record(kind));
    let before = records(&exam);

    let mut tab = started(&profile, "etcd");
    tab.send(Event::TurnTo(1));
    tab.switch_to(ready("exam/9000/1"));
    assert!(tab.desk.waits_for_exam());
    assert_eq!(tab.send(Event::Shown), []);

    tab.switch_to(own_cluster());
    finish(&mut tab, [Some("Checked."); 2]);
    assert_eq!(records(&exam), before);

    exam.switch_to(ready("trials/etcd/9000/1"));
    assert_eq!((exam.desk.open_session(), exam.desk.exams().len()), (None, 1));
}

#[test]
fn a_retry_stays_on_the_page_of_its_trial() {
    let profile = Profile::default();
    let mut tab = at_trial(&profile, "etcd");
    let assignment = Assignment { session: "trials/etcd/1/2".into(), task: "task-1".into(), seed: 5 };
    let effects = tab.send(Event::Retry { assignment, random: 5 });
    let [Effect::Open { setup, .. }] = &effects[..] else { panic!("{effects:?}") };

    tab.switch_to(ready(&setup.name));
    assert_eq!(buttons(&tab.desk.bar().unwrap()), ["Back to your result", "Check"]);
    assert!(matches!(tab.desk.stage(), Stage::Retry(retry) if retry.task == "task-1"));

    let mut exam = Tab::new(&profile);
    exam.switch_to(ready(&setup.name));
    assert_eq!(exam.desk.stage(), Stage::Rules);
}
