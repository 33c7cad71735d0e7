//! The rules of the store at their edges: refused writes, old keys, limits and reports.

use crate::tab::lab;
use base64::{Engine, engine::general_purpose::STANDARD};
use page::help;
use page::session::{self, Course, Record};
use page::store::backup::Report;
use page::store::heads::{self, Slot};
use page::store::kinds::{edits, learning};
use page::store::memory::{Profile, run};
use page::store::{Browser, Draft, Entry, Kind, Origin, Records, Store};
use protocol::{Input, Logged, Nodes, SESSION_LIMITS, Session, Setup, TerminalId};

fn line(at: u64, text: &str) -> Logged {
    Logged { at, input: Input::Submit { terminal: TerminalId(0), text: text.into() } }
}

fn draft(id: &str, changed_at: u64, lines: &[&str]) -> Draft {
    let session = Session { log: lines.iter().map(|text| line(0, text)).collect(), ..Session::fresh(1, Setup::Bare) };
    Draft::of(Entry::new(id.into(), id.into(), Origin::Own).touched(changed_at), Course::of(session), None)
}

#[test]
fn the_list_has_the_latest_first_with_unwritten_inputs_and_stored_names() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    store.post(draft("a", 1, &["one"]));
    store.post(draft("b", 2, &[" two\nlines", ""]));
    assert!(store.has_pending());
    run(store.flush(&|_, _| {})).expect("there is room");
    assert!(!store.has_pending());

    run(store.rename("a", "renamed".into())).expect("it exists");
    store.post(draft("a", 3, &["one", "three"]));
    let list =
        || Vec::from_iter(run(store.list()).0.iter().map(|entry| format!("{}: {}", entry.name, entry.last_command)));
    assert_eq!(list(), ["renamed: three", "b: two"]);

    let edited = edits::replace(&edits::replace("", "a", "/x", None, Some("1")), "ab", "/y", None, Some("2"));
    store.set_record(Kind::Edits, edited);
    run(store.delete("a")).expect("it exists");
    assert_eq!(list(), ["b: two"]);
    assert_eq!(edits::of(&store.record(Kind::Edits), "a"), []);
    assert_eq!(edits::of(&store.record(Kind::Edits), "ab"), [("/y".to_owned(), "2".to_owned())]);
}

#[test]
fn closing_asks_only_about_refused_records_with_work() {
    for (kind, text, asks) in [
        (Kind::Theme, "dark", false),
        (Kind::Learning, "last notes/pods Pods", false),
        (Kind::Learning, "done notes/pods", true),
        (Kind::Learning, "review pods 1 0 1", true),
        (Kind::LabDrafts, "mine", true),
    ] {
        let profile = Profile::default();
        profile.value_limit.set(Some(0));
        let store = Store::new(&profile);
        assert!(!store.set_record(kind, text.into()));
        assert!(!store.flush_records());
        assert_eq!(store.has_unwritten_work(), asks, "{text}");

        profile.repair();
        assert!(store.flush_records());
        assert_eq!(Store::new(&profile).record(kind), text);
    }
}

#[test]
fn two_tabs_finish_a_step_once() {
    let profile = Profile::default();
    for step in ["notes/a", "notes/b", "notes/a"] {
        learning::Record::change(&Store::new(&profile), |record| record.finish(step));
    }
    assert_eq!(learning::Record::read(&Store::new(&profile)).done, ["notes/a", "notes/b"]);
}

#[test]
fn the_open_lab_of_an_old_release_belongs_to_an_exam_only_while_that_runs() {
    for (key, name, expected) in [
        ("kubarium.session.lab", "one", Some(Origin::Lab)),
        ("kubarium.session.lab", "two", Some(Origin::Lab)),
        ("kubarium.session.damaged", "one", None),
    ] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        store.set_record(Kind::LabExam, "kubarium-exam 1\nCKA 100\none 0 0 0\n".into());
        store.browser().set(key, &session::to_text(&Session::of_lab(1, lab(name))));
        store.browser().set("kubarium.session.unread", "no session");

        assert!(heads::move_in(&store).is_none());
        assert_eq!(heads::read(&store, Slot::Current).map(|(entry, _)| entry.origin), expected);
        assert!(heads::read(&store, Slot::Own).is_none());
        assert_eq!(store.unwritten()[0].entry.origin, expected.unwrap_or(Origin::Own));
    }
}

#[test]
fn a_report_lists_things_once_and_counts_further_problems() {
    for (sessions, kinds, troubles, expected) in [
        (0, vec![], 0, "Nothing."),
        (1, vec![], 0, "Got 1 cluster."),
        (2, vec![Kind::Exams, Kind::Filters, Kind::Theme], 0, "Got 2 clusters, exams and settings."),
        (0, vec![], 3, "Bad. Bad. Bad."),
        (0, vec![], 5, "Bad. Bad. Bad. Further problems: 2."),
    ] {
        let report = Report { sessions, kinds, has_notes: false, troubles: vec!["Bad.".to_owned(); troubles] };
        assert_eq!(report.words("Got", "Nothing."), expected);
    }
}

#[test]
fn a_record_is_full_after_its_last_moment() {
    let mut record = Record::of(Session::fresh(1, Setup::Bare));
    assert!(record.is_new());
    assert!(record.has_room_for(&line(0, "a")));
    assert!(!record.has_room_for(&line(0, &"a".repeat(SESSION_LIMITS.bytes))));

    record.add(line(SESSION_LIMITS.now, "last"));
    assert!(!record.is_full());
    assert!(!Record::continuing(record.course()).is_new());
    assert_eq!(record.course().bytes(), Course::of(record.session().clone()).bytes());

    record.add(line(SESSION_LIMITS.now + 1, "late"));
    assert!(record.is_full());
    assert!(!record.has_room_for(&line(0, "a")));
}

#[test]
fn the_size_in_the_list_is_close_to_that_of_the_file() {
    let draft = draft("a", 0, &[&"x".repeat(30_000)]);
    assert!(draft.entry.size.abs_diff(draft.to_text().len() as u64) < 100);
}

#[test]
fn each_kind_of_world_has_its_own_name() {
    let plain = Setup::BareNodes(Nodes::plain("a").expect("it is a name"));
    let others = [Setup::Bare, Setup::ControlPlane, plain, Setup::BareNodes(Nodes::FEW), session::TOUR, session::EMPTY];
    let setups = [1, 3, 5].map(|members| Setup::Etcd { members }).into_iter().chain(others);
    assert_eq!(std::collections::BTreeSet::from_iter(setups.map(session::kind)).len(), 9);
}

#[test]
fn the_browser_is_asked_once_to_keep_work_and_for_room_only_after_a_failure() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let write = |inputs| {
        store.post(draft("a", 0, &vec!["ls"; inputs]));
        run(store.flush(&|_, _| {}))
    };

    for (inputs, requests) in [(19, 0), (20, 1), (21, 1)] {
        write(inputs).expect("there is room");
        assert_eq!(profile.persist_requests.get(), requests, "{inputs}");
    }
    assert_eq!(profile.room_requests.get(), 0);

    profile.row_limit.set(Some(0));
    assert!(write(22).is_err());
    assert_eq!(profile.room_requests.get(), 1);
}

#[test]
fn a_session_that_an_earlier_release_has_left_is_found() {
    let left = draft("a", 1, &["one"]);
    let header = STANDARD.encode(session::encode(&(&left.entry, left.base)));
    let profile = Profile::default();
    let store = Store::new(&profile);
    store.browser().set("kubarium.unsaved.1", &format!("{header}\n{}", left.to_text()));

    run(store.collect());
    assert_eq!(run(store.session("a")).unwrap().unwrap().to_text(), left.to_text());
}

#[test]
fn tips_are_on_until_they_are_turned_off() {
    let profile = Profile::default();
    assert!(help::tips_are_on(&Store::new(&profile)));

    for are_on in [false, true] {
        Store::new(&profile).set_record(Kind::Tips, help::WantsTips(are_on).to_string());
        assert_eq!(help::tips_are_on(&Store::new(&profile)), are_on);
    }
}
