//! Recorded requests, and the volumes behind a server's error.

use super::notes;
use super::words::{clock, describe, listed, on_node, short, title, within};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::fields::node_of;
use crate::responses::{Content, Mounted};
use crate::sent::Cause;
use crate::ways::Failure;
use kube_runtime::journal::{End, Question};
use kube_types::Typed;
use protocol::Step;

/// The most characters of a host, and of a path.
const PLACE_MAX: usize = 80;

/// `web:80/menu`, or only the name if that has not resolved.
pub fn destination(failure: &Failure) -> String {
    let (host, port) = (short(&failure.host(), PLACE_MAX), failure.way.first.asked.port());
    match &failure.way.first.question {
        Question::Name(_) => host,
        _ if failure.way.is_ping() => host,
        Question::Http { target, .. } if target != "/" && target.starts_with('/') => {
            format!("{host}:{port}{}", short(target, PLACE_MAX))
        }
        _ => format!("{host}:{port}"),
    }
}

/// `the pod tool`
pub fn client(failure: &Failure) -> String {
    match failure.way.client() {
        Some(client) if client.namespace == "default" => format!("the pod {}", client.pod),
        Some(client) => format!("the pod {} in the namespace {}", client.pod, client.namespace),
        None => format!("the node {}", failure.way.node),
    }
}

impl Link for (Failure, Cause) {
    fn note(&self) -> Option<&'static str> {
        Some(if self.0.way.query().is_some() { notes::DNS } else { notes::SERVICE_DOES_NOT_ANSWER })
    }

    fn step(&self) -> Step {
        let (failure, cause) = self;
        let Cause::WrongNameServer { expected } = cause else { return say(recorded(failure)) };

        let text = format!(
            "The name server of {} is {}, but CoreDNS is at {expected}. The kubelet takes that address from its setting \
             clusterDNS when it starts a pod.",
            client(failure),
            failure.way.first.asked.ip()
        );
        let read = |it: &kube_runtime::host::Container| {
            format!("kubectl exec {}{} -- cat /etc/resolv.conf", it.pod, within(&it.namespace))
        };
        Step { command: failure.way.client().map(read), ..say(text) }
    }
}

fn recorded(failure: &Failure) -> String {
    let way = &failure.way;
    let (time, client, destination) = (clock(way.at()), client(failure), destination(failure));
    let loss = way.loss.as_ref().map_or_else(String::new, |loss| format!(" {loss}."));

    if way.query().is_some() {
        let result = if way.end() == Some(End::NoAddress) { "no address" } else { "no answer" };
        let server = way.first.asked.ip();
        return format!(
            "At {time}, {client} asked the name server {server} for {destination}, and got {result}.{loss}"
        );
    }

    if way.is_ping() {
        // The reason of a node names the port that stands for it.
        return format!("At {time}, {client} sent a ping to {destination}, and got no answer.");
    }

    let request = format!("At {time}, {client} sent a request to {destination}");
    match (way.error_status(), way.server()) {
        (Some(status), Some(server)) => format!("{request}, and the pod {} answered with status {status}.", server.pod),
        (Some(status), None) => format!("{request}, and got the status {status}."),
        (None, _) if way.end() == Some(End::Refused) => format!("{request}, which was refused.{loss}"),
        (None, _) if way.end() == Some(End::NoHandshake) => format!("{request}, but the TLS handshake failed.{loss}"),
        (None, _) => format!("{request}, and got no answer.{loss}"),
    }
}

impl Link for Mounted {
    fn purpose(&self) -> Purpose {
        Purpose::Detail
    }

    fn note(&self) -> Option<&'static str> {
        Some(if matches!(self.content, Content::Keys(_)) { notes::SETTINGS } else { notes::STORAGE })
    }

    fn step(&self) -> Step {
        let Self { pod, name, path, content } = self;
        let node = node_of(pod);
        let hides = format!("The volume {name} is mounted at {path}, and hides the files that the image has there.");

        let source = match content {
            Content::EmptyDir => " It is an emptyDir, which starts empty.".to_owned(),
            Content::Keys(source) => match source.as_config_map().data().iter().map(|(key, _)| key).collect::<Vec<_>>()
            {
                keys if keys.is_empty() => format!(" Its files come from {}, which has no keys.", title(source)),
                keys => format!(" Its files come from {}, which has only {}.", title(source), listed(&keys)),
            },
            Content::HostPath { path: directory, filled_on: Some(other) } => {
                let text = format!(
                    "The volume {name} is the hostPath {directory}, and each node has its own. The files are on {other}, \
                     but the pod runs on {node}, where that directory is empty."
                );
                return show(text, on_node(node, &format!("ls {directory}")));
            }
            Content::HostPath { path, filled_on: None } => format!(" It is the directory {path} on {node}."),
            Content::Claim(claim) => format!(" It only has what was written to the claim {claim}."),
            Content::Other => String::new(),
        };
        show(hides + &source, describe(pod))
    }
}
