//! Services: selector, endpoints, ports, and what stands between a client and the pods.

use crate::case::{Case, Fault};
use crate::words::{count, describe, items, kubectl, listed, plain, text, title, within};
use crate::{control_plane, names, pods, policies, routes, workloads};
use json::Value;
use kube_api::{Object, selector};
use kube_runtime::client::pods::{is, is_active};

/// The most endpoints and the most clients that are examined.
const EXAMINED_MAX: usize = 20;

/// A ready endpoint for a port of a Service.
pub struct Endpoint {
    pub address: String,
    pub port: u16,
    pub pod: Option<Object>,
}

/// The ready endpoints for a port of a Service, as kube-proxy sees them.
pub fn endpoints(case: &Case, service: &Object, port: &Value) -> Vec<Endpoint> {
    let namespace = service.namespace();
    let slices = case
        .select("EndpointSlice", namespace, &|slice| slice.label("kubernetes.io/service-name") == Some(service.name()));
    let mut all = Vec::new();
    for slice in &slices {
        let target = slice.list("/ports").iter().find(|one| text(one, "/name") == text(port, "/name"));
        let Some(port) = target.and_then(|target| u16::try_from(target["port"].as_u64()?).ok()) else { continue };
        for endpoint in slice.list("/endpoints").iter().filter(|endpoint| endpoint["conditions"]["ready"] != false) {
            let is_examined = all.len() < EXAMINED_MAX && endpoint["targetRef"].is_object();
            let pod = is_examined.then(|| case.get("Pod", namespace, text(endpoint, "/targetRef/name"))).flatten();
            all.push(Endpoint { address: text(endpoint, "/addresses/0").to_owned(), port, pod });
        }
    }
    all
}

fn slices_command(service: &Object) -> String {
    format!(
        "kubectl get endpointslices{} -l kubernetes.io/service-name={}",
        within(service.namespace()),
        service.name()
    )
}

/// The faults of a Service for any client in the cluster.
pub fn service(case: &mut Case, service: &Object) -> Fault {
    let title = title(service);
    if service.text("/spec/type") == "ExternalName" {
        let sentence = format!(
            "{title} is only an alias in DNS for {}. Kubarium does not examine that name.",
            service.text("/spec/externalName")
        );
        case.show(&sentence, &kubectl("get", service));
        return None;
    }
    let ports = service.list("/spec/ports");
    if ports.iter().find_map(|port| reach(case, service, port, None)).is_some() {
        return Some(format!("Why do requests to {title} fail?"));
    }
    if case.suspect(&mut |case| names::resolve(case, service, None)).is_some() {
        return Some(format!("Why do requests to the name of {title} fail?"));
    }
    let broken = case.suspect(&mut |case| {
        case.show(&format!("{title} leads to its pods, but they depend on another Service."), &slices_command(service));
        let server = selected(case, service).into_iter().find(|pod| is(pod, "Ready"))?;
        crate::peers::unreachable(case, &server)
    });
    if broken.is_some() {
        return broken;
    }
    if service.text("/spec/type") == "LoadBalancer" && service.list("/status/loadBalancer/ingress").is_empty() {
        let sentence = format!(
            "{title} works inside the cluster, but no controller for load balancers, such as MetalLB, has given it an address."
        );
        case.show(&sentence, &kubectl("get", service));
        return Some(format!("Why is the external IP of {title} pending?"));
    }
    fine(case, service, ports.first().unwrap_or(&Value::Null));
    None
}

/// Explains why policies block the requests of the console and of "Send traffic", if they do.
pub fn blocked_for_console(case: &mut Case, service: &Object) -> Fault {
    let (port, node) = (service.list("/spec/ports").first()?, case.get("Node", "", "controlplane")?);
    let (source, is_udp) = (node.text("/status/addresses/0/address"), port["protocol"] == "UDP");
    let ready = endpoints(case, service, port);
    let server = ready.iter().find_map(|Endpoint { address, port, pod }| {
        let pod = pod.as_ref()?;
        routes::route(case, pod.text("/spec/nodeName"), source, (address, *port), is_udp).blocks_ingress.then_some(pod)
    })?;
    case.show(&format!("{} has {}.", title(service), count(ready.len(), "ready endpoint")), &slices_command(service));
    policies::from_node(case, &node, server);
    Some(format!("Why do requests from the console to {} fail?", title(service)))
}

/// Explains why a node drops the requests to a node port, if its traffic policy says so.
pub fn drops(case: &mut Case, service: &Object, port: &Value, node: &str) -> Fault {
    let is_here = |one: &Endpoint| one.pod.as_ref().is_none_or(|pod| pod.text("/spec/nodeName") == node);
    if service.text("/spec/externalTrafficPolicy") != "Local" || endpoints(case, service, port).iter().any(is_here) {
        return None;
    }
    let sentence = format!(
        "Its externalTrafficPolicy is Local, and {node} has none of its pods, so it drops requests from outside."
    );
    case.show(&sentence, &describe(service));
    case.blame(service, "/spec/externalTrafficPolicy");
    Some(format!("Why do requests to {} fail on some nodes?", title(service)))
}

/// The same for any node without a taint. A load balancer would avoid such a node.
pub fn dropped_somewhere(case: &mut Case, service: &Object) -> Fault {
    let port = service.list("/spec/ports").first().filter(|_| service.text("/spec/type") == "NodePort")?;
    let nodes = case.select("Node", "", &|node| node.list("/spec/taints").is_empty());
    nodes.iter().find_map(|node| drops(case, service, port, node.name()))
}

/// What there is to know about a port that works.
pub fn fine(case: &mut Case, service: &Object, port: &Value) {
    let ready = endpoints(case, service, port);
    let sentence =
        format!("Kubarium finds no fault: {} leads to {}.", title(service), count(ready.len(), "ready endpoint"));
    case.show(&sentence, &slices_command(service));
    let mut owners: Vec<String> =
        ready.iter().filter_map(|one| one.pod.as_ref()).map(|pod| title(&case.workload(pod))).collect();
    owners.sort();
    owners.dedup();
    let labels = selector::show_labels(&service["spec"]["selector"]);
    let shown = format!("kubectl get pods{} -l {labels} --show-labels", within(service.namespace()));
    if !owners.is_empty() {
        let spread = if owners.len() > 1 { " Requests are spread over all of them." } else { "" };
        case.show(
            &format!("Its selector {labels} matches the pods of {}.{spread}", listed(&owners))
                .replace("the pods of the pod", "the pod"),
            &shown,
        );
    }
    let waiting = selected(case, service).into_iter().filter(|pod| !is(pod, "Ready")).collect::<Vec<_>>();
    case.suspect(&mut |case| {
        case.show(
            &format!("It leaves out {} that it matches, for not being ready.", count(waiting.len(), "pod")),
            &shown,
        );
        pods::worst(case, &waiting)
    });
    if let Some(server) = ready.iter().find_map(|one| one.pod.as_ref()) {
        policies::explain(case, &policies::isolating(case, server, "Ingress"), "Ingress");
    }
}

fn selected(case: &Case, service: &Object) -> Vec<Object> {
    let wanted = &service["spec"]["selector"];
    let has_selector = wanted.as_object().is_some_and(|pairs| !pairs.is_empty());
    case.select("Pod", service.namespace(), &|pod| {
        has_selector && is_active(pod) && selector::matches(wanted, pod.map("/metadata/labels"))
    })
}

/// Explains why connections to a port of a Service fail, if they do: those of a client, or else those of any pod.
pub fn reach(case: &mut Case, service: &Object, port: &Value, client: Option<&Object>) -> Fault {
    let ready = endpoints(case, service, port);
    if ready.is_empty() {
        case.show(&format!("{} has no ready endpoints.", title(service)), &slices_command(service));
        if case.enter(format!("service {}", service.uid())) {
            no_endpoints(case, service, port);
        } else {
            case.say("The reasons are above.");
        }
        return Some(String::new());
    }
    let (is_udp, asked) = (port["protocol"] == "UDP", port["port"].as_u64().unwrap_or(0) as u16);
    let servers: Vec<(&Object, u16)> = ready.iter().filter_map(|one| Some((one.pod.as_ref()?, one.port))).collect();
    let mut nodes = case.select("Node", "", &|node| client.is_none_or(|pod| pod.text("/spec/nodeName") == node.name()));
    // A Node without a machine has no rules, and no client that needs them.
    nodes.retain(|node| case.scene.process(&format!("kubelet {}", node.name())).is_some());
    let addresses: Vec<&str> = ready.iter().map(|endpoint| endpoint.address.as_str()).collect();
    let has_rules = service.text("/spec/clusterIP") != "None" && port["protocol"] != "SCTP";
    case.suspect(&mut |case| {
        case.show(
            &format!("{} has {}.", title(service), count(ready.len(), "ready endpoint")),
            &slices_command(service),
        );
        let stale =
            nodes.iter().filter(|_| has_rules).find_map(|node| routes::rules(case, node, service, port, &addresses));
        stale.or_else(|| servers.iter().find_map(|(pod, _)| wrong_port(case, service, port, pod))).or_else(|| {
            match client {
                Some(client) => {
                    let mut servers = servers.iter();
                    servers.find_map(|(pod, port)| policies::connection(case, client, pod, (asked, *port), is_udp))
                }
                None => {
                    let (server, port) = *servers.first()?;
                    let client = blocked_neighbor(case, service, server, port, is_udp)?;
                    case.say(&format!("No other pod in the namespace {} can connect to it.", service.namespace()));
                    policies::connection(case, &client, server, (asked, port), is_udp)
                }
            }
        })
    })
}

/// One of the other pods in a Service's namespace, if policies block all of them.
fn blocked_neighbor(case: &Case, service: &Object, server: &Object, port: u16, is_udp: bool) -> Option<Object> {
    if case.list("NetworkPolicy", service.namespace()).is_empty() {
        return None;
    }
    let is_client = |pod: &Object| {
        is(pod, "Ready")
            && !pod.flag("/spec/hostNetwork")
            && !selector::matches(&service["spec"]["selector"], pod.map("/metadata/labels"))
    };
    let mut clients = case.select("Pod", service.namespace(), &is_client);
    clients.dedup_by(|one, other| one.controller().is_some() && one.controller() == other.controller());
    clients.truncate(EXAMINED_MAX);
    let are_blocked = clients.iter().all(|client| policies::blocked(case, client, server, port, is_udp).is_some());
    clients.pop().filter(|_| are_blocked)
}

/// Explains that a Service leads to a port that a pod has not opened, if it does.
fn wrong_port(case: &mut Case, service: &Object, port: &Value, pod: &Object) -> Fault {
    let target = &port["targetPort"];
    case.suspect(&mut |case| {
        let sentence = format!("Its port {} leads to the targetPort {} of the pods.", port["port"], plain(target));
        case.show(&sentence, &describe(service));
        match routes::number(pod, target) {
            Some(number) if !routes::closed(case, pod, number, port["protocol"] == "UDP") => return None,
            Some(_) => {}
            None => case.show(&format!("No container of {} has a port with this name.", title(pod)), &describe(pod)),
        }
        if !stray(case, service, port, pod) && !case.blame_mention(pod, "127.0.0.1") {
            case.blame(service, "/spec/ports");
        }
        Some(String::new())
    })
}

/// Says that a pod does not belong to the workload that serves a port. Returns whether that is so.
fn stray(case: &mut Case, service: &Object, port: &Value, pod: &Object) -> bool {
    let own = case.workload(pod);
    let serving = endpoints(case, service, port).into_iter().find_map(|Endpoint { address, port: number, pod }| {
        let pod = pod?;
        let route =
            routes::route(case, pod.text("/spec/nodeName"), &address, (&address, number), port["protocol"] == "UDP");
        Some(case.workload(&pod)).filter(|other| route.listens && other.uid() != own.uid())
    });
    let Some(serving) = serving else { return false };
    let labels = selector::show_labels(&service["spec"]["selector"]);
    let sentence = format!(
        "The selector {labels} matches both {} and {}, so only some requests fail.",
        title(&serving),
        title(&own)
    );
    case.show(&sentence, &format!("kubectl get pods{} -l {labels}", within(service.namespace())));
    if !case
        .blame_edit(service, "/spec/selector", &|version| version["spec"]["selector"] == service["spec"]["selector"])
    {
        case.blame(&own, if own.kind() == "Pod" { "/metadata/labels" } else { "/spec/template/metadata/labels" });
    }
    true
}

fn no_endpoints(case: &mut Case, service: &Object, port: &Value) {
    let (wanted, namespace) = (&service["spec"]["selector"], service.namespace());
    if wanted.as_object().is_none_or(|pairs| pairs.is_empty()) {
        case.show("It has no selector, so no controller adds endpoints to it.", &describe(service));
        return case.blame(service, "/spec/selector");
    }
    let (matching, labels) = (selected(case, service), selector::show_labels(wanted));
    let shown = format!("kubectl get pods{} -l {labels}", within(namespace));
    if let Some(pod) = matching.iter().find(|pod| is(pod, "Ready")) {
        case.show(&format!("Its selector {labels} matches {}, which is ready.", title(pod)), &shown);
        if wrong_port(case, service, port, pod)
            .or_else(|| control_plane::leader(case, control_plane::CONTROLLER_MANAGER))
            .is_none()
        {
            case.say("The controller manager works, so the pod should be an endpoint in a moment.");
        }
        return;
    }
    if !matching.is_empty() {
        case.show(
            &format!("Its selector {labels} matches {}, but none is ready.", count(matching.len(), "pod")),
            &shown,
        );
        pods::worst(case, &matching);
        return;
    }
    case.show(&format!("Its selector {labels} matches no pod in the namespace {namespace}."), &shown);
    let Some((meant, has)) = meant(case, service, port) else {
        if !["Deployment", "Pod"].iter().any(|kind| case.blame_deletion(kind, namespace, service.name())) {
            case.blame(service, "/spec/selector");
        }
        return;
    };
    if !selector::matches(wanted, has.as_object()) {
        let sentence =
            format!("The closest match is {}, with the pod labels {}.", title(&meant), selector::show_labels(&has));
        case.show(&sentence, &describe(&meant));
        case.blame(service, "/spec/selector");
    }
    // Further faults would only show once the selector is right.
    let own = if meant.kind() == "Pod" { vec![meant.clone()] } else { workloads::pods_of(case, &meant) };
    if meant.number("/spec/replicas") == Some(0) {
        workloads::scaled_to_zero(case, &meant);
    } else if let Some(pod) = own.iter().find(|pod| is(pod, "Ready")) {
        case.suspect(&mut |case| {
            case.say("The Service has a second fault.");
            wrong_port(case, service, port, pod)
        });
    } else if meant.kind() != "Pod" {
        case.suspect(&mut |case| workloads::workload(case, &meant));
    }
}

/// The workload or pod that a Service most likely should select, with the labels of its pods.
fn meant(case: &Case, service: &Object, port: &Value) -> Option<(Object, Value)> {
    let wanted = service.map("/spec/selector")?;
    let kinds = ["Deployment", "StatefulSet", "DaemonSet", "Pod"];
    let all = kinds.iter().flat_map(|kind| case.select(kind, service.namespace(), &|one| one.controller().is_none()));
    let scored = all.map(|one| {
        let pod = if one.kind() == "Pod" { &*one } else { &one["spec"]["template"] };
        let labels = pod["metadata"]["labels"].clone();
        let equal = wanted.iter().filter(|(name, value)| labels[&***name] == **value).count();
        let is_named = one.name() == service.name() || wanted.values().any(|value| *value == one.name());
        let mut ports = items(pod, "/spec/containers").iter().flat_map(|container| items(container, "/ports"));
        let has_port = ports.any(|one| one["containerPort"] == port["targetPort"] || one["name"] == port["targetPort"]);
        let is_match = equal == wanted.len();
        (8 * usize::from(is_match) + 2 * equal + 2 * usize::from(is_named) + usize::from(has_port), one.clone(), labels)
    });
    scored.filter(|(score, ..)| *score > 0).max_by_key(|(score, ..)| *score).map(|(_, one, labels)| (one, labels))
}
