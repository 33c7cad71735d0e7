//! Serves a simulated cluster to real clients on loopback: the Kubernetes API, etcd's gRPC API, and the site as a
//! window on the cluster. The world runs in one thread, and all connections in another.

#![forbid(unsafe_code)]

mod api;
mod backlog;
mod cluster;
mod control;
mod credentials;
mod ending;
mod files;
mod grpc;
mod http;
mod listen;
mod recording;
mod simulation;

pub use control::{FAULTS, Order, VARIABLE, give};

use cluster::{Cluster, Server};
use credentials::Credentials;
use ending::Signals;
use files::PrivateFiles;
use protocol::Session;
use std::net::TcpListener;
use std::path::PathBuf;
use std::sync::Arc;

/// What to serve.
pub struct Options {
    /// The world, without inputs.
    pub session: Session,
    /// Whether the session is recorded up to the limits of its format, because it will be saved.
    pub records_all: bool,
    /// Where to write the kubeconfig; `None` for a temporary file.
    pub kubeconfig: Option<PathBuf>,
    /// The port of the API server, or of the first member in a world without Kubernetes. 0 chooses a free one.
    pub port: u16,
    /// World time for each unit of wall time, in thousandths.
    pub speed: u32,
    /// The folder of a built site.
    pub site: Option<PathBuf>,
    /// The loopback ports on which the API server may call webhooks.
    pub webhook_ports: Vec<u16>,
}

/// A cluster that is ready. Dropping it removes the files with its credentials.
pub struct Running {
    /// The environment variables with which clients find the cluster.
    pub variables: Vec<(&'static str, String)>,
    /// The address of the site's window, if there is a site.
    pub window: Option<String>,
    cluster: Cluster,
    signals: Signals,
    runtime: tokio::runtime::Runtime,
    _files: PrivateFiles,
}

impl Running {
    /// Serves until Ctrl-C, or until a command has ended, which gets the [`Running::variables`]. Returns the exit code.
    ///
    /// # Errors
    /// If the command cannot be started.
    pub fn serve(&mut self, command: &[String]) -> Result<u8, String> {
        self.runtime.block_on(self.signals.until_end(command, &self.variables))
    }

    /// Carries out an order, and returns its answer.
    ///
    /// # Errors
    /// If the world has ended or refuses the order.
    pub fn give(&self, order: Order) -> Result<String, String> {
        self.runtime.block_on(order.carry_out(&self.cluster))
    }
}

/// Starts a cluster, and returns when it is ready.
///
/// # Errors
/// If a port is in use, a file cannot be written, or the system refuses a thread.
pub fn start(options: Options) -> Result<Running, String> {
    let has_kubernetes = options.session.has_kubernetes();
    let mut chosen = Some(static_server::listen(options.port)?);
    let mut listen = || chosen.take().map_or_else(|| static_server::listen(0), Ok);
    let site = options.site.as_deref().map(|dir| static_server::Files::new(dir, "/")).transpose()?;
    let (cluster, webhook_calls) = simulation::start(options.session, options.speed, options.records_all)?;
    let credentials = Arc::new(Credentials::new()?);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("the server cannot start: {error}"))?;
    // From here on, Ctrl-C has files to remove.
    let signals = runtime.block_on(async { Signals::catch() })?;
    let mut files = PrivateFiles::new(&credentials.secret()?)?;

    let api = has_kubernetes.then(&mut listen).transpose()?;
    let names = cluster.ask_blocking(|simulation| simulation.driver.world().members())?;
    let mut members = Vec::new();
    for member in names {
        let listener = listen()?;
        members.push((member.name, url("https", &listener)?, listener));
    }
    let control = listen()?;
    let (token, origin) = (credentials.secret()?, url("http", &control)?);
    let address = format!("{origin}/?token={token}");

    let mut variables = Vec::new();
    if let Some(api) = &api {
        let path = files.write(options.kubeconfig, "kubeconfig", &credentials.kubeconfig(&url("https", api)?))?;
        variables.push(("KUBECONFIG", path));
    }
    let urls: Vec<(String, String)> = members.iter().map(|(name, url, _)| (name.clone(), url.clone())).collect();
    variables.extend([
        ("ETCDCTL_ENDPOINTS", urls.iter().map(|(_, url)| url.as_str()).collect::<Vec<_>>().join(",")),
        ("ETCDCTL_CACERT", files.write(None, "ca.crt", &credentials.authority)?),
        ("ETCDCTL_CERT", files.write(None, "client.crt", &credentials.client.0)?),
        ("ETCDCTL_KEY", files.write(None, "client.key", &credentials.client.1)?),
        (VARIABLE, address.clone()),
    ]);
    let window = site.is_some().then_some(address);

    if let Some(listener) = api {
        let api = Arc::new(api::Api::new(credentials.clone())?);
        let serve = move |peer, request| api.clone().serve(peer, request);
        runtime.spawn(listen::serve(listener, credentials.clone(), cluster.clone(), Server::Api, serve));
    }
    let urls: grpc::Urls = urls.into();
    for (name, _, listener) in members {
        let (server, urls) = (Server::Member(name), urls.clone());
        let serve = move |peer, request| grpc::serve(grpc::Member { peer, urls: urls.clone() }, request);
        runtime.spawn(listen::serve(listener, credentials.clone(), cluster.clone(), server, serve));
    }
    runtime
        .spawn(control::serve(control, Arc::new(control::Control { cluster: cluster.clone(), origin, token, site })));
    runtime.spawn(api::call_webhooks(webhook_calls, cluster.clone(), options.webhook_ports));
    Ok(Running { variables, window, cluster, signals, runtime, _files: files })
}

fn url(scheme: &str, listener: &TcpListener) -> Result<String, String> {
    listener.local_addr().map(|address| format!("{scheme}://{address}")).map_err(|error| error.to_string())
}
