//! The requests of tools to the kernel and the services of their node, and the responses. The simulation runs systemd,
//! containerd and the kernel's network, so a tool such as `crictl` or `ss` asks the world instead of opening a socket.
//!
//! Times are in microseconds since the start of the world.

use crate::why;
use serde::{Deserialize, Serialize};

/// A request of a tool. The variant of [`Response`] with the same name answers it, or else [`Response::Done`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// The files with which the node's disk starts.
    Disk,
    /// The processes outside the node's shell.
    Processes,
    Sockets,
    KernelLog,
    /// The tables of netfilter.
    Rules,
    /// The resource usage of the running containers.
    Stats,
    Reboot,
    PowerOff,
    Status(Service),
    Journal(Service),
    Control(Service, UnitVerb),
    /// A request to containerd, which only responds while it runs.
    Cri(Cri),
    /// The connections that the kernel tracks.
    Connections,
    /// Sends a signal to a process outside the node's shell.
    Signal {
        pid: u32,
        signal: Signal,
    },
    /// A question of the tool `why`, which the world answers.
    Why(why::Question),
    /// Brings the files of the etcd member with this data directory up to date.
    DataDir(String),
    /// Reports a change in a unit that runs in the shell.
    Report(crate::by_hand::OwnUnit),
    /// What the kernel would do with a connection.
    Route(why::Connection),
    /// The servers that the stand-ins and described images on the node depend on.
    Peers,
    /// What the name server in the pod with this address would answer.
    Lookup {
        server: String,
        name: String,
    },
    /// A kubelet only answers this while it waits for its serving certificate.
    AwaitsCertificate,
    /// The folder from which a kubelet reads its static pods. One without such a folder does not answer.
    ManifestFolder,
}

/// A request to the container runtime.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cri {
    /// All containers, the newest first.
    Containers,
    Sandboxes,
    Images,
    /// The log of the container whose id begins with this text.
    Log(String),
    LogFiles,
    /// Checks whether a registry has the image with this name.
    Resolve(String),
    /// Changes the image with this name, or the container or sandbox with this id.
    Change(RuntimeVerb, String),
    /// The first processes of the running containers, including the pause containers.
    Tasks,
    /// Whether containerd has loaded its plugin for the CRI. Only `ctr` works without it.
    HasPlugin,
}

/// What a client of the CRI reports if containerd runs without that plugin.
pub fn missing_cri_plugin(endpoint: &str) -> String {
    format!(
        "validate service connection: validate CRI v1 runtime API for endpoint \"{endpoint}\": rpc error: code = \
         Unimplemented desc = unknown service runtime.v1.RuntimeService"
    )
}

/// The response to a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The node has accepted a change.
    Done,
    Folder(String),
    /// Paths and contents.
    Disk(Vec<(String, String)>),
    Processes(Vec<Process>),
    Sockets(Vec<Socket>),
    /// The oldest line first.
    KernelLog(Vec<KernelLine>),
    Rules(Vec<Table>),
    Stats(Vec<Usage>),
    Status(Status),
    /// The lines as the service has printed them.
    Journal(Vec<String>),
    Containers(Vec<Container>),
    Sandboxes(Vec<Sandbox>),
    Images(Vec<Image>),
    /// The text; `None` if there is no such container.
    Log(Option<String>),
    LogFiles(Vec<LogFile>),
    /// The error is the runtime's message for a failed pull.
    Resolve(Result<(), String>),
    Connections(Vec<Connection>),
    Tasks(Vec<Task>),
    Why(Result<Vec<why::Why>, String>),
    Route(why::Route),
    /// Each with the uid of its pod.
    Peers(Vec<(String, net::Peer)>),
    Lookup(why::Lookup),
    HasPlugin(bool),
}

/// A service that every Kubernetes node has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Service {
    Containerd,
    Kubelet,
}

impl Service {
    /// All services, in the order in which they start.
    pub const ALL: [Self; 2] = [Self::Containerd, Self::Kubelet];

    /// The name of its systemd unit.
    pub fn unit(self) -> &'static str {
        match self {
            Self::Containerd => "containerd.service",
            Self::Kubelet => "kubelet.service",
        }
    }
}

/// What a signal does to a process that runs outside a node's shell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Signal {
    /// SIGTERM, or another signal on which the process ends by itself.
    Terminate,
    /// SIGKILL.
    Kill,
    /// SIGSTOP.
    Pause,
    /// SIGCONT.
    Resume,
}

/// A command for the service manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UnitVerb {
    Start,
    Stop,
    Restart,
}

/// A change in the container runtime.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RuntimeVerb {
    PullImage,
    RemoveImage,
    StopContainer,
    RemoveContainer,
    StopSandbox,
    RemoveSandbox,
}

impl RuntimeVerb {
    /// The command of `crictl` that makes this change.
    pub fn command(self) -> &'static str {
        match self {
            Self::PullImage => "pull",
            Self::RemoveImage => "rmi",
            Self::StopContainer => "stop",
            Self::RemoveContainer => "rm",
            Self::StopSandbox => "stopp",
            Self::RemoveSandbox => "rmp",
        }
    }
}

/// The state of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    pub state: ActiveState,
    /// The time of its last start or end.
    pub since: u64,
    /// The last exit code; 128 plus the number of a signal, as in a shell.
    pub code: i32,
    /// The id of its latest process, even if that has ended.
    pub last_pid: u32,
}

/// Whether a service runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ActiveState {
    Active {
        pid: u32,
    },
    /// systemd waits before it starts the service again.
    Activating,
    Inactive,
    /// Its machine is booting, and systemd has not got to it yet.
    Booting,
}

/// A process that a service has started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    pub pid: u32,
    pub uid: u32,
    pub command_line: String,
}

/// The first process of a running container, with its surroundings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    /// The id of the container.
    pub id: String,
    pub pod: Pod,
    pub pid: u32,
    pub args: Vec<String>,
    /// `NAME=VALUE`
    pub env: Vec<String>,
    pub cwd: String,
    pub hostname: String,
    /// The ids of its user and group.
    pub user: (u32, u32),
    /// A bit for each capability, by its number.
    pub capabilities: u64,
    pub is_read_only: bool,
    pub is_on_host_network: bool,
    /// The limit in bytes.
    pub memory: Option<u64>,
    /// The path in the container, the path on the node if it is a `hostPath`, and whether it is read-only.
    pub mounts: Vec<(String, Option<String>, bool)>,
    /// The ports on which it listens.
    pub ports: Vec<u16>,
    /// Its seccomp filter in JSON.
    pub seccomp: Option<String>,
}

impl Task {
    /// Whether it belongs to the pause container, which holds the namespaces of its pod.
    pub fn is_pause(&self) -> bool {
        self.id == self.pod.sandbox_id()
    }
}

/// An entry in the kernel's connection table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connection {
    pub is_udp: bool,
    /// Whether it is still open.
    pub is_established: bool,
    /// The seconds until the kernel forgets it.
    pub left: u64,
    /// The addresses and ports of the client and the server, as the client sent them.
    pub original: [(String, u16); 2],
    /// The same after their translation.
    pub translated: [(String, u16); 2],
}

/// A TCP socket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Socket {
    /// `*` for all addresses.
    pub address: String,
    pub port: u16,
    pub program: String,
    pub pid: u32,
    /// The address and port at the other end of a connection; `None` for a listening socket.
    pub peer: Option<(String, u16)>,
}

/// A line of the kernel's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KernelLine {
    pub at: u64,
    pub text: String,
}

/// A table of netfilter. It displays in the format of `iptables-save`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    pub name: String,
    pub chains: Vec<Chain>,
}

/// A chain of netfilter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chain {
    pub name: String,
    /// Whether the kernel has it from the start, with the policy `ACCEPT`.
    pub is_built_in: bool,
    /// Each rule as the arguments of `iptables` that follow the chain.
    pub rules: Vec<String>,
}

impl std::fmt::Display for Table {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        writeln!(f, "*{}", self.name)?;
        for Chain { name, is_built_in, .. } in &self.chains {
            writeln!(f, ":{name} {} [0:0]", if *is_built_in { "ACCEPT" } else { "-" })?;
        }
        for Chain { name, rules, .. } in &self.chains {
            rules.iter().try_for_each(|rule| writeln!(f, "-A {name} {rule}"))?;
        }
        writeln!(f, "COMMIT")
    }
}

/// The resource usage of a container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Usage {
    pub id: String,
    /// The processor time since its start, in microseconds.
    pub cpu: u64,
    /// In bytes.
    pub memory: u64,
    /// The size of its writable layer in bytes.
    pub disk: u64,
}

/// The pod to which a sandbox or a container belongs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pod {
    pub namespace: String,
    pub name: String,
    pub uid: String,
    /// The id of its current sandbox.
    pub sandbox: String,
}

impl Pod {
    /// The id of its sandbox.
    pub fn sandbox_id(&self) -> String {
        self.sandbox.clone()
    }

    /// The name of its network namespace.
    pub fn network_namespace(&self) -> String {
        format!("cni-{}", self.uid)
    }

    /// The path of the log of one of its containers.
    pub fn log_path(&self, container: &str, attempt: i64) -> String {
        let Self { namespace, name, uid, .. } = self;
        format!("/var/log/pods/{namespace}_{name}_{uid}/{container}/{attempt}.log")
    }
}

/// A container in the runtime.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Container {
    pub id: String,
    pub name: String,
    /// The number of earlier containers with this name in the pod.
    pub attempt: i64,
    pub pod: Pod,
    /// The full name of its image, with registry, folder and tag.
    pub image: String,
    /// `sha256:…`
    pub image_id: String,
    pub started: u64,
    /// The time of its end, and its exit code; `None` while it runs.
    pub exit: Option<(u64, i64)>,
    /// The number of lines that its log still has, if it has lost older ones.
    pub remaining_lines: Option<usize>,
}

/// The most bytes in the log of a container. Forks and checkpoints copy every log, so a real node keeps much more.
pub const LOG_BYTES: usize = 256 << 10;

impl Container {
    /// The notice for a reader of its whole log, or of its last lines, who gets other lines than from a real one.
    pub fn log_notice(&self, last_lines: Option<usize>) -> Option<String> {
        self.loss_notice(last_lines).or_else(|| self.level_notice())
    }

    fn level_notice(&self) -> Option<String> {
        let lines = match self.name.as_str() {
            "kube-scheduler" => "each placement",
            "kube-controller-manager" => "its events",
            _ => return None,
        };
        Some(format!(
            "Kubarium's {} always logs {lines}, while a real one only does so with a higher --v; `kubectl get events` \
             shows the same on any cluster.",
            self.name
        ))
    }

    fn loss_notice(&self, last_lines: Option<usize>) -> Option<String> {
        self.remaining_lines.filter(|remaining| last_lines.is_none_or(|wanted| wanted > *remaining))?;
        Some(format!(
            "Kubarium keeps only the last {} KiB of a container's log, while a real kubelet keeps 10 MiB: the oldest \
             lines of {} in the pod {} are gone; write longer output to a file.",
            LOG_BYTES >> 10,
            self.name,
            self.pod.name
        ))
    }
}

/// The sandbox of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sandbox {
    pub pod: Pod,
    pub created: u64,
    pub is_ready: bool,
    /// Empty if it has no address.
    pub ip: String,
    /// The labels of the pod.
    pub labels: Vec<(String, String)>,
}

/// An image in the runtime.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Image {
    /// With registry and folder.
    pub repository: String,
    pub tag: String,
    /// `sha256:…`
    pub id: String,
    /// In bytes.
    pub size: u64,
}

impl Image {
    /// `docker.io/library/nginx:1.29`
    pub fn name(&self) -> String {
        format!("{}:{}", self.repository, self.tag)
    }
}

/// The file with the log of a container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogFile {
    pub path: String,
    /// The path of the symbolic link to it in `/var/log/containers`.
    pub link: String,
    pub content: String,
}

/// The ports that a node only opens on its loopback interface: the kubelet's `healthzPort`, and that of kube-proxy's
/// `metricsBindAddress`.
pub const LOOPBACK_PORTS: [u16; 2] = [10_248, 10_249];

/// The folder with a file for each namespace of containerd besides the kubelet's, which lists its images.
pub const OTHER_IMAGES: &str = "/var/lib/containerd/images";
