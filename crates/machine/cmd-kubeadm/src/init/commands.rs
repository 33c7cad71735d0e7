//! The commands of `kubeadm init phase` (`cmd/kubeadm/app/cmd/phases/init`). A phase's subcommands are its sub-phases.

use super::{ALL_FLAGS, PHASE_FLAGS, run_alone};
use kube_client::cmdline::Command;

const fn phase(name: &'static str, short: &'static str) -> Command {
    Command::leaf(name, "[flags]", short, ALL_FLAGS, run_alone)
}

static ADDON: Command = phase("addon", "Install required addons for passing conformance tests").children(&[
    &phase("all", "Install all the addons"),
    &phase("coredns", "Install CoreDNS"),
    &phase("kube-proxy", "Install kube-proxy"),
]);

static CERTS: Command = phase("certs", "Certificate generation").children(&[
    &phase("all", "Generate all certificates"),
    &phase("apiserver", "Generate the certificate with which the API server serves"),
    &phase("apiserver-etcd-client", "Generate the certificate that the API server shows to etcd"),
    &phase("apiserver-kubelet-client", "Generate the certificate that the API server shows to kubelets"),
    &phase("ca", "Generate the cluster's CA"),
    &phase("etcd-ca", "Generate the CA of etcd"),
    &phase("etcd-healthcheck-client", "Generate the certificate for health checks of etcd"),
    &phase("etcd-peer", "Generate the certificate that the members of etcd show to each other"),
    &phase("etcd-server", "Generate the certificate with which etcd serves"),
    &phase("front-proxy-ca", "Generate the CA of the front proxy"),
    &phase("front-proxy-client", "Generate the client certificate of the front proxy"),
    &phase("sa", "Generate the key pair that signs the tokens of ServiceAccounts"),
]);

static CONTROL_PLANE: Command =
    phase("control-plane", "Generate all static Pod manifest files necessary to establish the control plane").children(
        &[
            &phase("all", "Generate all static Pod manifest files"),
            &phase("apiserver", "Generate the manifest of kube-apiserver"),
            &phase("controller-manager", "Generate the manifest of kube-controller-manager"),
            &phase("scheduler", "Generate the manifest of kube-scheduler"),
        ],
    );

static ETCD: Command = phase("etcd", "Generate static Pod manifest file for local etcd")
    .children(&[&phase("local", "Generate the manifest of a single etcd member on this node")]);

static KUBECONFIG: Command =
    phase("kubeconfig", "Generate all kubeconfig files necessary to establish the control plane and the admin")
        .children(&[
            &phase("admin", "Generate admin.conf"),
            &phase("all", "Generate all kubeconfig files"),
            &phase("controller-manager", "Generate controller-manager.conf"),
            &phase("kubelet", "Generate kubelet.conf"),
            &phase("scheduler", "Generate scheduler.conf"),
            &phase("super-admin", "Generate super-admin.conf"),
        ]);

static KUBELET_FINALIZE: Command =
    phase("kubelet-finalize", "Updates settings relevant to the kubelet after TLS bootstrap").children(&[
        &phase("all", "Run all kubelet-finalize phases"),
        &phase("enable-client-cert-rotation", "Point kubelet.conf to the certificate that the kubelet has stored"),
    ]);

static UPLOAD_CONFIG: Command = phase("upload-config", "Upload the kubeadm and kubelet configuration to ConfigMaps")
    .children(&[
        &phase("all", "Upload both configurations"),
        &phase("kubeadm", "Upload the ClusterConfiguration to the ConfigMap kubeadm-config"),
        &phase("kubelet", "Upload the KubeletConfiguration to the ConfigMap kubelet-config"),
    ]);

pub(super) static PHASE: Command = Command::group(
    "phase",
    "",
    "Use this command to invoke single phase of the \"init\" workflow",
    &[
        &ADDON,
        &phase("bootstrap-token", "Generates bootstrap tokens used to join a node to a cluster"),
        &CERTS,
        &CONTROL_PLANE,
        &ETCD,
        &KUBECONFIG,
        &KUBELET_FINALIZE,
        &phase("kubelet-start", "Write kubelet settings and (re)start the kubelet"),
        &phase("mark-control-plane", "Mark a node as a control-plane"),
        &phase("preflight", "Run pre-flight checks"),
        &phase("show-join-command", "Show the join command for control-plane and worker node"),
        &phase("upload-certs", "Upload certificates to kubeadm-certs"),
        &UPLOAD_CONFIG,
        &phase("wait-control-plane", "Wait for the control plane to start"),
    ],
)
.persistent(&PHASE_FLAGS);

/// Whether a name in `--skip-phases` is a phase, or a sub-phase such as `addon/kube-proxy`.
pub(super) fn is_phase(name: &str) -> bool {
    let child = |parent: &'static Command, name: &str| parent.children.iter().copied().find(|it| it.name == name);
    name.split('/').try_fold(&PHASE, child).is_some()
}
