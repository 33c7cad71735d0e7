//! The sentence below the picture, about your latest request or selector.

use protocol::mechanisms::{Answer, Ensemble, Search, Trip};

pub fn caption(ensemble: &Ensemble) -> Option<String> {
    if ensemble.is_stale {
        return Some("etcd is down, so these are the last known objects.".to_owned());
    }
    if ensemble.more > 0 {
        return Some(format!("The picture leaves out {} more.", ensemble.more));
    }

    let search = ensemble.search.as_ref().and_then(|search| of_search(ensemble, search));
    search.or_else(|| ensemble.trip.as_ref().map(of_trip))
}

fn of_search(ensemble: &Ensemble, Search { selector, candidates }: &Search) -> Option<String> {
    let kind = &ensemble.items[candidates.first()?.0].subject.kind;
    let matches = candidates.iter().filter(|(_, is_match)| *is_match).count();
    let number = if matches == 0 { "none".to_owned() } else { matches.to_string() };

    Some(format!("{selector} matches {number} of these {}.", plural(kind)))
}

fn of_trip(Trip { client, address, ways }: &Trip) -> String {
    if ways.is_empty() {
        return format!("{} found no address for the name {address}", client.name);
    }

    let count =
        |answer: Answer| ways.iter().filter(|way| way.answer == answer).filter_map(|way| way.count).sum::<u32>();
    let mut answers: Vec<Answer> = ways.iter().map(|way| way.answer).collect();
    answers.sort_unstable();
    answers.dedup();

    let outcome = |answer: Answer| {
        let words = match answer {
            Answer::Http(status) => format!("HTTP {status}"),
            Answer::Other => "connected".to_owned(),
            Answer::Refused => "refused".to_owned(),
            Answer::None => "no answer".to_owned(),
        };
        if count(answer) > 1 { format!("{words} ({} times)", count(answer)) } else { words }
    };
    let outcomes: Vec<String> = answers.into_iter().map(outcome).collect();
    let caller = match (client.kind.as_str(), ways[0].count) {
        ("Node", Some(_)) => "You",
        ("Node", None) => "Visitors",
        _ => &client.name,
    };
    format!("{caller} called {address}: {}", outcomes.join(", "))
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
