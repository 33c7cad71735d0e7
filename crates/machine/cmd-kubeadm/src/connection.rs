//! Connections to an existing cluster.

use std::rc::Rc;

use crate::kubeconfig::ADMIN;
use kube_client::cli::Cli;
use kube_client::client::{Client, user_agent};
use kube_client::cmdline::{Flag, Flags};
use kube_client::failure::Failure;
use kube_client::kubeconfig::{KubeConfig, Session};

/// The flag for the kubeconfig file, for commands that need a running cluster.
pub static KUBECONFIG: [Flag; 1] =
    [Flag::text("kubeconfig", "kubeconfig file to use when talking to the cluster").default(ADMIN)];

/// The flags with the settings of the client.
static SETTINGS: [Flag; 3] = [
    Flag::text("kubeconfig", "").default(ADMIN),
    Flag::text("request-timeout", "").default("10"),
    Flag::switch("insecure-skip-tls-verify", ""),
];

/// How often a write without a response is repeated, and the delay in microseconds.
const TRIES: u32 = 120;
const PAUSE: u64 = 500_000;

/// A client for the cluster of `--kubeconfig`.
///
/// # Errors
/// The file does not exist or is incomplete.
pub fn client(cli: &Cli) -> Result<Rc<Client>, Failure> {
    let file = cli.flags.text("kubeconfig");
    of_file(cli, if file.is_empty() { ADMIN } else { file })
}

/// A client for the cluster of a kubeconfig file.
///
/// # Errors
/// The file does not exist or is incomplete.
pub fn of_file(cli: &Cli, file: &str) -> Result<Rc<Client>, Failure> {
    if !cli.process.fs().exists(&cli.process.path(file)) {
        let words = format!("failed to load admin kubeconfig: open {file}: no such file or directory");
        return Err(Failure::plain(words));
    }
    let mut flags = Flags::of(SETTINGS.iter().collect());
    flags.parse(&[format!("--kubeconfig={file}")]).map_err(Failure::plain)?;
    let config = KubeConfig::load(&cli.process, &flags)?;
    let session = Session::new(&config, &flags, &cli.process)?;
    with(cli, session)
}

/// A client with the settings of a session.
///
/// # Errors
/// The settings are invalid.
pub fn with(cli: &Cli, session: Session) -> Result<Rc<Client>, Failure> {
    let flags = Flags::of(SETTINGS.iter().collect());
    let agent = user_agent("kubeadm", super::VERSION, kube_api::BUILD.commit);
    Ok(Rc::new(Client::new(cli.process.clone(), cli.transport.clone(), session, &flags)?.with_agent(agent)))
}

/// Creates or updates an object (`apiclient.CreateOrUpdate`).
///
/// # Errors
/// The server rejects the request.
pub async fn put(client: &Client, path: &str, object: &json::Value) -> Result<(), Failure> {
    use kube_client::client::Body;
    let name = object["metadata"]["name"].text();
    let mut tries = 0;
    loop {
        let put = match client.send("POST", path, Body::Json(object)).await {
            Err(failure) if failure.reason() == "AlreadyExists" => {
                client.send("PUT", &format!("{path}/{name}"), Body::Json(object)).await
            }
            result => result,
        };
        match put {
            // A server or load balancer that has just started may not respond yet.
            Err(failure) if failure.reason().is_empty() && tries < TRIES => {
                tries += 1;
                client.pause(PAUSE).await;
            }
            result => return result.map(|_| ()),
        }
    }
}
