//! Requests: from a host name to a Service, a pod or an Ingress, and on to the rules for these.

use crate::case::{Case, Fault};
use crate::names::DOMAIN;
use crate::words::{between, describe, items, kubectl, listed, on_node, title, within};
use crate::{control_plane, ingresses, names, pods, policies, routes, services, workloads};
use json::Value;
use kube_api::Object;
use kube_runtime::client::pods::is_active;
use machine_api::why::Lookup;
use net::Url;
use protocol::{Subject, Why};

/// What programs log when they cannot resolve a name, each with the text before and after the name.
const UNKNOWN: [(&str, &str); 6] = [
    ("bad address '", "'"),
    ("Could not resolve host: ", " "),
    ("host not found in upstream \"", "\""),
    ("can't resolve '", "'"),
    ("can't find ", ":"),
    ("Unknown MySQL server host '", "'"),
];
/// The most hosts that are examined for a container.
const HOSTS_MAX: usize = 4;

pub fn url(case: &mut Case, text: &str, namespace: &str, from: Option<&Subject>) -> Result<Why, String> {
    let url = Url::parse(text, "http").ok_or_else(|| format!("{text} is not a valid URL"))?;
    let fails = format!("Why does a request to {text} fail?");
    if case.scene.store().is_none() {
        crate::others::unreadable(case);
        return Ok(case.close(Subject::default(), fails));
    }
    let client = from.map(|from| client(case, from)).transpose()?;
    let fault = request(case, &url, namespace, client.as_ref());
    if fault.is_none() {
        case.say("Kubarium does not send the request, so it does not know what the program answers.");
    }
    Ok(case.close(Subject::default(), fault.map_or_else(|| format!("Does a request to {text} arrive?"), |_| fails)))
}

/// The pod that sends a request. A workload without a running pod gets one from its template, so that its own fault does
/// not hide those on the way.
fn client(case: &mut Case, from: &Subject) -> Result<Object, String> {
    let Subject { kind, namespace, name } = from;
    let object =
        case.get(kind, namespace, name).ok_or_else(|| format!("the namespace {namespace} has no {kind} {name}"))?;
    let all = if object.kind() == "Pod" { vec![object.clone()] } else { workloads::pods_of(case, &object) };
    if let Some(pod) = all.into_iter().find(|pod| is_active(pod) && !pod.text("/status/podIP").is_empty()) {
        return Ok(pod);
    }
    let template = object.pointer("/spec/template");
    let template =
        template.ok_or_else(|| format!("{kind}/{name} has no pod with an address; try: why {kind}/{name}"))?;
    let pod = format!("{name}-…");
    let sentence = format!(
        "{} has no pod with an address. The following is about a new pod {pod}, and assumes that NetworkPolicies are enforced.",
        title(&object)
    );
    case.show(&sentence, &kubectl("get", &object));
    let (labels, spec, namespace) =
        (template["metadata"]["labels"].clone(), template["spec"].clone(), namespace.clone());
    Ok(json::json!({"kind": "Pod", "metadata": {"name": pod, "namespace": namespace, "labels": labels}, "spec": spec})
        .into())
}

/// The namespace and name of the Service that a host name stands for in a namespace.
pub fn service_name<'a>(host: &'a str, namespace: &'a str) -> Option<(&'a str, &'a str)> {
    let host = host.trim_end_matches('.');
    let host = host.strip_suffix(DOMAIN).map_or(host, |host| host.trim_end_matches('.'));
    match host.split('.').collect::<Vec<_>>()[..] {
        [name] => Some((namespace, name)),
        [name, namespace] | [name, namespace, "svc"] | [_, name, namespace, "svc"] => Some((namespace, name)),
        _ => None,
    }
}

/// The Service with this name or address.
pub fn find_service(case: &Case, host: &str, namespace: &str) -> Option<Object> {
    if kube_runtime::netfilter::number(host).is_none() {
        return service_name(host, namespace).and_then(|(namespace, name)| case.get("Service", namespace, name));
    }
    let has_it = |service: &Object| {
        service.text("/spec/clusterIP") == host || service.text("/status/loadBalancer/ingress/0/ip") == host
    };
    case.select("Service", "", &has_it).pop()
}

fn request(case: &mut Case, url: &Url, namespace: &str, client: Option<&Object>) -> Fault {
    let host = if url.host == "localhost" { "127.0.0.1" } else { url.host.as_str() };
    let is_address = kube_runtime::netfilter::number(host).is_some();
    if let Some(service) = find_service(case, host, namespace) {
        if service.text("/spec/type") == "ExternalName" {
            return services::service(case, &service);
        }
        let unresolved =
            (!is_address).then(|| case.suspect(&mut |case| names::resolve(case, &service, client))).flatten();
        let fault = case.suspect(&mut |case| {
            if unresolved.is_some() {
                case.say("There is a second fault: a request to the address of the Service would also fail.");
            }
            connect(case, &service, (url.port, false), client)
        });
        let fault = fault.or(unresolved);
        if fault.is_none() {
            services::fine(case, &service, port_of(&service, url.port).unwrap_or(&Value::Null));
        }
        return fault;
    }
    let is_node = |node: &Object| node.list("/status/addresses").iter().any(|address| address["address"] == host);
    let own = || case.get("Node", "", "controlplane").filter(|_| host == "127.0.0.1" && client.is_none());
    if let Some(node) = case.select("Node", "", &is_node).pop().or_else(own) {
        return node_port(case, &node, url.port, client);
    }
    let server = case.select("Pod", "", &|pod| pod.text("/status/podIP") == host && is_active(pod)).pop();
    if let Some(server) = server.or_else(|| client.filter(|_| host == "127.0.0.1").cloned()) {
        case.show(&format!("{host} is the address of {}.", title(&server)), &(kubectl("get", &server) + " -o wide"));
        let ports = (url.port, url.port);
        let blocked = client
            .filter(|_| host != "127.0.0.1")
            .and_then(|client| policies::connection(case, client, &server, ports, false));
        return blocked.or_else(|| {
            routes::closed(case, &server, url.port, false)
                .then(|| pods::worst(case, std::slice::from_ref(&server)).unwrap_or_default())
        });
    }
    if is_address {
        case.show(
            &format!("No Service, pod or node has the address {host}."),
            "kubectl get services,pods,nodes -A -o wide",
        );
        return Some(String::new());
    }
    if let Some(object) = ingresses::for_host(case, host) {
        case.show(&format!("{} has a rule for the host {host}.", title(&object)), &describe(&object));
        return ingresses::route(case, &object, Some(&url.target()));
    }
    unknown(case, host, namespace)
}

fn port_of(service: &Object, number: u16) -> Option<&Value> {
    service.list("/spec/ports").iter().find(|port| port["port"] == number)
}

/// Explains why connections to a port of a Service fail, if they do. The flag says whether its name is used.
pub fn connect(case: &mut Case, service: &Object, (number, by_name): (u16, bool), client: Option<&Object>) -> Fault {
    let unresolved = by_name.then(|| case.suspect(&mut |case| names::resolve(case, service, client))).flatten();
    if unresolved.is_some() {
        return unresolved;
    }
    let ports = service.list("/spec/ports");
    match port_of(service, number) {
        Some(port) => services::reach(case, service, port, client),
        // The clients of a headless Service connect to its pods, on any port.
        None if service.text("/spec/clusterIP") == "None" => services::reach(case, service, ports.first()?, client),
        None => {
            let numbers: Vec<String> = ports.iter().map(|port| port["port"].to_string()).collect();
            let is_target = ports.iter().any(|port| port["targetPort"] == number);
            let hint = if is_target {
                format!(" {number} is its targetPort, which only the pods have.")
            } else {
                String::new()
            };
            case.show(
                &format!("{} has no port {number}, only {}.{hint}", title(service), listed(&numbers)),
                &describe(service),
            );
            if !client.is_some_and(|pod| case.blame_mention(pod, &format!("{}:{number}", service.name()))) {
                case.blame(service, "/spec/ports");
            }
            Some(String::new())
        }
    }
}

fn node_port(case: &mut Case, node: &Object, number: u16, client: Option<&Object>) -> Fault {
    let name = node.name();
    let all = case.list("Service", "");
    let found =
        all.iter().find_map(|one| Some((one, one.list("/spec/ports").iter().find(|port| port["nodePort"] == number)?)));
    let Some((service, port)) = found else {
        let address = node.text("/status/addresses/0/address");
        let source = client.map_or("172.18.0.10", |pod| pod.text("/status/podIP"));
        if routes::route(case, name, source, (address, number), false).is_filtered {
            case.show(
                &format!("A rule in the firewall of {name} blocks port {number}."),
                &on_node(name, "iptables -S INPUT"),
            );
            case.blame_files(name, &|path| path == machine_api::firewall::PATH);
            return Some(String::new());
        }
        case.show(&format!("No Service has the nodePort {number}."), "kubectl get services -A");
        let has_it = |service: &Object| service.list("/spec/ports").iter().any(|port| port["nodePort"] == number);
        if case.blame_loss("Service", &["/spec/type", "/spec/ports"], &has_it) {
            return Some(String::new());
        }
        case.show("Kubarium does not examine the other ports of a node.", &on_node(name, "ss -ltnp"));
        return if number == 6_443 { control_plane::api(case) } else { (number >= 30_000).then(String::new) };
    };
    case.show(&format!("{number} is a nodePort of {}.", title(service)), &kubectl("get", service));
    let fault = services::reach(case, service, port, client).or_else(|| services::drops(case, service, port, name));
    if fault.is_none() {
        services::fine(case, service, port);
    }
    fault
}

/// A name that belongs to no Service.
pub fn unknown(case: &mut Case, host: &str, namespace: &str) -> Fault {
    if let Some(Lookup::Addresses(_) | Lookup::Forwarded(_)) = names::look_up(case, host) {
        let shown = "kubectl get configmap coredns -n kube-system -o yaml";
        case.show(&format!("CoreDNS has its own rule for {host}. Kubarium does not follow such names."), shown);
        return None;
    }
    let named = service_name(host, namespace).filter(|(namespace, _)| case.exists("Namespace", "", namespace));
    let Some((namespace, name)) = named else {
        case.say(&format!(
            "{host} is not the name of a Service. Kubarium does not examine hosts outside of the cluster."
        ));
        return None;
    };
    let sentence =
        format!("The name {host} does not resolve, because the namespace {namespace} has no Service {name}.");
    case.show(&sentence, &format!("kubectl get services{}", within(namespace)));
    if let Some(other) = case.select("Service", "", &|service| service.name() == name).first() {
        let there = other.namespace();
        case.show(
            &format!("the namespace {there} has one. From other namespaces, its name is {name}.{there}."),
            "kubectl get services -A",
        );
    }
    case.blame_deletion("Service", namespace, name);
    Some(String::new())
}

/// Whether a line of a log reports a failed connection.
pub fn is_failure(line: &str) -> bool {
    let words = ["refused", "timed out", "timeout", "no route", "unreachable", "t connect", "failed to connect"];
    UNKNOWN.iter().any(|(before, _)| line.contains(before))
        || words.iter().any(|word| line.to_lowercase().contains(word))
}

/// The hosts in a text, with their ports. Unless the text is known to be about one, a host needs a scheme or a port.
fn hosts(text: &str, is_about_host: bool) -> Vec<(&str, Option<u16>)> {
    let is_part = |c: char| c.is_ascii_alphanumeric() || ".-:/".contains(c);
    let words: Vec<&str> = text.split(|c| !is_part(c)).filter(|word| !word.is_empty()).collect();
    let host = |index: usize| {
        let word = words[index];
        let (scheme, rest) = word.split_once("://").unwrap_or(("", word));
        let authority = rest.split('/').next()?;
        let (host, port) =
            authority.split_once(':').unwrap_or((authority, words.get(index + 1).copied().unwrap_or("")));
        let port = port.trim_end_matches(':').parse().ok().or((scheme == "http").then_some(80));
        (port.is_some() || is_about_host || words.len() == 1).then_some((host, port))
    };
    (0..words.len()).filter_map(host).collect()
}

/// Explains why a pod cannot reach a Service that a line of its log or its `settings` name, if it cannot.
pub fn dependency(case: &mut Case, pod: &Object, line: &str, settings: &[&str]) -> Fault {
    let namespace = pod.namespace();
    let logged = if is_failure(line) { hosts(line, true) } else { Vec::new() };
    let named = logged.into_iter().chain(settings.iter().flat_map(|setting| hosts(setting, false)));
    let is_own = |service: &Object| {
        service.map("/spec/selector").is_some()
            && kube_api::selector::matches(&service["spec"]["selector"], pod.map("/metadata/labels"))
    };
    let found = named
        .filter_map(|(host, port)| Some((find_service(case, host, namespace).filter(|it| !is_own(it))?, host, port)));
    let found: Vec<_> = found.take(HOSTS_MAX).collect();
    let fault = found.iter().find_map(|(service, host, port)| {
        let first = items(service, "/spec/ports").first().and_then(|port| u16::try_from(port["port"].as_u64()?).ok());
        let (port, by_name) = (port.or(first)?, kube_runtime::netfilter::number(host).is_none());
        case.suspect(&mut |case| {
            let shown = format!("kubectl exec {}{} -- nc -zv -w 2 {host} {port}", pod.name(), within(namespace));
            case.show(&format!("The container uses {host}:{port}, and cannot connect to it."), &shown);
            connect(case, service, (port, by_name), Some(pod))
        })
    });
    fault.or_else(|| {
        let host = UNKNOWN.iter().find_map(|(before, after)| between(line, before, after))?.split(':').next()?;
        let fault = find_service(case, host, namespace)
            .is_none()
            .then(|| case.suspect(&mut |case| unknown(case, host, namespace)))??;
        case.blame_mention(pod, host);
        Some(fault)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_in_a_command_needs_a_scheme_or_a_port() {
        let found = hosts("until nc -z db 5432; do wget http://web.shop/ready cache:6379; done", false);
        assert_eq!(found, [("db", Some(5_432)), ("web.shop", Some(80)), ("cache", Some(6_379))]);
        assert_eq!(hosts("mysql", false), [("mysql", None)]);
    }

    #[test]
    fn a_service_has_a_short_and_a_full_name() {
        for host in
            ["web", "web.shop", "web.shop.svc", "web.shop.svc.cluster.local.", "web-0.web.shop.svc.cluster.local"]
        {
            assert_eq!(service_name(host, "shop"), Some(("shop", "web")), "{host}");
        }
        assert_eq!(service_name("www.example.com", "shop"), None);
    }
}
