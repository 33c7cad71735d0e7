//! Values in etcd that are no objects.

use super::words::on_node;
use super::{notes, show};
use crate::case::Link;
use crate::registry::{NoIdentity, Undecodable};
use protocol::Step;

impl Link for Undecodable {
    fn note(&self) -> Option<&'static str> {
        Some(notes::REGISTRY)
    }

    fn step(&self) -> Step {
        let Self { key, etcdctl } = self;
        let text = format!(
            "The value of {key} in etcd is not an object of its kind, so the API server cannot decode it. Requests that read it \
             fail, including lists, until you delete the key with etcdctl or put a valid value back."
        );
        show(text, format!("{etcdctl} get {key}"))
    }
}

impl Link for NoIdentity {
    fn step(&self) -> Step {
        let Self { node, path } = self;
        let text = format!(
            "The API server reports “no matching prefix” for a value that none of its providers can read. etcd has plain \
             values from before the encryption, which need the provider identity, but {path} lacks it. Add \
             `- identity: {{}}` as the last provider, and restart the API server."
        );
        show(text, on_node(node, &format!("cat {path}")))
    }
}
