//! What an arrow of the diagram means, and what it has last carried.

use crate::component::{Family, is_meant, short_title};
use calendar::micros::SECOND;
use protocol::{FLOW_SECONDS, Flow, Part, WireFate, WireMessage};

/// The most messages that are listed.
const MESSAGES_MAX: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// That of the caller.
    pub family: Family,
    pub title: String,
    pub meaning: &'static str,
    /// The slug of the note that explains it.
    pub note: &'static str,
    pub traffic: Traffic,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Traffic {
    /// The latest first.
    Messages(Vec<Message>),
    Remark(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// Whether the caller has sent it.
    pub is_sent: bool,
    pub words: String,
    /// `lost, 3 s ago`
    pub when: String,
}

/// Explains the arrow between two parts. `now` is the world time in microseconds.
pub fn of_call(from: &Part, to: &Part, carried: &[WireMessage], now: u64) -> Explanation {
    let goes = |message: &WireMessage, from, to| is_meant(from, &message.from) && is_meant(to, &message.to);
    let describe = |message: &WireMessage| {
        let has_gist = !message.gist.words.is_empty() && message.to.member().is_none();
        let fate = match message.fate {
            WireFate::Carried => "",
            WireFate::Lost => "lost, ",
            WireFate::Refused => "refused, ",
        };
        Message {
            is_sent: goes(message, from, to),
            words: if has_gist { &message.gist.words } else { &message.label }.clone(),
            when: format!("{fate}{} s ago", now.saturating_sub(message.sent_at) / SECOND),
        }
    };

    let latest = carried.iter().rev().filter(|message| goes(message, from, to) || goes(message, to, from));
    let messages: Vec<Message> = latest.take(MESSAGES_MAX).map(describe).collect();
    let traffic = if !messages.is_empty() {
        Traffic::Messages(messages)
    } else if [from, to].map(Family::of).contains(&Family::Runtime) {
        Traffic::Remark("Kubarium does not record these calls. Look inside the runtime for their results.".into())
    } else {
        Traffic::Remark("No recent message. The next one appears here.".into())
    };

    let title = format!("{} → {}", short_title(from), short_title(to));
    Explanation { family: Family::of(from), title, meaning: meaning(from, to), note: note(from, to), traffic }
}

pub fn of_visitors(flow: Option<&Flow>) -> Explanation {
    let remark = flow.map_or("No requests are being sent.".into(), |flow| {
        format!("In the last {FLOW_SECONDS} seconds: {} answered, {} failed.", flow.answered, flow.failed)
    });

    Explanation {
        family: Family::KubeProxy,
        title: "Visitors → Service".into(),
        meaning: "Simulated clients call the address of the Service. The rules from kube-proxy send each request to one \
                  of its ready pods.",
        note: "services",
        traffic: Traffic::Remark(remark),
    }
}

fn note(from: &Part, to: &Part) -> &'static str {
    match (Family::of(from), Family::of(to)) {
        (Family::Learner, Family::Etcd) => "etcdctl",
        (Family::Learner, _) => "kubectl",
        (Family::ApiServer, _) => "what-kubernetes-keeps",
        (Family::Etcd, _) => "quorum-and-raft",
        (Family::Scheduler, _) => "kube-scheduler",
        (Family::ControllerManager, _) => "kube-controller-manager",
        (Family::Kubelet, Family::Runtime) | (Family::Runtime | Family::Node, _) => "container-runtime",
        (Family::Kubelet, _) => "kubelet",
        (Family::KubeProxy, _) => "kube-proxy",
        (Family::Balancer, _) => "high-availability",
    }
}

fn meaning(from: &Part, to: &Part) -> &'static str {
    match (Family::of(from), Family::of(to)) {
        (Family::Learner, Family::Etcd) => {
            "etcdctl reads and writes keys over gRPC. A follower passes writes on to the leader."
        }
        (Family::Learner, Family::Node) => "Your console is a shell on this machine.",
        (Family::Learner, _) => {
            "kubectl turns your command into HTTPS requests for the API server. It calls no other component."
        }
        (Family::ApiServer, _) => {
            "The API server stores each object under a key, and watches etcd for changes. No other component calls etcd."
        }
        (Family::Etcd, _) => "The leader sends its log to each follower. A write counts once a majority has stored it.",
        (Family::Scheduler, _) => {
            "The scheduler watches for pods without a node, and writes its choice back. It never calls a kubelet."
        }
        (Family::ControllerManager, _) => {
            "The controllers watch objects, and create or delete others until the current state matches the desired state."
        }
        (Family::Kubelet, Family::Runtime) => {
            "Over a local socket (CRI), the kubelet asks the runtime to pull images, and to start and stop containers."
        }
        (Family::Kubelet, _) => {
            "The kubelet watches for pods that are bound to its node, reports their status, and renews a Lease as its heartbeat."
        }
        (Family::KubeProxy, _) => {
            "kube-proxy watches Services and EndpointSlices, and turns them into rules in the kernel of its node."
        }
        (Family::Balancer, _) => {
            "The load balancer gives all API servers one address, and passes each connection to one of them."
        }
        (Family::Runtime | Family::Node, _) => {
            "The runtime gives each pod a sandbox with its own network, and starts the pod's containers in it."
        }
    }
}
