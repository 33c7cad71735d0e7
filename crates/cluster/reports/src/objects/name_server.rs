//! CoreDNS in the view of the objects: its pods, and what other pods have recently asked it.

use super::facts::ITEMS_MAX;
use super::stock::Stock;
use crate::stored::services::cluster_ip;
use kube_api::selector;
use kube_runtime::client::pods::{is, is_active};
use kube_runtime::journal::{End, Question};
use protocol::decisions::ObjectName;
use protocol::facts::{Lookup, LookupResult, NameServer};
use world::traffic::Request;

const CLIENTS_MAX: usize = 3;
/// The queries of a client within this many microseconds are one lookup, which tries its search domains.
const ATTEMPTS: u64 = 200_000;

/// The name server without its lookups.
pub(super) fn of(stock: &Stock) -> Option<NameServer> {
    let service = &stock.get("Service", "kube-system", "kube-dns")?.object;
    let chosen = &service["spec"]["selector"];

    let mut pods = stock.of("Pod", "kube-system");
    pods.retain(|pod| {
        !chosen.is_null() && is_active(&pod.object) && selector::matches(chosen, pod.object.map("/metadata/labels"))
    });
    let pods = pods.iter().take(ITEMS_MAX).map(|pod| (pod.subject.name.clone(), is(&pod.object, "Ready")));
    Some(NameServer { address: cluster_ip(service)?.to_owned(), pods: pods.collect(), lookups: Vec::new() })
}

/// A query whose outcome is known.
struct Query<'a> {
    at: u64,
    client: ObjectName,
    name: &'a str,
    result: LookupResult,
}

/// The latest lookup of each of the last clients among some requests.
pub(super) fn lookups(server: &NameServer, stock: &Stock, requests: &[Request], now: u64) -> Vec<Lookup> {
    let address = server.address.parse().ok();
    let for_server = requests.iter().filter(|request| Some(*request.first.passage.asked.ip()) == address);
    let queries: Vec<Query> = for_server.filter_map(|request| query(request, now)).collect();

    let mut lookups: Vec<Lookup> = Vec::new();
    for last in queries.iter().rev() {
        if lookups.len() == CLIENTS_MAX || lookups.iter().any(|lookup| lookup.client == last.client) {
            continue;
        }
        let attempts = queries.iter().filter(|query| query.client == last.client && query.at + ATTEMPTS > last.at);
        let decisive = attempts.max_by_key(|query| match query.result {
            LookupResult::Found(_) => (2, 0),
            LookupResult::Unanswered => (1, usize::MAX - without_domain(query).len()),
            LookupResult::NoSuchName => (0, usize::MAX - without_domain(query).len()),
        });
        lookups.extend(decisive.map(|query| lookup(query, stock)));
    }
    lookups.reverse();
    lookups
}

fn query<'a>(request: &Request<'a>, now: u64) -> Option<Query<'a>> {
    let Question::Name(name) = &request.first.passage.question else { return None };
    let name = Some(name.trim_end_matches('.')).filter(|name| !name.ends_with(".arpa"))?;
    let client = request.client().map(|pod| ObjectName::new(&pod.namespace, &pod.pod))?;

    let result = match (request.outcome(now)?, request.first.passage.end) {
        ((_, Err(_)), _) => LookupResult::Unanswered,
        (_, Some((_, End::NoAddress))) => LookupResult::NoSuchName,
        _ => LookupResult::Found(None),
    };
    Some(Query { at: request.at(), client, name, result })
}

fn without_domain<'a>(query: &Query<'a>) -> &'a str {
    let own = format!(".{}.svc.cluster.local", query.client.namespace);
    let domains = [own.as_str(), ".svc.cluster.local", ".cluster.local"];
    domains.into_iter().find_map(|domain| query.name.strip_suffix(domain)).unwrap_or(query.name)
}

fn lookup(query: &Query, stock: &Stock) -> Lookup {
    let address = || {
        let (name, namespace) = query.name.strip_suffix(".svc.cluster.local")?.split_once('.')?;
        cluster_ip(&stock.get("Service", namespace, name)?.object).map(str::to_owned)
    };
    let result = match &query.result {
        LookupResult::Found(_) => LookupResult::Found(address()),
        other => other.clone(),
    };
    Lookup { client: query.client.clone(), name: without_domain(query).to_owned(), result }
}
