//! Clients of etcd.

use super::actions::{keys, permitted};
use super::words::{listed, quote, shell_word};
use super::{notes, say, show};
use crate::case::{Link, Purpose};
use crate::clients::Cause;
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::Denied { .. } | Self::Queued { .. } | Self::Value { .. } | Self::EmptyRange { .. } => Purpose::Fact,
            _ => Purpose::Detail,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self {
            Self::Denied { .. } => Some(notes::ETCD_AUTHENTICATION),
            Self::Queued { .. } | Self::LeaseEnded { .. } => Some(notes::LEASES),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        match self {
            Self::Compacted => {
                say("It asks for a revision from before the last compaction, and etcd no longer has that.")
            }
            Self::WrongPassword { user } => {
                let text = format!("The user {user} exists, so the client has sent another password than etcd has.");
                // The list of users needs the password of root.
                if user == "root" { say(text) } else { show(text, "etcdctl user list") }
            }
            Self::NoUser { user } => {
                show(format!("It logs in as {user}, and etcd has no such user."), "etcdctl user list")
            }
            Self::NoRole { user } => show(format!("The user {user} has no role."), format!("etcdctl user get {user}")),
            Self::Role { user, role, permissions } => {
                let all: Vec<String> = permissions.iter().map(permitted).collect();
                let may =
                    if all.is_empty() { "has no permissions".into() } else { format!("may only {}", listed(&all)) };
                show(format!("The user {user} has the role {role}, which {may}."), format!("etcdctl role get {role}"))
            }
            Self::Value { key, value: None } => {
                show(format!("The key {key} does not exist."), format!("etcdctl get {key}"))
            }
            Self::Value { key, value: Some(value) } => {
                show(format!("The key {key} has the value {}.", quote(&value.to_lossy())), format!("etcdctl get {key}"))
            }
            Self::PreviousValue { key, value, revision } => show(
                format!("Its previous value was {}.", quote(&value.to_lossy())),
                format!("etcdctl get {key} --rev {revision}"),
            ),
            Self::EmptyRange { key, end } => say(format!("It asks for {}, and none exists.", keys(key, end))),
            Self::History { key, end, revision: Some(revision) } => show(
                format!(
                    "etcd keeps earlier revisions until a compaction, so --rev {revision} still shows what was deleted."
                ),
                format!("etcdctl get {} --rev {revision}", range_arguments(key, end)),
            ),
            Self::History { revision: None, .. } => {
                say("A compaction has since removed the earlier revisions, so only an older snapshot has the data.")
            }
            Self::Lock { name, key } => show(
                format!("The oldest key under the name of a lock holds it. For {name}, that is {key}."),
                format!("etcdctl get --prefix {name}/ --sort-by CREATE"),
            ),
            Self::Lease { id, seconds } => show(
                format!("Its lease only expires {seconds} seconds after its last renewal."),
                format!("etcdctl lease timetolive {id:x}"),
            ),
            Self::Denied { user, key } => {
                let keys = key.as_deref().unwrap_or("these keys");
                say(format!("{user} is logged in, but lacks the permission for this request on {keys}."))
            }
            Self::NoPrefix(key) => say(format!("Without --prefix, a permission for {key} covers only that one key.")),
            Self::SortsAfter { key, end } => {
                say(format!("Keys sort as text, not as numbers, so {key} comes after {end}, outside of that range."))
            }
            Self::Queued { name } => say(format!("Another client holds {name}, so this one has to wait for its turn.")),
            Self::LeaseEnded { id, is_revoked } => {
                let end = if *is_revoked { "was revoked" } else { "has expired" };
                show(
                    format!("Its lease {end}, and etcd has deleted the key with it."),
                    format!("etcdctl lease timetolive {id:x}"),
                )
            }
            Self::NoLease { key } => {
                show("It has no lease, so it stays until you delete it.", format!("etcdctl get {key} -w fields"))
            }
        }
    }
}

/// The arguments with which `etcdctl get` asks for a range.
fn range_arguments(key: &[u8], end: &[u8]) -> String {
    let [first, last] = [key, end].map(|key| shell_word(String::from_utf8_lossy(key).trim_end_matches('\0')));
    match (key.split_last(), end.split_last()) {
        (_, None) => first,
        (_, Some((0, []))) => format!("{first} --from-key"),
        (Some((low, start)), Some((high, same))) if start == same && low.checked_add(1) == Some(*high) => {
            format!("{first} --prefix")
        }
        _ => format!("{first} {last}"),
    }
}
