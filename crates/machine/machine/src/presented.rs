//! The certificates in the handshakes of the machines, with their dates. The cluster has one clock: that of the
//! learner's machine.

use machine_api::{Certificate, ServerTls};
use program::tls;
use program::transport::{Endpoint, Tls};
use protocol::Nodes;
use shell::Files;
use std::rc::Rc;

/// The port of the API server, and the path of its certificate.
pub(crate) const API_PORT: u16 = 6_443;
const API_CERTIFICATE: &str = "/etc/kubernetes/pki/apiserver.crt";
/// The same for etcd.
const ETCD_PORT: u16 = 2_379;
const ETCD_CERTIFICATE: &str = "/etc/kubernetes/pki/etcd/server.crt";

#[derive(Default)]
pub(crate) struct Presented {
    /// The files of this machine, if an API server runs on it.
    pub files: Option<Files>,
    /// Returns the time in seconds since 1970.
    pub clock: Option<Rc<dyn Fn() -> i64>>,
    /// When the initial certificates became valid.
    pub began: i64,
}

impl Presented {
    fn now(&self) -> Option<i64> {
        self.clock.as_ref().map(|clock| clock())
    }

    /// A client's settings with the current time.
    pub fn timed(&self, client: &Tls) -> Tls {
        Tls { now: client.now.or_else(|| self.now()), ..client.clone() }
    }

    /// The certificate of a client, and why it is not valid now.
    pub fn client(&self, client: &Tls) -> Option<(Certificate, Option<String>)> {
        let certificate = tls::identity(client)?.dated(self.began);
        let expiry = self.now().and_then(|now| certificate.check_time(now).err());
        Some((certificate, expiry))
    }

    /// The TLS settings of a server. The initial certificates of this machine's control plane get their dates here.
    pub fn server(&self, known: &ServerTls, to: &Endpoint) -> ServerTls {
        let read = |path: &str| Some(Certificate::read(&self.files.as_ref()?.read(path).ok()?)?.dated(self.began));
        let dates =
            |path: &str| read(path).map(|file| Certificate { validity: file.validity, ..known.certificate.clone() });
        let certificate = match (to.port, machine_api::is_own(&to.host)) {
            (API_PORT, true) => Some(known.certificate.clone().dated(self.began)),
            // The load balancer passes on the certificate of an API server.
            (API_PORT, false) if to.host == Nodes::BALANCER => dates(API_CERTIFICATE),
            (ETCD_PORT, true) if known.certificate.validity.is_none() => dates(ETCD_CERTIFICATE),
            _ => None,
        };
        ServerTls { certificate: certificate.unwrap_or_else(|| known.certificate.clone()), ..known.clone() }
    }
}
