//! Values in etcd that are no objects.

use super::{notes, show};
use crate::case::Link;
use crate::registry::Undecodable;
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
