//! The phases that write files on the node: `certs`, `kubeconfig` and `kubelet-start`.

use super::Init;
use crate::configuration::merge;
use crate::identity;
use crate::kubeconfig::{CURRENT, decode};
use crate::pki::{self, AUTHORITIES, CERTIFICATES, DIR, Paper, USERS};
use crate::registration::{self, Registration};
use crate::signer;
use kube_client::failure::Failure;
use machine_api::Certificate;

/// The kubeconfig file of the node's kubelet.
const KUBELET: &str = "/etc/kubernetes/kubelet.conf";

fn issue(init: &Init, certificate: &Certificate) -> (String, String) {
    signer::issue(&init.cli.process, certificate, &|path| init.settings.path(path), &init.settings.file.cluster)
}

/// The CA certificate, which every kubeconfig file contains.
fn authority(init: &Init) -> String {
    let path = init.settings.path(&AUTHORITIES[0].path());
    init.cli.process.fs().read(&path).map(|pem| String::from_utf8_lossy(&pem).into_owned()).unwrap_or_default()
}

pub async fn certificates(init: &Init) -> Result<(), Failure> {
    init.announce(format_args!("[certs] Using certificateDir folder \"{DIR}\""));
    let of = |name: &'static str| AUTHORITIES.iter().filter(move |paper| paper.name == name);
    let signed = |name: &'static str| CERTIFICATES.iter().filter(move |paper| paper.authority == name);
    let papers = ["ca", "front-proxy-ca", "etcd-ca"].into_iter().flat_map(|name| of(name).chain(signed(name)));
    for paper in papers.filter(|paper| init.begin("certs", paper.name)) {
        write(init, paper)?;
        init.takes(150).await;
    }
    if init.joins {
        init.say(format_args!("[certs] Valid certificates and keys now exist in \"{DIR}\""));
    }
    if !init.begin("certs", "sa") {
        return Ok(());
    }
    if init.cli.process.fs().exists(&init.settings.path(&format!("{DIR}/sa.key"))) {
        init.say("[certs] Using the existing \"sa\" key");
        return Ok(());
    }
    init.say("[certs] Generating \"sa\" key and public key");
    let issue = |certificate: &Certificate| issue(init, certificate);
    for (path, content) in pki::service_accounts(&issue) {
        init.write(&path, content)?;
    }
    init.takes(150).await;
    Ok(())
}

/// The address with this number in a network.
pub fn address(network: &str, number: u32) -> String {
    let first = network.split(',').next().and_then(cidr::parse_v4_or_host).map(|range| range.addr());
    let first = first.unwrap_or(std::net::Ipv4Addr::new(10, 96, 0, 0));
    std::net::Ipv4Addr::from(u32::from(first).saturating_add(number)).to_string()
}

fn read_certificate(init: &Init, paper: &Paper) -> Option<Certificate> {
    Certificate::read(&init.cli.process.fs().read(&init.settings.path(&paper.path())).ok()?)
}

fn has_key(init: &Init, paper: &Paper) -> bool {
    init.cli.process.fs().exists(&init.settings.path(&format!("{DIR}/{}.key", paper.file)))
}

/// Checks that the files which exist fit together, before a certificate is kept or created (`cmd/phases/init/certs.go`,
/// `runCertPhase`; `phases/certs`, `writeCertificateFilesIfNotExist`).
fn check_existing(init: &Init, paper: &Paper) -> Result<(), Failure> {
    let own = read_certificate(init, paper);

    if let Some(authority) = AUTHORITIES.iter().find(|it| it.name == paper.authority && it.name != paper.name) {
        let Paper { name, file, .. } = authority;
        let Some(signer) = read_certificate(init, authority) else {
            let why = match own {
                Some(_) => unreadable(init, authority),
                None => format!("couldn't load {file} certificate authority from {DIR}"),
            };
            return Err(Failure::plain(format!("couldn't load CA certificate {name}: {why}")));
        };
        if own.as_ref().is_some_and(|own| !signer.vouches_for(own)) {
            return Err(Failure::plain(format!(
                "[certs] certificate {} not signed by CA certificate {file}: x509: certificate signed by unknown \
                 authority",
                paper.file
            )));
        }
    }

    if own.is_none() && (has_key(init, paper) || init.cli.process.fs().exists(&init.settings.path(&paper.path()))) {
        let step = if paper.name == paper.authority { "failed to load certificate: " } else { "" };
        let why = unreadable(init, paper);
        return Err(Failure::plain(format!("failure loading {} certificate: {step}{why}", paper.file)));
    }
    Ok(())
}

/// The error for a certificate that is missing or invalid.
fn unreadable(init: &Init, paper: &Paper) -> String {
    let path = init.settings.path(&paper.path());
    let why = match init.cli.process.fs().exists(&path) {
        true => format!("error reading {path}: data does not contain any valid RSA or ECDSA certificates"),
        false => format!("open {path}: no such file or directory"),
    };
    format!("couldn't load the certificate file {path}: {why}")
}

/// Creates a certificate. An existing one is kept, so you can provide your own CA.
fn write(init: &Init, paper: &Paper) -> Result<(), Failure> {
    if !init.is_lenient() {
        check_existing(init, paper)?;
    }

    if init.cli.process.fs().exists(&init.settings.path(&paper.path())) {
        let kind = if paper.name != paper.authority {
            "certificate and key on disk"
        } else if has_key(init, paper) {
            "certificate authority"
        } else {
            "keyless certificate authority"
        };
        if !init.joins {
            init.say(format_args!("[certs] Using existing {} {kind}", paper.file));
        }
        return Ok(());
    }

    init.say(format_args!("[certs] Generating \"{}\" certificate and key", paper.file));
    let certificate = init.settings.certificate(paper, &init.place());
    let issue = |_: &Certificate| issue(init, &certificate);
    for (path, content) in paper.files(&init.place(), "", &issue) {
        init.write(&path, content)?;
    }

    let hosts = certificate.hosts.iter().map(String::as_str);
    let (addresses, names): (Vec<&str>, Vec<&str>) = hosts.partition(|host| host.parse::<std::net::IpAddr>().is_ok());
    if !names.is_empty() {
        let (names, addresses) = (names.join(" "), addresses.join(" "));
        init.say(format_args!(
            "[certs] {} serving cert is signed for DNS names [{names}] and IPs [{addresses}]",
            paper.file
        ));
    }
    Ok(())
}

/// Checks that a kubeconfig file which exists belongs to this cluster (`phases/kubeconfig`, `validateKubeConfig`).
/// `authority` is the cluster's CA certificate in PEM format.
fn check_kubeconfig(init: &Init, path: &str, content: &[u8], authority: &str) -> Result<(), Failure> {
    let documents = yaml::documents(&String::from_utf8_lossy(content)).map_err(|why| {
        Failure::plain(format!("failed to load kubeconfig file {path} that already exists on disk: {why}"))
    })?;
    let config = documents.into_iter().next().unwrap_or_default();
    let entry = |list: &str, name: &json::Value| config[list].items().iter().find(|entry| entry["name"] == *name);

    let Some(context) = entry("contexts", &config["current-context"]) else {
        return Err(Failure::plain(format!("failed to find CurrentContext in Contexts of the kubeconfig file {path}")));
    };
    let Some(cluster) = entry("clusters", &context["context"]["cluster"]).map(|entry| &entry["cluster"]) else {
        let why = format!("failed to find the given CurrentContext Cluster in Clusters of the kubeconfig file {path}");
        return Err(Failure::plain(why));
    };

    let pem = match cluster["certificate-authority"].as_str() {
        Some(file) => init.cli.process.fs().read(file).map(|pem| pem.to_vec()).unwrap_or_default(),
        None => decode(cluster["certificate-authority-data"].text()).into_bytes(),
    };
    let trusted = Certificate::read_all(&pem);
    match trusted.first() {
        None => Err(Failure::plain(format!("the kubeconfig file {path:?} contains an invalid CA cert"))),
        Some(first) if Certificate::read_all(authority.as_bytes()).contains(first) => Ok(()),
        Some(_) => Err(Failure::plain(format!(
            "a kubeconfig file {path:?} exists but does not contain a trusted CA in its current context's cluster. \
             Total CA certificates found: {}",
            trusted.len()
        ))),
    }
}

pub async fn kubeconfigs(init: &Init) -> Result<(), Failure> {
    init.announce("[kubeconfig] Using kubeconfig folder \"/etc/kubernetes\"");
    let authority = authority(init);
    if authority.is_empty() {
        let why = format!("couldn't load CA certificate: {DIR}/ca.crt is not there");
        return Err(Failure::plain(why));
    }
    let issue = |certificate: &Certificate| issue(init, certificate);
    // A joining kubelet requests its own certificate, and `super-admin.conf` exists only on the first node.
    let own = |user: &&Paper| !init.joins || !matches!(user.file, "kubelet.conf" | "super-admin.conf");
    for user in USERS.iter().filter(own).filter(|user| init.begin("kubeconfig", user.name.trim_end_matches(".conf"))) {
        let path = init.settings.path(&user.path());
        if !init.is_lenient()
            && let Ok(content) = init.cli.process.fs().read(&path)
        {
            check_kubeconfig(init, &path, &content, &authority)?;
            init.say(format_args!("[kubeconfig] Using existing kubeconfig file: {path:?}"));
            continue;
        }

        init.say(format_args!("[kubeconfig] Writing \"{}\" kubeconfig file", user.file));
        for (path, content) in user.files(&init.place(), &authority, &issue) {
            init.write(&path, content)?;
        }
        init.takes(120).await;
    }
    Ok(())
}

pub const KUBELET_CONFIG_PATH: &str = "/var/lib/kubelet/config.yaml";
/// The kubelet configuration of kubeadm.
pub const KUBELET_CONFIG: &str = "apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous:
    enabled: false
  webhook:
    cacheTTL: 0s
    enabled: true
  x509:
    clientCAFile: /etc/kubernetes/pki/ca.crt
authorization:
  mode: Webhook
cgroupDriver: systemd
clusterDNS:
- 10.96.0.10
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///var/run/containerd/containerd.sock
healthzBindAddress: 127.0.0.1
healthzPort: 10248
kind: KubeletConfiguration
rotateCertificates: true
staticPodPath: /etc/kubernetes/manifests
";

/// The files of a kubelet with their messages. They are the same for `init` and `join`
/// (`cmd/kubeadm/app/phases/kubelet`).
pub fn of_kubelet(environment: String, config: String) -> [(&'static str, &'static str, String); 2] {
    [
        ("kubelet environment file with flags", registration::ENVIRONMENT, environment),
        ("kubelet configuration", KUBELET_CONFIG_PATH, config),
    ]
}

/// The kubelet configuration of this cluster.
pub fn kubelet_config(init: &Init) -> String {
    let own = KUBELET_CONFIG.replace("10.96.0.10", &address(&init.settings.service_subnet, 10));
    let file = &init.settings.file;
    if file.kubelet.is_null() && file.cluster.is_null() {
        return own;
    }
    let mut config = yaml::documents(&own).unwrap_or_default().into_iter().next().unwrap_or_default();
    if let Some(domain) = file.cluster["networking"]["dnsDomain"].as_str() {
        config["clusterDomain"] = domain.into();
    }
    merge(&mut config, &file.kubelet);
    yaml::write(&config)
}

pub async fn start_kubelet(init: &Init) -> Result<(), Failure> {
    let environment = Registration(&init.settings.file.init).environment(&init.cli, &*init.node);
    for (what, path, content) in of_kubelet(environment, kubelet_config(init)) {
        init.say(format_args!("[kubelet-start] Writing {what} to file \"{path}\""));
        init.write(path, content)?;
    }
    if init.settings.dry_run {
        return Ok(());
    }
    init.say("[kubelet-start] Starting the kubelet");
    init.node.run_kubelet(true);
    let files = init.cli.process.fs();
    if let Ok(config) = files.read(KUBELET) {
        let now = init.cli.process.unix_time();
        identity::store(&files, &init.settings.name, &String::from_utf8_lossy(&config), now);
    }
    Ok(())
}

#[expect(clippy::unused_async, reason = "a phase is a future")]
pub async fn finalize_kubelet(init: &Init) -> Result<(), Failure> {
    // Only a kubelet that rotates its certificate has stored it.
    let is_stored = init.cli.process.fs().exists(CURRENT);
    if init.begin("kubelet-finalize", "enable-client-cert-rotation") && is_stored && !init.settings.dry_run {
        init.say("[kubelet-finalize] Updating \"/etc/kubernetes/kubelet.conf\" to point to a rotatable kubelet client certificate and key");
        if let Ok(config) = init.cli.process.fs().read(KUBELET) {
            init.write(KUBELET, identity::referring(&String::from_utf8_lossy(&config)))?;
        }
    }
    Ok(())
}
