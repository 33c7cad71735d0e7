//! The parts of certificates and keys that matter for a TLS handshake. There is no cryptography here.

#![forbid(unsafe_code)]

mod issuer;
pub mod primes;
pub mod tls;
mod validity;
mod x509;

use serde::{Deserialize, Serialize};

pub use issuer::{Extensions, Usage};
pub use validity::Validity;
pub use x509::{key_of, public_keys, short_key};

/// The content of a certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    /// The common name.
    pub subject: String,
    /// The common name of the certificate authority that signed it.
    #[serde(default)]
    pub issuer: String,
    /// The host names and addresses for which the certificate is valid.
    #[serde(default)]
    pub hosts: Vec<String>,
    /// Identifies the key pair of the certificate. Each certificate has a different one.
    #[serde(default)]
    pub key: String,
    /// The organizations in its subject, which the API server uses as the groups of a client.
    #[serde(default)]
    pub groups: Vec<String>,
    /// `None` for the initial certificates of a world, which have no dates: see [`Certificate::dated`].
    #[serde(default)]
    pub validity: Option<Validity>,
    #[serde(default)]
    pub extensions: Extensions,
}

impl Certificate {
    /// Checks that it is valid for a name or an address (Go: crypto/x509/verify.go, `VerifyHostname`).
    ///
    /// # Errors
    /// Lists the valid names, in Go's words.
    pub fn check_host(&self, host: &str) -> Result<(), String> {
        let is_meant = |known: &String| match known.strip_prefix("*.") {
            Some(domain) => host.split_once('.').is_some_and(|(_, rest)| rest == domain),
            None => known == host,
        };
        if self.hosts.iter().any(is_meant) {
            return Ok(());
        }
        let is_address = |text: &str| text.parse::<std::net::IpAddr>().is_ok();
        let alike = self.hosts.iter().filter(|known| is_address(known) == is_address(host));
        let alike: Vec<&str> = alike.map(String::as_str).collect();
        Err(match (alike.is_empty(), is_address(host)) {
            _ if self.hosts.is_empty() => {
                "x509: certificate relies on legacy Common Name field, use SANs instead".to_owned()
            }
            (true, true) => {
                format!("x509: cannot validate certificate for {host} because it doesn't contain any IP SANs")
            }
            (true, false) => {
                format!("x509: certificate is not valid for any names, but wanted to match {host}")
            }
            _ => format!("x509: certificate is valid for {}, not {host}", alike.join(", ")),
        })
    }
}

/// The TLS settings of a port.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerTls {
    /// The certificate that the server presents.
    pub certificate: Certificate,
    /// The authorities of which one must have signed the certificates of clients (`--trusted-ca-file`).
    pub client_authority: Option<Vec<Certificate>>,
}

/// A certificate as issued by kubeadm's authority for etcd, for the control plane node with this name and address.
/// `name` is that of its file, without the extension.
pub fn of_kubeadm(name: &str, subject: &str, node: &str, address: &str) -> Certificate {
    let hosts = [node, "localhost", "127.0.0.1", address].map(String::from).to_vec();
    Certificate { subject: subject.into(), issuer: "etcd-ca".into(), hosts, key: name.into(), ..Certificate::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_good_for_its_names_and_says_which_these_are() {
        let mut shown = of_kubeadm("server", "a", "a", "10.0.0.1");
        shown.hosts.push("*.example.org".into());
        assert_eq!([shown.check_host("a"), shown.check_host("www.example.org")], [Ok(()), Ok(())]);
        let words = |host: &str| shown.check_host(host).expect_err("it is not good for that");
        assert_eq!(words("b"), "x509: certificate is valid for a, localhost, *.example.org, not b");
        assert_eq!(words("10.0.0.2"), "x509: certificate is valid for 127.0.0.1, 10.0.0.1, not 10.0.0.2");
        assert!(words("www.of.example.org").contains("not www.of.example.org"));
    }
}
