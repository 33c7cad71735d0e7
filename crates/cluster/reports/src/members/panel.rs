//! The panels of processes, and what the Raft view shows of a member's log and peers.

use etcd::server::{EntryView, Outcome, View};
use protocol::raft::EntryOutcome;
use protocol::{Details, Fact, LogEntry, Part, PeerView, Power};
use sim::NodeId;
use world::cluster::condition::Condition;
use world::cluster::view::{name_of, power, shown_view};
use world::cluster::{Cluster, Member};

/// The most log lines in a panel.
pub(crate) const LINES_MAX: usize = 100;

/// The panel of a member; `None` if the simulation has no such component.
pub fn details(world: &world::World, component: &str) -> Option<Details> {
    let cluster = world.cluster();
    let member = cluster.find(component)?;
    let view = shown_view(cluster, member);
    let lines = view.log.iter().rev().take(LINES_MAX).rev();
    Some(Details {
        component: Part::Member(member.name.clone()),
        facts: facts(cluster, member, &view),
        flags: match world.invocation_of(member.node) {
            Some(invocation) => invocation.arguments.iter().skip(1).cloned().collect(),
            None => main_flags(member, cluster.server(member.node)?.config()),
        },
        lines: lines.map(|line| format!("{} {} {}", clock(line.at), line.level, line.text)).collect(),
    })
}

/// The panel of a process while the views show the past, of which only its state is known.
pub fn past_details(cluster: &Cluster, component: &Part) -> Option<Details> {
    let node = cluster.past.as_ref().and(cluster.node(&component.to_string()))?;
    let (_, condition) = cluster.conditions().find(|(of, _)| *of == node)?;
    let facts = [("Process", process(cluster, node, condition)), ("Details and log", "only known for now".into())];
    let facts = facts.map(|(name, value)| Fact { name: name.into(), value }).into();
    Some(Details { component: component.clone(), facts, ..Details::default() })
}

/// The member's view of its peers, if it is the leader.
pub(crate) fn peers(view: &View) -> Vec<PeerView> {
    let others = view.progress.iter().filter(|progress| progress.member != view.id);
    let peer = |progress: &etcd::server::ProgressView| PeerView {
        name: name_of(view, progress.member).unwrap_or_default(),
        state: progress.state.trim_start_matches("State").to_ascii_lowercase(),
        matched: progress.matched,
        next: progress.next,
        active: progress.state != "StateProbe",
    };
    others.map(peer).collect()
}

/// Entries of a member's log, of which those up to the index `commit` are committed.
pub(crate) fn entries(entries: &[EntryView], commit: u64) -> Vec<LogEntry> {
    let entry = |entry: &EntryView| LogEntry {
        index: entry.index,
        term: entry.term,
        text: entry.words.clone(),
        committed: entry.index <= commit,
        value: entry.value.clone(),
        outcome: entry.outcome.clone().map(|outcome| match outcome {
            Outcome::Done => EntryOutcome::Done,
            Outcome::SecondBranch => EntryOutcome::SecondBranch,
            Outcome::Refused(reason) => EntryOutcome::Refused(reason),
        }),
    };
    entries.iter().map(entry).collect()
}

/// World time in log format: minutes, seconds, milliseconds.
fn clock(micros: u64) -> String {
    let millis = micros / 1000;
    format!("{:02}:{:02}.{:03}", millis / 60_000, millis / 1000 % 60, millis % 1000)
}

fn facts(cluster: &Cluster, member: &Member, view: &View) -> Vec<Fact> {
    let mut facts = Vec::new();
    let mut fact = |name: &str, value: String| facts.push(Fact { name: name.into(), value });
    fact("Process", process(cluster, member.node, member.condition));
    if let Some(failure) = &view.failure {
        fact("Ended by itself", failure.clone());
    }
    facts
}

/// The main settings of a member that does not run in a pod, as flags.
fn main_flags(member: &Member, config: &etcd::server::Config) -> Vec<String> {
    vec![
        format!("--name={}", config.name),
        format!("--data-dir={}", member.data_dir),
        format!("--advertise-client-urls={}", config.advertise_client_urls.join(",")),
        format!("--initial-advertise-peer-urls={}", config.advertise_peer_urls.join(",")),
        format!("--heartbeat-interval={}", config.heartbeat.0 / 1000),
        format!("--election-timeout={}", config.election.0 / 1000),
        format!("--quota-backend-bytes={}", config.quota_backend_bytes),
    ]
}

/// Describes the state of a process: whether it runs, and the conditions imposed on it.
pub(crate) fn process(cluster: &Cluster, node: NodeId, condition: Condition) -> String {
    let mut state = match power(cluster, node) {
        Power::Running => "running",
        Power::Paused => "paused",
        Power::Stopped => "stopped",
    }
    .to_owned();
    let network = match (condition.cut_outgoing, condition.cut_incoming) {
        (true, true) => Some("cut off from the network"),
        (true, false) => Some("nothing it sends arrives"),
        (false, true) => Some("nothing arrives at it"),
        (false, false) => None,
    };
    let disk = condition.slow_disk.then_some("slow disk");
    let clock = condition.stopped_clock.then_some("clock stopped");
    for trouble in [network, disk, clock].into_iter().flatten() {
        state.push_str(", ");
        state.push_str(trouble);
    }
    state
}
