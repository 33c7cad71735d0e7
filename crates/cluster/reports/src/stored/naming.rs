//! Finds out whether the names of a cluster's objects need their namespaces.

use etcd::store::{KeyRange, RangeOptions, Store};
use protocol::naming::Naming;

/// The folders of the objects that make a namespace appear in the diagram.
const FOLDERS: [&str; 5] = ["pods/", "deployments/", "statefulsets/", "daemonsets/", "jobs/"];

/// The naming for the workloads in a store, together with objects in some `other` namespaces.
#[inline(never)] // It stays out of the first download.
pub(crate) fn naming<'a>(store: &Store, other: impl IntoIterator<Item = &'a str>) -> Naming {
    let mut namespaces: Vec<String> = other.into_iter().map(str::to_owned).collect();
    for folder in FOLDERS {
        let prefix = format!("/registry/{folder}");
        // The character after the slash ends the folder.
        let range =
            KeyRange::new(&prefix.as_str().into(), &format!("{}0", prefix.trim_end_matches('/')).as_str().into());
        let Ok(found) = store.range(&range, RangeOptions::default()) else { continue };
        let paths = found.kvs.iter().filter_map(|pair| str::from_utf8(&pair.key).ok()?.strip_prefix(&prefix));
        let mut own: Vec<&str> = paths.filter_map(|path| Some(path.split_once('/')?.0)).collect();
        own.dedup();
        namespaces.extend(own.into_iter().map(str::to_owned));
    }
    Naming::among(namespaces.iter().map(String::as_str))
}
