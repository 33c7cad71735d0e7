//! A request that has really failed: from what the nodes have recorded about it, on to the rules for that place.

use crate::case::{Answer, Case};
use crate::fields::{SPEC, ports};
use crate::journal::What;
use crate::objects::parse;
use crate::policies::Direction;
use crate::verdict::Verdict;
use crate::ways::Failure;
use crate::{ingresses, loopback, names, policies, requests, responses, services};
use kube_api::Object;
use kube_runtime::host::Container;
use kube_runtime::journal::{End, Fate, Question};
use kube_types::Typed;
use net::Url;
use protocol::Subject;

/// The ports on which Ingress controllers serve.
const WEB_PORTS: [u16; 2] = [80, 443];

/// About a [`Failure`].
pub enum Cause {
    /// What the nodes have seen.
    Recorded,
    /// The name server of the client is not that of the cluster, which has this address.
    WrongNameServer { expected: String },
}

/// Answers the question why a request has failed.
pub fn answer(case: &mut Case, failure: Failure) -> Answer {
    explain(case, &failure);

    let pod = || failure.way.server().or(failure.way.client()).and_then(|container| running_pod(case, container));
    let subject = service(case, &failure).or_else(pod).map(|object| crate::objects::subject(&object));
    case.close(subject.unwrap_or_default(), Verdict::RequestFailed(Box::new(failure)))
}

/// The pod of a container, if it still exists.
pub fn running_pod(case: &Case, container: &Container) -> Option<Object> {
    case.get("Pod", &container.namespace, &container.pod).filter(|pod| pod.uid() == container.uid)
}

/// The pod that has sent a request. One that `kubectl run --rm` has deleted comes from the journal, without its address.
pub fn client(case: &Case, failure: &Failure) -> Option<Object> {
    let container = failure.way.client()?;
    let deleted = || {
        case.scene.journal().latest().find_map(|(_, deed)| {
            let What::Object { key, before, after } = &deed.what else { return None };
            let version = after.as_ref().or(before.as_ref()).filter(|_| key.ends_with(&container.pod))?;
            Some(parse(version).filter(|pod| pod.uid() == container.uid)?.with("status", json::json!({})))
        })
    };
    running_pod(case, container).or_else(deleted)
}

/// The Service that a request was meant for.
pub fn service(case: &Case, failure: &Failure) -> Option<Object> {
    let port = i64::from(failure.way.first.asked.port());
    let has_node_port = |service: &Object| ports(service).iter().any(|it| it.node_port() == port);

    requests::find_service(case, &failure.host(), failure.namespace())
        .or_else(|| case.select("Service", "", &has_node_port).pop())
}

/// Whether a request was meant for an object, or one of its pods has sent or received it.
pub fn concerns(case: &Case, failure: &Failure, subject: &Subject) -> bool {
    let Some(object) = case.get(&subject.kind, &subject.namespace, &subject.name) else { return false };
    let containers = failure.way.client().into_iter().chain(failure.way.server());
    let pods = containers.filter_map(|container| running_pod(case, container));

    let mut involved = pods.flat_map(|pod| [case.workload(&pod), pod]).chain(service(case, failure));
    involved.any(|one| one.uid() == object.uid())
}

/// Whether a request was for the server of a URL in a namespace.
pub fn is_for(case: &Case, failure: &Failure, url: &Url, namespace: &str) -> bool {
    let wanted = requests::find_service(case, &url.host, namespace);
    let is_same_host = failure.host() == url.host || wanted.is_some() && wanted == service(case, failure);
    let is_same_path = match &failure.way.first.question {
        Question::Http { target, .. } if failure.way.error_status().is_some() => *target == url.target(),
        _ => true,
    };

    is_same_host && is_same_path && (failure.way.query().is_some() || failure.way.first.asked.port() == url.port)
}

/// Adds what has happened to a request, and its causes.
pub fn explain(case: &mut Case, failure: &Failure) {
    case.about(failure, Cause::Recorded);
    let client = client(case, failure);

    let is_known = match failure.way.error_status() {
        Some(status) => responses::explain(case, failure, status),
        None if failure.way.end() == Some(End::NoHandshake) => true,
        None if failure.way.query().is_some() => lookup(case, failure, client.as_ref()),
        None => connection(case, failure, client.as_ref()),
    };
    if !is_known {
        case.give_up();
    }
}

fn lookup(case: &mut Case, failure: &Failure, client: Option<&Object>) -> bool {
    let (way, host) = (&failure.way, failure.host());
    let server = way.first.asked.ip().to_string();
    let expected = names::cluster_address(case).filter(|address| *address != server);
    let service = requests::find_service(case, &host, failure.namespace());

    if let Some(expected) = expected {
        // You can also name a server yourself.
        if !way.resolver("nameserver ").contains(&server) {
            return blocked(case, failure);
        }
        if !client.is_some_and(|pod| names::avoids_cluster(case, pod)) {
            case.about(failure, Cause::WrongNameServer { expected });
            case.blame_files(&way.node, &|path| path.contains("kubelet"));
        }
        return true;
    }

    match (service, way.end()) {
        (Some(service), Some(End::NoAddress)) => {
            names::unresolved(case, &service, client)
                || case.suspect(&mut |case| services::service(case, &service)).is_some()
        }
        (None, Some(End::NoAddress)) => {
            requests::unknown(case, &host, failure.namespace());
            true
        }
        _ => case.confirm(&mut |case| names::server_fails(case, client)) || blocked(case, failure),
    }
}

fn connection(case: &mut Case, failure: &Failure, client: Option<&Object>) -> bool {
    let way = &failure.way;
    // The rules for a URL would look for a port.
    if matches!(way.last.fate, Fate::Firewall) || way.is_ping() {
        return blocked(case, failure);
    }

    // A machine has refused it, so the address exists, even if no Node says whose it is.
    if matches!(way.last.fate, Fate::Closed) && case.list("Node", "").is_empty() {
        return true;
    }

    let url = Url::parse(&way.first.asked.to_string(), "http");
    if way.client().is_none() && requests::find_service(case, &failure.host(), failure.namespace()).is_some() {
        case.sender = Some(way.node.clone());
    }
    let is_known =
        url.is_some_and(|url| case.confirm(&mut |case| requests::fails(case, &url, failure.namespace(), client)));
    case.sender = None;

    is_known || blocked(case, failure) || closed_on_node(case, failure)
}

/// Explains the policies or the firewall that have stopped a request, if they still exist.
fn blocked(case: &mut Case, failure: &Failure) -> bool {
    match &failure.way.last.fate {
        Fate::Firewall => case.blame_files(&failure.way.last_node, &|path| path == machine_api::firewall::PATH),
        Fate::Denied { is_egress, namespace, policies: names } => {
            let direction = if *is_egress { Direction::Egress } else { Direction::Ingress };
            let all: Vec<Object> = names.iter().filter_map(|name| case.get("NetworkPolicy", namespace, name)).collect();

            all.iter().for_each(|policy| case.add(policies::Cause::Allows(policy.clone(), direction)));
            all.iter().for_each(|policy| case.blame(policy, SPEC));
            !all.is_empty()
        }
        _ => false,
    }
}

/// A port of a node on which nothing listens needs no further cause, unless an Ingress should have opened it.
fn closed_on_node(case: &mut Case, failure: &Failure) -> bool {
    let way = &failure.way;
    let address = way.last.to.ip().to_string();
    let has_address = |node: &Object| node.as_node().status().addresses().iter().any(|it| it.address() == address);
    if !matches!(way.last.fate, Fate::Closed) || case.select("Node", "", &has_address).is_empty() {
        return false;
    }

    if !loopback::explain(case, &address, way.last.to.port()) && WEB_PORTS.contains(&way.last.to.port()) {
        let all = case.list("Ingress", "");
        let _ = all.iter().any(|ingress| case.confirm(&mut |case| ingresses::no_controller(case, ingress)));
    }
    true
}
