//! The flow of scenes on the real simulator, and what their proof notices.

#![forbid(unsafe_code)]

mod pictures;

use lesson::scene::{Choice, Scene};
use page::scene::rehearsal::Rehearsal;
use page::scene::{Event, LineKind, Pace, wording};
use page::task_bar::TaskState;
use provers::scenes::{Worker, attack, prove};

const COUNTER: &str = "\
--- world etcd 1
--- button Count
etcdctl put count $((++count))
--- slider Value: 1..5 = 1
etcdctl put value {{value}}
--- watch
etcdctl get count --print-value-only
";
const GOAL: &str = "\
--- goal Count to two.
[ \"$(etcdctl get count --print-value-only)\" = 2 ]
--- solution
Count
Count
";
const COUNT: Choice = Choice { control: 0, position: 0 };

fn parse(sections: &str) -> Result<Scene, lesson::ParseError> {
    let note = tutorial::foreign::read_scenes(&format!("```scene test\nA caption.\n{sections}```\n"))?;
    Ok(note.scenes()[0].scene.clone())
}

fn open(sections: &str) -> Rehearsal<Worker> {
    let scene = parse(sections).unwrap();
    let workers = scene.sides.iter().map(|_| Worker::default()).collect();
    Rehearsal::open(scene, workers).unwrap()
}

fn transcript(rehearsal: &Rehearsal<Worker>) -> Vec<String> {
    wording::transcript(&rehearsal.stage).into_iter().map(|line| line.text).collect()
}

#[test]
fn a_scene_that_has_lost_its_turn_goes_on_where_it_was() {
    let mut rehearsal = open(COUNTER);
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.rest().unwrap();

    // The worker ends before it has confirmed the second command.
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.send(Event::Turn(false));
    assert_eq!(transcript(&rehearsal), ["etcdctl put count $((++count))"]);

    rehearsal.send(Event::Turn(true));
    rehearsal.rest().unwrap();
    assert_eq!(transcript(&rehearsal), ["etcdctl put count $((++count))", "OK"]);
    assert_eq!(rehearsal.stage.main_run().watched, "2");
}

#[test]
fn a_scene_runs_on_if_you_ask_for_it_while_its_worker_starts() {
    let mut rehearsal = open(COUNTER);
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.rest().unwrap();
    let rested_at = rehearsal.stage.main_run().now;

    rehearsal.send(Event::Turn(false));
    rehearsal.send(Event::Turn(true));
    assert_eq!(rehearsal.stage.pace(), Pace::Starting);

    rehearsal.send(Event::ToggleClock);
    rehearsal.rest().unwrap();
    assert!(rehearsal.stage.main_run().now > rested_at);
}

#[test]
fn a_control_resumes_a_paused_scene() {
    let mut rehearsal = open(COUNTER);
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.send(Event::ToggleClock);
    assert_eq!(rehearsal.stage.pace(), Pace::Paused);

    rehearsal.send(Event::Choose(COUNT));
    rehearsal.rest().unwrap();
    assert_eq!(rehearsal.stage.main_run().watched, "2");
}

#[test]
fn a_slider_only_runs_the_latest_of_the_values_that_wait() {
    let mut rehearsal = open(COUNTER);
    (1..5).for_each(|position| rehearsal.send(Event::Choose(Choice { control: 1, position })));
    rehearsal.rest().unwrap();

    assert_eq!(transcript(&rehearsal), ["etcdctl put value 2", "OK", "etcdctl put value 5", "OK"]);
}

#[test]
fn the_clock_skips_dull_time_and_stands_still_out_of_view() {
    let mut rehearsal = open(&format!("{COUNTER}--- within 100\n"));
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.until(|stage| stage.pace() == Pace::Skipping).unwrap();
    rehearsal.send(Event::Seen(false));
    assert!(!rehearsal.stage.is_ticking());

    rehearsal.send(Event::Seen(true));
    rehearsal.rest().unwrap();
    let run = rehearsal.stage.main_run();
    assert!(run.now - run.acted[0] >= 100_000_000 && rehearsal.time < 15_000, "{} ms", rehearsal.time);
}

#[test]
fn two_sides_differ_by_their_setup_and_starting_again_forgets_everything() {
    let mut rehearsal = open(&format!("{COUNTER}--- compare Empty | Filled\netcdctl put count 7\n"));
    let watched = |it: &Rehearsal<Worker>| it.stage.runs.iter().map(|run| run.watched.clone()).collect::<Vec<_>>();
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.rest().unwrap();
    assert_eq!(watched(&rehearsal), ["1", "1"]);

    rehearsal.send(Event::Restart);
    rehearsal.rest().unwrap();
    assert_eq!(watched(&rehearsal), ["", "7"]);
}

#[test]
fn the_bar_tells_a_step_on_the_way_from_a_mistake_and_keeps_the_tick() {
    let mut rehearsal = open(&format!("{COUNTER}{GOAL}--- wrong\nValue: 2\n"));
    let mut states = vec![rehearsal.stage.bar("Count to two.", "").state];
    for choice in [Choice { control: 1, position: 1 }, COUNT, COUNT] {
        rehearsal.send(Event::Choose(choice));
        assert_eq!(rehearsal.stage.bar("", "").state, TaskState::Waiting);
        rehearsal.rest().unwrap();
        states.push(rehearsal.stage.bar("", "").state);
    }
    assert_eq!(states, [TaskState::Open, TaskState::Wrong, TaskState::Open, TaskState::Done]);

    rehearsal.send(Event::Restart);
    assert_eq!(rehearsal.stage.bar("", "").reply, "You reached this goal earlier.");
    rehearsal.send(Event::Hint);
    assert_eq!(rehearsal.stage.hint().unwrap(), "From the start, it takes 2 choices. The first is “Count”.");
}

#[test]
fn after_the_goal_the_bar_describes_the_present() {
    let mut rehearsal = open(&format!("{COUNTER}{}", GOAL.replace("= 2 ]", "= 2 ] || { echo Not two.; exit 1; }")));
    let replies = [COUNT; 3].map(|choice| {
        rehearsal.send(Event::Choose(choice));
        rehearsal.rest().unwrap();
        rehearsal.stage.bar("", "").reply
    });

    assert_eq!(replies, ["Not two.", "You have reached the goal.", "You reached this goal earlier. Not two."]);
}

#[test]
fn looking_back_holds_the_clock_until_the_next_choice() {
    let mut rehearsal = open(COUNTER);
    rehearsal.send(Event::Choose(COUNT));
    rehearsal.until(|stage| stage.main_run().watched == "1").unwrap();

    rehearsal.send(Event::LookAt(Some(0)));
    assert!(!rehearsal.stage.is_ticking());
    assert_eq!(rehearsal.stage.main_run().as_of(rehearsal.stage.looks_at.unwrap()).watched, "");

    rehearsal.send(Event::Choose(COUNT));
    assert!(rehearsal.stage.is_ticking() && rehearsal.stage.looks_at.is_none());
}

#[test]
fn undo_takes_back_the_latest_choice_with_its_control() {
    let mut rehearsal = open(COUNTER);
    for choice in [COUNT, Choice { control: 1, position: 3 }] {
        rehearsal.send(Event::Choose(choice));
        rehearsal.rest().unwrap();
    }

    rehearsal.send(Event::Undo);
    rehearsal.rest().unwrap();
    assert_eq!(rehearsal.stage.positions, [0, 0]);

    rehearsal.send(Event::Type("etcdctl get '' --prefix --keys-only | xargs".into()));
    rehearsal.rest().unwrap();
    assert_eq!(transcript(&rehearsal).last().unwrap(), "count");
}

#[test]
fn a_control_answers_during_your_watch_and_outside_your_shell() {
    for line in ["etcdctl watch count", "ETCDCTL_ENDPOINTS=127.0.0.1:1 bash"] {
        let mut rehearsal = open(COUNTER);
        rehearsal.send(Event::Type(line.into()));
        rehearsal.send(Event::Choose(COUNT));
        let began = rehearsal.stage.main_run().now;

        rehearsal.until(|stage| stage.main_run().watched == "1").unwrap();
        assert!(rehearsal.stage.main_run().now < began + 30_000_000, "{line}");
    }
}

#[test]
fn its_console_takes_your_lines_and_survives_an_editor_and_a_program_that_never_ends() {
    let mut rehearsal = open(COUNTER);
    for line in ["vi notes", "sleep 1000"] {
        rehearsal.send(Event::Type(line.into()));
        let began = rehearsal.stage.main_run().now;
        rehearsal.until(|stage| stage.pace() == Pace::Skipping).unwrap();
        rehearsal.send(Event::Interrupt);
        rehearsal.until(|stage| !stage.main_run().is_busy()).unwrap();
        assert!(rehearsal.stage.main_run().now < began + 30_000_000, "only the timeout has ended `{line}`");
        rehearsal.rest().unwrap();
    }
    for line in ["for n in 1 2; do", "etcdctl put count $n; done"] {
        rehearsal.send(Event::Type(line.into()));
    }
    rehearsal.rest().unwrap();

    assert_eq!(rehearsal.stage.main_run().watched, "2");
    assert!(rehearsal.stage.console().iter().any(|line| line.kind == LineKind::Notice));
}

#[test]
fn a_line_without_a_command_holds_nothing_up() {
    let mut rehearsal = open(COUNTER);
    for line in ["", "# a remark", "etcdctl put count 7"] {
        rehearsal.send(Event::Type(line.into()));
        rehearsal.rest().unwrap();
    }

    assert_eq!(rehearsal.stage.main_run().watched, "7");
    assert!(rehearsal.stage.console().iter().all(|line| line.kind != LineKind::Notice));
}

#[test]
fn its_session_has_each_result_once_however_often_it_is_replayed() {
    let mut rehearsal = open(COUNTER);
    for _ in 0..2 {
        rehearsal.send(Event::Choose(COUNT));
        rehearsal.rest().unwrap();
        rehearsal.send(Event::Turn(false));
        rehearsal.send(Event::Turn(true));
        rehearsal.rest().unwrap();
    }
    assert_eq!(rehearsal.stage.session().ended.len(), 2);
}

#[test]
fn the_proof_notices_each_kind_of_mistake() {
    let right = format!("{COUNTER}{GOAL}");
    assert!(prove(&parse(&right).unwrap()).is_ok());

    for (from, to, complaint) in [
        ("= 2 ]", "= 1 ]", "the goal is reached before `Count`"),
        ("= 2 ]", "= 3 ]", "the solution does not reach the goal"),
        ("--- solution", "--- wrong\nCount\nCount\n--- solution", "wrong way 1 reaches the goal"),
        ("put value {{value}}", "put value {{value}}; [ {{value}} != 3 ]", "after `Value: 3`: a command fails"),
        ("--- solution", "--- also right\nCount\n--- solution", "right way 1 does not reach the goal"),
        ("put value {{value}}", "watch {{value}}", "its commands do not end"),
        ("--- watch", "--- button Typo (may fail)\netcdct version\n--- watch", "a command is misspelled"),
        ("--- watch", "--- setup\nfalse\ntrue\n--- watch", "the setup"),
    ] {
        let problem = prove(&parse(&right.replace(from, to)).unwrap()).unwrap_err();
        assert!(problem.contains(complaint), "{to}: {problem}");
    }
}

#[test]
fn the_search_finds_an_order_that_the_check_does_not_tell_from_the_solution() {
    let attacked = |check: &str, more: &str| {
        let goal = format!("--- goal Set 3, and then count.\n{check}\n--- solution\nValue: 3\nCount\n{more}");
        attack(&parse(&format!("{}{goal}", COUNTER.replace("1..5", "1 3"))).unwrap())
    };
    let loose = "key_is value 3 && key_is count 1";

    let problem = attacked(loose, "").unwrap_err();
    assert_eq!(problem, "`Count`, `Value: 3` reaches the goal, although that is not its solution");
    assert!(attacked(loose, "--- also right\nCount\nValue: 3\n").is_ok());
    assert!(attacked("key_is value 3 && [ \"$PRESSED\" = Count ]", "").is_err());
    assert!(attacked("key_is value 3 && [ \"$JUST_PRESSED\" = Count ]", "").is_ok());
}

#[test]
fn a_mistake_in_the_markdown_has_its_line() {
    for (sections, line, reason) in [
        ("--- button A\nls\n", 2, "say what the scene shows"),
        ("--- show pods\n", 2, "1 to 12 buttons"),
        ("--- view access get\n", 3, "write the requests"),
        ("--- view files\n--- button A\nls\n", 2, "cannot have this view"),
        ("--- switch A\nls\n", 2, "needs a section `--- off`"),
        ("--- buton A\nls\n", 3, "no section `buton`"),
        ("--- slider A: 1..5\nls {{value}}\n", 3, "write `--- slider"),
        ("--- slider A: 1..4000000000 = 1\nls {{value}}\n", 3, "2 to 101 values"),
        ("--- slider A: 1..5 = 9\nls {{value}}\n", 3, "no value `9`"),
        ("--- button A\n@Crash etcd\n", 3, "there is no `@Crash etcd`"),
        ("--- world etcd\n--- button A\nls\n--- goal G\ntrue\n--- solution\nA\nB\n", 10, "no control fits `B`"),
    ] {
        let error = parse(sections).unwrap_err();
        assert!(error.line == line && error.what.contains(reason), "{sections}: {error}");
    }
}
