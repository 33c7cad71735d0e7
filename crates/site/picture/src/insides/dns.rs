//! A name passing the search domains of its client, as CoreDNS sees it: one query after another.

use super::elements::{card, count, div, pressable, qualified, span, with_icon};
use super::frame::{Frame, Output, Sight, exchange};
use super::stages::{Sign, Stage, Station, Verdict, Wire, fork, slot, track};
use super::{Action, Node, Picture, icons, selected};
use crate::element::el;
use calendar::micros::SECOND;
use protocol::Part;
use protocol::decisions::{DnsAnswer, DnsQuery, NameService, ObjectName, Report, Topic};

/// The queries of a lookup follow each other within this time.
const LOOKUP_GAP: u64 = SECOND / 10;

/// The stations on the way from a Service to an answer.
pub const SIGNS: [Sign; 3] = [
    ["Watch", "Which Services exist?", icons::EYE],
    ["Name", "What is it called?", icons::TAG],
    ["Answer", "Where is it?", icons::PIN],
];

pub fn draw(service: &NameService, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    let lookups = lookups(&service.queries);
    if lookups.is_empty() {
        return records(service, report, selection, stage);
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

    let client = first.pod.as_deref().unwrap_or("A client");
    let mut lead_in = vec![format!("{client} looks up {stem}. Its resolver may add a search domain to that name.")];
    lead_in.extend(lookup[..lookup.len() - 1].iter().map(|query| match query.answer {
        DnsAnswer::NoSuchName => format!("CoreDNS does not know {}, so the client tries the next name.", query.name),
        _ => format!("The client asks for {}, and then for another name.", query.name),
    }));
    let stage = Stage::new(stage, &lead_in);

    let source = card(stage.class(0), client, &first.source).kid(slot("query", stage.is_at(0)));
    let source = match &first.pod {
        Some(pod) => pressable(with_icon(source, "Pod"), Action::OpenPod(pod.clone())),
        None => source,
    };
    let rows = (1..).zip(lookup).map(|(index, query)| query_row(query, stem, index, stage)).collect();
    let headings = ["A client asks", "With each search domain", "CoreDNS answers"].map(|name| span("in-heading", name));

    let drawing = div("in-dns in-own", vec![div("in-headings", headings.into()), fork(vec![source], rows)]);
    let is_named = |service: &&ObjectName| name.starts_with(&format!("{}.{}.svc.", service.name, service.namespace));
    let named = service.records.iter().map(|(service, _)| service).find(is_named);

    Picture {
        body: frame(report, named, stage).around(drawing, report.naming),
        undone: None,
        lead_in,
        sentence,
        is_trouble: !matches!(answer, DnsAnswer::Records(_) | DnsAnswer::Forwarded(_)),
        decided_at: Some(first.at),
        shown: Some(pages[index].clone()),
        pages,
    }
}

/// The frame with the write from which CoreDNS knows a Service.
fn frame<'a>(report: &'a Report, service: Option<&ObjectName>, stage: Stage) -> Frame<'a> {
    let exchange = service.and_then(|service| exchange(report, &Topic::Service(service.clone())));
    let frame = Frame { output: Output::Never, ..Frame::new("all Services and EndpointSlices", exchange, stage) };
    if service.is_some() { frame } else { Frame { sight: Sight::Nothing("no cluster IP for this name"), ..frame } }
}

/// A name whose lines only break after a dot.
fn dotted(stem: &str, domain: &str) -> Node {
    let labels = |name: &str| name.split_inclusive('.').map(|label| span("in-word", label)).collect();
    el("code", "").kid(el("b", "").kids(labels(stem))).kid(span("", "").kids(labels(domain)))
}

/// What it knows, before anybody has asked.
fn records(service: &NameService, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    if service.servers.is_empty() {
        return Picture::idle(
            report,
            "No name server answers",
            "CoreDNS runs in the pods of a Deployment in kube-system.",
        );
    }
    let pages: Vec<String> = service.records.iter().map(|(name, _)| qualified(name)).collect();
    let index = selected(&pages, selection).unwrap_or(0);
    let Some((known @ ObjectName { namespace, name }, address)) = service.records.get(index) else {
        return Picture::idle(
            report,
            "No Service has a name yet",
            "CoreDNS learns of each Service from the API server.",
        );
    };

    let lead_in = vec![
        format!("CoreDNS watches the API server, and so learns that the Service {name} has the address {address}."),
        format!("The name of the Service and its namespace, {namespace}, make up a name in the cluster's domain."),
    ];
    let open = Action::Open(Part::service(namespace, name));
    let watched = pressable(el("b", "").text(&format!("Service {name}")), open.clone());
    let findings = [watched, dotted(name, &format!(".{namespace}.svc")), el("b", "").text(address)];
    let station = |(sign, finding)| Station::new(sign, Verdict::Passed, vec![finding]);
    let stations = SIGNS.into_iter().zip(findings).map(station).collect();
    let stage = Stage::new(stage, &lead_in);
    let stations = track("", stations, stage, name, Some(&open));

    Picture {
        body: frame(report, Some(known), stage).around(div("in-records in-own", vec![stations]), report.naming),
        lead_in,
        sentence: format!("No lookup is on record. A pod that asks for {name}.{namespace} gets the answer {address}."),
        shown: Some(pages[index].clone()),
        pages,
        ..Picture::default()
    }
}

/// `index` is the stage of the query.
fn query_row(query: &DnsQuery, stem: &str, index: usize, stage: Stage) -> (Wire, Vec<Node>) {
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

    let name = dotted(stem, query.name.strip_prefix(stem).unwrap_or_default());
    let name = div(&format!("in-card {}", stage.class(index)), vec![name, slot("query", stage.is_at(index))]);
    let answer = div(&format!("in-answer {}", stage.class(index)), vec![span("in-arrow", ""), answer]);
    (if stage.is_at(index) { Wire::Taken } else { Wire::Possible }, vec![name, answer])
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
