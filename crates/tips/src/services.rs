//! Requests that fail because of how a Service is addressed or defined.

use crate::case::Case;
use crate::finding::{Finding, closest, is_among, listed, say};
use crate::kubectl::name;
use crate::source::Args;
use json::Value;

const CLIENTS: &str = "curl wget nslookup ping";

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed() && !case.is_stuck() || case.search.evidence.nodes.is_empty() {
        return None;
    }

    let words = case.args.words();
    let is_in_pod = case.program() == "kubectl";
    let start = if is_in_pod { words.iter().position(|word| *word == "--")? + 1 } else { 0 };
    let (client, operands) = words[start..].split_first().filter(|(client, _)| is_among(client, CLIENTS))?;
    let all = case.query(&Args::new(&["kubectl", "get", "services,pods", "-A", "-o", "json"]))?;
    let (services, pods): (Vec<&Value>, Vec<&Value>) =
        all["items"].items().iter().partition(|object| object["kind"] == "Service");
    let here =
        case.run.fact::<kube_client::facts::Configuration>().and_then(|configuration| configuration.namespace.clone());

    operands.iter().filter(|word| !word.starts_with('-')).find_map(|word| {
        let authority = word.rsplit("://").next()?.split('/').next()?;
        let (host, port) =
            authority.split_once(':').unwrap_or((authority, if word.starts_with("https") { "443" } else { "80" }));
        let port: i64 = port.parse().ok()?;
        let namespace = host.split('.').nth(1).or(here.as_deref());
        let named = services
            .iter()
            .filter(|service| service["spec"]["clusterIP"] == host || Some(name(service)) == host.split('.').next());
        let service = named.min_by_key(|service| service["metadata"]["namespace"].as_str() != namespace);

        let finding = match service {
            Some(_) if *client == "ping" => Some(say!(
                "The address of a Service only forwards its ports, so it does not answer `ping`. Test it with `curl` \
                 or `wget`."
            )),
            Some(service) if *client == "nslookup" && is_in_pod && host.contains('.') => {
                let full = format!("{}.{}.svc.cluster.local", name(service), service["metadata"]["namespace"].text());
                case.confirm(
                    say!("BusyBox's `nslookup` only completes a name that has no dot. Give it the full name."),
                    case.args.replace_part(host, &full),
                )
            }
            // In an exercise, any of the following may be the fault to find.
            _ if !case.search.is_open() || !case.has_failed() => None,
            Some(service)
                if is_in_pod
                    && service["spec"]["clusterIP"] != host
                    && service["metadata"]["namespace"].as_str() != namespace =>
            {
                let domain = if *client == "nslookup" { ".svc.cluster.local" } else { "" };
                let full = format!("{}.{}{domain}", name(service), service["metadata"]["namespace"].text());
                case.offer(
                    say!("This Service is in another namespace than the pod. From there, its name is `{full}`."),
                    case.args.replace_part(host, &full),
                )
            }
            Some(service) if *client != "nslookup" => backend(case, service, &pods, authority, port),
            Some(_) => None,
            None if pods.iter().any(|pod| name(pod) == host || pod["metadata"]["labels"]["app"] == host) => Some(say!(
                "There is no Service `{host}`, and the name of a pod or a Deployment is not in the cluster's DNS. \
                 `kubectl expose` creates a Service."
            )),
            None if is_in_pod => {
                let names: Vec<&str> = services.iter().map(|service| name(service)).collect();
                let other = closest(host, &names)?;
                case.confirm(
                    say!("There is no Service `{host}`, but there is `{other}`."),
                    case.args.replace_part(host, other),
                )
            }
            None => {
                let is_node =
                    is_among(host, "localhost 127.0.0.1") || case.search.evidence.nodes.iter().any(|node| node == host);
                let is_used = services.iter().any(|service| ports(service, "port").contains(&port))
                    || pods.iter().any(|pod| container_ports(pod).contains(&port));
                (is_node && is_used && case.run.code() == Some(CURL_CANNOT_CONNECT)).then(|| {
                    say!(
                        "`{host}` is a node, and the ports of pods and Services are not open there. Use the cluster \
                         IP, a node port, or `kubectl port-forward`."
                    )
                })
            }
        };
        finding.map(|finding| finding.at(authority))
    })
}

const CURL_CANNOT_CONNECT: i32 = 7;

fn ports(service: &Value, field: &str) -> Vec<i64> {
    service["spec"]["ports"].items().iter().filter_map(|port| port[field].as_i64()).collect()
}

fn container_ports(pod: &Value) -> Vec<i64> {
    let containers = pod["spec"]["containers"].items().iter().filter(|_| pod["spec"]["hostNetwork"] != true);
    containers
        .flat_map(|container| container["ports"].items())
        .filter_map(|port| port["containerPort"].as_i64())
        .collect()
}

/// What is wrong between a Service and its pods.
fn backend(case: &Case<'_>, service: &Value, pods: &[&Value], authority: &str, port: i64) -> Option<Finding> {
    let selector = service["spec"]["selector"].as_object().filter(|_| service["spec"]["clusterIP"] != "None")?;
    let title = name(service);
    let Some(entry) = service["spec"]["ports"].items().iter().find(|entry| entry["port"].as_i64() == Some(port)) else {
        let own: Vec<String> = ports(service, "port").iter().map(i64::to_string).collect();
        let finding = say!("The Service `{title}` has no port {port}, only {}.", listed(&own, "and"));
        return case.offer(
            finding,
            case.args.replace_part(authority, &format!("{}:{}", authority.split(':').next()?, own.first()?)),
        );
    };

    let mut local = pods.iter().filter(|pod| pod["metadata"]["namespace"] == service["metadata"]["namespace"]);
    let Some(pod) =
        local.find(|pod| selector.iter().all(|(key, value)| pod["metadata"]["labels"][key.as_str()] == *value))
    else {
        let labels: Vec<String> = selector.iter().map(|(key, value)| format!("{key}={}", value.text())).collect();
        return Some(say!(
            "The Service `{title}` has no endpoints, because its selector `{}` matches no pod.",
            labels.join(",")
        ));
    };

    let target = entry["targetPort"].as_i64()?;
    let other = container_ports(pod).first().copied().unwrap_or(80);
    let answers =
        |port: i64| Some(case.search.trial(&format!("curl -m 1 {}:{port}", pod["status"]["podIP"].as_str()?))?.works());
    (other != target && !answers(target)? && answers(other)?).then(|| {
        say!("The Service `{title}` forwards to its `targetPort` {target}, but its pods listen on port {other}.")
    })
}
