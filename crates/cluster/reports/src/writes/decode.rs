//! Makes the binary values of Kubernetes readable.

use etcd::Bytes;
use etcd::rpc::KeyValue;
use etcd::store::{KeyRange, RangeOptions};
use protocol::help::Tip;
use protocol::writes::{Decoded, Encoding, KeyVersion, Undecodable};
use world::World;
use world::records::writes::encoding;

/// An object as it was stored at a revision.
#[inline(never)] // It stays out of the first download.
pub fn decode(world: &World, version: KeyVersion) -> Decoded {
    let yaml = value_at(world, &version).ok_or(Undecodable::Gone).and_then(|value| {
        if encoding(&value) == Encoding::Encrypted {
            return Err(Undecodable::Encrypted);
        }
        let mut object = kube_api::stored::read(&value).ok_or(Undecodable::NotAnObject)?;
        // As in `kubectl get -o yaml`.
        if let Some(metadata) = object.get_mut("metadata").and_then(json::Value::as_object_mut) {
            metadata.remove("managedFields");
        }
        object.sort_all_objects();
        Ok(yaml::write(&object))
    });
    Decoded { version, yaml }
}

fn value_at(world: &World, KeyVersion { key, revision }: &KeyVersion) -> Option<Bytes> {
    let read = || world.etcd_calls().binary_value(key.as_bytes(), *revision);
    let recorded = || {
        let writes = world.write_log().of_kubernetes()?;
        let after = writes.find(key.as_bytes(), *revision).and_then(|write| write.after.clone());
        after.or_else(|| writes.find(key.as_bytes(), revision.checked_add(1)?)?.before.clone())
    };
    let stored = || {
        let options = RangeOptions { revision: *revision, ..RangeOptions::default() };
        let found =
            world::cluster::registry::store(world.cluster())?.range(&KeyRange::single(&key.as_str().into()), options);
        Some(found.ok()?.kvs.pop()?.value)
    };
    read().or_else(recorded).or_else(stored)
}

/// The tip for a line that has printed the bytes of some objects; `None` without any.
pub fn binary_tip(pairs: &[&KeyValue]) -> Option<Tip> {
    let mut binaries: Vec<KeyVersion> = Vec::new();
    for pair in pairs.iter().filter(|pair| encoding(&pair.value) == Encoding::Protobuf) {
        let version = KeyVersion { key: pair.key.to_lossy(), revision: pair.mod_revision };
        if !binaries.contains(&version) {
            binaries.push(version);
        }
    }

    let format = "protobuf, the binary format in which Kubernetes stores most objects";
    let text = match &binaries[..] {
        [] => {
            let key = pairs.last()?.key.to_lossy();
            format!("The value of `{key}` is encrypted, so only an API server with the right key can read it.")
        }
        [only] => format!("The value of `{}` is {format}.", only.key),
        _ => format!("These values are {format}."),
    };
    Some(Tip { text, binaries, ..Tip::default() })
}
