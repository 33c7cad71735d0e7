//! Requests that etcd carries out exactly as you have written them.

use super::history;
use crate::declared::Call;
use crate::finding::{Finding, is_number, listed, say};
use cmd_etcd::facts::Reply;
use std::rc::Rc;

/// The flags that choose the cluster and the user.
pub const CONNECTION: &[&str] = &["endpoints", "cacert", "cert", "key", "user", "password"];

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if !call.has_succeeded() {
        return None;
    }

    let operands = call.operands();
    let finding = match (&call.path[..], &operands[..]) {
        (["put"], [key]) => line_break(call, key),
        (["put"], [key, _]) => lost_lease(call, key).or_else(|| unused_lease(call, key)),
        (["del"], [prefix]) if call.flags.bool("prefix") => wide_prefix(call, prefix),
        (["del"], [first, end]) => wide_range(call, first, end),
        (["get"], [first, end]) => range(call, first, end),
        (["txn"], _) => numbers_as_text(call),
        (["member", "add"], _) => new_member(call),
        (["endpoint", "status"], _) => unchanged_size(call),
        _ => None,
    };
    finding.or_else(|| super::reading::explain(call)).or_else(|| without_authentication(call))
}

pub fn query(call: &Call<'_>, words: &[&str]) -> Option<Rc<Reply>> {
    call.search.trial(&call.alone(&call.sibling(words, CONNECTION)))?.tool()?.fact()
}

fn line_break(call: &Call<'_>, key: &str) -> Option<Finding> {
    let before = call.text[..call.source.span.start].trim();
    let is_one_word = call
        .line
        .runs()
        .iter()
        .any(|run| matches!(&run.args[..], [echo, word] if echo == "echo" && !word.contains([' ', '{'])));
    if !before.starts_with("echo ") || !before.ends_with('|') || !is_one_word {
        return None;
    }

    let finding =
        say!("`echo` adds a line break, which is now a part of the value of `{key}`. `echo -n` leaves it out.");
    Some(call.search.offer(finding.see("key-value-store"), call.text.replacen("echo", "echo -n", 1)))
}

/// The ID of the lease that a command has attached a key to.
pub fn lease_of(put: &history::Earlier) -> Option<&str> {
    let words = put.words();
    let position = words.iter().position(|word| word.starts_with("--lease"))?;
    words[position].strip_prefix("--lease=").or(words.get(position + 1).copied())
}

/// A key that only begins with the same letters as the folder or the numbered key that a prefix stands for.
pub fn neighbor<'a>(keys: &'a [String], prefix: &str) -> Option<&'a String> {
    let folder = format!("{prefix}/");
    let is_numbered = prefix.ends_with(|c: char| c.is_ascii_digit());

    keys.iter().find(|key| key.starts_with(&folder) || is_numbered && *key == prefix)?;
    keys.iter().find(|key| *key != prefix && !key.starts_with(&folder)).filter(|_| !prefix.is_empty())
}

fn lost_lease(call: &Call<'_>, key: &str) -> Option<Finding> {
    if call.flags.changed("lease") || call.flags.changed("ignore-lease") {
        return None;
    }

    let earlier = history::runs(call);
    let previous =
        earlier.iter().find(|earlier| earlier.has(&[key]) && (earlier.has(&["put"]) || earlier.has(&["del"])))?;
    let id = lease_of(previous)?;
    let Reply::TimeToLive(1..) = *query(call, &["lease", "timetolive", id])? else { return None };

    let finding = say!(
        "A `put` without `--lease` detaches the key from its lease, so `{key}` no longer expires. `--ignore-lease` \
         keeps the lease of a key."
    );
    call.offer(finding.see("leases-and-locks"), call.args.add(&[&format!("--lease={id}")]))
}

/// You write a key without the lease that you have just granted.
fn unused_lease(call: &Call<'_>, key: &str) -> Option<Finding> {
    let latest = history::runs(call).into_iter().find(|earlier| earlier.has(&["etcdctl"]))?;
    let finding =
        say!("A lease only applies to the keys that you attach with `--lease=ID`, so `{key}` does not expire.");
    let is_plain = !call.flags.changed("lease") && !call.flags.changed("ignore-lease");
    (latest.has(&["lease", "grant"]) && is_plain).then(|| finding.see("leases-and-locks"))
}

fn wide_prefix(call: &Call<'_>, prefix: &str) -> Option<Finding> {
    let Reply::Deleted(2..) = *call.run.fact()? else { return None };
    let Reply::Keys { revision, .. } = *query(call, &["get", prefix])? else { return None };
    let before = query(call, &["get", prefix, "--prefix", "--keys-only", &format!("--rev={}", revision - 1)])?;
    let Reply::Keys { first: keys, .. } = &*before else { return None };

    let other = neighbor(keys, prefix)?;
    let finding = say!(
        "This has also deleted `{other}`, because a prefix is plain text, not a folder. `{prefix}/` only matches the \
         keys below `{prefix}`."
    );
    Some(finding.at(prefix).see("key-value-store"))
}

/// An exercise may well ask you to delete a range.
fn wide_range(call: &Call<'_>, first: &str, end: &str) -> Option<Finding> {
    let Reply::Deleted(1..) = *call.run.fact().filter(|_| call.search.is_open())? else { return None };
    let Reply::Keys { revision, .. } = *query(call, &["get", first])? else { return None };
    let before = query(call, &["get", first, end, "--keys-only", &format!("--rev={}", revision - 1)])?;
    let Reply::Keys { first: keys, .. } = &*before else { return None };

    let (_, others) = keys.split_first().filter(|(key, others)| *key == first && !others.is_empty())?;
    let finding = say!(
        "This has also deleted {}, because two arguments are a range: all keys from `{first}` up to, but not \
         including, `{end}`.",
        listed(others, "and")
    );
    Some(finding.at(end).see("key-value-store"))
}

fn range(call: &Call<'_>, first: &str, end: &str) -> Option<Finding> {
    let Reply::Keys { count, first: found, .. } = &*call.run.fact()? else { return None };
    let stem = |key: &str| key.trim_end_matches(|c: char| c.is_ascii_digit()).len();

    let finding = if *count == 0 && first.starts_with(char::is_alphanumeric) {
        let Reply::Keys { count: 1.., .. } = *query(call, &["get", "/", "--prefix", "--limit=1"])? else { return None };
        say!(
            "Keys sort by their bytes, and `/` comes before all letters and digits, so this range misses the keys \
             that begin with a slash. `\"\" --prefix` matches all keys."
        )
    } else {
        let other =
            found.iter().find(|key| is_number(&key[stem(key)..]) && key.len() > end.len() && stem(key) == stem(end));
        let other = other.filter(|_| is_number(&end[stem(end)..]))?;
        say!(
            "Keys sort as text, not as numbers, so `{other}` comes before `{end}`. Give all numbers the same length, \
             with leading zeros."
        )
    };
    Some(finding.see("key-value-store"))
}

/// A comparison of a value with a number that has another length.
fn numbers_as_text(call: &Call<'_>) -> Option<Finding> {
    let (_, comparison) = call.text.split_once("value(\"")?;
    let (key, rest) = comparison.split_once("\")")?;
    let number = rest.trim_start().strip_prefix(['<', '>'])?.split('"').nth(1).filter(|it| is_number(it))?;

    let earlier = history::runs(call);
    let put = earlier.iter().find(|earlier| earlier.has(&["put", key]))?.words();
    let value = *put.iter().skip_while(|word| **word != key).nth(1).filter(|it| is_number(it))?;
    let as_numbers = value.parse::<u64>().ok()?.cmp(&number.parse().ok()?);

    let order = if value < number { "less" } else { "greater" };
    let finding = say!(
        "etcd compares values as text, so `{value}` is {order} than `{number}`. Give all numbers the same length, with \
         leading zeros."
    );
    (as_numbers != value.cmp(number)).then(|| finding.see("transactions"))
}

fn new_member(call: &Call<'_>) -> Option<Finding> {
    let url = call.flags.text("peer-urls");
    if url.ends_with("2379") {
        let finding = say!(
            "A port that ends in 2379 is usually for clients, but `--peer-urls` needs the peer port, such as 2380. \
             `etcdctl member update` corrects it."
        );
        return Some(finding.at(url).see("high-availability"));
    }

    let is_second = call.search.evidence.inquiry.members.len() == 1 && !call.flags.bool("learner");
    let finding = say!(
        "With two members, the quorum is two, so etcd accepts no writes until the new one runs. A member that you add \
         with `--learner` does not count."
    );
    is_second.then(|| finding.see("quorum-and-raft"))
}

/// You look at the size of the database after a step that does not shrink it.
fn unchanged_size(call: &Call<'_>) -> Option<Finding> {
    let latest = history::runs(call).into_iter().next().filter(|latest| latest.has(&["etcdctl"]))?;
    let names_members = latest.words().iter().any(|word| *word == "--cluster" || word.starts_with("--endpoints"));
    let has_variable = call.search.evidence.session.get("ETCDCTL_ENDPOINTS").is_some_and(|all| all.contains(','));

    let finding = if call.flags.text("write-out") == "json" {
        return None;
    } else if latest.has(&["compact"]) || latest.has(&["compaction"]) {
        say!(
            "A compaction only frees space inside the database, so the file keeps its size. `etcdctl defrag` shrinks \
             it."
        )
    } else if latest.has(&["defrag"]) && !names_members && !has_variable && call.flags.bool("cluster") {
        call.search.evidence.inquiry.members.get(1)?;
        say!("`defrag` has only shrunk the member that it connected to. `--cluster` includes all members.")
    } else {
        return None;
    };
    Some(finding.see("etcd-maintenance"))
}

/// You log in as a user, but etcd does not check that yet.
fn without_authentication(call: &Call<'_>) -> Option<Finding> {
    if !call.flags.changed("user") || !matches!(call.verb(), "get" | "put" | "del") {
        return None;
    }

    let trial = call.search.trial(&call.sibling(&["auth", "status", "-w", "json"], CONNECTION).line())?;
    let status = json::from_slice(&trial.job.stdout()).ok()?;
    let finding = say!(
        "Authentication is not enabled, so etcd ignores users and roles, and allows everything. `etcdctl auth enable` \
         turns it on."
    );
    (status["enabled"] != true).then(|| finding.see("etcd-authentication"))
}
