//! Adds the recent traffic to the view: counts on the cards, the clients, and the requests to draw.

use super::apps::{dead_address_id, sender};
use super::cards::{self, copy_id, id_of};
use super::stock::Stock;
use super::{Graph, Place, name_server, serves};
use calendar::micros::SECOND;
use kube_runtime::journal::{Fate, Load, Question};
use protocol::Subject;
use protocol::objects::{
    App, Card, CardRole, Flight, Health, Link, LinkState, METER_SECONDS, Meter, ObjectsView, Space,
};
use std::collections::{BTreeMap, BTreeSet};
use world::World;
use world::traffic::{self, Request};

/// How long a failure marks its line and is named on its Service.
const RECENT: u64 = 10 * SECOND;
/// The most requests to draw with one view, and the most clients of an application.
const FLIGHTS_MAX: usize = 4;
const CALLERS_MAX: usize = 3;
/// How many of the earlier requests are searched for the one that a proxy has passed on.
const LOOK_BACK: usize = 16;
/// The seconds that the meters can cover. With only a few choices, the span stays the same under a steady load.
const SPANS: [usize; 5] = [METER_SECONDS, 30, 15, 8, 4];

/// The workloads that were seen to call a card of their namespace, with that card. They outlast their requests, so that a
/// chain does not fall apart when it is quiet.
pub(super) type Calls = BTreeSet<(u64, u64)>;

/// Follows requests through the cards.
struct Counter<'a> {
    view: &'a mut ObjectsView,
    graph: &'a Graph,
    stock: &'a Stock,
    /// The space and the application of each card.
    homes: BTreeMap<u64, (usize, usize)>,
    /// The ids of the pods by address.
    addresses: BTreeMap<&'a str, u64>,
    meters: BTreeMap<u64, Meter>,
    /// The outcome of the last recent request on each line.
    states: BTreeMap<(u64, u64), LinkState>,
    /// The cards whose last failure reached neither a pod nor an address that is still in the rules. An answer ends it.
    unserved: BTreeSet<u64>,
    calls: &'a mut Calls,
    now: u64,
    span: usize,
}

/// Adds the traffic. The requests whose outcome has become known after `since` are to be drawn.
pub(super) fn add(view: &mut ObjectsView, graph: &Graph, stock: &Stock, world: &World, since: u64, calls: &mut Calls) {
    let now = world.now();
    let first_of = |span: usize| (now / SECOND + 1).saturating_sub(span as u64);
    let forgotten = traffic::forgotten_before(world.cluster());
    let span = SPANS.into_iter().find(|span| forgotten.is_none_or(|at| at <= first_of(*span) * SECOND)).unwrap_or(1);
    let first = first_of(span);
    let (requests, loads) = (traffic::requests(world.cluster(), first * SECOND), traffic::shown_loads(world));
    if requests.is_empty() && loads.is_empty() && calls.is_empty() {
        return;
    }
    if let Some(server) = &mut view.name_server {
        server.lookups = name_server::lookups(server, stock, &requests, now);
    }

    let mut homes = BTreeMap::new();
    for (at, space) in view.spaces.iter_mut().enumerate() {
        loads.iter().for_each(|load| keep_sender(space, load));
        for (index, app) in space.apps.iter().enumerate() {
            homes.extend(app.cards().into_iter().map(|card| (card.id, (at, index))));
        }
    }
    let pods = stock.all("Pod").iter().filter(|pod| !pod.object.flag("/spec/hostNetwork"));
    let pods = pods.filter(|pod| !matches!(pod.object.text("/status/phase"), "Succeeded" | "Failed"));
    let addresses = pods.map(|pod| (pod.object.text("/status/podIP"), cards::id(&pod.subject))).collect();
    let (meters, states) = Default::default();
    let mut counter =
        Counter { unserved: BTreeSet::new(), view, graph, stock, homes, addresses, meters, states, calls, now, span };
    for (at, request) in requests.iter().enumerate() {
        counter.count(request, &requests[at.saturating_sub(LOOK_BACK)..at], since);
    }
    counter.finish(&loads);
}

/// Removes what changes with every request.
pub(super) fn calm(view: &mut ObjectsView) {
    view.flights.clear();

    for card in view.spaces.iter_mut().flat_map(|space| &mut space.apps).flat_map(metered_cards) {
        let failing = card.meter.take().filter(|meter| meter.failed > 0);
        card.meter = failing.map(|meter| Meter { failure: meter.failure, ..Meter::default() });
    }
}

/// The cards of an application that requests can reach.
fn metered_cards(app: &mut App) -> impl Iterator<Item = &mut Card> {
    let of_workloads = app.workloads.iter_mut().flat_map(|workload| {
        let pods = workload.groups.iter_mut().flat_map(|group| &mut group.pods);
        pods.chain(&mut workload.policies).chain(&mut workload.card)
    });
    app.entries.iter_mut().chain(&mut app.services).chain(of_workloads)
}

/// A Service that was deleted still gets its traffic, so the learner needs a card to stop it.
fn keep_sender(space: &mut Space, load: &Load) {
    let service = cards::missing("Service", &load.namespace, &load.service);
    let entry = sender(&service);
    if space.name == load.namespace && space.is_open && space.more == 0 && space.cards().all(|card| card.id != entry.id)
    {
        let is_shown = space.cards().any(|card| card.id == service.id);
        let services = if is_shown { Vec::new() } else { vec![service] };
        space.apps.push(App { id: entry.id, entries: vec![entry], services, ..App::default() });
    }
}

impl<'a> Counter<'a> {
    fn place(&self, namespace: &str, pod: &str) -> Option<&'a Place> {
        self.graph.places.get(&id_of("Pod", namespace, pod))
    }

    fn count(&mut self, request: &Request, earlier: &[Request], since: u64) {
        let Some((known_at, result)) = request.outcome(self.now) else { return };
        let fate = &request.last.passage.fate;
        let is_held = matches!(fate, Fate::Denied { is_egress: true, .. });
        if request.is_query() && !is_held || request.stays_in_pod() {
            return;
        }
        let pod = match request.server() {
            Some(server) => self.place(&server.namespace, &server.pod),
            None => {
                let id = self.addresses.get(request.last.passage.to.ip().to_string().as_str());
                id.and_then(|id| self.graph.places.get(id))
            }
        };
        let is_recent = known_at + RECENT > self.now;
        let failure = result.as_ref().err().filter(|_| is_recent);
        if let Fate::Denied { namespace, policies, .. } = fate {
            let client = request.client().and_then(|client| self.place(&client.namespace, &client.pod));
            for (name, place) in policies.iter().filter_map(|name| Some((name, if is_held { client? } else { pod? }))) {
                let meter =
                    self.meters.entry(copy_id(id_of("NetworkPolicy", namespace, name), place.workload)).or_default();
                meter.failed += 1;
                if request.is_query() && is_recent {
                    meter.failure = "It blocks DNS queries".into();
                }
            }
        }
        if request.is_query() {
            return;
        }
        let (mut path, service) = self.path(request, pod, earlier);
        let end = match (&result, fate) {
            (Ok(()), _) => LinkState::Carries,
            (Err(_), Fate::Denied { .. }) => LinkState::Blocked,
            (Err(_), _) => LinkState::Broken,
        };
        // A request that may not leave its pod counts for the Service, but gets no further than its client.
        let reached = if is_held { path.len().min(1) } else { path.len() };
        let is_call = matches!(path[..], [from, to, ..] if self.calls.contains(&(from, to)));
        for (at, id) in path.iter().enumerate().filter(|(at, id)| *at < reached || Some(**id) == service) {
            let meter = self.meters.entry(*id).or_default();
            // A pod counts the requests that it gets, not those that it sends.
            if at > 0 || !is_call {
                *(if result.is_ok() { &mut meter.answered } else { &mut meter.failed }) += 1;
            }
            if Some(*id) == service {
                meter.seconds.resize(self.span, (0, 0));
                let age = usize::try_from(self.now / SECOND - request.at() / SECOND).unwrap_or(usize::MAX);
                if let Some((answered, failed)) = meter.seconds.iter_mut().rev().nth(age) {
                    let count = if result.is_ok() { answered } else { failed };
                    *count = count.saturating_add(1);
                }
            }
            // Without a Service, the client says why.
            if let Some(failure) = failure.filter(|_| service.map_or(at == 0, |service| service == *id)) {
                meter.failure.clone_from(failure);
                self.unserved.remove(id);
                self.unserved.extend((pod.is_none() && path.last() == Some(id)).then_some(*id));
            } else if result.is_ok() && self.unserved.remove(id) {
                meter.failure.clear();
            }
        }
        path.truncate(if is_held { 2 } else { path.len() });
        for (at, pair) in path.windows(2).enumerate().filter(|_| is_recent) {
            self.states.insert((pair[0], pair[1]), if at + 2 == path.len() { end } else { LinkState::Carries });
        }
        path.truncate(reached);
        if known_at > since && !path.is_empty() && self.view.flights.len() < FLIGHTS_MAX {
            self.view.flights.push(Flight { path, end });
        }
    }

    /// The cards that a request passes, and which of them is its Service.
    fn path(&mut self, request: &Request, pod: Option<&Place>, earlier: &[Request]) -> (Vec<u64>, Option<u64>) {
        let is_drawn = |id: &u64| self.homes.contains_key(id);
        let service = self.stock.all("Service").iter().find(|service| request.is_for(&service.object));
        let mut service = service.map(|service| cards::id(&service.subject)).filter(is_drawn);
        let dead_end = || Some(dead_address_id(service?, &request.last.passage.to.ip().to_string()));
        let pod = pod.map(|pod| pod.card).or_else(dead_end).filter(is_drawn);
        let (mut route, mut origin) = (None, Some(request));
        if let (true, Question::Http { host, .. }) = (request.is_routed(), &request.first.passage.question) {
            // A proxy connects to the pods of a Service directly.
            let leads_there = |from: u64| self.view.links.iter().any(|link| link.from == from && Some(link.to) == pod);
            let mut backends = self.graph.backends.iter().filter(|backend| is_drawn(&backend.route));
            let found = backends
                .find(|one| serves(&one.hosts, host) && (service == Some(one.service) || leads_there(one.service)));
            if let Some(backend) = found {
                (route, service) = (Some(backend.route), Some(backend.service));
                origin = earlier.iter().rfind(|outer| outer.has_caused(request));
            }
        } else if request.is_routed() {
            // It only tests the connection.
            return (Vec::new(), None);
        }
        let Some(target) = route.or(service).or(pod) else { return (Vec::new(), None) };
        let client = match origin {
            Some(origin) if origin.client().is_none() && Some(target) == service && is_drawn(&copy_id(target, 0)) => {
                Some(copy_id(target, 0))
            }
            Some(origin) => self.caller(origin, target, Some(target) == pod),
            None => None,
        };
        ([client, route, service, pod].into_iter().flatten().collect(), service)
    }

    /// The card of a request's client: its workload if that is in the same namespace, or else a new card next to the one
    /// that it calls. `None` if there is no room.
    fn caller(&mut self, request: &Request, target: u64, is_direct: bool) -> Option<u64> {
        let subject = |kind: &str, namespace: &str, name: &str| Subject {
            kind: kind.into(),
            namespace: namespace.into(),
            name: name.into(),
        };
        let subject = match request.client() {
            Some(client) => match self.place(&client.namespace, &client.pod) {
                Some(place) => place.owner.clone(),
                None => subject("Pod", &client.namespace, &client.pod),
            },
            None => subject("Node", "", request.first.node),
        };
        let (space, app) = *self.homes.get(&target)?;
        let place = request.client().and_then(|client| self.place(&client.namespace, &client.pod));
        let is_here = |id: &u64| self.homes.get(id).is_some_and(|(home, _)| *home == space);
        let own = place.map(|place| if place.owner.kind == "Pod" { place.card } else { place.workload });
        if let Some(own) = own.filter(is_here) {
            self.calls.insert((own, target));
            return Some(own);
        }
        let space = self.view.spaces.get_mut(space)?;
        let app = space.apps.get_mut(app)?;
        let id = copy_id(cards::id(&subject), app.id.wrapping_add(2 + u64::from(is_direct)));
        let column = if is_direct { &mut app.services } else { &mut app.entries };
        if column.iter().all(|card| card.id != id) {
            let callers = column.iter().filter(|card| card.role == CardRole::Caller).count();
            if callers == CALLERS_MAX {
                return None;
            }
            let is_foreign = !["", &space.name].contains(&subject.namespace.as_str());
            let lines = is_foreign.then(|| format!("in {}", subject.namespace)).into_iter().collect();
            column.push(Card { id, role: CardRole::Caller, lines, ..cards::blank(subject, Health::Plain) });
            // The oldest request of a client changes all the time, so it cannot decide the order.
            let first = column.len() - callers - 1;
            column[first..].sort_by_key(|card| card.id);
        }
        if !self.view.links.iter().any(|link| link.from == id && link.to == target) {
            self.view.links.push(Link { from: id, to: target, state: LinkState::Waits });
        }
        Some(id)
    }

    fn finish(mut self, loads: &[&Load]) {
        self.calls.retain(|(from, to)| self.homes.contains_key(from) && self.homes.contains_key(to));
        for &(from, to) in self.calls.iter() {
            if !self.view.links.iter().any(|link| (link.from, link.to) == (from, to)) {
                self.view.links.push(Link { from, to, state: LinkState::Refers });
            }
        }
        let cards = self.view.spaces.iter().flat_map(Space::cards);
        let dead_ends: Vec<u64> = cards.filter(|card| card.role == CardRole::DeadAddress).map(|card| card.id).collect();
        for link in &mut self.view.links {
            // A pod that is no longer ready gets no requests, whatever has happened to the last one.
            // One without a rule can get them from other nodes, and from proxies.
            let is_open = matches!(link.state, LinkState::Carries | LinkState::Unruled)
                || !self.graph.places.contains_key(&link.to) && !dead_ends.contains(&link.to);
            let is_caller = !self.homes.contains_key(&link.from) || self.calls.contains(&(link.from, link.to));
            if let Some(state) = self.states.get(&(link.from, link.to)).filter(|_| is_open || is_caller) {
                link.state = *state;
            }
        }
        for card in self.view.spaces.iter_mut().flat_map(|space| &mut space.apps).flat_map(metered_cards) {
            card.meter = self.meters.remove(&card.id).map(|meter| Meter { span: self.span, ..meter });
            if let CardRole::Sender(rate) = &mut card.role {
                let Subject { namespace, name, .. } = &card.subject;
                let load = loads.iter().find(|load| load.namespace == *namespace && load.service == *name);
                *rate = load.map(|load| load.rate);
            }
        }
    }
}
