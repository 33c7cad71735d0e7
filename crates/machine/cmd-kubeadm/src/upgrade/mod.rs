//! `kubeadm upgrade`: upgrades a cluster, beginning with its control plane (`cmd/kubeadm/app/cmd/upgrade`).

mod apply;
mod diff;
mod node;
mod plan;
mod policy;

pub(crate) use policy::numbers;

use std::rc::Rc;

use json::Value;

use crate::connection::KUBECONFIG;
use crate::options;
use crate::preflight::IGNORE;
use kube_client::cli::Cli;
use kube_client::client::Client;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

const CONFIGURATION: &str = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

static APPLY_FLAGS: [Flag; 5] = [
    Flag::switch("certificate-renewal", "renew the certificates of the components that are upgraded").default("true"),
    Flag::switch("dry-run", "do not change anything; show what would be done"),
    Flag::switch("etcd-upgrade", "upgrade etcd").default("true"),
    Flag::switch("force", "upgrade although some requirements are not met").short('f'),
    Flag::switch("yes", "do not ask before the upgrade").short('y'),
];
static NODE_FLAGS: [Flag; 3] = [
    Flag::switch("certificate-renewal", "renew the certificates of the components that are upgraded").default("true"),
    Flag::switch("dry-run", "do not change anything; show what would be done"),
    Flag::switch("etcd-upgrade", "upgrade etcd").default("true"),
];

static PLAN_FLAGS: [Flag; 1] = [Flag::switch("etcd-upgrade", "plan an upgrade of etcd").default("true").unsupported()];
/// No registry or repository has an unstable release here, so allowing one changes nothing.
static POLICY: [Flag; 3] = [
    Flag::switch("allow-experimental-upgrades", "allow alpha, beta and release candidate versions").inert(),
    Flag::switch("allow-release-candidate-upgrades", "allow release candidate versions").inert(),
    Flag::switch("print-config", "print the configuration for the upgrade").unsupported(),
];
static SKIP_PHASES: [Flag; 1] = [Flag::list("skip-phases", "phases to leave out").unsupported()];

pub static UPGRADE: Command = Command::group(
    "upgrade",
    "",
    "Upgrade your cluster smoothly to a newer version with this command",
    &[&APPLY, &DIFF, &NODE, &PLAN],
);

static APPLY: Command = Command::leaf(
    "apply",
    "[version]",
    "Upgrade your Kubernetes cluster to the specified version",
    &[&APPLY_FLAGS, &POLICY, &SKIP_PHASES, &KUBECONFIG, &IGNORE, &options::PATCHES, &options::UNREAD_CONFIG],
    |cli| Box::pin(async move { apply::apply(&cli).await }),
);

static CONTEXT: [Flag; 1] = [Flag::int("context-lines", "3", "how many lines to show around a change").short('c')];

static DIFF: Command = Command::leaf(
    "diff",
    "[version] [flags]",
    "Show how an upgrade would change the manifests of the control plane",
    &[&CONTEXT, &KUBECONFIG, &options::UNREAD_CONFIG],
    |cli| Box::pin(async move { diff::diff(&cli).await }),
);

static NODE: Command = Command::leaf(
    "node",
    "[flags]",
    "Upgrade commands for a node in the cluster",
    &[&NODE_FLAGS, &KUBECONFIG, &IGNORE, &options::PATCHES, &options::SKIP_PHASES, &options::UNREAD_CONFIG],
    |cli| Box::pin(async move { node::upgrade(&cli).await }),
);

static PLAN: Command = Command::leaf(
    "plan",
    "[version] [flags]",
    "Check which versions are available to upgrade to and validate whether your current cluster is upgradeable",
    &[&PLAN_FLAGS, &POLICY, &KUBECONFIG, &IGNORE, &options::PRINTING, &options::TEXT_OUTPUT, &options::UNREAD_CONFIG],
    |cli| Box::pin(async move { plan::plan(&cli).await }),
);

/// A node of the cluster with the version of its kubelet.
struct Member {
    name: String,
    kubelet: String,
    controls: bool,
    is_ready: bool,
}

/// Reads the cluster configuration and prints a message about that.
async fn read_configuration(cli: &Cli, client: &Client, phase: &str) -> Result<Value, Failure> {
    cli.println(format_args!(
        "[{phase}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \"kube-system\"..."
    ));
    cli.println(format_args!(
        "[{phase}] Use 'kubeadm init phase upload-config kubeadm --config your-config-file' to re-upload it."
    ));
    let config = client.get(CONFIGURATION).await;
    config.map_err(|failure| failure.because("[upgrade/init config] FATAL: failed to get config map: "))
}

/// Checks that the control plane is healthy.
async fn check_health(cli: &Cli, client: &Client) -> Result<Vec<Member>, Failure> {
    cli.println("[upgrade] Running cluster health checks");
    let nodes = client.get("/api/v1/nodes").await?;
    let member = |node: &Value| {
        let mut conditions = node["status"]["conditions"].items().iter();
        Member {
            name: node["metadata"]["name"].text().to_owned(),
            kubelet: node["status"]["nodeInfo"]["kubeletVersion"].text().to_owned(),
            controls: !node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"].is_null(),
            is_ready: conditions.any(|one| one["type"] == "Ready" && one["status"] == "True"),
        }
    };
    let members: Vec<Member> = nodes["items"].items().iter().map(member).collect();
    let ill = members.iter().filter(|member| member.controls && !member.is_ready);
    let ill: Vec<&str> = ill.map(|member| member.name.as_str()).collect();
    if ill.is_empty() {
        return Ok(members);
    }
    let words = format!("there are NotReady control-planes in the cluster: [{}]", ill.join(" "));
    let checks = "[upgrade/health] FATAL: [preflight] Some fatal errors occurred:\n\t[ERROR ControlPlaneNodesReady]: ";
    let hint = "[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`";
    Err(Failure::plain(format!("{checks}{words}\n{hint}")))
}

/// The tag of the image in a pod of etcd.
fn etcd_tag_in(pod: &Value) -> &str {
    pod["spec"]["containers"][0]["image"].text().rsplit(':').next().unwrap_or_default()
}

/// The version of the API server.
async fn cluster_version(client: &Rc<Client>) -> Result<String, Failure> {
    let server = client.get("/version").await?;
    Ok(server["gitVersion"].text().to_owned())
}
