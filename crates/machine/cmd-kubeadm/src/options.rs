//! Flags that several commands have (`cmd/kubeadm/app/cmd/options`).

use kube_client::cmdline::Flag;

use crate::images::REPOSITORY;
use crate::pki::DIR;

pub static ADVERTISE: [Flag; 2] = [
    Flag::text(
        "apiserver-advertise-address",
        "the IP address the API server says it listens on; the node's own if not set",
    ),
    Flag::int("apiserver-bind-port", "6443", "the port of the API server").unsupported(),
];
pub static CERTIFICATE_FOLDER: [Flag; 1] =
    [Flag::text("cert-dir", "the directory of the certificates").default(DIR).unsupported()];
pub static DRY_RUN: [Flag; 1] = [Flag::switch("dry-run", "don't apply any changes; just output what would be done")];
pub static FEATURE_GATES: [Flag; 1] =
    [Flag::text("feature-gates", "features of kubeadm to turn on or off").unsupported()];
pub static IMAGE_REPOSITORY: [Flag; 1] =
    [Flag::text("image-repository", "registry to pull the control plane's images from").default(REPOSITORY)];
pub static PATCHES: [Flag; 1] =
    [Flag::text("patches", "a directory with patches for the manifests and the kubelet's configuration").unsupported()];
pub static SKIP_PHASES: [Flag; 1] = [Flag::list("skip-phases", "phases to leave out")];

/// For a command that has the flag and reads no file.
pub static UNREAD_CONFIG: [Flag; 1] = [Flag::text("config", "path to a configuration file").unsupported()];
/// For a command that inherits the flag, although it does not talk to the cluster.
pub static UNREAD_KUBECONFIG: [Flag; 1] =
    [Flag::text("kubeconfig", "kubeconfig file to use when talking to the cluster").inert()];

/// These only matter for templates and for objects of the API, which no command prints here.
pub static PRINTING: [Flag; 2] = [
    Flag::switch("allow-missing-template-keys", "ignore a field that is missing in a template").default("true").inert(),
    Flag::switch("show-managed-fields", "keep the managedFields in JSON or YAML").inert(),
];
/// For a command that only prints text.
pub static TEXT_OUTPUT: [Flag; 1] = [Flag::text("output", "output format").short('o').default("text").unsupported()];
