//! Units that run `etcdctl`: why etcd refuses them, according to their variables and the end of their log.

use crate::case::Case;
use crate::changes::Topic;
use crate::members;
use etcd::Bytes;
use etcd::rpc::{Permission, Status, errors};
use machine_api::by_hand::OwnUnit;

/// What stands in the way of a client.
pub enum Cause {
    Compacted,
    WrongPassword { user: String },
    NoUser { user: String },
    NoRole { user: String },
    Role { user: String, role: String, permissions: Vec<Permission> },
    Value { key: String, value: Option<Bytes> },
    PreviousValue { key: String, value: Bytes, revision: i64 },
    Lock { name: String, key: String },
    Lease { id: i64, seconds: i64 },
    NoLease { key: String },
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
        case.add(Cause::Compacted);
        case.blame_change(&|topic| *topic == Topic::History);
        true
    } else {
        let key = last.split_whitespace().find(|word| word.starts_with('/'));
        error.is_none_or(|it| it.contains("canceled"))
            && key.and_then(|key| value(case, key).or_else(|| lock(case, key))).is_some()
    }
}

fn login(case: &mut Case, user: &str) -> Option<()> {
    case.add(match case.scene.etcd()?.auth.user_roles(user) {
        Ok(_) => Cause::WrongPassword { user: user.into() },
        Err(_) => Cause::NoUser { user: user.into() },
    });
    case.blame_change(&|topic| *topic == Topic::Login(user.to_owned()));
    Some(())
}

fn permissions(case: &mut Case, user: &str) -> Option<()> {
    let (auth, changes) = (case.scene.etcd()?.auth, &case.scene.journal().changes);
    let roles = auth.user_roles(user).ok()?;
    if roles.is_empty() {
        case.add(Cause::NoRole { user: user.into() });
    }
    for role in &roles {
        case.add(Cause::Role { user: user.into(), role: role.clone(), permissions: auth.role_permissions(role).ok()? });
    }
    let matters = |topic: &Topic| match topic {
        Topic::Grant { user: of, .. } | Topic::Login(of) => of == user,
        Topic::Permissions(role) => roles.contains(role),
        Topic::DeletedRole(role) => changes.has(&Topic::Grant { user: user.to_owned(), role: role.clone() }),
        _ => false,
    };
    case.blame_change(&matters);
    Some(())
}

/// The last change of a key that the log names.
fn value(case: &mut Case, key: &str) -> Option<()> {
    let (versions, _) = case.scene.store()?.history(key.as_bytes(), 2);
    let latest = versions.first()?;
    case.add(Cause::Value { key: key.into(), value: (!latest.tombstone).then(|| latest.kv.value.clone()) });
    if let Some(earlier) = versions.get(1).filter(|earlier| !earlier.tombstone) {
        let revision = latest.kv.mod_revision - 1;
        case.add(Cause::PreviousValue { key: key.into(), value: earlier.kv.value.clone(), revision });
    }
    case.blame_key(key.as_bytes());
    Some(())
}

/// The holder of a lock that the log names (etcd: client/v3/concurrency/mutex.go).
fn lock(case: &mut Case, name: &str) -> Option<()> {
    let holder = case.stored(&format!("{name}/")).into_iter().min_by_key(|kv| kv.create_revision)?;
    case.add(Cause::Lock { name: name.into(), key: holder.key.to_lossy() });
    case.add(match case.scene.etcd()?.lessor.time_to_live(case.scene.now(), holder.lease, false) {
        Some(lease) => Cause::Lease { id: holder.lease, seconds: lease.granted_ttl },
        None => Cause::NoLease { key: holder.key.to_lossy() },
    });
    case.blame_key(&holder.key);
    Some(())
}
