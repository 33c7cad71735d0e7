//! The space quota (etcd: server/etcdserver/quota.go).

use crate::rpc::{PutRequest, RequestOp, TxnRequest};

/// The default quota of a server in bytes (etcd: `DefaultQuotaBytes`).
pub const DEFAULT_QUOTA: i64 = 2 * 1024 * 1024 * 1024;

/// A write of more than 32 KiB finds no space in a database of this size, whatever the quota. The world
/// holds each value several times, so a real quota would need more memory than a browser has.
pub const MEMORY_QUOTA: i64 = 128 << 20;
pub(super) const LARGE_WRITE: i64 = 32 << 10;

/// The estimated size of a key's metadata in bytes.
const KEY_OVERHEAD: i64 = 256;
/// The estimated size of a lease in bytes.
pub(super) const LEASE_COST: i64 = 64;

pub(super) fn put_cost(r: &PutRequest) -> i64 {
    KEY_OVERHEAD + r.key.len() as i64 + r.value.len() as i64
}

/// The size of the larger branch. Reads and deletions need no space.
pub(super) fn txn_cost(r: &TxnRequest) -> i64 {
    let branch = |ops: &[RequestOp]| ops.iter().map(op_cost).sum::<i64>();
    branch(&r.success).max(branch(&r.failure))
}

fn op_cost(op: &RequestOp) -> i64 {
    match op {
        RequestOp::Put(r) => put_cost(r),
        RequestOp::Txn(r) => txn_cost(r),
        RequestOp::Range(_) | RequestOp::DeleteRange(_) => 0,
    }
}
