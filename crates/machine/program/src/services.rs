//! The client for the kernel and the services of a machine, such as systemd and containerd.

use std::rc::Rc;

use machine_api::node::{
    Connection, Container, Cri, Image, KernelLine, LogFile, Process, Request, Response, RuntimeVerb, Sandbox, Service,
    Socket, Status, Table, Task, UnitVerb, Usage,
};
use machine_api::why::{Question, Why};

use crate::Environment;
use crate::host::Host;

/// The connection to the services of a machine. Each request returns `None` if no service responds: the machine does
/// not have the service, or the service is down.
#[derive(Clone)]
pub struct Services(Option<Rc<dyn Host>>);

/// Defines a method for each request, which returns the content of its variant of [`Response`].
macro_rules! requests {
    ($($(#[$doc:meta])* fn $name:ident($($arg:ident: $of:ty),*) -> $variant:ident($answer:ty) = $request:expr;)*) => {$(
        $(#[$doc])*
        pub async fn $name(&self, $($arg: $of),*) -> Option<$answer> {
            match self.ask($request).await? {
                Response::$variant(answer) => Some(answer),
                _ => None,
            }
        }
    )*};
}

impl Services {
    /// The services of a host.
    pub fn new(host: Rc<dyn Host>) -> Self {
        Self(Some(host))
    }

    /// The services of the machine on which a tool runs. A container has none.
    pub fn of(environment: &Environment) -> Self {
        Self(environment.host.clone())
    }

    /// Like [`Services::of`], but only a Kubernetes node has services.
    pub fn of_node(environment: &Environment) -> Self {
        Self(environment.host.clone().filter(|_| environment.node.is_some()))
    }

    /// The service with this systemd unit, if it runs in the simulation instead of the machine's shell.
    pub fn service(&self, unit: &str) -> Option<Service> {
        Service::ALL.into_iter().find(|service| self.0.is_some() && !self.is_plain() && service.unit() == unit)
    }

    /// See [`Host::is_plain`].
    pub fn is_plain(&self) -> bool {
        self.0.as_ref().is_some_and(|host| host.is_plain())
    }

    /// Reports a change in a unit that runs in the shell.
    pub async fn report(&self, unit: machine_api::by_hand::OwnUnit) {
        self.ask(Request::Report(unit)).await;
    }

    async fn ask(&self, request: Request) -> Option<Response> {
        self.0.as_ref()?.ask(request).await
    }

    /// Starts, stops or restarts a service. Does not wait for the effect.
    pub async fn control(&self, service: Service, verb: UnitVerb) -> Option<()> {
        self.ask(Request::Control(service, verb)).await.map(drop)
    }

    /// Sends a signal to a process outside the machine's shell; `None` if the process does not take it.
    pub async fn signal(&self, pid: u32, signal: machine_api::node::Signal) -> Option<()> {
        self.ask(Request::Signal { pid, signal }).await.map(drop)
    }

    /// The entries of the connection table: those of open sockets, and those that the kernel still remembers.
    pub async fn connections(&self) -> Vec<Connection> {
        let open = self.sockets().await.unwrap_or_default().into_iter().filter_map(|socket| {
            // Each connection has a socket at both ends, and the client has the higher port.
            let server = socket.peer.filter(|(_, port)| *port < socket.port)?;
            let original = [(socket.address, socket.port), server];
            Some(Connection {
                is_udp: false,
                is_established: true,
                left: 86_399,
                translated: original.clone(),
                original,
            })
        });
        open.chain(self.recent_connections().await.unwrap_or_default()).collect()
    }

    /// Reboots the node.
    pub async fn reboot(&self) -> Option<()> {
        self.ask(Request::Reboot).await.map(drop)
    }

    /// Switches the node off. Like systemd, it returns before that has happened.
    pub fn power_off(&self) -> Option<()> {
        drop(self.0.as_ref()?.ask(Request::PowerOff));
        Some(())
    }

    /// Changes the image with this name, or the container or sandbox with this id. Does not wait for the effect.
    pub async fn change_runtime(&self, verb: RuntimeVerb, name: &str) -> Option<()> {
        self.ask(Request::Cri(Cri::Change(verb, name.to_owned()))).await.map(drop)
    }

    requests! {
        /// The paths and contents of the files with which the node's disk starts.
        fn disk() -> Disk(Vec<(String, String)>) = Request::Disk;
        /// The processes outside the machine's shell.
        fn processes() -> Processes(Vec<Process>) = Request::Processes;
        /// The TCP sockets, the listening ones first.
        fn sockets() -> Sockets(Vec<Socket>) = Request::Sockets;
        /// The kernel's log, the oldest line first.
        fn kernel_log() -> KernelLog(Vec<KernelLine>) = Request::KernelLog;
        /// The tables of netfilter, with the rules of kube-proxy.
        fn rules() -> Rules(Vec<Table>) = Request::Rules;
        /// The resource usage of the running containers.
        fn stats() -> Stats(Vec<Usage>) = Request::Stats;
        /// The state of a service.
        fn status(service: Service) -> Status(Status) = Request::Status(service);
        /// The lines that a service has printed.
        fn journal(service: Service) -> Journal(Vec<String>) = Request::Journal(service);
        /// The running and the exited containers, the newest first.
        fn containers() -> Containers(Vec<Container>) = Request::Cri(Cri::Containers);
        /// The first processes of the running containers, including the pause containers.
        fn tasks() -> Tasks(Vec<Task>) = Request::Cri(Cri::Tasks);
        /// The connections that have recently passed the node's rules.
        fn recent_connections() -> Connections(Vec<Connection>) = Request::Connections;
        /// Whether containerd has loaded its plugin for the CRI.
        fn has_cri_plugin() -> HasPlugin(bool) = Request::Cri(Cri::HasPlugin);
        /// The sandboxes of the pods.
        fn sandboxes() -> Sandboxes(Vec<Sandbox>) = Request::Cri(Cri::Sandboxes);
        /// The images that the runtime has pulled.
        fn images() -> Images(Vec<Image>) = Request::Cri(Cri::Images);
        /// The log of the container whose id begins with `id`; `Some(None)` if there is no such container.
        fn log(id: &str) -> Log(Option<String>) = Request::Cri(Cri::Log(id.to_owned()));
        /// The log files of all containers.
        fn log_files() -> LogFiles(Vec<LogFile>) = Request::Cri(Cri::LogFiles);
        /// Checks whether a registry has an image. The error is the runtime's message.
        fn resolve(image: &str) -> Resolve(Result<(), String>) = Request::Cri(Cri::Resolve(image.to_owned()));
        /// The answers of Kubarium's own tool `why`, or what is wrong with the question.
        fn why(question: Question) -> Why(Result<Vec<Why>, String>) = Request::Why(question);
    }
}
