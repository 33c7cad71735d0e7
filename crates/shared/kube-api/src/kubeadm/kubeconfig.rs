//! kubeconfig files in kubeadm's format (`cmd/kubeadm/app/phases/kubeconfig`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

/// The administrator's file.
pub const ADMIN: &str = "/etc/kubernetes/admin.conf";

/// A file for a user with a certificate. `server` is a URL such as `https://172.18.0.10:6443`. `authority` and
/// `identity`, a certificate with its key, are in PEM format.
pub fn of_certificate(server: &str, authority: &str, user: &str, identity: &(String, String)) -> String {
    let data = |pem: &str| STANDARD.encode(pem);
    let credentials =
        format!("    client-certificate-data: {}\n    client-key-data: {}\n", data(&identity.0), data(&identity.1));
    with(server, authority, Some((user, &credentials)))
}

/// A file for a user with a key in PEM format, to which an external CA has to add the certificates.
pub fn of_key(server: &str, user: &str, key: &str) -> String {
    let file = with(server, "", Some((user, &format!("    client-key-data: {}\n", STANDARD.encode(key)))));
    file.replace("    certificate-authority-data: \n", "")
}

/// A file for a user with a bootstrap token.
pub fn of_token(server: &str, authority: &str, user: &str, token: &str) -> String {
    with(server, authority, Some((user, &format!("    token: {token}\n"))))
}

/// A file with the cluster's address and CA certificate, but without a user.
pub fn of_nobody(server: &str, authority: &str) -> String {
    with(server, authority, None)
}

/// A file with a user and its credentials, or without a user.
fn with(server: &str, authority: &str, user: Option<(&str, &str)>) -> String {
    let authority = STANDARD.encode(authority);
    let (name, contexts, current, users) = match user {
        None => ("\"\"", " null\n".to_owned(), "\"\"".to_owned(), " null\n".to_owned()),
        Some((user, credentials)) => {
            let current = format!("{user}@kubernetes");
            let context = format!("\n- context:\n    cluster: kubernetes\n    user: {user}\n  name: {current}\n");
            ("kubernetes", context, current, format!("\n- name: {user}\n  user:\n{credentials}"))
        }
    };
    format!(
        "apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: {authority}
    server: {server}
  name: {name}
contexts:{contexts}current-context: {current}
kind: Config
preferences: {{}}
users:{users}"
    )
}

/// The host and port of the server in a file.
pub fn endpoint_of(config: &str) -> Option<&str> {
    config.lines().find_map(|line| line.trim().strip_prefix("server: https://"))
}

/// The client certificate that a file contains, in PEM format.
pub fn certificate_of(config: &str) -> Option<String> {
    config.lines().find_map(|line| line.trim().strip_prefix("client-certificate-data: ")).map(decode)
}

/// The decoded content of a PEM file; empty if it is invalid.
pub fn body(pem: &str) -> Vec<u8> {
    let body: String = pem.lines().filter(|line| !line.starts_with("-----")).map(str::trim).collect();
    STANDARD.decode(body).unwrap_or_default()
}

/// The decoded value of a kubeconfig field that ends in `-data`; empty if it is not PEM.
pub fn decode(data: &str) -> String {
    String::from_utf8(STANDARD.decode(data).unwrap_or_default()).unwrap_or_default()
}

/// A link to a kubelet's client certificate with its key. After each renewal, it leads to a new file.
pub const CURRENT: &str = "/var/lib/kubelet/pki/kubelet-client-current.pem";

/// The certificate that a kubelet signs for its own server, and its key.
pub const SERVER_FILES: [&str; 2] = ["/var/lib/kubelet/pki/kubelet.crt", "/var/lib/kubelet/pki/kubelet.key"];

/// The PEM data in a line of a kubeconfig file, with the name of the field that refers to a file instead.
pub fn embedded(line: &str) -> Option<(&'static str, &str)> {
    let (name, data) = line.trim_start().split_once(": ")?;
    match name {
        "client-certificate-data" => Some(("client-certificate", data)),
        "client-key-data" => Some(("client-key", data)),
        _ => None,
    }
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
