//! Compacts etcd's history: every five minutes, the server removes what is older than the previous interval
//! (`staging/src/k8s.io/apiserver/pkg/storage/etcd3/compact.go`). If there are several servers, the one that first
//! increases the version of a key does this.

use etcd::rpc::{
    CompactionRequest, Compare, CompareTarget, PutRequest, RangeRequest, RequestOp, ResponseOp, TxnRequest, TxnResponse,
};
use sim::Micros;

use crate::backend::Purpose;
use crate::server::state::{Compaction, Out, Server};

/// `--etcd-compaction-interval`
const INTERVAL: Micros = Micros::secs(300);
const KEY: &str = "compact_rev_key";

impl Server {
    /// Schedules the first compaction five minutes after the start.
    pub(super) fn start_compactions(&mut self) {
        self.compaction = Compaction { next: Some(self.now + INTERVAL), ..Compaction::default() };
    }

    /// Tries to increase the version of the key.
    pub(super) fn propose_compaction(&mut self, out: &mut Out) {
        self.compaction.next = Some(self.now + INTERVAL);
        let Compaction { version, revision, .. } = self.compaction;
        let target = CompareTarget::Version(version);
        let put = PutRequest { key: KEY.into(), value: revision.to_string().into(), ..PutRequest::default() };
        let get = RangeRequest { key: KEY.into(), ..RangeRequest::default() };
        let txn = TxnRequest {
            compare: vec![Compare { key: KEY.into(), target, ..Compare::default() }],
            success: vec![RequestOp::Put(put)],
            failure: vec![RequestOp::Range(get)],
        };
        self.backend.send_request(Purpose::Compaction, txn.into(), out);
    }

    /// Compacts if this server has increased the version, except at its first interval, when it does not know an older
    /// revision.
    pub(super) fn compact(&mut self, txn: &TxnResponse, out: &mut Out) {
        let before = std::mem::replace(&mut self.compaction.revision, txn.header.revision);
        if txn.succeeded {
            self.compaction.version += 1;
            if before > 0 {
                self.cache.compacted = before;
                let request = CompactionRequest { revision: before, physical: false };
                self.backend.send_request(Purpose::Nothing, request.into(), out);
            }
        } else if let Some(ResponseOp::Range(range)) = txn.responses.first() {
            let known = range.kvs.first();
            self.compaction.version = known.map_or(0, |kv| kv.version);
            // The value is the revision to which another server has compacted.
            let compacted = known.and_then(|kv| kv.value.to_lossy().parse::<i64>().ok()).unwrap_or(0);
            self.cache.compacted = self.cache.compacted.max(compacted);
        }
    }
}
