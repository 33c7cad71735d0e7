//! Calls conversion webhooks. A request first has the stored objects converted that it needs, and is then processed again.
//! A change is converted to the storage version just before it is stored.

use crate::cache::Cache;
use crate::change::{Change, ChangeResponse};
use crate::conversion::{Call, definition};
use crate::server::state::{Out, Server};
use crate::task::Caller;
use crate::{custom, read};
use kube_api::{EventKind, Object, Request, Resource, Verb};

/// The stored objects that a request reads.
fn stored_objects(cache: &Cache, request: &Request, resource: &Resource) -> Vec<Object> {
    match request.verb {
        Verb::Create => Vec::new(),
        Verb::List | Verb::DeleteCollection => {
            let page = read::select(cache, request, resource);
            page.into_iter().flat_map(|page| page.objects).cloned().collect()
        }
        Verb::Watch => {
            let events = read::open(cache, request, resource).into_iter().flat_map(|opened| opened.events);
            events.filter(|(kind, _)| *kind != EventKind::Bookmark).map(|(_, object)| object).collect()
        }
        _ => cache.get(&resource.key(&request.namespace, &request.name)).into_iter().cloned().collect(),
    }
}

impl Server {
    /// Has the stored objects converted that a request still needs in its version. Returns whether there are any.
    pub(super) fn convert_stored(&mut self, number: u64, resource: &Resource, out: &mut Out) -> bool {
        let Some(definition) = definition(&self.cache, resource) else { return false };
        let Some(task) = self.tasks.get(&number) else { return false };
        // Informers only use the metadata. The controllers wait for all of them, so a broken webhook would stop them.
        if task.request.verb == Verb::Watch && matches!(task.caller, Caller::Component { .. }) {
            return false;
        }
        let version = resource.api_version();
        let mut objects = stored_objects(&self.cache, &task.request, resource);
        objects.retain(|object| object["apiVersion"] != version && task.conversions.find(object).is_none());
        if objects.is_empty() {
            return false;
        }
        let call = Call::new(definition, objects, version);
        self.call_converter(number, call, out);
        true
    }

    /// Stores a change in the storage version of its resource. The client gets the version that it has sent.
    pub(super) fn store_converted(&mut self, number: u64, mut change: Change, resource: &Resource, out: &mut Out) {
        let Some(value) = change.value.clone() else { return self.store(number, change, out) };
        let version = custom::storage_version(&self.cache, resource).filter(|version| value["apiVersion"] != *version);
        let stored = match (&version, resource.strategy.conversion) {
            (Some(version), _) => value.with("apiVersion", version.as_str().into()),
            (None, Some(conversion)) => (conversion.to_stored)(&value).into(),
            (None, None) => return self.store(number, change, out),
        };
        change.response = match change.response {
            ChangeResponse::Stored => ChangeResponse::InVersion(value.clone(), None),
            ChangeResponse::Scale(paths) => ChangeResponse::InVersion(value.clone(), Some(paths)),
            other => other,
        };
        match definition(&self.cache, resource).zip(version) {
            Some((definition, version)) => {
                let call = Call { change: Some(change), ..Call::new(definition, vec![value], version) };
                self.call_converter(number, call, out);
            }
            None => self.store(number, Change { value: Some(stored), ..change }, out),
        }
    }

    fn call_converter(&mut self, number: u64, call: Call, out: &mut Out) {
        if let Err(why) = self.call_webhook(number, &call.client(), &call.review(number), out) {
            self.finish(number, Err(call.error(&format!("failed: {why}"))), out);
        } else if let Some(task) = self.tasks.get_mut(&number) {
            task.conversions.call = Some(Box::new(call));
        }
    }
}
