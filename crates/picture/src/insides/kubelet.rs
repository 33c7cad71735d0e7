//! The pods of a kubelet on their way from volumes to readiness.

use super::elements::{ago, count, div, duration, excerpt, heading, is_system, not_shown, qualified, selector, span};
use super::{Node, Picture, selected};
use protocol::decisions::{PodProgress, PodStep, PodWorkers, ProbeResults};

const STEPS: [(PodStep, &str); 5] = [
    (PodStep::Volumes, "Volumes"),
    (PodStep::Sandbox, "Sandbox"),
    (PodStep::Image, "Image"),
    (PodStep::Start, "Start"),
    (PodStep::Readiness, "Ready"),
];
const ROWS_MAX: usize = 5;

pub fn draw(kubelet: &PodWorkers, now: u64, is_past: bool, is_live: bool, selection: Option<&str>) -> Picture {
    if kubelet.pods.is_empty() {
        return Picture::idle(
            "No pods on this node",
            "The kubelet waits for a pod that names its node, or for a static pod's manifest.",
        );
    }
    let mut pods: Vec<&PodProgress> = kubelet.pods.iter().rev().collect();
    pods.sort_by_key(|pod| {
        (
            matches!(pod.step, PodStep::Ready | PodStep::Ended) && !is_in_trouble(pod),
            is_system(&pod.pod),
            !pod.is_static,
        )
    });

    let pages: Vec<String> = pods.iter().map(|pod| qualified(&pod.pod)).collect();
    let index = selected(&pages, selection).unwrap_or(0);

    let steps = div("in-rail", STEPS.map(|(_, name)| heading(name)).into());
    let mut rows = vec![div("in-row", vec![heading("Pod"), steps, heading("State and probes")])];
    let visible = pods.iter().enumerate().skip(index / ROWS_MAX * ROWS_MAX).take(ROWS_MAX);
    let omitted = not_shown(pods.len() - visible.len(), "pod");
    rows.extend(visible.map(|(at, pod)| row(pod, now, is_live, at == index)));

    let heartbeat = span(
        "in-note grow",
        &match kubelet.heartbeat_at {
            _ if is_past => "Past heartbeats are not recorded.".into(),
            Some(at) => format!("♥ Heartbeat: it renewed the node's Lease {}.", ago(now, at)),
            None => "No heartbeat has reached an API server yet.".into(),
        },
    );
    rows.push(div("in-foot", vec![heartbeat]).kids_after(omitted));

    Picture {
        body: div("in-kubelet", rows),
        sentence: if kubelet.has_runtime {
            sentence(pods[index])
        } else {
            "The kubelet cannot reach the container runtime, so it cannot start or stop containers.".into()
        },
        is_trouble: !kubelet.has_runtime || is_in_trouble(pods[index]),
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

fn failing_probe(pod: &PodProgress) -> Option<(&ProbeResults, &str)> {
    pod.probes.iter().filter(|_| pod.step <= PodStep::Ready).find_map(|probe| Some((probe, probe.failure.as_deref()?)))
}

fn is_in_trouble(pod: &PodProgress) -> bool {
    pod.obstacle.is_some() || failing_probe(pod).is_some()
}

fn activity(step: PodStep) -> &'static str {
    match step {
        PodStep::Volumes => "mounting volumes",
        PodStep::Sandbox => "creating the sandbox",
        PodStep::Image => "pulling an image",
        PodStep::Start => "starting containers",
        PodStep::Readiness => "waiting for readiness",
        PodStep::Ready => "ready",
        PodStep::Stopping => "stopping containers",
        PodStep::Ended => "ended",
    }
}

fn row(pod: &PodProgress, now: u64, is_live: bool, is_shown: bool) -> Node {
    let stop = |(step, _): (PodStep, &str)| {
        let (class, sign) = match pod.step {
            PodStep::Stopping | PodStep::Ended => ("in-ahead", ""),
            reached if step < reached => ("in-good", "✓"),
            reached if step > reached => ("in-ahead", ""),
            _ if is_in_trouble(pod) => ("in-bad", "✕"),
            _ => ("", "…"),
        };
        div(&format!("in-stop {class}"), vec![span("", sign)])
    };

    let mut state = vec![match &pod.obstacle {
        Some(obstacle) => span("of in-bad", &obstacle.reason),
        None => span("", activity(pod.step)),
    }];
    state.extend(pod.is_static.then(|| span("in-chip", "static pod")));
    state.extend((pod.restarts > 0).then(|| span("", &count(pod.restarts as usize, "restart"))));
    state.extend(
        pod.retry_at
            .filter(|at| is_live && *at > now)
            .map(|at| span("", &format!("next check in {}", duration(at - now)))),
    );
    for probe in pod.probes.iter().filter(|probe| probe.streak > 0) {
        let (class, sign) = if probe.failure.is_some() { ("of in-bad", "✕") } else { ("of in-good", "✓") };
        state.push(span(class, &format!("{} {}", probe.kind, sign.repeat(probe.streak.min(3) as usize))));
    }

    div(
        if is_shown { "in-row in-shown" } else { "in-row" },
        vec![
            selector("in-name", &qualified(&pod.pod), &pod.pod.name, is_shown),
            div("in-rail", STEPS.map(stop).into()).with("aria-hidden", "true"),
            div("in-state", state),
        ],
    )
}

fn sentence(pod: &PodProgress) -> String {
    let name = &pod.pod.name;
    match (&pod.obstacle, failing_probe(pod), pod.step) {
        (Some(obstacle), probe, _) if obstacle.reason == "CrashLoopBackOff" => {
            let cause =
                if probe.is_some_and(|(probe, _)| probe.kind != "Readiness") { "failing its probe" } else { "exiting" };
            format!("A container of {name} keeps {cause}, so the kubelet waits longer before each restart.")
        }
        (Some(obstacle), _, PodStep::Stopping | PodStep::Ended) => {
            format!("The kubelet gave up on {name}: {}", excerpt(&obstacle.message, 170))
        }
        (Some(obstacle), _, PodStep::Image) => {
            // Each layer puts its words in front, so the image and the cause come last.
            let start = obstacle.message.rmatch_indices(": ").nth(1).map_or(0, |(at, colon)| at + colon.len());
            format!("The kubelet cannot get an image for {name}: {}", excerpt(&obstacle.message[start..], 110))
        }
        (Some(obstacle), ..) => {
            format!("{name} is not running, and the kubelet keeps trying: {}", excerpt(&obstacle.message, 170))
        }
        (None, Some((probe, failure)), step) => {
            let consequence = match (probe.kind.as_str(), step) {
                ("Readiness", PodStep::Ready) => "If that continues, Services leave it out.",
                ("Readiness", _) => "It keeps running, but Services leave it out.",
                _ => "At the probe's failure threshold, the kubelet stops the container.",
            };
            format!(
                "{name} fails its {} probe ({}). {consequence}",
                probe.kind.to_lowercase(),
                excerpt(failure.trim(), 100)
            )
        }
        (None, None, PodStep::Ready) if pod.is_static => {
            format!("{name} is ready. The kubelet runs this static pod from a manifest, even without an API server.")
        }
        (None, None, PodStep::Ready) => format!("The kubelet took {name} through every step, and reports it as ready."),
        (None, None, PodStep::Ended) => {
            format!("All containers of {name} have ended, and the kubelet does not restart them.")
        }
        (None, None, step) => format!("The kubelet is working on {name}: it is {}.", activity(step)),
    }
}
