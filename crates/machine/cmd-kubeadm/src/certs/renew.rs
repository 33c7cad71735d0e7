//! `kubeadm certs renew`.

use super::{CONFIG, is_external, read_configuration};
use crate::connection::KUBECONFIG;
use crate::kubeconfig;
use crate::options;
use crate::pki::{AUTHORITIES, CERTIFICATES, Paper, Place, USERS};
use crate::signer;
use json::Value;
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

const FLAGS: &[&[Flag]] = &[&CONFIG, &KUBECONFIG, &options::CERTIFICATE_FOLDER];

const fn renews(name: &'static str, short: &'static str) -> Command {
    Command::leaf(name, "[flags]", short, FLAGS, |cli| Box::pin(async move { renew(&cli).await }))
}

static ALL: Command = renews("all", "Renew all available certificates");
static ADMIN: Command = renews(
    "admin.conf",
    "Renew the certificate embedded in the kubeconfig file for the admin to use and for kubeadm itself",
);
static APISERVER: Command = renews("apiserver", "Renew the certificate for serving the Kubernetes API");
static APISERVER_ETCD: Command =
    renews("apiserver-etcd-client", "Renew the certificate the apiserver uses to access etcd");
static APISERVER_KUBELET: Command =
    renews("apiserver-kubelet-client", "Renew the certificate for the API server to connect to kubelet");
static MANAGER: Command = renews(
    "controller-manager.conf",
    "Renew the certificate embedded in the kubeconfig file for the controller manager to use",
);
static HEALTHCHECK: Command =
    renews("etcd-healthcheck-client", "Renew the certificate for liveness probes to healthcheck etcd");
static PEER: Command = renews("etcd-peer", "Renew the certificate for etcd nodes to communicate with each other");
static SERVER: Command = renews("etcd-server", "Renew the certificate for serving etcd");
static FRONT_PROXY: Command = renews("front-proxy-client", "Renew the certificate for the front proxy client");
static SCHEDULER: Command =
    renews("scheduler.conf", "Renew the certificate embedded in the kubeconfig file for the scheduler manager to use");
static SUPER_ADMIN: Command =
    renews("super-admin.conf", "Renew the certificate embedded in the kubeconfig file for the super-admin");

pub static RENEW: Command = Command::group(
    "renew",
    "",
    "Renew certificates for a Kubernetes cluster",
    &[
        &ADMIN,
        &ALL,
        &APISERVER,
        &APISERVER_ETCD,
        &APISERVER_KUBELET,
        &MANAGER,
        &HEALTHCHECK,
        &PEER,
        &SERVER,
        &FRONT_PROXY,
        &SCHEDULER,
        &SUPER_ADMIN,
    ],
);

async fn renew(cli: &Cli) -> Result<(), Failure> {
    let cluster = read_configuration(cli, "renew").await?;
    let wanted = cli.command.name;
    let mut papers: Vec<&Paper> =
        USERS.iter().filter(|user| user.name != "kubelet.conf").chain(&CERTIFICATES).collect();
    papers.sort_by_key(|paper| paper.name);
    for paper in papers.into_iter().filter(|paper| wanted == "all" || paper.name == wanted) {
        let Paper { purpose, authority, .. } = paper;
        if !cli.process.fs().exists(&paper.path()) {
            cli.println(format_args!("MISSING! {purpose}"));
        } else if is_external(cli, paper) {
            cli.println(format_args!("Detected external {authority}, {purpose} can't be renewed"));
        } else {
            write(cli, paper, &cluster)?;
            cli.println(format_args!("{purpose} renewed"));
        }
    }
    if wanted == "all" {
        cli.println("\nDone renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.");
    }
    Ok(())
}

/// Renews the certificates with these names during an upgrade, unless `--certificate-renewal` is off
/// (`cmd/kubeadm/app/phases/upgrade/staticpods.go`, `renewCertsByComponent`).
pub fn for_upgrade(cli: &Cli, names: &[&str], cluster: &Value) -> Result<(), Failure> {
    let named = |name: &&str| USERS.iter().chain(&CERTIFICATES).find(|paper| paper.name == *name);
    let is_wanted = |paper: &&Paper| cli.flags.bool("certificate-renewal") && cli.process.fs().exists(&paper.path());
    for paper in names.iter().filter_map(named).filter(is_wanted) {
        let name = paper.name;
        if is_external(cli, paper) {
            cli.println(format_args!("[upgrade/staticpods] External CA detected, {name} certificate can't be renewed"));
            continue;
        }
        cli.println(format_args!("[upgrade/staticpods] Renewing {name} certificate"));
        write(cli, paper, cluster)?;
    }
    Ok(())
}

/// Renews a certificate, signed with the CA's files on the node.
fn write(cli: &Cli, paper: &Paper, cluster: &Value) -> Result<(), Failure> {
    let Some(node) = &cli.node else { return Ok(()) };
    let files = cli.process.fs();
    let path = paper.path();
    let authority = files.read(&AUTHORITIES[0].path()).map(|pem| String::from_utf8_lossy(&pem).into_owned());
    let authority = authority.unwrap_or_default();
    // The hosts of the old certificate are kept.
    let before = files.read(&path).ok().and_then(|pem| machine_api::Certificate::read(&pem));
    let issue = |certificate: &machine_api::Certificate| {
        let hosts = before.as_ref().map_or_else(|| certificate.hosts.clone(), |before| before.hosts.clone());
        let certificate = machine_api::Certificate { hosts, ..certificate.clone() };
        signer::issue(&cli.process, &certificate, &|path| path.to_owned(), cluster)
    };
    let (name, address) = (crate::registration::current_name(cli, &**node), node.address());
    // The server address in a kubeconfig file is kept.
    let known = files.read(&path).map(|text| String::from_utf8_lossy(&text).into_owned()).unwrap_or_default();
    let own = format!("{address}:6443");
    let endpoint = kubeconfig::endpoint_of(&known).unwrap_or(&own);
    let at = Place { name: &name, address: &address, endpoint, revision: cli.revision };
    for (path, content) in paper.files(&at, &authority, &issue) {
        files.write(&path, content).map_err(|why| Failure::plain(format!("open {path}: {why}")))?;
    }
    Ok(())
}
