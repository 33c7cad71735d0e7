//! The store in a browser that is only memory.

mod notes;
mod two_tabs;

use super::backup::Report;
use super::kinds::exams::{self, Exam, Sheet};
use super::memory::{Profile, run};
use super::tables::Table;
use super::{Draft, Entry, Kind, Origin, Records, Store};
use crate::session::{self, Course};
use protocol::{Ended, Input, Logged, Session, Setup, TerminalId, files::Bytes};

type Page<'a> = Store<&'a Profile>;

fn line(text: String) -> Logged {
    Logged { at: 0, input: Input::Submit { terminal: TerminalId(0), text } }
}

fn file(address: String, size: usize) -> Logged {
    Logged { at: 0, input: Input::Fetched { address, gzip: Bytes(vec![7; size].into()) } }
}

fn entry(id: &str) -> Entry {
    Entry::new(id.into(), "two\nlines".into(), Origin::Own)
}

/// A draft with one input for each letter, and a file of 1 MB for `F`.
pub fn draft(letters: &str) -> Draft {
    let input = |letter| if letter == 'F' { file("F".into(), 1_000_000) } else { line(String::from(letter)) };
    let session = Session { log: letters.chars().map(input).collect(), ..Session::fresh(1, Setup::default()) };
    Draft::of(entry("id"), Course::of(session), None)
}

fn after(base: &str, letters: &str) -> Draft {
    Draft { base: Some(draft(base).entry.digest), ..draft(letters) }
}

fn save(page: &Page, draft: Draft) -> bool {
    page.post(draft);
    run(page.flush(&|_, _| {})).is_ok()
}

/// The file of a session as a new page finds it.
fn reopened(profile: &Profile, id: &str) -> String {
    let page = Store::new(profile);
    run(page.collect());
    run(page.session(id)).expect("it can be read").expect("it exists").to_text()
}

fn export(page: &Page) -> (String, Report) {
    let mut text = String::new();
    let report = run(page.export(&mut |line| text += line));
    (text, report)
}

fn import(page: &Page, text: &str) -> Report {
    let (mut import, (first, second)) = (page.import(), text.split_at(text.len() / 2));
    run(import.feed(first));
    run(import.feed(second));
    run(import.finish())
}

#[test]
fn a_file_is_written_once_and_goes_with_its_last_session() {
    let profile = Profile::default();
    let page = Store::new(&profile);
    assert!(save(&page, draft("F")));
    assert!(profile.written.take() > 1_000_000);
    let mut copy = draft("FaF");
    copy.entry.id = "copy".into();
    for next in [after("F", "Fa"), after("Fa", "FaF"), copy, after("FaF", "Fb")] {
        assert!(save(&page, next));
    }
    page.post(after("Fb", "Fbc"));
    assert!(page.leave());
    assert!(profile.written.get() < 2_000, "{:?}", profile.written);
    assert!(reopened(&profile, "id") == draft("Fbc").to_text());
    assert_eq!(run(page.delete("id")), Ok(()));
    assert!(reopened(&profile, "copy") == draft("FaF").to_text());
    assert_eq!(run(page.delete("copy")), Ok(()));
    assert_eq!((profile.rows.borrow().len(), profile.values.borrow().len()), (0, 0));
}

#[test]
fn results_and_the_clock_are_stored_without_a_new_input() {
    let profile = Profile::default();
    for (now, codes) in [(1, &[0][..]), (2, &[0]), (3, &[0, 1]), (3, &[2, 1]), (1, &[2])] {
        let ended = codes.iter().map(|&code| Ended { terminal: TerminalId(0), at: 0, code, digest: 0 }).collect();
        let session = Session { now, ended, ..Session::fresh(1, Setup::Bare).serving_from(9) };
        assert!(save(&Store::new(&profile), Draft::of(entry("id"), Course::of(session.clone()), None)));
        assert_eq!(session::from_text(&reopened(&profile, "id")), Ok(session));
    }
}

#[test]
fn a_session_with_a_missing_part_is_named_and_never_replaced() {
    let profile = Profile::default();
    let page = Store::new(&profile);
    assert!(save(&page, draft("aF")));
    profile.rows.borrow_mut().retain(|(table, _), _| *table != Table::Files);
    assert!(save(&page, draft("b")));
    let (_, report) = export(&page);
    assert_eq!((report.sessions, report.troubles.len()), (1, 1));
}

#[test]
fn the_export_has_what_the_browser_has_refused() {
    for has_no_database in [false, true] {
        let (full, other) = (Profile::default(), Profile::default());
        let page = Store::new(&full);
        assert!(save(&page, draft("a")));
        full.row_limit.set(Some(0));
        full.value_limit.set(Some(0));
        full.has_no_database.set(has_no_database);
        assert!(!save(&page, after("a", "ab")) && !page.leave());
        assert!(!page.set_record(Kind::Theme, "dark".into()) && !page.has_unwritten_work());
        assert!(!page.set_record(Kind::LabDrafts, "text".into()) && page.has_unwritten_work());
        assert_eq!(run(page.list()).0, [draft("ab").entry]);
        let report = import(&Store::new(&other), &export(&page).0);
        assert_eq!(report.words("Imported", ""), "Imported 1 cluster, drafts of labs and settings.");
        assert_eq!(reopened(&other, "id"), draft("ab").to_text());
    }
}

#[test]
fn an_import_merges_records_and_a_second_one_changes_nothing() {
    let exams = |all: &[(u64, bool)]| {
        let exam = |&(began_at, is_over): &(u64, bool)| {
            let sheets = vec![Sheet { misses: is_over.then(Vec::new), ..Sheet::default() }];
            Exam { began_at, is_over, sheets, ..Exam::default() }
        };
        exams::to_text(&all.iter().map(exam).collect::<Vec<_>>())
    };
    let headed = |head: &str, texts: [&str; 3]| texts.map(|text| format!("{head}{text}"));
    for (kind, [ours, theirs, merged]) in [
        (Kind::Labs, headed("kubarium-progress 1\n", ["started a\nsolved b\n", "solved a\n", "solved a\nsolved b\n"])),
        (Kind::Drills, headed("", ["day 1\n", "day 2\n", "day 1\nday 2\n"])),
        (Kind::Levels, headed("", ["seen a/a\n", "alone a/b\n", "seen a/a\nalone a/b\n"])),
        (Kind::Learning, headed("kubarium-learning 1\n", ["done a/a\n", "done a/b\n", "done a/a\ndone a/b\n"])),
        (Kind::Incidents, headed("easy-1\n", ["easy-2\n", "hard-3\n", "easy-2\nhard-3\n"])),
        (
            Kind::IncidentResults,
            headed("", ["easy-1 9 2 1 a\n", "easy-2 5 0 - b\n", "easy-1 9 2 1 a\neasy-2 5 0 - b\n"]),
        ),
        (Kind::Exams, [&[(1, false)][..], &[(1, true), (2, true)], &[(1, true), (2, true)]].map(exams)),
        // The running exam stays the last one.
        (Kind::Exams, [&[(1, true), (2, false)][..], &[(3, true)], &[(1, true), (3, true), (2, false)]].map(exams)),
        (Kind::Trials, [&[(1, false)][..], &[(2, true)], &[(2, true), (1, false)]].map(exams)),
        (Kind::TrialTasks, headed("", ["a", "b", "a\0b"])),
        (Kind::TrialAnswers, headed("", ["a 1 x\nb 3 \n", "a 2 y\nb 2 z\nc\n", "a 2 y\nb 3 \n"])),
        (Kind::LabDrafts, headed("", ["a", "b", "a\0b"])),
        (Kind::Theme, headed("", ["dark", "light", "dark"])),
    ] {
        let profiles = [Profile::default(), Profile::default()];
        let [here, there] = profiles.each_ref().map(Store::new);
        assert!(here.set_record(kind, ours) && there.set_record(kind, theirs));
        assert!(save(&here, draft("ab")) && save(&there, draft("ac")));
        assert_eq!(import(&here, &export(&there).0).sessions, 1);
        assert_eq!(here.record(kind), merged);
        assert_eq!(import(&here, &export(&there).0), Report::default(), "{kind:?}");
    }
}

#[test]
fn two_tabs_that_change_a_record_at_the_same_instant_keep_both_changes() {
    for (kind, first, second, expected) in [
        (Kind::Drills, "day 1\n", "day 2\n", "day 1\nday 2\n"),
        (Kind::LabDrafts, "a", "b", "b\0a"),
        (Kind::Theme, "dark", "light", "light"),
    ] {
        let profile = Profile::default();
        let tabs = [Store::new(&profile), Store::new(&profile)];
        assert!(tabs[0].set_record(kind, first.into()) && tabs[1].set_record(kind, second.into()));

        assert!(tabs[0].may_have_raced(100));
        assert_eq!(tabs[0].settle_race(100), expected != second);
        assert!(!tabs[1].settle_race(200) && !tabs[0].settle_race(300));
        assert_eq!(tabs[0].record(kind), expected);
    }
}

#[test]
fn a_text_that_another_tab_removes_later_stays_removed() {
    let profile = Profile::default();
    let tabs = [Store::new(&profile), Store::new(&profile)];
    assert!(tabs[0].set_record(Kind::LabDrafts, "a".into()) && tabs[1].set_record(Kind::LabDrafts, String::new()));

    assert!(!tabs[0].may_have_raced(5_000) && !tabs[0].settle_race(5_000));
    assert_eq!(tabs[0].record(Kind::LabDrafts), "");
}

#[test]
fn an_import_names_what_it_leaves_out() {
    let profile = Profile::default();
    let text = "kubarium-backup 1\nvalue other YQ==\nvalue kubarium.exams YQ==\nsession a b\nvalue kubarium.theme YQ==";
    assert_eq!(
        import(&Store::new(&profile), text).words("Imported", ""),
        "Imported settings. Line 2 needs a later version of this site. Line 3 is damaged, and is left out. Line 4 is damaged, and is left out."
    );
    assert_eq!(profile.values.borrow().len(), 1);
}

#[test]
fn a_damaged_session_keeps_its_text_through_a_backup() {
    let profiles = [Profile::default(), Profile::default()];
    let [here, there] = profiles.each_ref().map(Store::new);
    assert!(save(&here, Draft::of_text(entry("a b"), "no\nsession!", None)));
    assert_eq!(import(&there, &export(&here).0).sessions, 1);
    assert_eq!(reopened(&profiles[1], "a b"), "no\nsession!");
}
