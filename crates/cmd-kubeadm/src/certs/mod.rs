//! `kubeadm certs` (`cmd/kubeadm/app/cmd/certs.go`).

mod expiration;
mod key;
mod renew;
mod requests;

use crate::kubeconfig;
use crate::pki::{AUTHORITIES, Paper};
use cmd_kubectl::cli::Cli;
use cmd_kubectl::cmdline::Command;

pub static CERTS: Command = Command::group(
    "certs",
    "",
    "Commands related to handling Kubernetes certificates",
    &[&key::CERTIFICATE_KEY, &expiration::CHECK_EXPIRATION, &requests::GENERATE_CSR, &renew::RENEW],
);

/// The expiry time of a certificate in microseconds since 1970; `None` if there is no certificate.
fn expires(cli: &Cli, paper: &Paper) -> Option<i64> {
    let files = cli.process.fs();
    let (written, content) = (files.metadata(&paper.path()).ok()?.modified, files.read(&paper.path()).ok()?);
    let content = String::from_utf8_lossy(&content);
    let pem = if paper.is_user() { kubeconfig::certificate_of(&content)? } else { content.into_owned() };
    let ago = (cli.process.now() as i64).saturating_sub(written).max(0);
    cmd_openssl::expiry(pem.as_bytes(), cli.process.wall_clock() - ago)
}

/// Whether the key of a certificate's CA is not on the node, so that kubeadm cannot renew the certificate.
fn is_external(cli: &Cli, paper: &Paper) -> bool {
    let signer = AUTHORITIES.iter().find(|authority| authority.name == paper.authority);
    signer.is_some_and(|signer| !cli.process.fs().exists(&signer.path().replace(".crt", ".key")))
}

/// Reads the cluster's configuration and prints messages about that. The command continues without a cluster.
async fn read_configuration(cli: &Cli, command: &str) {
    cli.println(format_args!(
        "[{command}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \"kube-system\"..."
    ));
    cli.println(format_args!(
        "[{command}] Use 'kubeadm init phase upload-config kubeadm --config your-config-file' to re-upload it."
    ));
    let read = match crate::connection::client(cli) {
        Ok(client) => client.get("/api/v1/namespaces/kube-system/configmaps/kubeadm-config").await.map(|_| ()),
        Err(failure) => Err(failure),
    };
    if read.is_err() {
        cli.println(format_args!(
            "[{command}] Error reading configuration from the Cluster. Falling back to default configuration"
        ));
    }
    cli.println("");
}
