//! Services.

use super::notes;
use super::words::{count, describe, get, listed, plain, title, titles, within, yaml};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::fields::{node_of, ports, selector_of};
use crate::objects::subject;
use crate::services::{Cause, pod_of};
use json::Value;
use kube_api::Object;
use kube_api::selector::show_labels;
use kube_types::Typed;
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Fine { .. }
            | Cause::Alias
            | Cause::DependsOnAnother
            | Cause::NoExternalIp
            | Cause::Endpoints(_)
            | Cause::NoEndpoints
            | Cause::NoEndpointsFor(_)
            | Cause::NoPort { .. }
            | Cause::OtherProtocol { .. }
            | Cause::NodePort(_)
            | Cause::Stray { .. } => Purpose::Fact,
            Cause::ExplainedAbove => Purpose::Reference,
            Cause::ControllerWorks => Purpose::Unhindered,
            Cause::SecondFault | Cause::MatchesReady { .. } => Purpose::Aside,
            _ => Purpose::Detail,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::Fine { .. } | Cause::Selects(_) | Cause::ExplainedAbove => None,
            Cause::NoExternalIp | Cause::LocalOnly { .. } => Some(notes::WAYS_IN),
            _ => Some(notes::SERVICE_DOES_NOT_ANSWER),
        }
    }

    fn label(&self) -> Option<String> {
        match &self.1 {
            Cause::TargetPort { target, .. } => Some(format!("a pod refuses targetPort {}", plain(target))),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (service, cause) = self;
        let (it, namespace, labels) = (title(service), service.namespace(), show_labels(selector_of(service)));
        let (option, details) = (within(namespace), describe(service));
        let slices = format!("kubectl get endpointslices{option} -l kubernetes.io/service-name={}", service.name());
        let selected = format!("kubectl get pods{option} -l {labels}");
        match cause {
            Cause::Fine { endpoints } => {
                show(format!("{it} leads to {}.", count(endpoints, "ready endpoint")), details)
            }
            Cause::Alias => {
                let name = service.as_service().spec().external_name();
                let text = format!("{it} is only an alias in DNS for {name}. Kubarium does not examine that name.");
                show(text, get(service))
            }
            Cause::DependsOnAnother => {
                show(format!("{it} leads to its pods, but they depend on another Service."), slices)
            }
            Cause::NoExternalIp => show(
                format!(
                    "{it} works inside the cluster, \
                     but no controller for load balancers, such as MetalLB, has given it an address."
                ),
                get(service),
            ),
            Cause::Endpoints(ready) => show(format!("{it} has {}.", count(ready, "ready endpoint")), details),
            Cause::NoEndpoints => show(format!("{it} has no ready endpoints."), details),
            Cause::NoEndpointsFor(port) => show(format!("{it} has no ready endpoints for its port {port}."), details),
            Cause::DeadEndpoint { pod } => show(
                format!(
                    "{} is on {}, so the requests that go to this endpoint get no answer.",
                    title(pod),
                    node_of(pod)
                ),
                get(pod) + " -o wide",
            ),
            Cause::ExplainedAbove => say("The reasons are above."),
            Cause::LocalOnly { node } => show(
                format!(
                    "Its externalTrafficPolicy is Local, and {node} has none of its pods, \
                     so it drops requests from outside."
                ),
                details,
            ),
            Cause::Selects(owners) => {
                let of = if owners.iter().all(|owner| owner.kind() == "Pod") { "" } else { "the pods of " };
                let spread = if owners.len() > 1 { " Requests are spread over all of them." } else { "" };
                let text = format!("Its selector {labels} matches {of}{}.{spread}", listed(&titles(owners)));
                show(text, selected + " --show-labels")
            }
            Cause::LeavesOut { pods } => show(
                format!("It leaves out {} that it matches, for not being ready.", count(pods, "pod")),
                selected + " --show-labels",
            ),
            Cause::NeighborsBlocked => say(format!("No other pod in the namespace {namespace} can connect to it.")),
            Cause::NoPort { number, is_target } => {
                let numbers: Vec<String> = ports(service).iter().map(|port| port.port().to_string()).collect();
                let hint =
                    if *is_target { &format!(" {number} is its targetPort, which only the pods have.") } else { "" };
                show(format!("{it} has no port {number}, only {}.{hint}", listed(&numbers)), details)
            }
            Cause::OtherProtocol { number, protocol } => show(
                format!("The port {number} of {it} has the protocol {protocol}, but the client connects with TCP."),
                get(service),
            ),
            Cause::NodePort(number) => show(format!("{number} is a nodePort of {it}."), get(service)),
            Cause::TargetPort { port, target } => {
                show(format!("Its port {port} leads to the targetPort {} of the pods.", plain(target)), details)
            }
            Cause::NoNamedPort { pod } => {
                show(format!("No container of {} has a port with this name.", title(pod)), describe(pod))
            }
            Cause::NamedPortProtocol { pod, declared, wanted } => show(
                format!(
                    "The port with this name in {} is for {declared}, but the Service's is for {wanted}. A named port \
                     only matches with the same protocol.",
                    title(pod)
                ),
                describe(pod),
            ),
            Cause::UnmatchedPort { source, wanted, found } => {
                let found: Vec<String> = found.iter().map(port_words).collect();
                let has = if found.is_empty() { "no port".to_owned() } else { format!("only {}", listed(&found)) };
                let text = format!(
                    "Ports are matched by name and protocol, not by number. The Service has {}, but {} has {has}.",
                    port_words(wanted),
                    title(source)
                );
                show(text, yaml(source))
            }
            Cause::NoReadyAddress(source) => {
                show(format!("It has no selector, and {} lists no ready address.", title(source)), yaml(source))
            }
            Cause::NotMirrored(source) => show(
                format!(
                    "{} has an address, but kube-proxy only reads EndpointSlices, and the controller manager has not \
                     copied it to one.",
                    title(source)
                ),
                slices,
            ),
            Cause::Stray { serving, stray } => {
                let both = format!("{} and {}", title(serving), title(stray));
                show(format!("The selector {labels} matches both {both}, so only some requests fail."), selected)
            }
            Cause::NoSelector => show("It has no selector, so no controller adds endpoints to it.", details),
            Cause::MatchesReady { pod } => {
                show(format!("Its selector {labels} matches {}, which is ready.", title(pod)), selected)
            }
            Cause::ControllerWorks => say("The controller manager runs, but has not made the pod an endpoint yet."),
            Cause::MatchesUnready { pods, looks_ready } => {
                let command =
                    if *looks_ready { format!("kubectl describe pods{option} -l {labels}") } else { selected };
                show(format!("Its selector {labels} matches {}, but none is ready.", count(pods, "pod")), command)
            }
            Cause::MatchesNone => {
                show(format!("Its selector {labels} matches no pod in the namespace {namespace}."), selected)
            }
            Cause::ClosestMatch(meant) => {
                let labels = show_labels(pod_of(meant).metadata().labels().json());
                show(format!("The closest match is {}, with the pod labels {labels}.", title(meant)), describe(meant))
            }
            Cause::SecondFault => say("The Service has a second fault."),
        }
    }
}

fn port_words(port: &Value) -> String {
    let protocol = kube_api::ports::protocol(port);
    match port["name"].text() {
        "" => format!("a {protocol} port without a name"),
        name => format!("a {protocol} port with the name {name}"),
    }
}
