//! What a value that cannot be read does to requests and watches.

use json::json;

use crate::codec::{Owner, internal_type};
use crate::outages::{Outage, STALL};
use crate::read;
use crate::server::reply::end_watch;
use crate::server::state::{Out, Server};
use kube_api::{Reason, Request, Resource, Status, Verb};

fn key_prefix(resource: &Resource) -> String {
    format!("{}/", resource.prefix)
}

impl Server {
    /// The error of a request that such a value stops.
    pub(super) fn storage_failure(&self, request: &Request, resource: &Resource) -> Option<Status> {
        if self.outages.0.is_empty() && self.cache.unreadable.is_empty() {
            return None;
        }

        let is_cached = !read::needs_current_revision(request);
        match (&request.verb, self.outages.at(&key_prefix(resource))) {
            (Verb::Create, _) if request.subresource.is_empty() => None,
            (Verb::Get | Verb::List | Verb::Watch, Some(Outage::Stalled { .. })) if is_cached => None,
            (Verb::Watch, Some(Outage::Stalled { revision, .. })) => {
                Some(read::too_large(self.cache.revision(), revision))
            }
            (Verb::Watch, _) => self.not_initialized(resource),
            (Verb::List, _) if is_cached && request.options.limit == 0 => self.not_initialized(resource),
            (Verb::List | Verb::DeleteCollection, _) => self.list_failure(request, resource),
            _ => {
                let error = self.cache.unreadable.at(&resource.key(&request.namespace, &request.name))?;
                Some(error.status(error.message()))
            }
        }
    }

    fn list_failure(&self, request: &Request, resource: &Resource) -> Option<Status> {
        // A list of one name only reads its key.
        let selector = read::selector(request).ok()?;
        if let Some(name) = selector.required("metadata.name")
            && resource.is_namespaced() != request.namespace.is_empty()
        {
            let key = resource.key(&request.namespace, name);
            return self.cache.unreadable.at(&key).map(|error| error.status(error.list_message(&key)));
        }

        let (key, error) = self.cache.unreadable.first_below(&read::prefix(request, resource))?;
        Some(error.status(error.list_message(key)))
    }

    fn not_initialized(&self, resource: &Resource) -> Option<Status> {
        let message = format!("storage is (re)initializing: {}", self.cache_error(resource)?);
        Some(Status { reason: Reason::TooManyRequests, message, details: json!({ "retryAfterSeconds": 1 }) })
    }

    /// Why the cache of a resource cannot be filled.
    fn cache_error(&self, resource: &Resource) -> Option<String> {
        let (key, error) = self.cache.unreadable.first_below(&key_prefix(resource))?;
        let listed = match resource.custom {
            true => format!("{}, Kind={}", resource.api_version(), resource.kind),
            false => format!("*{}", internal_type(resource)),
        };
        Some(format!("failed to list {listed}: {}", error.list_message(key)))
    }

    fn log_cache_error(&mut self, prefix: &str) {
        if let Some(resource) = self.resources.iter().find(|resource| key_prefix(resource) == prefix)
            && let Some(why) = self.cache_error(resource)
        {
            let name = resource.qualified();
            let text = format!("cacher ({name}): unexpected ListAndWatch error: {why}; reinitializing...");
            self.errors.push(("cacher.go:482", text));
        }
    }

    /// Finds the outages after a list of all objects.
    pub(super) fn find_outages(&mut self, is_first: bool) {
        let earlier = std::mem::take(&mut self.outages);
        let prefixes: Vec<String> = self.resources.iter().map(key_prefix).collect();

        for prefix in prefixes {
            if self.cache.unreadable.first_below(&prefix).is_some() && self.outages.at(&prefix).is_none() {
                let was_listed = !is_first && earlier.at(&prefix) != Some(Outage::NeverListed);
                self.log_cache_error(&prefix);
                self.outages.0.push((prefix, if was_listed { Outage::Down } else { Outage::NeverListed }));
            }
        }
    }

    /// Stalls the watches of a resource if the cache could not read this new value.
    pub(super) fn stall_if_unreadable(&mut self, key: &str, revision: i64) {
        if let Some(error) = self.cache.unreadable.at(key)
            && let Some(owner) = Owner::of(key)
            && self.outages.at(key).is_none()
        {
            let text = format!("failed to prepare current and previous objects: {}", error.message());
            self.errors.push(("watcher.go:573", text));
            self.outages.0.push((owner.prefix(), Outage::Stalled { revision: revision - 1, until: self.now + STALL }));
        }
    }

    /// Ends the watches whose stall is over, and the outages whose values are repaired.
    pub(super) fn advance_outages(&mut self, out: &mut Out) {
        for (prefix, mut outage) in std::mem::take(&mut self.outages.0) {
            if matches!(outage, Outage::Stalled { until, .. } if until <= self.now) {
                for watcher in self.watchers.take_below(&prefix) {
                    out.with_cause(watcher.cause, |out| end_watch(watcher.caller, out));
                }
                self.log_cache_error(&prefix);
                outage = Outage::Down;
            }

            if matches!(outage, Outage::Stalled { .. }) || self.cache.unreadable.first_below(&prefix).is_some() {
                self.outages.0.push((prefix, outage));
            }
        }
    }
}
