//! The fields that many rules read, and the names of fields for the search in the journal.

use json::{Map, Value};
use kube_api::Object;
use kube_types::{Condition, List, OwnerReference, PodTemplateSpec, Read, ServicePort, Typed};

/// The JSON pointer of a field, which the compiler checks against the views: `field!(Pod.spec.node_name)` is
/// `/spec/nodeName`. It cannot spell an acronym, such as the one in `clusterIP`.
macro_rules! field {
    ($view:ident $(.$name:ident)+) => {
        &*{
            let _ = |view: kube_types::$view| _ = view$(.$name())+;
            $crate::fields::camel_case(concat!($("/", stringify!($name)),+))
        }
    };
}
pub(crate) use field;

/// The JSON pointer of the specification in any kind.
pub const SPEC: &str = "/spec";

pub fn camel_case(path: &str) -> String {
    let mut pointer = path.replace("r#", "");
    while let Some(at) = pointer.find('_') {
        pointer.remove(at);
        pointer[at..=at].make_ascii_uppercase();
    }
    pointer
}

pub fn labels(object: &Object) -> Option<&Map> {
    object.object_meta().labels().as_map()
}

pub fn controller(object: &Object) -> Option<OwnerReference<'_>> {
    object.controller().map(OwnerReference::of)
}

/// The conditions of any kind, also of a custom one.
pub fn conditions(object: &Object) -> List<'_, Condition<'_>> {
    List::read(&object["status"]["conditions"])
}

pub fn condition<'a>(object: &'a Object, kind: &str) -> Option<Condition<'a>> {
    conditions(object).iter().find(|condition| condition.r#type() == kind)
}

/// The name of a pod's node; empty if it has none.
pub fn node_of(pod: &Object) -> &str {
    pod.as_pod().spec().node_name()
}

pub fn phase(pod: &Object) -> &str {
    pod.as_pod().status().phase()
}

pub fn pod_ip(pod: &Object) -> &str {
    pod.as_pod().status().pod_ip()
}

/// The first address of a node; empty if it has none.
pub fn node_ip(node: &Object) -> &str {
    node.as_node().status().addresses().first().map_or("", |first| first.address())
}

/// All workloads with replicas have them where a Deployment does.
pub fn replicas(workload: &Object) -> Option<i64> {
    workload.as_deployment().spec().replicas()
}

/// The pod template of any workload but a CronJob.
pub fn template(workload: &Object) -> PodTemplateSpec<'_> {
    workload.as_deployment().spec().template()
}

pub fn ports(service: &Object) -> List<'_, ServicePort<'_>> {
    service.as_service().spec().ports()
}

pub fn selector_of(service: &Object) -> &Value {
    service.as_service().spec().selector().json()
}

pub fn is_headless(service: &Object) -> bool {
    service.as_service().spec().cluster_ip() == "None"
}

pub fn is_alias(service: &Object) -> bool {
    service.as_service().spec().r#type() == "ExternalName"
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_field_is_spelled_as_in_json() {
        assert_eq!(field!(Pod.spec.service_account_name), "/spec/serviceAccountName");
        assert_eq!(field!(Service.spec.r#type), "/spec/type");
    }
}
