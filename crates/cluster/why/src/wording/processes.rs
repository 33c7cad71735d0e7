//! Components and their processes.

use super::notes;
use super::words::{on_node, quote};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::nodes::AUTHORITY;
use crate::processes::{
    API_SERVER, CONTROLLER_MANAGER, Cause, Component, KUBE_PROXY, KUBELET, RUNTIME, Role, SCHEDULER,
};
use protocol::{Nodes, Step, Subject};
use std::fmt;

/// `the scheduler`, with its node if there are several.
impl fmt::Display for Component {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let node = &self.node;
        let place = if self.is_single { String::new() } else { format!(" on {node}") };
        match self.role {
            API_SERVER => write!(out, "the API server{place}"),
            CONTROLLER_MANAGER => write!(out, "the controller manager{place}"),
            SCHEDULER => write!(out, "the scheduler{place}"),
            Role::Program(program) => write!(out, "the {} of {node}", program.name()),
            Role::Etcd if self.endpoint.is_some() => write!(out, "the member {}", self.process),
            Role::Etcd => write!(out, "the etcd member on {node}"),
            Role::Machine => write!(out, "the machine {node}"),
            Role::Balancer => write!(out, "the load balancer"),
        }
    }
}

/// The command that shows whether a component runs.
pub fn status(Component { role, node, endpoint, .. }: &Component) -> String {
    match (*role, endpoint) {
        (_, Some(etcdctl)) => format!("{etcdctl} endpoint status"),
        (KUBELET | RUNTIME, _) => on_node(node, &format!("systemctl status {}", role.name())),
        (Role::Program(_) | Role::Etcd, _) => on_node(node, &format!("crictl ps -a --name {}", role.name())),
        (Role::Machine, _) => format!("ssh {node}"),
        (Role::Balancer, _) => format!("nc -zv {} 6443", Nodes::BALANCER),
    }
}

impl Link for (Component, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(self.0.place())
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::of_role(self.0.role))
    }

    fn may_pass(&self) -> bool {
        matches!(self.1, Cause::Booting | Cause::Killed)
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::ExplainedAbove => Purpose::Reference,
            Cause::NoRecordOfEnd => Purpose::Aside,
            Cause::NoKubeconfig => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn step(&self) -> Step {
        let (it, cause) = self;
        let pgrep = on_node(&it.node, &format!("pgrep -af {}", it.role.name()));
        let text = match cause {
            Cause::Paused => format!("{it} is paused: its process exists, but does nothing."),
            Cause::CutOff => format!("{it} runs, but is cut off from the network."),
            Cause::CutOutgoing => format!("{it} runs, but nothing that it sends arrives."),
            Cause::CutIncoming => format!("{it} runs, but nothing arrives at it."),
            Cause::StoppedClock => format!("{it} runs, but its clock has stopped, so none of its timers fires."),
            Cause::SlowDisk => format!("{it} needs more than a second for each write to its disk."),
            Cause::NoPower => format!("{it} has no power, so nothing runs on it."),
            Cause::Booting => {
                return say(format!("{} is booting, and has not started its services yet.", it.node));
            }
            Cause::NotRunning => match it.role {
                Role::Balancer => "The load balancer in front of the API servers is not running.".into(),
                KUBE_PROXY => format!("kube-proxy writes these rules, but it is not running on {}.", it.node),
                _ => format!("{it} is not running."),
            },
            Cause::Ended { error } => format!("{it} has ended with an error: {}", quote(error)),
            Cause::NoRecordOfEnd => return say("Kubarium has no record of what ended it."),
            Cause::ExplainedAbove => return say(format!("{it} is down, for the reasons above.")),
            Cause::LostNode => format!(
                "The cluster has no node {}, although its kubelet runs. A kubelet only registers its node when it \
                 starts, so restart it to bring the node back.",
                it.node
            ),
            Cause::OldAuthority => {
                let text = format!(
                    "{it} trusts another certificate authority than the control plane now has. kubeadm init creates a \
                     new one unless its files exist, so a node from before has to be reset and join again."
                );
                return show(text, on_node(&it.node, &format!("sha256sum {AUTHORITY}")));
            }
            Cause::Killed => format!("{it} was killed, and systemd has not started it again yet."),
            Cause::KeepsExiting { code } => {
                format!("{it} exits with code {code}, and systemd starts it again and again.")
            }
            Cause::Stopped => format!("{it} is stopped, and systemd does not start it by itself."),
            Cause::NotServing => return show(format!("{it} runs, but does not serve."), pgrep),
            Cause::EndedWithoutUnit => return show(format!("{it} has ended, and no unit starts it again."), pgrep),
            Cause::NotStarted => return show(format!("{it} has not been started."), pgrep),
            Cause::Unregistered => {
                return show(format!("{it} runs, but has not registered its node."), "kubectl get nodes");
            }
            Cause::NoKubeconfig => {
                return say("It logs no error. Without --kubeconfig, a kubelet only runs static pods.");
            }
        };
        show(text, status(it))
    }
}
