//! Creates the required objects in an empty cluster, and restores them if they are deleted.

use json::Value;

use crate::bootstrap::{
    RequiredObject, api_services, config_maps, flows, namespaces, priority_classes, rbac, services,
};
use crate::server::state::{Out, Server};
use crate::task::Caller;
use kube_api::{Request, Resource, User, Verb};

/// How often missing namespaces and the settings of priority and fairness are restored, in heartbeats: every minute.
const RARELY: i64 = 6;

/// The prefix of the servers' keys, which end with their addresses.
pub(super) const MASTER_LEASES: &str = "/registry/masterleases/";

impl Server {
    /// Creates the missing objects at the start.
    pub(super) fn set_up(&mut self, out: &mut Out) {
        let at = self.clock.stamp(self.now);
        let mut wanted = namespaces();
        wanted.extend(rbac::objects());
        wanted.extend(flows::objects());
        wanted.extend(priority_classes());
        wanted.extend(self.maintained_objects());
        wanted.extend(api_services(&self.resources, &at));
        self.ensure_all(wanted, out);
    }

    /// Creates deleted objects again, with each heartbeat. Roles, priority classes and APIServices only return with the
    /// next start of the server.
    pub(super) fn restore(&mut self, beat: i64, out: &mut Out) {
        let is_rare = beat % RARELY == 0;
        // The objects are only generated to create them. Usually, none is missing.
        let keys = &self.restored[usize::from(is_rare)];
        if !keys.is_empty() && keys.iter().all(|key| self.cache.get(key).is_some()) {
            return;
        }
        let mut wanted = self.maintained_objects();
        if is_rare {
            wanted.extend(namespaces());
            wanted.extend(flows::objects());
        }
        let key = |(group, plural, namespace, body): &RequiredObject| {
            Some(self.find(group, plural)?.key(namespace, name_of(body)))
        };
        self.restored[usize::from(is_rare)] = wanted.iter().filter_map(key).collect();
        self.ensure_all(wanted, out);
    }

    fn find(&self, group: &str, plural: &str) -> Option<&Resource> {
        self.resources.iter().find(|resource| resource.plural == plural && resource.group == group)
    }

    /// The objects that controllers of the server maintain while it is running.
    fn maintained_objects(&self) -> Vec<RequiredObject> {
        let mut wanted = services(&self.live_servers(), &self.config.service_cidr, self.config.own_node_port);
        wanted.extend(config_maps(&self.clock.stamp(self.now)));
        wanted
    }

    fn ensure_all(&mut self, wanted: Vec<RequiredObject>, out: &mut Out) {
        for (group, plural, namespace, body) in wanted {
            self.ensure(group, plural, &namespace, body, out);
        }
    }

    fn ensure(&mut self, group: &'static str, plural: &'static str, namespace: &str, body: Value, out: &mut Out) {
        let Some(resource) = self.find(group, plural) else { return };
        if self.cache.get(&resource.key(namespace, name_of(&body))).is_some() {
            return;
        }
        let request = Request {
            user: User::new("system:apiserver", vec!["system:masters".into()]).into(),
            agent: "kube-apiserver".into(),
            verb: Verb::Create,
            group: resource.group.clone(),
            version: resource.version.clone(),
            resource: resource.plural.clone(),
            subresource: "".into(),
            namespace: namespace.to_owned().into(),
            name: "".into(),
            options: Default::default(),
            body: Some(body.into()),
        };
        self.start_task(Caller::Inside, request.into(), out);
    }

    /// The addresses of all live servers: this one, and those whose keys still exist.
    pub(super) fn live_servers(&self) -> Vec<String> {
        let own = self.config.address.as_str();
        let others = self.cache.range(MASTER_LEASES, "").map(|(key, _)| &key[MASTER_LEASES.len()..]);
        let mut addresses: Vec<String> =
            others.filter(|address| *address != own).chain([own]).map(str::to_owned).collect();
        addresses.sort_unstable();
        addresses
    }
}

fn name_of(body: &Value) -> &str {
    body["metadata"]["name"].text()
}
