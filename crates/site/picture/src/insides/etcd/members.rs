//! Which members of etcd have a write, and whether they can store more.

use super::super::elements::{div, pressable, span};
use super::super::{Action, Node};
use crate::labels::cut;
use protocol::decisions::{PendingWrite, Revisions};
use protocol::{MemberView, Power, Role};

fn quorum(store: &Revisions) -> usize {
    store.voters / 2 + 1
}

fn is_reachable(member: &MemberView) -> bool {
    member.power == Power::Running && !member.cut_incoming && !member.cut_outgoing
}

pub fn has_majority(store: &Revisions) -> bool {
    store.members.iter().filter(|member| member.role != Role::Learner && is_reachable(member)).count() >= quorum(store)
}

/// Why etcd accepts no writes.
pub fn trouble(store: &Revisions) -> Option<String> {
    if !has_majority(store) {
        return Some("No majority of the members is reachable, so etcd commits no more writes.".into());
    }
    let alarm = store.alarms.first()?;
    Some(format!("The alarm {alarm} is raised, so etcd refuses new values until you remove its cause and disarm it."))
}

/// The write that waits for a majority. In Kubernetes, some heartbeat always does, so it only counts if it is stuck.
pub(super) fn stuck(store: &Revisions) -> Option<&PendingWrite> {
    store.pending.as_ref().filter(|_| store.voters > 1 && (!store.has_kubernetes || !has_majority(store)))
}

pub(super) fn pending(store: &Revisions, write: &PendingWrite) -> Vec<Node> {
    let what = span("", &format!("{}: no revision yet", cut(&write.description, 100)));
    vec![what, list(store, "Not committed", |member| Some(write.holders.contains(&member.name)))]
}

/// The members that have a revision; `None` for a single member.
pub(super) fn holders(store: &Revisions, revision: i64) -> Option<Node> {
    // Even an empty store is at revision 1.
    let has_write =
        |member: &MemberView| (member.revision > 0 || member.last_index == 0).then_some(member.revision >= revision);
    (store.voters > 1).then(|| list(store, "Committed", has_write))
}

/// `has_write` is `None` for a member of which that is not known.
fn list(store: &Revisions, result: &str, has_write: impl Fn(&MemberView) -> Option<bool>) -> Node {
    let entry = |member: &MemberView| {
        let state = match (member.power, member.role) {
            (Power::Stopped, _) => "stopped",
            (Power::Paused, _) => "paused",
            _ if !is_reachable(member) => "cut off",
            (_, Role::Leader) => "leader",
            (_, Role::Follower) => "follower",
            (_, Role::Learner) => "learner",
            (_, Role::Candidate | Role::PreCandidate) => "seeks votes",
        };
        let (tone, sign, holding) = match has_write(member) {
            Some(true) => ("in-good", "✓", "has the write"),
            None => ("", "?", "may have it on disk"),
            Some(false) if is_reachable(member) => ("in-missing", "", "does not have it"),
            Some(false) => ("in-bad", "✕", "cannot get it"),
        };
        let tick = span(&format!("in-tick {tone}"), sign).with("role", "img").with("aria-label", holding);
        let name = pressable(span("in-clipped", &member.name), Action::Open(member.part()));
        div("writes-member", vec![tick, name, span("in-note", state)])
    };

    let rule = span("", &format!("{result}: needs {} of {}", quorum(store), store.voters));
    div("writes-members", store.members.iter().map(entry).chain([rule]).collect())
}
