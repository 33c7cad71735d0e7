//! What the lesson needs has to survive an answer.

use super::*;
use StepState::{Current, Done};

const FRUIT: &str = "```setup
etcdctl put fruit/apple red; etcdctl put fruit/fig green; etcdctl put oven/photo large
seq 100 > /etc/fruit.conf
```
```step photo
Delete `oven/photo`.
--- solution
etcdctl del oven/photo
--- check effects
```
```step setting
Add a setting
--- do
echo ripe >> /etc/fruit.conf
--- check
grep -q ripe /etc/fruit.conf || { echo The setting is missing.; exit 1; }
```";

impl Reader {
    #[track_caller]
    fn assert_loss(&self, sentence: &str, cause: &str) {
        let status = self.status();
        assert_eq!(status.states[status.current], Current(Progress::Wrong(sentence.to_owned())));
        assert_eq!(status.to_undo.unwrap().label, cause);
    }
}

#[test]
fn a_loss_outlasts_the_solution_and_a_reload_until_it_is_undone() {
    let mut reader = Reader::arrive(Browser::start(), &parse(FRUIT));
    let (sentence, cause) = ("You deleted the key `fruit/fig`, which has to stay.", "etcdctl del fruit/f --prefix");
    for line in [cause, "etcdctl del oven/photo", "touch mine", &"ls\n".repeat(20)] {
        reader.enter(line);
        reader.assert_loss(sentence, cause);
    }
    reader.reload();
    reader.pause(2);
    reader.assert_loss(sentence, cause);

    let deed = reader.status().to_undo.unwrap();
    reader.tab.act(|core| core.take_back(&deed));
    reader.pause(2);
    reader.enter("etcdctl del oven --prefix");
    assert_eq!(reader.states()[0], Done);
}

#[test]
fn your_own_experiments_may_go() {
    let mut reader = Reader::arrive(Browser::start(), &parse(FRUIT));
    reader.enter("etcdctl put mine 1; seq 50 > /etc/mine");
    reader.enter("etcdctl del oven/photo");
    reader.enter("etcdctl del mine; rm /etc/mine; echo ripe >> /etc/fruit.conf");
    assert_eq!(reader.states(), [Done, Done]);
}

#[test]
fn the_page_takes_back_a_wiped_file_before_it_does_the_step() {
    let mut reader = Reader::arrive(Browser::start(), &parse(FRUIT));
    reader.request(Request::Solve);
    let cause = "echo ripe > /etc/fruit.conf";
    reader.enter(cause);
    reader.assert_loss("You overwrote `/etc/fruit.conf`, whose earlier content has to stay.", cause);

    reader.click(Request::Solve);
    reader.until(|reader| reader.status().current == 2);
    assert_eq!(reader.tab.lines(), ["etcdctl del oven/photo", "echo ripe >> /etc/fruit.conf"]);
}

#[test]
fn your_lines_wait_while_the_page_does_earlier_steps() {
    let mut reader = Reader::arrive(Browser::start(), &parse(FRUIT));
    reader.click(Request::GoTo(1));
    reader.tab.act(|core| core.enter("touch mine".to_owned(), false));
    assert_eq!(reader.tab.core().waits_for().as_deref(), Some("Runs after the earlier steps."));

    reader.until(|reader| reader.tab.lines().len() == 2);
    assert_eq!(reader.tab.lines(), ["etcdctl del oven/photo", "touch mine"]);
}
