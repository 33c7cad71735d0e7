//! The controllers that run inside the server, for CustomResourceDefinitions and APIServices.

use json::{Value, json};

use crate::aggregation::{self, API_SERVICES};
use crate::cleanup::{FINALIZER, prefix};
use crate::custom::DEFINITIONS;
use crate::naming;
use crate::server::state::{Out, Server};
use kube_api::{Object, Resource};
use kube_runtime::client::{Kind, kinds};

impl Server {
    /// Updates the accepted names of all definitions, after one of them has changed.
    pub(super) fn accept_names(&mut self, out: &mut Out) {
        let now = self.clock.stamp(self.now);
        let changed = |(_, definition): (&str, &Object)| {
            let status = naming::status(&self.cache, definition, &now);
            (status != definition["status"]).then(|| definition.with("status", status))
        };
        // One at a time, so that two of them do not get the same name. Its change leads here again.
        let next = self.cache.range(DEFINITIONS, "").find_map(changed);
        if let Some(definition) = next {
            self.start_own_task(kinds::CRDS.update_status(definition), out);
        }
    }

    /// Continues the deletion of the definitions that wait. If one of them may be new, it deletes their objects.
    pub(super) fn clean_up_definitions(&mut self, may_be_new: bool, out: &mut Out) {
        let waits =
            |one: &&Object| one.is_terminating() && one.list("/metadata/finalizers").iter().any(|own| own == FINALIZER);
        let waiting: Vec<Object> =
            self.cache.range(DEFINITIONS, "").map(|(_, one)| one).filter(waits).cloned().collect();
        for definition in waiting {
            let objects: Vec<Object> = self.cache.range(&prefix(&definition), "").map(|(_, one)| one.clone()).collect();
            if objects.is_empty() {
                let others: Value =
                    definition.list("/metadata/finalizers").iter().filter(|own| *own != FINALIZER).cloned().collect();
                let done = definition.edit(|definition| definition["metadata"]["finalizers"] = others);
                self.start_own_task(kinds::CRDS.update(done), out);
            }
            let is_its = |one: &&Resource| one.custom && format!("{}/", one.prefix) == prefix(&definition);
            let Some(kind) = self.resources.iter().find(is_its).map(Kind::of).filter(|_| may_be_new) else { continue };
            for object in objects.iter().filter(|object| !object.is_terminating()) {
                self.start_own_task(kind.delete(object), out);
            }
        }
    }

    /// Whether a change can affect the server of a group.
    pub(super) fn affects_api_services(key: &str) -> bool {
        [API_SERVICES, "/registry/endpointslices/", "/registry/services/specs/"]
            .iter()
            .any(|prefix| key.starts_with(prefix))
    }

    /// Checks whether the servers of other groups are available, and updates their APIServices.
    pub(super) fn check_api_services(&mut self, out: &mut Out) {
        let mut changed = Vec::new();
        for (_, service) in self.cache.range(API_SERVICES, "") {
            let Some((is_available, reason, message)) = aggregation::condition(&self.cache, service) else { continue };
            let status = if is_available { "True" } else { "False" };
            let old = service.list("/status/conditions").iter().find(|condition| condition["type"] == "Available");
            if old.is_some_and(|old| old["status"] == status && old["reason"] == reason) {
                continue;
            }
            let since = old.filter(|old| old["status"] == status).map(|old| old["lastTransitionTime"].clone());
            let since = since.unwrap_or_else(|| self.clock.stamp(self.now).into());
            let condition = json!({ "type": "Available", "status": status, "lastTransitionTime": since,
                "reason": reason, "message": message });
            changed.push(service.edit(|service| service["status"] = json!({ "conditions": [condition] })));
        }
        for service in changed {
            self.start_own_task(kube_runtime::client::kinds::API_SERVICES.update_status(service), out);
        }
    }
}
