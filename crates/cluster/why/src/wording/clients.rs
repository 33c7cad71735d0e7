//! Clients of etcd.

use super::actions::{keys, permitted};
use super::words::{listed, quote, shell_word};
use super::{notes, say, show};
use crate::case::{Link, Purpose};
use crate::clients::Cause;
use crate::etcdctl::Etcdctl;
use etcd::rpc::{CompareTarget, KeyValue};
use protocol::Step;

impl Link for (Etcdctl, Cause) {
    fn purpose(&self) -> Purpose {
        match &self.1 {
            Cause::Denied { .. }
            | Cause::BareDeletion(_)
            | Cause::Queued { .. }
            | Cause::Value { .. }
            | Cause::EmptyRange { .. }
            | Cause::FalseComparison { .. } => Purpose::Fact,
            _ => Purpose::Detail,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match &self.1 {
            Cause::Denied { .. } => Some(notes::ETCD_AUTHENTICATION),
            Cause::FalseComparison { .. } => Some(notes::TRANSACTIONS),
            Cause::Queued { .. } | Cause::LeaseEnded { .. } => Some(notes::LEASES),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (etcdctl, cause) = self;
        match cause {
            Cause::Compacted => {
                say("It asks for a revision from before the last compaction, and etcd no longer has that.")
            }
            Cause::BareDeletion(key) => say(format!(
                "The DELETE event for {} has no value, because an event only has the key as it is afterward. That is \
                 the same for del and for the end of a lease. With --prev-kv, watch also shows the last value.",
                quote(key)
            )),
            Cause::WrongPassword { user } => {
                let text = format!("The user {user} exists, so the client has sent another password than etcd has.");
                // The list of users needs the password of root.
                if user == "root" { say(text) } else { show(text, format!("{etcdctl} user list")) }
            }
            Cause::NoUser { user } => {
                show(format!("It logs in as {user}, and etcd has no such user."), format!("{etcdctl} user list"))
            }
            Cause::NoRole { user } => {
                show(format!("The user {user} has no role."), format!("{etcdctl} user get {}", shell_word(user)))
            }
            Cause::Role { user, role, permissions } => {
                let all: Vec<String> = permissions.iter().map(permitted).collect();
                let may =
                    if all.is_empty() { "has no permissions".into() } else { format!("may only {}", listed(&all)) };
                show(
                    format!("The user {user} has the role {role}, which {may}."),
                    format!("{etcdctl} role get {}", shell_word(role)),
                )
            }
            Cause::Value { key, value: None } => {
                show(format!("The key {key} does not exist."), format!("{etcdctl} get {}", shell_word(key)))
            }
            Cause::Value { key, value: Some(value) } => show(
                format!("The key {key} has the value {}.", quote(&value.to_lossy())),
                format!("{etcdctl} get {}", shell_word(key)),
            ),
            Cause::PreviousValue { key, value, revision } => show(
                format!("Its previous value was {}.", quote(&value.to_lossy())),
                format!("{etcdctl} get {} --rev {revision}", shell_word(key)),
            ),
            Cause::EmptyRange { key, end } => say(format!("It asks for {}, and none exists.", keys(key, end))),
            Cause::History { key, end, revision: Some(revision) } => show(
                format!(
                    "etcd keeps earlier revisions until a compaction, so --rev {revision} still shows what was deleted."
                ),
                format!("{etcdctl} get {} --rev {revision}", range_arguments(key, end)),
            ),
            Cause::History { revision: None, .. } => {
                say("A compaction has since removed the earlier revisions, so only an older snapshot has the data.")
            }
            Cause::Lock { name, key } => show(
                format!("The oldest key under the name of a lock holds it. For {name}, that is {key}."),
                format!("{etcdctl} get --prefix {}/ --sort-by CREATE", shell_word(name)),
            ),
            Cause::Lease { id, seconds } => show(
                format!("Its lease only expires {seconds} seconds after its last renewal."),
                format!("{etcdctl} lease timetolive {id:x}"),
            ),
            Cause::Denied { user, key } => {
                let keys = key.as_deref().unwrap_or("these keys");
                say(format!("{user} is logged in, but lacks the permission for this request on {keys}."))
            }
            Cause::NoPrefix(key) => say(format!("Without --prefix, a permission for {key} covers only that one key.")),
            Cause::SortsAfter { key, end } => {
                say(format!("Keys sort as text, not as numbers, so {key} comes after {end}, outside of that range."))
            }
            Cause::Queued { name } => {
                say(format!("Another client holds {name}, so this one has to wait for its turn."))
            }
            Cause::LeaseEnded { id, is_revoked } => {
                let end = if *is_revoked { "was revoked" } else { "has expired" };
                show(
                    format!("Its lease {end}, and etcd has deleted the key with it."),
                    format!("{etcdctl} lease timetolive {id:x}"),
                )
            }
            Cause::FalseComparison { comparison, found, revision } => {
                let (key, target) = (comparison.compare.key.to_lossy(), &comparison.compare.target);
                let text = format!(
                    "The comparison `{}` was false, because {key} {}. One false comparison is enough for FAILURE.",
                    comparison.text,
                    compared(target, found.as_ref())
                );
                show(text, format!("{etcdctl} get {} --rev {revision} -w fields", shell_word(&key)))
            }
            Cause::NoLease { key } => show(
                "It has no lease, so it stays until you delete it.",
                format!("{etcdctl} get {} -w fields", shell_word(key)),
            ),
        }
    }
}

/// What a key was like, in the respect that a comparison is about.
fn compared(target: &CompareTarget, found: Option<&KeyValue>) -> String {
    let Some(pair) = found else { return "did not exist".into() };
    match target {
        CompareTarget::Value(_) => format!("had the value {}", quote(&pair.value.to_lossy())),
        CompareTarget::Version(_) => format!("had the version {}", pair.version),
        CompareTarget::Create(_) => format!("was created at revision {}", pair.create_revision),
        CompareTarget::Mod(_) => format!("was last changed at revision {}", pair.mod_revision),
        CompareTarget::Lease(_) => format!("had the lease {:x}", pair.lease),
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
