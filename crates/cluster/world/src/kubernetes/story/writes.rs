//! The writes to etcd that a command caused, with the client that requested each and the earlier write that triggered
//! it.

use super::super::objects::object;
use crate::cluster::Cluster;
use etcd::{
    Bytes,
    rpc::{Request as EtcdRequest, RequestOp, Response as EtcdResponse},
};
use kube_api::Object;
use kube_runtime::{Msg, Note};
use protocol::{CommandView, StepWrite, decisions::ObjectName};
use sim::{EventId, Kind, NodeId, Record};
use sorted::SortedMap;

/// The most writes that are examined. A story shows the effects of the first ones.
const WRITES_MAX: usize = 2_000;
/// The most causes to follow from a write back to the previous one.
const CAUSES_MAX: usize = 60;

/// One write to etcd.
#[derive(Clone, Debug)]
pub(super) struct EtcdWrite {
    /// The component that requested it.
    pub by: NodeId,
    /// The account of the controller, or the program on the learner's machine.
    pub account: String,
    pub key: Bytes,
    /// The written value, and its time; `None` if the write deleted the key.
    pub value: Option<Bytes>,
    pub object: Option<Object>,
    pub until: u64,
    pub revision: i64,
    /// The write that triggered it, by index.
    pub after: Option<usize>,
    /// The records of the messages between the two writes.
    pub path: Vec<EventId>,
    /// The record of the request to etcd.
    pub written: EventId,
}

impl EtcdWrite {
    pub fn summary(&self) -> StepWrite {
        let object = self.object.as_ref().map(|object| ObjectName::new(object.namespace(), object.name()));
        StepWrite { at: self.until, revision: self.revision, object }
    }
}

/// The revision before the first write, and all writes in order.
pub(super) fn of(cluster: &Cluster, command: &CommandView) -> (i64, Vec<EtcdWrite>) {
    let trace = cluster.sim.trace();
    let mut writes: Vec<EtcdWrite> = Vec::new();
    // Unanswered requests to etcd, by client and id.
    let mut open: SortedMap<(NodeId, u64), EventId> = SortedMap::default();
    // Writes by the revision they created.
    let mut revisions: SortedMap<i64, usize> = SortedMap::default();
    for record in trace.since(EventId(0)).filter(|record| record.cause.root == command.id) {
        let Kind::Sent { to, msg, .. } = &record.kind else { continue };
        let Msg::Net(msg) = &**msg else { continue };
        match msg {
            net::Message::Call { id, request: net::Request::Etcd(EtcdRequest::Txn(_)), .. } => {
                open.insert((record.node, *id), record.id);
            }
            net::Message::Reply { id, result: Ok(net::Response::Etcd(EtcdResponse::Txn(done))) }
                if done.succeeded && writes.len() < WRITES_MAX =>
            {
                let Some(request) = open.remove(&(*to, *id)).and_then(|sent| trace.get(sent)) else { continue };
                let Some((key, value)) = written(request) else { continue };
                let origin = Origin::of(cluster, request, &revisions);
                revisions.insert(done.header.revision, writes.len());
                writes.push(EtcdWrite {
                    by: origin.by,
                    account: origin.account,
                    object: value.as_ref().and_then(|value| object(value)),
                    key,
                    value,
                    until: record.at.as_micros(),
                    revision: done.header.revision,
                    after: origin.after,
                    path: origin.path,
                    written: request.id,
                });
            }
            _ => {}
        }
    }
    let first = revisions.first_key_value().map_or(0, |(revision, _)| revision - 1);
    (first, writes)
}

/// The key and the value that a transaction of the API server writes; the value is `None` for a deletion.
fn written(record: &Record<Msg, Note>) -> Option<(Bytes, Option<Bytes>)> {
    let Kind::Sent { msg, .. } = &record.kind else { return None };
    let Msg::Net(net::Message::Call { request: net::Request::Etcd(EtcdRequest::Txn(txn)), .. }) = &**msg else {
        return None;
    };
    txn.success.iter().find_map(|op| match op {
        RequestOp::Put(put) => Some((put.key.clone(), Some(put.value.clone()))),
        RequestOp::DeleteRange(range) => Some((range.key.clone(), None)),
        _ => None,
    })
}

/// The origin of a request to etcd.
struct Origin {
    by: NodeId,
    account: String,
    after: Option<usize>,
    path: Vec<EventId>,
}

impl Origin {
    /// Follows the causes back to the client of the API server, and on to the write that triggered the client.
    fn of(cluster: &Cluster, request: &Record<Msg, Note>, revisions: &SortedMap<i64, usize>) -> Self {
        let trace = cluster.sim.trace();
        let mut origin = Self { by: request.node, account: String::new(), after: None, path: vec![request.id] };
        let (mut cause, mut found) = (request.cause.event, false);
        for _ in 0..CAUSES_MAX {
            let Some(record) = trace.get(cause) else { break };
            cause = record.cause.event;
            let Kind::Delivered { sent, .. } = record.kind else { continue };
            let Some(sent) = trace.get(sent) else { break };
            cause = sent.cause.event;
            let Kind::Sent { msg, .. } = &sent.kind else { break };
            let cause_write = match &**msg {
                Msg::Call { request, .. } if !found => {
                    (origin.by, origin.account, found) = (sent.node, request.user.name.clone(), true);
                    None
                }
                Msg::Net(net::Message::Call { request: net::Request::Http(http), .. }) if !found => {
                    let agent = http.header("User-Agent").unwrap_or_default();
                    (origin.by, found) = (sent.node, true);
                    agent.split('/').next().unwrap_or_default().clone_into(&mut origin.account);
                    None
                }
                Msg::Event { object, .. } | Msg::Answer { result: Ok(object), .. } if found => {
                    revisions.get(&object.revision()).copied()
                }
                _ => None,
            };
            origin.path.push(sent.id);
            if cause_write.is_some() {
                origin.after = cause_write;
                break;
            }
        }
        origin
    }
}
