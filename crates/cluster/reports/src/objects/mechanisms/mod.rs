//! The facts for the drawing of a mechanism, from the stored objects and from the components that decide.

mod access;
mod amounts;
mod contents;
mod ensemble;
mod lives;
mod missing;
mod reach;
mod settings;

use super::stock::{Stock, Stored};
use crate::stored::objects::workload;
use protocol::decisions::{Component, ContainerState, Decisions, ObjectName};
use protocol::mechanisms::{Facts, Mechanism, Query, Report};
use protocol::objects::Packed;
use protocol::selection::{Objects, is_system};
use protocol::{Inside, Program};
use world::World;
use world::cluster::decisions::{ask, state_holder};
use world::cluster::registry::store;
use world::records::history::Recorder;

/// The shortest interval between two reports, in microseconds of wall time.
const INTERVAL: u64 = 190_000;

/// What has been found since the last report.
pub(crate) struct Record {
    news: Report,
    stock: Stock,
    latest: Option<Facts>,
    traffic: lives::Traffic,
    meters: amounts::Meters,
    ensemble: ensemble::Memory,
    /// The wall time since the last look.
    waited: u64,
}

impl Record {
    pub fn new(query: Query) -> Self {
        let stock = Stock::with_kinds(query.objects.iter().map(|objects| objects.kind.clone()).collect());
        let news = Report { query, ..Report::default() };
        Self {
            news,
            stock,
            latest: None,
            traffic: lives::Traffic::default(),
            meters: amounts::Meters::default(),
            ensemble: ensemble::Memory::default(),
            waited: INTERVAL,
        }
    }

    fn is_over_time(&self) -> bool {
        matches!(self.latest, Some(Facts::Lives(_) | Facts::Usage(_)))
    }

    fn look(&mut self, world: &World, now: u64) {
        let last_known = store(world.cluster()).or_else(|| world.history()?.last_store());
        let has_changed = last_known.is_some_and(|store| self.stock.refresh(store));

        let reader = Reader { world, stock: &self.stock, query: &self.news.query, now };
        let facts = match &reader.query.mechanism {
            Mechanism::Reach => reach::of(&reader),
            Mechanism::Access(requests) => access::of(&reader, requests),
            Mechanism::Amounts => {
                Some(amounts::of(&reader, &mut self.meters, matches!(self.latest, Some(Facts::Room(_)))))
            }
            Mechanism::Contents => contents::of(&reader),
            Mechanism::Ensemble(details) => Some(ensemble::of(&reader, details, &mut self.ensemble, has_changed)),
            Mechanism::Lives => Some(lives::of(&reader, &mut self.traffic, &mut self.news.requests)),
        };

        let facts = facts.unwrap_or(Facts::Nothing);
        if self.latest.as_ref() != Some(&facts) {
            self.latest = Some(facts.clone());
            self.news.samples.push((now, facts));
        }
    }
}

impl Recorder for Record {
    fn reads_past(&self) -> bool {
        matches!(self.news.query.mechanism, Mechanism::Ensemble(_))
    }

    fn sample(&mut self, world: &World, at: u64) {
        if self.is_over_time() {
            self.look(world, at);
        }
    }

    fn report(&mut self, world: &World, past: Option<u64>, wall: u64) -> Option<Inside> {
        self.waited = self.waited.saturating_add(wall);
        let is_same_view = past == self.news.past;
        if self.waited < INTERVAL || is_same_view && world.now() == self.news.now {
            return None;
        }
        self.waited = 0;
        self.news.now = world.now();
        self.news.past = past;

        if !self.is_over_time() {
            self.look(world, world.now());
            if is_same_view && self.news.samples.is_empty() {
                return None;
            }
        }

        let report = Packed::of(&self.news);
        self.news.samples.clear();
        self.news.requests.clear();
        Some(Inside::Mechanism(report))
    }
}

/// Reads the subject of a query at one moment.
struct Reader<'a> {
    world: &'a World,
    stock: &'a Stock,
    query: &'a Query,
    now: u64,
}

impl<'a> Reader<'a> {
    /// The objects of a kind that the query names.
    fn named(&self, kind: &str) -> Vec<&'a Stored> {
        let is_named = |stored: &&Stored| self.query.objects.iter().any(|it| it.contains(&stored.subject));
        self.stock.all(kind).iter().filter(is_named).collect()
    }

    fn pods(&self) -> Vec<&'a Stored> {
        self.pods_of(&self.query.objects)
    }

    /// The pods that some objects are, own or select, oldest first. Without objects, these are all ordinary pods.
    fn pods_of(&self, objects: &[Objects]) -> Vec<&'a Stored> {
        let is_named = |stored: &&Stored| objects.iter().any(|it| it.contains(&stored.subject));
        let services: Vec<&Stored> = self.stock.all("Service").iter().filter(is_named).collect();
        let belongs = |pod: &&Stored| match objects {
            [] => !is_system(&pod.subject.namespace),
            _ => is_named(pod) || services.iter().any(|service| selects(service, pod)),
        };

        let mut pods: Vec<&Stored> = self.stock.all("Pod").iter().filter(belongs).collect();
        pods.sort_by_key(|pod| pod.created);
        pods
    }

    /// The state of a program on the node of a pod.
    fn ask_node(&self, pod: &Stored, program: Program) -> Option<Decisions> {
        let (cluster, node) = (self.world.cluster(), node_of(pod));
        let actor = state_holder(cluster, program, node).filter(|_| cluster.has_power(node))?;
        ask(cluster, actor, Component::Program(program), self.now)
    }

    /// The attempts of a pod's containers that its runtime still has.
    fn attempts(&self, pod: &Stored) -> Vec<ContainerState> {
        let Some(Decisions::Runtime(runtime)) = self.ask_node(pod, Program::Runtime) else { return Vec::new() };
        let sandbox = runtime.sandboxes.into_iter().rfind(|sandbox| sandbox.pod == name_of(pod));
        sandbox.map(|sandbox| sandbox.containers).unwrap_or_default()
    }
}

fn name_of(stored: &Stored) -> ObjectName {
    ObjectName::new(&stored.subject.namespace, &stored.subject.name)
}

fn node_of(pod: &Stored) -> &str {
    pod.object.text("/spec/nodeName")
}

fn selects(service: &Stored, pod: &Stored) -> bool {
    service.subject.namespace == pod.subject.namespace && why::selects(&service.object, &pod.object)
}

/// The last pod of each workload, in the order of their names, so that a replaced pod keeps its place.
fn one_of_each(pods: Vec<&Stored>) -> Vec<&Stored> {
    let by_workload = pods.into_iter().map(|pod| ((&pod.subject.namespace, workload(&pod.object)), pod));
    by_workload.collect::<std::collections::BTreeMap<_, _>>().into_values().collect()
}
