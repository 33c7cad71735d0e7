//! etcd: members that are down, the quorum, and alarms.

use crate::agreement::Audience;
use crate::case::{Answer, Case, Visit};
use crate::changes::Topic;
use crate::etcdctl::Etcdctl;
use crate::processes::{self, Component, Role, imposed};
use crate::scene::{CutLink, Member};
use crate::verdict::{Fault, Verdict};
use crate::{agreement, exits, restores, units};
use etcd::rpc::{AlarmType, KeyValue};
use machine_api::by_hand::Phase;
use protocol::{Fault as Press, Subject};

/// About the cluster that an [`Etcdctl`] reaches. Sizes are in kB.
pub enum Cause {
    NoServer,
    Fine,
    /// The members that vote are fine, but a learner was never started.
    VotersFine,
    /// No server has joined for the learner with this peer URL.
    UnstartedLearner(String),
    DataUnchecked,
    /// The names of stopped servers that are not on the member list.
    Outsiders(Vec<String>),
    NoQuorum {
        voters: usize,
        working: usize,
        needed: usize,
    },
    /// Enough members work, but cut links keep each from a quorum.
    Divided {
        voters: usize,
        needed: usize,
    },
    NoLeader,
    LeaderReaches {
        leader: String,
        reached: usize,
        voters: usize,
    },
    CutLinks(Vec<CutLink>),
    Degraded {
        voters: usize,
        working: usize,
        spare: usize,
    },
    NotStarted {
        members: usize,
    },
    Learner(String),
    Removed(String),
    RestoredByOldTool,
    Corrupt,
    NoSpace,
    Database {
        member: String,
        size: i64,
        quota: i64,
    },
    StaleAlarm,
    Fragmented {
        used: i64,
    },
    History {
        live: i64,
        first: i64,
        last: i64,
    },
    Full {
        live: i64,
    },
    BusyKey(KeyValue),
}

/// Explains why the process of a member is gone.
pub type Down = fn(&mut Case, &Member, &Component);

/// Whatever is wrong in a world with only etcd.
pub fn overview(case: &mut Case) -> Answer {
    let etcdctl = &Etcdctl::of_cluster(case, false);
    let fault = etcd(case)
        .or_else(|| case.scene.units().iter().find_map(|(node, unit)| units::failed(case, node, unit)))
        .or_else(|| exits::latest(case))
        .or_else(|| agreement::examine(case, etcdctl))
        .or_else(|| restores::unused(case, &case.scene.restore_chains()));
    if case.scene.members().is_empty() && fault.is_none() {
        case.about(etcdctl, Cause::NoServer);
    } else if fault.is_none() {
        fine(case);
    }
    case.close(Subject::default(), fault.unwrap_or(Verdict::EtcdFine))
}

/// Says that all members run, and why a stopped server does not contradict that.
pub fn fine(case: &mut Case) {
    let etcdctl = &Etcdctl::of_cluster(case, false);
    let (members, _) = current(case);
    let is_outsider = |server: &Member| !server.view.running && members.iter().all(|member| member.name != server.name);
    let outsiders: Vec<String> =
        case.scene.members().into_iter().filter(is_outsider).map(|server| server.name).collect();

    let listed = members.iter().max_by_key(|member| member.view.applied).map_or(&[][..], |it| &it.view.members);
    let unstarted: Vec<String> = listed
        .iter()
        .filter(|entry| entry.is_learner && members.iter().all(|member| member.view.id != entry.id))
        .map(|entry| entry.peer_urls.join(","))
        .collect();

    case.about(etcdctl, if unstarted.is_empty() { Cause::Fine } else { Cause::VotersFine });
    for url in unstarted {
        case.about(etcdctl, Cause::UnstartedLearner(url));
    }
    if !outsiders.is_empty() {
        case.about(etcdctl, Cause::Outsiders(outsiders));
    }
    case.about(etcdctl, Cause::DataUnchecked);
}

/// The faults of an etcd cluster whose members have no supervisor.
pub fn etcd(case: &mut Case) -> Fault {
    cluster(case, unsupervised, &Etcdctl::of_cluster(case, false))
}

/// The members that the cluster still has, and how many of them vote.
pub fn current(case: &Case) -> (Vec<Member>, usize) {
    let mut members = case.scene.members();
    let known = members.iter().max_by_key(|member| member.view.applied).map(|member| member.view.members.clone());
    let known = known.unwrap_or_default();
    if known.is_empty() {
        let all = members.len();
        return (members, all);
    }
    members.retain(|member| known.iter().any(|one| one.id == member.view.id || one.name == member.view.name));
    // Servers that were started with the default flags share their name and ID, but each is a cluster of its own.
    if known.len() == 1 {
        let furthest = members.into_iter().max_by_key(|member| (member.view.running, member.view.applied));
        members = furthest.into_iter().collect();
    }
    (members, known.iter().filter(|one| !one.is_learner).count())
}

/// The names of the servers that still have a unit, but whose removal has left an even number of members.
fn removed(case: &Case, current: &[Member]) -> Vec<String> {
    let is_wanted = |member: &Member| current.len().is_multiple_of(2) && units::of_member(case, member).is_some();
    let gone = case.scene.members().into_iter().filter(|member| current.iter().all(|one| one.name != member.name));
    gone.filter(|member| is_wanted(member) && !works(case, member)).map(|member| member.name).collect()
}

pub fn works(case: &Case, member: &Member) -> bool {
    case.scene.process(&member.name).is_some_and(|process| process.works())
}

/// The cut links between these members.
fn cut_links(case: &Case, members: &[Member]) -> Vec<CutLink> {
    let is_member = |name: &str| members.iter().any(|member| member.name == name);
    case.scene.cut_links().into_iter().filter(|link| is_member(&link.one) && is_member(&link.other)).collect()
}

/// A voting member that works, and how many of those it reaches, including itself.
struct Voter<'a> {
    member: &'a Member,
    reached: usize,
}

fn working_voters<'a>(case: &Case, members: &'a [Member]) -> Vec<Voter<'a>> {
    let links = cut_links(case, members);
    let working: Vec<&Member> = members.iter().filter(|member| works(case, member) && !member.is_learner()).collect();
    let reaches = |one: &Member, other: &Member| !links.iter().any(|link| link.joins(&one.name, &other.name));

    let voter = |member| Voter { member, reached: working.iter().filter(|other| reaches(member, other)).count() };
    working.iter().copied().map(voter).collect()
}

/// Whether the cluster has a leader that a majority can reach.
pub fn has_quorum(case: &Case) -> bool {
    let (members, voters) = current(case);
    working_voters(case, &members).iter().any(|voter| voter.member.is_leader() && voter.reached > voters / 2)
}

/// The faults of an etcd cluster.
pub fn cluster(case: &mut Case, down: Down, etcdctl: &Etcdctl) -> Fault {
    let (members, voters) = current(case);
    // A member with a stopped clock starts no election, but it still votes and stores entries.
    let is_impaired = |member: &Member| {
        case.scene.process(&member.name).is_some_and(|process| process.slow_disk || process.stopped_clock)
    };
    let broken: Vec<&Member> = members.iter().filter(|member| !works(case, member) || is_impaired(member)).collect();
    let (voting, links) = (working_voters(case, &members), cut_links(case, &members));
    let (working, needed) = (voting.len(), voters / 2 + 1);
    let leader = voting.iter().find(|voter| voter.member.is_leader() && voter.reached >= needed);
    let learners: Vec<&Member> = members.iter().filter(|member| member.is_learner()).collect();
    let removed = removed(case, &members);
    let verdict = if members.is_empty() {
        return None;
    } else if working < needed {
        case.about(etcdctl, Cause::NoQuorum { voters, working, needed });
        Verdict::NoWrites
    } else if voting.iter().all(|voter| voter.reached < needed) {
        case.about(etcdctl, Cause::Divided { voters, needed });
        Verdict::NoWrites
    } else if leader.is_none() {
        if agreement::loopback(case, etcdctl, Audience::Peers)
            .or_else(|| agreement::handshakes(case, etcdctl))
            .or_else(|| agreement::moved(case, etcdctl))
            .is_none()
        {
            case.about(etcdctl, Cause::NoLeader);
        }
        Verdict::NoWrites
    } else if let Some(member) = fullest_under_alarm(&members) {
        alarm(case, member, etcdctl);
        Verdict::NoWrites
    } else if let Some(Voter { member, reached }) = leader.filter(|_| !links.is_empty()) {
        case.about(etcdctl, Cause::LeaderReaches { leader: member.name.clone(), reached: *reached, voters });
        Verdict::Degraded
    } else if !broken.is_empty() || working < voters || voters == 2 && !learners.is_empty() || !removed.is_empty() {
        case.about(etcdctl, Cause::Degraded { voters, working, spare: working - needed });
        Verdict::Degraded
    } else {
        return None;
    };
    if !case.enter(Visit::Etcd) {
        return Some(verdict);
    }
    let absent = voters.saturating_sub(members.len() - learners.len());
    if absent > 0 {
        case.about(etcdctl, Cause::NotStarted { members: absent });
        if !exits::of_removed(case) {
            exits::latest(case);
        }
    }
    learners.iter().for_each(|learner| case.about(etcdctl, Cause::Learner(learner.name.clone())));
    removed.iter().for_each(|name| case.about(etcdctl, Cause::Removed(name.clone())));
    if absent + learners.len() + removed.len() > 0 {
        case.blame_change(&|topic| *topic == Topic::Members);
    }
    if !links.is_empty() {
        case.about(etcdctl, Cause::CutLinks(links.clone()));
        links.iter().for_each(|link| case.blame_cut(link));
    }
    for member in broken {
        let component = Component::member(member, etcdctl);
        if !imposed(case, &component) {
            down(case, member, &component);
        }
        if member.view.failure.as_deref() == Some(machine_api::UNKNOWN_MEMBER) {
            case.about(etcdctl, Cause::RestoredByOldTool);
        }
    }
    Some(verdict)
}

fn unsupervised(case: &mut Case, member: &Member, component: &Component) {
    if case.is_alive(component) {
        return;
    }
    if let Some(unit) = units::of_member(case, member).filter(|unit| unit.phase != Phase::Started) {
        case.about(component, processes::Cause::NotRunning);
        units::ended(case, &member.node, &unit);
    } else if let Some(error) = member.view.failure.clone() {
        case.about(component, processes::Cause::Ended { error });
        units::of_program(case, Role::Etcd, &member.node);
    } else {
        case.about(component, processes::Cause::NotRunning);
        if !exits::of_member(case, member)
            && !case.blame_fault(component, &[Press::Stop, Press::Kill])
            && !units::of_program(case, Role::Etcd, &member.node)
            && exits::latest(case).is_none()
        {
            case.about(component, processes::Cause::NoRecordOfEnd);
        }
    }
    case.blame_wipe(&member.name, &member.data_dir);
}

/// Each member has its own file and its own quota, and the one with the least room raises the alarm for all.
fn fullest_under_alarm(members: &[Member]) -> Option<&Member> {
    let alarmed = members.iter().filter(|member| !member.view.alarms.is_empty());
    alarmed.min_by_key(|member| member.quota.saturating_sub(member.view.db_size))
}

fn alarm(case: &mut Case, member: &Member, etcdctl: &Etcdctl) {
    let view = &member.view;
    if view.alarms.iter().all(|alarm| alarm.alarm != AlarmType::NoSpace) {
        return case.about(etcdctl, Cause::Corrupt);
    }
    case.about(etcdctl, Cause::NoSpace);
    let [size, used, quota] = [view.db_size, view.db_size_in_use, member.quota].map(|bytes| bytes / 1_000);
    case.about(etcdctl, Cause::Database { member: member.name.clone(), size, quota });
    let live = case.stored("").iter().map(|kv| kv.key.len() + kv.value.len()).sum::<usize>() as i64 / 1_000;
    let cause = if size < quota / 2 {
        Cause::StaleAlarm
    } else if used < size / 2 {
        Cause::Fragmented { used }
    } else if live < used / 2 {
        Cause::History { live, first: view.compact_revision.max(1), last: view.revision }
    } else {
        Cause::Full { live }
    };
    case.about(etcdctl, cause);
    let manifest = format!("{}/etcd.yaml", machine_api::MANIFESTS);
    let text = case.scene.journal().file(&member.node, &manifest).map(|text| String::from_utf8_lossy(text));
    if text.is_some_and(|text| text.contains("--quota-backend-bytes")) {
        case.blame_files(&member.node, &|path| path == manifest);
    }
    let weight = |kv: &KeyValue| kv.version.saturating_mul(kv.value.len() as i64) / 1_000;
    if let Some(kv) =
        case.stored("").into_iter().max_by_key(weight).filter(|kv| live < used / 2 && weight(kv) > used / 2)
    {
        case.about(etcdctl, Cause::BusyKey(kv.clone()));
        case.blame_key(&kv.key);
    }
}
