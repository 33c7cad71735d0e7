//! Who has asked for a write, and why. Both are found by following the causes in the trace back from the request to etcd.

use super::kubelet::Order;
use super::received::Received;
use super::{ClusterWrites, Write};
use crate::cluster::Cluster;
use kube_api::{EventKind, Request, Verb, Words, built_in, find as find_resource};
use kube_runtime::{Msg, Note};
use machine_api::LEARNER;
use protocol::writes::{Author, WriteCause};
use protocol::{Part, Program};
use sim::{EventId, Kind, Micros, NodeId, Record, Time};
use std::sync::Arc;

/// The most causes to follow.
const CAUSES_MAX: usize = 200;
/// The controllers that work by the clock. Each of their timers carries the cause of the one before, which does not explain
/// the next round. Any other timer, such as a toleration's or a retry's, only delays the reaction to an event.
const PERIODIC: [&str; 4] = [
    "cronjob-controller",
    "horizontal-pod-autoscaler-controller",
    "node-lifecycle-controller",
    "pod-garbage-collector-controller",
];
/// How long a reaction of such a controller can wait for its worker. All of their periods are longer.
const QUEUEING_MAX: Micros = Micros::secs(1);

/// The request behind a write.
#[derive(Clone, Debug)]
pub struct Origin {
    /// The process that has asked for it.
    pub sender: NodeId,
    /// The controller in that process, or the user agent of an HTTP client; otherwise empty.
    pub name: Words,
    /// The id of a component's request in its client.
    pub call: Option<u64>,
    /// The API server between the sender and etcd.
    pub server: Option<NodeId>,
    pub member: NodeId,
    /// The command that it follows from; 0 for none.
    pub command: u64,
    pub trigger: Trigger,
    /// The world time at which the sender has sent its request.
    pub sent_at: u64,
    /// The world times of the request to etcd, and of the response.
    pub asked_at: u64,
    pub answered_at: u64,
    /// The messages from the request to etcd back to the trigger.
    pub path: Vec<EventId>,
    /// Set for a kubelet's write to a pod.
    pub(super) order: Option<Order>,
}

/// What has made a sender ask.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    Command,
    /// It has heard of a write. `event` is `None` if a controller in its process has got the response to that write
    /// before the watch event, because they share a cache.
    Write {
        revision: i64,
        event: Option<EventKind>,
    },
    Timer,
    Node,
    Unknown,
}

/// A message, with the record of its sending.
#[derive(Clone, Copy)]
struct Message<'a> {
    sent: &'a Record<Msg, Note>,
    content: &'a Msg,
    arrives_at: Time,
}

/// The messages that have led to a record, the latest first.
fn messages_before<'a>(
    cluster: &'a Cluster,
    record: &Record<Msg, Note>,
) -> impl Iterator<Item = Message<'a>> + use<'a> {
    causes(cluster, record).filter_map(|sent| match &sent.kind {
        Kind::Sent { msg, deliver_at, .. } => Some(Message { sent, content: msg, arrives_at: *deliver_at }),
        _ => None,
    })
}

/// The records that have led to a record, the latest first, as far as the trace has them.
fn causes<'a>(
    cluster: &'a Cluster,
    record: &Record<Msg, Note>,
) -> impl Iterator<Item = &'a Record<Msg, Note>> + use<'a> {
    let trace = cluster.sim.trace();
    std::iter::successors(trace.get(record.cause.event), |record| trace.get(record.cause.event)).take(CAUSES_MAX)
}

/// The revision in the watch event that has led to a record, and the record of that event.
pub(super) fn last_event(cluster: &Cluster, record: &Record<Msg, Note>) -> Option<(i64, EventId)> {
    let message = messages_before(cluster, record).next()?;
    let Msg::Event { object, .. } = message.content else { return None };
    Some((object.revision(), message.sent.id))
}

/// Whether the second message is the one that a load balancer has forwarded as the first.
fn is_forwarded(message: &Msg, earlier: &Msg) -> bool {
    use net::{Message::Call, Request::Http};
    match (message, earlier) {
        (Msg::Call { request, .. }, Msg::Call { request: earlier, .. }) => Arc::ptr_eq(request, earlier),
        (Msg::Event { object, .. }, Msg::Event { object: earlier, .. }) => object.is(earlier),
        (Msg::Net(Call { request: Http(_), .. }), Msg::Net(Call { request: Http(_), .. })) => true,
        _ => false,
    }
}

/// The origin of the writes with a revision.
pub(super) fn find(
    cluster: &Cluster,
    writes: &ClusterWrites,
    received: &mut Received,
    request: &Record<Msg, Note>,
    reply: &Record<Msg, Note>,
    revision: i64,
) -> Origin {
    let mut origin = Origin {
        sender: request.node,
        name: Words::default(),
        call: None,
        server: cluster.api_servers.contains(&request.node).then_some(request.node),
        member: reply.node,
        command: request.cause.root,
        trigger: Trigger::Unknown,
        sent_at: request.at.as_micros(),
        asked_at: request.at.as_micros(),
        answered_at: reply.at.as_micros(),
        path: vec![request.id],
        order: None,
    };

    match origin.server.and_then(|_| origin.find_client(cluster, request)) {
        Some(Message { sent, content: Msg::Call { id, request }, .. }) => {
            (origin.name, origin.call) = (controller_of(request), Some(*id));
            let write = writes.at(revision);
            origin.trigger = match write.is_some_and(Write::is_heartbeat) {
                true => Trigger::Timer,
                false => origin.find_trigger(cluster, received, sent, request),
            };

            if request.agent == Program::ControllerManager.name() || request.agent == Program::Scheduler.name() {
                received.add_process(origin.sender);
            }
            if origin.is_periodic() && origin.trigger == Trigger::Timer {
                origin.command = 0;
            }
            if let Some(write) =
                write.filter(|_| request.agent == Program::Kubelet.name() && request.resource == "pods")
            {
                origin.follow_order(writes, write, request);
                return origin;
            }
        }
        Some(Message { content: Msg::Net(net::Message::Call { request: net::Request::Http(http), .. }), .. }) => {
            let agent = http.header("User-Agent").unwrap_or_default();
            origin.name = agent.chars().take_while(|letter| *letter != '/').take(40).collect::<String>().into();
        }
        _ => {}
    }
    if origin.sender == LEARNER && origin.command != 0 {
        origin.trigger = Trigger::Command;
    }

    // etcd commits several writes at once, and the trace has only one root for all that follows.
    if let Trigger::Write { revision, .. } = origin.trigger
        && let Some(cause) = writes.at(revision)
    {
        origin.command = cause.command();
    }
    origin
}

/// An Event leaves through the client's own queue, and names its controller itself.
fn controller_of(request: &Request) -> Words {
    let is_event = request.resource == "events" && request.agent == Program::ControllerManager.name();
    match (request.options.controller, request.body.as_ref().filter(|_| is_event)) {
        (Some(name), _) => name.into(),
        (None, Some(event)) => event.text("/source/component").to_owned().into(),
        (None, None) => Words::default(),
    }
}

/// Whether an earlier request has changed the object of another.
fn is_same_object(earlier: &Request, request: &Request) -> bool {
    matches!(earlier.verb, Verb::Update | Verb::Patch(_))
        && (&earlier.resource, &earlier.namespace, &earlier.name)
            == (&request.resource, &request.namespace, &request.name)
}

impl Origin {
    /// The request of a client that an API server has carried out; `None` if the server has acted by itself.
    fn find_client<'a>(&mut self, cluster: &'a Cluster, request: &Record<Msg, Note>) -> Option<Message<'a>> {
        use net::{Message as Net, Request::Http, Response::Etcd};
        self.trigger = Trigger::Timer;

        for message in messages_before(cluster, request) {
            match message.content {
                Msg::Call { .. } | Msg::Net(Net::Call { request: Http(_), .. }) => {
                    let first = self.add_to_path(cluster, message);
                    (self.sender, self.trigger) = (first.sent.node, Trigger::Unknown);
                    self.sent_at = first.sent.at.as_micros();
                    return Some(first);
                }
                Msg::Net(Net::StreamItem { response: Etcd(etcd::rpc::Response::Watch(news)), .. }) => {
                    if let Some(event) = news.events.last() {
                        self.trigger = Trigger::Write { revision: event.kv.mod_revision, event: None };
                    }
                    return None;
                }
                Msg::Net(Net::Reply { result: Ok(Etcd(_)), .. }) => return None,
                _ => {}
            }
        }
        None
    }

    /// Adds a message, with its other half if a load balancer has forwarded it. Returns the one that was sent first.
    fn add_to_path<'a>(&mut self, cluster: &'a Cluster, message: Message<'a>) -> Message<'a> {
        self.path.push(message.sent.id);
        let earlier = messages_before(cluster, message.sent).next();
        let earlier = earlier.filter(|earlier| is_forwarded(message.content, earlier.content));
        self.path.extend(earlier.map(|earlier| earlier.sent.id));
        earlier.unwrap_or(message)
    }

    fn is_periodic(&self) -> bool {
        PERIODIC.contains(&&*self.name)
    }

    /// What has made a component send a request. The responses to its own earlier requests only continue that work,
    /// but a controller that a timer has woken goes on from its own write to the same object, as with a lost node's taints.
    fn find_trigger(
        &mut self,
        cluster: &Cluster,
        received: &Received,
        call: &Record<Msg, Note>,
        asked: &Request,
    ) -> Trigger {
        let mut answered = None;
        let mut own_write = None;
        let mut next_sent_at = call.at;
        for message in messages_before(cluster, call) {
            let has_waited = message.sent.node != self.sender && message.arrives_at + QUEUEING_MAX < next_sent_at;
            next_sent_at = message.sent.at;
            match message.content {
                _ if has_waited && self.is_periodic() => return Trigger::after(own_write),
                Msg::Event { kind: EventKind::Bookmark, .. } => return Trigger::after(own_write),
                Msg::Event { kind, object, .. } => {
                    self.add_to_path(cluster, message);
                    return Trigger::Write { revision: object.revision(), event: Some(*kind) };
                }
                Msg::Answer { result, .. } => answered = result.as_ref().ok().map(kube_api::Object::revision),
                Msg::Call { request, .. } if request.resource == "leases" => return Trigger::after(own_write),
                Msg::Call { request, .. } if request.options.controller.is_some_and(|other| other != self.name) => {
                    if let Some(revision) = answered.filter(|revision| *revision > 0) {
                        return Trigger::Write { revision, event: None };
                    }
                }
                Msg::Call { request, .. } if request.options.controller.is_some() && is_same_object(request, asked) => {
                    own_write = own_write.or(answered.filter(|revision| *revision > 0));
                }
                Msg::Call { .. } => {}
                // Nothing before it has reached the component.
                _ => return Trigger::after(own_write),
            }
        }

        // The trace may have dropped the beginning of the chain, or just the message of its first record.
        let first = causes(cluster, call).last().unwrap_or(call);
        let remembered = received.revision(first.cause.event).or_else(|| received.revision(first.id));
        Trigger::after(remembered.filter(|_| !self.is_periodic()).or(own_write))
    }
}

impl Trigger {
    /// The trigger of a request that follows a write without its watch event, or else a timer.
    fn after(revision: Option<i64>) -> Self {
        revision.map_or(Self::Timer, |revision| Self::Write { revision, event: None })
    }
}

impl Write {
    /// Who has asked for it. `prepared_at` is the world time before which no command is yours.
    pub fn author(&self, cluster: &Cluster, prepared_at: u64) -> Author {
        let Some(origin) = &self.origin else {
            return if self.lease != 0 && self.after.is_none() { Author::Lease } else { Author::Unknown };
        };

        match Part::from(cluster.name_of(origin.sender)) {
            Part::Process(Program::ControllerManager, _) if !origin.name.is_empty() => {
                Author::Controller { name: origin.name.to_string(), title: controller_title(&origin.name) }
            }
            process @ Part::Process(..) => Author::Process(process),
            _ if self.at <= prepared_at => Author::Setup,
            _ if self.is_yours() => Author::You,
            _ if origin.name.is_empty() => Author::Unknown,
            _ => Author::Client(origin.name.to_string()),
        }
    }

    /// What has made its author write.
    pub fn write_cause(&self) -> WriteCause {
        match self.origin.as_ref().map(|origin| origin.trigger) {
            Some(Trigger::Command) => WriteCause::Command,
            Some(Trigger::Write { revision, .. }) => WriteCause::Write(revision),
            Some(Trigger::Timer) => WriteCause::Timer,
            Some(Trigger::Node) => WriteCause::Node,
            None if self.lease != 0 && self.after.is_none() => WriteCause::Timer,
            Some(Trigger::Unknown) | None => WriteCause::Unknown,
        }
    }
}

/// `ReplicaSet controller`, `node lifecycle controller`, `garbage collector`
pub fn controller_title(name: &str) -> String {
    // A table of writes asks for thousands of titles.
    static RESOURCES: std::sync::LazyLock<Vec<kube_api::Resource>> = std::sync::LazyLock::new(built_in);

    let words = name.strip_suffix("-controller").unwrap_or(name);
    match find_resource(&RESOURCES, &words.replace('-', "")) {
        Some(resource) => format!("{} controller", resource.kind),
        None if words.ends_with("-collector") => words.replace('-', " "),
        None => format!("{} controller", words.replace('-', " ")),
    }
}
