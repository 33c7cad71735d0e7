//! Finds the events for the timeline, by comparing nodes, pods and processes with the last sample.

use crate::stored::objects::workload;
use calendar::micros::SECOND;
use etcd::{Bytes, store::Store};
use kube_api::Object;
use kube_runtime::client::pods::{condition, is};
use kube_runtime::journal::Fate;
use protocol::timeline::{Event, NAMESPACE, Placement, PodChange, Pods, Requests, SERVICE};
use protocol::{Power, Program};
use std::collections::VecDeque;
use std::net::SocketAddrV4;
use world::cluster::quiet::written;
use world::cluster::registry::{object, read, store};
use world::cluster::{Cluster, view};
use world::records::history::Witness;
use world::traffic;

/// For this many seconds, the outcome of a request may still be open.
const OPEN_SECONDS: u64 = 4;
/// The most seconds with requests that are remembered.
const SECONDS_MAX: usize = 1_800;

/// The objects of a kind, sorted by key, each with the revision at which it was read.
type Seen<T> = Vec<(Bytes, i64, T)>;

/// What the last sample has found.
#[derive(Default)]
pub struct Sample {
    revision: i64,
    /// The last record of the trace that was read, and whether it had a write that may not have been stored yet.
    record: u64,
    is_writing: bool,
    /// Names and readiness.
    nodes: Seen<(String, bool)>,
    /// Each pod with its latest change.
    pods: Seen<Pods>,
    processes: Vec<(sim::NodeId, bool)>,
    counted: u64,
    /// The latest address of the stories' Service, to which its visitors go even after it is deleted.
    website: Option<SocketAddrV4>,
}

impl Witness for Sample {
    fn events(&mut self, cluster: &Cluster, events: &mut Vec<Event>) -> bool {
        self.compare_processes(cluster, events);
        let is_writing = written(cluster, &mut self.record).is_some();
        self.is_writing |= is_writing;
        let Some(store) = store(cluster).filter(|store| store.revision() != self.revision) else { return false };
        self.revision = store.revision();
        let node = |node: &Object, _: Option<&(String, bool)>| (node.name().to_owned(), is(node, "Ready"));
        compare(store, "/registry/minions/", &mut self.nodes, &node, &mut |old, new| {
            if let Some((name, is_ready)) = new.filter(|new| new.1 != old.is_some_and(|old| old.1)).cloned() {
                events.push(Event::Node { name, is_ready });
            }
        });
        events.extend(self.compare_pods(store).into_iter().map(Event::Pods));
        std::mem::replace(&mut self.is_writing, is_writing)
    }

    fn pods(&self) -> usize {
        self.pods.len()
    }

    fn count(
        &mut self,
        cluster: &Cluster,
        now: u64,
        requests: &mut VecDeque<Requests>,
        visits: &mut VecDeque<Requests>,
    ) {
        if std::mem::replace(&mut self.counted, now / SECOND) == now / SECOND {
            return;
        }
        let first = (now / SECOND).saturating_sub(OPEN_SECONDS);
        for seconds in [&mut *requests, &mut *visits] {
            seconds.truncate(seconds.partition_point(|of| of.second < first));
        }

        let recent = traffic::requests(cluster, first * SECOND);
        if !recent.is_empty() {
            self.website = traffic::address_of(cluster, NAMESPACE, SERVICE).or(self.website);
        }
        for request in recent {
            // The address of a deleted Service has no rule any more.
            let is_for_service = request.ruled.is_some() || matches!(request.last.passage.fate, Fate::Astray);
            let is_internal = request.is_query() || matches!(request.last.passage.fate, Fate::ApiServer);
            let Some((_, outcome)) = request.outcome(now).filter(|_| is_for_service && !is_internal) else { continue };
            add_request(requests, request.at() / SECOND, outcome.is_ok());
            if Some(request.first.passage.asked) == self.website {
                add_request(visits, request.at() / SECOND, outcome.is_ok());
            }
        }
    }
}

/// Counts a request of the latest second, or of a later one.
fn add_request(seconds: &mut VecDeque<Requests>, second: u64, is_answered: bool) {
    let (answered, failed) = (is_answered.into(), (!is_answered).into());
    match seconds.back_mut().filter(|last| last.second == second) {
        Some(last) => (last.answered, last.failed) = (last.answered + answered, last.failed + failed),
        None => seconds.push_back(Requests { second, answered, failed }),
    }
    seconds.drain(..seconds.len().saturating_sub(SECONDS_MAX));
}

impl Sample {
    fn compare_processes(&mut self, cluster: &Cluster, events: &mut Vec<Event>) {
        let before = std::mem::take(&mut self.processes);
        for component in cluster.components() {
            if Program::CONTROL_PLANE.iter().any(|program| component.name.starts_with(program.name())) {
                let runs = view::power(cluster, component.node) != Power::Stopped;
                if before.contains(&(component.node, !runs)) {
                    events.push(Event::Process { process: component.name.as_str().into(), runs });
                }
                self.processes.push((component.node, runs));
            }
        }
    }

    fn compare_pods(&mut self, store: &Store) -> Vec<Pods> {
        let mut changes = Vec::new();
        compare(store, "/registry/pods/", &mut self.pods, &pod, &mut |old, new| match (old, new) {
            (None, Some(new)) => {
                changes.push(Pods { change: PodChange::Created, ..new.clone() });
                changes.extend((new.change != PodChange::Created).then(|| new.clone()));
            }
            (Some(old), Some(new)) if old.change != new.change => changes.push(new.clone()),
            (Some(old), None) if !matches!(old.change, PodChange::Deleted | PodChange::Evicted) => {
                changes.push(Pods { change: PodChange::Deleted, ..old.clone() });
            }
            _ => {}
        });
        // The mark of a lost node stands for its pods, too.
        let is_lost = |pods: &Pods| {
            pods.change == PodChange::Unready
                && self.nodes.iter().any(|(.., (name, is_ready))| !is_ready && pods.first.node.as_ref() == Some(name))
        };
        changes.retain(|pods| !pods.namespace.starts_with("kube-") && !is_lost(pods));
        changes.sort_by(|a, b| a.change.cmp(&b.change));
        changes
    }
}

/// Is told the old and the new state of an object.
type Changed<'a, T> = &'a mut dyn FnMut(Option<&T>, Option<&T>);

/// Reads a folder again, and reports each object that is new, has changed or is gone.
fn compare<T>(
    store: &Store,
    folder: &str,
    seen: &mut Seen<T>,
    state: &dyn Fn(&Object, Option<&T>) -> T,
    changed: Changed<T>,
) {
    let mut before = std::mem::take(seen).into_iter().peekable();
    for kv in read(store, folder, 0).0 {
        if let Some(same) = before.next_if(|(key, revision, _)| *revision == kv.mod_revision && *key == kv.key) {
            seen.push(same);
            continue;
        }
        // An object that was created after the last look only has the name of the old one.
        while let Some((.., gone)) = before.next_if(|(key, at, _)| (key, *at) < (&kv.key, kv.create_revision)) {
            changed(Some(&gone), None);
        }
        let old = before.next_if(|(key, ..)| *key == kv.key);
        if old.as_ref().is_some_and(|(_, revision, _)| *revision == kv.mod_revision) {
            seen.extend(old);
        } else if let Some(object) = object(&kv.value) {
            let old = old.as_ref().map(|(.., old)| old);
            let new = state(&object, old);
            changed(old, Some(&new));
            seen.push((kv.key, kv.mod_revision, new));
        }
    }
    before.for_each(|(.., gone)| changed(Some(&gone), None));
}

/// A pod with its latest change. Attempts to start a failing pod are none until one succeeds.
fn restarts(pod: &Object) -> bool {
    pod.text("/spec/restartPolicy") == "Always"
}

fn pod(pod: &Object, before: Option<&Pods>) -> Pods {
    let change = match before.map(|before| &before.change) {
        Some(last @ (PodChange::Evicted | PodChange::Deleted)) => last.clone(),
        _ if is(pod, "DisruptionTarget") || pod.text("/status/reason") == "Evicted" => PodChange::Evicted,
        _ if pod.is_terminating() => PodChange::Deleted,
        _ if pod.text("/status/phase") == "Succeeded" => PodChange::Completed,
        _ if is(pod, "Ready") => PodChange::Ready,
        Some(failing @ PodChange::Failing(_)) => failing.clone(),
        _ if is_failing(pod) => PodChange::Failing(kube_api::pods::summary(pod).reason),
        _ if condition(pod, "PodScheduled").is_some_and(|of| of["reason"] == "Unschedulable") => {
            PodChange::Unschedulable
        }
        // The phase follows a moment later.
        Some(PodChange::Ready) if kube_api::pods::summary(pod).reason == "Completed" && !restarts(pod) => {
            PodChange::Completed
        }
        Some(PodChange::Ready) => PodChange::Unready,
        Some(same) => same.clone(),
        None => PodChange::Created,
    };
    Pods { change, namespace: pod.namespace().into(), workload: workload(pod), count: 1, first: placement(pod) }
}

pub(super) fn placement(pod: &Object) -> Placement {
    Placement { pod: pod.name().into(), node: pod["spec"]["nodeName"].as_str().map(String::from) }
}

/// Whether a container has ended with an error, or waits for something other than its turn.
fn is_failing(pod: &Object) -> bool {
    let mut containers = pod.list("/status/initContainerStatuses").iter().chain(pod.list("/status/containerStatuses"));
    pod.text("/status/phase") == "Failed"
        || containers.any(|container| {
            let (waiting, ended) = (&container["state"]["waiting"], &container["state"]["terminated"]);
            !matches!(waiting["reason"].as_str(), None | Some("ContainerCreating" | "PodInitializing"))
                || ended["exitCode"].as_i64().is_some_and(|code| code != 0)
        })
}
