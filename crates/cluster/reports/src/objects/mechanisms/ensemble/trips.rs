//! The way of the latest requests through the objects of a picture, according to the journals of the nodes.

use super::{Reader, Stored, index_of, pod_at, selects};
use crate::objects::{name_server, route_rules, routes, serves};
use calendar::micros::SECOND;
use kube_runtime::journal::{End, Fate, Question};
use protocol::facts::{Lookup, LookupResult};
use protocol::mechanisms::{Answer, Ensemble, Item, Trip, Way};
use protocol::{CommandState, CommandView, Subject};
use std::collections::BTreeMap;
use world::traffic::{self, Request};

/// The kinds that decide where a request goes. Once one of them changes, earlier requests prove nothing.
const WIRING: [&str; 7] = ["Service", "EndpointSlice", "NetworkPolicy", "Ingress", "Gateway", "HTTPRoute", "DaemonSet"];
/// The labels with which the pod of a proxy names its Gateway.
const GATEWAY_LABELS: [&str; 2] =
    ["gateway.networking.k8s.io/gateway-name", "gateway.envoyproxy.io/owning-gateway-name"];
/// The journal does not know the command behind a request from a pod. There, a pause this long ends a series.
const PAUSE: u64 = SECOND / 2;
/// How much of traffic that is still going on is shown.
const RECENT: u64 = 5 * SECOND;
/// How many of the following requests are searched for the one that a proxy has passed on.
const LOOK_AHEAD: usize = 16;
const ADDRESS_MAX: usize = 48;

#[derive(Default)]
pub(super) struct Trips {
    /// The revisions of the objects of the [`WIRING`], and the last look before they became these.
    wiring: Vec<i64>,
    since: u64,
    looked_at: Option<u64>,
    /// When a command of yours last called an application.
    pub visited_at: u64,
}

impl Trips {
    pub fn add_to(&mut self, reader: &Reader, ensemble: &mut Ensemble) {
        let items = &ensemble.items;
        let looked_at = self.looked_at.replace(reader.now).unwrap_or(reader.now);
        let wiring: Vec<i64> = WIRING.iter().flat_map(|kind| reader.stock.all(kind)).map(|it| it.revision).collect();
        if wiring != self.wiring {
            self.wiring = wiring;
            self.since = looked_at;
        }

        let commands = &reader.world.commands();
        let mut requests = traffic::requests(reader.world.cluster(), self.since);
        // The address that an application calls in vain can be the answer to a lab.
        if reader.world.history().is_some_and(|history| history.is_lab) {
            requests.retain(|it| it.client().is_none() || it.is_routed() || is_from_bare_pod(it, items));
        }
        if let Some(visit) = requests.iter().rfind(|request| command(request, commands) != 0 && is_visit(request)) {
            self.visited_at = self.visited_at.max(visit.at());
        }

        ensemble.lookup = latest_lookup(reader, &requests, items, commands);
        if ensemble.lookup.is_none() {
            ensemble.trip = latest_trip(reader, &requests, items, commands);
        }
    }
}

fn latest_trip(reader: &Reader, requests: &[Request], items: &[Item], commands: &[CommandView]) -> Option<Trip> {
    let stops_of = |index: usize| -> Vec<usize> {
        let passed = passed(reader, &requests[index], &requests[index + 1..]);
        passed.into_iter().flatten().filter_map(|stored| index_of(items, stored)).collect()
    };
    let ended = || requests.iter().enumerate().filter(|(_, it)| is_visit(it) && it.outcome(reader.now).is_some());

    // A request of yours that misses every object still ends the one before it.
    let (last_index, last) = ended().rfind(|(index, it)| command(it, commands) != 0 || !stops_of(*index).is_empty())?;
    let is_counted = command(last, commands) != 0 || last.client().is_some() && last.at() + PAUSE < reader.now;
    let is_client_deleted = is_from_deleted_pod(reader, last);
    let mut trip = Trip { client: client(last), is_client_deleted, address: address(last), ways: Vec::new() };

    let mut counts: BTreeMap<(Vec<usize>, Answer), u32> = BTreeMap::new();
    let mut began_at = last.at();
    for (index, request) in ended().rev().skip_while(|(index, _)| *index > last_index) {
        let has_begun = if is_counted { request.at() + PAUSE > began_at } else { request.at() + RECENT > last.at() };
        let belongs =
            command(request, commands) == command(last, commands) && (command(last, commands) != 0 || has_begun);
        if belongs && client(request) == trip.client && address(request) == trip.address {
            began_at = request.at();
            *counts.entry((stops_of(index), answer(request))).or_default() += 1;
        }
    }
    for ((stops, answer), count) in counts {
        trip.ways.push(Way { stops, answer, count: is_counted.then_some(count) });
    }
    Some(trip)
}

/// Your latest request, if it has gone no further than the name server.
fn latest_lookup(reader: &Reader, requests: &[Request], items: &[Item], commands: &[CommandView]) -> Option<Lookup> {
    // The pod of `kubectl run --rm` is gone by the time you look.
    let is_yours =
        |it: &Request| command(it, commands) != 0 || is_from_bare_pod(it, items) || is_from_deleted_pod(reader, it);
    let index = requests.iter().rposition(is_yours)?;
    let client = Some(&requests[index]).filter(|request| request.is_query()).map(client)?;
    let lookup =
        name_server::lookups(&name_server::of(reader.stock)?, reader.stock, &requests[..=index], reader.now).pop()?;

    let may_connect = matches!(lookup.result, LookupResult::Found(_)) && requests[index].at() + PAUSE > reader.now;
    (lookup.client.name == client.name && !may_connect).then_some(lookup)
}

/// Whether a client has sent it to an application.
fn is_visit(request: &Request) -> bool {
    let is_for_component = matches!(request.last.passage.fate, Fate::Daemon | Fate::ApiServer);
    // Every client names a host, but the controller of a Gateway does not when it configures its proxy.
    let is_internal = matches!(&request.first.passage.question, Question::Http { host, .. } if host.is_empty());
    !(is_for_component || is_internal || request.is_query() || request.is_routed() || request.stays_in_pod())
}

/// Whether its client is in the picture and has no owner, like the pods in which you try things.
fn is_from_bare_pod(request: &Request, items: &[Item]) -> bool {
    let client = client(request);
    client.kind == "Pod" && items.iter().any(|item| item.subject == client && !item.is_replica)
}

fn is_from_deleted_pod(reader: &Reader, request: &Request) -> bool {
    request.client().is_some_and(|it| reader.stock.get("Pod", &it.namespace, &it.pod).is_none())
}

/// The command of yours that has sent it; 0 for none. What a machine sends after that command has ended comes from a
/// service or a job that it has left behind.
fn command(request: &Request, commands: &[CommandView]) -> u64 {
    let id = request.first.passage.command;
    let has_sent_it = |command: &CommandView| match command.state {
        CommandState::Ended { at, .. } => command.id == id && request.at() <= at,
        _ => command.id == id,
    };
    if request.client().is_some() || commands.iter().any(has_sent_it) { id } else { 0 }
}

fn client(request: &Request) -> Subject {
    match request.client() {
        Some(it) => Subject { kind: "Pod".into(), namespace: it.namespace.clone(), name: it.pod.clone() },
        None => Subject { kind: "Node".into(), namespace: String::new(), name: request.first.node.into() },
    }
}

fn address(request: &Request) -> String {
    match &request.first.passage.question {
        Question::Http { host, target } => {
            host.chars().chain(target.trim_end_matches('/').chars()).take(ADDRESS_MAX).collect()
        }
        _ => request.first.passage.asked.to_string(),
    }
}

fn answer(request: &Request) -> Answer {
    match request.first.passage.end {
        Some((_, End::Http(status))) => Answer::Http(status),
        Some((_, End::Answered | End::NoAddress)) => Answer::Other,
        Some((_, End::Refused | End::NoHandshake)) => Answer::Refused,
        Some((_, End::Timeout)) | None => Answer::None,
    }
}

/// The pod that a request was sent on to, whether or not it has answered.
fn receiver<'a>(reader: &Reader<'a>, request: &Request) -> Option<&'a Stored> {
    if let Some(server) = request.server() {
        return reader.stock.get("Pod", &server.namespace, &server.pod);
    }
    pod_at(reader, *request.last.passage.to.ip())
}

/// The objects on the way of a request. A Gateway or an Ingress stands for its proxy.
fn passed<'a>(reader: &Reader<'a>, request: &Request, later: &[Request]) -> Vec<Option<&'a Stored>> {
    if matches!(request.last.passage.fate, Fate::Denied { is_egress: true, .. }) {
        return Vec::new();
    }

    let pod = receiver(reader, request);
    let name = pod.and_then(|pod| GATEWAY_LABELS.iter().find_map(|label| pod.object.label(label)));
    let gateway = reader.stock.all("Gateway").iter().find(|it| Some(it.object.name()) == name);
    let inner = later.iter().take(LOOK_AHEAD).find(|it| it.is_routed() && !it.is_query() && request.has_caused(it));

    match inner.and_then(|inner| receiver(reader, inner)) {
        Some(backend) => {
            let (route, service) = route_to(reader, request, gateway, backend).unzip();
            vec![gateway, route, service, Some(backend)]
        }
        None if gateway.is_some() => vec![gateway],
        None => vec![reader.stock.all("Service").iter().find(|service| request.is_for(&service.object)), pod],
    }
}

/// The route and the Service that lead a request to a pod. A proxy connects to the pod directly, so no journal has them.
fn route_to<'a>(
    reader: &Reader<'a>,
    request: &Request,
    gateway: Option<&Stored>,
    pod: &Stored,
) -> Option<(&'a Stored, &'a Stored)> {
    let Question::Http { host, target } = &request.first.passage.question else { return None };
    let is_attached = |route: &&Stored| {
        gateway.is_none_or(|it| routes::parents(route).iter().any(|(.., name)| *name == it.object.name()))
    };

    let mut found = Vec::new();
    for route in reader.stock.all(if gateway.is_some() { "HTTPRoute" } else { "Ingress" }).iter().filter(is_attached) {
        for rule in route_rules(&route.object).iter().filter(|rule| serves(&rule.hosts, host)) {
            let service = reader.stock.get("Service", &pod.subject.namespace, &rule.service);
            let precision = (target.starts_with(&rule.path), !rule.hosts.is_empty(), rule.path.len());
            found.extend(service.filter(|it| selects(it, pod)).map(|service| (precision, route, service)));
        }
    }
    found.into_iter().max_by_key(|(precision, ..)| *precision).map(|(_, route, service)| (route, service))
}
