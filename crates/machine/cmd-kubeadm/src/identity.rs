//! The certificates of a kubelet, which it stores on its node (`pkg/kubelet/certificate`): one to identify itself, to
//! which its kubeconfig file refers, and a self-signed one for its server.

use machine_api::Certificate;
use shell::Files;

pub use crate::kubeconfig::referring;
use crate::kubeconfig::{CURRENT, SERVER_FILES, decode, embedded};

const DIR: &str = "/var/lib/kubelet/pki";

/// Stores the certificates of a kubelet that starts at this time, in seconds since 1970. `config` is its kubeconfig
/// file, which contains the client certificate.
pub fn store(files: &Files, node: &str, config: &str, now: i64) {
    let identity: String = config.lines().filter_map(embedded).map(|(_, data)| decode(data)).collect();
    store_client(files, &identity, now);
    store_server(files, node, now);
}

/// Like [`store`], but keeps the files that exist. `client` is a certificate and its key in PEM format.
pub fn store_missing(files: &Files, node: &str, client: Option<&str>, now: i64) {
    if let Some(client) = client
        && !files.exists(CURRENT)
    {
        store_client(files, client, now);
    }
    if !SERVER_FILES.iter().any(|path| files.exists(path)) {
        store_server(files, node, now);
    }
}

fn store_client(files: &Files, identity: &str, now: i64) {
    let date = calendar::rfc3339::seconds(now).trim_end_matches('Z').replace(['T', ':'], "-");
    let path = format!("{DIR}/kubelet-client-{date}.pem");
    write(files, &path, identity, 0o600);

    let _ = files.remove_file(CURRENT);
    let _ = files.with(|files| files.symlink(&path, CURRENT));
}

fn store_server(files: &Files, node: &str, now: i64) {
    let server = Certificate {
        subject: format!("{node}@{now}"),
        issuer: format!("{node}-ca@{now}"),
        hosts: vec![node.to_owned()],
        key: format!("kubelet-server-{node}"),
        ..Certificate::default()
    };
    let (certificate, key) = server.short();
    let [certificate_path, key_path] = SERVER_FILES;
    write(files, certificate_path, &certificate, 0o644);
    write(files, key_path, &key, 0o600);
}

/// If the disk is full, the kubelet keeps its certificates in memory.
fn write(files: &Files, path: &str, content: &str, mode: u32) {
    let _ = files.mkdir_all(DIR).and_then(|()| files.write(path, content));
    let _ = files.with(|files| files.chmod(path, mode));
}
