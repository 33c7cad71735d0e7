//! Finds the writes that belong to each decision: the one that the component has made, and its recorded cause.

use super::Reader;
use crate::writes::table::Sheet;
use protocol::decisions::{
    ApiOutcome, Decisions, Exchange, ObjectName, Reconciliation, Report, SchedulingCycle, Source, Topic,
};
use protocol::writes::{Headline, WriteRow, WrittenObject};
use protocol::{Program, Subject};
use sim::NodeId;
use world::records::writes::{Trigger, Write};

/// The most writes before a pass that are searched for changes to its object.
const CHANGES_MAX: usize = 200;

/// The writes that a report may name.
pub(super) struct Record<'a> {
    pub sheet: Sheet<'a>,
    /// Oldest first, without heartbeats and Events.
    pub writes: Vec<&'a Write>,
    /// The revision that the focus names.
    focus: Option<i64>,
}

impl Reader<'_> {
    pub(super) fn record(&self) -> Option<Record<'_>> {
        let sheet = Sheet {
            cluster: self.cluster,
            writes: Some(self.world.write_log().of_kubernetes()?),
            compacted: 0,
            revision: i64::MAX,
            now: self.now,
            has_hindsight: self.target.focus.is_some(),
            prepared_at: self.history.map_or(0, |history| history.prepared_at),
        };
        let writes = sheet.all().filter(|write| !write.is_routine()).collect();
        Some(Record { sheet, writes, focus: self.focused_revision() })
    }

    /// The process that talks to the API server for a report's component.
    pub(super) fn client(&self, report: &Report) -> Option<NodeId> {
        let process = report.process.as_ref()?;
        let part = match process.part.program()? {
            Program::Runtime => Program::Kubelet.on(&process.instance),
            _ => process.part.clone(),
        };
        self.cluster.node(&part.to_string())
    }

    #[inline(never)] // It stays out of the first download.
    pub(super) fn exchanges(&self, report: &Report) -> Vec<Exchange> {
        let (Some(record), Some(decisions)) = (self.record(), &report.decisions) else { return Vec::new() };
        let client = self.client(report);
        let is_own = |write: &&Write| write.origin.as_ref().is_some_and(|origin| Some(origin.sender) == client);
        let own: Vec<&Write> = record.writes.iter().copied().filter(is_own).collect();

        match decisions {
            Decisions::Etcd(_) => Vec::new(),
            Decisions::ApiServer(log) => log.requests.iter().filter_map(|it| record.of_request(&it.outcome)).collect(),
            Decisions::Scheduler(state) => state.cycles.iter().map(|cycle| record.of_cycle(cycle, &own)).collect(),
            Decisions::Controllers(manager) => {
                let loops = manager.loops.iter();
                loops.filter_map(|it| Some(record.of_pass(&it.name, it.pass.as_ref()?, &own))).collect()
            }
            Decisions::Kubelet(workers) => record.of_pods(workers.pods.iter().map(|it| it.pod.clone()).collect(), &own),
            Decisions::Runtime(state) => {
                record.of_pods(state.sandboxes.iter().map(|it| it.pod.clone()).collect(), &own)
            }
            Decisions::Proxy(rules) => {
                let is_applied = |write: &Write| {
                    write.rule_updates.iter().any(|update| Some(update.proxy) == client && update.at <= self.now)
                };
                record.of_services(rules.ports.iter().map(|port| &port.service), &is_applied)
            }
            Decisions::Dns(names) => {
                let is_service = |write: &Write| object_of(write).is_some_and(|it| it.subject.kind == "Service");
                record.of_services(names.records.iter().map(|(service, _)| service), &is_service)
            }
        }
    }
}

pub(super) fn object_of(write: &Write) -> Option<&WrittenObject> {
    write.description().difference.object.as_ref()
}

fn is_named(subject: &Subject, name: &ObjectName) -> bool {
    subject.namespace == name.namespace && subject.name == name.name
}

fn pod_key(pod: &ObjectName) -> String {
    format!("/registry/pods/{}/{}", pod.namespace, pod.name)
}

/// Whether the request for a write has left since a decision.
fn follows(write: &Write, decided_at: u64) -> bool {
    write.origin.as_ref().is_some_and(|origin| origin.sent_at >= decided_at)
}

/// Whether a pass has sent the request for a write.
fn is_sent_by(write: &Write, pass: &Reconciliation) -> bool {
    let call = write.origin.as_ref().and_then(|origin| origin.call);
    follows(write, pass.at) && call.is_some_and(|call| pass.calls.contains(&call))
}

/// Whether a write is to the object of a pass, or to something that this object owns.
fn concerns(write: &Write, pass: &Reconciliation) -> bool {
    let is_its = |subject: &Subject| subject.kind == pass.kind && is_named(subject, &pass.object);
    object_of(write).is_some_and(|object| is_its(&object.subject) || object.owner.as_ref().is_some_and(is_its))
}

/// Whether a write is to a resource on which a pass has acted.
fn is_action(write: &Write, pass: &Reconciliation) -> bool {
    // A plural begins with its kind, except for a last y.
    let stem = object_of(write).map(|object| object.subject.kind.trim_end_matches('y').to_lowercase());
    stem.is_some_and(|stem| pass.actions.iter().any(|action| action.resource.starts_with(&stem)))
}

impl<'a> Record<'a> {
    fn is_focused(&self, write: &Write) -> bool {
        self.focus == Some(write.revision)
    }

    /// The row of a write that stands for this many earlier ones. A card has no room for its fields.
    pub fn row(&self, write: &Write, earlier: usize) -> WriteRow {
        let mut row = self.sheet.lone_row(write);
        row.similar = u32::try_from(earlier).unwrap_or(u32::MAX);
        row.difference.lines.clear();
        row
    }

    fn source(&self, seen: Option<&Write>) -> Source {
        seen.map_or(Source::Unknown, |write| Source::Write(Box::new(self.row(write, 0))))
    }

    fn cause(&self, write: &Write) -> Option<&'a Write> {
        self.sheet.writes?.at(write.cause()?)
    }

    fn exchange(&self, topic: Topic, source: Source, written: Option<&Write>) -> Exchange {
        let is_focused = written.is_some_and(|write| self.is_focused(write));
        Exchange { topic, source, written: written.map(|write| self.row(write, 0)), is_focused }
    }

    fn of_request(&self, outcome: &ApiOutcome) -> Option<Exchange> {
        let ApiOutcome::Stored { revision } = *outcome else { return None };
        let writes = self.sheet.writes?;
        // A request such as an eviction makes several writes, and its outcome only has one of them.
        let request_of = |write: &Write| write.origin.as_ref().and_then(|origin| origin.path.get(1).copied());
        let stored = writes.at(revision);
        let focused = self.focus.and_then(|focus| writes.at(focus));
        let focused =
            focused.filter(|write| request_of(write).is_some() && request_of(write) == stored.and_then(request_of));
        Some(self.exchange(Topic::Request(revision), Source::Unknown, focused.or(stored)))
    }

    fn of_cycle(&self, cycle: &SchedulingCycle, own: &[&'a Write]) -> Exchange {
        let key = pod_key(&cycle.pod);
        let is_of_pod = |write: &&Write| *write.key == *key.as_bytes();
        // For one of its writes, a scheduler only reports the cycle behind it.
        let focused = own.iter().copied().find(|write| self.is_focused(write));
        let written = focused.or_else(|| own.iter().copied().filter(is_of_pod).find(|write| follows(write, cycle.at)));

        // A cycle that finds nothing new writes nothing, and so has no recorded cause.
        let creation = || {
            let mut writes = self.writes.iter().copied().filter(is_of_pod);
            writes.rfind(|write| write.before.is_none() && write.at <= cycle.at)
        };
        let seen = written.and_then(|write| self.cause(write)).or_else(creation);
        self.exchange(Topic::Cycle { at: cycle.at, pod: cycle.pod.clone() }, self.source(seen), written)
    }

    fn of_pass(&self, controller: &str, pass: &Reconciliation, own: &[&'a Write]) -> Exchange {
        let is_author = |write: &&Write| write.origin.as_ref().is_some_and(|origin| origin.name == controller);
        let own = own.iter().copied().filter(is_author);
        let sent = own.clone().filter(|write| is_sent_by(write, pass));
        let actions = sent.filter(|write| self.is_focused(write) || is_action(write, pass));
        let written = actions.min_by_key(|write| (!self.is_focused(write), !concerns(write, pass)));

        // The changes by others since it has last written about this object.
        let previous = own.rev().find(|write| write.at <= pass.at && concerns(write, pass));
        let is_since = |write: &&Write| previous.is_none_or(|previous| previous.revision < write.revision);
        let recent = self.writes.iter().copied().rev().skip_while(|write| write.at > pass.at).take_while(is_since);
        let is_change = |write: &&Write| concerns(write, pass) && write.description().is_telling;
        let changes: Vec<&Write> = recent.take(CHANGES_MAX).filter(is_change).collect();

        // A controller that has been down finds the changes in a list, and without a write, no cause is on record.
        let counts_objects = pass.comparison.is_some() && pass.reason.is_none();
        let found = changes.first().copied().filter(|_| counts_objects || written.is_none());
        let cause = written.and_then(|write| self.cause(write)).or(found);
        // Whatever has woken it, it reads its object as that is now.
        let is_object = |write: &&Write| object_of(write).is_some_and(|it| is_named(&it.subject, &pass.object));
        let newest = changes.iter().copied().find(is_object);

        let source = match cause.map(|cause| newest.filter(|it| it.revision > cause.revision).unwrap_or(cause)) {
            Some(seen) => {
                let earlier = changes.iter().filter(|write| write.key == seen.key && write.revision < seen.revision);
                Source::Write(Box::new(self.row(seen, earlier.count())))
            }
            None if written.and_then(|it| it.origin.as_ref()).is_some_and(|it| it.trigger == Trigger::Timer) => {
                Source::Timer
            }
            None => Source::Unknown,
        };
        self.exchange(Topic::Loop(controller.to_owned()), source, written)
    }

    /// Includes the pod of the focused write, which may have left the node.
    fn of_pods(&self, mut pods: Vec<ObjectName>, own: &[&'a Write]) -> Vec<Exchange> {
        let focused = own.iter().find(|write| self.is_focused(write)).and_then(|write| object_of(write));
        if let Some(WrittenObject { subject, .. }) = focused
            && subject.kind == "Pod"
            && !pods.iter().any(|pod| is_named(subject, pod))
        {
            pods.push(ObjectName::new(&subject.namespace, &subject.name));
        }
        pods.into_iter().map(|pod| self.of_pod(pod, own)).collect()
    }

    fn of_pod(&self, pod: ObjectName, own: &[&'a Write]) -> Exchange {
        let key = pod_key(&pod);
        let is_of_pod = |write: &&Write| *write.key == *key.as_bytes();
        let is_order = |write: &&Write| {
            let headline = &write.description().difference.headline;
            matches!(headline, Headline::Created | Headline::Bound(_) | Headline::MarkedForDeletion)
        };
        let order = self.writes.iter().copied().filter(is_of_pod).rfind(is_order);

        let is_since_order = |write: &&Write| order.is_none_or(|order| order.revision < write.revision);
        let reports = own.iter().copied().filter(is_of_pod).filter(is_since_order);
        let written = reports.max_by_key(|write| (self.is_focused(write), write.description().is_telling));

        let source = match written.and_then(|write| write.origin.as_ref()).map(|origin| origin.trigger) {
            Some(Trigger::Node) => Source::Node,
            _ => self.source(written.and_then(|write| self.cause(write)).or(order)),
        };
        self.exchange(Topic::Pod(pod), source, written)
    }

    /// For each Service, the last write that the component has seen.
    fn of_services<'s>(
        &self,
        services: impl Iterator<Item = &'s ObjectName>,
        is_seen: &dyn Fn(&Write) -> bool,
    ) -> Vec<Exchange> {
        let seen: Vec<&Write> = self.writes.iter().copied().filter(|it| it.is_routed() && is_seen(it)).collect();
        let mut services: Vec<&ObjectName> = services.collect();
        services.dedup();

        let exchange = |service: &ObjectName| {
            let is_its = |write: &&Write| {
                write.description().service.as_ref() == Some(&service.name)
                    && object_of(write).is_some_and(|object| object.subject.namespace == service.namespace)
            };
            let own = seen.iter().copied().filter(is_its);
            let last = own.max_by_key(|write| (self.is_focused(write), write.description().is_telling));
            Exchange {
                topic: Topic::Service(service.clone()),
                source: self.source(last),
                written: None,
                is_focused: last.is_some_and(|write| self.is_focused(write)),
            }
        };
        services.into_iter().map(exchange).collect()
    }
}
