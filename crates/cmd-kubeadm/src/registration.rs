//! The settings of a node that `init` and `join` share: `nodeRegistration`, and the flags that stand for its fields
//! (`cmd/kubeadm/app/phases/kubelet/flags.go`).

use json::{Value, json};

use crate::configuration::{arguments, texts};
use crate::preflight::Check;
use kube_client::cli::Cli;
use kube_client::cmdline::Flag;

pub static FLAGS: [Flag; 1] = [Flag::text("cri-socket", "the socket of the container runtime; detected if not set")];

/// The file with the kubelet's flags.
pub const ENVIRONMENT: &str = "/var/lib/kubelet/kubeadm-flags.env";
const CONTAINERD: &str = "/run/containerd/containerd.sock";

/// The `nodeRegistration` of an InitConfiguration or a JoinConfiguration.
pub struct Registration<'a>(pub &'a Value);

impl Registration<'_> {
    fn field(&self, name: &str) -> &Value {
        &self.0["nodeRegistration"][name]
    }

    /// The content of [`ENVIRONMENT`].
    pub fn environment(&self) -> String {
        let arguments = arguments(&json!({ "extraArgs": self.field("kubeletExtraArgs") }));
        let flags: Vec<String> = arguments.iter().map(|(name, value)| format!("--{name}={value}")).collect();
        format!("KUBELET_KUBEADM_ARGS=\"{}\"\n", flags.join(" "))
    }

    /// The names of the checks whose errors are ignored.
    pub fn ignored(&self) -> Vec<String> {
        texts(self.field("ignorePreflightErrors"))
    }

    /// Checks that the container runtime listens on the socket. Only containerd does.
    pub fn check_runtime(&self, cli: &Cli) -> Check {
        let given = Some(cli.flags.text("cri-socket")).filter(|socket| !socket.is_empty());
        let socket = given.or(self.field("criSocket").as_str()).unwrap_or(CONTAINERD);
        let path = socket.trim_start_matches("unix://");
        let error = (path.trim_start_matches("/var") != CONTAINERD).then(|| {
            format!(
                "could not connect to the container runtime: failed to create new CRI runtime service: validate service \
                 connection: validate CRI v1 runtime API for endpoint \"unix://{path}\": rpc error: code = Unavailable \
                 desc = connection error: desc = \"transport: Error while dialing: dial unix {path}: connect: no such \
                 file or directory\""
            )
        });
        Check { name: "CRI".into(), error }
    }
}
