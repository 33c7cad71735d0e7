//! Pods as their kubelets and runtimes know them, and the requests in the journals of the nodes.

use super::settings::{self, PROBES};
use super::{Reader, Stored, missing, name_of, node_of, selects};
use crate::stored::objects::{own_address, pod_state, summary, workload};
use crate::stored::routing::Rules;
use calendar::micros::SECOND;
use json::Value;
use kube_api::selector;
use kube_runtime::client::pods::is_done;
use kube_runtime::decisions::remember;
use kube_runtime::journal::{End, Fate};
use protocol::Program;
use protocol::decisions::{Decisions, ProbeResults};
use protocol::mechanisms::{Facts, Front, Life, Lives, Outcome, ServedRequest};
use std::collections::{BTreeSet, VecDeque};
use std::net::Ipv4Addr;
use world::traffic;

const PODS_MAX: usize = 8;
const ADDRESSES_MAX: usize = 512;
/// For this long, the outcome of a request may still be open.
const OPEN: u64 = 4 * SECOND;

/// What it takes to report each request once, with its pod.
#[derive(Default)]
pub(super) struct Traffic {
    /// With the ids of their pods. A rule can outlive its pod.
    addresses: VecDeque<(Ipv4Addr, i64)>,
    /// The times and the flows of the recent requests that were decided at the last look.
    decided: Option<BTreeSet<(u64, u64)>>,
    rules: Rules,
}

/// Adds the requests that have ended since the last call.
pub(super) fn of(reader: &Reader, traffic: &mut Traffic, requests: &mut Vec<ServedRequest>) -> Facts {
    let pods = reader.pods();
    for pod in pods.iter().rev().take(ADDRESSES_MAX) {
        if let Some(address) = own_address(&pod.object).filter(|it| !traffic.addresses.contains(&(*it, pod.created))) {
            remember(&mut traffic.addresses, ADDRESSES_MAX, (address, pod.created));
        }
    }

    let service = reader.named("Service").first().copied();
    let served = service.and_then(|service| pods.iter().rfind(|pod| selects(service, pod)));
    let newest = served.or(pods.last()).copied();
    if let Some(service) = service {
        traffic.add_requests(reader, service, requests);
    }

    let more = pods.len().saturating_sub(PODS_MAX);
    Facts::Lives(Lives {
        service: service.map(|service| traffic.front(reader, service, newest)),
        pods: pods[more..].iter().map(|pod| life(reader, pod, service)).collect(),
        more,
        missing: missing::of(reader),
        settings: settings::of(reader, newest),
    })
}

fn life(reader: &Reader, stored: &Stored, service: Option<&Stored>) -> Life {
    let pod = &stored.object;
    let containers = pod.list("/spec/containers");
    let probes: Vec<&Value> =
        containers.iter().flat_map(|it| PROBES.map(|(field, _)| it.get(field))).flatten().collect();
    let is_selected = service.is_some_and(|service| selects(service, stored));

    let attempts = reader.attempts(stored);
    let latest = || containers.iter().map(|spec| attempts.iter().rfind(|it| it.name == spec["name"].text()));
    let summary = summary(pod);

    Life {
        id: stored.created,
        name: pod.name().into(),
        workload: workload(pod),
        node: node_of(stored).into(),
        image: pod.text("/spec/containers/0/image").into(),
        state: pod_state(pod, &summary.reason),
        cause: stored.diagnosis.cause.clone(),
        is_done: is_done(pod),
        is_running: latest().all(|attempt| attempt.is_some_and(|attempt| attempt.exit_code.is_none())),
        restarts: latest().flatten().map(|attempt| attempt.attempt).sum(),
        ports: if pod.text("/status/podIP").is_empty() {
            Vec::new()
        } else {
            why::reach::open_ports(reader.world, pod)
        },
        is_server: is_selected || probes.iter().any(|probe| !probe["exec"].is_object()),
        other_labels: service.filter(|_| !is_selected).map(|service| labels_for(service, stored)),
        probes: if probes.is_empty() { Vec::new() } else { probe_results(reader, stored) },
    }
}

fn labels_for(service: &Stored, pod: &Stored) -> String {
    let selector = service.object.map("/spec/selector").into_iter().flat_map(|selector| selector.iter());
    let labels: Vec<String> =
        selector.filter_map(|(key, _)| Some(format!("{key}={}", pod.object.label(key)?))).collect();
    labels.join(",")
}

fn probe_results(reader: &Reader, pod: &Stored) -> Vec<ProbeResults> {
    let Some(Decisions::Kubelet(workers)) = reader.ask_node(pod, Program::Kubelet) else { return Vec::new() };
    workers.pods.into_iter().rfind(|worker| worker.pod == name_of(pod)).map(|worker| worker.probes).unwrap_or_default()
}

impl Traffic {
    fn pod_at(&self, address: &Ipv4Addr) -> Option<i64> {
        self.addresses.iter().rfind(|(known, _)| known == address).map(|(_, id)| *id)
    }

    fn front(&mut self, reader: &Reader, service: &Stored, pod: Option<&Stored>) -> Front {
        let cluster = reader.world.cluster();
        self.rules.refresh(cluster, None);

        let rules = traffic::load_sender(cluster).and_then(|host| cluster.sim.actor(host)?.component()?.rules());
        let entry =
            rules.and_then(|it| it.services().find(|entry| Some(entry.socket) == traffic::address(&service.object)));
        let backends = entry.map(|entry| entry.backends()).unwrap_or_default();

        Front {
            name: service.subject.name.clone(),
            selector: selector::show_labels(&service.object["spec"]["selector"]),
            target_port: pod.and_then(|pod| why::reach::target_port(&service.object, &pod.object)),
            receivers: backends.iter().filter_map(|backend| self.pod_at(backend.ip())).collect(),
            is_frozen: self.rules.are_frozen(cluster),
        }
    }

    fn add_requests(&mut self, reader: &Reader, service: &Stored, requests: &mut Vec<ServedRequest>) {
        let recent = traffic::requests(reader.world.cluster(), reader.now.saturating_sub(OPEN));
        let mut decided = BTreeSet::new();

        for request in recent.iter().filter(|request| request.is_for(&service.object)) {
            let Some((_, result)) = request.outcome(reader.now) else { continue };
            let key = (request.at(), request.first.passage.flow);
            decided.insert(key);
            if self.decided.as_ref().is_none_or(|before| before.contains(&key)) {
                continue;
            }

            let outcome = match (&request.last.passage.fate, request.first.passage.end) {
                _ if result.is_ok() => Outcome::Answered,
                (_, Some((_, End::Http(status)))) => Outcome::Error(status),
                (Fate::Closed | Fate::NoEndpoint, _) | (_, Some((_, End::Refused | End::NoHandshake))) => {
                    Outcome::Refused
                }
                _ => Outcome::Unanswered,
            };
            let pod = self.pod_at(request.last.passage.to.ip());
            requests.push(ServedRequest { sent_at: request.at(), pod, outcome });
        }
        self.decided = Some(decided);
    }
}
