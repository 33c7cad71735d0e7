//! The state of the members, as a moment keeps it and the page shows it.

use super::{Cluster, Member};
use etcd::server::View;
use protocol::{MemberView, Power, Role};
use sim::NodeId;

/// A summary of each member, sorted by name.
pub fn members(cluster: &Cluster) -> Vec<MemberView> {
    if let Some(past) = &cluster.past {
        return past.members.clone();
    }

    let all: Vec<View> = cluster.members().iter().map(|member| shown_view(cluster, member)).collect();
    let mut views: Vec<MemberView> =
        cluster.members().iter().zip(&all).map(|(member, view)| summarize(cluster, member, view, &all)).collect();
    views.sort_by(|a, b| a.name.cmp(&b.name));
    views
}

pub fn server_view(cluster: &Cluster, member: &Member) -> View {
    cluster.server(member.node).map(etcd::server::Server::view_with_disk).unwrap_or_default()
}

/// Whether a member is stopped, and its files have been removed.
pub fn has_lost_data(cluster: &Cluster, member: &Member) -> bool {
    member.lacks_files && !cluster.is_running(member.node)
}

/// A server's view, without a log that is no longer on its disk.
pub fn shown_view(cluster: &Cluster, member: &Member) -> View {
    let view = server_view(cluster, member);
    if !has_lost_data(cluster, member) {
        return view;
    }
    View {
        first_index: 0,
        last_index: 0,
        commit: 0,
        entries: Vec::new(),
        writing: Vec::new(),
        discarded: Vec::new(),
        ..view
    }
}

fn is_unlisted(member: &Member, view: &View, all: &[View]) -> bool {
    if view.id != 0 {
        return all.iter().any(|other| other.cluster == view.cluster && other.removed.contains(&view.id));
    }

    // A row gets its name when its member first starts.
    let mut rows = all.iter().flat_map(|other| &other.members).peekable();
    view.failure.is_none() && rows.peek().is_some() && rows.all(|row| !row.name.is_empty() && row.name != member.name)
}

/// The state of the process at a node.
pub fn power(cluster: &Cluster, node: NodeId) -> Power {
    if let Some(past) = &cluster.past {
        return past.power(node);
    }
    match cluster.sim.power(node) {
        Some(sim::Power::Running) => Power::Running,
        Some(sim::Power::Paused) => Power::Paused,
        _ => Power::Stopped,
    }
}

fn summarize(cluster: &Cluster, member: &Member, view: &View, all: &[View]) -> MemberView {
    let name = |id| name_of(view, id);
    MemberView {
        name: member.name.clone(),
        power: power(cluster, member.node),
        cut_off: member.condition.cut_outgoing && member.condition.cut_incoming,
        cut_outgoing: member.condition.cut_outgoing,
        cut_incoming: member.condition.cut_incoming,
        slow_disk: member.condition.slow_disk,
        clock_stopped: member.condition.stopped_clock,
        machine: cluster.machine_of(member),
        cluster_id: view.cluster,
        is_unlisted: is_unlisted(member, view, all),
        role: match view.role.as_str() {
            "leader" => Role::Leader,
            "candidate" => Role::Candidate,
            "pre-candidate" => Role::PreCandidate,
            "learner" => Role::Learner,
            _ => Role::Follower,
        },
        term: view.term,
        leader: name(view.leader),
        vote: name(view.vote),
        commit: view.commit,
        applied: view.applied,
        last_index: view.last_index,
        revision: view.revision,
        db_size: view.db_size,
    }
}

/// A member's name as this member knows it; the id of a member that has not published its name yet.
pub fn name_of(view: &View, id: u64) -> Option<String> {
    let known = view.members.iter().find(|member| member.id == id).map(|member| &member.name);
    match known {
        _ if id == 0 => None,
        Some(name) if !name.is_empty() => Some(name.clone()),
        _ => Some(format!("{id:x}")),
    }
}
