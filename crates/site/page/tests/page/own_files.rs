//! Your files go to `~/earlier` when the page takes a cluster back or starts it again.

use crate::sharing::{drop_files, give_files};
use crate::tab::{Browser, Tab};
use page::cluster::Arrival;
use page::route::Route;
use protocol::{Input, Setup, TerminalId};

fn undo(tab: &Tab) -> String {
    let deed = tab.core().latest_change().unwrap();
    tab.act(|core| core.take_back(&deed));
    tab.settle();
    tab.idle();
    tab.notice()
}

#[track_caller]
fn assert_prints(tab: &Tab, line: &str, expected: &str) {
    tab.enter(line);
    assert!(tab.output().ends_with(expected), "{}", tab.output());
}

#[test]
fn undo_keeps_every_version_of_what_it_takes_back_even_after_a_reload() {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter("echo first | tee a b");
    for (line, copies) in [("echo second > a", "a"), ("sed -i s/first/third/ a", "a, a.1"), ("echo 4 > a", "a, a.2")] {
        tab.enter(line);
        assert!(undo(&tab).ends_with(&format!("Your files are in ~/earlier: {copies}.")), "{}", tab.notice());
    }

    tab.close();
    assert_prints(&browser.ready_tab(), "cat a earlier/*", "first\n4\nsecond\nthird\n");
}

#[test]
fn an_embedded_lab_keeps_more_files_than_the_record_of_lines_and_counts_as_untouched() {
    let arrival = Arrival { route: Route::Console, need: None, fallback: Setup::default(), is_embedded: true };
    let tab = Browser::start().arrive(arrival);
    tab.start_lab("one");
    tab.enter("mkdir /tmp/many; touch /tmp/many/{1..100}; mv /tmp/many .");
    for number in 0..60 {
        tab.enter(&format!("touch {number}"));
    }

    tab.start_lab("one");
    tab.settle();
    tab.idle();
    tab.start_lab("one");
    tab.settle();
    tab.idle();
    assert!(tab.notice().ends_with("and 156 more.") && !tab.core().is_touched(), "{}", tab.notice());
    assert_prints(&tab, "find earlier -type f | wc -l", "160\n");
}

#[test]
fn a_file_without_room_is_named_and_the_others_arrive() {
    let tab = Browser::start().ready_tab();
    tab.enter("mkdir -p earlier/a");
    tab.enter("echo mine | tee a b; truncate -s 5M large; ln -s . loop");
    let expected = "~/earlier: b. There was no room in ~/earlier for large, a. To get them, open the cluster that was \
        put aside, in Your clusters.";
    assert!(undo(&tab).ends_with(expected), "{}", tab.notice());
    assert_prints(&tab, "cat earlier/b", "mine\n");
}

#[test]
fn undo_says_where_the_unsaved_text_of_an_editor_is() {
    let tab = Browser::start().ready_tab();
    tab.enter("touch a");
    assert!(!undo(&tab).contains("editor"));

    tab.enter("touch b");
    tab.act(|core| core.admit(core.line("vi b".to_owned())));
    tab.idle();
    tab.act(|core| core.admit(Input::Keys { terminal: TerminalId(0), keys: "iunsaved".to_owned() }));
    tab.idle();
    assert!(undo(&tab).contains("the text that you had not saved in the editor"), "{}", tab.notice());
}

#[test]
fn a_copy_has_the_permissions_of_its_file() {
    let tab = Browser::start().ready_tab();
    tab.enter("touch key script; chmod 600 key; chmod 750 script");
    undo(&tab);
    assert_prints(&tab, "stat -c %a earlier/*", "600\n750\n");
}

#[test]
fn a_drop_only_keeps_a_copy_of_what_you_have_written() {
    let tab = Browser::start().ready_tab();
    tab.enter("echo mine > app.yaml");
    for version in ["one\n", "two\n"] {
        drop_files(&tab, &[("app.yaml", version)]);
    }
    assert_eq!(tab.notice(), "Your files are in ~/earlier: app.yaml.");

    // An editor also writes a file that you have only looked at.
    tab.enter("sed -i s/none// app.yaml");
    drop_files(&tab, &[("app.yaml", "three\n")]);
    give_files(&tab, &[("/root/app.yaml", "saved\n")]);
    drop_files(&tab, &[("app.yaml", "four\n")]);
    assert_prints(
        &tab,
        "grep . app.yaml earlier/*",
        "app.yaml:four\nearlier/app.yaml:saved\nearlier/app.yaml.1:mine\n",
    );
}
