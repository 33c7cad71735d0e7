//! Creates EndpointSlices for manually written Endpoints of Services without a selector
//! (`pkg/controller/endpointslicemirroring`).

use crate::controller::{Call, Controller, Enqueued, Plan, View};
use crate::{pods, services};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Change, key as key_of, kinds, split};
use kube_types::{EndpointAddress, EndpointSubset, Typed, non_empty};
use sim::Micros;

pub(super) static CONTROLLER: Controller = Controller {
    account: "endpointslicemirroring-controller",
    kind: "Endpoints",
    workers: 5,
    seeds: &[],
    enqueue,
    sync,
};

const SERVICE: &str = "kubernetes.io/service-name";
const MANAGED_BY: &str = "endpointslice.kubernetes.io/managed-by";
const MANAGER: &str = "endpointslicemirroring-controller.k8s.io";
const SKIP: &str = "endpointslice.kubernetes.io/skip-mirror";
/// Annotations that are not copied to the slices.
const OWN: [&str; 2] =
    ["kubectl.kubernetes.io/last-applied-configuration", "endpoints.kubernetes.io/last-change-trigger-time"];

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::ENDPOINTS || *kind == kinds::SERVICES {
        enqueued.push((key_of(object), Micros::ZERO));
    } else if *kind == kinds::ENDPOINT_SLICES
        && object.label(MANAGED_BY) == Some(MANAGER)
        && let Some(name) = object.label(SERVICE)
    {
        enqueued.push((format!("{}/{name}", object.namespace()).into(), Micros::ZERO));
    }
}

fn sync(view: &mut View, key: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(key);
    let is_ours = |slice: &&Object| slice.label(SERVICE) == Some(name) && slice.label(MANAGED_BY) == Some(MANAGER);
    let mut slices: Vec<&Object> =
        view.client.cache(&kinds::ENDPOINT_SLICES).in_namespace(namespace).filter(is_ours).collect();
    let endpoints =
        view.client.cache(&kinds::ENDPOINTS).get(namespace, name).filter(|endpoints| is_mirrored(endpoints));
    let service = view.client.cache(&kinds::SERVICES).get(namespace, name);
    let by_hand = service.is_some_and(|service| !services::has_selector(service));
    let mut calls = Vec::new();
    for subset in endpoints.filter(|_| by_hand).into_iter().flat_map(|endpoints| endpoints.as_endpoints().subsets()) {
        let Some(endpoints) = endpoints else { break };
        let wanted = mirrored_slice(endpoints, subset);
        let new = wanted.as_endpoint_slice();
        // A slice with the same ports is updated; otherwise a new one is created.
        match slices.iter().position(|slice| slice.as_endpoint_slice().ports().as_slice() == new.ports().as_slice()) {
            None => calls.push(Call::new(kinds::ENDPOINT_SLICES.create(wanted))),
            Some(index) => {
                let stored = slices.remove(index);
                let old = stored.as_endpoint_slice();
                let has_all = old.endpoints() == new.endpoints()
                    && old.metadata().labels() == new.metadata().labels()
                    && old.metadata().annotations() == new.metadata().annotations();
                if !has_all {
                    calls.push(Call::new(kinds::ENDPOINT_SLICES.update(stored.edit(|slice| {
                        slice["endpoints"] = new.endpoints().json().clone();
                        slice["metadata"]["labels"] = new.metadata().labels().json().clone();
                        slice["metadata"]["annotations"] = new.metadata().annotations().json().clone();
                    }))));
                }
            }
        }
    }
    calls.extend(slices.into_iter().map(|slice| Call::new(kinds::ENDPOINT_SLICES.delete(slice))));
    plan.step(calls);
    plan
}

/// Endpoints of leader elections, and those that opt out, are not mirrored.
fn is_mirrored(endpoints: &Object) -> bool {
    endpoints.label(SKIP) != Some("true") && endpoints.annotation("control-plane.alpha.kubernetes.io/leader").is_none()
}

/// The slice for a subset.
fn mirrored_slice(endpoints: &Object, subset: EndpointSubset) -> Value {
    let ready = subset.addresses().iter().map(|address| endpoint(address, true));
    let others = subset.not_ready_addresses().iter().map(|address| endpoint(address, false));
    let ports = subset.ports().iter().map(|port| {
        let mut entry = json!({ "name": port.name().unwrap_or_default(), "protocol": port.protocol(),
            "port": port.port() });
        if let Some(protocol) = port.app_protocol() {
            entry["appProtocol"] = protocol.into();
        }
        entry
    });
    let is_ipv6 =
        subset.addresses().iter().chain(subset.not_ready_addresses().iter()).any(|address| address.ip().contains(':'));
    let mut labels = endpoints.object_meta().labels().json().clone();
    labels[MANAGED_BY] = MANAGER.into();
    labels[SERVICE] = endpoints.name().into();
    let mut metadata = json!({ "generateName": format!("{}-", endpoints.name()), "namespace": endpoints.namespace(),
        "labels": labels });
    let annotations = endpoints.object_meta().annotations().as_map().into_iter().flatten();
    for (name, value) in annotations.filter(|(name, _)| !OWN.contains(&name.as_str())) {
        metadata["annotations"][name] = value.clone();
    }
    metadata["ownerReferences"] = json!([pods::owner(&kinds::ENDPOINTS, endpoints)]);
    json!({
        "kind": "EndpointSlice", "apiVersion": "discovery.k8s.io/v1", "metadata": metadata,
        "addressType": if is_ipv6 { "IPv6" } else { "IPv4" },
        "endpoints": ready.chain(others).collect::<Vec<Value>>(), "ports": ports.collect::<Vec<Value>>(),
    })
}

fn endpoint(address: EndpointAddress, ready: bool) -> Value {
    let mut endpoint = json!({ "addresses": [address.ip()], "conditions": { "ready": ready } });
    if let Some(hostname) = non_empty(address.hostname()) {
        endpoint["hostname"] = hostname.into();
    }
    if let Some(target) = address.target_ref().if_set() {
        endpoint["targetRef"] = json!(target);
    }
    if let Some(node) = address.node_name() {
        endpoint["nodeName"] = node.into();
    }
    endpoint
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mirrored_endpoint_slice_has_the_contents_of_the_subset() {
        let endpoints: Object = json!({
            "kind": "Endpoints", "apiVersion": "v1",
            "metadata": { "name": "ext", "namespace": "dev", "annotations": { (OWN[0]): "{}", "mine": "kept" } },
        })
        .into();
        let subset = json!({
            "addresses": [{ "ip": "192.0.2.10" }], "notReadyAddresses": [{ "ip": "192.0.2.11", "nodeName": "n" }],
            "ports": [{ "port": 80, "protocol": "TCP" }],
        });
        let slice = mirrored_slice(&endpoints, EndpointSubset::of(&subset));
        assert_eq!(slice["metadata"]["annotations"], json!({ "mine": "kept" }));
        assert_eq!(slice["metadata"]["labels"], json!({ MANAGED_BY: MANAGER, SERVICE: "ext" }));
        assert_eq!(slice["ports"], json!([{ "name": "", "protocol": "TCP", "port": 80 }]));
        let expected = json!([
            { "addresses": ["192.0.2.10"], "conditions": { "ready": true } },
            { "addresses": ["192.0.2.11"], "conditions": { "ready": false }, "nodeName": "n" },
        ]);
        assert_eq!(slice["endpoints"], expected);
    }
}
