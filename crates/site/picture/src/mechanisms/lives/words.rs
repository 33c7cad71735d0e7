//! The words about pods over time.

use super::lane::{Lane, Phase};
use crate::mechanisms::canvas::{Card, Style, Tone};
use calendar::micros::SECOND;
use page::words::count;
use protocol::PodState;
use protocol::mechanisms::{Front, Life, Lives, Outcome, ProbeAction, ServedRequest, Setting};

/// The requests of this time describe a moment. It is longer than a visitor waits.
const RECENT: u64 = 3 * SECOND;

fn recent(requests: &[ServedRequest], time: u64) -> impl DoubleEndedIterator<Item = &ServedRequest> {
    requests.iter().filter(move |request| request.sent_at <= time && time < request.sent_at + RECENT)
}

/// The look of a phase, and its wordings from long to short.
pub fn phase(phase: Phase) -> (Tone, &'static [&'static str]) {
    match phase {
        Phase::Pending => (Tone::Busy, &["has no node"]),
        Phase::Starting => (Tone::Idle, &["starting"]),
        Phase::Loading => (Tone::Busy, &["not listening yet", "starting up"]),
        Phase::Ready => (Tone::Good, &["ready"]),
        Phase::NotReady => (Tone::Rule, &["runs, but is not ready", "not ready"]),
        Phase::Down => (Tone::Bad, &["waits for the next try", "waits"]),
        Phase::Stopping => (Tone::Busy, &["terminating, still runs", "terminating"]),
        Phase::Stopped => (Tone::Idle, &["stopped"]),
        Phase::Completed => (Tone::Idle, &["completed"]),
        Phase::Failed => (Tone::Bad, &["failed"]),
    }
}

/// The name of a pod without the hash of its template, and with the tag of its image if others differ.
pub fn name(pod: &Life, lanes: &[Lane], with_node: bool) -> String {
    let mut name = match pod.name.rsplit_once('-') {
        Some((_, suffix)) if pod.name != pod.workload => format!("{}-{suffix}", pod.workload),
        _ => pod.name.clone(),
    };

    if let Some((program, tag)) = pod.image.rsplit_once(':').filter(|_| !pod.image.contains('@'))
        && lanes.iter().any(|other| other.pod.image != pod.image && other.pod.image.starts_with(program))
    {
        name += &format!(", version {tag}");
    }
    if with_node && !pod.node.is_empty() {
        name += &format!(" on {}", pod.node);
    }
    name
}

/// How the pod of a lane is at a time, whose facts are `lives`.
pub fn state(lane: &Lane, lives: &Lives, time: u64) -> (Tone, String) {
    let service = lives.service.as_ref().filter(|service| service.receivers.contains(&lane.pod.id));
    let Some(pod) = lives.pods.iter().find(|pod| pod.id == lane.pod.id) else {
        return match service {
            Some(_) => (Tone::Bad, "gone, but still gets requests".into()),
            None if time < lane.phases[0].0 => (Tone::Idle, "not created yet".into()),
            None => (Tone::Idle, "gone".into()),
        };
    };
    if let Some(trouble) = service.and_then(|service| trouble(pod, service, recent(&lane.requests, time).next_back())) {
        return (Tone::Bad, trouble);
    }

    let (tone, wordings) = phase(Phase::of(pod));
    match (Phase::of(pod), &pod.cause, &pod.other_labels) {
        (Phase::Stopping | Phase::Stopped | Phase::Starting, ..) => (tone, wordings[0].into()),
        (_, Some(cause), _) => (tone, cause.words.clone()),
        (Phase::Ready, _, Some(labels)) if !labels.is_empty() => (Tone::Plain, format!("ready, with {labels}")),
        _ => (tone, wordings[0].into()),
    }
}

/// Why a pod fails the requests that it gets.
fn trouble(pod: &Life, service: &Front, latest: Option<&ServedRequest>) -> Option<String> {
    let closed = service.target_port.filter(|port| !pod.ports.contains(port));
    Some(match (pod.ports.first(), closed, latest.map(|request| request.outcome)) {
        _ if !pod.is_running => "stopped, but still gets requests".into(),
        (None, ..) if pod.state == PodState::Ready => "counts as ready, but does not listen".into(),
        (None, ..) => "gets requests, but does not listen".into(),
        (Some(open), Some(port), _) => format!("listens on {open}, not on {port}"),
        (.., Some(Outcome::Error(status))) => format!("counts as ready, but answers {status}"),
        (.., Some(Outcome::Unanswered)) => "gets requests, but does not answer".into(),
        _ => return None,
    })
}

pub fn service(service: &Front, requests: &[ServedRequest], time: u64) -> Card {
    let port = service.target_port.map(|port| format!(", targetPort\u{a0}{port}")).unwrap_or_default();
    let card = Card::new(Tone::Plain).name(format!("Service {}", service.name));
    let card = card.soft(format!("selects {}{port}", service.selector));

    let failed = recent(requests, time).filter(|request| request.outcome != Outcome::Answered).count();
    let (tone, words) = match recent(requests, time).count() {
        _ if service.receivers.is_empty() => (Tone::Bad, "leads to no pod".to_owned()),
        0 => (Tone::Idle, "no requests".to_owned()),
        _ if failed == 0 => (Tone::Good, "no errors now".to_owned()),
        all => (Tone::Bad, format!("{failed} of {all} fail")),
    };
    let frozen = if service.is_frozen { "no kube-proxy updates its rules" } else { "" };
    card.with(Style::Toned(tone), words).with(Style::Toned(Tone::Busy), frozen)
}

/// A line for each probe and hook, and one for the fields of each object.
pub fn settings(lives: &Lives) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let has_probe = lives.settings.iter().any(|setting| matches!(setting, Setting::Probe { .. }));
    if lives.service.is_some() && !lives.pods.is_empty() && !has_probe {
        lines.push("No probes".to_owned());
    }

    for setting in &lives.settings {
        match setting {
            Setting::Probe { kind, action, period, failures } => lines.push(probe(kind, action, *period, *failures)),
            Setting::PreStop(Some(seconds)) => lines.push(format!("preStop hook: waits {seconds} s")),
            Setting::PreStop(None) => lines.push("preStop hook".to_owned()),
            Setting::Field { object, name, value } => {
                let owner = format!("{} {}: ", object.kind, object.name);
                match lines.last_mut().filter(|line| line.starts_with(&owner)) {
                    Some(line) => *line += &format!(", {name} {value}"),
                    None => lines.push(format!("{owner}{name} {value}")),
                }
            }
        }
    }
    lines
}

fn probe(kind: &str, action: &ProbeAction, period: i64, failures: i64) -> String {
    let action = match action {
        ProbeAction::Http(path) => &format!("GET {path}"),
        ProbeAction::Tcp => "opens a connection",
        ProbeAction::Grpc => "a gRPC call",
        ProbeAction::Exec => "a command",
    };
    let words = format!("{kind} probe: {action} every {period} s");
    if kind == "Readiness" { words } else { format!("{words}, restart after {}", count(failures as u32, "failure")) }
}
