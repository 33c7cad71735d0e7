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
fn a_solution_at_the_end_of_another_command_leaves_the_turn_with_the_reader() {
    for start in ["etcdctl del color --prefix", "etcdctl del color "] {
        let mut reader = Reader::arrive(Browser::start(), &parse(NOTE));
        reader.enter(&format!("{start}etcdctl put color blue"));
        reader.pause(2);
        assert!(matches!(reader.states()[0], StepState::Current(Progress::Open(_) | Progress::Wrong(_))), "{start}");

        reader.enter("etcdctl put color blue");
        reader.until(|reader| reader.status().current == 1);
    }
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

#[test]
fn only_a_clash_is_in_the_way_after_another_change() {
    let mut reader = Reader::arrive(Browser::start(), &parse(NOTE));
    for line in ["kubectl run mine --image=nginx", "kubectl run web --image=ngnix", "touch notes"] {
        reader.enter(line);
    }

    let deed = reader.tab.core().deed_in_the_way_of("kubectl run web --image=nginx").unwrap();
    assert_eq!(deed.label, "kubectl run web --image=ngnix");

    reader.tab.act(|core| core.make_way_for("kubectl run web --image=nginx"));
    assert!(reader.tab.core().aside().is_some(), "a copy has the file");
}

#[test]
fn a_failed_command_offers_a_redo_but_a_corrected_one_waits() {
    let note = parse("```step slow\nCopy\n--- do\ncp a b\n--- check\necho Not yet.; exit 1\n--- within 60\n```");
    let mut reader = Reader::arrive(Browser::start(), &note);
    reader.enter("cp a b");
    reader.pause(1);
    assert!(reader.status().may_be_stuck);

    for line in ["tuoch a", "touch a", "cp a b"] {
        reader.enter(line);
    }
    reader.pause(10);
    assert!(!reader.status().may_be_stuck);
    assert!(matches!(reader.states()[0], StepState::Current(Progress::Waiting(_))));
}

#[test]
fn the_step_of_a_returning_reader_is_unknown_until_the_cluster_is_ready() {
    let text = parse(NOTE);
    let mut reader = Reader::arrive(Browser::start(), &text);
    reader.request(Request::Solve);
    assert!(!reader.status().is_step_unknown());
    reader.tab.close();

    let tab = reader.browser.load(note(&text.slug), Some(need_of(&text)));
    let tasks = text.steps().iter().map(|step| step.task.clone()).collect();
    let steps = Steps::new(Text::Note(own_cluster(&text).unwrap()), tasks, &tab.core());
    assert!(steps.status(&tab.core()).is_step_unknown());
}

#[test]
fn the_page_takes_back_a_wrong_deletion_before_it_does_the_step() {
    let text =
        parse(include_str!("../../../../../../content/notes/81-key-value-store.md").splitn(3, "---\n").last().unwrap());
    for reloads in [false, true] {
        let mut reader = Reader::arrive(Browser::start(), &text);
        reader.request(Request::GoTo(5));
        reader.enter("etcdctl del fruit/ --prefix");
        if reloads {
            reader.reload();
            reader.pause(1);
        }

        reader.click(Request::Solve);
        reader.until(|reader| reader.status().current == 6);
        assert_eq!(reader.status().done[..6], [true; 6]);

        reader.console.clear();
        reader.enter("etcdctl get fruit/ --prefix");
        assert_eq!(["apple", "banana", "cherry"].map(|fruit| reader.console.contains(fruit)), [false, true, true]);
    }
}
