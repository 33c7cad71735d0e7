//! The cluster's DNS.

use super::notes;
use super::show;
use super::words::{describe, on_node, title, within, yaml};
use crate::case::{Link, Purpose};
use crate::extent::Extent;
use crate::fields::pod_ip;
use crate::names::Cause;
use kube_types::Typed;
use protocol::Step;

const ASKS: &str = "Pods ask CoreDNS for it, through the Service kube-dns.";
const LOG: &str = "kubectl logs -n kube-system -l k8s-app=kube-dns";

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::NoService
            | Self::NoPort { .. }
            | Self::NoSuchName
            | Self::ServerFailure
            | Self::Forwarded { .. }
            | Self::Corefile(_) => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::DNS)
    }

    fn step(&self) -> Step {
        match self {
            Self::DnsPolicy { pod } => {
                let (it, policy) = (title(pod), pod.as_pod().spec().dns_policy());
                let network = if pod.as_pod().spec().host_network() { " and the node's network" } else { "" };
                show(
                    format!("With the dnsPolicy {policy}{network}, {it} does not ask the cluster's name server."),
                    yaml(pod),
                )
            }
            Self::Unresolved { name, client } => show(
                format!("The name {name} does not resolve in {}. {ASKS}", title(client)),
                format!("kubectl exec {}{} -- nslookup {name}", client.name(), within(client.namespace())),
            ),
            // A pod for the test would need a scheduler and a kubelet, which may be the fault.
            Self::LookupsFail { name, server, extent } => match extent {
                Extent::All | Extent::Nothing => {
                    show(format!("The name {name} does not resolve. {ASKS}"), format!("nslookup {name} {server}"))
                }
                Extent::FromNode(node) => show(
                    format!("On {node}, lookups of {name} fail. {ASKS}"),
                    on_node(node, &format!("nslookup {name} {server}")),
                ),
                Extent::ToPod(pod) => show(
                    format!("Lookups of {name} fail if they go to {}. {ASKS}", title(pod)),
                    format!("nslookup {name} {}", pod_ip(pod)),
                ),
            },
            Self::NoService => show("The Service kube-dns does not exist.", "kubectl get services -n kube-system"),
            Self::NoPort { service } => show("The Service kube-dns has no UDP port 53.", describe(service)),
            Self::NoSuchName => show("CoreDNS answers that the name does not exist.", LOG),
            Self::ServerFailure => show("CoreDNS answers with SERVFAIL.", LOG),
            Self::Forwarded { address } => show(format!("CoreDNS forwards the query to {address}."), LOG),
            Self::Corefile(settings) => show("Its Corefile decides which names it answers.", yaml(settings)),
        }
    }
}
