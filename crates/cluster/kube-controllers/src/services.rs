//! Functions that both endpoint controllers use (`staging/src/k8s.io/endpointslice/util`).

use crate::controller::{Enqueued, View};
use json::{Map, Value, json};
use kube_api::Object;
use kube_runtime::client::{Change, Key, Kind, key, kinds, matches};
use kube_types::Typed;
use sim::Micros;

/// A port of a Service, resolved for a pod.
pub(super) struct Port {
    pub(super) name: String,
    pub(super) number: i64,
    pub(super) protocol: String,
    pub(super) app_protocol: Option<String>,
}

pub(super) fn has_selector(service: &Object) -> bool {
    !service.as_service().spec().selector().is_empty()
}

/// Whether all containers have ended and will not restart.
pub(super) fn has_terminated(pod: &Object) -> bool {
    super::pods::is_done(pod)
}

/// The pods that a Service selects.
pub(super) fn pods<'a>(view: &'a View, service: &'a Object) -> impl Iterator<Item = &'a Object> {
    let fits = |pod: &&Object| selects(service, pod.label_map());
    view.client.cache(&kinds::PODS).in_namespace(service.namespace()).filter(fits)
}

fn selects(service: &Object, labels: Option<&Map>) -> bool {
    has_selector(service) && matches(service.as_service().spec().selector().json(), labels)
}

/// The reference to a pod in an endpoint.
pub(super) fn target(pod: &Object) -> Value {
    json!({ "kind": "Pod", "namespace": pod.namespace(), "name": pod.name(), "uid": pod.uid() })
}

/// The ports of a Service on a pod. Returns `None` if the pod has none of them.
pub(super) fn ports(service: &Object, pod: &Object) -> Option<Vec<Port>> {
    let wanted = service.as_service().spec().ports();
    let mut ports = Vec::new();
    for port in wanted {
        // The pod does not define this named port.
        let Some(number) = kube_api::ports::target(port.json(), &pod["spec"]) else { continue };
        ports.push(Port {
            name: port.name().to_owned(),
            number,
            protocol: kube_api::ports::protocol(port.json()).to_owned(),
            app_protocol: port.app_protocol().map(str::to_owned),
        });
    }
    (wanted.is_empty() || !ports.is_empty()).then_some(ports)
}

/// Enqueues the Services that a change affects: the changed Service, or those that select the pod before or after the
/// change. `written` is the kind that the controller writes.
pub(super) fn enqueue(view: &View, change: &Change, written: &Kind, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::SERVICES {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::PODS {
        let services = view.client.cache(&kinds::SERVICES).in_namespace(object.namespace());
        let mut services = services.filter(|service| has_selector(service)).peekable();
        if let (Some(_), Some(old), Some(new)) = (services.peek(), &change.old, &change.new)
            && endpoint_state(old) == endpoint_state(new)
        {
            return;
        }
        for service in services {
            let of = |pod: &Option<Object>| pod.as_ref().is_some_and(|pod| selects(service, pod.label_map()));
            if of(&change.old) || of(&change.new) {
                enqueued.push((key(service), Micros::ZERO));
            }
        }
    } else if kind == written {
        // Another client has changed or deleted the object.
        if *written == kinds::ENDPOINTS {
            enqueued.push((key(object), Micros::ZERO));
        } else if let Some(name) = object.label("kubernetes.io/service-name") {
            enqueued.push((format!("{}/{name}", object.namespace()).into(), Micros::ZERO));
        }
    }
}

/// The fields of a pod that affect endpoints.
fn endpoint_state(pod: &Object) -> ([&str; 2], Option<&Map>, [bool; 3]) {
    let place = [pod.as_pod().status().pod_ip(), pod.as_pod().spec().node_name()];
    (place, pod.label_map(), [super::pods::is_ready(pod), pod.is_terminating(), has_terminated(pod)])
}

/// The time of the latest change that affects the endpoints: the creation of the Service or the readiness of a pod.
pub(super) fn trigger_time(view: &View, service: &Key) -> Option<String> {
    let service = view.client.cache(&kinds::SERVICES).by_key(service)?;
    let ready = pods(view, service).map(|pod| super::pods::ready_since(pod).to_owned());
    ready.chain([service.object_meta().creation_timestamp().to_owned()]).max()
}
