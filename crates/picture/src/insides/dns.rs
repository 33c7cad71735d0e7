//! A name passing the search domains of its client, as CoreDNS sees it: one query after another.

use super::elements::{arrow, card, count, div, heading, not_shown, span};
use super::{Node, Picture, selected};
use crate::element::el;
use calendar::micros::SECOND;
use protocol::decisions::{DnsAnswer, DnsQuery, NameService};

/// The queries of a lookup follow each other within this time.
const LOOKUP_GAP: u64 = SECOND / 10;
const RECORDS_MAX: usize = 4;

pub fn draw(service: &NameService, selection: Option<&str>) -> Picture {
    let lookups = lookups(&service.queries);
    if lookups.is_empty() {
        return records(service);
    }
    let pages: Vec<String> = lookups.iter().map(|lookup| format!("{} {}", lookup[0].at, lookup[0].source)).collect();
    let index = selected(&pages, selection).unwrap_or(pages.len() - 1);
    let lookup = &lookups[index];

    let first = lookup[0];
    let stem = stem(lookup);
    let decisive = lookup.iter().position(|query| query.answer != DnsAnswer::NoSuchName).unwrap_or(lookup.len() - 1);
    let DnsQuery { name, answer, kind, .. } = lookup[decisive];

    let sentence = match answer {
        DnsAnswer::Records(_) if decisive == 0 => format!("CoreDNS knows {name}, so the first query gets the answer."),
        DnsAnswer::Records(_) => {
            format!("The client tried {stem} with one search domain after another, until CoreDNS knew {name}.")
        }
        DnsAnswer::NoSuchName if decisive == 0 => format!("CoreDNS does not know {name}."),
        DnsAnswer::NoSuchName => {
            format!("The client tried {} for {stem}, and CoreDNS found none of them.", count(lookup.len(), "name"))
        }
        DnsAnswer::NoData => format!("{name} exists, but has no record of type {kind}."),
        DnsAnswer::Failure => format!("CoreDNS could not answer for {name}. Check its Corefile and its log."),
        DnsAnswer::Forwarded(server) => format!("CoreDNS forwarded {name} to {server}, as its Corefile says."),
    };

    let client = card("in-solid", first.pod.as_deref().unwrap_or("A client"), &first.source);
    Picture {
        body: body(
            ["1 A client asks", "2 With each search domain", "3 CoreDNS answers"],
            client,
            lookup.iter().map(|query| query_row(query, stem)).collect(),
        ),
        sentence,
        is_trouble: !matches!(answer, DnsAnswer::Records(_) | DnsAnswer::Forwarded(_)),
        decided_at: Some(first.at),
        shown: Some(pages[index].clone()),
        pages,
    }
}

fn body(headings: [&str; 3], source: Node, rows: Vec<Node>) -> Node {
    let fork = div("in-fork", vec![div("in-source", vec![source]), div("in-branches", rows)]);
    div("in-dns", vec![div("in-headings", headings.map(heading).into()), fork])
}

fn row(stem: &str, domain: &str, answer: Node) -> Node {
    let labels = |name: &str| name.split_inclusive('.').map(|label| span("in-word", label)).collect();
    let name = el("code", "in-card").kid(el("b", "").kids(labels(stem))).kid(span("", "").kids(labels(domain)));
    div("in-branch", vec![name, div("in-binding", vec![arrow(), answer])])
}

/// What it knows, before anybody has asked.
fn records(service: &NameService) -> Picture {
    if service.servers.is_empty() {
        return Picture::idle("No name server answers", "CoreDNS runs in the pods of a Deployment in kube-system.");
    }

    let records = service.records.iter().take(RECORDS_MAX);
    let rows =
        records.map(|(it, address)| row(&it.name, &format!(".{}.svc", it.namespace), card("in-good", address, "")));
    let source = card("in-solid", "CoreDNS", &format!("runs in {}", count(service.servers.len(), "pod")));

    Picture {
        body: body(["It watches Services", "Name in the cluster's domain", "Cluster IP"], source, rows.collect())
            .kids_after(not_shown(service.records.len().saturating_sub(RECORDS_MAX), "Service")),
        sentence: format!(
            "Nobody has asked yet. From the API server, CoreDNS knows the addresses of {}.",
            count(service.records.len(), "Service")
        ),
        ..Picture::default()
    }
}

fn query_row(query: &DnsQuery, stem: &str) -> Node {
    let answer = match &query.answer {
        DnsAnswer::Records(records) => {
            let first = records.first().map_or("", String::as_str);
            card("in-good", &format!("✓ {first}"), &count(records.len(), "record"))
        }
        DnsAnswer::NoSuchName => card("in-bad", "✕ No such name", "NXDOMAIN"),
        DnsAnswer::NoData => card("in-off", "No such record", &query.kind),
        DnsAnswer::Failure => card("in-bad", "✕ Failure", "SERVFAIL"),
        DnsAnswer::Forwarded(server) => card("", "Forwarded", server),
    };
    row(stem, query.name.strip_prefix(stem).unwrap_or_default(), answer)
}

fn first_label(query: &DnsQuery) -> &str {
    query.name.split_once('.').map_or(&query.name, |(label, _)| label)
}

/// Groups the queries that a client has sent for one name. No group is empty.
fn lookups(queries: &[DnsQuery]) -> Vec<Vec<&DnsQuery>> {
    let mut lookups: Vec<Vec<&DnsQuery>> = Vec::new();
    for query in queries {
        let continues = |earlier: &&DnsQuery| {
            earlier.at + LOOKUP_GAP >= query.at
                && earlier.kind == query.kind
                && earlier.name != query.name
                && first_label(earlier) == first_label(query)
        };
        match lookups.iter_mut().rfind(|lookup| lookup[0].source == query.source) {
            Some(lookup) if lookup.iter().all(continues) => lookup.push(query),
            _ => lookups.push(vec![query]),
        }
    }
    lookups
}

/// The labels with which all names of a lookup begin; the first label of a single name.
fn stem<'a>(lookup: &[&'a DnsQuery]) -> &'a str {
    let name = &lookup[0].name;
    let shared_length = |other: &&DnsQuery| {
        let shared = name.split('.').zip(other.name.split('.')).take_while(|(own, other)| own == other);
        shared.map(|(label, _)| label.len() + 1).sum::<usize>().saturating_sub(1)
    };
    lookup[1..].iter().map(shared_length).min().map_or(first_label(lookup[0]), |length| &name[..length])
}
