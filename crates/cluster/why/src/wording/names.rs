//! The cluster's DNS.

use super::notes;
use super::show;
use super::words::{describe, title, within, yaml};
use crate::case::{Link, Purpose};
use crate::names::Cause;
use kube_types::Typed;
use protocol::Step;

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
                format!("The name {name} does not resolve. Pods ask CoreDNS for it, through the Service kube-dns."),
                match client {
                    Some(pod) => format!("kubectl exec {}{} -- nslookup {name}", pod.name(), within(pod.namespace())),
                    None => format!("kubectl run test --rm -it --restart=Never --image=busybox -- nslookup {name}"),
                },
            ),
            Self::NoService => show("The Service kube-dns does not exist.", "kubectl get services -n kube-system"),
            Self::NoPort { service } => show("The Service kube-dns has no UDP port 53.", describe(service)),
            Self::NoSuchName => show("CoreDNS answers that the name does not exist.", LOG),
            Self::ServerFailure => show("CoreDNS answers with SERVFAIL.", LOG),
            Self::Forwarded { address } => show(format!("CoreDNS forwards the query to {address}."), LOG),
            Self::Corefile(settings) => show("Its Corefile decides which names it answers.", yaml(settings)),
        }
    }
}
