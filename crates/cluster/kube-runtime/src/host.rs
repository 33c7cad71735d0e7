//! Messages on a node and between nodes: from the kubelet through CRI, from kube-proxy through `iptables-restore`, and
//! between processes through the network.

use crate::Msg;
use crate::netfilter::Ruleset;
use container_api::{Answer, Channel, Packet, PacketAnswer, PacketRequest};
use sim::{Micros, Time};
use sorted::SortedMap;
use std::sync::Arc;

/// A container as the kubelet has created it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Container {
    pub id: String,
    /// The pod's namespace and name, and the container's name.
    pub namespace: String,
    pub pod: String,
    pub name: String,
    pub uid: String,
    /// The name of the pod's ServiceAccount.
    pub account: String,
    /// The specification for its programs.
    pub spec: container_api::Spec,
    /// The ports on which its first process listens.
    pub ports: Vec<u16>,
    /// Pairs of node ports and pod ports (`hostPort`).
    pub host_ports: Vec<(u16, u16)>,
    /// The time when the first process ends, if it is known.
    pub end: Option<Time>,
}

/// A command to run in a container (`PodExecOptions`), or a request to attach to its process.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Exec {
    pub namespace: String,
    pub pod: String,
    pub container: String,
    /// The id of the container, which the kubelet sets.
    pub target: String,
    /// Empty to attach to the running process.
    pub command: Vec<String>,
    /// The pod's port for `port-forward`. The command is then the text of one HTTP request. Without one, the connection
    /// stays open: its first output is the server's image, and then each encoded `PacketRequest` gets a `PacketAnswer`.
    pub port: Option<u16>,
    pub stdin: bool,
    pub tty: bool,
}

/// The resource usage of a node's containers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Stats {
    /// The memory usage of the whole node in bytes.
    pub memory: i64,
    /// By container id: the memory and the writable layer in bytes.
    pub containers: SortedMap<String, (i64, i64)>,
    /// The size of pod volumes in bytes, by `UID/NAME`.
    pub volumes: SortedMap<String, i64>,
}

/// A message on a node or between nodes.
#[derive(Clone, Debug)]
pub enum HostMsg {
    /// Kubelet to host: start a container, or confirm that it exists.
    Run(Arc<Container>),
    /// Kubelet to host: the time when a container's process ends.
    Ends { id: String, at: Time },
    /// Kubelet to host: stop a container's process, and kill it after the grace period.
    Stop { id: String, grace: Micros },
    /// Kubelet to host: remove the network of a pod.
    Down { uid: String },
    /// Kubelet to host: update a file in a container, or remove it if there is no text. A token is not among the
    /// files with which the container was started.
    Put { id: String, path: String, text: Option<String>, is_token: bool },
    /// Kubelet to host: the new limits of a container, in bytes of memory and thousandths of a CPU.
    Limit { id: String, memory: Option<u64>, cpu: Option<u64> },
    /// Host to kubelet: a client requests the metrics of the node.
    Scrape { flow: u64 },
    /// Kubelet to host: answer that request.
    Scraped { flow: u64 },
    /// Kubelet to host: respond with the resource usage, as metrics or, with the size of the node's disk and its use in
    /// bytes, as a summary.
    Report { id: u64, disk: Option<(u64, u64)> },
    /// Kubelet to host: check the paths that a pod mounts from the node's disk, each with the expected type.
    CheckPaths { uid: String, paths: Vec<(String, String)> },
    /// Host to kubelet: the paths that do not have the expected type, each with the error.
    CheckedPaths { uid: String, errors: Vec<(String, String)> },
    /// Kubelet to host: measure the resource usage.
    Measure,
    /// Host to kubelet: the resource usage, on request or when it has grown.
    Stats(Arc<Stats>),
    /// Kube-proxy to host: replace the rules.
    Restore(Arc<Ruleset>),
    /// A process on the node has started and needs the current state.
    Begun,
    /// Host to kube-proxy: whether the container of its pod is running.
    Process { runs: bool },
    /// API server to kubelet to host: run a command.
    Exec { id: u64, exec: Arc<Exec> },
    /// On the same path: standard input for the command, or its end.
    Input { id: u64, data: Option<net::Bytes> },
    /// On the same path: the client has disconnected.
    HangUp { id: u64 },
    /// On the way back: the output of the command.
    Output { id: u64, channel: Channel, data: net::Bytes },
    /// On the way back: the exit code, or why the runtime could not start the command.
    Exited { id: u64, result: Result<i64, String> },
    /// Kubelet to API server: why it does not forward the request to the runtime.
    Refused { id: u64, why: String },
    /// Host to kubelet: a log line of a container's process.
    Printed { id: String, at: Time, line: String },
    /// Host to kubelet: a container's process has ended, with its termination message, or could not be started, with
    /// the error.
    Ended { id: String, code: i64, message: String, is_started: bool, out_of_memory: bool },
    /// Host to host.
    Packet(Packet),
    /// Host to host: the answer to a packet.
    Answer { flow: u64, answer: PacketAnswer },
    /// Kubelet to host to the other hosts: the node with this address gives its pods addresses of this range.
    Range { node: String, range: String },
    /// Kubelet to host: it also listens on this port.
    Listen { port: u16 },
    /// Host to kubelet: a client connects to one of its ports. The kubelet responds with `Answer`.
    Visit(Packet),
    /// Kubelet to host: read these files, each in a volume of the pod: the name of the volume and the path.
    ReadFiles { uid: String, files: Vec<(String, String)> },
    /// Host to kubelet: their contents; `None` for a file that does not exist.
    Files { uid: String, contents: Vec<Option<String>> },
    /// Kubelet to host: ask the registry for an image that may be described.
    Resolve { image: String },
    /// Host to kubelet: whether it exists.
    Resolved { image: String, found: Result<(), container_api::Missing> },
    /// Kubelet to host: the new wiring of a container's stand-in.
    Rewire { id: String, wiring: container_api::Wiring },
    /// The learner to a host: start or end requests to a Service.
    Load(crate::journal::Load),
    /// The learner to a host: remove all pods, as `kubeadm reset` does.
    RemovePods,
}

/// The interface of these messages for the rest of the simulation. A wasm module that never creates a node does not
/// include the code behind it.
pub trait HostMessage: std::fmt::Debug + Send + Sync {
    /// The type of the message.
    fn kind(&self) -> &'static str;

    /// The details that distinguish messages of the same type.
    fn detail(&self) -> String;

    /// Whether it is a response.
    fn is_answer(&self) -> bool;

    /// The approximate size in bytes.
    fn size(&self) -> u64;

    /// The message itself.
    fn message(&self) -> &HostMsg;
}

impl HostMessage for HostMsg {
    fn kind(&self) -> &'static str {
        match self {
            Self::Run(_) => "run",
            Self::Ends { .. } | Self::Stop { .. } => "stop",
            Self::Down { .. } => "remove sandbox",
            Self::Put { .. } | Self::CheckPaths { .. } | Self::CheckedPaths { .. } => "file",
            Self::Limit { .. } => "limits",
            Self::ReadFiles { .. } | Self::Files { .. } => "file",
            Self::Range { .. } => "route",
            Self::Load(_) => "traffic",
            Self::RemovePods => "remove pods",
            Self::Listen { .. } | Self::Rewire { .. } => "listen",
            Self::Resolve { .. } | Self::Resolved { .. } => "image",
            Self::Scrape { .. } | Self::Scraped { .. } | Self::Report { .. } | Self::Measure | Self::Stats(_) => {
                "metrics"
            }
            Self::Restore(_) => "iptables-restore",
            Self::Begun => "hello",
            Self::Process { .. } => "process",
            Self::Exec { .. } => "exec",
            Self::Input { .. } => "input",
            Self::HangUp { .. } => "hang up",
            Self::Output { .. } => "output",
            Self::Refused { .. } => "refusal",
            Self::Exited { .. } | Self::Ended { .. } => "exit",
            Self::Printed { .. } => "log line",
            Self::Packet(Packet { request: PacketRequest::Query(_), .. }) => "DNS query",
            Self::Packet(Packet { request: PacketRequest::Http(_), .. }) => "HTTP request",
            Self::Packet(_) | Self::Visit(_) => "connection",
            Self::Answer { answer: PacketAnswer::Names(_), .. } => "DNS answer",
            Self::Answer { answer: PacketAnswer::Http(_), .. } => "HTTP answer",
            Self::Answer { .. } => "answer",
        }
    }

    fn is_answer(&self) -> bool {
        matches!(
            self,
            Self::Process { .. }
                | Self::Output { .. }
                | Self::Exited { .. }
                | Self::Refused { .. }
                | Self::Printed { .. }
                | Self::Ended { .. }
                | Self::CheckedPaths { .. }
                | Self::Files { .. }
                | Self::Resolved { .. }
                | Self::Stats(_)
                | Self::Answer { .. }
        )
    }

    fn detail(&self) -> String {
        match self {
            Self::Run(container) => container.id.clone(),
            Self::Ends { id, at } => format!("{id} {}", at.0),
            Self::Stop { id, grace } => format!("{id} {}", grace.0),
            Self::Down { uid } | Self::CheckPaths { uid, .. } | Self::CheckedPaths { uid, .. } => uid.clone(),
            Self::Put { id, path, .. } => format!("{id} {path}"),
            Self::ReadFiles { uid, .. } | Self::Files { uid, .. } => uid.clone(),
            Self::Range { node, range } => format!("{range} via {node}"),
            Self::Resolve { image: name } | Self::Resolved { image: name, .. } | Self::Rewire { id: name, .. } => {
                name.clone()
            }
            Self::Listen { port } => port.to_string(),
            Self::Load(load) => format!("{} {}", if load.to.is_some() { "to" } else { "no longer to" }, load.service),
            Self::Visit(Packet { source, port, .. }) => format!("{source} to port {port}"),
            Self::Limit { id, memory, cpu } => format!("{id} {memory:?} {cpu:?}"),
            Self::Scrape { flow } | Self::Scraped { flow } => flow.to_string(),
            Self::Restore(rules) => format!("{} rules", rules.count()),
            Self::Begun | Self::Measure | Self::RemovePods => String::new(),
            Self::Stats(stats) => stats.memory.to_string(),
            Self::Process { runs } => runs.to_string(),
            Self::Exec { id, exec } => format!("{id} {} {}", exec.pod, exec.command.join(" ")),
            Self::Input { id, data } => format!("{id} {}", data.clone().unwrap_or_default().to_lossy()),
            Self::HangUp { id } | Self::Report { id, .. } => id.to_string(),
            Self::Output { id, data, .. } => format!("{id} {}", data.to_lossy()),
            Self::Exited { id, result: Ok(code) } => format!("{id} {code}"),
            Self::Refused { id, why } | Self::Exited { id, result: Err(why) } => format!("{id} {why}"),
            Self::Printed { id, line, .. } => format!("{id} {line}"),
            Self::Ended { id, code, .. } => format!("{id} {code}"),
            Self::Packet(Packet { source, to, port, request, .. }) => {
                let what = match request {
                    PacketRequest::Connect => String::new(),
                    PacketRequest::Http(request) => format!(" {} {}", request.method, request.target),
                    PacketRequest::Query(query) => format!(" {}", query.name),
                    PacketRequest::Rules(_) => " iptables-save".to_owned(),
                    PacketRequest::Command(words) => format!(" {}", words.join(" ")),
                    PacketRequest::Text(text) => format!(" {}", text.lines().next().unwrap_or_default()),
                };
                format!("{source} to {to}:{port}{what}")
            }
            Self::Answer { answer, .. } => match answer {
                PacketAnswer::Refused => "refused".to_owned(),
                PacketAnswer::Unreachable => "no route".to_owned(),
                PacketAnswer::Connected => "connected".to_owned(),
                PacketAnswer::Http(response) => response.status.to_string(),
                PacketAnswer::Names(Answer::Addresses(addresses) | Answer::Alias(_, addresses)) => addresses.join(" "),
                PacketAnswer::Names(Answer::Name(name)) => name.clone(),
                PacketAnswer::Names(Answer::NoSuchName) => "no such name".to_owned(),
                PacketAnswer::Names(Answer::ServerFailure) => "server failure".to_owned(),
                PacketAnswer::Names(Answer::NoData) => "no such record".to_owned(),
                PacketAnswer::Names(Answer::Services(servers)) => {
                    servers.iter().map(|one| format!("{}:{}", one.target, one.port)).collect::<Vec<_>>().join(" ")
                }
                PacketAnswer::Rules(_) => "rules".to_owned(),
                PacketAnswer::Reply(_) | PacketAnswer::Text(_) => "reply".to_owned(),
            },
        }
    }

    fn size(&self) -> u64 {
        match self {
            Self::Output { data, .. } => 64 + data.len() as u64,
            Self::Restore(rules) => 128 * rules.count() as u64,
            Self::Answer { answer: PacketAnswer::Http(response), .. } => 256 + response.body.len() as u64,
            _ => 128,
        }
    }

    fn message(&self) -> &HostMsg {
        self
    }
}

impl From<HostMsg> for Msg {
    fn from(msg: HostMsg) -> Self {
        Self::Host(Arc::new(msg))
    }
}
