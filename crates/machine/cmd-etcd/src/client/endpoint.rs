//! Endpoints of `--endpoints`, with or without a scheme (etcd: client/v3/internal/endpoint/endpoint.go).

use program::transport::dialled;
use program::transport::{Endpoint, Tls};

/// Whether an endpoint's scheme requires TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Credentials {
    /// `https`: always uses TLS.
    Required,
    /// `http`: never uses TLS, even if certificates are given.
    Dropped,
    /// No scheme: uses TLS if certificates are given.
    Optional,
}

/// The TLS requirement of an endpoint's scheme.
pub fn credentials(endpoint: &str) -> Credentials {
    match endpoint.split_once("://").map(|(scheme, _)| scheme) {
        Some("https" | "unixs") => Credentials::Required,
        Some("http") => Credentials::Dropped,
        _ if endpoint.starts_with("unixs:") => Credentials::Required,
        _ => Credentials::Optional,
    }
}

/// The address of an endpoint, or an error. Upstream detects the error when it connects, and keeps trying.
pub fn address(endpoint: &str, tls: Option<Tls>) -> Result<Endpoint, String> {
    let authority = match endpoint.split_once("://") {
        Some(("http" | "https", rest)) => rest.split(['/', '?', '#']).next().unwrap_or(rest),
        _ => endpoint,
    };
    let (host, port) = split_host_port(authority)?;
    let port = port.parse().map_err(|_| format!("dial tcp: address {port}: invalid port"))?;
    Ok(Endpoint { host: dialled(host).to_owned(), port, tls })
}

fn split_host_port(authority: &str) -> Result<(&str, &str), String> {
    let missing = || format!("dial tcp: address {authority}: missing port in address");
    if let Some(rest) = authority.strip_prefix('[') {
        let (host, tail) = rest.split_once(']').ok_or_else(missing)?;
        return Ok((host, tail.strip_prefix(':').ok_or_else(missing)?));
    }
    let (host, port) = authority.rsplit_once(':').ok_or_else(missing)?;
    if host.contains(':') {
        return Err(format!("dial tcp: address {authority}: too many colons in address"));
    }
    Ok((host, port))
}

/// An endpoint with the address that its host has in `/etc/hosts`. The certificate must still contain the name.
pub(super) fn resolved(process: &shell::Process, to: Endpoint) -> Endpoint {
    let name = Some(&to.host).filter(|host| !machine_api::resolves(host));
    let Some(address) = name.and_then(|name| program::resolver::listed(&process.fs(), name)) else { return to };
    let tls = to.tls.map(|tls| Tls { server_name: tls.server_name.or(Some(to.host)), ..tls });
    Endpoint { host: address, port: to.port, tls }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(endpoint: &str, host: &str, port: u16, expected: Credentials) {
        let at = Endpoint { host: host.to_owned(), port, tls: None };
        assert_eq!((address(endpoint, None), credentials(endpoint)), (Ok(at), expected), "{endpoint}");
    }

    #[test]
    fn endpoint_can_have_a_scheme_that_determines_the_use_of_tls() {
        check("127.0.0.1:2379", "127.0.0.1", 2379, Credentials::Optional);
        check("http://127.0.0.1:2379", "127.0.0.1", 2379, Credentials::Dropped);
        check("https://etcd.example:2379/path", "etcd.example", 2379, Credentials::Required);
        check("[::1]:2379", "::1", 2379, Credentials::Optional);
        check(":2379", "127.0.0.1", 2379, Credentials::Optional);
        check("http://0.0.0.0:2379", "127.0.0.1", 2379, Credentials::Dropped);
    }

    #[test]
    fn endpoint_without_a_port_is_rejected() {
        for bad in ["127.0.0.1", "http://host", "host:x", "", "::1:2379"] {
            assert!(address(bad, None).is_err(), "{bad}");
        }
    }
}
