//! A link only has the files that you have used.

use crate::disks::{change_tool, deploy, load, output_of};
use crate::tab::{Browser, Tab};
use page::files::dropped::{Dropped, PresentFile};
use page::route::Route;
use page::session::{self, LINK};
use page::sharing::{Gap, LoggedFile, Usage, gaps, logged_files, only_with};
use protocol::disks::Archive;
use protocol::files::{Bytes, FileAnswer, FileQuery, Parcel, ParcelFile};
use protocol::{Input, Session};
use std::rc::Rc;

const MANIFEST: &str = "{apiVersion: v1, kind: ConfigMap, metadata: {name: menu}, data: {dish: apple-pie}}";
const DROP: [(&str, &str); 3] =
    [("private/diary.md", "dear diary"), ("private/.env", "PASSWORD=hunter2"), ("shop/menu.yaml", MANIFEST)];
/// Parts of the names and the contents of the first two.
const PRIVATE: [&str; 4] = ["private", "diary", ".env", "hunter2"];

/// Writes files as a drop does, or with absolute paths, as the editor does.
pub fn give_files(tab: &Tab, files: &[(&str, &str)]) {
    let file = |(path, text): &(&str, &str)| ParcelFile {
        path: (*path).into(),
        size: text.len() as u32,
        is_executable: false,
    };
    let contents: String = files.iter().map(|(_, text)| *text).collect();
    let parcel =
        Parcel { files: files.iter().map(file).collect(), gzip: Bytes(gzip::gzip(contents.as_bytes()).into()) };

    tab.act(|core| core.admit(Input::Files(parcel)));
    tab.idle();
}

/// Drops files as `src/views/files` does, which keeps your versions of them.
pub fn drop_files(tab: &Tab, files: &[(&str, &str)]) {
    let FileAnswer::Folders(lists) = tab.ask(&FileQuery::List(vec!["/root".into()])) else { panic!() };
    let namesakes = lists.into_iter().flatten().filter(|entry| files.iter().any(|(path, _)| *path == entry.name));
    let present: Vec<_> = namesakes.map(|entry| PresentFile { path: entry.name, writer: entry.writer }).collect();

    let paths = tab.core().written_by_you(&present);
    let FileAnswer::Own(mut versions) = tab.ask(&FileQuery::Own { submissions: Vec::new(), paths }) else { panic!() };
    let dropped = Dropped::of(tab.core().session(), |_| true);
    versions.files.retain(|file| !dropped.has(&file.path, &file.content.0));

    give_files(tab, files);
    tab.act(|core| core.keep_versions(versions));
    tab.idle();
}

fn files(tab: &Tab) -> Vec<LoggedFile> {
    let FileAnswer::Used(used) = tab.ask(&FileQuery::Used) else { panic!("the world tells what it has read") };
    logged_files(tab.core().session(), &used)
}

fn usages(tab: &Tab) -> Vec<(String, Usage)> {
    files(tab).iter().map(|file| (file.name().to_owned(), file.usage())).collect()
}

/// The session in a link without the chosen files.
fn share(tab: &Tab, stays_out: impl Fn(&LoggedFile) -> bool) -> Session {
    let files = files(tab);
    let shared = only_with(tab.core().session().clone(), &files, |index| !stays_out(&files[index]));
    let link = session::to_link(&shared).unwrap();
    session::from_link(&link[LINK.len()..]).unwrap()
}

fn share_by_default(tab: &Tab) -> Session {
    share(tab, |file| !file.is_shared_by_default())
}

/// All bytes of a session, followed by what its parcels hold.
fn readable(session: &Session) -> String {
    let mut bytes = session::encode(session);
    for logged in &session.log {
        if let Input::Files(parcel) = &logged.input {
            bytes.extend(gzip::gunzip(&parcel.gzip.0).unwrap());
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[track_caller]
fn assert_has_only_the_manifest(session: &Session) {
    let text = readable(session);
    assert!(text.contains(MANIFEST));
    for word in PRIVATE {
        assert!(!text.contains(word), "the link has {word}");
    }
}

fn open(session: Session) -> Rc<Tab> {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.open_session(session));
    tab.settle();
    tab.idle();
    tab
}

#[test]
fn a_link_has_the_manifest_that_you_applied_and_neither_notes_nor_secrets() {
    let tab = Browser::start().load(Route::Playground, None);
    tab.settle();
    give_files(&tab, &DROP);
    tab.enter("kubectl apply -f shop/");
    // The tab Files shows a file without a program.
    assert!(matches!(tab.ask(&FileQuery::Read("/root/private/.env".into())), FileAnswer::Content(_)));

    let shared = share_by_default(&tab);
    assert_has_only_the_manifest(&shared);
    assert_eq!(shared.log.len(), tab.core().session().log.len());
    assert!(readable(tab.core().session()).contains("hunter2"), "your own cluster keeps everything");

    let opened = open(shared);
    assert_eq!(opened.notice(), "You have opened your own copy of this cluster.");
    assert!(output_of(&opened, "kubectl get configmap menu -o jsonpath={.data.dish}").ends_with("apple-pie"));
}

#[test]
fn a_file_counts_as_read_wherever_it_has_moved_and_what_you_saved_stays_in() {
    let tab = Browser::start().ready_tab();
    give_files(&tab, &[("listed", "a"), ("moved", "b"), ("replaced", "c"), ("sourced", "true")]);
    give_files(&tab, &[("/root/saved", "d")]);
    tab.enter("ls -l listed; mv moved /tmp/there; wc /tmp/there; echo new > replaced; cat replaced; . ./sourced");

    let expected = [
        ("saved", Usage::Saved),
        ("moved", Usage::Read),
        ("sourced", Usage::Read),
        ("listed", Usage::Unread),
        ("replaced", Usage::Unread),
    ];
    assert_eq!(usages(&tab), expected.map(|(name, usage)| (name.to_owned(), usage)));
}

#[test]
fn a_search_through_a_folder_shares_nothing() {
    let tab = Browser::start().load(Route::Playground, None);
    tab.settle();
    give_files(&tab, &DROP);
    for line in
        ["grep -r image .", "find . -type f -exec cat {} +", "tar czf /tmp/all.tgz .", "cat */*", "cp -r . /tmp/c"]
    {
        tab.enter(line);
        assert!(files(&tab).iter().all(|file| !file.is_shared_by_default()), "{line}");
    }

    tab.enter("kubectl create secret generic all --from-file=$(echo p*e); kubectl apply -f /tmp/c/shop");
    assert!(tab.output().contains("secret/all created"), "{}", tab.output());
    assert_has_only_the_manifest(&share_by_default(&tab));
}

/// A playground with [`DROP`], a table, a second manifest and a script that applies it.
fn with_shop() -> Rc<Tab> {
    let tab = Browser::start().load(Route::Playground, None);
    tab.settle();
    give_files(&tab, &DROP);
    give_files(
        &tab,
        &[
            ("private/salary.csv", "ada,100"),
            ("private/accounts.json", "{}"),
            ("api.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: TAG}}"),
            ("deploy.sh", "sed s/TAG/api/ api.yaml | kubectl apply -f -"),
        ],
    );
    tab
}

fn shared_names(tab: &Tab) -> Vec<String> {
    files(tab).iter().filter(|file| file.is_shared_by_default()).map(|file| file.name().to_owned()).collect()
}

#[test]
fn a_manifest_goes_along_if_a_pipeline_feeds_it_to_kubectl() {
    for (line, shared) in [
        ("bash deploy.sh", &["api.yaml", "deploy.sh"][..]),
        ("cat shop/*.yaml | k apply -f - | tail -1", &["shop/menu.yaml"]),
        ("find shop -type f | xargs cat | sudo kubectl apply -f -", &["shop/menu.yaml"]),
        ("for f in s*/*; do cat $f | tr a b | tr b a; done | kubectl apply -f -", &["shop/menu.yaml"]),
    ] {
        let tab = with_shop();
        tab.enter("alias k=kubectl");
        tab.enter(line);
        assert_eq!(shared_names(&tab), shared, "{line}: {}", tab.output());
    }

    let tab = with_shop();
    tab.enter("bash deploy.sh");
    let opened = open(share_by_default(&tab));
    assert_eq!(opened.notice(), "You have opened your own copy of this cluster.");
    assert!(output_of(&opened, "kubectl get configmap api -o name").ends_with("configmap/api\n"));
}

#[test]
fn a_pipeline_that_feeds_no_manifest_to_kubectl_shares_nothing() {
    let tab = with_shop();
    for line in [
        "cat */*.json *.yaml | wc",
        "kubectl get pods | cat - */*.json",
        "grep -l nothing */*.json | xargs -r kubectl apply -f",
        "grep -r nothing . | kubectl apply -f -",
        "tar c . | kubectl apply -f -",
        "cat */*.csv */*.md | kubectl apply -f -",
    ] {
        tab.enter(line);
        assert_eq!(shared_names(&tab), [""; 0], "{line}");
    }
}

#[test]
fn a_command_that_needs_a_file_which_stays_out_is_named() {
    const PIPED: &str = "cat p*/*.csv | kubectl apply -f -";
    const FOLDER: &str = "kubectl create secret generic site --from-file=site";
    let tab = with_shop();
    give_files(&tab, &[("site/index.html", "a"), ("site/robots.txt", "b"), ("site/prod.env", "c")]);
    for line in ["grep -r ada .", PIPED, FOLDER] {
        tab.enter(line);
    }

    let files = files(&tab);
    let expected = [
        Gap { command: PIPED, files: vec!["private/salary.csv"] },
        Gap { command: FOLDER, files: vec!["site/prod.env", "site/robots.txt"] },
    ];
    assert_eq!(gaps(files.iter().filter(|file| !file.is_shared_by_default())), expected);
}

#[test]
fn a_path_is_listed_once_and_only_its_used_versions_go_along() {
    let tab = Browser::start().ready_tab();
    give_files(&tab, &[("menu", "first dish")]);
    give_files(&tab, &[("menu", "second dish")]);
    tab.enter("wc menu");

    assert_eq!(usages(&tab), [("menu".to_owned(), Usage::Read)]);
    let text = readable(&share_by_default(&tab));
    assert!(text.contains("second dish") && !text.contains("first dish"));
}

#[test]
fn a_private_file_is_shared_if_a_line_names_it() {
    for (line, is_shared) in [
        ("cat 'my app/.env'", true),
        ("cd my\\ app && wc < ~/my\\ app/.env", true),
        ("cd my*; cat .env", true),
        ("mkdir -p a/b; cd a/b; cat \"../../my app/.env\"|wc", true),
        ("grep -r .env .", false),
        ("cat .env my*/.e*", false),
        ("for name in my*/.e*; do . \"$name\"; done", false),
    ] {
        let tab = Browser::start().ready_tab();
        give_files(&tab, &[("my app/.env", "A=1")]);
        tab.enter(line);
        assert_eq!(files(&tab)[0].is_shared_by_default(), is_shared, "{line}");

        give_files(&tab, &[("/root/my app/.env", "A=2")]);
        assert!(!readable(&share_by_default(&tab)).contains("A=2"), "an edit does not share it");
    }
}

#[test]
fn charts_build_contexts_and_the_inputs_of_scripts_go_along() {
    let used = [
        ("app/Dockerfile", "FROM nginx\nCOPY . /app\n"),
        ("app/requirements.txt", "flask"),
        ("chart/Chart.yaml", "{apiVersion: v2, name: menu, version: 1.0.0}"),
        ("chart/templates/NOTES.txt", "Enjoy."),
        ("chart/templates/menu.yaml", MANIFEST),
        ("list", "a"),
        ("run.sh", "#!/bin/bash\n. ./settings; wc < list"),
        ("settings", "A=1"),
    ];
    let tab = Browser::start().load(Route::Playground, None);
    tab.settle();
    give_files(&tab, &used);
    give_files(&tab, &[("app/prod.env", "A=1"), ("app/.git/config", "a"), ("chart/README.md", "a")]);
    tab.enter("helm install menu ./chart; docker build -t app app; chmod +x *.sh; ./*.sh");

    let files = files(&tab);
    let shared: Vec<&str> = files.iter().filter(|file| file.is_shared_by_default()).map(LoggedFile::name).collect();
    assert_eq!(shared, used.map(|(name, _)| name), "{}", tab.output());
}

#[test]
fn a_copy_of_an_undone_file_stays_out() {
    let tab = Browser::start().ready_tab();
    tab.enter("echo hunter2 > token");
    let deed = tab.core().latest_change().unwrap();
    tab.act(|core| core.take_back(&deed));
    tab.settle();
    tab.idle();

    assert_eq!(usages(&tab), [("earlier/token".to_owned(), Usage::Unread)]);
    let opened = open(share_by_default(&tab));
    assert!(!readable(opened.core().session()).contains("hunter2"));
    assert_eq!(opened.core().latest_deed(), None);
}

#[test]
fn a_replay_that_misses_a_file_says_so() {
    let tab = Browser::start().ready_tab();
    give_files(&tab, &DROP);
    tab.enter("cat shop/menu.yaml");

    let notice = open(share(&tab, |_| true)).notice();
    let expected =
        "It was shared without some of its files. Here, the command \"cat shop/menu.yaml\" has a different result.";
    assert!(notice.ends_with(expected), "{notice}");
}

/// A tab whose machines have started from the disks of a session with a drop.
fn after_start_from_disks(then: &str) -> Rc<Tab> {
    let browser = Browser::start();
    let tab = browser.ready_tab();
    tab.enter("echo essay > typed.txt");
    give_files(&tab, &DROP);
    tab.enter(then);
    (0..3).for_each(|_| tab.idle());
    tab.close();
    deploy(browser, change_tool);

    let tab = load(browser);
    tab.settle();
    assert!(tab.core().session().first_disks().is_some());
    tab
}

#[test]
fn unread_files_also_stay_out_after_a_start_from_disks() {
    let tab = after_start_from_disks("for name in p*/.e*; do echo >> $name; done; mv p*/d* /tmp/moved; clear");
    tab.enter("wc shop/menu.yaml");

    let shared = share_by_default(&tab);
    assert_has_only_the_manifest(&shared);
    let opened = open(shared);
    assert!(output_of(&opened, "cat typed.txt shop/*").ends_with(&format!("essay\n{MANIFEST}")));
}

#[test]
fn a_start_from_disks_remembers_the_dropped_versions_but_a_link_does_not() {
    let tab = after_start_from_disks("true");
    let knows = |session: &Session, content: &str| Dropped::of(session, |_| true).has(DROP[1].0, content.as_bytes());

    assert!(knows(tab.core().session(), DROP[1].1) && !knows(tab.core().session(), "edited"));
    assert!(!knows(&share_by_default(&tab), DROP[1].1));
}

#[test]
fn disks_of_an_earlier_release_keep_all_unread_files_of_the_home_directory_out() {
    let tab = after_start_from_disks("true");
    let mut session = tab.core().session().clone();
    session.more.retain(|(tag, _)| *tag != 31);

    let files = logged_files(&session, &[]);
    let shared = only_with(session, &files, |_| false);
    let records = Archive::read(&shared.first_disks().unwrap().0).unwrap().console_files().unwrap();
    assert!(files.len() >= DROP.len() && records.iter().all(|record| !record.path.contains("private")), "{records:?}");
}
