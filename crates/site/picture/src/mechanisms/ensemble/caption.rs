//! The sentence below the picture, about your latest command.

use crate::store::words::list;
use protocol::facts::{Lookup, LookupResult};
use protocol::mechanisms::{Answer, Ensemble, Item, RefusedRequest, Search, Trip};

pub fn caption(ensemble: &Ensemble) -> Option<String> {
    if ensemble.is_stale {
        return Some("etcd is down, so these are the last known objects.".to_owned());
    }
    if ensemble.more > 0 {
        return Some(format!("The picture leaves out {} more.", ensemble.more));
    }

    let refusal = ensemble.refusal.as_ref().map(of_refusal);
    refusal
        .or_else(|| of_search(ensemble, ensemble.search.as_ref()?))
        .or_else(|| ensemble.lookup.as_ref().map(of_lookup))
        .or_else(|| ensemble.trip.as_ref().map(of_trip))
        .or_else(|| of_deletions(&ensemble.items))
}

fn of_refusal(RefusedRequest { verb, resource, name, code }: &RefusedRequest) -> String {
    let reason = match code {
        400 => " Bad Request",
        401 => " Unauthorized",
        403 => " Forbidden",
        404 => " Not Found",
        409 => " Conflict",
        422 => " Invalid",
        429 => " Too Many Requests",
        _ => "",
    };
    format!("“{}” failed: {code}{reason}", format!("{verb} {resource} {name}").trim_end())
}

fn of_lookup(Lookup { client, name, result }: &Lookup) -> String {
    let answer = match result {
        LookupResult::Found(address) => address.as_deref().unwrap_or("found"),
        LookupResult::NoSuchName => "no such name",
        LookupResult::Unanswered => "no answer",
    };
    format!("Pod {} looked up {name}: {answer}", client.name)
}

fn of_deletions(items: &[Item]) -> Option<String> {
    let mut deleted: Vec<_> = items.iter().filter(|item| item.is_deleted).map(|item| &item.subject).collect();
    deleted.sort_unstable();

    let mut names = Vec::new();
    for alike in deleted.chunk_by(|one, other| one.kind == other.kind) {
        names.push(match alike {
            [only] => format!("{} {}", only.kind, only.name),
            _ => format!("{} {}", alike.len(), plural(&alike[0].kind)),
        });
    }
    match names.len() {
        0 => None,
        1 | 2 => Some(format!("Deleted: {}", list(&names))),
        _ => Some(format!("Deleted: {} objects", deleted.len())),
    }
}

fn of_search(ensemble: &Ensemble, Search { selector, candidates }: &Search) -> Option<String> {
    let kind = &ensemble.items[candidates.first()?.0].subject.kind;
    let is_one_kind = candidates.iter().all(|(index, _)| ensemble.items[*index].subject.kind == *kind);
    let noun = if is_one_kind { plural(kind) } else { "objects".to_owned() };
    let matches = candidates.iter().filter(|(_, is_match)| *is_match).count();
    let number = if matches == 0 { "none".to_owned() } else { matches.to_string() };

    Some(format!("{selector} matches {number} of these {noun}."))
}

fn of_trip(Trip { client, is_client_deleted, address, ways }: &Trip) -> String {
    let count =
        |answer: Answer| ways.iter().filter(|way| way.answer == answer).filter_map(|way| way.count).sum::<u32>();
    let mut answers: Vec<Answer> = ways.iter().map(|way| way.answer).collect();
    answers.sort_unstable();
    answers.dedup();

    let outcome = |answer: Answer| {
        let words = match answer {
            Answer::Http(status) => format!("HTTP {status}"),
            Answer::Other => "connected".to_owned(),
            // A node records an address that nobody has in the same way.
            Answer::Refused => "failed to connect".to_owned(),
            Answer::None => "no answer".to_owned(),
        };
        if count(answer) > 1 { format!("{words} ({} times)", count(answer)) } else { words }
    };
    let outcomes: Vec<String> = answers.into_iter().map(outcome).collect();
    let caller = match (client.kind.as_str(), ways.first().and_then(|way| way.count)) {
        ("Node", Some(_)) => "You",
        ("Node", None) => "Visitors",
        _ => &client.name,
    };
    let remark = if *is_client_deleted { ", now deleted," } else { "" };
    format!("{caller}{remark} called {address}: {}", outcomes.join(", "))
}

/// `pods`, `Ingresses`, `NetworkPolicies`
pub fn plural(kind: &str) -> String {
    match kind.strip_suffix("cy") {
        Some(stem) => format!("{stem}cies"),
        None if matches!(kind, "Pod" | "Node" | "Namespace") => format!("{}s", kind.to_lowercase()),
        None if kind.ends_with("ss") => format!("{kind}es"),
        None => format!("{}s", kind.trim_end_matches('s')),
    }
}
