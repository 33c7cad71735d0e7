//! Detects whether a cluster is idle. Components renew their leases forever, so a cluster is idle when nothing else is
//! written.

use super::Cluster;
use crate::World;
use etcd::rpc::{Request, RequestOp, TxnRequest};
use kube_runtime::Msg;
use sim::{EventId, Kind};

/// The prefixes of keys that are renewed forever.
pub(crate) const RENEWED: [&[u8]; 3] =
    [b"/registry/leases/", b"/registry/masterleases/", b"/registry/peerserverleases/"];

impl World {
    /// Lets time pass until only leases were written for `quiet` microseconds; `false` if that does not happen within
    /// `limit`.
    pub fn wait_until_quiet(&mut self, quiet: u64, limit: u64) -> bool {
        let end = self.now() + limit;
        let mut cursor = self.cluster.sim.trace().last().0;
        let mut last = self.now();
        while self.now() < end {
            self.run_until(self.now() + quiet / 8);
            if written(&self.cluster, &mut cursor).is_some() {
                last = self.now();
            }
            if self.now() - last >= quiet {
                return true;
            }
        }
        false
    }
}

/// The time of the last write other than a lease renewal after the record `cursor`. Advances the cursor.
pub fn written(cluster: &Cluster, cursor: &mut u64) -> Option<u64> {
    let trace = cluster.sim.trace();
    let writes = trace.since(EventId(*cursor)).filter(|record| match &record.kind {
        Kind::Sent { msg, .. } => match &**msg {
            Msg::Net(net::Message::Call { request: net::Request::Etcd(Request::Txn(txn)), .. }) => changes(txn),
            _ => false,
        },
        _ => false,
    });
    let written = writes.last().map(|record| record.at.as_micros());
    *cursor = trace.last().0;
    written
}

fn changes(txn: &TxnRequest) -> bool {
    txn.success.iter().any(|operation| match operation {
        RequestOp::Put(put) => !RENEWED.iter().any(|prefix| put.key.starts_with(prefix)),
        RequestOp::DeleteRange(_) => true,
        RequestOp::Range(_) | RequestOp::Txn(_) => false,
    })
}
