//! The pods of a kubelet on their way from volumes to readiness.

use super::assembly::{Assembly, departed};
use super::elements::{excerpt, is_system, qualified};
use super::stages::Stage;
use super::{Picture, selected};
use protocol::decisions::{PodProgress, PodStep, PodWorkers, ProbeResults, Report};

/// The steps that have a stage of their own.
const STEPS: [PodStep; 4] = [PodStep::Volumes, PodStep::Sandbox, PodStep::Image, PodStep::Start];

pub fn draw(kubelet: &PodWorkers, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    let mut pods: Vec<&PodProgress> = kubelet.pods.iter().rev().collect();
    pods.sort_by_key(|pod| {
        (
            matches!(pod.step, PodStep::Ready | PodStep::Ended) && !is_in_trouble(pod),
            is_system(&pod.pod),
            !pod.is_static,
        )
    });

    let pages: Vec<String> = pods.iter().map(|pod| qualified(&pod.pod)).collect();
    if let Some(picture) = departed(report, &pages, selection) {
        return picture;
    }
    let index = selected(&pages, selection).unwrap_or(0);
    let Some(shown) = pods.get(index) else {
        return Picture::idle(
            report,
            "No pods on this node",
            "The kubelet waits for a pod that is assigned to its node, or for a static pod's manifest.",
        );
    };

    let name = report.naming.object(&shown.pod);
    let lead_in = lead_in(shown, &name);
    let assembly = Assembly::new(report, &shown.pod, &STEPS[..lead_in.len()], Stage::new(stage, &lead_in));

    Picture {
        body: assembly.draw(),
        undone: None,
        lead_in,
        sentence: if kubelet.has_runtime {
            sentence(pods[index], &name)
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

/// A sentence for each step before the one that the pod has reached.
fn lead_in(pod: &PodProgress, name: &str) -> Vec<String> {
    let source = if pod.is_static { "has a manifest on this node" } else { "is assigned to this node" };
    let sentences = [
        format!("The kubelet sees that the pod {name} {source}. It first mounts the pod's volumes."),
        "The kubelet asks the runtime for a sandbox, which gives the pod's containers one network.".into(),
        "Each container needs its image on this node. The runtime pulls an image that is missing.".into(),
        "The kubelet asks the runtime to start the containers, and then keeps an eye on them.".into(),
    ];
    let passed = STEPS.iter().zip(sentences).filter(|(step, _)| **step < pod.step && pod.step <= PodStep::Ready);
    passed.map(|(_, sentence)| sentence).collect()
}

fn sentence(pod: &PodProgress, name: &str) -> String {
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
        (None, None, PodStep::Ready) if pod.probes.iter().any(|probe| probe.kind == "Readiness") => {
            format!("{name} runs and passes its readiness probe, so the kubelet reports it as ready.")
        }
        (None, None, PodStep::Ready) => {
            format!("{name} has no readiness probe, so the kubelet reports it as ready once its containers run.")
        }
        (None, None, PodStep::Ended) => {
            format!("All containers of {name} have ended, and the kubelet does not restart them.")
        }
        (None, None, step) => format!("The kubelet is working on {name}: it is {}.", activity(step)),
    }
}
