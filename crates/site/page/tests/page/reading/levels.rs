//! The record says how each step was done, and the last step can be done again with other values.

use super::*;
use Level::{Alone, Helped, Seen};
use StepState::{Current, Done, Later};
use page::store::kinds::learning::{Level, Miss, Record};
use protocol::help::Tip;

const NOTE: &str = "```step shown
Store a key
--- do
etcdctl put color blue
--- check
key_is color blue
```
```step asked
Read it
--- solution
etcdctl get color
--- output
blue
```
```step on-your-own
Store {{fruit}}
--- values fruit=fig|plum
--- solution
etcdctl put {{fruit}} ripe
--- check
key_is {{fruit}} ripe
```";
const IDS: [&str; 3] = ["shown", "asked", "on-your-own"];

fn reader() -> Reader {
    Reader::arrive(Browser::start(), &parse(NOTE))
}

impl Reader {
    fn record(&self) -> Record {
        self.tab.core().learning()
    }

    fn levels(&self) -> [Option<Level>; 3] {
        IDS.map(|id| self.record().levels.of_step("sample", id))
    }

    /// The IDs of the steps that come back in Today.
    fn missed_steps(&self) -> Vec<String> {
        let step = |(miss, _): (&Miss, u32)| if let Miss::Step { step, .. } = miss { Some(step.clone()) } else { None };
        self.record().levels.misses().filter_map(step).collect()
    }

    fn get_tip(&mut self, command: &str) {
        let command = Some(command.to_owned());
        let tip = Tip { text: "Try this.".into(), command, ..Tip::default() };
        self.tell_steps(Event::Tips(&[tip]));
    }
}

#[test]
fn only_an_answer_of_your_own_is_done_alone_and_the_last_step_finishes_the_note() {
    let mut reader = reader();
    reader.enter("etcdctl put color blue");
    reader.enter("etcdctl get --prefix c");
    assert_eq!(reader.record().level("notes/sample"), None);

    reader.enter("etcdctl put fig ripe");
    assert_eq!(reader.levels(), [Some(Helped), Some(Alone), Some(Alone)]);
    assert_eq!(reader.record().done, [""; 0], "the levels of the steps say how the note was done");
    assert!(reader.record().levels.counts_all_steps("sample"));
    assert!(reader.missed_steps().is_empty());
}

#[test]
fn a_check_can_count_an_answer_as_helped() {
    let note =
        NOTE.replace("key_is {{fruit}} ripe", "key_is {{fruit}} ripe || exit\n! key_is guess x || count_as_helped");
    let mut reader = Reader::arrive(Browser::start(), &parse(&note));
    for line in ["etcdctl put color blue", "etcdctl get color", "etcdctl put guess x", "etcdctl put fig ripe"] {
        reader.enter(line);
    }
    assert_eq!(reader.levels(), [Some(Helped), Some(Alone), Some(Helped)]);
    assert_eq!(reader.missed_steps(), ["on-your-own"]);
}

#[test]
fn no_sequence_of_buttons_earns_more_than_seen() {
    let buttons = [Request::Solve, Request::Solve, Request::Again, Request::Cancel, Request::Repair];
    let buttons: Vec<Request> = buttons.into_iter().chain((0..IDS.len()).map(Request::GoTo)).collect();

    for seed in sample::seeds(3) {
        let mut random = sim::Random::new(seed);
        let mut reader = reader();
        for _ in 0..12 {
            match buttons.get(random.below(buttons.len() as u64 + 1) as usize) {
                Some(request) => reader.click(*request),
                None => reader.reload(),
            }
            (0..1 << random.below(7)).for_each(|_| reader.tick());
        }

        reader.request(Request::GoTo(IDS.len()));
        assert!(reader.levels().iter().all(|level| *level == Some(Seen)), "seed {seed}: {:?}", reader.levels());
    }
}

#[test]
fn a_delegated_step_comes_back_but_not_one_on_the_way() {
    let mut reader = reader();
    reader.request(Request::GoTo(1));
    reader.request(Request::Solve);

    assert_eq!(reader.levels(), [Some(Seen), Some(Seen), None]);
    assert_eq!(reader.missed_steps(), ["asked"]);
}

#[test]
fn only_what_you_look_up_before_you_have_done_it_comes_back() {
    for (before, expected) in [(Request::Help(1), &[][..]), (Request::LookedUp(1), &["asked"])] {
        let mut reader = reader();
        reader.request(Request::Solve);
        reader.click(before);
        reader.enter("etcdctl get color");
        reader.click(Request::LookedUp(1));

        assert_eq!(reader.levels()[1], Some(Helped));
        assert_eq!(reader.missed_steps(), expected);
    }
}

#[test]
fn a_corrected_typo_is_no_help() {
    for (typed, level) in [
        ("etcdctl gte color", Alone),
        ("etcdclt get color", Alone),
        ("get color", Alone),
        ("etcdctl read color", Helped),
    ] {
        let mut reader = reader();
        reader.request(Request::Solve);
        reader.enter(typed);
        reader.get_tip("etcdctl get color");
        reader.enter("etcdctl get color");
        assert_eq!(reader.levels()[1], Some(level), "{typed}");
    }
}

#[test]
fn a_reload_does_not_forget_a_look_at_the_answer() {
    let mut reader = reader();
    reader.request(Request::GoTo(2));
    reader.click(Request::Help(2));
    reader.pause(1);
    reader.reload();
    reader.enter("etcdctl put fig ripe");

    assert_eq!(reader.levels()[2], Some(Helped));
    assert_eq!(reader.missed_steps(), ["on-your-own"]);
}

#[test]
fn a_tip_is_help_if_it_has_the_answer() {
    for (tip, typed, level) in [
        ("etcdctl get color", "etcdctl get --prefix c", Helped),
        ("etcdctl get --prefix c", "etcdctl get --prefix c", Helped),
        ("ls", "etcdctl get color", Alone),
    ] {
        let mut reader = reader();
        reader.request(Request::Solve);
        reader.get_tip(tip);
        reader.enter(typed);
        assert_eq!(reader.levels()[1], Some(level), "{tip}");
    }
}

#[test]
fn the_last_step_begins_again_with_other_values_and_then_in_a_new_cluster() {
    let mut reader = reader();
    reader.request(Request::GoTo(2));
    reader.request(Request::Solve);
    let seed = reader.tab.core().session().seed;

    reader.request(Request::Again);
    assert_eq!(reader.tab.core().state().clears, 1, "the console would show the earlier solution");
    reader.reload();
    reader.enter("etcdctl put fig ripe");
    assert!(matches!(reader.states()[..], [Done, Done, Current(_)]), "{}", reader.situation());
    reader.enter("etcdctl put plum ripe");
    assert_eq!((reader.levels()[2], reader.tab.core().session().seed), (Some(Alone), seed));

    reader.click(Request::Again);
    reader.until(|reader| matches!(reader.states()[..], [Done, Done, Current(Progress::Open(_))]));
    assert_ne!(reader.tab.core().session().seed, seed);
    reader.enter("etcdctl put fig ripe");
    assert_eq!(reader.states(), [Done, Done, Done]);
}

#[test]
fn doing_the_last_step_alone_makes_up_for_the_steps_that_are_due() {
    let mut reader = reader();
    let miss = Miss::Step { note: "sample".into(), step: "asked".into() };
    let today = 1;
    reader.browser.profile.now.set(86_400_000);
    reader.tab.act(|core| core.learn(|record| _ = record.levels.review(miss, false, 0)));
    assert_eq!(reader.record().levels.due(today).count(), 1);

    reader.click(Request::Again);
    reader.until(|reader| reader.status().current == 2);
    reader.enter("etcdctl put plum ripe");
    assert_eq!((reader.levels()[2], reader.record().levels.due(today).count()), (Some(Alone), 0));
}

#[test]
fn a_wrong_prediction_comes_back() {
    let mut reader = reader();
    reader.click(Request::Predicted { step: 0, is_right: true });
    reader.click(Request::Predicted { step: 1, is_right: false });

    let misses: Vec<Miss> = reader.record().levels.misses().map(|(miss, _)| miss.clone()).collect();
    assert_eq!(misses, [Miss::Prediction { note: "sample".into(), step: "asked".into() }]);
}

#[test]
fn your_place_and_your_levels_outlast_the_cluster() {
    let mut reader = reader();
    reader.enter("etcdctl put color blue");

    let elsewhere = Browser::start();
    Record::change(&page::store::Store::new(&elsewhere.profile), |record| *record = reader.record());
    let mut reader = Reader::arrive(elsewhere, &parse(NOTE));
    reader.pause(1);

    assert!(matches!(reader.states()[..], [Current(_), Later, Later]));
    assert_eq!((reader.status().place, reader.status().levels), (Some(1), vec![Some(Helped), None, None]));
}

#[test]
fn your_place_follows_you_back_to_the_first_step() {
    let mut reader = reader();
    reader.enter("ls");
    reader.enter("etcdctl put color blue");
    assert_eq!(reader.status().place, Some(1));

    reader.tab.act(|core| core.rewind(1));
    reader.pause(1);
    assert_eq!(reader.record().levels.place("sample").map(|place| place.number), Some(1));
}
