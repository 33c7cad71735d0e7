//! The visible aspects of TLS: who trusts whom, and the errors of a mismatch. The result of a handshake depends on the
//! contents of certificates ([`machine_api::Certificate`]); nothing is encrypted.

use crate::transport::Tls;
use certificate::Usage;
use certificate::tls::{ClientTls, server_error};
use machine_api::{Certificate, ServerTls};
use net::HttpResponse;

use container_api::{CERTIFICATE, CLIENT_CERTIFICATE, SECURED, TLS_ALERT, TLS_VERSIONS};

pub use certificate::tls::{EXPIRED, WRONG_USAGE, key_pair};
pub use container_api::is_internal_header;

/// The CAs that a machine trusts. The file does not contain the public ones, which only the simulated web servers need.
pub const BUNDLE: &str = "/etc/ssl/certs/ca-certificates.crt";

/// Checks whether client and server can establish a connection.
///
/// # Errors
/// With the messages of Go's TLS library.
pub fn handshake(client: Option<&Tls>, server: Option<&ServerTls>, host: &str) -> Result<(), String> {
    let parsed = client.map(|client| ClientTls {
        roots: Certificate::read_all(client.ca.as_deref().unwrap_or_default()),
        identity: client.identity.as_ref().map(|(certificate, key)| key_pair(certificate, key)),
        server_name: client.server_name.clone(),
        skip_verify: client.skip_verify,
        trusts_common_name: client.trusts_common_name,
        now: client.now,
    });
    certificate::tls::handshake(parsed.as_ref(), server, host)
}

/// The client's certificate, if it has the matching key.
pub fn identity(client: &Tls) -> Option<Certificate> {
    let (certificate, key) = client.identity.as_ref()?;
    key_pair(certificate, key).ok()
}

/// The error of a client that has no version of TLS in common with a server.
pub const NO_VERSION: &str = "remote error: tls: protocol version not supported";

/// The server's own error for a handshake that failed with `error` for the client (Go: crypto/tls); `None` if the
/// server has no TLS.
pub fn rejection(client: Option<&Tls>, server: Option<&ServerTls>, error: &str) -> Option<&'static str> {
    server?;
    Some(client.map_or("tls: first record does not look like a TLS handshake", |_| server_error(error)))
}

/// Checks whether a client trusts a server in a pod, and removes the server's certificate from the response.
///
/// # Errors
/// With the messages of Go's TLS library.
pub fn shown(client: &Tls, host: &str, response: &mut HttpResponse) -> Result<(), String> {
    if response.header(TLS_ALERT).is_some() {
        return Err(NO_VERSION.into());
    }
    let Some(at) = response.headers.iter().position(|(name, _)| name == CERTIFICATE) else {
        // The API server is trusted at every address.
        let is_known = response.header("audit-id").is_some();
        return if is_known { Ok(()) } else { handshake(Some(client), None, host) };
    };
    let (_, pem) = if client.keeps_certificate { response.headers[at].clone() } else { response.headers.remove(at) };
    let certificate = Certificate::read(pem.as_bytes()).ok_or("remote error: tls: internal error")?;
    handshake(Some(client), Some(&ServerTls { certificate, client_authority: None }), host)
}

/// The headers that represent the client's TLS handshake for a server in a pod.
pub fn hello(client: &Tls, host: &str) -> Vec<(String, String)> {
    let name = client.server_name.clone().unwrap_or_else(|| host.to_owned());
    let versions = client.versions.map(|(oldest, newest)| (TLS_VERSIONS.to_owned(), format!("{oldest} {newest}")));
    std::iter::once((SECURED.to_owned(), name)).chain(versions).collect()
}

/// The header with a client's certificate. `expiry` is the reason why the certificate is not valid at the server's time.
pub fn client(certificate: &Certificate, expiry: Option<String>) -> (String, String) {
    let groups: String = certificate.groups.iter().map(|group| format!(",O={group}")).collect();
    let signer = certificate.signer().map_or(String::new(), |id| format!(",signer={id}"));
    let invalid = expiry
        .or_else(|| certificate.check_usage(Usage::Client).err())
        .map_or(String::new(), |why| format!(",invalid={why}"));
    (
        CLIENT_CERTIFICATE.into(),
        format!("CN={}{groups},issuer={}{signer}{invalid}", certificate.subject, certificate.issuer),
    )
}
