//! The state of etcd members at earlier times, reconstructed from their own notes in the trace.

use etcd::server::Note as EtcdNote;
use kube_runtime::Note;
use protocol::{MemberView, Power, Role};
use sim::{EventId, Kind};
use world::cluster::{Cluster, Member, view};

/// A state change that a member records in its notes.
#[derive(Clone, Copy)]
enum Change {
    Role(Role, u64),
    /// Entries were appended: the first and last index.
    Log(u64, u64),
    Commit(u64),
    /// Entries were applied: the last index, and the revision of the store before and after them.
    Applied(u64, i64, i64),
    Power(Power),
}

/// The members at each of these times, which are in ascending order.
pub(super) fn at(cluster: &Cluster, times: &[u64]) -> Vec<Vec<MemberView>> {
    let mut changes: Vec<(u64, sim::NodeId, Change)> = Vec::new();
    for record in cluster.sim.trace().since(EventId(0)) {
        let change = match &record.kind {
            Kind::Note(Note::Etcd(note)) => match note {
                EtcdNote::Became { role, term } => Change::Role(role_of(*role), *term),
                EtcdNote::Appended { first, last, .. } => Change::Log(*first, *last),
                EtcdNote::Committed { index } => Change::Commit(*index),
                EtcdNote::Applied { index, revision, before } => Change::Applied(*index, *before, *revision),
                _ => continue,
            },
            Kind::Started => Change::Power(Power::Running),
            Kind::Ended { .. } => Change::Power(Power::Stopped),
            _ => continue,
        };
        changes.push((record.at.as_micros(), record.node, change));
    }
    let now = view::members(cluster);
    let then = |time: &u64| now.iter().map(|view| earlier(cluster.find(&view.name), view, &changes, *time)).collect();
    times.iter().map(then).collect()
}

/// One member at an earlier time. Whatever it has not noted since then is unchanged.
fn earlier(member: Option<&Member>, now: &MemberView, changes: &[(u64, sim::NodeId, Change)], time: u64) -> MemberView {
    let mut view = now.clone();
    let Some(member) = member else { return view };
    let own = || changes.iter().filter(|(_, node, _)| *node == member.node);
    let (mut role, mut log, mut commit, mut power) = (None, None, None, None);
    let mut applied = None;
    for (_, _, change) in own().filter(|(at, ..)| *at <= time) {
        match *change {
            Change::Role(now, term) => role = Some((now, term)),
            Change::Log(_, last) => log = Some(last),
            Change::Commit(index) => commit = Some(index),
            Change::Applied(index, _, revision) => applied = Some((index, revision)),
            Change::Power(now) => power = Some(now),
        }
    }
    // The first note after that time contains the previous state.
    for (_, _, change) in own().filter(|(at, ..)| *at > time) {
        match *change {
            Change::Role(_, term) => role = role.or(Some((Role::Follower, term.saturating_sub(1)))),
            Change::Log(first, _) => log = log.or(Some(first.saturating_sub(1))),
            Change::Commit(index) => commit = commit.or(Some(index.saturating_sub(1))),
            Change::Applied(index, before, _) => applied = applied.or(Some((index.saturating_sub(1), before))),
            Change::Power(Power::Running) => power = power.or(Some(Power::Stopped)),
            Change::Power(_) => power = power.or(Some(Power::Running)),
        }
    }
    (view.role, view.term) = role.unwrap_or((view.role, view.term));
    view.last_index = log.unwrap_or(view.last_index);
    view.commit = commit.unwrap_or(view.commit).min(view.last_index);
    (view.applied, view.revision) = applied.unwrap_or((view.applied, view.revision));
    view.power = power.unwrap_or(view.power);
    view
}

fn role_of(role: raft::Role) -> Role {
    match role {
        raft::Role::Follower => Role::Follower,
        raft::Role::Candidate => Role::Candidate,
        raft::Role::Leader => Role::Leader,
        raft::Role::PreCandidate => Role::PreCandidate,
    }
}
