//! Following a command: what each step of its story shows, which component decides there, and when.

use crate::cluster::{Known, Scene};
use lesson::spotlight::Spotlight;
use protocol::decisions::{Focus, ObjectName};
use protocol::{Part, PodState, Program, Story, StoryStep};

/// A decision on the way of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hop {
    pub actor: Part,
    pub focus: Focus,
}

/// The hop of each step; `None` for a step in which no component decides, such as the answer of a pod.
pub fn hops(story: &Story) -> Vec<Option<Hop>> {
    // The decision about a request is only complete with its answer.
    let end = story.steps.last().map_or(0, |step| step.at);

    let hop = |step: &StoryStep| {
        let actor = actor(step)?;
        let is_kubelet = actor.program() == Some(Program::Kubelet);
        let has_started = step.news.pods.iter().any(|pod| matches!(pod.state, PodState::Ready | PodState::NotReady));

        let focus = match &step.write {
            // A kubelet has nothing to show of a pod that it has removed, and first reports on a new one before it starts it.
            Some(write) if is_kubelet => {
                let at = if has_started { step.at } else { write.at };
                Focus { at, object: Some(write.object.clone()?), revision: None }
            }
            Some(write) => Focus { at: write.at, object: write.object.clone(), revision: Some(write.revision) },
            None => Focus { at: end, object: service(step), revision: None },
        };
        Some(Hop { actor, focus })
    };
    story.steps.iter().map(hop).collect()
}

/// The state of the cluster before the first step, and after each. `now` is its present state.
pub fn scenes(story: &Story, now: &Known) -> Vec<Scene> {
    // Stories do not include the state of component processes.
    let mut known = Known { components: now.components.clone(), ..Known::default() };
    known.take(story.before.clone());
    known.take_objects(story.objects.clone());

    let members = story.steps.first().map(|step| step.members.clone()).unwrap_or_default();
    let mut scenes = vec![Scene { members, known: known.clone() }];
    for step in &story.steps {
        known.take(step.news.clone());
        known.take_objects(step.objects.clone());
        known.leg = step.leg.clone();
        scenes.push(Scene { members: step.members.clone(), known: known.clone() });
    }
    scenes
}

/// The parts and objects of a step, with the ends of its messages, so that you see where they come from.
pub fn spotlight(step: &StoryStep) -> Spotlight {
    let objects = step.subjects.iter().map(Part::of);
    let leg = step.leg.iter().flat_map(|leg| [Some(leg.from.clone()), leg.to.clone()]).flatten();
    let ends = step.wire.iter().flat_map(|message| [message.from.clone(), message.to.clone()]);

    let mut parts = Vec::new();
    for part in step.about.iter().cloned().chain(objects).chain(leg).chain(ends) {
        if !parts.contains(&part) {
            parts.push(part);
        }
    }
    Spotlight { acting: step.about.first().cloned(), ..Spotlight::on(parts) }
}

/// Where the command is at a step, for the small map. `scene` is the state after that step.
pub fn stop(step: &StoryStep, scene: &Scene) -> Part {
    let reached = || step.leg.as_ref().and_then(|leg| leg.to.clone());
    let part = actor(step).or_else(reached).or_else(|| step.about.first().cloned()).unwrap_or(Part::Learner);

    match &part {
        Part::Pod { namespace, name } => Part::Pods(scene.known.pod(namespace, name).map(|pod| pod.node.clone())),
        _ => part,
    }
}

fn actor(step: &StoryStep) -> Option<Part> {
    let process = step.about.iter().find(|part| matches!(part, Part::Process(..) | Part::Member(_)));
    let asks_for_name = step.about.contains(&Part::service("kube-system", "kube-dns"));
    process.cloned().or_else(|| asks_for_name.then(|| Part::Other("coredns".into())))
}

fn service(step: &StoryStep) -> Option<ObjectName> {
    step.about.iter().find_map(|part| match part {
        Part::Service { namespace, name } => Some(ObjectName::new(namespace, name)),
        _ => None,
    })
}
