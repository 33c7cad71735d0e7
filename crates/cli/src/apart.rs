//! Large programs and subcommands that are not needed by everyone. In the browser, their code is in separate parts,
//! which are fetched on the first call.
//!
//! Other code must only refer to these parts through [`Apart`]. Any other reference, even in a table of commands, would
//! link the code into the main part again.

use std::rc::Rc;

use shell::{Candidate, LocalBoxFuture, Process};

use crate::host::Host;
use crate::kubeadm::{self, Node};
use crate::kubectl::RareCommands;
use crate::program::{self, Exit, Invocation};
use crate::transport::Transport;
use crate::version::Release;
use crate::{ctl, curl, etcd_server, flags, helm, installed, kubectl, network, openssl, service, system, utl, v2};

/// The code of the separate subcommands.
#[derive(Clone, Copy)]
pub struct Apart {
    /// Whether the code is loaded. If it is not, the first call starts to fetch it.
    pub is_here: fn() -> bool,
    /// Makes a call. Requires that the code is loaded.
    pub run: fn(Call) -> LocalBoxFuture<'static, i32>,
    /// Completes the words of a command line. Requires that the code is loaded.
    pub complete: fn(Completing, &[String]) -> Vec<Candidate>,
}

/// A program with its code in a separate part.
#[derive(Clone, Copy)]
pub struct Own {
    /// Whether the code is loaded. If it is not, the first call starts to fetch it.
    pub is_here: fn() -> bool,
    /// Runs the program. Requires that the code is loaded.
    pub run: fn(Process, Rc<Environment>) -> LocalBoxFuture<'static, i32>,
    /// Completes the words of a command line. Requires that the code is loaded.
    pub complete: fn(&[String], &Environment) -> Vec<Candidate>,
}

/// The environment that a machine provides to such a program.
pub struct Environment {
    /// The connection to the cluster.
    pub transport: Rc<dyn Transport>,
    /// The installed release of etcd.
    pub release: Release,
    /// The code of the less frequently used subcommands.
    pub apart: Apart,
    /// The less frequently used subcommands of `kubectl`.
    pub rare: RareCommands,
    /// The node on which the program runs, for programs that change it.
    pub node: Option<Rc<dyn Node>>,
    /// The services of that node.
    pub host: Option<Rc<dyn Host>>,
}

impl Own {
    /// `etcdctl`, linked into the main part.
    pub const ETCDCTL: Self = Self { is_here: || true, run: ctl::run, complete: ctl::complete };

    /// `kubectl`, linked into the main part.
    pub const KUBECTL: Self = Self {
        is_here: || true,
        run: |process, found| kubectl::run(process, found.transport.clone(), found.rare),
        complete: |words, _| kubectl::complete(words),
    };

    /// `kubeadm`, linked into the main part.
    pub const KUBEADM: Self =
        Self { is_here: || true, run: kubeadm::run, complete: |words, _| kubeadm::complete(words) };

    /// The tools for system administration ([`system::NAMES`]), linked into the main part.
    pub const SYSTEM: Self = Self { is_here: || true, run: system::run, complete: |_, _| Vec::new() };

    /// `helm` and `kustomize`, linked into the main part.
    pub const HELM: Self = Self { is_here: || true, run: helm::run, complete: |words, _| helm::complete(words) };

    /// The tools for keys and certificates ([`openssl::NAMES`]), linked into the main part.
    pub const OPENSSL: Self =
        Self { is_here: || true, run: |process, _| openssl::run(process), complete: |_, _| Vec::new() };

    /// Creates the program for this environment.
    pub fn program(self, environment: &Rc<Environment>) -> Rc<dyn shell::Program> {
        Rc::new(OwnProgram { own: self, environment: environment.clone() })
    }
}

struct OwnProgram {
    own: Own,
    environment: Rc<Environment>,
}

impl shell::Program for OwnProgram {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let (run, environment) = (self.own.run, self.environment.clone());
        let fetched = process.fetched(self.own.is_here);
        Box::pin(async move {
            fetched.await;
            run(process, environment).await
        })
    }

    fn complete(&self, words: &[String]) -> Option<Vec<Candidate>> {
        (self.own.is_here)().then(|| (self.own.complete)(words, &self.environment))
    }
}

/// A call of one of the programs, with its arguments.
pub struct Call(Program);

/// A program that can complete command lines.
pub struct Completing(Completes);

enum Program {
    Etcdutl(Process, Rc<dyn Transport>, Release),
    EtcdctlV2(Process, Rc<dyn Transport>, Release),
    Etcdctl(Subcommand, Invocation),
    Etcd(Process, Rc<dyn Host>, Rc<dyn Transport>, Release),
    Curl(Process, Rc<dyn Transport>),
    Network(Process, network::Tool, Rc<dyn Transport>),
    Service(Process, service::Tool, Option<Rc<dyn Host>>),
}

enum Completes {
    Etcdutl(Release),
    Etcd,
}

/// The separate subcommands of etcdctl: those that work on a member's files, as etcdutl does, and those that few people
/// use.
#[derive(Clone, Copy)]
pub enum Subcommand {
    AlarmDisarm,
    AlarmList,
    AuthDisable,
    AuthEnable,
    AuthStatus,
    CheckDatascale,
    CheckPerf,
    /// With `--data-dir`.
    Defrag,
    DowngradeCancel,
    DowngradeEnable,
    DowngradeValidate,
    Elect,
    EndpointHashkv,
    Lock,
    MakeMirror,
    MemberAdd,
    MemberPromote,
    MemberRemove,
    MemberUpdate,
    MoveLeader,
    RoleAdd,
    RoleDelete,
    RoleGet,
    RoleGrantPermission,
    RoleList,
    RoleRevokePermission,
    SnapshotRestore,
    SnapshotSave,
    SnapshotStatus,
    UserAdd,
    UserDelete,
    UserGet,
    UserGrantRole,
    UserList,
    UserPasswd,
    UserRevokeRole,
}

impl Apart {
    /// The code is linked into the main part.
    pub const HERE: Self = Self { is_here: || true, run, complete };

    fn call(self, program: Program) -> LocalBoxFuture<'static, i32> {
        let process = match &program {
            Program::Etcdutl(process, ..) | Program::EtcdctlV2(process, ..) | Program::Etcd(process, ..) => process,
            Program::Curl(process, _) | Program::Network(process, ..) | Program::Service(process, ..) => process,
            Program::Etcdctl(_, invocation) => &invocation.process,
        };
        let fetched = process.fetched(self.is_here);
        Box::pin(async move {
            fetched.await;
            (self.run)(Call(program)).await
        })
    }

    fn candidates(self, program: Completes, words: &[String]) -> Option<Vec<Candidate>> {
        (self.is_here)().then(|| (self.complete)(Completing(program), words))
    }

    /// Runs etcdctl with version 2 of the API.
    pub(crate) fn etcdctl_v2(
        self,
        process: Process,
        transport: Rc<dyn Transport>,
        release: Release,
    ) -> LocalBoxFuture<'static, i32> {
        self.call(Program::EtcdctlV2(process, transport, release))
    }
}

impl Subcommand {
    /// Runs the subcommand, which prints its own errors.
    pub async fn run(self, invocation: Invocation) -> Result<(), Exit> {
        match invocation.apart.call(Program::Etcdctl(self, invocation)).await {
            0 => Ok(()),
            code => Err(Exit::silent(code)),
        }
    }
}

/// `etcdutl`.
pub struct Etcdutl {
    pub apart: Apart,
    pub transport: Rc<dyn Transport>,
    pub release: Release,
}

impl shell::Program for Etcdutl {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        self.apart.call(Program::Etcdutl(process, self.transport.clone(), self.release.clone()))
    }

    fn complete(&self, words: &[String]) -> Option<Vec<Candidate>> {
        self.apart.candidates(Completes::Etcdutl(self.release.clone()), words)
    }
}

/// `etcd`.
pub struct Etcd {
    pub apart: Apart,
    pub host: Rc<dyn Host>,
    pub transport: Rc<dyn Transport>,
    pub release: Release,
}

impl shell::Program for Etcd {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        self.apart.call(Program::Etcd(process, self.host.clone(), self.transport.clone(), self.release.clone()))
    }

    fn complete(&self, words: &[String]) -> Option<Vec<Candidate>> {
        self.apart.candidates(Completes::Etcd, words)
    }
}

/// `curl`.
pub struct Curl {
    pub apart: Apart,
    pub transport: Rc<dyn Transport>,
}

impl shell::Program for Curl {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        self.apart.call(Program::Curl(process, self.transport.clone()))
    }
}

/// A small network tool.
pub struct Network {
    pub apart: Apart,
    pub tool: network::Tool,
    pub transport: Rc<dyn Transport>,
}

impl shell::Program for Network {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        self.apart.call(Program::Network(process, self.tool, self.transport.clone()))
    }
}

/// A program that supervises others.
pub struct Service {
    pub apart: Apart,
    pub tool: service::Tool,
    /// The services of the node, on a Kubernetes node.
    pub node: Option<Rc<dyn Host>>,
}

impl shell::Program for Service {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        self.apart.call(Program::Service(process, self.tool, self.node.clone()))
    }
}

/// Makes a call. All separate code is only reachable from here.
fn run(Call(call): Call) -> LocalBoxFuture<'static, i32> {
    match call {
        Program::Etcdutl(process, transport, release) => Box::pin(async move {
            let stdout = process.stdout.clone();
            let tool = utl::etcdutl(installed::etcd(&process, &release));
            let code = program::run_tool(&tool, process, transport, Apart::HERE).await;
            stdout.flush().await;
            code
        }),
        Program::EtcdctlV2(process, transport, release) => {
            Box::pin(async move { v2::run(process, transport, release.version()).await })
        }
        Program::Etcdctl(subcommand, invocation) => Box::pin(ctl::run_apart(subcommand, invocation)),
        Program::Etcd(process, host, transport, release) => {
            let release = installed::etcd(&process, &release);
            Box::pin(etcd_server::run(process, host, transport, release))
        }
        Program::Curl(process, transport) => Box::pin(curl::run(process, transport)),
        Program::Network(process, tool, transport) => tool.run(process, transport),
        Program::Service(process, tool, node) => tool.run(process, node),
    }
}

fn complete(Completing(program): Completing, words: &[String]) -> Vec<Candidate> {
    match program {
        Completes::Etcdutl(release) => flags::complete(&utl::etcdutl(release), words),
        Completes::Etcd => etcd_server::complete(words),
    }
}
