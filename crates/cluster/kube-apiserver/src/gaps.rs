//! The changes under `/registry` whose effect differs from that on a real API server.

use etcd::rpc::{PutRequest, Request, RequestOp, TxnRequest};

use crate::codec::{Owner, has_other_version};
use kube_api::Object;

/// The keys that the real server's repair controller keeps consistent.
const ADDRESSES: [&str; 2] = ["/registry/services/specs", "/registry/ipaddresses"];

/// What Kubarium does differently after a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistryGap {
    Unreadable,
    Misplaced,
    OtherVersion,
    Addresses,
    Custom,
}

impl RegistryGap {
    /// The first gap that a request to etcd meets.
    pub fn of(request: &Request) -> Option<Self> {
        match request {
            Request::Put(put) => Self::of_put(put),
            Request::DeleteRange(deletion) => Self::of_key(&deletion.key.to_lossy()),
            Request::Txn(txn) => Self::of_txn(txn),
            _ => None,
        }
    }

    fn of_txn(txn: &TxnRequest) -> Option<Self> {
        txn.success.iter().chain(&txn.failure).find_map(|operation| match operation {
            RequestOp::Put(put) => Self::of_put(put),
            RequestOp::DeleteRange(deletion) => Self::of_key(&deletion.key.to_lossy()),
            _ => None,
        })
    }

    fn of_key(key: &str) -> Option<Self> {
        ADDRESSES.iter().any(|prefix| key.starts_with(prefix)).then_some(Self::Addresses)
    }

    fn of_put(put: &PutRequest) -> Option<Self> {
        let key = put.key.to_lossy();
        let owner = Owner::of(&key).filter(|_| !put.ignore_value)?;
        let Ok(object) = owner.decode(&put.value, None).map(Object::from) else { return Some(Self::Unreadable) };

        match owner {
            _ if owner.names_in(&key) != (object.namespace(), object.name()) => Some(Self::Misplaced),
            Owner::BuiltIn(resource) if has_other_version(resource, &put.value) => Some(Self::OtherVersion),
            Owner::Custom { .. } => Some(Self::Custom),
            Owner::BuiltIn(_) => Self::of_key(&key),
        }
    }

    pub fn notice(self) -> &'static str {
        match self {
            Self::Unreadable => {
                "If the API server cannot read this value, lists and watches of its kind fail until you delete the key. \
                 Kubarium's server still authorizes and admits other requests as usual, while a real one may refuse \
                 them, or fail its next start. Its error for damaged Protobuf can have other words, too."
            }
            Self::Misplaced => {
                "The API server does not find the key's name and namespace in this value. Kubarium lists one object for \
                 each key, while a real server's cache goes by the names in the values, so its lists can lose an object \
                 or keep an old one."
            }
            Self::OtherVersion => {
                "Kubarium reads this value as if it had the current API version, while a real API server converts its \
                 fields; use the apiVersion that kubectl shows."
            }
            Self::Custom => {
                "Kubarium does not compare the kind in this value with that of its CustomResourceDefinition; if they \
                 differ, a real API server can answer differently."
            }
            Self::Addresses => {
                "Kubarium does not repair IPAddress objects after you change them or their Services in etcd, while a real \
                 API server does; create or delete them with kubectl."
            }
        }
    }
}
