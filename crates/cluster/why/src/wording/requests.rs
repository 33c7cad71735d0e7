//! Requests and their hosts.

use super::notes;
use super::words::{get, on_node, title, within};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::requests::Cause;
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::NotSent
            | Self::AssumedPod { .. }
            | Self::SecondFault
            | Self::OtherPorts { .. }
            | Self::OwnDnsRule { .. }
            | Self::Outside { .. }
            | Self::PodAddress { .. } => Purpose::Aside,
            Self::OtherNamespace { .. } => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self {
            Self::NoService { .. } | Self::OtherNamespace { .. } => Some(notes::DNS),
            Self::NoNodePort(_) => Some(notes::WAYS_IN),
            Self::UnknownAddress(_) => Some(notes::SERVICES),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        match self {
            Self::NotSent => say(
                "Kubarium has checked only the way, and has not sent the request. To learn what the program answers, \
                 send one with curl or wget, and ask again if it fails.",
            ),
            Self::AssumedPod { workload, pod } => show(
                format!(
                    "{} has no pod with an address. \
                     The following is about a new pod {pod}, and assumes that NetworkPolicies are enforced.",
                    title(workload)
                ),
                get(workload),
            ),
            Self::SecondFault => {
                say("There is a second fault: a request to the address of the Service would also fail.")
            }
            Self::PodAddress { host, pod } => {
                show(format!("{host} is the address of {}.", title(pod)), get(pod) + " -o wide")
            }
            Self::UnknownAddress(host) => show(
                format!("No Service, pod or node has the address {host}."),
                "kubectl get services,pods,nodes -A -o wide",
            ),
            Self::Firewall { node, port } => show(
                format!("A rule in the firewall of {node} blocks port {port}."),
                on_node(node, "iptables -S INPUT"),
            ),
            Self::NoNodePort(port) => show(format!("No Service has the nodePort {port}."), "kubectl get services -A"),
            Self::OtherPorts { node } => {
                show("Kubarium does not examine the other ports of a node.", on_node(node, "ss -ltnp"))
            }
            Self::OwnDnsRule { host } => show(
                format!("CoreDNS has its own rule for {host}. Kubarium does not follow such names."),
                "kubectl get configmap coredns -n kube-system -o yaml",
            ),
            Self::Outside { host } => say(format!(
                "{host} is not the name of a Service. Kubarium does not examine hosts outside of the cluster."
            )),
            Self::NoService { host, namespace, name } => show(
                format!("The name {host} does not resolve, because the namespace {namespace} has no Service {name}."),
                format!("kubectl get services{}", within(namespace)),
            ),
            Self::OtherNamespace { service } => {
                let (name, there) = (service.name(), service.namespace());
                let text = format!("The namespace {there} has one. From other namespaces, its name is {name}.{there}.");
                show(text, "kubectl get services -A")
            }
            Self::Dependency { pod, host, port } => show(
                format!("The container uses {host}:{port}, and cannot connect to it."),
                format!("kubectl exec {}{} -- nc -zv -w 2 {host} {port}", pod.name(), within(pod.namespace())),
            ),
        }
    }
}
