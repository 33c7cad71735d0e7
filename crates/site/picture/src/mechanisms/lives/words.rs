//! The words about pods over time.

use super::lane::{Lane, Phase};
use crate::mechanisms::canvas::{Card, Style, Tone};
use crate::mechanisms::{Period, Shot};
use calendar::micros::SECOND;
use protocol::PodState;
use protocol::mechanisms::{Front, Life, Lives, Missing, Outcome, ServedRequest};

/// The requests of this time describe a moment. It is longer than a visitor waits.
const RECENT: u64 = 3 * SECOND;
/// The phases of a pod whose program is over for good. One that is gone has none.
const ENDED: [Option<Phase>; 4] = [Some(Phase::Stopped), Some(Phase::Completed), Some(Phase::Failed), None];

fn recent(requests: &[ServedRequest], time: u64) -> impl DoubleEndedIterator<Item = &ServedRequest> {
    requests.iter().filter(move |request| request.sent_at <= time && time < request.sent_at + RECENT)
}

/// The times of the failed requests between two times.
fn failures(requests: &[ServedRequest], from: u64, until: u64) -> Vec<u64> {
    let failed = requests.iter().filter(|request| request.outcome != Outcome::Answered);
    failed.map(|request| request.sent_at).filter(|at| (from..=until).contains(at)).collect()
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

/// How the pod of a lane is at the moment that is shown, whose facts are `lives`.
pub fn state(lane: &Lane, lives: &Lives, shot: Shot) -> (Tone, String) {
    let Period { from, shown: time, acted_at, .. } = *shot.period;
    // A pod whose trouble is over still says why your try has failed.
    let failed = failures(&lane.requests, acted_at.unwrap_or(from), time);
    let has_failed_in = |phase| !shot.meets_goal && failed.iter().any(|at| lane.phase_at(*at) == phase);

    let service = lives.service.as_ref().filter(|service| service.receivers.contains(&lane.pod.id));
    let Some(pod) = lives.pods.iter().find(|pod| pod.id == lane.pod.id) else {
        return match service {
            Some(_) => (Tone::Bad, "gone, but still gets requests".into()),
            None if time < lane.phases[0].0 => (Tone::Idle, "not created yet".into()),
            None if ENDED.into_iter().any(has_failed_in) => (Tone::Busy, "got requests after it had stopped".into()),
            None => (Tone::Idle, "gone".into()),
        };
    };
    if let Some(trouble) = service.and_then(|service| trouble(pod, service, recent(&lane.requests, time).next_back())) {
        return (Tone::Bad, trouble);
    }

    let (tone, wordings) = phase(Phase::of(pod));
    match (Phase::of(pod), &pod.cause, &pod.other_labels) {
        (Phase::Stopping | Phase::Stopped | Phase::Starting, ..) => (tone, wordings[0].into()),
        (Phase::Ready, Some(cause), _) if !shot.meets_goal => (Tone::Busy, cause.words.clone()),
        (_, Some(cause), _) => (tone, cause.words.clone()),
        (Phase::Ready, ..) if has_failed_in(Some(Phase::Loading)) => {
            (Tone::Busy, "got requests before it listened".into())
        }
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

/// `first` is how the drawing found it, and `has_trouble` whether it leads to a pod that fails its requests.
pub fn service(service: &Front, first: &Front, has_trouble: bool, shot: Shot) -> Card {
    let style = |is_same| if is_same { Style::Soft } else { Style::Toned(Tone::Rule) };
    let port = service.target_port.map(|port| format!("targetPort {port}")).unwrap_or_default();
    let (tone, words) = traffic(service, has_trouble, shot);

    Card::new(Tone::Plain)
        .name(format!("Service {}", service.name))
        .with(style(service.selector == first.selector), format!("selects {}", service.selector))
        .with(style(service.target_port == first.target_port), port)
        .with(Style::Toned(tone), words)
}

fn traffic(service: &Front, has_trouble: bool, Shot { film, period, meets_goal, .. }: Shot) -> (Tone, String) {
    if service.receivers.is_empty() {
        return (Tone::Bad, "leads to no pod".into());
    }

    let answers: Vec<bool> = recent(&film.requests, period.shown).map(|it| it.outcome == Outcome::Answered).collect();
    let failed = answers.iter().filter(|is_answered| !**is_answered).count();
    if failed > 0 && failed == answers.len() {
        return (Tone::Bad, "all requests fail".into());
    }
    if failed > 0 && (has_trouble || answers.last() == Some(&false)) {
        return (Tone::Bad, format!("{} % fail now", (100 * failed).div_ceil(answers.len())));
    }

    match failures(&film.requests, period.from, period.shown).last() {
        None if answers.is_empty() => (Tone::Idle, "no requests".into()),
        None => (Tone::Good, "no errors".into()),
        Some(_) if meets_goal => (Tone::Good, "answers again".into()),
        Some(at) => (Tone::Bad, format!("requests failed until {}\u{a0}s ago", (period.shown - at).div_ceil(SECOND))),
    }
}

/// What some requests that have no lane have in common.
pub fn strays(requests: &[ServedRequest], lives: &Lives) -> &'static str {
    if lives.more > 0 || requests.iter().any(|request| request.outcome == Outcome::Answered) {
        "Other requests"
    } else if requests.iter().all(|request| request.pod.is_some()) {
        "Requests to pods that were gone"
    } else {
        "Requests that found no pod"
    }
}

/// `None` if a lane already shows it.
pub fn missing(missing: &Missing, lanes: &[Lane], shot: Shot) -> Option<Card> {
    match missing {
        Missing::ScaledToZero { workload } if lanes.iter().any(|lane| lane.pod.workload == *workload) => None,
        Missing::ScaledToZero { workload } => Some(
            Card::new(Tone::Idle).name(workload).says("scaled to 0").dense(true).about(shot.workload(None, workload)),
        ),
        Missing::InLine { pods, behind } => {
            let card = Card::new(Tone::Busy).about(pods.first().map(|name| shot.pod(name)));
            Some(card.name(pods.join(", ")).says(format!("not created until {behind} is ready")))
        }
    }
}

/// What the latest probe of a pod has reported, if it has failed.
pub fn complaint(pod: &Life) -> Option<String> {
    let line = pod.probes.iter().find_map(|probe| probe.failure.as_deref()?.lines().next())?;
    Some(format!("not ready: {line}"))
}
