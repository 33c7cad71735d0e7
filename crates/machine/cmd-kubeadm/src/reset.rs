//! `kubeadm reset`: undoes what `init` or `join` did to this node (`cmd/kubeadm/app/cmd/reset.go`).

use crate::connection::{KUBECONFIG, client};
use crate::etcd::Etcd;
use crate::registration::{self, Registration};
use crate::{options, preflight};
use calendar::micros::SECOND;
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;
use program::Node;

static FLAGS: [Flag; 3] = [
    Flag::text("cert-dir", "the directory of the certificates, which is emptied").default(PKI),
    Flag::switch("cleanup-tmp-dir", "also empty /etc/kubernetes/tmp"),
    Flag::switch("force", "reset the node without prompting for confirmation").short('f'),
];

pub static RESET: Command = Command::leaf(
    "reset",
    "[flags]",
    "Performs a best effort revert of changes made to this host by 'kubeadm init' or 'kubeadm join'",
    &[
        &FLAGS,
        &KUBECONFIG,
        &options::DRY_RUN,
        &options::SKIP_PHASES,
        &options::UNREAD_CONFIG,
        &preflight::IGNORE,
        &registration::SOCKET,
    ],
    |cli| Box::pin(async move { reset(&cli).await }),
);

const MANIFESTS: &str = "/etc/kubernetes/manifests";
const PKI: &str = "/etc/kubernetes/pki";
const TEMPORARY: &str = "/etc/kubernetes/tmp";
const PHASES: [&str; 3] = ["preflight", "remove-etcd-member", "cleanup-node"];
const FILES: [&str; 6] = [
    "/etc/kubernetes/admin.conf",
    "/etc/kubernetes/super-admin.conf",
    "/etc/kubernetes/kubelet.conf",
    "/etc/kubernetes/bootstrap-kubelet.conf",
    "/etc/kubernetes/controller-manager.conf",
    "/etc/kubernetes/scheduler.conf",
];

async fn reset(cli: &Cli) -> Result<(), Failure> {
    let node = cli.node.clone().ok_or_else(|| Failure::plain("this machine is no node"))?;
    let skipped = cli.flags.list("skip-phases");
    if let Some(unknown) = skipped.iter().find(|name| !PHASES.contains(&name.as_str())) {
        return Err(Failure::plain(format!("invalid phase name: {unknown}")));
    }
    let runs = |phase: &str| !skipped.iter().any(|name| name == phase);

    let files = cli.process.fs();
    let is_control_plane = files.exists(&format!("{MANIFESTS}/etcd.yaml"));
    if is_control_plane {
        cli.println(
            "[reset] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \"kube-system\"...",
        );
        cli.println(
            "[reset] Use 'kubeadm init phase upload-config kubeadm --config your-config-file' to re-upload it.",
        );
        let read = match client(cli) {
            Ok(client) => client.get("/api/v1/namespaces/kube-system/configmaps/kubeadm-config").await.map(|_| ()),
            Err(failure) => Err(failure),
        };
        if let Err(failure) = read {
            cli.eprintln(format_args!(
                "[reset] Unable to fetch the kubeadm-config ConfigMap from cluster: {}",
                failure.text()
            ));
        }
    }
    if runs("preflight") {
        confirm(cli).await?;
        cli.println("[preflight] Running pre-flight checks");
        preflight::root_only(cli).await?;
    }
    if cli.flags.bool("dry-run") {
        cli.println("[reset] Would stop the kubelet service");
        cli.println(format_args!("[reset] Would delete contents of directories: [{MANIFESTS} /var/lib/kubelet {PKI}]"));
        return Ok(());
    }
    let removes_etcd = is_control_plane && runs("remove-etcd-member");
    if removes_etcd {
        if let Err(failure) = leave_etcd(cli, &*node).await {
            cli.eprintln(format_args!(
                "W [reset] Failed to remove etcd member: {}, please manually remove this etcd member using etcdctl",
                failure.text()
            ));
        }
        cli.println("[reset] Deleted contents of the etcd data directory: /var/lib/etcd");
    }
    if !runs("cleanup-node") {
        return Ok(());
    }

    cli.println("[reset] Stopping the kubelet service");
    node.run_kubelet(false);
    cli.process.sleep(SECOND).await;
    cli.println("[reset] Unmounting mounted directories in \"/var/lib/kubelet\"");
    if let Some(why) = Registration(&json::Value::Null).check_runtime(cli).await.error {
        cli.eprintln(format_args!("W [reset] Failed to remove containers: {why}"));
        cli.process
            .notice("Kubarium's kubeadm reset removes the containers of containerd, whatever --cri-socket names.");
    }

    let certificates = Some(cli.flags.text("cert-dir")).filter(|folder| !folder.is_empty()).unwrap_or(PKI);
    let certificates = cli.process.path(certificates);
    let mut folders = vec![MANIFESTS, "/var/lib/kubelet", &certificates];
    folders.extend(cli.flags.bool("cleanup-tmp-dir").then_some(TEMPORARY));
    cli.println(format_args!("[reset] Deleting contents of directories: [{}]", folders.join(" ")));
    folders.extend(removes_etcd.then_some("/var/lib/etcd"));
    for folder in folders {
        // Missing files need not be deleted.
        let _ = files.remove_all(folder);
        let _ = files.mkdir_all(folder);
    }
    cli.println(format_args!("[reset] Deleting files: [{}]", FILES.join(" ")));
    for file in FILES {
        let _ = files.remove_file(file);
    }
    cli.println(
        "
The reset process leaves some things as they are:
* network plugin configuration in /etc/cni/net.d
* rules of iptables, nftables or IPVS
* kubeconfig files in home directories, such as $HOME/.kube/config
",
    );
    Ok(())
}

/// Asks whether to go on, unless a flag makes that unnecessary.
async fn confirm(cli: &Cli) -> Result<(), Failure> {
    if cli.flags.bool("force") || cli.flags.bool("dry-run") {
        return Ok(());
    }

    cli.eprintln("W [reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will be reverted.");
    cli.print("[reset] Are you sure you want to proceed? [y/N]: ");
    let answer = cli.process.stdin.read_line(64).await.ok().flatten().unwrap_or_default();
    if !String::from_utf8_lossy(&answer).trim().eq_ignore_ascii_case("y") {
        return Err(Failure::plain("error execution phase preflight: aborted reset operation"));
    }
    Ok(())
}

/// Removes the etcd member, so that the others do not wait for it (`cmd/phases/reset/removeetcdmember.go`).
async fn leave_etcd(cli: &Cli, node: &dyn Node) -> Result<(), Failure> {
    let client = client(cli)?;
    let etcd = Etcd::of(cli, &client).await?;
    etcd.remove(&format!("https://{}:2380", node.address())).await
}
