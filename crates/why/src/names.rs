//! The cluster's DNS: the way to CoreDNS, and its answer.

use crate::case::{Case, Fault};
use crate::words::{describe, kubectl, title, yaml};
use crate::{control_plane, services};
use kube_api::Object;
use machine_api::node::{Request, Response};
use machine_api::why::Lookup;

const SYSTEM: &str = "kube-system";
pub const DOMAIN: &str = "cluster.local";

/// The Service of CoreDNS, and its port for queries.
fn name_service(case: &Case) -> Option<(Object, json::Value)> {
    let service = case.get("Service", SYSTEM, "kube-dns")?;
    let port = service.list("/spec/ports").iter().find(|port| port["port"] == 53 && port["protocol"] == "UDP");
    let port = port.cloned().unwrap_or_default();
    Some((service, port))
}

/// The answer of one of the name servers.
pub fn look_up(case: &Case, name: &str) -> Option<Lookup> {
    let (service, port) = name_service(case)?;
    services::endpoints(case, &service, &port).into_iter().find_map(|endpoint| {
        let request = Request::Lookup { server: endpoint.address, name: name.to_owned() };
        match case.scene.ask(endpoint.pod?.text("/spec/nodeName"), &request)? {
            Response::Lookup(answer) => Some(answer),
            _ => None,
        }
    })
}

/// Explains why the name of a Service does not resolve, if it does not: for a client, or else for any pod.
pub fn resolve(case: &mut Case, service: &Object, client: Option<&Object>) -> Fault {
    let name = format!("{}.{}.svc.{DOMAIN}", service.name(), service.namespace());
    let question = Some("Why do names not resolve in the cluster?".to_owned());
    let test = match client {
        Some(pod) => format!("kubectl exec {}{} -- nslookup {name}", pod.name(), crate::words::within(pod.namespace())),
        None => format!("kubectl run test --rm -it --restart=Never --image=busybox -- nslookup {name}"),
    };
    if let Some(pod) = client {
        let (policy, on_host) = (pod.text("/spec/dnsPolicy"), pod.flag("/spec/hostNetwork"));
        let has_own = policy == "None" && pod.text("/spec/dnsConfig/nameservers/0") != "10.96.0.10";
        if policy == "Default" || has_own || on_host && policy == "ClusterFirst" {
            let network = if on_host { " and the node's network" } else { "" };
            let sentence =
                format!("With the dnsPolicy {policy}{network}, {} does not ask the cluster's name server.", title(pod));
            case.show(&sentence, &yaml(pod));
            case.blame_pod(pod, "/spec/dnsPolicy");
            return question;
        }
    }
    case.show(
        &format!("The name {name} does not resolve. Pods ask CoreDNS for it, through the Service kube-dns."),
        &test,
    );
    let Some((dns, port)) = name_service(case) else {
        case.show("That Service does not exist.", "kubectl get services -n kube-system");
        case.blame_deletion("Service", SYSTEM, "kube-dns");
        return question;
    };
    if port.is_null() {
        case.show("That Service has no UDP port 53.", &describe(&dns));
        case.blame(&dns, "/spec/ports");
        return question;
    }
    if services::reach(case, &dns, &port, client).is_some() {
        // The Corefile decides on which ports CoreDNS listens.
        if let Some(settings) =
            case.get("ConfigMap", SYSTEM, "coredns").filter(|map| !map.text("/data/Corefile").contains(":53 "))
        {
            case.blame_since(&settings, "/data", &|version| version["data"] == settings["data"]);
        }
        return question;
    }
    let answer = match look_up(case, &name)? {
        Lookup::Addresses(_) => return None,
        // A headless Service without ready pods has no name.
        Lookup::NoSuchName if service.text("/spec/clusterIP") == "None" => return None,
        Lookup::NoSuchName => "answers that the name does not exist".to_owned(),
        Lookup::Failure => "answers with SERVFAIL".to_owned(),
        Lookup::Forwarded(address) => format!("forwards the query to {address}"),
    };
    case.show(&format!("CoreDNS {answer}."), "kubectl logs -n kube-system -l k8s-app=kube-dns");
    let servers: Vec<Object> = services::endpoints(case, &dns, &port).into_iter().filter_map(|one| one.pod).collect();
    if control_plane::api(case).or_else(|| crate::pods::worst(case, &servers)).is_none() {
        match case.get("ConfigMap", SYSTEM, "coredns") {
            Some(settings) => {
                case.show("Its Corefile decides which names it answers.", &(kubectl("get", &settings) + " -o yaml"));
                case.blame(&settings, "/data");
            }
            None => case.give_up(),
        }
    }
    question
}
