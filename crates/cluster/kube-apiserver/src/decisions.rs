//! The record of the latest requests: how far each has come, what your commands wrote, and which watchers were told.

use crate::task::Task;
use kube_api::{Request, Status, User, Verb, Words};
use kube_runtime::decisions::{Exemplar, Familiarity, Inquiry, WORKLOADS, remember};
use net::HttpRequest;
use protocol::decisions::{ApiOutcome, ApiRequest, ApiRequests, ApiStage, ObjectName};
use protocol::store::{ObjectWrite, WriteVerb};
use protocol::{Part, Program};
use sim::Time;
use std::collections::VecDeque;
use std::sync::Arc;

/// The most requests that are kept, and the most in a report.
const REQUESTS_MAX: usize = 96;
const REPORTED_MAX: usize = 12;
const WRITES_MAX: usize = 128;
const NOTIFICATIONS_MAX: usize = 32;
/// The most characters of an error message or a path.
const TEXT_MAX: usize = 400;

/// A request with the user agents of its watchers.
#[derive(Clone, Debug)]
struct Record {
    request: ApiRequest,
    watchers: Vec<Words>,
}

/// The record of an API server, which outlives its process.
#[derive(Clone, Debug, Default)]
pub(crate) struct RequestLog {
    records: VecDeque<Record>,
    /// The creation of a workload.
    example: Exemplar<Record>,
    /// Whether the records are of your commands. From then on, those of components are only counted.
    has_commands: bool,
    others: u64,
    /// The latest writes of your commands.
    object_writes: VecDeque<ObjectWrite>,
    /// The watchers of the latest revisions, because etcd's event can arrive before its response.
    notifications: VecDeque<(i64, Vec<Words>)>,
    /// The latest request of a command that was not an administrator's, without its body, and the user that it had.
    pub(crate) guest: Option<Box<(HttpRequest, Option<Arc<User>>)>>,
}

impl RequestLog {
    /// Records the end of a task, with the error that its client gets.
    pub(crate) fn finish(&mut self, task: &Task, error: Option<&Status>) {
        if error.is_none() {
            self.offer_example(task);
        }
        if !task.is_from_command() {
            self.others += 1;
            if self.has_commands
                || task.progress.revision.is_none()
                || matches!(&*task.request.resource, "leases" | "events")
            {
                return;
            }
        }

        let outcome = match (error, task.progress.revision) {
            (Some(status), _) => refusal(status),
            (None, Some(revision)) => ApiOutcome::Stored { revision },
            (None, None) => ApiOutcome::Answered,
        };
        let Some(record) = describe(task, outcome) else { return };
        self.add(Record { watchers: notified(&self.notifications, task), ..record }, task.is_from_command());
    }

    fn offer_example(&mut self, task: &Task) {
        let Request { verb, resource, subresource, namespace, body, .. } = &*task.request;
        let is_workload = || subresource.is_empty() && WORKLOADS.iter().any(|(plural, _)| *plural == &**resource);
        let Some(revision) = task.progress.revision.filter(|_| *verb == Verb::Create && is_workload()) else { return };

        let name = ObjectName::new(namespace, body.as_ref().map_or("", |body| body.name()));
        self.example.offer(Familiarity::of(&name), || {
            let record = describe(task, ApiOutcome::Stored { revision })?;
            Some(Record { watchers: notified(&self.notifications, task), ..record })
        });
    }

    /// Records that a client has stopped waiting.
    pub(crate) fn abandon(&mut self, task: &Task) {
        if task.is_from_command()
            && let Some(record) = describe(task, ApiOutcome::Abandoned)
        {
            self.add(record, true);
        }
    }

    /// Records a request of a command whose credentials are not valid.
    pub(crate) fn reject(&mut self, now: Time, command: u64, http: &HttpRequest, status: &Status) {
        let request = ApiRequest {
            at: now.as_micros(),
            command,
            client: Part::Learner,
            verb: http.method.chars().take(TEXT_MAX).collect(),
            resource: http.target.chars().take_while(|letter| *letter != '?').take(TEXT_MAX).collect(),
            kind: Words::default(),
            object: ObjectName::new("", ""),
            label_selector: None,
            is_write: http.method != "GET",
            user: None,
            grant: None,
            mutations: None,
            stage: ApiStage::Authentication,
            outcome: refusal(status),
            watchers: Vec::new(),
        };
        self.add(Record { request, watchers: Vec::new() }, true);
    }

    /// Records the credentials of a command. `user` is `None` if they are not valid.
    pub(crate) fn record_caller(&mut self, http: &HttpRequest, user: Option<&Arc<User>>) {
        let is_admin = |group: &String| matches!(group.as_str(), "kubeadm:cluster-admins" | "system:masters");
        if !user.is_some_and(|user| user.groups.iter().any(is_admin)) {
            let head = HttpRequest { target: http.target.clone(), headers: http.headers.clone(), ..Default::default() };
            self.guest = Some(Box::new((head, user.cloned())));
        }
    }

    fn add(&mut self, record: Record, is_from_command: bool) {
        self.has_commands |= is_from_command;
        remember(&mut self.records, REQUESTS_MAX, record);
    }

    pub(crate) fn record_write(&mut self, revision: i64, key: String, task: &Task) {
        if task.is_from_command() {
            let verb = match (task.request.verb.name(), &*task.request.subresource) {
                ("create", "") => WriteVerb::Create,
                ("delete" | "deletecollection", _) | (_, "eviction") => WriteVerb::Delete,
                _ => WriteVerb::Change,
            };
            let write = ObjectWrite { command: task.cause.root, at: task.received().as_micros(), verb, key, revision };
            remember(&mut self.object_writes, WRITES_MAX, write);
        }
    }

    pub(crate) fn object_writes(&self) -> impl Iterator<Item = &ObjectWrite> {
        self.object_writes.iter()
    }

    pub(crate) fn record_watchers(&mut self, revision: i64, watchers: Vec<Words>) {
        let is_stored = |record: &&mut Record| record.request.outcome == ApiOutcome::Stored { revision };
        if let Some(example) = self.example.get_mut().filter(is_stored) {
            example.watchers.extend(watchers.iter().cloned());
        }
        match self.records.iter_mut().rfind(is_stored) {
            Some(record) => record.watchers.extend(watchers),
            None => remember(&mut self.notifications, NOTIFICATIONS_MAX, (revision, watchers)),
        }
    }

    /// The recorded requests, followed by those of your commands that are still `in_flight`.
    pub(crate) fn report<'a>(&self, in_flight: impl Iterator<Item = &'a Task>, inquiry: &Inquiry) -> ApiRequests {
        let waiting = in_flight.filter(|task| task.is_from_command()).take(REPORTED_MAX);
        let waiting = waiting.filter_map(|task| describe(task, ApiOutcome::Waiting));

        let with_names = |record: Record| ApiRequest {
            watchers: record.watchers.iter().map(|agent| part_of(agent)).collect(),
            ..record.request
        };
        if inquiry.wants_example {
            let requests = self.example.get().cloned().map(with_names).into_iter().collect();
            return ApiRequests { requests, others: self.others };
        }

        let mut requests: Vec<ApiRequest> = self.records.iter().cloned().chain(waiting).map(with_names).collect();
        requests.retain(|request| request.at <= inquiry.now.as_micros());

        let first_of_yours = requests.iter().position(|request| request.client == Part::Learner).unwrap_or(0);
        requests.drain(..first_of_yours.max(requests.len().saturating_sub(REPORTED_MAX)));
        ApiRequests { requests, others: self.others }
    }
}

/// The watchers that have got the write of a task before it has finished.
fn notified(notifications: &VecDeque<(i64, Vec<Words>)>, task: &Task) -> Vec<Words> {
    let own = notifications.iter().filter(|(revision, _)| Some(*revision) == task.progress.revision);
    own.flat_map(|(_, watchers)| watchers).cloned().collect()
}

/// The sender according to its user agent, because its address may be that of a load balancer.
fn client(task: &Task) -> Part {
    if task.is_from_command() { Part::Learner } else { part_of(&task.request.agent) }
}

fn part_of(agent: &str) -> Part {
    let agent = agent.split_once('/').map_or(agent, |(program, _version)| program);
    let program =
        Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE).find(|program| agent == program.name());
    program.map_or_else(|| Part::Other(agent.to_string()), Program::all)
}

fn refusal(status: &Status) -> ApiOutcome {
    ApiOutcome::Refused { code: status.reason.code(), message: status.message.chars().take(TEXT_MAX).collect() }
}

/// `None` for the server's own tasks.
fn describe(task: &Task, outcome: ApiOutcome) -> Option<Record> {
    task.caller.address()?;
    let Request { verb, namespace, name, body, user, options, .. } = &*task.request;
    let name = body.as_ref().filter(|_| name.is_empty()).map_or(&**name, |body| body.name());
    let selects = matches!(verb, Verb::List | Verb::Watch) && (1..=TEXT_MAX).contains(&options.label_selector.len());

    let request = ApiRequest {
        at: task.received().as_micros(),
        command: task.cause.root,
        client: client(task),
        verb: verb.name().to_owned(),
        resource: crate::authz::Attributes::of(&task.request).full_resource(),
        kind: task.progress.kind.clone(),
        object: ObjectName::new(namespace, name),
        label_selector: selects.then(|| options.label_selector.to_string()),
        is_write: !matches!(verb, Verb::Get | Verb::List | Verb::Watch),
        user: Some(user.name.clone()),
        grant: task.progress.grant.clone(),
        mutations: task.progress.mutations.clone(),
        stage: task.progress.stage,
        outcome,
        watchers: Vec::new(),
    };
    Some(Record { request, watchers: Vec::new() })
}
