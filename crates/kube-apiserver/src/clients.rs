//! The flags with which the server connects to etcd and to kubelets.

use certificate::Certificate;
use certificate::tls::{ClientTls, key_pair};
use net::Url;

use kube_api::User;
use kube_runtime::connection::{Access, Target, anonymous};
use kube_runtime::{Invocation, etcd_ports};

/// The default of `--kubelet-preferred-address-types`.
const ADDRESS_TYPES: [&str; 5] = ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"];

/// How the server connects to kubelets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KubeletClient {
    pub(super) tls: ClientTls,
    pub(super) address_types: Vec<String>,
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
        Ok(Self { tls: ClientTls { identity, skip_verify: true, ..ClientTls::default() }, address_types })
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
