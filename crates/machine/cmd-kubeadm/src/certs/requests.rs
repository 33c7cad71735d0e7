//! `kubeadm certs generate-csr`: creates keys and signing requests for a CA outside of the cluster
//! (`cmd/kubeadm/app/phases/certs`, `CreateDefaultKeysAndCSRFiles`).

use crate::init::Settings;
use crate::kubeconfig;
use crate::pki::{CERTIFICATES, DIR, Paper, Place, USERS};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag, Kind};
use kube_client::failure::Failure;

static FLAGS: [Flag; 3] = [
    Flag::new("cert-dir", Kind::Text, DIR, "the directory for the keys and requests of the servers"),
    Flag::text("config", "a file with the configuration of the cluster"),
    Flag::new("kubeconfig-dir", Kind::Text, "/etc/kubernetes", "the directory for the kubeconfig files"),
];

pub static GENERATE_CSR: Command =
    Command::leaf("generate-csr", "[flags]", "Generate keys and certificate signing requests", &[&FLAGS], |cli| {
        Box::pin(async move { generate(&cli) })
    });

fn generate(cli: &Cli) -> Result<(), Failure> {
    let node = cli.node.as_ref().ok_or_else(|| Failure::plain("this machine is no node"))?;
    let settings = Settings::of(cli, &**node)?;
    let endpoint = settings.outside();
    let place = Place { name: &settings.name, address: &settings.address, endpoint: &endpoint, revision: cli.revision };
    let files = cli.process.fs();
    for (flag, papers) in [("cert-dir", &CERTIFICATES[..]), ("kubeconfig-dir", &USERS)] {
        let folder = cli.flags.text(flag);
        cli.println(format_args!("generating keys and CSRs in {folder}"));
        for paper in papers {
            let name = format!("{folder}/{}", paper.file);
            let [request_path, key_path] = [".csr", if paper.is_user() { "" } else { ".key" }]
                .map(|end| cli.process.path(&format!("{name}{end}")));
            if files.exists(&key_path) || files.exists(&request_path) {
                let what = if paper.is_user() { "kube config:" } else { "key or CSR" };
                return Err(Failure::plain(format!("file already exists: {what} {name}")));
            }
            let (request, key) = request(cli, &settings, paper, &place)?;
            for (path, content) in [(request_path, request), (key_path, key)] {
                let written = files.mkdir_all(shell::path::parent(&path)).and_then(|()| files.write(&path, content));
                let written = written.and_then(|()| files.with(|files| files.chmod(&path, 0o600)));
                written.map_err(|why| Failure::plain(format!("unable to write {path}: {why}")))?;
            }
            cli.println(format_args!("  {}", paper.file));
        }
    }
    Ok(())
}

/// The request in PEM format, and the file with its key: for a user, a kubeconfig file without certificates.
fn request(cli: &Cli, settings: &Settings, paper: &Paper, place: &Place) -> Result<(String, String), Failure> {
    let wanted = settings.certificate(paper, place);
    let made = cmd_openssl::request_of_kubeadm(&wanted, cli.process.random());
    let (request, key) = made.ok_or_else(|| Failure::plain(format!("failed to generate a CSR for {}", paper.name)))?;
    match paper.is_user() {
        true => Ok((request, kubeconfig::of_key(&paper.server(place), &wanted.subject, &key))),
        false => Ok((request, key)),
    }
}
