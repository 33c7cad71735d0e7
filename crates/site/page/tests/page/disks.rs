//! Stored work survives a failed replay, a deployment and damage, whenever the page is reloaded.

use crate::tab::{Browser, Core, Tab, lines, note};
use page::cluster::{Need, Phase};
use page::provenance::{self, Provenance, Section};
use page::route::Route;
use page::session::Course;
use page::store::memory::run;
use page::store::{Draft, Origin, Snapshot, Store, Table};
use protocol::capture::Report;
use protocol::{FromWorld, Input, Session};
use sim::Random;
use std::rc::Rc;
use std::sync::Arc;

const PANIC: &str = "RuntimeError: unreachable";
const WORK: &str = "echo essay > notes.txt; etcdctl put mine value";

fn wait(tab: &Tab, seconds: u32) {
    (0..seconds).for_each(|_| tab.idle());
}

/// A browser with one session, whose disks are stored.
fn after_work() -> &'static Browser {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter(WORK);
    tab.enter("true");
    wait(&tab, 2);
    tab.close();
    browser
}

fn stored_disks(browser: &Browser) -> Option<Arc<Snapshot>> {
    run(Store::new(&browser.profile).disks(&browser.stored()[0].entry.id)).expect("they are whole")
}

fn stored_sessions(browser: &Browser) -> Vec<Session> {
    browser.stored().into_iter().filter_map(|draft| Some(draft.course.ok()?.session().clone())).collect()
}

/// Makes the stored session one of an earlier build, in which the changed log has led to the same disks.
pub fn deploy(browser: &Browser, change: impl FnOnce(&mut Session)) -> Session {
    let store = Store::new(&browser.profile);
    run(store.collect());
    run(store.flush(&|_, _| {})).unwrap();
    let stored = run(store.open(&browser.stored()[0].entry.id)).unwrap().unwrap();

    let mut session = stored.course.unwrap().session().clone();
    change(&mut session);
    let mut disks = stored.disks;
    disks.iter_mut().for_each(|disks| Arc::make_mut(disks).header.digest = session.digest());

    store.post(Draft { disks, ..Draft::of(stored.entry, Course::of(session.clone()), stored.base) });
    run(store.flush(&|_, _| {})).unwrap();
    browser.profile.build.update(|build| build + 1);
    session
}

/// The command has the same output and exit code, but writes another file.
pub fn change_tool(session: &mut Session) {
    let Input::Submit { text, .. } = &mut session.log[0].input else { panic!("it begins with a line") };
    *text = text.replace("essay", "wrong");
}

/// Leaves the database as release 7bf8d7ed wrote it.
fn remove_disks(browser: &Browser) {
    browser.profile.rows.borrow_mut().retain(|(_, key), _| !key.starts_with("disks "));
}

fn damage(browser: &Browser, table: Table, text: &str) {
    let mut rows = browser.profile.rows.borrow_mut();
    let mut values = rows.iter_mut().filter(|(key, _)| key.0 == table).map(|(_, value)| value);
    let value = values.find(|value| String::from_utf8_lossy(value).contains(text)).expect("it is stored");
    *value = value[..value.len() / 2].into();
}

pub fn load(browser: &'static Browser) -> Rc<Tab> {
    let tab = browser.load(note("etcd"), Some(Need::Etcd));
    tab.act(Core::wake);
    tab
}

/// A tab whose worker has just got the session.
fn replaying(browser: &'static Browser) -> Rc<Tab> {
    let tab = load(browser);
    tab.finish_saving();
    tab.step_worker();
    tab
}

pub fn output_of(tab: &Tab, line: &str) -> String {
    tab.settle();
    let before = tab.output().len();
    tab.enter(line);
    tab.output().split_off(before)
}

#[track_caller]
fn assert_has_work(tab: &Tab) {
    let output = output_of(tab, "cat notes.txt; etcdctl get mine");
    assert!(output.ends_with("essay\nmine\nvalue\n"), "{output}");
}

#[track_caller]
fn assert_is_kept(browser: &Browser, original: &Session) {
    let has_it = |kept: &Session| kept.log.starts_with(&original.log) && kept.ended.starts_with(&original.ended);
    assert!(stored_sessions(browser).iter().any(has_it), "{:?}", browser.stored_lines());
}

#[test]
fn work_that_is_too_large_for_the_disks_gives_one_warning_while_it_lasts() {
    let tab = Browser::start().ready_tab();
    let notice_after = |line: &str| {
        tab.enter(line);
        wait(&tab, 3);
        tab.notice()
    };

    assert!(notice_after("fallocate -l 50M zeros").contains("exceed 48 MiB"));
    assert_eq!(notice_after("rm zeros"), "");
    assert!(notice_after("fallocate -l 50M zeros").contains("exceed 48 MiB"));

    tab.act(|core| core.notify(None));
    assert_eq!(notice_after("ls"), "");
}

#[test]
fn a_deployment_that_gives_the_same_work_changes_nothing() {
    let browser = after_work();
    deploy(browser, |_| {});

    let tab = browser.ready_tab();
    wait(&tab, 2);
    assert_eq!(tab.notice(), "");
    assert_eq!(browser.stored_lines(), [[WORK, "true"]]);
    assert_eq!(stored_disks(browser).unwrap().header.build, "1");
    assert_eq!(Provenance::read(tab.core().session()), Some(Provenance::current("0".into())));
}

#[test]
fn the_machines_start_from_their_disks_if_a_replay_will_not_do() {
    let older = Provenance { etcd: "3.4".into(), ..Provenance::current("0".into()) };
    for (change, cause) in [
        (&change_tool as &dyn Fn(&mut Session), "no longer gives the same"),
        (&|session: &mut Session| session.now += 5 * 3_600_000_000, "would take too long"),
        (&|session: &mut Session| older.write(session), "another release"),
    ] {
        let browser = after_work();
        let original = deploy(browser, change);

        let tab = browser.ready_tab();
        assert!(tab.notice().contains(cause), "{}", tab.notice());
        assert!(tab.output().contains("etcdctl put mine value"), "the console keeps its text");
        assert_has_work(&tab);
        assert_is_kept(browser, &original);
        assert_eq!(browser.stored().len(), 2);

        tab.act(|core| core.rewind(0));
        assert_has_work(&tab);
    }
}

#[test]
fn disks_that_lack_a_command_do_not_replace_a_replay() {
    let browser = after_work();
    deploy(browser, change_tool);
    browser.profile.build.set(0);
    let tab = browser.ready_tab();
    tab.enter("echo late > late.txt");
    tab.close();

    browser.profile.build.set(1);
    assert!(output_of(&browser.ready_tab(), "cat late.txt").ends_with("late\n"));

    let copy = browser.stored().into_iter().find(|draft| draft.entry.name.ends_with("(before the update)")).unwrap();
    let disks = run(Store::new(&browser.profile).disks(&copy.entry.id)).unwrap().unwrap();
    assert!(disks.tar_entries().unwrap().iter().any(|file| file.content == b"essay\n"));
}

#[test]
fn a_failed_replay_falls_back_to_the_disks_and_a_failed_start_to_the_log() {
    for (failures, starts_from_disks) in [(1, true), (2, false)] {
        let tab = replaying(after_work());
        (0..failures).for_each(|_| tab.act(|core| core.worker_died(PANIC)));

        assert_has_work(&tab);
        assert_eq!(tab.core().session().first_disks().is_some(), starts_from_disks);
        assert_eq!(tab.notice().starts_with("The replay of your commands failed"), starts_from_disks);
    }
}

#[test]
fn a_failed_capture_costs_no_command() {
    let tab = after_work().ready_tab();
    tab.act(|core| core.receive(&FromWorld::Capture(Report::Began)));
    tab.act(|core| core.worker_died(PANIC));
    wait(&tab, 3);

    assert_eq!(tab.lines(), [WORK, "true"]);
    assert!(!tab.seen.borrow().messages.iter().any(|message| matches!(message, FromWorld::Capture(_))));
}

#[test]
fn missing_or_damaged_disks_are_made_again_from_the_log() {
    for spoil in [remove_disks, |browser: &Browser| damage(browser, Table::Files, "essay\n")] {
        let browser = after_work();
        deploy(browser, |_| {});
        spoil(browser);

        let tab = browser.ready_tab();
        wait(&tab, 2);
        assert!(stored_disks(browser).is_some());
        assert_has_work(&tab);
        assert_eq!(tab.notice(), "");
    }
}

#[test]
fn a_damaged_log_falls_back_to_the_disks() {
    let browser = after_work();
    deploy(browser, |_| {});
    damage(browser, Table::Pieces, "essay");

    let tab = browser.ready_tab();
    assert!(tab.notice().contains("are damaged"), "{}", tab.notice());
    assert_has_work(&tab);
    assert!(browser.stored().iter().any(|draft| draft.entry.origin == Origin::Damaged));
}

#[test]
fn a_replay_keeps_the_old_results_and_warns_until_the_warning_is_dismissed() {
    let other_result: fn(&mut Session) = |session| session.ended[0].code = 7;
    let first_format: fn(&mut Session) = |session| {
        *session = Session { version: 5, ended: Vec::new(), more: Vec::new(), ..session.clone() };
    };

    for (change, warning) in [(other_result, "has a different result"), (first_format, "from the first version")] {
        let browser = after_work();
        remove_disks(browser);
        let original = deploy(browser, change);

        for is_dismissed in [false, true] {
            let tab = browser.ready_tab();
            assert!(tab.notice().contains(warning), "{}", tab.notice());
            if is_dismissed {
                tab.act(|core| core.notify(None));
            }
            tab.close();
        }
        assert_eq!(browser.ready_tab().notice(), "");
        assert_is_kept(browser, &original);
    }
}

#[test]
fn an_export_has_the_disks_and_deleting_a_session_leaves_no_blob() {
    let mut file = String::new();
    run(Store::new(&after_work().profile).export(&mut |line| file += line));

    let other = Browser::start();
    let store = Store::new(&other.profile);
    let mut import = store.import();
    run(import.feed(&file));
    assert_eq!(run(import.finish()).words("Imported", ""), "Imported 1 cluster.");

    let files = stored_disks(other).unwrap().tar_entries().unwrap();
    assert!(files.iter().any(|file| file.name.ends_with("/notes.txt") && file.content == b"essay\n"));

    run(store.delete(&other.stored()[0].entry.id)).unwrap();
    assert!(other.profile.rows.borrow().is_empty());
}

#[test]
fn the_log_is_stored_even_if_the_disks_have_no_room() {
    let browser = after_work();
    let tab = browser.ready_tab();
    browser.profile.row_limit.set(Some(2_000));
    tab.enter("seq 9999 > large");
    wait(&tab, 2);
    tab.enter("echo later");

    assert_eq!(tab.core().state().unsaved, None);
    assert_eq!(lines(&stored_sessions(browser)[0]).last().unwrap(), "echo later");
}

/// `KUBARIUM_MEGABYTES=30` makes the files larger.
#[test]
fn a_command_writes_little_beside_large_files_and_an_idle_cluster_nothing() {
    let browser = Browser::start();
    let tab = browser.load(Route::Playground, None);
    let stored_bytes = || browser.profile.rows.borrow().values().map(|value| value.len()).sum::<usize>();

    tab.until(|core| core.state().phase == Phase::Ready && core.lacks().is_none());
    assert!(output_of(&tab, "kubectl version").contains(&format!("Server Version: v{}.", provenance::KUBERNETES)));

    let megabytes: usize = std::env::var("KUBARIUM_MEGABYTES").map_or(1, |text| text.parse().expect("it is a number"));
    tab.enter(&format!("for n in $(seq {megabytes}); do head -c 1000000 /dev/urandom > large$n; done"));
    wait(&tab, 7);
    println!("{} bytes in {} rows", stored_bytes(), browser.profile.rows.borrow().len());
    assert!(stored_bytes() > megabytes * 1_000_000);

    for line in ["ls", "echo more >> notes.txt", "kubectl create deployment web --image=nginx"] {
        browser.profile.written.take();
        tab.enter(line);
        wait(&tab, 7);

        let written = browser.profile.written.take();
        println!("{line}: {written} bytes");
        assert!(written < 100_000, "{line} writes {written} bytes");
    }

    wait(&tab, 35);
    assert_eq!(browser.profile.written.get(), 0);

    tab.enter("rm large*");
    wait(&tab, 2);
    assert!(stored_bytes() < 1_000_000, "unused blobs are deleted");
}

#[test]
fn the_recorded_release_of_etcd_is_that_of_a_session_that_names_none() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.open_session(Session::fresh(1, protocol::Setup::default())));
    tab.settle();

    let output = output_of(&tab, "etcdctl version");
    assert!(output.contains(&format!("version: {}.", provenance::ETCD)), "{output}");
}

/// Opens a session that needs a migration or fails, and closes or kills the page after a random number of steps.
fn reload_at_random(seed: u64) {
    let mut random = Random::new(seed);
    let browser = after_work();
    let scenario = seed % 5;
    let original = deploy(browser, |session| match scenario {
        0 => change_tool(session),
        1 => session.now += 5 * 3_600_000_000,
        2 => session.ended[0].code = 7,
        _ => {}
    });
    if scenario == 2 {
        remove_disks(browser);
    }

    let mut acknowledged = Vec::new();
    for visit in 0..6 {
        let tab = if scenario == 3 { replaying(browser) } else { load(browser) };
        if scenario == 3 && visit < 3 && tab.core().session().first_disks().is_none() && acknowledged.is_empty() {
            tab.act(|core| core.worker_died(PANIC));
        }

        let mut has_failed = false;
        for step in 0..random.below(20 << visit.min(4)) {
            let is_ready = tab.phase() == Phase::Ready;
            match random.below(40) {
                0 if is_ready => tab.act(|core| core.admit(core.line(format!("touch file-{visit}-{step}")))),
                1 if is_ready && scenario == 4 && !has_failed && tab.lines().len() > 1 => {
                    has_failed = true;
                    tab.act(|core| core.worker_died(PANIC));
                }
                ..20 => tab.step_store(),
                _ => tab.step_worker(),
            }
        }

        // A page that is killed has only promised what it has written.
        let mut confirmed: Vec<String> = tab.seen.take().confirmed.into_iter().map(|(line, _)| line).collect();
        if random.below(3) == 0 {
            tab.kill();
            let written = browser.stored_lines().concat();
            confirmed.retain(|line| written.contains(line));
        } else {
            tab.close();
        }
        acknowledged.extend(confirmed);
        assert_is_kept(browser, &original);
    }

    let tab = browser.ready_tab();
    assert_has_work(&tab);
    let files = output_of(&tab, "ls");
    let stored = browser.stored_lines().concat();
    for line in &acknowledged {
        assert!(stored.contains(line), "{line} is lost");
        // A recovery moves the command that it blames to a copy.
        assert!(scenario == 4 || files.split_whitespace().any(|file| line.ends_with(file)), "{line}: {files}");
    }
}

#[test]
fn a_reload_at_any_moment_of_saving_recovery_or_migration_loses_nothing() {
    let fails = |seed: &u64| std::panic::catch_unwind(|| reload_at_random(*seed)).is_err();
    assert_eq!(sample::seeds(20).filter(fails).collect::<Vec<_>>(), [0; 0], "these seeds fail");
}

#[test]
fn a_replay_that_loses_a_user_of_etcd_starts_from_the_disks() {
    for loses_user in [false, true] {
        let browser = Browser::start();
        let tab = browser.ready_tab();
        tab.enter("etcdctl user add ada:secret > /dev/null");
        wait(&tab, 3);
        tab.close();
        deploy(browser, |session| {
            if loses_user {
                session.log[0].input = Input::Submit { terminal: protocol::TerminalId(0), text: "true".into() };
            }
        });

        let tab = load(browser);
        assert!(output_of(&tab, "etcdctl user list").ends_with("ada\n"));
        assert_eq!(tab.core().session().first_disks().is_some(), loses_user);
    }
}

#[test]
fn a_replay_that_has_ended_the_tab_twice_is_not_tried_again() {
    for (is_killed, tries, starts_from_disks) in [(true, 1, false), (true, 2, true), (false, 3, false)] {
        let browser = after_work();
        for _ in 0..tries {
            let tab = replaying(browser);
            if is_killed { tab.kill() } else { tab.close() }
        }

        let tab = load(browser);
        tab.settle();
        assert_eq!(tab.core().session().first_disks().is_some(), starts_from_disks, "{tries} tries");
        assert_eq!(tab.notice().contains("ended this tab twice"), starts_from_disks, "{}", tab.notice());
        assert!(output_of(&tab, "cat notes.txt").ends_with("essay\n"));
    }
}
