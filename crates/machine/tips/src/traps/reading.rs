//! Answers of etcd that are right, but surprise you.

use super::etcd::{CONNECTION, query};
use super::history;
use crate::declared::Call;
use crate::finding::{Finding, is_number, say};
use cmd_etcd::facts::Reply;
use protocol::store::ToolReport;

const NOTE: &str = "key-value-store";
/// The most seconds between the start of a line and the grant of its lease: the deadline of `etcdctl`, rounded up.
const GRANT_DELAY: i64 = 6;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    match (call.verb(), &operands[..]) {
        ("get", [key]) if call.flags.bool("prefix") => {
            unused_restore(call).or_else(|| encoded(call)).or_else(|| listing(call, key))
        }
        ("get", [key]) => unused_restore(call).or_else(|| encoded(call)).or_else(|| expired(call, key)),
        ("get" | "del", [first, end]) => excluded_end(call, first, end),
        ("txn", _) => comparison(call),
        ("lease", [id]) => prolonged(call, id),
        _ => None,
    }
}

fn unused_restore(call: &Call<'_>) -> Option<Finding> {
    let latest = history::runs(call).into_iter().next()?;
    let report = latest.run.fact::<ToolReport>()?;
    let ToolReport::Restored { data_dir, .. } = &*report else { return None };
    let directory = shell::path::resolve(&latest.run.cwd, data_dir);

    let inquiry = call.search.evidence.inquiry;
    let is_unused = inquiry.members.iter().all(|member| member.data_dir != directory);
    let finding = say!(
        "A restore only writes a new data directory, so the running members still serve their old data. Stop them, and \
         start etcd with `--data-dir {directory}`."
    );
    // On a node, the restore itself gets a tip.
    (is_unused && !call.exists("/etc/kubernetes")).then(|| finding.see("backup-and-restore"))
}

fn encoded(call: &Call<'_>) -> Option<Finding> {
    let Reply::Keys { count: 1.., .. } = *call.run.fact()? else { return None };
    let rest = &call.text[call.source.span.end..];
    let picks_text = (rest.contains(".value") || rest.contains(".key")) && !rest.contains("base64");

    let finding = say!("In JSON, etcdctl encodes keys and values as base64. `base64 -d` decodes one.");
    (call.flags.text("write-out") == "json" && picks_text).then(|| finding.see(NOTE))
}

fn expired(call: &Call<'_>, key: &str) -> Option<Finding> {
    let Reply::Keys { count: 0, .. } = *call.run.fact()? else { return None };
    let earlier = history::runs(call);
    let last = earlier.iter().find(|it| it.has(&["del"]) || it.has(&["revoke"]) || it.has(&["put", key]))?;
    let id = super::etcd::lease_of(last)?;
    let Reply::TimeToLive(-1) = *query(call, &["lease", "timetolive", id])? else { return None };

    let finding = say!(
        "The lease of `{key}` has expired, and etcd has deleted the key with it. `etcdctl lease keep-alive ID` renews \
         a lease for as long as it runs."
    );
    (!call.flags.changed("rev")).then(|| finding.see("leases-and-locks"))
}

/// A lease that nobody has renewed has more time left than its age allows.
fn prolonged(call: &Call<'_>, id: &str) -> Option<Finding> {
    let Reply::TimeToLive(left @ 1..) = *call.run.fact()? else { return None };
    let wanted = i64::from_str_radix(id, 16).ok()?;
    let earlier = call.earlier_lines();
    let (started, granted) = earlier.iter().find_map(|line| match *line.programs().first()?.fact()? {
        Reply::Granted { id, seconds } if id == wanted => Some((line.started, seconds)),
        _ => None,
    })?;

    let age = i64::try_from(call.line.started.checked_sub(started)? / calendar::micros::SECOND).ok()?;
    let may_be_renewed = call.search.evidence.lines.iter().any(|line| line.text.contains("keep"));
    if may_be_renewed || left <= granted - age + GRANT_DELAY {
        return None;
    }

    let finding = say!(
        "This lease is about {age} seconds old, but still has {left} of its {granted}. Only the leader counts that \
         time, so a new leader starts it again, as a renewal does."
    );
    Some(finding.see("leases-and-locks"))
}

/// The text before the number at the end of a key, and that number.
fn numbered(key: &str) -> Option<(&str, u64)> {
    let stem = key.trim_end_matches(|c: char| c.is_ascii_digit());
    Some((stem, key[stem.len()..].parse().ok()?))
}

fn listing(call: &Call<'_>, prefix: &str) -> Option<Finding> {
    let own = call.run.fact::<Reply>().filter(|_| !prefix.starts_with("/registry") && call.is_alone())?;
    let is_partial = call.flags.changed("limit") || call.flags.changed("order");
    let all = if is_partial { query(call, &["get", prefix, "--prefix", "--keys-only", "--limit=1000"])? } else { own };
    let Reply::Keys { first: keys, .. } = &*all else { return None };

    if let Some(other) = super::etcd::neighbor(keys, prefix) {
        let finding = say!("A prefix is plain text, not a folder, so `{prefix}` also matches `{other}`.");
        return Some(finding.at(prefix).see(NOTE));
    }

    let is_out_of_order = |pair: &&[String]| match (numbered(&pair[0]), numbered(&pair[1])) {
        (Some(one), Some(next)) => one.0 == next.0 && one.1 > next.1,
        _ => false,
    };
    let is_by_key = !call.flags.changed("sort-by") || call.flags.text("sort-by").eq_ignore_ascii_case("key");
    let pair = keys.windows(2).find(is_out_of_order).filter(|_| is_by_key && !call.flags.bool("count-only"))?;

    let finding = say!(
        "Keys sort as text, byte by byte, so `{}` comes before `{}`. Give all numbers the same length, with leading \
         zeros.",
        pair[0],
        pair[1]
    );
    Some(finding.see(NOTE))
}

fn excluded_end(call: &Call<'_>, first: &str, end: &str) -> Option<Finding> {
    let Reply::Keys { count: 1, .. } = *query(call, &["get", end])? else { return None };
    let finding = say!("A range includes its first key, but excludes its end, so this has left out `{end}`.");
    (first < end).then(|| finding.at(end).see(NOTE))
}

/// A comparison in a transaction that cannot hold as you mean it.
fn comparison(call: &Call<'_>) -> Option<Finding> {
    let text = call.text.replace("\\\"", "\"");
    let (before, rest) = text.split_once("(\"")?;
    let target = ["version", "ver", "mod", "value", "val"].into_iter().find(|target| before.ends_with(target))?;
    let (key, rest) = rest.split_once("\")")?;

    let (operator, rest) = rest.split_once('"')?;
    let typed = rest.split('"').next()?;
    let session = call.search.evidence.session;
    let variable = typed.strip_prefix('$').and_then(|name| session.get(name.trim_matches(['{', '}'])));
    let wanted = variable.map_or_else(|| typed.to_owned(), |value| value.to_string());

    let reply = call.query(&call.sibling(&["get", key, "-w", "json"], CONNECTION))?;
    let Some(stored) = reply["kvs"].items().first() else {
        let finding = say!(
            "A comparison of a value always fails if the key does not exist, as `{key}` does not. To test for that, \
             use `create(\"{key}\") = \"0\"`."
        );
        return (target.starts_with("val") && !text.contains("del ")).then(|| finding.see("transactions"));
    };

    let number: i64 = wanted.parse().ok().filter(|_| is_number(&wanted) && operator.trim() == "=")?;
    let version = stored["version"].as_i64()?;
    let modified = stored["mod_revision"].as_i64()?;
    let is_mixed_up = match target {
        "version" | "ver" => number == modified && number != version,
        "mod" => number == version && number < stored["create_revision"].as_i64()?,
        _ => false,
    };

    let finding = say!(
        "The comparison has failed, because `{key}` has the version {version} and the mod revision {modified}. The \
         version counts the writes of this key, and a revision those of the whole store."
    );
    is_mixed_up.then(|| finding.see("transactions"))
}
