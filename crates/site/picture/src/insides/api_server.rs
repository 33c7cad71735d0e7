//! A request passing the stages of the API server.

use super::elements::{client_chip, client_name, count, div, excerpt, part, pressable, prose, span};
use super::frame::exchange;
use super::stages::{Sign, Stage, Station, Verdict, track};
use super::{Action, Node, Picture, icons, links, selected};
use crate::{element::el, panel::briefs, store::words::list};
use page::shown::Brief;
use protocol::decisions::{
    ApiOutcome, ApiRequest, ApiRequests, ApiStage, FieldChange, Grant, ObjectName, Report, Topic,
};
use protocol::naming::Naming;
use protocol::{Part, Program};

const MUTATIONS_MAX: usize = 4;
const NOTIFY: Sign = ["Notify", "Who watches?", icons::BELL];

pub fn draw(log: &ApiRequests, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    let Some(last) = log.requests.last() else {
        return Picture::idle(
            report,
            "No request of yours is on record",
            "The API server checks every request in stages. Run a kubectl command to send it one.",
        );
    };
    let pages: Vec<String> = log.requests.iter().map(id).collect();

    // kubectl often reads before and after the write that you have asked for.
    let write = log.requests.iter().rposition(|request| request.command == last.command && request.is_write);
    let index = selected(&pages, selection).or(write).unwrap_or(pages.len() - 1);
    let request = &log.requests[index];

    // Their number is only known for the present.
    let others = format!("Not shown: {} of components", count(log.others as usize, "request"));
    let asked = vec![
        client_chip(&request.client, &client_name(&request.client)),
        pressable(
            el("code", "").text(&format!(
                "{} {} {}",
                request.verb,
                request.resource,
                object_name(request, report.naming)
            )),
            open(request),
        ),
    ];
    let asked = div("in-request", asked).kids_after((!report.is_past).then(|| span("in-note", &others)));

    let third = if request.stage == ApiStage::Decoding { ApiStage::Decoding } else { ApiStage::Mutation };
    let checks = [
        ApiStage::Authentication,
        ApiStage::Authorization,
        third,
        ApiStage::Validation,
        request.stage.max(ApiStage::Storage),
    ];
    let stations: Vec<Station> =
        checks.iter().map(|check| station(request, *check)).chain([watchers(request)]).collect();

    let stops = stations.iter().filter(|station| station.verdict != Verdict::Skipped).count();
    let passed = checks.iter().zip(&stations).filter(|(_, station)| station.verdict != Verdict::Skipped);
    let lead_in: Vec<String> =
        passed.take(stops.saturating_sub(1)).map(|(check, _)| passage(request, *check)).collect();
    let stage = Stage::new(stage, &lead_in);

    let (tone, response) = match &request.outcome {
        ApiOutcome::Refused { code, message } => ("in-bad", format!("{code} {}", excerpt(message, 160))),
        _ if request.stage == ApiStage::Forwarding => ("in-good", "The node's answer is passed back".to_owned()),
        ApiOutcome::Abandoned => ("in-bad", "No response".to_owned()),
        ApiOutcome::Waiting => ("in-off", "No response yet".to_owned()),
        ApiOutcome::Answered | ApiOutcome::Stored { .. } => ("in-good", "Success".to_owned()),
    };
    let response = el("p", &format!("in-response {tone} {}", stage.class(lead_in.len()))).kids(prose(&response));
    let name =
        if request.object.name.is_empty() { request.resource.clone() } else { object_name(request, report.naming) };
    let stations = track("in-long", stations, stage, &format!("{} {name}", request.verb), open(request).as_ref());

    let next =
        acted_next(request, report).map(|links| div(&format!("in-relation {}", stage.class(stage.last())), links));

    let is_shared = report.instances.len() > 1 && matches!(request.outcome, ApiOutcome::Stored { .. });
    let peers = if is_shared { " The other API servers hear of it from etcd, and tell theirs." } else { "" };

    Picture {
        body: div("in-api", vec![asked, stations, div("in-outcome", vec![response]).kids_after(next)]),
        undone: None,
        lead_in,
        sentence: sentence(request, report.naming) + peers,
        is_trouble: tone == "in-bad",
        decided_at: Some(request.at),
        shown: Some(pages[index].clone()),
        pages,
    }
}

/// The links to those who have acted on the write of a request, after their label.
fn acted_next(request: &ApiRequest, report: &Report) -> Option<Vec<Node>> {
    let ApiOutcome::Stored { revision } = request.outcome else { return None };
    let row = exchange(report, &Topic::Request(revision))?.written.as_ref()?;
    Some([span("in-note", "acted next")].into_iter().chain(links::next(row)).collect())
}

pub fn id(request: &ApiRequest) -> String {
    format!("{} {} {}", request.at, request.resource, request.object.name)
}

/// Opens a ServiceAccount, or explains any other user.
fn open_user(user: &str) -> Action {
    match service_account(user) {
        Some((namespace, name)) => Action::Open(part("ServiceAccount", &ObjectName::new(namespace, name))),
        // The record lacks its groups, without which a command would list too few permissions.
        None => Action::Explain(Brief { command: None, ..briefs::user(user, &[]) }.into()),
    }
}

/// Opens the object of a request.
fn open(ApiRequest { kind, object, .. }: &ApiRequest) -> Option<Action> {
    // For authorization, a namespace lies within itself.
    let object = ObjectName::new(if kind == "Namespace" { "" } else { &object.namespace }, &object.name);
    (!kind.is_empty() && !object.name.is_empty()).then(|| Action::Open(part(kind, &object)))
}

fn sign(stage: ApiStage, is_write: bool) -> Sign {
    match stage {
        ApiStage::Authentication => ["Authenticate", "Who is it?", icons::PERSON],
        ApiStage::Authorization => ["Authorize", "May they?", icons::KEY],
        ApiStage::Decoding => ["Decode", "Is it readable?", icons::PAGE],
        ApiStage::Mutation => ["Mutate", "What to add?", icons::PENCIL],
        ApiStage::Validation => ["Validate", "Is it valid?", icons::CHECKLIST],
        ApiStage::Storage if is_write => ["Store", "Write to etcd", icons::DATABASE],
        ApiStage::Storage => ["Read", "What is stored?", icons::DATABASE],
        ApiStage::Forwarding => ["Forward", "Ask the node", icons::SEND],
    }
}

/// The signs of the stations that a write passes.
pub fn signs() -> Vec<Sign> {
    use ApiStage::{Authentication, Authorization, Mutation, Storage, Validation};

    let stages = [Authentication, Authorization, Mutation, Validation, Storage];
    stages.into_iter().map(|stage| sign(stage, true)).chain([NOTIFY]).collect()
}

fn station(request: &ApiRequest, stage: ApiStage) -> Station {
    use Verdict::{Failed, Open, Passed, Skipped};

    let words = sign(stage, request.is_write);
    let line = |verdict, text: &str| Station::saying(words, verdict, text);
    let is_last = stage == request.stage;

    match (stage, &request.outcome) {
        _ if stage > request.stage => line(Skipped, "not reached"),
        (_, ApiOutcome::Refused { code, .. }) if is_last => line(Failed, &format!("fails with {code}")),
        (ApiStage::Forwarding, ApiOutcome::Waiting | ApiOutcome::Abandoned) => line(Open, "passed on"),
        (_, ApiOutcome::Abandoned) if is_last => line(Failed, "no answer"),
        (_, ApiOutcome::Waiting) if is_last => line(Open, "waiting…"),
        (ApiStage::Authentication, _) => {
            let user = request.user.iter().map(|user| pressable(span("", account(user)), open_user(user)));
            Station::new(words, Passed, user.collect())
        }
        (ApiStage::Authorization, _) => match &request.grant {
            Some(Grant::Role { kind, name }) => {
                let role = ObjectName::new(if kind == "Role" { &request.object.namespace } else { "" }, name);
                let role = pressable(span("", name), Action::Open(part(kind, &role)));
                Station::new(words, Passed, vec![span("", &format!("by {kind}")), role])
            }
            Some(Grant::Other) => line(Passed, "allowed"),
            None => line(Skipped, "no result"),
        },
        (ApiStage::Mutation | ApiStage::Validation, _) if !request.is_write => line(Skipped, "only for writes"),
        (ApiStage::Mutation, _) => match request.mutations.as_deref() {
            None => line(Passed, "passed"),
            Some([]) => line(Passed, "nothing"),
            Some(changes) => Station::new(words, Passed, mutations(changes)),
        },
        (ApiStage::Storage, ApiOutcome::Stored { revision }) => line(Passed, &format!("revision {revision}")),
        (ApiStage::Storage, _) if request.is_write => line(Skipped, "no write of its own"),
        (ApiStage::Storage | ApiStage::Forwarding, _) => line(Passed, "answered"),
        (ApiStage::Decoding | ApiStage::Validation, _) => line(Passed, "passed"),
    }
}

/// The sentence for a stage that a request has passed.
fn passage(request: &ApiRequest, stage: ApiStage) -> String {
    let ApiRequest { verb, resource, .. } = request;
    let user = request.user.as_deref().map_or("the client", account);

    match (stage, &request.grant, request.mutations.as_deref()) {
        (ApiStage::Authentication, ..) => {
            format!("A request to {verb} {resource} arrives. Its credentials show that it comes from {user}.")
        }
        (ApiStage::Authorization, Some(Grant::Role { kind, name }), _) => {
            format!("Being known is not enough. The {kind} {name} allows {user} to {verb} {resource}.")
        }
        (ApiStage::Authorization, ..) => format!("Being known is not enough, but {user} may {verb} {resource}."),
        (ApiStage::Mutation, _, Some([])) => {
            "Admission may change the object, but has nothing to add to this one.".into()
        }
        (ApiStage::Mutation, _, Some(changes)) => {
            format!(
                "Admission may change the object before it is stored. Here, it changes {}.",
                count(changes.len(), "field")
            )
        }
        (ApiStage::Mutation, ..) => {
            "Admission may change the object before it is stored, for example to add defaults.".into()
        }
        (ApiStage::Decoding | ApiStage::Validation, ..) => {
            "The object follows the rules of its kind, and no policy or quota refuses it.".into()
        }
        (ApiStage::Storage | ApiStage::Forwarding, ..) => {
            "The API server writes the change to etcd. Only now does it count.".into()
        }
    }
}

/// The name of a user, without the long prefix of a ServiceAccount.
fn account(user: &str) -> &str {
    service_account(user).map_or(user, |(_namespace, name)| name)
}

fn service_account(user: &str) -> Option<(&str, &str)> {
    user.strip_prefix("system:serviceaccount:").and_then(|account| account.split_once(':'))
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
    let rest = changes.len() - shown;
    let more = (rest > 0).then(|| pressable(span("", &format!("and {rest} more")), explain_mutations(changes)));
    changes[..shown].iter().map(line).chain(more).collect()
}

fn explain_mutations(changes: &[FieldChange]) -> Action {
    let fields: Vec<String> = changes.iter().map(|change| format!("`{}`", change.path.join("."))).collect();
    let brief = Brief {
        title: "What admission has changed".into(),
        lead: "Before the API server validates an object, its admission plugins and webhooks may change it.",
        facts: format!("Here, they have changed {}.", list(&fields)),
        command: None,
    };
    Action::Explain(brief.into())
}

/// All whom the API server has told, each with one of its processes. A program on several nodes is named once.
fn told(request: &ApiRequest) -> Vec<(String, &Part)> {
    let mut names: Vec<(String, &Part)> = Vec::new();
    for watcher in &request.watchers {
        let name = match watcher.program().filter(|program| Program::ON_EVERY_NODE.contains(program)) {
            Some(program) => {
                let peers = request.watchers.iter().filter(|other| other.program() == Some(program));
                let mut nodes: Vec<&str> = peers.filter_map(Part::node).collect();
                nodes.sort_unstable();
                nodes.dedup();
                match nodes[..] {
                    [] => program.name().to_owned(),
                    [node] => format!("{} on {node}", program.name()),
                    _ => format!("{} on {} nodes", program.name(), nodes.len()),
                }
            }
            None => client_name(watcher),
        };
        if names.iter().all(|(known, _)| *known != name) {
            names.push((name, watcher));
        }
    }
    names
}

fn watchers(request: &ApiRequest) -> Station {
    if request.watchers.is_empty() {
        let is_stored = matches!(request.outcome, ApiOutcome::Stored { .. });
        return Station::saying(
            NOTIFY,
            Verdict::Skipped,
            if is_stored { "nobody on this server" } else { "no change" },
        );
    }
    Station::new(NOTIFY, Verdict::Passed, told(request).iter().map(|(name, part)| client_chip(part, name)).collect())
}

/// The name of a request's object. For authorization, a namespace lies within itself.
fn object_name(request: &ApiRequest, naming: Naming) -> String {
    if request.kind == "Namespace" { request.object.name.clone() } else { naming.object(&request.object) }
}

/// What a request asks for: `create the Pod web`, `list pods`.
fn purpose(request: &ApiRequest, naming: Naming) -> String {
    let ApiRequest { verb, resource, kind, .. } = request;
    let name = object_name(request, naming);
    if name.is_empty() {
        format!("{verb} {resource}")
    } else if kind.is_empty() || resource.contains('/') {
        format!("{verb} {resource} for {name}")
    } else {
        format!("{verb} the {kind} {name}")
    }
}

pub fn sentence(request: &ApiRequest, naming: Naming) -> String {
    let ApiRequest { verb, resource, .. } = request;
    let Some(user) = &request.user else {
        return "The API server does not accept the credentials, so it looks no further.".into();
    };
    let awaited = if request.stage == ApiStage::Storage { "etcd" } else { "an admission webhook" };
    let purpose = purpose(request, naming);

    match (&request.outcome, request.stage) {
        (ApiOutcome::Stored { revision }, _) if request.watchers.is_empty() => {
            format!(
                "The request to {purpose} passed every check, and the API server stored the change as revision {revision}."
            )
        }
        (ApiOutcome::Stored { revision }, _) => format!(
            "The request to {purpose} passed every check. The API server stored the change as revision {revision}, and told all who watch: {}.",
            list(&told(request).into_iter().map(|(name, _)| name).collect::<Vec<_>>())
        ),
        (ApiOutcome::Refused { .. }, ApiStage::Authorization) => {
            format!("No rule allows the user {user} to {verb} {resource}, so the request ends at authorization.")
        }
        (ApiOutcome::Refused { .. }, ApiStage::Decoding) => {
            format!("The request to {purpose} does not fit the schema. Nothing reaches etcd.")
        }
        (ApiOutcome::Refused { code: 500.., .. }, ApiStage::Mutation | ApiStage::Validation) => {
            format!("A check of admission could not be completed for the request to {purpose}. Nothing reaches etcd.")
        }
        (ApiOutcome::Refused { .. }, ApiStage::Mutation | ApiStage::Validation) => {
            format!("{user} may {verb} {resource}, but the API server refuses to {purpose}. Nothing reaches etcd.")
        }
        (ApiOutcome::Refused { code: 404, .. }, _) => {
            format!("The request to {purpose} names something that does not exist.")
        }
        (ApiOutcome::Refused { code: 409, .. }, _) => {
            format!("The request to {purpose} conflicts with what is already stored, so nothing changes.")
        }
        (ApiOutcome::Refused { .. }, _) => {
            format!("No check has refused the request to {purpose}, but the API server could not carry it out.")
        }
        (_, ApiStage::Forwarding) => {
            format!("etcd has no answer to the request to {purpose}, so the API server passes it on to a node.")
        }
        (ApiOutcome::Waiting, _) => format!("To {purpose}, the API server is waiting for {awaited}."),
        (ApiOutcome::Abandoned, _) => {
            format!("The client gave up its request to {purpose} while the API server was waiting for {awaited}.")
        }
        (ApiOutcome::Answered, _) if request.is_write => {
            format!("The request to {purpose} passed every check, and needed no write of its own.")
        }
        (ApiOutcome::Answered, _) if verb == "watch" => {
            format!("{user} may watch {resource}. The API server keeps the connection open, and sends each change.")
        }
        (ApiOutcome::Answered, _) => {
            format!("{user} may {verb} {resource}. A read skips admission, and changes nothing.")
        }
    }
}
