//! The settings of a node that `init` and `join` share: `nodeRegistration`, and the flags that stand for its fields
//! (`cmd/kubeadm/app/phases/kubelet/flags.go`).

use json::{Value, json};

use crate::configuration::{arguments, texts};
use crate::preflight::Check;
use kube_client::cli::Cli;
use kube_client::cmdline::Flag;
use kube_client::failure::Failure;
use program::Node;

pub static SOCKET: [Flag; 1] = [Flag::text("cri-socket", "the socket of the container runtime; detected if not set")];
pub static NAME: [Flag; 1] = [Flag::text("node-name", "the name of the node; its host name if not set")];

/// The file with the kubelet's flags.
pub const ENVIRONMENT: &str = "/var/lib/kubelet/kubeadm-flags.env";
const CONTAINERD: &str = "/run/containerd/containerd.sock";

/// The host name in lowercase.
fn hostname(cli: &Cli, node: &dyn Node) -> String {
    let name = program::resolver::text(&cli.process.fs(), "/etc/hostname");
    if name.trim().is_empty() { node.name() } else { name.trim().to_ascii_lowercase() }
}

/// The name of a node that is already set up.
pub fn current_name(cli: &Cli, node: &dyn Node) -> String {
    let flags = program::resolver::text(&cli.process.fs(), ENVIRONMENT);
    let given = flags.rsplit([' ', '"']).find_map(|word| word.strip_prefix("--hostname-override="));
    given.map_or_else(|| hostname(cli, node), str::to_owned)
}

/// The `nodeRegistration` of an InitConfiguration or a JoinConfiguration.
pub struct Registration<'a>(pub &'a Value);

impl Registration<'_> {
    fn field(&self, name: &str) -> &Value {
        &self.0["nodeRegistration"][name]
    }

    /// The name for a node that is set up: that in the flag, or in the file, or its host name.
    pub fn name(&self, cli: &Cli, node: &dyn Node) -> String {
        let given = [cli.flags.text("node-name"), self.field("name").text()].into_iter().find(|name| !name.is_empty());
        given.map_or_else(|| hostname(cli, node), str::to_ascii_lowercase)
    }

    /// The content of [`ENVIRONMENT`].
    pub fn environment(&self, cli: &Cli, node: &dyn Node) -> String {
        let name = self.name(cli, node);
        let renamed = (name != hostname(cli, node)).then(|| ("hostname-override".to_owned(), name));
        let extra = arguments(&json!({ "extraArgs": self.field("kubeletExtraArgs") }));

        let flags: Vec<String> =
            renamed.iter().chain(&extra).map(|(name, value)| format!("--{name}={value}")).collect();
        format!("KUBELET_KUBEADM_ARGS=\"{}\"\n", flags.join(" "))
    }

    /// Checks the node's name (`ValidateNodeRegistrationOptions`), and warns if the machine cannot resolve it
    /// (`HostnameCheck`).
    ///
    /// # Errors
    /// It is not a DNS name.
    pub fn check_name(&self, cli: &Cli, node: &dyn Node) -> Result<(), Failure> {
        let name = self.name(cli, node);
        let is_label = |label: &str| {
            let has_valid_letters = label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
            has_valid_letters && !label.is_empty() && !label.starts_with('-') && !label.ends_with('-')
        };
        if name.len() > 253 || !name.split('.').all(is_label) {
            let rule = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and \
                must start and end with an alphanumeric character";
            return Err(crate::invalid(cli, format_args!("name: Invalid value: {name:?}: {rule}")));
        }

        let hosts = program::resolver::text(&cli.process.fs(), "/etc/hosts");
        if name != node.name() && !hosts.split_whitespace().any(|known| known == name) {
            cli.eprintln(format_args!(
                "\t[WARNING Hostname]: hostname {name:?} could not be reached\n\
                 \t[WARNING Hostname]: hostname {name:?}: lookup {name} on 172.18.0.1:53: no such host"
            ));
        }
        Ok(())
    }

    /// The names of the checks whose errors are ignored.
    pub fn ignored(&self) -> Vec<String> {
        texts(self.field("ignorePreflightErrors"))
    }

    /// Checks that the container runtime listens on the socket. Only containerd does.
    pub async fn check_runtime(&self, cli: &Cli) -> Check {
        let given = Some(cli.flags.text("cri-socket")).filter(|socket| !socket.is_empty());
        let socket = given.or(self.field("criSocket").as_str()).unwrap_or(CONTAINERD);
        let path = socket.trim_start_matches("unix://");

        let why = if path.trim_start_matches("/var") != CONTAINERD {
            Some(format!(
                "validate service connection: validate CRI v1 runtime API for endpoint \"unix://{path}\": rpc error: code = \
                 Unavailable desc = connection error: desc = \"transport: Error while dialing: dial unix {path}: connect: \
                 no such file or directory\""
            ))
        } else if let Some(services) = cli.node.as_ref().and_then(|node| node.services())
            && services.has_cri_plugin().await == Some(false)
        {
            Some(machine_api::node::missing_cri_plugin(&format!("unix://{path}")))
        } else {
            None
        };

        let step = "could not connect to the container runtime: failed to create new CRI runtime service";
        let error = why.map(|why| format!("{step}: {why}"));
        Check { name: "CRI".into(), error }
    }
}
