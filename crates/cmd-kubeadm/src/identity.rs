//! The certificates of a kubelet, which it stores on its node (`pkg/kubelet/certificate`): one to identify itself, to
//! which its kubeconfig file refers, and a self-signed one for its server.

use machine_api::Certificate;
use shell::Files;

use crate::kubeconfig::decode;

const DIR: &str = "/var/lib/kubelet/pki";
/// A link to the client certificate with its key. After each renewal, it leads to a new file.
const CURRENT: &str = "/var/lib/kubelet/pki/kubelet-client-current.pem";

/// The PEM data in a line of a kubeconfig file, with the name of the field that refers to a file instead.
fn embedded(line: &str) -> Option<(&'static str, &str)> {
    let (name, data) = line.trim_start().split_once(": ")?;
    match name {
        "client-certificate-data" => Some(("client-certificate", data)),
        "client-key-data" => Some(("client-key", data)),
        _ => None,
    }
}

/// Stores the certificates of a kubelet that starts at this time, in seconds since 1970. `config` is its kubeconfig
/// file, which contains the client certificate.
pub fn store(files: &Files, node: &str, config: &str, now: i64) {
    let identity: String = config.lines().filter_map(embedded).map(|(_, data)| decode(data)).collect();
    let date = calendar::rfc3339::seconds(now).trim_end_matches('Z').replace(['T', ':'], "-");
    let client = format!("{DIR}/kubelet-client-{date}.pem");
    let server = Certificate {
        subject: format!("{node}@{now}"),
        issuer: format!("{node}-ca@{now}"),
        hosts: vec![node.to_owned()],
        key: format!("kubelet-server-{node}"),
        ..Certificate::default()
    };
    let (certificate, key) = server.short();
    let all = [
        (client.clone(), identity, 0o600),
        (format!("{DIR}/kubelet.crt"), certificate, 0o644),
        (format!("{DIR}/kubelet.key"), key, 0o600),
    ];
    // If the disk is full, the kubelet keeps its certificates in memory.
    let _ = files.mkdir_all(DIR);
    for (path, content, mode) in all {
        let _ = files.write(&path, content);
        let _ = files.with(|files| files.chmod(&path, mode));
    }
    let _ = files.remove_file(CURRENT);
    let _ = files.with(|files| files.symlink(&client, CURRENT));
}

/// A kubeconfig file that refers to the stored client certificate instead of containing one
/// (`cmd/kubeadm/app/cmd/phases/init/kubeletfinalize.go`).
pub fn referring(config: &str) -> String {
    let line = |line: &str| match embedded(line) {
        Some((field, _)) => format!("    {field}: {CURRENT}\n"),
        None => format!("{line}\n"),
    };
    config.lines().map(line).collect()
}
