//! Closed ports, and the rules of kube-proxy.

use super::notes;
use super::processes::status;
use super::words::{listed, on_node, title, within};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::routes::{Cause, Flaw};
use kube_types::Typed;
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::Closed { .. } => Purpose::Detail,
            Self::ProxyRuns(_) => Purpose::Unhindered,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self {
            Self::Closed { .. } | Self::Forwarded { .. } => None,
            _ => Some(notes::KUBE_PROXY),
        }
    }

    fn step(&self) -> Step {
        match self {
            Self::Forwarded { pod, port } => say(format!(
                "kubectl port-forward has passed the connection to port {port} of {}, which refused it, and so has ended.",
                title(pod)
            )),
            Self::Closed { pod, port, open, is_local } => {
                let (it, open) = (title(pod), open.iter().map(u16::to_string).collect::<Vec<_>>());
                let text = match open.as_slice() {
                    _ if *is_local => format!(
                        "The program in {it} listens on port {port} of 127.0.0.1 only, \
                         which nothing outside the pod can reach."
                    ),
                    [] => format!("No program in {it} listens on port {port}, or on any other."),
                    open => format!("No program in {it} listens on port {port}. It listens on {}.", listed(open)),
                };
                let option = within(pod.namespace());
                show(text, format!("kubectl debug {}{option} -it --image=busybox -- netstat -ltn", pod.name()))
            }
            Self::Rules { node, service, flaw } => {
                let text = match flaw {
                    Flaw::Stale { address } => format!(
                        "The rules on {node} still send its requests to {address}, which is no longer an endpoint."
                    ),
                    Flaw::LocalOnly => format!("Its internalTrafficPolicy is Local, and {node} has none of its pods."),
                    Flaw::Missing { port } => {
                        let address = service.as_service().spec().cluster_ip();
                        format!("The node {node} has no rule that leads from {address}:{port} to an endpoint.")
                    }
                };
                show(text, on_node(node, &format!("iptables-save | grep {}/{}", service.namespace(), service.name())))
            }
            Self::ProxyRuns(proxy) => show("kube-proxy runs there, but has not updated the rules yet.", status(proxy)),
        }
    }
}
