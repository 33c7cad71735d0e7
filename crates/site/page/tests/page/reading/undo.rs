//! Undo after a mistake, and what a reload keeps of a prediction.

use super::*;

const NOTE: &str = "```step first
Store a color
--- do
etcdctl put color blue
--- check
key_is color blue || { echo No color.; exit 1; }
```
```step second
Store a size
--- do
etcdctl put size big
--- check
key_is size big || { echo No size.; exit 1; }
```
";

#[test]
fn undo_takes_back_a_mistake_but_no_finished_step() {
    let mut reader = Reader::arrive(Browser::start(), &parse(NOTE));
    reader.enter("etcdctl put color blue");
    reader.until(|reader| reader.status().current == 1);
    assert_eq!(reader.tab.core().latest_deed(), None);

    reader.enter("etcdctl del color");
    reader.enter("etcdctl get color");
    let deed = reader.tab.core().latest_change().expect("a command has been entered");
    assert_eq!(deed.line.as_deref(), Some("etcdctl del color"));

    reader.tab.act(|core| core.undo(deed.input));
    reader.until(|reader| reader.tab.phase() == Phase::Ready);
    assert!(reader.tab.is_playing());
    assert_eq!(reader.tab.lines(), ["etcdctl put color blue"]);
    assert!(reader.tab.core().aside().is_none(), "a command and a look are not worth a copy");

    reader.pause(1);
    assert_eq!(reader.status().done, [true, false]);
}

#[test]
fn a_guess_outlasts_a_reload() {
    let mut reader = Reader::arrive(Browser::start(), &parse(NOTE));
    reader.enter("etcdctl put color blue");
    reader.tab.act(|core| core.store_guess("second", 0));
    reader.tab.act(|core| core.store_guess("second", 1));

    reader.reload();
    assert_eq!(["first", "second"].map(|step| reader.tab.core().guess(step)), [None, Some(1)]);
}
