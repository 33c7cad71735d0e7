//! Following a command through the insides: which component decides at each step of its story, and when.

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
