//! No branch, link, tab or failed write loses a session.

use crate::tab::{Browser, Core, Tab, lab};
use page::cluster::saving::Next;
use page::cluster::{Need, Offer, Phase};
use page::route::Route;
use page::session;
use protocol::{CommandState, CommandView, FromWorld, Input, LabSetup, Session, Setup, TerminalId};
use std::rc::Rc;

fn after(lines: &[&str]) -> (&'static Browser, Rc<Tab>) {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    for line in lines {
        tab.idle();
        tab.enter(line);
    }
    (browser, tab)
}

fn offer(tab: &Tab) -> Option<Offer> {
    tab.core().state().notice.clone()?.offer
}

#[test]
fn going_back_pauses_and_keeps_one_copy_with_the_later_inputs() {
    let (browser, tab) = after(&["echo a", "echo b", "echo c"]);
    tab.act(|core| core.rewind(2));
    tab.act(|core| core.continue_from(core.session().log[1].at));
    tab.settle();
    assert!(!tab.is_playing());
    assert_eq!(offer(&tab), Some(Offer::Aside));
    assert_eq!(browser.stored_lines(), [&["echo a"][..], &["echo a", "echo b", "echo c"]]);

    tab.act(|core| core.open_stored(core.aside().cloned().expect("there is a copy"))).expect("it is valid");
    tab.settle();
    assert_eq!(tab.core().name(), "Three etcd members (before you went back)");
    assert_eq!(tab.lines().len(), 3);
    assert_eq!(tab.notice(), "");

    tab.act(|core| core.continue_from(core.session().now + 1));
    assert_eq!(offer(&tab), None);
}

#[test]
fn closing_at_any_moment_of_a_write_reopens_the_new_branch_and_keeps_the_old() {
    for steps in 0..4 {
        let (browser, tab) = after(&["echo a"]);
        let run_worker = || (0..100).for_each(|_| tab.step_worker());
        tab.act(|core| core.run("echo b".into()));
        run_worker();
        (0..steps).for_each(|_| tab.step_store());

        tab.act(|core| core.rewind(1));
        tab.act(|core| core.run("echo c".into()));
        run_worker();
        tab.close();

        assert_eq!(browser.ready_tab().lines(), ["echo a", "echo c"], "after {steps} steps");
        let stored = browser.stored_lines();
        assert_eq!(stored, [["echo a", "echo b"], ["echo a", "echo c"]], "after {steps} steps");
    }
}

#[test]
fn a_new_cluster_offers_the_old_one_until_that_is_deleted() {
    let (_, tab) = after(&[]);
    tab.act(|core| core.start_fresh(Setup::Bare));
    assert_eq!(tab.notice(), "");
    tab.enter("echo a");

    let old = tab.core().entry().id.clone();
    tab.act(|core| core.start_fresh(session::EMPTY));
    assert_eq!(offer(&tab), Some(Offer::Aside));
    tab.act(|core| core.renamed(&core.entry().id.clone(), "new".into()));
    tab.act(|core| core.renamed(&old, "old".into()));
    assert_eq!(tab.core().name(), "new");

    tab.act(|core| core.deleted(&old));
    assert!(tab.core().aside().is_none());
    tab.read("other", Need::Etcd);
    assert_eq!(tab.core().setup(), Setup::default());
}

#[test]
fn starting_over_keeps_an_attempt_that_is_still_being_read() {
    let browser = Browser::start();
    let tab = browser.load(Route::Lab("one".into()), None);
    tab.start_lab("one");
    tab.enter("echo a");
    tab.close();

    let tab = browser.load(Route::Lab("one".into()), None);
    tab.act(|core| core.start_fresh(Setup::Bare));
    tab.enter("echo b");
    assert_eq!(browser.stored_lines(), [["echo a"], ["echo b"]]);
    assert_eq!(tab.core().name(), "Lab: one");
}

#[test]
fn a_link_is_stored_only_once_it_has_opened() {
    let link = session::to_link(after(&["echo theirs"]).1.core().session()).expect("it is short");
    let (browser, tab) = after(&["echo mine"]);
    tab.act(|core| core.open_link("s=AAAA"));
    assert_eq!(offer(&tab), Some(Offer::File("AAAA".into())));

    tab.act(|core| core.open_link(&link));
    assert_eq!(offer(&tab), Some(Offer::Aside));
    tab.finish_saving();
    tab.act(Core::cancel);
    tab.settle();
    assert_eq!(tab.lines(), ["echo mine"]);
    assert_eq!(browser.stored_lines(), [["echo mine"]]);

    tab.act(|core| core.open_link(&link));
    tab.settle();
    assert_eq!(browser.stored_lines(), [["echo mine"], ["echo theirs"]]);
    assert_eq!(browser.ready_tab().lines(), ["echo theirs"]);

    tab.act(Core::cancel);
    assert!(tab.lines().is_empty());
}

#[test]
fn a_session_that_the_world_refuses_gives_way() {
    for (session, ending) in [
        (Session::fresh(1, Setup::Etcd { members: 200 }), "A fresh cluster was started."),
        (Session::of_lab(1, LabSetup { members: 200, ..lab("one") }), "Your own cluster is back."),
    ] {
        let (_, tab) = after(&[]);
        tab.act(|core| core.open_session(session.clone()));
        tab.settle();
        assert!(tab.notice().ends_with(ending), "{}", tab.notice());
        assert_eq!(offer(&tab), Some(Offer::File(session::to_text(&session).into())));
        assert_eq!(tab.core().session().check(), Ok(()));
    }
}

#[test]
fn a_link_that_the_world_refuses_does_not_replace_your_cluster() {
    let (_, tab) = after(&["echo mine"]);
    tab.act(|core| core.open_session(Session::fresh(1, Setup::Etcd { members: 200 })));
    tab.settle();
    assert_eq!(tab.lines(), ["echo mine"]);
}

#[test]
fn a_replay_names_the_commands_with_other_results() {
    let command = CommandView {
        has_messages: false,
        number: Some(1),
        container: None,
        id: 1,
        terminal: TerminalId(0),
        text: "date".into(),
        state: CommandState::Ended { code: 0, at: 1, digest: 0 },
        started_at: 0,
    };
    let first =
        "Your commands were replayed. In this version of the site, the command \"date\" has a different result.";
    for (count, expected) in [
        (0, String::new()),
        (1, first.to_owned()),
        (2, format!("{first} Another command also differs.")),
        (3, format!("{first} 2 other commands also differ.")),
    ] {
        let tab = Browser::start().load(Route::Console, None);
        let retold =
            FromWorld::Retold { session: Session::fresh(7, Setup::Bare), differ: vec![command.clone(); count] };
        tab.act(|core| core.receive(&retold));
        tab.act(|core| core.receive(&FromWorld::Ready));
        assert_eq!(tab.notice(), expected);
        assert_eq!(tab.core().session().seed, 7);
    }
}

#[test]
fn a_second_tab_catches_up_before_it_changes_the_session() {
    let (browser, first) = after(&["echo a"]);
    let second = browser.ready_tab();

    second.act(|core| core.admit(Input::Resize { terminal: TerminalId(0), rows: 10, columns: 40 }));
    second.act(Core::take_over_if_free);
    second.idle();
    assert!(second.core().state().is_elsewhere);

    first.enter("echo b");
    second.act(|core| {
        core.rewind(0);
        core.run("echo c".into());
        core.run("echo d".into());
    });
    assert!(second.core().is_catching_up());
    second.settle();
    assert_eq!(browser.stored_lines(), [["echo a", "echo b", "echo c", "echo d"]]);
    assert_eq!(second.core().state().restored, 2);
    assert!(!second.core().state().is_elsewhere);
    assert!(first.core().state().is_elsewhere);

    second.visit(Route::Front);
    second.finish_saving();
    first.act(Core::take_over_if_free);
    first.settle();
    assert_eq!(first.lines().len(), 4);
}

#[test]
fn a_tab_that_is_up_to_date_goes_back_once_it_has_taken_over() {
    let (browser, _writer) = after(&["echo a", "echo b"]);
    let second = browser.ready_tab();
    second.act(|core| core.rewind(1));
    assert_eq!(second.lines().len(), 2);

    second.settle();
    assert_eq!(second.lines(), ["echo a"]);
}

#[test]
fn an_input_that_is_confirmed_after_the_handover_is_kept() {
    let (browser, first) = after(&["echo a"]);
    let second = browser.ready_tab();
    first.act(|core| core.admit(core.line("echo late".into())));
    second.enter("echo b");

    first.settle();
    assert_eq!(browser.stored_lines(), [["echo a", "echo b"], ["echo a", "echo late"]]);
}

#[test]
fn without_locks_two_tabs_keep_a_cluster_each() {
    let (browser, first) = after(&["echo a"]);
    browser.has_no_locks.set(true);
    let second = browser.ready_tab();
    let idle = browser.ready_tab();
    first.enter("echo b");
    second.enter("echo c");
    assert!(second.notice().contains("Both are kept"));
    assert_eq!(browser.ready_tab().lines(), ["echo a", "echo c"]);

    idle.act(Core::store_soon);
    idle.finish_saving();
    assert!(idle.core().state().is_elsewhere);
    assert_eq!(browser.stored_lines(), [["echo a", "echo b"], ["echo a", "echo c"]]);
}

#[test]
fn a_failed_write_is_reported_until_one_succeeds() {
    let (browser, tab) = after(&[]);
    browser.profile.row_limit.set(Some(0));
    tab.enter("echo a");
    assert!(tab.core().state().unsaved.as_ref().is_some_and(|reason| reason.contains("full")));

    browser.profile.repair();
    tab.act(Core::store_soon);
    tab.finish_saving();
    assert_eq!(tab.core().state().unsaved, None);
    assert_eq!(browser.stored_lines(), [["echo a"]]);

    browser.profile.has_no_database.set(true);
    assert!(browser.ready_tab().notice().contains("could not be read"));
}

#[test]
fn a_caller_waits_for_a_round_that_begins_after_its_request() {
    Browser::start().load(Route::Console, None).act(|core| {
        core.wake();
        let round = core.begin_round();
        assert!(!round.needs_database);
        assert!(core.can_put_off_saving());

        core.pin();
        let receipt = core.save();
        assert_eq!(core.end_round(round), Next::Round);
        assert!(!core.is_saved(receipt));

        let mut round = core.begin_round();
        core.exchange_failed(&mut round);
        core.store_soon();
        assert_eq!(core.end_round(round), Next::RoundAfterPause);
        assert!(core.is_saved(receipt));
        assert!(core.state().unsaved.is_some());
        assert!(!core.can_put_off_saving());
    });
}

#[test]
fn the_sessions_of_the_first_releases_move_in() {
    let text = session::to_text(after(&["echo old"]).1.core().session());
    let browser = Browser::start();
    let old = [("kubarium.session", text.as_str()), ("kubarium.session.lab", "no session")];
    browser.profile.values.borrow_mut().extend(old.map(|(key, text)| (key.to_owned(), text.to_owned())));

    let tab = browser.ready_tab();
    assert_eq!(tab.phase(), Phase::Ready);
    assert_eq!(tab.lines(), ["echo old"]);
    assert_eq!(offer(&tab), Some(Offer::File("no session".into())));
    assert_eq!(browser.stored().len(), 2);
}
