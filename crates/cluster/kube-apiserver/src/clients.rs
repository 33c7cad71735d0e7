//! The flags with which the server connects to etcd and to kubelets.

use certificate::tls::{ClientTls, key_pair};
use certificate::{Certificate, Usage};
use net::Url;

use kube_api::User;
use kube_runtime::connection::{Access, ConnectError, Target, anonymous};
use kube_runtime::{Invocation, etcd_ports};

/// The default of `--kubelet-preferred-address-types`.
const ADDRESS_TYPES: [&str; 5] = ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"];

/// How the server connects to kubelets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KubeletClient {
    pub(super) tls: ClientTls,
    pub(super) address_types: Vec<String>,
    /// The CAs in `--kubelet-certificate-authority`. Without them, any certificate is accepted.
    authorities: Option<Vec<Certificate>>,
}

impl KubeletClient {
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let read = |flag: &str| {
            let file = invocation.given(flag).map(|path| invocation.read(path)).transpose();
            file.map_err(|why| format!("problem initializing API group \"\": {why}"))
        };
        let files = read("kubelet-client-certificate")?.zip(read("kubelet-client-key")?);
        let identity = files.map(|(certificate, key)| key_pair(certificate, key));
        let given = invocation.list("kubelet-preferred-address-types");
        let types = if given.is_empty() { &ADDRESS_TYPES[..] } else { &given };
        let address_types = types.iter().map(|name| (*name).to_owned()).collect();
        let authorities = read("kubelet-certificate-authority")?.map(Certificate::read_all);
        if authorities.as_ref().is_some_and(Vec::is_empty) {
            let why = "unable to load root certificates: unable to parse bytes as PEM block";
            return Err(format!("problem initializing API group \"\": {why}"));
        }
        Ok(Self { tls: ClientTls { identity, skip_verify: true, ..ClientTls::default() }, address_types, authorities })
    }

    /// Verifies the certificate of the kubelet at `host`. `now` is in seconds since 1970.
    ///
    /// # Errors
    /// The error of Go's library, which checks the name before the issuer (`x509.Certificate.Verify`).
    pub(super) fn verify(&self, access: &Access, host: &str, now: i64) -> Result<(), ConnectError> {
        let (Some(roots), Some(shown)) = (&self.authorities, &access.certificate) else { return Ok(()) };
        let verified = shown
            .check_host(host)
            .and_then(|()| shown.check_issuer(roots, Usage::Server))
            .and_then(|()| shown.check_expiry(roots, now));
        verified.map_err(|why| ConnectError::Handshake(format!("tls: failed to verify certificate: {why}")))
    }

    /// Who the server is for a kubelet; `None` if the kubelet does not accept it.
    pub(super) fn user(&self, access: &Access, now: i64) -> Option<User> {
        match self.tls.identity.iter().flatten().next().filter(|_| !access.authorities.is_empty()) {
            Some(own) => {
                own.check_client(&access.authorities, now).ok().map(|()| User::new(&own.subject, own.groups.clone()))
            }
            None => access.allows_anonymous.then(anonymous),
        }
    }
}

/// The members in `--etcd-servers`.
pub(super) fn etcd_servers(invocation: &Invocation) -> Result<Vec<Target>, String> {
    let identity = etcd_ports::key_pair(invocation, "etcd-certfile", "etcd-keyfile")?.map(Ok);
    let authority = invocation.given("etcd-cafile").map(|path| invocation.read(path)).transpose()?;
    let scheme = if identity.is_some() || authority.is_some() { "https" } else { "http" };
    let tls =
        ClientTls { roots: Certificate::read_all(authority.unwrap_or_default()), identity, ..ClientTls::default() };
    let target = |text: &str| {
        let url = Url::parse(text, scheme).ok_or_else(|| format!("parse {text:?}: invalid port after host"))?;
        Ok(Target { url, tls: tls.clone() })
    };
    invocation.list("etcd-servers").into_iter().map(target).collect()
}
