//! `kubeadm upgrade apply`: upgrades the first control plane node and the settings that the cluster shares
//! (`cmd/kubeadm/app/phases/upgrade/staticpods.go`).

use std::rc::Rc;

use calendar::micros::SECOND;
use etcd_api::Release;
use json::Value;
use protocol::Quirk;

use super::policy::{Faults, faults, numbers};
use super::{CONFIGURATION, check_health, cluster_version, etcd_tag_in, read_configuration};
use crate::certs::renew;
use crate::connection::client;
use crate::images::{REPOSITORY, version};
use crate::init::files::{KUBELET_CONFIG, KUBELET_CONFIG_PATH};
use crate::init::{Init, Settings, manifests};
use crate::preflight;
use kube_client::cli::Cli;
use kube_client::client::{Body, Client};
use kube_client::failure::Failure;

/// The timeout for the restart of a component and the polling interval, in microseconds.
const PATIENCE: u64 = 300 * SECOND;
const PERIOD: u64 = SECOND;
const PROXY: &str = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy";
/// The components in the order of their upgrade, with their certificates.
const COMPONENTS: [(&str, &[&str]); 4] = [
    ("etcd", &["etcd-server", "etcd-peer", "etcd-healthcheck-client"]),
    ("kube-apiserver", &["apiserver", "apiserver-kubelet-client", "front-proxy-client", "apiserver-etcd-client"]),
    ("kube-controller-manager", &["controller-manager.conf"]),
    ("kube-scheduler", &["scheduler.conf"]),
];

pub(super) async fn apply(cli: &Rc<Cli>) -> Result<(), Failure> {
    let own = crate::release(cli);
    let client = client(cli)?;
    let config = read_configuration(cli, &client, "upgrade").await?;
    let text = config["data"]["ClusterConfiguration"].text().to_owned();
    let wanted = match cli.args().first() {
        Some(wanted) => version(wanted, &own).map_err(Failure::plain)?,
        None => return Err(Failure::plain("missing one or more required arguments. Required arguments: [version]")),
    };
    cli.println("[upgrade/preflight] Running preflight checks");
    preflight::root_only(cli).await?;
    let members = check_health(cli, &client).await?;
    cli.println(format_args!("[upgrade/preflight] You have chosen to upgrade the cluster version to {wanted:?}"));
    let cluster = cluster_version(&client).await?;
    cli.println(format_args!("[upgrade/versions] Cluster version: {cluster}"));
    cli.println(format_args!("[upgrade/versions] kubeadm version: {own}"));
    let kubelets: Vec<String> = members.into_iter().map(|member| member.kubelet).collect();
    enforce(cli, faults(&cluster, &own, &wanted, &kubelets))?;

    let is_forced = cli.flags.bool("force") && !cli.revision.keeps(Quirk::ForcedUpgrades);
    if !is_forced && !cli.flags.bool("yes") && !cli.flags.bool("dry-run") {
        cli.print("[upgrade] Are you sure you want to proceed? [y/N]: ");
        let answer = cli.process.stdin.read_line(64).await.ok().flatten().unwrap_or_default();
        if !String::from_utf8_lossy(&answer).trim().eq_ignore_ascii_case("y") {
            return Err(Failure::plain(
                "error execution phase preflight: won't proceed; the user didn't answer (Y|y) in order to continue",
            ));
        }
    }
    cli.println("[upgrade/preflight] Pulling images required for setting up a Kubernetes cluster");
    cli.println(
        "[upgrade/preflight] This might take a minute or two, depending on the speed of your internet connection",
    );
    cli.println("[upgrade/preflight] You can also perform this action beforehand using 'kubeadm config images pull'");
    preflight::conclude(cli, vec![preflight::images(&wanted)]).await?;
    if cli.flags.bool("dry-run") {
        cli.println(format_args!("[dryrun] Would upgrade the control plane of this node to {wanted:?}"));
        return Ok(());
    }
    cli.process.sleep(6 * SECOND).await;
    upgrade_control_plane(cli, &client, &text, &wanted).await?;
    cli.println("[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \"kube-system\" Namespace");
    let text = with_version(&text, &wanted);
    patch(&client, CONFIGURATION, &json::json!({ "data": { "ClusterConfiguration": text } })).await?;
    cli.println("[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the configuration for the kubelets in the cluster");
    cli.println("[upgrade/kubeconfig] The kubeconfig files for this node were successfully upgraded!");
    write_kubelet_config(cli, &client).await?;
    cli.println("[upgrade/bootstrap-token] Configuring the bootstrap token and cluster-info RBAC rules");
    cli.println("[addons] Applied essential addon: CoreDNS");
    let mut proxy = client.get(PROXY).await?;
    let repository = text.lines().find_map(|line| line.strip_prefix("imageRepository: ")).unwrap_or(REPOSITORY);
    proxy["spec"]["template"]["spec"]["containers"][0]["image"] = format!("{repository}/kube-proxy:{wanted}").into();
    client.send("PUT", PROXY, Body::Json(&proxy)).await?;
    cli.println("[addons] Applied essential addon: kube-proxy");
    cli.println(format_args!(
        "\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to {wanted:?}.\n"
    ));
    cli.println("[upgrade] Now please proceed with upgrading the rest of the nodes by following the right order.");
    Ok(())
}

/// Fails for the faults that count (`cmd/kubeadm/app/cmd/phases/upgrade/apply/preflight.go`).
fn enforce(cli: &Cli, Faults { fatal, skippable }: Faults) -> Result<(), Failure> {
    const INVALID: &str = "error execution phase preflight: the version argument is invalid due to these";
    let list = |faults: &[String]| faults.iter().map(|fault| format!("\t- {fault}\n")).collect::<String>();

    let is_forced = cli.flags.bool("force");
    if is_forced && cli.revision.keeps(Quirk::ForcedUpgrades) {
        return Ok(());
    }
    if !fatal.is_empty() {
        let advice = "Please fix the misalignments highlighted above and try upgrading again";
        return Err(Failure::plain(format!("{INVALID} fatal errors:\n\n{}\n{advice}", list(&fatal))));
    }
    if skippable.is_empty() {
        return Ok(());
    }
    if !is_forced {
        let advice = "Can be bypassed if you pass the --force flag";
        return Err(Failure::plain(format!("{INVALID} errors:\n\n{}\n{advice}", list(&skippable))));
    }

    cli.print(format!(
        "[upgrade/preflight] Found {} potential version compatibility errors but skipping since the --force flag is \
         set: \n\n{}",
        skippable.len(),
        list(&skippable)
    ));
    Ok(())
}

async fn patch(client: &Client, path: &str, patch: &Value) -> Result<(), Failure> {
    client.send("PATCH", path, Body::Patch("application/merge-patch+json", patch.to_string())).await.map(|_| ())
}

fn with_version(text: &str, version: &str) -> String {
    let line = |line: &str| match line.starts_with("kubernetesVersion:") {
        true => format!("kubernetesVersion: {version}\n"),
        false => format!("{line}\n"),
    };
    text.lines().map(line).collect()
}

/// Replaces the kubelet's configuration with the cluster's one, after a backup.
pub(super) async fn write_kubelet_config(cli: &Cli, client: &Client) -> Result<(), Failure> {
    let files = cli.process.fs();
    let shared = client.get("/api/v1/namespaces/kube-system/configmaps/kubelet-config").await?;
    let (path, content) = (KUBELET_CONFIG_PATH, KUBELET_CONFIG);
    let backup = format!("/etc/kubernetes/tmp/kubeadm-kubelet-config{}/config.yaml", cli.now());
    let old = files.read(path).map(|content| content.to_vec()).unwrap_or_default();
    cli.println(format_args!("[upgrade/backup] Backing up kubelet config file to {backup}"));
    let content = shared["data"]["kubelet"].as_str().unwrap_or(content).to_owned();
    let written = files.mkdir_all(shell::path::parent(&backup)).and_then(|()| files.write(&backup, old));
    written.and_then(|()| files.write(path, content)).map_err(|why| Failure::plain(format!("open {path}: {why}")))?;
    cli.println(format_args!("[kubelet-start] Writing kubelet configuration to file \"{path}\""));
    cli.println("[upgrade/kubelet-config] The kubelet configuration for this node was successfully upgraded!");
    Ok(())
}

/// Replaces the manifests one after the other, and waits for each component.
///
/// # Errors
/// A component does not start.
pub(super) async fn upgrade_control_plane(
    cli: &Rc<Cli>,
    client: &Rc<Client>,
    config: &str,
    wanted: &str,
) -> Result<(), Failure> {
    let node = cli.node.clone().ok_or_else(|| Failure::plain("this machine is no node"))?;
    let settings = Settings { version: wanted.to_owned(), ..Settings::of_cluster(cli, config, &*node) };
    let init = Init::of(cli, &node, settings, false);
    let files = cli.process.fs();
    let failed = |why: &dyn std::fmt::Display| Failure::plain(format!("error execution phase control-plane: {why}"));
    cli.println(format_args!(
        "[upgrade/control-plane] Upgrading your static Pod-hosted control plane to version {wanted:?} (timeout: 5m0s)..."
    ));
    let backups = format!("/etc/kubernetes/tmp/kubeadm-backup-manifests-{}", cli.now());
    let fresh = format!("/etc/kubernetes/tmp/kubeadm-upgraded-manifests{}", cli.now());
    cli.println(format_args!("[upgrade/staticpods] Writing new Static Pod manifests to {fresh:?}"));
    let cluster = &init.settings.file.cluster;
    for (name, certificates) in
        COMPONENTS.into_iter().filter(|(name, _)| *name != "etcd" || cli.flags.bool("etcd-upgrade"))
    {
        cli.println(format_args!("[upgrade/staticpods] Preparing for {name:?} upgrade"));
        let path = manifests::path(name);
        let old = files.read(&path).map(|old| String::from_utf8_lossy(&old).into_owned()).unwrap_or_default();
        let known = yaml::documents(&old).unwrap_or_default().into_iter().next().unwrap_or_default();
        let mut new = manifests::pod(&init, name);
        if name == "etcd" {
            // Only the image of etcd can change, and with it the names of some flags.
            let image = new["spec"]["containers"][0]["image"].clone();
            let desired = etcd_tag_in(&new).to_owned();
            let installed = etcd_tag_in(&known);
            let release = Release::new(&desired);
            if numbers(release.version()) < numbers(Release::new(installed).version()) {
                cli.println(format_args!(
                    "[upgrade/etcd] Non fatal issue encountered during upgrade: the desired etcd version {desired:?} is \
                     older than the currently installed {installed:?}. Skipping etcd upgrade"
                ));
                continue;
            }
            if desired == installed {
                cli.println("[upgrade/staticpods] Current and new manifests of etcd are equal, skipping upgrade");
                continue;
            }
            new = known.clone();
            new["spec"]["containers"][0]["image"] = image;
            manifests::fit_etcd_flags(&mut new, &release);
        }
        if new == known {
            cli.println(format_args!(
                "[upgrade/staticpods] Current and new manifests of {name} are equal, skipping upgrade"
            ));
            continue;
        }
        renew::for_upgrade(cli, certificates, cluster)?;
        let backup = format!("{backups}/{name}.yaml");
        let kept = files.mkdir_all(&backups).and_then(|()| files.write(&backup, old.into_bytes()));
        kept.and_then(|()| files.write(&path, yaml::write(&new))).map_err(|why| failed(&why))?;
        cli.println(format_args!(
            "[upgrade/staticpods] Moving new manifest to {path:?} and backing up old manifest to {backup:?}"
        ));
        cli.println("[upgrade/staticpods] Waiting for the kubelet to restart the component");
        cli.println("[upgrade/staticpods] This can take up to 5m0s");
        let image = new["spec"]["containers"][0]["image"].text();
        if !is_up(cli, client, &format!("{name}-{}", init.settings.name), image).await {
            let why = format!(
                "couldn't upgrade control plane. kubeadm has tried to recover everything into the earlier state. Errors faced: timed out waiting for {name}"
            );
            if let Ok(old) = files.read(&backup) {
                files.write(&path, old.to_vec()).map_err(|why| failed(&why))?;
            }
            return Err(failed(&why));
        }
        cli.println(format_args!("[apiclient] Found 1 Pods for label selector component={name}"));
        cli.println(format_args!("[upgrade/staticpods] Component {name:?} upgraded successfully!"));
    }
    renew::for_upgrade(cli, &["admin.conf", "super-admin.conf"], cluster)?;
    cli.println("[upgrade/control-plane] The control plane instance for this node was successfully upgraded!");
    Ok(())
}

/// Waits until a static pod runs with an image. The API server may be unavailable meanwhile.
async fn is_up(cli: &Cli, client: &Rc<Client>, pod: &str, image: &str) -> bool {
    let path = format!("/api/v1/namespaces/kube-system/pods/{pod}");
    let began = cli.process.now();
    while cli.process.now() - began < PATIENCE {
        cli.process.sleep(PERIOD).await;
        let Ok(found) = client.get(&path).await else { continue };
        let mut conditions = found["status"]["conditions"].items().iter();
        let is_ready = conditions.any(|one| one["type"] == "Ready" && one["status"] == "True");
        if found["spec"]["containers"][0]["image"] == image && is_ready {
            return true;
        }
    }
    false
}
