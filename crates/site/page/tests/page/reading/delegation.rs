//! **Do it for me** works whatever you have done before.
//!
//! An ordinary run tries a sample of the steps of the essentials, the diner and the etcd track. `KUBARIUM_ALL=1` takes
//! all of them, and `KUBARIUM_NOTES=pods,jobs` all steps of these notes.

use super::*;
use StepState::{Current, Done, Troubled};
use lesson::Move;
use lesson::step::{Task, press_targets};
use lesson::track::Page;
use page::store::kinds::learning::Level;
use protocol::TerminalId;
use protocol::record::Author;
use std::ops::Range;

/// An ordinary run plays one in so many chapters and notes, each counted once for every detour.
const SAMPLE: usize = 37;

/// What a reader does before giving up.
#[derive(Clone, Copy, Debug)]
enum Detour {
    FirstHalf,
    FailedLine,
    OtherFolder,
    OtherMachine,
}

const DETOURS: [Detour; 4] = [Detour::FirstHalf, Detour::FailedLine, Detour::OtherFolder, Detour::OtherMachine];

impl Reader {
    fn take_detour(&mut self, detour: Detour, task: &Task) {
        match detour {
            Detour::FirstHalf => self.enter_first_half(task),
            Detour::FailedLine => self.enter("cat no-such-file"),
            Detour::OtherFolder => self.enter("cd /tmp"),
            Detour::OtherMachine => {
                let nodes = self.tab.core().setup().nodes();
                let host = nodes.map_or("$HOSTNAME".to_owned(), |nodes| nodes.name(nodes.count() - 1));
                self.enter(&format!("ssh {host}"));
            }
        }
    }

    /// Half of the lines and buttons, even if that ends in a here-document, or half of the words of a single line.
    fn enter_first_half(&mut self, task: &Task) {
        let mut moves = Vec::new();
        for whole in &task.solution {
            match whole {
                Move::Commands(script) => moves.extend(script.lines().map(|line| Move::Commands(line.to_owned()))),
                Move::Press { .. } => moves.push(whole.clone()),
            }
        }

        if let [Move::Commands(line)] = &moves[..] {
            let words: Vec<&str> = line.split(' ').collect();
            return self.enter(&words[..words.len().div_ceil(2)].join(" "));
        }
        for half in &moves[..moves.len() / 2] {
            match half {
                Move::Commands(line) => self.enter(line),
                Move::Press { component, fault } => {
                    for target in press_targets(component, *fault, &self.members) {
                        self.press(&target, *fault);
                    }
                }
            }
        }
    }

    fn current_is_done(&self) -> bool {
        let status = self.status();
        status.done[status.current]
    }

    fn has_own_line_since(&self, first_input: usize) -> bool {
        let core = self.tab.core();
        let mut inputs = core.session().log.iter().skip(first_input);
        inputs.any(|it| matches!(it.input, Input::Submit { .. }) && core.session().author_of(it) == Author::Learner)
    }
}

/// How the steps have ended.
#[derive(Debug, Default)]
struct Tally {
    taken_back_and_solved: usize,
    /// The detour has reached the goal, at once or after a wait, or the step has no commands.
    finished_by_time: usize,
    failures: Vec<String>,
}

/// Takes the detour at each of these steps, and then presses the button once.
fn read(note: &Note, chapter: Option<usize>, steps: Range<usize>, detour: Detour, tally: &mut Tally) {
    let browser = Browser::with_modules();
    let mut reader = chapter.map_or_else(|| Reader::arrive(browser, note), |it| Reader::at_chapter(browser, note, it));
    reader.goes_on = false;

    for index in steps {
        let task = note.steps()[index].task.drawn(0);
        let first_input = reader.tab.core().session().log.len();
        reader.take_detour(detour, &task);
        reader.request(Request::Solve);

        if !reader.current_is_done() {
            println!("{}", reader.situation());
            return tally.failures.push(format!("{}#{} after {detour:?}", note.slug, task.id));
        } else if reader.has_own_line_since(first_input) {
            tally.finished_by_time += 1;
        } else {
            tally.taken_back_and_solved += 1;
        }
        reader.click(Request::Next);
    }
}

#[test]
fn the_page_does_every_step_after_any_detour() {
    let content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let tracks = content.tracks.iter().filter(|(_, track)| ["essentials", "etcd"].contains(&track.slug.as_str()));
    let mut slugs = vec!["run-an-application"];
    for page in tracks.flat_map(|(_, track)| track.pages()) {
        if let Page::Note(note) | Page::Chapter { note, .. } = page {
            slugs.push(note);
        }
    }
    let chosen = std::env::var("KUBARIUM_NOTES").ok();
    if let Some(chosen) = &chosen {
        slugs = chosen.split(',').collect();
    }

    let mut readings = Vec::new();
    for (_, note) in content.notes.iter().filter(|(_, note)| slugs.contains(&note.slug.as_str())) {
        let mut parts = Vec::from_iter(note.chapters.iter().enumerate().map(|(at, it)| (Some(at), it.steps.clone())));
        if parts.is_empty() && !note.steps().is_empty() {
            parts.push((None, 0..note.steps().len()));
        }
        for (chapter, steps) in parts {
            readings.extend(DETOURS.map(|detour| (note, chapter, steps.clone(), detour)));
        }
    }

    let is_sampled = sample::one_in(SAMPLE);
    let mut tally = Tally::default();
    for (position, (note, chapter, steps, detour)) in readings.into_iter().enumerate() {
        if chosen.is_some() || is_sampled(position) {
            read(note, chapter, steps, detour, &mut tally);
        }
    }

    println!("{tally:?}");
    assert!(tally.failures.is_empty() && tally.taken_back_and_solved > 0, "{tally:#?}");
}

const KITCHEN: &str = "```step enter
Enter the kitchen
--- do
mkdir -p kitchen
cd kitchen
export DISH=soup
--- check
test -d ~/kitchen || { echo No kitchen.; exit 1; }
```
```step order
Order the dish twice
--- solution
echo $DISH >> orders
echo $DISH >> orders
--- check
test \"$(xargs < ~/kitchen/orders)\" = 'soup soup' || { echo Not two orders.; exit 1; }
--- within 5
```";

fn reader_of(text: &str) -> Reader {
    Reader { goes_on: false, ..Reader::arrive(Browser::with_modules(), &parse(text)) }
}

#[test]
fn the_solution_gets_the_folder_and_the_variables_of_the_earlier_ones() {
    let solution = "mkdir -p kitchen\ncd kitchen\nexport DISH=soup";
    let many_changes = "echo >> scratch\n".repeat(40);

    for (before_the_step, terminal) in [
        (&[solution][..], 0),
        (&["mkdir kitchen"], 0),
        (&[solution, "cd /tmp"], 1),
        (&[solution, "export DISH=pie", &many_changes], 1),
        (&[solution, "bash"], 1),
    ] {
        let mut reader = reader_of(KITCHEN);
        before_the_step.iter().for_each(|line| reader.enter(line));
        reader.click(Request::Next);
        reader.reload();
        reader.enter("echo soup >> ~/kitchen/orders");

        reader.request(Request::Solve);
        assert_eq!(reader.states(), [Done, Done], "{before_the_step:?}: {}", reader.situation());
        assert_eq!(reader.tab.core().state().terminals.active, TerminalId(terminal), "{before_the_step:?}");
    }
}

const SLOW: &str = "```step bake
Bake a pie
--- solution
(sleep 20; echo pie > oven) &
--- check
grep -qs pie oven || { echo The oven is empty.; exit 1; }
```";

#[test]
fn an_answer_that_only_needs_time_stays_and_one_that_waits_in_vain_goes() {
    let solution = "(sleep 20; echo pie > oven) &";
    for (before, level) in [("true", Level::Alone), ("mkdir oven", Level::Seen)] {
        let mut reader = reader_of(SLOW);
        reader.enter(before);
        reader.enter(solution);
        assert!(matches!(reader.states()[0], Current(Progress::Waiting(_))), "{}", reader.situation());
        assert!(reader.status().to_undo.is_some());

        reader.request(Request::Solve);
        assert_eq!((reader.states(), reader.status().levels[0]), (vec![Done], Some(level)));
        assert_eq!(reader.has_own_line_since(0), level == Level::Alone);
    }
}

const SHELF: &str = "```setup
mkdir ~/shelf
```
```step look
Look around
--- do
ls
```
```step store
Put a jar on the shelf
--- solution
touch shelf/jar
--- check
test -e ~/shelf/jar || { echo No jar.; exit 1; }
--- within 5
```";

/// One for whom the solution has failed, because of a line before its step.
fn reader_after_failed_help() -> Reader {
    let mut reader = reader_of(SHELF);
    reader.enter("ls");
    reader.enter("rmdir shelf");
    reader.click(Request::Next);

    reader.request(Request::Solve);
    assert!(matches!(reader.states()[1], Troubled(_)), "{}", reader.situation());
    reader
}

#[test]
fn help_that_has_failed_earns_no_mark() {
    let mut reader = reader_after_failed_help();
    reader.enter("mkdir shelf; touch shelf/jar");
    reader.until(Reader::current_is_done);
    assert_eq!(reader.status().levels[1], Some(Level::Alone));
}

#[test]
fn after_a_failure_the_button_takes_a_new_cluster() {
    let mut reader = reader_after_failed_help();
    reader.request(Request::Solve);

    assert_eq!((reader.states(), reader.status().levels[1]), (vec![Done, Done], Some(Level::Seen)));
    assert_eq!(reader.tab.lines(), ["ls", "touch shelf/jar"]);
    assert!(reader.browser.stored_lines().concat().contains(&"rmdir shelf".to_owned()));
}

#[test]
fn a_cluster_from_disks_cannot_go_back_so_the_button_takes_a_new_one() {
    let mut reader = reader_of(SHELF);
    reader.enter("ls");
    reader.click(Request::Next);
    reader.enter("rmdir shelf");
    reader.pause(5);
    reader.tab.close();

    // The next release replays a line differently.
    let other_line = Input::Submit { terminal: TerminalId(0), text: "touch other".to_owned() };
    crate::disks::deploy(reader.browser, |session| session.log[0].input = other_line);
    let mut reader = Reader { goes_on: false, ..Reader::arrive(reader.browser, &reader.note) };
    reader.pause(5);
    assert!(reader.tab.core().session().first_disks().is_some());
    assert_eq!(reader.status().current, 1);

    reader.request(Request::Solve);
    assert_eq!(reader.states(), [Done, Done], "{}", reader.situation());
    assert_eq!(reader.tab.lines(), ["ls", "touch shelf/jar"]);
}
