//! `kubeadm certs` (`cmd/kubeadm/app/cmd/certs.go`).

mod expiration;
mod key;
pub(super) mod renew;
mod requests;

use crate::configuration::File;
use crate::kubeconfig;
use crate::pki::{AUTHORITIES, Paper};
use json::Value;
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;
use machine_api::Certificate;

pub static CERTS: Command = Command::group(
    "certs",
    "",
    "Commands related to handling Kubernetes certificates",
    &[&key::CERTIFICATE_KEY, &expiration::CHECK_EXPIRATION, &requests::GENERATE_CSR, &renew::RENEW],
);

static CONFIG: [Flag; 1] =
    [Flag::text("config", "path to a configuration file, instead of the cluster's configuration")];

/// The expiry time of a certificate in seconds since 1970; `None` if there is no certificate.
fn expires(cli: &Cli, paper: &Paper) -> Option<i64> {
    let content = cli.process.fs().read(&paper.path()).ok()?;
    let content = String::from_utf8_lossy(&content);
    let pem = if paper.is_user() { kubeconfig::certificate_of(&content)? } else { content.into_owned() };
    Some(Certificate::read(pem.as_bytes())?.dated(cli.process.first_epoch()).validity?.until)
}

/// Whether the key of a certificate's CA is not on the node, so that kubeadm cannot renew the certificate.
fn is_external(cli: &Cli, paper: &Paper) -> bool {
    let signer = AUTHORITIES.iter().find(|authority| authority.name == paper.authority);
    signer.is_some_and(|signer| !cli.process.fs().exists(&signer.path().replace(".crt", ".key")))
}

/// Reads the ClusterConfiguration from `--config` or, with messages about that, from the cluster. The command continues
/// without a cluster.
async fn read_configuration(cli: &Cli, command: &str) -> Result<Value, Failure> {
    if !cli.flags.text("config").is_empty() {
        return Ok(File::of_flag(cli)?.cluster);
    }
    cli.println(format_args!(
        "[{command}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \"kube-system\"..."
    ));
    cli.println(format_args!(
        "[{command}] Use 'kubeadm init phase upload-config kubeadm --config your-config-file' to re-upload it."
    ));
    let read = match crate::connection::client(cli) {
        Ok(client) => client.get("/api/v1/namespaces/kube-system/configmaps/kubeadm-config").await,
        Err(failure) => Err(failure),
    };
    if read.is_err() {
        cli.println(format_args!(
            "[{command}] Error reading configuration from the Cluster. Falling back to default configuration"
        ));
    }
    cli.println("");
    let config = read.unwrap_or_default();
    Ok(File::parse(config["data"]["ClusterConfiguration"].text()).unwrap_or_default().cluster)
}
