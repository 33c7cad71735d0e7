//! The certificates of a kubelet, which it stores on its node (`pkg/kubelet/certificate`): one to identify itself, to
//! which its kubeconfig file refers, and a self-signed one for its server.

use machine_api::Certificate;
use shell::Files;

pub use crate::kubeconfig::referring;
use crate::kubeconfig::{CURRENT, decode, embedded};

const DIR: &str = "/var/lib/kubelet/pki";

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
