//! The machine's interface for the program `etcd`, besides files and streams: ports, and the process of a member. The
//! machine implements [`Host`] in the simulation.

use etcd_api::Config;
pub use etcd_api::flags::Listen;
pub use machine_api::Event;
pub use machine_api::by_hand::Exit;
use machine_api::node::{Request, Response};
use shell::Process;

use crate::transport::LocalBoxFuture;

/// The parameters of a member.
#[derive(Clone, Debug)]
pub struct Launch {
    pub config: Config,
    /// The absolute path of the data directory.
    pub data_dir: String,
    /// The absolute path of the directory with the write-ahead log.
    pub wal_dir: String,
    pub clients: Vec<Listen>,
    pub peers: Vec<Listen>,
    /// Additional addresses for metrics.
    pub metrics: Vec<Listen>,
}

/// A running member. Dropping it kills the process.
pub trait Member {
    /// The next event of the member.
    fn next(&mut self) -> LocalBoxFuture<'_, Event>;

    /// Sends SIGTERM to the member.
    fn terminate(&self);
}

/// A machine that can run members.
pub trait Host {
    /// Checks whether a member can listen on an address.
    ///
    /// # Errors
    /// The error message of the system.
    fn can_listen(&self, at: &Listen) -> Result<(), String>;

    /// Whether a running member uses this data directory.
    fn holds(&self, data_dir: &str) -> bool;

    /// Sends a request to a service of the node, such as systemd, over its socket. Returns `None` if it does not
    /// respond. Tools use [`Services`](crate::Services).
    fn ask(&self, request: Request) -> LocalBoxFuture<'static, Option<Response>>;

    /// Starts a member that belongs to a process.
    fn launch(&self, process: &Process, launch: Launch) -> Box<dyn Member>;

    /// Starts a component of Kubernetes that belongs to a process.
    fn start(&self, process: &Process, start: machine_api::by_hand::Start) -> Box<dyn Member>;

    /// Reports that `etcd` ends with an error.
    fn report_exit(&self, exit: Exit);

    /// Whether it is a plain machine, which has no packages of Kubernetes.
    fn is_plain(&self) -> bool;

    /// Whether it is a container.
    fn is_container(&self) -> bool {
        false
    }
}
