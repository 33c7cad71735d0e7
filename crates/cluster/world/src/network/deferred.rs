//! Encodes the objects in a response of etcd as Protobuf when it reaches one of your programs; see
//! [`kube_api::stored`].

use crate::WorldSetup;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use etcd::rpc::{KeyValue, Response, ResponseOp, TxnResponse};
use kube_api::stored::{deferred, encoded};
use machine_api::Arrival;

/// What precedes a value in a response of the JSON gateway.
const VALUE: &str = "\"value\":\"";

/// Encodes the deferred values in a message from a member.
pub(crate) fn encode(arrival: &mut Arrival, setup: &WorldSetup) {
    let (Arrival::Answer { result: Ok(response), .. } | Arrival::Item { response, .. }) = arrival else { return };
    match response {
        net::Response::Etcd(Response::Range(range)) if setup.reads_objects_as_json => {
            range.kvs.iter_mut().for_each(pair_as_json)
        }
        net::Response::Etcd(Response::Range(range)) => range.kvs.iter_mut().for_each(pair),
        net::Response::Etcd(Response::Put(put)) => put.prev_kv.iter_mut().for_each(pair),
        net::Response::Etcd(Response::DeleteRange(deletion)) => deletion.prev_kvs.iter_mut().for_each(pair),
        net::Response::Etcd(Response::Txn(txn)) => transaction(txn),
        net::Response::Etcd(Response::Watch(watch)) => {
            watch.events.iter_mut().flat_map(|event| event.prev_kv.iter_mut().chain([&mut event.kv])).for_each(pair);
        }
        net::Response::Http(page) => {
            if let Ok(text) = str::from_utf8(&page.body) {
                let parts = text.split(VALUE).map(|part| in_base64(part).unwrap_or_else(|| part.to_owned()));
                page.body = parts.collect::<Vec<_>>().join(VALUE).into();
            }
        }
        _ => {}
    }
}

fn pair(kv: &mut KeyValue) {
    if let Some(value) = encoded(&kv.value) {
        kv.value = value.into();
    }
}

fn pair_as_json(kv: &mut KeyValue) {
    let decoded = || kube_api::protobuf::read(&kv.value).map(|object| object.to_text().into_bytes());
    if let Some(value) = deferred(&kv.value).map(<[u8]>::to_vec).or_else(decoded) {
        kv.value = value.into();
    }
}

fn transaction(txn: &mut TxnResponse) {
    for response in &mut txn.responses {
        match response {
            ResponseOp::Range(range) => range.kvs.iter_mut().for_each(pair),
            ResponseOp::Put(put) => put.prev_kv.iter_mut().for_each(pair),
            ResponseOp::DeleteRange(deletion) => deletion.prev_kvs.iter_mut().for_each(pair),
            ResponseOp::Txn(inner) => transaction(inner),
        }
    }
}

/// Encodes the value with which a part of a JSON text begins.
fn in_base64(text: &str) -> Option<String> {
    let (value, rest) = text.split_once('"')?;
    Some(format!("{}\"{rest}", STANDARD.encode(encoded(&STANDARD.decode(value).ok()?)?)))
}
