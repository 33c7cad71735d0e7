//! What the two ends of a TLS connection check, with the errors of Go's library. Tools and components use the same rules.

use crate::primes::fingerprint;
use crate::{Certificate, ServerTls, Usage, key_of};

/// The error for a certificate whose issuer is not trusted.
pub const UNKNOWN_AUTHORITY: &str = "x509: certificate signed by unknown authority";
/// The error for the certificate of a client that a server shows, or the reverse.
pub const WRONG_USAGE: &str = "x509: certificate specifies an incompatible key usage";
/// The errors of a client whose certificate a server refuses because of its dates, and because of its usage.
pub const EXPIRED: &str = "remote error: tls: expired certificate";
pub const BAD_CERTIFICATE: &str = "remote error: tls: bad certificate";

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
        verify(client, &server.certificate, host).map_err(unverified)?;
    }
    let Some(authorities) = &server.client_authority else { return Ok(()) };
    match &client.identity {
        None => Err("remote error: tls: certificate required".into()),
        Some(Err(why)) => Err(why.clone()),
        Some(Ok(own)) if authorities.iter().any(|root| root.vouches_for(own)) => {
            own.check_usage(Usage::Client).map_err(|_| BAD_CERTIFICATE.into())
        }
        Some(Ok(_)) => Err("remote error: tls: unknown certificate authority".into()),
    }
}

fn unverified(why: String) -> String {
    format!("tls: failed to verify certificate: {why}")
}

/// The handshake between two components, in which a certificate can only be too old: see [`Certificate::check_expiry`].
///
/// # Errors
/// What the client reports.
pub fn handshake_at(
    now: i64,
    client: Option<&ClientTls>,
    server: Option<&ServerTls>,
    host: &str,
) -> Result<(), String> {
    handshake(client, server, host)?;
    let Some((client, server)) = client.zip(server) else { return Ok(()) };
    if !client.skip_verify {
        server.certificate.check_expiry(&client.roots, now).map_err(unverified)?;
    }
    match (&client.identity, &server.client_authority) {
        (Some(Ok(own)), Some(roots)) => own.check_expiry(roots, now).map_err(|_| EXPIRED.into()),
        _ => Ok(()),
    }
}

/// Checks the dates, the issuer and the names of a server's certificate.
fn verify(client: &ClientTls, shown: &Certificate, host: &str) -> Result<(), String> {
    let check_time = |certificate: &Certificate| client.now.map_or(Ok(()), |now| certificate.check_time(now));
    check_time(shown)?;
    shown.check_issuer(&client.roots, Usage::Server)?;
    client.roots.iter().filter(|root| root.vouches_for(shown)).map(check_time).reduce(Result::or).transpose()?;
    let name = client.server_name.as_deref().unwrap_or(host);
    if client.trusts_common_name && shown.hosts.is_empty() {
        return Certificate { hosts: vec![shown.subject.clone()], ..Certificate::default() }.check_host(name);
    }
    shown.check_host(name)
}

/// The error that a server logs for a handshake that has failed with `error` for a client with TLS (Go: crypto/tls).
pub fn server_error(error: &str) -> &'static str {
    match error {
        "remote error: tls: certificate required" => "tls: client didn't provide a certificate",
        "remote error: tls: unknown certificate authority" => {
            "tls: failed to verify certificate: x509: certificate signed by unknown authority"
        }
        EXPIRED => "tls: failed to verify certificate: x509: certificate has expired or is not yet valid",
        BAD_CERTIFICATE => "tls: failed to verify certificate: x509: certificate specifies an incompatible key usage",
        _ => BAD_CERTIFICATE,
    }
}
