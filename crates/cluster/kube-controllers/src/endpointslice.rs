//! Maintains the EndpointSlices of Services, with up to a hundred endpoints each (`staging/src/k8s.io/endpointslice`).

use crate::controller::{Call, Controller, Plan, View};
use crate::{pods, services};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Key, kinds, split};
use kube_types::Typed;
use sorted::SortedMap;

pub(super) static CONTROLLER: Controller = Controller {
    account: "endpointslice-controller",
    kind: "Service",
    workers: 5,
    seeds: &[],
    enqueue: |view, change, enqueued| services::enqueue(view, change, &kinds::ENDPOINT_SLICES, enqueued),
    sync,
};

const SERVICE: &str = "kubernetes.io/service-name";
const MANAGED_BY: &str = "endpointslice.kubernetes.io/managed-by";
const MANAGER: &str = "endpointslice-controller.k8s.io";
const TRIGGER: &str = "endpoints.kubernetes.io/last-change-trigger-time";
const LARGEST: usize = 100;

fn sync(view: &mut View, key: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(key);
    let Some(service) = view.client.cache(&kinds::SERVICES).get(namespace, name) else { return plan };
    if service.as_service().spec().r#type() == "ExternalName"
        || !services::has_selector(service)
        || service.is_terminating()
    {
        return plan;
    }
    let view = &*view;
    plan.scanned(view.client.cache(&kinds::PODS).len());
    let mut wanted = endpoints(view, service);
    let is_ours = |slice: &&Object| slice.label(SERVICE) == Some(name) && slice.label(MANAGED_BY) == Some(MANAGER);
    let slices: Vec<&Object> =
        view.client.cache(&kinds::ENDPOINT_SLICES).in_namespace(namespace).filter(is_ours).collect();
    let is_ready = |endpoint: &&Value| endpoint["conditions"]["ready"] == true;
    let desired = wanted.values().flat_map(|(_, group)| &group.0).map(|(_, endpoint)| endpoint);
    let current = slices.iter().flat_map(|slice| slice.as_endpoint_slice().endpoints().as_slice());
    let (desired, current) = (desired.filter(is_ready).count(), current.filter(is_ready).count());
    let labels = labels(service);
    let trigger = services::trigger_time(view, &Key::from(key));
    let mut calls = Vec::new();
    // Existing endpoints stay in their slices, and new ones fill the free places.
    let mut kept: Vec<(&Object, Vec<Value>, Value)> = Vec::new();
    for slice in slices {
        let ports = slice.as_endpoint_slice().ports().json().clone();
        let text = ports.to_string();
        let Some(group) = wanted.get_mut(&text) else {
            kept.push((slice, Vec::new(), ports));
            continue;
        };
        let old = slice.as_endpoint_slice().endpoints().iter();
        let remaining: Vec<Value> =
            old.filter_map(|endpoint| group.1.shift_take(endpoint.target_ref().uid())).collect();
        kept.push((slice, remaining, ports));
    }
    for (_, remaining, ports) in &mut kept {
        if let Some(group) = wanted.get_mut(&ports.to_string()) {
            let room = LARGEST.saturating_sub(remaining.len());
            remaining.extend(group.1.take(room));
        }
    }
    // Empty slices are reused for the remaining endpoints. A Service without endpoints keeps one empty slice.
    let mut more: Vec<(Value, Vec<Value>)> = Vec::new();
    for (ports, mut group) in wanted.into_values() {
        while !group.0.is_empty() {
            more.push((ports.clone(), group.take(LARGEST)));
        }
    }
    if more.is_empty() && kept.iter().all(|(_, remaining, _)| remaining.is_empty()) {
        more.push((Value::Null, Vec::new()));
    }
    let mut more = more.into_iter();
    for (slice, remaining, ports) in kept {
        let filled = if remaining.is_empty() { more.next() } else { Some((ports, remaining)) };
        let Some((ports, remaining)) = filled else {
            calls.push(Call::new(kinds::ENDPOINT_SLICES.delete(slice)));
            continue;
        };
        let is_same = slice.as_endpoint_slice().endpoints().as_slice() == remaining.as_slice()
            && *slice.object_meta().labels().json() == labels
            && slice.as_endpoint_slice().ports().as_slice() == ports.items();
        if !is_same {
            calls.push(Call::new(kinds::ENDPOINT_SLICES.update(slice.edit(|slice| {
                slice["metadata"]["labels"] = labels.clone();
                if let Some(time) = &trigger {
                    slice["metadata"]["annotations"][TRIGGER] = time.as_str().into();
                }
                slice["endpoints"] = list(remaining);
                slice["ports"] = ports;
            }))));
        }
    }
    calls.extend(more.map(|(ports, group)| create(service, &labels, trigger.as_deref(), group, ports)));

    // Equal numbers would not explain a write.
    if desired == current && !calls.is_empty() {
        plan.reason = Some("the slices were out of date, although the number of ready endpoints is the same".into());
    } else {
        plan.compared(desired, current);
    }
    plan.step(calls);
    plan
}

/// Endpoints by the UID of their pods, in order.
#[derive(Default)]
struct Group(Vec<(String, Value)>);

impl Group {
    fn shift_take(&mut self, uid: &str) -> Option<Value> {
        let index = self.0.iter().position(|(of, _)| of == uid)?;
        Some(self.0.remove(index).1)
    }

    fn take(&mut self, count: usize) -> Vec<Value> {
        self.0.drain(..count.min(self.0.len())).map(|(_, endpoint)| endpoint).collect()
    }
}

/// The desired endpoints of a Service, grouped by their ports.
fn endpoints(view: &View, service: &Object) -> SortedMap<String, (Value, Group)> {
    let publish_all = service.as_service().spec().publish_not_ready_addresses();
    let mut groups: SortedMap<String, (Value, Group)> = SortedMap::new();
    for pod in services::pods(view, service) {
        let ip = pod.as_pod().status().pod_ip();
        if ip.is_empty() || services::has_terminated(pod) {
            continue;
        }
        // A pod without any of the ports is an endpoint without ports.
        let ports = services::ports(service, pod).unwrap_or_default();
        let ports: Vec<Value> = ports
            .iter()
            .map(|port| {
                let mut entry = json!({ "name": port.name, "protocol": port.protocol, "port": port.number });
                if let Some(protocol) = &port.app_protocol {
                    entry["appProtocol"] = protocol.as_str().into();
                }
                entry
            })
            .collect();
        let (is_serving, is_terminating) = (pods::is_ready(pod), pod.is_terminating());
        let mut endpoint = json!({
            "addresses": [ip],
            "conditions": { "ready": publish_all || (is_serving && !is_terminating), "serving": is_serving,
                "terminating": is_terminating },
        });
        let spec = pod.as_pod().spec();
        if spec.subdomain() == service.name() && !spec.hostname().is_empty() {
            endpoint["hostname"] = spec.hostname().into();
        }
        endpoint["targetRef"] = services::target(pod);
        endpoint["nodeName"] = spec.node_name().into();
        if let Some(zone) = view
            .client
            .cache(&kinds::NODES)
            .get("", spec.node_name())
            .and_then(|node| node.label("topology.kubernetes.io/zone"))
        {
            endpoint["zone"] = zone.into();
        }
        let ports = list(ports);
        let group = groups.entry(ports.to_string()).or_insert_with(|| (ports, Group::default()));
        group.1.0.push((pod.uid().to_owned(), endpoint));
    }
    groups
}

fn labels(service: &Object) -> Value {
    let mut labels = service.object_meta().labels().json().clone();
    labels[MANAGED_BY] = MANAGER.into();
    labels[SERVICE] = service.name().into();
    if service.as_service().spec().cluster_ip() == "None" {
        labels["service.kubernetes.io/headless"] = "".into();
    }
    labels
}

fn create(service: &Object, labels: &Value, trigger: Option<&str>, endpoints: Vec<Value>, ports: Value) -> Call {
    let mut metadata = json!({ "generateName": format!("{}-", service.name()), "namespace": service.namespace(),
        "labels": labels });
    if let Some(time) = trigger {
        metadata["annotations"][TRIGGER] = time.into();
    }
    metadata["ownerReferences"] = json!([pods::owner(&kinds::SERVICES, service)]);
    Call::new(kinds::ENDPOINT_SLICES.create(json!({
        "kind": "EndpointSlice", "apiVersion": "discovery.k8s.io/v1", "metadata": metadata, "addressType": "IPv4",
        "endpoints": list(endpoints), "ports": ports,
    })))
}

/// Formats a list like Go: `null` if it is empty.
fn list(items: Vec<Value>) -> Value {
    if items.is_empty() { Value::Null } else { items.into() }
}
