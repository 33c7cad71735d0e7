//! What an inside shows until you have acted. A component's latest decision is then about whatever the cluster has set up
//! last, so the example is an earlier one, about a workload that a beginner knows.

use super::{Reader, credit_setup};
use kube_runtime::decisions::{Familiarity, Inquiry, WORKLOADS};
use protocol::decisions::{
    ApiOutcome, Component, ControlLoop, Decisions, Example, Focus, ObjectName, Process, Report, Revisions, Target,
};
use protocol::writes::Since;
use protocol::{Nodes, Part, Power, Program, Subject};
use sim::{NodeId, Time};
use std::cmp::Reverse;
use world::records::history::History;

/// The most processes of a component that are asked for an example.
const CANDIDATES_MAX: usize = 4;

/// Decisions, with what they are about.
struct Candidate {
    kind: &'static str,
    object: ObjectName,
    focus: Focus,
    decisions: Decisions,
}

/// The first of the items with the most familiar object.
fn most_familiar<T>(items: impl IntoIterator<Item = T>, object: impl Fn(&T) -> &ObjectName) -> Option<T> {
    items.into_iter().min_by_key(|item| Reverse(Familiarity::of(object(item))))
}

/// Whether something that you have done shows in the decisions of a component.
fn is_affected(decisions: &Decisions, history: &History) -> bool {
    let Some(acted_at) = history.acted_at else { return false };
    let has_acted =
        |it: &ControlLoop| it.pass.as_ref().is_some_and(|pass| pass.at >= acted_at && !pass.actions.is_empty());

    match decisions {
        Decisions::ApiServer(log) => log.requests.iter().any(|request| request.client == Part::Learner),
        Decisions::Scheduler(state) => state.cycles.iter().any(|cycle| cycle.at >= acted_at),
        Decisions::Controllers(manager) => manager.loops.iter().any(has_acted),
        Decisions::Dns(names) => names.queries.iter().any(|query| query.at >= acted_at),
        Decisions::Proxy(rules) => history.has_effect || rules.ports.iter().any(|port| port.used_at >= Some(acted_at)),
        Decisions::Etcd(store) => store.table.since != Since::Start || !store.has_kubernetes,
        Decisions::Kubelet(_) | Decisions::Runtime(_) => history.has_effect,
    }
}

fn kind_of(resource: &str) -> Option<&'static str> {
    WORKLOADS.into_iter().find(|(plural, _)| *plural == resource).map(|(_, kind)| kind)
}

impl Reader<'_> {
    /// The example for a report of the present. In a lab, and after a fault, the present matters more.
    pub(super) fn example(&self, report: &Report, processes: &[(NodeId, Process)]) -> Option<Example> {
        let history = self.history.filter(|history| !self.is_past && !history.is_lab && !history.has_fault)?;
        let is_running = |process: &Process| process.power == Power::Running;
        let latest = report.decisions.as_ref().filter(|_| self.objects.is_some())?;
        if is_affected(latest, history) || !report.process.iter().all(is_running) {
            return None;
        }

        let (mut candidate, process) = match latest {
            Decisions::Dns(_) => (self.present_example(latest.clone())?, None),
            _ => {
                let is_wanted = |process: &Process| self.target.instance.iter().all(|name| *name == process.instance);
                let mut asked: Vec<_> = processes.iter().filter(|(_, it)| is_running(it) && is_wanted(it)).collect();
                asked.sort_by_key(|(_, process)| {
                    (Some(process) != report.process.as_ref(), Nodes::is_control_plane(&process.instance))
                });

                let candidates = asked.into_iter().take(CANDIDATES_MAX);
                let candidates = candidates.filter_map(|(actor, it)| Some((self.candidate(*actor, it)?, Some(it))));
                most_familiar(candidates, |(candidate, _)| &candidate.object)?
            }
        };
        credit_setup(&mut candidate.decisions, history);

        let Candidate { kind, object: ObjectName { namespace, name }, focus, decisions } = candidate;
        let mut report = Report {
            target: Target { focus: Some(focus), ..self.target.clone() },
            is_past: !matches!(self.target.component, Component::Dns)
                && !process.and_then(|it| it.part.program()).is_some_and(|it| Program::ON_EVERY_NODE.contains(&it)),
            process: process.cloned(),
            decisions: Some(decisions),
            ..report.clone()
        };
        self.add_surroundings(&mut report);
        Some(Example { subject: Subject { kind: kind.into(), namespace, name }, report })
    }

    fn candidate(&self, actor: NodeId, process: &Process) -> Option<Candidate> {
        match process.part.program() {
            None => self.first_writes(actor, &process.instance),
            Some(program) if Program::ON_EVERY_NODE.contains(&program) => {
                self.present_example(self.decisions(actor, process)?)
            }
            Some(_) => {
                let inquiry = Inquiry { wants_example: true, ..Inquiry::new(self.target.component, Time(self.now)) };
                kept_example(self.cluster.sim.actor(actor)?.component()?.decisions(&inquiry)?)
            }
        }
    }

    /// Selects a pod or a Service in the present state of a node's component, or of CoreDNS.
    fn present_example(&self, mut decisions: Decisions) -> Option<Candidate> {
        let (kind, names): (_, Vec<&ObjectName>) = match &decisions {
            Decisions::Kubelet(workers) => ("Pod", workers.pods.iter().map(|it| &it.pod).collect()),
            Decisions::Runtime(state) => ("Pod", state.sandboxes.iter().map(|it| &it.pod).collect()),
            Decisions::Proxy(rules) => ("Service", rules.ports.iter().map(|it| &it.service).collect()),
            Decisions::Dns(names) => ("Service", names.records.iter().map(|(service, _)| service).collect()),
            _ => return None,
        };
        let object =
            most_familiar(names, |name| name).filter(|name| Familiarity::of(name) > Some(Familiarity::System))?.clone();

        // A focus selects the first port of a Service, and the lowest is rarely the one for metrics.
        if let Decisions::Proxy(rules) = &mut decisions {
            rules.ports.sort_by_key(|port| (port.port, port.protocol != "udp"));
        }
        let at = self.now.next_multiple_of(calendar::micros::SECOND);
        Some(Candidate { kind, focus: Focus { at, object: Some(object.clone()), revision: None }, object, decisions })
    }

    /// The creation of a workload, and the writes that have followed from it.
    fn first_writes(&self, member: NodeId, name: &str) -> Option<Candidate> {
        let store = self.cluster.server(member)?.inside()?.store;
        let (subject, table) = self.sheet(member, store, store.revision()).example()?;
        let object = ObjectName::new(&subject.namespace, &subject.name);

        Some(Candidate {
            kind: WORKLOADS.into_iter().map(|(_, kind)| kind).find(|kind| *kind == subject.kind)?,
            focus: Focus { at: self.history?.prepared_at, object: Some(object.clone()), revision: None },
            object,
            decisions: Decisions::Etcd(Box::new(Revisions { table, pending: None, ..self.revisions(name)? })),
        })
    }
}

/// Finds what the example of an API server, a scheduler or a controller manager is about.
fn kept_example(decisions: Decisions) -> Option<Candidate> {
    let focus = |at, object: &ObjectName, revision| Focus { at, object: Some(object.clone()), revision };

    let (kind, object, focus) = match &decisions {
        Decisions::ApiServer(log) => {
            let request = log.requests.first()?;
            let ApiOutcome::Stored { revision } = request.outcome else { return None };
            (kind_of(&request.resource)?, request.object.clone(), focus(request.at, &request.object, Some(revision)))
        }
        Decisions::Scheduler(state) => {
            let cycle = state.cycles.first()?;
            ("Pod", cycle.pod.clone(), focus(cycle.at, &cycle.pod, None))
        }
        Decisions::Controllers(manager) => {
            let passes = manager.loops.iter().filter_map(|it| {
                let kind = kind_of(&format!("{}s", it.name.strip_suffix("-controller")?))?;
                Some((kind, it.pass.as_ref().filter(|pass| !pass.actions.is_empty())?))
            });
            // The last pass has created the pods, and the workload is the owner that its object is named after.
            let (_, last) = passes.clone().max_by_key(|(_, pass)| pass.at)?;
            let owners = passes.filter(|(_, pass)| {
                pass.object.namespace == last.object.namespace && last.object.name.starts_with(&pass.object.name)
            });
            let (kind, first) = owners.min_by_key(|(_, pass)| pass.object.name.len())?;
            (kind, first.object.clone(), focus(last.at, &last.object, None))
        }
        _ => return None,
    };
    Some(Candidate { kind, object, focus, decisions })
}
