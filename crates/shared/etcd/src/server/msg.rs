//! All messages on the simulated network for etcd: calls of clients, and messages between members.

use std::fmt;
use std::sync::Arc;

use sim::{Digest, Payload};

use super::image::Image;
use super::members::{MemberId, Members};
use crate::rpc::{Request, Response, Status};

/// A message that a member sends or receives.
#[derive(Clone, Debug)]
pub enum Msg {
    /// To or from a client.
    Net(net::Message),
    /// Member to member: a Raft message.
    Peer(Arc<PeerMessage>),
    /// Member to member: a heartbeat of the connection (etcd: rafthttp's link heartbeat).
    LinkHeartbeat {
        /// The sender.
        member: MemberId,
        /// Its cluster.
        cluster: u64,
    },
    /// Member to leader: a request that only the leader can answer (etcd: leases and promotions over the peer port).
    Forward {
        /// The id for the response.
        id: u64,
        /// The request.
        request: Request,
    },
    /// Member to member: the receiver was removed from the cluster (etcd: rafthttp responds to such a peer with 410
    /// Gone).
    Removed {
        /// The removed member.
        member: MemberId,
    },
    /// A joining member requests the membership.
    AskMembers,
    /// The response to `AskMembers`.
    TellMembers(Arc<Members>),
    /// Leader to member: the response to a forwarded request.
    Forwarded {
        /// The id of the request.
        id: u64,
        /// The response.
        result: Result<Response, Status>,
    },
}

impl From<net::Message> for Msg {
    fn from(message: net::Message) -> Self {
        Self::Net(message)
    }
}

/// A Raft message between members.
#[derive(Clone, Debug)]
pub struct PeerMessage {
    /// The sender's cluster. Members of other clusters ignore the message.
    pub cluster: u64,
    /// The minor release of the sender: 6 for 3.6.1 (etcd: the header `X-Server-Version`).
    pub release: u8,
    /// The Raft message.
    pub message: raft::Message,
    /// The state that belongs to a snapshot message. It is passed by reference, but its full size counts as traffic.
    pub image: Option<Arc<Image>>,
    /// Whether the message also confirms that the receiver's last snapshot has arrived.
    pub snapshot_arrived: bool,
}

fn hash_raft(digest: &mut Digest, message: &raft::Message) {
    digest.u64(message.kind as u64 | u64::from(message.reject) << 8);
    for word in [
        message.to,
        message.from,
        message.term,
        message.log_term,
        message.index,
        message.commit,
        message.vote,
        message.reject_hint,
    ] {
        digest.u64(word);
    }
    digest.bytes(&message.context);
    digest.u64(message.entries.len() as u64);
    for entry in &message.entries {
        digest.u64(entry.term);
        digest.u64(entry.index);
        digest.u64(entry.kind as u64);
        digest.bytes(&entry.data);
    }
    if let Some(snapshot) = &message.snapshot {
        digest.u64(snapshot.metadata.index);
        digest.u64(snapshot.metadata.term);
    }
}

impl Payload for Msg {
    fn digest(&self, digest: &mut Digest) {
        let mut head = |tag: u8, id: u64| {
            digest.u8(tag);
            digest.u64(id);
        };
        match self {
            Msg::Net(message) => message.digest(digest),
            Msg::Peer(peer) => {
                head(7, peer.cluster);
                hash_raft(digest, &peer.message);
            }
            Msg::LinkHeartbeat { member, cluster } => {
                head(8, *member);
                digest.u64(*cluster);
            }
            Msg::Forward { id, request } => {
                head(9, *id);
                request.digest(digest);
            }
            Msg::Forwarded { id, result } => {
                head(10, *id);
                match result {
                    Ok(response) => response.digest(digest),
                    Err(status) => status.digest(digest),
                }
            }
            Msg::Removed { member } => head(13, *member),
            Msg::AskMembers => head(14, 0),
            Msg::TellMembers(members) => {
                head(15, members.cluster);
                members.ids().for_each(|id| digest.u64(id));
            }
        }
    }

    /// Approximates what gRPC and rafthttp would send: the payload and some framing.
    fn size(&self) -> u64 {
        let content = match self {
            Msg::Net(message) => return message.size(),
            Msg::Forward { request, .. } => request.size(),
            Msg::Forwarded { result, .. } => result.as_ref().map_or(0, Response::size),
            Msg::Peer(peer) => {
                let entries: u64 = peer.message.entries.iter().map(raft::Entry::encoded_size).sum();
                entries + peer.image.as_ref().map_or(0, |image| image.size())
            }
            _ => 0,
        };
        net::FRAME + content
    }

    /// Raft does not need reliable delivery: it retransmits lost messages, and etcd drops what a broken peer connection
    /// cannot take. But a forwarded proposal must not arrive twice, or it would be applied twice, and a snapshot is a
    /// separate HTTP request with a response (etcd: rafthttp/snapshot_sender.go).
    fn reliable(&self) -> bool {
        match self {
            Msg::Peer(peer) => {
                peer.snapshot_arrived || matches!(peer.message.kind, raft::MessageKind::Snap | raft::MessageKind::Prop)
            }
            Msg::LinkHeartbeat { .. } => false,
            _ => true,
        }
    }
}

fn entries_label(entries: &[raft::Entry]) -> String {
    match entries {
        [] => String::new(),
        [one] => format!(" idx {} (1 entry)", one.index),
        [first, .., last] => format!(" idx {}–{} ({} entries)", first.index, last.index, entries.len()),
    }
}

/// A short label for the diagram: `MsgApp idx 9 (1 entry)`, `Put`, `PutResponse`.
impl fmt::Display for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Msg::Net(message) => fmt::Display::fmt(message, f),
            Msg::Removed { .. } => f.write_str("removed from the cluster"),
            Msg::AskMembers => f.write_str("who are the members?"),
            Msg::TellMembers(_) => f.write_str("members"),
            Msg::LinkHeartbeat { .. } => f.write_str("link heartbeat"),
            Msg::Forward { request, .. } => write!(f, "{} (forwarded)", request.name()),
            Msg::Forwarded { result: Ok(response), .. } => write!(f, "{}Response", response.name()),
            Msg::Forwarded { result: Err(status), .. } => write!(f, "error: {status}"),
            Msg::Peer(peer) => {
                use raft::MessageKind::{App, AppResp, Heartbeat, Prop, Snap};
                let message = &peer.message;
                f.write_str(message.kind.name())?;
                match message.kind {
                    App if message.entries.is_empty() => write!(f, " commit {}", message.commit),
                    App => f.write_str(&entries_label(&message.entries)),
                    Prop => write!(f, " ({} proposed)", message.entries.len()),
                    AppResp if message.reject => write!(f, " rejected at {}", message.index),
                    AppResp => write!(f, " has {}", message.index),
                    Heartbeat => write!(f, " commit {}", message.commit),
                    Snap => {
                        write!(f, " at {}", message.snapshot.as_ref().map_or(0, |snapshot| snapshot.metadata.index))
                    }
                    _ if message.reject => f.write_str(" rejected"),
                    _ => write!(f, " term {}", message.term),
                }
            }
        }
    }
}

impl Msg {
    /// The kind of message, in terms that a Raft learner knows: "append entries", "heartbeat", "vote request", "client
    /// request".
    pub fn kind(&self) -> &'static str {
        use raft::MessageKind::*;
        match self {
            Msg::Net(message) => message.kind(),
            Msg::LinkHeartbeat { .. } => "link heartbeat",
            Msg::Removed { .. } | Msg::AskMembers | Msg::TellMembers(_) => "membership notice",
            Msg::Forward { .. } => "forwarded request",
            Msg::Forwarded { .. } => "forwarded answer",
            Msg::Peer(peer) => match peer.message.kind {
                App if peer.message.entries.is_empty() => "commit notice",
                App => "append entries",
                AppResp => "append answer",
                Heartbeat => "heartbeat",
                HeartbeatResp => "heartbeat answer",
                Vote => "vote request",
                VoteResp => "vote",
                PreVote => "pre-vote request",
                PreVoteResp => "pre-vote",
                Snap => "snapshot",
                Prop => "forwarded proposal",
                ReadIndex => "read index request",
                ReadIndexResp => "read index",
                TimeoutNow => "leadership handed over",
                TransferLeader => "leadership transfer request",
                _ => "consensus",
            },
        }
    }
}
