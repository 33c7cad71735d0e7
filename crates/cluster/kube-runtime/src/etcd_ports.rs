//! The settings and the ports of etcd in the static pod of a control plane.

use crate::Invocation;
use crate::connection::Port;
use certificate::Certificate;
use etcd_api::Release;
use etcd_api::flags::{self, Refusal, Settings, Side};

/// The ports of a member.
pub struct Ports {
    pub peers: Vec<Port>,
    pub clients: Vec<Port>,
    pub metrics: Vec<Port>,
}

/// The release in an image with this tag. One without a version has the release of kubeadm.
pub fn release(tag: &str) -> Release {
    Release::new(if tag.contains('.') { tag } else { machine_api::release::KUBEADM_ETCD_TAG })
}

/// Reads the flags, the variables and the configuration file.
///
/// # Errors
/// Why etcd ends.
pub fn settings(invocation: &Invocation) -> Result<Settings, Refusal> {
    let release = release(&invocation.release);
    let words = invocation.arguments.get(1..).unwrap_or_default();
    Settings::read(&release, words, &invocation.variables, &|path| read(invocation, path))
}

/// Opens the ports.
///
/// # Errors
/// The message with which etcd ends.
pub fn open(invocation: &Invocation, settings: &Settings) -> Result<Ports, String> {
    let ports = |side| -> Result<Vec<Port>, String> {
        let listens = settings.listeners(side, &|path| read(invocation, path))?;
        listens.into_iter().map(|listen| invocation.machine.listen(&listen.host, listen.port, listen.tls)).collect()
    };
    Ok(Ports { peers: ports(Side::Peers)?, clients: ports(Side::Clients)?, metrics: ports(Side::Metrics)? })
}

/// Like [`Invocation::key_pair`], with the error of etcd's library, which its clients also use.
///
/// # Errors
/// One flag or file is missing, or the files are no pair.
pub fn key_pair(invocation: &Invocation, certificate: &str, key: &str) -> Result<Option<Certificate>, String> {
    let [certificate_file, key_file] = [certificate, key].map(|flag| invocation.flag(flag).unwrap_or_default());
    flags::key_pair(certificate_file, key_file, &|path| read(invocation, path))
}

fn read(invocation: &Invocation, path: &str) -> Result<Vec<u8>, String> {
    invocation.read(path).map(<[u8]>::to_vec)
}
