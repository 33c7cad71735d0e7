//! Sessions written by earlier releases must show the same results, both in this release and in a world with different
//! random numbers that is half as fast. `SESSIONS` names another folder of sessions, `SESSION` a single file.

use crate::stored::{Page, Stored};
use protocol::{Fault, Input, Nodes, Session, Setup};
use sim::Drift;
use std::path::{Path, PathBuf};

/// Half the speed and different random numbers.
fn elsewhere() -> Drift {
    Drift { chance: sample::seed() + 1, pace: 2 }
}

fn files() -> Vec<PathBuf> {
    let folder =
        std::env::var("SESSIONS").unwrap_or_else(|_| concat!(env!("CARGO_MANIFEST_DIR"), "/testdata/sessions").into());
    let wanted = std::env::var("SESSION").unwrap_or_default();
    let entries = std::fs::read_dir(Path::new(&folder)).expect("the folder is there");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("it can be read").path()).collect();
    files.retain(|path| path.extension().is_some_and(|ext| ext == "json") && path.to_string_lossy().contains(&wanted));
    files.sort();
    assert!(!files.is_empty(), "no session in {folder}");
    files
}

/// Opens these sessions, and reports those with different results.
fn check(paths: impl IntoIterator<Item = PathBuf>, drift: Drift) {
    let mut wrong = Vec::new();
    for path in paths {
        let Stored { name, bytes, see, seen } = Stored::read(&path);
        let session = Session::read(&bytes).unwrap_or_else(|reason| panic!("{name}: {reason}"));
        let mut page = Page::open_drifting(session, drift);
        let found = page.lines_of(0, &see);
        println!("{name}: {}", if found == seen { "same" } else { "other" });
        if found != seen {
            let log: Vec<String> =
                page.session.log.iter().map(|logged| format!("{} {:?}", logged.at, logged.input)).collect();
            if std::env::var("SESSION").is_ok() {
                println!("{}\n{}", log.join("\n"), page.printed[0]);
            }
            wrong.push(format!("{name}: {found:?}, not {seen:?}"));
        }
    }
    assert!(wrong.is_empty(), "{} sessions show something else:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn stored_sessions_replay_with_the_same_output() {
    check(files(), Drift::default());
}

#[test]
fn stored_sessions_replay_in_a_deviating_simulation() {
    let is_sampled = sample::one_in(if std::env::var_os("SESSION").is_some() { 1 } else { 4 });
    let sampled = files().into_iter().enumerate().filter(|(position, _)| is_sampled(*position));
    check(sampled.map(|(_, path)| path), elsewhere());
}

/// A session of this release in which generated names are typed.
fn written_here() -> Session {
    let mut page = Page::open(Session::fresh(3, Setup::Kubernetes(Nodes::FEW)));
    page.run("until kubectl get nodes 2>/dev/null | grep -c ' Ready' | grep -q 3; do sleep 1; done; sleep 5");
    page.run("kubectl create deployment web --image=nginx --replicas=3");
    page.run("kubectl rollout status deployment web > /dev/null");
    let pods = page.run("kubectl get pods -o name");
    page.run(&format!("kubectl label {} picked=yes", pods[1]));
    page.give(Input::Fault { component: "kube-scheduler".into(), fault: Fault::Kill });
    page.run("kubectl get nothing");
    page.wait(1_000_000);
    page.session.clone()
}

#[test]
fn generated_names_are_translated_only_in_a_deviating_simulation() {
    let session = written_here();
    assert_eq!(session.names.len(), 1, "{:?}", session.names);
    let mut here = Page::open(session.clone());
    assert_eq!((&here.session, &here.differ), (&session, &Vec::new()), "nothing is told otherwise");
    let mut there = Page::open_drifting(session.clone(), elsewhere());
    assert_eq!(there.session.log.len(), session.log.len());
    assert!(there.session.now > session.now, "it takes longer there");
    assert_eq!(there.differ, [], "every command ends as it did");
    let picked = "kubectl get pods -l picked=yes -o name";
    let expected = here.lines_of(0, picked);
    assert_eq!((expected.len(), there.lines_of(0, picked)), (1, expected), "the pod has its name there, too");
}

#[test]
fn commands_with_different_results_are_reported() {
    let mut session = written_here();
    session.ended[1].code = 7;
    let page = Page::open_drifting(session, elsewhere());
    let texts: Vec<&str> = page.differ.iter().map(|command| command.text.as_str()).collect();
    assert_eq!(texts, ["kubectl create deployment web --image=nginx --replicas=3"]);
}

#[test]
fn a_replay_ignores_the_text_of_a_plain_why_but_not_its_exit_code() {
    let mut page = Page::open(Session::fresh(1, Setup::Etcd { members: 1 }));
    page.wait(1_000_000);
    page.run("why");
    page.run("why | cat");
    let differing = |session: &Session| -> Vec<String> {
        Page::open(session.clone()).differ.into_iter().map(|command| command.text).collect()
    };

    page.session.ended.iter_mut().for_each(|ended| ended.digest ^= 1);
    assert_eq!(differing(&page.session), ["why | cat"]);

    page.session.ended[0].code += 1;
    assert_eq!(differing(&page.session), ["why", "why | cat"]);
}

#[test]
fn the_last_command_is_compared_even_if_it_takes_longer() {
    let mut page = Page::open(Session::fresh(1, Setup::Etcd { members: 1 }));
    page.wait(1_000_000);
    page.run("echo first");
    page.run("sleep 1; echo last");
    let reopened = Page::open(page.session.clone());
    assert_eq!((&reopened.session, &reopened.differ), (&page.session, &Vec::new()));

    for text in ["sleep 1; echo other", "sleep 30; echo other"] {
        let mut session = page.session.clone();
        let last = session.log.last_mut().expect("it has inputs");
        last.input = Input::Submit { terminal: protocol::TerminalId(0), text: text.into() };

        let differing: Vec<String> = Page::open(session).differ.into_iter().map(|command| command.text).collect();
        assert_eq!(differing, [text]);
    }
}

#[test]
fn a_session_with_a_background_job_opens_as_release_0_11_has_stored_it() {
    let mut page = Page::open(Session::fresh(1, Setup::Etcd { members: 1 }));
    page.wait(1_000_000);
    // The first two commands end alike, at the same time.
    for line in ["a=1\nb=2", "etcdctl watch k &", "etcdctl put k v; sleep 1", "echo last"] {
        page.run(line);
        page.wait(1_000_000);
    }
    let mut session = page.session.clone();
    assert_eq!(session.ended.len(), 5);
    assert_eq!(session.ended[3].digest, protocol::Ended::UNKNOWN_OUTPUT);

    // That release counted the output of the watch for the next command, and stored the end of its line twice.
    session.ended[3].digest = 12_345;
    session.ended.insert(3, session.ended[2]);
    let reopened = Page::open(session.clone());
    assert_eq!((reopened.session.now, &reopened.session.log), (session.now, &session.log));
    assert_eq!(reopened.differ, []);

    session.ended[5].digest ^= 1;
    let differing: Vec<String> = Page::open(session).differ.into_iter().map(|command| command.text).collect();
    assert_eq!(differing, ["echo last"]);
}

#[test]
fn a_line_after_exit_starts_a_new_shell_except_in_old_sessions() {
    let mut page = Page::open(Session::fresh(1, Setup::Etcd { members: 1 }));
    page.run("etcdctl put a before");
    page.run("exit");
    page.run("etcdctl put a after");
    let see = "etcdctl get a --print-value-only";
    let session = page.session.clone();
    assert_eq!(page.lines_of(0, see), ["after"]);
    let mut again = Page::open(session.clone());
    assert_eq!(again.session, session);
    assert_eq!(again.lines_of(0, see), ["after"]);
    let old = Session { version: 5, ended: Vec::new(), ..session };
    assert_eq!(Page::open(old).lines_of(0, see), ["before"]);
}
