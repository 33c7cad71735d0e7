//! Finds the Services that have failed their customers since a step began.

use crate::cluster::registry::{self, object};
use crate::{World, traffic};
use etcd::rpc::KeyValue;
use protocol::comparison::ServiceOutage;
use std::collections::BTreeSet;

const ENDPOINTS: &str = "/registry/services/endpoints/";

/// From where on the outages of Services count.
pub struct Origin {
    pub at: u64,
    pub revision: i64,
    /// The failed requests of a lesson's visitors until then.
    pub failed: u64,
}

/// Those that had a ready pod at the beginning, and have since lost all pods or failed the visitors of the lesson.
pub(super) fn since(world: &World, beginning: &World, origin: &Origin) -> Vec<ServiceOutage> {
    let mut outages = Vec::new();
    for key in emptied(world, beginning, origin) {
        let Some((namespace, name)) = key[ENDPOINTS.len()..].split_once('/') else { continue };
        let failed = failed_requests(world, &format!("/registry/services/specs/{namespace}/{name}"), origin.at);
        outages.push(ServiceOutage { namespace: namespace.to_owned(), name: name.to_owned(), was_empty: true, failed });
    }

    // The nodes only remember their latest requests, but those of a lesson's visitors are all counted.
    if let Some(visitors) = &world.visitors {
        let (namespace, name) = (visitors.load.namespace.clone(), visitors.load.service.clone());
        let failed = visitors.failed(world).saturating_sub(origin.failed);
        match outages.iter_mut().find(|outage| outage.namespace == namespace && outage.name == name) {
            Some(outage) => outage.failed = failed,
            None if failed > 0 => outages.push(ServiceOutage { namespace, name, was_empty: false, failed }),
            None => {}
        }
    }
    outages
}

/// The keys of the Endpoints that have listed no pod at some revision. They also list pods that are not ready, so a pod
/// that crashes by itself does not count.
fn emptied(world: &World, beginning: &World, origin: &Origin) -> BTreeSet<String> {
    let is_empty = |pair: &KeyValue| object(&pair.value).is_some_and(|it| it.list("/subsets").is_empty());
    let was_serving = |key: &String| {
        let endpoints = stored_object(beginning, key);
        endpoints.is_some_and(|it| it.list("/subsets").iter().any(|subset| !subset["addresses"].items().is_empty()))
    };

    let Some(store) = registry::store(&world.cluster) else { return BTreeSet::new() };
    let versions = store.records_since(origin.revision + 1).filter(|record| !record.tombstone).map(|record| &record.kv);
    let empty = versions.filter(|pair| pair.key.starts_with(ENDPOINTS.as_bytes()) && is_empty(pair));
    empty.map(|pair| String::from_utf8_lossy(&pair.key).into_owned()).filter(was_serving).collect()
}

/// The failed requests to the Service with this key since a world time, apart from those of the learner's commands.
fn failed_requests(world: &World, key: &str, since: u64) -> u64 {
    let Some(service) = stored_object(world, key) else { return 0 };
    let has_failed = |request: &&traffic::Request<'_>| matches!(request.outcome(world.now()), Some((_, Err(_))));

    let requests = traffic::requests(&world.cluster, since);
    let of_visitors = requests.iter().filter(|request| request.first.passage.command == 0 && request.is_for(&service));
    of_visitors.filter(has_failed).count() as u64
}

fn stored_object(world: &World, key: &str) -> Option<kube_api::Object> {
    let found = world.stored(key).into_iter().find(|pair| pair.key.as_slice() == key.as_bytes())?;
    object(&found.value)
}

impl World {
    /// The Services that have failed their customers since `beginning`, which is a fork from the time of `origin`.
    pub fn outages(&self, beginning: &World, origin: &Origin) -> Vec<ServiceOutage> {
        self.supervision.map(|supervision| (supervision.visiting.outages)(self, beginning, origin)).unwrap_or_default()
    }
}
