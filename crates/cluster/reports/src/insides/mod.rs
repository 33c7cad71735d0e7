//! Asks a component for its decisions while the page shows its inside.

mod backlog;
pub(crate) mod decisions;
mod examples;
mod exchanges;
mod network;
mod revisions;

pub(crate) use revisions::watched;

use calendar::micros::SECOND;
use kube_runtime::decisions::{Inquiry, SentRequest};
use protocol::decisions::{
    Companion, Comparison, Component, Decisions, ObjectName, Process, Report, ServiceRules, Target,
};
use protocol::naming::Naming;
use protocol::objects::Packed;
use protocol::{FromWorld, Inside, Nodes, Part, Power, Program, Subject};
use sim::{NodeId, Time};
use world::World;
use world::cluster::decisions::{ask, state_holder};
use world::cluster::{Cluster, view};
use world::records::history::{History, SAMPLE};
use world::records::writes::Write;

/// The shortest interval between two reports, in microseconds of wall time.
const INTERVAL: u64 = 200_000;

/// What the insides need to know about the objects of Kubernetes. Worlds with only etcd are linked without it.
pub trait Objects {
    /// The name of the pod with an address.
    fn pod_with_address(&self, address: &str) -> Option<String>;

    /// Whether a process holds the Lease of its component.
    fn is_elected(&self, process: &Part) -> bool;

    /// Adds the node of each backend and, to the rules of the present, where they differ from the EndpointSlices.
    fn compare_rules(&self, cluster: &Cluster, rules: &mut ServiceRules, is_present: bool);

    /// What the controller of a Deployment, a ReplicaSet or a StatefulSet would count in the stored objects.
    fn count_replicas(&self, cluster: &Cluster, workload: &Subject) -> Option<Comparison>;
}

/// Reports the insides that the page shows when one of them changes.
#[derive(Default)]
pub struct Inspector {
    targets: Vec<Target>,
    /// The wall time since the last look.
    waited: u64,
    past: Option<u64>,
    sent: Option<Packed<Vec<Report>>>,
}

impl Inspector {
    #[inline(never)] // It stays out of the first download.
    pub fn subscribe(&mut self, targets: &Packed<Vec<Target>>) {
        *self = Self { targets: targets.open().unwrap_or_default(), waited: u64::MAX, past: None, sent: None };
    }

    pub fn is_active(&self) -> bool {
        !self.targets.is_empty()
    }

    /// `past` is the time that the timeline shows, and `wall` the wall time since the last call.
    #[inline(never)]
    pub fn report(
        &mut self,
        world: &World,
        objects: Option<&dyn Objects>,
        past: Option<u64>,
        wall: u64,
    ) -> Option<FromWorld> {
        self.waited = self.waited.saturating_add(wall);
        // A note with many figures must not cost many times as much.
        let interval = INTERVAL * self.targets.len().div_ceil(2) as u64;
        if self.waited < interval && self.past == past {
            return None;
        }
        self.waited = 0;
        self.past = past;

        let reports = self.targets.iter().map(|target| Reader::new(world, objects, target, past).report());
        let packed = Packed::of(&reports.collect::<Vec<_>>());
        let previous = self.sent.replace(packed.clone());
        (previous != self.sent).then_some(FromWorld::Inside(Inside::Decisions(packed)))
    }
}

/// The inside of a component as it is now.
pub(crate) fn report(world: &World, objects: &dyn Objects, target: &Target) -> Report {
    Reader::new(world, Some(objects), target, None).report()
}

/// The commands that prepare a note or a lab look like yours to an API server, but you have not typed them.
fn credit_setup(decisions: &mut Decisions, history: &History) {
    let credit = |client: &mut Part| {
        // The first cluster's workload is created by an actor that calls itself `kubectl-create`.
        if *client == Part::Learner || matches!(client, Part::Other(agent) if agent.starts_with("kubectl")) {
            *client = Part::Other("Kubarium's setup".into());
        }
    };

    if let Decisions::ApiServer(log) = decisions {
        let early = log.requests.iter_mut().filter(|request| request.at < history.prepared_at);
        early.map(|request| &mut request.client).for_each(credit);
    }
}

/// Reads the state of one component, and cannot change it.
struct Reader<'a> {
    cluster: &'a Cluster,
    world: &'a World,
    history: Option<&'a History>,
    objects: Option<&'a dyn Objects>,
    target: &'a Target,
    now: u64,
    is_past: bool,
}

impl<'a> Reader<'a> {
    fn new(world: &'a World, objects: Option<&'a dyn Objects>, target: &'a Target, past: Option<u64>) -> Self {
        let past = target.focus.as_ref().map(|focus| focus.at).or(past);
        let now = past.map_or(world.now(), |past| past.min(world.now()));
        Self {
            cluster: world.cluster(),
            world,
            history: world.history(),
            objects,
            target,
            now,
            is_past: past.is_some(),
        }
    }

    fn report(&self) -> Report {
        let processes = self.processes();
        let chosen = match &self.target.instance {
            Some(instance) => processes.iter().find(|(_, process)| process.instance == *instance),
            None => processes
                .iter()
                .rev()
                .max_by_key(|(actor, process)| (self.has_passed_on_focus(*actor), self.relevance(*actor, process))),
        };

        let mut decisions = match self.target.component {
            Component::Dns => self.objects.map(|_| Decisions::Dns(self.name_service())),
            _ => chosen.and_then(|(actor, process)| self.decisions(*actor, process)),
        };
        if let (Some(decisions), Some(history)) = (&mut decisions, self.history) {
            credit_setup(decisions, history);
        }

        let mut report = Report {
            target: self.target.clone(),
            now: self.now.next_multiple_of(SECOND),
            prepared_at: self.history.map_or(0, |history| history.prepared_at),
            is_past: self.is_past,
            naming: self.naming(),
            instances: processes.iter().map(|(_, process)| process.instance.clone()).collect(),
            process: chosen.map(|(_, process)| process.clone()),
            decisions,
            exchanges: Vec::new(),
            backlog: None,
            companion: None,
            example: None,
        };
        let example = self.example(&report, &processes).map(Box::new);

        // The buttons of an inside act on its process, so the example of a node's component chooses the node.
        let process = example.as_ref().and_then(|example| example.report.process.as_ref());
        if let Some(Process { part, instance, .. }) = process.filter(|process| report.process.as_ref() != Some(process))
            && part.program().is_some_and(|program| Program::ON_EVERY_NODE.contains(&program))
        {
            let target = &Target { instance: Some(instance.clone()), ..self.target.clone() };
            return Report { target: report.target, ..Reader { target, ..*self }.report() };
        }
        self.add_surroundings(&mut report);
        Report { example, ..report }
    }

    fn naming(&self) -> Naming {
        let store = world::cluster::registry::store(self.cluster);
        store.map_or(Naming::Plain, |store| crate::stored::naming::naming(store, []))
    }

    /// Whether a process has asked for the focused write, or has stored it as an API server.
    fn has_passed_on_focus(&self, actor: NodeId) -> bool {
        let origin = self.focused_write().and_then(|write| write.origin.as_ref());
        origin.is_some_and(|origin| origin.sender == actor || origin.server == Some(actor))
    }

    /// Adds what a picture shows around the decisions.
    fn add_surroundings(&self, report: &mut Report) {
        report.companion = report.process.as_ref().and_then(|process| self.companion(process));
        report.exchanges = self.exchanges(report);
        report.backlog = self.backlog(report).map(Box::new);
    }

    fn companion(&self, process: &Process) -> Option<Companion> {
        let program = match process.part.program()? {
            Program::Kubelet => Program::Runtime,
            Program::Runtime => Program::Kubelet,
            _ => return None,
        };
        let power = self.power(self.cluster.node(&program.on(&process.instance).to_string())?);
        Some(Companion { power, decisions: self.node_state(program, &process.instance, power) })
    }

    /// The time of the sample to show. The effect of a decision is only in the one after it.
    fn sample_time(&self) -> u64 {
        if self.target.focus.is_some() { self.now.next_multiple_of(SAMPLE) } else { self.now }
    }

    fn power(&self, actor: NodeId) -> Power {
        match self.history.filter(|_| self.target.focus.is_some()) {
            Some(history) => history.moment(self.sample_time()).power(actor),
            None => view::power(self.cluster, actor),
        }
    }

    fn processes(&self) -> Vec<(NodeId, Process)> {
        let members = self.cluster.members().iter().map(|it| (it.node, Part::Member(it.name.clone()), it.condition));
        let others = self.cluster.components().iter().map(|it| (it.node, Part::from(it.name.as_str()), it.condition));
        let candidates: Vec<_> = match self.target.component {
            Component::Etcd => members.collect(),
            Component::Program(program) => others.filter(|(_, part, _)| part.program() == Some(program)).collect(),
            Component::Dns => Vec::new(),
        };

        let processes = candidates.into_iter().filter_map(|(actor, part, condition)| {
            let instance = part.member().or(part.node())?.to_owned();
            let is_cut_off = condition.cut_incoming || condition.cut_outgoing;
            let power = self.power(actor);
            let member = part.member().and_then(|name| self.cluster.find(name));
            let node =
                member.map_or(instance.clone(), |it| self.cluster.setup().nodes.name(self.cluster.machine_of(it)));
            let machine = || self.cluster.node(&format!("{}{node}", kube_cluster::MACHINE));
            let is_node_off =
                power == Power::Stopped && machine().is_some_and(|host| self.power(host) == Power::Stopped);
            Some((actor, Process { part, instance, power, is_cut_off, is_node_off }))
        });
        processes.collect()
    }

    /// Ranks the processes of a component by how much they have to show.
    fn relevance(&self, actor: NodeId, process: &Process) -> (bool, u64) {
        let rank = match process.part.program() {
            Some(Program::Kubelet | Program::Runtime) => u64::from(!Nodes::is_control_plane(&process.instance)),
            Some(Program::ApiServer) => match self.ask(actor) {
                Some(Decisions::ApiServer(log)) => {
                    log.requests.last().filter(|last| last.client == Part::Learner).map_or(0, |last| last.at)
                }
                _ => 0,
            },
            Some(_) => u64::from(self.objects.is_some_and(|objects| objects.is_elected(&process.part))),
            None => u64::from(self.history.is_some_and(|history| history.is_leader(&process.instance))),
        };
        (process.power == Power::Running, rank)
    }

    fn decisions(&self, actor: NodeId, process: &Process) -> Option<Decisions> {
        match process.part.program() {
            None => self.revisions(&process.instance).map(Box::new).map(Decisions::Etcd),
            Some(program) if Program::ON_EVERY_NODE.contains(&program) => {
                let mut state = self.node_state(program, &process.instance, process.power)?;
                if let Decisions::Proxy(rules) = &mut state {
                    self.recount(rules, process);
                    self.name_backends(rules);
                }
                Some(state)
            }
            Some(Program::ApiServer) => self.ask(actor),
            Some(_) => self.ask_for_focus(actor).or_else(|| self.ask(actor)),
        }
    }

    /// The decisions with the one that has led to the focused write, if the process still has that one.
    fn ask_for_focus(&self, actor: NodeId) -> Option<Decisions> {
        let write = self.focused_write()?;
        let origin = write.origin.as_ref().filter(|origin| origin.sender == actor)?;
        let (call, subject) = (origin.call?, &exchanges::object_of(write)?.subject);
        let inquiry = Inquiry {
            has_hindsight: true,
            request: Some(SentRequest { call, object: ObjectName::new(&subject.namespace, &subject.name) }),
            ..Inquiry::new(self.target.component, Time(origin.sent_at))
        };

        let mut decisions = self.cluster.sim.actor(actor)?.component()?.decisions(&inquiry)?;
        if let Decisions::Controllers(manager) = &mut decisions {
            // The node lifecycle controller has two loops, and a picture shows the first one with a name.
            manager.loops.sort_by_key(|it| !it.pass.as_ref().is_some_and(|pass| pass.calls.contains(&call)));
        }
        Some(decisions)
    }

    fn focused_write(&self) -> Option<&'a Write> {
        self.world.write_log().of_kubernetes()?.at(self.focused_revision()?)
    }

    fn focused_revision(&self) -> Option<i64> {
        self.target.focus.as_ref()?.revision
    }

    fn node_state(&self, program: Program, node: &str, power: Power) -> Option<Decisions> {
        let actor = state_holder(self.cluster, program, node)?;
        let record = self.history.map(|history| &history.nodes).filter(|record| record.has_begun());

        // A kubelet loses its state with its process.
        if program == Program::Kubelet && power == Power::Stopped {
            return record?.last_known(actor, program, self.now);
        }
        match record.filter(|_| self.is_past) {
            Some(record) if program == Program::KubeProxy && self.focused_revision().is_some() => {
                record.rules_written_at(actor, self.sample_time())
            }
            Some(record) => record.state_at(actor, program, self.sample_time()),
            None => ask(self.cluster, actor, Component::Program(program), self.cluster.sim.now().as_micros()),
        }
    }

    fn ask(&self, actor: NodeId) -> Option<Decisions> {
        ask(self.cluster, actor, self.target.component, self.now)
    }
}
