//! What reaches a world, and when: the queue, terminals, the clock and checks.

use crate::tab::{Browser, Core};
use page::route::Route;
use page::session::EMPTY;
use protocol::timeline::TimelineRequest;
use protocol::{
    ClockControl, Fault, Frame, FromWorld, Input, Nodes, Setup, Subject, TERMINALS_MAX, TerminalId, ToWorld,
};

#[test]
fn scripts_run_one_after_another_even_if_they_come_before_the_worker() {
    let tab = Browser::start().load(Route::Console, None);
    tab.act(|core| core.run("sleep 1".into()));
    tab.act(|core| core.run("echo two".into()));
    tab.until(Core::is_touched);
    assert_eq!(tab.core().queued(), 1);
    assert_eq!(tab.core().waits_for(), None);

    tab.settle();
    assert_eq!(tab.lines(), ["sleep 1", "echo two"]);
    assert_eq!(tab.core().session().ended.len(), 2);
}

#[test]
fn a_fault_waits_for_the_worker() {
    let tab = Browser::start().load(Route::Console, None);
    tab.act(Core::wake);
    tab.finish_saving();

    let fault = Input::Fault { component: "etcd-1".into(), fault: Fault::Kill };
    tab.act(|core| core.admit(fault.clone()));
    tab.settle();
    tab.idle();
    assert!(tab.core().session().log.iter().any(|logged| logged.input == fault));
}

#[test]
fn the_queue_is_limited_and_ctrl_c_clears_it() {
    let tab = Browser::start().ready_tab();
    (0..300).for_each(|_| tab.act(|core| core.run_block("sleep 1000".into(), None)));
    assert_eq!(tab.core().queued(), 200);

    tab.act(Core::interrupt);
    tab.settle();
    assert_eq!(tab.lines().len(), 1);
}

#[test]
fn a_button_takes_an_idle_terminal_on_the_first_machine_or_opens_one() {
    for occupant in ["kubectl get pods -w", "ssh worker1", "vi file", "echo 'open"] {
        let tab = Browser::start().load(Route::Playground, None);
        tab.settle();
        tab.act(|core| core.admit(core.line(occupant.into())));

        for press in 1..=2 {
            tab.act(|core| core.select_terminal(TerminalId(0)));
            tab.act(|core| core.run("echo on $(hostname)".into()));
            tab.settle();
            assert_eq!(tab.output().matches("on controlplane").count(), press, "{occupant}");
            assert_eq!(tab.core().state().terminals.open.len(), 2, "{occupant}");
        }
    }
}

#[test]
fn a_button_leaves_a_running_program_in_sight_until_one_of_the_two_is_closed() {
    let [first, second, third] = [0, 1, 2].map(TerminalId);
    let tab = Browser::start().ready_tab();
    let shown = || {
        let core = tab.core();
        (core.state().terminals.active, core.state().terminals.beside)
    };

    tab.act(Core::open_terminal);
    assert_eq!(shown(), (second, None), "an idle terminal needs no room");
    tab.act(|core| core.admit(core.line("etcdctl watch color".into())));
    tab.act(|core| core.run("echo pressed".into()));
    tab.settle();
    assert_eq!(shown(), (first, Some(second)));

    tab.act(|core| core.select_terminal(second));
    assert_eq!(shown(), (second, Some(first)));
    tab.act(Core::open_terminal);
    assert_eq!(shown(), (third, Some(second)));
    tab.act(|core| core.close_terminal(third));
    assert_eq!(shown(), (second, None));

    tab.act(Core::toggle_split);
    assert_eq!(shown(), (second, Some(first)));
    tab.act(|core| core.close_terminal(first));
    assert_eq!(shown(), (second, None));
}

#[test]
fn ctrl_c_does_not_discard_the_command_of_a_button() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.admit(core.line("sleep 1000".into())));
    tab.act(|core| core.run("echo pressed".into()));
    tab.act(Core::interrupt);

    tab.settle();
    assert_eq!(tab.lines(), ["sleep 1000", "echo pressed"]);
}

#[test]
fn a_button_says_when_no_terminal_is_left() {
    let tab = Browser::start().ready_tab();
    (0..=TERMINALS_MAX).for_each(|_| tab.act(|core| core.run("sleep 1000".into())));

    tab.until(|core| core.queued() == 0);
    assert!(tab.core().state().notice.as_ref().is_some_and(|notice| notice.text.contains("all terminals are in use")));
}

#[test]
fn a_script_waits_for_the_nodes_of_a_new_cluster() {
    let tab = Browser::start().load(Route::Playground, None);
    tab.act(|core| core.start_fresh(EMPTY));
    tab.act(Core::wake);
    assert_eq!(tab.core().waits_for(), None);
    tab.act(|core| core.run("kubectl get nodes".into()));
    assert_eq!(tab.core().waits_for().as_deref(), Some("Runs once the cluster is ready: 0 of 0 nodes are."));

    tab.settle();
    assert_eq!(tab.output().matches(" Ready ").count(), 3, "{}", tab.output());
    assert!(tab.core().session().now < 30_000_000);

    tab.act(|core| core.start_fresh(Setup::BareNodes(Nodes::FEW)));
    assert_eq!(tab.core().lacks(), None);
}

#[test]
fn the_first_line_that_a_prompt_takes_finds_its_cluster_ready() {
    for (route, chosen, line, answer) in [
        (Route::Playground, None, "kubectl run a --image=nginx", "pod/a created"),
        (Route::Playground, Some(EMPTY), "kubectl run a --image=nginx", "pod/a created"),
        (Route::Etcd, None, "etcdctl put a b", "OK"),
    ] {
        let tab = Browser::start().load(route, None);
        if let Some(setup) = chosen {
            tab.act(|core| core.start_fresh(setup));
        }
        tab.until(|core| core.state().terminals.prompt.is_some());

        tab.act(|core| core.queue_or_admit(line.into(), false));
        tab.settle();
        assert!(tab.output().contains(answer), "{}", tab.output());
    }
}

#[test]
fn nothing_waits_for_the_nodes_of_an_old_cluster() {
    let tab = Browser::start().load(Route::Playground, None);
    tab.act(|core| core.start_fresh(EMPTY));
    tab.act(|core| core.receive(&FromWorld::Ready));
    for (now, waits) in [(30_000_000, true), (30_000_001, false)] {
        tab.act(|core| core.receive(&FromWorld::Frame(Frame { now, ..Frame::default() })));
        assert_eq!(tab.core().lacks().is_some(), waits);
    }
}

#[test]
fn terminals_open_close_and_come_back() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.act(|core| core.close_terminal(TerminalId(0)));
    assert_eq!(tab.core().state().terminals.open, [TerminalId(0)]);
    tab.enter("echo first");

    (0..=TERMINALS_MAX).for_each(|_| tab.act(Core::open_terminal));
    let last = TerminalId(TERMINALS_MAX - 1);
    tab.enter("echo last");
    assert_eq!(tab.core().past_lines(last), ["echo last"]);

    tab.act(|core| core.close_terminal(last));
    assert_eq!(tab.core().state().terminals.active, TerminalId(last.0 - 1));
    tab.idle();
    assert!(tab.core().past_lines(last).is_empty());
    assert_eq!(tab.core().past_lines(TerminalId(0)), ["echo first"]);

    tab.act(|core| core.select_terminal(TerminalId(0)));
    tab.act(|core| core.close_terminal(TerminalId(0)));
    assert_eq!(tab.core().state().terminals.prompt.as_ref().map(|prompt| prompt.terminal), Some(TerminalId(1)));
    tab.idle();
    tab.close();

    let tab = browser.ready_tab();
    assert_eq!(tab.core().state().terminals.open, Vec::from_iter((1..last.0).map(TerminalId)));
    assert_eq!(tab.core().state().terminals.active, TerminalId(1));
}

#[test]
fn a_command_starts_a_paused_clock_unless_you_are_stepping() {
    use ClockControl::{Catch, Pause, Play, Speed, Step};
    let tab = Browser::start().ready_tab();
    for (controls, plays) in [
        (&[Pause][..], true),
        (&[Pause, Speed(1000)], true),
        (&[Pause, Step], false),
        (&[Catch, Pause], false),
        (&[Step, Play, Pause], true),
    ] {
        for enter in [|core: &mut Core, text| core.admit(core.line(text)), Core::run] {
            controls.iter().for_each(|control| tab.act(|core| core.control_clock(*control)));
            assert!(!tab.is_playing());
            tab.act(|core| enter(core, "true".into()));
            assert_eq!(tab.is_playing(), plays, "{controls:?}");
            tab.act(|core| core.control_clock(Play));
        }
    }

    tab.act(|core| {
        core.control_clock(Pause);
        core.admit(Input::Drop { message: 1 });
        core.admit(core.line("true".into()));
    });
    assert!(!tab.is_playing());
}

#[test]
fn only_the_latest_check_has_a_verdict() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.check("false".into()));
    tab.act(|core| core.check("true".into()));
    tab.idle();

    let seen = tab.seen.borrow();
    let verdicts = seen.messages.iter().filter_map(|message| match message {
        FromWorld::Verdict { verdict, .. } => Some(verdict.reached),
        _ => None,
    });
    assert_eq!(Vec::from_iter(verdicts), [true]);
}

#[test]
fn your_line_waits_for_the_command_of_a_story_and_for_your_earlier_lines() {
    let tab = Browser::start().ready_tab();
    assert!(tab.act(Core::begin_story));
    tab.act(|core| core.submit_for_story("sleep 3".into()));
    tab.act(Core::note_story_shown);
    tab.until(|core| !core.session().log.is_empty());
    tab.step_worker();
    assert!(!tab.core().has_typed());

    for line in ["cat <<END", "one", "END", "echo two"] {
        tab.act(|core| core.queue_or_admit(line.into(), false));
    }
    assert_eq!(tab.core().typed_ahead().len(), 4);
    assert!(tab.core().waits_for().is_some_and(|sentence| sentence.contains("story")));

    tab.settle();
    assert_eq!(tab.lines(), ["sleep 3", "cat <<END", "one", "END", "echo two"]);
    assert_eq!(tab.core().session().ended.len(), 3);
    assert!(tab.core().has_typed());
}

#[test]
fn the_answer_to_a_program_does_not_wait() {
    let tab = Browser::start().load(Route::Console, None);
    tab.act(|core| core.type_ahead("read -p 'Name: ' name".into()));
    tab.act(|core| core.type_ahead("echo Hello, $name".into()));
    tab.until(Core::is_touched);

    tab.act(|core| core.queue_or_admit("Ada".into(), true));
    tab.settle();
    assert!(tab.output().contains("Hello, Ada"), "{}", tab.output());
}

#[test]
fn each_input_does_the_same_to_follow_the_clock_and_a_look_at_the_past() {
    let terminal = TerminalId(0);
    let line = |text: &str| Input::Submit { terminal, text: text.into() };
    let fault = |fault| Input::Fault { component: "etcd-1".into(), fault };
    let link = |is_cut| Input::Link { one: "etcd-0".into(), other: "etcd-1".into(), is_cut };
    let (namespace, service) = ("default".to_owned(), "web".to_owned());

    for (input, ends_follow, resumes_clock) in [
        (line("ls"), true, true),
        (line(""), false, true),
        (Input::Traffic { namespace: namespace.clone(), service: service.clone(), is_on: true }, true, true),
        (Input::TrafficRate { namespace, service, rate: 20 }, true, true),
        (fault(Fault::Kill), true, false),
        (fault(Fault::Restart), true, true),
        (link(true), true, false),
        (link(false), true, true),
        (Input::Drop { message: 1 }, false, false),
        (Input::Interrupt { terminal }, false, false),
        (Input::Resize { terminal, rows: 10, columns: 40 }, false, false),
    ] {
        for pause in [ToWorld::Clock(ClockControl::Pause), ToWorld::Timeline(TimelineRequest::Hold)] {
            let tab = Browser::start().ready_tab();
            tab.idle();
            tab.act(|core| core.request(pause));
            tab.act(|core| core.look_at(Some(0)));
            assert_eq!(tab.core().state().looked_at, Some(0));
            tab.seen.borrow_mut().has_ended_follow = false;

            tab.act(|core| core.admit(input.clone()));
            assert_eq!(tab.seen.borrow().has_ended_follow, ends_follow, "{input:?}");
            assert_eq!(tab.core().state().looked_at, None, "{input:?}");
            assert_eq!(tab.is_playing(), resumes_clock, "{input:?}");
        }
    }
}

#[test]
fn a_command_that_has_to_wait_returns_to_the_present_at_once() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.admit(core.line("sleep 1".into())));
    tab.act(|core| core.look_at(Some(0)));

    tab.act(|core| core.run("echo pressed".into()));
    assert_eq!((tab.core().queued(), tab.core().state().looked_at), (1, None));
    tab.settle();
}

#[test]
fn what_the_page_does_by_itself_leaves_follow_and_the_clock_alone() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.control_clock(ClockControl::Pause));
    tab.act(|core| core.set_visitors(true));
    assert!(!tab.is_playing());

    tab.act(|core| core.request_for_story(TimelineRequest::Hold));
    tab.act(|core| core.submit_for_story("ls".into()));
    assert!(!tab.is_playing() && !tab.seen.borrow().has_ended_follow);
}

#[test]
fn presses_of_plus_merge_while_they_wait_and_a_later_line_comes_last() {
    let tab = Browser::start().ready_tab();
    let press = |name: &str, replicas: u32| {
        let workload = Subject { kind: "Deployment".into(), namespace: "default".into(), name: name.into() };
        tab.act(|core| core.scale(workload, format!("echo {name}={replicas}")));
    };

    (4..=23).for_each(|replicas| press("web", replicas));
    press("db", 2);
    tab.act(|core| core.queue_or_admit("echo typed".into(), false));
    press("db", 3);

    tab.settle();
    assert_eq!(tab.lines(), ["echo web=4", "echo web=23", "echo db=2", "echo typed", "echo db=3"]);
}
