//! A request passing the stages of the API server.

use super::elements::{client_name, count, div, excerpt, prose, span};
use super::{Node, Picture, selected};
use crate::{component::Family, element::el};
use protocol::Part;
use protocol::decisions::{ApiOutcome, ApiRequest, ApiRequests, ApiStage, FieldChange, Grant, Report};

const MUTATIONS_MAX: usize = 4;

pub fn draw(log: &ApiRequests, report: &Report, selection: Option<&str>) -> Picture {
    let Some(last) = log.requests.last() else {
        return Picture::idle("No request yet", "Run a kubectl command, and watch its request pass the stages.");
    };
    let pages: Vec<String> = log.requests.iter().map(id).collect();

    // kubectl often reads before and after the write that you have asked for.
    let write = log.requests.iter().rposition(|request| request.command == last.command && request.is_write);
    let index = selected(&pages, selection).or(write).unwrap_or(pages.len() - 1);
    let request = &log.requests[index];

    // Their number is only known for the present.
    let others = if report.is_past { "requests".into() } else { count(log.others as usize, "request") };
    let asked = div(
        "in-request",
        vec![
            span(&format!("in-chip {}", Family::of(&request.client).class()), &client_name(&request.client)),
            el("code", "").text(&format!("{} {} {}", request.verb, request.resource, request.object.name)),
            span("in-note", &format!("Not shown: {others} of components")),
        ],
    );

    let third = if request.stage == ApiStage::Decoding { ApiStage::Decoding } else { ApiStage::Mutation };
    let stages = [
        ApiStage::Authentication,
        ApiStage::Authorization,
        third,
        ApiStage::Validation,
        request.stage.max(ApiStage::Storage),
    ];
    let stations = stages.map(|stage| station(request, stage)).into_iter().chain([watchers(request)]);
    let reached = stages.iter().filter(|stage| **stage <= request.stage).count();

    let (tone, response) = match &request.outcome {
        ApiOutcome::Refused { code, message } => ("in-bad", format!("{code} {}", excerpt(message, 160))),
        _ if request.stage == ApiStage::Forwarding => ("in-good", "The node's answer is passed back".to_owned()),
        ApiOutcome::Abandoned => ("in-bad", "No response".to_owned()),
        ApiOutcome::Waiting => ("in-off", "No response yet".to_owned()),
        ApiOutcome::Answered | ApiOutcome::Stored { .. } => ("in-good", "Success".to_owned()),
    };
    let response = div(
        &format!("in-response {tone}"),
        vec![span("in-return", "").with("data-from", &reached.to_string()), span("", "").kids(prose(&response))],
    );

    let is_shared = report.instances.len() > 1 && matches!(request.outcome, ApiOutcome::Stored { .. });
    let peers = if is_shared { " The other API servers hear of it from etcd, and tell theirs." } else { "" };

    Picture {
        body: div("in-api", vec![asked, el("ol", "in-stations").kids(stations.collect()), response]),
        sentence: sentence(request) + peers,
        is_trouble: tone == "in-bad",
        decided_at: Some(request.at),
        shown: Some(pages[index].clone()),
        pages,
    }
}

pub fn id(request: &ApiRequest) -> String {
    format!("{} {} {}", request.at, request.resource, request.object.name)
}

fn station(request: &ApiRequest, stage: ApiStage) -> Node {
    let [name, question] = match stage {
        ApiStage::Authentication => ["Authenticate", "Who is it?"],
        ApiStage::Authorization => ["Authorize", "May they?"],
        ApiStage::Decoding => ["Decode", "Is it readable?"],
        ApiStage::Mutation => ["Mutate", "What to add?"],
        ApiStage::Validation => ["Validate", "Is it acceptable?"],
        ApiStage::Storage if request.is_write => ["Store", "Write to etcd"],
        ApiStage::Storage => ["Read", "As of etcd's state"],
        ApiStage::Forwarding => ["Forward", "Ask the node"],
    };
    let line = |tone: &'static str, text: &str| (tone, vec![span("", text)]);
    let is_last = stage == request.stage;

    let (tone, findings) = match (stage, &request.outcome) {
        _ if stage > request.stage => line("in-off", "not reached"),
        (_, ApiOutcome::Refused { code, .. }) if is_last => line("in-bad", &format!("✕ fails with {code}")),
        (ApiStage::Forwarding, ApiOutcome::Waiting | ApiOutcome::Abandoned) => line("", "passed on"),
        (_, ApiOutcome::Abandoned) if is_last => line("in-bad", "✕ no answer"),
        (_, ApiOutcome::Waiting) if is_last => line("", "waiting…"),
        (ApiStage::Authentication, _) => (
            "in-good",
            request.user.iter().flat_map(|user| [span("", "✓ known as"), span("", account(user))]).collect(),
        ),
        (ApiStage::Authorization, _) => match &request.grant {
            Some(Grant::Role { kind, name }) => ("in-good", vec![span("", &format!("✓ by {kind}")), span("", name)]),
            Some(Grant::Other) => line("in-good", "✓ allowed"),
            None => line("in-off", "no result"),
        },
        (ApiStage::Mutation | ApiStage::Validation, _) if !request.is_write => line("in-off", "only for writes"),
        (ApiStage::Mutation, _) => match request.mutations.as_deref() {
            None => line("in-good", "✓ passed"),
            Some([]) => line("in-good", "✓ nothing"),
            Some(changes) => ("in-good", mutations(changes)),
        },
        (ApiStage::Storage, ApiOutcome::Stored { revision }) => line("in-good", &format!("✓ revision {revision}")),
        (ApiStage::Storage, _) if request.is_write => line("in-off", "no write of its own"),
        (ApiStage::Storage | ApiStage::Forwarding, _) => line("in-good", "✓ answered"),
        (ApiStage::Decoding | ApiStage::Validation, _) => line("in-good", "✓ passed"),
    };
    station_card(tone, name, question, findings)
}

/// The name of a user, without the long prefix of a ServiceAccount.
fn account(user: &str) -> &str {
    let account = user.strip_prefix("system:serviceaccount:").and_then(|account| account.split_once(':'));
    account.map_or(user, |(_namespace, name)| name)
}

fn station_card(tone: &str, name: &str, question: &str, findings: Vec<Node>) -> Node {
    el("li", &format!("in-card {tone}")).kids(vec![
        el("strong", "").text(name),
        span("", question),
        div("in-findings", findings),
    ])
}

fn mutations(changes: &[FieldChange]) -> Vec<Node> {
    let line = |change: &FieldChange| {
        let sign = match (&change.before, &change.after) {
            (None, _) => '+',
            (_, None) => '−',
            _ => '~',
        };
        span("in-clipped", &format!("{sign} {}", change.path.last().map_or("", String::as_str)))
    };

    let shown = if changes.len() > MUTATIONS_MAX { MUTATIONS_MAX - 1 } else { changes.len() };
    let rest: Vec<String> = changes[shown..].iter().map(|change| change.path.join(".")).collect();
    let more =
        (!rest.is_empty()).then(|| span("", &format!("and {} more", rest.len())).with("title", &rest.join("\n")));
    changes[..shown].iter().map(line).chain(more).collect()
}

fn watchers(request: &ApiRequest) -> Node {
    let mut groups: Vec<(String, &Part, usize)> = Vec::new();
    for watcher in &request.watchers {
        let name = client_name(watcher);
        match groups.iter_mut().find(|(known, ..)| *known == name) {
            Some((.., watches)) => *watches += 1,
            None => groups.push((name, watcher, 1)),
        }
    }
    if groups.is_empty() {
        return station_card("in-off", "Notify", "Who watches?", vec![span("", "nobody on this server")]);
    }

    let chip = |(name, part, watches): (String, &Part, usize)| {
        span(
            &format!("of {}", Family::of(part).class()),
            &if watches > 1 { format!("→ {name} ×{watches}") } else { format!("→ {name}") },
        )
    };
    station_card("in-good", "Notify", "Who watches?", groups.into_iter().map(chip).collect())
}

fn sentence(request: &ApiRequest) -> String {
    let ApiRequest { verb, resource, .. } = request;
    let Some(user) = &request.user else {
        return "The API server does not accept the credentials, so it looks no further.".into();
    };
    let awaited = if request.stage == ApiStage::Storage { "etcd" } else { "an admission webhook" };

    match (&request.outcome, request.stage) {
        (ApiOutcome::Stored { revision }, _) => format!(
            "The request passed every check. The API server stored the change as revision {revision}, and told {}.",
            count(request.watchers.len(), "watcher")
        ),
        (ApiOutcome::Refused { .. }, ApiStage::Authorization) => {
            format!("No rule allows {user} to {verb} {resource}, so the request ends at authorization.")
        }
        (ApiOutcome::Refused { .. }, ApiStage::Decoding) => {
            "The request does not fit the schema of this resource. Nothing reaches etcd.".into()
        }
        (ApiOutcome::Refused { code: 500.., .. }, ApiStage::Mutation | ApiStage::Validation) => {
            "The request may be fine, but a check of admission could not be completed. Nothing reaches etcd.".into()
        }
        (ApiOutcome::Refused { .. }, ApiStage::Mutation | ApiStage::Validation) => {
            format!("{user} may {verb} {resource}, but the API server refuses this one. Nothing reaches etcd.")
        }
        (ApiOutcome::Refused { code: 404, .. }, _) => "What the request names does not exist.".into(),
        (ApiOutcome::Refused { code: 409, .. }, _) => {
            "The request conflicts with what is already stored, so nothing changes.".into()
        }
        (ApiOutcome::Refused { .. }, _) => {
            "No check has refused the request, but the API server could not carry it out.".into()
        }
        (_, ApiStage::Forwarding) => {
            "The answer is not in etcd, so the API server passes the request on to a node.".into()
        }
        (ApiOutcome::Waiting, _) => format!("The API server is waiting for {awaited}."),
        (ApiOutcome::Abandoned, _) => format!("The client gave up while the API server was waiting for {awaited}."),
        (ApiOutcome::Answered, _) if request.is_write => {
            "The request passed every check, and needed no write of its own.".into()
        }
        (ApiOutcome::Answered, _) if verb == "watch" => {
            format!("{user} may watch {resource}. The API server keeps the connection open, and sends each change.")
        }
        (ApiOutcome::Answered, _) => {
            format!("{user} may {verb} {resource}. A read skips admission, and changes nothing.")
        }
    }
}
