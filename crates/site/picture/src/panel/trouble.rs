//! What is wrong with a part, as the first sentence of its panel.

use super::summary::role;
use crate::{component::title, state::State};
use page::cluster::Scene;
use protocol::facts::Facts;
use protocol::objects::Card;
use protocol::{Part, PodState, PodView};

/// `None` if all is well. In an exercise, finding the cause is the task, so it only `tells_causes` elsewhere.
pub fn trouble(part: &Part, scene: &Scene, card: Option<&Card>, tells_causes: bool) -> Option<String> {
    let known = &scene.known;
    let found = card.map(|card| card.trouble.as_str()).filter(|words| !words.is_empty());

    let (symptom, cause) = match part {
        Part::Pod { namespace, name } => {
            let pod = known.pod(namespace, name)?;
            let symptom = of_pod(pod).or_else(|| found.map(|_| format!("The pod {name} is {}", pod.status)))?;
            (symptom, found.or(cause_of(pod)))
        }
        Part::Service { namespace, name } => {
            let service = known.services.iter().find(|it| it.namespace == *namespace && it.name == *name)?;
            let cause = Some(service.trouble.as_str()).filter(|words| !words.is_empty()).or(found)?;
            (format!("Requests to the Service {name} fail"), Some(cause))
        }
        Part::Node(node) if known.is_off(part) => (format!("The node {node} has no power"), None),
        Part::Node(node) => {
            known.node(node).filter(|view| !view.is_ready())?;
            (format!("The node {node} is not ready"), found)
        }
        Part::Object(subject) if found.is_some() => {
            (format!("The {} {} has a problem", subject.kind, subject.name), found)
        }
        Part::Object(subject) => {
            let Facts::Owner(owner) = &card?.facts else { return None };
            let mut own =
                known.pods.iter().filter(|it| it.namespace == subject.namespace && it.workload == subject.name);
            let (symptom, pod) = own.find_map(|pod| Some((of_pod(pod)?, pod)))?;

            let count = format!("{} has {} of {} pods ready", subject.name, owner.ready, owner.wanted);
            (format!("The {} {count}. {symptom}", subject.kind), cause_of(pod))
        }
        _ => return of_process(part, scene),
    };

    Some(match cause.filter(|_| tells_causes) {
        Some(cause) => format!("{symptom}: {}.", cause.trim_end_matches('.')),
        None => format!("{symptom}."),
    })
}

fn of_pod(pod: &PodView) -> Option<String> {
    match pod.state {
        PodState::Failing => Some(format!("The pod {} fails with {}", pod.name, pod.status)),
        PodState::Unschedulable => Some(format!("The pod {} has no node", pod.name)),
        PodState::NotReady => Some(format!("The pod {} is not ready", pod.name)),
        PodState::Starting | PodState::Ready | PodState::Terminating | PodState::Completed => None,
    }
}

fn cause_of(pod: &PodView) -> Option<&str> {
    pod.cause.as_ref().map(|cause| cause.words.as_str())
}

fn of_process(part: &Part, scene: &Scene) -> Option<String> {
    let (name, state) = (title(part), State::of(part, scene));
    match state {
        State::Running | State::Absent | State::Missing => None,
        _ if scene.known.is_off(part) => Some(format!("{name} does not run, because its node has no power.")),
        State::CutOff => Some(format!("{name} is cut off from the network.")),
        State::Stopped | State::Paused => role(part, &scene.members).or(Some(format!("{name} is {}.", state.word()))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::panel::actions::card_of;
    use crate::poster::{first_scene, running_pod};
    use protocol::{CauseKind, KubernetesNews, PodCause, Power, Program};
    use std::sync::Arc;

    fn said(part: &Part, scene: &Scene, tells_causes: bool) -> Option<String> {
        let objects = scene.known.objects.open().unwrap();
        trouble(part, scene, part.subject().and_then(|subject| card_of(&objects, &subject)), tells_causes)
    }

    fn web() -> Part {
        Part::of(&crate::scaler::subject())
    }

    #[test]
    fn a_healthy_cluster_has_none() {
        let (scene, _) = first_scene();
        let names = ["pod default/web-1", "service default/website", "node worker1", "kube-scheduler", "controlplane"];
        for part in names.map(Part::from).into_iter().chain([web()]) {
            assert_eq!(said(&part, &scene, true), None, "{part}");
        }
    }

    #[test]
    fn a_failing_pod_is_also_the_trouble_of_its_deployment() {
        let (mut scene, _) = first_scene();
        let pod = PodView {
            state: PodState::Failing,
            status: "ErrImagePull".into(),
            cause: Some(PodCause { kind: CauseKind::Image, words: "no such image".into() }),
            ..running_pod("default", "web-4", "worker2")
        };
        let part = pod.part();
        scene.known.take(KubernetesNews { pods: vec![pod], ..KubernetesNews::default() });

        assert_eq!(said(&part, &scene, true).unwrap(), "The pod web-4 fails with ErrImagePull: no such image.");
        assert_eq!(
            said(&web(), &scene, false).unwrap(),
            "The Deployment web has 3 of 3 pods ready. The pod web-4 fails with ErrImagePull."
        );
    }

    #[test]
    fn a_process_that_is_down_is_named() {
        let (mut scene, _) = first_scene();
        let scheduler = Program::Scheduler.all();
        let view = scene.known.components.iter_mut().find(|it| it.part == scheduler).unwrap();
        Arc::make_mut(view).power = Power::Stopped;
        scene.known.unpowered.push("worker1".into());

        assert_eq!(said(&scheduler, &scene, true).unwrap(), "kube-scheduler is stopped.");
        assert_eq!(said(&"node worker1".into(), &scene, true).unwrap(), "The node worker1 has no power.");
    }
}
