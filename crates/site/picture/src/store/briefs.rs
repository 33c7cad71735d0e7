//! What the panel says of a row of the store, from that store alone.

use super::words::{self, code, count, list, shown};
use super::{history::ABOUT_KEY, users};
use calendar::micros::SECOND;
use page::shown::{Brief, Selection, StoreEntry};
use protocol::Part;
use protocol::store::{KeysView, ListedMember, RowContent};

const ABSENT: &str = "It does not exist now.";

/// `now` is the world time in microseconds. It suggests no command, because in a drill that would be the answer, and
/// elsewhere the flags depend on how you connect.
pub fn of(selection: &Selection, view: &KeysView, now: u64) -> Option<Brief> {
    const MEMBER: &str = "A member is one server of an etcd cluster, with its own copy of all keys.";
    let listed = |is_it: &dyn Fn(&ListedMember) -> bool| member(view.members.iter().find(|member| is_it(member)));

    let (title, lead, facts) = match selection {
        Selection::Key(name) => (shown(name), ABOUT_KEY, key(view, name)),
        Selection::Part(Part::Member(name)) => (name.clone(), MEMBER, listed(&|member| member.name == *name)),
        Selection::Entry(StoreEntry::NewMember(id)) => (format!("Member {id:x}"), MEMBER, listed(&|it| it.id == *id)),
        Selection::Entry(StoreEntry::Lease(id)) => {
            let lead = "A lease is a countdown. Unless a client renews it, etcd deletes it together with its keys.";
            (format!("Lease {id:x}"), lead, lease(view, *id, now))
        }
        Selection::Entry(StoreEntry::User(name)) => {
            let found = view.accounts.users.iter().find(|(other, _)| other == name);
            let facts = account(view, found.map(|(_, roles)| users::roles_of(roles)));
            (format!("User {name}"), "A client logs in to etcd as a user, and may do what its roles allow.", facts)
        }
        Selection::Entry(StoreEntry::Role(name)) => {
            let found = view.accounts.roles.iter().find(|(other, _)| other == name);
            let facts = account(view, found.map(|(_, permissions)| users::permissions_of(name, permissions)));
            (format!("Role {name}"), "A role allows its users to read or write certain keys.", facts)
        }
        _ => return None,
    };
    let facts = if view.running { facts } else { "You can see its state while the member is running.".into() };
    Some(Brief { title, lead, facts, command: None })
}

fn key(view: &KeysView, name: &[u8]) -> String {
    let row = view.rows.iter().rfind(|row| row.key == name);
    let Some(RowContent::Key { value, revision, lease, older }) = row.map(|row| &row.content) else {
        return ABSENT.into();
    };

    let mut facts = format!("Revision {revision} set it to {}.", code(value));
    for version in older.iter().rev() {
        let value = version.value.as_ref().map_or("deleted".into(), code);
        facts += &format!(" At revision {}, it was {value}.", version.revision);
    }
    if *lease != 0 {
        facts += &format!(" It ends with the lease {}.", words::lease(*lease));
    }
    facts
}

fn member(listed: Option<&ListedMember>) -> String {
    let Some(ListedMember { id, name, peer_urls, is_learner, .. }) = listed else {
        return "It is not in the member list.".into();
    };
    let role = if *is_learner { "a learner without a vote" } else { "a voter" };
    let start = if name.is_empty() { " It has not started yet." } else { "" };
    format!("It is {role}, with the ID `{id:x}` and the peer URL {}.{start}", code(peer_urls.join(",")))
}

fn lease(view: &KeysView, id: i64, now: u64) -> String {
    let lease = match view.leases.iter().find(|lease| lease.id == id) {
        Some(lease) => lease,
        None if view.leases_skipped > 0 => return "It is no longer among the leases that run out first.".into(),
        None => return "It has run out, or was revoked.".into(),
    };

    let granted = lease.ttl.unsigned_abs();
    let time = match lease.ends_at {
        Some(at) => format!("It has {} of {} left.", at.saturating_sub(now) / SECOND, count(granted, "second")),
        None => "No leader counts it down.".into(),
    };
    let mut keys: Vec<String> = lease.keys.iter().map(code).collect();
    keys.extend((lease.keys_skipped > 0).then(|| format!("{} more", lease.keys_skipped)));
    format!("{time} It holds {}.", if keys.is_empty() { "no keys".into() } else { list(&keys) })
}

fn account(view: &KeysView, rights: Option<String>) -> String {
    rights.map_or(ABSENT.into(), |rights| format!("It {rights}. {}", users::switch(view)))
}
