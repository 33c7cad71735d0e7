//! The pods of a kubelet on their way from volumes to readiness.

use super::elements::{ago, count, div, duration, excerpt, is_system, part, qualified, span};
use super::stages::{Sign, Stage, Station, Verdict, track};
use super::{Action, Node, Picture, icons, selected};
use protocol::decisions::{PodProgress, PodStep, PodWorkers, ProbeResults, Report};

/// Each step with its name, its question, and its result.
const STEPS: [(PodStep, Sign, &str); 5] = [
    (PodStep::Volumes, ["Volumes", "Its files", icons::FOLDER], "mounted"),
    (PodStep::Sandbox, ["Sandbox", "Its network", icons::FENCE], "created"),
    (PodStep::Image, ["Image", "Its program", icons::LAYERS], "present"),
    (PodStep::Start, ["Start", "Its containers", icons::PLAY], "started"),
    (PodStep::Readiness, ["Ready", "Its probes", icons::PULSE], "reported"),
];

pub fn draw(kubelet: &PodWorkers, report: &Report, is_live: bool, selection: Option<&str>, stage: usize) -> Picture {
    let Report { now, is_past, .. } = *report;
    if kubelet.pods.is_empty() {
        return Picture::idle(
            "No pods on this node",
            "The kubelet waits for a pod that is assigned to its node, or for a static pod's manifest.",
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

    let shown = pods[index];
    let lead_in = lead_in(shown);
    let stations = STEPS.iter().map(|(step, words, result)| {
        let verdict = verdict(shown, *step);
        Station::saying(*words, verdict, if verdict == Verdict::Passed { result } else { outcome(shown, verdict) })
    });
    let stage = Stage::new(stage, &lead_in);
    let stations = track("", stations.collect(), stage, &shown.pod.name, Some(&Action::Open(part("Pod", &shown.pod))));

    let heartbeat = span(
        "in-note in-heartbeat",
        &match kubelet.heartbeat_at {
            _ if is_past => "♥ As its heartbeat, it renews the node's Lease.".into(),
            Some(at) => format!("♥ Heartbeat: it renewed the node's Lease {}.", ago(now, at)),
            None => "No heartbeat has reached an API server yet.".into(),
        },
    );

    Picture {
        body: div("in-kubelet", vec![stations, state(shown, now, is_live, stage), heartbeat]),
        lead_in,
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

fn verdict(pod: &PodProgress, step: PodStep) -> Verdict {
    match pod.step {
        PodStep::Stopping | PodStep::Ended => Verdict::Skipped,
        reached if step < reached => Verdict::Passed,
        reached if step > reached => Verdict::Skipped,
        _ if is_in_trouble(pod) => Verdict::Failed,
        _ => Verdict::Open,
    }
}

fn outcome(pod: &PodProgress, verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Passed => "done",
        Verdict::Failed => "fails",
        Verdict::Open => "under way",
        Verdict::Skipped if pod.step > PodStep::Ready => "over",
        Verdict::Skipped => "not yet",
    }
}

/// A sentence for each step before the one that the pod has reached.
fn lead_in(pod: &PodProgress) -> Vec<String> {
    let source = if pod.is_static { "has a manifest on this node" } else { "is assigned to this node" };
    let sentences = [
        format!("The pod {} {source}. The kubelet first mounts any volumes that it has.", pod.pod.name),
        "The kubelet asks the runtime for a sandbox, which gives the pod's containers one network.".into(),
        "Each container needs its image on this node. The runtime pulls an image that is missing.".into(),
        "The kubelet asks the runtime to start the containers, and then keeps an eye on them.".into(),
    ];
    let passed = STEPS.iter().zip(sentences).filter(|((step, ..), _)| verdict(pod, *step) == Verdict::Passed);
    passed.map(|(_, sentence)| sentence).collect()
}

/// What the kubelet is doing about a pod, with its restarts and its probes.
fn state(pod: &PodProgress, now: u64, is_live: bool, stage: Stage) -> Node {
    let mut state = vec![match &pod.obstacle {
        Some(obstacle) => span("of in-bad", &obstacle.reason),
        None => span("", activity(pod.step)),
    }];
    state.extend(pod.is_static.then(|| span("", "static pod")));
    state.extend((pod.restarts > 0).then(|| span("", &count(pod.restarts as usize, "restart"))));
    state.extend(
        pod.retry_at
            .filter(|at| is_live && *at > now)
            .map(|at| span("", &format!("next check in {}", duration(at - now)))),
    );
    for probe in pod.probes.iter().filter(|probe| probe.streak > 0) {
        let (class, result) = if probe.failure.is_some() { ("of in-bad", "fails") } else { ("", "passes") };
        state.push(span(class, &format!("{} {result}", probe.kind)));
    }

    div(if stage.is_last() { "in-state" } else { "in-state is-ahead" }, state)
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
