//! The learner's machine from the world's point of view.

use crate::disks::{CaptureRequest, CaptureResponse, RestoreStep};
use crate::tips::{Advice, FailedLine, Inquiry, TypedLine};
use crate::{Arrival, Event, MachineRequest, Network, Sending};
use protocol::files::{FileEntry, FileNews, FileOrigin};
use protocol::objects::Packed;
use protocol::record::{Effect, LineRecord, LineVersion};
use protocol::{Candidate, CommandView, ConsoleChunk, Input, Nodes, PromptView, TerminalId};
use serde::{Deserialize, Serialize};
use sim::NodeId;
use std::rc::Rc;

/// The configuration of a machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// The seed of its random numbers.
    pub seed: u64,
    /// The version of etcd and etcdctl.
    pub version: String,
    /// Whether etcd's certificates are at kubeadm's paths.
    pub tls: bool,
    /// Whether a kubelet runs, with etcd's manifest as written by kubeadm.
    pub kubelet: bool,
    /// Whether etcd is installed. Otherwise, the learner downloads an archive with it.
    pub etcd: bool,
    /// Whether it is the control plane node of a Kubernetes cluster, with the administrator's kubeconfig.
    pub kubernetes: bool,
    /// Whether that cluster is not set up yet: its nodes only have a kubelet and a container runtime.
    pub bare: bool,
    /// Whether the terminals are on another machine: see [`protocol::Preparation::Base`].
    pub has_base: bool,
    /// See [`protocol::Session::has_alias_k`].
    pub has_alias_k: bool,
    /// See [`protocol::Session::has_alias_etcdctl`].
    pub has_alias_etcdctl: bool,
    /// The names and values of the variables with which the shells at the terminals begin.
    pub variables: Vec<(String, String)>,
    /// The names and addresses of other machines that have etcd installed. Only a world without nodes has any.
    pub neighbors: Vec<(String, String)>,
    /// Whether the session names its release of etcd: see [`protocol::Session::etcd_release`].
    pub names_release: bool,
    /// See [`protocol::Session::revision`].
    pub revision: protocol::Revision,
    /// The nodes of that cluster.
    pub nodes: Nodes,
    /// The calendar time when the world begins, in seconds since 1970.
    pub epoch: u64,
}

/// Creates the machines of a world.
pub type Maker = Rc<dyn Fn(&Setup) -> Box<dyn Machine>>;

/// A shell session without a terminal: variables, directory, history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionId(pub u32);

/// The result of running the machine once.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Turn {
    /// The budget was exhausted with work left at this time. The other fields are incomplete until that is done.
    pub more: bool,
    /// The remaining work waits for the code of a program to load, so running again at once is useless.
    pub fetching: bool,
    /// When the next timer expires, in microseconds.
    pub next_timer: Option<u64>,
    /// Messages that programs sent.
    pub sendings: Vec<Sending>,
    /// Requests of programs to the world.
    pub requests: Vec<MachineRequest>,
    /// Reports of programs in containers for the container runtimes of these nodes.
    pub container_events: Vec<(NodeId, Vec<u8>)>,
    /// The images of nodes' containers that have been made from a description.
    pub described_images: Vec<String>,
    /// Podman's containers; `None` if Podman has not run in this turn.
    pub podman_containers: Option<Vec<protocol::ContainerView>>,
}

/// A machine with files, programs and terminals. It has no clock: the world passes the time. Its behavior does not depend
/// on how often it is called.
pub trait Machine {
    /// Whether the machine is usable. One whose code is still loading queues events and catches up later, but no
    /// session can start on it.
    fn is_here(&self) -> bool {
        true
    }

    /// Runs programs at this time, for at most `polls` steps.
    fn run(&mut self, now: u64, polls: u32) -> Turn;

    /// Delivers a message from the network.
    fn deliver(&mut self, arrival: Arrival);

    /// Sets which hosts can be reached from now on.
    fn connect(&mut self, network: Network);

    /// Reports an event of a program's etcd member to the program.
    fn notify(&mut self, program: u64, event: Event);

    /// Performs a task from a node's container runtime: an encoded `container_api::Task`, with the id of its container.
    /// `command` is the learner's command that has caused it, or 0.
    fn perform_task(&mut self, node: NodeId, task: &[u8], command: u64);

    /// The microseconds of CPU time that a container has used since its last report to its node. Programs cannot notice
    /// this.
    fn unreported_cpu(&self, container: &str, now: u64) -> u64;

    /// Handles terminal inputs and files; other inputs have no effect.
    fn input(&mut self, input: &Input);

    /// Takes the pending output of the terminals, up to about `limit` bytes.
    fn output(&mut self, limit: usize) -> Vec<ConsoleChunk>;

    /// Gives a notice about the cluster, once. [`Machine::output`] contains it.
    fn notice(&mut self, text: String);

    /// Ends all programs on a node, including its shells, or boots it with its enabled units.
    fn set_power(&mut self, node: &str, is_on: bool);

    /// The prompts of the terminals.
    fn prompts(&self) -> Vec<PromptView>;

    /// The latest commands of all terminals.
    fn commands(&self) -> Vec<CommandView>;

    /// Completes a line at the cursor: returns where the replaced part begins, and the candidates. `None` while the
    /// required code is loading; the call starts loading it.
    fn complete(&self, terminal: TerminalId, line: &str, cursor: u32) -> Option<(u32, Vec<Candidate>)>;

    /// What each word of a line does. `None` while the required code is loading; the call starts loading it.
    fn words(&self, line: &str) -> Option<Vec<protocol::help::Word>>;

    /// The latest lines with an id above `after`, the oldest first.
    fn typed_lines(&self, after: u64) -> Vec<TypedLine>;

    /// What the latest lines of the terminals have run, the oldest first, apart from the `known` versions.
    fn line_records(&self, known: &[LineVersion]) -> Vec<LineRecord>;

    /// Records what a request of a command has changed in the cluster. Programs cannot notice this.
    fn note_effects(&mut self, command: u64, effects: Vec<Effect>);

    /// The effects of one of the [`Machine::typed_lines`], also without a terminal; `None` if it is forgotten.
    fn effects_of(&self, line: u64) -> Option<Vec<Effect>>;

    /// The newest of the latest lines that has failed.
    fn last_failure(&self) -> Option<FailedLine>;

    /// Looks for the tips of a line. Programs cannot notice this.
    fn advise(&self, inquiry: &Inquiry) -> Advice;

    /// In a fork, starts the line for which its original has answered [`Advice::NeedsTrial`].
    fn start_trial(&mut self) -> Box<dyn Job>;

    /// The content of a file; `None` if it does not exist. Here and below, a path on another node is prefixed with the
    /// node's name, as for `scp`: `controlplane2:/var/lib/etcd`.
    fn read(&self, path: &str) -> Option<Vec<u8>>;

    /// Writes a file and creates its parent directories; `false` if the disk is full.
    fn write(&mut self, path: &str, content: &[u8]) -> bool;

    /// Appends to a file. Creates it and its parent directories if they do not exist. Data that does not fit on the
    /// disk is lost.
    fn append(&mut self, path: &str, content: &[u8]);

    /// Writes the certificates that are missing in the directory of a node's kubelet: a self-signed one for its server,
    /// and `client`, which is a certificate and its key in PEM format.
    fn store_kubelet_certificates(&mut self, node: &str, client: Option<&str>);

    /// Removes a file, or a directory with its contents, if it exists.
    fn remove(&mut self, path: &str);

    /// The paths of all files.
    fn paths(&self) -> Vec<String>;

    /// The files and folders in a folder, by name.
    fn list(&self, folder: &str) -> Vec<FileEntry>;

    /// The files from inputs that a program has read. A read through [`Machine::read`] does not count.
    fn used_files(&self) -> Vec<FileOrigin>;

    /// Takes the results of inputs with files, and the addresses that commands have asked for.
    fn take_file_news(&mut self) -> Vec<FileNews>;

    /// Takes the files of all machines, volumes and images. Programs cannot notice this. `None` while the required code
    /// is loading; the call starts loading it.
    fn capture_disks(&self, request: Packed<CaptureRequest>) -> Option<CaptureResponse>;

    /// Performs a step of the start from disks; `false` while the required code is loading.
    fn restore_disks(&mut self, step: Packed<RestoreStep>) -> bool;

    /// Opens a session without a terminal.
    fn log_in(&mut self) -> SessionId;

    /// Opens a session with a copy of another one's state.
    fn copy(&mut self, session: SessionId) -> SessionId;

    /// Runs a command line without a terminal.
    fn exec(&mut self, script: &str, session: SessionId) -> Box<dyn Job>;

    /// Creates a machine with the same files at the same time, without running programs.
    fn fork(&self) -> Box<dyn Machine>;
}

/// A running command line, and its output so far.
pub trait Job {
    /// The standard output so far.
    fn stdout(&self) -> Vec<u8>;

    /// The standard error so far.
    fn stderr(&self) -> Vec<u8>;

    /// The exit code, once the command line has finished.
    fn code(&self) -> Option<i32>;

    /// Whether it has ended its shell: by `exit`, or by a failure after `set -e`.
    fn has_exited(&self) -> bool;

    /// Whether any of its processes still runs, such as one in the background.
    fn is_busy(&self) -> bool;

    /// Sends a signal to everything it runs, as Ctrl-C in a terminal does with `INT`. Unknown names count as `INT`.
    fn signal(&self, name: &str);
}
