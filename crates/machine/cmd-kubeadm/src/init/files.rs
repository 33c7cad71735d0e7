//! The phases that write files on the node: `certs`, `kubeconfig` and `kubelet-start`.

use super::Init;
use crate::configuration::merge;
use crate::identity;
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
    init.say(format_args!("[certs] Using certificateDir folder \"{DIR}\""));
    let of = |name: &'static str| AUTHORITIES.iter().filter(move |paper| paper.name == name);
    let signed = |name: &'static str| CERTIFICATES.iter().filter(move |paper| paper.authority == name);
    let papers = ["ca", "front-proxy-ca", "etcd-ca"].into_iter().flat_map(|name| of(name).chain(signed(name)));
    for paper in papers.filter(|paper| init.is_wanted("certs", paper.name)) {
        write(init, paper)?;
        init.takes(150).await;
    }
    if init.joins {
        init.say(format_args!("[certs] Valid certificates and keys now exist in \"{DIR}\""));
    }
    if !init.is_wanted("certs", "sa") {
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

/// Creates a certificate. An existing one is kept, so you can provide your own CA.
fn write(init: &Init, paper: &Paper) -> Result<(), Failure> {
    let settings = &init.settings;
    let is_authority = paper.name == paper.authority;
    if init.cli.process.fs().exists(&settings.path(&paper.path())) {
        let kind = if is_authority { "certificate authority" } else { "certificate and key on disk" };
        if !init.joins {
            init.say(format_args!("[certs] Using existing {} {kind}", paper.file));
        }
        return Ok(());
    }
    init.say(format_args!("[certs] Generating \"{}\" certificate and key", paper.file));
    let certificate = settings.named(paper, &paper.certificate(&init.place()));
    let issue = |_: &Certificate| issue(init, &certificate);
    for (path, content) in paper.files(&init.place(), "", &issue) {
        init.write(&path, content)?;
    }
    let hosts = &certificate.hosts;
    if !hosts.is_empty() {
        let serves_all = paper.name == "apiserver";
        let is_name = |host: &&String| host.parse::<std::net::IpAddr>().is_err();
        let names: Vec<&str> = hosts
            .iter()
            .filter(is_name)
            .map(String::as_str)
            .filter(|name| !serves_all || *name != "localhost")
            .collect();
        let own = settings.address.as_str();
        let is_address = |host: &&String| host.parse::<std::net::IpAddr>().is_ok();
        let first = settings.first_service();
        let outer = hosts.iter().filter(is_address).filter(|host| ![own, "127.0.0.1", &first].contains(&host.as_str()));
        let outer: String = outer.map(|host| format!(" {host}")).collect();
        let addresses = if serves_all { format!("{first} {own}{outer}") } else { format!("{own} 127.0.0.1 ::1") };
        let names = names.join(" ");
        init.say(format_args!(
            "[certs] {} serving cert is signed for DNS names [{names}] and IPs [{addresses}]",
            paper.file
        ));
    }
    Ok(())
}

pub async fn kubeconfigs(init: &Init) -> Result<(), Failure> {
    init.say("[kubeconfig] Using kubeconfig folder \"/etc/kubernetes\"");
    let authority = authority(init);
    if authority.is_empty() {
        let why = format!("couldn't load CA certificate: {DIR}/ca.crt is not there");
        return Err(Failure::plain(why));
    }
    let issue = |certificate: &Certificate| issue(init, certificate);
    // A joining kubelet requests its own certificate, and `super-admin.conf` exists only on the first node.
    let own = |user: &&Paper| !init.joins || !matches!(user.file, "kubelet.conf" | "super-admin.conf");
    for user in
        USERS.iter().filter(own).filter(|user| init.is_wanted("kubeconfig", user.name.trim_end_matches(".conf")))
    {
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
    if !init.settings.dry_run {
        init.say("[kubelet-finalize] Updating \"/etc/kubernetes/kubelet.conf\" to point to a rotatable kubelet client certificate and key");
        if let Ok(config) = init.cli.process.fs().read(KUBELET) {
            init.write(KUBELET, identity::referring(&String::from_utf8_lossy(&config)))?;
        }
    }
    Ok(())
}
