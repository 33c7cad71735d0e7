//! The story of a request to an application: from the console, or from a pod in which the command runs a program.

use crate::objects::{route_rules, serves};
use crate::stored::objects::own_address;
use crate::stored::services::endpoints;
use crate::stories::{Step, program};
use crate::words::sentence;
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::host::{Container, Exec, HostMsg};
use kube_runtime::journal::{End, Fate, Question};
use protocol::facts::RouteRule;
use protocol::{CommandState, CommandView, Leg, LegKind, Part, Program, STEPS_MAX, Subject};
use sim::{EventId, Kind};
use world::cluster::Cluster;
use world::cluster::registry::{object, stored};
use world::traffic::{Request, requests};

/// The most proxies that the story follows a request through.
const PROXIES_MAX: usize = 2;
/// The folders of the objects whose rules a proxy follows.
const ROUTES: [&str; 2] = ["/registry/ingress/", "/registry/gateway.networking.k8s.io/httproutes/"];

/// Continues or replaces the steps of a command that only reads, if it has sent a request to an application.
pub(super) fn complete(cluster: &Cluster, command: &CommandView, reads: Vec<Step>) -> Vec<Step> {
    let exec = exec_of(cluster, command);
    let until = if let CommandState::Ended { at, .. } = command.state { at } else { u64::MAX };
    let is_own = |request: &&Request| match request.client() {
        Some(client) if command.container.as_ref() == Some(&client.id) => true,
        Some(client) => exec.is_some_and(|exec| exec.namespace == client.namespace && exec.pod == client.pod),
        None => request.first.passage.command == command.id,
    };
    let all = requests(cluster, command.started_at);
    let for_applications = |request: &&Request| !matches!(request.last.passage.fate, Fate::ApiServer);
    let own: Vec<&Request> =
        all.iter().filter(|one| one.at() <= until).filter(is_own).filter(for_applications).collect();
    let Some(&last) = own.iter().rfind(|request| !request.is_query()).or(own.last()) else { return reads };
    let read = |folder| -> Vec<Object> { stored(cluster, folder).iter().filter_map(|kv| object(&kv.value)).collect() };
    let (services, pods) = (read("/registry/services/specs/"), read("/registry/pods/"));
    let (routes, slices) = (ROUTES.into_iter().flat_map(read).collect(), read("/registry/endpointslices/"));
    let mut teller = Teller { services, pods, routes, slices, now: cluster.sim.now().as_micros(), steps: Vec::new() };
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

fn part(container: &Container) -> Part {
    Part::pod(&container.namespace, &container.pod)
}

fn client(request: &Request) -> Part {
    request.client().map_or(Part::Learner, part)
}

/// The name of a pod or a Service.
fn name(part: &Part) -> String {
    part.subject().map(|subject| subject.name).unwrap_or_default()
}

/// Whether a rule applies to a request with this `Host` header and target.
fn applies(rule: &RouteRule, authority: &str, target: &str) -> bool {
    serves(&rule.hosts, authority) && target.starts_with(rule.path.trim_end_matches('/'))
}

/// Writes the steps.
struct Teller {
    services: Vec<Object>,
    pods: Vec<Object>,
    routes: Vec<Object>,
    slices: Vec<Object>,
    now: u64,
    steps: Vec<Step>,
}

impl Teller {
    fn add(&mut self, caption: String, about: impl IntoIterator<Item = Part>, request: &Request, leg: Leg) {
        let about = about.into_iter().map(|part| part.to_string()).collect();
        self.steps.push(Step { caption, about, until: request.at(), leg: Some(leg), ..Step::default() });
    }

    fn service(&self, request: &Request) -> Option<Part> {
        let service = self.services.iter().find(|service| request.is_for(service))?;
        Some(Part::service(service.namespace(), service.name()))
    }

    /// The pod that a request is for.
    fn pod(&self, request: &Request) -> Option<Part> {
        if let Some(server) = request.server() {
            return Some(part(server));
        }
        let pod = self.pods.iter().find(|pod| own_address(pod) == Some(*request.last.passage.to.ip()))?;
        Some(Part::pod(pod.namespace(), pod.name()))
    }

    /// The step in which the client sends a request.
    fn question(&mut self, sender: &str, request: &Request) {
        let (asked, service, pod) = (request.first.passage.asked, self.service(request), self.pod(request));
        let words = match (&request.first.passage.question, &service, &pod) {
            (Question::Name(name), ..) => format!("asks the name server at {} for {name}", asked.ip()),
            (_, Some(service), _) => format!("connects to {asked}, an address of the Service {}", name(service)),
            (_, None, Some(pod)) => format!("connects to the pod {} at {asked}", name(pod)),
            (_, None, None) => format!("connects to {asked}"),
        };
        let is_name = request.client().is_none() && !sender.contains(' ');
        let caption = format!("{} {words}", if is_name { sender.to_owned() } else { sentence(sender) });

        let kind = match &request.first.passage.question {
            Question::Name(name) => LegKind::Lookup(name.clone()),
            _ => LegKind::Call(asked.to_string()),
        };
        let leg = Leg { from: client(request), to: service.or(pod), kind };
        self.add(caption, [leg.from.clone()].into_iter().chain(leg.to.clone()), request, leg);
    }

    /// The step in which a proxy applies the rule that leads from the `outer` request to the `inner` one.
    fn route(&mut self, outer: &Request, inner: &Request) {
        let Question::Http { host, target } = &outer.first.passage.question else { return };
        let address = inner.first.passage.asked.ip().to_string();
        let called = self.service(inner);
        // Most proxies connect to the endpoints of a Service directly.
        let leads_there = |namespace: &str, service: &str| {
            let own = self.slices.iter().filter(|slice| {
                slice.namespace() == namespace && slice.label("kubernetes.io/service-name") == Some(service)
            });
            called == Some(Part::service(namespace, service))
                || own.flat_map(endpoints).any(|endpoint| endpoint.address == address)
        };

        let rules = self.routes.iter().flat_map(|route| route_rules(route).into_iter().map(move |rule| (route, rule)));
        let fitting =
            rules.filter(|(route, rule)| applies(rule, host, target) && leads_there(route.namespace(), &rule.service));
        let Some((route, rule)) = fitting.max_by_key(|(_, rule)| (!rule.hosts.is_empty(), rule.path.len())) else {
            return;
        };

        let subject =
            Subject { kind: route.kind().into(), namespace: route.namespace().into(), name: route.name().into() };
        let service = Part::service(route.namespace(), &rule.service);
        let caption = format!(
            "The rule {} of the {} {} names the Service {}",
            rule.pattern(),
            subject.kind,
            subject.name,
            rule.service
        );
        let leg = Leg { from: Part::of(&subject), to: Some(service.clone()), kind: LegKind::Route(rule) };

        self.add(caption, [client(inner), service], inner, leg);
        self.steps.last_mut().into_iter().for_each(|step| step.subjects = vec![subject.clone()]);
    }

    /// The steps of a request, with those that its server has sent for it.
    fn request(&mut self, sender: &str, request: &Request, all: &[Request], proxies: usize) {
        self.question(sender, request);
        let (service, pod) = (self.service(request), self.pod(request));
        let parts = || service.iter().chain(&pod).cloned();
        let origin = service.clone().unwrap_or_else(|| client(request));
        let onward = |kind| Leg { from: origin.clone(), to: pod.clone(), kind };

        if let Some(hop) = request.ruled.filter(|hop| service.is_some() && hop.passage.to != hop.passage.asked) {
            let chosen = pod.as_ref().map_or_else(|| "the endpoint".to_owned(), |pod| format!("the pod {}", name(pod)));
            let caption = format!("On {}, the rules from kube-proxy pick {chosen} at {}", hop.node, hop.passage.to);
            let leg = onward(LegKind::Pick { node: hop.node.into(), address: hop.passage.to.to_string() });
            self.add(caption, parts().chain([Program::KubeProxy.on(hop.node)]), request, leg);
        }
        let (from, to) = (request.ruled.unwrap_or(request.first).node, request.last.node);
        if from != to && proxies == PROXIES_MAX {
            let caption = format!("The network carries the request from {from} to {to}");
            let leg = onward(LegKind::Cross { from_node: from.into(), to_node: to.into() });
            self.add(caption, [from, to].map(|node| Part::Node(node.into())), request, leg);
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
            if next.is_routed() {
                self.route(request, next);
            }
            self.request(&server, next, all, proxies - 1);
        }

        let caption = match (request.first.passage.end, request.outcome(self.now)) {
            (Some((_, End::Http(status))), _) => format!("{server} answers {status} {}", net::status_text(status)),
            (Some((_, End::NoAddress)), _) => format!("{server} answers that it has no address for this name"),
            (_, Some((_, Ok(())))) => format!("{server} answers"),
            (_, Some((_, Err(why)))) => return self.add(why, parts(), request, onward(LegKind::Failure)),
            (_, None) => return self.add("No answer has come yet".into(), parts(), request, onward(LegKind::Failure)),
        };
        let from = request.server().map_or_else(|| Part::Node(to.into()), part);
        let leg = Leg { from, to: Some(client(request)), kind: LegKind::Answer };
        self.add(sentence(caption.trim_end()), parts(), request, leg);
    }
}
