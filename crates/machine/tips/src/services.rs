//! Requests that fail or hang. The rules here correct how a Service is addressed, and "Why?" explains the rest.

use crate::case::Case;
use crate::causes::topic_of;
use crate::finding::{Finding, closest, is_among, listed, say};
use crate::kubectl::name;
use crate::source::Args;
use json::Value;
use machine_api::tips::Topic;

/// The programs whose operands the rules here can read.
const CLIENTS: &str = "curl wget nslookup ping";
const OTHER_CLIENTS: &str = "dig getent host mysql nc ncat netcat pg_isready psql redis-cli telnet";
const CURL_CANNOT_CONNECT: i32 = 7;
const NAMESPACE_FILE: &str = "/var/run/secrets/kubernetes.io/serviceaccount/namespace";

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    // `kubectl exec` can pass a whole script. The lines of an interactive shell have their own tips.
    let words = case.args.0.iter().flat_map(|arg| arg.split([' ', ';', '(']));
    let mut programs = words.take(if case.program() == "kubectl" { usize::MAX } else { 1 }).map(shell::path::file_name);
    let has_client = programs.any(|word| is_among(word, CLIENTS) || is_among(word, OTHER_CLIENTS));
    if !has_client || case.search.evidence.nodes.is_empty() {
        return None;
    }
    // curl also succeeds if the server answers with an error.
    if case.has_succeeded() {
        return case.new_cause(&Topic::Request);
    }

    let request = Request::of(case);
    let in_line = request.as_ref().and_then(Request::addressing);
    in_line
        .map(|finding| case.with_explanation(finding, &Topic::Request))
        .or_else(|| case.cause(&Topic::Request))
        .or_else(|| request.as_ref()?.fault_of_service())
        .or_else(|| request.as_ref()?.to_node())
}

/// The request of one of the [`CLIENTS`], and the objects that it may be meant for.
struct Request<'a> {
    case: &'a Case<'a>,
    client: &'a str,
    operands: Vec<&'a str>,
    /// That of the client's pod; `None` on a node.
    namespace: Option<String>,
    objects: Vec<Value>,
}

/// An operand as a server's address.
struct Address<'a> {
    authority: &'a str,
    host: &'a str,
    port: i64,
}

impl<'a> Address<'a> {
    fn parse(word: &'a str) -> Option<Self> {
        let authority = word.rsplit("://").next()?.split('/').next()?;
        let usual_port = if word.starts_with("https") { "443" } else { "80" };
        let (host, port) = authority.split_once(':').unwrap_or((authority, usual_port));
        Some(Self { authority, host, port: port.parse().ok()? })
    }
}

impl<'a> Request<'a> {
    fn of(case: &'a Case<'a>) -> Option<Self> {
        let words = case.args.words();
        let is_by_kubectl = case.program() == "kubectl";
        let start = if is_by_kubectl { words.iter().position(|word| *word == "--")? + 1 } else { 0 };
        let (client, rest) = words[start..].split_first().filter(|(client, _)| is_among(client, CLIENTS))?;

        let namespace = match case.run.fact::<kube_client::facts::Configuration>() {
            Some(configuration) => configuration.namespace.clone(),
            None if case.is_in_container() => {
                String::from_utf8(case.run.files()?.read(NAMESPACE_FILE).ok()?.to_vec()).ok()
            }
            None => None,
        };
        let all = case.query(&Args::new(&["kubectl", "get", "services,pods,ingresses", "-A", "-o", "json"]))?;
        let operands = rest.iter().copied().filter(|word| !word.starts_with('-')).collect();
        Some(Self { case, client, operands, namespace, objects: all["items"].items().to_vec() })
    }

    fn all(&self, kind: &'static str) -> impl Iterator<Item = &Value> {
        self.objects.iter().filter(move |object| object["kind"] == kind)
    }

    fn addresses(&self) -> impl Iterator<Item = Address<'a>> {
        self.operands.iter().filter_map(|word| Address::parse(word))
    }

    /// The Service that an address probably means, and whether it is in another namespace than the address says.
    fn service(&self, Address { host, .. }: &Address<'_>) -> Option<(&Value, bool)> {
        let namespace = host.split('.').nth(1).or(self.namespace.as_deref());
        let is_named =
            |service: &&Value| service["spec"]["clusterIP"] == *host || Some(name(service)) == host.split('.').next();

        let named = self.all("Service").filter(is_named);
        let placed = named.map(|service| (service, service["metadata"]["namespace"].as_str() != namespace));
        placed.min_by_key(|(_, is_elsewhere)| *is_elsewhere)
    }

    /// A mistake in the name or the port.
    fn addressing(&self) -> Option<Finding> {
        self.addresses().find_map(|address| {
            let finding = match self.service(&address) {
                Some((service, is_elsewhere)) => self.to_service(&address, service, is_elsewhere),
                None => self.to_no_service(address.host),
            };
            Some(finding?.at(address.authority))
        })
    }

    /// For a request that has left no record of its way.
    fn fault_of_service(&self) -> Option<Finding> {
        let is_reached = |address: &Address<'_>, (service, is_elsewhere): &(&Value, bool)| {
            ports(service).contains(&address.port) && (!is_elsewhere || service["spec"]["clusterIP"] == address.host)
        };
        let mut addresses = self.addresses().filter(|_| matches!(self.client, "curl" | "wget"));
        let (service, _) =
            addresses.find_map(|address| self.service(&address).filter(|it| is_reached(&address, it)))?;
        self.case.cause(&topic_of(service))
    }

    fn to_service(&self, address: &Address<'_>, service: &Value, is_elsewhere: bool) -> Option<Finding> {
        let case = self.case;
        let host = address.host;
        let is_by_name = service["spec"]["clusterIP"] != host;
        let has_address = service["spec"]["clusterIP"].as_str().is_some_and(|address| address != "None");
        let long_name = format!("{}.{}", name(service), service["metadata"]["namespace"].text());
        let full_name = format!("{long_name}.svc.cluster.local");

        match self.client {
            _ if is_by_name && is_elsewhere && host.contains('.') && self.namespace.is_none() => None,
            _ if is_by_name && self.namespace.is_none() => {
                let finding =
                    say!("Only pods can resolve the name of a Service, because nodes do not use the cluster's DNS.");
                (!case.is_in_container()).then(|| finding.see("cluster-dns"))
            }
            "ping" if has_address => Some(
                say!(
                    "The address of a Service only forwards its ports, so it does not answer `ping`. Test it with \
                     `curl` or `wget`."
                )
                .see("services"),
            ),
            "nslookup" if is_by_name && host.contains('.') => case.confirm(
                say!("BusyBox's `nslookup` only completes a name that has no dot. Give it the full name.")
                    .see("cluster-dns"),
                case.args.replace_part(host, &full_name),
            ),
            // In an exercise, the namespace or the port of a Service may be the fault to find.
            _ if !case.may_mention(service) => None,
            _ if is_by_name && is_elsewhere => {
                let right = if self.client == "nslookup" { full_name } else { long_name };
                let finding =
                    say!("This Service is in another namespace than the pod. From there, its name is `{right}`.");
                case.offer(finding.see("cluster-dns"), case.args.replace_part(host, &right))
            }
            "curl" | "wget" if has_address && !ports(service).contains(&address.port) => {
                let own: Vec<String> = ports(service).iter().map(i64::to_string).collect();
                let finding =
                    say!("The Service `{}` has no port {}, only {}.", name(service), address.port, listed(&own, "and"));
                let finding = finding.see("services");
                // With another scheme, the port is not the only mistake.
                match own.first().filter(|port| *port != "443") {
                    Some(port) => {
                        case.offer(finding, case.args.replace_part(address.authority, &format!("{host}:{port}")))
                    }
                    None => Some(finding),
                }
            }
            _ => None,
        }
    }

    fn to_no_service(&self, host: &str) -> Option<Finding> {
        let case = self.case;
        if !case.has_failed() {
            return None;
        }

        let is_meant = |pod: &&Value| name(pod) == host || pod["metadata"]["labels"]["app"] == host;
        if self.all("Pod").filter(is_meant).any(|pod| case.may_mention(pod)) && !case.has_removed(host) {
            let finding = say!(
                "There is no Service `{host}`, and the name of a pod or a Deployment is not in the cluster's DNS. \
                 `kubectl expose` creates a Service."
            );
            return Some(finding.see("services"));
        }

        let names: Vec<&str> = self.all("Service").filter(|service| case.may_mention(service)).map(name).collect();
        let other = closest(host, &names).filter(|_| self.namespace.is_some())?;
        let finding = say!("There is no Service `{host}`, but there is `{other}`.");
        if case.is_in_container() { Some(finding) } else { case.confirm(finding, case.args.replace_part(host, other)) }
    }

    /// A request from a node to a port of a node that only a pod or a Service has.
    fn to_node(&self) -> Option<Finding> {
        let case = self.case;
        let is_node = |address: &Address<'_>| {
            is_among(address.host, "localhost 127.0.0.1")
                || case.search.evidence.nodes.iter().any(|node| node == address.host)
                || self.all("Pod").any(|pod| pod["status"]["hostIP"] == address.host)
        };
        let is_refused = self.namespace.is_none() && case.run.code() == Some(CURL_CANNOT_CONNECT);
        let Address { authority, host, port } = self.addresses().find(is_node).filter(|_| is_refused)?;

        if matches!(port, 80 | 443) && self.all("Ingress").next().is_some() {
            return self.all("Ingress").find_map(|ingress| case.cause(&topic_of(ingress))).or_else(|| {
                let finding = say!(
                    "Nothing on `{host}` listens on port {port}. You reach an Ingress through the Service of its \
                     controller, for example at its node port."
                );
                case.search.is_open().then(|| finding.at(authority).see("ways-in"))
            });
        }

        let is_used = self.all("Service").any(|service| case.may_mention(service) && ports(service).contains(&port))
            || self.all("Pod").any(|pod| case.may_mention(pod) && container_ports(pod).contains(&port));
        let finding = say!(
            "`{host}` is a node, and the ports of pods and Services are not open there. Use the cluster IP, a node \
             port, or `kubectl port-forward`."
        );
        is_used.then(|| finding.at(authority).see("ways-in"))
    }
}

fn ports(service: &Value) -> Vec<i64> {
    service["spec"]["ports"].items().iter().filter_map(|port| port["port"].as_i64()).collect()
}

fn container_ports(pod: &Value) -> Vec<i64> {
    let containers = pod["spec"]["containers"].items().iter().filter(|_| pod["spec"]["hostNetwork"] != true);
    containers
        .flat_map(|container| container["ports"].items())
        .filter_map(|port| port["containerPort"].as_i64())
        .collect()
}
