//! Reads the [`Facts`] of a card from its object.

use super::cards::plain;
use super::stock::Stored;
use crate::stored::services::cluster_ip;
use json::Value;
use kube_api::{Object, selector};
use kube_runtime::client::pods::{is, is_active};
use protocol::decisions::ObjectName;
use protocol::facts::{
    Allowance, AutoscalerFacts, Facts, JobFacts, Labels, OwnerFacts, PodFacts, PolicyFacts, PortMapping, RouteRule,
    ServiceAddress, ServiceFacts, VolumeFacts,
};

/// The most items of a list in the facts.
pub(super) const ITEMS_MAX: usize = 12;
/// The labels that controllers add to pods, or how their names begin.
const GENERATED_LABELS: [&str; 8] = [
    "pod-template-hash",
    "pod-template-generation",
    "controller-revision-hash",
    "controller-uid",
    "batch.kubernetes.io/",
    "statefulset.kubernetes.io/",
    "apps.kubernetes.io/pod-index",
    "topology.kubernetes.io/",
];

/// `pods` are those that the object owns. Without them, an owner has the numbers in its status.
pub(super) fn of(stored: &Stored, pods: Option<&[&Stored]>) -> Facts {
    let object = &stored.object;
    match stored.subject.kind.as_str() {
        _ if stored.is_encrypted => Facts::None,
        "Pod" => Facts::Pod(pod(stored)),
        "Deployment" | "StatefulSet" | "ReplicaSet" | "ReplicationController" => {
            Facts::Owner(owner(object, ["/spec/replicas", "/status/replicas", "/status/readyReplicas"], pods))
        }
        "DaemonSet" => {
            let fields = ["/status/desiredNumberScheduled", "/status/currentNumberScheduled", "/status/numberReady"];
            Facts::Owner(owner(object, fields, pods))
        }
        "Job" => Facts::Job(JobFacts {
            completions: number(object, "/spec/completions").unwrap_or(1),
            succeeded: count(object, "/status/succeeded"),
            active: count(object, "/status/active"),
            failed: count(object, "/status/failed"),
        }),
        "Service" => Facts::Service(service(object)),
        "PersistentVolumeClaim" => {
            let bound_to = text(object, "/spec/volumeName").map(|name| ObjectName::new("", &name));
            Facts::Volume(volume(object, "/spec/resources/requests/storage", bound_to))
        }
        "PersistentVolume" => {
            let namespace = object.text("/spec/claimRef/namespace");
            let bound_to = text(object, "/spec/claimRef/name").map(|name| ObjectName::new(namespace, &name));
            Facts::Volume(volume(object, "/spec/capacity/storage", bound_to))
        }
        "Ingress" | "HTTPRoute" | "GRPCRoute" => {
            Facts::Routes(route_rules(object).into_iter().take(ITEMS_MAX).collect())
        }
        "NetworkPolicy" => Facts::Policy(policy(object)),
        "HorizontalPodAutoscaler" => Facts::Autoscaler(autoscaler(object)),
        _ => Facts::None,
    }
}

fn number(object: &Object, pointer: &str) -> Option<u32> {
    object.number(pointer).map(|number| u32::try_from(number.max(0)).unwrap_or(u32::MAX))
}

fn count(object: &Object, pointer: &str) -> u32 {
    number(object, pointer).unwrap_or(0)
}

fn text(object: &Object, pointer: &str) -> Option<String> {
    Some(object.text(pointer)).filter(|text| !text.is_empty()).map(str::to_owned)
}

pub(super) fn pairs(map: &Value) -> impl Iterator<Item = String> {
    map.as_object().into_iter().flatten().map(|(key, value)| format!("{key}={}", plain(value)))
}

pub(super) fn is_chosen(label: &str) -> bool {
    GENERATED_LABELS.iter().all(|generated| !label.starts_with(generated))
}

pub(super) fn requirements(chosen: &Value) -> Labels {
    let expression = |one: &Value| selector::show(&json::json!({ "matchExpressions": [one.clone()] }));
    let expressions = chosen["matchExpressions"].items().iter().map(expression);
    pairs(&chosen["matchLabels"]).chain(expressions).take(ITEMS_MAX).collect()
}

fn pod(Stored { object, diagnosis, .. }: &Stored) -> PodFacts {
    let claim = |volume: &Value| volume["persistentVolumeClaim"]["claimName"].as_str().map(str::to_owned);
    PodFacts {
        address: text(object, "/status/podIP"),
        labels: pairs(&object["metadata"]["labels"]).filter(|label| is_chosen(label)).take(ITEMS_MAX).collect(),
        node: text(object, "/spec/nodeName"),
        cause: diagnosis.cause.clone(),
        claims: object.list("/spec/volumes").iter().filter_map(claim).take(ITEMS_MAX).collect(),
    }
}

fn owner(object: &Object, fields: [&str; 3], pods: Option<&[&Stored]>) -> OwnerFacts {
    let [wanted, mut counted, mut ready] = fields.map(|field| count(object, field));
    if let Some(pods) = pods {
        let active = || pods.iter().filter(|pod| is_active(&pod.object));
        counted = active().count() as u32;
        ready = active().filter(|pod| is(&pod.object, "Ready")).count() as u32;
    }

    let chosen = &object["spec"]["selector"];
    let mut selector = match object.kind() {
        "ReplicationController" => pairs(chosen).take(ITEMS_MAX).collect(),
        _ => requirements(chosen),
    };
    selector.retain(|label| is_chosen(label));
    OwnerFacts { wanted, counted, ready, selector }
}

/// Without its endpoints and its routing, which are not in the object.
fn service(service: &Object) -> ServiceFacts {
    let address = match (text(service, "/spec/externalName"), cluster_ip(service)) {
        (Some(name), _) => ServiceAddress::Alias(name),
        (None, Some(address)) => ServiceAddress::ClusterIp(address.to_owned()),
        (None, None) => ServiceAddress::Headless,
    };
    let port = |port: &Value| {
        let number = |field: &str| port[field].as_u64()?.try_into().ok();
        Some(PortMapping { port: number("port")?, target: plain(&port["targetPort"]), node_port: number("nodePort") })
    };

    let balancer = text(service, "/status/loadBalancer/ingress/0/ip");
    ServiceFacts {
        address,
        external_address: balancer.or_else(|| text(service, "/spec/externalIPs/0")),
        ports: service.list("/spec/ports").iter().filter_map(port).take(ITEMS_MAX).collect(),
        selector: pairs(&service["spec"]["selector"]).take(ITEMS_MAX).collect(),
        ..ServiceFacts::default()
    }
}

fn volume(object: &Object, size: &str, bound_to: Option<ObjectName>) -> VolumeFacts {
    let (size, phase) = (object.text(size).into(), object.text("/status/phase").into());
    VolumeFacts { size, phase, bound_to, class: text(object, "/spec/storageClassName") }
}

/// The rules of an Ingress or of a route, in their order.
pub(crate) fn route_rules(route: &Object) -> Vec<RouteRule> {
    let spec = &route["spec"];
    let mut rules = match route.kind() {
        "Ingress" => ingress_rules(spec),
        _ => spec["rules"].items().iter().flat_map(|rule| gateway_rules(spec, rule)).collect(),
    };
    rules.retain(|rule| !rule.service.is_empty());
    rules
}

fn ingress_rules(spec: &Value) -> Vec<RouteRule> {
    let rule = |host: &Value, path: &Value, backend: &Value| RouteRule {
        hosts: host.as_str().map(str::to_owned).into_iter().collect(),
        path: path.text().into(),
        service: backend["service"]["name"].text().into(),
        port: plain(backend["service"]["port"].get("number").unwrap_or(&backend["service"]["port"]["name"])),
        share: None,
    };

    let mut rules = Vec::new();
    for host in spec["rules"].items() {
        let paths = host["http"]["paths"].items().iter();
        rules.extend(paths.map(|path| rule(&host["host"], &path["path"], &path["backend"])));
    }
    rules.push(rule(&Value::Null, &Value::Null, &spec["defaultBackend"]));
    rules
}

fn gateway_rules(spec: &Value, rule: &Value) -> Vec<RouteRule> {
    let backends = rule["backendRefs"].items();
    let weight = |backend: &Value| backend["weight"].as_u64().unwrap_or(1).min(u32::MAX.into());
    let total: u64 = backends.iter().map(weight).sum();

    let mut paths: Vec<&str> = rule["matches"].items().iter().map(|one| one["path"]["value"].text()).collect();
    paths.dedup();
    paths.extend(paths.is_empty().then_some(""));

    let mut rules = Vec::new();
    for path in paths {
        rules.extend(backends.iter().map(|backend| RouteRule {
            hosts: spec["hostnames"].texts().take(ITEMS_MAX).map(str::to_owned).collect(),
            path: path.into(),
            service: backend["name"].text().into(),
            port: backend.get("port").map(plain).unwrap_or_default(),
            share: (backends.len() > 1).then(|| (100 * weight(backend) / total.max(1)) as u32),
        }));
    }
    rules
}

pub(super) fn policy(policy: &Object) -> PolicyFacts {
    let spec = &policy["spec"];
    let direction = |kind: &str, rules: &str, peers: &str| {
        let allowance = |rule: &Value| Allowance {
            peers: rule[peers].items().iter().map(peer).collect(),
            ports: rule["ports"].items().iter().map(port_range).collect(),
        };
        let is_restricted = spec["policyTypes"].texts().any(|restricted| restricted == kind);
        is_restricted.then(|| spec[rules].items().iter().map(allowance).collect())
    };

    PolicyFacts {
        selector: requirements(&spec["podSelector"]),
        pods: Vec::new(),
        ingress: direction("Ingress", "ingress", "from"),
        egress: direction("Egress", "egress", "to"),
    }
}

fn peer(peer: &Value) -> String {
    let labels = |field: &str| Some(selector::show(&peer[field])).filter(|shown| shown != "<none>");
    let pods = labels("podSelector").unwrap_or_else(|| "all pods".into());
    let exceptions: Vec<&str> = peer["ipBlock"]["except"].texts().collect();

    match (peer["ipBlock"]["cidr"].as_str(), labels("namespaceSelector")) {
        (Some(range), _) if exceptions.is_empty() => range.to_owned(),
        (Some(range), _) => format!("{range} except {}", exceptions.join(", ")),
        (None, Some(namespaces)) => format!("{pods} in namespaces with {namespaces}"),
        (None, None) if peer["namespaceSelector"].is_null() => pods,
        (None, None) => format!("{pods} in any namespace"),
    }
}

fn port_range(port: &Value) -> String {
    match (port.get("port"), port.get("endPort")) {
        (Some(first), Some(last)) => format!("{first}–{last}"),
        (number, _) => plain(number.unwrap_or(&port["protocol"])),
    }
}

pub(super) fn autoscaler(scaler: &Object) -> AutoscalerFacts {
    let resource = scaler.text("/spec/metrics/0/resource/name");
    let metric = scaler.list("/status/currentMetrics").iter().find(|metric| metric["resource"]["name"] == resource);
    let reading = metric.and_then(|metric| metric["resource"]["current"]["averageUtilization"].as_u64());

    AutoscalerFacts {
        resource: resource.into(),
        reading: reading.map(|percent| u32::try_from(percent).unwrap_or(u32::MAX)),
        target: number(scaler, "/spec/metrics/0/resource/target/averageUtilization"),
        min_replicas: count(scaler, "/spec/minReplicas"),
        max_replicas: count(scaler, "/spec/maxReplicas"),
        desired_replicas: count(scaler, "/status/desiredReplicas"),
    }
}
