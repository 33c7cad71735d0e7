//! Compares tips with the files beside this one. `KUBARIUM_REWRITE=1` updates them; read what has changed.
//!
//! `$` begins a command that prepares the world, and `?` a mistake that is typed in a fork, with `⏎` for a line break.
//! The indented lines are its tip, its correction and its notices. The sentences of `why` have tests of their own.

use crate::{etcd, front_page, kubernetes, prepare, tip};
use protocol::{Session, Setup, Stream};
use world::{Tact, World, WorldSetup};

fn check(name: &str, mut world: World) {
    let path = format!("{}/tests/tips/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    let expected = std::fs::read_to_string(&path).expect("the file exists");
    let mut found = Vec::new();

    for line in expected.lines().filter(|line| !line.starts_with(' ')) {
        found.push(line.to_owned());
        if let Some(script) = line.strip_prefix("$ ") {
            prepare(&mut world, script);
        }
        let Some(typed) = line.strip_prefix("? ") else { continue };

        let mut fork = world.fork();
        if let Some(tip) = tip(&mut fork, &typed.replace('⏎', "\n"), Tact::Open) {
            if tip.explanation.is_some() && tip.command.as_ref().is_some_and(|command| command.starts_with("why")) {
                found.push("  (the cause from why)".to_owned());
            } else {
                found.push(format!("  {}", tip.text));
                found.extend(tip.command.map(|command| format!("  > {}", command.replace('\n', "⏎"))));
                found.extend(tip.alias.map(|alias| format!("  or > {alias}")));
                found.extend(tip.search.map(|question| format!("  search: {question}")));
            }
        }
        let notices = fork.take_console(usize::MAX).into_iter().filter(|chunk| chunk.stream == Stream::Notice);
        found.extend(notices.map(|notice| format!("  notice: {:.60}", notice.text).trim_end().to_owned()));
    }

    if std::env::var_os("KUBARIUM_REWRITE").is_some() {
        return std::fs::write(path, found.join("\n") + "\n").expect("the file can be written");
    }
    for (index, (found, expected)) in found.iter().zip(expected.lines()).enumerate() {
        assert_eq!(found, expected, "{path}:{}", index + 1);
    }
    assert_eq!(found.len(), expected.lines().count(), "{path}");
}

#[test]
fn shell() {
    check("shell", etcd());
}

#[test]
fn etcdctl() {
    check("etcdctl", etcd());
}

#[test]
fn commands_that_something_else_has_called() {
    check("callers", etcd());
}

#[test]
fn kubectl() {
    check("kubectl", kubernetes());
}

#[test]
fn manifests() {
    check("manifests", kubernetes());
}

#[test]
fn tools_of_nodes() {
    check("nodes", kubernetes());
}

#[test]
fn installing_and_starting_etcd() {
    let setup = WorldSetup::of_session(&Session::fresh(7, Setup::Bare));
    check("servers", World::new(7, &setup, &machine::maker()));
}

#[test]
fn traps_of_kubectl() {
    check("traps", kubernetes());
}

#[test]
fn traps_of_the_shell_and_etcdctl() {
    check("traps-of-etcd", etcd());
}

#[test]
fn questions() {
    check("questions", kubernetes());
}

#[test]
fn lines_from_courses_with_the_alias() {
    check("courses", front_page());
}

#[test]
fn reports() {
    check("reports", kubernetes());
}

#[test]
fn reports_of_etcd() {
    check("reports-of-etcd", etcd());
}
