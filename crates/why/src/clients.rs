//! Units that run `etcdctl`: why etcd refuses them, according to their variables and the end of their log.

use crate::case::{Case, Fault};
use crate::changes::{Topic, permitted};
use crate::members;
use crate::words::{listed, quote};
use etcd::rpc::{Status, errors};
use machine_api::by_hand::OwnUnit;

/// Whether a unit has variables for `etcdctl`.
pub fn is_client(unit: &OwnUnit) -> bool {
    variable(unit, "ETCDCTL_").is_some()
}

fn variable<'a>(unit: &'a OwnUnit, start: &str) -> Option<&'a str> {
    unit.settings.iter().rev().find_map(|setting| setting.strip_prefix(start))
}

/// Explains the failure of a client, if its cause is in etcd.
pub fn refusal(case: &mut Case, unit: &OwnUnit) -> Fault {
    let last = unit.log.last().filter(|_| is_client(unit))?;
    let error = unit.log.iter().rfind(|line| line.starts_with("Error"));
    let is = |status: Status| error.is_some_and(|line| line.contains(&status.message));
    let user = || variable(unit, "ETCDCTL_USER=")?.split(':').next();
    if !members::has_quorum(case) || is(errors::no_space()) {
        return members::etcd(case);
    } else if is(errors::auth_failed()) {
        login(case, user()?)?;
    } else if is(errors::permission_denied()) {
        permissions(case, user()?)?;
    } else if is(errors::compacted()) {
        case.say("It asks for a revision from before the last compaction, and etcd no longer has that.");
        case.blame_change(&|topic| *topic == Topic::History, None);
    } else {
        let key = last
            .split_whitespace()
            .find(|word| word.starts_with('/'))
            .filter(|_| error.is_none_or(|it| it.contains("canceled")))?;
        value(case, key).or_else(|| lock(case, key))?;
    }
    Some(String::new())
}

fn login(case: &mut Case, user: &str) -> Option<()> {
    let sentence = match case.scene.etcd()?.auth.user_roles(user) {
        Ok(_) => format!("the user {user} exists, so the unit has sent another password than etcd has."),
        Err(_) => format!("It logs in as {user}, and etcd has no such user."),
    };
    case.show(&sentence, "etcdctl user list");
    case.blame_change(&|topic| *topic == Topic::Login(user.to_owned()), None);
    Some(())
}

fn permissions(case: &mut Case, user: &str) -> Option<()> {
    let (auth, changes) = (case.scene.etcd()?.auth, &case.scene.journal().changes);
    let roles = auth.user_roles(user).ok()?;
    if roles.is_empty() {
        case.show(&format!("Its user {user} has no role."), &format!("etcdctl user get {user}"));
    }
    for role in &roles {
        let all: Vec<String> = auth.role_permissions(role).ok()?.iter().map(permitted).collect();
        let may = if all.is_empty() { "has no permissions".to_owned() } else { format!("may only {}", listed(&all)) };
        case.show(&format!("Its user {user} has the role {role}, which {may}."), &format!("etcdctl role get {role}"));
    }
    let matters = |topic: &Topic| match topic {
        Topic::Grant { user: of, .. } | Topic::Login(of) => of == user,
        Topic::Permissions(role) => roles.contains(role),
        Topic::DeletedRole(role) => changes.has(&Topic::Grant { user: user.to_owned(), role: role.clone() }),
        _ => false,
    };
    case.blame_change(&matters, None);
    Some(())
}

/// The last change of a key that the log names.
fn value(case: &mut Case, key: &str) -> Option<()> {
    let (versions, _) = case.scene.store()?.history(key.as_bytes(), 2);
    let (latest, shown) = (versions.first()?, |bytes: &[u8]| quote(&String::from_utf8_lossy(bytes)));
    let state = if latest.tombstone {
        "does not exist".to_owned()
    } else {
        format!("has the value {}", shown(&latest.kv.value))
    };
    case.show(&format!("the key {key} {state}."), &format!("etcdctl get {key}"));
    if let Some(earlier) = versions.get(1).filter(|earlier| !earlier.tombstone) {
        let command = format!("etcdctl get {key} --rev {}", latest.kv.mod_revision - 1);
        case.show(&format!("Its previous value was {}.", shown(&earlier.kv.value)), &command);
    }
    case.blame_key(key.as_bytes(), None);
    Some(())
}

/// The holder of a lock that the log names (etcd: client/v3/concurrency/mutex.go).
fn lock(case: &mut Case, name: &str) -> Option<()> {
    let holder = case.stored(&format!("{name}/")).into_iter().min_by_key(|kv| kv.create_revision)?;
    let key = String::from_utf8_lossy(&holder.key);
    let sentence = format!("the oldest key under the name of a lock holds it. For {name}, that is {key}.");
    case.show(&sentence, &format!("etcdctl get --prefix {name}/ --sort-by CREATE"));
    match case.scene.etcd()?.lessor.time_to_live(case.scene.now(), holder.lease, false) {
        Some(lease) => {
            let sentence = format!("Its lease only expires {} seconds after its last renewal.", lease.granted_ttl);
            case.show(&sentence, &format!("etcdctl lease timetolive {:x}", holder.lease));
        }
        None => case.show("It has no lease, so it stays until you delete it.", &format!("etcdctl get {key} -w fields")),
    }
    case.blame_key(&holder.key, None);
    Some(())
}
