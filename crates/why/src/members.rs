//! etcd: members that are down, the quorum, and alarms.

use crate::case::{Case, Fault};
use crate::changes::Topic;
use crate::processes::imposed;
use crate::scene::Member;
use crate::words::{count, quote};
use etcd::rpc::AlarmType;
use machine_api::by_hand::Phase;
use protocol::Power;

/// Explains why the process of a member is gone.
pub type Down = fn(&mut Case, &Member);

/// The faults of an etcd cluster whose members have no supervisor.
pub fn etcd(case: &mut Case) -> Fault {
    cluster(case, unsupervised, "etcdctl")
}

/// The members that the cluster still has, and how many of them vote.
fn current(case: &Case) -> (Vec<Member>, usize) {
    let mut members = case.scene.members();
    let known = members.iter().max_by_key(|member| member.view.applied).map(|member| member.view.members.clone());
    let known = known.unwrap_or_default();
    if known.is_empty() {
        let all = members.len();
        return (members, all);
    }
    members.retain(|member| known.iter().any(|one| one.id == member.view.id || one.name == member.view.name));
    (members, known.iter().filter(|one| !one.is_learner).count())
}

/// The names of the servers that still have a unit, but whose removal has left an even number of members.
fn removed(case: &Case, current: &[Member]) -> Vec<String> {
    let is_wanted =
        |member: &Member| current.len().is_multiple_of(2) && crate::units::of_member(case, member).is_some();
    let gone = case.scene.members().into_iter().filter(|member| current.iter().all(|one| one.name != member.name));
    gone.filter(|member| is_wanted(member) && !works(case, member)).map(|member| member.name).collect()
}

fn works(case: &Case, member: &Member) -> bool {
    case.scene.process(&member.name).is_some_and(|process| process.works())
}

/// Whether the cluster has a leader that a majority can reach.
pub fn has_quorum(case: &Case) -> bool {
    let (members, voters) = current(case);
    let voting = || members.iter().filter(|member| works(case, member) && member.view.role != "learner");
    voting().count() > voters / 2 && voting().any(|member| member.view.role == "leader")
}

/// The faults of an etcd cluster. `etcdctl` is that command with the options that it needs here.
pub fn cluster(case: &mut Case, down: Down, etcdctl: &str) -> Fault {
    let (members, voters) = current(case);
    let is_slow = |member: &Member| case.scene.process(&member.name).is_some_and(|process| process.slow_disk);
    let broken: Vec<&Member> = members.iter().filter(|member| !works(case, member) || is_slow(member)).collect();
    let working = members.iter().filter(|member| works(case, member) && member.view.role != "learner").count();
    let (needed, health) = (voters / 2 + 1, format!("{etcdctl} endpoint health --cluster"));
    let learners: Vec<&Member> = members.iter().filter(|member| member.view.role == "learner").collect();
    let removed = removed(case, &members);
    let question = if members.is_empty() {
        return None;
    } else if working < needed {
        let text = format!("A write needs a quorum of {needed} of the {voters} members of etcd, but it has {working}.");
        case.show(if voters == 1 { "The only member of etcd does not answer." } else { &text }, &health);
        "Why does etcd not accept writes?"
    } else if !has_quorum(case) {
        case.show("etcd has enough members, but no leader yet. An election usually takes a second or two.", &health);
        "Why does etcd not accept writes?"
    } else if let Some(member) = members.iter().find(|member| !member.view.alarms.is_empty()) {
        alarm(case, member, etcdctl);
        "Why does etcd not accept writes?"
    } else if !broken.is_empty() || working < voters || voters == 2 && !learners.is_empty() || !removed.is_empty() {
        let spare = working - needed;
        let margin = if spare == 0 { "no further one".to_owned() } else { format!("{spare} more") };
        case.show(
            &format!("etcd has a quorum with {working} of its {voters} members, and can lose {margin}."),
            &health,
        );
        "Why is etcd degraded?"
    } else {
        return None;
    };
    if !case.enter("etcd".into()) {
        return Some(question.into());
    }
    let absent = voters.saturating_sub(members.len());
    if absent > 0 {
        let text = format!("No server was started for {} in its list.", count(absent, "member"));
        case.show(&text, &format!("{etcdctl} member list -w table"));
    }
    for Member { name, .. } in &learners {
        let text = format!("the member {name} is a learner, and has no vote until you promote it.");
        case.show(&text, &format!("{etcdctl} member list -w table"));
    }
    for name in &removed {
        let text = format!("the server {name} still has its unit, but is no longer a member.");
        case.show(&text, &format!("{etcdctl} member list -w table"));
    }
    if absent + learners.len() + removed.len() > 0 {
        case.blame_change(&|topic| *topic == Topic::Members, None);
    }
    for member in broken {
        let shown = format!("{etcdctl} --endpoints {} endpoint status", member.client_url);
        if !imposed(case, &member.name, &format!("the member {}", member.name), &shown) {
            down(case, member);
        }
    }
    Some(question.into())
}

fn unsupervised(case: &mut Case, member: &Member) {
    let (name, title) = (&member.name, format!("the member {}", member.name));
    if case.scene.process(name).is_some_and(|process| process.power != Power::Stopped) {
        return;
    }
    let shown = format!("etcdctl --endpoints {} endpoint status", member.client_url);
    if let Some(unit) = crate::units::of_member(case, member).filter(|unit| unit.phase != Phase::Started) {
        case.show(&format!("{title} is not running."), &shown);
        crate::units::ended(case, &member.node, &unit);
    } else if let Some(failure) = &member.view.failure {
        case.show(&format!("{title} has ended with an error: {}", quote(failure)), &shown);
        crate::units::of_program(case, "etcd", &member.node);
    } else {
        case.show(&format!("{title} is not running."), &shown);
        if !case.blame_fault(name, &title, &[protocol::Fault::Stop, protocol::Fault::Kill])
            && !crate::units::of_program(case, "etcd", &member.node)
        {
            case.say("Kubarium has no record of what ended it.");
        }
    }
    case.blame_wipe(name, &member.data_dir);
}

fn alarm(case: &mut Case, member: &Member, etcdctl: &str) {
    let (view, list) = (&member.view, format!("{etcdctl} alarm list"));
    if view.alarms.iter().all(|alarm| alarm.alarm != AlarmType::NoSpace) {
        return case.show("The alarm CORRUPT is raised: the data of the members differs.", &list);
    }
    case.show("The alarm NOSPACE is raised. Until you disarm it, etcd only accepts reads and deletions.", &list);
    let [size, used, quota] = [view.db_size, view.db_size_in_use, member.quota].map(|bytes| bytes / 1_000);
    let status = format!("{etcdctl} endpoint status -w table");
    case.show(&format!("The database of {} has {size} kB, and its quota is {quota} kB.", member.name), &status);
    let live = case.stored("").iter().map(|kv| kv.key.len() + kv.value.len()).sum::<usize>() as i64 / 1_000;
    let text = if size < quota / 2 {
        "There is room again, but an alarm does not end by itself.".to_owned()
    } else if used < size / 2 {
        format!("Only {used} kB are in use. The file does not shrink until you defragment it.")
    } else if live < used / 2 {
        let first = view.compact_revision.max(1);
        format!(
            "The current keys need only {live} kB. The rest is history: the revisions {first} to {} are not compacted.",
            view.revision
        )
    } else {
        format!("The current keys need {live} kB, so only deleting keys or a larger quota makes room.")
    };
    case.show(&text, &format!("{etcdctl} endpoint status -w json"));
    let manifest = format!("{}/etcd.yaml", machine_api::MANIFESTS);
    let text = case.scene.journal().file(&member.node, &manifest).map(|text| String::from_utf8_lossy(text));
    if text.is_some_and(|text| text.contains("--quota-backend-bytes")) {
        case.blame_files(&member.node, &|path| path == manifest);
    }
    let weight = |kv: &etcd::rpc::KeyValue| kv.version.saturating_mul(kv.value.len() as i64) / 1_000;
    if let Some(kv) =
        case.stored("").into_iter().max_by_key(weight).filter(|kv| live < used / 2 && weight(kv) > used / 2)
    {
        let (key, size) = (String::from_utf8_lossy(&kv.key), kv.value.len() / 1_000);
        case.say(&format!("the key {key} has {size} kB, and has been written {}.", count(kv.version, "time")));
        case.blame_key(&kv.key, None);
    }
}
