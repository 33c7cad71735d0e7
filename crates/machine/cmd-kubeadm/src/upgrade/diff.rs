//! `kubeadm upgrade diff`: what an upgrade would change in the manifests of the control plane
//! (`cmd/kubeadm/app/cmd/upgrade/diff.go`).

use std::rc::Rc;

use super::read_configuration;
use crate::connection::client;
use crate::images::version;
use crate::init::{Init, Settings, manifests};
use kube_client::cli::Cli;
use kube_client::failure::Failure;

/// The maximum size of a difference in bytes.
const LIMIT: usize = 1 << 20;
/// The file for a new manifest. In the directory of the old one, the kubelet would start its pod.
const NEW: &str = "/tmp/kubeadm-upgrade-diff.yaml";

pub(super) async fn diff(cli: &Rc<Cli>) -> Result<(), Failure> {
    let config = read_configuration(cli, &*client(cli)?, "upgrade/diff").await?;
    let node = cli.node.clone().ok_or_else(|| Failure::plain("this machine is no node"))?;
    let mut settings = Settings::of_cluster(cli, config["data"]["ClusterConfiguration"].text(), &*node);
    if let Some(wanted) = cli.args().first() {
        settings.version = version(wanted, &crate::release(cli)).map_err(Failure::plain)?;
    }
    let init = Init::of(cli, &node, settings, false);
    for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
        let new = yaml::write(&manifests::pod(&init, name));
        cli.print(difference(cli, &manifests::path(name), new).await?);
    }
    Ok(())
}

/// The difference between a file and its new content in the unified format; empty if there is none.
async fn difference(cli: &Cli, path: &str, new: String) -> Result<String, Failure> {
    let (process, files) = (&cli.process, cli.process.fs());
    if !files.exists(path) {
        return Err(Failure::plain(format!("open {path}: no such file or directory")));
    }
    files.write(NEW, new).map_err(|why| Failure::plain(format!("open {NEW}: {why}")))?;
    let words = ["diff", "-U", cli.flags.text("context-lines"), path, NEW].map(str::to_owned).to_vec();
    let (stdout, shown) = shell::Capture::new(LIMIT);
    let child = process.spawn(words, process.env.clone(), process.stdin.clone(), stdout, process.stderr.clone());
    let child = child.map_err(|why| Failure::plain(format!("failed to run \"diff\": {why}")));
    if let Ok(child) = &child {
        child.wait().await;
    }
    let _ = files.remove_file(NEW);
    child?;
    let shown = String::from_utf8_lossy(&shown.take()).into_owned();
    // The first two lines name the files.
    let changes: String = shown.split_inclusive('\n').skip(2).collect();
    Ok(if changes.is_empty() { changes } else { format!("--- {path}\n+++ new manifest\n{changes}") })
}
