//! The messages between the components of a cluster.

use crate::Invocation;
use crate::host::HostMessage;
use kube_api::{EventKind, Object, Request, Status};
use machine_api::node::{RuntimeVerb, UnitVerb};
use sim::{Digest, Input, NodeId, Payload};
use std::fmt;
use std::sync::Arc;

/// A message. The `id` of a call is unique for its client, and identifies a watch by the call that opened it.
#[derive(Clone, Debug)]
pub enum Msg {
    /// Between a client and a server of HTTP, DNS or etcd.
    Net(net::Message),
    /// Between members of etcd. Their messages to and from clients are [`Msg::Net`].
    Etcd(etcd::server::Msg),
    /// Client to API server: a request.
    Call { id: u64, request: Arc<Request> },
    /// Client to API server: cancel a request or a watch.
    Cancel { id: u64 },
    /// API server to client: the response. A watch only gets one if it could not be opened.
    Answer { id: u64, result: Result<Object, Status> },
    /// API server to client: an event of a watch.
    Event { id: u64, kind: EventKind, object: Object },
    /// On a node and between nodes: containers, their programs, and packets.
    Host(Arc<dyn HostMessage>),
    /// Between a node's runtime and the programs in its containers, see the crate `container`.
    Shim(Arc<[u8]>),
    /// API server to client: the end of a watch. The client opens it again at its last revision, or lists the objects
    /// again.
    End { id: u64 },
    /// To a process that starts: its command line and environment.
    Exec { invocation: Arc<Invocation> },
    /// To a node's machine: append to a file.
    Append { path: String, text: String },
    /// To a node's machine: replace a file, or remove it without `content`.
    Write { path: String, content: Option<String> },
    /// To a node's machine: store the kubelet's missing certificates. `client` is its own, with its key, in PEM format.
    StoreCertificates { client: Option<String> },
    /// To a node's machine: the sender has another certificate on its port.
    Listening,
    /// To the process that starts others for a client: end or kill the process.
    Signal { kill: bool },
    /// To the client that started a process: the process has started or failed.
    Launched,
    /// From a process to the one that started it: its output, as through a pipe.
    Printed { lines: Arc<[String]> },
    /// To a node's systemd: start, stop or restart a unit.
    Unit { process: NodeId, verb: UnitVerb },
    /// To a kubelet: its manifest directory has changed (inotify).
    Manifests,
    /// To a node's container runtime, whose state the kubelet keeps: a tool's request, and the name of the object.
    Runtime { verb: RuntimeVerb, name: String },
}

impl Msg {
    /// Converts an input for a member of etcd; `None` for a message that members do not understand.
    pub fn for_etcd(input: Input<Self>) -> Option<Input<etcd::server::Msg>> {
        let convert = |msg| match msg {
            Self::Net(message) => Some(etcd::server::Msg::Net(message)),
            Self::Etcd(msg) => Some(msg),
            _ => None,
        };
        Some(match input {
            Input::Start => Input::Start,
            Input::Stop => Input::Stop,
            Input::Message { from, msg } => Input::Message { from, msg: convert(msg)? },
            Input::Refused { peer, msg } => Input::Refused { peer, msg: convert(msg)? },
            Input::Ended { node, code } => Input::Ended { node, code },
            Input::Wakeup => Input::Wakeup,
            Input::DiskDone { token } => Input::DiskDone { token },
            Input::Disconnected { peer } => Input::Disconnected { peer },
        })
    }

    /// The type of the message.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Net(msg) => msg.kind(),
            Self::Etcd(msg) => msg.kind(),
            Self::Call { request, .. } => request.verb.name(),
            Self::Cancel { .. } => "cancel",
            Self::Answer { .. } => "answer",
            Self::Event { .. } => "event",
            Self::Host(msg) => msg.kind(),
            Self::End { .. } => "end of watch",
            Self::Exec { .. } => "exec",
            Self::Append { .. } | Self::Write { .. } | Self::StoreCertificates { .. } => "write",
            Self::Listening => "listening",
            Self::Launched => "launched",
            Self::Signal { .. } => "signal",
            Self::Printed { .. } => "log",
            Self::Unit { .. } => "systemctl",
            Self::Manifests => "inotify",
            Self::Shim(_) => "task",
            Self::Runtime { .. } => "crictl",
        }
    }
}

impl From<etcd::server::Msg> for Msg {
    fn from(msg: etcd::server::Msg) -> Self {
        match msg {
            etcd::server::Msg::Net(message) => Self::Net(message),
            msg => Self::Etcd(msg),
        }
    }
}

impl From<net::Message> for Msg {
    fn from(message: net::Message) -> Self {
        Self::Net(message)
    }
}

impl Payload for Msg {
    fn digest(&self, digest: &mut Digest) {
        match self {
            Self::Net(msg) => msg.digest(digest),
            Self::Etcd(msg) => msg.digest(digest),
            // Tags that etcd's messages do not use.
            Self::Call { id, request } => {
                digest.u8(64);
                digest.u64(*id);
                request.digest(digest);
            }
            Self::Cancel { id } => {
                digest.u8(65);
                digest.u64(*id);
            }
            Self::Answer { id, result } => {
                digest.u8(66);
                digest.u64(*id);
                match result {
                    Ok(object) => object.digest(digest),
                    Err(status) => digest.str(&status.message),
                }
            }
            Self::Event { id, kind, object } => {
                digest.u8(67);
                digest.u64(*id);
                digest.u8(*kind as u8);
                object.digest(digest);
            }
            Self::End { id } => {
                digest.u8(68);
                digest.u64(*id);
            }
            Self::Exec { invocation } => {
                digest.u8(69);
                invocation.arguments.iter().for_each(|argument| digest.str(argument));
            }
            Self::Append { path, text } => {
                digest.u8(80);
                digest.str(path);
                digest.str(text);
            }
            Self::StoreCertificates { client } => {
                digest.u8(83);
                client.iter().for_each(|text| digest.str(text));
            }
            Self::Write { path, content } => {
                digest.u8(81);
                digest.str(path);
                content.iter().for_each(|text| digest.str(text));
            }
            Self::Listening => digest.u8(82),
            Self::Printed { lines } => {
                digest.u8(70);
                lines.iter().for_each(|line| digest.str(line));
            }
            Self::Unit { process, verb } => {
                digest.u8(71);
                digest.u64(u64::from(process.0));
                digest.u8(*verb as u8);
            }
            Self::Manifests => digest.u8(72),
            Self::Runtime { verb, name } => {
                digest.u8(76);
                digest.str(verb.command());
                digest.str(name);
            }
            Self::Launched => digest.u8(73),
            Self::Signal { kill } => {
                digest.u8(74);
                digest.u8(u8::from(*kill));
            }
            Self::Shim(bytes) => {
                digest.u8(76);
                digest.bytes(bytes);
            }
            Self::Host(msg) => {
                digest.u8(75);
                digest.str(msg.kind());
                digest.str(&msg.detail());
            }
        }
    }

    fn size(&self) -> u64 {
        match self {
            Self::Net(msg) => msg.size(),
            Self::Etcd(msg) => msg.size(),
            Self::Host(msg) => msg.size(),
            // Two kilobytes is the typical size of an object. Serializing each object to measure it would be expensive.
            Self::Call { .. } | Self::Answer { .. } | Self::Event { .. } => 2_048,
            Self::Cancel { .. }
            | Self::End { .. }
            | Self::Unit { .. }
            | Self::Manifests
            | Self::Launched
            | Self::Listening
            | Self::Signal { .. } => 64,
            Self::Append { text, .. } => text.len() as u64,
            Self::Write { content, .. } | Self::StoreCertificates { client: content } => {
                content.as_ref().map_or(0, String::len) as u64
            }
            Self::Exec { .. } | Self::Printed { .. } | Self::Runtime { .. } | Self::Shim(_) => 256,
        }
    }
}

/// A short description for the diagram.
impl fmt::Display for Msg {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Net(msg) => msg.fmt(f),
            Self::Etcd(msg) => msg.fmt(f),
            Self::Call { request, .. } => request.fmt(f),
            Self::Cancel { .. } => f.write_str("cancel"),
            Self::Answer { result: Ok(object), .. } => write!(f, "{}", object.title()),
            Self::Answer { result: Err(status), .. } => write!(f, "{}: {}", status.reason, status.message),
            Self::Event { kind, object, .. } => write!(f, "{} {}", kind.name(), object.title()),
            Self::End { .. }
            | Self::Manifests
            | Self::Launched
            | Self::Listening
            | Self::Signal { .. }
            | Self::Shim(_) => f.write_str(self.kind()),
            Self::Exec { invocation } => f.write_str(&invocation.arguments.join(" ")),
            Self::Printed { lines } => f.write_str(lines.last().map_or("", String::as_str)),
            Self::Append { path, .. } => write!(f, ">> {path}"),
            Self::StoreCertificates { .. } => write!(f, "store certificates"),
            Self::Write { path, .. } => write!(f, "> {path}"),
            Self::Runtime { verb, name } => write!(f, "crictl {} {name}", verb.command()),
            Self::Unit { verb, .. } => write!(f, "systemctl {verb:?}"),
            Self::Host(msg) => write!(f, "{} {}", msg.kind(), msg.detail()),
        }
    }
}

/// An entry of a component in the trace.
#[derive(Clone, Debug)]
pub enum Note {
    /// A member of etcd.
    Etcd(etcd::server::Note),
    /// A decision of a component as a sentence.
    Decision(String),
}

impl From<etcd::server::Note> for Note {
    fn from(note: etcd::server::Note) -> Self {
        Self::Etcd(note)
    }
}

impl Payload for Note {
    fn digest(&self, digest: &mut Digest) {
        match self {
            Self::Etcd(note) => note.digest(digest),
            Self::Decision(sentence) => digest.str(sentence),
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Etcd(note) => note.fmt(f),
            Self::Decision(sentence) => f.write_str(sentence),
        }
    }
}
