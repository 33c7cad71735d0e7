//! Requests and responses on the simulated network: their digests for the trace, and their sizes.

use std::fmt;

use sim::{Digest, Payload};

use super::{
    CompareTarget, KeyValue, PutRequest, Request, RequestOp, Response, ResponseOp, Status, TxnRequest, TxnResponse,
};

/// The size that is assumed for a message without keys and values.
const SMALL: u64 = 64;

impl Payload for Request {
    fn digest(&self, digest: &mut Digest) {
        hash_request(digest, self);
    }

    fn size(&self) -> u64 {
        match self {
            Request::Put(put) => put.key.len() as u64 + put.value.len() as u64,
            Request::Range(range) => range.key.len() as u64 + range.range_end.len() as u64,
            _ => SMALL,
        }
    }
}

impl Payload for Response {
    fn digest(&self, digest: &mut Digest) {
        hash_response(digest, self);
    }

    fn size(&self) -> u64 {
        match self {
            Response::Range(range) => range.kvs.iter().map(|kv| kv.key.len() as u64 + kv.value.len() as u64 + 16).sum(),
            Response::Snapshot(part) => part.blob.len() as u64,
            _ => SMALL,
        }
    }
}

impl Payload for Status {
    fn digest(&self, digest: &mut Digest) {
        digest.u8(self.code.number());
        digest.str(&self.message);
    }
}

/// Hashes a call for the trace. Calls are hashed by their `Debug` output: there are a hundred kinds of requests and
/// responses, and each already derives this canonical form.
struct Hashing<'a>(&'a mut Digest);

impl fmt::Write for Hashing<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.str(text);
        Ok(())
    }
}

fn hash_words(digest: &mut Digest, value: &impl fmt::Debug) {
    use fmt::Write;
    // Writing to a hash cannot fail.
    let _ = write!(Hashing(digest), "{value:?}");
}

fn hash_request(digest: &mut Digest, request: &Request) {
    match request {
        // The most frequent requests are hashed without formatting.
        Request::Put(put) => hash_put(digest, put),
        Request::Range(range) if range.range_end.is_empty() && range.revision == 0 => {
            digest.u8(2);
            digest.bytes(&range.key);
            digest.bool(range.serializable);
        }
        Request::Txn(txn) => {
            digest.u8(3);
            hash_txn(digest, txn);
        }
        other => hash_words(digest, other),
    }
}

fn hash_txn(digest: &mut Digest, txn: &TxnRequest) {
    digest.u64(txn.compare.len() as u64);
    for compare in &txn.compare {
        digest.bytes(&compare.key);
        digest.bytes(&compare.range_end);
        digest.u8(compare.result as u8);
        match &compare.target {
            CompareTarget::Value(value) => digest.bytes(value),
            CompareTarget::Version(number) => digest.u64(number.cast_unsigned() << 2),
            CompareTarget::Create(number) => digest.u64(number.cast_unsigned() << 2 | 1),
            CompareTarget::Mod(number) => digest.u64(number.cast_unsigned() << 2 | 2),
            CompareTarget::Lease(number) => digest.u64(number.cast_unsigned() << 2 | 3),
        }
    }
    for ops in [&txn.success, &txn.failure] {
        digest.u64(ops.len() as u64);
        for op in ops {
            match op {
                RequestOp::Put(put) => hash_put(digest, put),
                RequestOp::Txn(inner) => hash_txn(digest, inner),
                other => hash_words(digest, other),
            }
        }
    }
}

fn hash_put(digest: &mut Digest, put: &PutRequest) {
    digest.u8(1);
    digest.bytes(&put.key);
    digest.bytes(&put.value);
    digest.i64(put.lease);
    digest.u8(u8::from(put.prev_kv) | u8::from(put.ignore_value) << 1 | u8::from(put.ignore_lease) << 2);
}

fn hash_key_value(digest: &mut Digest, kv: &KeyValue) {
    digest.bytes(&kv.key);
    digest.bytes(&kv.value);
    for number in [kv.create_revision, kv.mod_revision, kv.version, kv.lease] {
        digest.i64(number);
    }
}

fn hash_response(digest: &mut Digest, response: &Response) {
    let header = response.header();
    digest.u64(header.member_id);
    digest.i64(header.revision);
    digest.u64(header.raft_term);
    match response {
        Response::Put(put) if put.prev_kv.is_none() => digest.u8(1),
        Response::Range(range) => {
            digest.u8(2);
            digest.i64(range.count);
            for kv in &range.kvs {
                digest.bytes(&kv.key);
                digest.bytes(&kv.value);
                digest.i64(kv.mod_revision);
            }
        }
        Response::Watch(watch) => {
            digest.u8(4);
            digest.i64(watch.watch_id);
            digest.u8(u8::from(watch.created) | u8::from(watch.canceled) << 1 | u8::from(watch.fragment) << 2);
            digest.i64(watch.compact_revision);
            digest.str(&watch.cancel_reason);
            digest.u64(watch.events.len() as u64);
            for event in &watch.events {
                digest.u8(event.r#type as u8 | u8::from(event.prev_kv.is_some()) << 1);
                hash_key_value(digest, &event.kv);
                event.prev_kv.iter().for_each(|kv| hash_key_value(digest, kv));
            }
        }
        Response::Snapshot(part) => {
            digest.u8(3);
            digest.u64(part.remaining_bytes);
            digest.bytes(&part.blob);
        }
        Response::Txn(txn) => {
            digest.u8(5);
            hash_txn_answer(digest, txn);
        }
        other => hash_words(digest, other),
    }
}

fn hash_txn_answer(digest: &mut Digest, txn: &TxnResponse) {
    digest.bool(txn.succeeded);
    digest.u64(txn.responses.len() as u64);
    for response in &txn.responses {
        match response {
            ResponseOp::Put(put) if put.prev_kv.is_none() => digest.u8(1),
            ResponseOp::Txn(inner) => hash_txn_answer(digest, inner),
            other => hash_words(digest, other),
        }
    }
}
