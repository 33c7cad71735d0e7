//! The TLS handshake between etcd members (etcd: `client/pkg/transport`, `server/etcdserver/api/rafthttp`).

use crate::cluster::{Cluster, Member};
use certificate::tls::{ClientTls, handshake_at};
use kube_runtime::Clock;
use net::Url;
use sim::NodeId;

impl Cluster {
    /// The members with which this one gets no connection, each with the error. Both dial, and one connection is enough
    /// for both directions.
    pub(crate) fn refused_peers(&self, node: NodeId) -> Vec<(NodeId, String)> {
        let Some(own) = self.members().iter().find(|member| member.node == node) else { return Vec::new() };
        let refusal = |peer: &Member| Some((peer.node, self.dial_error(peer, own).and(self.dial_error(own, peer))?));
        self.members().iter().filter(|peer| peer.node != node).filter_map(refusal).collect()
    }

    fn peer_host(&self, member: &Member) -> Option<String> {
        Some(Url::parse(self.server(member.node)?.config().advertise_peer_urls.first()?, "http")?.host)
    }

    /// Why a member cannot connect to another one. It uses the certificate and the CAs of its own port.
    fn dial_error(&self, from: &Member, to: &Member) -> Option<String> {
        let server = to.peer_tls.as_ref()?;
        let client = from.peer_tls.as_ref().map_or_else(ClientTls::default, |own| ClientTls {
            roots: own.client_authority.clone().unwrap_or_default(),
            identity: Some(Ok(own.certificate.clone())),
            // The certificate of `--peer-auto-tls` has no issuer.
            skip_verify: own.certificate.issuer.is_empty(),
            ..ClientTls::default()
        });
        let now = Clock { epoch: self.epoch() }.seconds(self.sim.now());
        if let Err(why) = handshake_at(now, Some(&client), Some(server), &self.peer_host(to)?) {
            return Some(why);
        }
        // The server hangs up if a client's certificate is for other machines (`checkCertSAN`).
        let shown = &server.client_authority.as_ref().and(from.peer_tls.as_ref())?.certificate;
        (!shown.hosts.is_empty() && shown.check_host(&self.peer_host(from)?).is_err()).then(|| "EOF".to_owned())
    }
}
