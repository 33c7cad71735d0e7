//! Requests: from a host name to a Service, a pod or an Ingress, and on to the rules for these.

use crate::case::{Answer, Case};
use crate::fields::{field, is_alias, is_headless, node_ip, pod_ip, ports, template};
use crate::logs::between;
use crate::names::DOMAIN;
use crate::verdict::{BadQuestion, Verdict};
use crate::{control_plane, ingresses, names, others, pods, policies, routes, services, workloads};
use json::json;
use kube_api::Object;
use kube_runtime::client::pods::is_active;
use kube_types::{ServicePort, Typed};
use machine_api::why::Lookup;
use net::Url;
use protocol::Subject;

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

/// On the way from a host to the object that has it.
pub enum Cause {
    NotSent,
    AssumedPod { workload: Object, pod: String },
    SecondFault,
    PodAddress { host: String, pod: Object },
    UnknownAddress(String),
    Firewall { node: String, port: u16 },
    NoNodePort(u16),
    OtherPorts { node: String },
    OwnDnsRule { host: String },
    Outside { host: String },
    NoService { host: String, namespace: String, name: String },
    OtherNamespace { service: Object },
    Dependency { pod: Object, host: String, port: u16 },
}

/// Answers the question about a request.
pub fn url<'a>(
    case: &mut Case,
    text: &'a str,
    namespace: &str,
    from: Option<&'a Subject>,
) -> Result<Answer, BadQuestion<'a>> {
    let url = Url::parse(text, "http").ok_or(BadQuestion::InvalidUrl(text))?;
    if case.scene.store().is_none() {
        others::unreadable(case);
    } else {
        let client = from.map(|from| client(case, from)).transpose()?;
        if !fails(case, &url, namespace, client.as_ref()) {
            case.add(Cause::NotSent);
            return Ok(case.close(Subject::default(), Verdict::RequestArrives { url: text.into() }));
        }
    }
    Ok(case.close(Subject::default(), Verdict::RequestFails { url: text.into() }))
}

/// The pod that sends a request. A workload without a running pod gets one from its template, so that its own fault does
/// not hide those on the way.
fn client<'a>(case: &mut Case, from: &'a Subject) -> Result<Object, BadQuestion<'a>> {
    let object = case.get(&from.kind, &from.namespace, &from.name).ok_or(BadQuestion::UnknownClient(from))?;
    let all = if object.kind() == "Pod" { vec![object.clone()] } else { workloads::pods_of(case, &object) };
    if let Some(pod) = all.into_iter().find(|pod| is_active(pod) && !pod_ip(pod).is_empty()) {
        return Ok(pod);
    }
    let template = template(&object).if_set().ok_or(BadQuestion::ClientWithoutPod(from))?;
    let pod = format!("{}-…", from.name);
    let metadata = json!({"name": pod, "namespace": from.namespace, "labels": template.metadata().labels()});
    case.add(Cause::AssumedPod { workload: object.clone(), pod });
    Ok(json!({"kind": "Pod", "metadata": metadata, "spec": template.spec()}).into())
}

fn is_address(host: &str) -> bool {
    kube_runtime::netfilter::number(host).is_some()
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
    if !is_address(host) {
        return service_name(host, namespace).and_then(|(namespace, name)| case.get("Service", namespace, name));
    }
    let has_it = |service: &Object| {
        let external = service.as_service().status().load_balancer().ingress().first();
        service.as_service().spec().cluster_ip() == host || external.is_some_and(|it| it.ip() == host)
    };
    case.select("Service", "", &has_it).pop()
}

/// Follows a request, and returns whether it fails.
pub fn fails(case: &mut Case, url: &Url, namespace: &str, client: Option<&Object>) -> bool {
    let host = if url.host == "localhost" { "127.0.0.1" } else { url.host.as_str() };
    let is_local = host == "127.0.0.1";
    if let Some(service) = find_service(case, host, namespace) {
        if is_alias(&service) {
            return services::service(case, &service).is_some();
        }
        let is_unresolved = !is_address(host) && names::unresolved(case, &service, client);
        let is_refused = case.confirm(&mut |case| {
            if is_unresolved {
                case.add(Cause::SecondFault);
            }
            refused(case, &service, (url.port, false), client)
        });
        if !is_unresolved && !is_refused {
            services::fine(case, &service, port_of(&service, url.port));
        }
        return is_unresolved || is_refused;
    }
    let is_node = |node: &Object| node.as_node().status().addresses().iter().any(|one| one.address() == host);
    let own = || case.get("Node", "", "controlplane").filter(|_| is_local && client.is_none());
    if let Some(node) = case.select("Node", "", &is_node).pop().or_else(own) {
        return node_port(case, &node, url.port, client);
    }
    let server = case.select("Pod", "", &|pod| pod_ip(pod) == host && is_active(pod)).pop();
    if let Some(server) = server.or_else(|| client.filter(|_| is_local).cloned()) {
        case.add(Cause::PodAddress { host: host.into(), pod: server.clone() });
        if !is_local && client.is_some_and(|pod| policies::connection(case, pod, &server, (url.port, url.port), false))
        {
            return true;
        }
        let is_closed = routes::closed(case, &server, url.port, false);
        if is_closed {
            pods::worst(case, &[server]);
        }
        return is_closed;
    }
    if is_address(host) {
        case.add(Cause::UnknownAddress(host.into()));
        return true;
    }
    if let Some(object) = ingresses::for_host(case, host) {
        case.about(&object, ingresses::Cause::HasHost(host.into()));
        return ingresses::route(case, &object, Some(&url.target())).is_some();
    }
    unknown(case, host, namespace)
}

/// The port with a number, the one for TCP if there are several.
pub fn port_of(service: &Object, number: u16) -> Option<ServicePort<'_>> {
    ports(service).iter().filter(|port| port.port() == i64::from(number)).min_by_key(|port| port.protocol() != "TCP")
}

/// Explains why connections to a port of a Service fail, and returns whether they do.
pub fn refused(case: &mut Case, service: &Object, (number, by_name): (u16, bool), client: Option<&Object>) -> bool {
    if by_name && names::unresolved(case, service, client) {
        return true;
    }
    let port = port_of(service, number);
    if let Some(other) = port.filter(|port| port.protocol() != "TCP" && !is_headless(service)) {
        case.about(service, services::Cause::OtherProtocol { number, protocol: other.protocol().into() });
        case.blame(service, field!(Service.spec.ports));
        return true;
    }

    // The clients of a headless Service connect to its pods, on any port.
    if port.is_some() || is_headless(service) {
        return port.or(ports(service).first()).is_some_and(|port| services::unreachable(case, service, port, client));
    }
    let is_target = ports(service).iter().any(|port| *port.target_port() == number);
    case.about(service, services::Cause::NoPort { number, is_target });
    if !client.is_some_and(|pod| case.blame_mention(pod, &format!("{}:{number}", service.name()))) {
        case.blame(service, field!(Service.spec.ports));
    }
    true
}

/// Follows a request to a port of a node, and returns whether it fails.
fn node_port(case: &mut Case, node: &Object, number: u16, client: Option<&Object>) -> bool {
    let (name, all) = (node.name(), case.list("Service", ""));
    let is_it = |port: &ServicePort| number != 0 && port.node_port() == i64::from(number);
    if let Some((service, port)) = all.iter().find_map(|one| Some((one, ports(one).iter().find(is_it)?))) {
        case.about(service, services::Cause::NodePort(number));
        let fails =
            services::unreachable(case, service, port, client) || services::drops(case, service, port, name).is_some();
        if !fails {
            services::fine(case, service, Some(port));
        }
        return fails;
    }
    if routes::route(case, name, client.map_or("172.18.0.10", pod_ip), (node_ip(node), number), false).is_filtered {
        case.add(Cause::Firewall { node: name.into(), port: number });
        case.blame_files(name, &|path| path == machine_api::firewall::PATH);
        return true;
    }
    case.add(Cause::NoNodePort(number));
    let has_it = |service: &Object| ports(service).iter().any(|port| is_it(&port));
    if case.blame_loss("Service", &[field!(Service.spec.r#type), field!(Service.spec.ports)], &has_it) {
        return true;
    }
    case.add(Cause::OtherPorts { node: name.into() });
    if number == 6_443 { control_plane::api(case).is_some() } else { number >= 30_000 }
}

/// Explains a name that belongs to no Service. Returns whether it certainly does not resolve.
pub fn unknown(case: &mut Case, host: &str, namespace: &str) -> bool {
    if let Some(Lookup::Addresses(_) | Lookup::Forwarded(_)) = names::look_up(case, host) {
        case.add(Cause::OwnDnsRule { host: host.into() });
        return false;
    }
    let named = service_name(host, namespace).filter(|(namespace, _)| case.exists("Namespace", "", namespace));
    let Some((namespace, name)) = named else {
        case.add(Cause::Outside { host: host.into() });
        return false;
    };
    case.add(Cause::NoService { host: host.into(), namespace: namespace.into(), name: name.into() });
    if let Some(service) = case.list("Service", "").iter().find(|service| service.name() == name).cloned() {
        case.add(Cause::OtherNamespace { service });
    }
    case.blame_deletion("Service", namespace, name);
    true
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

/// Explains why a pod cannot reach a Service that a line of its log or its `settings` name. Returns whether that is so.
pub fn dependency(case: &mut Case, pod: &Object, line: Option<&str>, settings: &[&str]) -> bool {
    let namespace = pod.namespace();
    let mut named = line.filter(|line| is_failure(line)).map_or_else(Vec::new, |line| hosts(line, true));
    named.extend(settings.iter().flat_map(|setting| hosts(setting, false)));
    let other = |host| find_service(case, host, namespace).filter(|service| !services::selects(service, pod));
    let found = named.into_iter().filter_map(|(host, port)| Some((other(host)?, host, port)));
    for (service, host, port) in found.take(HOSTS_MAX).collect::<Vec<_>>() {
        let Some(port) = port.or_else(|| u16::try_from(ports(&service).first()?.port()).ok()) else { continue };
        let is_refused = case.confirm(&mut |case| {
            case.add(Cause::Dependency { pod: pod.clone(), host: host.into(), port });
            refused(case, &service, (port, !is_address(host)), Some(pod))
        });
        if is_refused {
            return true;
        }
    }
    let host = UNKNOWN.iter().find_map(|(before, after)| between(line?, before, after)?.split(':').next());
    let Some(host) = host.filter(|host| find_service(case, host, namespace).is_none()) else { return false };
    let is_unknown = case.confirm(&mut |case| unknown(case, host, namespace));
    if is_unknown {
        case.blame_mention(pod, host);
    }
    is_unknown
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
