//! A worker that dies or hangs costs at most the input that caused it.

use crate::tab::{Browser, Core, Tab};
use page::cluster::{Phase, Stage};
use protocol::FromWorld;

const PANIC: &str = "RuntimeError: unreachable";

fn wait_for_finding(tab: &Tab) {
    tab.until(|core| core.state().notice.as_ref().is_some_and(|notice| notice.text.ends_with("without it.")));
}

fn time_out(tab: &Tab) {
    let watch = tab.seen.borrow_mut().watches.pop().expect("Ctrl-C is watched");
    tab.act(|core| core.interrupt_timed_out(watch));
}

#[test]
fn a_suspect_stays_stored_until_the_world_has_lasted_without_it() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter("echo cause");
    tab.idle();
    tab.enter("echo harmless");

    tab.act(|core| core.worker_died(PANIC));
    tab.enter("echo meanwhile");
    assert!(tab.notice().starts_with("One of your inputs made the simulation fail."));
    assert_eq!(tab.lines(), ["echo cause", "echo meanwhile"]);
    assert_eq!(browser.stored_lines(), [["echo cause", "echo harmless", "echo meanwhile"]]);

    tab.act(|core| core.worker_died("RangeError: out of memory"));
    wait_for_finding(&tab);
    assert!(tab.notice().starts_with("The command \"echo cause\" needed more than"), "{}", tab.notice());
    assert_eq!(
        browser.stored_lines(),
        [&["echo cause", "echo harmless", "echo meanwhile"][..], &["echo harmless", "echo meanwhile"]]
    );
}

#[test]
fn if_no_input_is_the_cause_the_session_opens_paused_before_the_failure() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter("echo early");
    tab.idle();
    tab.enter("echo late");

    let at = tab.core().session().log[1].at;
    tab.act(Core::load);
    tab.act(|core| core.receive(&FromWorld::Replaying { at, until: 2 * at }));
    // It fails with both inputs, and without each.
    (0..3).for_each(|_| tab.act(|core| core.worker_died(PANIC)));
    tab.settle();

    assert!(tab.notice().contains("paused just before"), "{}", tab.notice());
    assert!(!tab.is_playing());
    assert_eq!(tab.lines(), ["echo early"]);
    assert_eq!(browser.stored_lines(), [&["echo early"][..], &["echo early", "echo late"]]);
}

#[test]
fn if_no_trial_opens_all_inputs_are_kept() {
    let tab = Browser::start().ready_tab();
    tab.enter("echo a");
    tab.idle();
    (0..3).for_each(|_| tab.act(|core| core.worker_died(PANIC)));

    assert_eq!(tab.phase(), Phase::Failed { reason: PANIC.into(), during: Stage::Loading });
    assert_eq!(tab.notice(), "");
    assert_eq!(tab.lines(), ["echo a"]);
}

#[test]
fn the_message_of_a_panic_outlasts_the_recovery() {
    let tab = Browser::start().ready_tab();
    tab.enter("echo cause");
    tab.idle();

    tab.act(|core| core.worker_died("Uncaught Error: panicked at lib/a.rs:1:2: planned"));
    wait_for_finding(&tab);
    assert_eq!(tab.core().state().last_panic.as_deref(), Some("panicked at lib/a.rs:1:2: planned"));
}

#[test]
fn any_other_failure_waits_for_the_learner() {
    let tab = Browser::start().ready_tab();
    tab.enter("echo a");
    tab.act(|core| core.worker_died("Uncaught Error: gone."));
    assert_eq!(tab.phase(), Phase::Failed { reason: "Error: gone".into(), during: Stage::Running });

    tab.act(Core::load);
    assert!(!tab.core().state().can_answer);
    tab.act(|core| core.receive(&FromWorld::Replaying { at: 10, until: 40 }));
    assert_eq!(tab.phase(), Phase::Replaying(25));
    tab.act(|core| core.fail("gone"));
    assert_eq!(tab.phase(), Phase::Failed { reason: "gone".into(), during: Stage::Replaying });

    tab.act(Core::load);
    tab.settle();
    assert_eq!(tab.lines(), ["echo a"]);
}

#[test]
fn a_worker_is_replaced_only_if_it_had_time_to_take_ctrl_c() {
    let tab = Browser::start().ready_tab();
    tab.act(Core::interrupt);
    // Until the disks are captured, which would shift the steps below.
    (0..3).for_each(|_| tab.idle());
    time_out(&tab);
    assert!(tab.seen.borrow().watches.is_empty());

    let line = format!("sleep 1000 # {}", "x".repeat(100));
    tab.act(|core| core.admit(core.line(line.clone())));
    tab.act(Core::interrupt);
    tab.step_worker();
    tab.step_worker();
    // It has taken the line meanwhile, and then waits for code.
    time_out(&tab);
    for is_fetching in [true, false] {
        tab.act(|core| core.receive(&FromWorld::Fetching(is_fetching)));
        time_out(&tab);
    }
    assert_eq!(tab.seen.borrow().workers.len(), 1);

    time_out(&tab);
    wait_for_finding(&tab);
    assert!(tab.notice().starts_with(&format!("The command \"{}…\" did not stop for Ctrl-C.", &line[..80])));
    assert_eq!(tab.core().session().log.len(), 1);
}

#[test]
fn ctrl_c_takes_back_a_command_that_waits_for_its_code() {
    let tab = Browser::start().ready_tab();
    tab.enter("echo kept");
    tab.idle();

    tab.act(|core| core.admit(core.line("sleep 1000".into())));
    tab.until(|core| core.session().log.len() == 2);
    tab.act(|core| core.receive(&FromWorld::Fetching(true)));
    tab.act(Core::interrupt);
    time_out(&tab);

    wait_for_finding(&tab);
    assert!(tab.notice().contains("was waiting for a download"), "{}", tab.notice());
    assert_eq!(tab.lines(), ["echo kept"]);
}
