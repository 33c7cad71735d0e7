//! Why `etcdctl` does not get what it asks for. A command line has a record of that, and a unit has its variables and the
//! end of its log.

use crate::case::Case;
use crate::changes::{Change, Topic};
use crate::etcdctl::Etcdctl;
use crate::members;
use crate::verdict::{Fault, Verdict};
use etcd::Bytes;
use etcd::apply::holds_for_all;
use etcd::rpc::{KeyValue, Permission, Status, errors};
use etcd::server::Inside;
use etcd::store::{KeyRange, RangeOptions};
use machine_api::by_hand::OwnUnit;
use machine_api::tips::{Comparison, Setback, TypedLine};

/// What stands in the way of a client.
pub enum Cause {
    Compacted,
    BareDeletion(String),
    WrongPassword {
        user: String,
    },
    NoUser {
        user: String,
    },
    NoRole {
        user: String,
    },
    Role {
        user: String,
        role: String,
        permissions: Vec<Permission>,
    },
    Value {
        key: String,
        value: Option<Bytes>,
    },
    PreviousValue {
        key: String,
        value: Bytes,
        revision: i64,
    },
    /// No key exists in the range of a request.
    EmptyRange {
        key: Bytes,
        end: Bytes,
    },
    /// The history has the deleted keys of such a range at this revision; `None` after a compaction.
    History {
        key: Bytes,
        end: Bytes,
        revision: Option<i64>,
    },
    Lock {
        name: String,
        key: String,
    },
    Lease {
        id: i64,
        seconds: i64,
    },
    NoLease {
        key: String,
    },
    Denied {
        user: String,
        key: Option<String>,
    },
    /// A permission is for this single key, with which the wanted one begins.
    NoPrefix(String),
    /// The number in a key is within the range of a permission, but its text is not.
    SortsAfter {
        key: String,
        end: String,
    },
    Queued {
        name: String,
    },
    LeaseEnded {
        id: i64,
        is_revoked: bool,
    },
    /// A comparison of a transaction was false for this pair, or for a key that did not exist.
    FalseComparison {
        comparison: Comparison,
        found: Option<KeyValue>,
        revision: i64,
    },
}

fn add(case: &mut Case, cause: Cause) {
    case.add((case.etcdctl.clone(), cause));
}

/// Whether a unit has variables for `etcdctl`.
pub fn is_client(unit: &OwnUnit) -> bool {
    variable(unit, "ETCDCTL_").is_some()
}

fn variable<'a>(unit: &'a OwnUnit, start: &str) -> Option<&'a str> {
    unit.settings.iter().rev().find_map(|setting| setting.strip_prefix(start))
}

/// Explains the failure of a client, and returns whether its cause is in etcd.
pub fn refusal(case: &mut Case, unit: &OwnUnit) -> bool {
    let Some(last) = unit.log.last().filter(|_| is_client(unit)) else { return false };
    case.etcdctl = Etcdctl::of_cluster(case, false);
    let error = unit.log.iter().rfind(|line| line.starts_with("Error"));
    let is = |status: Status| error.is_some_and(|line| line.contains(&status.message));
    let user = || variable(unit, "ETCDCTL_USER=")?.split(':').next();
    if !members::has_quorum(case) || is(errors::no_space()) {
        members::etcd(case).is_some()
    } else if is(errors::auth_failed()) {
        user().and_then(|user| login(case, user)).is_some()
    } else if is(errors::permission_denied()) {
        user().and_then(|user| permissions(case, user)).is_some()
    } else if is(errors::compacted()) {
        compacted(case);
        true
    } else {
        let key = last.split_whitespace().find(|word| word.starts_with('/'));
        error.is_none_or(|it| it.contains("canceled"))
            && key.and_then(|key| value(case, key).or_else(|| lock(case, key))).is_some()
    }
}

/// Explains what `etcdctl` has run into in a command line, if the server that it has asked still shows it.
pub fn setback(case: &mut Case, line: &TypedLine) -> Fault {
    let setback = line.etcd_setback.as_ref()?;
    case.asked = Some(case.scene.server_asked_by(line)?);
    case.etcdctl = Etcdctl::of_line(line, case.etcd().is_some_and(|etcd| etcd.auth.is_enabled()));
    let fault = explain(case, line, setback);
    case.asked = None;
    fault
}

fn explain(case: &mut Case, line: &TypedLine, setback: &Setback) -> Fault {
    match setback {
        Setback::NoLogin { user } => login(case, user)?,
        Setback::Compacted => compacted(case),
        Setback::BareDeletion(key) => {
            add(case, Cause::BareDeletion(key.clone()));
            return Some(Verdict::CommandSurprises(line.text.clone()));
        }
        Setback::Comparisons { all, revision } => false_comparisons(case, all, *revision)?,
        Setback::Denied { user, key } => {
            add(case, Cause::Denied { user: user.clone(), key: key.clone() });
            key.as_ref().and_then(|key| near_miss(case, user, key)).or_else(|| permissions(case, user))?;
        }
        Setback::NoKey(key) => {
            lost_keys(case, key.clone().into(), Bytes::default())?;
            return Some(Verdict::NoKey(key.clone()));
        }
        Setback::NoKeys { key, end } => {
            lost_keys(case, key.clone().into(), end.clone().into())?;
            return Some(Verdict::NothingFound(line.text.clone()));
        }
        Setback::Queued { name, behind } => {
            case.value(behind)?;
            add(case, Cause::Queued { name: name.clone() });
            lock(case, name)?;
            return Some(Verdict::CommandWaits(line.text.clone()));
        }
    }
    Some(Verdict::CommandFailed(line.text.clone()))
}

/// The comparisons of a transaction that were false at a revision, if the store still has that.
fn false_comparisons(case: &mut Case, all: &[Comparison], revision: i64) -> Option<()> {
    let (store, before) = (case.store()?, case.length());
    for comparison in all {
        let range = KeyRange::new(&comparison.compare.key, &comparison.compare.range_end);
        let pairs = store.range(&range, RangeOptions { revision, ..RangeOptions::default() }).ok()?.kvs;
        if !holds_for_all(&comparison.compare, &pairs) {
            add(
                case,
                Cause::FalseComparison { comparison: comparison.clone(), found: pairs.into_iter().next(), revision },
            );
        }
    }
    (case.length() > before).then_some(())
}

/// The key or the range of a request, if it has had keys and has none now. `end` is empty for a single key.
fn lost_keys(case: &mut Case, key: Bytes, end: Bytes) -> Option<()> {
    let (store, range) = (case.store()?, KeyRange::new(&key, &end));
    if store.range(&range, RangeOptions { count_only: true, ..RangeOptions::default() }).ok()?.count > 0 {
        return None;
    }

    let latest =
        store.records().filter(|record| range.contains(&record.kv.key)).last().map(|record| record.kv.key.clone());
    let versions = latest.as_ref().map(|key| store.history(key, 2).0).unwrap_or_default();
    let empty = match range.is_single() {
        true => Cause::Value { key: key.to_lossy(), value: None },
        false => Cause::EmptyRange { key: key.clone(), end: end.clone() },
    };

    if let [deletion, earlier] = &versions[..] {
        add(case, empty);
        deleted(case, &deletion.kv.key, earlier.kv.lease);
        add(case, Cause::History { key, end, revision: Some(deletion.kv.mod_revision - 1) });
        return Some(());
    }

    // After a compaction, only the journal knows that a key was there.
    let is_written = |topic: &Topic| matches!(topic, Topic::Written(key) if range.contains(key));
    let (_, Change::Put(written)) = case.latest_change(&is_written)?.1.change()? else { return None };
    let Change::Delete { .. } = case.change_of_key(written)? else { return None };
    case.latest_change(&|topic| *topic == Topic::History)?;

    add(case, empty);
    case.blame_key(written);
    add(case, Cause::History { key, end, revision: None });
    Some(())
}

/// Says what has deleted a key that had this lease, or 0.
fn deleted(case: &mut Case, key: &[u8], id: i64) {
    let has_ended = |etcd: Inside<'_>| etcd.lessor.time_to_live(case.scene.now(), id, false).is_none();
    let has_lease_ended = id != 0 && case.etcd().is_some_and(has_ended);
    match case.change_of_key(key) {
        Some(Change::Delete { .. }) => case.blame_key(key),
        Some(_) if has_lease_ended => {
            let revocation = Topic::RevokedLease(id);
            add(case, Cause::LeaseEnded { id, is_revoked: case.has_change(&revocation) });
            case.blame_change(&|topic| *topic == revocation);
        }
        _ => case.give_up(),
    }
}

/// A permission that was probably meant to include a key.
fn near_miss(case: &mut Case, user: &str, key: &str) -> Option<()> {
    let auth = case.etcd()?.auth;
    for role in auth.user_roles(user).ok()? {
        let permissions = auth.role_permissions(&role).ok()?;
        let Some(flaw) = permissions.iter().find_map(|permission| flaw(permission, key)) else { continue };

        add(case, Cause::Role { user: user.into(), role: role.clone(), permissions });
        add(case, flaw);
        case.blame_change(&|topic| *topic == Topic::Permissions(role.clone()));
        return Some(());
    }
    None
}

fn flaw(permission: &Permission, key: &str) -> Option<Cause> {
    let (start, end) = (permission.key.to_lossy(), permission.range_end.to_lossy());
    if end.is_empty() {
        return (key != start && key.starts_with(start.trim_end_matches('*'))).then_some(Cause::NoPrefix(start));
    }

    let stem = key.trim_end_matches(|c: char| c.is_ascii_digit());
    let number = |text: &str| text.strip_prefix(stem)?.parse::<u64>().ok();
    (number(key)? < number(&end)? && *key > *end).then(|| Cause::SortsAfter { key: key.into(), end })
}

fn compacted(case: &mut Case) {
    add(case, Cause::Compacted);
    case.blame_change(&|topic| *topic == Topic::History);
}

fn login(case: &mut Case, user: &str) -> Option<()> {
    add(
        case,
        match case.etcd()?.auth.user_roles(user) {
            Ok(_) => Cause::WrongPassword { user: user.into() },
            Err(_) => Cause::NoUser { user: user.into() },
        },
    );
    case.blame_change(&|topic| *topic == Topic::Login(user.to_owned()));
    Some(())
}

fn permissions(case: &mut Case, user: &str) -> Option<()> {
    let auth = case.etcd()?.auth;
    let roles = auth.user_roles(user).ok()?;
    if roles.is_empty() {
        add(case, Cause::NoRole { user: user.into() });
    }
    for role in &roles {
        add(
            case,
            Cause::Role { user: user.into(), role: role.clone(), permissions: auth.role_permissions(role).ok()? },
        );
    }
    let matters = |topic: &Topic| match topic {
        Topic::Grant { user: of, .. } | Topic::Login(of) => of == user,
        Topic::Permissions(role) => roles.contains(role),
        Topic::DeletedRole(role) => case.has_change(&Topic::Grant { user: user.to_owned(), role: role.clone() }),
        _ => false,
    };
    if let Some((latest, _)) = case.latest_change(&matters).and_then(|(_, deed)| deed.change()) {
        case.blame_change(&|topic| topic == latest);
    }
    Some(())
}

/// The last change of a key that the log names.
fn value(case: &mut Case, key: &str) -> Option<()> {
    let (versions, _) = case.store()?.history(key.as_bytes(), 2);
    let latest = versions.first()?;
    add(case, Cause::Value { key: key.into(), value: (!latest.tombstone).then(|| latest.kv.value.clone()) });
    if let Some(earlier) = versions.get(1).filter(|earlier| !earlier.tombstone) {
        let revision = latest.kv.mod_revision - 1;
        add(case, Cause::PreviousValue { key: key.into(), value: earlier.kv.value.clone(), revision });
    }
    case.blame_key(key.as_bytes());
    Some(())
}

/// The holder of a lock (etcd: client/v3/concurrency/mutex.go).
fn lock(case: &mut Case, name: &str) -> Option<()> {
    let holder = case.stored(&format!("{name}/")).into_iter().min_by_key(|kv| kv.create_revision)?;
    add(case, Cause::Lock { name: name.into(), key: holder.key.to_lossy() });
    add(
        case,
        match case.etcd()?.lessor.time_to_live(case.scene.now(), holder.lease, false) {
            Some(lease) => Cause::Lease { id: holder.lease, seconds: lease.granted_ttl },
            None => Cause::NoLease { key: holder.key.to_lossy() },
        },
    );
    case.blame_key(&holder.key);
    Some(())
}
