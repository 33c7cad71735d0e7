//! `etcdctl` and `etcdutl`.

mod auth;
mod connection;
pub mod courses;
mod keys;
mod leases;
mod members;
pub mod other_api;
pub mod pod;
mod refusals;
pub mod server;

pub use connection::{CERTIFICATES, ETCDCTL_ALIAS};

use crate::case::Case;
use crate::declared::Call;
use crate::files;
use crate::finding::{Finding, is_among, is_number, say};
use cmd_etcd::facts::{ConflictingVariable, InvalidTransaction, Reply, UnreadableSnapshot};
use etcd_api::rpc::{Status, errors};
use machine_api::tips::Topic;
use std::rc::Rc;

/// The exit code for invalid arguments.
const BAD_ARGUMENTS: i32 = 128;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if let Some(conflict) = call.run.fact::<ConflictingVariable>() {
        return Some(connection::conflict(call, &conflict.0));
    }

    let by_command = || match call.verb() {
        "put" => leases::explain(call).map(|finding| finding.or_see("leases-and-locks")).or_else(|| keys::put(call)),
        "get" | "del" | "watch" | "compaction" => Some(keys::explain(call)?.or_see("key-value-store")),
        "lease" => Some(leases::explain(call)?.or_see("leases-and-locks")),
        "member" | "move-leader" => Some(members::explain(call)?.or_see("quorum-and-raft")),
        "snapshot" => Some(snapshot(call).or_else(|| server::restored(call))?.or_see("backup-and-restore")),
        "txn" => Some(transaction(call)?.or_see("transactions")),
        "lock" | "elect" if call.is_stuck() => call.cause(&Topic::Request),
        "endpoint" | "defrag" => {
            let address = call.operands().into_iter().find(|word| word.contains(':'))?;
            let finding = say!("`{}` ignores this argument. You choose a member with `--endpoints`.", call.title());
            call.offer(finding.at(address), call.args.replace(address, &[&format!("--endpoints={address}")]))
        }
        _ => None,
    };
    connection::explain(call)
        .or_else(|| Some(auth::explain(call)?.or_see("etcd-authentication")))
        .or_else(by_command)
        .or_else(|| refusals::explain(call))
        .or_else(|| general(call))
}

/// Whether a member has refused the command with this error.
fn is_refused(call: &Call<'_>, error: Status) -> bool {
    !call.has_succeeded() && call.run.fact::<Status>().is_some_and(|status| *status == error)
}

/// The reply to another command for the same cluster, in a fork.
fn query(call: &Call<'_>, words: &[&str]) -> Option<Rc<Reply>> {
    let args = call.sibling(words, &["endpoints", "cacert", "cert", "key", "user", "password"]);
    call.search.trial(&call.alone(&args))?.tool()?.fact()
}

pub fn server_for_client(case: &Case<'_>) -> Option<Finding> {
    let finding = say!("`etcd` is the server. The client that you type commands into is called `etcdctl`.").at("etcd");
    match case.args.words()[1..] {
        [] if case.run.fact::<shell::SpawnError>().is_none()
            && case
                .search
                .evidence
                .inquiry
                .members
                .iter()
                .any(|member| member.view.power == protocol::Power::Running && member.peer_port == 2380) =>
        {
            Some(say!(
                "This starts another server, but a running member already has its ports. You talk to that one with \
                 `etcdctl`."
            ))
        }
        ["ctl" | "control", ..] => case.offer(finding, case.args.splice(0..2, &["etcdctl"])),
        [word, ..]
            if !word.starts_with('-') && !is_among(word, "gateway grpc-proxy") || word.starts_with("--endpoints") =>
        {
            case.offer(finding, case.args.splice(0..1, &["etcdctl"]))
        }
        _ => None,
    }
}

fn snapshot(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let file = operands.first().filter(|_| call.has_failed())?;
    if call.path == ["snapshot", "save"] {
        let endpoints = connection::setting(call, "endpoints");
        let Some((first, _)) = endpoints.split_once(',') else { return files::unwritable(call, file) };
        let finding =
            say!("A snapshot comes from a single member, so name only one endpoint. Each member has all the data.");
        return connection::offer_setting(call, finding.at(&endpoints), "endpoints", first);
    }
    if call.is_directory(file) {
        return Some(
            say!("`{file}` is a directory. This command needs the file that `snapshot save` has written.").at(file),
        );
    }

    if let Some(fact) = call.run.fact::<UnreadableSnapshot>() {
        return Some(unreadable(file, &fact).at(file)).filter(|_| !call.is_part_of_exercise(file));
    }

    let directory = Some(call.flags.text("data-dir").to_owned())
        .filter(|name| !name.is_empty())
        .unwrap_or_else(|| format!("{}.etcd", call.flags.text("name")));
    files::missing(call, file).or_else(|| match operands[..] {
        _ if call.path != ["snapshot", "restore"] => None,
        [file, directory] => call.offer(
            say!("The directory to restore into needs the flag `--data-dir`.").at(directory),
            call.with_operands(&[file, "--data-dir", directory]),
        ),
        _ => restore(call, file, &directory),
    })
}

fn unreadable(file: &str, fact: &UnreadableSnapshot) -> Finding {
    match fact {
        UnreadableSnapshot::Compressed => {
            say!("`{file}` is compressed, and etcd only reads the snapshot itself. Unpack it with `gunzip` first.")
        }
        UnreadableSnapshot::Damaged => say!(
            "`{file}` is damaged: a part of its database is missing or overwritten. `--skip-hash-check` cannot bring \
             that back, so you need another copy."
        ),
        UnreadableSnapshot::OtherFile => {
            say!(
                "`{file}` does not begin like a snapshot. It is another kind of file, or its beginning is overwritten."
            )
        }
    }
}

/// A failed restore leaves files behind, so only a trial with another directory shows what was in the way.
fn restore(call: &Call<'_>, file: &str, directory: &str) -> Option<Finding> {
    let elsewhere = call.with_flag("data-dir", "/tmp/kubarium/restored");
    let works = |flags: &[&str]| Some(call.search.trial(&elsewhere.add(flags).line())?.works());

    if works(&[])? {
        let finding = say!(
            "A restore never overwrites data, and `{directory}` is not empty. Name a new directory with `--data-dir`."
        );
        (!call.list(directory).is_empty()).then(|| finding.at(directory))
    } else if call.flags.changed("bump-revision") != call.flags.changed("mark-compacted") {
        Some(say!("`--bump-revision` and `--mark-compacted` only work together."))
    } else if !call.is_part_of_exercise(file) && works(&["--skip-hash-check"])? {
        Some(
            say!(
                "`{file}` lacks the valid checksum that `snapshot save` appends. For a copy of a member's database, \
                 use `--skip-hash-check` and a new directory."
            )
            .at(file),
        )
    } else {
        let plain = call.sibling(&["snapshot", "restore", file, "--data-dir=/tmp/kubarium/restored"], &[]);
        let finding = say!(
            "`--initial-cluster` has to list this member as `NAME=URL`, with the values of `--name` and \
             `--initial-advertise-peer-urls`."
        );
        let names_member =
            ["name", "initial-cluster", "initial-advertise-peer-urls"].iter().any(|flag| call.flags.changed(flag));
        (names_member && call.search.trial(&plain.line())?.works()).then_some(finding)
    }
}

fn transaction(call: &Call<'_>) -> Option<Finding> {
    const PARTS: &str = "comparisons, requests for success, and requests for failure";
    if !call.operands().is_empty() {
        return Some(say!(
            "`txn` accepts no arguments. It reads three parts from standard input, each ended by a blank line: {PARTS}."
        ));
    }
    if call.waits_for_input() && !call.flags.bool("interactive") {
        return Some(say!(
            "`txn` waits for three parts, each ended by a blank line: {PARTS}. With `-i`, it asks for each part; \
             Ctrl-C cancels."
        ));
    }

    if call.run.fact::<cmd_etcd::facts::LeaseComparison>().is_some() {
        return Some(say!(
            "Your comparison is well-formed, but this etcdctl has a bug, and panics on any comparison of a lease. \
             `etcdctl get KEY -w fields` shows the lease of a key."
        ));
    }

    Some(match &*call.run.fact()? {
        InvalidTransaction::Unfinished => say!(
            "The input ends too early. A transaction has three parts, and each needs a blank line after it, even an \
             empty one: {PARTS}."
        ),
        InvalidTransaction::Comparison(line) if is_among(line.split(' ').next()?, "put get del") => {
            say!(
                "`{line}` is a request, but etcdctl is still reading comparisons. End them with a blank line, even if \
                 there are none."
            )
        }
        InvalidTransaction::Comparison(line) | InvalidTransaction::Request(line) if line.ends_with(':') => say!(
            "`{line}` is a heading, but a transaction has none. It has three parts, and a blank line ends each: {PARTS}."
        ),
        InvalidTransaction::Comparison(line) => {
            say!(
                "`{line}` is not a valid comparison. Write it like `value(\"key\") = \"text\"`: both sides in double \
                 quotes, even numbers, and spaces around `=`, `!=`, `<` or `>`. You can also compare \
                 `version`, `create` or `mod` with a number."
            )
        }
        InvalidTransaction::Request(line) => say!(
            "`{line}` is not a valid request. A request in a transaction begins with `put`, `get` or `del`, without \
             `etcdctl`."
        ),
    })
}

fn general(call: &Call<'_>) -> Option<Finding> {
    if !call.has_failed() {
        return None;
    }
    if is_refused(call, errors::no_space()) && call.search.is_open() {
        return Some(
            say!(
                "A full database has raised an alarm, and etcd refuses writes while that is on. Compact, defragment, \
                 and then disarm the alarm."
            )
            .see("etcd-maintenance"),
        );
    }
    if call.flags.text("write-out") == "table"
        && call.run.fact::<Reply>().is_some()
        && !is_among(call.verb(), "endpoint member")
    {
        return call.offer(
            say!("`{}` cannot print a table. Use the plain format or `-w json`.", call.title()).at("table"),
            call.without(&["write-out"]),
        );
    }

    if call.path.last() != Some(&"restore")
        && let Some(finding) = call.missing_file(&["data-dir"])
    {
        return Some(finding);
    }

    let usage = call.usage.split(" (").next()?.replace("[options]", "");
    let required: Vec<&str> = usage.split('<').skip(1).filter_map(|part| part.split('>').next()).collect();
    let operands = call.operands();
    let form = format!("{} {}", call.title(), usage.trim());
    let form = form.trim_end();
    match required.get(operands.len()) {
        _ if call.run.code() != Some(BAD_ARGUMENTS) && call.run.fact::<Status>().is_some() => None,
        Some(_) if call.verb() == "put" && !operands.is_empty() || call.flags.bool("from-key") => None,
        Some(_) => Some(Finding { command: example(call), ..say!("An argument is missing. The form is `{form}`.") }),
        None if call.run.code() != Some(BAD_ARGUMENTS) && call.verb() != "compaction" => None,
        None if operands.len() > required.len() && !usage.contains('[') => {
            Some(say!("There are too many arguments. The form is `{form}`.").at(operands[required.len()]))
        }
        None if required == ["revision"] && !is_number(operands[0]) => Some(say!(
            "`compaction` needs the number of a revision. `etcdctl endpoint status -w json` shows the current one."
        )),
        None if call.verb() == "watch" && operands.is_empty() => {
            Some(say!("`watch` needs a key. `watch \"\" --prefix` watches all keys."))
        }
        None => None,
    }
}

/// A whole line, for the commands that courses list without their arguments. An exercise has names of its own.
fn example(call: &Call<'_>) -> Option<String> {
    call.example.filter(|_| call.search.is_open()).map(str::to_owned)
}
