//! A story plays in a copy, which only your own input makes your cluster.

use crate::tab::{Browser, Core, Tab};
use protocol::timeline::TimelineRequest;
use protocol::{Fault, Input, TerminalId};

const STORY: &str = "etcdctl put story a";

fn watch(tab: &Tab) {
    assert!(tab.act(Core::begin_story));
    tab.act(Core::open_terminal_for_story);
    tab.act(|core| core.submit_for_story(STORY.into()));
    tab.act(|core| core.admit(Input::Resize { terminal: TerminalId(0), rows: 10, columns: 40 }));
    tab.settle();
    assert!(tab.output().contains("OK"));
    tab.act(Core::note_story_shown);
}

#[test]
fn a_first_visit_that_only_watches_stores_nothing() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    watch(&tab);
    tab.close();

    assert!(browser.profile.values.borrow().is_empty());
    assert!(browser.profile.rows.borrow().is_empty());
}

#[test]
fn neither_your_disks_nor_your_keys_have_a_trace_of_a_story() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    let stored_disks = || {
        (0..3).for_each(|_| tab.idle());
        let id = tab.core().entry().id.clone();
        let draft = page::store::memory::run(tab.store.open(&id)).expect("it is whole").expect("it is stored");
        draft.disks.expect("they are captured").header.digest
    };
    tab.enter("etcdctl put mine a");
    let before = stored_disks();

    watch(&tab);
    assert_eq!(stored_disks(), before);

    tab.act(Core::leave_story);
    assert!(tab.core().is_back_from_story());
    tab.enter("echo keys: $(etcdctl get '' --prefix --keys-only).");
    assert!(tab.output().contains("keys: mine."), "{}", tab.output());
    assert_eq!(tab.notice(), "");
}

#[test]
fn a_story_waits_until_your_line_is_in_your_session() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.admit(core.line("echo mine".into())));
    assert!(!tab.act(Core::begin_story));

    tab.settle();
    watch(&tab);
    tab.act(Core::leave_story);
    assert_eq!(tab.lines(), ["echo mine"]);
}

#[test]
fn any_input_of_yours_keeps_the_copy_and_only_a_change_ends_the_story() {
    let line = |text: &str| Input::Submit { terminal: TerminalId(0), text: text.into() };
    for (input, is_change) in [
        (line("etcdctl get delete"), false),
        (line("etcdctl del story"), true),
        (line(STORY), true),
        (Input::Fault { component: "etcd-1".into(), fault: Fault::Kill }, true),
        (Input::Link { one: "etcd-0".into(), other: "etcd-1".into(), is_cut: true }, true),
    ] {
        let browser = Browser::start();
        let tab = browser.ready_tab();
        watch(&tab);
        assert!(!tab.core().is_story_kept() && !tab.core().is_story_disturbed());

        tab.act(|core| core.admit(input.clone()));
        tab.idle();
        assert!(tab.core().is_story_kept());
        assert_eq!(tab.core().is_story_disturbed(), is_change, "{input:?}");

        tab.act(Core::leave_story);
        assert_eq!(browser.stored_lines()[0][0], STORY);
    }
}

#[test]
fn a_result_that_you_keep_is_stored_without_an_input_of_yours() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    watch(&tab);
    tab.act(Core::keep_story);
    tab.act(Core::leave_story);
    assert!(!tab.core().is_back_from_story());

    tab.idle();
    tab.close();
    assert_eq!(browser.ready_tab().lines(), [STORY]);
}

#[test]
fn watching_in_a_second_tab_leaves_the_first_at_work() {
    let browser = Browser::start();
    let first = browser.ready_tab();
    first.enter("echo a");

    let second = browser.ready_tab();
    watch(&second);
    assert!(!first.core().state().is_elsewhere);

    first.enter("echo b");
    second.enter("echo c");
    assert_eq!(browser.stored_lines(), [&["echo a"][..], &["echo a", "echo b", "echo c"]]);
}

#[test]
fn your_cluster_from_before_a_story_stays_stored_when_the_story_takes_its_place() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter("etcdctl put story mine");
    watch(&tab);
    tab.enter("ls");
    tab.close();

    let stored = browser.stored();
    let copy = stored.iter().find(|draft| draft.entry.name.ends_with("(before the story)")).expect("there is a copy");
    assert_eq!(crate::tab::lines(copy.session().unwrap()), ["etcdctl put story mine"]);
    assert_eq!(stored.len(), 2);
}

#[test]
fn a_line_before_the_first_caption_runs_in_your_own_cluster() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter("etcdctl put mine a");

    assert!(tab.act(Core::begin_story));
    tab.act(|core| core.give_for_story(Input::Fault { component: "etcd-0".into(), fault: Fault::Kill }));
    tab.act(|core| core.request_for_story(TimelineRequest::Hold));
    tab.idle();
    tab.act(|core| core.queue_or_admit("etcdctl get mine".into(), false));

    tab.settle();
    assert!(tab.output().ends_with("mine\na\n"), "{}", tab.output());
    assert!(!tab.core().is_story_kept() && tab.is_playing());
    assert_eq!(tab.core().session().log.len(), 2);
}
