//! The machine's interface for the program `etcd`, besides files and streams: ports, and the process of a member. The
//! machine implements [`Host`] in the simulation.

use etcd_api::Config;
pub use machine_api::Event;
pub use machine_api::by_hand::Exit;
use machine_api::node::{Request, Response};

use crate::transport::LocalBoxFuture;

/// An address on which a member listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listen {
    /// An address of the machine, or `0.0.0.0` for all addresses.
    pub host: String,
    pub port: u16,
    /// The TLS settings; `None` for plain text.
    pub tls: Option<ServerFiles>,
}

/// The server's TLS settings: the content of `--cert-file` and related files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServerFiles {
    /// The certificate and key in PEM format.
    pub identity: (Vec<u8>, Vec<u8>),
    /// The CA certificate for client certificates in PEM format. Without `--client-cert-auth`, clients need no
    /// certificate.
    pub client_authority: Option<Vec<u8>>,
}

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
    /// The error message of the system or the TLS library.
    fn can_listen(&self, at: &Listen) -> Result<(), String>;

    /// Whether a running member uses this data directory.
    fn holds(&self, data_dir: &str) -> bool;

    /// Sends a request to a service of the node, such as systemd, over its socket. Returns `None` if it does not
    /// respond. Tools use [`Services`](crate::Services).
    fn ask(&self, request: Request) -> LocalBoxFuture<'static, Option<Response>>;

    /// Starts a member on behalf of the learner's `command`.
    fn launch(&self, command: u64, launch: Launch) -> Box<dyn Member>;

    /// Starts a component of Kubernetes.
    fn start(&self, start: machine_api::by_hand::Start) -> Box<dyn Member>;

    /// Reports that `etcd` ends with an error.
    fn report_exit(&self, exit: Exit);

    /// Whether it is a plain machine, which has no packages of Kubernetes.
    fn is_plain(&self) -> bool;
}
