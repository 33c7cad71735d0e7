//! `kubeadm upgrade node`: upgrades the other nodes after the first one.

use std::rc::Rc;

use super::apply::{upgrade_control_plane, write_kubelet_config};
use super::read_configuration;
use crate::connection::of_file;
use crate::init::manifests;
use crate::kubeconfig::ADMIN;
use kube_client::cli::Cli;
use kube_client::failure::Failure;

/// The credentials on a node without the administrator's file.
const KUBELET: &str = "/etc/kubernetes/kubelet.conf";

/// The phases in their order.
const PHASES: [&str; 5] = ["preflight", "control-plane", "kubeconfig", "kubelet-config", "addon"];

pub(super) async fn upgrade(cli: &Rc<Cli>) -> Result<(), Failure> {
    // `kubeadm upgrade node phase NAME` runs a single phase.
    let only = match cli.args() {
        [] => None,
        [word, phase, ..] if word == "phase" && PHASES.contains(&phase.as_str()) => Some(phase.as_str()),
        [word] if word == "phase" => {
            return Err(Failure::plain("missing subcommand; \"phase\" is not meant to be run on its own"));
        }
        words => {
            let word = words.last().map_or("", String::as_str);
            return Err(Failure::plain(format!("invalid subcommand {}", go_compat::quote(word))));
        }
    };
    let skipped = cli.flags.list("skip-phases");
    let runs = |phase: &str| only.is_none_or(|only| only == phase) && !skipped.iter().any(|name| name == phase);
    let controls = cli.process.fs().exists(&manifests::path("kube-apiserver"));
    let client = of_file(cli, if controls { ADMIN } else { KUBELET })?;
    let config = read_configuration(cli, &client, "upgrade").await?;
    let text = config["data"]["ClusterConfiguration"].text();
    if runs("preflight") {
        cli.println("[upgrade/preflight] Running pre-flight checks");
        crate::preflight::root_only(cli).await?;
        if !controls {
            cli.println("[upgrade/preflight] Skipping prepull. Not a control plane node.");
        }
    }
    if runs("control-plane") && controls {
        let documents = yaml::documents(text).unwrap_or_default();
        let wanted = documents.first().and_then(|config| config["kubernetesVersion"].as_str()).unwrap_or_default();
        upgrade_control_plane(cli, &client, text, wanted).await?;
    } else if runs("control-plane") {
        cli.println("[upgrade/control-plane] Skipping phase. Not a control plane node.");
    }
    if runs("kubeconfig") {
        cli.println(match controls {
            true => "[upgrade/kubeconfig] The kubeconfig files for this node were successfully upgraded!",
            false => "[upgrade/kubeconfig] Skipping phase. Not a control plane node.",
        });
    }
    if runs("kubelet-config") {
        write_kubelet_config(cli, &client).await?;
    }
    if runs("addon") && !controls {
        cli.println("[upgrade/addon] Skipping the addon/coredns phase. Not a control plane node.");
        cli.println("[upgrade/addon] Skipping the addon/kube-proxy phase. Not a control plane node.");
    }
    Ok(())
}
