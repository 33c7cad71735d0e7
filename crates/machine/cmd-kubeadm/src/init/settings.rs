//! The settings of a new cluster, from flags or kubeadm's defaults.

use crate::configuration::{File, merge, texts};
use crate::images::{REPOSITORY, version};
use crate::pki::{Paper, Place, sort_hosts};
use crate::registration::{Registration, current_name};
use crate::{invalid, token};
use json::{Value, json};
use kube_client::cli::Cli;
use kube_client::failure::Failure;
use machine_api::Certificate;
use program::Node;

/// The directory for the files of `--dry-run`.
const DRY_RUN: &str = "/etc/kubernetes/tmp/kubeadm-init-dryrun";

pub struct Settings {
    pub version: String,
    pub name: String,
    pub address: String,
    /// `--control-plane-endpoint` with its port; empty if it is not set.
    pub endpoint: String,
    pub pod_subnet: String,
    pub service_subnet: String,
    pub token: String,
    /// In seconds; 0 means that it does not expire.
    pub token_ttl: i64,
    pub dry_run: bool,
    /// Additional names of the API server (`apiServer.certSANs`).
    pub names: Vec<String>,
    /// The settings of the file in `--config`.
    pub file: File,
}

impl Settings {
    /// Reads the settings from the flags.
    ///
    /// # Errors
    /// A value is invalid.
    pub fn of(cli: &Cli, node: &dyn Node) -> Result<Self, Failure> {
        let flags = &cli.flags;
        let mut file = read_file(cli)?;
        if flags.changed("image-repository") {
            merge(&mut file.cluster, &json!({ "imageRepository": flags.text("image-repository") }));
        }
        if flags.changed("service-dns-domain") {
            merge(&mut file.cluster, &json!({ "networking": { "dnsDomain": flags.text("service-dns-domain") } }));
        }
        if file.init["localAPIEndpoint"]["bindPort"].as_i64().is_some_and(|port| port != 6443) {
            cli.process.notice("Kubarium's kubeadm ignores localAPIEndpoint.bindPort: the API server gets port 6443.");
        }

        // The file takes precedence over flags.
        let given = |flag: &str, (document, pointer): (&Value, &str), own: String| match (
            flags.text(flag),
            document.pointer(pointer).and_then(Value::as_str),
        ) {
            (_, Some(text)) if !text.is_empty() => text.to_owned(),
            ("", _) => own,
            (text, _) => text.to_owned(),
        };
        let (cluster, node_settings) = (&file.cluster, &file.init);
        let token = given("token", (node_settings, "/bootstrapTokens/0/token"), token::generate(&cli.process));
        token::Token::new(&token).map_err(Failure::plain)?;
        let endpoint = given("control-plane-endpoint", (cluster, "/controlPlaneEndpoint"), String::new());
        let endpoint = match endpoint.as_str() {
            text if text.is_empty() || text.contains(':') => text.to_owned(),
            host => format!("{host}:6443"),
        };
        let names = flags.list("apiserver-cert-extra-sans").into_iter().chain(names_of(cluster)).collect();
        let ttl =
            node_settings["bootstrapTokens"][0]["ttl"].as_str().and_then(|ttl| go_compat::parse_duration(ttl).ok());
        let settings = Self {
            endpoint,
            version: version(
                &given("kubernetes-version", (cluster, "/kubernetesVersion"), String::new()),
                &crate::release(cli),
            )
            .map_err(Failure::plain)?,
            name: Registration(node_settings).name(cli, node),
            address: given(
                "apiserver-advertise-address",
                (node_settings, "/localAPIEndpoint/advertiseAddress"),
                node.address(),
            ),
            pod_subnet: given("pod-network-cidr", (cluster, "/networking/podSubnet"), String::new()),
            service_subnet: given("service-cidr", (cluster, "/networking/serviceSubnet"), String::new()),
            token,
            token_ttl: ttl.unwrap_or_else(|| flags.duration("token-ttl")) / 1_000_000_000,
            dry_run: flags.bool("dry-run"),
            names,
            file,
        };
        settings.check(cli, node)?;
        Ok(settings)
    }

    /// The settings of an existing cluster from its stored configuration, for a node that joins or is upgraded.
    pub fn of_cluster(cli: &Cli, configuration: &str, node: &dyn Node) -> Self {
        let cluster = yaml::documents(configuration).unwrap_or_default().into_iter().next().unwrap_or_default();
        let text = |pointer: &str| cluster.at(pointer).text().to_owned();
        Self {
            version: text("/kubernetesVersion"),
            name: current_name(cli, node),
            address: node.address(),
            endpoint: text("/controlPlaneEndpoint"),
            pod_subnet: text("/networking/podSubnet"),
            service_subnet: text("/networking/serviceSubnet"),
            token: String::new(),
            token_ttl: 0,
            dry_run: false,
            names: names_of(&cluster),
            file: File { cluster, ..File::default() },
        }
    }

    /// Checks the addresses.
    ///
    /// # Errors
    /// One is invalid, or the node does not have it.
    pub fn check(&self, cli: &Cli, node: &dyn Node) -> Result<(), Failure> {
        if self.address.parse::<std::net::IpAddr>().is_err() {
            let words = format!(
                "couldn't use {} as \"apiserver-advertise-address\", must be ipv4 or ipv6 address",
                go_compat::quote(&self.address)
            );
            return Err(Failure::plain(words));
        }
        for (field, subnet) in [("podSubnet", &self.pod_subnet), ("serviceSubnet", &self.service_subnet)] {
            if !subnet.is_empty() && cidr::parse(subnet).is_none() {
                if subnet.contains(':') {
                    cli.process.notice("Kubarium has no IPv6: kubeadm rejects such a range, even a valid one; give only an IPv4 range.");
                }
                let text = go_compat::quote(subnet);
                return Err(invalid(
                    cli,
                    format_args!("networking.{field}: Invalid value: {text}: couldn't parse subnet"),
                ));
            }
        }
        // The control plane would not start if it listened on an unreachable address.
        if self.address != node.address() {
            return Err(Failure::plain(format!(
                "no interface of this node has the address {}; it has {}",
                self.address,
                node.address()
            )));
        }
        Ok(())
    }

    /// The registry of the control plane's images.
    pub fn repository(&self) -> &str {
        self.file.cluster["imageRepository"].as_str().filter(|name| !name.is_empty()).unwrap_or(REPOSITORY)
    }

    /// The path to which a file is written.
    pub fn path(&self, path: &str) -> String {
        if self.dry_run { format!("{DRY_RUN}{path}") } else { path.to_owned() }
    }

    /// The address of the cluster with its port: `172.18.0.10:6443`.
    pub fn outside(&self) -> String {
        if self.endpoint.is_empty() { format!("{}:6443", self.address) } else { self.endpoint.clone() }
    }

    /// The address of the Service `kubernetes`: the first one of the Service network.
    pub fn first_service(&self) -> String {
        super::files::address(&self.service_subnet, 1)
    }

    /// The content of a certificate, with the names of this cluster if it is the API server's.
    pub fn certificate(&self, paper: &Paper, place: &Place) -> Certificate {
        let mut certificate = paper.certificate(place);
        if paper.name == "apiserver" {
            let first = self.first_service();
            certificate.hosts.iter_mut().filter(|host| *host == "10.96.0.1").for_each(|host| host.clone_from(&first));
            if let Some(domain) = self.file.cluster["networking"]["dnsDomain"].as_str() {
                let in_domain = certificate.hosts.iter_mut().filter(|host| host.ends_with(".svc.cluster.local"));
                in_domain.for_each(|host| *host = format!("kubernetes.default.svc.{domain}"));
            }
            let new: Vec<String> =
                self.names.iter().filter(|name| !certificate.hosts.contains(name)).cloned().collect();
            certificate.hosts.extend(new);
            if !place.revision.keeps(protocol::Quirk::OlderKubeadmDefaults) {
                sort_hosts(&mut certificate.hosts);
            }
        }
        certificate
    }
}

/// The additional names of the API server in a configuration.
fn names_of(cluster: &Value) -> Vec<String> {
    texts(&cluster["apiServer"]["certSANs"])
}

/// Reads the file of `--config`.
fn read_file(cli: &Cli) -> Result<File, Failure> {
    let flags = &cli.flags;
    let path = flags.text("config");
    if path.is_empty() {
        return Ok(File::default());
    }
    let others = [
        "apiserver-advertise-address",
        "apiserver-cert-extra-sans",
        "control-plane-endpoint",
        "image-repository",
        "kubernetes-version",
        "pod-network-cidr",
        "service-cidr",
        "service-dns-domain",
        "token",
        "token-ttl",
    ];
    let mixed: Vec<&str> = others.into_iter().filter(|flag| flags.changed(flag)).collect();
    if !mixed.is_empty() {
        return Err(Failure::plain(format!("can not mix '--config' with arguments [{}]", mixed.join(" "))));
    }
    File::of_flag(cli)
}
