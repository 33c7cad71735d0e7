//! Steps tick themselves, and the page brings the cluster to any of them.

use super::*;
use StepState::{Current, Done, Later, OtherCluster, Troubled};
use page::store::kinds::learning::Level;

const NOTE: &str = "```step put
Store a key
--- do
etcdctl put color blue
--- check
key_is color blue || { echo No key.; exit 1; }
```
```step get
Read it
--- do
etcdctl get color
--- output
blue
```
```step copy
Copy it
--- do
etcdctl put copy \"$(etcdctl get color --print-value-only)\"
--- check
key_is copy blue || { echo No copy.; exit 1; }
```";
const COPY: &str = "etcdctl put copy \"$(etcdctl get color --print-value-only)\"";

fn reader() -> Reader {
    Reader::arrive(Browser::start(), &parse(NOTE))
}

#[test]
fn any_command_that_reaches_the_goal_ticks_a_step() {
    let mut reader = reader();
    reader.enter("etcdctl put color red");
    assert_eq!(
        reader.states(),
        [Current(Progress::Wrong("You stored the value `red`, not `blue`.".into())), Later, Later]
    );

    reader.enter("printf blue | etcdctl put color");
    reader.enter("etcdctl get blue");
    assert!(matches!(reader.states()[..], [Done, Current(_), Later]), "the echo of a command is no output");

    reader.enter("etcdctl get --prefix c");
    assert!(matches!(reader.states()[..], [Done, Done, Current(_)]));
}

#[test]
fn an_idle_page_runs_no_checks() {
    let mut reader = reader();
    reader.pause(100);
    assert_eq!(reader.checks, 1);

    reader.enter("ls");
    reader.pause(80);
    let checks = reader.checks;
    reader.pause(200);
    assert!(checks < 25 && reader.checks == checks, "{checks}, then {}", reader.checks);
}

#[test]
fn progress_belongs_to_the_cluster() {
    let mut reader = reader();
    reader.request(Request::GoTo(2));
    reader.reload();
    reader.visit(&parse("```run\nls\n```"));
    assert!(reader.tab.lines().is_empty(), "other notes do not get this cluster");

    reader.visit(&parse(NOTE));
    assert!(matches!(reader.states()[..], [Done, Done, Current(_)]));

    reader.tab.act(|core| core.rewind(1));
    reader.pause(1);
    assert!(matches!(reader.states()[..], [Done, Current(_), Later]));

    reader.tab.act(|core| core.start_fresh(Setup::default()));
    reader.pause(1);
    assert_eq!(reader.states(), [OtherCluster, Later, Later]);
    reader.request(Request::OpenCluster);
    assert_eq!(reader.states()[0], Done);
}

#[test]
fn a_finished_step_stays_until_next_and_the_next_one_ignores_what_came_before() {
    let mut reader = reader();
    reader.goes_on = false;
    reader.click(Request::Next);
    for line in ["etcdctl put color blue", "etcdctl get color --prefix", "etcdctl get size"] {
        reader.enter(line);
    }

    for expected in [Later, Current(Progress::Open(String::new()))] {
        assert_eq!(reader.states(), [Done, expected.clone(), Later]);
        reader.reload();
        reader.pause(1);
        assert_eq!(reader.states(), [Done, expected, Later], "after a reload");

        reader.click(Request::Next);
        reader.pause(1);
    }
}

#[test]
fn the_command_of_the_next_step_begins_it_and_counts() {
    let mut reader = reader();
    reader.goes_on = false;
    for line in ["etcdctl put color blue", COPY] {
        reader.enter(line);
    }
    assert_eq!(reader.states(), [Done, Later, Later], "that of a later step does not");

    reader.enter("etcdctl  get color");
    assert_eq!((reader.states(), reader.status().current), (vec![Done, Done, Later], 1));

    reader.reload();
    reader.pause(1);
    reader.enter(COPY);
    assert_eq!((reader.states(), reader.status().levels[2]), (vec![Done; 3], Some(Level::Helped)));
}

#[test]
fn the_last_line_of_a_finished_step_does_not_begin_the_next_one() {
    let note = NOTE.replacen("etcdctl put color blue", "etcdctl put color blue\netcdctl get color", 1);
    let mut reader = Reader { goes_on: false, ..Reader::arrive(Browser::start(), &parse(&note)) };

    for line in ["etcdctl put color blue", "etcdctl get color"] {
        reader.enter(line);
    }
    assert_eq!(reader.states(), [Done, Later, Later]);

    reader.enter("etcdctl get color");
    assert_eq!(reader.states(), [Done, Done, Later]);
}

#[test]
fn the_command_of_a_later_step_skips_nothing_but_its_result_is_yours() {
    let mut reader = reader();
    reader.request(Request::Solve);
    reader.enter(COPY);
    assert!(matches!(reader.states()[..], [Done, Current(_), Later]));

    reader.enter("etcdctl get color");
    assert_eq!((reader.states(), reader.status().levels[2]), (vec![Done; 3], Some(Level::Helped)));
}

#[test]
fn the_button_of_a_step_begins_the_wait_for_its_effect() {
    let note = parse("```step kill\nKill it\n--- press\nKill etcd-1\n--- check\necho Not yet.; exit 1\n```");
    let mut reader = Reader::arrive(Browser::start(), &note);

    reader.press("etcd-1", Fault::Kill);
    reader.until(|reader| reader.states() == [Current(page::reading::Progress::Waiting("Not yet.".into()))]);
}

#[test]
fn a_step_names_a_stopped_member() {
    let mut reader = Reader { goes_on: false, ..reader() };
    reader.request(Request::Solve);
    reader.press("etcd-0", Fault::Kill);
    reader.click(Request::Next);
    reader.request(Request::Solve);
    assert!(matches!(&reader.states()[1], Troubled(trouble) if trouble.explanation() == "etcd-0 is stopped."));

    reader.request(Request::Repair);
    reader.enter("etcdctl get color");
    assert_eq!(reader.status().levels[1], Some(Level::Helped));
}

#[test]
fn a_step_whose_ground_is_gone_is_redone_without_losing_work() {
    let mut reader = reader();
    reader.goes_on = false;
    reader.request(Request::Solve);
    reader.enter("etcdctl del color");
    reader.goes_on = true;
    reader.click(Request::Next);
    reader.request(Request::Solve);
    assert!(matches!(&reader.states()[1], Troubled(trouble) if trouble.symptom == "The output lacks “blue”."));

    reader.request(Request::Repair);
    reader.request(Request::Solve);
    assert!(matches!(reader.states()[..], [Done, Done, Current(_)]));
    assert!(reader.browser.stored_lines().concat().contains(&"etcdctl del color".to_owned()));
}

#[test]
fn a_step_gets_the_picture_when_it_is_obeyed() {
    let mut reader = reader();
    reader.enter("ls");
    assert_eq!(reader.status().cue, None);

    reader.enter("etcdctl put color blue");
    assert_eq!(reader.status().cue.map(|cue| cue.step), Some(0));

    reader.enter("etcdctl get --prefix c");
    assert_eq!(reader.status().cue.map(|cue| cue.step), Some(1), "another way to the goal counts too");

    reader.reload();
    assert_eq!(reader.status().cue, None, "a link to an inside survives");
}

#[test]
fn a_solution_that_waits_for_the_prompt_is_judged_once_it_has_run() {
    let mut reader = reader();
    reader.request(Request::Solve);
    reader.enter("sleep 30");
    reader.enter("etcdctl get color");

    reader.wait_for_steps();
    assert_eq!(reader.states()[1], Done);
}

#[test]
fn commands_that_hang_can_be_redone_with_and_without_an_interrupt() {
    let begin = "```step begin\nBegin\n--- do\ntouch begun\n--- check\ntest -e begun\n```\n";
    let note = parse(&format!("{begin}```step wait\nWait\n--- do\nwhile test -e stuck; do sleep 1; done\n```"));
    for is_interrupted in [false, true] {
        let mut reader = Reader::arrive(Browser::start(), &note);
        reader.enter("touch begun stuck");
        reader.until(|reader| reader.status().current == 1);
        reader.click(Request::Solve);
        reader.until(|reader| reader.status().may_be_stuck);

        if is_interrupted {
            reader.tab.act(Core::interrupt);
            reader.wait_for_steps();
            assert!(matches!(&reader.states()[1], Troubled(_)));
        }
        assert!(reader.status().can_restart);
        reader.request(Request::Repair);
        reader.request(Request::Solve);
        assert_eq!(reader.states(), [Done, Done]);
    }
}

#[test]
fn the_first_commands_of_the_essay_count_if_you_type_them_while_it_starts() {
    let content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let (_, essay) = content.notes.iter().find(|(_, note)| lesson::site::ESSAY.ends_with(&note.slug)).unwrap();
    let steps = &essay.steps()[..4];

    let mut reader = Reader::arrive(Browser::start(), essay);
    for line in steps.iter().flat_map(|step| step.task.scripts()).flat_map(str::lines) {
        reader.tab.act(|core| core.type_ahead(line.to_owned()));
    }
    reader.until(|reader| reader.tab.core().queued() == 0);
    reader.pause(10);
    assert_eq!(reader.status().done[..4], [true; 4], "{}", reader.situation());
}

#[test]
fn a_new_cluster_leaves_the_step_to_a_reader_who_has_typed_it() {
    let mut reader = reader();
    for line in ["etcdctl put color blue", "etcdctl del color", "etcdctl get color"] {
        reader.enter(line);
    }
    reader.wait_for_steps();

    reader.request(Request::Repair);
    reader.pause(2);
    assert!(matches!(reader.states()[..], [Done, Current(Progress::Open(_)), Later]));
    reader.enter("etcdctl get color");
    assert_eq!(reader.states()[1], Done);
}

#[test]
fn the_page_of_an_earlier_address_does_not_tick_a_visit() {
    let step =
        |port| format!("```step at-{port}\nVisit\n--- do\ncurl localhost:{port}/health\n--- output\ntrue\n```\n");
    let mut reader = Reader::arrive(Browser::start(), &parse(&[2379, 22379].map(step).concat()));
    reader.request(Request::Solve);

    reader.enter("curl localhost:2379/health");
    assert_eq!(reader.status().done, [true, false]);
    reader.enter("curl -s 127.0.0.1:22379/health");
    assert_eq!(reader.status().done, [true, true]);
}

#[test]
fn your_own_answer_to_an_impossible_step_gets_the_button_too() {
    let mut reader = reader();
    reader.enter("etcdctl put color blue");
    assert!(!reader.status().can_restart);

    reader.enter("etcdctl del color");
    reader.enter("etcdctl get --prefix c");
    assert!(reader.status().can_restart);
}
