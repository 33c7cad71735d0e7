//! The part of the journal for what programs change in etcd, and for the settings with which units start.

use crate::case::Case;
use crate::journal::{By, Deed, What};
use crate::words::{listed, short};
use etcd::Bytes;
use etcd::rpc::{Permission, PermissionType, Request, Response};
use etcd::store::KeyRange;
use machine_api::by_hand::{OwnUnit, Phase};

/// The most changes, the most calls that wait for their response, and the most units.
const KEPT_MAX: usize = 128;
/// The most characters of a key or a setting.
const TEXT_MAX: usize = 100;
/// For this many microseconds after a restart, a unit still counts as failing.
const SETTLING: u64 = 6_000_000;

/// What a change is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    Written(Bytes),
    Deleted(KeyRange),
    History,
    Members,
    Authentication,
    /// The existence or the password of a user.
    Login(String),
    /// Whether a user has a role.
    Grant {
        user: String,
        role: String,
    },
    Permissions(String),
    DeletedRole(String),
    /// By node and name.
    Unit(String, String),
}

/// The latest changes, the oldest first.
#[derive(Clone, Debug, Default)]
pub struct Changes {
    pub(crate) deeds: Vec<Deed>,
    /// The calls that wait for their response, each with its id and its command.
    calls: Vec<(u64, u64, Topic, String)>,
    units: Vec<Runs>,
}

/// The latest runs of a unit.
#[derive(Clone, Debug)]
struct Runs {
    node: String,
    latest: OwnUnit,
    /// Its settings before their last change.
    earlier: Vec<String>,
    /// The time at which it was started again after a failure, and that failure.
    restarted: Option<(u64, OwnUnit)>,
}

impl Deed {
    pub(crate) fn change(&self) -> Option<(&Topic, &str)> {
        if let What::Change { topic, words } = &self.what { Some((topic, words)) } else { None }
    }

    fn is_about(&self, test: &dyn Fn(&Topic) -> bool) -> bool {
        self.change().is_some_and(|(topic, _)| test(topic))
    }
}

impl Changes {
    /// Notes a call of a command. Keys only matter to the rules for units, so without any, they cost nothing.
    pub fn request(&mut self, call: u64, command: u64, request: &Request) {
        if self.units.is_empty() && matches!(request, Request::Put(_) | Request::DeleteRange(_)) {
            return;
        }
        self.calls.extend(describe(request).map(|(topic, words)| (call, command, topic, words)));
        self.calls.drain(..self.calls.len().saturating_sub(KEPT_MAX));
    }

    /// Notes that such a call has succeeded.
    pub fn response(&mut self, at: u64, call: u64, response: &Response) {
        let Some(index) = self.calls.iter().position(|(id, ..)| *id == call) else { return };
        let (_, command, topic, words) = self.calls.remove(index);
        if !matches!(response, Response::DeleteRange(deletion) if deletion.deleted == 0) {
            self.add(at, By::Command(command), topic, words);
        }
    }

    fn add(&mut self, at: u64, by: By, topic: Topic, words: String) {
        self.deeds.retain(|deed| topic == Topic::Members || !deed.is_about(&|other| *other == topic));
        self.deeds.push(Deed { at, by, what: What::Change { topic, words } });
        if self.deeds.len() > KEPT_MAX {
            // A command with several changes in a row is a client at work, and gives way first.
            let busy = self
                .deeds
                .windows(3)
                .position(|row| row.iter().all(|deed| deed.by == row[0].by && deed.by != By::Setup));
            self.deeds.remove(busy.unwrap_or(0));
        }
    }

    /// Notes the start or the end of a unit's program.
    pub fn unit(&mut self, at: u64, node: &str, unit: &OwnUnit) {
        let mut runs = Runs { node: node.to_owned(), latest: unit.clone(), earlier: Vec::new(), restarted: None };
        if let Some(index) = self.units.iter().position(|runs| runs.node == node && runs.latest.name == unit.name) {
            let Runs { latest, earlier, .. } = self.units.remove(index);
            if latest.settings == unit.settings {
                let is_retry = unit.phase == Phase::Started && matches!(latest.phase, Phase::Failed { .. });
                (runs.earlier, runs.restarted) = (earlier, is_retry.then_some((at, latest)));
            } else {
                let topic = Topic::Unit(node.to_owned(), unit.name.clone());
                self.deeds.retain(|deed| !deed.is_about(&|other| *other == topic));
                // Going back to the earlier settings explains no failure.
                if let Some(how) = difference(&latest.settings, &unit.settings).filter(|_| earlier != unit.settings) {
                    self.add(at, By::Program, topic, format!("restarted {} {how}", unit.name));
                    runs.earlier = latest.settings;
                }
            }
        }
        self.units.push(runs);
        self.units.drain(..self.units.len().saturating_sub(KEPT_MAX));
    }

    /// The failure after which a unit has only just been started again.
    pub(crate) fn failure_before(&self, now: u64, node: &str, name: &str) -> Option<&OwnUnit> {
        let runs = self.units.iter().find(|runs| runs.node == node && runs.latest.name == name)?;
        runs.restarted.as_ref().filter(|(at, _)| now < at + SETTLING).map(|(_, unit)| unit)
    }

    /// Whether there is a change with this topic.
    pub(crate) fn has(&self, topic: &Topic) -> bool {
        self.deeds.iter().any(|deed| deed.is_about(&|other| other == topic))
    }
}

impl Case<'_> {
    /// Names the latest change whose topic passes a test. Returns whether there is one.
    pub(crate) fn blame_change(&mut self, test: &dyn Fn(&Topic) -> bool, shown: Option<&str>) -> bool {
        let found = self.scene.journal().changes.deeds.iter().enumerate().rfind(|(_, deed)| deed.is_about(test));
        let Some((deed, (_, words))) = found.and_then(|found| Some((found, found.1.change()?))) else { return false };
        self.attribute(deed, words, shown);
        true
    }

    /// Names the latest write or deletion of a key. Returns whether there is one.
    pub(crate) fn blame_key(&mut self, key: &[u8], shown: Option<&str>) -> bool {
        let covers = |topic: &Topic| match topic {
            Topic::Written(written) => **written == *key,
            Topic::Deleted(range) => range.contains(key),
            _ => false,
        };
        self.blame_change(&covers, shown)
    }
}

fn difference(old: &[String], new: &[String]) -> Option<String> {
    let only = |all: &[String], others: &[String]| {
        let own = all.iter().filter(|one| !others.contains(one));
        listed(&own.map(|one| format!("`{}`", short(one, TEXT_MAX))).collect::<Vec<_>>())
    };
    Some(match (only(new, old).as_str(), only(old, new).as_str()) {
        ("", "") => return None,
        ("", removed) => format!("without {removed}"),
        (added, "") => format!("with {added}"),
        (added, removed) => format!("with {added} instead of {removed}"),
    })
}

/// `the key a`, `the keys that begin with a`
fn keys(key: &[u8], end: &[u8]) -> String {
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
pub(crate) fn permitted(permission: &Permission) -> String {
    let verb = match permission.perm_type {
        PermissionType::Read => "read",
        PermissionType::Write => "write",
        PermissionType::ReadWrite => "read and write",
    };
    format!("{verb} {}", keys(&permission.key, &permission.range_end))
}

fn describe(request: &Request) -> Option<(Topic, String)> {
    let grant = |user: &str, role: &str| Topic::Grant { user: user.to_owned(), role: role.to_owned() };
    Some(match request {
        Request::Put(it) => (Topic::Written(it.key.clone()), format!("wrote {}", keys(&it.key, &[]))),
        Request::DeleteRange(it) => {
            (Topic::Deleted(KeyRange::new(&it.key, &it.range_end)), format!("deleted {}", keys(&it.key, &it.range_end)))
        }
        Request::Compact(it) => (Topic::History, format!("compacted the history up to revision {}", it.revision)),
        Request::MemberAdd(it) => {
            let kind = if it.is_learner { "learner" } else { "member" };
            (Topic::Members, format!("added a {kind} with the peer URL {}", listed(&it.peer_urls)))
        }
        Request::MemberRemove(it) => (Topic::Members, format!("removed the member {:x}", it.id)),
        Request::AuthEnable(_) => (Topic::Authentication, "turned authentication on".to_owned()),
        Request::AuthDisable(_) => (Topic::Authentication, "turned authentication off".to_owned()),
        Request::UserAdd(it) => (Topic::Login(it.name.clone()), format!("added the user {}", it.name)),
        Request::UserDelete(it) => (Topic::Login(it.name.clone()), format!("deleted the user {}", it.name)),
        Request::UserChangePassword(it) => {
            (Topic::Login(it.name.clone()), format!("changed the password of {}", it.name))
        }
        Request::UserGrantRole(it) => {
            (grant(&it.user, &it.role), format!("gave the role {} to the user {}", it.role, it.user))
        }
        Request::UserRevokeRole(it) => {
            (grant(&it.name, &it.role), format!("took the role {} from the user {}", it.role, it.name))
        }
        Request::RoleDelete(it) => (Topic::DeletedRole(it.role.clone()), format!("deleted the role {}", it.role)),
        Request::RoleGrantPermission(it) => (
            Topic::Permissions(it.name.clone()),
            format!("granted the role {} permission to {}", it.name, permitted(&it.perm)),
        ),
        Request::RoleRevokePermission(it) => (
            Topic::Permissions(it.role.clone()),
            format!("took {} from the role {}", keys(&it.key, &it.range_end), it.role),
        ),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_client_does_not_push_out_other_changes() {
        let mut changes = Changes::default();
        changes.add(0, By::Command(1), Topic::History, String::new());
        for at in 0..2 * KEPT_MAX as u64 {
            changes.add(at, By::Command(2), Topic::Written(at.to_string().into()), String::new());
        }
        assert!(changes.deeds.len() == KEPT_MAX && changes.has(&Topic::History));
    }

    #[test]
    fn a_range_is_named_as_it_was_typed() {
        assert_eq!(keys(b"/a/", b"/a0"), "the keys that begin with /a/");
        assert_eq!(keys(b"a", b"c"), "the keys from a to c");
        assert_eq!(keys(b"\0", b"\0"), "all keys");
    }
}
