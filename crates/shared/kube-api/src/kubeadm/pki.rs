//! The certificates and kubeconfig files of a control plane node (`cmd/kubeadm/app/phases/certs/certlist.go`), with
//! their names, CAs and paths.

use certificate::Certificate;
use protocol::{Quirk, Revision};

use super::kubeconfig;

/// The directory of certificates.
pub const DIR: &str = "/etc/kubernetes/pki";

/// The group of `admin.conf`.
const ADMINISTRATORS: &str = "kubeadm:cluster-admins";

/// A CA, or a certificate that a CA has signed.
#[derive(Debug)]
pub struct Paper {
    /// The name in kubeadm: `etcd-server`.
    pub name: &'static str,
    /// The path in [`DIR`] without its extension.
    pub file: &'static str,
    /// The common name; empty for the node's name.
    pub subject: &'static str,
    pub group: &'static str,
    /// The name of its CA. A CA names itself.
    pub authority: &'static str,
    /// The description in the output of `kubeadm certs renew`.
    pub purpose: &'static str,
}

const fn paper(
    name: &'static str,
    file: &'static str,
    subject: &'static str,
    authority: &'static str,
    purpose: &'static str,
) -> Paper {
    Paper { name, file, subject, group: "", authority, purpose }
}

/// The CAs.
pub static AUTHORITIES: [Paper; 3] = [
    paper(
        "ca",
        "ca",
        "kubernetes",
        "ca",
        "self-signed Kubernetes CA to provision identities for other Kubernetes components",
    ),
    paper("etcd-ca", "etcd/ca", "etcd-ca", "etcd-ca", "self-signed CA to provision identities for etcd"),
    paper(
        "front-proxy-ca",
        "front-proxy-ca",
        "front-proxy-ca",
        "front-proxy-ca",
        "self-signed CA to provision identities for front proxy",
    ),
];

/// The signed certificates, in the order in which `kubeadm init` creates them.
pub static CERTIFICATES: [Paper; 7] = [
    paper("apiserver", "apiserver", "kube-apiserver", "ca", "certificate for serving the Kubernetes API"),
    paper(
        "apiserver-kubelet-client",
        "apiserver-kubelet-client",
        "kube-apiserver-kubelet-client",
        "ca",
        "certificate for the API server to connect to kubelet",
    ),
    paper(
        "front-proxy-client",
        "front-proxy-client",
        "front-proxy-client",
        "front-proxy-ca",
        "certificate for the front proxy client",
    ),
    paper("etcd-server", "etcd/server", "", "etcd-ca", "certificate for serving etcd"),
    paper("etcd-peer", "etcd/peer", "", "etcd-ca", "certificate for etcd nodes to communicate with each other"),
    paper(
        "etcd-healthcheck-client",
        "etcd/healthcheck-client",
        "kube-etcd-healthcheck-client",
        "etcd-ca",
        "certificate for liveness probes to healthcheck etcd",
    ),
    paper(
        "apiserver-etcd-client",
        "apiserver-etcd-client",
        "kube-apiserver-etcd-client",
        "etcd-ca",
        "certificate the apiserver uses to access etcd",
    ),
];

/// The users with a kubeconfig file, in the order in which `kubeadm init` writes them. `file` is the name in
/// `/etc/kubernetes`.
pub static USERS: [Paper; 5] = [
    Paper {
        group: ADMINISTRATORS,
        ..paper(
            "admin.conf",
            "admin.conf",
            "kubernetes-admin",
            "ca",
            "certificate embedded in the kubeconfig file for the admin to use and for kubeadm itself",
        )
    },
    Paper {
        group: "system:masters",
        ..paper(
            "super-admin.conf",
            "super-admin.conf",
            "kubernetes-super-admin",
            "ca",
            "certificate embedded in the kubeconfig file for the super-admin",
        )
    },
    Paper {
        group: "system:nodes",
        ..paper(
            "kubelet.conf",
            "kubelet.conf",
            "",
            "ca",
            "certificate embedded in the kubeconfig file for the kubelet to use",
        )
    },
    paper(
        "controller-manager.conf",
        "controller-manager.conf",
        "system:kube-controller-manager",
        "ca",
        "certificate embedded in the kubeconfig file for the controller manager to use",
    ),
    paper(
        "scheduler.conf",
        "scheduler.conf",
        "system:kube-scheduler",
        "ca",
        "certificate embedded in the kubeconfig file for the scheduler manager to use",
    ),
];

/// The node for which certificates are created, and the cluster's address.
#[derive(Clone, Copy, Debug)]
pub struct Place<'a> {
    pub name: &'a str,
    pub address: &'a str,
    /// `--control-plane-endpoint` with its port, or the node's own API server.
    pub endpoint: &'a str,
    pub revision: Revision,
}

/// Puts the hosts of a certificate into kubeadm's order: the sorted names, and then the addresses as they came
/// (`cmd/kubeadm/app/util/pkiutil`, `RemoveDuplicateAltNames`).
pub fn sort_hosts(hosts: &mut Vec<String>) {
    let is_address = |host: &String| host.parse::<std::net::IpAddr>().is_ok();
    let (addresses, mut sorted): (Vec<String>, Vec<String>) = hosts.drain(..).partition(is_address);
    sorted.sort_unstable();
    sorted.dedup();

    for address in addresses {
        if !sorted.contains(&address) {
            sorted.push(address);
        }
    }
    *hosts = sorted;
}

/// Creates a certificate and its key in PEM format.
pub type Issue<'a> = &'a dyn Fn(&Certificate) -> (String, String);

impl Paper {
    /// The content of the certificate on this node.
    pub fn certificate(&self, at: &Place) -> Certificate {
        let signer = AUTHORITIES.iter().find(|authority| authority.name == self.authority);
        let subject = match (self.subject, self.file) {
            ("", "kubelet.conf") => format!("system:node:{}", at.name),
            ("", _) => at.name.to_owned(),
            (subject, _) => subject.to_owned(),
        };
        let is_older = at.revision.keeps(Quirk::OlderKubeadmDefaults);
        let group = if is_older && self.name == "apiserver-kubelet-client" { ADMINISTRATORS } else { self.group };

        let mut hosts = self.hosts(at);
        if !is_older {
            sort_hosts(&mut hosts);
        }
        Certificate {
            subject,
            issuer: signer.map_or("", |signer| signer.subject).to_owned(),
            hosts,
            key: match self.file.strip_prefix("etcd/") {
                // The certificates of etcd are identified by their file names, as the world does (`machine_api::of_kubeadm`).
                Some(name) => name.to_owned(),
                None => format!("kubernetes-{}", self.name),
            },
            groups: [group].iter().filter(|group| !group.is_empty()).map(|group| (*group).to_owned()).collect(),
            ..Default::default()
        }
    }

    /// The names and addresses of a server (`cmd/kubeadm/app/util/pkiutil`, `GetAPIServerAltNames`, `getAltNames`).
    fn hosts(&self, at: &Place) -> Vec<String> {
        let Place { name: node, address, endpoint, revision } = *at;
        let is_older = revision.keeps(Quirk::OlderKubeadmDefaults);

        let hosts = match self.name {
            "etcd-server" | "etcd-peer" if is_older => vec![node, "localhost", "127.0.0.1", address],
            "etcd-server" | "etcd-peer" => vec![node, "localhost", address, "127.0.0.1", "::1"],
            "apiserver" => {
                let mut hosts = vec![node, "kubernetes", "kubernetes.default", "kubernetes.default.svc"];
                hosts.extend(["kubernetes.default.svc.cluster.local", "10.96.0.1"]);
                hosts.insert(if is_older { 1 } else { hosts.len() }, address);

                let outer = endpoint.rsplit_once(':').map_or(endpoint, |(host, _)| host);
                if outer != address {
                    hosts.push(outer);
                }
                hosts
            }
            _ => Vec::new(),
        };
        hosts.into_iter().map(str::to_owned).collect()
    }

    /// The path of the certificate, or of the kubeconfig file that contains it.
    pub fn path(&self) -> String {
        match self.is_user() {
            true => format!("/etc/kubernetes/{}", self.file),
            false => format!("{DIR}/{}.crt", self.file),
        }
    }

    /// Whether it is in a kubeconfig file.
    pub fn is_user(&self) -> bool {
        self.file.ends_with(".conf")
    }

    /// The URL in a user's kubeconfig file. The node's own components use the local API server (`phases/kubeconfig`,
    /// `getKubeConfigSpecsBase`).
    pub fn server(&self, at: &Place) -> String {
        match self.file.ends_with("admin.conf") {
            true => format!("https://{}", at.endpoint),
            false => format!("https://{}:6443", at.address),
        }
    }

    /// Its files with their contents. `authority` is the cluster's CA certificate in PEM format.
    pub fn files(&self, at: &Place, authority: &str, issue: Issue) -> Vec<(String, String)> {
        let certificate = self.certificate(at);
        let identity = issue(&certificate);
        if self.is_user() {
            let content = kubeconfig::of_certificate(&self.server(at), authority, &certificate.subject, &identity);
            return vec![(self.path(), content)];
        }
        vec![(self.path(), identity.0), (format!("{DIR}/{}.key", self.file), identity.1)]
    }
}

/// The key pair for the tokens of ServiceAccounts, which has no certificate.
pub fn service_accounts(issue: Issue) -> Vec<(String, String)> {
    let named = Certificate { key: "sa".into(), subject: "sa".into(), ..Certificate::default() };
    let (public, private) = issue(&named);
    vec![(format!("{DIR}/sa.key"), private), (format!("{DIR}/sa.pub"), public.replace("CERTIFICATE", "PUBLIC KEY"))]
}

/// The credentials on a node of a prepared world, in the short form. A worker only has the CA's certificate and the
/// kubeconfig of its kubelet, which names the endpoint of the cluster instead of a local API server.
pub fn of_node(
    name: &str,
    address: &str,
    endpoint: &str,
    is_worker: bool,
    revision: Revision,
) -> Vec<(String, String)> {
    let address = if is_worker { endpoint } else { address };
    let at = Place { name, address, endpoint: &format!("{endpoint}:6443"), revision };
    if !is_worker {
        return all(&at, &Certificate::short);
    }
    let (authority, _) = AUTHORITIES[0].certificate(&at).short();
    let kubelet = USERS.iter().filter(|user| user.file == "kubelet.conf");
    let mut files: Vec<_> = kubelet.flat_map(|user| user.files(&at, &authority, &Certificate::short)).collect();
    files.push((AUTHORITIES[0].path(), authority));
    files
}

/// All files that `kubeadm init` creates.
pub fn all(at: &Place, issue: Issue) -> Vec<(String, String)> {
    let (authority, _) = issue(&AUTHORITIES[0].certificate(at));
    let papers = AUTHORITIES.iter().chain(&CERTIFICATES).chain(&USERS);
    let mut files: Vec<_> = papers.flat_map(|paper| paper.files(at, &authority, issue)).collect();
    files.extend(service_accounts(issue));
    files
}
