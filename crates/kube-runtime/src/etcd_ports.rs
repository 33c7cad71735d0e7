//! The ports that etcd opens in a static pod, according to its flags and files (etcd: `server/embed`,
//! `client/pkg/transport/listener.go`).

use crate::Invocation;
use crate::connection::Port;
use certificate::{Certificate, ServerTls};
use net::Url;
use std::net::IpAddr;

/// The ports for clients. Those for peers and metrics are only checked.
///
/// # Errors
/// The message with which etcd ends.
pub fn open(invocation: &Invocation) -> Result<Vec<Port>, String> {
    if invocation.given("listen-client-urls").is_some() && invocation.given("advertise-client-urls").is_none() {
        return Err("--advertise-client-urls is required when --listen-client-urls is set explicitly".into());
    }
    ports(invocation, "listen-peer-urls", "http://localhost:2380", server_tls(invocation, "peer-")?.as_ref())?;
    let tls = server_tls(invocation, "")?;
    ports(invocation, "listen-metrics-urls", "", tls.as_ref())?;
    ports(invocation, "listen-client-urls", "http://localhost:2379", tls.as_ref())
}

/// Like [`Invocation::key_pair`], with the error of etcd's library, which its clients also use.
///
/// # Errors
/// One flag or file is missing, or the files are no pair.
pub fn key_pair(invocation: &Invocation, certificate: &str, key: &str) -> Result<Option<Certificate>, String> {
    let [certificate_file, key_file] = [certificate, key].map(|flag| invocation.flag(flag).unwrap_or_default());
    if certificate_file.is_empty() != key_file.is_empty() {
        return Err(format!("KeyFile and CertFile must both be present[key: {key_file}, cert: {certificate_file}]"));
    }
    invocation.key_pair(certificate, key)
}

/// The settings of the ports for clients, or with the prefix `peer-` of those for other members.
///
/// # Errors
/// A file is missing or invalid.
pub fn server_tls(invocation: &Invocation, prefix: &str) -> Result<Option<ServerTls>, String> {
    let flag = |name: &str| format!("{prefix}{name}");
    let certificate = key_pair(invocation, &flag("cert-file"), &flag("key-file"))?;
    // Either flag makes it require a certificate.
    let client_authority = match invocation.given(&flag("trusted-ca-file")) {
        Some(path) => Some(Certificate::read_all(invocation.read(path)?)),
        None => (invocation.switch(&flag("client-cert-auth")) == Some(true)).then(Vec::new),
    };
    Ok(certificate.map(|certificate| ServerTls { certificate, client_authority }))
}

fn ports(invocation: &Invocation, flag: &str, default: &str, tls: Option<&ServerTls>) -> Result<Vec<Port>, String> {
    let port = |text: &str| {
        let url = Url::parse(text, "").filter(|url| matches!(url.scheme.as_str(), "http" | "https"));
        let url = url.ok_or_else(|| format!("URL scheme must be http, https, unix, or unixs: {text}"))?;
        if url.host != "localhost" && url.host.parse::<IpAddr>().is_err() {
            return Err(format!("expected IP in URL for binding ({text})"));
        }
        let missing =
            || format!("cannot listen on TLS for {}: KeyFile and CertFile are not presented", url.authority());
        let tls = (url.scheme == "https").then(|| tls.cloned().ok_or_else(missing)).transpose()?;
        invocation.machine.listen(&url.host, url.port, tls)
    };
    invocation.given(flag).unwrap_or(default).split_terminator(',').map(port).collect()
}
