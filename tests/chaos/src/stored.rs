//! The stored objects.

use std::collections::BTreeMap;
use std::rc::Rc;

use json::Value;
use world::World;

/// An object, with accessors for common fields.
pub struct Object {
    /// The revision at which it was written.
    pub revision: i64,
    pub value: Value,
}

impl Object {
    pub fn text(&self, pointer: &str) -> &str {
        self.value.at(pointer).text()
    }

    pub fn number(&self, pointer: &str) -> i64 {
        self.value.pointer(pointer).and_then(Value::as_i64).unwrap_or_default()
    }

    pub fn list(&self, pointer: &str) -> &[Value] {
        self.value.at(pointer).items()
    }

    /// `namespace/name`, or the name of an object without a namespace.
    pub fn place(&self) -> String {
        let name = self.text("/metadata/name");
        match self.text("/metadata/namespace") {
            "" => name.to_owned(),
            namespace => format!("{namespace}/{name}"),
        }
    }

    pub fn uid(&self) -> &str {
        self.text("/metadata/uid")
    }

    pub fn is_terminating(&self) -> bool {
        self.value.pointer("/metadata/deletionTimestamp").is_some()
    }

    /// Whether it is a pod that has finished.
    pub fn is_over(&self) -> bool {
        matches!(self.text("/status/phase"), "Succeeded" | "Failed")
    }

    /// The status of a condition.
    pub fn condition(&self, kind: &str) -> &str {
        let of_kind = self.list("/status/conditions").iter().find(|condition| condition["type"] == kind);
        of_kind.and_then(|condition| condition["status"].as_str()).unwrap_or_default()
    }
}

/// The objects of a folder, parsed once for each of their revisions: a run checks them five times a second, and parsing
/// is most of the work.
#[derive(Default)]
pub struct Cache(BTreeMap<Vec<u8>, Rc<Object>>);

impl Cache {
    /// All objects in a folder of `/registry`. Invalid ones are skipped.
    pub fn read(&mut self, world: &World, folder: &str) -> Vec<Rc<Object>> {
        let mut before = std::mem::take(&mut self.0);
        for kv in world.stored(&format!("/registry/{folder}/")) {
            let known = before.remove(&*kv.key).filter(|object| object.revision == kv.mod_revision);
            let parse = || json::from_slice(&kv.value).ok();
            let object = known.or_else(|| Some(Rc::new(Object { revision: kv.mod_revision, value: parse()? })));
            self.0.extend(object.map(|object| (kv.key.to_vec(), object)));
        }
        self.0.values().cloned().collect()
    }
}

/// All objects in a folder of `/registry`, for a caller that reads them once.
pub fn all(world: &World, folder: &str) -> Vec<Rc<Object>> {
    Cache::default().read(world, folder)
}
