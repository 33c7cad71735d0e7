//! The arguments and environment with which a control plane component starts.

use sorted::SortedMap;

use kube_api::User;

/// How a container runtime starts a program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Invocation {
    /// The command line, which begins with the program's name. An empty one stands for kubeadm's.
    pub arguments: Vec<String>,
    /// The tag of the container's image, which is the program's version: `v1.36.2`.
    pub release: String,
    /// The service account of the container, for a program without a kubeconfig.
    pub account: Option<User>,
    /// The node's files in the container's volumes, by their paths in the container. `None` if nothing has changed
    /// since the node was set up.
    pub files: Option<SortedMap<String, Vec<u8>>>,
    /// Volumes from the node: the path in the container and the path on the node.
    pub mounts: Vec<(String, String)>,
}

impl Invocation {
    /// The value of a flag. The last occurrence wins.
    pub fn flag(&self, name: &str) -> Option<&str> {
        value_of(&self.arguments.iter().map(String::as_str).collect::<Vec<_>>(), name)
    }

    /// The version, or `usual` for an image without a version tag.
    pub fn release_or(&self, usual: &str) -> String {
        if self.release.starts_with('v') { self.release.clone() } else { usual.to_owned() }
    }

    /// The log message about the serving address. `port` is the component's default port.
    pub fn serving(&self, port: u16) -> String {
        let address = self.flag("bind-address").filter(|address| *address != "0.0.0.0").unwrap_or("[::]");
        let own = port.to_string();
        format!("Serving securely on {address}:{}", self.flag("secure-port").unwrap_or(&own))
    }

    /// The content of a file. Files from kubeadm that nobody has changed are empty.
    ///
    /// # Errors
    /// The file does not exist, in the words of the operating system.
    pub fn read(&self, path: &str) -> Result<&[u8], String> {
        let found = match &self.files {
            Some(files) => files.get(path).map(Vec::as_slice),
            None => self.on_node(path).filter(|place| is_of_kubeadm(place)).map(|_| &[][..]),
        };
        found.ok_or_else(|| format!("open {path}: no such file or directory"))
    }

    /// Checks that the kubeconfigs and certificates of a component exist.
    ///
    /// # Errors
    /// The first missing file, in the words of the real components.
    pub fn check_identity(&self) -> Result<(), String> {
        let read = |flag: &str| self.flag(flag).map_or(Ok(()), |path| self.read(path).map(|_| ()));
        let stat = |flag: &str| read(flag).map_err(|why| why.replacen("open ", "stat ", 1));
        stat("kubeconfig")?;
        for (flag, what) in
            [("authentication-kubeconfig", "authentication"), ("authorization-kubeconfig", "authorization")]
        {
            let why = format!("failed to get delegated {what} kubeconfig");
            stat(flag).map_err(|cause| format!("{why}: {why}: {cause}"))?;
        }
        ["client-ca-file", "requestheader-client-ca-file", "tls-cert-file", "tls-private-key-file"]
            .into_iter()
            .try_for_each(read)
    }

    /// The path on the node for a path in the container, if it is in a volume.
    pub fn on_node(&self, path: &str) -> Option<String> {
        self.mounts.iter().find_map(|(inside, outside)| {
            let rest = path.strip_prefix(inside.as_str()).filter(|rest| rest.is_empty() || rest.starts_with('/'))?;
            Some(format!("{outside}{rest}"))
        })
    }
}

/// Whether kubeadm creates this file on a control plane node.
fn is_of_kubeadm(path: &str) -> bool {
    let Some(name) = path.strip_prefix("/etc/kubernetes/") else { return false };
    let names = match name.strip_prefix("pki/") {
        None => "admin.conf super-admin.conf kubelet.conf controller-manager.conf scheduler.conf",
        Some("sa.key" | "sa.pub") => return true,
        Some(_) => {
            "pki/ca pki/apiserver pki/apiserver-kubelet-client pki/apiserver-etcd-client pki/front-proxy-ca \
             pki/front-proxy-client pki/etcd/ca pki/etcd/server pki/etcd/peer pki/etcd/healthcheck-client"
        }
    };
    let name = name.strip_suffix(".crt").or(name.strip_suffix(".key")).unwrap_or(name);
    names.split_whitespace().any(|known| known == name)
}

/// The value of a flag on a command line. It can be the next word.
pub fn value_of<'a>(words: &[&'a str], name: &str) -> Option<&'a str> {
    let at = words.iter().rposition(|word| {
        let flag = word.strip_prefix("--").and_then(|flag| flag.strip_prefix(name));
        flag.is_some_and(|rest| rest.is_empty() || rest.starts_with('='))
    })?;
    words[at].split_once('=').map(|(_, value)| value).or_else(|| words.get(at + 1).copied())
}
