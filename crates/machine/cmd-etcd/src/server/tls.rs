//! The certificates that `etcd` generates, and the TLS settings in its log.

use etcd_api::flags::{Settings, Side, urls};
use shell::Process;

/// Creates a self-signed certificate for the hosts on which it listens, unless there is one from an earlier start (etcd:
/// client/pkg/transport/listener.go, `SelfCert`).
///
/// # Errors
/// If the files cannot be written.
pub fn make_certificate(process: &Process, settings: &Settings, side: Side) -> Result<(), String> {
    let listen_urls = settings.listen_urls(side);
    let is_secure = listen_urls.iter().any(|url| url.starts_with("https://"));
    let files = process.fs();
    let [cert, key] = settings.identity(side);
    if !is_secure || !settings.makes_certificate(side) || files.exists(&process.path(&cert)) {
        return Ok(());
    }

    let certificate = machine_api::Certificate {
        subject: String::new(),
        issuer: String::new(),
        hosts: listen_urls.iter().map(|url| urls::socket(url).0).collect(),
        key: format!("{:x}", process.random()),
        groups: vec!["etcd".into()],
        ..Default::default()
    };
    let (pem, private) = certificate.short();

    let folder = process.path(shell::path::parent(&cert));
    let written = files.mkdir_all(&folder).and_then(|()| files.write(&process.path(&cert), pem));
    let written = written.and_then(|()| files.write(&process.path(&key), private));
    written.map_err(|error| crate::log::file_error("open", &cert, error))
}

/// The TLS flags of a side as they are logged (etcd: client/pkg/transport/listener.go, `String`); `None` without TLS.
pub fn info(settings: &Settings, side: Side) -> Option<String> {
    let [cert, key] = settings.identity(side);
    if cert.is_empty() && key.is_empty() {
        return None;
    }

    let text = |flag: &str| settings.values.text(&side.flag(flag));
    Some(format!(
        "cert = {cert}, key = {key}, client-cert={}, client-key={}, trusted-ca = {}, client-cert-auth = {}, crl-file = {}",
        text("client-cert-file"),
        text("client-key-file"),
        text("trusted-ca-file"),
        text("client-cert-auth"),
        text(if side == Side::Peers { "crl-file" } else { "client-crl-file" }),
    ))
}
