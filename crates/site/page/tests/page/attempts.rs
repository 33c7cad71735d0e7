//! A note has one current attempt, and what the learner has done outlasts all of them.

use crate::tab::{Browser, Core, lab};
use crate::window::{STEPS, Window, command, sample, without_levels};
use page::reading::Request;
use page::route::Route;
use page::shelf::{Group, Listing};
use page::store::kinds::exams::{Exam, Series, Sheet};
use page::store::kinds::learning::{Level, Place, Record};
use page::store::memory::run;
use page::store::{Entry, Kind, Origin, Records, Store};

/// Long enough for the disks to be taken.
const REST: usize = 30;

fn window(browser: &'static Browser) -> Window {
    let mut window = Window::load(browser, &sample("one", ""));
    window.rest(REST);
    window
}

fn go_to(window: &mut Window, step: usize) {
    window.click(Request::GoTo(step));
    window.rest(REST);
    assert_eq!(window.current(), step);
}

fn after_steps(steps: usize) -> (&'static Browser, Window) {
    let browser = Browser::start();
    let mut window = window(browser);
    go_to(&mut window, steps);
    (browser, window)
}

fn enter(window: &mut Window, line: &str) -> String {
    window.tab.act(|core| core.admit(core.line(line.to_owned())));
    window.rest(REST)
}

fn leave_and_return(window: &mut Window) {
    let note = window.note.clone();
    for note in [&sample("other", ""), &note] {
        window.visit(note);
        window.rest(2);
    }
}

fn names(window: &Window) -> Vec<String> {
    let mut names: Vec<String> = window.listing().items.into_iter().map(|item| item.entry.name).collect();
    names.sort();
    names
}

fn done_steps(browser: &Browser) -> usize {
    Record::read(&Store::new(&browser.profile)).levels.steps("one").count()
}

/// Leaves the browser as a release did that kept ticks only in sessions.
fn forget_levels(browser: &Browser) {
    let store = Store::new(&browser.profile);
    store.set_record(Kind::Levels, String::new());
    store.set_record(Kind::Learning, "kubarium-learning 1\nlast notes/one one\n".to_owned());
}

#[test]
fn an_attempt_that_is_brought_back_stays_the_notes_cluster() {
    let (_, mut window) = after_steps(3);
    go_to(&mut window, 0);
    assert!(window.bring_back());
    window.rest(2);
    go_to(&mut window, 4);

    leave_and_return(&mut window);
    assert_eq!(window.current(), 4);
    assert_eq!(names(&window), ["one"]);
}

#[test]
fn opening_an_earlier_attempt_on_another_page_puts_the_current_one_aside() {
    let (browser, mut window) = after_steps(3);
    go_to(&mut window, 1);
    window.visit(&sample("other", ""));
    let copy = window.listing().of(Group::PutAside).next().expect("there is a copy").entry.id.clone();
    window.tab.close();

    // This page starts no world.
    let tab = browser.load(Route::Labs, None);
    tab.act(|core| core.open_stored(run(tab.store.open(&copy)).unwrap().unwrap())).unwrap();
    tab.finish_saving();
    assert_eq!(tab.notice(), "You continue with this attempt. The other one was put aside.");
    tab.close();

    let mut window = self::window(browser);
    leave_and_return(&mut window);
    assert_eq!(window.current(), 3);
    assert_eq!(browser.stored_lines(), [vec![command(0)], (0..3).map(command).collect()]);
    assert_eq!(names(&window), ["one", "one (earlier attempt)"]);
}

#[test]
fn a_lab_also_continues_with_the_attempt_that_is_brought_back() {
    let browser = Browser::start();
    let tab = browser.load(Route::Lab("one".into()), None);
    tab.start_lab("one");
    tab.enter("echo a");
    tab.start_lab("one");
    tab.act(|core| core.open_stored(core.aside().cloned().unwrap())).unwrap();
    tab.enter("echo b");

    assert_eq!(tab.core().entry().id, "lab/one");
    assert_eq!(browser.stored_lines(), [["echo a", "echo b"]]);
}

#[test]
fn of_two_attempts_an_import_keeps_the_further_one_current() {
    let other_browser = Browser::start();
    other_browser.profile.last_id.set(1 << 20);
    let mut there = window(other_browser);
    go_to(&mut there, 2);
    let export = without_levels(&there.export());

    for (own_steps, expected, copy) in [(0, 2, "one (earlier attempt)"), (3, 3, "one (copy)")] {
        let (browser, mut window) = after_steps(own_steps);
        enter(&mut window, "echo mine");
        assert_eq!(window.import(&export).sessions, 1);
        window.rest(2);
        assert_eq!(window.current(), expected);
        assert!(done_steps(browser) >= 2);
        assert!(browser.stored_lines().concat().contains(&"echo mine".to_owned()));

        assert_eq!(window.import(&export).sessions, 0);
        assert_eq!(names(&window), ["one", copy]);
    }
}

#[test]
fn an_import_does_not_raise_the_level_of_a_step() {
    let (browser, there) = after_steps(1);
    Store::new(&browser.profile).set_record(Kind::Levels, "seen notes/one#step-0\n".to_owned());

    let here = window(Browser::start());
    here.import(&there.export());
    assert_eq!(here.tab.core().learning().levels.of_step("one", "step-0"), Some(Level::Seen));
}

#[test]
fn the_ticks_of_an_earlier_release_reach_the_record_at_the_first_visit() {
    let (browser, mut window) = after_steps(3);
    go_to(&mut window, 1);
    window.tab.close();
    forget_levels(browser);

    let store = Store::new(&browser.profile);
    browser.profile.has_no_database.set(true);
    run(store.carry_all_ticks());
    assert!(store.may_have_uncarried_ticks());

    browser.profile.repair();
    run(store.carry_all_ticks());
    assert!(!store.may_have_uncarried_ticks());
    assert_eq!(done_steps(browser), 3, "the earlier attempt counts too");
    assert_eq!(Record::read(&store).levels.of_step("one", "step-2"), Some(Level::Helped));
}

#[test]
fn they_also_reach_it_when_their_cluster_is_opened_or_deleted() {
    let (browser, mut window) = after_steps(2);
    forget_levels(browser);
    leave_and_return(&mut window);
    assert_eq!(done_steps(browser), 2);

    window.visit(&sample("other", ""));
    window.rest(2);
    forget_levels(browser);
    window.delete("notes/one");
    assert_eq!(done_steps(browser), 2);
}

#[test]
fn the_ticks_in_a_link_are_not_the_learners() {
    let session = after_steps(2).1.tab.core().session().clone();
    let browser = Browser::start();
    let tab = browser.load(Route::Console, None);
    tab.act(|core| core.open_session(session));
    tab.settle();

    run(tab.store.carry_all_ticks());
    assert_eq!((browser.stored().len(), done_steps(browser)), (1, 0));
}

#[test]
fn a_cluster_that_was_deleted_behind_a_tab_begins_without_ticks() {
    let (browser, window) = after_steps(2);
    window.tab.close();
    let store = Store::new(&browser.profile);
    run(store.collect());
    run(store.delete("notes/one")).unwrap();

    let mut window = self::window(browser);
    window.rest(200);
    assert_eq!(window.tab.core().session().finished_steps().count(), 0);
}

#[test]
fn going_back_keeps_the_readers_files_but_not_those_of_the_steps() {
    for header in ["", "world: kubernetes\n"] {
        let mut window = Window::load(Browser::start(), &sample("one", header));
        window.rest(REST);
        go_to(&mut window, 3);
        enter(&mut window, "mkdir work; seq 20000 > work/a; echo 'echo hi' > b.sh; chmod +x b.sh; touch .c /tmp/d");

        for step in [2, 0] {
            go_to(&mut window, step);
            assert!(window.tab.notice().ends_with("in ~/earlier: .c, b.sh, work/a."), "{}", window.tab.notice());

            let line = "earlier/b.sh; tail -1 earlier/work/a; ls -d made-2 .c /tmp/d 2>&1 | grep -c 'No such'";
            let output = enter(&mut window, line);
            assert!(output.ends_with("hi\n20000\n3\n"), "{output}");
        }
    }
}

#[test]
fn a_cluster_that_is_put_aside_keeps_its_disks_and_the_list_counts_them() {
    let (browser, mut window) = after_steps(2);
    enter(&mut window, "seq 20000 > /tmp/large");
    go_to(&mut window, 1);
    let place = Place { step: "step-1".to_owned(), number: 2, total: STEPS };
    window.tab.act(|core| core.learn(|record| record.levels.set_place("one", place)));

    let listing = window.listing();
    let facts =
        |group| listing.of(group).map(|item| (item.progress.as_str(), item.bytes > 100_000)).collect::<Vec<_>>();
    assert_eq!([Group::Notes, Group::PutAside].map(facts), [[("1 of 5 steps", false)], [("2 of 5 steps", true)]]);

    let copy = &listing.of(Group::PutAside).next().unwrap().entry.id;
    let files = run(window.tab.store.disks(copy)).unwrap().expect("it has disks").tar_entries().unwrap();
    assert!(files.iter().any(|file| file.content.ends_with(b"19999\n20000\n")));

    // Earlier releases have not noted the sizes.
    browser.profile.rows.borrow_mut().retain(|(_, key), _| !key.starts_with("size "));
    assert_eq!(window.listing(), listing);
}

#[test]
fn the_list_knows_the_work_of_a_trial_that_is_not_scored_yet() {
    let series = Series::Trial("etcd".into());
    let mut trial = Exam { name: series.route().path(), sheets: vec![Sheet::default()], ..Exam::default() };
    let task = trial.session(0);

    let tab = Browser::start().load(series.route(), None);
    tab.act(|core| core.start_lab(lab(&task), Entry::new(task.clone(), "Task 1".to_owned(), Origin::Exam)));
    tab.settle();
    tab.enter("echo a");

    let awaits_score = |trial: &Exam| {
        series.write(tab.store, std::slice::from_ref(trial));
        Vec::from_iter(run(Listing::read(tab.store)).of(Group::Exams).map(|item| item.awaits_score))
    };
    assert_eq!(awaits_score(&trial), [true]);

    trial.end(1);
    trial.sheets[0].misses = Some(Vec::new());
    assert_eq!(awaits_score(&trial), [false]);
}

#[test]
fn it_also_keeps_them_if_the_page_closes_at_once() {
    let (browser, mut window) = after_steps(2);
    window.click(Request::GoTo(0));
    window.tab.close();

    let window = self::window(browser);
    let copy = window.listing().of(Group::PutAside).next().expect("there is a copy").entry.id.clone();
    assert!(run(window.tab.store.disks(&copy)).unwrap().is_some());
}

#[test]
fn an_outdated_tab_catches_up_instead_of_doing_a_step_again() {
    let (browser, mut first) = after_steps(1);
    let mut second = window(browser);
    go_to(&mut first, 2);

    second.click(Request::Solve);
    second.rest(REST);
    assert_eq!(second.current(), 2);
    assert_eq!(browser.stored_lines(), [[command(0), command(1)]]);

    // A tab that is up to date does the step.
    first.click(Request::Solve);
    first.rest(REST);
    assert_eq!(first.current(), 3);
}

#[test]
fn an_outdated_tab_goes_back_with_the_files_of_the_other() {
    let (browser, mut first) = after_steps(2);
    let mut second = window(browser);
    enter(&mut first, "echo from-first > mine");

    go_to(&mut second, 1);
    assert!(enter(&mut second, "cat earlier/mine").ends_with("from-first\n"));
    first.tab.act(Core::take_over);
    first.rest(2);
    assert_eq!(first.current(), 1);
}
