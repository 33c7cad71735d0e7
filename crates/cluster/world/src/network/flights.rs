//! The kinds of messages, and those that are in flight between members.

use crate::cluster::Cluster;
use etcd::server::Msg as EtcdMsg;
use kube_runtime::Msg;
use protocol::WireKind;
use raft::MessageKind;
use sim::{InFlight, NodeId};

/// Whether a node is one of the etcd members.
pub fn is_member(cluster: &Cluster, node: NodeId) -> bool {
    cluster.members().iter().any(|member| member.node == node)
}

/// Messages in flight between members that are relevant for the learner.
pub fn flights(cluster: &Cluster) -> impl Iterator<Item = InFlight<'_, Msg>> {
    let between = |flight: &InFlight<'_, Msg>| is_member(cluster, flight.from) && is_member(cluster, flight.to);
    cluster.sim.in_flight().filter(move |flight| between(flight) && kind(flight.msg).is_some())
}

/// The kind of a message; `None` for messages that would only add noise.
pub fn kind(msg: &Msg) -> Option<WireKind> {
    Some(match msg {
        msg if kube_node::kubelet::is_local_probe(msg) => return None,
        Msg::Net(message) => kind_of_net(message),
        Msg::Etcd(msg) => return kind_of_etcd(msg),
        Msg::Call { .. } | Msg::Cancel { .. } => WireKind::Request,
        Msg::Answer { .. } | Msg::End { .. } => WireKind::Reply,
        Msg::Event { .. } => WireKind::Event,
        // Messages between processes of one machine do not use the network.
        Msg::Exec { .. }
        | Msg::Signal { .. }
        | Msg::Launched
        | Msg::Printed { .. }
        | Msg::Append { .. }
        | Msg::Write { .. }
        | Msg::StoreCertificates { .. }
        | Msg::Listening
        | Msg::Unit { .. }
        | Msg::Runtime { .. }
        | Msg::Manifests
        | Msg::Shim(_) => {
            return None;
        }
        Msg::Host(msg) if msg.is_answer() => WireKind::Reply,
        Msg::Host(_) => WireKind::Request,
    })
}

fn kind_of_net(message: &net::Message) -> WireKind {
    use net::Message::*;
    match message {
        Dial { .. } | Rejected { .. } | Call { .. } | StreamSend { .. } | Cancel { .. } => WireKind::Request,
        Accepted { .. } | Reply { .. } | StreamEnd { .. } => WireKind::Reply,
        StreamItem { .. } => WireKind::Event,
    }
}

fn kind_of_etcd(msg: &EtcdMsg) -> Option<WireKind> {
    use EtcdMsg as Msg;
    Some(match msg {
        Msg::LinkHeartbeat { .. } => return None,
        Msg::Net(message) => kind_of_net(message),
        Msg::Forward { .. } => WireKind::Request,
        Msg::Forwarded { .. } => WireKind::Reply,
        Msg::Peer(peer) => match peer.message.kind {
            MessageKind::App => WireKind::Append,
            MessageKind::AppResp => WireKind::AppendAnswer,
            MessageKind::Heartbeat => WireKind::Heartbeat,
            MessageKind::HeartbeatResp => WireKind::HeartbeatAnswer,
            MessageKind::Vote | MessageKind::PreVote => WireKind::Vote,
            MessageKind::VoteResp | MessageKind::PreVoteResp => WireKind::VoteAnswer,
            MessageKind::Snap => WireKind::Snapshot,
            MessageKind::Prop | MessageKind::ReadIndex => WireKind::Request,
            MessageKind::ReadIndexResp => WireKind::Reply,
            _ => WireKind::Other,
        },
        Msg::Removed { .. } | Msg::AskMembers | Msg::TellMembers(_) => WireKind::Other,
    })
}
