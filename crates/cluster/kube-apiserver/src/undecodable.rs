//! Plain text that somebody has put at the key of an object. Requests that have to read it from etcd fail.

use std::collections::BTreeMap;

use etcd::rpc::KeyValue;

/// How JSON, Protobuf and encrypted values begin.
const FORMATS: [&str; 3] = ["{", "k8s\0", "k8s:enc:"];

/// The keys with such values, each with the decoder's error.
#[derive(Clone, Debug, Default)]
pub(super) struct Undecodable(BTreeMap<String, String>);

impl Undecodable {
    /// Takes note of a value that is not an object.
    pub(super) fn add(&mut self, kv: &KeyValue) {
        if let Some(message) = decoding_error(&kv.value.to_lossy()) {
            self.0.insert(kv.key.to_lossy(), message);
        }
    }

    pub(super) fn remove(&mut self, key: &str) {
        self.0.remove(key);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn error_at(&self, key: &str) -> Option<&String> {
        self.0.get(key)
    }

    /// The error of the first key with this prefix.
    pub(super) fn error_below(&self, prefix: &str) -> Option<&String> {
        self.0.iter().find(|(key, _)| key.starts_with(prefix)).map(|(_, message)| message)
    }
}

/// The real server also accepts YAML, and then tries the value as base64. It reports the error of that last attempt.
fn decoding_error(text: &str) -> Option<String> {
    if FORMATS.iter().any(|start| text.trim_start().starts_with(start))
        || yaml::documents(text).is_ok_and(|documents| documents.iter().all(json::Value::is_object))
    {
        return None;
    }
    Some(kube_api::json_words::base64_error(text).unwrap_or_else(|| "yaml: invalid leading UTF-8 octet".into()))
}
