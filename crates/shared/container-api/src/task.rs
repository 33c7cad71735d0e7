//! The messages between a container runtime and the programs in its containers, modeled on those of containerd and its
//! shims (`api/runtime/task/v2/shim.proto`).

use crate::{PacketAnswer, PacketRequest};
use net::Bytes;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A container from the point of view of its programs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Spec {
    pub image: String,
    /// The command line of the first process. If it only waits, no process is simulated: see [`crate::rest`].
    pub args: Vec<String>,
    /// Whether `args` begin with the program. Otherwise they are arguments for the image's entry point, which is only
    /// known after the image has been pulled.
    pub is_command: bool,
    pub rests: bool,
    pub env: Arc<[(String, String)]>,
    /// The working directory; empty for the image's default.
    pub cwd: String,
    pub hostname: String,
    /// The pod's address, or the node's address in the host network.
    pub ip: String,
    pub on_host_network: bool,
    /// The node's name.
    pub node: String,
    pub user: User,
    /// The group that owns the files in its volumes.
    pub fs_group: Option<u32>,
    /// The file for the termination message.
    pub termination: String,
    pub read_only: bool,
    pub profiles: Profiles,
    /// The memory limit in bytes. `cpu` is in thousandths of a processor.
    pub memory: Option<u64>,
    pub cpu: Option<u64>,
    /// The first processes of the pod's other containers, if it shares their process namespace.
    pub neighbours: Vec<Neighbour>,
    pub mounts: Vec<Mount>,
    /// The files of the node's operating system, if the container has access to the node's disk: paths and contents.
    pub disk: Vec<(String, String)>,
    pub terminal: bool,
    pub stdin: bool,
    /// The start time in microseconds.
    pub started: u64,
    /// What runs if Kubarium does not have its program.
    pub stand_in: Option<Box<crate::StandIn>>,
}

impl Spec {
    /// Uses the memory of another container for the variables and files that both have. Replicas differ in few of them.
    pub fn share(&mut self, other: &Self) {
        if self.env == other.env {
            self.env = Arc::clone(&other.env);
        }
        for (own, other) in self.mounts.iter_mut().zip(&other.mounts).filter(|(own, other)| own.volume == other.volume)
        {
            own.volume = other.volume.clone();
        }
    }

    /// Whether its first process is process 1, for which the kernel drops the signals that it does not handle. In the
    /// process namespace of a pod, of another container or of the node, it is an ordinary one (`pid_namespaces(7)`).
    pub fn has_process_1(&self) -> bool {
        self.neighbours.is_empty() && !self.profiles.has_host_processes
    }

    /// The id of the first process on its node.
    pub fn host_pid(&self) -> u32 {
        11_000 + (self.started / 1_000 % 20_000) as u32
    }
}

/// Another container whose first process is visible in this container.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Neighbour {
    /// Its name in the pod; `None` for the pause container, and for Podman's init.
    pub name: Option<String>,
    pub image: String,
    pub args: Vec<String>,
}

/// The user and the permissions of a container's processes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    pub uid: u32,
    pub gid: u32,
    /// Supplementary groups.
    pub groups: Vec<u32>,
    /// A bit for each granted capability (`capabilities(7)`).
    pub capabilities: u64,
}

/// The security profiles of a container's processes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profiles {
    /// The AppArmor profile with its mode, as in `/proc/1/attr/current`; empty without AppArmor.
    pub label: String,
    /// The rules of that profile, if it was loaded on the node.
    pub rules: String,
    /// Whether there is a seccomp filter.
    pub is_filtered: bool,
    /// The system calls that the filter refuses, of those in [`crate::SYSTEM_CALLS`].
    pub refused: Vec<String>,
    /// Whether the processes cannot get more privileges than their parent (`allowPrivilegeEscalation: false`).
    pub is_final: bool,
    /// How readily the kernel kills the processes when memory runs out, from -1000 to 1000.
    pub oom_score: i16,
    /// The user on the node that is root in the container; 0 without a user namespace.
    pub root: u32,
    /// Whether its pod asks for the processes of the node (`hostPID`).
    pub has_host_processes: bool,
}

/// A volume mount.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mount {
    pub path: String,
    pub volume: Volume,
    /// The mounted part of the volume; empty for the whole volume.
    pub sub_path: String,
    pub read_only: bool,
}

/// A file that the kubelet writes into a volume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    pub path: String,
    pub content: Vec<u8>,
    /// The permission bits.
    pub mode: u32,
}

/// The source of a volume's files.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Volume {
    /// Files that the kubelet writes.
    Files(Arc<[File]>),
    /// A directory with the lifetime of the object that it is named after: a pod's volume, or a PersistentVolume.
    Named(String),
    /// A path on the node's disk.
    Host(String),
    /// The same for a `local` volume, to which a pod's `fsGroup` applies.
    Local(String),
    /// The files of an image.
    Image(String),
    /// A pod's volume in memory, with its name as in `Named`, and its size in bytes.
    Memory(String, Option<u64>),
}

impl Volume {
    /// Its path on the node's disk, if it is there.
    pub fn on_node(&self) -> Option<&str> {
        if let Self::Host(path) | Self::Local(path) = self { Some(path) } else { None }
    }
}

/// A stream of a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Channel {
    Out,
    Err,
    /// The encoded [`Completion`] for input that begins with [`COMPLETE`].
    Completion,
}

/// Input for a terminal that begins with this is not typed: it asks the shell to complete the line that follows.
pub const COMPLETE: &[u8] = b"\x1b_complete;";

/// The byte at which the last word of a line begins, and what can replace it; `None` if no shell reads the terminal.
pub type Completion = Option<(usize, Vec<String>)>;

/// A request of the runtime. A program is identified by the id with which it was started; a container's first process
/// has id 0.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Task {
    /// Creates a container and starts its first process.
    Create(Box<Spec>),
    /// Starts another program in the container.
    Exec { id: u64, args: Vec<String>, terminal: bool, stdin: bool },
    /// Sends bytes to a program, or closes its standard input.
    Input { id: u64, data: Option<Bytes> },
    /// Sends a signal to a program (`TERM`, `KILL`).
    Kill { id: u64, signal: String },
    /// Answers a request that arrived at a port.
    Serve { flow: u64, source: String, port: u16, request: PacketRequest },
    /// Reports the response to a packet; `None` if there is none.
    Answer { flow: u64, answer: Option<PacketAnswer> },
    /// Updates a file in a volume.
    Put { path: String, content: Option<Vec<u8>> },
    /// Changes the resource limits, as in [`Spec`].
    Limit { memory: Option<u64>, cpu: Option<u64> },
    /// Requests the resource usage of its programs.
    Measure,
    /// Removes the container with all its processes.
    Delete,
    /// Removes permanent data that belongs to the container's name, such as a pod's volumes.
    Forget { volumes: String },
    /// Checks paths on a node's disk, each with the type of its volume (`Directory`, `FileOrCreate`, …), and creates
    /// those that may be missing. `disk` is as in [`Spec`].
    CheckPaths { node: String, disk: Vec<(String, String)>, paths: Vec<(String, String)> },
    /// Reads files in named volumes: the name of each volume, and the path in it.
    Read(Vec<(String, String)>),
    /// Asks whether the descriptions of images have this one.
    Resolve(String),
    /// Changes the ports and the peers of its stand-in.
    Rewire(crate::Wiring),
}

/// An event of a program for others.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Event {
    Wrote {
        id: u64,
        channel: Channel,
        data: Bytes,
    },
    /// A program ended, with its termination message, or could not be started.
    Exited {
        id: u64,
        result: Result<i64, String>,
        message: String,
        out_of_memory: bool,
    },
    /// A program sent a packet. Contains how many microseconds it waits for the response.
    Sent {
        flow: u64,
        to: String,
        port: u16,
        udp: bool,
        request: PacketRequest,
        timeout: u64,
    },
    /// The response to a request, with the line that the server logs.
    Served {
        flow: u64,
        answer: PacketAnswer,
        line: Option<String>,
    },
    /// The resource usage of its programs, in addition to that of the image's server: microseconds of processor time
    /// since the start, and the current bytes of memory, of its own disk, and of each volume with the lifetime of the
    /// pod.
    Used {
        cpu: u64,
        memory: u64,
        disk: u64,
        volumes: Vec<(String, u64)>,
    },
    /// The ports on which programs in the container currently listen, in addition to those of its image.
    Listens(Vec<u16>),
    /// The result of [`Task::CheckPaths`]: the paths that do not have the expected type, each with the error.
    Checked(Vec<(String, String)>),
    /// The result of [`Task::Read`]; `None` for a file that does not exist.
    Read(Vec<Option<String>>),
    /// A program opens a port, possibly only on the loopback address. The answer is `Refused` if the port is in use.
    Binds {
        flow: u64,
        port: u16,
        is_local: bool,
    },
    /// The response to a request, which the server sends after this many microseconds.
    Delayed {
        flow: u64,
        answer: PacketAnswer,
        delay: u64,
    },
    /// The result of [`Task::Resolve`].
    Resolved(String, Result<(), crate::Missing>),
    /// The servers that its stand-in or its described program depends on.
    Calls(Vec<net::Peer>),
    /// Its programs are slowed down, so that each of its packets stands for this many further ones; 0 ends that.
    Repeats(u64),
    /// A program has sent a signal, such as `TERM`, to the first process of the [`Neighbour`] with this name.
    Signaled {
        neighbour: String,
        signal: String,
    },
}
