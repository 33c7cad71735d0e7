//! The story of a request to an application: from the console, or from a pod in which the command runs a program.

use super::super::objects::object;
use super::super::registry::stored;
use super::super::traffic::{Request, requests};
use crate::{
    cluster::{Cluster, LEARNER_NAME},
    story::{Step, program, sentence},
};
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::host::{Container, Exec, HostMsg};
use kube_runtime::journal::{End, Fate, Question};
use protocol::{CommandState, CommandView, STEPS_MAX};
use sim::{EventId, Kind};

/// The most proxies that the story follows a request through.
const PROXIES_MAX: usize = 2;

/// Continues or replaces the steps of a command that only reads, if it has sent a request to an application.
pub(super) fn complete(cluster: &Cluster, command: &CommandView, reads: Vec<Step>) -> Vec<Step> {
    let exec = exec_of(cluster, command);
    let until = if let CommandState::Ended { at, .. } = command.state { at } else { u64::MAX };
    let is_own = |request: &&Request| match request.client() {
        Some(client) => exec.is_some_and(|exec| exec.namespace == client.namespace && exec.pod == client.pod),
        None => request.first.passage.command == command.id,
    };
    let all = requests(cluster, command.started_at);
    let for_applications = |request: &&Request| !matches!(request.last.passage.fate, Fate::ApiServer);
    let own: Vec<&Request> =
        all.iter().filter(|one| one.at() <= until).filter(is_own).filter(for_applications).collect();
    let Some(&last) = own.iter().rfind(|request| !request.is_query()).or(own.last()) else { return reads };
    let read = |folder| stored(cluster, folder).iter().filter_map(|kv| object(&kv.value)).collect();
    let (services, pods) = (read("/registry/services/specs/"), read("/registry/pods/"));
    let mut teller = Teller { services, pods, now: cluster.sim.now().as_micros(), steps: Vec::new() };
    // The steps that start the program in the pod.
    if last.client().is_some() {
        teller.steps = reads.into_iter().filter(|step| step.until > 0).take(2).collect();
    }
    let sender = last.client().map_or_else(|| program(&command.text).to_owned(), |pod| format!("the pod {}", pod.pod));
    let is_lookup = |query: &&&Request| query.is_query() && query.at() < last.at() && !last.is_query();
    let has_found = |query: &&&Request| matches!(query.first.passage.end, Some((_, End::Answered)));
    if let Some(query) = own.iter().filter(is_lookup).rfind(has_found) {
        teller.question(&sender, query);
    }
    teller.request(&sender, last, &all, PROXIES_MAX);
    // The end matters more than the way.
    let excess = teller.steps.len().saturating_sub(STEPS_MAX);
    teller.steps.split_off(excess)
}

/// The last program that the command has started in a pod.
fn exec_of<'a>(cluster: &'a Cluster, command: &CommandView) -> Option<&'a Exec> {
    let own = cluster.sim.trace().since(EventId(0)).filter(|record| record.cause.root == command.id);
    let found = own.filter_map(|record| {
        let Kind::Sent { msg, .. } = &record.kind else { return None };
        let Msg::Host(msg) = &**msg else { return None };
        if let HostMsg::Exec { exec, .. } = msg.message() { Some(&**exec) } else { None }
    });
    found.last()
}

/// The name of a container's pod on the diagram.
fn part(container: &Container) -> String {
    format!("pod {}/{}", container.namespace, container.pod)
}

/// Writes the steps.
struct Teller {
    services: Vec<Object>,
    pods: Vec<Object>,
    now: u64,
    steps: Vec<Step>,
}

impl Teller {
    fn add(&mut self, caption: String, about: impl IntoIterator<Item = String>, request: &Request) {
        let about = about.into_iter().collect();
        self.steps.push(Step { caption, about, until: request.at(), ..Step::default() });
    }

    fn service(&self, request: &Request) -> Option<(String, String)> {
        let service = self.services.iter().find(|service| request.is_for(service))?;
        Some((service.name().into(), format!("service {}/{}", service.namespace(), service.name())))
    }

    /// The name of the pod that a request is for, and its name on the diagram.
    fn pod(&self, request: &Request) -> Option<(String, String)> {
        if let Some(server) = request.server() {
            return Some((server.pod.clone(), part(server)));
        }
        let address = request.last.passage.to.ip().to_string();
        let has_it = |pod: &&Object| pod.text("/status/podIP") == address && !pod.flag("/spec/hostNetwork");
        let pod = self.pods.iter().find(has_it)?;
        Some((pod.name().into(), format!("pod {}/{}", pod.namespace(), pod.name())))
    }

    /// The step in which the client sends a request.
    fn question(&mut self, sender: &str, request: &Request) {
        let (asked, service, pod) = (request.first.passage.asked, self.service(request), self.pod(request));
        let words = match (&request.first.passage.question, &service, &pod) {
            (Question::Name(name), ..) => format!("asks the name server at {} for {name}", asked.ip()),
            (_, Some((name, _)), _) => format!("connects to {asked}, an address of the Service {name}"),
            (_, None, Some((name, _))) => format!("connects to the pod {name} at {asked}"),
            (_, None, None) => format!("connects to {asked}"),
        };
        let is_name = request.client().is_none() && !sender.contains(' ');
        let caption = format!("{} {words}", if is_name { sender.to_owned() } else { sentence(sender) });
        let client = request.client().map_or_else(|| LEARNER_NAME.to_owned(), part);
        self.add(caption, [client].into_iter().chain(service.or(pod).map(|(_, part)| part)), request);
    }

    /// The steps of a request, with those that its server has sent for it.
    fn request(&mut self, sender: &str, request: &Request, all: &[Request], proxies: usize) {
        self.question(sender, request);
        let (service, pod) = (self.service(request), self.pod(request));
        let parts = || service.iter().chain(&pod).map(|(_, part)| part.clone());
        if let Some(hop) = request.ruled.filter(|hop| service.is_some() && hop.passage.to != hop.passage.asked) {
            let chosen = pod.as_ref().map_or_else(|| "the endpoint".to_owned(), |(name, _)| format!("the pod {name}"));
            let caption = format!("On {}, the rules from kube-proxy pick {chosen} at {}", hop.node, hop.passage.to);
            self.add(caption, parts().chain([format!("kube-proxy {}", hop.node)]), request);
        }
        let (from, to) = (request.ruled.unwrap_or(request.first).node, request.last.node);
        if from != to && proxies == PROXIES_MAX {
            let caption = format!("The network carries the request from {from} to {to}");
            self.add(caption, [format!("node {from}"), format!("node {to}")], request);
        }
        let server = request.server().map_or_else(|| format!("the node {to}"), |pod| format!("the pod {}", pod.pod));
        let passes_on = |next: &&Request| {
            // A pod that reaches itself through a Service is both the client and the server of one request.
            !std::ptr::eq(*next, request)
                && matches!(next.first.passage.question, Question::Http { .. })
                && proxies > 0
                && request.has_caused(next)
        };
        if let Some(next) = all.iter().find(passes_on) {
            self.request(&server, next, all, proxies - 1);
        }
        let caption = match (request.first.passage.end, request.outcome(self.now)) {
            (Some((_, End::Http(status))), _) => format!("{server} answers {status} {}", net::status_text(status)),
            (Some((_, End::NoAddress)), _) => format!("{server} answers that it has no address for this name"),
            (_, Some((_, Ok(())))) => format!("{server} answers"),
            (_, Some((_, Err(why)))) => return self.add(why, parts(), request),
            (_, None) => "no answer has come yet".to_owned(),
        };
        self.add(sentence(caption.trim_end()), parts(), request);
    }
}
