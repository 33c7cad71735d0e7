//! The cluster configuration in kubeadm's format, for `kubeadm-config` and as a starting point for users
//! (`cmd/kubeadm/app/apis/kubeadm/v1beta4`).

use json::Value;

use go_compat::quote;
use kube_client::cli::Cli;
use kube_client::failure::Failure;

/// The API version of current files.
pub const CURRENT: &str = "kubeadm.k8s.io/v1beta4";
/// The previous version, which kubeadm still reads.
pub const DEPRECATED: &str = "kubeadm.k8s.io/v1beta3";
/// Removed versions, and the last release of kubeadm that converts each.
const REMOVED: [(&str, &str); 5] = [
    ("kubeadm.k8s.io/v1alpha1", "v1.11"),
    ("kubeadm.k8s.io/v1alpha2", "v1.12"),
    ("kubeadm.k8s.io/v1alpha3", "v1.14"),
    ("kubeadm.k8s.io/v1beta1", "v1.15"),
    ("kubeadm.k8s.io/v1beta2", "v1.22"),
];

/// Checks the API version of a document (`validateSupportedVersion`).
fn check_version(document: &Value) -> Result<(), String> {
    let version = document["apiVersion"].text();
    if !version.starts_with("kubeadm.k8s.io/") || [CURRENT, DEPRECATED].contains(&version) {
        return Ok(());
    }
    Err(match REMOVED.iter().find(|(known, _)| *known == version) {
        Some((_, release)) => format!(
            "your configuration file uses an old API spec: {} (kind: {}). Please use kubeadm {release} instead and run \
             'kubeadm config migrate --old-config old-config-file --new-config new-config-file', which will write the \
             new, similar spec using a newer API version.",
            quote(version),
            document["kind"]
        ),
        None => unknown(document),
    })
}

/// The error for a document with an unknown kind or version.
fn unknown(document: &Value) -> String {
    let text = |field: &str| quote(document[field].text());
    format!(
        "no kind {} is registered for version {} in scheme \
         \"k8s.io/kubernetes/cmd/kubeadm/app/apis/kubeadm/scheme/scheme.go:42\"",
        text("kind"),
        text("apiVersion")
    )
}

/// The documents in a file of `--config`, by kind; null for missing ones.
#[derive(Clone, Debug, Default)]
pub struct File {
    pub cluster: Value,
    pub init: Value,
    pub kubelet: Value,
    pub proxy: Value,
    /// For `kubeadm join` or `kubeadm upgrade`.
    pub other: Value,
}

impl File {
    /// Reads the file of `--config`; no documents without that flag.
    ///
    /// # Errors
    /// The file does not exist, or as [`File::parse`].
    pub fn of_flag(cli: &Cli) -> Result<Self, Failure> {
        let path = cli.flags.text("config");
        if path.is_empty() {
            return Ok(Self::default());
        }
        let content = cli
            .read(path)
            .map_err(|why| Failure::plain(format!("unable to read config from {path:?} : open {path}: {why}")))?;
        Self::read(cli, &String::from_utf8_lossy(&content))
    }

    /// Parses such a file, with a warning for each document in a deprecated version.
    ///
    /// # Errors
    /// As [`File::parse`].
    pub fn read(cli: &Cli, text: &str) -> Result<Self, Failure> {
        let file = Self::parse(text).map_err(Failure::plain)?;
        for document in
            [&file.cluster, &file.init, &file.other].into_iter().filter(|one| one["apiVersion"] == DEPRECATED)
        {
            cli.eprintln(format_args!(
                "{} common.go:101] your configuration file uses a deprecated API spec: {} (kind: {}). Please use 'kubeadm \
                 config migrate --old-config old-config-file --new-config new-config-file', which will write the new, \
                 similar spec using a newer API version.",
                cli.klog('W'),
                quote(DEPRECATED),
                document["kind"]
            ));
        }
        Ok(file)
    }

    /// Parses a file.
    ///
    /// # Errors
    /// A document has an unknown kind, or a version that this kubeadm does not read.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut file = Self::default();
        for document in yaml::documents(text)?.into_iter().filter(|document| !document.is_null()) {
            let version = document["apiVersion"].text().to_owned();
            let kind = document["kind"].text().to_owned();
            check_version(&document)?;
            match (kind.as_str(), version.split_once('/').map_or("", |(group, _)| group)) {
                ("ClusterConfiguration", "kubeadm.k8s.io") => file.cluster = document,
                ("InitConfiguration", "kubeadm.k8s.io") => file.init = document,
                ("KubeletConfiguration", "kubelet.config.k8s.io") => file.kubelet = document,
                ("KubeProxyConfiguration", "kubeproxy.config.k8s.io") => file.proxy = document,
                ("JoinConfiguration" | "UpgradeConfiguration", "kubeadm.k8s.io") => file.other = document,
                ("", _) => return Err("invalid configuration for GroupVersionKind /, Kind=: kind and apiVersion is mandatory information that must be specified".into()),
                _ => return Err(unknown(&document)),
            }
        }
        Ok(file)
    }
}

/// Merges `given` into `own` and sorts the keys. Null, such as a missing document, keeps the defaults.
pub fn merge(own: &mut Value, given: &Value) {
    match (own, given) {
        (_, Value::Null) => {}
        (Value::Object(own), Value::Object(given)) => {
            given.iter().for_each(|(key, value)| merge(own.get_or_insert(key, Value::Null), value));
            own.sort_keys();
        }
        (own, given) => *own = given.clone(),
    }
}

/// The arguments of a component, from a list or, in older files, a map.
pub fn arguments(component: &Value) -> Vec<(String, String)> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    match &component["extraArgs"] {
        Value::Array(all) => all.iter().map(|one| (text(&one["name"]), text(&one["value"]))).collect(),
        Value::Object(all) => all.iter().map(|(name, value)| (name.to_string(), text(value))).collect(),
        _ => Vec::new(),
    }
}

/// The texts in a list.
pub fn texts(list: &Value) -> Vec<String> {
    list.items().iter().filter_map(|text| text.as_str().map(str::to_owned)).collect()
}

/// The settings that differ between clusters.
pub struct Cluster<'a> {
    pub version: &'a str,
    /// `--control-plane-endpoint`; empty if it is not set.
    pub endpoint: &'a str,
    pub pod_subnet: &'a str,
    pub service_subnet: &'a str,
}

impl Cluster<'_> {
    /// The document with sorted keys.
    pub fn text(&self) -> String {
        let given = |key: &str, value: &str| match value {
            "" => String::new(),
            value => format!("{key}: {value}\n"),
        };
        let endpoint = given("controlPlaneEndpoint", self.endpoint);
        let pods = given("  podSubnet", self.pod_subnet);
        format!(
            "apiServer: {{}}
apiVersion: kubeadm.k8s.io/v1beta4
caCertificateValidityPeriod: 87600h0m0s
certificateValidityPeriod: 8760h0m0s
certificatesDir: /etc/kubernetes/pki
clusterName: kubernetes
{endpoint}controllerManager: {{}}
dns: {{}}
encryptionAlgorithm: RSA-2048
etcd:
  local:
    dataDir: /var/lib/etcd
imageRepository: registry.k8s.io
kind: ClusterConfiguration
kubernetesVersion: {}
networking:
  dnsDomain: cluster.local
{pods}  serviceSubnet: {}
proxy: {{}}
scheduler: {{}}
",
            self.version, self.service_subnet
        )
    }
}
