//! What someone has done, in the past tense and without a subject: `deleted the pod web`.

use super::words::{listed, plain, short};
use crate::actions::{Action, FileEdit};
use crate::changes::Change;
use crate::objects::Named;
use etcd::rpc::{Permission, PermissionType};
use json::Value;
use protocol::Fault;
use std::fmt;

/// The most characters of a key, a value, a setting or a line of a file.
const TEXT_MAX: usize = 100;

impl fmt::Display for Action {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        out.write_str(&match self {
            Self::Created(object) => format!("created {object}"),
            Self::Deleted(object) => format!("deleted {object}"),
            Self::Edited { object, pointer, before, after } => field(object, pointer, before, after),
            Self::Concealed { object, pointer } => format!("changed {} of {object}", path(pointer)),
            Self::File { node, path, edit } => format!("{} on {node}", file(path, edit)),
            Self::Imposed(Fault::Kill, component) => format!("killed {component}"),
            Self::Imposed(Fault::Pause, component) => format!("paused {component}"),
            Self::Imposed(Fault::SlowDisk, component) => format!("slowed down the disk of {component}"),
            Self::Imposed(Fault::StopClock, component) => format!("stopped the clock of {component}"),
            Self::Imposed(Fault::CutOff | Fault::CutIncoming | Fault::CutOutgoing, component) => {
                format!("cut {component} off from the network")
            }
            Self::Imposed(_, component) => format!("stopped {component}"),
            Self::Pressed { process, fault: Fault::Restart } => format!("started {process}"),
            Self::Pressed { process, fault: Fault::Stop | Fault::Kill } => format!("stopped {process}"),
            Self::Pressed { process, .. } => format!("pressed a button of {process}"),
            Self::Cut(link) => format!("cut the link between {} and {}", link.one, link.other),
            Self::Wiped { member, .. } => format!("removed the data directory of {member}"),
            Self::Changed(change) => changed(change),
        })
    }
}

/// `spec.containers[0].image`
fn path(pointer: &str) -> String {
    let step = |part: &str| match part.parse::<usize>() {
        Ok(index) => format!("[{index}]"),
        Err(_) => format!(".{}", part.replace("~1", "/").replace("~0", "~")),
    };
    let field: String = pointer.split('/').skip(1).map(step).collect();
    field.trim_start_matches('.').to_owned()
}

fn field(object: &Named, pointer: &str, before: &Value, after: &Value) -> String {
    let field = path(pointer);
    let shown = |value: &Value| {
        Some(if *value == "" { value.to_string() } else { plain(value) })
            .filter(|text| text.len() <= TEXT_MAX && !text.contains('\n'))
    };
    match (shown(before), shown(after)) {
        _ if after.is_null() => format!("removed {field} from {object}"),
        (Some(old), Some(new)) if !before.is_null() => format!("changed {field} of {object} from {old} to {new}"),
        (_, Some(new)) => format!("set {field} of {object} to {new}"),
        _ if before.is_null() => format!("added {field} to {object}"),
        _ => format!("changed {field} of {object}"),
    }
}

fn lines(all: &[String]) -> String {
    listed(&all.iter().map(|line| format!("`{}`", short(line, TEXT_MAX))).collect::<Vec<_>>())
}

fn file(path: &str, edit: &FileEdit) -> String {
    match edit {
        FileEdit::Created => format!("created {path}"),
        FileEdit::Removed => format!("removed {path}"),
        FileEdit::Changed => format!("changed {path}"),
        FileEdit::Rearranged => format!("rearranged {path}"),
        FileEdit::Replaced => format!("replaced {path}"),
        FileEdit::Lines { added, removed } => match (&added[..], &removed[..]) {
            (_, []) => format!("added {} to {path}", lines(added)),
            ([], _) => format!("removed {} from {path}", lines(removed)),
            _ => format!("replaced {} with {} in {path}", lines(removed), lines(added)),
        },
    }
}

pub fn changed(change: &Change) -> String {
    match change {
        Change::Put(key) => format!("wrote {}", keys(key, &[])),
        Change::Delete { key, end } => format!("deleted {}", keys(key, end)),
        Change::Compact { revision } => format!("compacted the history up to revision {revision}"),
        Change::RevokeLease(id) => format!("revoked the lease {id:x}"),
        Change::AddMember { peer_urls, is_learner } => {
            let kind = if *is_learner { "learner" } else { "member" };
            format!("added a {kind} with the peer URL {}", listed(peer_urls))
        }
        Change::RemoveMember(id) => format!("removed the member {id:x}"),
        Change::Authentication { is_on: true } => "turned authentication on".into(),
        Change::Authentication { is_on: false } => "turned authentication off".into(),
        Change::AddUser(user) => format!("added the user {user}"),
        Change::DeleteUser(user) => format!("deleted the user {user}"),
        Change::Password { user } => format!("changed the password of {user}"),
        Change::GrantRole { user, role } => format!("gave the role {role} to the user {user}"),
        Change::RevokeRole { user, role } => format!("took the role {role} from the user {user}"),
        Change::DeleteRole(role) => format!("deleted the role {role}"),
        Change::Permit { role, permission } => {
            format!("granted the role {role} permission to {}", permitted(permission))
        }
        Change::Revoke { role, key, end } => format!("took {} from the role {role}", keys(key, end)),
        Change::Settings { unit, added, removed, .. } => match (&added[..], &removed[..]) {
            (_, []) => format!("restarted {unit} with {}", lines(added)),
            ([], _) => format!("restarted {unit} without {}", lines(removed)),
            _ => format!("restarted {unit} with {} instead of {}", lines(added), lines(removed)),
        },
    }
}

/// `the key a`, `the keys that begin with a`
pub fn keys(key: &[u8], end: &[u8]) -> String {
    let [first, last] = [key, end].map(|key| short(&String::from_utf8_lossy(key), TEXT_MAX));
    match (key.split_last(), end.split_last()) {
        (_, None) => format!("the key {first}"),
        (None | Some((0, [])), Some((0, []))) => "all keys".to_owned(),
        (_, Some((0, []))) => format!("the keys from {first} on"),
        (Some((low, start)), Some((high, same))) if start == same && low.checked_add(1) == Some(*high) => {
            format!("the keys that begin with {first}")
        }
        _ => format!("the keys from {first} to {last}"),
    }
}

/// `read the key a`
pub fn permitted(permission: &Permission) -> String {
    let verb = match permission.perm_type {
        PermissionType::Read => "read",
        PermissionType::Write => "write",
        PermissionType::ReadWrite => "read and write",
    };
    format!("{verb} {}", keys(&permission.key, &permission.range_end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_is_named_as_it_was_typed() {
        assert_eq!(keys(b"/a/", b"/a0"), "the keys that begin with /a/");
        assert_eq!(keys(b"a", b"c"), "the keys from a to c");
        assert_eq!(keys(b"\0", b"\0"), "all keys");
    }
}
