//! What the two ends of a TLS connection check, with the errors of Go's library. Tools and components use the same rules.

use crate::primes::fingerprint;
use crate::{Certificate, ServerTls, key_of};

/// The error for a certificate whose issuer is not trusted.
pub const UNKNOWN_AUTHORITY: &str = "x509: certificate signed by unknown authority";

/// The TLS settings of a client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientTls {
    /// The certificates that it trusts.
    pub roots: Vec<Certificate>,
    /// Its own certificate, or why that cannot be loaded with its key.
    pub identity: Option<Result<Certificate, String>>,
    /// The name that the server's certificate must contain, if it is not the host.
    pub server_name: Option<String>,
    pub skip_verify: bool,
    /// Whether the common name counts in a certificate without other names, as in OpenSSL.
    pub trusts_common_name: bool,
    /// The time in seconds since 1970. Without it, no certificate expires.
    pub now: Option<i64>,
}

/// Parses a certificate and its key (Go: crypto/tls/tls.go, `X509KeyPair`).
///
/// # Errors
/// If one of the files is invalid, or they do not match.
pub fn key_pair(certificate: &[u8], key: &[u8]) -> Result<Certificate, String> {
    let certificate = Certificate::read(certificate).ok_or_else(|| match key_of(certificate) {
        Some(_) => {
            "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may \
             have been switched"
        }
        None => "tls: failed to find any PEM data in certificate input",
    })?;
    match key_of(key) {
        // For some keys, the matching certificate is unknown.
        Some(of) if of.is_empty() || certificate.key.is_empty() => Ok(certificate),
        Some(of) if of == certificate.key || fingerprint(&of) == fingerprint(&certificate.key) => Ok(certificate),
        Some(_) => Err("tls: private key does not match public key".into()),
        None if Certificate::read(key).is_some() => {
            Err("tls: found a certificate rather than a key in the PEM for the private key".into())
        }
        None => Err("tls: failed to find any PEM data in key input".into()),
    }
}

/// The names of the CAs in a file.
pub fn authorities(pem: &[u8]) -> Vec<String> {
    Certificate::read_all(pem).into_iter().map(|one| one.subject).collect()
}

/// Checks whether client and server can establish a connection. `None` is an end without TLS.
///
/// # Errors
/// What the client reports.
pub fn handshake(client: Option<&ClientTls>, server: Option<&ServerTls>, host: &str) -> Result<(), String> {
    let (client, server) = match (client, server) {
        (None, None) => return Ok(()),
        (None, Some(_)) => return Err("error reading server preface: EOF".into()),
        (Some(_), None) => return Err("tls: first record does not look like a TLS handshake".into()),
        (Some(client), Some(server)) => (client, server),
    };
    if !client.skip_verify {
        verify(client, &server.certificate, host).map_err(|why| format!("tls: failed to verify certificate: {why}"))?;
    }
    let Some(authorities) = &server.client_authority else { return Ok(()) };
    match &client.identity {
        None => Err("remote error: tls: certificate required".into()),
        Some(Err(why)) => Err(why.clone()),
        Some(Ok(certificate)) if authorities.contains(&certificate.issuer) => Ok(()),
        Some(Ok(_)) => Err("remote error: tls: unknown certificate authority".into()),
    }
}

/// Checks the dates, the issuer and the names of a server's certificate.
fn verify(client: &ClientTls, shown: &Certificate, host: &str) -> Result<(), String> {
    let check_time = |certificate: &Certificate| client.now.map_or(Ok(()), |now| certificate.check_time(now));
    check_time(shown)?;
    // A trusted certificate requires no authority.
    let vouches =
        |one: &&Certificate| one.subject == shown.issuer || (&one.subject, &one.key) == (&shown.subject, &shown.key);
    let mut trusted = client.roots.iter().filter(vouches);
    let first = trusted.next().ok_or(UNKNOWN_AUTHORITY)?;
    if trusted.all(|one| check_time(one).is_err()) {
        check_time(first)?;
    }
    let name = client.server_name.as_deref().unwrap_or(host);
    if client.trusts_common_name && shown.hosts.is_empty() {
        return Certificate { hosts: vec![shown.subject.clone()], ..Certificate::default() }.check_host(name);
    }
    shown.check_host(name)
}
