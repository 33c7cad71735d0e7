//! Objects by key, for the caches of the API server and of informers (`client-go/tools/cache`, `Store`).

use std::collections::BTreeMap;
use std::hash::Hasher;
use std::ops::Bound;
use std::sync::Arc;

use hashbrown::HashTable;
use rustc_hash::FxHasher;

use kube_api::Object;

/// An ordered map that finds a key by its hash. Keys have long common prefixes, so each comparison in a tree is slow.
#[derive(Clone, Debug, Default)]
pub struct Store {
    slots: Vec<Option<(Arc<str>, Object)>>,
    /// The empty slots.
    free: Vec<usize>,
    by_hash: HashTable<usize>,
    /// All iteration uses this, so the hashes do not affect the simulation.
    by_key: BTreeMap<Arc<str>, usize>,
}

fn hash(key: &str) -> u64 {
    let mut hasher = FxHasher::default();
    hasher.write(key.as_bytes());
    hasher.finish()
}

fn key_at(slots: &[Option<(Arc<str>, Object)>], at: usize) -> &str {
    slots[at].as_ref().map_or("", |(key, _)| key)
}

impl Store {
    pub fn len(&self) -> usize {
        self.by_hash.len()
    }

    pub fn is_empty(&self) -> bool {
        self.by_hash.is_empty()
    }

    fn find(&self, key: &str) -> Option<usize> {
        self.by_hash.find(hash(key), |at| key_at(&self.slots, *at) == key).copied()
    }

    pub fn get(&self, key: &str) -> Option<&Object> {
        self.slots[self.find(key)?].as_ref().map(|(_, object)| object)
    }

    /// Stores an object. Returns the stored key, which others can share, and the previous object.
    pub fn insert(&mut self, key: &str, object: Object) -> (Arc<str>, Option<Object>) {
        if let Some((key, old)) = self.find(key).and_then(|at| self.slots[at].as_mut()) {
            return (Arc::clone(key), Some(std::mem::replace(old, object)));
        }
        let at = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() - 1
        });
        let key: Arc<str> = key.into();
        self.slots[at] = Some((Arc::clone(&key), object));
        self.by_hash.insert_unique(hash(&key), at, |at| hash(key_at(&self.slots, *at)));
        self.by_key.insert(Arc::clone(&key), at);
        (key, None)
    }

    pub fn remove(&mut self, key: &str) -> Option<(Arc<str>, Object)> {
        let at = self.by_key.remove(key)?;
        self.by_hash.find_entry(hash(key), |known| *known == at).ok()?.remove();
        self.free.push(at);
        self.slots[at].take()
    }

    /// The keys and objects from a key on, in the order of the keys.
    pub fn from<'a>(&'a self, first: Bound<&str>) -> impl Iterator<Item = (&'a Arc<str>, &'a Object)> + use<'a> {
        let range = self.by_key.range::<str, _>((first, Bound::Unbounded));
        range.filter_map(|(key, at)| Some((key, &self.slots[*at].as_ref()?.1)))
    }

    /// All keys and objects, in the order of the keys.
    pub fn iter(&self) -> impl Iterator<Item = (&Arc<str>, &Object)> {
        self.from(Bound::Unbounded)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn store_behaves_like_an_ordered_map() {
        let (mut store, mut model) = (Store::default(), BTreeMap::<String, Object>::new());
        let mut random = sim::Random::new(1);
        for step in 0..3_000 {
            let (key, object) = (format!("dev/{}", random.below(60)), Object::from(json!(step)));
            match random.below(3) {
                0 => assert_eq!(store.remove(&key).map(|(_, old)| old), model.remove(&key)),
                _ => assert_eq!(store.insert(&key, object.clone()).1, model.insert(key.clone(), object)),
            }
            assert_eq!((store.get(&key), store.len()), (model.get(&key), model.len()));
            let later = store.from(Bound::Included(&key)).map(|(key, object)| (&**key, object));
            assert!(later.eq(model.range(key.clone()..).map(|(key, object)| (key.as_str(), object))));
        }
        assert!(store.slots.len() <= 60, "empty slots are used again");
    }
}
