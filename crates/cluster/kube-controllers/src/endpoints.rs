//! Maintains the deprecated `Endpoints` of Services (`pkg/controller/endpoint`).

use crate::controller::{Call, Controller, Plan, View};
use crate::services::{self, Port};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Key, kinds, split};
use kube_types::{EndpointPort, Typed};
use sorted::SortedMap;

pub(super) static CONTROLLER: Controller = Controller {
    account: "endpoint-controller",
    kind: "Service",
    workers: 5,
    seeds: &[],
    enqueue: |view, change, enqueued| services::enqueue(view, change, &kinds::ENDPOINTS, enqueued),
    sync,
};

const TRIGGER: &str = "endpoints.kubernetes.io/last-change-trigger-time";
const MANAGED_BY: &str = "endpoints.kubernetes.io/managed-by";
const HEADLESS: &str = "service.kubernetes.io/headless";

fn sync(view: &mut View, key: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(key);
    let stored = view.client.cache(&kinds::ENDPOINTS).get(namespace, name);
    let Some(service) = view.client.cache(&kinds::SERVICES).get(namespace, name) else {
        if let Some(stored) = stored.filter(|stored| stored.label(MANAGED_BY).is_some()) {
            plan.then(kinds::ENDPOINTS.delete(stored));
        }
        return plan;
    };
    if !services::has_selector(service) || service.as_service().spec().r#type() == "ExternalName" {
        return plan;
    }
    plan.scanned(view.client.cache(&kinds::PODS).len());
    let subsets = subsets(view, service);
    let mut labels = service.object_meta().labels().json().clone();
    labels[MANAGED_BY] = "endpoint-controller".into();
    if service.as_service().spec().cluster_ip() == "None" {
        labels[HEADLESS] = "".into();
    }
    let same = |stored: &Object| {
        stored.as_endpoints().subsets().as_slice() == subsets && *stored.object_meta().labels().json() == labels
    };
    if stored.is_some_and(same) {
        return plan;
    }
    let trigger = services::trigger_time(view, &Key::from(key));
    let build = |endpoints: &mut Value| {
        endpoints["metadata"]["labels"] = labels.clone();
        match &trigger {
            Some(time) => endpoints["metadata"]["annotations"][TRIGGER] = time.as_str().into(),
            None => {
                if let Some(annotations) = endpoints.pointer_mut("/metadata/annotations").and_then(Value::as_object_mut)
                {
                    annotations.remove(TRIGGER);
                }
            }
        }
        if !subsets.is_empty() {
            endpoints["subsets"] = subsets.clone().into();
        } else if let Some(fields) = endpoints.as_object_mut() {
            fields.remove("subsets");
        }
    };
    let request = match stored {
        Some(stored) => kinds::ENDPOINTS.update(stored.edit(build)),
        None => {
            let mut endpoints = json!({ "kind": "Endpoints", "apiVersion": "v1",
                "metadata": { "name": name, "namespace": namespace } });
            build(&mut endpoints);
            kinds::ENDPOINTS.create(endpoints)
        }
    };
    plan.step(vec![Call::new(request)]);
    plan
}

/// The ready and unready addresses, grouped by their ports.
fn subsets(view: &View, service: &Object) -> Vec<Value> {
    let publish_all = service.as_service().spec().publish_not_ready_addresses();
    // By the JSON of the ports: ready addresses, unready ones, and the ports.
    type Subset = (SortedMap<String, Value>, SortedMap<String, Value>, Vec<Value>);
    let mut subsets: SortedMap<String, Subset> = SortedMap::new();
    for pod in services::pods(view, service) {
        let ip = pod.as_pod().status().pod_ip();
        if ip.is_empty() || services::has_terminated(pod) || (pod.is_terminating() && !publish_all) {
            continue;
        }
        let Some(ports) = services::ports(service, pod) else { continue };
        let spec = pod.as_pod().spec();
        let mut address = json!({ "ip": ip, "nodeName": spec.node_name(), "targetRef": services::target(pod) });
        if spec.subdomain() == service.name() && !spec.hostname().is_empty() {
            address["hostname"] = spec.hostname().into();
        }
        let is_ready = publish_all || super::pods::is_ready(pod);
        let ports = ports.iter().map(port).collect::<Vec<_>>();
        let (ready, others, kept) = subsets.entry(Value::from(ports.clone()).to_string()).or_default();
        *kept = ports;
        if is_ready { ready } else { others }.insert(ip.to_owned(), address);
    }
    subsets
        .into_values()
        .map(|(ready, others, mut ports)| {
            let mut subset = json!({});
            for (field, addresses) in [("addresses", ready), ("notReadyAddresses", others)] {
                if !addresses.is_empty() {
                    subset[field] = addresses.into_values().collect::<Vec<_>>().into();
                }
            }
            ports.sort_by_key(hash);
            if !ports.is_empty() {
                subset["ports"] = ports.into();
            }
            subset
        })
        .collect()
}

/// The hash by which subsets are sorted: 128-bit FNV-1a over Go's `%#v` of the ports (`pkg/api/v1/endpoints/util.go`,
/// `portsByHash`).
fn hash(port: &Value) -> u128 {
    let port = EndpointPort::of(port);
    let protocol = port.app_protocol().unwrap_or("<nil>");
    let written = format!(
        "(v1.EndpointPort){{Name:(string){} Port:(int32){} Protocol:(v1.Protocol){} AppProtocol:(*string){protocol}}}",
        port.name().unwrap_or_default(),
        port.port().unwrap_or(0),
        port.protocol().unwrap_or_default(),
    );
    fnv1a::Fnv128::of(written.as_bytes())
}

fn port(port: &Port) -> Value {
    let mut entry = json!({});
    if !port.name.is_empty() {
        entry["name"] = port.name.as_str().into();
    }
    entry["port"] = port.number.into();
    entry["protocol"] = port.protocol.as_str().into();
    if let Some(protocol) = &port.app_protocol {
        entry["appProtocol"] = protocol.as_str().into();
    }
    entry
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_in_the_order_of_a_real_cluster() {
        // The ports of `/registry/services/endpoints/kube-system/kube-dns` in a real cluster.
        let named = |name: &str, port: i64, protocol: &str| json!({ "name": name, "port": port, "protocol": protocol });
        let mut ports = [named("dns", 53, "UDP"), named("dns-tcp", 53, "TCP"), named("metrics", 9153, "TCP")];
        ports.sort_by_key(hash);
        let names: Vec<&str> = ports.iter().filter_map(|port| port["name"].as_str()).collect();
        assert_eq!(names, ["metrics", "dns-tcp", "dns"]);
    }
}
