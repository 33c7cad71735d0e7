//! Sorts the servers into clusters, and gives each row of a member list its process.

use protocol::raft::{ListedMember, Membership};
use protocol::{MemberView, Power, RaftMember, RaftView, Role};
use std::cmp::Reverse;

/// An etcd server, whether it runs or not.
#[derive(Clone, Copy, Debug)]
pub struct Process<'a> {
    pub view: &'a MemberView,
    pub raft: &'a RaftMember,
}

impl<'a> Process<'a> {
    pub fn name(self) -> &'a str {
        &self.view.name
    }

    pub fn runs(self) -> bool {
        self.view.power == Power::Running
    }

    /// Whether it believes that it leads. It may have a successor without knowing.
    pub fn leads(self) -> bool {
        self.runs() && self.view.role == Role::Leader
    }

    /// Whether the network drops its messages to another server.
    pub fn is_cut_from(self, other: Self) -> bool {
        self.raft.cut_from.iter().any(|name| name == other.name())
    }

    /// Whether messages pass in both directions.
    pub fn is_linked_with(self, other: Self) -> bool {
        !self.is_cut_from(other) && !other.is_cut_from(self)
    }

    fn membership(self) -> &'a Membership {
        &self.raft.membership
    }

    /// Whether its member list has or had a row for another server.
    fn knows(self, other: Self) -> bool {
        let Membership { list, removed, .. } = self.membership();
        other.membership().id.is_some_and(|id| removed.contains(&id) || list.iter().any(|row| row.id == id))
    }
}

/// A row of the member list.
#[derive(Clone, Debug)]
pub struct Seat<'a> {
    pub row: ListedMember,
    pub process: Option<Process<'a>>,
}

impl Seat<'_> {
    /// A member only gets a name when it starts.
    pub fn name(&self) -> &str {
        match self.process {
            Some(process) => process.name(),
            None if self.row.name.is_empty() => "new",
            None => &self.row.name,
        }
    }

    /// Whether its server has ended with an error. Before its first start, that error was the one of a former member.
    pub fn has_failed(&self) -> bool {
        let has_failed = |process: Process<'_>| process.view.power == Power::Stopped && process.raft.has_failed;
        !self.row.name.is_empty() && self.process.is_some_and(has_failed)
    }
}

/// Whether a cluster can accept writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// A leader reaches a majority.
    Led { term: u64 },
    /// A majority could elect a leader.
    Electing,
    /// No running voter reaches more than so many voters, including itself.
    NoQuorum { connected: usize },
    /// No voter runs.
    Down,
}

/// The servers that share a member list.
#[derive(Clone, Debug)]
pub struct Cluster<'a> {
    pub id: u64,
    /// By name, with those that have never started last.
    pub seats: Vec<Seat<'a>>,
    pub removed: Vec<Process<'a>>,
    /// Whether any of its servers has a member list. Otherwise, the seats are only the servers themselves.
    pub is_listed: bool,
}

impl<'a> Cluster<'a> {
    /// The first of the servers has the most current member list.
    fn of(processes: &[Process<'a>]) -> Self {
        let current = processes[0].membership();
        let is_removed =
            |process: &Process<'_>| process.membership().id.is_some_and(|id| current.removed.contains(&id));
        let (removed, members): (Vec<_>, Vec<_>) = processes.iter().copied().partition(is_removed);

        let mut seats: Vec<Seat<'a>> =
            current.list.iter().map(|row| Seat { row: row.clone(), process: None }).collect();
        for process in members {
            let id = process.membership().id.unwrap_or_default();
            match seats.iter_mut().find(|seat| seat.row.id == id) {
                Some(seat) => seat.process = Some(process),
                None => {
                    let is_learner = process.view.role == Role::Learner;
                    let row = ListedMember { id, is_learner, ..ListedMember::default() };
                    seats.push(Seat { row, process: Some(process) });
                }
            }
        }
        Self { id: current.cluster_id.unwrap_or_default(), seats, removed, is_listed: !current.list.is_empty() }
    }

    /// The servers of its members.
    pub fn processes(&self) -> impl Iterator<Item = Process<'a>> {
        self.seats.iter().filter_map(|seat| seat.process)
    }

    pub fn voters(&self) -> impl Iterator<Item = &Seat<'a>> {
        self.seats.iter().filter(|seat| !seat.row.is_learner)
    }

    /// The number of voters that make a majority.
    pub fn quorum(&self) -> usize {
        self.voters().count() / 2 + 1
    }

    /// The leader with the highest term.
    pub fn leader(&self) -> Option<Process<'a>> {
        self.processes().filter(|process| process.leads()).max_by_key(|process| process.view.term)
    }

    pub fn health(&self) -> Health {
        let is_voting = |process: &Process<'_>| process.runs() && process.membership().id.is_some();
        let running: Vec<Process<'_>> = self.voters().filter_map(|seat| seat.process).filter(is_voting).collect();
        let reach = |one: Process<'_>| running.iter().filter(|other| one.is_linked_with(**other)).count();

        match (self.leader(), running.iter().map(|one| reach(*one)).max()) {
            (Some(leader), _) if reach(leader) >= self.quorum() => Health::Led { term: leader.view.term },
            (_, None) => Health::Down,
            (_, Some(connected)) if connected < self.quorum() => Health::NoQuorum { connected },
            _ => Health::Electing,
        }
    }
}

/// All servers of a world.
#[derive(Clone, Debug, Default)]
pub struct Clusters<'a> {
    /// Those that run come first, and of those the smallest, so that a server that you have just started is in sight.
    pub clusters: Vec<Cluster<'a>>,
    /// Those without data, or with an old copy of another one's, that no member list waits for.
    pub strays: Vec<Process<'a>>,
}

impl<'a> Clusters<'a> {
    /// Servers that `raft` does not have yet are left out.
    pub fn of(members: &'a [MemberView], raft: &'a RaftView) -> Self {
        let process = |view: &'a MemberView| {
            Some(Process { view, raft: raft.members.iter().find(|member| member.name == view.name)? })
        };
        let (with_data, without_data): (Vec<_>, Vec<_>) =
            members.iter().filter_map(process).partition(|process| process.membership().id.is_some());

        let (groups, mut strays) = group(with_data);
        let mut clusters: Vec<Cluster<'a>> = groups.iter().map(|group| Cluster::of(group)).collect();

        // A server that is joining, or has lost its data, is only known by its address.
        for process in without_data {
            let is_its_own = |seat: &&mut Seat<'a>| {
                seat.process.is_none()
                    && seat.row.peer_urls.iter().any(|url| process.membership().peer_urls.contains(url))
            };
            match clusters.iter_mut().flat_map(|cluster| &mut cluster.seats).find(is_its_own) {
                Some(seat) => seat.process = Some(process),
                None => strays.push(process),
            }
        }

        for cluster in &mut clusters {
            let order = |seat: &Seat<'_>| (seat.process.is_none() && seat.row.name.is_empty(), seat.name().to_owned());
            cluster.seats.sort_by_key(order);
        }
        clusters.sort_by_key(|cluster| {
            let is_down = matches!(cluster.health(), Health::Down);
            (is_down, cluster.seats.len(), cluster.processes().next().map(Process::name))
        });
        Self { clusters, strays }
    }
}

/// The servers of each cluster, the one with the most current member list first, and those that are left over.
///
/// The cluster ID is not enough: it is a hash of the flags, so two servers with the default flags have the same one.
/// They also have the same member ID, which no two members of a cluster have.
fn group(mut processes: Vec<Process<'_>>) -> (Vec<Vec<Process<'_>>>, Vec<Process<'_>>) {
    let mut groups: Vec<Vec<Process<'_>>> = Vec::new();
    let mut left_over = Vec::new();

    processes.sort_by_key(|process| process.view.power == Power::Stopped);
    for process in processes {
        let own = process.membership();
        let has_its_id = |group: &[Process<'_>]| group.iter().any(|other| other.membership().id == own.id);
        let is_related = |other: &Process<'_>| {
            let is_unknown = own.list.is_empty() || other.membership().list.is_empty();
            other.membership().cluster_id == own.cluster_id
                && (is_unknown || other.knows(process) || process.knows(*other))
        };

        let related = || groups.iter().enumerate().filter(|(_, group)| group.iter().any(is_related));
        let free = related().find(|(_, group)| !has_its_id(group)).map(|(index, _)| index);
        let is_replaced = related().next().is_some() && own.list.len() > 1 && process.view.power == Power::Stopped;
        match free {
            Some(index) => groups[index].push(process),
            None if is_replaced => left_over.push(process),
            None => groups.push(vec![process]),
        }
    }

    // After `--force-new-cluster`, the log of the survivor can be shorter than those of the members that it has removed.
    for group in &mut groups {
        group.sort_by_key(|process| Reverse((process.membership().removed.len(), process.membership().listed_at)));
    }
    (groups, left_over)
}
