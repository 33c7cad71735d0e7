//! `kubeadm upgrade plan`: lists the versions to which the cluster can be upgraded.

use super::policy::{latest, numbers, targets};
use super::{check_health, cluster_version, etcd_tag_in, read_configuration};
use crate::connection::client;
use crate::images::etcd_tag;
use crate::table::table;
use kube_client::cli::Cli;
use kube_client::failure::Failure;

const LINE: &str = "_____________________________________________________________________\n";

pub(super) async fn plan(cli: &Cli) -> Result<(), Failure> {
    cli.println("[preflight] Running pre-flight checks.");
    crate::preflight::root_only(cli).await?;
    let client = client(cli)?;
    read_configuration(cli, &client, "upgrade/config").await?;
    let members = check_health(cli, &client).await?;
    let (cluster, kubeadm) = (cluster_version(&client).await?, crate::release(cli));
    cli.println("[upgrade] Fetching available versions to upgrade to");
    cli.println(format_args!("[upgrade/versions] Cluster version: {}", cluster.trim_start_matches('v')));
    cli.println(format_args!("[upgrade/versions] kubeadm version: {kubeadm}"));
    cli.println(format_args!("[upgrade/versions] Target version: {}", latest(&kubeadm)));
    let series = numbers(&cluster).1;
    cli.println(format_args!("[upgrade/versions] Latest version in the v1.{series} series: {}", latest(&cluster)));
    let targets = targets(&cluster, &kubeadm);
    if targets.is_empty() {
        cli.println("Awesome, you're up-to-date! Enjoy!");
        return Ok(());
    }
    // A cluster with an external etcd has no such pods.
    let etcd_pods = client.get("/api/v1/namespaces/kube-system/pods?labelSelector=component%3Detcd").await?;
    let row = |cells: [&str; 4]| cells.map(str::to_owned).to_vec();
    let head = || row(["COMPONENT", "NODE", "CURRENT", "TARGET"]);
    for target in targets {
        let version = target.version.as_str();
        let older = members.iter().filter(|member| numbers(&member.kubelet) < numbers(version));
        let mut kubelets = vec![head()];
        kubelets.extend(older.map(|member| row(["kubelet", &member.name, &member.kubelet, version])));
        if kubelets.len() > 1 {
            cli.println("\nComponents that must be upgraded manually after you have upgraded the control plane with 'kubeadm upgrade apply':");
            cli.print(table(&kubelets));
        }
        cli.println(format_args!("\nUpgrade to the latest {}:\n", target.what));
        let mut rows = vec![head()];
        for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
            let controls = members.iter().filter(|member| member.controls);
            rows.extend(controls.map(|member| row([name, &member.name, &cluster, version])));
        }
        rows.push(row(["kube-proxy", "", cluster.trim_start_matches('v'), version]));
        let coredns = cli.revision.coredns_tag();
        rows.push(row(["CoreDNS", "", coredns, coredns]));
        for pod in etcd_pods["items"].items() {
            rows.push(row(["etcd", pod["spec"]["nodeName"].text(), etcd_tag_in(pod), etcd_tag(cli, version)]));
        }
        cli.print(table(&rows));
        cli.println("\nYou can now apply the upgrade by executing the following command:\n");
        cli.println(format_args!("\tkubeadm upgrade apply {version}\n"));
        if numbers(version) > numbers(&kubeadm) {
            cli.println(format_args!(
                "Note: Before you can perform this upgrade, you have to update kubeadm to {version}.\n"
            ));
        }
        cli.println(LINE);
    }
    let rows = [
        ["API GROUP", "CURRENT VERSION", "PREFERRED VERSION", "MANUAL UPGRADE REQUIRED"],
        ["kubeproxy.config.k8s.io", "v1alpha1", "v1alpha1", "no"],
        ["kubelet.config.k8s.io", "v1beta1", "v1beta1", "no"],
    ];
    cli.println("\nThe configurations of components, and whether you have to change one by hand before an upgrade:\n");
    cli.print(table(&rows.map(row)));
    cli.print(LINE);
    Ok(())
}
